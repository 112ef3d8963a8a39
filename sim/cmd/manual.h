/* Generates the manual page and shell completions from the option tables. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_MANUAL_H
#define SIM_CMD_MANUAL_H

#include "sim/campaign/arguments.h"
#include "sim/cmd/cmd.h"

/* Writes faultline(1). Returns false on failure. */
bool cmd_manual_print(FILE *out);

/* "bash", "zsh" or "fish". */
bool cmd_completion_knows(const char *shell);
bool cmd_completion_print(const char *shell, FILE *out);

/* Passes a command's options, if any, to `visit`. Returns the rest of its help as a rewound temporary
 * file, or NULL on failure. */
FILE *cmd_manual_capture_help(const struct cmd *command,
                              void (*visit)(void *context, const struct campaign_arguments *arguments),
                              void *context);

#endif
