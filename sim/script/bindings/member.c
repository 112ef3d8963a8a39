/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/bindings/member.h"

#include "core/host.h"
#include "sim/base/text.h"
#include "sim/script/api.h"
#include "sim/script/arguments.h"
#include "sim/script/assertions.h"
#include "sim/script/bindings/application.h"
#include "sim/script/bindings/client.h"
#include "sim/script/bindings/cluster.h"
#include "sim/script/bindings/files.h"
#include "sim/script/bindings/processes.h"
#include "sim/script/bindings/stopping.h"
#include "sim/script/catalogue/reliance.h"
#include "sim/script/diagnostics/run_warnings.h"
#include "sim/script/diagnostics/slowdown.h"
#include "sim/script/file.h"
#include "sim/script/kubernetes/pods.h"
#include "sim/script/lines/log.h"
#include "sim/script/needs.h"
#include "sim/script/object.h"
#include "sim/script/run/inputs.h"
#include "sim/script/strict/replies.h"
#include "sim/script/text.h"
#include "sim/world/bootstrap.h"
#include "sim/world/deployment.h"
#include "sim/world/faults/tear.h"
#include "sim/world/network/sites.h"
#include "sim/world/programs/application.h"
#include "sim/world/programs/processes.h"
#include "sim/world/programs/services.h"
#include "sim/world/stage.h"
#include "sim/world/target/hooks.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

static_assert(SIM_MEMBERS_MAX <= 64, "members fit in the bits of a word");

struct member_object {
    struct script_numbered head;
};

/* Where a state keeps its member objects, by number. */
static const char members_key;

enum member_field {
#define MEMBER_FIELD(name, text) FIELD_##name,
#include "sim/script/api.def"
    FIELD_COUNT
};

void script_push_member(lua_State *lua, sim_machine_number member)
{
    if (member == 0) {
        lua_pushnil(lua);
        return;
    }
    (void)lua_rawgetp(lua, LUA_REGISTRYINDEX, &members_key);
    if (lua_rawgeti(lua, -1, member) == LUA_TNIL) {
        lua_pop(lua, 1);
        struct member_object *object = script_object_new(lua, &script_member_class, sizeof *object);
        object->head.number = member;
        lua_pushvalue(lua, -1);
        lua_rawseti(lua, -3, member);
    }
    lua_remove(lua, -2);
}

void script_push_members(lua_State *lua, uint64_t members)
{
    lua_Integer count = 0;
    lua_newtable(lua);
    script_reply_mark(lua, SCRIPT_REPLY_LIST);
    for (sim_machine_number member = 1; member <= SIM_MEMBERS_MAX; member++) {
        if (members & script_member_bit(member)) {
            script_push_member(lua, member);
            lua_rawseti(lua, -2, ++count);
        }
    }
}

static sim_machine_number member_named(struct sim_world *world, const char *name)
{
    struct sim_member_view view;
    for (sim_machine_number member = 1; member <= sim_member_count(world); member++) {
        sim_member_view(world, member, false, &view);
        if (strcmp(view.name, name) == 0) {
            return member;
        }
    }
    return 0;
}

/* 0: nothing of the kind stands there. */
static sim_machine_number member_at(lua_State *lua, int index, const char *call)
{
    struct script_run *run = script_run_check(lua, call);
    const struct member_object *object = script_object_at(lua, index, &script_member_class);
    uint32_t count = sim_member_count(run->world);
    if (object) {
        return (sim_machine_number)object->head.number;
    }
    if (lua_type(lua, index) == LUA_TNUMBER) {
        int is_whole = 0;
        lua_Integer number = lua_tointegerx(lua, index, &is_whole);
        if (!is_whole || number < 1 || number > (lua_Integer)count) {
            char found[96];
            script_describe(lua, index, found);
            script_error(lua, "%s: found member %s, but members are numbered 1 to %u", call, found,
                         (unsigned)count);
        }
        return (sim_machine_number)number;
    }
    return lua_type(lua, index) == LUA_TSTRING ? member_named(run->world, lua_tostring(lua, index)) : 0;
}

void script_refuse_member_or_site(lua_State *lua, int index, const char *call, const char *expected)
{
    const struct sim_site_options *sites = &sim_world_options(script_run_check(lua, call)->world)->sites;
    char list[SCRIPT_TEXT_MAX];
    struct sim_text text = sim_text_in(list, sizeof list);
    sim_text_add(&text, "%s", expected);
    for (uint32_t site = 0; lua_type(lua, index) == LUA_TSTRING && site < sites->count; site++) {
        sim_text_add(&text, "%s%s", site == 0 ? "; the sites are " : ", ", sites->names[site]);
    }
    script_argument_error(lua, index, call, list);
}

sim_machine_number script_check_member(lua_State *lua, int index, const char *call)
{
    sim_machine_number member = member_at(lua, index, call);
    if (member == 0) {
        script_refuse_member_or_site(lua, index, call, "a member, its number or its name");
    }
    return member;
}

uint64_t script_check_members(lua_State *lua, int index, const char *call)
{
    uint64_t members = 0;
    index = lua_absindex(lua, index);
    if (!lua_istable(lua, index)) {
        return script_member_bit(script_check_member(lua, index, call));
    }
    script_doubt_list(lua, index, LUA_MAXINTEGER, call);
    for (lua_Integer i = 1; i <= (lua_Integer)lua_rawlen(lua, index); i++) {
        (void)lua_rawgeti(lua, index, i);
        members |= script_member_bit(script_check_member(lua, -1, call));
        lua_pop(lua, 1);
    }
    return members;
}

static sim_machine_number app_named(const struct sim_world *world, const char *name)
{
    struct sim_app_view view;
    for (uint32_t i = 1; i <= sim_app_count(world); i++) {
        sim_app_view(world, SIM_MACHINES_MAX + i, &view);
        if (strcmp(view.name, name) == 0) {
            return sim_host_of(world, SIM_MACHINES_MAX + i);
        }
    }
    return 0;
}

sim_machine_number script_check_machine(lua_State *lua, int index, const char *call)
{
    const struct script_numbered *client = script_object_at(lua, index, &script_client_class);
    const struct script_numbered *object = client ? client : script_object_at(lua, index, &script_app_class);
    if (object) {
        return sim_host_of(script_run_check(lua, call)->world, (sim_machine_number)object->number);
    }
    sim_machine_number member = member_at(lua, index, call);
    bool is_text = lua_type(lua, index) == LUA_TSTRING;
    if (member == 0 && is_text && strcmp(lua_tostring(lua, index), "discovery") == 0) {
        member = sim_registry(script_run_check(lua, call)->world);
    } else if (member == 0 && is_text) {
        member = app_named(script_run_check(lua, call)->world, lua_tostring(lua, index));
    }
    if (member == 0) {
        script_refuse_member_or_site(
            lua, index, call, "a member (or its number or name), a client, an application or \"discovery\"");
    }
    return member;
}

uint32_t script_site_at(lua_State *lua, int index)
{
    struct sim_world *world = script_run_check(lua, "a site")->world;
    const struct sim_site_options *sites = &sim_world_options(world)->sites;
    for (uint32_t site = 0; lua_type(lua, index) == LUA_TSTRING && site < sites->count; site++) {
        if (strcmp(sites->names[site], lua_tostring(lua, index)) == 0) {
            return member_named(world, sites->names[site]) == 0 ? site + 1 : 0;
        }
    }
    return 0;
}

uint64_t script_site_members(lua_State *lua, uint32_t site)
{
    const struct sim_world *world = script_run_check(lua, "a site")->world;
    uint64_t members = 0;
    for (sim_machine_number member = 1; member <= sim_member_count(world); member++) {
        members |= sim_site_of(world, member) == site ? script_member_bit(member) : 0;
    }
    return members;
}

static void append_machine(lua_State *lua, const char *call, sim_machine_number machine,
                           struct script_machines *out)
{
    if (out->count == SIM_NUMBER_MAX) {
        script_error(lua, "%s: found more than %d machines", call, SIM_NUMBER_MAX);
    }
    out->items[out->count++] = (uint16_t)machine;
}

static void append_machine_or_site(lua_State *lua, int index, const char *call, struct script_machines *out)
{
    uint32_t site = script_site_at(lua, index);
    if (site == 0) {
        append_machine(lua, call, script_check_machine(lua, index, call), out);
        return;
    }

    const struct script_run *run = script_run_check(lua, call);
    out->has_site = true;
    for (sim_machine_number machine = 0; (machine = sim_site_next(run->world, site, machine));) {
        if (machine != run->admin) { /* The operator must be able to repair a lost site. */
            append_machine(lua, call, machine, out);
        }
    }
}

void script_check_machines(lua_State *lua, int index, const char *call, struct script_machines *out)
{
    out->count = 0;
    out->has_site = false;
    if (!lua_istable(lua, index)) {
        append_machine_or_site(lua, index, call, out);
        return;
    }

    script_check_list(lua, index, call);
    for (lua_Integer i = 1; i <= (lua_Integer)lua_rawlen(lua, index); i++) {
        (void)lua_rawgeti(lua, index, i);
        append_machine_or_site(lua, -1, call, out);
        lua_pop(lua, 1);
    }
}

void script_check_done(lua_State *lua, const char *call, const char *refusal)
{
    if (refusal) {
        script_error(lua, "%s: %s", call, refusal);
    }

    /* A fault may have no event, or a callback may leave it for later. */
    const struct script_run *run = script_state_of(lua)->run;
    script_line_log_act(run ? run->lines : NULL);
}

/* --- fields --- */

static void push_count(lua_State *lua, uint64_t count)
{
    lua_pushinteger(lua, (lua_Integer)count);
}

static void push_hex(lua_State *lua, uint64_t id, bool is_always)
{
    char text[32];
    if (id == 0 && !is_always) {
        lua_pushnil(lua);
        return;
    }
    (void)snprintf(text, sizeof text, "%016" PRIx64, id);
    (void)lua_pushstring(lua, text);
}

/* A server's hash is unknown until its driver has read the store. */
static void push_store_hash(lua_State *lua, struct sim_world *world, uint64_t hash)
{
    bool is_unknown = hash == 0 && sim_target_can(sim_world_options(world)->target, SIM_CAN_PROCESSES);
    push_hex(lua, hash, !is_unknown);
    if (is_unknown) {
        check_limit(
            sim_world_check(world), CHECK_LIMIT_EVIDENCE, CHECK_BIT(EXPECT),
            "m.store_hash was nil, because the store had not been read; c:await_converged waits for that");
    }
}

static void push_resource(lua_State *lua, struct sim_world *world, sim_machine_number member,
                          enum sim_resource resource)
{
    uint64_t count = 0;
    if (sim_processes_count(world, member, resource, &count)) {
        push_count(lua, count);
    } else {
        lua_pushnil(lua);
    }
}

static void push_snapshot_count(lua_State *lua, struct sim_world *world, sim_machine_number member)
{
    const struct sim_hooks *hooks = script_target(lua)->hooks;
    if (hooks && hooks->count_snapshots(world, member) >= 0) {
        lua_pushinteger(lua, hooks->count_snapshots(world, member));
    } else {
        lua_pushnil(lua);
    }
}

static void get_member(lua_State *lua, const void *object, size_t field)
{
    const struct member_object *member = object;
    struct script_run *run = script_run_check(lua, "a field of a member");
    struct sim_member_view view;
    sim_member_view(run->world, (sim_machine_number)member->head.number, field == FIELD_store_hash, &view);
    script_reliance_use_members(lua);
    switch ((enum member_field)field) {
    case FIELD_id:
        push_count(lua, view.number);
        break;
    case FIELD_name:
        (void)lua_pushstring(lua, view.name);
        break;
    case FIELD_site:
        (void)lua_pushstring(lua, sim_site_name(run->world, view.number));
        break;
    case FIELD_member_id:
        push_hex(lua, view.member_id, false);
        break;
    case FIELD_cluster_id:
        push_hex(lua, view.cluster_id, false);
        break;
    case FIELD_role:
        (void)lua_pushstring(lua, view.role);
        break;
    case FIELD_term:
        push_count(lua, view.term);
        break;
    case FIELD_vote:
        script_push_member(lua, (sim_machine_number)view.vote);
        break;
    case FIELD_commit:
        push_count(lua, view.commit);
        break;
    case FIELD_applied:
        push_count(lua, view.applied);
        break;
    case FIELD_last_index:
        push_count(lua, view.last_index);
        break;
    case FIELD_last_term:
        push_count(lua, view.last_term);
        break;
    case FIELD_leader:
        script_push_member(lua, view.leader);
        break;
    case FIELD_alive:
        script_member_state_read(lua, view.number, view.alive, false);
        lua_pushboolean(lua, view.alive);
        break;
    case FIELD_paused:
        lua_pushboolean(lua, view.paused);
        break;
    case FIELD_exit:
        script_member_state_read(lua, view.number, view.alive, true);
        (void)lua_pushstring(lua, view.exit && view.exit[0] ? view.exit : NULL);
        break;
    case FIELD_now:
        script_push_ns(lua, view.local_ns);
        break;
    case FIELD_wall:
        lua_pushnumber(lua, (double)view.wall_ns / 1e9);
        break;
    case FIELD_revision:
        lua_pushinteger(lua, view.revision);
        break;
    case FIELD_store_hash:
        push_store_hash(lua, run->world, view.store_hash);
        break;
    case FIELD_database:
        push_count(lua, view.database_bytes);
        break;
    case FIELD_disk_used:
        push_count(lua, view.disk_used_bytes);
        break;
    case FIELD_memory:
        push_count(lua, view.memory_bytes);
        break;
    case FIELD_requests_served:
        push_count(lua, view.requests_served);
        break;
    case FIELD_connections:
        push_count(lua, view.connections);
        break;
    case FIELD_descriptors:
        push_resource(lua, run->world, view.number, SIM_RESOURCE_DESCRIPTORS);
        break;
    case FIELD_threads:
        push_resource(lua, run->world, view.number, SIM_RESOURCE_THREADS);
        break;
    case FIELD_goroutines:
        push_resource(lua, run->world, view.number, SIM_RESOURCE_GOROUTINES);
        break;
    case FIELD_snapshots_received:
        push_snapshot_count(lua, run->world, view.number);
        break;
    case FIELD_COUNT:
        break;
    }
}

static void print_member(const void *object, char out[64])
{
    const struct member_object *member = object;
    (void)snprintf(out, 64, "m%u", (unsigned)member->head.number);
}

/* --- methods --- */

static sim_machine_number self(lua_State *lua, const char *method, struct sim_world **world)
{
    const struct member_object *member = script_object_self(lua, &script_member_class, method);
    *world = script_run_check(lua, method)->world;
    return (sim_machine_number)member->head.number;
}

static int call_term_at(lua_State *lua)
{
    struct sim_world *world = NULL;
    uint64_t term = 0;
    sim_machine_number member = self(lua, "term_at", &world);
    int64_t index = script_check_whole(lua, 2, "m:term_at(i)", 0, INT64_MAX);
    if (!sim_member_term_at(world, member, (uint64_t)index, &term)) {
        lua_pushnil(lua);
        return 1;
    }
    push_count(lua, term);
    return 1;
}

/* Methods without arguments that the world does as they are. */
#define SIMPLE(name)                                                                                         \
    static int call_##name(lua_State *lua)                                                                   \
    {                                                                                                        \
        struct sim_world *world = NULL;                                                                      \
        sim_machine_number member = self(lua, #name, &world);                                                \
        script_check_done(lua, "m:" #name "()", sim_member_##name(world, member));                           \
        return 0;                                                                                            \
    }
SIMPLE(crash)
SIMPLE(stop)
SIMPLE(pause)
SIMPLE(resume)
SIMPLE(recreate)
#undef SIMPLE

static int call_wipe(lua_State *lua)
{
    struct sim_world *world = NULL;
    sim_machine_number member = self(lua, "wipe", &world);
    script_await_exit(lua, member, "m:wipe");
    script_check_done(lua, "m:wipe()", sim_member_wipe(world, member));
    return 0;
}

static int call_power_off(lua_State *lua)
{
    static const char *const tears[] = {"page", "head", "tail", "sector", NULL}; /* From SIM_TEAR_PAGE on. */
    static const struct script_key key = {.name = "tear", .type = SCRIPT_CHOICE, .choices = tears};
    struct sim_world *world = NULL;
    sim_machine_number member = self(lua, "power_off", &world);

    uint32_t tear = UINT32_MAX;
    if (!lua_isnoneornil(lua, 2)) {
        script_read_table(lua, 2, &(struct script_path){.call = "m:power_off"}, &key, 1, &tear);
    }
    if (tear != UINT32_MAX && sim_target_can(script_target(lua), SIM_CAN_NATIVE)) {
        script_doom(lua, SCRIPT_INAPPLICABLE, "needs the simulated disk to tear a write");
    } else if (tear != UINT32_MAX) {
        sim_member_choose_tear(world, member, (enum sim_disk_tear)(SIM_TEAR_PAGE + tear));
    }

    script_check_done(lua, "m:power_off()", sim_member_power_off(world, member));
    return 0;
}

#define OF_POD(name)                                                                                         \
    static int call_##name(lua_State *lua)                                                                   \
    {                                                                                                        \
        struct sim_world *world = NULL;                                                                      \
        return script_pod_fault(lua, #name, self(lua, #name, &world));                                       \
    }
OF_POD(delete)
OF_POD(node_loss)
OF_POD(volume_loss)
#undef OF_POD

static int call_restart(lua_State *lua)
{
    const struct script_path path = {.call = "m:restart"};
    struct sim_world *world = NULL;
    sim_machine_number member = self(lua, "restart", &world);
    script_await_stop(lua, member, "m:restart");
    if (!lua_isnoneornil(lua, 2)) {
        struct sim_cluster_options options;
        sim_member_options(world, member, &options);
        script_restart_read(lua, 2, &path, &options);
        script_need_options(lua, &options);
        script_check_done(lua, "m:restart{…}", sim_member_configure(world, member, &options));
    }
    if (lua_istable(lua, 2) && lua_getfield(lua, 2, "image") != LUA_TNIL) {
        script_check_done(lua, "m:restart{image=}", script_restart_image(lua, -1, member));
        return 0;
    }
    if (script_pod_restart(lua, member)) {
        return 0;
    }

    if (sim_member_has_no_data(world, member)) {
        script_start_member(lua, script_state_of(lua)->run, member, "m:restart()");
    } else {
        script_check_done(lua, "m:restart()", sim_member_restart(world, member));
    }
    return 0;
}

static int call_read_file(lua_State *lua)
{
    struct sim_world *world = NULL;
    return script_read_file(lua, self(lua, "read_file", &world), "m:read_file(path)");
}

static int call_list_files(lua_State *lua)
{
    struct sim_world *world = NULL;
    return script_list_files(lua, self(lua, "list_files", &world), "m:list_files(path)");
}

static int call_stat_file(lua_State *lua)
{
    struct sim_world *world = NULL;
    return script_stat_file(lua, self(lua, "stat_file", &world), "m:stat_file(path)");
}

static int call_image(lua_State *lua)
{
    struct sim_world *world = NULL;
    sim_machine_number member = self(lua, "image", &world);
    return script_push_image(lua, member);
}

static int call_move(lua_State *lua)
{
    char url[32];
    struct sim_world *world = NULL;
    sim_machine_number member = self(lua, "move", &world);
    static const struct script_key keys[] = {{"keep_name", SCRIPT_BOOL, 0, 0, 0, NULL}};
    bool keeps_name = false;
    lua_settop(lua, 2);
    script_read_table(lua, 2, &(struct script_path){.call = "m:move"}, keys, 1, &keeps_name);
    if (keeps_name) {
        script_need(lua, SIM_CAN_PROCESSES);
    }
    script_check_done(lua, "m:move()", (keeps_name ? sim_member_readdress : sim_member_move)(world, member));
    script_run_check(lua, "m:move()")->admin_members = 0; /* Its operator looks for it anew. */
    sim_member_url(world, member, url);
    (void)lua_pushstring(lua, url);
    return 1;
}

static int call_on(lua_State *lua)
{
    struct sim_world *world = NULL;
    return script_output_on(lua, self(lua, "on", &world));
}

static int call_await(lua_State *lua)
{
    struct sim_world *world = NULL;
    return script_output_await(lua, self(lua, "await", &world));
}

static int call_processes(lua_State *lua)
{
    struct sim_world *world = NULL;
    return script_processes(lua, self(lua, "processes", &world));
}

static int call_lock_sites(lua_State *lua)
{
    struct sim_world *world = NULL;
    return script_lock_sites(lua, self(lua, "lock_sites", &world));
}

static int call_hold_at(lua_State *lua)
{
    struct sim_world *world = NULL;
    return script_hold_at(lua, self(lua, "hold_at", &world));
}

static int call_release(lua_State *lua)
{
    struct sim_world *world = NULL;
    return script_release(lua, self(lua, "release", &world));
}

static int call_signal(lua_State *lua)
{
    struct sim_world *world = NULL;
    return script_process_signal(lua, self(lua, "signal", &world), "m:signal(name)");
}

static int call_may_exit(lua_State *lua)
{
    struct sim_world *world = NULL;
    return script_process_may_exit(lua, self(lua, "may_exit", &world));
}

static int call_certificate(lua_State *lua)
{
    struct sim_world *world = NULL;
    script_certificate(lua, self(lua, "certificate", &world), "m:certificate");
    return 0;
}

struct stall_options {
    uint64_t timer_ns;
};

static int call_stall(lua_State *lua)
{
    static const struct script_key keys[] = {
        {"timer", SCRIPT_NS, offsetof(struct stall_options, timer_ns), 1, 0, NULL}};
    const struct script_path path = {.call = "m:stall"};
    struct sim_world *world = NULL;
    struct stall_options options = {0};
    sim_machine_number member = self(lua, "stall", &world);
    script_read_table(lua, 2, &path, keys, 1, &options);
    if (options.timer_ns == 0) {
        script_error(lua, "m:stall{timer=d}: found no timer, expected a duration");
    }
    script_check_done(lua, "m:stall{timer=d}", sim_member_stall_timer(world, member, options.timer_ns));
    return 0;
}

uint32_t script_check_slowdown(lua_State *lua, const char *call)
{
    double factor = lua_type(lua, 2) == LUA_TNUMBER ? lua_tonumber(lua, 2) : -1;
    if (!(factor >= 0 && factor <= 1e6)) {
        script_argument_error(lua, 2, call, "a factor from 0 to 1000000");
    }
    return (uint32_t)(factor * 1000 + 0.5);
}

static int call_slow(lua_State *lua)
{
    static const struct script_key key = {.name = "stage", .type = SCRIPT_CHOICE, .choices = sim_stage_texts};
    const struct script_path path = {.call = "m:slow(factor, stage)"};
    struct sim_world *world = NULL;
    uint32_t stage = HOST_STAGE_COUNT;
    sim_machine_number member = self(lua, "slow", &world);
    uint32_t thousandths = script_check_slowdown(lua, path.call);
    if (!lua_isnoneornil(lua, 3)) {
        script_read_value(lua, 3, &path, &key, &stage);
        script_need(lua, SIM_CAN_INTERNALS);
    }
    script_check_done(lua, path.call, sim_member_slow(world, member, thousandths, stage));
    script_slowdown_note(lua, member, thousandths);
    return 0;
}

struct clock_options {
    int64_t drift_ppm;
    uint64_t freeze_ns;
    int64_t skew_ns;
    int64_t jump_ns;
};

void script_clock(lua_State *lua, sim_machine_number machine, const char *call)
{
    static const struct script_key keys[] = {
        {"drift", SCRIPT_SIGNED_PPM, offsetof(struct clock_options, drift_ppm), 0, 0, NULL},
        {"freeze", SCRIPT_NS, offsetof(struct clock_options, freeze_ns), 1, 0, NULL},
        {"skew", SCRIPT_SIGNED_NS, offsetof(struct clock_options, skew_ns), 0, 0, NULL},
        {"jump", SCRIPT_SIGNED_NS, offsetof(struct clock_options, jump_ns), 0, 0, NULL},
    };
    struct sim_world *world = script_run_check(lua, call)->world;
    const struct script_path path = {.call = call};
    struct clock_options options = {.drift_ppm = INT64_MIN, .skew_ns = INT64_MIN};
    if (!lua_istable(lua, 2)) {
        script_argument_error(lua, 2, call, "a table");
    }
    script_read_table(lua, 2, &path, keys, sizeof keys / sizeof keys[0], &options);
    script_count_settings(lua, 2, call);
    if (options.drift_ppm != INT64_MIN) {
        script_check_done(lua, call, sim_machine_drift(world, machine, options.drift_ppm));
    }
    if (options.freeze_ns > 0) {
        script_check_done(lua, call, sim_machine_freeze(world, machine, options.freeze_ns));
    }
    if (options.skew_ns != INT64_MIN) {
        script_check_done(lua, call, sim_machine_skew(world, machine, options.skew_ns));
    }
    if (options.jump_ns != 0) {
        script_check_done(lua, call, sim_machine_jump(world, machine, options.jump_ns));
    }
}

static int call_clock(lua_State *lua)
{
    struct sim_world *world = NULL;
    sim_machine_number member = self(lua, "clock", &world);
    script_clock(lua, member, "m:clock{drift=, freeze=, skew=, jump=}");
    return 0;
}

static int call_disk(lua_State *lua)
{
    struct sim_world *world = NULL;
    sim_machine_number member = self(lua, "disk", &world);
    script_disk(lua, member);
    return 0;
}

static int call_defrag(lua_State *lua)
{
    struct sim_world *world = NULL;
    sim_machine_number member = self(lua, "defrag", &world);
    const struct wire_request request = {.kind = WIRE_DEFRAGMENT};
    struct script_run *run = script_run_check(lua, "m:defrag()");
    return script_wait_call(lua, "m:defrag", script_cluster_admin(lua, run), member, &request,
                            script_client_done);
}

static int call_compact(lua_State *lua)
{
    struct sim_world *world = NULL;
    sim_machine_number member = self(lua, "compact", &world);
    return script_wait_hook(lua, "m:compact", SIM_HOOK_COMPACT, member, script_client_done);
}

void script_member_open(lua_State *lua)
{
    script_class_open(lua, &script_member_class);
    lua_newtable(lua);
    lua_rawsetp(lua, LUA_REGISTRYINDEX, &members_key);
}

static const luaL_Reg member_methods[] = {
#define MEMBER(name, written, text) {#name, call_##name},
#include "sim/script/api.def"
    {NULL, NULL}};

static const char *const member_fields[] = {
#define MEMBER_FIELD(name, text) #name,
#include "sim/script/api.def"
};

const struct script_class script_member_class = {
    .name = "member",
    .methods = member_methods,
    .fields = member_fields,
    .field_count = FIELD_COUNT,
    .get = get_member,
    .print = print_member,
};
