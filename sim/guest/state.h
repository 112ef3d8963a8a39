/* The inside of a guest, shared by the files that are its parts. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_GUEST_STATE_H
#define SIM_GUEST_STATE_H

#include "core/member/engine.h"
#include "sim/guest/effects/effects.h"
#include "sim/guest/guest.h"
#include "sim/guest/requests.h"
#include "sim/guest/storage/store.h"

struct guest_timer {
    uint64_t due_ns;
    uint64_t number; /* Of two that are due at once, the one that was asked for first. */
    struct guest_waiter waiter;
};

/* Something is over, and the core is to hear of it. */
struct guest_ready {
    struct guest_waiter waiter;
    enum fl_status status;
};

struct guest {
    struct guest_core *core;
    void *node; /* The core's. */
    const struct base_allocator *allocator;
    struct host machine;
    struct host_observer observer;
    struct guest_report report;
    uint32_t number; /* The machine's. */
    uint64_t id;     /* The member's. */
    uint32_t life;
    uint64_t now_ns;

    /* The server around the core. */
    struct member *member;
    struct member_config config;
    struct member_engine engine;
    struct host host; /* As the member sees it. */
    uint64_t member_due_ns;

    /* The core's own view, and what it asked for. */
    struct fl_host table;
    struct guest_effects effects;
    uint32_t step_first; /* Where the effects of the step under way begin. */
    struct guest_asks asks;
    struct guest_store *store;
    struct base_arena arena;  /* Of the command under way. */
    struct base_buffer taken; /* What `take` answered last. */
    uint64_t logged;          /* The last entry, once all that was asked is done, */
    uint64_t covered;         /* and the last one in a snapshot. */
    uint64_t applied;         /* The last command that took effect, or that a snapshot held. */
    uint64_t unrestored;      /* The last one in a snapshot that is to be restored first; 0: none. */

    struct guest_timer *timers; /* A heap. */
    uint32_t timer_count, timer_capacity;
    uint64_t timer_number;
    struct guest_ready *ready;
    uint32_t ready_count, ready_capacity;
    uint64_t due_ns; /* What the machine was told. */

    struct fl_state told; /* What was told of it last, */
    bool has_told;        /* if anything was. */
    uint64_t unreachable; /* Bits by id: the next message to them does not go out. */
    uint64_t heard;       /* Likewise: something has come, and no connection to them broke since. */
    bool is_inside;       /* A step of the core's is under way. */
    bool is_standing;     /* A write must be durable before anything else happens. */
    bool is_leaving;
    bool is_stopped;
    bool has_io_error; /* The core was told of one: it may give up. */
};

/* guest.c */
void guest_go_on(struct guest *guest);
void guest_call_done(struct guest *guest, const struct guest_waiter *waiter, enum fl_status status);
void guest_ready_add(struct guest *guest, const struct guest_waiter *waiter, enum fl_status status);
void guest_timer_add(struct guest *guest, uint64_t due_ns, const struct guest_waiter *waiter);
void guest_stop(struct guest *guest, const char *reason);
void guest_breach(struct guest *guest, const char *format, ...) __attribute__((format(printf, 2, 3)));

#endif
