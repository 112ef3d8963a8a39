/* Which clients a load has made, and what they wait for. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_CLIENT_LOAD_CLIENTS_H
#define SIM_WORLD_CLIENT_LOAD_CLIENTS_H

#include <stdbool.h>
#include <stdint.h>

struct sim_load;
struct sim_world;

/* The load owns the result. */
const uint32_t *sim_load_clients(const struct sim_load *load, uint32_t *count);
/* Whether any load has a request in flight. A wait for a lock or an event does not count. */
bool sim_loads_await_replies(const struct sim_world *world);

#endif
