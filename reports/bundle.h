/* A bundle: the results and scripts of a sweep or a fuzz campaign, packaged so that others can reproduce them.
 *
 *   results.db, tables, figures   the output; a fuzz campaign has only results.db
 *   scripts/                      the scripts and the system's files, at the paths that the commands use
 *   faultline-COMMIT.patch        any changes to Faultline itself
 *   README, SHA256SUMS            instructions and checksums */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_BUNDLE_H
#define REPORTS_BUNDLE_H

#include "reports/db/db.h"

#include <stdio.h>

enum { REPORT_PATH_MAX = 4096 };

/* Maps a script's path to one inside the bundle: "/a/../b.lua" becomes "a/up/b.lua". */
void report_bundle_place(const char *path, char out[REPORT_PATH_MAX]);
/* Fills the empty folder `to`. For a sweep, it gets the files of `folder` that `is_ours` selects, which include the results
 * file. A fuzz campaign has no folder. Sets `error` on failure. */
bool report_bundle_fill(const char *db_path, const char *folder, const char *to,
                        bool (*is_ours)(const char *name), char error[REPORT_TEXT_MAX]);
/* Verifies the checksums. On failure `error` names the first bad file. */
bool report_bundle_is_whole(const char *folder, char error[REPORT_TEXT_MAX]);

/* Compares two tables byte by byte, without the column time_s if the earlier one predates it. */
bool report_bundle_is_same(const char *earlier, const char *again);

/* A stored command line: "sweep" or "fuzz", and its arguments. */
struct report_command {
    char **words;
    size_t count;
};
/* Returns a results file's commands, the latest last, for report_commands_free. If there are none,
 * returns NULL and sets `error`. */
struct report_command *report_commands_of(const char *db, size_t *count, char error[REPORT_TEXT_MAX]);
bool report_command_is_fuzz(const struct report_command *command);
/* --time and --fail-fast end a fuzz campaign anywhere, so its own command may not repeat its runs. Returns commands that do,
 * in the folder scripts/: one for each scenario and range of stored seeds. Returns NULL if no run is stored. */
struct report_command *report_fuzz_reruns(const char *db, const struct report_command *stored, size_t *count);
void report_commands_free(struct report_command *commands, size_t count);

/* Describes the builds that wrote a results file, for free(). */
char *report_bundle_made(const char *db);

/* The result of rerunning a bundle. */
struct report_match {
    uint64_t all;   /* Runs in the bundle. */
    uint64_t again; /* Those that were rerun. */
    uint64_t same;  /* Those with the same digest and metrics. */
};
/* Compares the runs of two results files and prints the first differences to `out`. */
bool report_bundle_compare(const char *earlier, const char *again, struct report_match *match, FILE *out,
                           char error[REPORT_TEXT_MAX]);

#endif
