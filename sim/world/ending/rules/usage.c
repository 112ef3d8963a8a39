/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/rules/usage.h"

#include <assert.h>

enum { DOUBT_COUNT_MAX = 3 };

#define OPERATION_GUARANTEES (CHECK_BIT(LEASE) | CHECK_BIT(ISOLATION) | CHECK_BIT(LOG))
/* The final write and reads test these in every run. */
#define STORE_GUARANTEES (CHECK_BIT(HISTORY) | CHECK_BIT(DURABILITY) | CHECK_BIT(STORE) | CHECK_BIT(PROGRESS))

struct kind {
    const char *name; /* For a general operation, its function. */
    enum wire_request_kind request;
    enum kv_op_kind operation; /* For WIRE_KV. */
    uint64_t guarantee;        /* The guarantee that only such requests test, or 0. */
};

static const struct kind kinds[ENDING_WORKLOAD_COUNT] = {
    [ENDING_GET] = {"get", WIRE_KV, KV_RANGE, .guarantee = 0},
    [ENDING_PUT] = {"put", WIRE_KV, KV_PUT, .guarantee = 0},
    [ENDING_DELETE] = {"delete", WIRE_KV, KV_DELETE_RANGE, .guarantee = 0},
    [ENDING_TXN] = {"swap or transaction", WIRE_KV, KV_TXN, .guarantee = 0},
    [ENDING_GRANT] = {"grant", WIRE_LEASE_GRANT, .guarantee = CHECK_BIT(LEASE)},
    [ENDING_KEEPALIVE] = {"keepalive", WIRE_LEASE_KEEPALIVE, .guarantee = 0},
    [ENDING_REVOKE] = {"revoke", WIRE_LEASE_REVOKE, .guarantee = 0},
    [ENDING_WATCH] = {"watch", WIRE_WATCH_CREATE, .guarantee = 0},
    [ENDING_ADD_MEMBER] = {"addition of a member", WIRE_MEMBER_ADD, .guarantee = 0},
    [ENDING_REMOVE_MEMBER] = {"removal of a member", WIRE_MEMBER_REMOVE, .guarantee = 0},
    [ENDING_PROMOTE] = {"promotion", WIRE_MEMBER_PROMOTE, .guarantee = 0},
    [ENDING_CHANGE_MEMBERS] = {"joint membership change", WIRE_MEMBER_CHANGE, .guarantee = 0},
    [ENDING_TRANSFER] = {"leadership transfer", WIRE_MOVE_LEADER, .guarantee = 0},
    [ENDING_COMPACT] = {"compaction", WIRE_COMPACT, .guarantee = 0},
    [ENDING_TRANSACT] = {"txn", WIRE_OPERATION, .guarantee = CHECK_BIT(ISOLATION)},
    [ENDING_APPEND] = {"send", WIRE_OPERATION, .guarantee = CHECK_BIT(LOG)},
    [ENDING_ADD] = {"add", WIRE_OPERATION, .guarantee = CHECK_BIT(LOG)},
    [ENDING_ENQUEUE] = {"enqueue", WIRE_OPERATION, .guarantee = CHECK_BIT(LOG)},
    [ENDING_DEQUEUE] = {"dequeue", WIRE_OPERATION, .guarantee = 0},
};

static bool is_of_kind(const struct wire_request *request, const struct kind *kind)
{
    if (request->kind != kind->request) {
        return false;
    }
    if (request->kind == WIRE_OPERATION) {
        return base_bytes_equal(request->operation.function, base_bytes_of(kind->name));
    }
    return request->kind != WIRE_KV || request->op.kind == kind->operation;
}

enum ending_workload_kind ending_workload_of(const struct wire_request *request)
{
    for (enum ending_workload_kind kind = 0; kind < ENDING_WORKLOAD_COUNT; kind++) {
        if (is_of_kind(request, &kinds[kind])) {
            return kind;
        }
    }
    return ENDING_WORKLOAD_COUNT;
}

const char *ending_workload_name(enum ending_workload_kind kind)
{
    assert(kind < ENDING_WORKLOAD_COUNT);
    return kinds[kind].name;
}

/* --- replies --- */

/* The checkers examine these refusals as they do a success. */
bool ending_is_evidence(const struct wire_request *request, enum base_status status)
{
    bool is_about_lease = request->kind == WIRE_LEASE_KEEPALIVE || request->kind == WIRE_LEASE_REVOKE;
    return status == BASE_OK || (is_about_lease && status == BASE_LEASE_NOT_FOUND) ||
           status == BASE_PERMISSION_DENIED || status == BASE_COMPACTED;
}

/* The cluster has rejected an administrative request for what it asks, so the scenario has tested something else. */
static bool is_refusal(enum base_status status)
{
    return status == BASE_MEMBER_NOT_FOUND || status == BASE_MEMBER_NOT_LEARNER ||
           status == BASE_LEARNER_NOT_READY || status == BASE_TOO_MANY_LEARNERS ||
           status == BASE_NOT_ENOUGH_STARTED_MEMBERS || status == BASE_BAD_LEADER_TRANSFEREE ||
           status == BASE_FUTURE_REVISION || status == BASE_UNHEALTHY;
}

void ending_workload_failed(struct ending_workload *workload, struct ending_failure failure,
                            uint64_t written_ns, uint64_t now_ns)
{
    bool is_first = !workload->outcomes.has_failed;
    ending_note_failure(&workload->outcomes, failure, now_ns);
    workload->doubt_count += !is_first && written_ns > workload->failed_ns;
    workload->failed_ns = now_ns;

    /* After an attempt with an unknown outcome, a refusal may mean that the attempt succeeded. */
    workload->was_refused = is_refusal(failure.status) && (workload->was_refused || is_first);
}

/* --- the end of the run --- */

static enum ending_use use_of(bool has_evidence, bool is_due)
{
    if (has_evidence) {
        return ENDING_USED;
    }
    return is_due ? ENDING_UNUSED : ENDING_EXCUSED;
}

/* Without a final write, the fact that the cluster served is waived or missing. */
static bool is_excused(const struct ending_usage *usage)
{
    return !usage->is_settled || !usage->run.has_written || usage->run.scenario.is_trial;
}

static bool is_administrative(enum ending_workload_kind kind)
{
    return kind >= ENDING_ADD_MEMBER && kind <= ENDING_COMPACT;
}

static bool is_workload_due(const struct ending_usage *usage, enum ending_workload_kind kind)
{
    const struct ending_run *run = &usage->run;
    const struct ending_workload *workload = &usage->workloads[kind];
    bool is_intended =
        ending_intends(run->scenario, SIM_INTENT_FAILED_REQUESTS) || workload->outcomes.is_asserted;
    if (is_intended || is_excused(usage)) {
        return false;
    }

    if (is_administrative(kind)) {
        return workload->was_refused && !usage->is_random;
    }
    if (kind == ENDING_WATCH) {
        return (run->plan.running & CHECK_BIT(WATCH)) && run->history.writes.has_succeeded &&
               !run->has_fault && !usage->has_trigger;
    }
    return workload->outcomes.is_broken || workload->doubt_count >= DOUBT_COUNT_MAX;
}

static bool has_evidence(const struct ending_usage *usage, enum ending_workload_kind kind)
{
    if (kind == ENDING_WATCH) {
        return (usage->exercised & CHECK_BIT(WATCH)) != 0;
    }
    return usage->workloads[kind].outcomes.has_succeeded;
}

/* With a driver, an unobserved client voids what is known about every key. A scenario that only runs such clients,
 * or asserts what it wrote, relies on checks of its own. */
static bool relies_on_checkers(const struct ending_usage *usage)
{
    const struct ending_workload *puts = &usage->workloads[ENDING_PUT];
    return !usage->has_unobserved_client || (puts->outcomes.has_succeeded && !puts->precedes_assertion);
}

static uint64_t due_guarantees(const struct ending_usage *usage)
{
    if (is_excused(usage)) {
        return 0;
    }

    uint64_t due = usage->must_test_all ? OPERATION_GUARANTEES : 0;
    for (enum ending_workload_kind kind = 0; kind < ENDING_WORKLOAD_COUNT; kind++) {
        if (usage->workloads[kind].was_sent && (is_workload_due(usage, kind) || usage->is_fuzzing)) {
            due |= kinds[kind].guarantee;
        }
    }
    if (!usage->run.scenario.is_lossy && relies_on_checkers(usage)) {
        due |= STORE_GUARANTEES;
    }

    if (!usage->has_registers) {
        due &= ~CHECK_BIT(HISTORY);
    }
    if (usage->run.member_count < 2) {
        due &= ~CHECK_BIT(STORE);
    }
    return due;
}

/* A fuzzer's user has not written its requests, so the driver's untested guarantee is the reason to report. */
static bool is_left_to_guarantee(const struct ending_usage *usage, enum ending_workload_kind kind)
{
    uint64_t checked = usage->run.guarantees & ~usage->disabled & ~usage->run.plan.unsupported;
    uint64_t untested = checked & OPERATION_GUARANTEES & ~usage->exercised;
    return usage->is_fuzzing && usage->has_driver && usage->is_settled &&
           (kinds[kind].guarantee & untested) != 0;
}

struct ending_uses ending_uses_of(const struct ending_usage *usage)
{
    struct ending_uses uses = {.covers_driver = usage->has_driver && usage->is_settled};
    for (enum ending_workload_kind kind = 0; kind < ENDING_WORKLOAD_COUNT; kind++) {
        if (usage->workloads[kind].was_sent) {
            bool is_due = is_workload_due(usage, kind) && !is_left_to_guarantee(usage, kind);
            uses.workloads[kind] = use_of(has_evidence(usage, kind), is_due);
        }
    }
    if (usage->has_generator) {
        uses.generator = use_of(usage->has_generated, !is_excused(usage));
    }
    if (!uses.covers_driver) {
        return uses;
    }

    if (has_evidence(usage, ENDING_PUT)) {
        uses.writes = use_of(!usage->are_writes_hidden, !is_excused(usage) && relies_on_checkers(usage));
    }
    uses.declared = usage->run.guarantees & (STORE_GUARANTEES | OPERATION_GUARANTEES | CHECK_BIT(PERSISTED));
    uses.declared &= ~usage->disabled & ~usage->run.plan.unsupported;
    uses.due = uses.declared & due_guarantees(usage);
    return uses;
}
