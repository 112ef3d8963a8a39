/* Splits a condition into the operands that explain its failure. For "f() == 42 and not done" these are
 * f(), 42 and done. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_DIAGNOSTICS_OPERAND_H
#define SIM_SCRIPT_DIAGNOSTICS_OPERAND_H

#include "sim/script/diagnostics/source.h"

enum { SCRIPT_OPERANDS_MAX = 12 };

enum script_operand_kind {
    SCRIPT_OPERAND_VALUE,   /* Must be captured during evaluation. */
    SCRIPT_OPERAND_NAME,    /* Can be looked up afterwards. */
    SCRIPT_OPERAND_LITERAL, /* Evident from the source. */
    SCRIPT_OPERAND_OPAQUE   /* A function or table constructor; not printed. */
};

struct script_operand {
    size_t start; /* Offsets in the text. */
    size_t end;
    enum script_operand_kind kind;
    bool is_left;  /* Left side of a comparison; the right side follows. */
    bool is_right; /* Right side of the preceding operand. */
};

/* List up to SCRIPT_OPERANDS_MAX operands between `start` and `end`, in evaluation order. */
size_t script_operands(struct base_bytes text, size_t start, size_t end,
                       struct script_operand out[SCRIPT_OPERANDS_MAX]);

/* Find a function's final return expression; false if there is none. */
bool script_operands_returned(struct base_bytes function, struct base_bytes *out);

#endif
