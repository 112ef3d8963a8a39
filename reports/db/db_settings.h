/* The table `setting`: the parameters and run options of each scenario, with a hash of every program
 * under test. Runs of a scenario are comparable only if these and the scripts are equal. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_DB_DB_SETTINGS_H
#define REPORTS_DB_DB_SETTINGS_H

#include "reports/db/db_request.h"
#include "reports/origin.h"

/* Hashes the program that `word` names: a file, or the text of an exec: command with the executables
 * and source files among its words. `out` is "" if `word` names no program. */
void report_setting_sha256(const struct report_word *word, char out[REPORT_SHA256_MAX]);
void report_db_put_settings(struct report_db *db, const struct campaign_plan *plan,
                            const struct report_words *words);
/* Sets the run options in `plan` that all campaigns in the file share, and `plan->by_scenario` for
 * the scenarios of `campaign`. */
void report_db_load_settings(sqlite3 *handle, const struct campaign *campaign,
                             struct campaign_plan_options *plan);
void report_db_release_settings(struct campaign_plan_options *plan);

#endif
