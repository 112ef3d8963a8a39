/* While a campaign writes, a log of SQLite's stands beside the file (WAL), so that readers and the
 * campaign do not wait for each other. In the end all is in the one file. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/db/db_schema.h"
#include "reports/db/db_state.h"
#include "sim/campaign/memory.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* How long somebody else's writing may keep us waiting. */
enum { BUSY_MS = 60000 };

bool report_db_is_known(sqlite3 *handle)
{
    sqlite3_stmt *row = NULL;
    (void)sqlite3_prepare_v2(handle, "SELECT value FROM about WHERE name = 'schema'", -1, &row, NULL);
    bool is_ours = row && sqlite3_step(row) == SQLITE_ROW && sqlite3_column_int(row, 0) == REPORT_DB_SCHEMA;
    (void)sqlite3_finalize(row);
    return is_ours;
}

/* What a killed campaign had under way is undone by whoever opens the file first, who has to
 * be allowed to write it. */
bool report_db_open_for_reading(const char *path, sqlite3 **handle, char error[REPORT_TEXT_MAX])
{
    if (sqlite3_open_v2(path, handle, SQLITE_OPEN_READWRITE, NULL) != SQLITE_OK) {
        (void)sqlite3_close(*handle);
        (void)sqlite3_open_v2(path, handle, SQLITE_OPEN_READONLY, NULL);
    }
    (void)sqlite3_busy_timeout(*handle, BUSY_MS);
    if (report_db_is_known(*handle)) {
        return true;
    }
    (void)snprintf(error, REPORT_TEXT_MAX, "%s: found %s, expected a results file of run --db", path,
                   access(path, F_OK) == 0 ? "something else" : "no such file");
    (void)sqlite3_close(*handle);
    *handle = NULL;
    return false;
}

char *report_db_beside(const char *path)
{
    size_t size = strlen(path) + sizeof ".new";
    char *beside = campaign_alloc(size);
    (void)snprintf(beside, size, "%s.new", path);
    return beside;
}

void report_db_remove(const char *path)
{
    static const char *const ends[] = {"", "-wal", "-shm", "-journal"};
    size_t size = strlen(path) + sizeof "-journal";
    char *name = campaign_alloc(size);
    for (size_t i = 0; i < sizeof ends / sizeof ends[0]; i++) {
        (void)snprintf(name, size, "%s%s", path, ends[i]);
        (void)remove(name);
    }
    free(name);
}

/* A results file, or one that a campaign was killed before it wrote anything to. */
static bool is_replaceable(const char *path)
{
    sqlite3 *handle = NULL;
    sqlite3_stmt *row = NULL;
    bool is_open = sqlite3_open_v2(path, &handle, SQLITE_OPEN_READWRITE, NULL) == SQLITE_OK;
    bool is_ours = is_open && report_db_is_known(handle);
    if (is_open && !is_ours) {
        (void)sqlite3_prepare_v2(handle, "SELECT count(*) FROM sqlite_schema", -1, &row, NULL);
        is_ours = row && sqlite3_step(row) == SQLITE_ROW && sqlite3_column_int(row, 0) == 0;
        (void)sqlite3_finalize(row);
    }
    (void)sqlite3_close(handle);
    return is_ours;
}

bool report_db_find_place(struct report_db *db, const char *path)
{
    struct stat facts;
    char *beside = report_db_beside(path);
    db->path = campaign_text_copy(path);
    if (stat(path, &facts) != 0 || (S_ISREG(facts.st_mode) && facts.st_size == 0)) {
        report_db_remove(beside); /* Of a campaign that nobody goes on with. */
        free(beside);
        return true;
    }
    if (!S_ISREG(facts.st_mode) || !is_replaceable(path)) {
        free(beside);
        return false;
    }
    db->target = db->path;
    db->path = beside;
    report_db_remove(db->path);
    return true;
}

void report_db_open_file(struct report_db *db)
{
    if (sqlite3_open(db->path, &db->handle) != SQLITE_OK) {
        db->has_failed = true;
        return;
    }
    (void)sqlite3_busy_timeout(db->handle, BUSY_MS);
    report_db_execute(db, "PRAGMA synchronous = OFF");
    report_db_begin(db);
}

void report_db_share(struct report_db *db)
{
    /* On a disk that cannot do it things stay as they are. */
    report_db_execute(db, "PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL");
}

bool report_db_unshare(struct report_db *db)
{
    sqlite3_stmt *row = report_db_prepare(db, "PRAGMA journal_mode = DELETE");
    bool is_one = row && sqlite3_step(row) == SQLITE_ROW &&
                  strcmp((const char *)sqlite3_column_text(row, 0), "wal") != 0;
    (void)sqlite3_finalize(row);
    return is_one;
}
