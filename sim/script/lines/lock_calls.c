/* A wrapper's upvalues are the method and its verb. While the method runs, the lock's name is at index 1. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/lines/lock_calls.h"

#include "sim/script/bindings/client.h"
#include "sim/script/lines/log.h"

/* Pushes a field without running the script's metamethods, or nil if the value is no table. */
static int push_raw_field(lua_State *lua, int table, const char *name)
{
    if (!lua_istable(lua, table)) {
        lua_pushnil(lua);
        return LUA_TNIL;
    }
    (void)lua_pushstring(lua, name);
    return lua_rawget(lua, table);
}

static int return_unlogged(lua_State *lua, int status, lua_KContext context)
{
    (void)status;
    (void)context;
    return lua_gettop(lua);
}

static int return_logged(lua_State *lua, int status, lua_KContext context)
{
    (void)context;
    int result_count = lua_gettop(lua) - 1;
    bool has_raised = status != LUA_OK && status != LUA_YIELD;
    const char *error = NULL;
    if (has_raised) {
        error = "error";
    } else if (!lua_toboolean(lua, 2)) {
        error = push_raw_field(lua, 3, "code") == LUA_TSTRING ? lua_tostring(lua, -1) : "error";
    }

    (void)push_raw_field(lua, 2, "revision");
    script_line_log_end_lock(script_state_of(lua)->run->lines, script_check_bytes(lua, 1, "cli:lock"), error,
                             lua_tointeger(lua, -1));
    lua_settop(lua, result_count + 1);
    if (has_raised) {
        return lua_error(lua);
    }
    return result_count;
}

static int call_lock_method(lua_State *lua)
{
    const struct script_run *run = script_state_of(lua)->run;
    enum script_lock_verb verb = (enum script_lock_verb)lua_tointeger(lua, lua_upvalueindex(2));
    int argument_count = lua_gettop(lua);
    const struct script_client *client = NULL;
    if (run && run->lines && argument_count >= 2) {
        client = script_object_at(lua, 1, &script_client_class);
    }

    if (client && verb == SCRIPT_UNLOCK) {
        (void)push_raw_field(lua, 2, "name");
    } else if (client) {
        lua_pushvalue(lua, 2);
    }
    bool is_logged = client && lua_type(lua, -1) == LUA_TSTRING;
    if (!is_logged) { /* The method itself reports wrong arguments. */
        lua_settop(lua, argument_count);
        lua_pushvalue(lua, lua_upvalueindex(1));
        lua_insert(lua, 1);
        lua_callk(lua, argument_count, LUA_MULTRET, 0, return_unlogged);
        return return_unlogged(lua, LUA_OK, 0);
    }

    lua_pushvalue(lua, lua_upvalueindex(1));
    lua_rotate(lua, 1, 2);
    script_line_log_begin_lock(run->lines, verb, (sim_machine_number)client->head.number,
                               script_check_bytes(lua, 1, "cli:lock"));
    return return_logged(lua, lua_pcallk(lua, argument_count, LUA_MULTRET, 0, 0, return_logged), 0);
}

void script_lock_calls_wrap(lua_State *lua, int methods)
{
    static const char *const names[] = {
        [SCRIPT_LOCK] = "lock", [SCRIPT_UNLOCK] = "unlock", [SCRIPT_ELECT] = "elect"};
    for (size_t verb = 0; verb < sizeof names / sizeof names[0]; verb++) {
        (void)lua_getfield(lua, methods, names[verb]);
        lua_pushinteger(lua, (lua_Integer)verb);
        lua_pushcclosure(lua, call_lock_method, 2);
        lua_setfield(lua, methods, names[verb]);
    }
}
