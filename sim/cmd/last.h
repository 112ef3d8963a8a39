/* The last failure in a folder, which `last` stands for in replay, explain, shrink and debug. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_LAST_H
#define SIM_CMD_LAST_H

#include "sim/campaign/campaign.h"
#include "sim/campaign/command.h"
#include "sim/servers/server/host/binaries.h"

enum { CMD_LAST_FOLDERS_MAX = 1000 }; /* The cache keeps the records of so many. */

struct cmd_failure {
    const struct campaign_plan_options *plan;
    const struct campaign_tally *tally;
    const struct campaign_failure *failure; /* NULL: the run that shows the tally's unmet requirement. */
    /* May be NULL. A folder above the current one: `last` then works in all folders up to it, so the options must have
     * only absolute paths. */
    const char *top_folder;
};

/* These return false or NULL if nothing was stored; a report should then show the whole command in place of `last`. */
bool cmd_last_remember(const struct cmd_failure *failure);
/* Stores its first violation, or else its first other failure, and returns that. Without either, stores the run
 * that shows the first unmet requirement, and returns NULL. */
const struct campaign_failure *cmd_last_remember_campaign(const struct campaign *campaign);
/* The same as soon as a scenario has ended, if the failure is one of its own, and no later scenario can replace it. */
const struct campaign_failure *cmd_last_remember_scenario(const struct campaign *campaign,
                                                          const struct campaign_tally *tally);

/* The file of the current folder in a part of the cache. */
bool cmd_last_path(const char *part, char path[SERVER_PATH_MAX]);

/* Replaces a PATH of `last` by the stored command's words, and merges the command's own with them. Returns false after
 * printing an error. */
bool cmd_last_expand(struct campaign_command *command);
/* Did the last failure of this folder use a file with the same content? */
bool cmd_last_has_file(const char *path);
/* Has this process expanded `last`? */
bool cmd_last_is_used(void);
/* For a command that shows one failure: stores it, unless the command was given `last`. Returns whether `last` now
 * stands for it, which it does not if further options have changed the run. */
bool cmd_last_adopt(const struct cmd_failure *failure);

/* The options under which the runs of `--retry last` have failed. Loading adds them to the command, and returns false
 * after printing an error. */
void cmd_last_store_options(const struct campaign_command *options);
bool cmd_last_load_options(struct campaign_command *options);

#endif
