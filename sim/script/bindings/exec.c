/* c:exec: runs one of a server's own programs as a simulated process. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/assertions.h"
#include "sim/script/bindings/cluster.h"
#include "sim/script/catalogue/reliance.h"
#include "sim/script/fields.h"
#include "sim/script/lines/log.h"
#include "sim/script/needs.h"
#include "sim/script/strict/replies.h"
#include "sim/world/trace/call_text.h"

enum { ARGUMENTS_MAX = 256 };

static const char call[] = "c:exec({program, …}, {on=, input=, within=})";

/* A wait owns one flattened message, so the result travels as a response. */
void script_wait_answer(struct script_wait *wait, const struct base_bytes *texts, uint32_t count)
{
    const struct wire_message result = {.kind = WIRE_RESPONSE,
                                        .response = {.keys = texts, .key_count = count}};
    wait->answer_bytes = wire_flat_size(&result);
    wait->answer = wire_flatten(&result, base_alloc(&sim_memory, wait->answer_bytes));
    script_wait_wake(script_state_of(wait->task->thread)->run, wait);
}

static void on_exit_status(void *context, int status, struct base_bytes output, struct base_bytes errors)
{
    struct script_wait *wait = context;
    wait->number = (uint64_t)status;
    script_wait_answer(wait, (const struct base_bytes[]){output, errors}, 2);
}

static void log_result(lua_State *lua, const struct script_wait *wait)
{
    const struct base_bytes *outputs = script_wait_response(wait)->keys;
    bool has_failed = wait->number != 0;
    bool shows_errors = outputs[1].size > 0 && (has_failed || outputs[0].size == 0);

    char output[SIM_CALL_TEXT];
    sim_quoted_text(outputs[shows_errors], output);
    script_line_log_reply(script_state_of(lua)->run->lines, 0, has_failed, "c:exec ← status %d, %s",
                          (int)wait->number, output);
}

static int push_result(lua_State *lua, int status, lua_KContext context)
{
    static const char *const names[] = {"stdout", "stderr"};
    const struct script_wait *wait = (const struct script_wait *)context;
    (void)status;
    script_reliance_use_tool(lua, wait->machine, wait->sent_ns);
    log_result(lua, wait);
    if (wait->number != 0) {
        script_failure_returned(lua);
    }
    lua_createtable(lua, 0, 3);
    script_reply_mark(lua, SCRIPT_REPLY_EXEC);
    script_field_integer(lua, "status", (lua_Integer)wait->number);
    for (int i = 0; i < 2; i++) {
        struct base_bytes text = script_wait_response(wait)->keys[i];
        (void)lua_pushlstring(lua, (const char *)text.data, text.size);
        lua_setfield(lua, -2, names[i]);
    }
    return 1;
}

/* The strings stay on the stack. */
static void read_arguments(lua_State *lua, const char *out[ARGUMENTS_MAX + 1])
{
    size_t count = lua_istable(lua, 2) ? lua_rawlen(lua, 2) : 0;
    if (count == 0 || count > ARGUMENTS_MAX) {
        script_argument_error(lua, 2, call, "a list of 1 to 256 strings");
    }
    luaL_checkstack(lua, ARGUMENTS_MAX + LUA_MINSTACK, call);
    for (size_t i = 0; i < count; i++) {
        size_t size = 0;
        (void)lua_rawgeti(lua, 2, (lua_Integer)i + 1);
        out[i] = lua_tolstring(lua, -1, &size);
        if (!out[i] || strlen(out[i]) != size) {
            script_argument_error(lua, lua_gettop(lua), call, "a string without zero bytes");
        }
    }
    out[count] = NULL;
}

int script_cluster_exec(lua_State *lua)
{
    static const struct script_key keys[] = {
        {"on", SCRIPT_ANY, 0, 0, 0, NULL},
        {"input", SCRIPT_ANY, 0, 0, 0, NULL},
        {"within", SCRIPT_NS, offsetof(struct sim_command, within_ns), 1, 0, NULL},
    };
    const struct script_path path = {.call = "c:exec"};
    const char *arguments[ARGUMENTS_MAX + 1];
    struct script_run *run = script_cluster_self(lua, "exec");
    struct sim_command command = {.arguments = arguments,
                                  .within_ns = script_cluster_within(run),
                                  .done = on_exit_status};
    script_need(lua, SIM_CAN_PROCESSES);
    lua_settop(lua, 3);
    script_read_table(lua, 3, &path, keys, sizeof keys / sizeof keys[0], &command);
    if (lua_istable(lua, 3) && lua_getfield(lua, 3, "on") != LUA_TNIL) {
        command.machine = script_check_machine(lua, -1, "c:exec: on");
    }
    if (lua_istable(lua, 3) && lua_getfield(lua, 3, "input") != LUA_TNIL) {
        command.input = script_check_bytes(lua, lua_gettop(lua), "c:exec: input");
    }
    read_arguments(lua, arguments);
    struct script_wait *wait = script_wait_begin(lua, path.call);
    script_results_used(lua);
    wait->sent_ns = sim_world_now(run->world);
    wait->machine = command.machine;
    command.context = wait;
    script_check_done(lua, path.call, script_target(lua)->execute(run->world, &command));
    return script_wait(lua, wait, UINT64_MAX, push_result);
}
