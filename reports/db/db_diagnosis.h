/* The table `diagnosis`: what the last rows of a timeline say, and the names that the script has for its clients.
 * Both are kept out of `event` and `script_row`, whose readers know only events and the clients' numbers. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_DB_DB_DIAGNOSIS_H
#define REPORTS_DB_DB_DIAGNOSIS_H

#include "sim/campaign/statistics/tally.h"

#include <sqlite3.h>

/* Returns JSON that the caller frees, or NULL if the failure has neither reasons nor names. */
char *report_db_diagnosis_encode(const struct campaign_failure *failure);
/* Completes the timelines that have been loaded into the tally. A file from before 0.15.0 adds nothing. */
void report_db_diagnosis_load(sqlite3 *handle, struct campaign_tally *tally);

#endif
