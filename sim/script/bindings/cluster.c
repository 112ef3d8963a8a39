/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/bindings/client.h"
#include "sim/script/bindings/cluster.h"

#include "sim/script/api.h"
#include "sim/script/bindings/leader_search.h"
#include "sim/script/bindings/stopping.h"
#include "sim/script/catalogue/reliance.h"
#include "sim/script/fields.h"
#include "sim/script/needs.h"
#include "sim/script/object.h"
#include "sim/script/strict/replies.h"
#include "sim/script/text.h"
#include "sim/world/member_options.h"
#include "sim/world/quorums.h"
#include "sim/world/target/hooks.h"
#include "sim/world/target/target.h"

#include <stdio.h>
#include <string.h>

struct script_run *script_cluster_self(lua_State *lua, const char *method)
{
    (void)script_object_self(lua, &script_cluster_class, method);
    if (strcmp(method, "members") != 0) { /* Only the script itself changes that list. */
        script_reliance_use_members(lua);
    }
    return script_run_check(lua, method);
}

uint64_t script_cluster_live(struct sim_world *world)
{
    uint64_t live = 0;
    for (sim_machine_number member = 1; member <= sim_member_count(world); member++) {
        struct sim_member_view view;
        sim_member_view(world, member, false, &view);
        bool is_meant = view.alive && !view.paused && sim_member_is_current(world, member);
        live |= is_meant ? script_member_bit(member) : 0;
    }
    return live;
}

void script_cluster_print(struct sim_world *world, char out[320])
{
    const struct sim_target *target = sim_world_options(world)->target;
    bool has_terms =
        !sim_target_can(target, SIM_CAN_PROCESSES) || sim_target_can(target, SIM_CAN_RAFT_MESSAGES);
    size_t used = 0;
    out[0] = '\0';
    for (sim_machine_number member = 1; member <= sim_member_count(world) && used < 240; member++) {
        struct sim_member_view view;
        sim_member_view(world, member, false, &view);
        if (view.alive && sim_has_unknown_roles(world)) {
            view.role = view.ready ? "ready" : "not ready";
        }
        used += (size_t)snprintf(out + used, 320 - used, "%s%.16s %.16s", member > 1 ? ", " : "", view.name,
                                 view.paused ? "paused" : view.role);
        if (view.alive && has_terms) {
            used += (size_t)snprintf(out + used, 320 - used, " in term %llu", (unsigned long long)view.term);
        } else if (!view.alive && view.exit && view.exit[0]) {
            used += (size_t)snprintf(out + used, 320 - used, " (%.30s)", view.exit);
        }
    }
}

uint64_t script_cluster_within(const struct script_run *run)
{
    return sim_default_wait_ns(run->world);
}

sim_machine_number script_cluster_admin(lua_State *lua, struct script_run *run)
{
    uint64_t open = sim_members_open(run->world);
    if (run->admin == 0 || (open & ~run->admin_members) != 0) {
        /* etcdctl's own: who lost its power would else be waited for to the end. An operator
         * connects anew for each command, so this one never waits long to do so. */
        struct sim_client_options options = {.keepalive_every_ns = UINT64_C(2000000000),
                                             .keepalive_floor_ns = UINT64_C(2000000000),
                                             .keepalive_timeout_ns = UINT64_C(6000000000),
                                             .keepalive_idle = true,
                                             .reconnect_ns = UINT64_C(5000000000)};
        script_client_reserve(lua, run->world, 1);
        run->admin = sim_client_new(run->world, &options);
        run->admin_members = open;
    }
    return run->admin;
}

/* --- who is who --- */

static uint64_t members_with_role(lua_State *lua, const char *role)
{
    const char *const *roles = script_target(lua)->roles;
    uint64_t members = 0;
    for (sim_machine_number member = 1; roles && member <= SIM_MEMBERS_MAX; member++) {
        members |= strcmp(roles[member - 1], role) == 0 ? script_member_bit(member) : 0;
    }
    if (members == 0) {
        script_refuse_member_or_site(lua, 2, "c:members(name)", "a site, or one of the driver's roles");
    }
    return members;
}

int script_cluster_members(lua_State *lua)
{
    static const struct script_key key = {.name = "removed", .type = SCRIPT_BOOL};
    const struct script_run *run = script_cluster_self(lua, "members");
    uint32_t count = sim_member_count(run->world);
    uint64_t members = count == 64 ? UINT64_MAX : (UINT64_C(1) << count) - 1;
    uint32_t site = script_site_at(lua, 2);
    bool wants_removed = false;
    if (site != 0) {
        members = script_site_members(lua, site);
    } else if (lua_type(lua, 2) == LUA_TSTRING) {
        members &= members_with_role(lua, lua_tostring(lua, 2));
    } else if (lua_istable(lua, 2)) {
        script_read_table(lua, 2, &(struct script_path){.call = "c:members"}, &key, 1, &wants_removed);
    }

    for (sim_machine_number member = 1; !wants_removed && member <= count; member++) {
        if (script_member_is_removed(lua, member)) {
            members &= ~script_member_bit(member);
        }
    }
    script_push_members(lua, members);
    return 1;
}

int script_cluster_leaders(lua_State *lua)
{
    const struct script_run *run = script_cluster_self(lua, "leaders");
    uint64_t leaders = 0;
    for (sim_machine_number member = 1; member <= sim_member_count(run->world); member++) {
        struct sim_member_view view;
        sim_member_view(run->world, member, false, &view);
        if (view.alive && view.leader == member && sim_member_has_leader(run->world, member)) {
            leaders |= script_member_bit(member);
        }
    }
    script_push_members(lua, leaders);
    return 1;
}

static int push_leader(lua_State *lua, int status, lua_KContext context)
{
    (void)status;
    (void)context;
    script_push_member(lua, sim_leader(script_state_of(lua)->run->world));
    return 1;
}

int script_cluster_leader(lua_State *lua)
{
    (void)script_cluster_self(lua, "leader");
    return script_leader_search(lua, push_leader);
}

/* Live voters but the leader. */
static uint64_t followers_of(struct sim_world *world)
{
    sim_machine_number leader = sim_leader(world);
    uint64_t followers = sim_voters(world) & script_cluster_live(world);
    if (leader != 0) {
        followers &= ~script_member_bit(leader);
    }
    return followers;
}

static uint64_t minority_of(struct sim_world *world)
{
    uint64_t voters = sim_voters(world);
    uint64_t followers = followers_of(world);
    uint64_t minority = 0;
    for (sim_machine_number member = 1; member <= SIM_MEMBERS_MAX; member++) {
        uint64_t larger = minority | (followers & script_member_bit(member));
        if (sim_can_serve(world, voters, ~larger)) {
            minority = larger;
        }
    }
    return minority;
}

int script_cluster_followers(lua_State *lua)
{
    const struct script_run *run = script_cluster_self(lua, "followers");
    script_push_members(lua, followers_of(run->world));
    return 1;
}

int script_cluster_minority(lua_State *lua)
{
    const struct script_run *run = script_cluster_self(lua, "minority");
    script_push_members(lua, minority_of(run->world));
    return 1;
}

int script_cluster_majority(lua_State *lua)
{
    const struct script_run *run = script_cluster_self(lua, "majority");
    uint32_t count = sim_member_count(run->world);
    uint64_t all = count == 64 ? UINT64_MAX : (UINT64_C(1) << count) - 1;
    script_push_members(lua, all & ~minority_of(run->world));
    return 1;
}

int script_cluster_cost(lua_State *lua)
{
    const struct script_run *run = script_cluster_self(lua, "cost");
    struct sim_cost cost;
    sim_world_cost(run->world, &cost);
    const struct {
        const char *name;
        uint64_t value;
    } counts[] = {{"operator_actions", cost.operator_actions},
                  {"messages", cost.messages},
                  {"bytes", cost.bytes},
                  {"entries", cost.entries},
                  {"disk_bytes", cost.disk_bytes},
                  {"syncs", cost.syncs}};
    lua_createtable(lua, 0, 6);
    script_reply_mark(lua, SCRIPT_REPLY_PLAIN);
    for (size_t i = 0; i < sizeof counts / sizeof counts[0]; i++) {
        script_field_integer(lua, counts[i].name, (lua_Integer)counts[i].value);
    }
    if (sim_target_can(script_target(lua), SIM_CAN_NATIVE)) { /* Writes to files are not observed. */
        lua_pushnil(lua);
        lua_setfield(lua, -2, "disk_bytes");
    }
    script_push_ns(lua, cost.time_ns);
    lua_setfield(lua, -2, "time");
    return 1;
}

int script_cluster_lease_margin(lua_State *lua)
{
    const struct script_run *run = script_cluster_self(lua, "lease_margin");
    int64_t margin_ns = check_lease_margin(sim_world_check(run->world));
    if (margin_ns == INT64_MAX) {
        lua_pushnil(lua);
    } else if (margin_ns < 0) {
        script_push_ns(lua, (uint64_t)-margin_ns);
        lua_arith(lua, LUA_OPUNM);
    } else {
        script_push_ns(lua, (uint64_t)margin_ns);
    }
    return 1;
}

/* --- c itself --- */

static void get_cluster(lua_State *lua, const void *object, size_t field)
{
    (void)object;
    (void)field;
    lua_pushnil(lua);
}

static void get_slot(lua_State *lua, const void *object, int index)
{
    const struct script_run *run = script_run_check(lua, "c[i]");
    uint32_t count = sim_member_count(run->world);
    int is_whole = 0;
    lua_Integer number = lua_tointegerx(lua, index, &is_whole);
    (void)object;
    if (!is_whole || number < 1 || number > (lua_Integer)count) {
        char found[96];
        script_describe(lua, index, found);
        script_error(lua, "c[%s]: members are numbered 1 to %u", found, (unsigned)count);
    }
    script_push_member(lua, (sim_machine_number)number);
}

static lua_Integer count_members(lua_State *lua, const void *object)
{
    (void)object;
    return (lua_Integer)sim_member_count(script_run_check(lua, "#c")->world);
}

static void print_cluster(const void *object, char out[64])
{
    (void)object;
    (void)snprintf(out, 64, "cluster");
}

void script_cluster_open(lua_State *lua)
{
    script_class_open(lua, &script_cluster_class);
}

static const luaL_Reg cluster_methods[] = {
#define CLUSTER(name, written, text) {#name, script_cluster_##name},
#include "sim/script/api.def"
    {NULL, NULL}};

const struct script_class script_cluster_class = {
    .name = "cluster",
    .methods = cluster_methods,
    .get = get_cluster,
    .get_slot = get_slot,
    .print = print_cluster,
    .count = count_members,
};
