/* The local variables that typed statements see. Each is an upvalue of some closure, which later statements share. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_PROMPT_SCOPE_H
#define SIM_SCRIPT_PROMPT_SCOPE_H

#include "sim/script/state.h"
#include "sim/script/strict/spies.h"

/* The global through which a scenario calls the prompt. */
#define SCRIPT_PROMPT_NAME "prompt__"

/* Inserts the text of a function whose upvalues are the locals that are visible at `at`, and declared from `from` on. */
void script_scope_insert_capture(const struct script_tree *tree, size_t from, size_t at,
                                 script_spy_inserter insert, void *context);
/* Pops such a function, and adds its upvalues. */
void script_scope_add_captured(lua_State *lua);
/* Pops a value, and adds a new variable with it. */
void script_scope_add_value(lua_State *lua, const char *name);
/* Adds copies of the variables that the scenario's own functions on a stopped thread can see. */
void script_scope_add_frames(lua_State *lua, lua_State *thread);

bool script_scope_has(lua_State *lua, struct base_bytes name);
/* Pushes the value of a variable, or of a global. */
void script_scope_push(lua_State *lua, const char *name);
/* Pushes the table that has a key for each variable. */
void script_scope_push_names(lua_State *lua);
/* Makes the function on top of the stack share those of its upvalues that are variables of the scope. */
void script_scope_share(lua_State *lua);

#endif
