/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/fields.h"

void script_field_bytes(lua_State *lua, const char *field, struct base_bytes bytes)
{
    (void)lua_pushlstring(lua, (const char *)bytes.data, bytes.size);
    lua_setfield(lua, -2, field);
}

void script_field_text(lua_State *lua, const char *field, const char *text)
{
    (void)lua_pushstring(lua, text);
    lua_setfield(lua, -2, field);
}

void script_field_integer(lua_State *lua, const char *field, lua_Integer value)
{
    lua_pushinteger(lua, value);
    lua_setfield(lua, -2, field);
}

void script_field_count(lua_State *lua, const char *field, uint64_t count)
{
    script_field_integer(lua, field, (lua_Integer)count);
}

void script_field_number(lua_State *lua, const char *field, double value)
{
    lua_pushnumber(lua, value);
    lua_setfield(lua, -2, field);
}

void script_field_flag(lua_State *lua, const char *field, bool value)
{
    lua_pushboolean(lua, value);
    lua_setfield(lua, -2, field);
}

void script_field_seconds(lua_State *lua, const char *field, int64_t time_ns)
{
    script_field_number(lua, field, (double)time_ns / 1e9);
}
