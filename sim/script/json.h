/* json.encode and json.decode, for scenarios and drivers. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_JSON_H
#define SIM_SCRIPT_JSON_H

#include "sim/script/state.h"

int script_json_encode(lua_State *lua);
int script_json_decode(lua_State *lua);
/* Sets the global `json`. */
void script_json_open(lua_State *lua);

#endif
