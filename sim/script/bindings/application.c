/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/bindings/application.h"

#include "sim/script/api.h"
#include "sim/script/arguments.h"
#include "sim/script/bindings/processes.h"
#include "sim/script/bindings/stopping.h"
#include "sim/script/catalogue/reliance.h"
#include "sim/script/deployment/compose.h"
#include "sim/script/faults/fuzz.h"
#include "sim/script/kubernetes/pods.h"
#include "sim/script/needs.h"
#include "sim/world/programs/processes.h"
#include "sim/world/programs/services.h"

#include <stdio.h>

/* Where a state keeps its application objects, by number. */
static const char apps_key;

enum app_field {
#define APP_FIELD(name, text) FIELD_##name,
#include "sim/script/api.def"
    FIELD_COUNT
};

void script_push_app(lua_State *lua, sim_machine_number app)
{
    (void)lua_rawgetp(lua, LUA_REGISTRYINDEX, &apps_key);
    (void)lua_rawgeti(lua, -1, app);
    lua_remove(lua, -2);
}

sim_machine_number script_app_self(lua_State *lua, const char *method)
{
    const struct script_numbered *app = script_object_self(lua, &script_app_class, method);
    return (sim_machine_number)app->number;
}

static struct sim_world *world_of(lua_State *lua)
{
    return script_run_check(lua, "an application")->world;
}

static void add_machines(lua_State *lua, int index, const char *call, int depth)
{
    enum { DEPTH_MAX = 8 };
    luaL_checkstack(lua, 4, call);
    if (lua_istable(lua, index) && depth < DEPTH_MAX) {
        script_doubt_list(lua, index, LUA_MAXINTEGER, call);
        for (lua_Integer i = 1; i <= (lua_Integer)lua_rawlen(lua, index); i++) {
            (void)lua_rawgeti(lua, index, i);
            lua_insert(lua, -2);
            add_machines(lua, lua_gettop(lua) - 1, call, depth + 1);
            lua_remove(lua, -2);
        }
        return;
    }
    uint32_t site = script_site_at(lua, index);
    bool is_cluster = site != 0 || script_object_at(lua, index, &script_cluster_class) != NULL;
    sim_machine_number first = is_cluster ? 1 : script_check_machine(lua, index, call);
    sim_machine_number last = is_cluster ? sim_member_count(world_of(lua)) : first;
    if (first > SIM_MEMBERS_MAX && !sim_is_app_number(first)) {
        script_argument_error(lua, index, call, "a member, an application or the cluster");
    }
    for (sim_machine_number number = first; number <= last; number++) {
        if (site != 0 && !(script_site_members(lua, site) & script_member_bit(number))) {
            continue;
        }
        (sim_is_app_number(number) ? script_push_app : script_push_member)(lua, number);
        lua_rawseti(lua, -2, (lua_Integer)lua_rawlen(lua, -2) + 1);
    }
}

void script_add_machines(lua_State *lua, int index, const char *call)
{
    add_machines(lua, lua_absindex(lua, index), call, 0);
}

void script_app_adopt(lua_State *lua, sim_machine_number number)
{
    (void)lua_rawgetp(lua, LUA_REGISTRYINDEX, &apps_key);
    struct script_numbered *app = script_object_new(lua, &script_app_class, sizeof *app);
    app->number = number;
    lua_newtable(lua); /* Its rules. */
    (void)lua_setiuservalue(lua, -2, 1);
    lua_rawseti(lua, -2, number);
    lua_pop(lua, 1);
}

int script_cluster_app(lua_State *lua)
{
    static const char *const none[] = {NULL};
    static const struct sim_app_options defaults = {.environment = none, .optional_calls = none};
    struct script_run *run = script_cluster_self(lua, "app");
    sim_machine_number number = 0;
    bool is_fuzzed = true;
    script_need(lua, SIM_CAN_PROCESSES);
    const struct sim_app_options *options = script_app_read(lua, &defaults, &is_fuzzed);
    script_app_listen(run);
    script_check_done(lua, "c:app", sim_app_new(run->world, options, &number));
    script_app_adopt(lua, number);
    if (is_fuzzed && options->host == 0) {
        script_fuzz_add(lua, number);
    }
    script_push_app(lua, number);
    return 1;
}

int script_cluster_endpoints(lua_State *lua)
{
    struct script_run *run = script_cluster_self(lua, "endpoints");
    script_need(lua, SIM_CAN_PROCESSES);
    uint64_t members = lua_isnoneornil(lua, 2) ? sim_members_open(run->world)
                                               : script_check_members(lua, 2, "c:endpoints(members)");
    luaL_Buffer text;
    luaL_buffinit(lua, &text);
    for (sim_machine_number member = 1; member <= sim_member_count(run->world); member++) {
        char endpoint[64];
        if (members & script_member_bit(member)) {
            script_target(lua)->apps->endpoint(run->world, member, endpoint);
            luaL_addstring(&text, luaL_bufflen(&text) > 0 ? "," : "");
            luaL_addstring(&text, endpoint);
        }
    }
    luaL_pushresult(&text);
    return 1;
}

/* --- methods --- */

/* `needs_machine`: the method acts on the power, the disk or the clock. */
static sim_machine_number fault_target(lua_State *lua, const char *method, bool needs_machine)
{
    sim_machine_number app = script_app_self(lua, method);
    const char *refusal = sim_colocated_refusal(world_of(lua), app, needs_machine);
    if (refusal) {
        script_error(lua, "a:%s: %s", method, refusal);
    }
    return app;
}

#define AS_MEMBER(name, needs_machine)                                                                       \
    static int script_app_##name(lua_State *lua)                                                             \
    {                                                                                                        \
        sim_machine_number app = fault_target(lua, #name, needs_machine);                                    \
        script_check_done(lua, "a:" #name "()", sim_member_##name(world_of(lua), app));                      \
        return 0;                                                                                            \
    }
AS_MEMBER(crash, false)
AS_MEMBER(power_off, true)
AS_MEMBER(stop, false)
AS_MEMBER(pause, false)
AS_MEMBER(resume, false)
AS_MEMBER(recreate, true)
#undef AS_MEMBER

#define OF_POD(name)                                                                                         \
    static int script_app_##name(lua_State *lua)                                                             \
    {                                                                                                        \
        return script_pod_fault(lua, #name, script_app_self(lua, #name));                                    \
    }
OF_POD(delete)
OF_POD(node_loss)
OF_POD(volume_loss)
#undef OF_POD

static int script_app_wipe(lua_State *lua)
{
    sim_machine_number app = fault_target(lua, "wipe", true);
    script_await_stop(lua, app, "a:wipe");
    script_check_done(lua, "a:wipe()", sim_member_wipe(world_of(lua), app));
    return 0;
}

static int script_app_restart(lua_State *lua)
{
    script_await_stop(lua, script_app_self(lua, "restart"), "a:restart");
    sim_machine_number app =
        fault_target(lua, "restart", lua_istable(lua, 2) && lua_getfield(lua, 2, "image") != LUA_TNIL);
    struct sim_world *world = world_of(lua);
    if (!lua_isnoneornil(lua, 2)) {
        const struct sim_app_options *options = script_app_read(lua, sim_app_options_of(world, app), NULL);
        script_check_done(lua, "a:restart{…}", sim_app_configure(world, app, options));
    }
    bool has_image = lua_istable(lua, 2) && lua_getfield(lua, 2, "image") != LUA_TNIL;
    if (!has_image && script_pod_restart(lua, app)) {
        return 0;
    }
    script_check_done(lua, "a:restart()",
                      has_image ? script_restart_image(lua, -1, app) : sim_member_restart(world, app));
    return 0;
}

static int script_app_signal(lua_State *lua)
{
    return script_process_signal(lua, script_app_self(lua, "signal"), "a:signal(name)");
}

static int script_app_processes(lua_State *lua)
{
    return script_processes(lua, script_app_self(lua, "processes"));
}

static int script_app_hold_at(lua_State *lua)
{
    return script_hold_at(lua, script_app_self(lua, "hold_at"));
}

static int script_app_on(lua_State *lua)
{
    return script_output_on(lua, script_app_self(lua, "on"));
}

static int script_app_await(lua_State *lua)
{
    return script_output_await(lua, script_app_self(lua, "await"));
}

static int script_app_image(lua_State *lua)
{
    return script_push_image(lua, fault_target(lua, "image", true));
}

static int script_app_read_file(lua_State *lua)
{
    sim_machine_number app = script_app_self(lua, "read_file");
    script_reliance_use_program(lua, app);
    return script_read_file(lua, app, "a:read_file(path)");
}

static int script_app_list_files(lua_State *lua)
{
    sim_machine_number app = script_app_self(lua, "list_files");
    script_reliance_use_program(lua, app);
    return script_list_files(lua, app, "a:list_files(path)");
}

static int script_app_slow(lua_State *lua)
{
    static const char call[] = "a:slow(factor)";
    sim_machine_number app = fault_target(lua, "slow", true);
    uint32_t thousandths = script_check_slowdown(lua, call);
    script_check_done(lua, call, sim_member_slow(world_of(lua), app, thousandths, HOST_STAGE_COUNT));
    return 0;
}

static int script_app_disk(lua_State *lua)
{
    script_disk(lua, fault_target(lua, "disk", true));
    return 0;
}

static int script_app_clock(lua_State *lua)
{
    script_clock(lua, fault_target(lua, "clock", true), "a:clock{drift=, freeze=, skew=, jump=}");
    return 0;
}

/* --- the class --- */

static void get_app(lua_State *lua, const void *object, size_t field)
{
    sim_machine_number app = (sim_machine_number)((const struct script_numbered *)object)->number;
    struct sim_app_view view;
    sim_app_view(world_of(lua), app, &view);
    if (field == FIELD_alive || field == FIELD_exit || field == FIELD_status) {
        script_reliance_use_program(lua, app);
    }
    switch ((enum app_field)field) {
    case FIELD_name:
        (void)lua_pushstring(lua, view.name);
        break;
    case FIELD_address:
        (void)lua_pushstring(lua, view.address);
        break;
    case FIELD_alive:
        lua_pushboolean(lua, view.is_alive);
        break;
    case FIELD_paused:
        lua_pushboolean(lua, view.is_paused);
        break;
    case FIELD_exit:
        (void)lua_pushstring(lua, view.is_alive ? NULL : view.exit);
        break;
    case FIELD_status:
        view.is_alive ? lua_pushnil(lua) : lua_pushinteger(lua, view.status);
        break;
    case FIELD_now:
        script_push_ns(lua, sim_machine_local(world_of(lua), sim_host_of(world_of(lua), app)));
        break;
    case FIELD_COUNT:
        break;
    }
}

static void print_app(const void *object, char out[64])
{
    const struct script_numbered *app = object;
    (void)snprintf(out, 64, "a%u", (unsigned)sim_client_number((uint32_t)app->number));
}

void script_app_open(lua_State *lua)
{
    script_class_open(lua, &script_app_class);
    lua_newtable(lua);
    lua_rawsetp(lua, LUA_REGISTRYINDEX, &apps_key);
    script_app_output_open(lua);
}

static const luaL_Reg app_methods[] = {
#define APP(name, written, text) {#name, script_app_##name},
#include "sim/script/api.def"
    {NULL, NULL}};

static const char *const app_fields[] = {
#define APP_FIELD(name, text) #name,
#include "sim/script/api.def"
};

const struct script_class script_app_class = {
    .name = "application",
    .methods = app_methods,
    .fields = app_fields,
    .field_count = FIELD_COUNT,
    .get = get_app,
    .print = print_app,
};
