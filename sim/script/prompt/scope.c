/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/prompt/scope.h"

#include "sim/script/lines/stack.h"
#include "sim/script/syntax/tree.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

enum { NAME_BYTES_MAX = 60 }; /* An insertion is short. */

static const char scope_key; /* The registry key of a table from names to closures. */

void script_scope_push_names(lua_State *lua)
{
    if (lua_rawgetp(lua, LUA_REGISTRYINDEX, &scope_key) == LUA_TNIL) {
        lua_pop(lua, 1);
        lua_newtable(lua);
        lua_pushvalue(lua, -1);
        lua_rawsetp(lua, LUA_REGISTRYINDEX, &scope_key);
    }
}

/* Lua decides which of the names are in scope: the others become globals, which the function never gets to read. */
void script_scope_insert_capture(const struct script_tree *tree, size_t from, size_t at,
                                 script_spy_inserter insert, void *context)
{
    insert(context, at, false, " function() ");
    for (const struct script_node *node = tree->root; node; node = script_node_after(node, tree->root)) {
        bool is_declaration = node->kind == SCRIPT_NODE_NAME && node->symbol && !node->symbol->is_global &&
                              node->symbol->uses == node && !script_node_is(node, SCRIPT_NODE_NAME, "...");
        if (is_declaration && node->start >= from && node->start < at && node->token.size <= NAME_BYTES_MAX) {
            char use[NAME_BYTES_MAX + sizeof SCRIPT_PROMPT_NAME + 4];
            (void)snprintf(use, sizeof use, SCRIPT_PROMPT_NAME "(%.*s) ", (int)node->token.size,
                           (const char *)node->token.data);
            insert(context, at, false, use);
        }
    }
    insert(context, at, false, "end ");
}

/* Not Lua's own, such as "(for state)", nor those of instrumentation. */
static bool is_users(const char *name)
{
    size_t length = strlen(name);
    bool is_instrumentation = length > 2 && strcmp(name + length - 2, "__") == 0;
    return length > 0 && name[0] != '(' && strcmp(name, "_ENV") != 0 && !is_instrumentation;
}

/* Returns 0 if the function at `index` has no such upvalue. */
static int find_upvalue(lua_State *lua, int index, const char *wanted)
{
    const char *name = NULL;
    for (int number = 1; (name = lua_getupvalue(lua, index, number)) != NULL; number++) {
        lua_pop(lua, 1);
        if (strcmp(name, wanted) == 0) {
            return number;
        }
    }
    return 0;
}

void script_scope_add_captured(lua_State *lua)
{
    assert(lua_isfunction(lua, -1));
    int function = lua_gettop(lua);
    script_scope_push_names(lua);

    const char *name = NULL;
    for (int number = 1; (name = lua_getupvalue(lua, function, number)) != NULL; number++) {
        lua_pop(lua, 1);
        if (is_users(name)) {
            lua_pushvalue(lua, function);
            lua_setfield(lua, -2, name);
        }
    }
    lua_pop(lua, 2);
}

void script_scope_add_value(lua_State *lua, const char *name)
{
    const char *holder = lua_pushfstring(lua, "local %s = ... return function() return %s end", name, name);
    if (luaL_loadstring(lua, holder) != LUA_OK) {
        (void)lua_error(lua);
    }

    lua_pushvalue(lua, -3);
    lua_call(lua, 1, 1);
    script_scope_add_captured(lua);
    lua_pop(lua, 2);
}

static void add_frame(lua_State *lua, lua_State *thread, lua_Debug *record)
{
    (void)lua_getinfo(thread, "f", record);
    lua_xmove(thread, lua, 1);
    script_scope_add_captured(lua);

    const char *name = NULL;
    for (int number = 1; (name = lua_getlocal(thread, record, number)) != NULL; number++) {
        lua_xmove(thread, lua, 1);
        if (is_users(name)) {
            script_scope_add_value(lua, name);
        } else {
            lua_pop(lua, 1);
        }
    }
}

void script_scope_add_frames(lua_State *lua, lua_State *thread)
{
    enum { LEVELS_MAX = 200 };
    lua_Debug record;
    int level_count = 0;
    while (level_count < LEVELS_MAX && lua_getstack(thread, level_count, &record) == 1) {
        level_count++;
    }

    /* The inner functions come last, so that their variables hide the others. */
    while (level_count-- > 0 && lua_checkstack(thread, 2)) {
        (void)lua_getstack(thread, level_count, &record);
        (void)lua_getinfo(thread, "S", &record);
        if (script_own_source(thread, &record)) {
            add_frame(lua, thread, &record);
        }
    }
}

bool script_scope_has(lua_State *lua, struct base_bytes name)
{
    script_scope_push_names(lua);
    (void)lua_pushlstring(lua, (const char *)name.data, name.size);
    bool is_there = lua_rawget(lua, -2) != LUA_TNIL;
    lua_pop(lua, 2);
    return is_there;
}

void script_scope_push(lua_State *lua, const char *name)
{
    script_scope_push_names(lua);
    if (lua_getfield(lua, -1, name) == LUA_TNIL) {
        lua_pushglobaltable(lua);
        (void)lua_pushstring(lua, name);
        (void)lua_rawget(lua, -2);
        lua_replace(lua, -2);
    } else {
        (void)lua_getupvalue(lua, -1, find_upvalue(lua, lua_gettop(lua), name));
    }
    lua_replace(lua, -3);
    lua_pop(lua, 1);
}

void script_scope_share(lua_State *lua)
{
    int function = lua_gettop(lua);
    script_scope_push_names(lua);

    const char *name = NULL;
    for (int number = 1; (name = lua_getupvalue(lua, function, number)) != NULL; number++) {
        lua_pop(lua, 1);
        if (lua_getfield(lua, function + 1, name) != LUA_TNIL) {
            int holder = lua_gettop(lua);
            lua_upvaluejoin(lua, function, number, holder, find_upvalue(lua, holder, name));
        }
        lua_pop(lua, 1);
    }
    lua_pop(lua, 1);
}
