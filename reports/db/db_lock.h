/* Keeps a second campaign or merge from writing the same results file. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_DB_DB_LOCK_H
#define REPORTS_DB_DB_LOCK_H

#include "reports/db/db.h"

/* Zero-initialise. */
struct report_db_lock {
    char *path; /* Of the lock file; NULL while no lock is held. */
    int file;
};

/* Locks the results file `path`, which need not exist, until release or process exit. On failure
 * sets `error` and errno. */
bool report_db_lock_take(struct report_db_lock *lock, const char *path, char error[REPORT_TEXT_MAX]);
void report_db_lock_release(struct report_db_lock *lock);

#endif
