/* Decides why a cluster has stalled, and what that means for the run. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_RULES_STALL_H
#define SIM_WORLD_ENDING_RULES_STALL_H

#include "sim/world/ending/rules/convergence.h"

struct ending_stall {
    bool has_unknown_roles;
    bool has_written;       /* A final write has succeeded, */
    bool is_write_answered; /* and so has the change of membership, if one was due. */
    bool needs_final_reads;
    bool is_trial; /* --exhaust has injected a fault. */
};

/* The first that applies is the cause. */
enum ending_stall_cause {
    ENDING_STALL_NO_LEADER,
    ENDING_STALL_NO_WRITE,
    ENDING_STALL_NO_CHANGE,
    ENDING_STALL_STRANGER,
    ENDING_STALL_DETACHED,
    ENDING_STALL_BEHIND
};

enum ending_stall_cause ending_stall_cause_of(const struct ending_cluster *cluster,
                                              struct ending_stall stall);
/* The member that the finding names. */
uint32_t ending_stall_member(const struct ending_cluster *cluster);
/* Whether the run is not judged, for lack of its final reads. */
bool ending_stall_prevents_verdict(struct ending_stall stall, bool has_finding);

#endif
