/* `faultline help TERM`: the definition of a word that the console prints. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_HELP_TERMS_H
#define SIM_CMD_HELP_TERMS_H

#include "sim/cmd/cmd.h"

/* Prints the checker and the glossary's entry that the line's words name. Returns how many it has printed. */
int cmd_help_print_definitions(const struct cmd_line *line);

#endif
