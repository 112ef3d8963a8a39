/* What a core says of itself, told to the judges and to the member around it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_GUEST_STATE_REPORT_H
#define SIM_GUEST_STATE_REPORT_H

#include "sim/guest/state.h"

/* A follower of which nothing else is known. */
struct fl_state guest_told_nothing(void);
/* The step that is over has left the core like this: find the place among its effects where
 * others can first know of it, and its end. */
void guest_told_put(struct guest *guest, const struct fl_state *state);
void guest_told_tell(struct guest *guest, const struct fl_state *state);
/* Entries of the core's own up to `index` that follow what is applied take effect: in nothing. */
void guest_told_own(struct guest *guest, uint64_t index);

#endif
