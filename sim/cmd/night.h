/* The files of --memory and --retry. sim/campaign/night decides what they hold.
 *
 * A command reads them before its campaign, adds each failure while it runs, and rewrites the memory at its end. Only
 * that last step removes entries, so a campaign that is killed forgets nothing. Each write takes a lock and reads the file
 * again, so commands that share a memory keep each other's entries.
 *
 * `run` also keeps a memory for its folder in the user's cache, which `--retry last` reads. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_NIGHT_H
#define SIM_CMD_NIGHT_H

#include "reports/db/db_request.h"
#include "sim/campaign/command.h"
#include "sim/campaign/night/remembered.h"

struct cmd_line;

/* Zero-initialise. */
struct cmd_night {
    struct campaign_command options; /* Only those two. */
    struct campaign_remembered_list before;
    struct campaign_remembered_list last; /* Owns the paths of cmd_night_add_last_files. */
    size_t kept_count; /* The number of the campaign's failed runs that the file already has. */
};

/* Replaces the options by those of the command. */
void cmd_night_take_options(struct cmd_night *night, const struct campaign_command *command);
/* Reads the files, and checks that the memory can be written. Returns an exit status, after printing any error. */
int cmd_night_read(struct cmd_night *night, const char *command);
/* Adds the runs that have failed since the last call, so that a kill does not lose them. */
void cmd_night_keep(struct cmd_night *night, const struct campaign *campaign);
/* Writes the memory after a campaign with these stored options. Returns false after printing an error. */
bool cmd_night_renew(const struct cmd_night *night, const struct campaign *campaign,
                     const struct report_words *words, bool may_forget);
/* Whether the command has `--retry last`. */
bool cmd_night_retries_last(const struct campaign_command *command);
/* If so, adds the target and the parameters of the last failures, unless the command replaces them. Returns false after
 * printing an error. */
bool cmd_night_add_last_options(struct campaign_command *command);
/* Adds the files of the last failures to a command line without a path. The night owns the words. */
void cmd_night_add_last_files(struct cmd_night *night, struct cmd_line *line);
/* Updates the last failures of the current folder. Failures under other options replace them. A cache that cannot be
 * written is no error. */
void cmd_night_note_last(const struct campaign *campaign);
void cmd_night_release(struct cmd_night *night);

#endif
