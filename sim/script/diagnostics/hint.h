/* What an error of Lua's means here: a value that was nil or false because the API
 * answered that, and why it did. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_DIAGNOSTICS_HINT_H
#define SIM_SCRIPT_DIAGNOSTICS_HINT_H

#include "sim/script/state.h"

/* Add to `out`, which holds `text` behind its place, what may be meant. */
void script_hint(const struct script_state *state, const struct script_place *place, const char *text,
                 char *out, size_t size);

#endif
