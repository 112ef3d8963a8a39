/* The number comes after the extension, so that a pattern such as "*.db" does not merge the kept file by accident. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/db/db_earlier.h"

#include "reports/db/db_state.h"
#include "sim/base/memory.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

/* Returns -1 if the query fails. */
static sqlite3_int64 ask(sqlite3 *handle, const char *query)
{
    sqlite3_stmt *row = NULL;
    (void)sqlite3_prepare_v2(handle, query, -1, &row, NULL);
    sqlite3_int64 answer = report_db_next(row) ? sqlite3_column_int64(row, 0) : -1;
    (void)sqlite3_finalize(row);
    return answer;
}

/* Read-write, so that SQLite can recover the journal of a killed campaign. */
static sqlite3 *open_file(const char *path)
{
    sqlite3 *handle = NULL;
    (void)sqlite3_open_v2(path, &handle, SQLITE_OPEN_READWRITE, NULL);
    (void)sqlite3_busy_timeout(handle, REPORT_DB_WRITER_WAIT_MS);
    return handle;
}

static bool is_empty(sqlite3 *handle)
{
    return ask(handle, "SELECT count(*) FROM sqlite_schema") == 0 ||
           ask(handle, "SELECT EXISTS (SELECT 1 FROM run)") == 0;
}

/* Whatever cannot be read or compared is kept. A part's id covers the options and scripts, but not how far it got. */
bool report_db_supersedes(const char *newer, const char *older)
{
    sqlite3 *handle = open_file(older);
    bool is_superseded = is_empty(handle);
    char *attach = sqlite3_mprintf("ATTACH %Q AS newer", newer);
    if (!is_superseded && attach && sqlite3_exec(handle, attach, NULL, NULL, NULL) == SQLITE_OK) {
        is_superseded =
            ask(handle,
                "SELECT EXISTS (SELECT 1 FROM main.part) AND NOT EXISTS ("
                "SELECT id, program FROM main.part EXCEPT SELECT id, program FROM newer.part)"
                " AND NOT EXISTS (SELECT path, sha256 FROM main.used_file EXCEPT SELECT path, sha256 FROM "
                "newer.used_file)"
                " AND NOT EXISTS ("
                "SELECT s.file, s.name, seed FROM main.run JOIN main.scenario s ON s.id = scenario"
                " EXCEPT "
                "SELECT s.file, s.name, seed FROM newer.run JOIN newer.scenario s ON s.id = scenario)") == 1;
    }
    sqlite3_free(attach);
    (void)sqlite3_close(handle);
    return is_superseded;
}

char *report_db_set_aside(const char *path, const char *name)
{
    static const char *const journals[] = {"-wal", "-shm", "-journal"};
    char kept[PATH_MAX];
    struct stat facts;
    unsigned number = 1;
    do {
        (void)snprintf(kept, sizeof kept, "%s.earlier-%u", name, number++);
    } while (lstat(kept, &facts) == 0);
    if (rename(path, kept) != 0) {
        return NULL;
    }
    for (size_t i = 0; i < sizeof journals / sizeof journals[0]; i++) {
        char from[PATH_MAX + 16];
        char to[PATH_MAX + 16];
        (void)snprintf(from, sizeof from, "%s%s", path, journals[i]);
        (void)snprintf(to, sizeof to, "%s%s", kept, journals[i]);
        (void)rename(from, to); /* There is one only after a kill, or while a reader has the file open. */
    }
    return sim_copy_text(kept);
}

bool report_db_keep_earlier(const char *path, const char *newer)
{
    if (report_db_supersedes(newer, path)) {
        return true;
    }
    char *kept = report_db_set_aside(path, path);
    if (!kept) {
        return errno == ENOENT;
    }
    fprintf(stderr, "faultline: %s held other results, which are kept as %s\n", path, kept);
    free(kept);
    return true;
}
