/* The catalogued bugs of the system's version, so that a report from the file shows what the first one did.
 * Each is a row of the table `word`, of the kind "bug", with a JSON object. Scenarios with claims have them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_DB_DB_BUGS_H
#define REPORTS_DB_DB_BUGS_H

#include "sim/campaign/plan.h"
#include "sim/script/catalogue/bugs.h"

#include <sqlite3.h>

struct report_db;

void report_db_put_bugs(struct report_db *db, const struct campaign_plan *plan);
/* Adds each bug once, and skips malformed rows. */
void report_db_read_bugs(sqlite3 *handle, struct script_bugs *bugs);

#endif
