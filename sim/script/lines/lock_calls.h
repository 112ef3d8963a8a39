/* Tells the line log when a call of cli:lock, cli:unlock or cli:elect begins and ends. These methods are written in Lua
 * and send several requests each, so the log cannot tell that from their events. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_LINES_LOCK_CALLS_H
#define SIM_SCRIPT_LINES_LOCK_CALLS_H

#include <lua.h>

/* Wraps the three methods in the table at this absolute index. */
void script_lock_calls_wrap(lua_State *lua, int methods);

#endif
