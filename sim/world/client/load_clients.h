/* Which clients a load has made. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_CLIENT_LOAD_CLIENTS_H
#define SIM_WORLD_CLIENT_LOAD_CLIENTS_H

#include <stdint.h>

struct sim_load;

/* The load owns the result. */
const uint32_t *sim_load_clients(const struct sim_load *load, uint32_t *count);

#endif
