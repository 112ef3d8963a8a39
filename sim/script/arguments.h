/* Arguments that a binding would ignore. Bindings read their arguments by position, so every function of api.def is
 * wrapped in a check of their number, which comes from how that file writes the call.
 *
 * A surplus is an error, since the run would test something else than its author meant. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_ARGUMENTS_H
#define SIM_SCRIPT_ARGUMENTS_H

#include <lua.h>
#include <stdbool.h>

/* Call it once all globals and methods are defined. */
void script_arguments_open(lua_State *lua);

/* If the value at `index` is a table, raises an error unless it has only list items. */
void script_check_list(lua_State *lua, int index, const char *call);
/* The same for a list that may have only `count_max` items. */
void script_doubt_list(lua_State *lua, int index, lua_Integer count_max, const char *call);

#endif
