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

/* Narrow "a and b and c" to the part that contains `offset`. Other conditions and offsets change nothing. */
void script_operands_conjunct(struct base_bytes text, size_t offset, size_t *start, size_t *end);

/* Append the text from offset `from` to `out`, instrumenting the conditions of expect, eventually and
 * always: "f()" at offset 1234 becomes "watcher(1234, f())". A conjunct without such an operand calls the
 * watcher too, so that the last call shows which one was false. Line numbers are preserved. Returns false
 * if there is nothing to instrument or the text already uses the name `watcher`. */
bool script_operands_watch(struct base_bytes text, size_t from, const char *watcher, struct base_buffer *out);
/* The same, with the operators of sim/script/strict/spies.h. */
bool script_operands_probe(struct base_bytes text, size_t from, const char *watcher, struct base_buffer *out);
/* Find a function's final return expression; false if there is none. */
bool script_operands_returned(struct base_bytes function, struct base_bytes *out);

#endif
