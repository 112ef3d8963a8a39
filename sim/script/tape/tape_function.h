/* The source of a scenario's function, for tape.lua. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_TAPE_TAPE_FUNCTION_H
#define SIM_SCRIPT_TAPE_TAPE_FUNCTION_H

#include "sim/script/state.h"

/* native.source(fn) returns its text and a list of {name=, value=, id=}; nothing if it has no source. */
int script_tape_function(lua_State *lua);

#endif
