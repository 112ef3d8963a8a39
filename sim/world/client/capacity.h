/* The limit on the number of clients in one run. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_CLIENT_CAPACITY_H
#define SIM_WORLD_CLIENT_CAPACITY_H

#include "sim/world/world.h"

/* Machine 0 is unused, and one machine is reserved for the client of the final liveness check. */
enum { SIM_CLIENTS_MAX = SIM_MACHINES_MAX - SIM_MEMBERS_MAX - 2 };

/* How many more clients can be created. The discovery service counts as one. */
uint32_t sim_clients_left(const struct sim_world *world);

#endif
