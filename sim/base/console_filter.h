/* Keeps control sequences off the standard output. Names come from scripts, files and servers, and could otherwise
 * move the cursor, rewrite a verdict or set the terminal's title. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_CONSOLE_FILTER_H
#define SIM_BASE_CONSOLE_FILTER_H

#include <stdio.h>

/* From now on, `stdout` writes each control character but a tab or a line's end as \x and two digits. */
void sim_console_filter_begin(void);
/* As fileno, also for the filtered `stdout`. */
int sim_console_descriptor(FILE *out);
/* Writes one of Faultline's own control sequences, such as a colour. */
void sim_console_control(FILE *out, const char *sequence);

#endif
