/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/lines/log.h"

#include "sim/base/environment.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/script/lines/state.h"
#include "sim/script/lines/statement.h"
#include "sim/script/run/inputs.h"
#include "sim/world/client/load.h"

#include <assert.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

enum { TEXT_BYTES = 240, STARTED_BYTES = 40, SECOND_NS = 1000000000, MILLISECOND_NS = 1000000 };

struct script_logged_task {
    uint32_t origin;   /* The statement that spawned it, which also stands for its code in other files. */
    uint32_t name;     /* A text. */
    uint32_t workload; /* If a module has spawned it: the step that counts its requests. */
    uint32_t caller;   /* If a built-in function has spawned it: the task that called that function. */
};

struct script_logged_workload {
    uint32_t step;
    uint64_t ok_count, failed_count, unknown_count;
    uint64_t last_ns;
};

struct script_logged_call {
    uint64_t number;
    sim_machine_number client;
    struct sim_cause cause;
    uint64_t sent_ns;
};

/* --- steps --- */

static uint32_t add_step(struct script_line_log *log, struct script_step step)
{
    if (log->step_count == SCRIPT_STEPS_MAX) {
        log->has_steps = false;
    }
    if (!log->has_steps) {
        return 0;
    }

    step.time_ns = sim_world_now(log->run->world);
    step.event = log->sink.recorder->count + 1;
    log->steps = sim_grow(log->steps, &log->step_capacity, log->step_count + 1, sizeof step);
    log->steps[log->step_count++] = step;
    return log->step_count;
}

/* A callback of `at` or `when` runs on the main thread, possibly during a task's call. */
static bool is_in_callback(const struct script_line_log *log)
{
    lua_Debug record;
    return lua_getstack(log->run->state->lua, 0, &record) == 1;
}

static const struct script_logged_task *current_task(const struct script_line_log *log)
{
    static const struct script_logged_task unknown = {0};
    const struct script_task *task = log->run->current;
    if (!task || is_in_callback(log) || task->number >= log->task_count) {
        return &unknown;
    }
    return &log->tasks[task->number];
}

static struct script_position locate(struct script_line_log *log)
{
    if (is_in_callback(log)) {
        return script_statements_locate(&log->statements, log->run->state->lua);
    }
    if (log->run->current) {
        return script_statements_locate(&log->statements, log->run->current->thread);
    }
    return (struct script_position){0};
}

static struct script_step current_step(const struct script_line_log *log, uint32_t statement)
{
    struct script_step step = {.statement = statement, .task_name = current_task(log)->name};
    if (statement == 0) {
        step.statement = current_task(log)->origin;
        step.is_outside = true;
    }
    if (log->run->current && !is_in_callback(log)) {
        step.task = (uint32_t)log->run->current->number;
    }
    return step;
}

uint32_t script_line_log_task(const struct script_line_log *log)
{
    if (current_task(log)->caller != 0) {
        return current_task(log)->caller;
    }
    return current_step(log, 0).task;
}

struct script_position script_line_log_position(struct script_line_log *log)
{
    if (!log->has_steps) {
        return (struct script_position){0};
    }

    struct script_position position = locate(log);
    position.is_built_in |= position.statement == 0 && current_task(log)->caller != 0;
    position.statement = current_step(log, position.statement).statement;
    return position;
}

/* A step lasts until another begins. Returns what the script causes now. */
static struct sim_cause act(struct script_line_log *log)
{
    if (!log->has_steps) {
        return (struct sim_cause){.kind = SIM_CAUSE_INDIRECT};
    }

    uint32_t task = current_step(log, 0).task;
    if (task != 0) {
        script_client_search_look(&log->client_search, log->run->current->thread, task);
    }

    const struct script_position position = locate(log);
    if (position.statement == 0 && current_task(log)->workload != 0) {
        return (struct sim_cause){.kind = SIM_CAUSE_WORKLOAD, .step = current_task(log)->workload};
    }

    struct sim_cause cause = {.kind = SIM_CAUSE_INDIRECT};
    if (position.statement != 0 && position.is_direct) {
        cause.kind = SIM_CAUSE_DIRECT;
    }
    const struct script_step step = current_step(log, position.statement);
    if (step.statement == 0) {
        return cause;
    }

    const struct script_step *last = log->step_count > 0 ? &log->steps[log->step_count - 1] : NULL;
    bool goes_on = last && last->kind == SCRIPT_STEP_STATEMENT && last->statement == step.statement &&
                   last->task == step.task;
    cause.step = goes_on ? log->step_count : add_step(log, step);
    if (step.task == SCRIPT_MAIN_TASK) {
        log->main_statement = step.statement;
    }
    return cause;
}

/* Returns NULL unless a statement of the script has a step now. */
static struct script_step *act_in_statement(struct script_line_log *log)
{
    const struct sim_cause cause = act(log);
    if (cause.step == 0 || cause.kind == SIM_CAUSE_WORKLOAD) {
        return NULL;
    }
    return &log->steps[cause.step - 1];
}

/* --- workloads --- */

/* The loads and tasks that a statement starts share one step. */
static uint32_t begin_workload(struct script_line_log *log)
{
    const struct sim_cause cause = act(log);
    if (cause.step == 0 || cause.kind == SIM_CAUSE_WORKLOAD) {
        return cause.step;
    }

    struct script_step step = log->steps[cause.step - 1];
    for (uint32_t slot = 0; slot < log->workload_count; slot++) {
        if (log->steps[log->workloads[slot].step - 1].statement == step.statement) {
            return log->workloads[slot].step;
        }
    }

    step.kind = SCRIPT_STEP_WORKLOAD;
    step.text = 0;
    uint32_t number = add_step(log, step);
    if (number != 0) {
        log->workloads = sim_grow(log->workloads, &log->workload_capacity, log->workload_count + 1,
                                  sizeof *log->workloads);
        log->workloads[log->workload_count++] = (struct script_logged_workload){.step = number};
    }
    return number;
}

static void count_reply(struct script_line_log *log, uint32_t step, const struct sim_event *reply)
{
    for (uint32_t slot = 0; slot < log->workload_count; slot++) {
        struct script_logged_workload *workload = &log->workloads[slot];
        if (workload->step != step) {
            continue;
        }

        workload->last_ns = reply->time_ns;
        if (reply->fields[1] == BASE_OK) {
            workload->ok_count++;
        } else if (reply->fields[2] != 0) {
            workload->unknown_count++;
        } else {
            workload->failed_count++;
        }
    }
}

static void describe_workload(struct script_line_log *log, const struct script_logged_workload *workload)
{
    uint64_t open_count = 0;
    uint64_t last_ns = workload->last_ns;
    for (const struct script_logged_call *call = log->calls; call < log->calls + log->call_count; call++) {
        if (call->cause.kind == SIM_CAUSE_WORKLOAD && call->cause.step == workload->step) {
            open_count++;
            if (call->sent_ns > last_ns) {
                last_ns = call->sent_ns;
            }
        }
    }

    uint64_t total = workload->ok_count + workload->failed_count + workload->unknown_count + open_count;
    if (total == 0) {
        return;
    }

    char text[TEXT_BYTES] = "";
    sim_text_append(text, sizeof text,
                    "%" PRIu64 " request%s until %" PRIu64 ".%03" PRIu64 "s: %" PRIu64 " ok", total,
                    total == 1 ? "" : "s", last_ns / SECOND_NS, last_ns % SECOND_NS / MILLISECOND_NS,
                    workload->ok_count);
    if (workload->failed_count > 0) {
        sim_text_append(text, sizeof text, ", %" PRIu64 " failed", workload->failed_count);
    }
    if (workload->unknown_count > 0) {
        sim_text_append(text, sizeof text, ", %" PRIu64 " with an unknown outcome", workload->unknown_count);
    }
    if (open_count > 0) {
        sim_text_append(text, sizeof text, ", %" PRIu64 " waiting", open_count);
    }
    log->steps[workload->step - 1].text = script_statements_add_text(&log->statements, text);
}

/* --- events --- */

bool script_line_log_is_running(const struct script_line_log *log)
{
    return log->run->current || is_in_callback(log);
}

static struct sim_cause cause_of_request(struct script_line_log *log, const struct sim_event *request)
{
    assert(request->machine <= SIM_NUMBER_MAX);
    const struct sim_cause lender = log->lenders[request->machine];
    if (lender.kind == SIM_CAUSE_WORKLOAD || !script_line_log_is_running(log)) {
        return lender;
    }

    /* The cluster's own client reads only for a wait such as c:await_healthy. Its other requests are an operator's. */
    struct sim_cause cause = act(log);
    const struct script_lock_call *lock = script_questions_lock_call(log);
    if (request->machine == log->run->admin && log->has_steps) {
        script_client_search_add_operator(&log->client_search, request->machine);
    }
    if (lock && lock->verb != SCRIPT_ELECT && cause.step != 0 && cause.kind != SIM_CAUSE_WORKLOAD) {
        cause.kind = SIM_CAUSE_LOCK;
    } else if (request->machine == log->run->admin && request->fields[1] == WIRE_KV) {
        cause.kind = SIM_CAUSE_NONE;
    } else if (request->machine == log->run->admin) {
        cause.kind = SIM_CAUSE_INDIRECT;
    }
    return cause;
}

static struct sim_cause begin_call(struct script_line_log *log, const struct sim_event *request)
{
    const struct sim_cause cause = cause_of_request(log, request);
    if (cause.kind != SIM_CAUSE_NONE) {
        log->calls = sim_grow(log->calls, &log->call_capacity, log->call_count + 1, sizeof *log->calls);
        log->calls[log->call_count++] =
            (struct script_logged_call){request->fields[0], request->machine, cause, request->time_ns};
    }
    return cause;
}

static struct sim_cause end_call(struct script_line_log *log, const struct sim_event *reply)
{
    struct sim_cause cause = {0};
    for (uint32_t slot = log->call_count; slot-- > 0;) {
        if (log->calls[slot].number == reply->fields[0]) {
            cause = log->calls[slot].cause;
            log->calls[slot] = log->calls[--log->call_count];
            break;
        }
    }

    if (cause.kind == SIM_CAUSE_WORKLOAD) {
        count_reply(log, cause.step, reply);
    } else if (cause.kind != SIM_CAUSE_NONE && cause.kind != SIM_CAUSE_LOCK && reply->fields[1] != BASE_OK) {
        log->last_error_ns = reply->time_ns;
    }
    return cause;
}

static uint32_t line_of(const struct script_line_log *log, struct sim_cause cause)
{
    uint32_t statement = log->main_statement;
    if (cause.step != 0) {
        statement = log->steps[cause.step - 1].statement;
    }
    if (statement == 0 || !log->has_steps) {
        return 0;
    }
    return log->statements.items[statement - 1].line;
}

static void take_event(void *context, const struct sim_event *event)
{
    struct script_line_log *log = context;
    uint32_t step_count = log->step_count;
    struct sim_cause cause = {0};
    if (event->kind == SIM_EVENT_INVOKE) {
        cause = begin_call(log, event);
    } else if (event->kind == SIM_EVENT_RETURN) {
        cause = end_call(log, event);
    } else if (script_line_log_is_running(log)) {
        cause = act(log);
    }
    if (event->kind == SIM_EVENT_RECEIVE_STREAM && event->machine > SIM_MEMBERS_MAX) {
        log->last_received = (struct sim_reply_source){.time_ns = event->time_ns,
                                                       .client = event->machine,
                                                       .member = (uint32_t)event->fields[0]};
    }

    /* A built-in function notes its figures and phases, which would crowd out the script's own notes. */
    if (event->kind == SIM_EVENT_NOTE && event->machine == 0 && cause.step != 0 && locate(log).is_built_in) {
        cause.kind = SIM_CAUSE_WORKLOAD;
    }

    if (log->step_count > step_count) { /* The recorder has counted this event already. */
        log->steps[step_count].event = event->number;
    }
    cause.line = line_of(log, cause);
    cause.is_requested = event->kind == SIM_EVENT_REVOCATION &&
                         diagnosis_is_revocation_requested(log->diagnosis, (int64_t)event->fields[0]);
    log->sink.recorder->cause = cause;

    diagnosis_take_event(log->diagnosis, event, cause);
    if (event->kind == SIM_EVENT_INVOKE && script_line_log_is_running(log) &&
        cause.kind != SIM_CAUSE_WORKLOAD) {
        script_questions_note_request(log, event);
    }
}

/* --- the script's calls --- */

uint32_t script_line_log_sender(const struct script_line_log *log, sim_machine_number client)
{
    if (log && log->last_received.client == client &&
        log->last_received.time_ns == sim_world_now(log->run->world)) {
        return log->last_received.member;
    }
    return 0;
}

void script_line_log_act(struct script_line_log *log)
{
    if (log) {
        (void)act(log);
    }
}

void script_line_log_fail(struct script_line_log *log)
{
    if (!log) {
        return;
    }

    struct script_step *step = act_in_statement(log);
    if (step) {
        step->has_failed = true;
    }
    script_questions_note_failure(log);
}

static void add_started(struct script_line_log *log, const char *name)
{
    struct script_step *step = act_in_statement(log);
    if (!step) {
        return;
    }

    char text[TEXT_BYTES];
    (void)snprintf(text, sizeof text, "%s", log->statements.texts + step->text);
    size_t length = strlen(text);
    if (length < STARTED_BYTES) {
        sim_text_append_item(text, sizeof text, ", ", "%s", name);
        if (strlen(text) >= STARTED_BYTES) {
            sim_text_append(text, sizeof text, " …");
        }
        step->text = script_statements_add_text(&log->statements, text);
    }
}

void script_line_log_client(struct script_line_log *log, sim_machine_number client)
{
    if (log) {
        (void)act(log);
    }
    if (log && log->has_steps && locate(log).is_direct) {
        char name[SCRIPT_TASK_NAME_BYTES];
        (void)snprintf(name, sizeof name, "c%" PRIu32, sim_client_number(client));
        add_started(log, name);
    }
    if (log && log->has_steps && !locate(log).is_built_in) {
        script_client_search_add(&log->client_search, client, script_line_log_task(log));
    }
}

void script_line_log_member(struct script_line_log *log, sim_machine_number member)
{
    if (log) {
        char name[SCRIPT_TASK_NAME_BYTES];
        (void)snprintf(name, sizeof name, "m%" PRIu32, member);
        add_started(log, name);
    }
}

void script_line_log_load(struct script_line_log *log, const struct sim_load *load)
{
    if (!log) {
        return;
    }

    const struct sim_cause cause = {.kind = SIM_CAUSE_WORKLOAD, .step = begin_workload(log)};
    uint32_t count = 0;
    const uint32_t *clients = sim_load_clients(load, &count);
    for (uint32_t slot = 0; slot < count; slot++) {
        log->lenders[clients[slot]] = cause;
    }

    for (uint32_t slot = 0; slot < log->call_count; slot++) { /* A closed loop has begun already. */
        const struct sim_cause lender = log->lenders[log->calls[slot].client];
        if (lender.kind == SIM_CAUSE_WORKLOAD) {
            log->calls[slot].cause = lender;
        }
    }
}

static uint32_t count_names(const struct script_line_log *log, const char *name)
{
    size_t length = strlen(name);
    uint32_t count = 0;
    for (uint32_t number = 0; number < log->task_count; number++) {
        const char *other = log->statements.texts + log->tasks[number].name;
        count += strncmp(other, name, length) == 0 && (other[length] == '\0' || other[length] == ' ');
    }
    return count;
}

/* "writer", "writer 2", or "task 3" for the third function without a name. */
static uint32_t name_task(struct script_line_log *log, const struct script_task *task)
{
    enum { DISTINCT_MAX = 64 }; /* Later tasks are numbered all together, which is quicker. */
    lua_Debug function;
    (void)lua_checkstack(task->thread, 1);
    lua_pushvalue(task->thread, 1);
    (void)lua_getinfo(task->thread, ">S", &function);
    const struct script_source *source = script_own_source(task->thread, &function);

    char name[2 * SCRIPT_TASK_NAME_BYTES];
    uint32_t number = ++log->named_count;
    bool has_name = number <= DISTINCT_MAX && source &&
                    script_function_name(source->tree, (uint32_t)function.linedefined, name);
    if (!has_name) {
        (void)snprintf(name, sizeof name, "task");
    }
    if (number <= DISTINCT_MAX) {
        number = count_names(log, name) + 1;
    }
    if (!has_name || number > 1) {
        sim_text_append(name, sizeof name, " %" PRIu32, number);
    }
    return script_statements_add_text(&log->statements, name);
}

void script_line_log_spawn(struct script_line_log *log, const struct script_task *task)
{
    if (!log || !log->has_steps || task->number == SCRIPT_MAIN_TASK) {
        return;
    }
    if (task->number >= SCRIPT_STEPS_MAX) {
        log->has_steps = false;
        return;
    }

    script_questions_note_spawn(log, task);
    const struct script_position position = locate(log);
    struct script_logged_task own = {.origin = current_step(log, position.statement).statement};
    if (position.statement != 0 && position.is_direct) {
        own.name = name_task(log, task);
        char name[2 * SCRIPT_TASK_NAME_BYTES];
        (void)snprintf(name, sizeof name, "%s", log->statements.texts + own.name);
        add_started(log, name);
    } else {
        own.workload = begin_workload(log);
        own.caller = position.is_built_in ? script_line_log_task(log) : 0;
    }

    log->tasks = sim_grow(log->tasks, &log->task_capacity, (uint32_t)task->number + 1, sizeof own);
    while (log->task_count < task->number) {
        log->tasks[log->task_count++] = (struct script_logged_task){0};
    }
    log->tasks[log->task_count++] = own;
}

void script_line_log_add_reply(struct script_line_log *log, uint32_t client, bool is_error, const char *text)
{
    const struct script_step *own = act_in_statement(log);
    if (!own) {
        return;
    }

    struct script_step reply = *own;
    reply.kind = SCRIPT_STEP_REPLY;
    reply.text = script_statements_add_text(&log->statements, text);
    reply.client = client;
    reply.has_failed = is_error;
    (void)add_step(log, reply);
}

void script_line_log_reply(struct script_line_log *log, sim_machine_number client, bool is_error,
                           const char *format, ...)
{
    if (!log || !log->has_steps) {
        return;
    }

    char text[TEXT_BYTES];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    sim_environment_hide_in(text, sizeof text, SIM_HIDE_LONG);
    script_line_log_add_reply(log, client, is_error, text);
}

void script_line_log_error(struct script_line_log *log, const char *call, const char *code)
{
    if (!log) {
        return;
    }

    const struct script_lock_call *lock = script_questions_lock_call(log);
    bool has_own_row = lock && lock->verb != SCRIPT_ELECT;
    log->returned_error_ns = sim_world_now(log->run->world);
    if (!has_own_row && log->last_error_ns != log->returned_error_ns) {
        script_line_log_reply(log, 0, true, "%s ← %s", call, code);
    }
}

void script_line_log_end(struct script_line_log *log)
{
    if (log) {
        (void)add_step(log, (struct script_step){.kind = SCRIPT_STEP_END});
        log->main_statement = 0;
    }
}

/* --- the whole --- */

struct script_line_log *script_line_log_new(struct script_run *run)
{
    struct script_line_log *log = sim_allocate(sizeof *log);
    log->sink = (struct sim_sink){.context = log, .event = take_event};
    log->run = run;
    log->has_steps = !script_scenario_is_any_fuzzer(run->scenario) || run->options->prompt;
    log->last_error_ns = UINT64_MAX;
    script_statements_init(&log->statements);
    script_questions_open(log);
    sim_recorder_add(sim_world_recorder(run->world), &log->sink);
    return log;
}

void script_line_log_free(struct script_line_log *log)
{
    if (log) {
        script_questions_close(log);
        script_statements_release(&log->statements);
        free(log->steps);
        free(log->tasks);
        free(log->workloads);
        free(log->calls);
        free(log);
    }
}

uint32_t script_line_log_step_count(const struct script_line_log *log)
{
    return log ? log->step_count : 0;
}

void script_line_log_name_clients(const struct script_line_log *log, struct script_client_names *out)
{
    script_client_search_finish(&log->client_search, out);
}

struct script_lines script_line_log_read(struct script_line_log *log)
{
    if (!log || !log->has_steps) {
        return (struct script_lines){0};
    }

    for (uint32_t slot = 0; slot < log->workload_count; slot++) {
        describe_workload(log, &log->workloads[slot]);
    }
    return (struct script_lines){.steps = log->steps,
                                 .statements = log->statements.items,
                                 .texts = log->statements.texts,
                                 .step_count = log->step_count,
                                 .statement_count = log->statements.count,
                                 .text_bytes = log->statements.text_bytes};
}
