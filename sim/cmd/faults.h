/* The table of faults (sim/world/faults/faults.def) as text, for the manual. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_FAULTS_H
#define SIM_CMD_FAULTS_H

#include <stdbool.h>
#include <stdio.h>

/* Three tables in Markdown, with an empty line between them: calls, the kinds of fuzzers, and --exhaust. */
void cmd_faults_print_tables(FILE *out);
/* Describes the fault that reports call by this name. Returns false, and prints nothing, if there is none. */
bool cmd_faults_print_entry(const char *name, FILE *out);

#endif
