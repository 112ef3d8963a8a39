/* Records when each task ran each line of a scenario, and which calls in it produced an input, such as a reply.
 * Time is counted in ticks, one for each line that is entered. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_SLICING_EXECUTION_H
#define SIM_SCRIPT_SLICING_EXECUTION_H

#include "core/base/map.h"
#include "sim/script/run.h"

/* The caller numbers the inputs. */
struct script_inputs_range {
    size_t first, end;
};

struct script_executed_call {
    struct base_bytes callee; /* Empty if Lua does not know it. */
    bool is_index;
    bool is_direct;   /* No other function of the scenario lies between this call and the inputs. */
    uint32_t ordinal; /* How many calls of that name precede it in this run of the line. */
    uint64_t number;  /* One call can produce inputs several times. */
    uint64_t tick;
    struct script_inputs_range inputs;
    const struct script_executed_call *earlier;
};

/* Several functions can share a line. It has no padding, as it is the key of a map. */
struct script_line {
    uint32_t source; /* Its slot. */
    uint32_t function_line;
    uint32_t line;
    uint32_t task; /* 0 in a callback of `at` or `when`. */
};

struct script_executed_line {
    struct script_line at;
    uint64_t first_tick, last_tick;
    uint64_t call_count; /* With or without inputs. */
    const struct script_executed_call *calls;
};

/* A function of the scenario on a stack. */
struct script_frame {
    struct script_line at;
    int level;
    struct script_executed_call call; /* Only the callee and is_index are set. */
};

struct script_execution {
    struct base_arena *arena;
    struct base_map lines;
    uint64_t tick;
};

void script_execution_init(struct script_execution *execution, struct base_arena *arena);
void script_execution_release(struct script_execution *execution);

/* For Lua's hooks for lines and calls. */
void script_execution_enter(struct script_execution *execution, lua_State *lua, lua_Debug *record);
/* Attributes the inputs to every call on the stack. */
void script_execution_input(struct script_execution *execution, lua_State *lua,
                            struct script_inputs_range inputs);

/* Returns NULL if that task has not run the line. */
const struct script_executed_line *script_execution_find(const struct script_execution *execution,
                                                         struct script_line at);
/* These two visit the line's records for all tasks. */
struct base_map_cursor script_execution_seek(const struct script_execution *execution, struct script_line at);
const struct script_executed_line *script_execution_next(struct base_map_cursor *cursor,
                                                         struct script_line at);

/* Finds the innermost frame from `level` on. */
bool script_frame_find(lua_State *lua, int level, struct script_frame *out);

#endif
