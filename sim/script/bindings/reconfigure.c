/* What an operator does to the membership of a running cluster. The steps that wait are
 * here; how they follow each other is told in prelude.lua. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/bindings/reconfigure.h"

#include "sim/script/bindings/client.h"
#include "sim/script/bindings/cluster.h"
#include "sim/script/bindings/stopping.h"
#include "sim/script/lines/log.h"
#include "sim/script/needs.h"
#include "sim/script/scenario.h"
#include "sim/world/bootstrap.h"
#include "sim/world/faults/counts.h"
#include "sim/world/member_options.h"

#include <stdio.h>

/* Changes on their way, on the stack of whoever waits for them. */
struct changing {
    uint32_t count;
    sim_machine_number added[SIM_MEMBERS_MAX]; /* 0: the change adds nobody. */
    struct wire_change changes[SIM_MEMBERS_MAX];
    char urls[SIM_MEMBERS_MAX][32];
};

/* "http://m3:2380" is "m3", as is "http://m3-1:2380". */
static void name_of_url(struct base_bytes url, char out[32])
{
    size_t size = 0;
    for (size_t at = 7; at < url.size && url.data[at] != ':' && url.data[at] != '-' && size < 31; at++) {
        out[size++] = (char)url.data[at];
    }
    out[size] = '\0';
}

/* Whoever was added is told the members there are now, for its first start. */
static void brief(struct script_run *run, sim_machine_number machine, const struct wire_response *response)
{
    struct sim_boot *boot = &run->boots[machine];
    char url[32];
    sim_member_url(run->world, machine, url);
    *boot = (struct sim_boot){.state = "existing", .has_peers = true};
    for (uint32_t i = 0; i < response->member_count && i < SIM_MEMBERS_MAX; i++) {
        const struct wire_member *member = &response->members[i];
        char name[32];
        char text[128];
        name_of_url(member->peer_url, name);
        (void)snprintf(text, sizeof text, "%.*s", (int)member->peer_url.size,
                       (const char *)member->peer_url.data);
        boot->peer_names[boot->peer_count] = script_keep(run->arena, name);
        boot->peer_urls[boot->peer_count++] = script_keep(run->arena, text);
        if (strcmp(text, url) == 0) {
            sim_member_assign(run->world, machine, member->id);
        }
    }
    run->has_boots = true;
}

static void brief_all(struct script_run *run, const struct changing *changing,
                      const struct wire_response *response)
{
    for (uint32_t i = 0; i < changing->count; i++) {
        if (changing->added[i] != 0) {
            brief(run, changing->added[i], response);
        }
    }
}

static int end_change(lua_State *lua, int status, lua_KContext context)
{
    const struct script_wait *wait = (const struct script_wait *)context;
    int failed = script_client_failed(lua, wait);
    (void)status;
    if (failed) {
        return failed;
    }
    brief_all(script_state_of(lua)->run, lua_touserdata(lua, -1), script_wait_response(wait));
    lua_pushboolean(lua, 1);
    return 1;
}

/* Are they all made? Then whoever is to be started learns of the others. */
static bool are_made(struct script_run *run, const struct changing *changing,
                     const struct wire_response *response)
{
    for (uint32_t i = 0; i < changing->count; i++) {
        struct sim_member_view view = {0};
        if (changing->added[i] != 0) {
            sim_member_view(run->world, changing->added[i], false, &view);
        }
        if (!check_membership_is_made(response, &changing->changes[i], view.member_id)) {
            return false;
        }
    }
    brief_all(run, changing, response);
    return true;
}

static int end_listed(lua_State *lua, int status, lua_KContext context)
{
    const struct script_wait *wait = (const struct script_wait *)context;
    const struct changing *changing = lua_touserdata(lua, -1);
    int failed = script_client_failed(lua, wait);
    (void)status;
    if (failed) {
        return failed;
    }
    lua_pushboolean(lua, are_made(script_state_of(lua)->run, changing, script_wait_response(wait)));
    return 1;
}

/* By the list of any member, as it tells its peers: it may serve no client before those who
 * come have started. */
static bool are_added(struct script_run *run, const struct changing *changing)
{
    for (sim_machine_number member = 1; member <= sim_member_count(run->world); member++) {
        struct wire_response response = {0};
        response.members = sim_member_list(run->world, member, &response.member_count);
        if (sim_member_is_current(run->world, member) && response.member_count > 0 &&
            are_made(run, changing, &response)) {
            return true;
        }
    }
    return false;
}

static void add_change(lua_State *lua, struct script_run *run, struct changing *changing,
                       enum wire_change_kind kind, sim_machine_number member, bool is_learner,
                       const char *call)
{
    uint32_t slot = changing->count;
    struct sim_member_view view;
    if (slot == SIM_MEMBERS_MAX) {
        script_error(lua, "%s: found more than %d changes", call, SIM_MEMBERS_MAX);
    }
    sim_member_view(run->world, member, false, &view);
    struct wire_change *change = &changing->changes[slot];
    *change = (struct wire_change){.kind = kind, .member = {.is_learner = is_learner}};
    if (kind == WIRE_CHANGE_ADD) {
        changing->added[slot] = member;
        sim_member_url(run->world, member, changing->urls[slot]);
        change->member.peer_url = base_bytes_of(changing->urls[slot]);
    } else if (view.member_id == 0) {
        script_error(lua, "%s: found m%u, which has never been in a cluster", call, (unsigned)member);
    } else {
        change->member.id = view.member_id;
    }
    changing->count++;
}

/* native.change(c, call, kind, members, learners, is_joint): each of the list `members`,
 * one after the other in what it says of them; kind is a letter each: "a" add, "l" add as
 * learner, "r" remove, "p" promote, "d" demote. Changes that go together are joint. */
static struct changing *read_changes(lua_State *lua, struct script_run *run, const char **call)
{
    *call = lua_tostring(lua, 2);
    const char *letters = lua_tostring(lua, 3);
    struct changing *changing = lua_newuserdatauv(lua, sizeof *changing, 0);
    memset(changing, 0, sizeof *changing);
    for (lua_Integer i = 0; letters[i] != '\0'; i++) {
        static const char known[] = "alrpd";
        static const enum wire_change_kind kinds[] = {WIRE_CHANGE_ADD, WIRE_CHANGE_ADD, WIRE_CHANGE_REMOVE,
                                                      WIRE_CHANGE_PROMOTE, WIRE_CHANGE_DEMOTE};
        (void)lua_rawgeti(lua, 4, i + 1);
        sim_machine_number member = script_check_member(lua, -1, *call);
        lua_pop(lua, 1);
        add_change(lua, run, changing, kinds[strchr(known, letters[i]) - known], member, letters[i] == 'l',
                   *call);
    }
    return changing;
}

int script_reconfigure_change(lua_State *lua)
{
    const char *call = NULL;
    struct script_run *run = script_cluster_self(lua, "change");
    if (script_target(lua)->hooks) {
        script_doom(lua, SCRIPT_INAPPLICABLE, "needs learners, which drivers do not offer");
    }
    struct changing *changing = read_changes(lua, run, &call);
    static const enum wire_request_kind kinds[WIRE_CHANGE_KIND_COUNT] = {
        [WIRE_CHANGE_ADD] = WIRE_MEMBER_ADD,
        [WIRE_CHANGE_REMOVE] = WIRE_MEMBER_REMOVE,
        [WIRE_CHANGE_PROMOTE] = WIRE_MEMBER_PROMOTE,
    };
    struct wire_request request = {.kind = WIRE_MEMBER_CHANGE,
                                   .change_count = changing->count,
                                   .changes = changing->changes};
    if (!lua_toboolean(lua, 5)) {
        request = (struct wire_request){.kind = kinds[changing->changes[0].kind],
                                        .member = changing->changes[0].member};
    }
    return script_wait_call(lua, call, script_cluster_admin(lua, run), 0, &request, end_change);
}

/* native.listed(c, call, kinds, members): are the changes made? Additions are seen on any
 * member's list: the second member of a cluster has to be started before it has a quorum.
 * The others' lists may be too old to have had in them what is gone. */
int script_reconfigure_listed(lua_State *lua)
{
    const char *call = NULL;
    struct script_run *run = script_cluster_self(lua, "listed");
    const struct changing *changing = read_changes(lua, run, &call);
    uint32_t additions = 0;
    for (uint32_t i = 0; i < changing->count; i++) {
        additions += changing->changes[i].kind == WIRE_CHANGE_ADD;
    }
    if (additions == changing->count) {
        lua_pushboolean(lua, are_added(run, changing));
        return 1;
    }
    const struct wire_request request = {.kind = WIRE_MEMBER_LIST};
    return script_wait_call(lua, call, script_cluster_admin(lua, run), 0, &request, end_listed);
}

/* native.machine(c, call, on): the machine for a member that is to come: `on`, which
 * must be empty, or a new one. */
int script_reconfigure_machine(lua_State *lua)
{
    struct script_run *run = script_cluster_self(lua, "machine");
    const char *call = lua_tostring(lua, 2);
    if (!lua_isnil(lua, 3)) {
        sim_machine_number member = script_check_member(lua, 3, call);
        script_await_exit(lua, member, "c:add_member");
        struct sim_member_view view;
        sim_member_view(run->world, member, false, &view);
        if (view.alive) {
            script_error(lua, "%s: on: found m%u, which is running", call, (unsigned)member);
        }
        script_push_member(lua, member);
        return 1;
    }
    sim_machine_number member = sim_member_new(run->world);
    if (member == 0) {
        script_error(lua, "%s: the cluster already has the maximum of %d members", call, SIM_MEMBERS_MAX);
    }
    script_line_log_member(run->lines, member);
    script_push_member(lua, member);
    return 1;
}

/* native.start(c, call, m) */
int script_reconfigure_start(lua_State *lua)
{
    struct script_run *run = script_cluster_self(lua, "start");
    sim_machine_number member = script_check_member(lua, 3, lua_tostring(lua, 2));
    script_check_done(lua, lua_tostring(lua, 2), sim_member_start(run->world, member, &run->boots[member]));
    return 0;
}

/* Up and published, or not up any more. */
static bool has_arrived(struct script_run *run, struct script_wait *wait)
{
    for (sim_machine_number member = 1; member <= sim_member_count(run->world); member++) {
        struct sim_member_view view;
        sim_member_view(run->world, member, false, &view);
        if ((wait->members & script_member_bit(member)) && view.alive && !view.ready) {
            return false;
        }
    }
    return true;
}

static int end_arrived(lua_State *lua, int status, lua_KContext context)
{
    const struct script_wait *wait = (const struct script_wait *)context;
    struct sim_world *world = script_state_of(lua)->run->world;
    bool do_all_serve = true;
    (void)status;
    for (sim_machine_number member = 1; member <= sim_member_count(world); member++) {
        struct sim_member_view view;
        sim_member_view(world, member, false, &view);
        do_all_serve &= !(wait->members & script_member_bit(member)) || (view.alive && view.ready);
    }
    lua_pushboolean(lua, do_all_serve);

    lua_newtable(lua);
    for (sim_machine_number member = 1; member <= sim_member_count(world); member++) {
        if ((wait->members & script_member_bit(member)) && sim_member_failed_bootstrap(world, member)) {
            script_push_member(lua, member);
            lua_rawseti(lua, -2, (lua_Integer)lua_rawlen(lua, -2) + 1);
        }
    }
    return 2;
}

/* native.arrived(c, call, members, within): wait until they serve, or not any longer. Returns whether they do, and
 * a list of those that have exited because they could not join. */
int script_reconfigure_arrived(lua_State *lua)
{
    struct script_run *run = script_cluster_self(lua, "arrived");
    uint64_t members = script_check_members(lua, 3, lua_tostring(lua, 2));
    uint64_t within_ns = (uint64_t)(lua_tonumber(lua, 4) * 1e9);
    struct script_wait *wait = script_wait_begin(lua, lua_tostring(lua, 2));
    wait->is_true = has_arrived;
    wait->members = members;
    return script_wait(lua, wait, sim_world_now(run->world) + within_ns, end_arrived);
}

struct add_options {
    bool learner;
    bool start;
    uint64_t within_ns;
};

static uint64_t join_within_ns(const struct script_run *run)
{
    uint64_t usual_ns = script_cluster_within(run);
    uint64_t join_ns = sim_join_wait_ns(run->world);
    return usual_ns > join_ns ? usual_ns : join_ns;
}

/* native.check_add(c, options): learner, start, within and on of c:add_member. */
int script_reconfigure_check_add(lua_State *lua)
{
    static const struct script_key keys[] = {
        {"learner", SCRIPT_BOOL, offsetof(struct add_options, learner), 0, 0, NULL},
        {"start", SCRIPT_BOOL, offsetof(struct add_options, start), 0, 0, NULL},
        {"within", SCRIPT_NS, offsetof(struct add_options, within_ns), 0, 0, NULL},
        {"on", SCRIPT_ANY, 0, 0, 0, NULL},
    };
    const struct script_path path = {.call = "c:add_member"};
    struct script_run *run = script_cluster_self(lua, "add_member");
    struct add_options options = {.start = true, .within_ns = join_within_ns(run)};
    script_read_table(lua, 2, &path, keys, sizeof keys / sizeof keys[0], &options);
    lua_pushboolean(lua, options.learner);
    lua_pushboolean(lua, options.start);
    script_push_ns(lua, options.within_ns);
    if (!lua_istable(lua, 2)) {
        lua_pushnil(lua);
    } else {
        (void)lua_getfield(lua, 2, "on");
    }
    return 4;
}

/* native.check_replace(options): joint of c:replace_member. */
int script_reconfigure_check_replace(lua_State *lua)
{
    static const struct script_key keys[] = {{"joint", SCRIPT_BOOL, 0, 0, 0, NULL}};
    const struct script_path path = {.call = "c:replace_member"};
    bool is_joint = false;
    script_read_table(lua, 1, &path, keys, 1, &is_joint);
    lua_pushboolean(lua, is_joint);
    return 1;
}

struct many_options {
    uint32_t add;
    uint32_t learners;
    bool start;
    uint64_t within_ns;
};

static void push_list(lua_State *lua, const char *name)
{
    uint64_t members = 0;
    if (lua_istable(lua, 2) && lua_getfield(lua, 2, name) != LUA_TNIL) {
        members = script_check_members(lua, -1, "c:change_members");
    }
    script_push_members(lua, members);
}

/* native.check_many(c, options): add, learners, remove, promote, demote, start, within. */
int script_reconfigure_check_many(lua_State *lua)
{
    static const struct script_key keys[] = {
        {"add", SCRIPT_U32, offsetof(struct many_options, add), 0, SIM_MEMBERS_MAX, NULL},
        {"learners", SCRIPT_U32, offsetof(struct many_options, learners), 0, SIM_MEMBERS_MAX, NULL},
        {"start", SCRIPT_BOOL, offsetof(struct many_options, start), 0, 0, NULL},
        {"within", SCRIPT_NS, offsetof(struct many_options, within_ns), 0, 0, NULL},
        {"remove", SCRIPT_ANY, 0, 0, 0, NULL},
        {"promote", SCRIPT_ANY, 0, 0, 0, NULL},
        {"demote", SCRIPT_ANY, 0, 0, 0, NULL},
    };
    const struct script_path path = {.call = "c:change_members"};
    struct script_run *run = script_cluster_self(lua, "change_members");
    struct many_options options = {.start = true, .within_ns = join_within_ns(run)};
    lua_settop(lua, 2);
    script_read_table(lua, 2, &path, keys, sizeof keys / sizeof keys[0], &options);
    lua_pushinteger(lua, options.add);
    lua_pushinteger(lua, options.learners);
    lua_pushboolean(lua, options.start);
    script_push_ns(lua, options.within_ns);
    static const char *const names[] = {"remove", "promote", "demote"};
    for (int i = 0; i < 3; i++) {
        push_list(lua, names[i]);
        if (lua_gettop(lua) > 7 + i) {
            lua_replace(lua, 7 + i);
        }
        lua_settop(lua, 7 + i);
    }
    return 7;
}

/* --- with a driver's hooks --- */

/* native.hooks(c) returns how long to retry, add_before_start, stop_before_remove and whether there is `leave`; or nothing
 * without a driver. */
int script_reconfigure_hooks(lua_State *lua)
{
    const struct sim_hooks *hooks = script_target(lua)->hooks;
    if (!hooks) {
        return 0;
    }
    script_push_ns(lua, script_cluster_within(script_cluster_self(lua, "hooks")));
    lua_pushboolean(lua, hooks->adds_before_start);
    lua_pushboolean(lua, hooks->stops_before_remove);
    lua_pushboolean(lua, hooks->has_leave);
    return 4;
}

/* native.prepare_join(c, m) */
int script_reconfigure_prepare_join(lua_State *lua)
{
    struct script_run *run = script_cluster_self(lua, "add_member");
    sim_machine_number member = script_check_member(lua, 2, "c:add_member");
    run->boots[member] = (struct sim_boot){0};
    script_target(lua)->hooks->prepare_join(run->world, member);
    return 0;
}

/* native.call_hook(c, call, hook, m) */
int script_reconfigure_call_hook(lua_State *lua)
{
    static const char *const names[] = {SIM_HOOK_NAMES, NULL};
    const char *call = lua_tostring(lua, 2);
    enum sim_hook hook = (enum sim_hook)luaL_checkoption(lua, 3, NULL, names);
    sim_count_operation(script_state_of(lua)->run->world, SIM_ASK_CHANGE);
    return script_wait_hook(lua, call, hook, script_check_member(lua, 4, call), script_client_done);
}

/* --- one member, or nobody --- */

static uint64_t id_of(lua_State *lua, struct script_run *run, sim_machine_number member, const char *call)
{
    struct sim_member_view view;
    sim_member_view(run->world, member, false, &view);
    if (view.member_id == 0) {
        script_error(lua, "%s: found m%u, which has never been in a cluster", call, (unsigned)member);
    }
    return view.member_id;
}

int script_cluster_update_member(lua_State *lua)
{
    static const char call[] = "c:update_member(m, url)"; /* Without a url: where it lives by now. */
    struct script_run *run = script_cluster_self(lua, "update_member");
    uint64_t id = id_of(lua, run, script_check_member(lua, 2, call), call);
    char own[32];
    sim_member_url(run->world, script_check_member(lua, 2, call), own);
    const char *url = lua_isnoneornil(lua, 3) ? own : script_check_text(lua, 3, call);
    const struct wire_request request = {.kind = WIRE_MEMBER_UPDATE,
                                         .member = {.id = id, .peer_url = base_bytes_of(url)}};
    return script_wait_call(lua, call, script_cluster_admin(lua, run), 0, &request, script_client_done);
}

int script_cluster_move_leader(lua_State *lua)
{
    static const char call[] = "c:move_leader(to)";
    struct script_run *run = script_cluster_self(lua, "move_leader");
    uint64_t id = id_of(lua, run, script_check_member(lua, 2, call), call);
    sim_machine_number leader = sim_leader(run->world);
    if (leader == 0) {
        return script_push_failure(lua, base_status_text(BASE_NO_LEADER), false);
    }
    if (script_target(lua)->hooks) {
        sim_count_operation(run->world, SIM_ASK_MOVE_LEADER);
        return script_wait_hook(lua, call, SIM_HOOK_MOVE_LEADER, script_check_member(lua, 2, call),
                                script_client_done);
    }
    const struct wire_request request = {.kind = WIRE_MOVE_LEADER, .member = {.id = id}};
    return script_wait_call(lua, call, script_cluster_admin(lua, run), leader, &request, script_client_done);
}
