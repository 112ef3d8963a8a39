/* The width of the console's tables and prose. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_CONSOLE_H
#define SIM_BASE_CONSOLE_H

#include <stdbool.h>
#include <stdio.h>

enum { SIM_CONSOLE_ROWS = 24 };
enum { SIM_CONSOLE_COLUMNS_MIN = 60, SIM_CONSOLE_COLUMNS_MAX = 100 };

/* The terminal's width, within those limits. Output to a file or a pipe always gets the maximum, so it is reproducible. */
int sim_console_columns(void);
bool sim_console_is_terminal(void);

/* Prints the text and a newline, and indents each line after the first. On a terminal, it also breaks lines between words.
 * In a file or a pipe they stay whole, for grep. Returns the number of lines; with a NULL `out`, it only counts them for
 * standard output. */
int sim_console_print(FILE *out, int indent, const char *format, ...) __attribute__((format(printf, 3, 4)));
/* Prints lines that were laid out for a wide screen. On a narrower terminal, it fills their paragraphs again. */
void sim_console_print_page(FILE *out, const char *text);

#endif
