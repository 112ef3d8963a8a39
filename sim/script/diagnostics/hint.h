/* Explains a Lua error caused by an API call that returned nil or false. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_DIAGNOSTICS_HINT_H
#define SIM_SCRIPT_DIAGNOSTICS_HINT_H

#include "sim/script/state.h"

/* Append a hint to `out`, which already holds the location and `text`. */
void script_hint(const struct script_state *state, const struct script_place *place, const char *text,
                 char *out, size_t size);

#endif
