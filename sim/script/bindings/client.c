/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/bindings/client.h"

#include "core/kv/watch.h"
#include "sim/script/api.h"
#include "sim/script/arguments.h"
#include "sim/script/bindings/cluster.h"
#include "sim/script/cluster/sites.h"
#include "sim/script/diagnostics/run_warnings.h"
#include "sim/script/fields.h"
#include "sim/script/lines/log.h"
#include "sim/script/needs.h"
#include "sim/script/strict/replies.h"
#include "sim/world/client/capacity.h"
#include "sim/world/programs/pods.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>


enum client_field {
#define CLIENT_FIELD(name, text) FIELD_##name,
#include "sim/script/api.def"
    FIELD_COUNT
};

sim_machine_number script_client_self(lua_State *lua, const char *method)
{
    const struct script_client *client = script_object_self(lua, &script_client_class, method);
    (void)script_run_check(lua, method);
    return (sim_machine_number)client->head.number;
}

void script_client_reserve(lua_State *lua, const struct sim_world *world, uint32_t count)
{
    if (count > sim_clients_left(world)) {
        script_error(lua, "the run exceeds the limit of %d clients, including those of workloads and operators",
                     SIM_CLIENTS_MAX);
    }
}

int script_client_failed(lua_State *lua, const struct script_wait *wait)
{
    const struct wire_response *response = script_wait_response(wait);
    if (response->status == BASE_OK && !wait->is_unknown) {
        return 0;
    }
    return script_push_failure(lua, base_status_text(response->status), wait->is_unknown);
}

int script_client_done(lua_State *lua, int status, lua_KContext context)
{
    int failed = script_client_failed(lua, (const struct script_wait *)context);
    (void)status;
    if (failed) {
        return failed;
    }
    lua_pushboolean(lua, 1);
    return 1;
}

/* --- the machine --- */

/* A client has one connection per member, so a proxy on an application takes the place of an unused member. */
static sim_machine_number assign_member(lua_State *lua, const char *call, sim_machine_number app,
                                        struct sim_client_options *out)
{
    for (sim_machine_number member = sim_member_count(script_run_check(lua, call)->world); member > 0; member--) {
        if (out->ports[member - 1] == 0 || out->proxies[member - 1] == app) {
            out->proxies[member - 1] = app;
            return member;
        }
    }
    script_error(lua, "%s: found more endpoints than members, which is the limit", call);
}

/* Replaces "m1:23790" on top of the stack by "m1", and notes the port. */
static void take_port(lua_State *lua, const char *call, struct sim_client_options *out)
{
    const char *text = lua_type(lua, -1) == LUA_TSTRING ? lua_tostring(lua, -1) : "";
    const char *colon = strchr(text, ':');
    char *end = NULL;
    if (!colon) {
        return;
    }
    long port = strtol(colon + 1, &end, 10);
    if (port < 1 || port > UINT16_MAX || *end != '\0') {
        script_error(lua, "%s: found \"%.60s\", expected a member and a port, such as \"m1:23790\"", call, text);
    }
    script_need(lua, SIM_CAN_PROCESSES);
    script_need(lua, SIM_CAN_ETCD);
    (void)lua_pushlstring(lua, text, (size_t)(colon - text));
    lua_replace(lua, -2);
    sim_machine_number host = text[0] == 'a' ? script_check_machine(lua, lua_gettop(lua), call)
                                             : script_check_member(lua, lua_gettop(lua), call);
    sim_machine_number member = sim_is_app_number(host) ? assign_member(lua, call, host, out) : host;
    (void)lua_pushfstring(lua, "m%d", (int)member);
    lua_replace(lua, -2);
    uint16_t *own = &out->ports[member - 1];
    if (*own != 0 && *own != port) {
        script_error(lua, "%s: found two ports of %s, expected one per member", call, lua_tostring(lua, -1));
    }
    *own = (uint16_t)port;
}

/* Pushes a copy of the endpoint or the list at `index`, without ports. */
static void push_without_ports(lua_State *lua, int index, const char *call, struct sim_client_options *out)
{
    lua_Integer count = lua_istable(lua, index) ? (lua_Integer)lua_rawlen(lua, index) : 0;
    if (count == 0) {
        lua_pushvalue(lua, index);
        take_port(lua, call, out);
        return;
    }
    script_doubt_list(lua, index, count, call);
    lua_newtable(lua);
    for (lua_Integer i = 1; i <= count; i++) {
        (void)lua_rawgeti(lua, index, i);
        take_port(lua, call, out);
        lua_rawseti(lua, -2, i);
    }
}

void script_client_endpoints(lua_State *lua, int index, const char *call, struct sim_client_options *out)
{
    push_without_ports(lua, lua_absindex(lua, index), call, out);
    uint64_t members = script_check_members(lua, lua_gettop(lua), call);
    for (sim_machine_number member = 1; member <= SIM_MEMBERS_MAX; member++) {
        if (out->proxies[member - 1] != 0 && lua_istable(lua, -1) &&
            lua_rawlen(lua, -1) > (lua_Unsigned)__builtin_popcountll(members)) {
            script_error(lua, "%s: found a proxy on an application beside m%d, or twice; leave m%d out", call,
                         (int)member, (int)member);
        }
    }
    lua_pop(lua, 1);
    out->endpoint_count = 0;
    for (sim_machine_number member = 1; member <= SIM_MEMBERS_MAX; member++) {
        if (members & script_member_bit(member)) {
            out->endpoints[out->endpoint_count++] = member;
        }
    }
    if (out->endpoint_count == 0) {
        script_error(lua, "%s: found no endpoints", call);
    }
}

/* What is read of `c:client{…}` beside the world's own options, which come first. */
struct client_reading {
    struct sim_client_options options;
    uint32_t renew;
    bool follows_redirects;
};

static const char *const renew_choices[] = {"stream", "turn", NULL};

void script_client_keepalive(lua_State *lua, int table, const struct script_path *path, struct sim_client_options *out)
{
    static const struct script_key keepalive_keys[] = {
        {"every", SCRIPT_NS, offsetof(struct sim_client_options, keepalive_every_ns), 1, 0, NULL},
        {"timeout", SCRIPT_NS, offsetof(struct sim_client_options, keepalive_timeout_ns), 1, 0, NULL},
        {"least", SCRIPT_NS, offsetof(struct sim_client_options, keepalive_floor_ns), 1, 0, NULL},
        {"idle", SCRIPT_BOOL, offsetof(struct sim_client_options, keepalive_idle), 0, 0, NULL},
    };
    if (lua_getfield(lua, table, "keepalive") == LUA_TNIL) {
        return;
    }

    struct script_path inner = script_path_in(path, "keepalive");
    out->keepalive_every_ns = SIM_GRPC_KEEPALIVE_MIN_NS;
    out->keepalive_timeout_ns = UINT64_C(20000000000);
    script_read_table(lua, -1, &inner, keepalive_keys, sizeof keepalive_keys / sizeof keepalive_keys[0], out);
    if (out->keepalive_floor_ns == 0 && out->keepalive_every_ns < SIM_GRPC_KEEPALIVE_MIN_NS) {
        script_warn(lua, "keepalive: every is raised to gRPC's minimum of 10 s; set least to lower the minimum");
    }
}

/* The default of `max_send`: that of etcd's client, or none on a driver's server. */
static uint64_t send_limit(lua_State *lua)
{
    const struct sim_target *target = script_target(lua);
    if (sim_target_can(target, SIM_CAN_PROCESSES) && !sim_target_can(target, SIM_CAN_ETCD)) {
        return 0;
    }
    return UINT64_C(2) << 20; /* clientv3: defaultMaxCallSendMsgSize */
}

int script_cluster_client(lua_State *lua)
{
    static const struct script_key keys[] = {
        {"endpoints", SCRIPT_ANY, 0, 0, 0, NULL},
        {"site", SCRIPT_ANY, 0, 0, 0, NULL},
        {"timeout", SCRIPT_NS, offsetof(struct sim_client_options, timeout_ns), 1, 0, NULL},
        {"keepalive", SCRIPT_TABLE, 0, 0, 0, NULL},
        {"reconnect", SCRIPT_NS, offsetof(struct sim_client_options, reconnect_ns), 1, 0, NULL},
        {"max_send", SCRIPT_BYTES, offsetof(struct sim_client_options, send_bytes_max), 1, 0, NULL},
        {"redirects", SCRIPT_BOOL, offsetof(struct client_reading, follows_redirects), 0, 0, NULL},
        {"renew", SCRIPT_CHOICE, offsetof(struct client_reading, renew), 0, 0, renew_choices},
        {"user", SCRIPT_NAME, offsetof(struct sim_client_options, user), 1, SIM_CREDENTIAL_MAX, NULL},
        {"password", SCRIPT_NAME, offsetof(struct sim_client_options, password), 1, SIM_CREDENTIAL_MAX, NULL},
    };
    struct script_run *run = script_cluster_self(lua, "client");
    const struct script_path path = {.call = "c:client"};
    struct client_reading reading = {.options.send_bytes_max = send_limit(lua),
                                     .follows_redirects = true};
    struct sim_client_options options;
    lua_settop(lua, 2);
    script_read_table(lua, 2, &path, keys, sizeof keys / sizeof keys[0], &reading);
    options = reading.options;
    options.renews_in_turn = reading.renew == 1;
    if ((options.user[0] != '\0') != (options.password[0] != '\0')) {
        script_error(lua, "c:client: found only one of user and password, expected both");
    }
    if (options.user[0] != '\0' && !sim_world_options(run->world)->cluster.auth) {
        script_error(lua, "c:client: found a user without authentication, expected cluster = { auth = true }");
    }
    if (lua_istable(lua, 2)) {
        if (lua_getfield(lua, 2, "endpoints") != LUA_TNIL) {
            script_client_endpoints(lua, -1, "c:client{endpoints=}", &options);
        }
        (void)lua_getfield(lua, 2, "site");
        options.site = script_site_read(lua, &path, &sim_world_options(run->world)->sites);
        script_client_keepalive(lua, 2, &path, &options);
    }
    script_client_reserve(lua, run->world, 1);
    sim_machine_number machine = sim_application_client_new(run->world, &options);
    if (!reading.follows_redirects && script_target(lua)->hooks) {
        script_target(lua)->hooks->forbid_redirects(run->world, machine);
    }
    struct script_client *client = script_object_new(lua, &script_client_class, sizeof *client);
    client->head.number = machine;
    script_line_log_client(run->lines, machine);
    return 1;
}

int script_client_pause(lua_State *lua)
{
    sim_machine_number client = script_client_self(lua, "pause");
    script_check_done(lua, "cli:pause()", sim_client_pause(script_state_of(lua)->run->world, client));
    return 0;
}

int script_client_resume(lua_State *lua)
{
    sim_machine_number client = script_client_self(lua, "resume");
    script_check_done(lua, "cli:resume()", sim_client_resume(script_state_of(lua)->run->world, client));
    return 0;
}

int script_client_disconnect(lua_State *lua)
{
    sim_machine_number client = script_client_self(lua, "disconnect");
    sim_client_disconnect(script_state_of(lua)->run->world, client);
    return 0;
}

int script_client_clock(lua_State *lua)
{
    script_clock(lua, script_client_self(lua, "clock"), "cli:clock{drift=, freeze=, skew=, jump=}");
    return 0;
}

static void get_client(lua_State *lua, const void *object, size_t field)
{
    const struct script_client *client = object;
    struct script_run *run = script_run_check(lua, "a field of a client");
    if (field == FIELD_id) {
        lua_pushinteger(lua, (lua_Integer)client->head.number);
    } else {
        script_push_ns(lua, sim_machine_local(run->world, (sim_machine_number)client->head.number));
    }
}

/* What a scenario makes of it, keys and notes, is part of its run: so this counts machines,
 * while people read c1 (sim_client_number). */
static void print_client(const void *object, char out[64])
{
    const struct script_client *client = object;
    (void)snprintf(out, 64, "c%u", (unsigned)client->head.number);
}

/* --- keys and values --- */

static int call(lua_State *lua, const char *what, sim_machine_number client,
                const struct wire_request *request, lua_KFunction then)
{
    return script_wait_call(lua, what, client, 0, request, then);
}

static int end_put(lua_State *lua, int status, lua_KContext context)
{
    const struct script_wait *wait = (const struct script_wait *)context;
    int failed = script_client_failed(lua, wait);
    (void)status;
    if (failed) {
        return failed;
    }
    const struct wire_response *response = script_wait_response(wait);
    lua_pushinteger(lua, response->revision);
    if (response->result.record_count == 0) {
        return 1;
    }
    script_push_record(lua, &response->result.records[0]);
    return 2;
}

int script_client_put(lua_State *lua)
{
    const struct script_path path = {.call = "cli:put"};
    sim_machine_number client = script_client_self(lua, "put");
    struct wire_request request = {.kind = WIRE_KV, .op = {.kind = KV_PUT}};
    request.op.key = script_check_bytes(lua, 2, "cli:put(key, value)");
    script_op_put(lua, 4, &path, &request.op);
    bool may_lack_value = (request.op.flags & KV_IGNORE_VALUE) != 0;
    if (!may_lack_value || !lua_isnoneornil(lua, 3)) {
        request.op.value = script_check_bytes(lua, 3, "cli:put(key, value)");
    }
    return call(lua, "cli:put", client, &request, end_put);
}

static int end_get(lua_State *lua, int status, lua_KContext context)
{
    const struct script_wait *wait = (const struct script_wait *)context;
    int failed = script_client_failed(lua, wait);
    (void)status;
    if (failed) {
        return failed;
    }
    const struct kv_result *result = &script_wait_response(wait)->result;
    if (result->record_count == 0) {
        lua_pushnil(lua);
        return 1;
    }
    const struct kv_record *record = &result->records[0];
    (void)lua_pushlstring(lua, record->value.data ? (const char *)record->value.data : "",
                          record->value.size);
    script_push_record(lua, record);
    return 2;
}

static int end_range(lua_State *lua, int status, lua_KContext context)
{
    const struct script_wait *wait = (const struct script_wait *)context;
    int failed = script_client_failed(lua, wait);
    (void)status;
    if (failed) {
        return failed;
    }
    const struct wire_response *response = script_wait_response(wait);
    script_push_range(lua, &response->result, response->revision);
    return 1;
}

int script_client_get(lua_State *lua)
{
    const struct script_path path = {.call = "cli:get"};
    sim_machine_number client = script_client_self(lua, "get");
    struct wire_request request = {.kind = WIRE_KV, .op = {.kind = KV_RANGE}};
    request.op.key = script_check_bytes(lua, 2, "cli:get(key)");
    script_op_range(lua, 3, &path, &request.op);
    return call(lua, "cli:get", client, &request, request.op.range_end.size > 0 ? end_range : end_get);
}

/* The end of a range at 3, which may be left out; answers where options stand. */
static int take_end(lua_State *lua, const char *written, struct kv_op *op)
{
    if (lua_isnoneornil(lua, 3)) {
        return 4;
    }
    if (lua_istable(lua, 3)) {
        return 3;
    }
    op->range_end = script_check_bytes(lua, 3, written);
    return 4;
}

int script_client_range(lua_State *lua)
{
    const struct script_path path = {.call = "cli:range"};
    sim_machine_number client = script_client_self(lua, "range");
    struct wire_request request = {.kind = WIRE_KV, .op = {.kind = KV_RANGE}};
    request.op.key = script_check_bytes(lua, 2, "cli:range(key, end)");
    int options = take_end(lua, "cli:range(key, end)", &request.op);
    script_op_range(lua, options, &path, &request.op);
    return call(lua, "cli:range", client, &request, end_range);
}

static int end_delete(lua_State *lua, int status, lua_KContext context)
{
    const struct script_wait *wait = (const struct script_wait *)context;
    int failed = script_client_failed(lua, wait);
    (void)status;
    if (failed) {
        return failed;
    }
    const struct wire_response *response = script_wait_response(wait);
    lua_pushinteger(lua, response->revision);
    lua_pushinteger(lua, response->result.count);
    if (response->result.record_count == 0) {
        return 2;
    }
    script_push_range(lua, &response->result, response->revision);
    return 3;
}

int script_client_delete(lua_State *lua)
{
    const struct script_path path = {.call = "cli:delete"};
    sim_machine_number client = script_client_self(lua, "delete");
    struct wire_request request = {.kind = WIRE_KV, .op = {.kind = KV_DELETE_RANGE}};
    request.op.key = script_check_bytes(lua, 2, "cli:delete(key, end)");
    int options = take_end(lua, "cli:delete(key, end)", &request.op);
    script_op_delete(lua, options, &path, &request.op);
    return call(lua, "cli:delete", client, &request, end_delete);
}

static int end_txn(lua_State *lua, int status, lua_KContext context)
{
    const struct script_wait *wait = (const struct script_wait *)context;
    int failed = script_client_failed(lua, wait);
    (void)status;
    if (failed) {
        return failed;
    }
    const struct wire_response *response = script_wait_response(wait);
    script_txn_push(lua, 2, &response->result, response->revision);
    return 1;
}

int script_client_txn(lua_State *lua)
{
    sim_machine_number client = script_client_self(lua, "txn");
    struct wire_request request = {.kind = WIRE_KV, .op = {.kind = KV_TXN}};
    request.op.txn = script_txn_read(lua, 2);
    return call(lua, "cli:txn", client, &request, end_txn);
}

int script_client_end_revision(lua_State *lua, int status, lua_KContext context)
{
    const struct script_wait *wait = (const struct script_wait *)context;
    int failed = script_client_failed(lua, wait);
    (void)status;
    if (failed) {
        return failed;
    }
    lua_pushinteger(lua, script_wait_response(wait)->revision);
    return 1;
}

int script_client_compact(lua_State *lua)
{
    sim_machine_number client = script_client_self(lua, "compact");
    struct wire_request request = {.kind = WIRE_COMPACT, .physical = true};
    request.revision = script_check_whole(lua, 2, "cli:compact(rev)", INT64_MIN, INT64_MAX);
    return call(lua, "cli:compact", client, &request, script_client_end_revision);
}

/* --- leases --- */

static int end_grant(lua_State *lua, int status, lua_KContext context)
{
    const struct script_wait *wait = (const struct script_wait *)context;
    int failed = script_client_failed(lua, wait);
    (void)status;
    if (failed) {
        return failed;
    }
    const struct wire_response *response = script_wait_response(wait);
    sim_machine_number client = script_client_self(lua, "grant");
    script_push_lease(lua, client, response->lease, response->ttl_s, (uint64_t)lua_tointeger(lua, 3));
    return 1;
}

int script_client_grant(lua_State *lua)
{
    static const char written[] = "cli:grant(ttl)";
    sim_machine_number client = script_client_self(lua, "grant");
    lua_Number ttl_s = lua_type(lua, 2) == LUA_TNUMBER ? lua_tonumber(lua, 2) : 0.5;
    /* Too much or too little is for the cluster to say. */
    if (!(ttl_s >= -1e18 && ttl_s <= 1e18) || ttl_s != (lua_Number)(int64_t)ttl_s) {
        script_argument_error(lua, 2, written, "an integer number of seconds");
    }
    struct wire_request request = {.kind = WIRE_LEASE_GRANT, .ttl_s = (int64_t)ttl_s};
    lua_settop(lua, 2);
    lua_pushinteger(lua, (lua_Integer)sim_machine_local(script_state_of(lua)->run->world, client));
    return call(lua, "cli:grant", client, &request, end_grant);
}

static int end_leases(lua_State *lua, int status, lua_KContext context)
{
    const struct script_wait *wait = (const struct script_wait *)context;
    int failed = script_client_failed(lua, wait);
    (void)status;
    if (failed) {
        return failed;
    }
    const struct wire_response *response = script_wait_response(wait);
    lua_createtable(lua, (int)response->lease_count, 0);
    script_reply_mark(lua, SCRIPT_REPLY_LIST);
    for (uint32_t i = 0; i < response->lease_count; i++) {
        lua_pushinteger(lua, response->leases[i]);
        lua_rawseti(lua, -2, (lua_Integer)i + 1);
    }
    return 1;
}

int script_client_leases(lua_State *lua)
{
    sim_machine_number client = script_client_self(lua, "leases");
    struct wire_request request = {.kind = WIRE_LEASE_LEASES};
    return call(lua, "cli:leases", client, &request, end_leases);
}

/* Its client knows nothing of it before it asks. */
int script_client_lease(lua_State *lua)
{
    sim_machine_number client = script_client_self(lua, "lease");
    script_push_lease(lua, client, script_check_lease(lua, 2, "cli:lease(id)"), 0, 0);
    return 1;
}

/* --- the cluster --- */

static void set_hex(lua_State *lua, const char *name, uint64_t id)
{
    char text[32];
    (void)snprintf(text, sizeof text, "%016" PRIx64, id);
    script_field_text(lua, name, text);
}

static int end_members(lua_State *lua, int status, lua_KContext context)
{
    const struct script_wait *wait = (const struct script_wait *)context;
    int failed = script_client_failed(lua, wait);
    (void)status;
    if (failed) {
        return failed;
    }
    const struct wire_response *response = script_wait_response(wait);
    lua_createtable(lua, (int)response->member_count, 0);
    script_reply_mark(lua, SCRIPT_REPLY_LIST);
    for (uint32_t i = 0; i < response->member_count; i++) {
        const struct wire_member *member = &response->members[i];
        lua_createtable(lua, 0, 3);
        set_hex(lua, "id", member->id);
        (void)lua_pushlstring(lua, member->name.data ? (const char *)member->name.data : "",
                              member->name.size);
        lua_setfield(lua, -2, "name");
        (void)lua_pushlstring(lua, member->peer_url.data ? (const char *)member->peer_url.data : "",
                              member->peer_url.size);
        lua_setfield(lua, -2, "url");
        script_field_flag(lua, "learner", member->is_learner);
        script_reply_mark(lua, SCRIPT_REPLY_PLAIN);
        lua_rawseti(lua, -2, (lua_Integer)i + 1);
    }
    return 1;
}

int script_client_members(lua_State *lua)
{
    sim_machine_number client = script_client_self(lua, "members");
    struct wire_request request = {.kind = WIRE_MEMBER_LIST};
    return call(lua, "cli:members", client, &request, end_members);
}

/* Started voters, as the cluster lists them (clientv3: Client.Sync). */
static int end_sync(lua_State *lua, int status, lua_KContext context)
{
    const struct script_wait *wait = (const struct script_wait *)context;
    int failed = script_client_failed(lua, wait);
    (void)status;
    if (failed) {
        return failed;
    }
    struct sim_world *world = script_state_of(lua)->run->world;
    const struct wire_response *response = script_wait_response(wait);
    uint64_t members = 0;
    for (uint32_t i = 0; i < response->member_count; i++) {
        const struct wire_member *member = &response->members[i];
        sim_machine_number number = sim_member_of(world, member->id);
        if (member->name.size > 0 && !member->is_learner && number != 0) {
            members |= script_member_bit(number);
        }
    }
    if (members != 0) {
        sim_client_endpoints(world, script_client_self(lua, "sync"), members);
    }
    script_push_members(lua, members);
    return 1;
}

int script_client_sync(lua_State *lua)
{
    sim_machine_number client = script_client_self(lua, "sync");
    struct wire_request request = {.kind = WIRE_MEMBER_LIST};
    return call(lua, "cli:sync", client, &request, end_sync);
}

static int end_alarms(lua_State *lua, int status, lua_KContext context)
{
    const struct script_wait *wait = (const struct script_wait *)context;
    int failed = script_client_failed(lua, wait);
    (void)status;
    if (failed) {
        return failed;
    }
    const struct wire_response *response = script_wait_response(wait);
    lua_createtable(lua, (int)response->member_count, 0);
    script_reply_mark(lua, SCRIPT_REPLY_LIST);
    for (uint32_t i = 0; i < response->member_count; i++) {
        const struct base_bytes word = response->members[i].name;
        lua_createtable(lua, 0, 2);
        set_hex(lua, "id", response->members[i].id);
        (void)lua_pushlstring(lua, (const char *)word.data, word.size);
        lua_setfield(lua, -2, "alarm");
        script_reply_mark(lua, SCRIPT_REPLY_PLAIN);
        lua_rawseti(lua, -2, (lua_Integer)i + 1);
    }
    return 1;
}

int script_client_alarms(lua_State *lua)
{
    sim_machine_number client = script_client_self(lua, "alarms");
    const struct wire_request request = {.kind = WIRE_ALARM};
    return call(lua, "cli:alarms", client, &request, end_alarms);
}

int script_client_disarm(lua_State *lua)
{
    sim_machine_number client = script_client_self(lua, "disarm");
    const struct wire_request request = {.kind = WIRE_ALARM, .alarm = WIRE_ALARM_CLEAR};
    return call(lua, "cli:disarm", client, &request, script_client_done);
}

static int end_status(lua_State *lua, int status, lua_KContext context)
{
    const struct script_wait *wait = (const struct script_wait *)context;
    int failed = script_client_failed(lua, wait);
    (void)status;
    if (failed) {
        return failed;
    }
    const struct wire_response *response = script_wait_response(wait);
    lua_createtable(lua, 0, 6);
    set_hex(lua, "cluster_id", response->cluster_id);
    set_hex(lua, "member_id", response->member_id);
    if (response->leader != RAFT_NONE) {
        set_hex(lua, "leader", response->leader);
    }
    script_field_count(lua, "revision", (uint64_t)response->revision);
    script_field_count(lua, "term", response->term);
    script_field_count(lua, "applied", response->applied);
    script_reply_mark(lua, SCRIPT_REPLY_STATUS);
    return 1;
}

int script_client_status(lua_State *lua)
{
    sim_machine_number client = script_client_self(lua, "status");
    sim_machine_number member = script_check_member(lua, 2, "cli:status(m)");
    struct wire_request request = {.kind = WIRE_STATUS};
    return script_wait_call(lua, "cli:status", client, member, &request, end_status);
}

/* --- cli itself --- */

void script_client_open(lua_State *lua)
{
    script_class_open(lua, &script_client_class);
}

static const luaL_Reg client_methods[] = {
#define CLIENT(name, written, text) {#name, script_client_##name},
#include "sim/script/api.def"
    {NULL, NULL}};

static const char *const client_fields[] = {
#define CLIENT_FIELD(name, text) #name,
#include "sim/script/api.def"
};

const struct script_class script_client_class = {
    .name = "client",
    .methods = client_methods,
    .fields = client_fields,
    .field_count = FIELD_COUNT,
    .get = get_client,
    .print = print_client,
};
