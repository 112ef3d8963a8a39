/* A small simulated store for every model, correct or with one bug, and clients that record its history. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef TESTS_CHECK_MODELS_STORE_H
#define TESTS_CHECK_MODELS_STORE_H

#include "sim/check/models/models.h"

/* For list-append; the other models are linearizable. */
enum store_isolation { STORE_STRICT, STORE_SNAPSHOT, STORE_COMMITTED };

/* Each strikes once, in the second half of the history, where it certainly shows. */
enum store_bug {
    STORE_CORRECT,
    STORE_LOSES,      /* An acknowledged write has no effect. */
    STORE_DUPLICATES, /* It has its effect twice. */
    STORE_DENIES,     /* A write that took effect is reported as failed. */
    STORE_LAGS,       /* A read misses an acknowledged write. */
    STORE_SWAPS,      /* A write goes before an acknowledged one. */
    STORE_DIVERGES,   /* One replica's final read lacks a write. */
};

struct store_options {
    enum check_txn_model model;
    enum store_isolation isolation;
    enum store_bug bug;
    uint64_t seed;
    uint32_t count;
    uint32_t
        unknown_percent; /* Of operations. Half of them take effect, possibly long after they timed out. */
    bool is_contended;   /* Two keys are active instead of ten. */
    bool has_final_reads;
};

/* `has_struck` tells whether the bug found an opportunity. */
struct check_txns *store_run(const struct store_options *options, bool *has_struck);

#endif
