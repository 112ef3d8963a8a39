/* Which checkers ran in a scenario: rows of the table `word` whose kind is "checker ran", "checker black-box"
 * or "checker unsupported". Merging files therefore gives the union. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_DB_DB_CHECKERS_H
#define REPORTS_DB_DB_CHECKERS_H

#include "sim/check/check.h"

#include <sqlite3.h>

struct report_db;

void report_db_put_checkers(struct report_db *db, sqlite3_int64 scenario, struct check_plan plan);
/* All zero if the file does not record them. */
struct check_plan report_db_read_checkers(sqlite3 *handle, sqlite3_int64 scenario);

struct script_outcome;
void report_db_put_limits(struct report_db *db, sqlite3_int64 scenario, uint64_t seed,
                          const struct script_outcome *outcome);
/* From a row of seed, kind, checkers, count and text. */
struct check_limit report_db_read_limit(sqlite3_stmt *row);

#endif
