/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/strict/calls.h"

#include "sim/script/syntax/operands.h"

bool script_calls_global(const struct script_node *node, const char *name)
{
    return script_node_is(script_node_callee(node), SCRIPT_NODE_NAME, name) &&
           script_node_is_global(script_node_origin(node->first), name);
}

bool script_calls_library(const struct script_node *node, const char *library)
{
    return node->kind == SCRIPT_NODE_CALL && node->first->kind == SCRIPT_NODE_INDEX &&
           script_node_is_global(node->first->first, library);
}

bool script_calls_method(const struct script_node *node, const char *const *names)
{
    return script_node_is_among(script_node_key(node, SCRIPT_NODE_METHOD), SCRIPT_NODE_KEY, names);
}

const struct script_node *script_called_function(const struct script_node *call)
{
    const struct script_node *callee = script_node_origin(call->first);
    if (callee->kind == SCRIPT_NODE_FUNCTION) {
        return callee;
    }
    for (const struct script_node *use = callee->symbol ? callee->symbol->uses : NULL; use;
         use = use->next_use) {
        if (use->parent->kind == SCRIPT_NODE_DEFINE) {
            return use->next;
        }
    }
    return NULL;
}

bool script_is_api_result(const struct script_node *value)
{
    return script_node_origin(value)->kind == SCRIPT_NODE_METHOD;
}

bool script_is_own_table(const struct script_node *value)
{
    const struct script_node *origin = script_node_origin(value);
    return origin->kind == SCRIPT_NODE_TABLE || script_calls_library(origin, "json");
}

/* A function that is called may assert, whereas a method is taken for the API's. */
static bool may_fail_or_wait(const struct script_node *node)
{
    return node->kind == SCRIPT_NODE_IF || node->kind == SCRIPT_NODE_WHILE ||
           node->kind == SCRIPT_NODE_REPEAT || node->kind == SCRIPT_NODE_FOR_RANGE ||
           node->kind == SCRIPT_NODE_FOR_IN || node->kind == SCRIPT_NODE_FUNCTION ||
           node->kind == SCRIPT_NODE_CALL;
}

/* What a function returns. NULL if it has another way to fail or to wait. */
static const struct script_node *only_result(const struct script_node *function)
{
    if (function->kind != SCRIPT_NODE_FUNCTION) {
        return NULL;
    }

    const struct script_node *node = function->first;
    while (node && node->kind != SCRIPT_NODE_RETURN && !may_fail_or_wait(node)) {
        node = script_node_after(node, function);
    }
    return node ? script_returned_by(function, node) : NULL;
}

bool script_assertion_call_read(const struct script_node *node, struct script_assertion_call *out)
{
    bool is_poll = script_calls_global(node, "eventually") || script_calls_global(node, "always");
    if (!is_poll && !script_calls_global(node, "expect") && !script_calls_global(node, "assert")) {
        return false;
    }
    const struct script_node *first = script_node_arguments(node)->first;
    if (!first) {
        return false;
    }

    *out = (struct script_assertion_call){.name = node->first,
                                          .is_poll = is_poll,
                                          .first_argument = first,
                                          .condition = is_poll ? only_result(first) : first,
                                          .message = is_poll ? NULL : first->next};
    return true;
}
