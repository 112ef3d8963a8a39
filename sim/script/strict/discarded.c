/* Finds statements that discard the result of a check. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/strict/lint.h"

#include "sim/script/strict/calls.h"

static bool has_deadline(const struct script_node *call)
{
    for (const struct script_node *argument = script_node_arguments(call)->first; argument;
         argument = argument->next) {
        if (script_lint_field(script_node_origin(argument), "within")) {
            return true;
        }
    }
    return false;
}

static bool defines_method(const struct script_node *node, struct base_bytes name)
{
    const struct script_node *receiver =
        node->kind == SCRIPT_NODE_FUNCTION ? script_node_receiver(node) : NULL;
    return script_node_has_kind(receiver, SCRIPT_NODE_KEY) && base_bytes_equal(receiver->token, name);
}

/* For a statement like `watches[1]:next { within = 1*s }`. */
static bool discards_deadline(const struct script_lint *lint, const struct script_node *call)
{
    static const char *const methods[] = {"add_member", "remove_member", "change_members", "restore", "exec",
                                          "lock",       "elect",         "next",           NULL};
    static const char *const constructors[] = {"client", "watch", NULL};
    if (!script_calls_method(call, methods) || !has_deadline(call)) {
        return false;
    }

    /* The author's own method of that name may check its deadline itself. */
    return script_calls_method(script_node_origin(call->first), constructors) ||
           !script_lint_find(lint, defines_method, script_node_callee(call)->token);
}

/* For a statement like `pcall(function() assert(a == b) end)`. */
static bool discards_condition(const struct script_node *call)
{
    bool resumes = script_calls_library(call, "coroutine") &&
                   script_node_is(script_node_callee(call), SCRIPT_NODE_KEY, "resume");
    if (!resumes && !script_calls_global(call, "pcall") && !script_calls_global(call, "xpcall")) {
        return false;
    }

    const struct script_node *function = script_node_arguments(call)->first;
    for (const struct script_node *node = function; node; node = script_node_after(node, function)) {
        if (script_calls_global(node, "assert") &&
            script_node_is_comparison(script_node_arguments(node)->first)) {
            return true;
        }
    }
    return false;
}

/* A local function that no other code names can never run. A module may keep such a function for later. */
static void lint_function(struct script_lint *lint, const struct script_node *function)
{
    const struct script_node *name = script_node_receiver(function);
    if (!script_node_has_kind(name, SCRIPT_NODE_NAME) || name->symbol->is_global ||
        name->token.data[0] == '_' || lint->source != lint->sources->items) {
        return;
    }
    for (const struct script_node *use = name->symbol->uses->next_use; use; use = use->next_use) {
        if (use != name && !script_node_contains(function, use)) {
            return;
        }
    }

    for (const struct script_node *node = function; node; node = script_node_after(node, function)) {
        struct script_assertion_call call;
        if (script_assertion_call_read(node, &call)) {
            script_lint_report(
                lint, lint->source->path, name->line,
                "nothing calls the function \"%.*s\", so its assertion never runs; call it, or "
                "delete it",
                (int)name->token.size, (const char *)name->token.data);
            return;
        }
    }
}

void script_lint_discarded(struct script_lint *lint, const struct script_node *node)
{
    if (node->kind == SCRIPT_NODE_FUNCTION) {
        lint_function(lint, node);
    }
    if (!script_node_is_call(node) || node->parent->kind != SCRIPT_NODE_BLOCK) {
        return;
    }

    if (discards_condition(node)) {
        const struct base_bytes name = script_node_text(lint->source->tree, node->first);
        script_lint_report(lint, lint->source->path, node->line,
                           "the result of the check inside %.*s is discarded; use expect there",
                           (int)name.size, (const char *)name.data);
    } else if (discards_deadline(lint, node)) {
        const struct base_bytes name = script_node_callee(node)->token;
        script_lint_report(lint, lint->source->path, node->line,
                           "%.*s reports a missed deadline in its result, which is discarded; pass it to "
                           "expect, or assign it to _",
                           (int)name.size, (const char *)name.data);
    }
}
