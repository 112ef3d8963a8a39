/* Maps the built-in client's requests to a driver's operations, and results back. Replies carry no
 * revision, so the checkers treat each key as a register. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/swap.h"
#include "sim/script/fields.h"
#include "sim/servers/drivers/lua_driver.h"
#include "sim/world/client/lease_reader.h"

static void set_bytes(lua_State *lua, const char *name, struct base_bytes bytes)
{
    driver_push_bytes(lua, bytes);
    lua_setfield(lua, -2, name);
}

/* Sets the operands. Returns the operation's name, or a description of what no driver can do. */
static const char *describe_op(lua_State *lua, const struct kv_op *op)
{
    static const char *const names[] = {[KV_RANGE] = "get", [KV_PUT] = "put", [KV_DELETE_RANGE] = "delete"};
    if (op->kind == KV_TXN) {
        if (!check_op_is_swap(op)) {
            return "locks or transactions other than a compare-and-swap of one key";
        }
        if (op->txn->compares->target == KV_COMPARE_VALUE) {
            set_bytes(lua, "expected", op->txn->compares->value);
        }
        (void)describe_op(lua, op->txn->success);
        return "cas";
    }
    set_bytes(lua, "key", op->key);
    set_bytes(lua, "value", op->value);
    script_field_integer(lua, "lease", op->lease);
    if (op->range_end.size > 0) {
        return "key ranges";
    }
    bool has_options = op->revision > 0 || (op->flags & ~(uint32_t)KV_SERIALIZABLE) != 0;
    return has_options ? "etcd's request options" : names[op->kind];
}

void driver_push_request(lua_State *lua, const struct wire_request *request)
{
    static const char *const names[WIRE_REQUEST_KIND_COUNT] = {
        [WIRE_LEASE_GRANT] = "grant", [WIRE_LEASE_KEEPALIVE] = "renew",  [WIRE_LEASE_REVOKE] = "revoke",
        [WIRE_STATUS] = "status",     [WIRE_LEASE_TIME_TO_LIVE] = "ttl", [WIRE_WATCH_CREATE] = "watches"};
    lua_newtable(lua);
    script_field_integer(lua, "id", (int64_t)request->id);
    script_field_integer(lua, "lease", request->lease);
    script_field_integer(lua, "ttl", request->ttl_s);
    if (request->kind == WIRE_OPERATION) {
        set_bytes(lua, "name", request->operation.function);
        set_bytes(lua, "arguments", request->operation.arguments);
        return;
    }
    const char *name = request->kind == WIRE_KV ? describe_op(lua, &request->op) : names[request->kind];
    set_bytes(lua, "name", base_bytes_of(name ? name : wire_request_text(request->kind)));
}

/* Leaves the field on the stack. */
static int field(lua_State *lua, const char *name)
{
    (void)lua_getfield(lua, 1, name);
    return lua_gettop(lua);
}

/* native.reply(request, status, result). The request has the granted lease and TTL. For a general operation,
 * it has the member that performed it, and the result is JSON or the reason of a failure. */
int driver_reply(lua_State *lua)
{
    static const struct kv_result written = {.kind = KV_PUT};
    const struct driver_run *run = driver_context(lua);
    const struct server_session *session = &run->current->session;
    struct wire_message message = {.kind = WIRE_RESPONSE, .response = {0}};
    struct wire_response *response = &message.response;
    struct kv_record record = {0};
    lua_settop(lua, 3);
    const char *name = luaL_checkstring(lua, field(lua, "name"));
    while (strcmp(base_status_text(response->status), luaL_checkstring(lua, 2)) != 0) {
        response->status++;
    }
    if (response->status == BASE_NO_LEADER && run->asks_once[run->current->node->machine->number]) {
        response->status = BASE_NOT_LEADER;
    }
    response->id = (uint64_t)lua_tointeger(lua, field(lua, "id"));
    response->cluster_id = (uint64_t)lua_tointeger(lua, field(lua, "cluster"));
    response->member_id = run->current->member;
    response->lease = lua_tointeger(lua, field(lua, "lease"));
    response->ttl_s = response->granted_s = lua_tointeger(lua, field(lua, "ttl"));
    const struct server_node *member = server_node_of(run->world->machines[response->member_id]);
    response->term = member->status.raft.hard_state.term;
    response->leader = member->status.raft.leader;
    bool is_offline = lua_toboolean(lua, field(lua, "is_offline"));
    if (is_offline && (strcmp(name, "get") == 0 || strcmp(name, "put") == 0)) {
        check_limit(run->world->check, CHECK_LIMIT_EVIDENCE,
                    CHECK_BIT(HISTORY) | CHECK_BIT(DURABILITY) | CHECK_BIT(STORE) | CHECK_BIT(EXPECT),
                    SERVER_OFFLINE_OPERATION);
    }
    if (is_offline && strcmp(name, "grant") == 0) {
        sim_note_emulated_lease(run->world);
    }

    /* After a redirect, another member than the session's has answered. */
    lua_Integer performer = lua_tointeger(lua, field(lua, "member"));
    if (performer > 0) {
        response->member_id = (raft_id)performer;
    }
    bool has_result = response->status == BASE_OK && lua_toboolean(lua, 3);
    if (lua_toboolean(lua, field(lua, "arguments"))) {
        response->data = driver_bytes(lua, 3);
        response->member_id = (raft_id)performer;
    } else if (strcmp(name, "get") == 0 && has_result) {
        record.key = driver_bytes(lua, field(lua, "key"));
        record.value = driver_bytes(lua, 3);
        response->result = (struct kv_result){.count = 1, .record_count = 1, .records = &record};
    } else if (strcmp(name, "cas") == 0) {
        response->result = (struct kv_result){.kind = KV_TXN,
                                              .succeeded = has_result,
                                              .result_count = has_result,
                                              .results = &written};
    } else if (strcmp(name, "put") == 0) {
        response->result = written;
    } else if (strcmp(name, "delete") == 0) {
        response->result.kind = KV_DELETE_RANGE;
    }
    session->deliver(session->context, &message);
    run->world->recorder.reply.member =
        performer > 0 ? (uint32_t)performer : run->world->recorder.reply.member;
    return 0;
}
