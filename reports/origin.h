/* Provenance of results: one JSON object per campaign that contributed runs.
 *
 *   faultline, commit   the version, and the source commit or null
 *   tree                "clean", "changed", "archive", or "unknown" if built outside git
 *   compiler, options   how the program was built
 *   command, seeds      the command line; "1..100" or "each scenario's own"
 *   server, base        the versions and hashes of the binaries, and of those of --base-binary
 *   scripts             the SHA-256 of each file
 *   used_files          the same for the other files of a sweep: see db/db_used_files.h */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_ORIGIN_H
#define REPORTS_ORIGIN_H

#include "reports/db/db_request.h"

#include <stdio.h>

enum { REPORT_COMMIT_SIZE = 80, REPORT_CHANGES_SIZE = 131072, REPORT_SHA256_MAX = 65 };

/* Registers the commit stamp embedded in the executable. The bytes are borrowed. */
void report_origin_commit(const char bytes[REPORT_COMMIT_SIZE]);
/* Prints this build's version, commit, compiler and options. */
void report_origin_print(FILE *out);
/* The provenance of a new campaign, for free(). */
char *report_origin_new(const struct campaign_plan *plan, const struct report_words *words);
/* A JSON array of all campaigns in `db`, or of this one if `db` is NULL; for free(). */
char *report_made(struct report_db *db, const struct campaign_plan *plan, const struct report_words *words);
/* The same for an open file; NULL if it stores no provenance. */
char *report_db_made(sqlite3 *handle);
/* Stores the campaign's provenance and scripts. */
void report_db_put_origin(struct report_db *db, const struct campaign_plan *plan,
                          const struct report_words *words);
/* SHA-256 in hexadecimal. */
void report_sha256(struct base_bytes bytes, char out[REPORT_SHA256_MAX]);

/* The changes to Faultline's source with which the program was built. */
/* Like report_origin_commit, for the program's list of changes. */
void report_origin_changes(const char bytes[REPORT_CHANGES_SIZE]);

/* A variant identifies a changed source: the sum of this value over its changed files, or 0 if there are none. The
 * patch's own hash would not do, because its text depends on which files git tracks. */
uint64_t report_variant_of_file(const char *path, const char *sha256);
/* The variant of this build. */
uint64_t report_variant(void);
/* Continues a line that describes a build. Prints nothing for 0. */
void report_variant_print(FILE *out, uint64_t variant);

#endif
