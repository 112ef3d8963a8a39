/* Serialises the state machine for `take`, including `apply` and `restore` effects that are still
 * pending. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_STORAGE_PENDING_STATE_H
#define SIM_WORLD_GUEST_STORAGE_PENDING_STATE_H

#include "sim/world/guest/state.h"

/* Writes the state to `guest->taken`. */
void guest_take_ahead(struct guest *guest);

#endif
