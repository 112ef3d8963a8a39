/* Which assertions of a scenario have run. They are those of its `run`, and of the functions of the same file to
 * which that refers. If those have none, they are the assertions of the functions that it names in tables and modules.
 *
 * Some run must evaluate at least one, and a note names those that none did. A loop over an empty list asserts nothing,
 * so an assertion in a `for` loop of `run` must run too, unless a condition or a jump shows that the author means to
 * skip it, or the list's length is asserted. With `idle_trigger`, no assertion need run if all are in the callbacks of
 * idle triggers. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_STRICT_EVALUATED_H
#define SIM_SCRIPT_STRICT_EVALUATED_H

#include "sim/script/run/run.h"

/* The scenario's `run` is on top of the stack. Without this call, nothing is counted. */
void script_evaluated_begin(lua_State *lua);
/* An assertion is being evaluated. */
void script_evaluated_note(lua_State *lua);
/* The syntax of `run`, or NULL. */
const struct script_node *script_evaluated_function(const struct script_run *run);
void script_evaluated_count(const struct script_run *run);

#endif
