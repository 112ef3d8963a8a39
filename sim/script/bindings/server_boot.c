/* Connects bootstrap.lua to a run. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/bindings/server_boot.h"

#include "sim/script/bindings/application.h"
#include "sim/script/bindings/base64.h"
#include "sim/script/bindings/reconfigure.h"
#include "sim/script/modules.h"
#include "sim/script/needs.h"
#include "sim/world/bootstrap.h"

#include <ctype.h>

enum { RUN_TASK = 1 }; /* The number of the task that executes the scenario's run function. */

static const char steps_key;

/* native.start_service() returns the version of its protocol. */
static int start_service(lua_State *lua)
{
    struct script_run *run = script_state_of(lua)->run;
    struct sim_app_options *options = base_arena_alloc(run->arena, sizeof *options);
    uint32_t protocol = script_target(lua)->apps->discovery(run->world, run->arena, options);
    script_check_done(lua, "c:bootstrap", sim_discovery_start(run->world, options));
    script_app_adopt(lua, sim_registry(run->world));
    lua_pushinteger(lua, protocol);
    return 1;
}

static int refuse(lua_State *lua)
{
    script_error(lua, "%s", luaL_checkstring(lua, 1));
}

static int is_running(lua_State *lua)
{
    lua_pushboolean(lua, script_state_of(lua)->run->tasks->number == RUN_TASK);
    return 1;
}

static int must_join(lua_State *lua)
{
    sim_machine_number member = script_check_member(lua, 1, "c:bootstrap");
    lua_pushboolean(lua, sim_member_must_join(script_state_of(lua)->run->world, member));
    return 1;
}

static int end_join(lua_State *lua)
{
    struct script_run *run = script_state_of(lua)->run;
    run->joining &= ~script_member_bit(script_check_member(lua, 1, "c:bootstrap"));
    run->has_changed = true;
    return 0;
}

void script_server_boot_open(lua_State *lua, int cluster_methods)
{
    static const luaL_Reg native[] = {{"start_service", start_service},
                                      {"refuse", refuse},
                                      {"is_running", is_running},
                                      {"must_join", must_join},
                                      {"end_join", end_join},
                                      {"http", script_cluster_http},
                                      {"await_healthy", script_cluster_await_healthy},
                                      {"start", script_reconfigure_start},
                                      {NULL, NULL}};
    if (!sim_target_can(script_target(lua), SIM_CAN_PROCESSES)) {
        return;
    }
    lua_newtable(lua);
    luaL_setfuncs(lua, native, 0);
    (void)script_object_new(lua, &script_cluster_class, 1);
    lua_setfield(lua, -2, "cluster");
    lua_pushvalue(lua, cluster_methods);
    lua_setfield(lua, -2, "cluster_methods");
    lua_pushcfunction(lua, script_base64_encode);
    lua_setfield(lua, -2, "base64");
    script_module_open(lua, "bootstrap");
    lua_rawsetp(lua, LUA_REGISTRYINDEX, &steps_key);
}

void script_server_boot_push(lua_State *lua, const char *step)
{
    (void)lua_rawgetp(lua, LUA_REGISTRYINDEX, &steps_key);
    (void)lua_getfield(lua, -1, step);
    lua_remove(lua, -2);
}

/* It becomes one segment of a URL. */
void script_check_token(lua_State *lua, const char *token, const char *call)
{
    bool is_plain = isalnum((unsigned char)token[0]);
    for (const char *at = token; *at != '\0'; at++) {
        is_plain &= isalnum((unsigned char)*at) || strchr("-_.", *at);
    }
    if (!is_plain) {
        script_error(lua, "%s: found \"%.64s\", expected a letter or digit, followed by those or \"-_.\"",
                     call, token);
    }
}

void script_join_learner(lua_State *lua, struct script_run *run, sim_machine_number member)
{
    if (run->joining & script_member_bit(member)) {
        return;
    }
    run->joining |= script_member_bit(member);
    script_server_boot_push(lua, "join");
    script_push_member(lua, member);
    (void)script_run_spawn(lua, run, 1);
}

void script_spawn_scenario(lua_State *lua, struct script_run *run)
{
    const struct sim_cluster_options *cluster = &sim_world_options(run->world)->cluster;
    if (cluster->start_none || cluster->learners == 0 ||
        !sim_member_must_join(run->world, cluster->members + 1)) {
        (void)script_run_spawn(lua, run, 2);
        return;
    }
    script_server_boot_push(lua, "run_with_learners");
    lua_insert(lua, -4);
    (void)script_run_spawn(lua, run, 3);
    for (uint32_t i = 1; i <= cluster->learners; i++) {
        script_join_learner(lua, run, cluster->members + i);
    }
}
