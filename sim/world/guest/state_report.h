/* Passes a core's reported state to the checkers and the server. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_STATE_REPORT_H
#define SIM_WORLD_GUEST_STATE_REPORT_H

#include "sim/world/guest/state.h"

/* Returns a follower whose other fields are unknown. */
struct fl_state guest_told_nothing(void);
/* Queues the state after a step: before the step's first visible effect, and after its last effect. */
void guest_told_put(struct guest *guest, const struct fl_state *state);
/* Performs a GUEST_STATE or GUEST_EARLY_STATE effect. */
void guest_state_report(struct guest *guest, const struct guest_effect *effect);
/* Reports a state in the middle of a step. */
void guest_told_tell(struct guest *guest, const struct fl_state *state);
/* Applies the core's internal entries up to `index` as no-ops, stopping at a command. */
void guest_told_own(struct guest *guest, uint64_t index);

#endif
