/* The help of a command: its usage line, an example, and its options grouped by task. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_USAGE_H
#define SIM_CMD_USAGE_H

#include "sim/cmd/cmd.h"

/* Prints to standard output. A summary has only the usual options of a command that has many. */
void cmd_usage_print(const struct cmd *command, bool is_summary);
/* The same, but it only names the options that cmd_usage_print_shared describes. */
void cmd_usage_print_brief(const struct cmd *command);
/* Prints once each option that several commands describe alike. */
void cmd_usage_print_shared(void);
/* Prints what each command says about an option such as "--seeds". Returns false if none lists it. */
bool cmd_usage_print_option(const char *name);

/* `heading` is set for the first option of each task, if the command has enough options to group. */
typedef void cmd_usage_visitor(void *context, const char *heading, const struct campaign_option *option);
/* Visits the listed options in the order of the help. */
void cmd_usage_visit(const struct cmd *command, cmd_usage_visitor *visit, void *context);

/* How values and repeated options are read, as lines of text. */
extern const char cmd_usage_values[];

#endif
