/* A member that runs an external core (core.h) inside the built-in server (core/member).
 *
 *   message, timer, disk ──▶ core step ──▶ effects in order ──▶ state report to the checkers
 *
 * A write without a `done` blocks the member until it is durable. A crash discards the remaining effects. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_GUEST_H
#define SIM_WORLD_GUEST_GUEST_H

#include "core/member/member.h"

struct guest;
struct guest_core; /* load.h */

/* Callbacks for the core's log lines and failures. */
struct guest_report {
    void *context;
    void (*log)(void *context, const char *text);
    /* The adapter violated the contract of core.h, which is not a consensus bug. */
    void (*breach)(void *context, const char *text);
    /* The core stopped with a fatal error that no I/O error explains. */
    void (*gave_up)(void *context, const char *reason);
    /* Optional. Called when a step that reported a configuration is complete. `index` is its entry's. */
    void (*reconfigured)(void *context, uint64_t index);
};

struct guest_start {
    const struct member_config *config;
    const struct base_allocator *allocator; /* Released as a whole when the incarnation ends. */
    const struct host *host;
    const struct disk *disk;
    const struct host_observer *observer;
    const struct guest_report *report;
    uint32_t number;       /* Machine number. */
    uint32_t life;         /* Incarnation, from 1. */
    const char *arguments; /* The scenario's `args` for this member; may be NULL. */
};

struct guest *guest_new(struct guest_core *core, const struct guest_start *start);
/* Returns the server that hosts the core. */
struct member *guest_member(const struct guest *guest);
/* True while a blocking write is in flight. Only guest_disk_done may be called then. */
bool guest_is_standing(const struct guest *guest);

/* As in core/member/member.h. */
void guest_begin(struct guest *guest, uint64_t now_ns);
void guest_leave(struct guest *guest, uint64_t now_ns);
void guest_receive(struct guest *guest, uint64_t now_ns, uint64_t connection,
                   const struct wire_message *message);
void guest_unreachable(struct guest *guest, uint64_t now_ns, raft_id peer);
void guest_disk_done(struct guest *guest, uint64_t now_ns, uint64_t token, enum disk_status status);
void guest_due(struct guest *guest, uint64_t now_ns);
void guest_run(struct guest *guest, uint64_t now_ns, enum host_stage stage);
/* Ends the incarnation and releases the core's memory. */
void guest_end(struct guest *guest);

#endif
