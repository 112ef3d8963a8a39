/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/json.h"

#include <jansson.h>
#include <stdlib.h>

enum { DEPTH_MAX = 64 };

static json_t *from_lua(lua_State *lua, int depth);

static json_t *from_table(lua_State *lua, int depth)
{
    int table = lua_gettop(lua);
    lua_Integer length = (lua_Integer)lua_rawlen(lua, table);
    json_t *out = length > 0 ? json_array() : json_object();
    bool is_good = true;
    for (lua_Integer i = 1; is_good && i <= length; i++) {
        (void)lua_rawgeti(lua, table, i);
        is_good = json_array_append_new(out, from_lua(lua, depth + 1)) == 0;
        lua_pop(lua, 1);
    }
    lua_pushnil(lua);
    for (lua_Integer count = 1; is_good && lua_next(lua, table) != 0; count++) {
        if (length > 0) {
            is_good = count <= length;
        } else if (lua_type(lua, -2) == LUA_TSTRING) {
            json_t *value = from_lua(lua, depth + 1);
            is_good = json_object_set_new(out, lua_tostring(lua, -2), value) == 0;
        } else {
            is_good = false;
        }
        lua_pop(lua, 1);
    }
    lua_settop(lua, table);
    if (!is_good) {
        json_decref(out);
        return NULL;
    }
    return out;
}

/* Converts the top of the stack. Returns NULL if JSON cannot express it. */
static json_t *from_lua(lua_State *lua, int depth)
{
    switch (lua_type(lua, -1)) {
    case LUA_TNIL:
        return json_null();
    case LUA_TBOOLEAN:
        return json_boolean(lua_toboolean(lua, -1));
    case LUA_TNUMBER:
        return lua_isinteger(lua, -1) ? json_integer(lua_tointeger(lua, -1))
                                      : json_real(lua_tonumber(lua, -1));
    case LUA_TSTRING:
        return json_stringn(lua_tostring(lua, -1), lua_rawlen(lua, -1));
    case LUA_TTABLE:
        return depth < DEPTH_MAX && lua_checkstack(lua, 4) ? from_table(lua, depth) : NULL;
    default:
        return NULL;
    }
}

int script_json_encode(lua_State *lua)
{
    lua_settop(lua, 1);
    json_t *value = from_lua(lua, 0);
    char *text = json_dumps(value, JSON_COMPACT | JSON_SORT_KEYS | JSON_ENCODE_ANY);
    json_decref(value);
    if (!text) {
        script_error(lua,
                     "json.encode: expected only booleans, finite numbers, UTF-8 strings, lists and tables "
                     "with string keys, nested at most %d deep",
                     DEPTH_MAX);
    }
    (void)lua_pushstring(lua, text);
    free(text);
    return 1;
}

static void push(lua_State *lua, json_t *value)
{
    luaL_checkstack(lua, 4, "json.decode");
    if (json_is_object(value)) {
        lua_newtable(lua);
        for (void *at = json_object_iter(value); at; at = json_object_iter_next(value, at)) {
            push(lua, json_object_iter_value(at));
            lua_setfield(lua, -2, json_object_iter_key(at));
        }
    } else if (json_is_array(value)) {
        lua_newtable(lua);
        for (size_t i = 0; i < json_array_size(value); i++) {
            push(lua, json_array_get(value, i));
            lua_rawseti(lua, -2, (lua_Integer)i + 1);
        }
    } else if (json_is_string(value)) {
        (void)lua_pushlstring(lua, json_string_value(value), json_string_length(value));
    } else if (json_is_integer(value)) {
        lua_pushinteger(lua, json_integer_value(value));
    } else if (json_is_real(value)) {
        lua_pushnumber(lua, json_real_value(value));
    } else if (json_is_boolean(value)) {
        lua_pushboolean(lua, json_is_true(value));
    } else {
        lua_pushnil(lua);
    }
}

int script_json_decode(lua_State *lua)
{
    const size_t flags = JSON_DECODE_ANY | JSON_ALLOW_NUL;
    size_t size = 0;
    const char *text = luaL_checklstring(lua, 1, &size);
    json_error_t error;
    json_t *value = json_loadb(text, size, flags, &error);
    if (!value) { /* Unsigned 64-bit ids overflow. */
        value = json_loadb(text, size, flags | JSON_DECODE_INT_AS_REAL, &error);
    }
    if (!value) {
        script_error(lua, "json.decode: found \"%.80s\", expected JSON (%s)", text, error.text);
    }
    push(lua, value);
    json_decref(value);
    return 1;
}

void script_json_open(lua_State *lua)
{
    static const luaL_Reg functions[] = {{"encode", script_json_encode},
                                         {"decode", script_json_decode},
                                         {NULL, NULL}};
    luaL_newlib(lua, functions);
    lua_setglobal(lua, "json");
}
