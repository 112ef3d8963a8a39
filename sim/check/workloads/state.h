/* What the checkers of general operations share.
 *
 * Each workload has one history, which sim/check/models checks whenever it has grown by an eighth, and at the
 * end. To add a workload, give it rows in kinds.c, and a generator in sim/script/workloads.lua. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_WORKLOADS_STATE_H
#define SIM_CHECK_WORKLOADS_STATE_H

#include "core/base/arena.h"
#include "sim/check/ledger.h"
#include "sim/check/models/models.h"
#include "sim/check/state.h"
#include "sim/check/workloads/operations.h"

#include <jansson.h>

/* A decoded operation. The arrays belong to an arena. */
struct workload_steps {
    struct check_step *at;
    uint32_t count;
};

struct workload_function {
    const char *name;
    enum check_workload workload;
    /* `result` is NULL at the invocation. */
    struct workload_steps (*decode)(struct check_txns *txns, const json_t *value, const json_t *result,
                                    struct base_arena *arena);
};

struct workload_kind {
    const char *name; /* Of its operations, for messages. */
    enum check_txn_model model;
    enum check_judge checker;
    const char *write, *read; /* Functions. */
    uint32_t keys_per_read;
};

/* An operation in flight, or a final read that has not been recorded yet. */
struct workload_call {
    uint64_t call;
    uint64_t invoked_ns;
    uint64_t returned_ns; /* Of a final read; 0 unless it has succeeded. */
    const struct workload_function *function;
    json_t *arguments;
    json_t *result;
    uint32_t client;
    uint32_t member; /* Of a final read: whom it was sent to, */
    uint32_t server; /* and who answered. */
    uint32_t session;
    uint32_t slot; /* In the history. */
};

struct workload_calls {
    struct workload_call *at;
    uint32_t count, capacity;
};

/* Jepsen's process: it has one operation in flight, and ends with an unknown outcome. */
struct workload_session {
    uint32_t client;
    bool is_idle;
};

/* The machines of an operation. */
struct workload_ends {
    uint32_t client;
    uint32_t member; /* 0 if not known. */
};

struct workload_reads {
    bool has_begun;
    bool is_over;
    uint64_t began_ns;
    uint64_t round_ns;
    uint32_t member;                  /* Who is being read; 0 between rounds. */
    uint64_t failed;                  /* Members, in this round. */
    struct check_table emptied;       /* The queues in which a dequeue on `member` has found nothing. */
    bool has_answered;                /* A read of the latest batch has succeeded. */
    bool has_timed_out;               /* One has an unknown outcome. */
    uint32_t stalls;                  /* Batches in a row without a success. */
    struct workload_calls unanswered; /* Of the latest batch. */
    struct workload_calls held;
};

struct workload {
    struct check_txns *txns; /* NULL until it is used. */
    struct check_txn_options options;
    json_t *isolation; /* Of its last transaction, or NULL. */
    int64_t *keys;     /* Those that were written, in order of appearance. */
    uint32_t key_count, key_capacity;
    struct check_table key_table;
    /* The values that were acknowledged or read, and that no dequeue has returned. */
    struct check_table values;
    uint32_t value_count;
    struct workload_ends *ends; /* By slot. */
    uint32_t end_capacity;
    uint32_t completed_count;
    uint32_t checked_count;
    uint32_t settled_count; /* Operations that the ledger has as checked. */
    uint32_t passed_count;  /* completed_count at the last check that assumed no further operations. */
    uint64_t completed_ns;  /* Of the latest operation. */
    uint64_t known_classes;
    struct workload_reads reads;
};

struct check_workloads {
    struct check *check;
    struct workload all[CHECK_WORKLOAD_COUNT];
    struct workload_calls calls;
    struct workload_session *sessions;
    uint32_t session_count, session_capacity;
    struct base_arena arena;
    char probe[96];
    uint32_t probe_count;
    bool has_ended;
    const struct workload *violated;
    struct check_anomaly_line *lines;
    uint32_t line_count, lines_taken;
    char inconclusive[320];
};

/* kinds.c */
extern const struct workload_kind check_workload_kinds[CHECK_WORKLOAD_COUNT];
/* NULL if no checker knows it. */
const struct workload_function *check_workload_function(struct base_bytes name);
/* The value of an operation that reads these keys whole. */
json_t *check_workload_read_value(enum check_workload workload, const int64_t *keys, uint32_t count);
void check_workload_write_arguments(enum check_workload workload, int64_t key, int64_t value, char *out,
                                    size_t size);

/* record.c */
struct workload_call *check_workload_push(struct workload_calls *calls);
void check_workload_drop_calls(struct workload_calls *calls);
/* Valid until the next call. */
struct workload_steps check_workload_steps(struct check_workloads *workloads,
                                           const struct workload_call *call);
bool check_workload_expects(const struct workload *workload, int64_t key, int64_t value);
void check_workload_begin(struct check_workloads *workloads, struct workload_call *call, bool is_final);
void check_workload_complete(struct check_workloads *workloads, const struct workload_call *call,
                             uint32_t member, enum check_txn_outcome outcome, uint64_t now);

/* report.c */
enum check_exemption check_workload_exemption(const struct check *check, enum check_workload workload);
bool check_workload_is_checked(const struct check_workloads *workloads, enum check_workload workload);
void check_workload_check(struct check_workloads *workloads, enum check_workload workload, uint64_t now,
                          bool is_last);

/* final_reads.c: takes the outcome of a final read, and with it the call's values. */
void check_workload_read_returned(struct check_workloads *workloads, struct workload_call *call,
                                  uint32_t member, enum check_txn_outcome outcome, uint64_t now);

#endif
