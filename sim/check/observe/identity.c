/* Tracks which cluster each member belongs to, across joins, restores and forced restarts. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/generations.h"
#include "sim/check/ledger.h"
#include "sim/check/observe/filter.h"

/* Whether each member that ever ran in the cluster was wiped, or has stopped after a request to remove it. */
static bool is_extinct(const struct check *check, const struct check_cluster *cluster)
{
    for (uint32_t number = 0; number < check->member_capacity; number++) {
        const struct check_member *member = check->members[number];
        if (member && member->cluster == cluster && (member->is_up || member->identity->dismissals == 0)) {
            return false;
        }
    }
    return cluster->election.count > 0;
}

void check_identity(struct check *check, uint64_t now, uint32_t number, uint64_t cluster_id, raft_id id)
{
    (void)now;
    struct check_member *member = check_member(check, number);
    bool is_known = member->cluster && member->cluster->id == cluster_id;
    if (!is_known && check->options.is_lossy && is_extinct(check, check_cluster(check, cluster_id))) {
        /* A bootstrap with the same token gives the same ids, but counts its terms from the start. */
        (void)check_cluster_make(check, cluster_id);
    }
    check_identify(member, is_known ? member->cluster : check_cluster(check, cluster_id), id);
}

void check_joined(struct check *check, uint64_t now, uint32_t number)
{
    if (!sees(check, CHECK_SEES_MEMBERSHIP)) {
        return;
    }
    check_configuration_joined(check, now, check_member_known(check, number));
}

/* Whether another member of its cluster is running. */
static bool has_running_peer(const struct check *check, const struct check_member *member)
{
    for (uint32_t number = 0; number < check->member_capacity; number++) {
        const struct check_member *other = check->members[number];
        if (other && other != member && other->is_up && other->cluster == member->cluster) {
            return true;
        }
    }
    return false;
}

void check_restoring(struct check *check, uint32_t number)
{
    check_last_pass(check);
    check_generations_replaced(check, number, true);
    if (!sees(check, CHECK_SEES_APPLY)) {
        return;
    }
    struct check_member *member = check_member_known(check, number);
    const struct check_cluster *cluster = member->cluster;
    bool is_used = cluster->is_restored ? member->identity->is_restored : cluster->founders.count > 0;
    if (is_used && !has_running_peer(check, member)) {
        raft_id id = member->identity->id;
        member->identity->machine = 0;
        member->identity = NULL;
        check_identify(member, check_cluster_make(check, cluster->id), id);
    }
    member->identity->is_restored = true;
    member->cluster->is_restored = true;
}

/* The newest cluster with that id that is older than `cluster`. */
static struct check_cluster *cluster_before(const struct check *check, const struct check_cluster *cluster,
                                            uint64_t id)
{
    for (uint32_t slot = cluster->slot; slot-- > 0;) {
        if (check->clusters[slot]->id == id) {
            return check->clusters[slot];
        }
    }
    return NULL;
}

/* A forced cluster keeps its parent's id and indexes, but not the history of its leases. */
static const struct check_cluster *writer_of(const struct check_cluster *cluster, raft_index index)
{
    while (cluster->parent && cluster->forced_term != 0 && index <= cluster->inherited) {
        cluster = cluster->parent;
    }
    return cluster;
}

void check_restored(struct check *check, uint64_t now, uint32_t number, const struct check_restored *restored)
{
    check_last_pass(check);
    check_generations_backup(check, number, restored);
    if (!sees(check, CHECK_SEES_APPLY)) {
        return;
    }
    struct check_member *member = check_member_known(check, number);
    struct check_cluster *cluster = member->cluster;
    if (cluster->parent || cluster->store.applied > 0) {
        return; /* Another member has already initialised the cluster. */
    }
    cluster->parent = cluster_before(check, cluster, restored->cluster_id);
    cluster->begun_revision = restored->revision;
    cluster->store.compacted = restored->revision + restored->bump; /* An upper bound. */
    if (cluster->parent) {
        check_store_adopt(&cluster->store, &cluster->parent->store, restored);
        check_lease_adopt(&cluster->lease, &writer_of(cluster->parent, restored->index)->lease,
                          restored->index, now);
    }
}

void check_forced(struct check *check, uint64_t now, uint32_t number)
{
    check_last_pass(check);
    check_generations_replaced(check, number, false);
    if (!sees(check, CHECK_SEES_APPLY)) {
        return;
    }
    struct check_member *member = check_member_known(check, number);
    struct check_cluster *parent = member->cluster;
    raft_id id = member->identity->id;
    struct check_cluster *cluster = check_cluster_make(check, parent->id);
    cluster->parent = parent;
    cluster->is_inheriting = true;
    cluster->begun_ns = now;
    member->identity->machine = 0;
    member->identity = NULL;
    check_identify(member, cluster, id);
    cluster->founders = (struct check_electorate){.count = 1}; /* It is the only voter. */
    cluster->founders.voters[0] = member->identity;
    for (uint32_t slot = 0; slot < 2;
         slot++) { /* The member may have its configuration from a snapshot already. */
        struct check_electorate *half = &member->halves[slot];
        for (uint32_t i = 0; i < half->count; i++) {
            half->voters[i] = check_identity_of(cluster, half->voters[i]->id);
        }
    }
    /* It discards uncommitted entries, so the restart defines its durable state. */
    member->synced.is_set = false;
    member->disk = (struct check_tip){0};
    member->disk_cut = 0;
    member->disk_term = 0;
    member->disk_vote = RAFT_NONE;
}
