/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/raft/disk_loss.h"

#include "sim/check/state.h"

#include <inttypes.h>
#include <stdio.h>

void check_loss_suffered(struct check_member *member)
{
    struct check_identity *identity = member->identity;
    /* A drive that lies claims to hold what the member wrote to it. */
    struct check_tip held = member->is_lied_to && member->is_log_known ? member->log : member->disk;
    if (held.term > identity->lost.term ||
        (held.term == identity->lost.term && held.index > identity->lost.index)) {
        identity->lost = held;
    }
    identity->has_lost = true;
}

bool check_loss_held(struct check_cluster *cluster, const struct check_identity *identity,
                     struct check_tip entry)
{
    return identity->has_lost && identity->lost.index >= entry.index &&
           check_lineage_holds(&cluster->lineage, identity->lost, entry) != CHECK_HOLDS_NO;
}

/* The voters by the newest configuration that took effect. */
static const struct raft_id_set *voters_of(const struct check_cluster *cluster, struct raft_id_set *founders)
{
    const struct check_epochs *epochs = &cluster->epochs;
    if (epochs->count > 0) {
        return &epochs->list[epochs->count - 1].state.voters;
    }
    founders->count = cluster->founders.count;
    for (uint32_t slot = 0; slot < founders->count; slot++) {
        founders->ids[slot] = cluster->founders.voters[slot]->id;
    }
    return founders;
}

bool check_loss_is_unsound(const struct check *check, const struct check_identity *identity)
{
    return identity->has_lost || (identity->machine != 0 && check->members[identity->machine]->is_lied_to);
}

/* How many of the voters are like that. */
static uint32_t unsound_count(const struct check *check, const struct check_cluster *cluster,
                              const struct raft_id_set *voters)
{
    uint32_t count = 0;
    for (uint32_t slot = 0; slot < cluster->identity_count; slot++) {
        const struct check_identity *identity = cluster->identities[slot];
        count += check_loss_is_unsound(check, identity) && check_is_listed(voters, identity->id);
    }
    return count;
}

static uint32_t survived_count(const struct raft_id_set *voters)
{
    return voters->count == 0 ? 0 : (voters->count - 1) / 2;
}

bool check_loss_lies(const struct check *check, const struct check_member *member, enum check_judge judge)
{
    if (!member->is_lied_to || (check->options.shown >> judge & 1) != 0) {
        return false;
    }
    struct raft_id_set founders;
    const struct raft_id_set *voters = voters_of(member->cluster, &founders);
    return unsound_count(check, member->cluster, voters) <= survived_count(voters);
}

/* What a broken promise of these has nothing to do with what disks hold. */
static bool is_apart(enum check_judge judge)
{
    return judge == CHECK_ASSERTION || judge == CHECK_EXPECT || judge == CHECK_PROGRESS;
}

void check_loss_tell(const struct check *check, const struct check_cluster *cluster, enum check_judge judge,
                     char *out, size_t size)
{
    if (!cluster || is_apart(judge) || check->options.is_lossy) {
        return;
    }
    struct raft_id_set founders;
    const struct raft_id_set *voters = voters_of(cluster, &founders);
    uint32_t lost = unsound_count(check, cluster, voters);
    const struct check_identity *back = NULL;
    for (uint32_t slot = 0; slot < cluster->identity_count; slot++) {
        const struct check_identity *identity = cluster->identities[slot];
        back = identity->has_lost && identity->machine != 0 ? identity : back;
    }
    static const char hint[] = "a scenario that means that says tolerance = \"lossy\"";
    if (lost > survived_count(voters)) {
        (void)snprintf(out, size,
                       "; but the disks of %" PRIu32 " of %" PRIu32
                       " voters lost what they held, or lie about it, "
                       "and a cluster survives that of a minority only: %s",
                       lost, voters->count, hint);
    } else if (back) {
        (void)snprintf(out, size,
                       "; but m%" PRIu32 " came back under its old id without what its disk had held, which "
                       "no cluster is sure to survive: %s",
                       back->machine, hint);
    }
}
