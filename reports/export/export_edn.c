/* A Jepsen history: one line per invocation and one per completion. A process has one operation in flight
 * and retires after an unknown outcome, so one client may map to several processes.
 *
 * Writes by transactions, range deletes and lease expiry are not exported, which causes a warning.
 * Operations that do not affect registers, such as range or historical reads, are attributed to the
 * nemesis, which checkers ignore. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/base/status.h"
#include "core/wire/wire.h"
#include "reports/export/export_forms.h"
#include "sim/campaign/memory.h"

#include <inttypes.h>
#include <stdlib.h>

struct process {
    uint64_t call; /* 0 while idle. */
    uint32_t machine;
    bool is_retired;
};

struct state {
    struct process *processes;
    size_t count;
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

static const char *function_of(const struct wire_request *request)
{
    static const char *const operations[][2] = {[KV_RANGE] = {"range", "read"},
                                                [KV_PUT] = {"touch", "write"},
                                                [KV_DELETE_RANGE] = {"delete-range", "delete"},
                                                [KV_TXN] = {"txn", "txn"}};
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

/* Jepsen's [key value] tuple for independent registers, or nil. */
static void put_value(const struct wire_request *request, const struct wire_response *answer, FILE *out)
{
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

static void put_operation(struct state *state, const struct sim_event *event, const char *type,
                          size_t process, const struct sim_recorder *recorder, FILE *out)
{
    fprintf(out, "{:index %" PRIu64 ", :time %" PRIu64 ", ", state->index++, event->time_ns);
    if (is_ignored_by_registers(recorder->asked)) {
        fprintf(out, ":type :info, :process :nemesis, :f :%s, :value nil}\n", function_of(recorder->asked));
        return;
    }
    const struct wire_request *request = recorder->asked;
    state->has_hidden_writes |=
        request->kind != WIRE_KV || request->op.kind == KV_TXN || !is_of_one_key(&request->op);
    fprintf(out, ":type :%s, :process %zu, :f :%s, :value ", type, process, function_of(recorder->asked));
    put_value(recorder->asked, recorder->answer, out);
    if (recorder->answer && recorder->answer->status != BASE_OK) {
        fputs(", :error ", out);
        report_export_quoted(base_bytes_of(base_status_text(recorder->answer->status)), out);
    }
    fputs("}\n", out);
}

static void put_event(void *context, const struct sim_event *event, const struct sim_recorder *recorder,
                      const struct campaign_names *names, FILE *out)
{
    struct state *state = context;
    (void)names;
    if (event->kind == SIM_EVENT_INVOKE && recorder && recorder->asked) {
        put_operation(state, event, "invoke", begin_call(state, event), recorder, out);
        return;
    }
    size_t slot = event->kind == SIM_EVENT_RETURN ? slot_of(state, event) : state->count;
    if (slot == state->count || !recorder || !recorder->asked || !recorder->answer) {
        return;
    }
    bool is_unknown = event->fields[2] != 0;
    put_operation(state, event,
                  is_unknown                            ? "info"
                  : recorder->answer->status == BASE_OK ? "ok"
                                                        : "fail",
                  slot, recorder, out);
    state->processes[slot].call = 0;
    state->processes[slot].is_retired = is_unknown;
}

static const char *finish(void *context, FILE *out)
{
    static const char warning[] = "register checkers cannot check this history: it uses leases, transactions "
                                  "or range deletes, whose writes are not exported";
    const struct state *state = context;
    if (!state->has_hidden_writes) {
        return NULL;
    }
    fprintf(out, "; %s\n", warning);
    return warning;
}

static void release(void *context)
{
    struct state *state = context;
    free(state->processes);
}

const struct report_form report_form_edn = {.end = ".edn",
                                            .state_size = sizeof(struct state),
                                            .event = put_event,
                                            .finish = finish,
                                            .release = release};
