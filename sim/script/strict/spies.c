/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/strict/spies.h"

#include "sim/base/nearest.h"
#include "sim/script/diagnostics/run_warnings.h"
#include "sim/script/run/run.h"
#include "sim/script/strict/conditions.h"
#include "sim/script/strict/methods.h"
#include "sim/script/strict/mistakes.h"
#include "sim/script/strict/replies.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>

#define PAIR_TYPE "pair of operands"

enum { NAMES_MAX = BASE_STATUS_COUNT + 1 };

/* Where the checks find the operands. */
enum { RIGHT = 2, LEFT = 3 };

struct pair {
    enum script_spy kind;
    bool is_certain;
};

__attribute__((format(printf, 3, 4))) static void report(lua_State *lua, bool is_certain, const char *format,
                                                         ...)
{
    char text[400];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);

    if (is_certain) {
        script_mistake(lua, "%s", text);
    } else if (script_state_of(lua)->run && script_is_strict(script_state_of(lua))) {
        script_warn(lua, text);
    }
}

/* --- fixed sets --- */

static size_t list_names(enum script_spy set, const char *names[NAMES_MAX])
{
    static const char *const sets[SCRIPT_SPY_COUNT][7] = {[SCRIPT_SPY_ROLE] = {"leader", "follower",
                                                                               "candidate", "pre-candidate",
                                                                               "learner", "down"},
                                                          [SCRIPT_SPY_EVENT] = {"put", "delete"},
                                                          [SCRIPT_SPY_ALARM] = {"no space", "corrupt"},
                                                          [SCRIPT_SPY_CODE] = {"election: not leader"}};
    assert(set >= SCRIPT_SPY_ROLE && set < SCRIPT_SPY_COUNT);
    size_t count = 0;
    for (; sets[set][count]; count++) {
        names[count] = sets[set][count];
    }
    for (int status = 0; set == SCRIPT_SPY_CODE && status < BASE_STATUS_COUNT; status++) {
        names[count++] = base_status_text((enum base_status)status);
    }
    return count;
}

bool script_spy_set_has(enum script_spy set, struct base_bytes name)
{
    const char *names[NAMES_MAX];
    for (size_t i = list_names(set, names); i > 0; i--) {
        if (base_bytes_equal(name, base_bytes_of(names[i - 1]))) {
            return true;
        }
    }
    return false;
}

/* The call that failed last, or NULL. */
static const char *last_failed_call(lua_State *lua)
{
    const struct script_run *run = script_state_of(lua)->run;
    return run && run->refusal_count > 0 ? run->refusals[(run->refusal_count - 1) % SCRIPT_REFUSALS].call
                                         : NULL;
}

/* These calls pass on the words of a program. */
static bool has_open_codes(const char *call)
{
    return !call || strcmp(call, "c:http") == 0 || strcmp(call, "c:restore") == 0 ||
           strcmp(call, "c:force_new_cluster") == 0;
}

/* A field of the scenario's own tables may have the same name, but then neither side is in the set. */
static void check_name(lua_State *lua, enum script_spy set, bool is_certain)
{
    static const char *const nouns[SCRIPT_SPY_COUNT] = {[SCRIPT_SPY_ROLE] = "role",
                                                        [SCRIPT_SPY_EVENT] = "event type",
                                                        [SCRIPT_SPY_ALARM] = "alarm",
                                                        [SCRIPT_SPY_CODE] = "error code"};
    if (lua_type(lua, LEFT) != LUA_TSTRING || lua_type(lua, RIGHT) != LUA_TSTRING ||
        (set == SCRIPT_SPY_CODE && has_open_codes(last_failed_call(lua)))) {
        return;
    }
    bool is_left_known = script_spy_set_has(set, base_bytes_of(lua_tostring(lua, LEFT)));
    if (is_left_known == script_spy_set_has(set, base_bytes_of(lua_tostring(lua, RIGHT)))) {
        return;
    }

    const char *names[NAMES_MAX] = {NULL};
    const char *unknown = lua_tostring(lua, is_left_known ? RIGHT : LEFT);
    const char *nearest = sim_nearest(unknown, names, list_names(set, names));
    if (nearest) {
        report(lua, is_certain, "unknown %s \"%.60s\", did you mean \"%s\"?", nouns[set], unknown, nearest);
    } else {
        report(lua, is_certain, "unknown %s \"%.60s\", expected one such as \"%s\"", nouns[set], unknown,
               set == SCRIPT_SPY_CODE ? "timeout" : names[0]);
    }
}

/* --- assertions --- */

/* Objects and errors have names of their own. The text stays valid, as its metatable does. */
static const char *type_name(lua_State *lua, int index)
{
    return luaL_getmetafield(lua, index, "__name") == LUA_TSTRING ? lua_tostring(lua, -1)
                                                                  : luaL_typename(lua, index);
}

static bool is_reply(lua_State *lua, int index)
{
    return lua_istable(lua, index) && script_reply_kind(lua, index) != SCRIPT_REPLY_COUNT;
}

static bool is_of_api(lua_State *lua, int index)
{
    return lua_isuserdata(lua, index) || is_reply(lua, index);
}

static void check_unequal(lua_State *lua, bool is_certain)
{
    if (lua_isboolean(lua, LEFT) && !lua_toboolean(lua, LEFT) && lua_isnil(lua, RIGHT) &&
        last_failed_call(lua)) {
        report(lua, is_certain,
               "a failed request returns false, which passes ~= nil; test the result itself");
    } else if (lua_iscfunction(lua, LEFT) && !lua_isfunction(lua, RIGHT)) {
        script_mistake(lua, "~= compares a method, so it is always true; call it, as in c:leader()");
    } else if (lua_toboolean(lua, LEFT) && lua_toboolean(lua, RIGHT) &&
               lua_type(lua, LEFT) != lua_type(lua, RIGHT)) {
        bool has_object = is_of_api(lua, LEFT) || is_of_api(lua, RIGHT);
        report(lua, is_certain || has_object, "the compared types, %s and %s, are never equal",
               type_name(lua, LEFT), type_name(lua, RIGHT));
    } else if (is_reply(lua, LEFT) && is_reply(lua, RIGHT) && !lua_rawequal(lua, LEFT, RIGHT)) {
        script_mistake(lua, "two lists or replies are never equal, whatever they hold; compare their fields");
    }
}

static void check_order(lua_State *lua, bool is_certain)
{
    if (lua_type(lua, LEFT) != LUA_TSTRING || !lua_isnumber(lua, LEFT) || !lua_isnumber(lua, RIGHT)) {
        return;
    }

    bool is_less = lua_tonumber(lua, LEFT) < lua_tonumber(lua, RIGHT);
    if (is_less != (lua_compare(lua, LEFT, RIGHT, LUA_OPLT) != 0)) {
        report(lua, is_certain,
               "\"%.30s\" and \"%.30s\" are ordered as text, unlike their numbers; use tonumber",
               lua_tostring(lua, LEFT), lua_tostring(lua, RIGHT));
    }
}

static bool is_expected_value(lua_State *lua)
{
    switch (lua_type(lua, RIGHT)) {
    case LUA_TBOOLEAN:
        return !lua_toboolean(lua, RIGHT);
    case LUA_TNUMBER:
        return lua_isstring(lua, LEFT);
    case LUA_TSTRING:
        return lua_type(lua, LEFT) == LUA_TSTRING && !strchr(lua_tostring(lua, RIGHT), ' ');
    case LUA_TUSERDATA:
        return lua_type(lua, LEFT) == LUA_TUSERDATA;
    case LUA_TTABLE:
        return lua_istable(lua, LEFT);
    default:
        return false;
    }
}

/* A script may well test whether its own table has a function. */
static void check_method(lua_State *lua)
{
    const char *name = script_method_name(lua, RIGHT);
    if (name) {
        script_mistake(lua, "%s is a method, so it is always true; call it, as in x:%s()", name, name);
    }
}

static void check_pair(lua_State *lua, struct pair pair)
{
    const enum script_spy kind = pair.kind;
    if (kind >= SCRIPT_SPY_ROLE) {
        check_name(lua, kind, pair.is_certain);
    } else if (kind == SCRIPT_SPY_UNEQUAL) {
        check_unequal(lua, pair.is_certain);
    } else if (kind == SCRIPT_SPY_ORDER) {
        check_order(lua, pair.is_certain);
    } else if (kind == SCRIPT_SPY_READS && lua_isboolean(lua, LEFT) && lua_isboolean(lua, RIGHT) &&
               last_failed_call(lua)) {
        script_mistake(lua, "the reads are equal because both failed; test that one of them succeeded");
    } else if (kind == SCRIPT_SPY_MESSAGE && lua_toboolean(lua, LEFT) && is_expected_value(lua)) {
        script_mistake(lua, "the second argument is a message, and is not compared; write expect(a == b), or "
                            "a message of several words");
    } else if (kind == SCRIPT_SPY_FIELD && lua_isstring(lua, RIGHT)) {
        script_mistake(lua, SCRIPT_ALWAYS_TRUE, luaL_typename(lua, RIGHT));
    } else if (kind == SCRIPT_SPY_METHOD && lua_isfunction(lua, RIGHT)) {
        check_method(lua);
    } else if (kind == SCRIPT_SPY_READ && lua_isboolean(lua, RIGHT) && last_failed_call(lua)) {
        script_mistake(lua, "the read failed, which `not` confuses with absence; write == nil for an absent "
                            "key, or == false for a failure");
    }
}

/* --- the spy --- */

/* left | spy */
static int keep_left(lua_State *lua)
{
    lua_pushvalue(lua, 1);
    (void)lua_setiuservalue(lua, 2, 1);
    lua_settop(lua, 1);
    return 1;
}

/* spy(kind, is_certain). The right operand may block or use the spy itself, so the left one moves into a new object. */
static int begin_pair(lua_State *lua)
{
    struct pair *pair = lua_newuserdatauv(lua, sizeof *pair, 1);
    *pair = (struct pair){(enum script_spy)lua_tointeger(lua, 2), lua_tointeger(lua, 3) != 0};
    (void)lua_getiuservalue(lua, 1, 1);
    (void)lua_setiuservalue(lua, -2, 1);
    luaL_setmetatable(lua, PAIR_TYPE);
    return 1;
}

/* pair | right */
static int end_pair(lua_State *lua)
{
    const struct pair *pair = luaL_checkudata(lua, 1, PAIR_TYPE);
    (void)lua_getiuservalue(lua, 1, 1);
    assert(lua_gettop(lua) == LEFT);
    check_pair(lua, *pair);
    lua_settop(lua, RIGHT);
    return 1;
}

void script_spy_push(lua_State *lua)
{
    static const luaL_Reg of_pair[] = {{"__bor", end_pair}, {NULL, NULL}};
    static const luaL_Reg of_spy[] = {{"__bor", keep_left}, {"__call", begin_pair}, {NULL, NULL}};
    (void)luaL_newmetatable(lua, PAIR_TYPE);
    luaL_setfuncs(lua, of_pair, 0);
    lua_pop(lua, 1);

    (void)lua_newuserdatauv(lua, 0, 1);
    lua_newtable(lua);
    luaL_setfuncs(lua, of_spy, 0);
    (void)lua_setmetatable(lua, -2);
}
