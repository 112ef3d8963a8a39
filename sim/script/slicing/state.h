/* What slice.c offers to failure.c. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_SLICING_STATE_H
#define SIM_SCRIPT_SLICING_STATE_H

#include "sim/script/slicing/dependencies.h"
#include "sim/script/slicing/slice.h"

struct slice {
    const struct script_execution *execution;
    const struct script_sources *sources;
    size_t last_operand; /* The offset of the one that an assertion has evaluated last. */
    script_slice_visitor visit;
    void *context;
    struct base_arena arena;
    const struct script_term *terms[SCRIPT_SOURCES_MAX];
    struct base_map followed;
    unsigned depth, steps;
};

/* Selects among the executions of a line: the last one up to `until`, and all others from `since` on. */
struct slice_period {
    uint64_t since, until;
    uint32_t source;
    uint32_t task; /* Its executions count if it has any, and else those of all tasks. */
};

/* The part of a value that matters. All zero is the whole first result. */
struct slice_part {
    struct base_bytes field;
    uint32_t result;
};

struct slice_period slice_latest(struct script_line at, uint64_t until);
const struct script_term *slice_terms(struct slice *slice, uint32_t source);
bool slice_is_at(const struct script_term *term, struct script_line at);
/* Whether the term has the line and the name of the frame's call. */
bool slice_can_be(const struct script_term *term, const struct script_frame *frame);

void slice_follow_term(struct slice *slice, const struct script_term *term, struct slice_part part,
                       struct slice_period period);
/* Returns false for a constant. */
bool slice_follow_expression(struct slice *slice, const struct script_expression *expression,
                             struct slice_part part, struct slice_period period);
/* The same for only the false part of `a and b`, where that is known. */
bool slice_follow_condition(struct slice *slice, struct script_expression condition, struct slice_part part,
                            struct slice_period period);
void slice_follow_argument(struct slice *slice, const struct script_term *call, uint32_t position,
                           struct base_bytes field, struct slice_period period);
/* Follows the nearest condition that decides whether the term is evaluated. */
void slice_follow_guard(struct slice *slice, const struct script_term *term, struct slice_period period);

#endif
