/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/api.h"
#include "sim/script/assertions.h"
#include "sim/script/bindings/client.h"
#include "sim/script/lines/log.h"
#include "sim/world/client/lease_reader.h"

#include <stdio.h>

/* A grant or a renewal takes effect between its question and its answer. For a TTL from the
 * question on the lease is sure to live: so long its client believes to hold what hangs on
 * it. For a TTL from the answer it may live: before that, nobody may call it dead. */
struct lease_object {
    struct script_numbered head; /* Its id. */
    sim_machine_number client;
    int64_t ttl_s;
    uint64_t sure_ns;     /* On the client's clock, */
    uint64_t possible_ns; /* as by the object's own calls. */
    bool is_auto;         /* A keeper may know better. */
};

enum lease_field {
#define LEASE_FIELD(name, text) FIELD_##name,
#include "sim/script/api.def"
    FIELD_COUNT
};

/* It was granted or renewed by a call of `asked_ns` that has just been answered. */
static void renewed(struct sim_world *world, struct lease_object *lease, uint64_t asked_ns, int64_t ttl_s)
{
    lease->ttl_s = ttl_s;
    uint64_t ttl_ns = (uint64_t)ttl_s * 1000000000;
    lease->sure_ns = asked_ns + ttl_ns;
    lease->possible_ns = sim_machine_local(world, lease->client) + ttl_ns;
}

void script_push_lease(lua_State *lua, sim_machine_number client, int64_t lease, int64_t ttl_s,
                       uint64_t asked_ns)
{
    struct lease_object *object = script_object_new(lua, &script_lease_class, sizeof *object);
    *object = (struct lease_object){.head = {(uint64_t)lease}, .client = client};
    if (ttl_s > 0) {
        renewed(script_state_of(lua)->run->world, object, asked_ns, ttl_s);
    }
}

int64_t script_check_lease(lua_State *lua, int index, const char *call)
{
    const struct lease_object *object = script_object_at(lua, index, &script_lease_class);
    if (object) {
        return (int64_t)object->head.number;
    }
    if (lua_type(lua, index) != LUA_TNUMBER) {
        script_argument_error(lua, index, call, "a lease or a lease id");
    }
    return script_check_whole(lua, index, call, INT64_MIN, INT64_MAX);
}

static struct lease_object *self(lua_State *lua, const char *method, struct sim_world **world)
{
    struct lease_object *lease = script_object_self(lua, &script_lease_class, method);
    *world = script_run_check(lua, method)->world;
    script_request_used(lua, &(struct wire_request){.kind = WIRE_LEASE_KEEPALIVE,
                                                    .lease = (int64_t)lease->head.number});
    return lease;
}

/* `own_ns`, by the object's own calls, or what its keeper knows: that is more, or that the
 * lease is gone. */
static uint64_t deadline(struct sim_world *world, const struct lease_object *lease, uint64_t own_ns)
{
    if (!lease->is_auto) {
        return own_ns;
    }
    uint64_t kept_ns = sim_client_lease_deadline(world, lease->client, (int64_t)lease->head.number);
    return kept_ns != 0 && kept_ns < own_ns ? own_ns : kept_ns;
}

uint64_t script_lease_deadline(struct sim_world *world, const void *object)
{
    const struct lease_object *lease = object;
    return deadline(world, lease, lease->sure_ns);
}

uint64_t script_lease_ttl_ns(const void *object)
{
    const struct lease_object *lease = object;
    return (uint64_t)lease->ttl_s * 1000000000;
}

static int call_alive(lua_State *lua)
{
    struct sim_world *world = NULL;
    const struct lease_object *lease = self(lua, "alive", &world);
    lua_pushboolean(lua,
                    deadline(world, lease, lease->possible_ns) > sim_machine_local(world, lease->client));
    return 1;
}

static int call_emulated(lua_State *lua)
{
    struct sim_world *world = NULL;
    (void)self(lua, "emulated", &world);
    lua_pushboolean(lua, sim_are_leases_emulated(world));
    return 1;
}

static int end_ttl(lua_State *lua, int status, lua_KContext context)
{
    const struct script_wait *wait = (const struct script_wait *)context;
    int failed = script_client_failed(lua, wait);
    (void)status;
    if (failed) {
        return failed;
    }
    int64_t ttl_s = script_wait_response(wait)->ttl_s;
    if (ttl_s < 0) {
        lua_pushnil(lua);
        return 1;
    }
    lua_pushinteger(lua, ttl_s);
    if (!lua_toboolean(lua, 2)) {
        return 1;
    }
    const struct wire_response *response = script_wait_response(wait);
    lua_createtable(lua, (int)response->key_count, 0);
    for (uint32_t i = 0; i < response->key_count; i++) {
        lua_pushlstring(lua, (const char *)response->keys[i].data, response->keys[i].size);
        lua_rawseti(lua, -2, (lua_Integer)i + 1);
    }
    return 2;
}

static int call_ttl(lua_State *lua)
{
    struct sim_world *world = NULL;
    const struct lease_object *lease = self(lua, "ttl", &world);
    static const struct script_key options[] = {{"keys", SCRIPT_BOOL, 0, 0, 0, NULL}};
    const struct script_path path = {.call = "lease:ttl"};
    bool with_keys = false;
    script_read_table(lua, 2, &path, options, 1, &with_keys);
    const struct wire_request request = {.kind = WIRE_LEASE_TIME_TO_LIVE,
                                         .lease = (int64_t)lease->head.number,
                                         .keys = with_keys};
    lua_settop(lua, 1);
    lua_pushboolean(lua, with_keys);
    return script_wait_call(lua, "lease:ttl", lease->client, 0, &request, end_ttl);
}

static void keep(struct sim_world *world, const struct lease_object *lease)
{
    int64_t ttl_s = lease->ttl_s > 0 ? lease->ttl_s : 1; /* The first renewal tells. */
    sim_client_lease_keep(world, lease->client, (int64_t)lease->head.number, ttl_s, lease->sure_ns);
}

static int end_keepalive(lua_State *lua, int status, lua_KContext context)
{
    const struct script_wait *wait = (const struct script_wait *)context;
    int failed = script_client_failed(lua, wait);
    const struct wire_response *response = script_wait_response(wait);
    int64_t ttl_s = response->ttl_s;
    struct lease_object *lease = script_object_at(lua, 1, &script_lease_class);
    struct sim_world *world = script_state_of(lua)->run->world;
    (void)status;
    if (response->status == BASE_LEASE_NOT_FOUND || (!failed && ttl_s <= 0)) {
        lease->sure_ns = 0;
        lease->possible_ns = 0;
    }
    if (failed) {
        return failed;
    }
    if (ttl_s <= 0) {
        return script_push_failure(lua, base_status_text(BASE_LEASE_NOT_FOUND), false);
    }
    renewed(world, lease, (uint64_t)lua_tointeger(lua, 2), ttl_s);
    if (lease->is_auto && deadline(world, lease, 0) == 0) {
        keep(world, lease); /* Its keeper had given it up too soon. */
    }
    lua_pushinteger(lua, ttl_s);
    return 1;
}

static int call_keepalive(lua_State *lua)
{
    struct sim_world *world = NULL;
    const struct lease_object *lease = self(lua, "keepalive", &world);
    const struct wire_request request = {.kind = WIRE_LEASE_KEEPALIVE, .lease = (int64_t)lease->head.number};
    lua_settop(lua, 1);
    lua_pushinteger(lua, (lua_Integer)sim_machine_local(world, lease->client));
    return script_wait_call(lua, "lease:keepalive", lease->client, 0, &request, end_keepalive);
}

static int call_auto(lua_State *lua)
{
    struct sim_world *world = NULL;
    struct lease_object *lease = self(lua, "auto", &world);
    bool is_on = lua_isnoneornil(lua, 2) || lua_toboolean(lua, 2);
    int64_t id = (int64_t)lease->head.number;
    if (is_on && !lease->is_auto) {
        keep(world, lease);
    } else if (!is_on && lease->is_auto) {
        lease->sure_ns = deadline(world, lease, lease->sure_ns);
        lease->possible_ns = deadline(world, lease, lease->possible_ns);
        sim_client_lease_forget(world, lease->client, id);
        script_line_log_stop_renewing(script_state_of(lua)->run->lines, id);
    }
    lease->is_auto = is_on;
    script_line_log_act(script_state_of(lua)->run->lines);
    return 0;
}

static int call_revoke(lua_State *lua)
{
    struct sim_world *world = NULL;
    struct lease_object *lease = self(lua, "revoke", &world);
    const struct wire_request request = {.kind = WIRE_LEASE_REVOKE, .lease = (int64_t)lease->head.number};
    if (lease->is_auto) {
        sim_client_lease_forget(world, lease->client, (int64_t)lease->head.number);
        lease->is_auto = false;
    }
    lease->sure_ns = 0;
    lease->possible_ns = 0;
    return script_wait_call(lua, "lease:revoke", lease->client, 0, &request, script_client_done);
}

static void get_lease(lua_State *lua, const void *object, size_t field)
{
    const struct lease_object *lease = object;
    (void)field;
    lua_pushinteger(lua, (lua_Integer)lease->head.number);
}

static void print_lease(const void *object, char out[64])
{
    const struct lease_object *lease = object;
    (void)snprintf(out, 64, "lease %llx", (unsigned long long)lease->head.number);
}

void script_lease_open(lua_State *lua)
{
    script_class_open(lua, &script_lease_class);
}

static const luaL_Reg lease_methods[] = {
#define LEASE(name, written, text) {#name, call_##name},
#include "sim/script/api.def"
    {NULL, NULL}};

static const char *const lease_fields[] = {
#define LEASE_FIELD(name, text) #name,
#include "sim/script/api.def"
};

const struct script_class script_lease_class = {
    .name = "lease",
    .methods = lease_methods,
    .fields = lease_fields,
    .field_count = FIELD_COUNT,
    .get = get_lease,
    .print = print_lease,
};
