/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/script/bindings/processes.h"

#include "sim/script/fields.h"
#include "sim/script/inventory/tried.h"
#include "sim/script/needs.h"
#include "sim/world/programs/processes.h"

#include <signal.h>

static struct sim_world *world_of(lua_State *lua, const char *call)
{
    struct sim_world *world = script_run_check(lua, call)->world;
    script_need(lua, SIM_CAN_PROCESSES);
    return world;
}

/* The text stays valid while the table at `index` does. */
static struct sim_process_choice read_choice(lua_State *lua, int index, const char *call)
{
    enum { PLACE_MAX = 64 };
    static const struct script_key keys[] = {{"process", SCRIPT_ANY, 0, 0, 0, NULL}};
    struct sim_process_choice choice = {0};
    lua_settop(lua, index);
    script_read_table(lua, index, &(struct script_path){.call = call}, keys, 1, &choice);
    int type = lua_istable(lua, index) ? lua_getfield(lua, index, "process") : LUA_TNIL;
    if (type == LUA_TSTRING && lua_tostring(lua, -1)[0] != '\0') {
        choice.text = lua_tostring(lua, -1);
    } else if (type == LUA_TNUMBER && lua_tointeger(lua, -1) >= 1 && lua_tointeger(lua, -1) <= PLACE_MAX) {
        choice.place = (uint32_t)lua_tointeger(lua, -1);
    } else if (type != LUA_TNIL) {
        char found[96];
        script_describe(lua, lua_gettop(lua), found);
        script_error(lua,
                     "%s: process: found %s, expected a part of a command line, or the number of a command",
                     call, found);
    }
    return choice;
}

static void append(void *context, const char *command)
{
    lua_State *lua = context;
    (void)lua_pushstring(lua, command);
    lua_rawseti(lua, -2, (lua_Integer)lua_rawlen(lua, -2) + 1);
}

int script_processes(lua_State *lua, sim_machine_number machine)
{
    struct sim_world *world = world_of(lua, "processes");
    lua_newtable(lua);
    sim_processes_list(world, machine, append, lua);
    return 1;
}

int script_process_signal(lua_State *lua, sim_machine_number machine, const char *call)
{
    static const char *const names[] = {"HUP",  "INT",  "QUIT", "KILL", "USR1",
                                        "USR2", "TERM", "STOP", "CONT", NULL};
    static const int signals[] = {SIGHUP,  SIGINT,  SIGQUIT, SIGKILL, SIGUSR1,
                                  SIGUSR2, SIGTERM, SIGSTOP, SIGCONT};
    static const struct script_key key = {.name = "name", .type = SCRIPT_CHOICE, .choices = names};
    struct sim_world *world = world_of(lua, call);
    const struct sim_process_choice choice = read_choice(lua, 3, call);
    uint32_t place = 0;
    script_read_value(lua, 2, &(struct script_path){.call = call}, &key, &place);
    script_check_done(lua, call, sim_process_signal(world, machine, &choice, signals[place], names[place]));
    return 0;
}

int script_process_may_exit(lua_State *lua, sim_machine_number member)
{
    static const char call[] = "m:may_exit{process=}";
    struct sim_world *world = world_of(lua, call);
    const struct sim_process_choice choice = read_choice(lua, 2, call);
    script_check_done(lua, call, sim_process_allow_exit(world, member, &choice));
    return 0;
}

/* The stack has a table of the listed sites by name, and then their list. Inlining gives a line several sites. */
static void append_site(void *context, const char *name, bool is_changed, bool receives)
{
    lua_State *lua = context;
    int list = lua_gettop(lua);
    if (lua_getfield(lua, list - 1, name) == LUA_TNIL) {
        lua_newtable(lua);
        script_field_text(lua, "name", name);
        lua_pushvalue(lua, -1);
        lua_setfield(lua, list - 1, name);
        lua_pushvalue(lua, -1);
        lua_rawseti(lua, list, (lua_Integer)lua_rawlen(lua, list) + 1);
    }
    if (is_changed) {
        script_field_flag(lua, "changed", true);
    }
    if (receives) {
        script_field_flag(lua, "receives", true);
    }
    lua_settop(lua, list);
}

int script_lock_sites(lua_State *lua, sim_machine_number member)
{
    static const char call[] = "m:lock_sites()";
    struct sim_world *world = world_of(lua, call);
    bool has_sites = false;
    lua_newtable(lua);
    lua_newtable(lua);
    script_check_done(lua, call, sim_lock_sites_poll(world, member, append_site, lua, &has_sites));
    if (has_sites) {
        inventory_count(world, sim_fault_kind_name(SIM_KIND_LOCK_HOLD), false);
    }
    if (!has_sites) {
        lua_pushnil(lua);
    }
    return 1;
}

int script_hold_at(lua_State *lua, sim_machine_number machine)
{
    enum { USUAL_HOLD_NS = 20000000, TIMES_MAX = 1000000 };
    static const char *const passes[] = {"next", "all", "some", "none", NULL};
    static const struct script_key keys[] = {
        {"hold", SCRIPT_NS, offsetof(struct sim_lock_hold, hold_ns), 1, 0, NULL},
        {"times", SCRIPT_U32, offsetof(struct sim_lock_hold, times), 1, TIMES_MAX, NULL},
        {"share", SCRIPT_PPM, offsetof(struct sim_lock_hold, share_ppm), 0, 0, NULL},
        {"lasting", SCRIPT_BOOL, offsetof(struct sim_lock_hold, is_lasting), 0, 0, NULL},
        {"all_lines", SCRIPT_BOOL, offsetof(struct sim_lock_hold, has_all_lines), 0, 0, NULL},
        {"passes", SCRIPT_CHOICE, offsetof(struct sim_lock_hold, passes), 0, 0, passes}};
    const char *call = sim_is_app_number(machine) ? "a:hold_at" : "m:hold_at";
    struct sim_world *world = world_of(lua, call);
    struct sim_lock_hold hold = {.site = script_check_text(lua, 2, call),
                                 .hold_ns = USUAL_HOLD_NS,
                                 .times = 1};
    script_read_table(lua, 3, &(struct script_path){.call = call}, keys, sizeof keys / sizeof keys[0], &hold);
    if ((strcmp(hold.site, "*") == 0) != (hold.share_ppm > 0)) {
        script_error(lua,
                     "%s: found only one of the site \"*\" and a share above 0, expected both or neither",
                     call);
    }

    if (sim_is_app_number(machine) || hold.share_ppm > 0 || hold.is_lasting ||
        hold.passes != SIM_PASSES_NEXT) {
        script_check_done(lua, call, sim_lock_site_hold_in_all(world, machine, &hold));
    } else {
        script_check_done(lua, call, sim_lock_site_hold(world, machine, hold.site, hold.hold_ns, hold.times));
    }
    return 0;
}

int script_release(lua_State *lua, sim_machine_number member)
{
    static const char call[] = "m:release(site)";
    struct sim_world *world = world_of(lua, call);
    const char *name = NULL;
    if (!lua_isnoneornil(lua, 2)) {
        name = script_check_text(lua, 2, call);
    }

    uint32_t count = 0;
    script_check_done(lua, call, sim_holds_release(world, member, name, &count));
    lua_pushinteger(lua, count);
    return 1;
}

int script_cluster_reset(lua_State *lua)
{
    static const char call[] = "c:reset(a, b)";
    (void)script_cluster_self(lua, "reset");
    struct sim_world *world = world_of(lua, call);
    struct script_machines machines;
    struct script_machines peers = {.count = 1}; /* The machine 0 stands for all. */
    script_check_machines(lua, 2, call, &machines);
    if (!lua_isnoneornil(lua, 3)) {
        script_check_machines(lua, 3, call, &peers);
    }

    uint32_t count = 0;
    for (uint32_t slot = 0; slot < machines.count * peers.count; slot++) {
        sim_machine_number machine = machines.items[slot / peers.count];
        sim_machine_number peer = peers.items[slot % peers.count];
        uint32_t own_count = 0;
        const char *refusal = sim_connections_reset(world, machine, peer, &own_count);
        script_check_done(lua, call, machines.has_site || peers.has_site ? NULL : refusal);
        count += own_count;
    }
    lua_pushinteger(lua, count);
    return 1;
}
