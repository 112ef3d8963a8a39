/* Keeps a results file that a new one would replace, as NAME.earlier-N, unless the new one repeats all its runs. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_DB_DB_EARLIER_H
#define REPORTS_DB_DB_EARLIER_H

#include <stdbool.h>

/* Does `newer` hold every run of `older`, made by the same command, scripts and build? */
bool report_db_supersedes(const char *newer, const char *older);
/* Moves a results file to the first unused NAME.earlier-N. Returns that path, for free(), or NULL with errno set. */
char *report_db_set_aside(const char *path, const char *name);
/* Sets `path` aside and says so, unless `newer` supersedes it. Returns false, with errno set, if that fails. */
bool report_db_keep_earlier(const char *path, const char *newer);

#endif
