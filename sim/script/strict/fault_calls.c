/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/strict/fault_calls.h"

#include "sim/script/run/inputs.h"
#include "sim/script/strict/calls.h"
#include "sim/script/strict/evaluated.h"
#include "sim/script/strict/named_functions.h"
#include "sim/world/faults/spans.h"
#include "sim/world/faults/table.h"

#include <stdio.h>

static bool calls_fault(const struct script_node *node)
{
    const struct script_node *key = script_node_key(node, SCRIPT_NODE_METHOD);
    for (enum sim_fault_kind kind = 0; key && kind < SIM_KIND_COUNT; kind++) {
        const struct sim_fault_row *row = sim_fault_row(kind);
        if (row->method && script_node_is(key, SCRIPT_NODE_KEY, row->method)) {
            return true;
        }
    }
    return false;
}

static bool calls_injector(const struct script_node *node)
{
    static const char *const injectors[] = {"inject", "nemesis", NULL};
    return script_calls_method(node, injectors);
}

/* --- callbacks --- */

/* A callback may well pass a fault on to a function that the text does not show, as in `faults[kind](m)`. */
static bool calls_unknown(const struct script_node *node)
{
    if (node->kind != SCRIPT_NODE_CALL || script_called_function(node)) {
        return false;
    }

    const struct script_node *callee = script_node_origin(node->first);
    if (callee->kind == SCRIPT_NODE_INDEX) {
        return !script_node_key(callee, SCRIPT_NODE_INDEX);
    }
    return callee->kind == SCRIPT_NODE_NAME && !callee->symbol->is_global;
}

bool script_function_may_inject(lua_State *lua, int index)
{
    if (script_is_fuzzer(script_state_of(lua)->run)) { /* It sets many callbacks, and none need fire. */
        return true;
    }

    lua_Debug record;
    lua_pushvalue(lua, index);
    (void)lua_getinfo(lua, ">S", &record);
    struct script_named_functions functions = {.sources = script_state_of(lua)->sources};
    const struct script_source *source = script_source_named(functions.sources, record.source);
    if (!source || !source->tree) {
        return true;
    }

    const struct script_line_span span = {(uint32_t)record.linedefined, (uint32_t)record.lastlinedefined};
    script_named_functions_add_callback(&functions, source, span);
    for (uint32_t slot = 0; slot < functions.count; slot++) {
        const struct script_node *function = functions.items[slot].node;
        for (const struct script_node *node = function; node; node = script_node_after(node, function)) {
            if (calls_fault(node) || calls_injector(node) || calls_unknown(node)) {
                return true;
            }
        }
        script_named_functions_follow(&functions, slot);
    }
    return false;
}

/* --- faults behind a condition --- */

/* What decides whether a run reaches a call. Of several conditions, the later value counts. */
enum guard {
    GUARD_NONE,
    GUARD_STATE, /* Whether a value exists, such as a leader. */
    GUARD_SEED,  /* A comparison or a draw, which may differ from seed to seed. */
    GUARD_SETTING, /* A parameter, the target or a grid point, by which the user has chosen a run without the fault. */
};

static bool is_setting(const struct script_node *name, const struct script_node *function)
{
    static const char *const readers[] = {"param", "offers", "deployment", NULL};
    if (name->symbol->is_global) {
        return script_node_is_among(name, SCRIPT_NODE_NAME, readers);
    }

    const struct script_node *declaration = name->symbol->uses;
    bool is_grid_point = declaration->parent == function->first && declaration != function->first->first;
    return is_grid_point || !script_node_contains(function, declaration);
}

/* `steps` bounds the work, since locals can refer to one another many times. */
static enum guard guard_in(const struct script_node *condition, const struct script_node *function,
                           unsigned *steps)
{
    enum { STEPS_MAX = 200 };
    enum guard guard = GUARD_STATE;
    for (const struct script_node *node = condition; node; node = script_node_after(node, condition)) {
        enum guard own = GUARD_STATE;
        if (++*steps > STEPS_MAX || (node->kind == SCRIPT_NODE_NAME && is_setting(node, function))) {
            return GUARD_SETTING;
        }

        bool is_local = node->kind == SCRIPT_NODE_NAME && !node->symbol->is_global;
        bool is_iterator = script_calls_global(node, "ipairs") || script_calls_global(node, "pairs");
        if (is_local && script_node_origin(node) != node) {
            own = guard_in(script_node_origin(node), function, steps);
        } else if (script_node_is_comparison(node) || (node->kind == SCRIPT_NODE_CALL && !is_iterator) ||
                   (is_local && !script_symbol_is_fixed(node->symbol))) {
            own = GUARD_SEED;
        }
        if (own > guard) {
            guard = own;
        }
    }
    return guard;
}

/* The conditions of all branches of an `if` decide which one runs. */
static enum guard guard_of_statement(const struct script_node *statement, const struct script_node *function)
{
    unsigned steps = 0;
    if (statement->kind == SCRIPT_NODE_FOR_IN || statement->kind == SCRIPT_NODE_FOR_RANGE) {
        return guard_in(statement->first->next, function, &steps);
    }
    if (statement->kind == SCRIPT_NODE_WHILE) {
        return guard_in(statement->first, function, &steps);
    }

    enum guard guard = GUARD_NONE;
    for (const struct script_node *branch = statement->first; branch; branch = branch->next) {
        if (branch->kind == SCRIPT_NODE_BRANCH && guard < GUARD_SETTING) {
            enum guard own = guard_in(branch->first, function, &steps);
            guard = own > guard ? own : guard;
        }
    }
    return guard;
}

static bool has_return(const struct script_node *statement)
{
    for (const struct script_node *branch = statement->first; branch; branch = branch->next) {
        const struct script_node *block = branch->kind == SCRIPT_NODE_BRANCH ? branch->first->next : branch;
        for (const struct script_node *inner = block->first; inner; inner = inner->next) {
            if (inner->kind == SCRIPT_NODE_RETURN) {
                return true;
            }
        }
    }
    return false;
}

/* An `if` that returns guards the statements that follow it in its block. */
static enum guard guard_of_returns(const struct script_node *block, const struct script_node *call,
                                   const struct script_node *function)
{
    enum guard guard = GUARD_NONE;
    for (const struct script_node *earlier = block->first;
         earlier != call && !script_node_contains(earlier, call); earlier = earlier->next) {
        if (earlier->kind == SCRIPT_NODE_IF && has_return(earlier)) {
            enum guard own = guard_of_statement(earlier, function);
            guard = own > guard ? own : guard;
        }
    }
    return guard;
}

static enum guard guard_of_call(const struct script_node *call, const struct script_node *function)
{
    enum guard guard = GUARD_NONE;
    for (const struct script_node *node = call->parent; node != function; node = node->parent) {
        enum guard own = GUARD_NONE;
        if (node->kind == SCRIPT_NODE_FUNCTION) {
            return GUARD_NONE; /* Callbacks have their own rule. */
        }
        if (node->kind >= SCRIPT_NODE_IF) {
            own = guard_of_statement(node, function);
        } else if (node->kind == SCRIPT_NODE_BLOCK) {
            own = guard_of_returns(node, call, function);
        }
        if (own > guard) {
            guard = own;
        }
    }
    return guard;
}

/* Other methods of the table have harmless uses too, such as cli:delete and app:stop. */
static bool is_certain_fault(const struct script_node *node)
{
    static const char *const methods[] = {"crash", "power_off", "pause", "isolate", "partition", "cut",
                                          "wipe",  "slow",      "disk",  "link",    "hold",      NULL};
    return script_calls_method(node, methods) || calls_injector(node);
}

void script_fault_calls_count(const struct script_run *run)
{
    const struct script_node *function = script_evaluated_function(run);
    for (const struct script_node *node = function; node; node = script_node_after(node, function)) {
        enum guard guard = is_certain_fault(node) ? guard_of_call(node, function) : GUARD_NONE;
        if (guard != GUARD_STATE && guard != GUARD_SEED) {
            continue;
        }

        char line[16];
        (void)snprintf(line, sizeof line, "%u", (unsigned)node->line);
        script_input_count(run,
                           guard == GUARD_STATE ? CHECK_EVIDENCE_USED_FAULT_CALL
                                                : CHECK_EVIDENCE_USED_DRAWN_FAULT_CALL,
                           line, sim_fault_total(run->world) > 0);
        return;
    }
}
