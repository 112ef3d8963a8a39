/* The switches of a measuring build. switches.py passes each operand that a mutant can remove through one. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef TESTS_MUTANTS_SWITCHES_H
#define TESTS_MUTANTS_SWITCHES_H

/* No system header is included here, because a source may still define a feature-test macro. */

enum { SWITCH_COUNT_MAX = 32768 };

struct switch_cell {
    unsigned char has_decided; /* The operand was false under "and", or true under "or". */
    unsigned char is_on;       /* The mutant is on, so the operand always gives its other, neutral value. */
};
extern volatile struct switch_cell *switch_cells;

/* An embedded Lua module, without and with its switches. The list ends with a NULL text. */
struct switch_module {
    const char *plain;
    const char *switched;
};
extern const struct switch_module switch_modules[];

static inline __attribute__((always_inline)) _Bool switch_operand(int id, _Bool neutral, _Bool value)
{
    /* Workers share the cell, and would slow each other down if they wrote it each time. */
    if (value != neutral && !switch_cells[id].has_decided) {
        switch_cells[id].has_decided = 1;
    }
    if (switch_cells[id].is_on) {
        return neutral;
    }
    return value;
}

#endif
