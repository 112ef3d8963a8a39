/* What the files that compute a slice share. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_CATALOGUE_SLICING_STATE_H
#define SIM_SCRIPT_CATALOGUE_SLICING_STATE_H

#include "sim/script/catalogue/slicing/dependencies.h"
#include "sim/script/catalogue/slicing/slice.h"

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
    bool was_too_deep;
    uint64_t comparisons; /* In searches among terms and executions. */
};

/* An activation before the tick `to`, and the calls of the closures that it has made from `from` until then. */
struct slice_scope {
    const struct script_activation *owner; /* NULL for any. */
    uint64_t from, to;
};

/* Selects among the executions of a line: the last one up to `until`, and all others from `since` on. */
struct slice_period {
    uint64_t since, until;
    uint32_t source;
    uint32_t task; /* Its executions count if it has any, and else those of all tasks. */
    struct slice_scope scope;
};

/* The part of a value that matters. All zero is the whole first result. */
struct slice_part {
    struct base_bytes field;
    uint32_t result;
};

/* --- periods.c --- */

struct slice_period slice_latest(struct script_line at, const struct script_activation *activation,
                                 uint64_t until);
/* An unknown activation can run any function. */
bool slice_runs(const struct script_activation *activation, const struct script_function *function);
struct script_executions slice_executions(const struct slice *slice, const struct script_function *function,
                                          uint32_t line, struct slice_period period);
/* The first one from `event` on that is in the period's scope, and not after it. */
const struct script_call_event *slice_next_event(struct slice *slice, const struct script_call_event *event,
                                                 struct slice_period period);
/* Moves the scope to the instance of the variable that is visible at the period's end. */
struct slice_period slice_period_of_variable(struct slice *slice, const struct script_variable *variable,
                                             struct slice_period period);
/* Narrows the period to the assignment's executions. `until` becomes 0 if there are none. */
struct slice_period slice_period_of_assignment(struct slice *slice,
                                               const struct script_assignment *assignment,
                                               struct slice_period period);

/* --- slice.c --- */

const struct script_term *slice_terms(struct slice *slice, uint32_t source);
bool slice_is_complete(const struct slice *slice);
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
