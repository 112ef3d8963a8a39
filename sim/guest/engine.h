/* Connects the built-in server to an external core. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_GUEST_ENGINE_H
#define SIM_GUEST_ENGINE_H

#include "sim/guest/state.h"

void guest_engine_init(struct guest *guest);
/* Returns the machine number in a peer URL: 3 for "http://m3:2380". */
uint64_t guest_id_of(struct base_bytes url);

#endif
