/* The network between members and clients, as a scenario changes it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/arguments.h"
#include "sim/script/bindings/cluster.h"
#include "sim/script/bindings/member.h"
#include "sim/script/file.h"
#include "sim/script/needs.h"
#include "sim/script/run/inputs.h"
#include "sim/world/faults/counts.h"
#include "sim/world/faults/link_owners.h"
#include "sim/world/network/port_cut.h"
#include "sim/world/network/sites.h"

/* Put the machines at `index` into a group. */
static void add_group(lua_State *lua, int index, uint32_t group, uint32_t *groups, uint32_t *count)
{
    static const char call[] = "c:partition({a, b}, {c, d, e})";
    struct script_machines machines;
    script_check_machines(lua, index, call, &machines);
    for (uint32_t slot = 0; slot < machines.count; slot++) {
        sim_machine_number machine = machines.items[slot];
        if (groups[machine] != 0 && groups[machine] != group) {
            script_error(lua, "%s: found machine %s%u in two groups", call,
                         sim_is_app_number(machine) ? "a" : "",
                         (unsigned)(sim_is_app_number(machine) ? sim_client_number(machine) : machine));
        }
        groups[machine] = group;
        *count = machine + 1 > *count ? machine + 1 : *count;
    }
}

int script_cluster_partition(lua_State *lua)
{
    struct script_run *run = script_cluster_self(lua, "partition");
    int last = lua_gettop(lua);
    uint32_t count = 0;
    uint32_t *groups = lua_newuserdatauv(lua, (SIM_NUMBER_MAX + 1) * sizeof *groups, 0);
    memset(groups, 0, (SIM_NUMBER_MAX + 1) * sizeof *groups);
    if (last < 3) {
        script_error(lua, "c:partition({a, b}, {c, d, e}): found fewer than 2 groups");
    }
    for (int index = 2; index <= last; index++) {
        add_group(lua, index, (uint32_t)index - 1, groups, &count);
    }
    sim_partition(run->world, groups, count);
    return 0;
}

/* How many machines stand at `index`: one, or those of a list. */
static lua_Integer count_at(lua_State *lua, int index)
{
    return lua_istable(lua, index) ? (lua_Integer)lua_rawlen(lua, index) : 1;
}

struct link_ends {
    struct script_machines from, to;
};

static void read_ends(lua_State *lua, const char *call, struct link_ends *out)
{
    script_check_machines(lua, 2, call, &out->from);
    script_check_machines(lua, 3, call, &out->to);
}

/* Finds the next link from a machine of one end to one of the other, from `*slot` = 0. A site stands for all that it has,
 * so its pairs without a link are no mistake. */
static bool next_link(lua_State *lua, const char *call, const struct link_ends *ends, uint32_t *slot,
                      sim_machine_number *from, sim_machine_number *to)
{
    const struct sim_world *world = script_run_check(lua, call)->world;
    while (*slot < ends->from.count * ends->to.count) {
        *from = ends->from.items[*slot / ends->to.count];
        *to = ends->to.items[*slot % ends->to.count];
        ++*slot;
        if (sim_has_link(world, *from, *to)) {
            return true;
        }

        if (!ends->from.has_site && !ends->to.has_site) {
            script_error(lua, "%s: found %s", call,
                         *from == *to ? "the same machine twice"
                                      : "two clients, but clients have no link to each other");
        }
    }
    return false;
}

/* Do it to the link from each machine at 2 to each at 3. A port replaces `act` by its cut. */
static int each_link(lua_State *lua, const char *call, struct sim_world *world, uint16_t port,
                     void (*act)(struct sim_world *world, sim_machine_number a, sim_machine_number b))
{
    struct link_ends ends;
    sim_machine_number from = 0;
    sim_machine_number to = 0;
    read_ends(lua, call, &ends);
    for (uint32_t slot = 0; next_link(lua, call, &ends, &slot, &from, &to);) {
        if (port != 0) {
            script_check_done(lua, call, sim_port_cut(world, from, to, port));
        } else {
            act(world, from, to);
        }
    }
    return 0;
}

/* An empty list of machines leaves a fault nothing to act on. */
static void count_if_empty(lua_State *lua, int last, struct sim_world *world, enum sim_fault_kind kind)
{
    for (int index = 2; index <= last; index++) {
        if (count_at(lua, index) == 0) {
            sim_count_miss(world, kind);
        }
    }
}

int script_cluster_isolate(lua_State *lua)
{
    static const char call[] = "c:isolate(m)";
    struct script_run *run = script_cluster_self(lua, "isolate");
    script_check_list(lua, 2, call);
    count_if_empty(lua, 2, run->world, SIM_KIND_ISOLATE);
    for (lua_Integer i = 1; i <= count_at(lua, 2); i++) {
        if (lua_istable(lua, 2)) {
            (void)lua_rawgeti(lua, 2, i);
        } else {
            lua_pushvalue(lua, 2);
        }

        uint32_t site = script_site_at(lua, -1);
        if (site != 0) {
            sim_site_isolate(run->world, site, run->admin);
        } else {
            sim_isolate(run->world, script_check_machine(lua, -1, call));
        }
        lua_pop(lua, 1);
    }
    return 0;
}

int script_cluster_cut(lua_State *lua)
{
    struct script_run *run = script_cluster_self(lua, "cut");
    static const struct script_key key = {"port", SCRIPT_U32, 0, 1, UINT16_MAX, NULL};
    uint32_t port = 0;
    if (!lua_isnoneornil(lua, 4) && (!lua_istable(lua, 4) || lua_rawlen(lua, 4) > 0)) {
        script_argument_error(lua, 4, "c:cut(a, b, {port=})",
                              "options; several machines go in a list, as in c:cut(a, {b, c})");
    }
    script_read_table(lua, 4, &(struct script_path){.call = "c:cut"}, &key, 1, &port);
    if (port != 0) {
        script_need(lua, SIM_CAN_PROCESSES);
    }
    count_if_empty(lua, 3, run->world, port != 0 ? SIM_KIND_PORT_CUT : SIM_KIND_CUT);
    return each_link(lua, "c:cut(a, b)", run->world, (uint16_t)port, sim_cut);
}

int script_cluster_hold(lua_State *lua)
{
    struct script_run *run = script_cluster_self(lua, "hold");
    count_if_empty(lua, 3, run->world, SIM_KIND_DELAY);
    return each_link(lua, "c:hold(a, b)", run->world, 0, sim_hold_link);
}

int script_cluster_release(lua_State *lua)
{
    struct script_run *run = script_cluster_self(lua, "release");
    return each_link(lua, "c:release(a, b)", run->world, 0, sim_release_link);
}

int script_cluster_heal(lua_State *lua)
{
    struct script_run *run = script_cluster_self(lua, "heal");
    sim_link_owner_heal(run->world);
    return 0;
}

/* Which of the settings that c:inject can change does the table at `index` have? */
static uint32_t named_aspects(lua_State *lua, int index)
{
    uint32_t aspects = 0;
    aspects |= lua_getfield(lua, index, "latency") != LUA_TNIL ? SIM_LINK_LATENCY : 0;
    aspects |= lua_getfield(lua, index, "loss") != LUA_TNIL ? SIM_LINK_LOSS : 0;
    aspects |= lua_getfield(lua, index, "reorder") != LUA_TNIL ? SIM_LINK_REORDER : 0;
    lua_pop(lua, 3);
    return aspects;
}

/* Open connections cannot change their protocol. */
static void read_link_change(lua_State *lua, int index, const struct script_path *path,
                             struct sim_link_options *options)
{
    bool was_tcp = options->is_tcp;
    script_link_read(lua, index, path, options);
    if (options->is_tcp != was_tcp) {
        script_error(lua, "%s: found a change of `tcp`, expected it in the scenario's `network` table",
                     path->call);
    }
}

/* c:inject passes nil as one end, which then stands for every other machine. */
static void link_all_of_machine(lua_State *lua, struct sim_world *world)
{
    const struct script_path path = {.call = "c:inject"};
    bool is_incoming = lua_isnil(lua, 2);
    struct script_machines machines;
    script_check_machines(lua, is_incoming ? 3 : 2, path.call, &machines);

    struct sim_link_options options;
    sim_link_base_options(world, 0, 0, &options);
    read_link_change(lua, 4, &path, &options);
    script_count_settings(lua, 4, "c:link");
    for (uint32_t slot = 0; slot < machines.count; slot++) {
        sim_machine_number machine = machines.items[slot];
        sim_link_configure_machine(world, is_incoming ? 0 : machine, is_incoming ? machine : 0, &options,
                                   named_aspects(lua, 4));
    }
}

int script_cluster_link(lua_State *lua)
{
    static const char call[] = "c:link(a, b, {…})";
    struct script_run *run = script_cluster_self(lua, "link");
    if (sim_link_has_owner(run->world) && (lua_isnil(lua, 2) || lua_isnil(lua, 3))) {
        link_all_of_machine(lua, run->world);
        return 0;
    }

    const struct script_path path = {.call = "c:link"};
    struct link_ends ends;
    read_ends(lua, call, &ends);
    if (!lua_istable(lua, 4)) {
        script_argument_error(lua, 4, call, "a table");
    }

    count_if_empty(lua, 3, run->world, SIM_KIND_LATE);
    sim_machine_number from = 0;
    sim_machine_number to = 0;
    for (uint32_t slot = 0; next_link(lua, call, &ends, &slot, &from, &to);) {
        struct sim_link_options options;
        sim_link_base_options(run->world, from, to, &options);
        read_link_change(lua, 4, &path, &options);
        script_count_settings(lua, 4, path.call);
        sim_link_configure(run->world, from, to, &options, named_aspects(lua, 4));
    }
    return 0;
}

int script_cluster_network(lua_State *lua)
{
    struct script_run *run = script_cluster_self(lua, "network");
    const struct script_path path = {.call = "c:network"};
    struct sim_link_options options;
    if (!lua_istable(lua, 2)) {
        script_argument_error(lua, 2, "c:network{…}", "a table");
    }
    sim_link_base_options(run->world, 0, 0, &options);
    read_link_change(lua, 2, &path, &options);
    script_count_settings(lua, 2, path.call);
    sim_link_configure(run->world, 0, 0, &options, named_aspects(lua, 2));
    return 0;
}
