/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_CONDITION_H
#define SIM_SCRIPT_CONDITION_H

#include <stdbool.h>

struct lua_State;

/* Refuses a function or a request in flight, which Lua would take for true whatever their result. */
void script_check_condition(struct lua_State *lua, int index, const char *call);
/* Would the script itself get an error that is raised here? */
bool script_may_be_caught(struct lua_State *lua);
/* Lua's assert, which is its upvalue, as an assertion of the scenario. */
int script_call_assert(struct lua_State *lua);

#endif
