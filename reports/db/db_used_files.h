/* The table `used_file`: what a sweep's runs depended on, besides its scripts. Only a row with content can go into a bundle. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_DB_DB_USED_FILES_H
#define REPORTS_DB_DB_USED_FILES_H

#include "reports/db/db_request.h"

/* The kinds of rows. The system under test has read the files of the first three. */
#define REPORT_FILE_OWN "own"
#define REPORT_FILE_INSTALLED                                                                                \
    "installed"                   /* The file belongs to a package of the host, so shards may differ in it. */
#define REPORT_FILE_LINK "link"   /* The path by which an own file was opened, through a link to a folder. */
#define REPORT_FILE_PATCH "patch" /* The changes to Faultline's source. */
#define REPORT_FILE_CHANGED "changed" /* A file of that source which the patch changes. */

/* Facts in the table `about`. */
#define REPORT_FACT_UNWATCHED "unwatched" /* Files may be missing from the table. */
#define REPORT_FACT_SHARDED "sharded" /* Runs that a sweep would not reuse unasked were made to be merged. */

/* `content.data` is NULL to store only the hash. */
void report_db_put_used_file(struct report_db *db, const char *kind, const char *path, const char *sha256,
                             struct base_bytes content);
void report_db_put_fact(struct report_db *db, const char *fact);
/* Adds the hashes of the own and the changed files to the provenance. */
void report_db_put_used_hashes(struct report_db *db);

/* These read the results file at `db_path`, which need not exist. */
bool report_db_has_fact(const char *db_path, const char *fact);
bool report_db_has_other_build(const char *db_path);
/* Returns the path of a file of that kind which no longer has its hash, for free(); or NULL. */
char *report_db_find_changed_file(const char *db_path, const char *kind,
                                  bool (*has_hash)(const char *path, const char *sha256));

#endif
