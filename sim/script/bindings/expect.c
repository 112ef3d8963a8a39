/* What a scenario demands: expect, eventually, always. A broken demand shows the
 * expression as its author wrote it, and the values in it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/finding/finding.h"
#include "sim/script/api.h"
#include "sim/script/assertions.h"
#include "sim/script/catalogue/reliance.h"
#include "sim/script/condition.h"
#include "sim/script/diagnostics/expect_values.h"
#include "sim/script/diagnostics/operand.h"
#include "sim/script/faults/fuzz.h"
#include "sim/script/lines/log.h"
#include "sim/script/object.h"
#include "sim/script/regression/failed_assertion.h"
#include "sim/script/run/run.h"
#include "sim/script/run/setbacks.h"
#include "sim/script/sandbox/sandbox.h"
#include "sim/script/run/account.h"
#include "sim/script/strict/conditions.h"
#include "sim/script/strict/evaluated.h"
#include "sim/script/strict/mistakes.h"
#include "sim/script/text.h"
#include "sim/script/value.h"
#include "sim/world/member_options.h"

#include <stdio.h>

/* The second argument: a text, or what a client's call returned beside false; a call may
 * also have returned something else. */
static const char *demand_text(lua_State *lua, char error[80])
{
    if (script_found_error(lua, 2, "", error)) {
        return error;
    }
    return lua_type(lua, 2) == LUA_TSTRING ? lua_tostring(lua, 2) : "";
}

/* Scenarios append what varies by seed to their message after one of two marks. That part is no part of the signature. */
static void set_message(struct check_finding *finding, const char *text, const char *values)
{
    static const char *const marks[] = {": found ", " (found "};
    const char *whole = check_finding_text(finding, "%s%s", text[0] ? ": " : "", text);
    const char *end = whole + strlen(whole);
    for (size_t slot = 0; slot < sizeof marks / sizeof marks[0]; slot++) {
        const char *mark = strstr(whole, marks[slot]);
        if (mark && mark < end) {
            end = mark;
        }
    }
    if (end > whole + 2) {
        finding->message = check_finding_text(finding, "%.*s", (int)(end - whole) - 2, whole + 2);
    }
    finding->detail = values[0] ? check_finding_text(finding, "%s (found %s)", end, values) : end;
}

static _Noreturn void fail_expectation(lua_State *lua, const char *condition, const char *text,
                                       const char *values, bool has_failed_request)
{
    struct script_run *run = script_state_of(lua)->run;
    struct check_finding *finding = check_finding_new(CHECK_EXPECT, sim_world_now(run->world), 0, NULL);
    struct script_place place;
    struct check_violation unplaced;
    check_finding_free(run->failed_expectation);
    run->failed_expectation = finding;
    finding->rule = check_finding_text(finding, "expected %s", condition);
    set_message(finding, text, values);
    if (has_failed_request) {
        check_finding_number(finding, SCRIPT_FAILED_REQUEST_OPERAND, CHECK_OPERAND_FLAG, true);
    }
    check_finding_render(finding, &unplaced);
    if (script_where(lua, &place, NULL)) {
        finding->location = check_finding_text(finding, "%s:%u", place.source->path, (unsigned)place.line);
    }
    script_reliance_failed(lua, SCRIPT_FAILED_CONDITION);
    script_doom(lua, SCRIPT_VIOLATED, "%s", unplaced.sentence);
}

void script_check_condition(lua_State *lua, int index, const char *call)
{
    if (lua_isfunction(lua, index)) {
        script_error(lua, "%s: found a function, expected a condition; call it, or pass it to eventually or always", call);
    }
    if (script_object_at(lua, index, &script_handle_class)) {
        script_error(lua, "%s: found a request in flight or a task, expected a condition; call :await() on it", call);
    }
}

/* Tells the timeline which requests to show. */
static void mark_requests(lua_State *lua, const struct script_place *place, struct base_bytes expression)
{
    const struct script_run *run = script_state_of(lua)->run;
    if (run->landmarks && run->current) {
        script_landmarks_assert(run->landmarks, run->current->number, place->source, expression);
    }
    script_line_log_assert(run->lines, place->source, expression);
}

static _Noreturn void fail_assertion(lua_State *lua, const char *call)
{
    struct script_place place;
    lua_Debug record;
    struct base_bytes expression;
    char error[80] = "";
    char written[180] = "";
    char values[300] = "";
    bool has_failed_request = false;
    const char *text = demand_text(lua, error);
    if (script_where(lua, &place, &record) &&
        script_argument(base_buffer_view(&place.source->text), place.line, call, &expression)) {
        mark_requests(lua, &place, expression);
        script_found_expression(expression, written, sizeof written);
        const struct script_found found = {.place = &place,
                                           .expression = expression,
                                           .record = &record,
                                           .is_said = error[0] != '\0',
                                           .has_failed_request = &has_failed_request};
        script_found_print(lua, &found, values, sizeof values);
    }
    script_failed_assertion_record(lua);
    fail_expectation(lua, written[0] ? written : "a true condition", text, values, has_failed_request);
}

int script_call_expect(lua_State *lua)
{
    struct script_run *run = script_run_check(lua, "expect(cond, text)");
    script_assertion_begun(run);
    script_evaluated_note(lua);
    if (lua_isnone(lua, 1)) {
        script_argument_error(lua, 1, "expect(cond, text)", "a condition");
    }
    script_check_condition(lua, 1, "expect(cond, text)");
    if (lua_type(lua, 1) == LUA_TSTRING && lua_isboolean(lua, 2)) { /* It would always hold. */
        script_error(lua, "expect(cond, text): the condition must come before the message");
    }
    if (lua_toboolean(lua, 1)) {
        if (lua_isboolean(lua, 2) && !lua_toboolean(lua, 2)) {
            script_mistake(lua, "the second argument is false, but only the first is tested; join conditions with and");
        }
        script_doubt_condition(lua, 1, "expect");
        script_found_forget(lua);
        script_line_log_settle(run->lines);
        return 0;
    }
    fail_assertion(lua, "expect");
}

/* Inside pcall, xpcall or a coroutine of its own, a script uses assert to raise an error that it handles. */
bool script_may_be_caught(lua_State *lua)
{
    const struct script_run *run = script_state_of(lua)->run;
    lua_Debug frame;
    for (int level = 1; lua_getstack(lua, level, &frame) == 1; level++) {
        (void)lua_getinfo(lua, "f", &frame);
        bool is_protected = script_is_protected_call(lua_tocfunction(lua, -1));
        lua_pop(lua, 1);
        if (is_protected) {
            return true;
        }
    }
    return run && lua != run->state->lua && !script_run_is_task(run, lua);
}

int script_call_assert(lua_State *lua)
{
    struct script_run *run = script_state_of(lua)->run;
    if (run && !lua_isnone(lua, 1)) {
        script_assertion_begun(run);
        script_evaluated_note(lua);
        if (!lua_toboolean(lua, 1) && !script_may_be_caught(lua)) {
            fail_assertion(lua, "assert");
        }
        script_line_log_settle(run->lines);
        if (lua_iscfunction(lua, 1)) {
            script_mistake(lua, "assert: found a method, which is always true; call it");
        }
    }
    return lua_tocfunction(lua, lua_upvalueindex(1))(lua);
}

/* --- eventually, always --- */

struct poll {
    uint64_t deadline_ns;
    uint64_t every_ns;
    bool is_always;
    bool has_deadline; /* A success after it is a failure. */
    uint64_t limit_ns;
    uint64_t setbacks_mark;
};

static int go_on(lua_State *lua, int status, lua_KContext context);

/* " (found n = 3)": what the function at 1 saw when it answered last, if its text is there. */
static void print_last(lua_State *lua, const char *call, char *out, size_t size)
{
    struct script_place place;
    struct base_bytes function;
    struct script_found found = {.place = &place, .function = 1};
    char values[300] = "";
    if (script_where(lua, &place, NULL) &&
        script_argument(base_buffer_view(&place.source->text), place.line, call, &function) &&
        script_operands_returned(function, &found.expression)) {
        mark_requests(lua, &place, found.expression);
        script_found_print(lua, &found, values, sizeof values);
    }
    (void)snprintf(out, size, "%s%s%s", values[0] ? " (found " : "", values, values[0] ? ")" : "");
}

static _Noreturn void fail_poll(lua_State *lua, const struct poll *poll)
{
    struct script_run *run = script_state_of(lua)->run;
    char limit[32];
    char last[320];
    script_failed_assertion_record(lua);
    script_line_log_end_poll(run->lines);
    print_last(lua, poll->is_always ? "always" : "eventually", last, sizeof last);
    script_text_duration(poll->limit_ns, limit);
    if (poll->is_always) {
        char since[32];
        uint64_t start_ns = poll->deadline_ns - poll->limit_ns;
        script_text_duration(sim_world_now(run->world) - start_ns, since);
        script_fail(lua, "always: the condition became false after %s, expected it to hold for %s%s", since,
                    limit, last);
    }
    script_fail(lua, "eventually: the condition did not become true within %s%s", limit, last);
}

/* fn was asked; its answer is on top. */
static int asked(lua_State *lua, int status, lua_KContext context)
{
    const struct poll *poll = lua_touserdata(lua, 3);
    struct script_run *run = script_state_of(lua)->run;
    bool is_true = lua_toboolean(lua, -1) != 0;
    uint64_t now_ns = sim_world_now(run->world);
    (void)status;
    script_check_condition(lua, -1, poll->is_always ? "always: the result of fn" : "eventually: the result of fn");
    script_doubt_condition(lua, -1, poll->is_always ? "always" : "eventually");
    lua_settop(lua, 3);
    if (poll->is_always && !is_true) {
        fail_poll(lua, poll);
    }
    if (is_true && !poll->is_always) {
        if (poll->has_deadline && now_ns > poll->deadline_ns) {
            char limit[32];
            char took[32];
            script_failed_assertion_record(lua);
            script_text_duration(poll->limit_ns, limit);
            script_text_duration(now_ns - poll->deadline_ns + poll->limit_ns, took);
            script_fail(lua, "eventually: the condition did not become true within %s (found it true after %s)",
                        limit, took);
        }
        if (run->current) {
            run->current->has_finished_poll = true;
        }
        script_setbacks_forgive(run, poll->setbacks_mark);
        script_assertion_fulfilled(run);
        script_line_log_settle(run->lines);
        return 0;
    }
    if (now_ns >= poll->deadline_ns) {
        if (poll->is_always) {
            script_assertion_fulfilled(run);
            return 0;
        }
        fail_poll(lua, poll);
    }
    uint64_t next_ns = now_ns + poll->every_ns;
    struct script_wait *wait = script_wait_begin(lua, poll->is_always ? "always" : "eventually");
    (void)context;
    return script_wait(lua, wait, next_ns < poll->deadline_ns ? next_ns : poll->deadline_ns, go_on);
}

static int go_on(lua_State *lua, int status, lua_KContext context)
{
    (void)status;
    (void)context;
    script_found_forget(lua);
    script_line_log_settle(script_state_of(lua)->run->lines);
    lua_pushvalue(lua, 1);
    lua_callk(lua, 0, 1, 0, asked);
    return asked(lua, LUA_OK, 0);
}

enum { EVERY_DEFAULT_NS = 10000000 };

struct poll_options {
    uint64_t limit_ns;
    uint64_t every_ns;
};

static int begin_poll(lua_State *lua, bool is_always)
{
    static const struct script_key keys[][2] = {
        {{"within", SCRIPT_NS, offsetof(struct poll_options, limit_ns), 0, 0, NULL},
         {"every", SCRIPT_NS, offsetof(struct poll_options, every_ns), 1, 0, NULL}},
        {{"during", SCRIPT_NS, offsetof(struct poll_options, limit_ns), 0, 0, NULL},
         {"every", SCRIPT_NS, offsetof(struct poll_options, every_ns), 1, 0, NULL}}};
    const char *call = is_always ? "always(fn, {during=, every=})" : "eventually(fn, {within=, every=})";
    struct script_path path = {.call = is_always ? "always" : "eventually"};
    struct script_run *run = script_run_check(lua, call);
    script_check_function(lua, 1, call);
    lua_settop(lua, 2);
    struct poll_options options = {.limit_ns = UINT64_MAX, .every_ns = EVERY_DEFAULT_NS};
    script_read_table(lua, 2, &path, keys[is_always], 2, &options);
    if (options.limit_ns == UINT64_MAX) {
        if (is_always) {
            script_error(lua, "%s: the option during is required", call);
        }
        options.limit_ns = sim_default_wait_ns(run->world);
    }
    if (is_always && options.limit_ns == 0) {
        script_mistake(lua, "always: during is 0, so no period is checked");
    } else if (is_always && options.every_ns > options.limit_ns && options.every_ns > EVERY_DEFAULT_NS) {
        script_mistake(lua, "always: every exceeds during, so only the two ends of the period are checked");
    }
    if (is_always && run->current) {
        script_fuzz_idle(lua, options.limit_ns);
    }
    if (!is_always && run->current && !run->current->has_finished_poll) {
        (void)script_where(lua, &run->current->first_poll, NULL);
    }
    script_assertion_begun(run);
    script_evaluated_note(lua);
    struct poll *poll = lua_newuserdatauv(lua, sizeof *poll, 0);
    *poll = (struct poll){.deadline_ns = sim_world_now(run->world) + options.limit_ns,
                          .every_ns = options.every_ns,
                          .limit_ns = options.limit_ns,
                          .setbacks_mark = script_setbacks_mark(run),
                          .has_deadline = script_has_deadline(lua, 2),
                          .is_always = is_always};
    return go_on(lua, LUA_OK, 0);
}

int script_call_eventually(lua_State *lua)
{
    return begin_poll(lua, false);
}

int script_call_always(lua_State *lua)
{
    return begin_poll(lua, true);
}
