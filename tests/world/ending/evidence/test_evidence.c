/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/check/evidence.h"

#include <criterion/criterion.h>
#include <glob.h>
#include <sqlite3.h>
#include <stdio.h>
#include <string.h>

static char texts[CHECK_LIMIT_TEXT_MAX];

/* Decodes a stored name, which encoding must restore. */
static struct check_evidence round_trip(const char *name)
{
    struct check_limit stored = {.kind = CHECK_LIMIT_TALLY, .count = 7};
    (void)snprintf(stored.text, sizeof stored.text, "%s", name);
    struct check_evidence evidence = check_evidence_decode(&stored, texts);
    cr_assert(check_evidence_may_be(&stored, evidence.kind), "%s", name);

    struct check_limit again;
    cr_assert(check_evidence_encode(evidence, &again), "%s", name);
    cr_assert_str_eq(again.text, name);
    cr_assert_eq(again.count, 7);
    return evidence;
}

static void expect_field(enum check_evidence_kind kind, const char *field, const char *given,
                         const char *found)
{
    const struct check_evidence_row *row = check_evidence_row(kind);
    bool is_stored = strstr(row->stored_name, field) != NULL;
    cr_assert_str_eq(found, is_stored ? given : "", "%s", row->stored_name);
    cr_assert(is_stored || !row->sentence || !strstr(row->sentence, field), "%s", row->sentence);
}

Test(check_evidence, each_kind_keeps_its_fields)
{
    for (enum check_evidence_kind kind = 0; kind < CHECK_EVIDENCE_KIND_COUNT; kind++) {
        const struct check_evidence given = {kind, "a {place}", "\"x\" of \"y\".lua:3", "d", 7};
        struct check_limit stored;
        cr_assert(check_evidence_encode(given, &stored));

        struct check_evidence found = round_trip(stored.text);
        cr_assert_eq(found.kind, kind, "%s", stored.text);
        expect_field(kind, "{subject", given.subject, found.subject);
        expect_field(kind, "{place", given.place, found.place);
        expect_field(kind, "{detail", given.detail, found.detail);

        const struct check_evidence_row *row = check_evidence_row(kind);
        cr_assert(row->sentence || row->if_unused == CHECK_UNUSED_NOTHING, "%s", stored.text);
        cr_assert(row->heading || row->if_unused != CHECK_UNUSED_LISTED, "%s", stored.text);
    }
}

Test(check_evidence, long_fields_keep_the_kind_of_an_input)
{
    char text[1000] = "";
    memset(text, 'x', sizeof text - 1);
    for (enum check_evidence_kind kind = 0; kind < CHECK_EVIDENCE_KIND_COUNT; kind++) {
        struct check_limit stored;
        (void)check_evidence_encode((struct check_evidence){kind, text, text, text, 0}, &stored);
        if (check_evidence_row(kind)->if_unused != CHECK_UNUSED_NOTHING) {
            cr_assert_eq(round_trip(stored.text).kind, kind, "%s", stored.text);
        }
    }
}

Test(check_evidence, a_detail_does_not_change_the_kind)
{
    cr_assert_eq(round_trip("claim a.b differs:it held: yes").kind, CHECK_EVIDENCE_CLAIM_DIFFERS);
    cr_assert_str_eq(round_trip("recovery: restart: sync: wal").detail, "sync: wal");
    cr_assert_eq(round_trip("used writes twice").kind, CHECK_EVIDENCE_OTHER);
}

/* No verdict depends on these any more: all bounds are strict, and a results file has the counts of each `sometimes`. */
static bool is_retired(const char *name)
{
    return strcmp(name, "strict bounds") == 0 || strstr(name, "used sometimes: ") == name;
}

Test(check_evidence, each_name_in_a_released_results_file_has_a_kind)
{
    glob_t files;
    cr_assert_eq(glob(TESTS_FOLDER "/reports/old/*.db", 0, NULL, &files), 0);

    int name_count = 0;
    for (size_t i = 0; i < files.gl_pathc; i++) {
        sqlite3 *db = NULL;
        sqlite3_stmt *row = NULL;
        cr_assert_eq(sqlite3_open_v2(files.gl_pathv[i], &db, SQLITE_OPEN_READONLY, NULL), SQLITE_OK);
        (void)sqlite3_prepare_v2(db, "SELECT DISTINCT text FROM limitation WHERE kind = 'count'", -1, &row,
                                 NULL);
        while (row && sqlite3_step(row) == SQLITE_ROW) { /* The first releases have no such table. */
            const char *name = (const char *)sqlite3_column_text(row, 0);
            cr_assert_eq(round_trip(name).kind == CHECK_EVIDENCE_OTHER, is_retired(name), "%s", name);
            name_count++;
        }
        (void)sqlite3_finalize(row);
        (void)sqlite3_close(db);
    }
    globfree(&files);
    cr_assert_gt(name_count, 40);
}
