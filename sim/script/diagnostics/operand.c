/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/diagnostics/operand.h"

#include "sim/script/syntax/operands.h"

size_t script_operands(struct base_bytes text, size_t start, size_t end,
                       struct script_operand out[SCRIPT_OPERANDS_MAX])
{
    struct script_tree *tree = script_tree_new_expression(text, start, end);
    if (!tree) {
        return 0;
    }

    const struct script_operand_list operands = script_operands_of(tree->root);
    for (size_t slot = 0; slot < operands.count; slot++) {
        const struct script_node *node = operands.items[slot];
        bool is_compared = script_node_is_comparison(node->parent);
        out[slot] = (struct script_operand){.start = node->start,
                                            .end = node->end,
                                            .kind = script_operand_kind_of(node),
                                            .is_left = is_compared && node->next,
                                            .is_right = is_compared && !node->next};
    }
    script_tree_free(tree);
    return operands.count;
}

bool script_operands_returned(struct base_bytes function, struct base_bytes *out)
{
    struct script_tree *tree = script_tree_new_expression(function, 0, function.size);
    const struct script_node *value = tree ? script_last_returned(tree->root) : NULL;
    if (value) {
        *out = script_node_text(tree, value);
    }
    script_tree_free(tree);
    return value != NULL;
}
