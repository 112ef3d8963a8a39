/* How a history is stored, and what its checkers share. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_MODELS_INSIDE_H
#define SIM_CHECK_MODELS_INSIDE_H

#include "sim/check/models/models.h"
#include "sim/check/table.h"

#define CHECK_TXN_NONE UINT32_MAX

struct check_txn {
    uint64_t id;
    uint64_t invoked_ns;
    uint64_t completed_ns;
    uint32_t invoked;   /* Positions among all events. */
    uint32_t completed; /* CHECK_TXN_NONE while it is pending. */
    uint32_t session;   /* A slot of `sessions`. */
    uint32_t client;    /* Slots of `symbols`, or CHECK_TXN_NONE. */
    uint32_t member;
    uint32_t first_step;
    uint32_t step_count;
    enum check_txn_outcome outcome;
    bool is_final;
};

struct check_txn_step {
    union {
        int64_t value; /* Of an append. */
        struct {
            uint32_t first; /* A result, in the pool. Its offsets, if any, follow it. */
            uint32_t count;
        };
    };
    int64_t offset;
    uint32_t txn;
    uint32_t key; /* A slot of `keys`. */
    uint8_t kind; /* enum check_step_kind */
    bool has_offset;
    bool has_result;
    bool has_offsets;
};

struct check_txn_key {
    int64_t name;
    /* A long read in the pool, with room to grow. Reads that are prefixes of it share its memory. */
    uint32_t first;
    uint32_t count;
    uint32_t capacity;
};

struct check_txns {
    enum check_txn_model model;
    struct check_txn *all;
    struct check_txn_step *steps;
    struct check_txn_key *keys;
    int64_t *sessions;
    uint32_t *events; /* The transaction of each invocation and completion. */
    int64_t *pool;
    char **symbols;
    uint32_t count, step_count, key_count, session_count, event_count, pool_count, symbol_count;
    uint32_t capacity, step_capacity, key_capacity, session_capacity, event_capacity, pool_capacity;
    uint32_t symbol_capacity;
    struct check_table key_slots;
    struct check_table session_slots;
    struct check_table symbol_slots;
};

/* An append, among those of its key. */
struct check_write {
    int64_t value;
    uint32_t step;
    uint32_t txn : 31;
    bool has_failed : 1;
};

/* One check of a history. Key k has steps[starts[k]] to steps[starts[k + 1] - 1], in the order of invocation,
 * so those of one transaction are adjacent. Its appends are in `writes` likewise, sorted by value; among equal
 * values, those that did not fail come first, in the order of invocation. */
struct check_analysis {
    const struct check_txns *txns;
    const struct check_txn_options *options;
    struct check_anomalies *result;
    uint32_t *starts;
    uint32_t *steps;
    uint32_t *write_starts;
    struct check_write *writes;
    struct check_anomaly found[CHECK_ANOMALY_COUNT]; /* Those with a count. */
};

/* A step or write, and the number by which it is sorted. */
struct check_ranked {
    uint32_t rank;
    uint32_t item;
};

/* A short text, returned by value so that it can be an argument of printf. */
struct check_phrase {
    char text[200];
};

static inline const struct check_txn *check_txn_of(const struct check_txns *txns, uint32_t step)
{
    return &txns->all[txns->steps[step].txn];
}

/* Whether it was acknowledged before the event. */
static inline bool check_txn_precedes(const struct check_txn *txn, uint32_t event)
{
    return txn->outcome == CHECK_TXN_OK && txn->completed < event;
}

static inline const int64_t *check_step_values(const struct check_txns *txns,
                                               const struct check_txn_step *step)
{
    return txns->pool + step->first;
}

/* The offset of a result's value. */
static inline int64_t check_step_offset(const struct check_txns *txns, const struct check_txn_step *step,
                                        uint32_t slot)
{
    return step->has_offsets ? txns->pool[step->first + step->count + slot]
                             : (step->has_offset ? step->offset : 0) + slot;
}

/* txns.c */

enum { CHECK_FILL_NONE = 0xff }; /* Every byte of CHECK_TXN_NONE. */
/* An array of `count` numbers whose bytes are all `fill`: 0 or CHECK_FILL_NONE. */
uint32_t *check_numbers_new(size_t count, int fill);
/* The text of a symbol, or NULL for a number. */
const char *check_txns_symbol_text(const struct check_txns *txns, int64_t value);

/* models.c */

void check_ranked_sort(struct check_ranked *all, size_t count);
/* The slot in `writes` of the first append of a value, or CHECK_TXN_NONE. */
uint32_t check_write_find(const struct check_analysis *analysis, uint32_t key, int64_t value);
/* Gives the verdict CHECK_TXN_MALFORMED, and returns false, if a value may have been written twice. */
bool check_writes_are_unique(struct check_analysis *analysis);
/* Gives the verdict CHECK_TXN_NOT_JUDGED, unless there is a violation. */
void check_analysis_abstain(struct check_analysis *analysis, const char *why);

/* anomaly.c */

struct check_phrase check_phrase(const char *format, ...) __attribute__((format(printf, 1, 2)));
struct check_phrase check_phrase_value(const struct check_txns *txns, int64_t value);
/* `key 3`, for the key of a step. */
struct check_phrase check_phrase_key(const struct check_txns *txns, uint32_t step);
/* `T7 (client 2, m1)`, for the transaction of a step. */
struct check_phrase check_phrase_txn(const struct check_txns *txns, uint32_t step);
/* `[1 2 3]`: a step's result, abridged around the given slot. */
struct check_phrase check_phrase_list(const struct check_txns *txns, uint32_t step, uint32_t focus);

/* Counts an occurrence. If it is the first of its class, returns true, and the caller describes it. */
bool check_anomaly_count(struct check_analysis *analysis, enum check_anomaly_kind kind);
/* Sets the message, and makes the transactions of up to two steps the parties. */
void check_anomaly_describe(struct check_analysis *analysis, enum check_anomaly_kind kind, uint32_t step,
                            uint32_t other_step, const char *format, ...)
    __attribute__((format(printf, 5, 6)));
void check_anomaly_add_party(struct check_analysis *analysis, enum check_anomaly_kind kind, uint32_t slot);
void check_anomaly_add_key(struct check_analysis *analysis, enum check_anomaly_kind kind, uint32_t step);
/* Adds a party of a cycle; after the last one, call check_anomaly_close_cycle. */
void check_anomaly_add_link(struct check_analysis *analysis, enum check_anomaly_kind kind, uint32_t slot,
                            enum check_edge_kind edge, const char *label, const char *reason);
void check_anomaly_close_cycle(struct check_analysis *analysis, enum check_anomaly_kind kind);
/* Reports a value that `read` returned although nobody wrote it (`write` is CHECK_TXN_NONE), its writer
 * failed, or its writer had not begun. Returns false if none of that is the case. */
bool check_anomaly_is_phantom(struct check_analysis *analysis, uint32_t read, int64_t value, uint32_t write);
/* Reports the second occurrence, at `slot` of a read, of the value that the step `write` wrote. */
void check_anomaly_duplicate(struct check_analysis *analysis, uint32_t write, uint32_t read, uint32_t slot);
void check_anomaly_release(struct check_anomaly *anomaly);

/* presence.c */

/* Tests the whole reads of one key of a list, set or log for lost writes, stale reads and replicas that differ.
 * `offsets` has one entry for each of `writes`, negative if not known; it is NULL except for logs. */
void check_presence(struct check_analysis *analysis, uint32_t key, const int64_t *offsets);

/* consumers.c */

/* Where each consumer of a log stands. */
struct check_consumers {
    struct check_position *positions; /* By session, for the current key. */
    uint32_t *epochs;                 /* By transaction: how often its session's assignment has changed. */
    uint32_t *is_subscribed;          /* By transaction. */
};

/* A value of a log, and a step that shows it at an offset. */
struct check_message {
    int64_t offset;
    int64_t value;
    uint32_t step;
};

void check_consumers_init(struct check_consumers *consumers, const struct check_txns *txns);
void check_consumers_release(struct check_consumers *consumers);
/* Tests that polls of a key go forward and skip none of `messages`, which are sorted by offset. */
void check_consumers_follow(struct check_analysis *analysis, struct check_consumers *consumers, uint32_t key,
                            const struct check_message *messages, uint32_t count);

/* The checkers. */

void check_list_append(struct check_analysis *analysis);
void check_set(struct check_analysis *analysis);
void check_log_messages(struct check_analysis *analysis);
void check_queue(struct check_analysis *analysis);
void check_counter(struct check_analysis *analysis);
void check_bank(struct check_analysis *analysis);

#endif
