/* Finds the functions that a run would have called, had its idle triggers fired. If a scenario declares `idle_trigger`,
 * the assertions in those functions need not run. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_STRICT_IDLE_CALLBACKS_H
#define SIM_SCRIPT_STRICT_IDLE_CALLBACKS_H

#include "sim/script/run/run.h"
#include "sim/script/strict/named_functions.h"

/* The function at `index` is the callback of an `at`, `when` or `on`. `has_fired` must last as long as the run. */
void script_callback_note(lua_State *lua, int index, const bool *has_fired);
/* Adds the callbacks that no trigger has called, and the functions that they close over or name. */
void script_idle_callbacks_find(const struct script_run *run, struct script_named_functions *out);

#endif
