/* The world that a scenario's table asks for. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/file.h"
#include "sim/check/plan.h"

#include "sim/script/bindings/cluster.h"
#include "sim/script/cluster/description.h"
#include "sim/script/cluster/quorums.h"
#include "sim/script/cluster/sites.h"
#include "sim/script/cluster/timeouts.h"
#include "sim/script/data.h"
#include "sim/script/scenario.h"
#include "sim/script/needs.h"
#include "sim/script/params.h"
#include "sim/script/strict/ignored_options.h"
#include "sim/script/tape/taping.h"
#include "sim/world/target/hooks.h"
#include "sim/world/date.h"
#include "sim/world/ending/evidence/intent.h"

#include <assert.h>

#define FIELD(key, kind, type, member, low, high)                                                            \
    {                                                                                                        \
        key, kind, offsetof(struct type, member), low, high, NULL                                            \
    }
#define COUNT(list) (sizeof(list) / sizeof((list)[0]))

/* Limits and words of an option of the cluster, by its type. */
#define LIMITS_BOOL(least, most) .choices = NULL
#define LIMITS_EITHER(least, most) .choices = (const char *const[]){least, most, NULL}
#define LIMITS_U32(least, most) .min = least, .max = most
#define LIMITS_PPM(least, most) .choices = NULL
#define LIMITS_U64(least, most) .min = least, .max = most
#define LIMITS_NS(least, most) .min = least, .max = most
#define LIMITS_BYTES(least, most) .min = least, .max = most
#define LIMITS_NAME(least, most) .min = least, .max = most
#define LIMITS_WORDS LIMITS_NAME
#define LIMITS_DELAY(least, most) .choices = NULL
#define SCRIPT_DELAY SCRIPT_DIST
#define KEY(key, kind, member, value, least, most, text)                                                     \
    {.name = #key,                                                                                           \
     .type = SCRIPT_##kind,                                                                                  \
     .offset = offsetof(struct sim_cluster_options, member),                                                 \
     LIMITS_##kind(least, most)},

static const struct script_key cluster_keys[] = {
#define CLUSTER_OPTION KEY
#define MEMBER_OPTION KEY
#include "sim/world/options.def"
    {.name = "member", .type = SCRIPT_TABLE},
};

/* One member's own: what belongs to the cluster as a whole is not among them. */
static const struct script_key member_keys[] = {
#define MEMBER_OPTION KEY
#include "sim/world/options.def"
};

static const struct script_key restart_keys[] = {
    {.name = "image", .type = SCRIPT_ANY},
#define MEMBER_OPTION KEY
#include "sim/world/options.def"
};

static const struct script_key link_keys[] = {
    FIELD("latency", SCRIPT_DIST, sim_link_options, latency, 0, 0),
    FIELD("loss", SCRIPT_PPM, sim_link_options, loss_ppm, 0, 0),
    FIELD("duplicate", SCRIPT_PPM, sim_link_options, duplicate_ppm, 0, 0),
    FIELD("reorder", SCRIPT_PPM, sim_link_options, reorder_ppm, 0, 0),
    FIELD("corrupt", SCRIPT_PPM, sim_link_options, corrupt_ppm, 0, 0),
    FIELD("bandwidth", SCRIPT_BYTES, sim_link_options, bandwidth_bytes, 0, UINT64_C(1) << 40),
    FIELD("queue", SCRIPT_U32, sim_link_options, queue_frames, 1, 1000000),
    FIELD("window", SCRIPT_BYTES, sim_link_options, window_bytes, 1, UINT64_C(1) << 40),
    FIELD("mtu", SCRIPT_BYTES, sim_link_options, mtu_bytes, 68, 65536), /* IPv4's least; loopback's */
    FIELD("tcp", SCRIPT_BOOL, sim_link_options, is_tcp, 0, 0),
    FIELD("read_timeout", SCRIPT_NS, sim_link_options, read_timeout_ns, 0, UINT64_C(86400000000000)),
    {.name = "rtt", .type = SCRIPT_ANY},
};

static const struct script_key disk_keys[] = {
    FIELD("log_apart", SCRIPT_BOOL, sim_disk_options, is_log_apart, 0, 0),
    FIELD("write", SCRIPT_DIST, sim_disk_options, write, 0, 0),
    FIELD("sync", SCRIPT_DIST, sim_disk_options, sync, 0, 0),
    FIELD("bandwidth", SCRIPT_BYTES, sim_disk_options, bandwidth_bytes, 1024, UINT64_C(1) << 40),
    {.name = "member", .type = SCRIPT_TABLE}, /* Last, because a member's own disk lacks it. */
};

static const struct script_key clock_keys[] = {
    FIELD("drift", SCRIPT_PPM, sim_options, drift_ppm, 0, 0),
};

static const struct script_key cpu_keys[] = {
    FIELD("message", SCRIPT_NS, sim_cpu_options, message_ns, 0, 0),
    FIELD("entry", SCRIPT_NS, sim_cpu_options, entry_ns, 0, 0),
    FIELD("request", SCRIPT_NS, sim_cpu_options, request_ns, 0, 0),
};

/* Read over the defaults in `out`. */
static void read_keys(lua_State *lua, int index, const struct script_path *path,
                      const struct script_key *keys, size_t key_count, struct sim_cluster_options *out)
{
    uint64_t spread_ns = out->election_spread_ns;
    out->election_spread_ns = UINT64_MAX; /* Not said. */
    script_read_table(lua, index, path, keys, key_count, out);
    if (!sim_date_parse(out->date, &(int64_t){0})) {
        struct script_path inner = script_path_in(path, "date");
        script_path_error(lua, &inner, "found \"%s\", expected " SIM_DATE_EXPECTED, out->date);
    }
    uint64_t tick_ns = out->tick_ns > 0 ? out->tick_ns : out->heartbeat_ns;
    if (out->election_spread_ns == UINT64_MAX) {
        out->election_spread_ns = spread_ns;
    } else if (out->election_spread_ns == 0) {
        out->election_spread_ns = tick_ns; /* One to draw from. */
    } else if (out->election_spread_ns < tick_ns) {
        struct script_path inner = script_path_in(path, "election_spread");
        script_path_error(lua, &inner, "found less than one tick (%g ms), so all timeouts would be equal; "
                          "set a shorter tick, or a spread of 0", (double)tick_ns / 1e6);
    }
}

/* `member = {[3] = {…}}`, the table on top of the stack. */
static void check_member_numbers(lua_State *lua, const struct script_path *path, uint32_t count)
{
    int table = lua_gettop(lua);
    lua_Integer wrong = 0;
    lua_pushnil(lua);
    while (lua_next(lua, table) != 0) {
        lua_pop(lua, 1);
        lua_Integer number = lua_isinteger(lua, -1) ? lua_tointeger(lua, -1) : -1;
        if (number < 1 || number > SIM_MEMBERS_MAX || (uint32_t)number > count) {
            wrong = number;
            char found[96];
            script_describe(lua, -1, found);
            script_path_error(lua, path, "found %s as a key, expected the number of a member, 1 to %u", found,
                              (unsigned)count);
        }
    }
    assert(wrong == 0);
}

static void read_members(lua_State *lua, const struct script_path *path, struct sim_options *out)
{
    uint32_t count = out->cluster.members + out->cluster.learners;
    int table = lua_gettop(lua);
    check_member_numbers(lua, path, count);
    for (uint32_t number = 1; number <= count; number++) {
        if (lua_rawgeti(lua, table, number) != LUA_TNIL) {
            out->member[number] = out->cluster;
            read_keys(lua, -1, path, member_keys, COUNT(member_keys), &out->member[number]);
            out->has_member[number] = true;
        }
        lua_pop(lua, 1);
    }
}

static void read_cluster(lua_State *lua, int index, const struct script_path *path, struct sim_options *out)
{
    read_keys(lua, index, path, cluster_keys, COUNT(cluster_keys), &out->cluster);
    if (lua_istable(lua, index) && lua_getfield(lua, index, "member") != LUA_TNIL) {
        struct script_path inner = script_path_in(path, "member");
        read_members(lua, &inner, out);
    }
}

/* The table on top of the stack applies to all members, also to those that an earlier table gave a disk of their own. */
static void read_disks(lua_State *lua, const struct script_path *path, struct sim_options *out)
{
    int table = lua_gettop(lua);
    script_read_table(lua, table, path, disk_keys, COUNT(disk_keys), &out->disk);
    for (uint32_t number = 1; number <= SIM_MEMBERS_MAX; number++) {
        if (out->has_member_disk[number]) {
            script_read_table(lua, table, path, disk_keys, COUNT(disk_keys), &out->member_disk[number]);
        }
    }
    if (!lua_istable(lua, table) || lua_getfield(lua, table, "member") == LUA_TNIL) {
        return;
    }

    struct script_path inner = script_path_in(path, "member");
    check_member_numbers(lua, &inner, out->cluster.members + out->cluster.learners);
    for (uint32_t number = 1; number <= SIM_MEMBERS_MAX; number++) {
        if (lua_rawgeti(lua, -1, number) != LUA_TNIL) {
            struct sim_disk_options own = *sim_usual_disk(out, number);
            script_read_table(lua, -1, &inner, disk_keys, COUNT(disk_keys) - 1, &own);
            out->member_disk[number] = own;
            out->has_member_disk[number] = true;
        }
        lua_pop(lua, 1);
    }
}

void script_restart_read(lua_State *lua, int index, const struct script_path *path,
                         struct sim_cluster_options *out)
{
    const struct sim_cluster_options before = *out;
    read_keys(lua, index, path, restart_keys, COUNT(restart_keys), out);
    script_ignored_options_note_restart(lua, &before, out);
}

static void read_link(lua_State *lua, int index, const struct script_path *path, struct sim_link_options *out)
{
    script_read_table(lua, index, path, link_keys, COUNT(link_keys), out);
    if (out->read_timeout_ns != 0 && !out->is_tcp) {
        struct script_path inner = script_path_in(path, "read_timeout");
        script_path_error(lua, &inner, "found a network with `tcp = false`, which has no connections to time out");
    }
}

void script_link_read(lua_State *lua, int index, const struct script_path *path, struct sim_link_options *out)
{
    read_link(lua, index, path, out);
    if (!lua_istable(lua, index)) {
        return;
    }
    if (lua_getfield(lua, index, "rtt") != LUA_TNIL) {
        script_path_error(lua, path, "found rtt, which is fixed for the whole run; a fault changes latency");
    }
    lua_pop(lua, 1);
}

/* `checks = {lease = false}` */
static void read_checks(lua_State *lua, int index, const struct script_path *path, struct sim_options *out)
{
    enum { CLIENT = CHECK_COUNT };
    struct script_key keys[CHECK_COUNT + 1];
    bool is_on[CHECK_COUNT + 1];
    is_on[CLIENT] = false;
    keys[CLIENT] = (struct script_key){.name = "client", .type = SCRIPT_BOOL, .offset = CLIENT * sizeof is_on[0]};
    for (int judge = 0; judge < CHECK_COUNT; judge++) {
        is_on[judge] = true;
        keys[judge] = (struct script_key){.name = check_info((enum check_judge)judge)->name,
                                          .type = SCRIPT_BOOL,
                                          .offset = (size_t)judge * sizeof is_on[0]};
    }
    script_read_table(lua, index, path, keys, CHECK_COUNT + 1, is_on);
    if (is_on[CLIENT]) {
        out->checks_client_side = check_with_fallback(CHECK_SEES_CLIENTS);
    }
    for (int judge = 0; judge < CHECK_COUNT; judge++) {
        out->checks_off |= is_on[judge] ? 0 : UINT64_C(1) << judge;
    }
}

/* `shows = {"durability"}`; its names were checked when the file was read. */
static void read_shows(lua_State *lua, int index, struct sim_options *out)
{
    for (lua_Integer at = 1; lua_istable(lua, index) && lua_rawgeti(lua, index, at) == LUA_TSTRING; at++) {
        for (int judge = 0; judge < CHECK_COUNT; judge++) {
            bool is_named = strcmp(check_info((enum check_judge)judge)->name, lua_tostring(lua, -1)) == 0;
            out->checks_shown |= is_named ? UINT64_C(1) << judge : 0;
        }
        lua_pop(lua, 1);
    }
}

static void read_tolerance(lua_State *lua, int index, const struct script_path *path, struct sim_options *out)
{
    static const char *const choices[] = {"exceeded", "lossy", NULL};
    uint32_t choice = 2;
    const struct script_key key = {.name = "tolerance", .type = SCRIPT_CHOICE, .choices = choices};
    if (!lua_isnil(lua, index)) {
        script_read_value(lua, index, path, &key, &choice);
    }
    out->tolerance_exceeded = choice == 0;
    out->tolerance_lossy = choice == 1;
}

/* `cpu = 0.5`, or the core's table of costs, on top of the stack. */
static void read_cpu(lua_State *lua, const struct script_path *path, struct sim_cpu_options *out)
{
    if (lua_isnil(lua, -1) || lua_istable(lua, -1)) {
        script_read_table(lua, -1, path, cpu_keys, COUNT(cpu_keys), out);
        return;
    }

    double speed = lua_type(lua, -1) == LUA_TNUMBER ? lua_tonumber(lua, -1) : 0;
    if (!(speed >= 0.001 && speed <= 1000)) {
        char found[96];
        script_describe(lua, -1, found);
        script_path_error(lua, path, "found %s, expected a speed from 0.001 to 1000, or a table", found);
    }
    uint32_t described = out->speed_thousandths != 0 ? out->speed_thousandths : 1000;
    out->speed_thousandths = (uint32_t)(speed * 1000 + 0.5);
    if (!sim_target_can(script_target(lua), SIM_CAN_PROCESSES)) {
        out->message_ns = out->message_ns * described / out->speed_thousandths;
        out->entry_ns = out->entry_ns * described / out->speed_thousandths;
        out->request_ns = out->request_ns * described / out->speed_thousandths;
    }
}

/* Push the value of a key and answer its path. */
static struct script_path push_key(lua_State *lua, int index, const struct script_path *path, const char *key)
{
    (void)lua_getfield(lua, index, key);
    return script_path_in(path, key);
}

/* A fuzzer's cases are written for its own members and their start, so those stay its choice. */
bool script_option_is_for_any_fuzzer(const char *name)
{
    static const char *const structural[] = {"members", "learners", "start", "member"};
    for (size_t slot = 0; slot < COUNT(structural); slot++) {
        if (strcmp(structural[slot], name) == 0) {
            return false;
        }
    }
    for (size_t slot = 0; slot < COUNT(cluster_keys); slot++) {
        if (strcmp(cluster_keys[slot].name, name) == 0) {
            return true;
        }
    }
    return false;
}

/* --param sets each cluster option that the fuzzer has not asked for itself. Its table is on top of the stack. */
static void override_fuzzers_options(lua_State *lua)
{
    const struct script_state *state = script_state_of(lua);
    for (size_t slot = 0; state->param_count > 0 && slot < COUNT(cluster_keys); slot++) {
        const struct script_key *key = &cluster_keys[slot];
        if (script_option_is_for_any_fuzzer(key->name) && !script_param_is_read(lua, key->name)) {
            script_param_override(lua, key->name, key->type == SCRIPT_BOOL);
        }
    }
}

/* The same of a table that may depend on the point of an experiment's grid. */
static struct script_path push_table(lua_State *lua, int index, int point, const struct script_path *path,
                                     const char *key)
{
    struct script_path inner = push_key(lua, index, path, key);
    if (path->source) { /* A description has no grid, and a shrunk scenario gets it from --cluster again. */
        return inner;
    }
    if (lua_isfunction(lua, -1)) {
        lua_pushvalue(lua, point);
        lua_call(lua, 1, 1);
    }
    if (strcmp(key, "cluster") == 0 && script_target(lua)->apps) { /* Only real programs have such a disk. */
        script_param_override(lua, "strict_names", true);
    }
    if (strcmp(key, "cluster") == 0 && script_table_is_fuzzer(lua, index) &&
        !sim_target_can(script_target(lua), SIM_CAN_PROCESSES)) {
        override_fuzzers_options(lua);
    }
    script_description_prevail(lua, index, key);
    script_tape_option(lua, key);
    return inner;
}

static void check_whole(lua_State *lua, const struct script_path *path, struct sim_options *options)
{
    char text[256];
    script_timeouts_round(lua, options);
    options->target = script_target(lua);
    const char *refusal = sim_options_check(options, text, sizeof text);
    if (refusal) {
        struct script_path inner = script_path_in(path, "cluster");
        script_path_error(lua, &inner, "%s", refusal);
    }
}

/* The sites give the default number of members, and must agree with one that the same table states. */
static void read_members_and_sites(lua_State *lua, int index, int point, const struct script_path *path,
                                   struct sim_options *out)
{
    struct script_path sites = push_table(lua, index, point, path, "sites");
    uint32_t placed = script_sites_read(lua, &sites, &out->sites);
    if (placed > 0) {
        out->cluster.members = placed;
    }

    struct script_path inner = push_table(lua, index, point, path, "cluster");
    int cluster = lua_gettop(lua);
    bool has_size = placed > 0 || (lua_istable(lua, cluster) && lua_getfield(lua, cluster, "members") != LUA_TNIL);
    lua_settop(lua, cluster);
    read_cluster(lua, cluster, &inner, out);
    script_quorums_settle(lua, &inner, has_size, &out->cluster);
    if (placed > 0 && placed != out->cluster.members && placed != out->cluster.members + out->cluster.learners) {
        script_path_error(lua, &sites, "found %u members in all sites, but cluster.members is %u", (unsigned)placed,
                          (unsigned)out->cluster.members);
    }
}

/* The keys that a scenario and a description share. */
static void read_world(lua_State *lua, int index, int point, const struct script_path *path, struct sim_options *out)
{
    int top = lua_gettop(lua);
    uint64_t quota_bytes = out->cluster.quota_bytes;
    read_members_and_sites(lua, index, point, path, out);
    struct script_path inner = push_table(lua, index, point, path, "network");
    read_link(lua, -1, &inner, &out->network);
    script_rtt_read(lua, &inner, out);
    inner = push_table(lua, index, point, path, "disk");
    read_disks(lua, &inner, out);
    inner = push_table(lua, index, point, path, "clock");
    script_read_table(lua, -1, &inner, clock_keys, COUNT(clock_keys), out);
    inner = push_table(lua, index, point, path, "cpu");
    read_cpu(lua, &inner, &out->cpu);
    inner = push_table(lua, index, point, path, "data");
    script_data_read(lua, &inner, out->cluster.quota_bytes != quota_bytes, out);
    lua_settop(lua, top);
}

/* Those of the target, of --server-config and of --cluster, of which the later ones prevail. */
static void read_defaults(lua_State *lua, struct sim_options *out)
{
    int top = lua_gettop(lua);
    luaL_checkstack(lua, 2 * LUA_MINSTACK, "options");
    sim_options_init(out);
    if (script_target(lua)->deployment) {
        out->cluster = *script_target(lua)->deployment;
    } else if (script_target(lua)->default_members != 0) {
        out->cluster.members = script_target(lua)->default_members;
        out->cluster.election_ns = script_target(lua)->default_election_ns;
        const struct sim_hooks *hooks = script_target(lua)->hooks;
        out->cluster.has_ordered_names = hooks && hooks->has_ordered_names;
    }
    script_quorums_set_default(lua, &out->cluster);
    if (script_push_cluster_defaults(lua)) {
        read_cluster(lua, lua_gettop(lua), &(struct script_path){.call = "--server-config"}, out);
    }
    if (script_description_push(lua, NULL)) {
        struct script_path path = script_description_path(lua);
        read_world(lua, lua_gettop(lua), 0, &path, out);
    }
    script_timeouts_check_files(lua, out);
    lua_settop(lua, top);
}

void script_options_describe(lua_State *lua, struct sim_options *out)
{
    struct script_path path = script_description_path(lua);
    read_defaults(lua, out);
    check_whole(lua, &path, out);
}

int script_cluster_declare(lua_State *lua)
{
    static const struct script_path path = {.call = "c:declare"};
    static const struct script_key keys[] = {{.name = "tolerance", .type = SCRIPT_ANY},
                                             {.name = "intends", .type = SCRIPT_TABLE}};
    struct script_run *run = script_cluster_self(lua, "declare");
    if (!lua_istable(lua, 2)) {
        script_argument_error(lua, 2, "c:declare{tolerance=, intends=}", "a table");
    }
    struct sim_options declared = {0};
    script_read_table(lua, 2, &path, keys, sizeof keys / sizeof keys[0], &declared);

    uint32_t intents = script_read_intents(lua, &path);
    struct script_path inner = push_key(lua, 2, &path, "tolerance");
    read_tolerance(lua, -1, &inner, &declared);
    sim_intent_widen(run->world, intents, declared.tolerance_exceeded, declared.tolerance_lossy);
    return 0;
}

void script_options_read(lua_State *lua, int index, int point, const struct script_path *path,
                         struct sim_options *out)
{
    static const struct script_key limit = {.name = "limit", .type = SCRIPT_NS, .min = 1};
    int top = lua_gettop(lua);
    index = lua_absindex(lua, index);
    read_defaults(lua, out);
    read_world(lua, index, point, path, out);
    script_timeouts_check_parameters(lua, out);
    struct script_path inner = push_key(lua, index, path, "checks");
    script_tape_option(lua, "checks");
    read_checks(lua, -1, &inner, out);
    script_state_of(lua)->has_firm_expectations =
        lua_istable(lua, -1) && lua_getfield(lua, -1, "expect") != LUA_TNIL && lua_toboolean(lua, -1);
    inner = push_key(lua, index, path, "tolerance");
    script_tape_option(lua, "tolerance");
    read_tolerance(lua, -1, &inner, out);
    (void)lua_getfield(lua, index, "shows");
    read_shows(lua, lua_gettop(lua), out);
    (void)lua_getfield(lua, index, "intends");
    script_tape_option(lua, "intends");
    lua_pop(lua, 1);
    (void)lua_getfield(lua, index, "seeds_per_boot");
    script_tape_option(lua, "seeds_per_boot");
    lua_pop(lua, 1);
    inner = push_key(lua, index, path, "limit");
    script_tape_option(lua, "limit");
    if (!lua_isnil(lua, -1)) {
        script_read_value(lua, -1, &inner, &limit, &out->limit_ns);
    }
    check_whole(lua, path, out);
    script_ignored_options_note(lua, out);
    if (!script_target(lua)->start) { /* Only applications run. */
        out->cluster.members = out->cluster.learners = 0;
    }
    lua_settop(lua, top);
}
