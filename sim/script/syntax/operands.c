/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/syntax/operands.h"

static void add_operands(struct script_operand_list *list, const struct script_node *node)
{
    static const char *const connectives[] = {"and", "or", NULL};
    node = script_node_ungroup(node);
    if (script_node_is_among(node, SCRIPT_NODE_BINARY, connectives)) {
        add_operands(list, node->first);
        add_operands(list, node->first->next);
    } else if (script_node_is(node, SCRIPT_NODE_UNARY, "not")) {
        add_operands(list, node->first);
    } else if (!script_node_is_comparison(node) && list->count < SCRIPT_OPERANDS_MAX) {
        list->items[list->count++] = node;
    } else if (list->count + 2 <= SCRIPT_OPERANDS_MAX) {
        list->items[list->count++] = node->first;
        list->items[list->count++] = node->first->next;
    }
}

struct script_operand_list script_operands_of(const struct script_node *condition)
{
    struct script_operand_list list = {.count = 0};
    add_operands(&list, condition);
    return list;
}

/* Arithmetic on numbers and units counts as a literal. */
static bool is_part_of_literal(const struct script_node *node)
{
    static const char *const arithmetic[] = {"+", "-", "*", "/", NULL};
    if (node->kind == SCRIPT_NODE_NAME) {
        return script_token_is_unit(&(struct script_token){.kind = SCRIPT_TOKEN_NAME, .text = node->token});
    }
    return node->kind == SCRIPT_NODE_CONSTANT || node->kind == SCRIPT_NODE_NUMBER ||
           node->kind == SCRIPT_NODE_STRING || node->kind == SCRIPT_NODE_GROUP ||
           script_node_is(node, SCRIPT_NODE_UNARY, "-") ||
           script_node_is_among(node, SCRIPT_NODE_BINARY, arithmetic);
}

enum script_operand_kind script_operand_kind_of(const struct script_node *operand)
{
    if (operand->kind == SCRIPT_NODE_FUNCTION || operand->kind == SCRIPT_NODE_TABLE) {
        return SCRIPT_OPERAND_OPAQUE;
    }

    const struct script_node *part = operand;
    while (part && is_part_of_literal(part)) {
        part = script_node_after(part, operand);
    }
    if (!part) {
        return SCRIPT_OPERAND_LITERAL;
    }

    const struct script_node *inner = script_node_ungroup(operand);
    bool is_variable = inner->kind == SCRIPT_NODE_NAME && !script_node_is(inner, SCRIPT_NODE_NAME, "...");
    return is_variable ? SCRIPT_OPERAND_NAME : SCRIPT_OPERAND_VALUE;
}

const struct script_node *script_conjunct_at(const struct script_node *condition, size_t offset)
{
    bool is_inside = condition->start <= offset && offset < condition->end;
    while (is_inside && script_node_is(condition, SCRIPT_NODE_BINARY, "and")) {
        bool is_left = offset < condition->token_start + condition->token.size;
        condition = is_left ? condition->first : condition->first->next;
    }
    return condition;
}

const struct script_node *script_returned_by(const struct script_node *function,
                                             const struct script_node *node)
{
    if (node->kind != SCRIPT_NODE_RETURN || script_node_function(node) != function) {
        return NULL;
    }
    const struct script_node *value = node->first->first;
    return value && !value->next ? value : NULL;
}

const struct script_node *script_last_returned(const struct script_node *function)
{
    const struct script_node *last = NULL;
    for (const struct script_node *node = function; node; node = script_node_after(node, function)) {
        const struct script_node *value = script_returned_by(function, node);
        if (value) {
            last = value;
        }
    }
    return last;
}
