/* Finds the functions that a function names, also in tables, globals and required modules. The search reads only the
 * syntax trees, so its result does not depend on what a run has executed or loaded. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_STRICT_NAMED_FUNCTIONS_H
#define SIM_SCRIPT_STRICT_NAMED_FUNCTIONS_H

#include "sim/script/state.h"
#include "sim/script/syntax/tree.h"

/* The search ignores further functions. */
enum { SCRIPT_NAMED_FUNCTIONS_MAX = 128 };

struct script_named_function {
    const struct script_source *source;
    const struct script_node *node;
};

struct script_named_functions {
    const struct script_sources *sources;
    bool skips_callbacks; /* Inner functions, and those that are passed to a call, are not followed. */
    struct script_named_function items[SCRIPT_NAMED_FUNCTIONS_MAX];
    uint32_t count;
};

void script_named_functions_add(struct script_named_functions *functions, const struct script_source *source,
                                const struct script_node *function);
/* Appends the functions that the item in this slot names. */
void script_named_functions_follow(struct script_named_functions *functions, uint32_t slot);

#endif
