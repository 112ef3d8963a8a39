/* Opens, replaces and closes results files. On a local disk a campaign uses SQLite's WAL, so that it and
 * its readers do not block each other. A finished campaign always leaves a single file. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/db/db_earlier.h"
#include "reports/db/db_schema.h"
#include "reports/db/db_state.h"
#include "sim/base/memory.h"

#include <errno.h>
#include <linux/magic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

enum { ZFS_MAGIC = 0x2fc12fc1 };

bool report_db_is_known(sqlite3 *handle)
{
    sqlite3_stmt *row = NULL;
    (void)sqlite3_prepare_v2(handle, "SELECT value FROM about WHERE name = 'schema'", -1, &row, NULL);
    int version = report_db_next(row) ? sqlite3_column_int(row, 0) : 0;
    (void)sqlite3_finalize(row);
    return version == REPORT_DB_SCHEMA || version == REPORT_DB_SCHEMA_WITH_GATES;
}

/* Tries read-write first, because recovering the journal of a killed campaign needs write access. */
bool report_db_open_for_reading(const char *path, sqlite3 **handle, char error[REPORT_TEXT_MAX])
{
    if (sqlite3_open_v2(path, handle, SQLITE_OPEN_READWRITE, NULL) != SQLITE_OK) {
        (void)sqlite3_close(*handle);
        (void)sqlite3_open_v2(path, handle, SQLITE_OPEN_READONLY, NULL);
    }
    (void)sqlite3_busy_timeout(*handle, REPORT_DB_WRITER_WAIT_MS);
    if (report_db_is_known(*handle)) {
        return true;
    }
    const char *found = access(path, F_OK) == 0 ? "another kind of file" : "no such file";
    if (sqlite3_errcode(*handle) == SQLITE_CORRUPT) {
        found = "a damaged or truncated database";
    }
    (void)snprintf(error, REPORT_TEXT_MAX, "%s: found %s, expected a results file written by --db", path,
                   found);
    (void)sqlite3_close(*handle);
    *handle = NULL;
    return false;
}

static char *with_suffix(const char *path, const char *suffix)
{
    size_t size = strlen(path) + strlen(suffix) + 1;
    char *out = sim_allocate(size);
    (void)snprintf(out, size, "%s%s", path, suffix);
    return out;
}

char *report_db_beside(const char *path)
{
    return with_suffix(path, ".new");
}

static void remove_journals(const char *path)
{
    static const char *const suffixes[] = {"-wal", "-shm", "-journal"};
    for (size_t i = 0; i < sizeof suffixes / sizeof suffixes[0]; i++) {
        char *name = with_suffix(path, suffixes[i]);
        (void)remove(name);
        free(name);
    }
}

void report_db_remove(const char *path)
{
    (void)remove(path);
    remove_journals(path);
}

/* A results file, or the empty database of a campaign killed before its first commit. */
static bool is_replaceable(const char *path)
{
    sqlite3 *handle = NULL;
    sqlite3_stmt *row = NULL;
    bool is_open = sqlite3_open_v2(path, &handle, SQLITE_OPEN_READWRITE, NULL) == SQLITE_OK;
    bool is_compatible = is_open && report_db_is_known(handle);
    if (is_open && !is_compatible) {
        (void)sqlite3_prepare_v2(handle, "SELECT count(*) FROM sqlite_schema", -1, &row, NULL);
        is_compatible = row && sqlite3_step(row) == SQLITE_ROW && sqlite3_column_int(row, 0) == 0;
        (void)sqlite3_finalize(row);
    }
    (void)sqlite3_close(handle);
    return is_compatible;
}

bool report_db_find_place(struct report_db *db, const char *path)
{
    struct stat facts;
    char *beside = report_db_beside(path);
    db->path = sim_copy_text(path);
    if (stat(path, &facts) != 0 || (S_ISREG(facts.st_mode) && facts.st_size == 0)) {
        db->abandoned = report_db_set_aside(beside, path);
        report_db_remove(beside);
        free(beside);
        return true;
    }
    if (!S_ISREG(facts.st_mode) || !is_replaceable(path)) {
        free(beside);
        return false;
    }
    db->target = db->path;
    db->path = beside;
    db->abandoned = report_db_set_aside(beside, path);
    report_db_remove(db->path);
    return true;
}

void report_db_open_file(struct report_db *db)
{
    report_db_check(db, sqlite3_open(db->path, &db->handle));
    if (db->has_failed) {
        return;
    }
    (void)sqlite3_busy_timeout(db->handle, REPORT_DB_WRITER_WAIT_MS);
    /* Spilling the cache in the middle of a transaction would wait for readers. */
    report_db_execute(db, "PRAGMA synchronous = NORMAL; PRAGMA cache_spill = OFF");
    report_db_begin(db);
}

/* WAL needs memory shared by every process that opens the file, which a network file system cannot
 * provide. Unknown file systems are treated as remote. */
static bool supports_wal(const char *path)
{
    static const uint32_t local[] = {EXT4_SUPER_MAGIC,     XFS_SUPER_MAGIC, BTRFS_SUPER_MAGIC,
                                     F2FS_SUPER_MAGIC,     ZFS_MAGIC,       TMPFS_MAGIC,
                                     OVERLAYFS_SUPER_MAGIC};
    const char *shared = getenv("FAULTLINE_SHARED_FS");
    struct statfs facts;
    if ((shared && strcmp(shared, "1") == 0) || statfs(path, &facts) != 0) {
        return false;
    }
    for (size_t i = 0; i < sizeof local / sizeof local[0]; i++) {
        if ((uint32_t)facts.f_type == local[i]) {
            return true;
        }
    }
    return false;
}

/* Returns false if the mode did not change, usually because a reader has the file open. */
static bool set_journal_mode(struct report_db *db, const char *mode)
{
    char text[40];
    (void)snprintf(text, sizeof text, "PRAGMA main.journal_mode = %s", mode);
    (void)sqlite3_busy_timeout(db->handle, REPORT_DB_READER_WAIT_MS);
    sqlite3_stmt *row = report_db_prepare(db, text);
    bool is_set = report_db_next(row) && strcmp((const char *)sqlite3_column_text(row, 0), mode) == 0;
    is_set = sqlite3_finalize(row) == SQLITE_OK && is_set;
    (void)sqlite3_busy_timeout(db->handle, REPORT_DB_WRITER_WAIT_MS);
    return is_set;
}

void report_db_share(struct report_db *db)
{
    if (!db->is_open && !db->has_failed) {
        (void)set_journal_mode(db, supports_wal(db->path) ? "wal" : "delete");
    }
}

bool report_db_unshare(struct report_db *db)
{
    return set_journal_mode(db, "delete");
}

/* Only serialisation sees an open transaction. It needs the whole file in memory. */
static void write_uncommitted(struct report_db *db, const char *path)
{
    sqlite3_int64 size = 0;
    unsigned char *bytes = sqlite3_serialize(db->handle, "main", &size, 0);
    FILE *file = bytes ? fopen(path, "wb") : NULL;
    bool is_written = file && fwrite(bytes, (size_t)size, 1, file) == 1;
    if (!file || fclose(file) != 0 || !is_written) {
        db->has_failed = true;
        db->cause = bytes ? errno : EBUSY;
    }
    sqlite3_free(bytes);
}

/* Copies page by page, so that the old WAL still matches if the process dies before removing it. */
static void write_committed(struct report_db *db, const char *path)
{
    sqlite3 *copy = NULL;
    report_db_check(db, sqlite3_open(path, &copy));
    sqlite3_backup *backup = db->has_failed ? NULL : sqlite3_backup_init(copy, "main", db->handle, "main");
    report_db_check(db, backup ? sqlite3_backup_step(backup, -1) : SQLITE_ERROR);
    report_db_check(db, sqlite3_backup_finish(backup));
    report_db_check(db, sqlite3_exec(copy, "PRAGMA journal_mode = DELETE", NULL, NULL, NULL));
    (void)sqlite3_close(copy);
}

char *report_db_write_copy(struct report_db *db)
{
    char *path = with_suffix(db->path, ".copy");
    report_db_remove(path);
    if (db->is_open) {
        write_uncommitted(db, path);
    } else {
        write_committed(db, path);
    }
    if (db->has_failed) {
        report_db_remove(path);
    }
    return path;
}

bool report_db_publish(struct report_db *db, const char *copy)
{
    if (copy) {
        if (rename(copy, db->path) != 0) {
            db->cause = errno;
            return false;
        }
        remove_journals(db->path);
    }
    if (db->abandoned && report_db_supersedes(db->path, db->abandoned)) {
        report_db_remove(db->abandoned);
        free(db->abandoned);
        db->abandoned = NULL;
    }
    if (db->target) {
        if (!report_db_keep_earlier(db->target, db->path)) {
            db->cause = errno;
            return false;
        }
        remove_journals(db->target); /* SQLite would apply the old file's journal to the new one. */
        if (rename(db->path, db->target) != 0) {
            db->cause = errno;
            return false;
        }
    }
    return true;
}
