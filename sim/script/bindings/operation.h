/* General operations and workloads. Their methods are in workloads.lua. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_BINDINGS_OPERATION_H
#define SIM_SCRIPT_BINDINGS_OPERATION_H

#include "sim/script/state.h"

/* level(call, name) returns the usual name of that consistency model, or raises an error. */
int script_check_level(lua_State *lua);
/* Pushes the table of native functions that workloads.lua takes. */
void script_operation_push_natives(lua_State *lua);

#endif
