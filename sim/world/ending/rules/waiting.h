/* Decides whether a healed run acts, waits or gives up. ending.c has the phases, and the lengths of their deadlines. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_RULES_WAITING_H
#define SIM_WORLD_ENDING_RULES_WAITING_H

#include <stdbool.h>
#include <stdint.h>

/* The time that the members have to converge. */
struct ending_bound {
    uint64_t length_ns;
    uint64_t end_ns;
    uint64_t end_max_ns; /* Progress never moves the end beyond this. */
};

/* What one look at the clusters has found. */
struct ending_look {
    bool is_starting;
    bool is_write_due; /* The final write is neither in flight nor answered. */
    bool is_write_first;
    bool is_writable;
    bool is_lagging;
    bool is_progressing; /* The lagging cluster is. */
    bool has_rival_leaders;
    bool has_begun_reads;
};

enum ending_step {
    ENDING_AWAIT_START,
    ENDING_SEND_WRITE,
    ENDING_AWAIT_RIVAL,
    ENDING_ADVANCE, /* The clusters have converged. */
    ENDING_EXTEND,  /* The bound starts again. */
    ENDING_AWAIT_PROGRESS,
    ENDING_GIVE_UP
};

bool ending_may_extend(struct ending_bound bound, uint64_t now_ns);
enum ending_step ending_next_step(struct ending_look look, struct ending_bound bound, uint64_t now_ns);
/* Whether a cluster has lagged for half of the bound, so that its messages are worth counting. */
bool ending_may_stall(struct ending_look look, struct ending_bound bound, uint64_t now_ns);

#endif
