/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/service/durability.h"

#include "sim/base/text.h"
#include "sim/check/service/revocation.h"
#include "sim/check/state.h"

#include <inttypes.h>

void check_durability_settled(struct check *check, uint64_t now, struct check_member *member,
                              raft_index applied, int64_t revision, uint64_t store_hash)
{
    struct check_cluster *cluster = member->cluster;
    /* Every change was held against the reference when it was made, so a store that
     * got as far as an acknowledged revision holds it. */
    cluster->settled_count++;
    check_store_hash(check, now, member, applied, revision, store_hash);
    if (check->options.is_exceeded) {
        return; /* Nobody need have caught up. */
    }
    if (revision < cluster->history.acknowledged) {
        check_found(check, cluster, CHECK_DURABILITY, now, member->number,
                    "acknowledged write lost: m%" PRIu32 " ended at revision %" PRId64 " (entry %" PRIu64
                    "), but revision %" PRId64 " was acknowledged",
                    member->number, revision, applied, cluster->history.acknowledged);
    }
}

/* A forced restart that is repeated on the way to the heir may not have got as far as applying its log. */
static bool was_interrupted(const struct check_cluster *cluster, const struct check_cluster *heir)
{
    return cluster != heir && !cluster->is_restored && cluster->begun_revision == 0;
}

/* Whether restores and forced restarts have carried all of the ancestor's acknowledged writes to the heir. */
static bool has_inherited_all(const struct check_cluster *heir, const struct check_cluster *ancestor)
{
    for (const struct check_cluster *cluster = heir; cluster->parent; cluster = cluster->parent) {
        if (!was_interrupted(cluster, heir) && cluster->begun_revision < ancestor->history.acknowledged) {
            return false;
        }
        if (cluster->parent == ancestor) {
            return true;
        }
    }
    return false;
}

static bool has_survived(const struct check *check, const struct check_cluster *cluster)
{
    for (uint32_t slot = 0; slot < check->cluster_count; slot++) {
        const struct check_cluster *other = check->clusters[slot];
        if (other->settled_count > 0 && (other == cluster || has_inherited_all(other, cluster))) {
            return true;
        }
    }
    return false;
}

/* Returns the first cluster whose restore or forced restart has left out some of the ancestor's writes, or NULL. */
static const struct check_cluster *find_incomplete_heir(const struct check *check,
                                                        const struct check_cluster *ancestor)
{
    for (uint32_t slot = 0; slot < check->cluster_count; slot++) {
        const struct check_cluster *heir = check->clusters[slot];
        bool is_heir =
            heir->parent && (heir->parent == ancestor || has_inherited_all(heir->parent, ancestor));
        if (is_heir && !has_inherited_all(heir, ancestor)) {
            return heir;
        }
    }
    return NULL;
}

static void report_gone(struct check *check, uint64_t now, struct check_cluster *cluster)
{
    const struct check_cluster *heir = find_incomplete_heir(check, cluster);
    char note[160] = "";
    if (heir) {
        sim_text_append(note, sizeof note,
                        "; note: a %s replaced it with a cluster that lacks this write; "
                        "set checks = { durability = false } if this is intended",
                        heir->is_restored ? "restore" : "forced restart");
    }

    /* Passing the cluster would add a note about the disks that the recovery itself has wiped. */
    check_found(check, heir ? NULL : cluster, CHECK_DURABILITY, now, 0,
                "acknowledged write lost: cluster %" PRIx64 " is gone, but had acknowledged revision %" PRId64
                "%s",
                cluster->id, cluster->history.acknowledged, note);
}

/* Returns NULL unless the cluster has had the lease. A request that only names a lease makes a record without a TTL. */
static const struct check_lease_record *find_granted(const struct check_cluster *cluster, int64_t id)
{
    uint32_t slot = check_table_find(&cluster->lease.table, (uint64_t)id);
    bool is_granted = slot != CHECK_TABLE_NONE && cluster->lease.records[slot].ttl_long_s > 0;
    return is_granted ? &cluster->lease.records[slot] : NULL;
}

/* Whether the ancestor's lease has reached the heir, or was revoked in a cluster between them. */
static bool has_inherited_lease(const struct check_cluster *heir, const struct check_cluster *ancestor,
                                int64_t id)
{
    for (const struct check_cluster *cluster = heir; cluster != ancestor; cluster = cluster->parent) {
        const struct check_lease_record *record = find_granted(cluster, id);
        if (record && (cluster == heir || !record->is_present || record->is_free)) {
            return true;
        }
    }
    return false;
}

/* Returns an heir that has all of the cluster's revisions but not the lease, or NULL if any heir has both. */
static const struct check_cluster *find_heir_without_lease(const struct check *check,
                                                           const struct check_cluster *cluster, int64_t id)
{
    const struct check_cluster *found = NULL;
    for (uint32_t slot = 0; slot < check->cluster_count; slot++) {
        const struct check_cluster *heir = check->clusters[slot];
        if (heir->settled_count == 0 || !has_inherited_all(heir, cluster)) {
            continue;
        }
        if (has_inherited_lease(heir, cluster, id)) {
            return NULL;
        }
        found = heir;
    }
    return found;
}

/* A grant makes no revision, so a recovery can lose it and still have every acknowledged revision. */
static void check_leases_survived(struct check *check, uint64_t now, const struct check_cluster *cluster)
{
    for (uint32_t slot = 0; slot < cluster->lease.count; slot++) {
        const struct check_lease_record *lease = &cluster->lease.records[slot];
        bool is_owed = lease->is_present && !lease->is_free && lease->promised_ttl_ns > 0;
        const struct check_cluster *heir =
            is_owed ? find_heir_without_lease(check, cluster, lease->id) : NULL;
        if (heir) {
            check_found(check, NULL, CHECK_DURABILITY, now, 0,
                        "acknowledged write lost: cluster %" PRIx64 " is gone, but had granted lease %" PRIx64
                        "; note: a %s replaced it with a cluster that lacks this lease; "
                        "set checks = { durability = false } if this is intended",
                        cluster->id, (uint64_t)lease->id, heir->is_restored ? "restore" : "forced restart");
            return;
        }
    }
}

/* Returns the entry of the ancestor's log up to which its grants and revocations have reached the heir. */
static raft_index last_inherited_entry(const struct check_cluster *heir, const struct check_cluster *ancestor)
{
    raft_index last = UINT64_MAX;
    for (const struct check_cluster *cluster = heir; cluster != ancestor; cluster = cluster->parent) {
        /* A restore starts a new log, so the indexes of later recoveries say nothing about the ancestor's. */
        if (cluster->is_restored || (!was_interrupted(cluster, heir) && cluster->lease.inherited < last)) {
            last = cluster->lease.inherited;
        }
    }
    return last;
}

/* Returns an heir that has all of the cluster's revisions and got the revoked lease back, or NULL if any did not. */
static const struct check_cluster *find_heir_with_revoked_lease(const struct check *check,
                                                                const struct check_cluster *cluster,
                                                                const struct check_revocation *revocation)
{
    const struct check_cluster *found = NULL;
    for (uint32_t slot = 0; slot < check->cluster_count; slot++) {
        const struct check_cluster *heir = check->clusters[slot];
        if (heir->settled_count == 0 || !has_inherited_all(heir, cluster)) {
            continue;
        }
        raft_index last = last_inherited_entry(heir, cluster);
        if (last < revocation->granted || last >= revocation->revoked) {
            return NULL;
        }
        found = heir;
    }
    return found;
}

/* A recovery that keeps a grant must keep its acknowledged revocation, which makes no revision without keys. */
static void check_revocations_survived(struct check *check, uint64_t now, const struct check_cluster *cluster)
{
    for (uint32_t slot = 0; slot < cluster->lease.revocation_count; slot++) {
        const struct check_revocation *revocation = &cluster->lease.revocations[slot];
        const struct check_cluster *heir = find_heir_with_revoked_lease(check, cluster, revocation);
        if (heir) {
            check_found(check, NULL, CHECK_DURABILITY, now, 0,
                        "acknowledged write lost: cluster %" PRIx64 " is gone, but had revoked lease %" PRIx64
                        "; note: a %s brought this lease back; "
                        "set checks = { durability = false } if this is intended",
                        cluster->id, (uint64_t)revocation->id,
                        heir->is_restored ? "restore" : "forced restart");
            return;
        }
    }
}

void check_durability_end(struct check *check, uint64_t now)
{
    uint32_t settled = 0;
    for (uint32_t slot = 0; slot < check->cluster_count; slot++) {
        settled += check->clusters[slot]->settled_count;
    }
    for (uint32_t slot = 0; slot < check->cluster_count; slot++) {
        struct check_cluster *cluster = check->clusters[slot];
        if (settled > 0 && !has_survived(check, cluster) && cluster->history.acknowledged > 0 &&
            !check->options.is_exceeded) {
            report_gone(check, now, cluster);
        } else if (cluster->settled_count == 0 && !check->options.is_exceeded) {
            check_leases_survived(check, now, cluster);
            check_revocations_survived(check, now, cluster);
        }
    }
}
