/* Searches for a linearization of one register. It advances the set of possible configurations event by
 * event, and switches to a memoized depth-first search if that set grows too large.
 *
 * A configuration holds the register's value, the pending operations that have taken effect, and those
 * that a later write may have overwritten ("covered"). Operations with unknown outcomes stay open forever.
 * Identical ones are interchangeable, so only their use count matters, and a lower count dominates a
 * higher one. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_SEARCH_H
#define SIM_CHECK_HISTORIES_SEARCH_H

#include "sim/check/histories/configs.h"
#include "sim/check/histories/linear.h"

/* An operation on one register. */
struct check_act {
    uint8_t action;   /* An enum check_action. */
    bool is_refused;  /* A compare-and-swap that found another value. */
    bool is_left_out; /* No reply depends on its outcome. */
    bool is_settled;  /* It had no reply, but its effect was observed by `returned`. */
    uint32_t from;
    uint32_t value;
    uint32_t invoked;  /* Positions in the recording's event order. */
    uint32_t returned; /* CHECK_NEVER: it may take effect at any time, or never. */
    uint32_t slot;     /* Holds the key until the search reuses it. */
};

/* Its position is the operation's `invoked` or `returned`. */
struct check_act_event {
    uint32_t act : 31;
    uint32_t is_return : 1;
};

struct check_search {
    struct check_values *values;
    bool is_absent_empty;  /* An absent key may read as "". */
    uint64_t steps;        /* Work done over all keys. */
    uint64_t effort_spent; /* The part of it beyond the linear cost. */

    struct check_act *acts;
    const struct check_act_event *events;
    uint32_t event_count;
    uint32_t at; /* Events before this one have happened. */

    uint32_t mask_size; /* Words in use, at one bit per slot. */
    uint32_t mask_room; /* Words allocated. */
    uint32_t *pending;  /* The pending operation in each slot. */
    uint64_t *readers;  /* Masks of pending: those that change nothing, */
    uint64_t *writers;  /* those that a later write may cover, */
    uint64_t *swappers; /* and the others. */
    uint32_t under_way; /* Pending operations. */
    uint32_t open;      /* Operations with unknown outcomes. */
    struct check_open {
        uint32_t act; /* A representative. */
        uint32_t available;
    } * opens; /* By content. */
    uint32_t open_count;
    uint32_t open_room;
    struct check_table open_table;

    struct check_configs now;
    struct check_configs next;
    struct check_configs seen;
    uint64_t *row;   /* The configuration being built. */
    uint64_t *from;  /* Its predecessor. */
    uint32_t wanted; /* The slot of the call that returns. */
    uint64_t *stack;
    uint32_t stack_count;
    uint32_t stack_room;
};

void check_search_init(struct check_search *search, struct check_values *values, bool is_absent_empty);
void check_search_release(struct check_search *search);

/* Loads one register's events, in order. Both arrays are borrowed. */
void check_search_load(struct check_search *search, struct check_act *acts,
                       const struct check_act_event *events, uint32_t count);
/* Searches from `initial`, with about `effort` steps beyond the linear cost. On CHECK_NOT_LINEARIZABLE,
 * `*stop` is the event that no configuration passes. */
enum check_linear_verdict check_search_run(struct check_search *search, uint32_t initial, uint64_t effort,
                                           uint32_t *stop);
/* What the runs so far have left of `effort`. */
uint64_t check_search_effort_left(const struct check_search *search, uint64_t effort);
/* The start of the shortest window that ends at `stop` and is not linearizable from any state. */
uint32_t check_search_narrow(struct check_search *search, uint32_t stop);

#endif
