/* Tells the file guard which files a command line reads and writes. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_FILE_ROLES_H
#define SIM_CMD_FILE_ROLES_H

#include "sim/campaign/arguments.h"

/* Takes words that campaign_arguments_read has accepted. Returns false after printing a conflict. */
bool cmd_file_roles_check(const struct campaign_arguments *arguments, int count, char *const *given);
/* For a command line that was refused: announces only its reports, so that the old ones can be cleared. */
void cmd_file_roles_note_reports(const struct campaign_arguments *arguments, int count, char *const *given);

#endif
