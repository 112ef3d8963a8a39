/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/rules/stall.h"

#include <assert.h>

enum ending_stall_cause ending_stall_cause_of(const struct ending_cluster *cluster, struct ending_stall stall)
{
    assert(cluster->has_quorum);
    if (!cluster->has_leader && !stall.has_unknown_roles) {
        return ENDING_STALL_NO_LEADER;
    }
    if (!stall.is_write_answered) {
        return stall.has_written ? ENDING_STALL_NO_CHANGE : ENDING_STALL_NO_WRITE;
    }
    if (cluster->stranger != 0) {
        return ENDING_STALL_STRANGER;
    }
    if (cluster->detached != 0) {
        return ENDING_STALL_DETACHED;
    }
    return ENDING_STALL_BEHIND;
}

uint32_t ending_stall_member(const struct ending_cluster *cluster)
{
    if (cluster->detached != 0) {
        return cluster->detached;
    }
    if (cluster->behind != 0) {
        return cluster->behind;
    }
    return cluster->slowest;
}

bool ending_stall_prevents_verdict(struct ending_stall stall, bool has_finding)
{
    bool has_failed_trial = stall.is_trial && !stall.has_written; /* See steps/service.c. */
    return stall.needs_final_reads && !has_failed_trial && !has_finding;
}
