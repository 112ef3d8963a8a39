/* A model runs one workload on a driver, and knows whether the run owes evidence for it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/rules/access.h"
#include "sim/world/ending/rules/usage.h"
#include "tests/world/ending/law.h"

#include <criterion/criterion.h>
#include <string.h>

#define STORE (CHECK_BIT(HISTORY) | CHECK_BIT(DURABILITY) | CHECK_BIT(STORE) | CHECK_BIT(PROGRESS))
#define OPERATIONS (CHECK_BIT(LEASE) | CHECK_BIT(ISOLATION) | CHECK_BIT(LOG))

static struct ending_workload workloads[ENDING_WORKLOAD_COUNT];

static struct ending_usage settled_run(void)
{
    memset(workloads, 0, sizeof workloads);
    return (struct ending_usage){.run = {.guarantees = STORE | OPERATIONS,
                                         .member_count = 2,
                                         .has_written = true},
                                 .workloads = workloads,
                                 .is_settled = true,
                                 .has_driver = true,
                                 .has_registers = true};
}

static void cut_short(struct ending_usage *usage)
{
    enum { UNSETTLED, NO_FINAL_WRITE, TRIAL, WAYS } way = law_below(WAYS);
    usage->is_settled = way != UNSETTLED;
    usage->run.has_written = way != NO_FINAL_WRITE;
    usage->run.scenario.is_trial = way == TRIAL;
}

/* `has_written`: the client has written successfully since the workload's last failure. */
static void fail(enum ending_workload_kind kind, enum base_status status, bool has_written)
{
    uint64_t last_ns = workloads[kind].failed_ns;
    workloads[kind].was_sent = true;
    ending_workload_failed(&workloads[kind], (struct ending_failure){.status = status, .has_fault = true},
                           last_ns + has_written, last_ns + SECOND);
}

Test(ending_usage, a_workload_that_fails_without_a_cause_is_unused)
{
    static const enum ending_workload_kind kinds[] = {ENDING_GET, ENDING_GRANT, ENDING_TRANSACT,
                                                      ENDING_ENQUEUE};
    static const uint64_t guarantees[] = {0, CHECK_BIT(LEASE), CHECK_BIT(ISOLATION), CHECK_BIT(LOG)};
    while (law_next()) {
        enum {
            INVALID,
            FAILS_ALONE,
            OTHER_ASSERTION,
            FAILS_RARELY,
            FAILS_WITH_ALL,
            ASSERTED,
            INTENDED,
            CUT_SHORT,
            STORIES
        } story = law_below(STORIES);
        uint32_t row = law_below(COUNT_OF(kinds));
        enum ending_workload_kind kind = kinds[row];
        struct ending_usage usage = settled_run();
        if (story == INVALID) {
            fail(kind, BASE_INVALID, false);
        } else { /* Four failures have three successful writes between them. */
            for (uint64_t count = law_reaching(4, story != FAILS_RARELY); count > 0; count--) {
                fail(kind, BASE_TIMEOUT, story != FAILS_WITH_ALL);
            }
        }
        workloads[kind].precedes_assertion = story == ASSERTED || story == OTHER_ASSERTION;
        workloads[kind].outcomes.is_asserted = story == ASSERTED;
        usage.run.scenario.intents = (story == INTENDED) << SIM_INTENT_FAILED_REQUESTS;
        if (story == CUT_SHORT) {
            cut_short(&usage);
        }

        struct ending_uses uses = ending_uses_of(&usage);
        LAW_IS(story <= OTHER_ASSERTION ? ENDING_UNUSED : ENDING_EXCUSED, uses.workloads[kind]);
        LAW_IS(story <= OTHER_ASSERTION ? guarantees[row] : 0, uses.due & OPERATIONS);
        LAW_IS(ENDING_EXCUSED, uses.writes);

        usage.is_fuzzing = true;
        LAW_IS(story != CUT_SHORT ? guarantees[row] : 0, ending_uses_of(&usage).due & OPERATIONS);
        workloads[kind].outcomes.has_succeeded = true;
        LAW_IS(ENDING_USED, ending_uses_of(&usage).workloads[kind]);
    }
}

Test(ending_usage, an_administrative_request_that_is_always_refused_is_unused)
{
    static const enum base_status refusals[] = {BASE_MEMBER_NOT_FOUND,
                                                BASE_MEMBER_NOT_LEARNER,
                                                BASE_LEARNER_NOT_READY,
                                                BASE_TOO_MANY_LEARNERS,
                                                BASE_NOT_ENOUGH_STARTED_MEMBERS,
                                                BASE_BAD_LEADER_TRANSFEREE,
                                                BASE_FUTURE_REVISION,
                                                BASE_UNHEALTHY};
    while (law_next()) {
        enum { REFUSED, ONCE_UNKNOWN, RANDOM, STORIES } story = law_below(STORIES);
        enum ending_workload_kind kind = law_between(ENDING_ADD_MEMBER, ENDING_COMPACT);
        struct ending_usage usage = settled_run();
        usage.is_random = story == RANDOM;
        uint32_t count = law_between(1, 5);
        uint32_t unknown = story == ONCE_UNKNOWN ? law_below(count) : count;
        for (uint32_t attempt = 0; attempt < count; attempt++) {
            fail(kind, attempt == unknown ? BASE_TIMEOUT : LAW_ONE_OF(refusals), true);
        }

        LAW_IS(story == REFUSED ? ENDING_UNUSED : ENDING_EXCUSED, ending_uses_of(&usage).workloads[kind]);
    }
}

Test(ending_usage, a_watch_owes_a_delivery_after_an_undisturbed_write)
{
    while (law_next()) {
        enum {
            SILENT,
            DELIVERED,
            UNCHECKED,
            NO_WRITE,
            FAULT,
            TRIGGER,
            NO_WATCH,
            STORIES
        } story = law_below(STORIES);
        static const enum ending_use uses[STORIES] = {[SILENT] = ENDING_UNUSED, [DELIVERED] = ENDING_USED};
        struct ending_usage usage = settled_run();
        workloads[ENDING_WATCH].was_sent = workloads[ENDING_WATCH].outcomes.has_succeeded = story != NO_WATCH;
        usage.exercised = story == DELIVERED ? CHECK_BIT(WATCH) : STORE;
        usage.run.plan.running = story == UNCHECKED ? STORE : CHECK_BIT(WATCH);
        usage.run.history.writes.has_succeeded = story != NO_WRITE;
        usage.run.has_fault = story == FAULT;
        usage.has_trigger = story == TRIGGER;

        LAW_IS(uses[story], ending_uses_of(&usage).workloads[ENDING_WATCH]);
    }
}

Test(ending_usage, a_run_owes_the_guarantees_that_it_can_test)
{
    while (law_next()) {
        enum {
            PLAIN,
            DEFAULT_FUZZER,
            NO_REGISTERS,
            ONE_MEMBER,
            DISABLED,
            UNSUPPORTED,
            LOSSY,
            CORE,
            CUT_SHORT,
            STORIES
        } story = law_below(STORIES);
        static const uint64_t due[STORIES] = {
            [PLAIN] = STORE,
            [DEFAULT_FUZZER] = STORE | OPERATIONS,
            [NO_REGISTERS] = STORE & ~CHECK_BIT(HISTORY),
            [ONE_MEMBER] = STORE & ~CHECK_BIT(STORE),
        };
        struct ending_usage usage = settled_run();
        usage.run.guarantees = law_between(0, UINT64_MAX - 1);
        usage.must_test_all = story == DEFAULT_FUZZER;
        usage.has_registers = story != NO_REGISTERS;
        usage.run.member_count -= story == ONE_MEMBER;
        usage.disabled = story == DISABLED ? STORE : 0;
        usage.run.plan.unsupported = story == UNSUPPORTED ? STORE : 0;
        usage.run.scenario.is_lossy = story == LOSSY;
        usage.has_driver = story != CORE;
        usage.has_generator = true;
        if (story == CUT_SHORT) {
            cut_short(&usage);
        }

        struct ending_uses uses = ending_uses_of(&usage);
        LAW_IS(due[story] & usage.run.guarantees, uses.due);
        LAW_IS(story != CORE && usage.is_settled, uses.covers_driver);
        LAW_IS(story == CUT_SHORT ? ENDING_EXCUSED : ENDING_UNUSED, uses.generator);
    }
}

Test(ending_usage, an_unobserved_client_hides_writes_that_nothing_else_checks)
{
    while (law_next()) {
        enum { HIDDEN, READ_BACK, ASSERTED, NO_OWN_WRITE, CUT_SHORT, STORIES } story = law_below(STORIES);
        static const enum ending_use writes[STORIES] = {[HIDDEN] = ENDING_UNUSED, [READ_BACK] = ENDING_USED};
        struct ending_usage usage = settled_run();
        usage.has_unobserved_client = true;
        usage.are_writes_hidden = story != READ_BACK;
        workloads[ENDING_PUT].was_sent = workloads[ENDING_PUT].outcomes.has_succeeded = story != NO_OWN_WRITE;
        workloads[ENDING_PUT].precedes_assertion = story == ASSERTED;
        if (story == CUT_SHORT) {
            cut_short(&usage);
        }

        LAW_IS(writes[story], ending_uses_of(&usage).writes);
        LAW_IS(story <= READ_BACK ? STORE : 0, ending_uses_of(&usage).due);
    }
}

Test(ending_usage, each_request_has_its_workload_access_and_evidence)
{
    const struct {
        struct wire_request request;
        const char *workload;
        enum sim_access access;
        bool checks_missing_lease;
    } rows[] = {
        {{.kind = WIRE_KV, .op = {.kind = KV_RANGE}}, "get", SIM_ACCESS_READ, false},
        {{.kind = WIRE_KV, .op = {.kind = KV_PUT}}, "put", SIM_ACCESS_WRITE, false},
        {{.kind = WIRE_KV, .op = {.kind = KV_DELETE_RANGE}}, "delete", SIM_ACCESS_WRITE, false},
        {{.kind = WIRE_LEASE_GRANT, .op = {.kind = KV_TXN}}, "grant", SIM_ACCESS_WRITE, false},
        {{.kind = WIRE_LEASE_REVOKE}, "revoke", SIM_ACCESS_WRITE, true},
        {{.kind = WIRE_LEASE_KEEPALIVE}, "keepalive", SIM_ACCESS_READ, true},
        {{.kind = WIRE_LEASE_TIME_TO_LIVE}, "", SIM_ACCESS_READ, false},
        {{.kind = WIRE_LEASE_LEASES}, "", SIM_ACCESS_READ, false},
        {{.kind = WIRE_MEMBER_PROMOTE}, "promotion", SIM_ACCESS_NONE, false},
        {{.kind = WIRE_STATUS}, "", SIM_ACCESS_NONE, false},
        {{.kind = WIRE_OPERATION, .operation = {.function = base_bytes_of("enqueue")}},
         "enqueue",
         SIM_ACCESS_WRITE,
         false},
    };
    for (size_t row = 0; row < COUNT_OF(rows); row++) {
        const struct wire_request *request = &rows[row].request;
        enum ending_workload_kind kind = ending_workload_of(request);
        LAW_READS(rows[row].workload, kind == ENDING_WORKLOAD_COUNT ? "" : ending_workload_name(kind));
        LAW_IS(rows[row].access, sim_access_of(request));
        LAW_IS(rows[row].checks_missing_lease, ending_is_evidence(request, BASE_LEASE_NOT_FOUND));
        LAW_IS(true, ending_is_evidence(request, BASE_OK));
        LAW_IS(true, ending_is_evidence(request, BASE_PERMISSION_DENIED));
        LAW_IS(true, ending_is_evidence(request, BASE_COMPACTED));
        LAW_IS(false, ending_is_evidence(request, BASE_TIMEOUT));
    }
}
