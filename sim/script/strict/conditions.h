/* Values that are true in Lua although they describe a failure. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_STRICT_CONDITIONS_H
#define SIM_SCRIPT_STRICT_CONDITIONS_H

#include "sim/script/state.h"

/* A format, for the name of a type. */
#define SCRIPT_ALWAYS_TRUE "the condition is a %s, and in Lua even 0 is true; compare it with what you expect"

/* The assertion `call`, such as "expect", has passed with the value at `index`. */
void script_doubt_condition(lua_State *lua, int index, const char *call);

#endif
