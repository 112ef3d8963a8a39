/* The final checks of a run, and the figures that the checkers measured. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/state.h"
#include "sim/check/observe/filter.h"
#include "sim/check/service/durability.h"
#include "sim/check/verdict.h"
#include "sim/check/workloads/operations.h"

void check_settled(struct check *check, uint64_t now, uint32_t number, raft_index applied, int64_t revision,
                   uint64_t store_hash)
{
    if (!sees(check, CHECK_SEES_APPLY)) {
        return;
    }
    check_durability_settled(check, now, check_member_known(check, number), applied, revision, store_hash);
}

void check_demanded(struct check *check)
{
    check_arm(check, CHECK_PROGRESS);
}

void check_end(struct check *check, uint64_t now)
{
    check_clients_end(check, now);
    check_durability_end(check, now);
    check_operations_end(check, now);
    check_fact_shown(check, CHECK_FACT_OPERATIONS); /* Unless check_ledger_close finds otherwise. */
}

int64_t check_lost(const struct check *check)
{
    if (check->clients && !sees(check, CHECK_SEES_APPLY)) {
        return check_revisions_lost(check->clients);
    }
    int64_t lost = 0;
    for (uint32_t slot = 0; slot < check->cluster_count; slot++) {
        const struct check_cluster *cluster = check->clusters[slot];
        if (cluster->parent && !cluster->is_inheriting &&
            cluster->parent->history.acknowledged > cluster->begun_revision) {
            lost += cluster->parent->history.acknowledged - cluster->begun_revision;
        }
    }
    return lost;
}

int64_t check_lease_margin(const struct check *check)
{
    int64_t margin = check->clients ? check->clients->lease_margin_ns : INT64_MAX;
    for (uint32_t slot = 0; slot < check->cluster_count; slot++) {
        int64_t of_cluster = check->clusters[slot]->lease.margin_ns;
        margin = margin < of_cluster ? margin : of_cluster;
    }
    return margin;
}
