/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/faults/injector.h"

#include "sim/script/arguments.h"
#include "sim/script/bindings/member.h"
#include "sim/script/deployment/compose.h"
#include "sim/script/faults/kinds.h"
#include "sim/script/faults/messages.h"
#include "sim/script/object.h"
#include "sim/script/run/inputs.h"
#include "sim/script/strict/replies.h"
#include "sim/world/ending/evidence/intent.h"
#include "sim/world/faults/counts.h"
#include "sim/world/faults/record.h"
#include "sim/world/stage.h"

static const char call[] = "c:inject";

static struct sim_world *world_of(lua_State *lua)
{
    return script_run_check(lua, call)->world;
}

/* An application on a member's machine has incarnations of its own, so this does not look for its host. */
static sim_machine_number number_of(lua_State *lua)
{
    const struct script_numbered *app = script_object_at(lua, 1, &script_app_class);
    return app ? (sim_machine_number)app->number : script_check_member(lua, 1, call);
}

/* native.as_owner(owner, fn, ...): the faults of links that fn injects or heals are that owner's. */
static int call_as_owner(lua_State *lua)
{
    struct sim_world *world = world_of(lua);
    uint32_t previous = sim_link_owner_switch(world, (uint32_t)lua_tointeger(lua, 1));
    int status = lua_pcall(lua, lua_gettop(lua) - 2, 0, 0);
    (void)sim_link_owner_switch(world, previous);
    return status == LUA_OK ? 0 : lua_error(lua);
}

/* native.machine(value, call): the application, or the member that a value names. */
static int to_machine(lua_State *lua)
{
    if (script_object_at(lua, 1, &script_app_class)) {
        lua_pushvalue(lua, 1);
    } else {
        script_push_member(lua, script_check_member(lua, 1, lua_tostring(lua, 2)));
    }
    return 1;
}

/* native.list(value): the list, or a list of this one value. */
static int to_list(lua_State *lua)
{
    script_check_list(lua, 1, call);
    if (!lua_istable(lua, 1)) {
        lua_newtable(lua);
        lua_insert(lua, 1);
        lua_rawseti(lua, 1, 1);
    }
    return 1;
}

/* native.site(value): if it names a site, whether that has other machines than members; otherwise nil. */
static int has_site_clients(lua_State *lua)
{
    if (script_site_at(lua, 1) == 0) {
        return 0;
    }

    struct script_machines machines;
    script_check_machines(lua, 1, call, &machines);
    lua_pushboolean(lua, machines.count > 0 && machines.items[machines.count - 1] > SIM_MEMBERS_MAX);
    return 1;
}

/* native.check_kind(name): raises an error if only the fuzzers take this name. */
static int check_kind(lua_State *lua)
{
    script_fault_refuse_if_only_drawn(lua, 1, call, SIM_BY_NEMESIS);
    return 0;
}

/* native.incarnation(machine) */
static int get_incarnation(lua_State *lua)
{
    lua_pushinteger(lua, sim_fault_incarnation(world_of(lua), number_of(lua)));
    return 1;
}

/* native.slowdown(machine, stage): the factor of m:slow that is in effect. */
static int get_slowdown(lua_State *lua)
{
    static const struct script_key key = {.name = "stage", .type = SCRIPT_CHOICE, .choices = sim_stage_texts};
    uint32_t stage = HOST_STAGE_COUNT;
    if (!lua_isnoneornil(lua, 2)) {
        script_read_value(lua, 2, &(struct script_path){.call = call}, &key, &stage);
    }
    lua_pushnumber(lua, sim_fault_slowdown(world_of(lua), number_of(lua), stage) / 1000.0);
    return 1;
}

/* native.is_another_damaged(machine) */
static int is_another_damaged(lua_State *lua)
{
    lua_pushboolean(lua, sim_fault_has_damaged_another(world_of(lua), number_of(lua)));
    return 1;
}

/* native.count_refusal(kind): a fault that was refused is idle. A fuzzer only tries its faults. */
static int count_refusal(lua_State *lua)
{
    struct sim_world *world = world_of(lua);
    for (enum sim_fault_kind kind = 0; kind < SIM_KIND_COUNT; kind++) {
        if (!script_is_fuzzer(script_state_of(lua)->run) &&
            strcmp(sim_fault_kind_name(kind), lua_tostring(lua, 1)) == 0) {
            sim_count_miss(world, kind);
        }
    }
    return 0;
}

/* native.count_compaction(): the run has asked for one as a fault. */
static int count_compaction(lua_State *lua)
{
    struct sim_world *world = world_of(lua);
    sim_count_fault(world, "compaction");
    sim_count_kind(world, SIM_KIND_COMPACT);
    return 0;
}

/* native.refuse(message): an error at the scenario's line. */
static int refuse(lua_State *lua)
{
    script_error(lua, "%.400s", lua_tostring(lua, 1));
}

/* native.wrong(value, call, expected) */
static int refuse_value(lua_State *lua)
{
    script_argument_error(lua, 1, lua_tostring(lua, 2), lua_tostring(lua, 3));
}

void script_injector_push_natives(lua_State *lua)
{
    static const luaL_Reg native[] = {{"as_owner", call_as_owner},
                                      {"count_compaction", count_compaction},
                                      {"count_refusal", count_refusal},
                                      {"filter_messages", script_call_filter_messages},
                                      {"machine", to_machine},
                                      {"list", to_list},
                                      {"site", has_site_clients},
                                      {"check_kind", check_kind},
                                      {"incarnation", get_incarnation},
                                      {"slowdown", get_slowdown},
                                      {"is_another_damaged", is_another_damaged},
                                      {"project", script_compose_push_project},
                                      {"refuse", refuse},
                                      {"reply", script_call_reply},
                                      {"wrong", refuse_value},
                                      {NULL, NULL}};
    lua_newtable(lua);
    luaL_setfuncs(lua, native, 0);
}
