/* The part of a command line that decides what a campaign runs, in words that a results file
 * can keep and a later command can be held against. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_REQUEST_H
#define SIM_CMD_REQUEST_H

#include "reports/db/db_request.h"

/* The same words for the same runs, however they were said. `costs` is the file that shards are
 * dealt by, or NULL. */
void cmd_asked_words(const char *command, const struct campaign_options *options, const char *costs,
                     struct report_words *out);
/* May a campaign that was asked for `asked` go on under `given`? What is not given is as it
 * was. false: `error` says what differs. */
bool cmd_asked_agree(const struct report_words *given, const struct report_words *asked,
                     char error[REPORT_TEXT_MAX]);
/* Does `given` repeat every stored option? If not, `error` names the first that is missing. */
bool cmd_asked_is_complete(const struct report_words *given, const struct report_words *asked,
                           char error[REPORT_TEXT_MAX]);

#endif
