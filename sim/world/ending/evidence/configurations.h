/* The configurations that members have applied, across their restarts. A member that forgets a change of membership
 * must not thereby change what `progress` demands of it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_EVIDENCE_CONFIGURATIONS_H
#define SIM_WORLD_ENDING_EVIDENCE_CONFIGURATIONS_H

#include "core/raft/types.h"

struct sim_machine;

struct sim_applied_configuration {
    const struct raft_conf_state *state; /* Borrowed until the member's next step; NULL if it knows none. */
    raft_index applied;                  /* The member had applied at least this entry. */
    bool is_forgotten;                   /* Its running process uses other voters. */
};

/* Call it as the member's process ends. */
void sim_configuration_remember(const struct sim_machine *member);
/* The newest one of any process that ran on the member's present data, or on its last data if it is down. */
struct sim_applied_configuration sim_configuration_newest(const struct sim_machine *member);
/* Its cluster was forced to continue without it. The survivor may never have known it, and then cannot tell it to stop. */
bool sim_configuration_is_superseded(const struct sim_machine *member);

#endif
