/* Records what each task did in each line of a scenario: when it entered the line, and what the line's calls produced.
 * Time is counted in ticks, one for each event. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_CATALOGUE_SLICING_EXECUTION_H
#define SIM_SCRIPT_CATALOGUE_SLICING_EXECUTION_H

#include "sim/script/catalogue/slicing/activations.h"

/* Inputs are what the scenario learns from the simulation, such as replies. The caller numbers them. */
struct script_inputs_range {
    size_t first, end;
};

/* Several functions can share a line. It has no padding, as it is the key of a map. */
struct script_line {
    uint32_t source; /* Its slot. */
    uint32_t function_line;
    uint32_t line; /* 0 for the function's entry. */
    uint32_t task; /* 0 in a callback of `at` or `when`. */
};

/* A function of the scenario on a stack, and the call that it is making. */
struct script_frame {
    struct script_line at;
    const struct script_activation *activation;
    int level;
    struct base_bytes callee; /* Empty if Lua does not know it. */
    bool is_index;
    /* How many calls of that name have produced something earlier in this run of the line. */
    uint32_t ordinal;
};

/* What a call has produced: inputs, or the result of a function of the scenario. At a function's entry, only the
 * caller and the moment are set, which is in the new activation. */
struct script_call_event {
    struct script_frame caller;
    struct script_moment moment;
    uint64_t call_tick; /* One call can produce several. */
    struct script_inputs_range inputs;
    struct script_line returned_at; /* Its line is 0 for inputs. */
    const struct script_activation *returned_from;
    struct script_call_event *earlier;
};

/* Into a line. */
struct script_entry {
    struct script_moment moment;
    const struct script_entry *earlier;
};

/* The lists begin with the latest. */
struct script_executed_line {
    struct script_line at;
    struct script_entry entered;
    uint64_t call_tick;
    struct script_call_event *events;
};

struct script_execution {
    struct base_arena *arena;
    struct base_map lines;
    uint64_t tick;
    struct script_activations activations;
    struct script_frame current; /* A tail call removes it from the stack. */
};

void script_execution_init(struct script_execution *execution, struct base_arena *arena);
void script_execution_release(struct script_execution *execution);

/* For Lua's hooks for lines, calls and returns. */
void script_execution_trace(struct script_execution *execution, lua_State *lua, lua_Debug *record);
void script_execution_note_closure(struct script_execution *execution, const void *closure);
/* The scenario's innermost call produces these. */
void script_execution_input(struct script_execution *execution, lua_State *lua,
                            struct script_inputs_range inputs);

/* Visits the record of a line for the task in `at`, or those of all tasks if that one has not run the line. */
struct script_executions {
    struct script_line at;
    struct base_map_cursor cursor;
    size_t compared_bytes; /* Of `at`. */
};
struct script_executions script_executions_of(const struct script_execution *execution,
                                              struct script_line at);
const struct script_executed_line *script_executions_next(struct script_executions *executions);

/* Finds the innermost frame from `level` on. */
bool script_frame_find(const struct script_execution *execution, lua_State *lua, int level,
                       struct script_frame *out);

#endif
