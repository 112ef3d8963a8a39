/* A value flows through operators, variables, tables and the script's own functions. It also flows from the condition of an
 * `if` to the variables that the branches change, as when a script counts failures. Such a count tests the failures only if
 * an assertion compares it with a constant: `expect(found == #acknowledged)` holds if nothing was acknowledged. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/strict/flow.h"

#include "sim/script/strict/calls.h"
#include "sim/script/strict/handlers.h"

enum { VARIABLES_MAX = 32 };

struct flow {
    const struct script_symbol *variables[VARIABLES_MAX]; /* Already followed. */
    uint32_t variable_count;
    bool is_asserted;
    bool is_returned;
};

static void follow(struct flow *flow, const struct script_node *value, bool is_count);

/* `target` is a name, or an element of a named table. */
static void follow_variable(struct flow *flow, const struct script_node *target, bool is_count)
{
    while (target->kind == SCRIPT_NODE_INDEX) {
        target = target->first;
    }
    if (target->kind != SCRIPT_NODE_NAME || flow->variable_count == VARIABLES_MAX) {
        return;
    }
    for (uint32_t slot = 0; slot < flow->variable_count; slot++) {
        if (flow->variables[slot] == target->symbol) {
            return;
        }
    }

    flow->variables[flow->variable_count++] = target->symbol;
    for (const struct script_node *use = target->symbol->uses; use; use = use->next_use) {
        bool is_declaration = use == target->symbol->uses && !target->symbol->is_global;
        if (!is_declaration && !script_node_is_assigned(use)) {
            follow(flow, use, is_count);
        }
    }
}

/* The last value of a list may fill several targets. */
static void follow_targets(struct flow *flow, const struct script_node *value,
                           const struct script_node *targets, bool is_count)
{
    const struct script_node *target = targets->first;
    for (const struct script_node *earlier = value->parent->first; target && earlier != value;
         earlier = earlier->next) {
        target = target->next;
    }

    for (; target; target = target->next) {
        follow_variable(flow, target, is_count);
        if (value->next) {
            break;
        }
    }
}

static bool is_insertion(const struct script_node *node)
{
    return script_calls_library(node, "table") && script_node_arguments(node)->first &&
           script_node_is(script_node_callee(node), SCRIPT_NODE_KEY, "insert");
}

static void follow_branches(struct flow *flow, const struct script_node *statement)
{
    for (const struct script_node *node = statement; node; node = script_node_after(node, statement)) {
        if (script_is_sure_to_fail(node)) {
            flow->is_asserted = true;
        } else if (node->kind == SCRIPT_NODE_ASSIGN) {
            follow_variable(flow, node->first->first, true);
        } else if (is_insertion(node)) {
            follow_variable(flow, script_node_arguments(node)->first, true);
        }
    }
}

static void follow_argument(struct flow *flow, const struct script_node *value, bool is_count)
{
    const struct script_node *call = value->parent->parent;
    struct script_assertion_call assertion;
    if (script_assertion_call_read(call, &assertion)) {
        flow->is_asserted |= value == assertion.first_argument;
    } else if (is_insertion(call)) {
        follow_variable(flow, value->parent->first, is_count);
    } else if (call->kind == SCRIPT_NODE_CALL) {
        const struct script_node *function = script_called_function(call);
        if (function) {
            follow_targets(flow, value, function->first, is_count);
        }
        follow(flow, call, is_count);
    }
}

static void follow_result(struct flow *flow, const struct script_node *function)
{
    struct script_assertion_call assertion;
    const struct script_node *call = function ? function->parent->parent : NULL;
    if (call && script_assertion_call_read(call, &assertion)) {
        flow->is_asserted = true;
    } else {
        flow->is_returned = true;
    }
}

static bool is_constant(const struct script_node *value)
{
    value = script_node_origin(value);
    return value->kind == SCRIPT_NODE_NUMBER || value->kind == SCRIPT_NODE_CONSTANT ||
           value->kind == SCRIPT_NODE_STRING;
}

static void follow(struct flow *flow, const struct script_node *value, bool is_count)
{
    for (; value->parent->kind < SCRIPT_NODE_LIST; value = value->parent) {
        const struct script_node *user = value->parent;
        bool has_constant =
            script_node_is_comparison(user) && (is_constant(user->first) || is_constant(user->first->next));
        if (is_count && script_node_is_comparison(user) && !has_constant) {
            return;
        }
    }

    const struct script_node *statement = value->parent->parent;
    if (value->parent->kind == SCRIPT_NODE_BRANCH && !is_count) {
        follow_branches(flow, statement);
    } else if (value->parent->kind != SCRIPT_NODE_LIST) {
        return;
    } else if (script_node_is_call(statement)) {
        follow_argument(flow, value, is_count);
    } else if (statement->kind == SCRIPT_NODE_RETURN) {
        follow_result(flow, script_node_function(statement));
    } else if (value->parent != statement->first && !(is_count && statement->kind == SCRIPT_NODE_FOR_IN)) {
        follow_targets(flow, value, statement->first, is_count);
    }
}

/* --- from the stack --- */

/* Returns NULL unless the frame runs a file of the scenario. */
static const struct script_node *root_of(lua_State *lua, lua_Debug *frame)
{
    (void)lua_getinfo(lua, "Sl", frame);
    const struct script_source *source = script_source_named(script_state_of(lua)->sources, frame->source);
    if (!source || !source->tree) {
        return NULL;
    }
    return source->tree->root;
}

/* `name` is that of the called function, or NULL if Lua does not know it. */
static struct flow flow_of_calls(const struct script_node *root, uint32_t line, const char *name)
{
    struct flow flow = {0};
    for (const struct script_node *node = root; node; node = script_node_after_on_line(node, root, line)) {
        const struct script_node *callee = script_node_callee(node);
        bool is_meant = callee && line <= script_node_arguments(node)->line &&
                        (!name || script_node_is(callee, callee->kind, name));
        if (is_meant) {
            follow(&flow, node, false);
        }
    }
    return flow;
}

bool script_result_reaches_assertion(lua_State *lua)
{
    lua_Debug called;
    lua_Debug caller;
    for (int level = 0; lua_getstack(lua, level, &called) && lua_getstack(lua, level + 1, &caller); level++) {
        const struct script_node *root = root_of(lua, &caller);
        if (!root) {
            continue;
        }

        (void)lua_getinfo(lua, "n", &called);
        struct flow flow = flow_of_calls(root, (uint32_t)caller.currentline, called.name);
        if (flow.is_asserted || !flow.is_returned) {
            return flow.is_asserted;
        }
    }
    return false;
}

/* Whether any read of that key on the caller's line passes the test. */
static bool has_read(lua_State *lua, const char *key, bool (*test)(const struct script_node *read))
{
    lua_Debug frame;
    const struct script_node *root = NULL;
    if (lua_getstack(lua, 1, &frame)) {
        root = root_of(lua, &frame);
    }

    for (const struct script_node *node = root; node;
         node = script_node_after_on_line(node, root, (uint32_t)frame.currentline)) {
        if (script_node_is(script_node_key(node, SCRIPT_NODE_INDEX), SCRIPT_NODE_KEY, key) && test(node)) {
            return true;
        }
    }
    return false;
}

static bool is_asserted_read(const struct script_node *read)
{
    struct flow flow = {0};
    follow(&flow, read, false);
    return flow.is_asserted;
}

bool script_field_reaches_assertion(lua_State *lua, const char *key)
{
    return has_read(lua, key, is_asserted_read);
}

static bool must_be_whole(const struct script_node *read)
{
    static const char *const above[] = {">", ">=", "~=", NULL};
    static const char *const below[] = {"<", "<=", "~=", NULL};
    for (const struct script_node *value = read; value->parent; value = value->parent) {
        const struct script_node *user = value->parent;
        if (script_node_is_comparison(user)) {
            return !script_node_is_among(user, SCRIPT_NODE_BINARY, value == user->first ? above : below);
        }

        struct script_assertion_call assertion;
        bool is_message = user->parent && script_assertion_call_read(user->parent, &assertion) &&
                          value == assertion.message;
        if (is_message || script_calls_global(user, "note") || script_calls_global(user, "print")) {
            return false;
        }
    }
    return true;
}

bool script_field_may_be_too_small(lua_State *lua, const char *key)
{
    return !has_read(lua, key, must_be_whole);
}
