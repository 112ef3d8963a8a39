/* The help of a command: its usage line, an example, and its options grouped by task. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_USAGE_H
#define SIM_CMD_USAGE_H

#include "sim/campaign/arguments.h"

/* An option without a help text is an earlier name of another. It works, and is not listed. */
#define CMD_EARLIER_NAME NULL

/* Reads a command's arguments, or prints its help and then `notes`, which may be NULL. Returns whether the command is
 * to go on; otherwise its status is cmd_usage_status. In any case the caller frees `arguments->words`, which has room
 * for a default PATH. */
bool cmd_usage_read(struct campaign_arguments *arguments, int argc, char **argv, const char *notes);
int cmd_usage_status(const struct campaign_arguments *arguments);
/* Makes campaign_arguments_help print in this layout, to standard output. */
void cmd_usage_install(void);

/* `heading` is set for the first option of each task, if the command has enough options to group. */
typedef void cmd_usage_visitor(void *context, const char *heading, const struct campaign_argument *option);
/* Visits the listed options in the order of the help. */
void cmd_usage_visit(const struct campaign_arguments *arguments, cmd_usage_visitor *visit, void *context);

/* How values and repeated options are read, as lines of text. */
extern const char cmd_usage_values[];

/* Prints once each option that several commands describe alike. Returns false on failure. */
bool cmd_usage_print_shared(void);
/* From now on, the help of a command only names those. Returns false on failure. */
bool cmd_usage_abbreviate_shared(void);

#endif
