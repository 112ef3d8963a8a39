/* Finds the calls that inject faults in a script's text. Only the text can show a fault that no run has reached. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_STRICT_FAULT_CALLS_H
#define SIM_SCRIPT_STRICT_FAULT_CALLS_H

#include "sim/script/run/run.h"

/* Whether the function at this stack index, or one that it names, may inject a fault. */
bool script_function_may_inject(lua_State *lua, int index);
/* Counts the first fault of `run` as an input, which any fault of the run uses. */
void script_fault_calls_count(const struct script_run *run);

#endif
