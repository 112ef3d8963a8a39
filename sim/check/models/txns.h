/* A history of transactions, built in memory, for the checkers of this folder.
 *
 * Every operation is a transaction of one or more steps on integer keys and values. The order of the calls to
 * check_txns_invoke and check_txns_complete is the real-time order; times are only displayed. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_MODELS_TXNS_H
#define SIM_CHECK_MODELS_TXNS_H

#include "core/base/bytes.h"

#include <stdbool.h>
#include <stdint.h>

enum check_txn_model {
    CHECK_TXN_LIST_APPEND,
    CHECK_TXN_LOG,
    CHECK_TXN_SET,
    CHECK_TXN_QUEUE,
    CHECK_TXN_COUNTER,
    CHECK_TXN_BANK,
};

enum check_txn_outcome {
    CHECK_TXN_UNKNOWN, /* It may take effect at any later time. A pending transaction counts as unknown. */
    CHECK_TXN_OK,
    CHECK_TXN_FAILED, /* It certainly had no effect. */
};

/*              APPEND                      READ                           POLL
 * list-append  append `value`              the whole list                 -
 * log          send `value`, at `offset`   the log from `offset` (or its  a consumer's next messages, with
 *              if that is known            start) to its end              `offsets`
 * set          add `value`                 all elements                   -
 * queue        enqueue `value`             -                              dequeue or drain `values`
 * counter      add `value`                 one value                      -
 * bank         move `value` from account   balances in `values`, their    -
 *              `key` to account `offset`   accounts in `offsets`; key 0
 *
 * A dequeue of unknown outcome is taken to have removed at most one message, unless it is a final drain.
 *
 * ASSIGN and SUBSCRIBE are for logs. The consecutive steps of a transaction name all keys that its session
 * consumes from now on, and its position in other keys is forgotten. SEEK forgets the position in one key. */
enum check_step_kind {
    CHECK_STEP_APPEND,
    CHECK_STEP_READ,
    CHECK_STEP_POLL,
    CHECK_STEP_ASSIGN,
    CHECK_STEP_SUBSCRIBE, /* The server may move such a consumer at any time. */
    CHECK_STEP_SEEK,
};

struct check_step {
    enum check_step_kind kind;
    int64_t key;
    int64_t value; /* Unique within its key, except in queues, counters and banks. */
    bool has_offset;
    int64_t offset;
    const int64_t *values;  /* The result of a read or poll; copied. */
    const int64_t *offsets; /* One for each value. NULL in a log: they count up from `offset`, or from 0. */
    uint32_t count;
};

struct check_txn_start {
    uint64_t id;        /* The caller's; messages call the transaction "T<id>". */
    int64_t session;    /* Jepsen's process. Its acknowledged transactions precede its later ones. */
    const char *client; /* "client 2"; copied. NULL: "process <session>". */
    const char *member; /* "m1"; copied. NULL if not known. */
    uint64_t time_ns;
    /* A read (or a queue's drain) after recovery, which must contain everything that was acknowledged or read
     * before it began. Make one for each replica. */
    bool is_final;
};

/* Numbers below this one stand for symbols. */
#define CHECK_TXN_NUMBER_MIN (INT64_MIN + (INT64_C(1) << 32))

struct check_txns;

struct check_txns *check_txns_new(enum check_txn_model model);
void check_txns_free(struct check_txns *txns);

/* The number that stands for a key, value or session that is not an integer, given as EDN: `:x`, `"a"`. */
int64_t check_txns_symbol(struct check_txns *txns, struct base_bytes text);

/* Records an invocation, and returns the transaction's slot. Slots count from 0. */
uint32_t check_txns_invoke(struct check_txns *txns, const struct check_txn_start *start,
                           const struct check_step *steps, uint32_t count);
/* Records the outcome, at most once. `steps` replace those of the invocation and carry the results. With NULL,
 * the invocation's stay, and its reads have no result. */
void check_txns_complete(struct check_txns *txns, uint32_t slot, enum check_txn_outcome outcome,
                         uint64_t time_ns, const struct check_step *steps, uint32_t count);
/* Names the member that served a transaction, if that was not known at its invocation. */
void check_txns_set_member(struct check_txns *txns, uint32_t slot, const char *member);
uint32_t check_txns_count(const struct check_txns *txns);
/* Whether it has reached 100 million transactions or steps, or a billion stored values. Add no more then. */
bool check_txns_is_full(const struct check_txns *txns);

/* Marks the acknowledged read of each key that began last as final. */
void check_txns_finish(struct check_txns *txns);
/* Puts the events in another order. `events` has a slot for each; its first occurrence is the invocation. Slots
 * are then numbered anew, in the order of invocation. */
void check_txns_reorder(struct check_txns *txns, const uint32_t *events, uint32_t count);

#endif
