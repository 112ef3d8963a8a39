/* c:http: one HTTP request over the simulated network. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/compare.h"
#include "sim/script/assertions.h"
#include "sim/script/bindings/application.h"
#include "sim/script/catalogue/reliance.h"
#include "sim/script/fields.h"
#include "sim/script/json.h"
#include "sim/script/lines/log.h"
#include "sim/script/needs.h"
#include "sim/script/strict/replies.h"
#include "sim/world/activity/activity.h"
#include "sim/world/trace/call_text.h"

#include <stdlib.h>

enum { OPTIONS = 4, HEADERS_MAX = 64, HTTP_SERVER_ERROR = 500 };
enum { PART_ERROR, PART_HEADERS, PART_BODY, PART_COUNT };

static const char call[] = "c:http(method, url, {body=, json=, headers=, timeout=, on=})";

static void on_response(void *context, const struct sim_http_response *response)
{
    struct script_wait *wait = context;
    const struct base_bytes parts[PART_COUNT] = {base_bytes_of(response->error ? response->error : ""),
                                                 response->headers, response->body};
    wait->number = (uint64_t)response->status;
    wait->is_unknown = response->was_sent;
    bool is_ok = !response->error && response->status < HTTP_SERVER_ERROR;
    sim_activity_request(script_state_of(wait->task->thread)->run->world,
                         (struct sim_request_sample){.sent_ns = wait->sent_ns,
                                                     .is_write = wait->is_write,
                                                     .outcome = sim_request_outcome_of(
                                                         is_ok, response->error && response->was_sent)});
    script_wait_answer(wait, parts, PART_COUNT);
}

/* Repeated headers are joined with commas. */
static void push_headers(lua_State *lua, struct base_bytes text)
{
    lua_newtable(lua);
    int table = lua_gettop(lua);
    for (size_t at = 0; at < text.size;) {
        const char *name = (const char *)text.data + at;
        const char *end = memchr(name, '\n', text.size - at);
        const char *value = (const char *)memchr(name, ':', (size_t)(end - name)) + strlen(": ");
        (void)lua_pushlstring(lua, name, (size_t)(value - name) - strlen(": "));
        lua_pushvalue(lua, -1);
        if (lua_rawget(lua, table) == LUA_TNIL) {
            lua_pop(lua, 1);
        } else {
            lua_pushliteral(lua, ", ");
        }
        (void)lua_pushlstring(lua, value, (size_t)(end - value));
        lua_concat(lua, lua_gettop(lua) - table - 1);
        lua_rawset(lua, table);
        at += (size_t)(end - name) + 1;
    }
}

/* The method and the URL are still on the stack. An error gets its row as that of any other call does. */
static void log_response(lua_State *lua, const struct script_wait *wait)
{
    struct script_line_log *log = script_state_of(lua)->run->lines;
    const struct base_bytes *parts = script_wait_response(wait)->keys;
    if (!log || parts[PART_ERROR].size > 0) {
        return;
    }

    char body[SIM_CALL_TEXT];
    sim_quoted_text(parts[PART_BODY], body);
    script_line_log_reply(log, 0, wait->number >= 400, "%.10s %.100s ← %u, %s", lua_tostring(lua, 2),
                          lua_tostring(lua, 3), (unsigned)wait->number, body);
}

static int push_response(lua_State *lua, int status, lua_KContext context)
{
    const struct script_wait *wait = (const struct script_wait *)context;
    const struct base_bytes *parts = script_wait_response(wait)->keys;
    (void)status;
    log_response(lua, wait);
    if (parts[PART_ERROR].size > 0) {
        const char *code = lua_pushlstring(lua, (const char *)parts[PART_ERROR].data, parts[PART_ERROR].size);
        return script_push_failure(lua, code, wait->is_unknown);
    }
    lua_createtable(lua, 0, 4);
    script_reply_mark(lua, SCRIPT_REPLY_HTTP);
    script_field_integer(lua, "status", (lua_Integer)wait->number);
    push_headers(lua, parts[PART_HEADERS]);
    lua_setfield(lua, -2, "headers");
    (void)lua_pushlstring(lua, (const char *)parts[PART_BODY].data, parts[PART_BODY].size);
    lua_setfield(lua, -2, "body");
    lua_pushcfunction(lua, script_json_decode);
    (void)lua_getfield(lua, -2, "body");
    if (lua_pcall(lua, 1, 1, 0) == LUA_OK) {
        lua_setfield(lua, -2, "json");
    } else {
        lua_pop(lua, 1);
    }
    return 1;
}

/* The result stays on the stack. It is sorted, because the order of a Lua table must not reach the run. */
static struct base_bytes read_headers(lua_State *lua, bool is_json)
{
    const char *lines[HEADERS_MAX + 1];
    size_t count = 0;
    int table = lua_gettop(lua) + 1;
    luaL_checkstack(lua, HEADERS_MAX + LUA_MINSTACK, call);
    bool has_headers = lua_getfield(lua, OPTIONS, "headers") != LUA_TNIL;
    for (lua_pushnil(lua); has_headers && lua_next(lua, table) != 0; lua_pop(lua, 1)) {
        bool is_text = lua_type(lua, -2) == LUA_TSTRING && lua_isstring(lua, -1);
        if (!is_text || count == HEADERS_MAX || strpbrk(lua_tostring(lua, -2), ": \r\n") ||
            strpbrk(lua_tostring(lua, -1), "\r\n")) {
            script_error(lua, "c:http: headers: expected { Name = \"value\" } with at most %d single lines",
                         HEADERS_MAX);
        }
        const char *name = lua_tostring(lua, -2);
        is_json &= strcmp(name, "Content-Type") != 0 && strcmp(name, "content-type") != 0;
        lines[count++] = lua_pushfstring(lua, "%s: %s\r\n", name, lua_tostring(lua, -1));
        lua_insert(lua, -3);
    }
    if (is_json) {
        lines[count++] = "Content-Type: application/json\r\n";
    }
    qsort(lines, count, sizeof *lines, sim_compare_texts);
    luaL_Buffer text;
    luaL_buffinit(lua, &text);
    for (size_t i = 0; i < count; i++) {
        luaL_addstring(&text, lines[i]);
    }
    luaL_pushresult(&text);
    return script_check_bytes(lua, lua_gettop(lua), call);
}

int script_cluster_http(lua_State *lua)
{
    static const struct script_key keys[] = {
        {"body", SCRIPT_ANY, 0, 0, 0, NULL},
        {"json", SCRIPT_ANY, 0, 0, 0, NULL},
        {"headers", SCRIPT_TABLE, 0, 0, 0, NULL},
        {"timeout", SCRIPT_NS, offsetof(struct sim_http_request, timeout_ns), 1, 0, NULL},
        {"on", SCRIPT_ANY, 0, 0, 0, NULL},
    };
    const struct script_path path = {.call = "c:http"};
    struct script_run *run = script_cluster_self(lua, "http");
    struct sim_http_request request = {.timeout_ns = UINT64_C(5000000000), .done = on_response};
    script_need(lua, SIM_CAN_PROCESSES);
    request.method = script_check_text(lua, 2, call);
    if (request.method[0] == '\0' || request.method[strspn(request.method, "ABCDEFGHIJKLMNOPQRSTUVWXYZ")]) {
        script_argument_error(lua, 2, call, "a method such as \"GET\"");
    }
    request.url = script_check_text(lua, 3, call);
    lua_settop(lua, OPTIONS);
    script_read_table(lua, OPTIONS, &path, keys, sizeof keys / sizeof keys[0], &request);
    if (lua_istable(lua, OPTIONS)) {
        if (lua_getfield(lua, OPTIONS, "on") != LUA_TNIL) {
            request.machine = script_check_machine(lua, -1, "c:http: on");
        }
        lua_pushcfunction(lua, script_json_encode);
        bool is_json = lua_getfield(lua, OPTIONS, "json") != LUA_TNIL;
        if (is_json) {
            lua_call(lua, 1, 1);
        }
        if (is_json || lua_getfield(lua, OPTIONS, "body") != LUA_TNIL) {
            request.body = script_check_bytes(lua, lua_gettop(lua), "c:http: body");
        }
        request.headers = read_headers(lua, is_json);
    }
    struct script_wait *wait = script_wait_begin(lua, path.call);
    script_results_used(lua);
    request.context = wait;
    wait->sent_ns = sim_world_now(run->world);
    wait->is_write = strcmp(request.method, "GET") != 0 && strcmp(request.method, "HEAD") != 0;
    script_check_done(lua, path.call, script_target(lua)->apps->request(run->world, &request));
    if (request.server != 0) {
        script_reliance_use_program(lua, request.server);
    }
    return script_wait(lua, wait, UINT64_MAX, push_response);
}
