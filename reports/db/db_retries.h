/* The table `remembered`: the runs and samples that a campaign repeats beside its fresh seeds.
 *
 * A row is a range of one scenario's seeds. The results file keeps these rows so that `merge`, `report` and --resume
 * can tell a repeated run from a fresh one without the night's memory. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_DB_DB_RETRIES_H
#define REPORTS_DB_DB_RETRIES_H

#include "reports/db/db.h"
#include "sim/campaign/night/retries.h"

#include <sqlite3.h>

#define REPORT_DB_REMEMBERED_TABLE                                                                           \
    "CREATE TABLE IF NOT EXISTS main.remembered(scenario INTEGER, seed_first INTEGER, seed_last INTEGER,"    \
    " is_sample INTEGER, PRIMARY KEY(scenario, seed_first, seed_last, is_sample)) WITHOUT ROWID;"

void report_db_put_retries(struct report_db *db, const struct campaign_plan *plan);
/* Returns NULL if the scenario repeats nothing. The result is for campaign_retries_free. */
struct campaign_retries *report_db_read_retries(sqlite3 *handle, sqlite3_int64 scenario);

#endif
