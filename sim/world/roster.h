/* The members of a cluster, by the configuration of one of them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ROSTER_H
#define SIM_WORLD_ROSTER_H

#include "sim/world/world.h"

struct sim_roster {
    uint64_t voters, learners; /* Those that run and surely belong, with bit n - 1 for member n. */
    uint32_t voter_count;      /* Includes those that are down, or whose change has an unknown outcome. */
};

/* The member must be running. The result is empty if it has no configuration yet. */
struct sim_roster sim_roster_of(const struct sim_world *world, sim_machine_number member);
/* Whether the target reports the member's removal, or the member has exited because of it. */
bool sim_has_seen_removal(const struct sim_world *world, sim_machine_number member);

#endif
