/* What made results, for whoever finds them later: program, commit, compiler, what was asked for, and
 * the scripts by their SHA-256. A JSON object for each campaign that put runs into them:
 *
 *   faultline, commit, tree   version; commit of its source, or null; "clean", "changed" since that
 *                             commit, "archive" of it, or "unknown": built outside of git
 *   compiler, options         that built it, and how
 *   command, seeds            the words that ask for the same; "1..100", or "each scenario's own"
 *   scripts                   files with their SHA-256 */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_ORIGIN_H
#define REPORTS_ORIGIN_H

#include "reports/db/db_request.h"

#include <stdio.h>

enum { REPORT_COMMIT_SIZE = 80, REPORT_SHA256_MAX = 65 };

/* Which commit this program is of: the very bytes that stand in it, which differ between programs that
 * are otherwise the same. They stay where they are. */
void report_origin_commit(const char bytes[REPORT_COMMIT_SIZE]);
/* "faultline 0.1.0, commit 1f2e… (clean), GNU 12.2.0, Release": this program. */
void report_origin_print(FILE *out);
/* The object of a campaign that begins; for free(). */
char *report_origin_new(const struct campaign_plan *plan, const struct report_words *words);
/* The array of all that put runs into this results file, or, without one, of the campaign alone; for
 * free(). */
char *report_made(struct report_db *db, const struct campaign_plan *plan, const struct report_words *words);
/* Of an open file; NULL: it does not say. */
char *report_db_made(sqlite3 *handle);
/* Enter the campaign, and the files it is made of. */
void report_db_put_origin(struct report_db *db, const struct campaign_plan *plan,
                          const struct report_words *words);
/* SHA-256 in digits. */
void report_sha256(struct base_bytes bytes, char out[REPORT_SHA256_MAX]);

#endif
