/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/strict/replies.h"

#include "sim/base/compare.h"
#include "sim/base/nearest.h"
#include "sim/base/text.h"
#include "sim/script/fields.h"
#include "sim/script/sandbox/sandbox.h"
#include "sim/script/strict/mistakes.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

enum { FIELDS_MAX = 64 };

/* The address of a row is the key of its metatable in the registry. */
static const struct {
    const char *noun;
    const char *optional[8];
} kinds[SCRIPT_REPLY_COUNT] = {
    [SCRIPT_REPLY_PLAIN] = {"a reply", {NULL}},
    [SCRIPT_REPLY_LIST] = {"a list", {NULL}},
    [SCRIPT_REPLY_RANGE] = {"a list of records", {NULL}},
    [SCRIPT_REPLY_EVENT] = {"an event", {"value", "prev"}},
    [SCRIPT_REPLY_TXN] = {"a transaction's reply", {NULL}},
    [SCRIPT_REPLY_STATUS] = {"a status", {"leader"}},
    [SCRIPT_REPLY_EXEC] = {"a program's result", {NULL}},
    [SCRIPT_REPLY_HTTP] = {"an HTTP response", {"json"}},
    [SCRIPT_REPLY_POINT] = {"an injection point", {"peer", "call", "step", "func", "site", "path", "line"}},
    [SCRIPT_REPLY_GRID] = {"a grid point", {NULL}},
    [SCRIPT_REPLY_ERROR] = {"an error", {"member"}},
};

/* Faultline's own code asks tables of any kind for their fields. */
static bool is_read_by_scenario(lua_State *lua)
{
    lua_Debug frame;
    return lua_getstack(lua, 1, &frame) == 1 && lua_getinfo(lua, "S", &frame) != 0 &&
           script_source_named(script_state_of(lua)->sources, frame.source);
}

/* Adds the string keys of a table, except those that the reply at 1 has if `only_absent`. */
static size_t add_keys(lua_State *lua, int table, bool only_absent, const char *names[FIELDS_MAX],
                       size_t count)
{
    for (lua_pushnil(lua); lua_next(lua, table) != 0; lua_pop(lua, 2)) {
        lua_pushvalue(lua, -2);
        bool is_present = lua_rawget(lua, 1) != LUA_TNIL;
        if (lua_type(lua, -3) == LUA_TSTRING && count < FIELDS_MAX && !(only_absent && is_present)) {
            names[count++] = lua_tostring(lua, -3);
        }
    }
    return count;
}

/* __index. Its upvalues are the noun and the set of optional fields. */
static int on_missing_field(lua_State *lua)
{
    if (!lua_istable(lua, 1) || lua_type(lua, 2) != LUA_TSTRING) {
        return 0;
    }
    const char *name = lua_tostring(lua, 2);
    if (lua_getfield(lua, lua_upvalueindex(2), name) != LUA_TNIL || !is_read_by_scenario(lua)) {
        return 0;
    }

    const char *names[FIELDS_MAX] = {NULL};
    size_t count = add_keys(lua, lua_upvalueindex(2), true, names, add_keys(lua, 1, false, names, 0));
    qsort(names, count, sizeof names[0], sim_compare_texts);

    char advice[300] = "";
    const char *nearest = sim_nearest(name, names, count);
    if (nearest) {
        (void)snprintf(advice, sizeof advice, ", did you mean \"%.60s\"?", nearest);
    }
    for (size_t i = 0; i < count && !nearest; i++) {
        sim_text_append(advice, sizeof advice, ", %s%s", i == 0 ? "expected one of: " : "", names[i]);
    }
    script_mistake(lua, "unknown field \"%.60s\" of %s%s", name, lua_tostring(lua, lua_upvalueindex(1)),
                   advice);
    return 0;
}

static int error_to_text(lua_State *lua)
{
    (void)lua_getfield(lua, 1, "code");
    return 1;
}

static int concatenate_error(lua_State *lua)
{
    script_push_tostring(lua, 1);
    script_push_tostring(lua, 2);
    lua_concat(lua, 2);
    return 1;
}

/* Replaces the set of optional fields on top of the stack by a metatable. */
static void make_metatable(lua_State *lua, enum script_reply kind)
{
    static const luaL_Reg of_error[] = {{"__tostring", error_to_text},
                                        {"__concat", concatenate_error},
                                        {NULL, NULL}};
    if (kind == SCRIPT_REPLY_ERROR) {
        (void)luaL_newmetatable(lua, "error");
        luaL_setfuncs(lua, of_error, 0);
    } else {
        lua_newtable(lua);
    }
    script_field_integer(lua, "__reply", kind);

    (void)lua_pushstring(lua, kinds[kind].noun);
    lua_rotate(lua, -3, -1);
    lua_pushcclosure(lua, on_missing_field, 2);
    lua_setfield(lua, -2, "__index");
}

void script_reply_mark(lua_State *lua, enum script_reply kind)
{
    assert(kind < SCRIPT_REPLY_COUNT);
    assert(lua_istable(lua, -1));
    luaL_checkstack(lua, 4, "a reply");
    if (lua_rawgetp(lua, LUA_REGISTRYINDEX, &kinds[kind]) == LUA_TNIL) {
        lua_pop(lua, 1);
        lua_newtable(lua);
        for (const char *const *name = kinds[kind].optional; *name; name++) {
            script_field_flag(lua, *name, true);
        }
        make_metatable(lua, kind);
        lua_pushvalue(lua, -1);
        lua_rawsetp(lua, LUA_REGISTRYINDEX, &kinds[kind]);
    }
    (void)lua_setmetatable(lua, -2);
}

enum script_reply script_reply_kind(lua_State *lua, int index)
{
    if (!lua_istable(lua, index) || luaL_getmetafield(lua, index, "__reply") == LUA_TNIL) {
        return SCRIPT_REPLY_COUNT;
    }
    enum script_reply kind = (enum script_reply)lua_tointeger(lua, -1);
    lua_pop(lua, 1);
    return kind;
}

int script_call_reply(lua_State *lua)
{
    if (!lua_istable(lua, 2)) {
        lua_settop(lua, 1);
        script_reply_mark(lua, SCRIPT_REPLY_PLAIN);
        return 1;
    }

    lua_newtable(lua);
    for (lua_Integer i = 1; lua_rawgeti(lua, 2, i) != LUA_TNIL; i++) {
        lua_pushboolean(lua, true);
        lua_rawset(lua, -3);
    }
    lua_pop(lua, 1);
    make_metatable(lua, SCRIPT_REPLY_PLAIN);
    (void)lua_setmetatable(lua, 1);
    lua_settop(lua, 1);
    return 1;
}
