/* Questions about a syntax tree. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/syntax/tree.h"

#include <assert.h>

/* Names that stand for other names are followed this far. */
enum { ORIGIN_STEPS_MAX = 32 };

/* --- the shape of the tree --- */

const struct script_node *script_node_after(const struct script_node *node, const struct script_node *root)
{
    if (node->first) {
        return node->first;
    }
    while (node != root && !node->next) {
        node = node->parent;
    }
    return node == root ? NULL : node->next;
}

const struct script_node *script_node_after_on_line(const struct script_node *node,
                                                    const struct script_node *root, uint32_t line)
{
    node = script_node_after(node, root);
    while (node && node->last_line < line) {
        while (node != root && !node->next) {
            node = node->parent;
        }
        node = node == root ? NULL : node->next;
    }
    return node && node->line <= line ? node : NULL;
}

const struct script_node *script_node_child(const struct script_node *node, uint32_t slot)
{
    const struct script_node *child = node->first;
    for (; child && slot > 0; slot--) {
        child = child->next;
    }
    return child;
}

static uint32_t slot_of(const struct script_node *node)
{
    uint32_t slot = 0;
    for (const struct script_node *child = node->parent->first; child != node; child = child->next) {
        slot++;
    }
    return slot;
}

const struct script_node *script_node_function(const struct script_node *node)
{
    do {
        node = node->parent;
    } while (node && node->kind != SCRIPT_NODE_FUNCTION);
    return node;
}

struct base_bytes script_node_text(const struct script_tree *tree, const struct script_node *node)
{
    assert(node->end <= tree->text.size);
    return (struct base_bytes){tree->text.data + node->start, node->end - node->start};
}

bool script_node_contains(const struct script_node *outer, const struct script_node *node)
{
    while (node && node != outer) {
        node = node->parent;
    }
    return node != NULL;
}

bool script_node_is(const struct script_node *node, enum script_node_kind kind, const char *token)
{
    return script_node_has_kind(node, kind) && base_bytes_equal(node->token, base_bytes_of(token));
}

bool script_node_is_among(const struct script_node *node, enum script_node_kind kind,
                          const char *const *tokens)
{
    for (; script_node_has_kind(node, kind) && *tokens; tokens++) {
        if (script_node_is(node, kind, *tokens)) {
            return true;
        }
    }
    return false;
}

bool script_node_is_global(const struct script_node *node, const char *name)
{
    return script_node_is(node, SCRIPT_NODE_NAME, name) && node->symbol->is_global;
}

bool script_node_is_comparison(const struct script_node *node)
{
    static const char *const operators[] = {"==", "~=", "<", ">", "<=", ">=", NULL};
    return script_node_is_among(node, SCRIPT_NODE_BINARY, operators);
}

bool script_node_is_call(const struct script_node *node)
{
    return script_node_has_kind(node, SCRIPT_NODE_CALL) || script_node_has_kind(node, SCRIPT_NODE_METHOD);
}

const struct script_node *script_node_ungroup(const struct script_node *node)
{
    while (node->kind == SCRIPT_NODE_GROUP) {
        node = node->first;
    }
    return node;
}

const struct script_node *script_node_key(const struct script_node *node, enum script_node_kind kind)
{
    assert(kind == SCRIPT_NODE_INDEX || kind == SCRIPT_NODE_METHOD);
    bool has_key = script_node_has_kind(node, kind) && node->first->next->kind == SCRIPT_NODE_KEY;
    return has_key ? node->first->next : NULL;
}

const struct script_node *script_node_callee(const struct script_node *call)
{
    if (!script_node_has_kind(call, SCRIPT_NODE_CALL)) {
        return script_node_key(call, SCRIPT_NODE_METHOD);
    }
    return call->first->kind == SCRIPT_NODE_NAME ? call->first
                                                 : script_node_key(call->first, SCRIPT_NODE_INDEX);
}

const struct script_node *script_node_arguments(const struct script_node *call)
{
    assert(script_node_is_call(call));
    return script_node_child(call, call->kind == SCRIPT_NODE_METHOD ? 2 : 1);
}

/* Counts the calls below a node, and keeps the last one. */
static unsigned find_calls(const struct script_node *node, uint32_t line, const char *name,
                           const struct script_node **found)
{
    const struct script_node *called = script_node_callee(node);
    unsigned count = 0;
    if (called && called->line == line && script_node_is(called, called->kind, name)) {
        *found = node;
        count++;
    }

    for (const struct script_node *child = node->first; child && child->line <= line; child = child->next) {
        if (child->last_line >= line) {
            count += find_calls(child, line, name, found);
        }
    }
    return count;
}

const struct script_node *script_tree_call_at(const struct script_tree *tree, uint32_t line, const char *name)
{
    const struct script_node *found = NULL;
    return tree && find_calls(tree->root, line, name, &found) == 1 ? found : NULL;
}

/* --- what names stand for --- */

static bool is_declaration(const struct script_node *node)
{
    return node->kind == SCRIPT_NODE_NAME && !node->symbol->is_global && node->symbol->uses == node;
}

/* Whether the node is in the list on that side of a statement of that kind: 0 for the left, and 1 for the right. */
static bool is_on_side(const struct script_node *node, enum script_node_kind kind, uint32_t side)
{
    const struct script_node *list = node->parent;
    return list && script_node_has_kind(list->parent, kind) && script_node_child(list->parent, side) == list;
}

bool script_node_is_assigned(const struct script_node *node)
{
    if (script_node_has_kind(node->parent, SCRIPT_NODE_DEFINE)) {
        return node == node->parent->first && !is_declaration(node);
    }
    return is_on_side(node, SCRIPT_NODE_ASSIGN, 0);
}

const struct script_node *script_node_receiver(const struct script_node *value)
{
    const struct script_node *parent = value->parent;
    const struct script_node *target = NULL;
    if (script_node_has_kind(parent, SCRIPT_NODE_PAIR) || script_node_has_kind(parent, SCRIPT_NODE_DEFINE)) {
        bool is_named = parent->kind == SCRIPT_NODE_DEFINE || parent->first->kind == SCRIPT_NODE_KEY;
        target = is_named && value != parent->first ? parent->first : NULL;
    } else if (is_on_side(value, SCRIPT_NODE_LOCAL, 1) || is_on_side(value, SCRIPT_NODE_ASSIGN, 1)) {
        target = script_node_child(parent->parent->first, slot_of(value));
    }

    if (script_node_has_kind(target, SCRIPT_NODE_NAME) || script_node_has_kind(target, SCRIPT_NODE_KEY)) {
        return target;
    }
    return script_node_key(target, SCRIPT_NODE_INDEX);
}

bool script_symbol_is_fixed(const struct script_symbol *symbol)
{
    if (symbol->is_global) {
        return false;
    }
    for (const struct script_node *use = symbol->uses; use; use = use->next_use) {
        if (script_node_is_assigned(use)) {
            return false;
        }
    }
    return true;
}

/* Returns NULL for a parameter, a loop's variable, and a name that gets a later result of a call. */
static const struct script_node *fixed_value(const struct script_symbol *symbol)
{
    const struct script_node *declaration = symbol->uses;
    if (symbol->is_global || !is_on_side(declaration, SCRIPT_NODE_LOCAL, 0) ||
        !script_symbol_is_fixed(symbol)) {
        return NULL;
    }
    return script_node_child(declaration->parent->next, slot_of(declaration));
}

/* Whether anything assigns to that field of the variable, or to a computed one. */
static bool has_assigned_field(const struct script_symbol *symbol, const struct script_node *key)
{
    for (const struct script_node *use = symbol->uses; use; use = use->next_use) {
        const struct script_node *index = use->parent;
        if (script_node_has_kind(index, SCRIPT_NODE_INDEX) && index->first == use &&
            script_node_is_assigned(index)) {
            const struct script_node *assigned = script_node_key(index, SCRIPT_NODE_INDEX);
            if (!assigned || base_bytes_equal(assigned->token, key->token)) {
                return true;
            }
        }
    }
    return false;
}

/* For `t.key` after `local t = { key = value }`; else NULL. */
static const struct script_node *field_value(const struct script_node *index)
{
    const struct script_node *key = script_node_key(index, SCRIPT_NODE_INDEX);
    if (!key || index->first->kind != SCRIPT_NODE_NAME) {
        return NULL;
    }

    const struct script_node *table = fixed_value(index->first->symbol);
    const struct script_node *value = NULL;
    if (script_node_has_kind(table, SCRIPT_NODE_TABLE) && !has_assigned_field(index->first->symbol, key)) {
        for (const struct script_node *pair = table->first; pair; pair = pair->next) {
            bool is_named = pair->kind == SCRIPT_NODE_PAIR && pair->first->kind == SCRIPT_NODE_KEY;
            if (is_named && base_bytes_equal(pair->first->token, key->token)) {
                value = pair->first->next;
            }
        }
    }
    return value;
}

const struct script_node *script_node_origin(const struct script_node *node)
{
    for (int step = 0; step < ORIGIN_STEPS_MAX; step++) {
        node = script_node_ungroup(node);
        const struct script_node *value =
            node->kind == SCRIPT_NODE_NAME ? fixed_value(node->symbol) : field_value(node);
        if (!value) {
            break;
        }
        node = value;
    }
    return node;
}
