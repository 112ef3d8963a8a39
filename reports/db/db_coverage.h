/* Sparse encoding of a run's coverage counters. Positions follow this build's struct sim_coverage, so
 * coverage written with another layout is not read. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_DB_DB_COVERAGE_H
#define REPORTS_DB_DB_COVERAGE_H

#include "sim/world/coverage.h"

#include <sqlite3.h>

/* A hash of the counter layout. */
void report_db_coverage_key(char out[17]);
/* Does the file use this build's layout? */
bool report_db_coverage_is_compatible(sqlite3 *handle);

/* Pairs of varints: the distance to the next non-zero counter, and its value. */
void report_db_coverage_write(const struct sim_coverage *coverage, struct base_buffer *out);
/* For free(). Returns NULL if the data is malformed. */
struct sim_coverage *report_db_coverage_read(const void *data, int size);

#endif
