/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/strict/handlers.h"

#include "sim/script/strict/calls.h"

enum { DEPTH_MAX = 4 }; /* Of calls from the handler on. */

/* The NAME or KEY under which a FUNCTION is defined or stored; NULL if it has none. */
static const struct script_node *name_of(const struct script_node *function)
{
    if (function->parent->kind != SCRIPT_NODE_DEFINE) {
        return script_node_receiver(function);
    }
    const struct script_node *target = function->parent->first;
    return target->kind == SCRIPT_NODE_NAME ? target : script_node_key(target, SCRIPT_NODE_INDEX);
}

/* A field is known only by its key, and a global by its name, since either may come from another file. */
static bool may_name_same(const struct script_node *callee, const struct script_node *name)
{
    if (!name || name->kind != callee->kind || !base_bytes_equal(name->token, callee->token)) {
        return false;
    }
    return callee->kind == SCRIPT_NODE_KEY || callee->symbol == name->symbol ||
           (callee->symbol->is_global && name->symbol->is_global);
}

bool script_may_call(const struct script_node *call, const struct script_node *node)
{
    if (call->kind != SCRIPT_NODE_CALL || node->kind != SCRIPT_NODE_FUNCTION || !script_node_callee(call)) {
        return false;
    }
    return may_name_same(script_node_callee(call), name_of(node));
}

/* The first function of the sources that the node may call, or NULL. */
static const struct script_node *function_called_by(const struct script_sources *sources,
                                                    const struct script_node *call)
{
    for (uint32_t slot = 0; call->kind == SCRIPT_NODE_CALL && slot < sources->count; slot++) {
        const struct script_node *root = sources->items[slot].tree ? sources->items[slot].tree->root : NULL;
        for (const struct script_node *node = root; node; node = script_node_after(node, root)) {
            if (script_may_call(call, node)) {
                return node;
            }
        }
    }
    return NULL;
}

bool script_is_sure_to_fail(const struct script_node *statement)
{
    static const char *const falsehoods[] = {"false", "nil", NULL};
    struct script_assertion_call call;
    if (script_assertion_call_read(statement, &call)) {
        return !call.is_poll && script_node_is_among(call.condition, SCRIPT_NODE_CONSTANT, falsehoods);
    }
    return script_calls_global(statement, "error");
}

static bool may_leave(const struct script_node *statement, const struct script_node *function)
{
    for (const struct script_node *node = statement; node; node = script_node_after(node, statement)) {
        bool is_jump = node->kind == SCRIPT_NODE_RETURN || script_node_is(node, SCRIPT_NODE_JUMP, "goto");
        if (is_jump && script_node_function(node) == function) {
            return true;
        }
    }
    return false;
}

static bool always_fails(const struct script_sources *sources, const struct script_node *function,
                         unsigned depth)
{
    for (const struct script_node *statement = script_node_child(function, 1)->first; statement;
         statement = statement->next) {
        bool returns_value = statement->kind == SCRIPT_NODE_RETURN && statement->first->first;
        const struct script_node *call = returns_value ? statement->first->first : statement;
        const struct script_node *called = depth < DEPTH_MAX ? function_called_by(sources, call) : NULL;
        if (script_is_sure_to_fail(call) || (called && always_fails(sources, called, depth + 1))) {
            return true;
        }
        if (may_leave(statement, function)) {
            return false;
        }
    }
    return false;
}

static bool may_fail(const struct script_sources *sources, const struct script_node *function, unsigned depth)
{
    for (const struct script_node *node = function; node; node = script_node_after(node, function)) {
        struct script_assertion_call call;
        if (script_assertion_call_read(node, &call) || script_calls_global(node, "error")) {
            return true;
        }

        const struct script_node *called = depth < DEPTH_MAX ? function_called_by(sources, node) : NULL;
        if (called && called != function && may_fail(sources, called, depth + 1)) {
            return true;
        }
    }
    return false;
}

/* Lua tells only the lines of a function. Of several on those, the one that is given to `on` counts, or else the first. */
static const struct script_node *find_function(struct script_place place, uint32_t last_line)
{
    static const char *const on[] = {"on", NULL};
    const struct script_node *root = place.source->tree ? place.source->tree->root : NULL;
    const struct script_node *first = NULL;
    for (const struct script_node *node = root; node;
         node = script_node_after_on_line(node, root, place.line)) {
        if (node->kind != SCRIPT_NODE_FUNCTION || node->first->line != place.line ||
            node->last_line != last_line) {
            continue;
        }
        if (script_calls_method(node->parent->parent, on)) {
            return node;
        }
        first = first ? first : node;
    }
    return first;
}

enum script_handler_kind script_handler_kind_of(const struct script_sources *sources,
                                                struct script_place place, uint32_t last_line)
{
    const struct script_node *function = place.source ? find_function(place, last_line) : NULL;
    if (!function) {
        return SCRIPT_HANDLER_OTHER;
    }
    if (always_fails(sources, function, 0)) {
        return SCRIPT_HANDLER_FORBIDS;
    }
    return may_fail(sources, function, 0) ? SCRIPT_HANDLER_ASSERTS : SCRIPT_HANDLER_OTHER;
}
