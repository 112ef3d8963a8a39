/* Resolves suite names to paths: `failures` means scenarios/failures. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_FIND_H
#define SIM_CMD_FIND_H

#include "sim/cmd/line.h"

/* Searches ./scenarios, the source tree around the executable, then the installed copy. "" means all
 * suites. If none exists, returns the first candidate for the error message. The result is never freed. */
const char *cmd_find_scenarios(const char *name);
/* Whether `path` is the shipped file or folder `name`, lies in that folder, or is an unchanged copy of either. */
bool cmd_is_shipped(const char *path, const char *name);
/* Replaces each argument that is not an existing path but names a suite. */
void cmd_find_words(struct cmd_line *arguments);
/* The server's catalogue of known bugs, valid until the next call. NULL if it has none. */
const char *cmd_find_catalogue(const char *server);

#endif
