/* Gives Lua modules their switches as they are loaded. A measuring build calls this in place of luaL_loadbufferx.
 *
 * A module is recognised by its text, also within a longer chunk: the build joins some modules, and tests wrap them. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE

#include "tests/mutants/switches.h"

#include <lauxlib.h>
#include <stdbool.h>
#include <string.h>

int switch_load_lua(lua_State *lua, const char *text, size_t size, const char *name, const char *mode);

/* A switch is written `(neutral)(id, value)`. Calling a boolean needs no name, which a sandbox would hide. */
static int call_boolean(lua_State *lua)
{
    if (lua_gettop(lua) != 3 || !lua_isinteger(lua, 2)) {
        return luaL_error(lua, "attempt to call a boolean value");
    }

    bool value = lua_toboolean(lua, 3);
    if (switch_operand((int)lua_tointeger(lua, 2), lua_toboolean(lua, 1), value) != value) {
        lua_pushvalue(lua, 1);
    }
    return 1;
}

static void make_booleans_callable(lua_State *lua)
{
    lua_pushboolean(lua, true);
    lua_newtable(lua);
    lua_pushcfunction(lua, call_boolean);
    lua_setfield(lua, -2, "__call");
    lua_setmetatable(lua, -2);
    lua_pop(lua, 1);
}

int switch_load_lua(lua_State *lua, const char *text, size_t size, const char *name, const char *mode)
{
    make_booleans_callable(lua); /* The chunk may have been compiled in another state. */

    for (const struct switch_module *module = switch_modules; module->plain; module++) {
        size_t plain_size = strlen(module->plain);
        const char *found = memmem(text, size, module->plain, plain_size);
        if (!found) {
            continue;
        }

        size_t offset = (size_t)(found - text);
        luaL_checkstack(lua, 5, name);
        lua_pushlstring(lua, text, offset);
        lua_pushstring(lua, module->switched);
        lua_pushlstring(lua, found + plain_size, size - offset - plain_size);
        lua_concat(lua, 3);

        int status = switch_load_lua(lua, lua_tostring(lua, -1), lua_rawlen(lua, -1), name, mode);
        lua_remove(lua, -2);
        return status;
    }
    return luaL_loadbufferx(lua, text, size, name, mode);
}
