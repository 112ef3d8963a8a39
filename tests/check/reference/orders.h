/* What the comparisons with brute-force references share: random schedules, and a search of all orders.
 *
 * A test runs random operations on a sequential model, which gives a correct history, and for most seeds then damages
 * one reply. Damage may be harmless. The reference decides that by trying every order that real time permits, with
 * and without each operation of unknown outcome, and the checker must agree. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef TESTS_CHECK_REFERENCE_ORDERS_H
#define TESTS_CHECK_REFERENCE_ORDERS_H

#include "sim/check/models/txns.h"

enum { SPANS_MAX = 10 };

/* When an operation ran. All times of a schedule differ, and are below its `end`. */
struct span {
    uint32_t invoked;
    uint32_t returned; /* With an unknown outcome: when its client gave up. */
    enum check_txn_outcome outcome;
    bool
        has_effect; /* In the correct history, in which operations take effect in the order of their slots. */
};

struct schedule {
    struct span at[SPANS_MAX];
    uint32_t count;
    uint32_t end;
};

struct sequential_model {
    size_t state_bytes; /* The initial state is all zero. */
    uint32_t choices;   /* The most ways in which one operation can take effect; 0 means one. */
    /* Changes the state. Returns false if the operation's reply contradicts it. */
    bool (*apply)(void *state, uint32_t slot, uint32_t choice);
    bool (*may_end)(const void *state); /* Optional. */
};

/* One seed's verdicts. */
struct comparison {
    bool is_valid;    /* By the reference. */
    bool is_accepted; /* By the checker. */
};

uint32_t below(uint32_t bound);
struct schedule schedule_draw(uint32_t count);
/* Adds an acknowledged operation after all others. */
void schedule_append(struct schedule *schedule);
/* When a drawn operation takes effect in the correct history. */
uint32_t schedule_effect_time(uint32_t slot);
/* The operation that begins or ends at `time`; the count if there is none. */
uint32_t schedule_slot_at(const struct schedule *schedule, uint32_t time);
bool schedule_has_order(const struct schedule *schedule, const struct sequential_model *model);
/* Adds to what is printed if this seed fails. */
void describe(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* Requires equal verdicts for each seed, and that both verdicts occur. FAULTLINE_DEEP=1 runs 50 times as many. */
void compare_seeds(uint32_t count, struct comparison (*run)(bool is_damaged));
/* For a checker that tests necessary conditions in place of a search. It must raise no false alarm either, but may
 * miss this many of a thousand violations. The manual's page of limits says which. */
void compare_seeds_incomplete(uint32_t count, struct comparison (*run)(bool is_damaged),
                              uint32_t missed_per_mille);

#endif
