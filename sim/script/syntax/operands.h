/* Splits a condition into its operands: the values that `and`, `or` and `not` test, and the sides of comparisons. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_SYNTAX_OPERANDS_H
#define SIM_SCRIPT_SYNTAX_OPERANDS_H

#include "sim/script/diagnostics/operand.h"
#include "sim/script/syntax/tree.h"

/* In the order of evaluation. Any further ones are left out. */
struct script_operand_list {
    const struct script_node *items[SCRIPT_OPERANDS_MAX];
    size_t count;
};

struct script_operand_list script_operands_of(const struct script_node *condition);
enum script_operand_kind script_operand_kind_of(const struct script_node *operand);
/* The part of `a and b and c` that contains the offset. Any other condition or offset gives the whole. */
const struct script_node *script_conjunct_at(const struct script_node *condition, size_t offset);

/* The value of a RETURN that has exactly one, and belongs to the function; else NULL. */
const struct script_node *script_returned_by(const struct script_node *function,
                                             const struct script_node *node);
/* The last of those in a FUNCTION; NULL if it has none, or is no function. */
const struct script_node *script_last_returned(const struct script_node *function);

#endif
