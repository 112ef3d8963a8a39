/* Performs the effects that a core has recorded. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_EFFECTS_EFFECT_APPLY_H
#define SIM_WORLD_GUEST_EFFECTS_EFFECT_APPLY_H

#include "sim/world/guest/state.h"

/* Performs the oldest pending effect. */
void guest_deed(struct guest *guest);

#endif
