/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/liveness/survival.h"

#include "sim/check/raft/disk_loss.h"
#include "sim/check/state.h"

#include <inttypes.h>

/* Whether any member of the cluster lost durable data. Its messages may then make a correct peer exit. */
static bool is_cluster_unsound(const struct check *check, const struct check_member *member)
{
    for (uint32_t slot = 0; slot < check->cluster_count; slot++) {
        const struct check_cluster *cluster = check->clusters[slot];
        for (uint32_t i = 0;
             member->cluster && cluster->id == member->cluster->id && i < cluster->identity_count; i++) {
            if (check_loss_is_unsound(check, cluster->identities[i])) {
                return true;
            }
        }
    }
    return false;
}

/* Returns why the exit is a violation, or NULL. */
static const char *why_unexpected(const struct check *check, const struct check_member *member,
                                  const struct check_stop *stop)
{
    switch (stop->end) {
    case MEMBER_END_DISK:
        return stop->is_harmed ? NULL : "its disk suffered only crashes and power losses";
    case MEMBER_END_LOG:
    case MEMBER_END_SNAPSHOT:
    case MEMBER_END_CORRUPT:
        return stop->is_anyone_harmed || is_cluster_unsound(check, member) ||
                       (member->cluster && member->cluster->is_restored)
                   ? NULL
                   : "the cluster's disks suffered only crashes and power losses";
    case MEMBER_END_REMOVED:
        return !member->identity || check_configuration_is_out(check, member) ? NULL : "it was not removed";
    case MEMBER_END_STOPPED:
        return stop->is_asked ? NULL : "it was not asked to stop";
    case MEMBER_END_BOOTSTRAP:
        return member->disk.index == 0 || stop->is_harmed ? NULL : "it has a log to recover from";
    case MEMBER_END_OTHER:
    case MEMBER_END_OPTIONS:
    case MEMBER_END_RESTORE:
    case MEMBER_END_COUNT:
        break;
    }
    return NULL; /* The scenario's configuration caused the exit. */
}

void check_survival_stopped(struct check *check, uint64_t now, struct check_member *member,
                            const struct check_stop *stop)
{
    const char *why = why_unexpected(check, member, stop);
    check_arm(check, CHECK_SURVIVAL);
    if (why) {
        check_found(check, member->cluster, CHECK_SURVIVAL, now, member->number,
                    "unexpected exit: m%" PRIu32 " exited after %s, although %s: %s", member->number,
                    check_seconds(check, now - member->started_ns), why, stop->words);
    }
}
