/* Faults whose extent cannot be derived from events: slowdowns, stalls, clock errors, disk
 * errors and degraded links. They are read from the simulation state and do not affect digests. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_FAULTS_IMPAIRMENTS_H
#define SIM_WORLD_FAULTS_IMPAIRMENTS_H

#include "sim/world/world.h"

struct sim_impairment {
    uint64_t from_ns;
    uint64_t to_ns;   /* Exclusive; UINT64_MAX if it never ends. */
    uint32_t machine; /* The sender, for a link; 0 for the whole network. */
    char text[100];   /* "clock drift on m2 (-80%)" */
};

struct sim_impairments {
    struct sim_impairment *items; /* By start time. */
    uint32_t count, capacity;
    uint32_t *open; /* Slots of those that the last update saw. */
    uint32_t open_count;
    struct sim_link_options network; /* At the start of the run. */
};

struct sim_impairments *sim_impairments_new(const struct sim_world *world);
/* Call after injecting or healing a fault. */
void sim_impairments_update(struct sim_impairments *all, const struct sim_world *world);
void sim_impairments_free(struct sim_impairments *all);

#endif
