/* What a core asked for in its steps and what has not been done yet: in order, with copies of
 * the bytes. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_GUEST_EFFECTS_EFFECTS_H
#define SIM_GUEST_EFFECTS_EFFECTS_H

#include "core/base/alloc.h"
#include "sim/guest/core.h"

enum guest_effect_kind {
    GUEST_SEND,
    GUEST_AFTER,
    GUEST_VOTE,
    GUEST_APPEND,
    GUEST_TRUNCATE,
    GUEST_SAVE,
    GUEST_APPLY,
    GUEST_RESTORE,
    GUEST_ANSWER,
    GUEST_LOG,
    GUEST_STOP,
    GUEST_STATE
};

/* A `done` of the core's. It lives in the core's memory, so what it was is remembered. */
struct guest_waiter {
    struct fl_done *done; /* NULL: nobody waits. */
    void (*call)(struct fl_done *done, enum fl_status status);
};

struct guest_effect {
    enum guest_effect_kind kind;
    enum fl_status status;   /* ANSWER */
    uint64_t to;             /* SEND; ANSWER: the request; TRUNCATE: from; SAVE: first kept. */
    uint64_t delay_ns;       /* AFTER */
    uint64_t term, index;    /* SEND; VOTE: term and commit. */
    uint64_t vote;           /* VOTE */
    struct fl_bytes message; /* SEND; APPEND: an array of fl_entry. LOG, STOP: the text. */
    const char *label;       /* SEND */
    union {
        struct fl_snapshot snapshot; /* SAVE, RESTORE */
        struct fl_entry entry;       /* APPLY */
        struct fl_state state;       /* STATE */
    };
    struct guest_waiter waiter;
    void *block; /* Holds the copies. */
    size_t block_bytes;
};

struct guest_effects {
    const struct base_allocator *allocator;
    struct guest_effect *list; /* A ring. */
    uint32_t first, count, capacity;
};

/* With copies of all that it borrows. */
void guest_effects_push(struct guest_effects *effects, const struct guest_effect *effect);
/* The one at `place` behind the first. */
struct guest_effect *guest_effects_at(const struct guest_effects *effects, uint32_t place);
/* Put another one before the one at `place`; it borrows nothing. */
void guest_effects_insert(struct guest_effects *effects, uint32_t place, const struct guest_effect *effect);
/* Take the first; its copies are the taker's to drop. */
struct guest_effect guest_effects_take(struct guest_effects *effects);
void guest_effect_drop(const struct guest_effects *effects, struct guest_effect *effect);

#endif
