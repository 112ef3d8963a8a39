/* Each function sets a field of the Lua table on top of the stack. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_FIELDS_H
#define SIM_SCRIPT_FIELDS_H

#include "core/base/bytes.h"

#include <lua.h>

void script_field_bytes(lua_State *lua, const char *field, struct base_bytes bytes);
/* NULL leaves the field nil. */
void script_field_text(lua_State *lua, const char *field, const char *text);
void script_field_integer(lua_State *lua, const char *field, lua_Integer value);
void script_field_count(lua_State *lua, const char *field, uint64_t count);
void script_field_number(lua_State *lua, const char *field, double value);
void script_field_flag(lua_State *lua, const char *field, bool value);
void script_field_seconds(lua_State *lua, const char *field, int64_t time_ns);

#endif
