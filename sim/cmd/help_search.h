/* `faultline help WORD…`: lists the functions, options and sections of the manual that match. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_HELP_SEARCH_H
#define SIM_CMD_HELP_SEARCH_H

#include "sim/cmd/line.h"

/* Returns the exit status. */
int cmd_help_search(const struct cmd_line *line);

#endif
