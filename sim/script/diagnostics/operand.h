/* The parts of a condition whose values say why it is not so: both sides of each
 * comparison, and what stands for itself. "f() == 42 and not done" has f(), 42 and done. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_DIAGNOSTICS_OPERAND_H
#define SIM_SCRIPT_DIAGNOSTICS_OPERAND_H

#include "sim/script/diagnostics/source.h"

enum { SCRIPT_OPERANDS_MAX = 12 };

enum script_operand_kind {
    SCRIPT_OPERAND_VALUE,   /* It has to be seen while it is evaluated. */
    SCRIPT_OPERAND_NAME,    /* Its value can be asked for later. */
    SCRIPT_OPERAND_LITERAL, /* It says by itself what it is. */
    SCRIPT_OPERAND_OPAQUE   /* A function or a table: nobody can be shown that. */
};

struct script_operand {
    size_t start; /* Offsets in the text. */
    size_t end;
    enum script_operand_kind kind;
    bool is_left;  /* Of a comparison; its right side follows. */
    bool is_right; /* Of the one before. */
};

/* The operands of the expression from `start` to `end`, in the order in which they are
 * evaluated; those beyond SCRIPT_OPERANDS_MAX are left out. */
size_t script_operands(struct base_bytes text, size_t start, size_t end,
                       struct script_operand out[SCRIPT_OPERANDS_MAX]);

/* Append the text from offset `from` on to `out`, with each value in a demand seen by the
 * function `watcher`: "f()" becomes "watcher(1234, f())", 1234 being its offset. Demands
 * are the first argument of expect, and what a function returns that eventually or always
 * asks. Lines stay lines. false: there is nothing to see, or the text has that name. */
bool script_operands_watch(struct base_bytes text, size_t from, const char *watcher, struct base_buffer *out);
/* The expression that a function returns in the end, as part of its text; false: none. */
bool script_operands_returned(struct base_bytes function, struct base_bytes *out);

#endif
