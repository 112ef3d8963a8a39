/* A point of a run, which a replay finds again without counting instructions. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_DEBUG_POSITION_H
#define SIM_SERVERS_DEBUG_POSITION_H

#include "sim/servers/linux/inspect.h"

enum { DEBUG_MOVE_COUNT_MAX = 1 << 16 };

/* "Go on to the next instruction, arrival at this address, or hit of this watchpoint", `count` times. */
struct debug_move {
    enum { DEBUG_MOVE_STEP, DEBUG_MOVE_BREAK, DEBUG_MOVE_WATCH, DEBUG_MOVE_END } kind;
    struct linux_watchpoint place; /* For a breakpoint, only its address. */
    uint64_t count;
};

struct debug_position {
    uint64_t step;       /* Of the world, from 1. */
    uint32_t stretch;    /* In that step, on any machine, from 1; 0 is before the step. */
    uint64_t state;      /* linux_trap.state, or 0 if unknown. */
    uint32_t move_count; /* From the start of the stretch. Only the last may be DEBUG_MOVE_END. */
    struct debug_move moves[DEBUG_MOVE_COUNT_MAX];
};

/* Leaves the moves' memory untouched, most of which is never used. */
void debug_position_set(struct debug_position *position, uint64_t step, uint32_t stretch);
void debug_position_copy(struct debug_position *to, const struct debug_position *from);
/* A position that is full stays where it is, a little earlier in the same stretch. Returns false then. */
bool debug_position_add(struct debug_position *position, struct debug_move move);
/* Takes back one repetition of the last move, and returns it. */
struct debug_move debug_position_drop(struct debug_position *position);
bool debug_watchpoint_equal(const struct linux_watchpoint *a, const struct linux_watchpoint *b);

#endif
