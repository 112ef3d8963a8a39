/* Implements struct fl_host by recording effects, which effect_apply.h performs. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_EFFECTS_EFFECT_RECORD_H
#define SIM_WORLD_GUEST_EFFECTS_EFFECT_RECORD_H

#include "sim/world/guest/state.h"

void guest_table_init(struct guest *guest);

#endif
