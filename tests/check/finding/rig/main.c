/* finding_rig SCRIPT ARGUMENT…: runs a Lua script that gives observations to the checkers, through the module `check`.
 *
 * Each observation takes a nanosecond, unless the script has stopped the clock. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/raft/conf_change.h"
#include "core/wire/auth.h"
#include "sim/check/client/final_reads.h"
#include "sim/check/client/initial_store.h"
#include "sim/check/client/other_clients.h"
#include "sim/check/client/register_backups.h"
#include "sim/check/deferred.h"
#include "sim/check/ledger.h"
#include "sim/check/models/models.h"
#include "sim/check/raft/observed/rules.h"
#include "sim/check/raft/preconditions.h"
#include "sim/check/table.h"
#include "tests/check/finding/rig/shown.h"
#include "tests/check/finding/rig/values.h"

#include <lualib.h>
#include <string.h>

#define U64(index) rig_number(lua, index, "")
#define U32(index) ((uint32_t)U64(index))
#define I64(index) ((int64_t)U64(index))
#define FLAG(index) lua_toboolean(lua, index)
#define ENUM(index, prefix) ((uint32_t)rig_number(lua, index, #prefix))
#define BYTES(index) rig_bytes(lua, index)
#define TEXT(index) luaL_checkstring(lua, index)
#define STRUCT(index, type) ((struct type *)required(lua, index, #type))
#define OPTIONAL(index, type) rig_struct(lua, index, #type)

static struct check *check;
static struct check_txns *txns; /* NULL unless the case is a history of transactions. */
static uint64_t now_ns;
static uint64_t step_ns;

static void *required(lua_State *lua, int index, const char *type)
{
    luaL_checktype(lua, index, LUA_TTABLE);
    return rig_struct(lua, index, type);
}

static int push_number(lua_State *lua, uint64_t number)
{
    lua_pushinteger(lua, (lua_Integer)number);
    return 1;
}

/* --- observations --- */

static bool decode_observed_change(const struct raft_entry *entry, struct check_proposed_change *out)
{
    if (entry->size != sizeof *out) {
        return false;
    }
    memcpy(out, entry->data, sizeof *out);
    return true;
}

static struct check_rules *rules(void)
{
    return check_rules_at(check, now_ns, decode_observed_change);
}

#define CALL(name, ...)                                                                                      \
    static int call_##name(lua_State *lua)                                                                   \
    {                                                                                                        \
        (void)lua;                                                                                           \
        now_ns += step_ns;                                                                                   \
        check_##name(__VA_ARGS__);                                                                           \
        return 0;                                                                                            \
    }
#include "tests/check/finding/rig/calls.def"
#undef CALL

static int service_called(lua_State *lua)
{
    return push_number(lua, check_service_called(check, ++now_ns, STRUCT(1, check_service_call)));
}

static int observed_client(lua_State *lua)
{
    return push_number(lua, check_observed_client(check, TEXT(1)));
}

static void list_final_read(void *lua, uint32_t client, uint32_t member, const struct wire_request *request)
{
    (void)client;
    (void)lua_pushfstring(lua, "m%d %s", (int)member, wire_request_text(request->kind));
    lua_rawseti(lua, -2, luaL_len(lua, -2) + 1);
}

/* final_round(reader, continues) returns a list of the requests that the checkers want, such as "m1 Kv". */
static int final_round(lua_State *lua)
{
    bool continues = FLAG(2);
    struct check_final_reader *reader = STRUCT(1, check_final_reader);
    reader->context = lua;
    reader->send = list_final_read;

    lua_newtable(lua);
    if (continues) {
        check_final_continue(check, ++now_ns, reader);
    } else {
        (void)check_final_round(check, ++now_ns, reader, true);
    }
    return 1;
}

/* --- encodings --- */

static int encode_observed_change(lua_State *lua)
{
    lua_pushlstring(lua, (const char *)STRUCT(1, check_proposed_change),
                    sizeof(struct check_proposed_change));
    return 1;
}

/* Returns the data of an entry of the built-in core that carries this proposal. */
static int encode_change(lua_State *lua)
{
    struct base_buffer context;
    struct base_buffer data;
    base_buffer_init(&context, &sim_memory);
    base_buffer_init(&data, &sim_memory);

    wire_proposal_encode(STRUCT(1, wire_proposal), &context);
    raft_conf_change_encode(&(struct raft_conf_change){.context = {context.data, context.size}}, &data);
    lua_pushlstring(lua, (const char *)data.data, data.size);

    base_buffer_release(&context);
    base_buffer_release(&data);
    return 1;
}

/* Returns the function and the arguments of the operation. */
static int encode_auth(lua_State *lua)
{
    struct base_buffer storage;
    base_buffer_init(&storage, &sim_memory);

    struct wire_operation operation = wire_auth_request(STRUCT(1, wire_auth_change), &storage).operation;
    lua_pushlstring(lua, (const char *)operation.function.data, operation.function.size);
    lua_pushlstring(lua, (const char *)operation.arguments.data, operation.arguments.size);

    base_buffer_release(&storage);
    return 2;
}

/* --- transactions --- */

static int txns_new(lua_State *lua)
{
    check_txns_free(txns);
    txns = check_txns_new(ENUM(1, CHECK_TXN_));
    return 0;
}

static int txns_invoke(lua_State *lua)
{
    return push_number(lua, check_txns_invoke(txns, STRUCT(1, check_txn_start),
                                              rig_list(lua, 2, "check_step"), (uint32_t)lua_rawlen(lua, 2)));
}

static int txns_complete(lua_State *lua)
{
    const struct check_step *steps = FLAG(3) ? rig_list(lua, 3, "check_step") : NULL;
    check_txns_complete(txns, U32(1), ENUM(2, CHECK_TXN_), ++now_ns, steps, (uint32_t)lua_rawlen(lua, 3));
    return 0;
}

/* txns_check(options, level, rank) returns a violation as `conclude` does. The most severe one has rank 0. */
static int txns_check(lua_State *lua)
{
    struct check_txn_options *options = STRUCT(1, check_txn_options);
    options->level = FLAG(2) ? check_level_find(TEXT(2)) : NULL;
    struct check_anomalies found = check_txns_check(txns, options);
    uint32_t rank = U32(3) < found.count ? U32(3) : 0;

    lua_settop(lua, 0);
    if (found.verdict == CHECK_TXN_VIOLATED) {
        lua_pushstring(lua, "model");
        lua_pushstring(lua, found.all[rank].message);
        lua_pushstring(lua, check_anomaly_name(found.all[rank].kind));
    } else if (found.verdict != CHECK_TXN_HELD) {
        lua_pushstring(lua, "not judged");
        lua_pushstring(lua, found.why);
    }

    check_anomalies_release(&found);
    return lua_gettop(lua);
}

/* --- the run --- */

static int reset(lua_State *lua)
{
    rig_values_release(lua);
    check_reset(check, STRUCT(1, check_options));
    now_ns = UINT64_C(1000000000);
    step_ns = 1;
    return 0;
}

/* wait(nanoseconds) returns the new time. */
static int wait_for(lua_State *lua)
{
    now_ns += U64(1);
    return push_number(lua, now_ns);
}

static int stop_clock(lua_State *lua)
{
    (void)lua;
    step_ns = 0;
    return 0;
}

/* Ends the run. Returns a finding's checker, sentence and rule; or "not judged" and the reason; or nothing. */
static int conclude(lua_State *lua)
{
    check_end(check, ++now_ns);
    check_last_pass(check);
    check_deferred_conclude(check);

    const struct check_violation *violation = check_first(check);
    lua_settop(lua, 0);
    if (violation) {
        lua_pushstring(lua, check_info(violation->judge)->name);
        lua_pushstring(lua, violation->sentence);
        lua_pushstring(lua, check_finding_of(check, violation)->rule);
    } else if (check_inconclusive(check)) {
        lua_pushstring(lua, "not judged");
        lua_pushstring(lua, check_inconclusive(check));
    }
    return lua_gettop(lua);
}

static int open_check(lua_State *lua)
{
    static const luaL_Reg functions[] = {
#define CALL(name, ...) {#name, call_##name},
#include "tests/check/finding/rig/calls.def"
        {"service_called", service_called},
        {"observed_client", observed_client},
        {"final_round", final_round},
        {"encode_observed_change", encode_observed_change},
        {"encode_change", encode_change},
        {"encode_auth", encode_auth},
        {"txns_new", txns_new},
        {"txns_invoke", txns_invoke},
        {"txns_complete", txns_complete},
        {"txns_check", txns_check},
        {"reset", reset},
        {"wait", wait_for},
        {"stop_clock", stop_clock},
        {"conclude", conclude},
        {NULL, NULL},
    };
    luaL_newlib(lua, functions);
    rig_add_shown(lua, check, &now_ns);
    return 1;
}

int main(int argc, char **argv)
{
    if (argc < 2) {
        (void)fputs("usage: finding_rig SCRIPT ARGUMENT...\n", stderr);
        return 2;
    }

    lua_State *lua = luaL_newstate();
    luaL_openlibs(lua);
    check = check_new();
    luaL_requiref(lua, "check", open_check, false);
    luaL_checkstack(lua, argc, "arguments");

    int status = luaL_loadfile(lua, argv[1]);
    if (status == LUA_OK) {
        for (int i = 1; i < argc; i++) {
            lua_pushstring(lua, argv[i]);
        }
        status = lua_pcall(lua, argc - 1, 0, 0);
    }
    if (status != LUA_OK) {
        (void)fprintf(stderr, "%s\n", lua_tostring(lua, -1));
    }

    check_txns_free(txns);
    check_free(check);
    lua_close(lua);
    return status != LUA_OK;
}
