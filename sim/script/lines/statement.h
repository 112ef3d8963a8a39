/* Finds the statement that a function of a script is executing, and prints it on one line. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_LINES_STATEMENT_H
#define SIM_SCRIPT_LINES_STATEMENT_H

#include "sim/script/syntax/tree.h"

enum { SCRIPT_STATEMENT_BYTES = 160, SCRIPT_TASK_NAME_BYTES = 32 };

struct script_statement_text {
    uint32_t line;
    bool has_variables;
    char text[SCRIPT_STATEMENT_BYTES];
};

/* The function begins on `function_line`, which is 0 for a file's top level. All statements of one line count as one.
 * The text lacks comments, and the bodies of functions that span lines. */
void script_statement_at(const struct script_tree *tree, uint32_t function_line, uint32_t line,
                         struct script_statement_text *out);
/* Returns false unless the function that begins on that line is given a name there. */
bool script_function_name(const struct script_tree *tree, uint32_t line, char out[SCRIPT_TASK_NAME_BYTES]);

#endif
