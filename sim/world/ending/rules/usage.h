/* A workload is one kind of request. Its evidence is a reply that a checker can examine; that of a watch is a delivery,
 * which is due once the scenario has written something, unless it tests that a fault or an injection point causes
 * no event.
 *
 * A workload without evidence is excused if the scenario intends that, or if its faults explain the failures.
 * They do not if the same clients keep writing successfully between those failures. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_RULES_USAGE_H
#define SIM_WORLD_ENDING_RULES_USAGE_H

#include "sim/world/ending/rules/served.h"

enum ending_workload_kind {
    ENDING_GET,
    ENDING_PUT,
    ENDING_DELETE,
    ENDING_TXN,
    ENDING_GRANT,
    ENDING_KEEPALIVE,
    ENDING_REVOKE,
    ENDING_WATCH,
    ENDING_ADD_MEMBER,
    ENDING_REMOVE_MEMBER,
    ENDING_PROMOTE,
    ENDING_CHANGE_MEMBERS,
    ENDING_TRANSFER,
    ENDING_COMPACT,
    ENDING_TRANSACT, /* From here on, general operations. */
    ENDING_APPEND,
    ENDING_ADD,
    ENDING_ENQUEUE,
    ENDING_DEQUEUE,
    ENDING_WORKLOAD_COUNT
};

struct ending_workload {
    bool was_sent;
    bool was_refused;        /* Every time; only for administrative requests. */
    bool precedes_assertion; /* The scenario has evaluated one since the first request. */
    struct ending_outcomes outcomes;
    uint64_t failed_ns;   /* When the last request failed. */
    uint32_t doubt_count; /* Failures whose client had written successfully since the one before. */
};

/* A run that has reached its end. Sets of checkers have a bit for each. */
struct ending_usage {
    struct ending_run run;
    const struct ending_workload *workloads; /* One of each kind. */
    bool has_generator, has_generated;
    bool is_settled;
    bool is_random; /* A fuzzer or nemesis chose the requests, so refusals are no mistake. */
    bool is_fuzzing;
    bool must_test_all;
    bool has_trigger;
    bool has_driver, has_registers;
    bool has_unobserved_client, are_writes_hidden;
    uint64_t exercised, disabled;
};

enum ending_use {
    ENDING_EXCUSED, /* Or not asked for. */
    ENDING_UNUSED,  /* The run should have given evidence. */
    ENDING_USED
};

struct ending_uses {
    enum ending_use workloads[ENDING_WORKLOAD_COUNT];
    enum ending_use generator;

    bool covers_driver; /* Otherwise, the rest is empty. */
    enum ending_use writes;
    uint64_t declared; /* The guarantees that a checker could have tested. */
    uint64_t due;      /* The declared guarantees that the run should have tested. */
};

/* Returns ENDING_WORKLOAD_COUNT if the request belongs to no workload. */
enum ending_workload_kind ending_workload_of(const struct wire_request *request);
const char *ending_workload_name(enum ending_workload_kind kind);

/* Whether a checker can examine this reply. */
bool ending_is_evidence(const struct wire_request *request, enum base_status status);
/* Records any other reply. `written_ns` is the time of its client's last successful write. */
void ending_workload_failed(struct ending_workload *workload, struct ending_failure failure,
                            uint64_t written_ns, uint64_t now_ns);

struct ending_uses ending_uses_of(const struct ending_usage *usage);

#endif
