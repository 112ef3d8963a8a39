/* Checks a history of transactions against its model, exports it, and draws its anomalies. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_MODELS_MODELS_H
#define SIM_CHECK_MODELS_MODELS_H

#include "sim/check/models/anomaly.h"
#include "sim/check/models/levels.h"

#include <stdio.h>

/* All zero is valid, except that list-append needs a level. */
struct check_txn_options {
    /* For logs and sets, a level with real-time order also forbids stale reads. */
    const struct check_level *level;
    uint64_t effort; /* Steps for finding short cycles, beyond a linear number; 0: the default. */
    /* Consumers have finished. In a log, a message below the highest polled offset that nobody polled is then
     * lost. In a queue, so is any that nobody dequeued; a final drain implies the same. */
    bool is_consumed;
    /* Logs and queues may deliver a message twice. A dequeue of unknown outcome then excuses no loss. */
    bool is_at_least_once;
    bool is_fifo; /* A queue must keep the order of messages. */
    /* More will follow, so a message that a FIFO queue has skipped is not reported yet: it may turn out lost. */
    bool is_growing;
    bool allows_stale_reads; /* Only a counter's final reads must include the acknowledged additions. */
    bool allows_negative_balances;
    bool has_total; /* A bank's total is `total`; otherwise it is what most reads saw. */
    int64_t total;  /* Also a counter's initial value. */
};

/* Takes about linear time, and may be called repeatedly while the history grows. Release the result. */
struct check_anomalies check_txns_check(const struct check_txns *txns,
                                        const struct check_txn_options *options);

/* Writes Jepsen's EDN, one event per line. `faultline check` finds the same anomalies in it. */
void check_txns_write_edn(const struct check_txns *txns, FILE *file);

/* Writes one <svg> element that needs no style sheet: a box for each party and, for a cycle, labelled edges.
 * It uses only `is_cycle`, `kind`, and the parties' `id`, `client`, `member`, `steps`, `edge`, `label` and
 * `reason`. */
void check_anomaly_write_svg(const struct check_anomaly *anomaly, FILE *file);

#endif
