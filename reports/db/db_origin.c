/* Stores provenance and the scripts' text, because the scripts on disk may change later. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/db/db_state.h"
#include "reports/origin.h"
#include "sim/base/memory.h"
#include "sim/script/script.h"

#include <stdlib.h>
#include <string.h>

void report_db_put_origin(struct report_db *db, const struct campaign_plan *plan,
                          const struct report_words *words)
{
    char *origin = report_origin_new(plan, words);
    report_db_put(db, "INSERT OR IGNORE INTO origin VALUES(?)", origin, NULL);
    free(origin);
    sqlite3_stmt *row = report_db_prepare(db, "INSERT OR IGNORE INTO script VALUES(?,?,?,?)");
    for (size_t i = 0; i < plan->file_count; i++) {
        struct script_text text;
        for (uint32_t j = 0; script_text_of(plan->files[i], j, &text); j++) {
            char digits[REPORT_SHA256_MAX];
            report_sha256(text.bytes, digits);
            report_db_bind_text(row, 1, text.path);
            report_db_bind_text(row, 2, digits);
            report_db_bind_text(row, 3, text.module ? text.module : "");
            (void)sqlite3_bind_blob64(row, 4, text.bytes.size > 0 ? (const void *)text.bytes.data : "",
                                      text.bytes.size, SQLITE_STATIC);
            report_db_step(db, row);
        }

        const struct script_snapshot *snapshot;
        for (uint32_t j = 0; (snapshot = script_snapshot_of(plan->files[i], j)); j++) {
            report_db_put(db, "INSERT OR IGNORE INTO script VALUES(?,?,'',NULL)", snapshot->path,
                          snapshot->checksum, NULL);
        }
    }
    (void)sqlite3_finalize(row);
}

char *report_db_made(sqlite3 *handle)
{
    char *text = NULL;
    size_t size = 0;
    sqlite3_stmt *row = NULL;
    FILE *out = open_memstream(&text, &size);
    if (!out) {
        abort();
    }
    (void)sqlite3_prepare_v2(handle, "SELECT text FROM origin ORDER BY text", -1, &row, NULL);
    for (const char *before = "["; report_db_next(row); before = ",") {
        fprintf(out, "%s%s", before, (const char *)sqlite3_column_text(row, 0));
    }
    (void)sqlite3_finalize(row);
    fputs(ftell(out) > 0 ? "]" : "", out);
    (void)fclose(out);
    if (size == 0) {
        free(text);
        text = NULL;
    }
    return text;
}

char *report_made(struct report_db *db, const struct campaign_plan *plan, const struct report_words *words)
{
    if (db) {
        return report_db_made(db->handle);
    }
    char *origin = report_origin_new(plan, words);
    size_t size = strlen(origin) + sizeof "[]";
    char *text = sim_allocate(size);
    (void)snprintf(text, size, "[%s]", origin);
    free(origin);
    return text;
}
