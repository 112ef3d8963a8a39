/* Decides whether a results file may be merged into another. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_DB_DB_CONFLICTS_H
#define REPORTS_DB_DB_CONFLICTS_H

#include "reports/db/db.h"

/* Compares `db` with the attached database `other`, which was read from `path`. Needs the temporary
 * tables `same` (scenarios in both) and `their_setting`. Returns true and sets `error` if they hold
 * different campaigns of the same scenarios. */
bool report_db_find_conflict(struct report_db *db, const char *path, char error[REPORT_TEXT_MAX]);

#endif
