/* Base64 for the built-in Lua modules. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_BINDINGS_BASE64_H
#define SIM_SCRIPT_BINDINGS_BASE64_H

#include <lua.h>

int script_base64_encode(lua_State *lua);
/* Returns nothing for an invalid text. */
int script_base64_decode(lua_State *lua);

#endif
