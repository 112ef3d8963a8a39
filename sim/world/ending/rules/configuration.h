/* Decides which configuration counts for a restarted member: that of its process, or one that an earlier process applied. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_RULES_CONFIGURATION_H
#define SIM_WORLD_ENDING_RULES_CONFIGURATION_H

#include "core/raft/types.h"

struct sim_applied_configuration {
    const struct raft_conf_state *state; /* Borrowed until the member's next step; NULL if it knows none. */
    raft_index applied;                  /* The member had applied at least this entry. */
    bool is_forgotten;                   /* The member's running process uses other voters. */
};

struct ending_restart {
    struct sim_applied_configuration present, former;
    const raft_id *removed; /* The members whose removal was acknowledged. */
    uint32_t removed_count;
};

struct sim_applied_configuration ending_newest_configuration(const struct ending_restart *restart);

#endif
