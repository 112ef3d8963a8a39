/* The checkers of general operations: list-append transactions, logs, sets and queues.
 *
 * Their arguments are the JSON array [value, options], and their results are JSON. kinds.c has the functions.
 * An operation with any other function is exempt. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_WORKLOADS_OPERATIONS_H
#define SIM_CHECK_WORKLOADS_OPERATIONS_H

#include "sim/check/check.h"
#include "sim/check/client/final_reads.h"

#include <stdio.h>

enum check_workload { CHECK_LISTS, CHECK_LOGS, CHECK_SETS, CHECK_QUEUES, CHECK_WORKLOAD_COUNT };

void check_operation_invoked(struct check *check, uint64_t now, uint32_t client, uint64_t call,
                             const struct wire_operation *operation);
/* `member` performed it, or is 0 if that is not known. */
void check_operation_returned(struct check *check, uint64_t now, uint64_t call, uint32_t member,
                              const struct wire_response *response, bool is_unknown);

/* A write that shows progress on a target without registers. It is valid until the next call. */
struct wire_request check_operation_probe(struct check *check, enum check_workload workload);
/* Reads every replica in turn. Call it while none of its requests is in flight, until it returns false. */
bool check_operations_read(struct check *check, uint64_t now, const struct check_final_reader *reader,
                           bool may_begin_round);
/* Checks each history that has unchecked operations. */
void check_operations_last_pass(struct check *check);
void check_operations_end(struct check *check, uint64_t now);
/* Withholds the verdict if a restore or a forced restart has kept a workload from its final check. */
void check_operations_require_one_history(struct check *check);
void check_operations_free(struct check *check);

/* One line of the account of a violation: a transaction that takes part, or why it precedes the next. */
struct check_anomaly_line {
    uint64_t call;
    uint32_t client;
    uint32_t party; /* Counts from 1. */
    bool is_edge;
    char text[480];
};

/* Returns each line of the latest violation once. */
bool check_operations_take_line(struct check *check, struct check_anomaly_line *out);

bool check_operations_has(const struct check *check, enum check_workload workload);
/* The checkers of the workloads that the run has used. */
uint64_t check_operations_checkers(const struct check *check);
/* How many workloads the run has used. */
uint32_t check_operations_used(const struct check *check);
/* Writes Jepsen's EDN: the history of the violated workload, or else of the first that was used. */
void check_operations_export(const struct check *check, FILE *file);

#endif
