/* Says which of a sweep's used files (db/db_used_files.h) its bundle has, and names the others with their hashes. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_BUNDLE_FILES_H
#define REPORTS_BUNDLE_FILES_H

#include "reports/db/db.h"

#include <stdio.h>

/* For the README. */
void report_bundle_list_files(const char *db_path, FILE *out);
/* For the console: only the variant's files, and only the first few of each list. */
void report_bundle_summarise_files(const char *db_path, FILE *out);

/* The variant (origin.h) of the build that made the runs. */
uint64_t report_bundle_variant(const char *db_path);
/* Says which source gives that build. */
void report_bundle_print_source(const char *db_path, FILE *out);

#endif
