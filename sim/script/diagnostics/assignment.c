/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/diagnostics/assignment.h"

#include "sim/script/diagnostics/source.h"

#include <string.h>

enum { ASSIGNED_MAX = 16 };

static struct base_bytes line_at(const struct script_place *place)
{
    struct base_bytes rest = base_buffer_view(&place->source->text);
    for (uint32_t line = 1;; line++) {
        const uint8_t *end = memchr(rest.data, '\n', rest.size);
        size_t size = end ? (size_t)(end - rest.data) : rest.size;
        if (line == place->line || !end) {
            return (struct base_bytes){rest.data, size};
        }
        rest = (struct base_bytes){end + 1, rest.size - size - 1};
    }
}

static size_t assigned_at(const struct script_place *place, struct base_bytes out[ASSIGNED_MAX])
{
    struct script_scanner scanner;
    size_t count = 0;
    uint32_t listed = 0; /* Names after `count` that still await their "=". */
    bool follows_comma = false;
    script_scanner_init(&scanner, line_at(place));

    for (struct script_token token; (token = script_scan(&scanner)).kind != SCRIPT_TOKEN_END;) {
        bool is_name = token.kind == SCRIPT_TOKEN_NAME && !script_token_is_keyword(&token);
        bool is_comma = script_token_is(&token, ",");
        if (script_token_is(&token, "=")) {
            count += listed;
        }
        if (!is_comma && !(is_name && follows_comma)) {
            listed = 0;
        }
        if (is_name && count + listed < ASSIGNED_MAX) {
            out[count + listed] = token.text;
            listed++;
        }
        follows_comma = is_comma;
    }
    return count;
}

bool script_reads_assigned(struct base_bytes expression, const struct script_place *place)
{
    struct base_bytes assigned[ASSIGNED_MAX] = {0};
    size_t count = assigned_at(place, assigned);
    struct script_scanner scanner;
    script_scanner_init(&scanner, expression);

    for (struct script_token token; (token = script_scan(&scanner)).kind != SCRIPT_TOKEN_END;) {
        for (size_t slot = 0; slot < count && token.kind == SCRIPT_TOKEN_NAME; slot++) {
            if (base_bytes_equal(token.text, assigned[slot])) {
                return true;
            }
        }
    }
    return false;
}

/* --- changes --- */

/* A local that is no object of a method, as `cli` is in cli:get(key). */
static bool is_data(const struct script_node *name)
{
    return name->kind == SCRIPT_NODE_NAME && name->symbol &&
           !(name->parent->kind == SCRIPT_NODE_METHOD && name == name->parent->first);
}

static bool reads_local(const struct script_node *values)
{
    for (const struct script_node *node = values; node; node = script_node_after(node, values)) {
        if (is_data(node) && !node->symbol->is_global) {
            return true;
        }
    }
    return false;
}

/* Returns NULL unless this use of a variable changes it. A declaration that only sets a first value does not. */
static const struct script_node *changing_statement(const struct script_node *use)
{
    const struct script_node *target = use;
    while (target->parent->kind == SCRIPT_NODE_INDEX && target == target->parent->first) {
        target = target->parent;
    }

    const struct script_node *list = target->parent;
    const struct script_node *statement = list->parent;
    if (list->kind != SCRIPT_NODE_LIST) {
        return NULL;
    }
    if (statement->kind == SCRIPT_NODE_CALL) {
        bool is_insertion = script_node_is(script_node_callee(statement), SCRIPT_NODE_KEY, "insert");
        return is_insertion && target == list->first ? statement : NULL;
    }

    bool is_computed = statement->kind == SCRIPT_NODE_LOCAL && list->next && reads_local(list->next);
    return list == statement->first && (statement->kind == SCRIPT_NODE_ASSIGN || is_computed) ? statement
                                                                                              : NULL;
}

static size_t add_changes(const struct script_symbol *symbol,
                          const struct script_node *out[SCRIPT_CHANGES_MAX], size_t count)
{
    for (const struct script_node *use = symbol->uses; use && count < SCRIPT_CHANGES_MAX;
         use = use->next_use) {
        const struct script_node *statement = changing_statement(use);
        if (statement) {
            out[count++] = statement;
        }
    }
    return count;
}

size_t script_changes_of(const struct script_tree *tree, struct base_bytes expression,
                         const struct script_node *out[SCRIPT_CHANGES_MAX])
{
    uintptr_t start = (uintptr_t)expression.data - (uintptr_t)tree->text.data;
    size_t count = 0;
    for (const struct script_node *node = tree->root; node; node = script_node_after(node, tree->root)) {
        if (node->start >= start && node->end - start <= expression.size && is_data(node)) {
            count = add_changes(node->symbol, out, count);
        }
    }
    return count;
}

bool script_call_precedes(const struct script_tree *tree, uint32_t line, const struct script_node *statement)
{
    const struct script_node *function = script_node_function(statement);
    const struct script_node *root = function ? function : tree->root;
    for (const struct script_node *node = root; node && line <= statement->last_line;
         node = script_node_after(node, root)) {
        if (node->line == line && script_node_is_call(node) && script_node_function(node) == function) {
            return true;
        }
    }
    return false;
}
