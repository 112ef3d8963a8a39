/* Lets a Lua driver recognise its server among the programs of a Compose file's services.
 *
 * declaration.lua supplies the function that decides, and has checked what it returns. It runs only in the survey. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/lua_driver.h"

#include "sim/servers/server/containers/inside.h"
#include "sim/servers/server/members/members.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct asking {
    lua_State *lua;
    int function; /* Its place on the stack. */
    struct server_node *node;
    const struct linux_execution *execution;
    struct server_settings *settings;
    char error[SERVER_ERROR_MAX]; /* The driver's first. */
};

static void push_words(lua_State *lua, const char *const *words)
{
    lua_newtable(lua);
    for (lua_Integer i = 0; words[i]; i++) {
        (void)lua_pushstring(lua, words[i]);
        lua_rawseti(lua, -2, i + 1);
    }
}

static int read_file(lua_State *lua)
{
    const struct asking *asking = lua_touserdata(lua, lua_upvalueindex(1));
    char path[SERVER_FOLDER_MAX];
    server_execution_path(asking->execution, luaL_checkstring(lua, 1), path);
    char *text = server_inspect_text(asking->node, path);
    (void)lua_pushstring(lua, text);
    free(text);
    return 1;
}

/* Of the table on top of the stack, which keeps the string alive. */
static const char *text_field(lua_State *lua, const char *name)
{
    const char *text = lua_getfield(lua, -1, name) == LUA_TSTRING ? lua_tostring(lua, -1) : "";
    lua_pop(lua, 1);
    return text;
}

static double number_field(lua_State *lua, const char *name)
{
    (void)lua_getfield(lua, -1, name);
    double number = lua_tonumber(lua, -1);
    lua_pop(lua, 1);
    return number;
}

static void read_settings(lua_State *lua, const struct asking *asking)
{
    static const char *const triggers[] = {[SERVER_AFTER_START] = "start",
                                           [SERVER_AFTER_RESTART] = "restart",
                                           [SERVER_AFTER_POWER_LOSS] = "power_loss"};
    struct server_settings *out = asking->settings;
    out->client_port = (uint16_t)number_field(lua, "port");
    out->options.election_ns = (uint64_t)(number_field(lua, "election") * 1e9);
    (void)snprintf(out->for_driver, sizeof out->for_driver, "%s", text_field(lua, "json"));
    if (text_field(lua, "data")[0] != '\0') {
        server_execution_path(asking->execution, text_field(lua, "data"), out->stores[0].folder);
    }
    for (size_t i = 0; i < sizeof triggers / sizeof triggers[0]; i++) {
        (void)snprintf(out->hazards[i].text, sizeof out->hazards[i].text, "%s", text_field(lua, triggers[i]));
        out->hazards[i].key = "command";
    }
    out->must_listen = lua_getfield(lua, -1, "must_listen") != LUA_TNIL && lua_toboolean(lua, -1);
    lua_pop(lua, 1);
}

/* In protected mode, because an error must not unwind the kernel. */
static int ask(lua_State *lua)
{
    const struct asking *asking = lua_touserdata(lua, 1);
    push_words(lua, asking->execution->arguments);
    push_words(lua, asking->execution->environment);
    lua_pushvalue(lua, 1);
    lua_pushcclosure(lua, read_file, 1);
    lua_call(lua, 3, 1);
    if (lua_istable(lua, -1)) {
        read_settings(lua, asking);
    }
    return 1;
}

static bool recognise(void *context, struct server_node *node, const struct linux_execution *execution,
                      struct server_settings *out)
{
    struct asking *asking = context;
    lua_State *lua = asking->lua;
    if (asking->error[0] != '\0') {
        return false;
    }
    asking->node = node;
    asking->execution = execution;
    asking->settings = out;
    lua_pushcfunction(lua, ask);
    lua_pushlightuserdata(lua, asking);
    lua_pushvalue(lua, asking->function);
    bool has_returned = lua_pcall(lua, 2, 1, 0) == LUA_OK;
    bool is_server = has_returned && lua_istable(lua, -1);
    if (!has_returned) {
        (void)snprintf(asking->error, sizeof asking->error, "%s",
                       lua_type(lua, -1) == LUA_TSTRING ? lua_tostring(lua, -1) : "attach has failed");
    }
    lua_pop(lua, 1);
    return is_server;
}

void driver_find_members(lua_State *lua, int function)
{
    const struct driver_file *file = driver_context(lua);
    struct asking asking = {.lua = lua, .function = function};
    char error[SERVER_ERROR_MAX];
    if (!server_members_find(file->server, recognise, &asking, error) || asking.error[0] != '\0') {
        (void)lua_pushstring(lua, asking.error[0] != '\0' ? asking.error : error);
        (void)lua_error(lua);
    }
}

int driver_describe_service(lua_State *lua)
{
    const struct driver_run *run = driver_context(lua);
    const struct sim_machine *machine = run->world->machines[luaL_checkinteger(lua, 1)];
    const struct server_settings *settings = server_settings_of(machine->target_state);
    const struct server_service *service = server_service_of(machine);
    if (!settings || !service) {
        return 0;
    }
    struct sim_app_view view;
    sim_app_view(run->world, machine->number, &view);
    (void)lua_pushstring(lua, settings->for_driver);
    (void)lua_pushstring(lua, view.address);
    lua_newtable(lua);
    for (uint32_t slot = 0; server_service_name(service, slot); slot++) {
        (void)lua_pushstring(lua, server_service_name(service, slot));
        lua_rawseti(lua, -2, (lua_Integer)slot + 1);
    }
    (void)lua_pushstring(lua, server_credential(run->file->server, "user"));
    (void)lua_pushstring(lua, server_credential(run->file->server, "password"));
    return 5;
}
