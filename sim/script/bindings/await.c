/* Native waits for a state of the cluster: looked at when something has changed, and
 * given up, with the scenario, at their deadline. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/text.h"
#include "sim/script/assertions.h"
#include "sim/script/bindings/application.h"
#include "sim/script/bindings/cluster.h"
#include "sim/script/bindings/leader_search.h"
#include "sim/script/needs.h"
#include "sim/script/run/tasks.h"
#include "sim/script/strict/mistakes.h"
#include "sim/script/text.h"
#include "sim/world/target/hooks.h"
#include "sim/world/client/load.h"
#include "sim/world/client/operation.h"
#include "sim/world/ending/evidence/exits.h"
#include "sim/world/ending/evidence/served.h"

#include <stdio.h>
#include <string.h>

struct await_options {
    uint64_t within_ns;
};

#define WITHIN                                                                                               \
    {                                                                                                        \
        "within", SCRIPT_NS, offsetof(struct await_options, within_ns), 0, 0, NULL                           \
    }

static uint64_t deadline_of(const struct script_run *run, const struct await_options *options)
{
    return sim_world_now(run->world) + options->within_ns;
}

/* Returns a live member if the core does not report who leads, else 0. Each member then names itself. */
static sim_machine_number stand_in_leader(struct sim_world *world)
{
    uint64_t live = script_cluster_live(world);
    sim_machine_number found = 0;
    for (sim_machine_number member = 1; member <= sim_member_count(world); member++) {
        struct sim_member_view view;
        sim_member_view(world, member, false, &view);
        if ((live & script_member_bit(member)) == 0) {
            continue;
        }
        if (view.leader != member || strcmp(view.role, "follower") != 0) {
            return 0;
        }
        found = member;
    }
    return found;
}

/* The wait's deadline came first: the scenario fails. */
static _Noreturn void fail_late_because(lua_State *lua, const struct script_wait *wait, const char *expected,
                                        const char *cause, sim_machine_number member)
{
    struct script_run *run = script_state_of(lua)->run;
    char members[320];
    char within[32];
    script_cluster_print(run->world, members);
    script_text_duration(wait->within_ns, within);

    const char *text = lua_pushfstring(lua, "%s: found %s, expected %s within %s%s", wait->what, members,
                                       expected, within, cause);
    script_fail_for_member(lua, member, text);
}

static _Noreturn void fail_late(lua_State *lua, const struct script_wait *wait, const char *expected)
{
    fail_late_because(lua, wait, expected, "", 0);
}

/* A wait for all live members has succeeded. It has left out any that has ended by itself. */
static void note_left_out(lua_State *lua)
{
    struct sim_world *world = script_state_of(lua)->run->world;
    uint64_t ended = sim_exits_members(world);
    for (sim_machine_number member = 1; ended != 0 && member <= sim_member_count(world); member++) {
        struct sim_member_view view;
        sim_member_view(world, member, false, &view);
        if ((ended & script_member_bit(member)) && script_output_has_awaited(lua, member, view.exit)) {
            sim_exits_awaited(world, script_member_bit(member), false);
        }
    }
    script_exits_seen(script_state_of(lua)->run, false);
    sim_exits_meet_wait(world);
}

/* --- await_leader --- */

static bool has_other_leader(struct script_run *run, struct script_wait *wait)
{
    sim_machine_number leader = sim_leader(run->world);
    return script_leader_is_settled(run, wait) && leader != 0 &&
           (wait->members & script_member_bit(leader)) == 0;
}

static int end_leader(lua_State *lua, int status, lua_KContext context)
{
    struct script_wait *wait = (struct script_wait *)context;
    struct script_run *run = script_state_of(lua)->run;
    (void)status;
    if (!has_other_leader(run, wait)) {
        if (stand_in_leader(run->world) != 0) {
            script_need(lua, SIM_CAN_STATE);
        }
        fail_late(lua, wait, wait->members ? "another leader" : "a leader");
    }
    script_push_member(lua, sim_leader(run->world));
    return 1;
}

int script_cluster_await_leader(lua_State *lua)
{
    static const struct script_key keys[] = {WITHIN, {"other_than", SCRIPT_ANY, 0, 0, 0, NULL}};
    const struct script_path path = {.call = "c:await_leader"};
    struct script_run *run = script_cluster_self(lua, "await_leader");
    struct await_options options = {script_cluster_within(run)};
    script_read_table(lua, 2, &path, keys, 2, &options);
    uint64_t others = 0;
    if (lua_istable(lua, 2) && lua_getfield(lua, 2, "other_than") != LUA_TNIL) {
        others = script_check_members(lua, -1, "c:await_leader{other_than=}");
    }
    struct script_wait *wait = script_wait_begin(lua, "c:await_leader");
    wait->is_true = has_other_leader;
    wait->members = others;
    wait->within_ns = options.within_ns;
    return script_wait(lua, wait, deadline_of(run, &options), end_leader);
}

/* --- await_applied --- */

static bool has_applied(struct script_run *run, struct script_wait *wait)
{
    uint64_t members = wait->members ? wait->members : script_cluster_live(run->world);
    for (sim_machine_number member = 1; member <= sim_member_count(run->world); member++) {
        struct sim_member_view view;
        sim_member_view(run->world, member, false, &view);
        if ((members & script_member_bit(member)) && view.applied < wait->number) {
            return false;
        }
    }
    return members != 0;
}

static int end_applied(lua_State *lua, int status, lua_KContext context)
{
    struct script_wait *wait = (struct script_wait *)context;
    (void)status;
    if (wait->is_late && !has_applied(script_state_of(lua)->run, wait)) {
        char expected[64];
        (void)snprintf(expected, sizeof expected, "index %llu applied", (unsigned long long)wait->number);
        fail_late(lua, wait, expected);
    }
    if (wait->members == 0) {
        note_left_out(lua);
    }
    return 0;
}

int script_cluster_await_applied(lua_State *lua)
{
    static const struct script_key keys[] = {WITHIN, {"on", SCRIPT_ANY, 0, 0, 0, NULL}};
    const struct script_path path = {.call = "c:await_applied"};
    struct script_run *run = script_cluster_self(lua, "await_applied");
    struct await_options options = {script_cluster_within(run)};
    int64_t index = script_check_whole(lua, 2, "c:await_applied(index, {on=, within=})", 0, INT64_MAX);
    script_read_table(lua, 3, &path, keys, 2, &options);
    uint64_t members = 0;
    if (lua_istable(lua, 3) && lua_getfield(lua, 3, "on") != LUA_TNIL) {
        members = script_check_members(lua, -1, "c:await_applied: on");
    }
    struct script_wait *wait = script_wait_begin(lua, "c:await_applied");
    wait->is_true = has_applied;
    wait->members = members;
    wait->number = (uint64_t)index;
    wait->within_ns = options.within_ns;
    return script_wait(lua, wait, deadline_of(run, &options), end_applied);
}

/* --- await_converged --- */

static bool can(const struct sim_world *world, enum sim_capability capability)
{
    return sim_target_can(sim_world_options(world)->target, capability);
}

/* A stopped load's client keeps the lock that it holds, so the deadline does not depend on those that wait for it. */
static bool have_loads_ended(const struct sim_world *world, const struct script_wait *wait)
{
    return sim_loads_are_idle(world) || (wait->is_late && !sim_loads_await_replies(world));
}

static bool has_converged(struct script_run *run, struct script_wait *wait)
{
    struct sim_world *world = run->world;
    uint64_t live = script_cluster_live(world);
    sim_machine_number leader = sim_leader(world);
    struct sim_member_view first;
    leader = leader != 0 ? leader : stand_in_leader(world);
    if (!script_leader_is_settled(run, wait) || leader == 0 || !have_loads_ended(world, wait)) {
        return false;
    }
    sim_member_view(world, leader, false, &first);
    bool is_level = first.applied == first.last_index;
    for (sim_machine_number member = 1; member <= sim_member_count(world) && is_level; member++) {
        struct sim_member_view view;
        sim_member_view(world, member, false, &view);
        is_level = (live & script_member_bit(member)) == 0 || view.applied == first.applied;
    }
    if (!is_level) {
        return false;
    }
    /* A server reports the hash 0 until its driver has read the store, which asking for it starts. */
    bool needs_hash = can(world, SIM_CAN_PROCESSES) && can(world, SIM_CAN_REVISIONS);
    bool is_same = true;
    sim_member_view(world, leader, true, &first);
    for (sim_machine_number member = 1; member <= sim_member_count(world); member++) {
        struct sim_member_view view;
        sim_member_view(world, member, true, &view);
        is_same &= (live & script_member_bit(member)) == 0 || view.store_hash == first.store_hash;
    }
    return is_same && !(needs_hash && first.store_hash == 0);
}

static _Noreturn void fail_diverged(lua_State *lua, const struct script_wait *wait)
{
    struct sim_world *world = script_state_of(lua)->run->world;
    uint64_t live = script_cluster_live(world);
    char members[320];
    char within[32];
    char states[200] = "";
    for (sim_machine_number member = 1; member <= sim_member_count(world); member++) {
        struct sim_member_view view;
        char hash[20] = "unknown";
        size_t used = strlen(states);
        sim_member_view(world, member, true, &view);
        if (view.store_hash != 0) {
            (void)snprintf(hash, sizeof hash, "%08llx", (unsigned long long)(view.store_hash >> 32));
        }
        if (live & script_member_bit(member)) {
            (void)snprintf(states + used, sizeof states - used, "; %s applied %llu, hash %s", view.name,
                           (unsigned long long)view.applied, hash);
        }
    }
    if (sim_loads_await_replies(world)) {
        sim_text_append(states, sizeof states, "; a load still waits for a reply");
    }
    script_cluster_print(world, members);
    script_text_duration(wait->within_ns, within);
    script_fail(
        lua, "%s: found %s, expected the same applied index and store hash on all live members within %s%s",
        wait->what, members, within, states);
}

static int end_converged(lua_State *lua, int status, lua_KContext context)
{
    struct script_wait *wait = (struct script_wait *)context;
    struct script_run *run = script_state_of(lua)->run;
    (void)status;
    if (wait->is_late && !has_converged(run, wait)) {
        fail_diverged(lua, wait);
    }
    if (can(run->world, SIM_CAN_PROCESSES) && !can(run->world, SIM_CAN_REVISIONS)) {
        check_limit(
            sim_world_check(run->world), CHECK_LIMIT_EVIDENCE, CHECK_BIT(EXPECT),
            "c:await_converged waited only for a leader, because a driver shows no indexes or hashes");
    }
    note_left_out(lua);
    return 0;
}

int script_cluster_await_converged(lua_State *lua)
{
    static const struct script_key keys[] = {WITHIN};
    const struct script_path path = {.call = "c:await_converged"};
    struct script_run *run = script_cluster_self(lua, "await_converged");
    struct await_options options = {script_cluster_within(run)};
    script_read_table(lua, 2, &path, keys, 1, &options);
    sim_loads_stop_all(run->world);
    struct script_wait *wait = script_wait_begin(lua, "c:await_converged");
    wait->is_true = has_converged;
    wait->within_ns = options.within_ns;
    return script_wait(lua, wait, deadline_of(run, &options), end_converged);
}

/* --- await_healthy: one leader, then one read over each member --- */

struct healthy {
    uint64_t deadline_ns;
    uint64_t within_ns;
    uint64_t served; /* Members that have answered, bits. */
    sim_machine_number asked;
    bool needs_login;
    bool has_deadline;
    bool awaits_founders;
};

/* Returns the first live member that does not follow the leader. Returns 0 if all do, or if there is no leader. */
static sim_machine_number find_unled(struct sim_world *world)
{
    uint64_t live = sim_leader(world) != 0 ? script_cluster_live(world) : 0;
    for (sim_machine_number member = 1; member <= sim_member_count(world); member++) {
        if ((live & script_member_bit(member)) && !sim_member_has_leader(world, member)) {
            return member;
        }
    }
    return 0;
}

static _Noreturn void fail_unled(lua_State *lua, const struct script_wait *wait)
{
    sim_machine_number member = find_unled(script_state_of(lua)->run->world);
    const char *cause = member != 0 ? lua_pushfstring(lua, "; m%d does not", (int)member) : "";
    fail_late_because(lua, wait, "one leader that all live members follow", cause, member);
}

static bool follows_one_leader(struct script_run *run, struct script_wait *wait)
{
    sim_machine_number leader = sim_leader(run->world);
    if (!script_leader_is_settled(run, wait) || run->joining != 0 || find_unled(run->world) != 0) {
        return false;
    }
    return leader != 0 || stand_in_leader(run->world) != 0;
}

static int ask_next(lua_State *lua, int status, lua_KContext context);

static int wait_for_leader(lua_State *lua)
{
    const struct healthy *healthy = lua_touserdata(lua, -1);
    struct script_wait *wait = script_wait_begin(lua, "c:await_healthy");
    wait->is_true = follows_one_leader;
    wait->within_ns = healthy->within_ns;
    return script_wait(lua, wait, healthy->deadline_ns, ask_next);
}

static int paused(lua_State *lua, int status, lua_KContext context)
{
    (void)status;
    (void)context;
    return wait_for_leader(lua);
}

static _Noreturn void fail_unserved(lua_State *lua, const struct script_wait *wait, sim_machine_number member)
{
    enum base_status status = script_wait_response(wait)->status;
    const char *outcome = status == BASE_OK ? "a late reply" : base_status_text(status);
    fail_late_because(lua, wait, "all live members to serve reads",
                      lua_pushfstring(lua, "; the last read through m%d got: %s", (int)member, outcome),
                      member);
}

static int answered(lua_State *lua, int status, lua_KContext context)
{
    struct script_wait *wait = (struct script_wait *)context;
    struct healthy *healthy = lua_touserdata(lua, -1);
    struct script_run *run = script_state_of(lua)->run;
    (void)status;
    wait->within_ns = healthy->within_ns;
    if (healthy->has_deadline && sim_world_now(run->world) > healthy->deadline_ns) {
        fail_unserved(lua, wait, healthy->asked);
    }
    if (script_wait_response(wait)->status == BASE_OK) {
        healthy->served |= script_member_bit(healthy->asked);
        return wait_for_leader(lua);
    }
    if (script_wait_response(wait)->status == BASE_NOT_SUPPORTED_FOR_LEARNER) {
        healthy->served &=
            ~sim_voters(run->world); /* It does not know our token, and only voters issue one. */
        healthy->needs_login = true;
    }
    if (sim_world_now(run->world) >= healthy->deadline_ns) {
        fail_unserved(lua, wait, healthy->asked);
    }
    struct script_wait *pause = script_wait_begin(lua, "c:await_healthy");
    return script_wait(lua, pause, sim_world_now(run->world) + 100000000, paused);
}

static uint64_t find_awaited_founders(struct sim_world *world)
{
    const struct sim_hooks *hooks = sim_world_options(world)->target->hooks;
    return hooks && hooks->awaited_founders ? hooks->awaited_founders(world) & script_cluster_live(world) : 0;
}

/* A server may promote its founders by a timer of its own, so they get as long as in a driver's first boot. */
static int await_founders(lua_State *lua, struct script_wait *wait, uint64_t awaited)
{
    const uint64_t patience_ns = UINT64_C(60000000000);
    struct healthy *healthy = lua_touserdata(lua, -1);
    uint64_t now_ns = sim_world_now(script_state_of(lua)->run->world);
    if (!healthy->awaits_founders && !healthy->has_deadline) {
        healthy->deadline_ns += patience_ns;
        healthy->within_ns += patience_ns;
    }
    healthy->awaits_founders = true;

    if (now_ns >= healthy->deadline_ns) {
        int missing = __builtin_ctzll(awaited) + 1;
        fail_late_because(lua, wait, "`members` to list every founder",
                          lua_pushfstring(lua, "; m%d is not listed", missing), (sim_machine_number)missing);
    }
    return script_wait(lua, script_wait_begin(lua, "c:await_healthy"), now_ns + 100000000, paused);
}

static int ask_next(lua_State *lua, int status, lua_KContext context)
{
    struct script_wait *wait = (struct script_wait *)context;
    struct healthy *healthy = lua_touserdata(lua, -1);
    struct script_run *run = script_state_of(lua)->run;
    uint64_t missing = script_cluster_live(run->world) & ~healthy->served;
    (void)status;
    if (run->joining != 0 && sim_leader(run->world) != 0) {
        fail_late(lua, wait, "the initial learners to be added");
    }
    if (!follows_one_leader(run, wait)) {
        fail_unled(lua, wait);
    }
    if (missing == 0 && find_awaited_founders(run->world) != 0) {
        return await_founders(lua, wait, find_awaited_founders(run->world));
    }
    if (missing == 0) {
        note_left_out(lua);
        return 0;
    }
    if (healthy->needs_login && (missing & sim_voters(run->world)) != 0) {
        missing &= sim_voters(run->world);
    }
    healthy->asked = 1;
    while ((missing & script_member_bit(healthy->asked)) == 0) {
        healthy->asked++;
    }
    struct wire_request request = {.kind = WIRE_KV, .op = {.kind = KV_RANGE, .key = base_bytes_of("health")}};
    if (!sim_has_registers(run->world)) {
        request = (struct wire_request){.kind = WIRE_STATUS};
    } else if ((sim_voters(run->world) & script_member_bit(healthy->asked)) == 0) {
        request.op.flags = KV_SERIALIZABLE; /* All that a learner serves. */
    }
    sim_machine_number admin = script_cluster_admin(lua, run);
    sim_served_checking_health(run->world, admin);
    return script_wait_call(lua, "c:await_healthy", admin, healthy->asked, &request, answered);
}

int script_cluster_await_healthy(lua_State *lua)
{
    static const struct script_key keys[] = {WITHIN};
    const struct script_path path = {.call = "c:await_healthy"};
    struct script_run *run = script_cluster_self(lua, "await_healthy");
    struct await_options options = {script_cluster_within(run)};
    script_read_table(lua, 2, &path, keys, 1, &options);
    struct healthy *healthy = lua_newuserdatauv(lua, sizeof *healthy, 0);
    *healthy = (struct healthy){.deadline_ns = deadline_of(run, &options), .within_ns = options.within_ns};
    healthy->has_deadline = script_has_deadline(lua, 2);
    return wait_for_leader(lua);
}
