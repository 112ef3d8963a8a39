/* Turns the command line stored in a bundle into one that is safe to run. A bundle is untrusted input:
 * it may select runs, but not name a program to start or a file to write. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_VERIFY_COMMAND_H
#define SIM_CMD_VERIFY_COMMAND_H

#include "reports/bundle.h"
#include "sim/campaign/plan.h"

/* Appends the words to `out`. Programs come from `user` only. Returns false, after printing the
 * reason, if the bundle uses another option or needs a program that the user did not name. */
bool cmd_verify_command(const struct report_command *stored, const struct campaign_plan_options *user,
                        struct report_command *out);
/* Appends a copy of `word`. */
void cmd_verify_add_word(struct report_command *command, const char *word);

#endif
