/* What a core wished for comes true, one effect after the other. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_GUEST_EFFECTS_EFFECT_APPLY_H
#define SIM_GUEST_EFFECTS_EFFECT_APPLY_H

#include "sim/guest/state.h"

/* Carry out the first effect. */
void guest_deed(struct guest *guest);

#endif
