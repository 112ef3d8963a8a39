/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/bundle_files.h"

#include "reports/db/db_state.h"
#include "reports/db/db_used_files.h"
#include "reports/origin.h"
#include "sim/campaign/print.h"

#include <assert.h>
#include <stdlib.h>

#define FILES(condition)                                                                                     \
    "SELECT sha256, path FROM used_file WHERE " condition " ORDER BY path LIKE '/%', path"
#define HAS_PATCH "EXISTS (SELECT 1 FROM used_file WHERE kind = 'patch')"

enum { CONSOLE_ROWS_MAX = 10 };

static const struct list {
    const char *heading;
    const char *query;
    int console_rows; /* -1: not even the heading. */
} lists[] = {
    {"Packed in scripts/, since the runs read them:", FILES("kind = 'own' AND content IS NOT NULL"),
     CONSOLE_ROWS_MAX},
    {"Packed: the changes to Faultline's source in this build. A reviewer applies this patch to the commit "
     "in its name:",
     FILES("kind = 'patch'"), CONSOLE_ROWS_MAX},
    {"Missing, although the runs read them; publish these yourself:",
     "SELECT sha256, path FROM used_file WHERE kind = 'own' AND content IS NULL"
     " ORDER BY path LIKE '/%', nearness(path) DESC, path",
     CONSOLE_ROWS_MAX},
    {"Missing: snapshots, with their checksums:",
     "SELECT sha256, file FROM script WHERE text IS NULL ORDER BY file", CONSOLE_ROWS_MAX},
    {"Missing: the changes to Faultline, which are too large to pack:",
     FILES("kind = 'changed' AND NOT " HAS_PATCH), CONSOLE_ROWS_MAX},
    {"Missing: any changes to the built-in core, since Faultline was built outside git. Its source had these "
     "files:",
     FILES("kind = 'core'"), 0},
    {"The runs also read these files of the host:", FILES("kind = 'installed'"), -1},
};

static void print_list(sqlite3 *db, const struct list *list, bool is_console, FILE *out)
{
    int count = 0;
    sqlite3_stmt *row = NULL;
    (void)sqlite3_prepare_v2(db, list->query, -1, &row, NULL);
    for (; report_db_next(row); count++) {
        if (count == 0) {
            fprintf(out, "%s%s\n", is_console ? "" : "\n", list->heading);
        }
        if (is_console && count >= list->console_rows) {
            continue;
        }

        char *sha256 = report_db_text(row, 0);
        char *path = report_db_text(row, 1);
        fprintf(out, "  %s  ", sha256);
        campaign_print_quoted(out, path);
        fputc('\n', out);
        free(sha256);
        free(path);
    }
    (void)sqlite3_finalize(row);

    if (is_console && count > list->console_rows) {
        fprintf(out, "  the bundle's README lists all %d\n", count);
    }
}

/* In SQL: how many bytes a path shares with that of the results. The console then names the user's own files before
 * those of an interpreter that no package owns. */
static void nearness(sqlite3_context *context, int count, sqlite3_value **values)
{
    assert(count == 1);
    const char *results = sqlite3_db_filename(sqlite3_context_db_handle(context), "main");
    const char *path = (const char *)sqlite3_value_text(values[0]);
    int size = 0;
    while (results && path && path[size] != '\0' && path[size] == results[size]) {
        size++;
    }
    sqlite3_result_int(context, size);
}

static void print_lists(const char *db_path, bool is_console, FILE *out)
{
    sqlite3 *db = NULL;
    char error[REPORT_TEXT_MAX];
    if (!report_db_open_for_reading(db_path, &db, error)) {
        return; /* report_bundle_fill reports that. */
    }

    (void)sqlite3_create_function(db, "nearness", 1, SQLITE_UTF8, NULL, nearness, NULL, NULL);
    for (size_t slot = 0; slot < sizeof lists / sizeof lists[0]; slot++) {
        if (!is_console || lists[slot].console_rows >= 0) {
            print_list(db, &lists[slot], is_console, out);
        }
    }

    /* Releases up to 0.11.0 recorded no files. */
    const struct list unrecorded = {
        "Missing: the files of this core, which were not recorded; publish them yourself:",
        "SELECT DISTINCT sha256, value FROM setting WHERE option = '--core'", CONSOLE_ROWS_MAX};
    if (report_db_has_row(db, "SELECT 1 FROM about WHERE name = '" REPORT_FACT_UNWATCHED "'") ||
        !report_db_has_row(db, "SELECT 1 FROM used_file")) {
        print_list(db, &unrecorded, is_console, out);
    }
    (void)sqlite3_close(db);
}

void report_bundle_list_files(const char *db_path, FILE *out)
{
    print_lists(db_path, false, out);
}

void report_bundle_summarise_files(const char *db_path, FILE *out)
{
    print_lists(db_path, true, out);
}

/* Returns NULL, which has no rows, if the file or the table is missing. */
static sqlite3_stmt *open_query(const char *db_path, sqlite3 **db, const char *query)
{
    char error[REPORT_TEXT_MAX];
    sqlite3_stmt *row = NULL;
    if (report_db_open_for_reading(db_path, db, error)) {
        (void)sqlite3_prepare_v2(*db, query, -1, &row, NULL);
    }
    return row;
}

uint64_t report_bundle_variant(const char *db_path)
{
    uint64_t variant = 0;
    sqlite3 *db = NULL;
    sqlite3_stmt *row = open_query(db_path, &db, FILES("kind = 'changed'"));
    while (report_db_next(row)) {
        char *sha256 = report_db_text(row, 0);
        char *path = report_db_text(row, 1);
        variant += report_variant_of_file(path, sha256);
        free(sha256);
        free(path);
    }

    (void)sqlite3_finalize(row);
    (void)sqlite3_close(db);
    return variant;
}

void report_bundle_print_source(const char *db_path, FILE *out)
{
    char patch[2 * REPORT_COMMIT_SIZE] = "";
    sqlite3 *db = NULL;
    sqlite3_stmt *row = open_query(db_path, &db, FILES("kind = 'patch'"));
    if (report_db_next(row)) {
        report_db_copy(row, 1, patch, sizeof patch);
    }
    (void)sqlite3_finalize(row);
    (void)sqlite3_close(db);

    char base[REPORT_COMMIT_SIZE];
    if (sscanf(patch, "faultline-%64[0-9a-f]", base) == 1) {
        fprintf(out,
                "build Faultline from a clean clone, with the patch of the unpacked bundle:\n\n"
                "    git checkout %s\n"
                "    git apply BUNDLE/faultline-%s.patch\n",
                base, base);
    } else if (report_bundle_variant(db_path) != 0) {
        fputs("ask the authors for their patch to Faultline, which was too large to pack.\n", out);
    } else {
        fputs("build the commit that made the bundle, which has no patch.\n", out);
    }
}
