/* A Jepsen history: one line per invocation and one per completion. A process has one operation in flight
 * and retires after an unknown outcome, so one client may map to several processes.
 *
 * It shows what the client-side checkers saw: an operation begins when its last attempt was sent, and a reply counts
 * even if the caller has given up. Either replaces an earlier line, so the lines are written at the end.
 *
 * Writes by transactions other than swaps, range deletes and lease expiry are not exported, which causes a
 * warning. Operations that do not affect registers, such as range or historical reads, are attributed
 * to the nemesis, which checkers ignore. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/base/status.h"
#include "core/wire/wire.h"
#include "reports/export/export.h"
#include "sim/campaign/memory.h"
#include "sim/check/client/other_clients.h"
#include "sim/check/client/swap.h"

#include <inttypes.h>
#include <stdlib.h>

struct process {
    uint64_t call; /* 0 while idle. */
    uint32_t machine;
    bool is_retired;
    uint64_t request_id; /* Of the attempt that awaits a reply; 0 if none does. */
    size_t line;         /* Its latest. */
};

struct line {
    uint64_t time_ns;
    const char *type; /* NULL once it is replaced. */
    size_t process;
    struct wire_message *request; /* Both owned. */
    struct wire_message *reply;   /* NULL in an invocation. */
};

struct state {
    struct process *processes;
    size_t count;
    struct line *lines;
    size_t line_count;
    uint64_t index;
    bool has_hidden_writes;
};

static size_t begin_call(struct state *state, const struct sim_event *event)
{
    size_t slot = 0;
    while (slot < state->count && (state->processes[slot].call != 0 || state->processes[slot].is_retired ||
                                   state->processes[slot].machine != event->machine)) {
        slot++;
    }
    if (slot == state->count) {
        state->processes = campaign_grow(state->processes, state->count, sizeof state->processes[0]);
        state->processes[state->count++] = (struct process){.machine = event->machine};
    }
    state->processes[slot].call = event->fields[0] + 1;
    return slot;
}

static size_t slot_of(const struct state *state, const struct sim_event *event)
{
    size_t slot = 0;
    while (slot < state->count && state->processes[slot].call != event->fields[0] + 1) {
        slot++;
    }
    return slot;
}

static bool is_of_one_key(const struct kv_op *op)
{
    uint32_t other = KV_IGNORE_VALUE | KV_KEYS_ONLY | KV_COUNT_ONLY | KV_SERIALIZABLE;
    return op->range_end.size == 0 && op->revision <= 0 && (op->flags & other) == 0;
}

static bool is_swap(const struct wire_request *request)
{
    return request->kind == WIRE_KV && check_op_is_swap(&request->op);
}

static const char *function_of(const struct wire_request *request)
{
    static const char *const operations[][2] = {[KV_RANGE] = {"range", "read"},
                                                [KV_PUT] = {"touch", "write"},
                                                [KV_DELETE_RANGE] = {"delete-range", "delete"},
                                                [KV_TXN] = {"txn", "txn"}};
    if (is_swap(request)) {
        return "cas";
    }
    return request->kind == WIRE_KV ? operations[request->op.kind][is_of_one_key(&request->op)]
                                    : wire_request_text(request->kind);
}

/* True if the request neither changes a register nor reads its current value. */
static bool is_ignored_by_registers(const struct wire_request *request)
{
    if (request->kind != WIRE_KV) { /* The end of a lease deletes keys. */
        return request->kind != WIRE_LEASE_GRANT && request->kind != WIRE_LEASE_REVOKE;
    }
    return (request->op.kind == KV_RANGE || request->op.kind == KV_PUT) && !is_of_one_key(&request->op);
}

static void put_swap(const struct kv_txn *swap, FILE *out)
{
    fputc('[', out);
    report_export_quoted(swap->compares->key, out);
    fputs(" [", out);
    if (swap->compares->target == KV_COMPARE_VALUE) {
        report_export_quoted(swap->compares->value, out);
    } else {
        fputs("nil", out);
    }
    fputc(' ', out);
    report_export_quoted(swap->success->value, out);
    fputs("]]", out);
}

/* Jepsen's [key value] tuple for independent registers, or nil. */
static void put_value(const struct wire_request *request, const struct wire_response *answer, FILE *out)
{
    if (is_swap(request)) {
        put_swap(request->op.txn, out);
        return;
    }
    if (request->kind != WIRE_KV || request->op.kind == KV_TXN) {
        fputs("nil", out);
        return;
    }
    fputc('[', out);
    report_export_quoted(request->op.key, out);
    fputc(' ', out);
    if (request->op.kind == KV_PUT) {
        report_export_quoted(request->op.value, out);
    } else if (answer && request->op.kind == KV_RANGE && answer->result.record_count > 0) {
        report_export_quoted(answer->result.records[0].value, out);
    } else {
        fputs("nil", out);
    }
    fputc(']', out);
}

static bool is_mismatch(const struct wire_request *request, const struct wire_response *answer)
{
    return is_swap(request) && answer->status == BASE_OK && !answer->result.succeeded;
}

static void put_line(struct state *state, const struct line *line, FILE *out)
{
    const struct wire_request *request = &line->request->request;
    const struct wire_response *answer = line->reply ? &line->reply->response : NULL;
    fprintf(out, "{:index %" PRIu64 ", :time %" PRIu64 ", ", state->index++, line->time_ns);
    if (is_ignored_by_registers(request)) {
        fprintf(out, ":type :info, :process :nemesis, :f :%s, :value nil}\n", function_of(request));
        return;
    }
    if (!is_swap(request)) {
        state->has_hidden_writes |=
            request->kind != WIRE_KV || request->op.kind == KV_TXN || !is_of_one_key(&request->op);
    }
    fprintf(out, ":type :%s, :process %zu, :f :%s, :value ", line->type, line->process, function_of(request));
    put_value(request, answer, out);
    if (answer && answer->status != BASE_OK) {
        fputs(", :error ", out);
        report_export_quoted(base_bytes_of(base_status_text(answer->status)), out);
    } else if (answer && is_mismatch(request, answer)) {
        fputs(", :mismatch? true", out);
    }
    fputs("}\n", out);
}

static struct wire_message *copy_of(const struct wire_message *message)
{
    return wire_flatten(message, sim_allocate(wire_flat_size(message)));
}

/* `answer` is NULL for an invocation. */
static struct line *add_line(struct state *state, uint64_t time_ns, size_t process,
                             const struct wire_request *request, const struct wire_response *answer)
{
    state->lines = campaign_grow(state->lines, state->line_count, sizeof *state->lines);
    state->processes[process].line = state->line_count;
    struct line *line = &state->lines[state->line_count++];
    *line = (struct line){.time_ns = time_ns, .type = "invoke", .process = process};
    line->request = copy_of(&(struct wire_message){.kind = WIRE_REQUEST, .request = *request});
    if (answer) {
        line->type = answer->status == BASE_OK && !is_mismatch(request, answer) ? "ok" : "fail";
        line->reply = copy_of(&(struct wire_message){.kind = WIRE_RESPONSE, .response = *answer});
    }
    return line;
}

static void replace_line(struct state *state, uint64_t time_ns, size_t process,
                         const struct wire_response *answer)
{
    struct line *old = &state->lines[state->processes[process].line];
    old->type = NULL;
    (void)add_line(state, time_ns, process, &old->request->request, answer);
}

static void on_attempt(void *context, const struct sim_attempt *attempt)
{
    struct state *state = context;
    const struct wire_message *message = attempt->message;
    for (size_t slot = 0; slot < state->count; slot++) {
        struct process *process = &state->processes[slot];
        if (attempt->call != 0 && process->call == attempt->call + 1) {
            process->request_id = message->request.id;
            replace_line(state, attempt->time_ns, slot, NULL);
        } else if (message->kind == WIRE_RESPONSE && process->machine == attempt->client &&
                   process->request_id == message->response.id) {
            process->request_id = 0;
            if (process->is_retired && !check_outcome_is_unknown(message->response.status)) {
                replace_line(state, attempt->time_ns, slot, &message->response);
            }
        }
    }
}

static void put_event(void *context, const struct sim_event *event, const struct sim_recorder *recorder,
                      const struct campaign_names *names, FILE *out)
{
    struct state *state = context;
    (void)names;
    (void)out;
    if (event->kind == SIM_EVENT_INVOKE && recorder && recorder->asked) {
        (void)add_line(state, event->time_ns, begin_call(state, event), recorder->asked, NULL);
        return;
    }
    size_t slot = event->kind == SIM_EVENT_RETURN ? slot_of(state, event) : state->count;
    if (slot == state->count || !recorder || !recorder->asked || !recorder->answer) {
        return;
    }
    bool is_unknown = event->fields[2] != 0;
    struct line *line = add_line(state, event->time_ns, slot, recorder->asked, recorder->answer);
    if (is_unknown) {
        line->type = "info";
    }
    state->processes[slot].call = 0;
    state->processes[slot].is_retired = is_unknown || state->processes[slot].request_id != 0;
}

static const char *finish(void *context, FILE *out)
{
    static const char warning[] = "register checkers cannot check this history: it uses leases, transactions "
                                  "or range deletes, whose writes are not exported";
    struct state *state = context;
    for (size_t i = 0; i < state->line_count; i++) {
        if (state->lines[i].type) {
            put_line(state, &state->lines[i], out);
        }
    }
    if (!state->has_hidden_writes) {
        return NULL;
    }
    fprintf(out, "; %s\n", warning);
    return warning;
}

static void release(void *context)
{
    struct state *state = context;
    for (size_t i = 0; i < state->line_count; i++) {
        free(state->lines[i].request);
        free(state->lines[i].reply);
    }
    free(state->lines);
    free(state->processes);
}

const struct report_form report_form_edn = {.end = ".edn",
                                            .state_size = sizeof(struct state),
                                            .event = put_event,
                                            .attempt = on_attempt,
                                            .finish = finish,
                                            .release = release};
