/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/evidence/used.h"

#include "sim/check/client/other_clients.h"
#include "sim/check/evidence.h"
#include "sim/world/client/operation.h"
#include "sim/world/ending/evidence/state.h"
#include "sim/world/faults/record.h"

/* The bits above those of the workloads stand for reads and writes. */
enum { READS_BIT = 1 << ENDING_WORKLOAD_COUNT, WRITES_BIT = READS_BIT << 1 };

uint32_t sim_used_kinds_of(const struct wire_request *request)
{
    uint32_t kinds = 0;
    enum ending_workload_kind kind = ending_workload_of(request);
    if (kind != ENDING_WORKLOAD_COUNT) {
        kinds |= UINT32_C(1) << kind;
    }
    if (sim_access_of(request) == SIM_ACCESS_READ) {
        kinds |= READS_BIT;
    } else if (sim_access_of(request) == SIM_ACCESS_WRITE) {
        kinds |= WRITES_BIT;
    }
    return kinds;
}

static struct ending_workload *workload_of(const struct sim_world *world, uint32_t client,
                                           const struct wire_request *request)
{
    enum ending_workload_kind kind = ending_workload_of(request);
    if (kind == ENDING_WORKLOAD_COUNT || sim_client_is_probe(world, client)) {
        return NULL;
    }
    return &world->served->workloads[kind];
}

void sim_used_asserted(struct sim_world *world, uint32_t failed_kinds)
{
    struct sim_served *served = world->served;
    for (size_t kind = 0; kind < ENDING_WORKLOAD_COUNT; kind++) {
        struct ending_workload *workload = &served->workloads[kind];
        workload->precedes_assertion |= workload->was_sent;
        workload->outcomes.is_asserted |= workload->was_sent && (failed_kinds >> kind & 1);
    }
    served->history.reads.is_asserted |= served->history.reads.has_failed && (failed_kinds & READS_BIT);
    served->history.writes.is_asserted |= served->history.writes.has_failed && (failed_kinds & WRITES_BIT);
}

void sim_used_generating(struct sim_world *world)
{
    world->served->has_generator = true;
}

void sim_used_sent(struct sim_world *world, uint32_t client, const struct wire_request *request)
{
    world->served->has_sent_since |= world->served->has_generator && !sim_client_is_probe(world, client);
    struct ending_workload *workload = workload_of(world, client, request);
    if (workload) {
        workload->was_sent = true;
    }
}

void sim_used_returned(struct sim_world *world, uint32_t client, const struct wire_request *request,
                       const struct wire_response *response)
{
    struct ending_workload *workload = workload_of(world, client, request);
    if (!workload) {
        return;
    }
    struct served_client *caller = served_client_at(world->served, client);
    if (response->status == BASE_OK && sim_access_of(request) == SIM_ACCESS_WRITE) {
        caller->written_ns = world->now_ns;
    }
    if (ending_is_evidence(request, response->status)) {
        workload->outcomes.has_succeeded = true;
    } else if (!workload->outcomes.has_succeeded) {
        ending_workload_failed(workload, served_observe_failure(world, response->status), caller->written_ns,
                               world->now_ns);
    }
}

static struct ending_usage observe_usage(const struct sim_world *world, bool must_test_all, bool is_random)
{
    const struct sim_target *target = world->target;
    struct ending_usage usage = {
        .run = served_observe_run(world),
        .workloads = world->served->workloads,
        .has_generator = world->served->has_generator,
        .has_generated = world->served->has_sent_since,
        .is_settled = world->is_settled,
        .is_random = is_random || world->faults->has_nemesis,
        .is_fuzzing = target->choices.is_fuzzing,
        .must_test_all = must_test_all,
        .has_trigger = world->recorder.triggering.point != NULL,
        .has_driver = target->hooks != NULL,
        .has_registers = sim_has_registers(world),
        .has_unobserved_client = check_had_unobserved_client(world->check),
        .are_writes_hidden = check_hides_all_writes(world->check),
        .disabled = (world->options.checks_off & ~target->choices.checks.forced) | target->choices.checks.off,
    };
    for (enum check_judge checker = 0; checker < CHECK_COUNT; checker++) {
        usage.exercised |= (uint64_t)(check_armed(world->check, checker) > 0) << checker;
    }
    return usage;
}

static void count(struct check *check, enum check_evidence_kind kind, const char *subject,
                  enum ending_use use)
{
    if (use != ENDING_EXCUSED) {
        check_evidence_count(check, kind, subject, use == ENDING_USED);
    }
}

static void count_guarantees(struct check *check, const struct ending_uses *uses, uint64_t exercised)
{
    for (enum check_judge checker = 0; checker < CHECK_COUNT; checker++) {
        if (uses->declared >> checker & 1) {
            bool has_evidence = exercised >> checker & 1;
            bool is_counted = has_evidence || (uses->due >> checker & 1);
            check_evidence_count(check,
                                 is_counted ? CHECK_EVIDENCE_USED_GUARANTEE : CHECK_EVIDENCE_IDLE_GUARANTEE,
                                 check_info(checker)->name, has_evidence);
        }
    }
}

/* A driver may have kept the template's guarantees when it gained further operations. */
static void count_unchecked_operations(struct sim_world *world)
{
    static const struct {
        const char *name;
        enum sim_capability capability;
        enum check_judge checker;
    } rows[] = {
        {"leases", SIM_CAN_LEASES, CHECK_LEASE}, {"transactions", SIM_CAN_TRANSACTIONS, CHECK_ISOLATION},
        {"logs", SIM_CAN_LOGS, CHECK_LOG},       {"sets", SIM_CAN_SETS, CHECK_LOG},
        {"queues", SIM_CAN_QUEUES, CHECK_LOG},
    };

    uint64_t checked = world->target->guarantees | check_plan_of(world->check).running;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        if (sim_world_can(world, rows[i].capability) && !(checked >> rows[i].checker & 1)) {
            check_evidence_add(world->check,
                               (struct check_evidence){.kind = CHECK_EVIDENCE_UNCHECKED_OPERATIONS,
                                                       .subject = rows[i].name,
                                                       .detail = check_info(rows[i].checker)->name});
        }
    }
}

void sim_used_conclude(struct sim_world *world, bool must_test_all, bool is_random)
{
    if (world->member_count == 0) {
        return;
    }
    struct ending_usage usage = observe_usage(world, must_test_all, is_random);
    struct ending_uses uses = ending_uses_of(&usage);

    for (enum ending_workload_kind kind = 0; kind < ENDING_WORKLOAD_COUNT; kind++) {
        count(world->check, CHECK_EVIDENCE_USED_WORKLOAD, ending_workload_name(kind), uses.workloads[kind]);
    }
    count(world->check, CHECK_EVIDENCE_USED_WORKLOAD, "generated request", uses.generator);
    if (uses.covers_driver) {
        count_unchecked_operations(world);
        count(world->check, CHECK_EVIDENCE_USED_WRITES, "", uses.writes);
        count_guarantees(world->check, &uses, usage.exercised);
    }
}
