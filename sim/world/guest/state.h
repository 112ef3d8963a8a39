/* The state of struct guest, shared within sim/world/guest. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_STATE_H
#define SIM_WORLD_GUEST_STATE_H

#include "core/member/engine.h"
#include "sim/world/guest/effects/effects.h"
#include "sim/world/guest/guest.h"
#include "sim/world/guest/requests.h"
#include "sim/world/guest/storage/store.h"

struct guest_timer {
    uint64_t due_ns;
    uint64_t number; /* Breaks ties in order of creation. */
    struct guest_waiter waiter;
};

/* A completion waiting to be delivered. */
struct guest_ready {
    struct guest_waiter waiter;
    enum fl_status status;
};

/* See neutral_log.h. The first three fields include pending effects. */
struct guest_neutral_log {
    uint64_t core_index; /* The core's own index of the last command. */
    uint64_t count;      /* Commands applied. */
    uint64_t epoch;      /* The highest among them. */
    uint64_t applied_epoch;
    uint64_t leader_epoch; /* 0 unless this member is leader. */
    struct base_buffer command;
};

struct guest {
    struct guest_core *core;
    void *node; /* Returned by the core's `start`. */
    const struct base_allocator *allocator;
    struct host machine;
    struct host_observer observer;
    struct guest_report report;
    uint32_t number; /* Machine number. */
    uint64_t id;     /* Assigned by the server. */
    uint32_t life;
    uint64_t now_ns;

    /* The server that hosts the core. */
    struct member *member;
    struct member_config config;
    const char *options; /* For the core's `start`. */
    struct member_engine engine;
    struct host host; /* The server's view of the machine. */
    uint64_t member_due_ns;

    /* The core's interface and pending effects. */
    struct fl_host table;
    struct guest_effects effects;
    uint32_t step_first; /* The position of the current step's first effect. */
    struct guest_asks asks;
    struct guest_store *store;
    struct base_arena arena;  /* For decoding the current command. */
    struct base_buffer taken; /* The last result of `take`. */
    uint64_t logged;          /* The last log index, including pending effects. */
    uint64_t covered;         /* The snapshot's index, likewise. */
    uint64_t applied;         /* The last index applied or restored. */
    uint64_t unrestored;      /* The index of a snapshot that awaits `restore`, or 0. */

    struct guest_timer *timers; /* A heap. */
    uint32_t timer_count, timer_capacity;
    uint64_t timer_number;
    struct guest_ready *ready;
    uint32_t ready_count, ready_capacity;
    uint64_t due_ns; /* The machine's timer. */

    struct fl_state told; /* The last reported state. */
    bool has_told;
    uint64_t unreachable; /* One bit per peer: the next send to it fails. */
    uint64_t heard;       /* One bit per peer: heard from since its connection last broke. */
    bool is_inside;       /* The core is executing. */
    bool is_standing;     /* Blocked on a write. */
    bool is_leaving;
    bool is_stopped;
    bool has_io_error; /* Justifies a fatal error of the core. */

    uint64_t step_bytes;                   /* The size of the current step's effects. */
    uint64_t retry_ns;                     /* When a leader next retries unfinished membership changes. */
    struct fl_configuration configuration; /* As last read from the core. */
    bool is_configuration_new;             /* The checkers have yet to see it. */
    bool is_reconfiguring;                 /* They have, and its step has effects left. */
    uint64_t connected[FL_MEMBERS_MAX];    /* By machine: the added member whose address is known. */
    bool is_raft;
    struct guest_neutral_log neutral; /* Unless `is_raft`. */
};

/* guest.c */
void guest_go_on(struct guest *guest);
void guest_call_done(struct guest *guest, const struct guest_waiter *waiter, enum fl_status status);
void guest_ready_add(struct guest *guest, const struct guest_waiter *waiter, enum fl_status status);
void guest_timer_add(struct guest *guest, uint64_t due_ns, const struct guest_waiter *waiter);
void guest_stop(struct guest *guest, const char *reason);
void guest_breach(struct guest *guest, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* engine.c: connects the built-in server to an external core. */
void guest_engine_init(struct guest *guest);
/* Returns the machine number in a peer URL: 3 for "http://m3:2380". */
uint64_t guest_id_of(struct base_bytes url);

#endif
