/* Prints Lua values for people: a list as `{m1, m3}`, and a reply with its fields. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_READABLE_H
#define SIM_SCRIPT_READABLE_H

#include <lua.h>
#include <stdbool.h>

/* Pushes the text. It has no address, and does not depend on the order of a table's keys. Strings inside tables are always
 * quoted. */
void script_push_readable(lua_State *lua, int index, bool quotes_string);

#endif
