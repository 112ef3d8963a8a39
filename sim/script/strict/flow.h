/* Follows a value through a script's text, to see whether an assertion tests it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_STRICT_FLOW_H
#define SIM_SCRIPT_STRICT_FLOW_H

#include "sim/script/state.h"

/* For the result of the running C function. */
bool script_result_reaches_assertion(lua_State *lua);
/* For the field with this key that the script is reading. */
bool script_field_reaches_assertion(lua_State *lua, const char *key);
/* Whether the script only prints that field, or demands that it is large, as in `load.failed > 0`. */
bool script_field_may_be_too_small(lua_State *lua, const char *key);

#endif
