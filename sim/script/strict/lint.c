/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/strict/lint.h"

#include "sim/script/strict/calls.h"
#include "sim/script/syntax/operands.h"

#include <ctype.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

static bool is_checked(const struct script_lint *lint, const char *path, uint32_t line)
{
    const struct script_source *main_source = &lint->sources->items[0];
    if (!lint->unchecked_lines || strcmp(path, main_source->path) != 0) {
        return true;
    }
    return line > main_source->tree->root->last_line || !lint->unchecked_lines[line];
}

void script_lint_report(struct script_lint *lint, const char *path, uint32_t line, const char *format, ...)
{
    char text[400];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);

    if (lint->error[0] == '\0' && is_checked(lint, path, line)) {
        (void)snprintf(lint->error, sizeof lint->error, "%.600s:%u: %s", path, (unsigned)line, text);
    }
}

void script_lint_guess(struct script_lint *lint, uint32_t line, const char *text)
{
    if (lint->out && is_checked(lint, lint->source->path, line)) {
        fprintf(lint->out, "%s:%u: warning: %s\n", lint->source->path, (unsigned)line, text);
    }
}

const struct script_node *script_lint_field(const struct script_node *table, const char *key)
{
    if (table->kind != SCRIPT_NODE_TABLE) {
        return NULL;
    }
    for (const struct script_node *field = table->first; field; field = field->next) {
        if (field->kind == SCRIPT_NODE_PAIR && script_node_is(field->first, SCRIPT_NODE_KEY, key)) {
            return field->first->next;
        }
    }
    return NULL;
}

const struct script_node *script_lint_find(const struct script_lint *lint,
                                           bool (*matches)(const struct script_node *node,
                                                           struct base_bytes name),
                                           struct base_bytes name)
{
    for (uint32_t slot = 0; slot < lint->sources->count; slot++) {
        const struct script_tree *tree = lint->sources->items[slot].tree;
        const struct script_node *root = tree ? tree->root : NULL;
        for (const struct script_node *node = root; node; node = script_node_after(node, root)) {
            if (matches(node, name)) {
                return node;
            }
        }
    }
    return NULL;
}

/* --- conditions that are always true --- */

static const char *const shares[] = {"balanced_failed_share", "pinned_failed_share", "holders_gave_up_share",
                                     "controllers_lost_share", NULL};

static bool is_literal(const struct script_node *node)
{
    return node->kind == SCRIPT_NODE_STRING || node->kind == SCRIPT_NODE_NUMBER;
}

/* Arithmetic and concatenation give numbers and strings. */
static bool is_true_value(const struct script_node *value)
{
    static const char *const infallible[] = {"followers", "minority", "majority", "leaders", NULL};
    static const char *const computing[] = {"#", "+", "-", "*", "/", "//", "%", "..", NULL};
    return is_literal(value) || value->kind == SCRIPT_NODE_TABLE ||
           script_node_is(value, SCRIPT_NODE_CONSTANT, "true") || script_calls_method(value, infallible) ||
           script_node_is_among(value, SCRIPT_NODE_UNARY, computing) ||
           script_node_is_among(value, SCRIPT_NODE_BINARY, computing);
}

static bool is_whole_above_one(const struct script_node *node)
{
    if (!script_node_has_kind(node, SCRIPT_NODE_NUMBER)) {
        return false;
    }
    for (size_t i = 0; i < node->token.size; i++) {
        if (!isdigit(node->token.data[i])) {
            return false;
        }
    }
    return node->token.size > 1 || node->token.data[0] > '1';
}

/* A name, or a chain of fields without a call. */
static bool is_variable(const struct script_node *value)
{
    for (const struct script_node *node = value; node; node = script_node_after(node, value)) {
        if (script_node_is_call(node)) {
            return false;
        }
    }
    return value->kind == SCRIPT_NODE_NAME || script_node_key(value, SCRIPT_NODE_INDEX);
}

static bool have_same_text(const struct script_tree *tree, const struct script_node *a,
                           const struct script_node *b)
{
    return base_bytes_equal(script_node_text(tree, a), script_node_text(tree, b));
}

static bool is_api_field(const struct script_node *value, const char *const *names)
{
    return script_node_is_among(script_node_key(value, SCRIPT_NODE_INDEX), SCRIPT_NODE_KEY, names) &&
           !script_is_own_table(value->first);
}

/* The left side of `#list >= 0` or `load.failed >= 0`; else NULL. */
static const struct script_node *count_in(const struct script_node *node)
{
    static const char *const counts[] = {"count", "ok", "failed", "unknown", "offered", NULL};
    if (!script_node_is(node, SCRIPT_NODE_BINARY, ">=") ||
        !script_node_is(node->first->next, SCRIPT_NODE_NUMBER, "0")) {
        return NULL;
    }
    bool is_count = script_node_is(node->first, SCRIPT_NODE_UNARY, "#") || is_api_field(node->first, counts);
    return is_count ? node->first : NULL;
}

static bool is_true_comparison(const struct script_tree *tree, const struct script_node *comparison)
{
    static const char *const reflexive[] = {"==", "<=", ">=", NULL};
    static const char *const upper_bounds[] = {"<", "<=", NULL};
    const struct script_node *left = comparison->first;
    const struct script_node *right = left->next;

    if (script_node_is_among(comparison, SCRIPT_NODE_BINARY, reflexive) && is_variable(left) &&
        have_same_text(tree, left, right)) {
        return true;
    }
    /* `not x ~= "a"` compares a boolean with the literal, because `not` binds first. */
    if (script_node_is(comparison, SCRIPT_NODE_BINARY, "~=")) {
        return script_node_is(left, SCRIPT_NODE_UNARY, "not") && is_literal(right);
    }
    if (script_node_is_among(comparison, SCRIPT_NODE_BINARY, upper_bounds)) {
        return is_api_field(left, shares) && is_whole_above_one(right);
    }

    const struct script_node *count = count_in(comparison);
    return count && (count->kind == SCRIPT_NODE_UNARY || script_is_api_result(count->first));
}

static bool differs_from_literal(const struct script_node *node)
{
    return script_node_is(node, SCRIPT_NODE_BINARY, "~=") &&
           script_operand_kind_of(node->first->next) == SCRIPT_OPERAND_LITERAL;
}

static bool cannot_fail(const struct script_tree *tree, const struct script_node *condition)
{
    if (script_node_is_comparison(condition)) {
        return is_true_comparison(tree, condition);
    }
    if (!script_node_is(condition, SCRIPT_NODE_BINARY, "or")) {
        return is_true_value(condition);
    }

    /* `x ~= "a" or x ~= "b"`, and `role == "leader" or "follower"` */
    const struct script_node *left = condition->first;
    const struct script_node *right = left->next;
    bool differs_from_either = differs_from_literal(left) && differs_from_literal(right) &&
                               have_same_text(tree, left->first, right->first);
    return differs_from_either || cannot_fail(tree, left) || cannot_fail(tree, right);
}

/* `local role = m.role` before `always(function() return role == "leader" end)` */
static bool polls_constant(const struct script_assertion_call *call)
{
    const struct script_node *body = script_node_child(call->first_argument, 1);
    if (!call->is_poll || body->first->kind != SCRIPT_NODE_RETURN) {
        return false;
    }

    bool has_local = false;
    for (const struct script_node *node = call->condition; node;
         node = script_node_after(node, call->condition)) {
        bool is_fixed = node->kind == SCRIPT_NODE_NAME && script_symbol_is_fixed(node->symbol);
        bool is_unit = node->kind == SCRIPT_NODE_NAME && node->symbol->is_global &&
                       script_operand_kind_of(node) == SCRIPT_OPERAND_LITERAL;
        bool is_operation = node->kind == SCRIPT_NODE_BINARY || node->kind == SCRIPT_NODE_GROUP ||
                            script_node_is(node, SCRIPT_NODE_UNARY, "not");
        if (!is_fixed && !is_unit && !is_operation && !is_literal(node) &&
            node->kind != SCRIPT_NODE_CONSTANT) {
            return false;
        }
        has_local |= is_fixed && script_node_origin(node) != node;
    }
    return has_local;
}

static void lint_assertion(struct script_lint *lint, const struct script_assertion_call *call)
{
    const char *path = lint->source->path;
    if (script_node_is(call->name, SCRIPT_NODE_NAME, "expect") &&
        !script_node_is(call->name->next, SCRIPT_NODE_LIST, "(")) {
        script_lint_report(lint, path, call->name->line,
                           "the assertion cannot fail: write expect(condition), or expect = { {…} } "
                           "beside run for a bound");
    } else if (script_node_has_kind(call->condition, SCRIPT_NODE_STRING) && call->condition->next) {
        script_lint_report(lint, path, call->name->line,
                           "the assertion cannot fail: the condition must come before the message");
    } else if (cannot_fail(lint->source->tree, call->condition)) {
        script_lint_report(lint, path, call->name->line,
                           "the assertion cannot fail: its condition is true for any values");
    } else if (polls_constant(call)) {
        script_lint_report(lint, path, call->name->line,
                           "the condition cannot change: it reads only values that were copied earlier");
    } else if (count_in(call->condition)) {
        script_lint_guess(lint, call->name->line, "the assertion cannot fail if the field is a count");
    }
}

/* --- tables --- */

/* For `of = "balanced_failed_share", max = 5`. */
static void lint_share(struct script_lint *lint, const struct script_node *table)
{
    const struct script_node *limit = script_lint_field(table, "max");
    if (script_node_is_among(script_lint_field(table, "of"), SCRIPT_NODE_STRING, shares) &&
        is_whole_above_one(limit)) {
        script_lint_report(lint, lint->source->path, limit->line,
                           "the bound cannot fail: a share is at most 1, so write 0.05 for 5 %%");
    }
}

/* Lua keeps only the last of two equal keys. */
static void lint_keys(struct script_lint *lint, const struct script_node *table)
{
    enum { KEYS_MAX = 64 }; /* No table of options has more. */
    const struct script_node *keys[KEYS_MAX];
    size_t count = 0;
    for (const struct script_node *field = table->first; field && count < KEYS_MAX; field = field->next) {
        const struct script_node *key = field->kind == SCRIPT_NODE_PAIR ? field->first : NULL;
        if (script_node_has_kind(key, SCRIPT_NODE_KEY) || script_node_has_kind(key, SCRIPT_NODE_STRING)) {
            keys[count++] = key;
        }
    }

    for (size_t first = 0; first < count; first++) {
        for (size_t later = first + 1; later < count; later++) {
            if (base_bytes_equal(keys[first]->token, keys[later]->token)) {
                script_lint_report(
                    lint, lint->source->path, keys[first]->line,
                    "the key %.*s appears again on line %u, which replaces this value; give it once",
                    (int)keys[first]->token.size, (const char *)keys[first]->token.data,
                    (unsigned)keys[later]->line);
                return;
            }
        }
    }
}

double script_lint_number(const struct script_node *node)
{
    char text[32];
    (void)snprintf(text, sizeof text, "%.*s", (int)node->token.size, (const char *)node->token.data);
    return strtod(text, NULL);
}

/* Lua's `for` counts upwards unless it is given a step. */
static void lint_range(struct script_lint *lint, const struct script_node *loop)
{
    const struct script_node *first = loop->first->next->first;
    const struct script_node *last = first->next;
    bool has_plain_bounds =
        first->kind == SCRIPT_NODE_NUMBER && last->kind == SCRIPT_NODE_NUMBER && !last->next;
    if (has_plain_bounds && script_lint_number(first) > script_lint_number(last)) {
        script_lint_report(lint, lint->source->path, loop->line,
                           "the loop never runs, since it counts upwards; add the step -1");
    }
}

void script_lint_vacuous(struct script_lint *lint, const struct script_node *node)
{
    struct script_assertion_call call;
    if (script_assertion_call_read(node, &call) && call.condition) {
        lint_assertion(lint, &call);
    } else if (node->kind == SCRIPT_NODE_TABLE) {
        lint_share(lint, node);
        lint_keys(lint, node);
    } else if (node->kind == SCRIPT_NODE_FOR_RANGE) {
        lint_range(lint, node);
    }
}
