/* Records invocations and outcomes in the history of their workload.
 *
 * A check reads the whole history, so it runs only when the history has grown by an eighth. All checks together then
 * cost about nine times the last one. In return, whatever ends checking must call check_last_pass first. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/base/hash.h"
#include "sim/check/workloads/state.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

enum { PROBE_KEY = 1, PROBE_VALUE_MIN = 1000000000 /* Above those of scenarios. */ };
enum { VALUE_EXPECTED, VALUE_DEQUEUED };

static struct check_workloads *workloads_of(struct check *check)
{
    if (!check->workloads) {
        check->workloads = base_zalloc(&sim_memory, sizeof *check->workloads);
        check->workloads->check = check;
        base_arena_init(&check->workloads->arena, &sim_memory);
    }
    return check->workloads;
}

struct workload_call *check_workload_push(struct workload_calls *calls)
{
    calls->at = check_reserve(calls->at, &calls->capacity, calls->count + 1, sizeof *calls->at);
    return &calls->at[calls->count++];
}

void check_workload_drop_calls(struct workload_calls *calls)
{
    for (uint32_t i = 0; i < calls->count; i++) {
        json_decref(calls->at[i].arguments);
        json_decref(calls->at[i].result);
    }
    free(calls->at);
    *calls = (struct workload_calls){0};
}

void check_operations_free(struct check *check)
{
    struct check_workloads *workloads = check->workloads;
    check->workloads = NULL;
    if (!workloads) {
        return;
    }
    for (struct workload *workload = workloads->all; workload < workloads->all + CHECK_WORKLOAD_COUNT;
         workload++) {
        if (workload->txns) {
            check_txns_free(workload->txns);
        }
        json_decref(workload->isolation);
        check_table_release(&workload->key_table);
        check_table_release(&workload->values);
        check_table_release(&workload->reads.emptied);
        check_workload_drop_calls(&workload->reads.held);
        check_workload_drop_calls(&workload->reads.unanswered);
        free(workload->keys);
        free(workload->ends);
    }
    check_workload_drop_calls(&workloads->calls);
    base_arena_release(&workloads->arena);
    free(workloads->sessions);
    free(workloads->lines);
    free(workloads);
}

struct workload_steps check_workload_steps(struct check_workloads *workloads,
                                           const struct workload_call *call)
{
    base_arena_reset(&workloads->arena);
    return call->function->decode(workloads->all[call->function->workload].txns,
                                  json_array_get(call->arguments, 0), call->result, &workloads->arena);
}

static uint64_t value_key(int64_t key, int64_t value)
{
    return base_hash_u64(base_hash_u64(0, (uint64_t)key), (uint64_t)value);
}

bool check_workload_expects(const struct workload *workload, int64_t key, int64_t value)
{
    return check_table_find(&workload->values, value_key(key, value)) == VALUE_EXPECTED;
}

/* A dequeue may return before its enqueue does. */
static void note_value(struct workload *workload, int64_t key, int64_t value, uint32_t state)
{
    uint64_t hash = value_key(key, value);
    uint32_t before = check_table_find(&workload->values, hash);
    if (before == VALUE_EXPECTED && state == VALUE_DEQUEUED) {
        check_table_remove(&workload->values, hash);
        workload->value_count--;
    } else if (before != CHECK_TABLE_NONE) {
        return;
    }
    check_table_add(&workload->values, hash, state);
    workload->value_count += state == VALUE_EXPECTED;
}

static void note_values(struct workload *workload, struct workload_steps steps)
{
    for (const struct check_step *step = steps.at; step < steps.at + steps.count; step++) {
        if (step->kind == CHECK_STEP_APPEND) {
            note_value(workload, step->key, step->value, VALUE_EXPECTED);
        }
        for (uint32_t i = 0; i < step->count; i++) {
            note_value(workload, step->key, step->values[i],
                       step->kind == CHECK_STEP_POLL ? VALUE_DEQUEUED : VALUE_EXPECTED);
        }
    }
}

static void note_keys(struct workload *workload, struct workload_steps steps)
{
    for (const struct check_step *step = steps.at; step < steps.at + steps.count; step++) {
        if (step->kind == CHECK_STEP_APPEND &&
            check_table_find(&workload->key_table, (uint64_t)step->key) == CHECK_TABLE_NONE) {
            check_table_add(&workload->key_table, (uint64_t)step->key, workload->key_count);
            workload->keys = check_reserve(workload->keys, &workload->key_capacity, workload->key_count + 1,
                                           sizeof *workload->keys);
            workload->keys[workload->key_count++] = step->key;
        }
    }
}

static uint32_t take_session(struct check_workloads *workloads, uint32_t client)
{
    for (uint32_t slot = workloads->session_count; slot-- > 0;) {
        if (workloads->sessions[slot].client == client && workloads->sessions[slot].is_idle) {
            workloads->sessions[slot].is_idle = false;
            return slot;
        }
    }
    workloads->sessions = check_reserve(workloads->sessions, &workloads->session_capacity,
                                        workloads->session_count + 1, sizeof *workloads->sessions);
    workloads->sessions[workloads->session_count] = (struct workload_session){.client = client};
    return workloads->session_count++;
}

void check_workload_begin(struct check_workloads *workloads, struct workload_call *call, bool is_final)
{
    struct workload *workload = &workloads->all[call->function->workload];
    char client[24];
    (void)snprintf(client, sizeof client, "client %" PRIu32, check_client_number(call->client));
    call->session = take_session(workloads, call->client);
    const struct check_txn_start start = {.id = call->call,
                                          .session = call->session,
                                          .client = client,
                                          .time_ns = call->invoked_ns,
                                          .is_final = is_final};
    struct workload_call invocation = *call;
    invocation.result = NULL;
    struct workload_steps steps = check_workload_steps(workloads, &invocation);
    note_keys(workload, steps);
    call->slot = check_txns_invoke(workload->txns, &start, steps.at, steps.count);
    workload->ends =
        check_reserve(workload->ends, &workload->end_capacity, call->slot + 1, sizeof *workload->ends);
    workload->ends[call->slot] = (struct workload_ends){.client = call->client};
}

static void record_in_ledger(struct check *check, enum check_exemption exemption)
{
    check_ledger_record(check, CHECK_ACCOUNT_WORKLOADS);
    if (exemption != CHECK_EXEMPT_NONE) {
        check_ledger_settle(check, CHECK_ACCOUNT_WORKLOADS, exemption, 1);
    }
}

void check_workload_complete(struct check_workloads *workloads, const struct workload_call *call,
                             uint32_t member, enum check_txn_outcome outcome, uint64_t now)
{
    struct workload *workload = &workloads->all[call->function->workload];
    struct workload_steps steps = {0};
    assert((outcome == CHECK_TXN_OK) == (call->result != NULL));
    if (outcome == CHECK_TXN_OK) {
        steps = check_workload_steps(workloads, call);
        note_values(workload, steps);
        check_arm(workloads->check, check_workload_kinds[call->function->workload].checker);
    }
    if (member != 0) {
        char name[16];
        (void)snprintf(name, sizeof name, "m%" PRIu32, member);
        check_txns_set_member(workload->txns, call->slot, name);
        workload->ends[call->slot].member = member;
    }
    check_txns_complete(workload->txns, call->slot, outcome, now, steps.at, steps.count);
    workloads->sessions[call->session].is_idle = outcome != CHECK_TXN_UNKNOWN;
    workload->completed_count++;
    if (now > workload->completed_ns) {
        workload->completed_ns = now;
    }
    if (outcome != CHECK_TXN_UNKNOWN) {
        record_in_ledger(workloads->check,
                         check_workload_exemption(workloads->check, call->function->workload));
    }
}

static void open_workload(struct check_workloads *workloads, enum check_workload kind)
{
    struct workload *workload = &workloads->all[kind];
    bool is_linearizable = (workloads->check->plan.running & CHECK_BIT(HISTORY)) != 0;
    workload->options.is_growing = true;
    workload->txns = check_txns_new(check_workload_kinds[kind].model);
    if (kind == CHECK_LISTS || is_linearizable) {
        /* A scenario's transactions name their own level. The probe does not. */
        workload->options.level =
            check_level_find(kind == CHECK_LISTS ? "read-committed" : "strict-serializable");
    }
}

static void read_options(struct workload *workload, const json_t *options)
{
    const char *consistency = json_string_value(json_object_get(options, "consistency"));
    json_t *isolation = json_object_get(options, "isolation");
    if (consistency && check_level_find(consistency)) {
        workload->options.level = check_level_find(consistency);
    }
    if (isolation) {
        json_incref(isolation);
        json_decref(workload->isolation);
        workload->isolation = isolation;
    }
    workload->options.is_at_least_once |= json_is_true(json_object_get(options, "at_least_once"));
    workload->options.is_fifo |= json_is_true(json_object_get(options, "fifo"));
}

static json_t *parse(struct base_bytes text)
{
    return text.size == 0
               ? NULL
               : json_loadb((const char *)text.data, text.size, JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL);
}

void check_operation_invoked(struct check *check, uint64_t now, uint32_t client, uint64_t call,
                             const struct wire_operation *operation)
{
    const struct workload_function *function = check_workload_function(operation->function);
    if (!function) {
        return;
    }
    struct check_workloads *workloads = workloads_of(check);
    struct workload *workload = &workloads->all[function->workload];
    struct workload_call *own = check_workload_push(&workloads->calls);
    *own = (struct workload_call){.call = call,
                                  .invoked_ns = now,
                                  .function = function,
                                  .arguments = parse(operation->arguments),
                                  .client = client};
    const json_t *options = json_array_get(own->arguments, 1);
    if (!workload->txns) {
        open_workload(workloads, function->workload);
    }
    read_options(workload, options);
    own->member = json_is_true(json_object_get(options, "final")) ? workload->reads.member : 0;
    if (own->member == 0 || function->workload == CHECK_QUEUES) {
        check_workload_begin(workloads, own, false);
    }
}

void check_operation_returned(struct check *check, uint64_t now, uint64_t call, uint32_t member,
                              const struct wire_response *response, bool is_unknown)
{
    struct check_workloads *workloads = check->workloads;
    uint32_t slot = 0;
    while (workloads && slot < workloads->calls.count && workloads->calls.at[slot].call != call) {
        slot++;
    }
    if (!workloads || slot == workloads->calls.count) {
        if (!is_unknown) {
            record_in_ledger(check, CHECK_EXEMPT_CUSTOM);
        }
        return;
    }
    struct workload_call own = workloads->calls.at[slot];
    workloads->calls.at[slot] = workloads->calls.at[--workloads->calls.count];
    enum check_txn_outcome outcome = is_unknown ? CHECK_TXN_UNKNOWN : CHECK_TXN_FAILED;
    if (response->status == BASE_OK && !is_unknown) {
        own.result = parse(response->data);
        own.result = own.result ? own.result : json_null();
        outcome = CHECK_TXN_OK;
    }
    if (own.member != 0) {
        check_workload_read_returned(workloads, &own, member, outcome, now);
    } else {
        check_workload_complete(workloads, &own, member, outcome, now);
    }
    json_decref(own.arguments);
    json_decref(own.result);
    const struct workload *workload = &workloads->all[own.function->workload];
    if (workload->completed_count > workload->checked_count + workload->checked_count / 8) {
        check_workload_check(workloads, own.function->workload, now, false);
    }
}

struct wire_request check_operation_probe(struct check *check, enum check_workload workload)
{
    struct check_workloads *workloads = workloads_of(check);
    check_workload_write_arguments(workload, PROBE_KEY, PROBE_VALUE_MIN + workloads->probe_count++,
                                   workloads->probe, sizeof workloads->probe);
    return (struct wire_request){.kind = WIRE_OPERATION,
                                 .operation = {base_bytes_of(check_workload_kinds[workload].write),
                                               base_bytes_of(workloads->probe)}};
}

bool check_operations_has(const struct check *check, enum check_workload workload)
{
    return check->workloads && check->workloads->all[workload].txns;
}

uint64_t check_operations_checkers(const struct check *check)
{
    uint64_t checkers = 0;
    for (int kind = 0; kind < CHECK_WORKLOAD_COUNT; kind++) {
        checkers |= (uint64_t)check_operations_has(check, (enum check_workload)kind)
                    << check_workload_kinds[kind].checker;
    }
    return checkers;
}

uint32_t check_operations_used(const struct check *check)
{
    uint32_t count = 0;
    for (int kind = 0; kind < CHECK_WORKLOAD_COUNT; kind++) {
        count += check_operations_has(check, (enum check_workload)kind);
    }
    return count;
}

void check_operations_export(const struct check *check, FILE *file)
{
    assert(check_operations_used(check) > 0);
    const struct workload *workload = check->workloads->violated;
    for (int kind = 0; !workload || !workload->txns; kind++) {
        workload = &check->workloads->all[kind];
    }
    check_txns_write_edn(workload->txns, file);
}
