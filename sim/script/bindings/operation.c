/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/bindings/operation.h"

#include "sim/base/text.h"
#include "sim/check/models/levels.h"
#include "sim/script/bindings/client.h"
#include "sim/script/bindings/cluster.h"
#include "sim/script/needs.h"
#include "sim/script/strict/replies.h"
#include "sim/world/ending/evidence/used.h"

#include <stdio.h>

static void need(lua_State *lua, const char *name)
{
    for (int i = 0; script_offers[i]; i++) {
        if (strcmp(script_offers[i], name) == 0) {
            script_need(lua, (enum sim_capability)i);
        }
    }
}

/* native.begin(client, method, capability) */
static int begin(lua_State *lua)
{
    (void)script_client_self(lua, lua_tostring(lua, 2));
    need(lua, lua_tostring(lua, 3));
    return 0;
}

/* native.begin_cluster(cluster, method, capability) */
static int begin_cluster(lua_State *lua)
{
    (void)script_cluster_self(lua, lua_tostring(lua, 2));
    need(lua, lua_tostring(lua, 3));
    return 0;
}

static int end_invoke(lua_State *lua, int status, lua_KContext context)
{
    const struct script_wait *wait = (const struct script_wait *)context;
    struct base_bytes data = script_wait_response(wait)->data;
    int failed = script_client_failed(lua, wait);
    (void)status;
    if (data.size > 0) {
        (void)lua_pushlstring(lua, (const char *)data.data, data.size);
    } else {
        (void)lua_pushstring(lua, failed ? NULL : "null");
    }
    if (failed) {
        lua_setfield(lua, -2, "reason");
    }
    return failed ? failed : 1;
}

/* native.invoke(client, method, function, arguments) returns the result, or false and an error. */
static int invoke(lua_State *lua)
{
    static const char *const calls[] = {"cli:transact", "cli:append",  "cli:read_log", "cli:add",
                                        "cli:read_set", "cli:enqueue", "cli:dequeue",  "cli:invoke"};
    const char *method = lua_tostring(lua, 2);
    size_t slot = 0; /* A wait keeps its name for longer than Lua would. */
    while (slot + 1 < sizeof calls / sizeof calls[0] && strcmp(calls[slot] + strlen("cli:"), method) != 0) {
        slot++;
    }
    const struct wire_request request = {.kind = WIRE_OPERATION,
                                         .operation = {script_check_bytes(lua, 3, calls[slot]),
                                                       script_check_bytes(lua, 4, calls[slot])}};
    return script_wait_call(lua, calls[slot], script_client_self(lua, method), 0, &request, end_invoke);
}

static int rules(lua_State *lua)
{
    const char *text = script_target(lua)->rules;
    (void)lua_pushstring(lua, text ? text : "{}");
    return 1;
}

int script_check_level(lua_State *lua)
{
    const char *call = lua_tostring(lua, 1);
    const struct check_level *level =
        lua_type(lua, 2) == LUA_TSTRING ? check_level_find(lua_tostring(lua, 2)) : NULL;
    char names[640] = "a consistency model:";
    for (uint32_t i = 0; !level && check_level_at(i); i++) {
        sim_text_append(names, sizeof names, "%s %s", i > 0 ? "," : "", check_level_at(i)->name);
    }
    if (!level) {
        script_argument_error(lua, 2, call, names);
    }
    (void)lua_pushstring(lua, level->name);
    return 1;
}

/* Only checks the options at 1. Leaves them there, as a table. */
static void check_options(lua_State *lua, const char *call, const struct script_key *keys, size_t count)
{
    union {
        uint64_t number;
        const char *text;
    } ignored;
    lua_settop(lua, 1);
    script_read_table(lua, 1, &(struct script_path){.call = call}, keys, count, &ignored);
    if (lua_isnil(lua, 1)) {
        lua_newtable(lua);
        lua_replace(lua, 1);
    }
}

static int check_transact(lua_State *lua)
{
    static const struct script_key keys[] = {{"isolation", SCRIPT_TEXT, 0, 0, 0, NULL},
                                             {"consistency", SCRIPT_TEXT, 0, 0, 0, NULL}};
    check_options(lua, "cli:transact", keys, sizeof keys / sizeof keys[0]);
    return 1;
}

/* native.check_workload(options) returns them, and the members that its clients use. */
static int check_workload(lua_State *lua)
{
    static const struct script_key keys[] = {
        {"clients", SCRIPT_U32, 0, 1, 256, NULL},    {"endpoints", SCRIPT_ANY, 0, 0, 0, NULL},
        {"during", SCRIPT_NS, 0, 1, 0, NULL},        {"count", SCRIPT_U32, 0, 1, 100000000, NULL},
        {"think", SCRIPT_NS, 0, 0, 0, NULL},         {"timeout", SCRIPT_NS, 0, 1, 0, NULL},
        {"keys", SCRIPT_U32, 0, 1, 100000, NULL},    {"reads", SCRIPT_PPM, 0, 0, 0, NULL},
        {"length", SCRIPT_U32, 0, 1, 64, NULL},      {"writes", SCRIPT_U32, 0, 1, 100000, NULL},
        {"pause", SCRIPT_NS, 0, 0, 0, NULL},         {"isolation", SCRIPT_TEXT, 0, 0, 0, NULL},
        {"consistency", SCRIPT_TEXT, 0, 0, 0, NULL}, {"burst", SCRIPT_U32, 0, 1, 100000000, NULL},
        {"period", SCRIPT_NS, 0, 1, 0, NULL},
    };
    sim_used_generating(script_run_check(lua, "c:workload")->world);
    check_options(lua, "c:workload", keys, sizeof keys / sizeof keys[0]);
    struct sim_world *world = script_state_of(lua)->run->world;
    uint64_t members = lua_getfield(lua, 1, "endpoints") != LUA_TNIL
                           ? script_check_members(lua, 2, "c:workload{endpoints=}")
                           : sim_members_open(world) & sim_members_serving(world);
    if (members == 0) {
        script_error(lua, "c:workload: found no endpoints");
    }
    lua_settop(lua, 1);
    script_push_members(lua, members);
    return 2;
}

/* native.wrong(call, value, expected) */
static int wrong(lua_State *lua)
{
    script_argument_error(lua, 2, lua_tostring(lua, 1), lua_tostring(lua, 3));
}

void script_operation_push_natives(lua_State *lua)
{
    static const luaL_Reg natives[] = {{"begin", begin},
                                       {"begin_cluster", begin_cluster},
                                       {"invoke", invoke},
                                       {"rules", rules},
                                       {"level", script_check_level},
                                       {"check_transact", check_transact},
                                       {"check_workload", check_workload},
                                       {"wrong", wrong},
                                       {"reply", script_call_reply},
                                       {NULL, NULL}};
    luaL_newlib(lua, natives);
}
