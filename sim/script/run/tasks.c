/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/run/tasks.h"

#include "sim/check/evidence.h"
#include "sim/check/finding/finding.h"
#include "sim/check/finding/prose.h"
#include "sim/check/signature.h"
#include "sim/check/verdict.h"
#include "sim/script/assertions.h"
#include "sim/script/catalogue/continuation.h"
#include "sim/script/diagnostics/anchor.h"
#include "sim/script/diagnostics/run_warnings.h"
#include "sim/script/fields.h"
#include "sim/script/handle.h"
#include "sim/script/lines/log.h"
#include "sim/script/needs.h"
#include "sim/script/prompt/session.h"
#include "sim/script/run/account.h"
#include "sim/script/run/inputs.h"
#include "sim/script/run/setbacks.h"
#include "sim/script/run/trial_run.h"
#include "sim/script/run/waiting.h"
#include "sim/script/strict/mistakes.h"
#include "sim/script/strict/replies.h"
#include "sim/script/tape/tape.h"
#include "sim/script/value.h"
#include "sim/world/faults/spans.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>

struct script_run *script_run_check(lua_State *lua, const char *call)
{
    struct script_run *run = script_state_of(lua)->run;
    if (!run) {
        script_error(lua, "%s: must be called inside a scenario's run function, not at the top level", call);
    }
    return run;
}

bool script_run_is_task(const struct script_run *run, const lua_State *lua)
{
    return run->current && run->current->thread == lua;
}

/* --- tasks --- */

static void make_ready(struct script_run *run, struct script_task *task)
{
    assert(!task->is_ready);
    task->is_ready = true;
    task->next_ready = NULL;
    *run->ready_end = task;
    run->ready_end = &task->next_ready;
}

/* Whether the function at `index` is written in one of the scenario's files. */
static bool is_in_scenario(lua_State *lua, int index, uint32_t *first_line)
{
    lua_Debug function;
    lua_pushvalue(lua, index);
    (void)lua_getinfo(lua, ">S", &function);
    *first_line = function.linedefined > 0 ? (uint32_t)function.linedefined : 0;
    return script_source_named(script_state_of(lua)->sources, function.source) != NULL;
}

struct script_task *script_run_spawn(lua_State *lua, struct script_run *run, int count)
{
    struct script_task *task = run->free_tasks;
    uint32_t function_line = 0;
    bool is_scenarios = is_in_scenario(lua, -count - 1, &function_line);
    lua_State *thread = lua_newthread(lua);
    int reference = luaL_ref(lua, LUA_REGISTRYINDEX);
    if (!lua_checkstack(thread, count + 1)) {
        script_error(lua, "spawn: found too many arguments");
    }
    lua_xmove(lua, thread, count + 1);
    if (task) {
        run->free_tasks = task->next;
    } else {
        task = base_arena_alloc(run->arena, sizeof *task);
    }
    *task = (struct script_task){.thread = thread,
                                 .reference = reference,
                                 .number = ++run->spawned,
                                 .arguments = count,
                                 .function_line = function_line,
                                 .is_in_scenario = is_scenarios,
                                 .place = run->start};
    task->wait.task = task;
    (void)script_where(lua, &task->place, NULL);
    task->link = run->tasks_end;
    *run->tasks_end = task;
    run->tasks_end = &task->next;
    make_ready(run, task);
    script_line_log_spawn(run->lines, task);
    return task;
}

static void unlink_task(struct script_run *run, const struct script_task *task)
{
    assert(*task->link == task);
    *task->link = task->next;
    if (task->next) {
        task->next->link = task->link;
    } else {
        run->tasks_end = task->link;
    }
}

static void end_task(struct script_run *run, struct script_task *task)
{
    script_handle_finish(run, task, false);
    unlink_task(run, task);
    luaL_unref(run->state->lua, LUA_REGISTRYINDEX, task->reference);
    task->next = run->free_tasks;
    run->free_tasks = task;
}

void script_task_abandon(struct script_run *run, struct script_task *task)
{
    unlink_task(run, task);
    task->is_abandoned = true;
    task->next = run->abandoned;
    run->abandoned = task;
}

/* The task stays allocated, since the reply to its request may still come. */
void script_task_cancel(struct script_run *run, struct script_task *task)
{
    if (task->is_abandoned) {
        return;
    }

    if (task->wait.timer != 0) {
        sim_world_cancel(run->world, task->wait.timer);
        task->wait.timer = 0;
    }
    script_handle_finish(run, task, true);
    unlink_task(run, task);
    task->is_abandoned = true;
    task->next = run->cancelled;
    run->cancelled = task;
}

static void cancel_background(struct script_run *run)
{
    for (struct script_task *task = run->tasks, *next = NULL; task; task = next) {
        next = task->next;
        if (!task->is_background) {
            continue;
        }

        /* A loop's last round is always cut off, so only a task that has never seen its condition is a mistake. */
        if (task->first_poll.source && !task->has_finished_poll && task->is_in_scenario) {
            run->unfinished_poll = task->first_poll;
        }
        script_task_cancel(run, task);
    }
}

/* A background task that was spawned after `run` had returned ends with the last of the others. */
static void follow_end_of(struct script_run *run, uint64_t number)
{
    if (number == SCRIPT_MAIN_TASK) {
        script_tasks_note_return(run);
        return;
    }

    if (!run->has_returned) {
        return;
    }
    const struct script_task *task = run->tasks;
    while (task && task->is_background) {
        task = task->next;
    }
    if (!task) {
        cancel_background(run);
    }
}

void script_tasks_note_return(struct script_run *run)
{
    run->has_returned = true;
    cancel_background(run);
}

/* --- waits --- */

static void drop_answer(struct script_wait *wait)
{
    base_free(&sim_memory, wait->answer, wait->answer_bytes);
    wait->answer = NULL;
}

struct script_wait *script_wait_begin(lua_State *lua, const char *what)
{
    struct script_run *run = script_run_check(lua, what);
    if (!lua_isyieldable(lua) || !run->current) {
        script_error(lua,
                     "%s: cannot block inside an at or when callback, a comparison or a metamethod; call it "
                     "from run or a spawned function",
                     what);
    }
    struct script_wait *wait = &run->current->wait;
    assert(!wait->is_waiting);
    drop_answer(wait);
    *wait = (struct script_wait){.task = run->current, .what = what, .attempt = script_setbacks_attempt(lua)};
    return wait;
}

static void forget_timer(struct script_run *run, struct script_wait *wait)
{
    if (wait->timer != 0) {
        sim_world_cancel(run->world, wait->timer);
        wait->timer = 0;
    }
}

void script_wait_wake(struct script_run *run, struct script_wait *wait)
{
    assert(wait->is_waiting);
    wait->is_waiting = false;
    script_polled_remove(wait);
    forget_timer(run, wait);
    make_ready(run, wait->task);
}

static void on_deadline(void *context)
{
    struct script_wait *wait = context;
    struct script_run *run = script_state_of(wait->task->thread)->run;
    wait->timer = 0;
    wait->is_late = true;
    script_wait_wake(run, wait);
}

int script_wait(lua_State *lua, struct script_wait *wait, uint64_t deadline_ns, lua_KFunction then)
{
    struct script_state *state = script_state_of(lua);
    struct script_run *run = state->run;
    if (wait->is_true && wait->is_true(run, wait)) {
        return then(lua, LUA_OK, (lua_KContext)wait);
    }
    wait->is_waiting = true;
    if (wait->is_true) {
        script_polled_add(run, wait);
    }
    if (deadline_ns != UINT64_MAX) {
        if (deadline_ns <
            sim_world_now(run->world)) { /* An earlier step of the same call has used up the time. */
            deadline_ns = sim_world_now(run->world);
        }
        wait->timer = sim_world_at(run->world, deadline_ns, on_deadline, wait);
    }
    state->has_waited = true;
    return lua_yieldk(lua, 0, (lua_KContext)wait, then);
}

static void on_answer(void *context, const struct wire_response *response, bool is_unknown)
{
    struct script_wait *wait = context;
    struct wire_message message = {.kind = WIRE_RESPONSE, .response = *response};
    wait->is_unknown = is_unknown;
    wait->answer_bytes = wire_flat_size(&message);
    wait->answer = wire_flatten(&message, base_alloc(&sim_memory, wait->answer_bytes));
    script_wait_wake(script_state_of(wait->task->thread)->run, wait);
}

int script_wait_call(lua_State *lua, const char *what, sim_machine_number client, sim_machine_number member,
                     const struct wire_request *request, lua_KFunction then)
{
    struct script_wait *wait = script_wait_begin(lua, what);
    struct script_run *run = script_state_of(lua)->run;
    script_request_used(lua, request);
    struct script_place place;
    if (run->landmarks && client != run->admin && script_where(lua, &place, NULL)) {
        script_landmarks_request(run->landmarks,
                                 (struct script_request){.task = run->current->number,
                                                         .source = place.source,
                                                         .line = place.line,
                                                         .client = client,
                                                         .sent_ns = sim_world_now(run->world)});
    }
    wait->is_waiting = true; /* It may be answered at once. */
    if (member == 0) {
        (void)sim_client_call(run->world, client, request, on_answer, wait);
    } else if (sim_client_call_at(run->world, client, member, request, on_answer, wait) == 0) {
        wait->is_waiting = false;
        if (client == run->admin && !sim_member_is_current(run->world, member)) {
            return script_push_failure(lua, base_status_text(BASE_UNAVAILABLE), false); /* It was removed. */
        }
        script_error(lua, "%s: found m%u, expected one of the client's endpoints", what, (unsigned)member);
    }
    script_state_of(lua)->has_waited = true;
    return lua_yieldk(lua, 0, (lua_KContext)wait, then);
}

int script_wait_hook(lua_State *lua, const char *what, enum sim_hook hook, sim_machine_number member,
                     lua_KFunction then)
{
    struct script_wait *wait = script_wait_begin(lua, what);
    wait->is_waiting = true;
    script_target(lua)->hooks->call(script_state_of(lua)->run->world, hook, member, on_answer, wait);
    script_state_of(lua)->has_waited = true;
    return lua_yieldk(lua, 0, (lua_KContext)wait, then);
}

static void on_locked(void *context, enum base_status status, int64_t revision, bool is_unknown)
{
    const struct wire_response response = {.status = status, .revision = revision};
    on_answer(context, &response, is_unknown);
}

int script_wait_lock(lua_State *lua, const char *what, sim_machine_number client, struct base_bytes name,
                     int64_t lease, uint64_t within_ns, lua_KFunction then)
{
    struct script_wait *wait = script_wait_begin(lua, what);
    wait->is_waiting = true;
    script_lock_used(lua, name, lease);
    script_line_log_queue_lock(script_state_of(lua)->run->lines, lease);
    wait->machine = client;
    wait->lock =
        sim_client_lock(script_state_of(lua)->run->world, client, name, lease, within_ns, on_locked, wait);
    script_state_of(lua)->has_waited = true;
    return lua_yieldk(lua, 0, (lua_KContext)wait, then);
}

const struct wire_response *script_wait_response(const struct script_wait *wait)
{
    assert(wait->answer && wait->answer->kind == WIRE_RESPONSE);
    return &wait->answer->response;
}

static void note_refusal(struct script_run *run, const char *code, bool is_unknown)
{
    if (run && run->current && run->current->wait.what) {
        struct script_refusal *refusal = &run->refusals[run->refusal_count++ % SCRIPT_REFUSALS];
        *refusal = (struct script_refusal){.call = run->current->wait.what, .is_unknown = is_unknown};
        (void)snprintf(refusal->code, sizeof refusal->code, "%s", code);
        if (!run->current->wait.is_sleep) { /* A built-in function has paused between its attempts. */
            script_line_log_error(run->lines, refusal->call, code);
        }
    }
}

int script_push_failure(lua_State *lua, const char *code, bool is_unknown)
{
    struct script_run *run = script_state_of(lua)->run;
    note_refusal(run, code, is_unknown);
    if (run && run->current) {
        script_setbacks_add(lua, run->current->wait.attempt);
    }
    return script_push_error(lua, code, is_unknown);
}

int script_push_error(lua_State *lua, const char *code, bool is_unknown)
{
    lua_pushboolean(lua, 0);
    lua_createtable(lua, 0, 2);
    script_field_text(lua, "code", code);
    script_field_flag(lua, "unknown", is_unknown);
    script_reply_mark(lua, SCRIPT_REPLY_ERROR);
    return 2;
}

/* --- findings --- */

_Noreturn void script_fail(lua_State *lua, const char *format, ...)
{
    char text[512];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    script_fail_for_member(lua, 0, text);
}

_Noreturn void script_fail_for_member(lua_State *lua, sim_machine_number member, const char *text)
{
    struct script_run *run = script_state_of(lua)->run;
    if (run) {
        check_finding_free(run->failed_expectation);
        run->failed_expectation = NULL;
        run->overdue_member = member;
    }
    script_reliance_failed(lua, SCRIPT_FAILED_WAIT);
    script_doom(lua, SCRIPT_VIOLATED, "%s", text);
}

static struct check_finding *finding_of_text(const struct script_run *run, const char *text)
{
    struct check_finding *finding = check_finding_new(CHECK_EXPECT, sim_world_now(run->world), 0, NULL);
    finding->detail = check_finding_text(finding, "%.500s", text);
    return finding;
}

static void note_excused(const struct script_run *run, const char *failure)
{
    char text[CHECK_LIMIT_TEXT_MAX];
    const struct check_evidence excuse = {.kind = CHECK_EVIDENCE_SKIPPED_EXPECTATION, .subject = failure};
    check_skipped(sim_world_check(run->world), excuse.kind, failure, "");
    if (!script_is_fuzzer(run)) { /* The warning points to a script, and a fuzzer's is not the user's. */
        script_warn_at(&run->start, check_evidence_sentence(&excuse, text, sizeof text));
    }
}

static void violate(struct script_run *run, struct check_finding *take_finding)
{
    struct check *check = sim_world_check(run->world);
    char signature[CHECK_SIGNATURE_MAX];
    bool follows_known = check_first_known(check) != NULL;
    script_anchor_finding(run->state->sources, take_finding);
    check_finding_hide_environment(take_finding);
    check_finding_signature(take_finding, signature);
    check_report(check, take_finding);
    script_reliance_forget_failure(run->reliance);
    if (follows_known && !check_first(check)) {
        note_excused(run, signature);
    }
    if (!(check_plan_of(sim_world_check(run->world)).running & CHECK_BIT(EXPECT))) {
        check_facts_waived(sim_world_check(run->world),
                           "a failed expectation ended the run, and its checker is disabled");
    }
}

/* --- resuming --- */

bool script_run_is_violated(const struct script_run *run)
{
    return !run->has_verdict && check_first(sim_world_check(run->world)) != NULL;
}

/* A coroutine or a callback has failed: that is a finding, or the script's fault. Returns true if
 * the run goes on without the script. */
static bool take_failure(struct script_run *run, struct script_stop *stop)
{
    const struct script_state *state = run->state;
    if (script_trial_end_script(run) || script_end_after_wait(run)) {
        return true;
    }
    if (state->is_doomed && state->doom == SCRIPT_VIOLATED) {
        struct check_finding *finding = run->failed_expectation;
        run->failed_expectation = NULL;
        if (!finding) {
            finding = finding_of_text(run, run->failure);
            if (run->overdue_member != 0) {
                check_finding_number(finding, "member", CHECK_OPERAND_MACHINE, run->overdue_member);
            }
        }

        violate(run, finding);
        if (!script_run_is_violated(run) && check_first_known(sim_world_check(run->world))) {
            script_end_after_known(run);
            return true;
        }
    } else {
        script_stop_on_error(stop, state, run->failure);
    }
    return false;
}

static const char unread_false[] =
    "the task returned false, but its result is discarded; pass the condition to expect";

/* Returns NULL unless the task's result looks like a check that has failed. A request returns its error after false,
 * and a task may ignore a failed request, as any statement may. */
static const char *ignored_failure(struct script_run *run, const struct script_task *task)
{
    bool is_false = lua_isboolean(task->thread, 1) && !lua_toboolean(task->thread, 1);
    if (task->number != 1) {
        bool is_condition = is_false && lua_gettop(task->thread) == 1;
        if (!is_condition || !task->is_in_scenario) {
            return NULL;
        }
        if (task->handle == 0) {
            return unread_false;
        }
        script_handle_note_false(run, task);
        return NULL;
    }
    if (is_false) {
        return "run returned false, but its result is ignored; pass the condition to expect";
    }

    int last = lua_isnil(task->thread, 1) ? 2 : 1;
    bool is_error =
        (last == 2 && lua_type(task->thread, last) == LUA_TSTRING) ||
        (lua_checkstack(task->thread, 2) && script_reply_kind(task->thread, last) == SCRIPT_REPLY_ERROR);
    return is_error ? "run returned an error, but its result is ignored; use expect" : NULL;
}

/* Returns false if the result is a mistake in a strict scenario. */
static bool accept_result(struct script_run *run, const struct script_task *task, struct script_stop *stop)
{
    const char *text = ignored_failure(run, task);
    if (!text || !script_is_strict(run->state)) {
        return true;
    }
    stop->cause = SCRIPT_WRONG;
    (void)snprintf(stop->text, sizeof stop->text, "%.700s:%u: %s", task->place.source->path,
                   (unsigned)task->place.line, text);
    return false;
}

bool script_tasks_accept_unread(const struct script_run *run, struct script_stop *stop)
{
    const char *text = unread_false;
    const struct script_place *place = script_handle_unread_false(run);
    if (!place && run->unfinished_poll.source) {
        place = &run->unfinished_poll;
        text =
            "eventually: run returned before the condition of this background task was true; await the task";
    }
    if (!place && run->failed_read.source && !run->has_read_unknown) {
        place = &run->failed_read;
        text = "load.failed leaves out requests that timed out, and this load has some; write load.failed + "
               "load.unknown";
    }
    if (!place || !script_is_strict(run->state)) {
        return true;
    }

    stop->cause = SCRIPT_WRONG;
    (void)snprintf(stop->text, sizeof stop->text, "%.700s:%u: %s", place->source->path, (unsigned)place->line,
                   text);
    return false;
}

/* Let one task go on until it waits or ends. false: the run is over. */
static bool resume_task(struct script_run *run, struct script_task *task, struct script_stop *stop)
{
    run->current = task;
    run->resumed_ns = sim_world_now(run->world);
    uint64_t assertion_count = run->expects;
    int status = script_state_resume(run->state, task->thread, task->arguments);
    task->has_asserted |= run->expects > assertion_count;
    task->arguments = 0;
    script_exits_seen(run, false);
    /* A call that was answered at once has made the task ready again, and its answer is still unread. */
    if (task->wait.answer && !task->wait.is_waiting && !task->is_ready) {
        drop_answer(&task->wait);
    }
    if (status == LUA_YIELD) {
        task->has_only_output = false;
        script_line_log_act(run->lines);
        run->current = NULL;
        if (task->is_abandoned) { /* It has cancelled itself. */
            follow_end_of(run, task->number);
        }
        return true;
    }
    if (status == LUA_OK) {
        bool may_continue = accept_result(run, task, stop);
        uint64_t number = task->number;
        run->current = NULL;
        if (!task->is_abandoned) {
            end_task(run, task);
        }
        follow_end_of(run, number);
        return may_continue;
    }
    if (!script_session_has_task(run, task)) { /* The prompt's statement has left the stack. */
        script_line_log_fail(run->lines);
    }
    script_error_text(task->thread, &task->place, run->failure);
    bool is_excused = script_continuation_explains_error(run->continuation, task->thread);
    run->current = NULL;
    if (is_excused) {
        check_generalize(run->failure + strcspn(run->failure, " "), false); /* One note for all seeds. */
        note_excused(run, run->failure);
        script_end_after_known(run);
        return true;
    }
    return take_failure(run, stop);
}

bool script_tasks_resume(struct script_run *run, struct script_stop *stop)
{
    do {
        while (run->ready) {
            struct script_task *task = run->ready;
            run->ready = task->next_ready;
            if (!run->ready) {
                run->ready_end = &run->ready;
            }
            task->is_ready = false;
            if (!task->is_abandoned && (!resume_task(run, task, stop) || script_run_is_violated(run))) {
                return false;
            }
        }
        bool has_changed = sim_world_take_changed(run->world);
        if (has_changed || run->has_changed) {
            run->has_changed = false;
            script_conditions_look(run);
            script_polled_wake(run);
        }
        if (run->has_failed && !take_failure(run, stop)) {
            return false;
        }
    } while (run->ready);
    return true;
}

/* --- at the end --- */

void script_tasks_report_hang(struct script_run *run, const char *why)
{
    char text[512];
    script_waiting_describe_tasks(run, why, text);
    struct check_finding *finding = finding_of_text(run, text);
    finding->is_hang = true;
    for (run->current = run->tasks; run->current; run->current = run->current->next) {
        script_reliance_failed(run->current->thread, SCRIPT_FAILED_HANG);
    }
    violate(run, finding);
}

/* Answers of calls that nobody took. */
static void drop_answers(struct script_task *first)
{
    for (struct script_task *task = first; task; task = task->next) {
        if (task->wait.answer) {
            drop_answer(&task->wait);
        }
    }
}

void script_tasks_release(struct script_run *run)
{
    drop_answers(run->tasks);
    drop_answers(run->abandoned);
    drop_answers(run->cancelled);
    script_polled_release(&run->polled);
}

bool script_tasks_outlive_run(const struct script_run *run)
{
    return run->has_returned && run->tasks;
}
