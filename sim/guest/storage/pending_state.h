/* The state machine's state as a core sees it: with all that it has applied, though some of that
 * may wait for the disk. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_GUEST_STORAGE_PENDING_STATE_H
#define SIM_GUEST_STORAGE_PENDING_STATE_H

#include "sim/guest/state.h"

/* Write it to `guest->taken`. */
void guest_take_ahead(struct guest *guest);

#endif
