/* A run's coverage as bytes in a results file: what is not zero, by its place in struct
 * sim_coverage. The places are this build's: a file of another one keeps its own. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_DB_DB_COVERAGE_H
#define REPORTS_DB_DB_COVERAGE_H

#include "sim/world/coverage.h"

#include <sqlite3.h>

/* What the places mean, in a few digits. */
void report_db_coverage_key(char out[17]);
/* Are the file's places ours? */
bool report_db_coverage_is_ours(sqlite3 *handle);

/* Pairs of varints: how many places further on, and the count there. */
void report_db_coverage_write(const struct sim_coverage *coverage, struct base_buffer *out);
/* For free(). NULL: these are no such bytes. */
struct sim_coverage *report_db_coverage_read(const void *data, int size);

#endif
