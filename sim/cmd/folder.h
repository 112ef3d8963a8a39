/* The folder of `sweep -o`: it only grows. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_FOLDER_H
#define SIM_CMD_FOLDER_H

#include "reports/db/db_request.h"

/* The results file to put runs into: the earlier one, whose runs are known, where the campaign is the
 * same but for its seeds (`is_grown`). Else what is there moves to FOLDER/earlier/N, and a new one
 * begins. NULL: `error` says why not. */
struct report_db *cmd_folder_db(const char *folder, const char *path, const struct campaign_plan *plan,
                                const struct report_words *words, bool *is_grown,
                                char error[REPORT_TEXT_MAX]);

/* Is this the name of a file that a sweep leaves? */
bool cmd_folder_is_ours(const char *name);

#endif
