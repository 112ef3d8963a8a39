/* Who held the lock of a lock check, and who worked. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ACTIVITY_HOLDERS_H
#define SIM_WORLD_ACTIVITY_HOLDERS_H

#include <stdint.h>

struct sim_world;

enum sim_holder_state { SIM_HOLDER_HOLDS, SIM_HOLDER_WORKS, SIM_HOLDER_STALE, SIM_HOLDER_STATE_COUNT };

/* As results files store them. Ends with NULL. */
extern const char *const sim_holder_state_names[SIM_HOLDER_STATE_COUNT + 1];

struct sim_holder_span {
    uint32_t app; /* 1 for a1. */
    enum sim_holder_state state;
    uint64_t from_ns;
    uint64_t to_ns;
};

void sim_activity_holder(struct sim_world *world, struct sim_holder_span span);

#endif
