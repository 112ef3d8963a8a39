/* Function coverage in a results file. Only files of campaigns with --coverage have the table. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_DB_DB_FUNCTIONS_H
#define REPORTS_DB_DB_FUNCTIONS_H

#include "reports/db/db.h"
#include "reports/functions.h"

#define REPORT_DB_FUNCTION_TABLE                                                                             \
    "CREATE TABLE IF NOT EXISTS function(package TEXT, file TEXT, name TEXT, line INTEGER, reached INTEGER," \
    " PRIMARY KEY(package, file, name)) WITHOUT ROWID;"
#define REPORT_DB_FUNCTION_CONFLICT " ON CONFLICT DO UPDATE SET reached = max(reached, excluded.reached);"

struct sqlite3;

/* Adds the file's functions to the list, and settles it. */
void report_db_read_functions(struct sqlite3 *handle, struct report_functions *functions);
/* Adds them to the file, in the open transaction. A function that was reached stays reached. */
void report_db_put_functions(struct report_db *db, const struct report_functions *functions);
/* Records that the file's functions include those of this run. */
void report_db_put_measured(struct report_db *db, const struct script_scenario *scenario, uint64_t seed);
/* Afterwards the file and the list both have what either had. */
void report_db_join_functions(struct report_db *db, struct report_functions *functions);

#endif
