/* Tells the run's diagnosis what the script observes, and asks it about the line that has failed. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/memory.h"
#include "sim/check/finding/finding.h"
#include "sim/script/handle.h"
#include "sim/script/lines/state.h"
#include "sim/script/object.h"
#include "sim/script/run/account.h"
#include "sim/world/trace/call_text.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* --- the listener --- */

static void take_detail(void *context, const struct sim_event *event)
{
    diagnosis_take_detail(((struct script_line_log *)context)->diagnosis, event);
}

static void take_attempt(void *context, const struct sim_attempt *attempt, uint32_t member)
{
    diagnosis_take_attempt(((struct script_line_log *)context)->diagnosis, attempt, member);
}

static void take_observed(void *context, const struct wire_request *request)
{
    diagnosis_take_observed(((struct script_line_log *)context)->diagnosis, request);
}

static uint32_t current_line(void *context)
{
    struct script_line_log *log = context;
    uint32_t statement = script_line_log_position(log).statement;
    if (statement == 0) {
        return 0;
    }
    return log->statements.items[statement - 1].line;
}

void script_questions_open(struct script_line_log *log)
{
    log->diagnosis = diagnosis_new(log->run->world);
    log->returned_error_ns = UINT64_MAX;
    log->failed_poll_ns = UINT64_MAX;
    log->listener = (struct sim_listener){.context = log,
                                          .detail = take_detail,
                                          .attempt = take_attempt,
                                          .observed = take_observed,
                                          .line = current_line};
    sim_world_recorder(log->run->world)->listener = &log->listener;
}

void script_questions_close(struct script_line_log *log)
{
    sim_world_recorder(log->run->world)->listener = NULL;
    diagnosis_free(log->diagnosis);
    free(log->lock_calls);
}

/* --- observations --- */

static void observe(struct script_line_log *log, struct script_observation observation)
{
    const struct script_position position = script_line_log_position(log);
    observation.task = script_line_log_task(log);
    observation.statement = position.statement;
    observation.question.time_ns = sim_world_now(log->run->world);
    script_observations_add(&log->observations, log->diagnosis, observation, position.is_built_in);
}

static void observe_reply(struct script_line_log *log, enum diagnosis_topic topic, uint32_t subject)
{
    if (subject != 0) {
        observe(log, (struct script_observation){.question = {.topic = topic, .subject = subject}});
    }
}

void script_questions_note_request(struct script_line_log *log, const struct sim_event *request)
{
    const struct script_lock_call *lock = script_questions_lock_call(log);
    uint32_t call = diagnosis_last_call(log->diagnosis);
    if (call != 0 && (!lock || lock->verb == SCRIPT_UNLOCK)) {
        bool is_probe = request->machine == log->run->admin && request->fields[1] == WIRE_KV;
        bool is_follow_up = request->fields[1] == WIRE_MEMBER_LIST;
        observe(log, (struct script_observation){.question = {.topic = DIAGNOSIS_OF_CALL, .subject = call},
                                                 .is_probe = is_probe,
                                                 .is_follow_up = is_follow_up});
    } else if (lock && lock->verb == SCRIPT_ELECT) {
        diagnosis_queue_lock(log->diagnosis, lock->lock, diagnosis_last_lease(log->diagnosis));
    }
}

void script_questions_note_spawn(struct script_line_log *log, const struct script_task *task)
{
    if (script_line_log_position(log).is_direct) {
        observe(log, (struct script_observation){.spawned = (uint32_t)task->number});
    }
}

void script_line_log_access(struct script_line_log *log, const struct script_class *class, const void *object,
                            const char *name)
{
    static const struct {
        const struct script_class *class;
        const char *names; /* Each has a space on either side. */
        enum diagnosis_topic topic;
        bool is_wait;
    } topics[] = {{&script_cluster_class, " leader leaders followers ", DIAGNOSIS_OF_LEADER, false},
                  {&script_cluster_class, " await_leader ", DIAGNOSIS_OF_LEADER, true},
                  {&script_cluster_class, " await_healthy restore force_new_cluster ", DIAGNOSIS_OF_HEALTH,
                   true},
                  {&script_cluster_class, " await_applied await_converged ", DIAGNOSIS_OF_PROGRESS, true},
                  {&script_member_class, " role leader vote ", DIAGNOSIS_OF_ROLE, false},
                  {&script_member_class, " term ", DIAGNOSIS_OF_TERM, false},
                  {&script_member_class, " alive exit ", DIAGNOSIS_OF_PROCESS, false},
                  {&script_member_class, " await ", DIAGNOSIS_OF_PROCESS, true},
                  {&script_member_class, " commit applied last_index revision store_hash ",
                   DIAGNOSIS_OF_PROGRESS, false},
                  {&script_lease_class, " alive ", DIAGNOSIS_OF_LEASE, false},
                  {&script_lease_class, " id ", DIAGNOSIS_OF_LEASE_END, false},
                  {&script_load_class, " ok failed unknown pending ", DIAGNOSIS_OF_LOAD, false},
                  {&script_load_class, " p50 p99 latency ", DIAGNOSIS_OF_LATENCY, false}};
    if (class == &script_handle_class && strcmp(name, "await") == 0 &&
        script_line_log_position(log).is_direct) {
        observe(log, (struct script_observation){.spawned = (uint32_t)script_handle_task_number(object)});
    }

    char word[32];
    if (snprintf(word, sizeof word, " %s ", name) >= (int)sizeof word) {
        return;
    }

    for (size_t slot = 0; slot < sizeof topics / sizeof topics[0]; slot++) {
        if (topics[slot].class != class || !strstr(topics[slot].names, word) ||
            script_line_log_position(log).is_built_in) {
            continue;
        }

        struct diagnosis_question question = {.topic = topics[slot].topic};
        if (class == &script_member_class || class == &script_lease_class) {
            question.subject = ((const struct script_numbered *)object)->number;
        }
        if (class == &script_member_class && question.topic == DIAGNOSIS_OF_PROGRESS) {
            assert(question.subject >= 1 && question.subject <= SIM_MEMBERS_MAX);
            question.subject = UINT64_C(1) << (question.subject - 1);
        }
        observe(log, (struct script_observation){.question = question, .is_wait = topics[slot].is_wait});
    }
}

uint32_t script_line_log_begin_watch(struct script_line_log *log, sim_machine_number client,
                                     const struct wire_request *request)
{
    if (!log) {
        return 0;
    }

    uint32_t call = diagnosis_begin_watch(log->diagnosis, client, request, current_line(log));
    if (!script_questions_lock_call(log)) {
        observe_reply(log, DIAGNOSIS_OF_CALL, call);
    }
    return call;
}

void script_line_log_end_watch(struct script_line_log *log, uint32_t call, enum base_status status)
{
    if (log) {
        diagnosis_end_watch(log->diagnosis, call, status);
    }
}

void script_line_log_stop_renewing(struct script_line_log *log, int64_t lease)
{
    if (log) {
        diagnosis_stop_renewing(log->diagnosis, lease, current_line(log));
    }
}

/* --- locks --- */

struct script_lock_call *script_questions_lock_call(const struct script_line_log *log)
{
    for (uint32_t slot = 0; slot < log->lock_call_count; slot++) {
        if (log->lock_calls[slot].task == script_line_log_task(log)) {
            return &log->lock_calls[slot];
        }
    }
    return NULL;
}

void script_line_log_begin_lock(struct script_line_log *log, enum script_lock_verb verb,
                                sim_machine_number client, struct base_bytes name)
{
    if (!log) {
        return;
    }

    struct script_lock_call *call = script_questions_lock_call(log); /* Callbacks share one task number. */
    if (!call) {
        log->lock_calls =
            sim_grow(log->lock_calls, &log->lock_call_capacity, log->lock_call_count + 1, sizeof *call);
        call = &log->lock_calls[log->lock_call_count++];
    }
    *call = (struct script_lock_call){.task = script_line_log_task(log),
                                      .client = client,
                                      .verb = verb,
                                      .began_ns = sim_world_now(log->run->world)};

    if (verb != SCRIPT_UNLOCK) {
        call->lock = diagnosis_begin_lock(log->diagnosis, client, name, current_line(log));
        observe_reply(log, DIAGNOSIS_OF_LOCK, call->lock);
    }
    if (verb == SCRIPT_LOCK && log->has_steps) {
        log->lenders[client] = (struct sim_cause){.kind = SIM_CAUSE_LOCK};
    }
}

void script_line_log_queue_lock(struct script_line_log *log, int64_t lease)
{
    const struct script_lock_call *call = log ? script_questions_lock_call(log) : NULL;
    if (call) {
        diagnosis_queue_lock(log->diagnosis, call->lock, lease);
    }
}

void script_line_log_end_lock(struct script_line_log *log, struct base_bytes name, const char *error,
                              int64_t revision)
{
    struct script_lock_call *open = log ? script_questions_lock_call(log) : NULL;
    if (!open) {
        return;
    }
    const struct script_lock_call call = *open;
    *open = log->lock_calls[--log->lock_call_count];
    diagnosis_end_lock(log->diagnosis, call.lock, error == NULL);
    if (call.verb ==
        SCRIPT_ELECT) { /* An election's requests carry the script's values, so they keep their rows. */
        return;
    }

    char quoted[SIM_CALL_TEXT];
    char took[SIM_SPAN_TEXT];
    char text[2 * SIM_CALL_TEXT];
    sim_quoted_text(name, quoted);
    sim_span_text(sim_world_now(log->run->world) - call.began_ns, took);
    int length = snprintf(text, sizeof text, "%s %s ← %.80s after %s",
                          call.verb == SCRIPT_LOCK ? "lock" : "unlock", quoted, error ? error : "ok", took);
    if (!error && revision != 0) {
        (void)snprintf(text + length, sizeof text - (size_t)length, ", revision %" PRId64, revision);
    }
    script_line_log_add_reply(log, call.client, error != NULL, text);
}

/* --- the failure --- */

void script_line_log_settle(struct script_line_log *log)
{
    if (log) {
        script_observations_settle(&log->observations, script_line_log_task(log));
    }
}

void script_line_log_end_poll(struct script_line_log *log)
{
    if (log) {
        log->failed_poll_ns = sim_world_now(log->run->world);
    }
}

void script_line_log_assert(struct script_line_log *log, const struct script_source *source,
                            struct base_bytes condition)
{
    if (!log || log->failure_count == SCRIPT_FAILED_LINES_MAX) {
        return;
    }

    uint64_t now_ns = sim_world_now(log->run->world);
    struct script_failed_line failed = {.task = script_line_log_task(log),
                                        .statement = script_line_log_position(log).statement,
                                        .time_ns = now_ns,
                                        .condition = condition,
                                        .is_poll = log->failed_poll_ns == now_ns,
                                        .has_got_error = log->returned_error_ns == now_ns};
    const struct script_questions *last =
        log->failure_count > 0 ? &log->failures[log->failure_count - 1] : NULL;
    if (last && last->time_ns == now_ns && last->task == failed.task) {
        return;
    }
    if (source &&
        (!source->module || source->is_typed)) { /* The lines of statements are those of the scenario. */
        failed.source = source;
    }
    if (failed.task != 0) {
        failed.awaited_members = log->run->current->wait.members;
    }

    const struct script_lines lines = {.statements = log->statements.items,
                                       .statement_count = log->statements.count};
    log->failures[log->failure_count++] =
        script_observations_choose(&log->observations, log->diagnosis, &lines, &failed);
}

void script_questions_note_failure(struct script_line_log *log)
{
    script_line_log_assert(log, NULL, (struct base_bytes){0});
}

static struct script_questions find_questions(const struct script_line_log *log,
                                              const struct check_finding *finding)
{
    struct script_questions questions = {.time_ns = finding->time_ns};
    for (const struct script_task *task = log->run->tasks; finding->is_hang && task; task = task->next) {
        script_observations_add_wait(&log->observations, log->diagnosis, (uint32_t)task->number, &questions);
    }
    for (uint32_t slot = 0; !finding->is_hang && slot < log->failure_count; slot++) {
        if (log->failures[slot].time_ns == finding->time_ns) {
            return log->failures[slot];
        }
    }
    return questions;
}

void script_line_log_diagnose(const struct script_line_log *log, const struct check_finding *finding,
                              struct diagnosis_chain *chain)
{
    *chain = (struct diagnosis_chain){.time_ns = finding->time_ns};
    if (finding->time_ns > sim_world_now(log->run->world)) { /* Another run has found it. */
        return;
    }
    if (finding->checker != CHECK_EXPECT) {
        diagnosis_ask_about_finding(log->diagnosis, finding, chain);
        return;
    }

    const struct script_questions questions = find_questions(log, finding);
    const struct script_write_gap *gap = &log->run->landmarks->write_gap;
    bool has_own_question = questions.count > 0 && !questions.items[0].is_aside;
    if (!has_own_question && gap->from_ns < gap->to_ns) {
        diagnosis_ask(log->diagnosis,
                      (struct diagnosis_question){.topic = DIAGNOSIS_OF_WRITE_GAP,
                                                  .subject = gap->from_ns,
                                                  .time_ns = gap->to_ns,
                                                  .is_aside = true},
                      chain);
        return;
    }
    for (uint32_t slot = 0; slot < questions.count; slot++) {
        if (slot == questions.count - questions.spare_count && chain->count > 0) {
            break;
        }
        diagnosis_ask(log->diagnosis, questions.items[slot], chain);
    }
    for (uint32_t slot = 0; slot < questions.count && chain->count == 0; slot++) {
        struct diagnosis_question question = questions.items[slot];
        question.is_last_resort = true;
        diagnosis_ask(log->diagnosis, question, chain);
    }
    if (chain->count == 0) {
        diagnosis_ask(log->diagnosis,
                      (struct diagnosis_question){.topic = DIAGNOSIS_OF_OPEN_CALLS,
                                                  .time_ns = finding->time_ns,
                                                  .is_aside = true},
                      chain);
    }
}
