/* Scenario parameters: param() and declare_param(). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_PARAMS_H
#define SIM_SCRIPT_PARAMS_H

#include "sim/script/state.h"

int script_call_param(lua_State *lua);
int script_call_declare_param(lua_State *lua);
/* Lets --param NAME set that option in the table of options, or nil, on top of the stack. Without such a parameter it
 * leaves no trace in the run. */
void script_param_override(lua_State *lua, const char *name, bool is_flag);
/* Whether --param can set this cluster option in every fuzzer of a core. options.c has the options. */
bool script_option_is_for_any_fuzzer(const char *name);
/* Whether the script has asked for this parameter. */
bool script_param_is_read(lua_State *lua, const char *name);
/* Pushes the target's cluster_defaults as a table. Returns false, and pushes nothing, if it has none. */
bool script_push_cluster_defaults(struct lua_State *lua);

#endif
