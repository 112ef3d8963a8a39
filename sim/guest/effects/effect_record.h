/* The table through which a core sees its machine: it records, deeds.h carries out. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_GUEST_EFFECTS_EFFECT_RECORD_H
#define SIM_GUEST_EFFECTS_EFFECT_RECORD_H

#include "sim/guest/state.h"

void guest_table_init(struct guest *guest);

#endif
