/* A bundle: a sweep's results with the scripts that made them, for others to make them again.
 *
 *   results.db, tables, figures   as the sweep left them
 *   scripts/                      where the command lines look for them
 *   README, SHA256SUMS            what it is, and whether it is whole (sha256sum -c) */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_BUNDLE_H
#define REPORTS_BUNDLE_H

#include "reports/db/db.h"

#include <stdio.h>

enum { REPORT_PATH_MAX = 4096 };

/* Below which name a script lies there: "/a/../b.lua" as "a/up/b.lua", never outside. */
void report_bundle_place(const char *path, char out[REPORT_PATH_MAX]);
/* Fill the empty folder `to` from a sweep's folder; `is_ours` tells a sweep's files from others. false:
 * `error` says why not. */
bool report_bundle_fill(const char *folder, const char *to, bool (*is_ours)(const char *name),
                        char error[REPORT_TEXT_MAX]);
/* Is every file there as it was packed? false: `error` names the first that is not. */
bool report_bundle_is_whole(const char *folder, char error[REPORT_TEXT_MAX]);

/* Have two files the same bytes? */
bool report_bundle_is_same(const char *earlier, const char *again);

/* The command line of a campaign that made runs: "sweep", then its words. */
struct report_command {
    char **words;
    size_t count;
};
/* All of a results file, the last campaign last; for report_commands_free. NULL: `error` says why there are
 * none. */
struct report_command *report_commands_of(const char *db, size_t *count, char error[REPORT_TEXT_MAX]);
void report_commands_free(struct report_command *commands, size_t count);

/* "faultline 0.1.0, commit …": the program that made runs of this file; for free(). */
char *report_bundle_made(const char *db);

/* What came of making runs again. */
struct report_match {
    uint64_t all;   /* Runs of the earlier file; */
    uint64_t again; /* those that are in the other, too, */
    uint64_t same;  /* and came to the same digest and the same values. */
};
/* Compare the runs of two results files; the first differences are named to `out`, a line each. */
bool report_bundle_compare(const char *earlier, const char *again, struct report_match *match, FILE *out,
                           char error[REPORT_TEXT_MAX]);

#endif
