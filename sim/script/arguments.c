/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/arguments.h"

#include "sim/script/faults/kinds.h"
#include "sim/script/object.h"
#include "sim/script/strict/mistakes.h"
#include "sim/script/syntax/tree.h"
#include "sim/script/value.h"

#include <assert.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

enum { ANY = INT_MAX, MESSAGE_BYTES = 250 };

struct function {
    const struct script_class *class; /* NULL for a global. */
    const char *name;
    const char *written;
    int count_max; /* Without the object of a method. */
};

static struct function functions[] = {
#define GLOBAL(name, written, text) {NULL, #name, written, 0},
#define CLUSTER(name, written, text) {&script_cluster_class, #name, written, 0},
#define CLUSTER_LUA CLUSTER
#define MEMBER(name, written, text) {&script_member_class, #name, written, 0},
#define CLIENT(name, written, text) {&script_client_class, #name, written, 0},
#define CLIENT_LUA CLIENT
#define LEASE(name, written, text) {&script_lease_class, #name, written, 0},
#define WATCH(name, written, text) {&script_watch_class, #name, written, 0},
#define LOAD(name, written, text) {&script_load_class, #name, written, 0},
#define HANDLE(name, written, text) {&script_handle_class, #name, written, 0},
#define BACKUP(name, written, text) {&script_backup_class, #name, written, 0},
#define DISCOVERY(name, written, text) {&script_discovery_class, #name, written, 0},
#define APP(name, written, text) {&script_app_class, #name, written, 0},
#include "sim/script/api.def"
};

static const struct function json_functions[] = {{NULL, "encode", "json.encode(value)", 1},
                                                 {NULL, "decode", "json.decode(text)", 1}};

enum { FUNCTION_COUNT = sizeof functions / sizeof functions[0] };

/* --- how many a function takes --- */

static int count_written(const char *written)
{
    const char *at = strpbrk(written, "({\"");
    assert(at);
    if (*at != '(') {
        return *at == '{' ? 1 : 2; /* `f{…}`, or `scenario "name" {…}`. */
    }
    at = strrchr(written, '('); /* Of several forms, the last is the longest. */
    int count = at[1] != ')';
    int depth = 0;
    for (at++; *at != ')'; at++) {
        depth += (*at == '{') - (*at == '}');
        count += *at == ',' && depth == 0;
        if (depth == 0 && strncmp(at, "…", strlen("…")) == 0) {
            return ANY;
        }
    }
    return count;
}

static void count_all(void)
{
    static bool is_counted;
    for (struct function *function = functions; !is_counted && function < functions + FUNCTION_COUNT;
         function++) {
        bool takes_groups =
            function->class == &script_cluster_class && strcmp(function->name, "partition") == 0;
        function->count_max = takes_groups ? ANY : count_written(function->written);
    }
    is_counted = true;
}

/* A condition is often a call with several results, as in `expect(cli:get(key))`. Such a call's results are not a
 * boolean followed by a text, which is what `expect(a == b, "found %d", a)` passes. */
static bool may_be_results(lua_State *lua, const struct function *function)
{
    if (function->class) {
        return false;
    }
    if (strcmp(function->name, "expect") == 0) {
        return !lua_isboolean(lua, 1) || lua_type(lua, 2) != LUA_TSTRING;
    }
    if (strcmp(function->name, "sometimes") == 0 || strcmp(function->name, "reached") == 0) {
        bool is_failure = lua_isboolean(lua, 2) && !lua_toboolean(lua, 2) && lua_istable(lua, 3);
        return !lua_isboolean(lua, 2) || is_failure;
    }
    return false;
}

/* --- what to say --- */

static void advise(const struct sim_fault_row *fault, const struct function *function,
                   char out[MESSAGE_BYTES])
{
    int object_size = (int)strcspn(function->written, ":");
    const char *undo = sim_fault_undo_method(fault->undo);
    if (fault->objects == SIM_ON_CLUSTER && undo) {
        (void)snprintf(out, MESSAGE_BYTES,
                       "write c:%s%s; several machines go in a list, and it lasts until c:%s", fault->method,
                       fault->arguments, undo);
    } else if (undo) {
        (void)snprintf(out, MESSAGE_BYTES, "write %s, and to end it after a time, sleep(d) and %.*s:%s()",
                       function->written, object_size, function->written, undo);
    } else {
        (void)snprintf(out, MESSAGE_BYTES, "write %s", function->written);
    }
}

/* In `c:isolate(f())`, f may return more than its machine. That changes the fault only if it is a machine too. */
static bool is_other_result(lua_State *lua, const struct function *function, int index)
{
    struct script_place place;
    if (function->count_max == 0 || script_object_at(lua, index, &script_member_class) ||
        script_object_at(lua, index, &script_app_class) || !script_where(lua, &place, NULL)) {
        return false;
    }
    const struct script_node *call = script_tree_call_at(place.source->tree, place.line, function->name);
    return call && !script_node_child(script_node_arguments(call), (uint32_t)function->count_max);
}

static void report_surplus(lua_State *lua, const struct function *function, int first)
{
    struct script_place place;
    /* `at(point, {}, m.crash)` makes the method itself the callback, and so passes it the event. */
    if (lua == script_state_of(lua)->lua && !script_where(lua, &place, NULL)) {
        return;
    }
    while (lua_isnil(lua, first)) {
        first++;
    }
    int number = first - (function->class != NULL);
    const struct sim_fault_row *fault = script_fault_of_call(lua, function->class, function->name);
    if (is_other_result(lua, function, first)) {
        return;
    }
    if (fault) {
        char found[96];
        char text[MESSAGE_BYTES];
        script_describe(lua, first, found);
        advise(fault, function, text);
        script_error(lua, "%.*s: found %s as argument %d, which it does not take: %s",
                     (int)strcspn(function->written, "({"), function->written, found, number, text);
    }
    script_error(lua, "argument %d would be ignored: the call is %.200s", number, function->written);
}

/* --- the wrapper; its upvalues are the original and its struct function --- */

static int return_all(lua_State *lua, int status, lua_KContext context)
{
    (void)status;
    (void)context;
    return lua_gettop(lua);
}

static void check_count(lua_State *lua)
{
    const struct function *function = lua_touserdata(lua, lua_upvalueindex(2));
    int allowed = function->count_max + (function->class != NULL);
    int last = lua_gettop(lua);
    while (last > allowed && lua_isnil(lua, last)) {
        last--;
    }
    /* A method that was called without its colon has a better message of its own. */
    if (last > allowed && (!function->class || script_object_at(lua, 1, function->class)) &&
        !may_be_results(lua, function)) {
        report_surplus(lua, function, allowed + 1);
    }
}

/* A binding has no upvalues, so it can run in this frame. That keeps frequent calls cheap. */
static int call_binding(lua_State *lua)
{
    check_count(lua);
    return lua_tocfunction(lua, lua_upvalueindex(1))(lua);
}

static int call_closure(lua_State *lua)
{
    check_count(lua);
    lua_pushvalue(lua, lua_upvalueindex(1));
    lua_insert(lua, 1);
    lua_callk(lua, lua_gettop(lua) - 1, LUA_MULTRET, 0, return_all);
    return lua_gettop(lua);
}

/* The table that has the function is on top of the stack. */
static void wrap(lua_State *lua, const struct function *function)
{
    int top = lua_gettop(lua);
    (void)lua_getfield(lua, top, function->name);
    assert(lua_isfunction(lua, -1));
    bool is_binding = lua_iscfunction(lua, -1) && !lua_getupvalue(lua, -1, 1);
    lua_settop(lua, top + 1);
    lua_pushlightuserdata(lua, (void *)(uintptr_t)function);
    lua_pushcclosure(lua, is_binding ? call_binding : call_closure, 2);
    lua_setfield(lua, top, function->name);
}

void script_arguments_open(lua_State *lua)
{
    count_all();
    for (const struct function *function = functions; function < functions + FUNCTION_COUNT; function++) {
        if (function->count_max == ANY) {
            continue;
        }
        if (function->class) {
            (void)lua_rawgetp(lua, LUA_REGISTRYINDEX, function->class);
        } else {
            lua_pushglobaltable(lua);
        }
        wrap(lua, function);
        lua_pop(lua, 1);
    }
    (void)lua_getglobal(lua, "json");
    wrap(lua, &json_functions[0]);
    wrap(lua, &json_functions[1]);
    lua_pop(lua, 1);
}

/* --- lists --- */

/* Describes a key beyond the items 1 to `count`. The first in alphabetical order is chosen, because the order of
 * lua_next differs between processes. */
static bool find_stray_key(lua_State *lua, int index, lua_Integer count, char out[96])
{
    out[0] = '\0';
    index = lua_absindex(lua, index);
    luaL_checkstack(lua, 3, "a list");
    lua_pushnil(lua);
    while (lua_next(lua, index) != 0) {
        lua_pop(lua, 1);
        if (!lua_isinteger(lua, -1) || lua_tointeger(lua, -1) < 1 || lua_tointeger(lua, -1) > count) {
            char key[96];
            script_describe(lua, lua_gettop(lua), key);
            if (out[0] == '\0' || strcmp(key, out) < 0) {
                memcpy(out, key, strlen(key) + 1);
            }
        }
    }
    return out[0] != '\0';
}

void script_check_list(lua_State *lua, int index, const char *call)
{
    char key[96];
    if (lua_istable(lua, index) && find_stray_key(lua, index, (lua_Integer)lua_rawlen(lua, index), key)) {
        script_error(lua, "%s: found the key %s in a list, expected only its items", call, key);
    }
}

void script_doubt_list(lua_State *lua, int index, lua_Integer count_max, const char *call)
{
    char key[96];
    lua_Integer count = lua_istable(lua, index) ? (lua_Integer)lua_rawlen(lua, index) : 0;
    if (lua_istable(lua, index) && find_stray_key(lua, index, count < count_max ? count : count_max, key)) {
        script_error(lua, "%.100s: the key %s of a list would be ignored", call, key);
    }
}
