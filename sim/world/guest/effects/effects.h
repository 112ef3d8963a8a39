/* The queue of effects that a core has requested, with copies of their data. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_EFFECTS_EFFECTS_H
#define SIM_WORLD_GUEST_EFFECTS_EFFECTS_H

#include "core/base/alloc.h"
#include "sim/world/guest/core.h"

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
    GUEST_STATE,
    GUEST_EARLY_STATE /* More effects of its step follow. */
};

/* A completion callback. `call` is copied to detect a `done` that was freed or overwritten. */
struct guest_waiter {
    struct fl_done *done; /* May be NULL. */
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

/* Copies all data that the effect points to. */
void guest_effects_push(struct guest_effects *effects, const struct guest_effect *effect);
/* Position 0 is the oldest effect. */
struct guest_effect *guest_effects_at(const struct guest_effects *effects, uint32_t place);
/* Inserts before `place`. Does not copy data. */
void guest_effects_insert(struct guest_effects *effects, uint32_t place, const struct guest_effect *effect);
/* Removes the oldest effect. The caller frees its data with guest_effect_drop. */
struct guest_effect guest_effects_take(struct guest_effects *effects);
void guest_effect_drop(const struct guest_effects *effects, struct guest_effect *effect);

#endif
