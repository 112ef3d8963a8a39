/* The assertions in a strict scenario's `run` are inputs, which some run must evaluate. That catches a loop over an
 * empty list, an early return and a function that is never called. Those under an `if` are exempt. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_STRICT_EVALUATED_H
#define SIM_SCRIPT_STRICT_EVALUATED_H

#include "sim/script/run/run.h"

/* The scenario's `run` is on top of the stack. The other two do nothing without this call. */
void script_evaluated_begin(lua_State *lua);
/* An assertion is being evaluated. */
void script_evaluated_note(lua_State *lua);
void script_evaluated_count(const struct script_run *run);

#endif
