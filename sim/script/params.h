/* Scenario parameters: param() and declare_param(). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_PARAMS_H
#define SIM_SCRIPT_PARAMS_H

#include "sim/script/state.h"

int script_call_param(lua_State *lua);
int script_call_declare_param(lua_State *lua);
/* Lets --param NAME set that flag in the table of options, or nil, on top of the stack. Without such a parameter it
 * leaves no trace in the run. */
void script_param_override_flag(lua_State *lua, const char *name);
/* Pushes the target's cluster_defaults as a table. Returns false, and pushes nothing, if it has none. */
bool script_push_cluster_defaults(struct lua_State *lua);

#endif
