/* Finds the functions that a function names, also in tables, globals and required modules. The search reads only the
 * syntax trees, so its result does not depend on what a run has executed or loaded. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_STRICT_NAMED_FUNCTIONS_H
#define SIM_SCRIPT_STRICT_NAMED_FUNCTIONS_H

#include "sim/script/state.h"
#include "sim/script/syntax/tree.h"

/* The search ignores further functions. */
enum { SCRIPT_NAMED_FUNCTIONS_MAX = 128 };

/* Lua tells only a function's lines. */
struct script_line_span {
    uint32_t first_line, last_line;
};

struct script_named_function {
    const struct script_source *source;
    const struct script_node *node;
};

struct script_named_functions {
    const struct script_sources *sources;
    /* The search enters these only where it sees a direct call. May be NULL. */
    const struct script_named_functions *idle;
    struct script_named_function items[SCRIPT_NAMED_FUNCTIONS_MAX];
    uint32_t count;
};

bool script_is_function_at(const struct script_node *node, struct script_line_span span);
/* Appends each function of the source that has these lines, unless it is idle. */
void script_named_functions_add_span(struct script_named_functions *functions,
                                     const struct script_source *source, struct script_line_span span);
/* The same for a callback, as the first item. Of several functions in one line, it is one in a call of `at` or `when`. */
void script_named_functions_add_callback(struct script_named_functions *functions,
                                         const struct script_source *source, struct script_line_span span);
/* Whether the node lies in an idle function inside `function`. */
bool script_named_functions_skip(const struct script_named_functions *functions,
                                 const struct script_node *node, const struct script_node *function);
/* Appends the functions that the item in this slot names. */
void script_named_functions_follow(struct script_named_functions *functions, uint32_t slot);

#endif
