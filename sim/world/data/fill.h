/* Generates the keys of a scenario's `data`, and writes them through a client on targets that cannot start with them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_DATA_FILL_H
#define SIM_WORLD_DATA_FILL_H

#include "sim/world/world.h"

enum { SIM_DATA_KEY_BYTES = 32, SIM_FILL_VALUE_BYTES = 64 * 1024, SIM_FILL_WRITERS = 4 };

struct base_bytes sim_data_key(uint32_t number, char out[SIM_DATA_KEY_BYTES]);

struct sim_fill {
    struct sim_world *world;
    sim_machine_number client;
    uint32_t key_count;
    uint32_t value_bytes; /* It shrinks until the target accepts a value. */
    uint32_t in_flight;
    uint32_t failure_count; /* In a row. */
    uint64_t written_bytes;
    uint8_t value[SIM_FILL_VALUE_BYTES];
};

/* Call it periodically until it returns true. `fill` starts as zeros with a `world`, and lasts for the run. Halts the
 * run if the writes keep failing. */
bool sim_fill_is_done(struct sim_fill *fill);

#endif
