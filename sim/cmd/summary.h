/* --summary: the few lines with which a CI log ends.
 *
 * After a pass, they are the summary line and the first warning. Otherwise they name each failure, the command that repeats
 * it, and the line of a --known file that would accept it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_SUMMARY_H
#define SIM_CMD_SUMMARY_H

#include "reports/db/db_request.h"
#include "reports/trend.h"
#include "sim/campaign/command.h"

/* `words` are the campaign's stored options, and `gate` is the comparison that has given it its changes, if it has any.
 * `results_path` is NULL if no file stores the campaign. Returns false after printing an error. */
bool cmd_summary_write(const char *path, const struct campaign *campaign, const struct report_words *words,
                       const struct report_trend *gate, const char *results_path);
/* A command that ends with an error writes no summary. This adds to the error how to repeat it outside the job. */
void cmd_summary_print_repetition(const struct campaign_command *command);

#endif
