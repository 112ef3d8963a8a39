/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/db/db_read.h"

#include "reports/db/db_checkers.h"
#include "reports/db/db_coverage.h"
#include "sim/campaign/finding_json.h"
#include "sim/campaign/memory.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

char *report_db_text(sqlite3_stmt *row, int column)
{
    const char *text = (const char *)sqlite3_column_text(row, column);
    return sim_copy_text(text ? text : "");
}

uint64_t report_db_number(sqlite3_stmt *row, int column)
{
    return (uint64_t)sqlite3_column_int64(row, column);
}

void report_db_copy(sqlite3_stmt *row, int column, char *out, size_t size)
{
    const char *text = (const char *)sqlite3_column_text(row, column);
    (void)snprintf(out, size, "%s", text ? text : "");
}

static sqlite3_stmt *prepare(sqlite3 *handle, const char *text)
{
    sqlite3_stmt *statement = NULL;
    return sqlite3_prepare_v2(handle, text, -1, &statement, NULL) == SQLITE_OK ? statement : NULL;
}

sqlite3_stmt *report_db_query(sqlite3 *handle, const char *text, sqlite3_int64 scenario, uint64_t seed)
{
    sqlite3_stmt *statement = prepare(handle, text);
    if (statement) {
        (void)sqlite3_bind_int64(statement, 1, scenario);
    }
    if (statement && sqlite3_bind_parameter_count(statement) > 1) {
        (void)sqlite3_bind_int64(statement, 2, (sqlite3_int64)seed);
    }
    return statement;
}

bool report_db_next(sqlite3_stmt *row)
{
    return row && sqlite3_step(row) == SQLITE_ROW;
}

bool report_db_has_row(sqlite3 *handle, const char *query)
{
    sqlite3_stmt *row = prepare(handle, query);
    bool has_row = report_db_next(row);
    (void)sqlite3_finalize(row);
    return has_row;
}

void report_db_reader_init(struct report_db_reader *reader, sqlite3 *handle)
{
    static const char *const lists[DB_LISTS] = {
        [DB_METRICS] = "SELECT seed, name, value FROM metric WHERE scenario = ? AND seed >= ? AND seed <= ?"
                       " ORDER BY seed, place",
        [DB_METRIC_TIMES] = "SELECT seed, place, time_ns FROM metric_time WHERE scenario = ? AND seed >= ?"
                            " AND seed <= ? ORDER BY seed, place",
        [DB_SOMETIMES] = "SELECT seed, name, was_true FROM sometimes WHERE scenario = ? AND seed >= ?"
                         " AND seed <= ? ORDER BY seed, place",
        [DB_DRAWN] = "SELECT seed, name, value FROM drawn WHERE scenario = ? AND seed >= ? AND seed <= ?"
                     " ORDER BY seed, place",
        [DB_LIMITS] =
            "SELECT seed, kind, checkers, count, text FROM limitation WHERE scenario = ? AND seed >= ?"
            " AND seed <= ? ORDER BY seed, place",
        [DB_MARKS] =
            "SELECT seed, word FROM marks WHERE scenario = ? AND seed >= ? AND seed <= ? ORDER BY seed",
        [DB_LOG] = "SELECT seed, text FROM log WHERE scenario = ? AND seed >= ? AND seed <= ? ORDER BY seed",
        [DB_ACTIVITY] =
            "SELECT seed, json FROM activity WHERE scenario = ? AND seed >= ? AND seed <= ? ORDER BY seed",
        [DB_FINDING] =
            "SELECT seed, json FROM finding WHERE scenario = ? AND seed >= ? AND seed <= ? ORDER BY seed",
        [DB_INPUTS] = "SELECT seed, word FROM inputs WHERE scenario = ? AND seed >= ? AND seed <= ?"
                      " ORDER BY seed",
        [DB_COVERAGE] = "SELECT seed, counts FROM coverage WHERE scenario = ? AND seed >= ? AND seed <= ?"
                        " ORDER BY seed",
    };
    *reader = (struct report_db_reader){
        .runs =
            prepare(handle, "SELECT seed, verdict, judge, time_ns, machine, sentence, digest, digest_again,"
                            " events, simulated_ns, operator_actions, messages, bytes, entries, syncs,"
                            " lease_margin_ns, armed FROM run WHERE scenario = ?"
                            " AND seed >= ? AND seed <= ? ORDER BY seed")};
    for (int i = 0; i < DB_LISTS; i++) {
        bool is_compatible = i != DB_COVERAGE || report_db_coverage_is_compatible(handle);
        reader->lists[i].rows = is_compatible ? prepare(handle, lists[i]) : NULL;
    }
}

void report_db_reader_release(struct report_db_reader *reader)
{
    (void)sqlite3_finalize(reader->runs);
    for (int i = 0; i < DB_LISTS; i++) {
        (void)sqlite3_finalize(reader->lists[i].rows);
    }
    *reader = (struct report_db_reader){0};
}

/* Rewinds and binds; `rows` may be NULL. */
static void seek(sqlite3_stmt *rows, sqlite3_int64 scenario, uint64_t first, uint64_t last)
{
    if (rows) {
        (void)sqlite3_reset(rows);
        (void)sqlite3_bind_int64(rows, 1, scenario);
        (void)sqlite3_bind_int64(rows, 2, (sqlite3_int64)first);
        (void)sqlite3_bind_int64(rows, 3, (sqlite3_int64)last);
    }
}

void report_db_reader_seek(struct report_db_reader *reader, sqlite3_int64 scenario, uint64_t first,
                           uint64_t last)
{
    if (reader->runs && reader->scenario != scenario) {
        reader->scenario = scenario;
        reader->checkers = report_db_read_checkers(sqlite3_db_handle(reader->runs), scenario);
    }
    seek(reader->runs, scenario, first, last);
    for (int i = 0; i < DB_LISTS; i++) {
        seek(reader->lists[i].rows, scenario, first, last);
        reader->lists[i].has_row = report_db_next(reader->lists[i].rows);
    }
}

void report_db_reader_reset(struct report_db_reader *reader)
{
    (void)sqlite3_reset(reader->runs);
    for (int i = 0; i < DB_LISTS; i++) {
        (void)sqlite3_reset(reader->lists[i].rows);
        reader->lists[i].has_row = false;
    }
}

static enum check_judge checker_named(const char *name)
{
    for (int i = 0; i < CHECK_COUNT; i++) {
        if (strcmp(check_info((enum check_judge)i)->name, name) == 0) {
            return (enum check_judge)i;
        }
    }
    return CHECK_EXPECT;
}

static void read_outcome(sqlite3_stmt *row, struct campaign_result *result)
{
    struct script_outcome *outcome = &result->outcome;
    uint64_t verdict = report_db_number(row, 1);
    char judge[64];
    report_db_copy(row, 2, judge, sizeof judge);
    outcome->verdict = verdict > SCRIPT_INAPPLICABLE ? SCRIPT_UNJUDGED : (enum script_verdict)verdict;
    outcome->violation = (struct check_violation){.judge = checker_named(judge),
                                                  .time_ns = report_db_number(row, 3),
                                                  .machine = (uint32_t)report_db_number(row, 4)};
    report_db_copy(row, 5, outcome->violation.sentence, sizeof outcome->violation.sentence);
    report_db_copy(row, 5, outcome->error, sizeof outcome->error);
    report_db_copy(row, 6, outcome->digest, sizeof outcome->digest);
    report_db_copy(row, 7, result->digest_again, sizeof result->digest_again);
    outcome->events = report_db_number(row, 8);
    outcome->time_ns = report_db_number(row, 9);
    outcome->cost = (struct sim_cost){.time_ns = outcome->time_ns,
                                      .operator_actions = report_db_number(row, 10),
                                      .messages = report_db_number(row, 11),
                                      .bytes = report_db_number(row, 12),
                                      .entries = report_db_number(row, 13),
                                      .syncs = report_db_number(row, 14)};
    outcome->lease_margin_ns = sqlite3_column_int64(row, 15);
    char armed[CHECK_COUNT * 22];
    report_db_copy(row, 16, armed, sizeof armed);
    char *at = armed;
    for (int i = 0; i < CHECK_COUNT; i++) {
        outcome->armed[i] = strtoull(at, &at, 10);
    }
}

/* Returns this run's next row in a list, valid until the next call, or NULL. */
static sqlite3_stmt *take(struct report_db_reader *reader, enum report_db_list list, sqlite3_int64 seed,
                          bool *is_taken)
{
    sqlite3_stmt *row = reader->lists[list].rows;
    bool *has_row = &reader->lists[list].has_row;
    if (*is_taken) {
        *has_row = report_db_next(row);
    }
    while (*has_row && sqlite3_column_int64(row, 0) < seed) { /* Skip orphaned rows. */
        *has_row = report_db_next(row);
    }
    *is_taken = *has_row && sqlite3_column_int64(row, 0) == seed;
    return *is_taken ? row : NULL;
}

/* Frees a string that is exposed as const. */
static void free_text(const char *text)
{
    free((void *)(uintptr_t)text);
}

static void read_lists(struct report_db_reader *reader, sqlite3_int64 seed, struct script_outcome *outcome)
{
    sqlite3_stmt *row;
    bool is_taken = false;
    while ((row = take(reader, DB_METRICS, seed, &is_taken)) != NULL) {
        outcome->metrics = campaign_grow(outcome->metrics, outcome->metric_count, sizeof outcome->metrics[0]);
        outcome->metrics[outcome->metric_count++] =
            (struct script_metric){.name = report_db_text(row, 1), .value = sqlite3_column_double(row, 2)};
    }
    while ((row = take(reader, DB_METRIC_TIMES, seed, &is_taken)) != NULL) {
        if (report_db_number(row, 1) < outcome->metric_count) {
            bool has_time = sqlite3_column_type(row, 2) != SQLITE_NULL;
            outcome->metrics[report_db_number(row, 1)].time_ns =
                has_time ? report_db_number(row, 2) : SCRIPT_NO_TIME;
        }
    }
    while ((row = take(reader, DB_SOMETIMES, seed, &is_taken)) != NULL) {
        outcome->sometimes =
            campaign_grow(outcome->sometimes, outcome->sometimes_count, sizeof outcome->sometimes[0]);
        outcome->sometimes[outcome->sometimes_count++] =
            (struct script_sometimes){.name = report_db_text(row, 1),
                                      .was_true = sqlite3_column_int(row, 2) != 0};
    }
    while ((row = take(reader, DB_DRAWN, seed, &is_taken)) != NULL) {
        outcome->drawn = campaign_grow(outcome->drawn, outcome->drawn_count, sizeof outcome->drawn[0]);
        outcome->drawn[outcome->drawn_count++] =
            (struct script_param){.name = report_db_text(row, 1), .value = report_db_text(row, 2)};
    }
    while ((row = take(reader, DB_LIMITS, seed, &is_taken)) != NULL) {
        outcome->limits = campaign_grow(outcome->limits, outcome->limit_count, sizeof outcome->limits[0]);
        outcome->limits[outcome->limit_count++] = report_db_read_limit(row);
    }
    while ((row = take(reader, DB_INPUTS, seed, &is_taken)) != NULL) {
        free_text(outcome->inputs);
        outcome->inputs = report_db_text(row, 1);
    }
    while ((row = take(reader, DB_LOG, seed, &is_taken)) != NULL) {
        free_text(outcome->log);
        outcome->log = report_db_text(row, 1);
    }
    while ((row = take(reader, DB_ACTIVITY, seed, &is_taken)) != NULL) {
        free_text(outcome->activity);
        outcome->activity = report_db_text(row, 1);
    }
    while ((row = take(reader, DB_FINDING, seed, &is_taken)) != NULL) {
        check_finding_free(outcome->finding);
        outcome->finding = campaign_finding_decode((const char *)sqlite3_column_text(row, 1));
    }
    while ((row = take(reader, DB_MARKS, seed, &is_taken)) != NULL) {
        char *marks = report_db_text(row, 1);
        (void)snprintf(outcome->marks, sizeof outcome->marks, "%s", marks ? marks : "");
        free(marks);
    }
    while ((row = take(reader, DB_COVERAGE, seed, &is_taken)) != NULL) {
        free(outcome->coverage);
        outcome->coverage =
            report_db_coverage_read(sqlite3_column_blob(row, 1), sqlite3_column_bytes(row, 1));
    }
}

bool report_db_reader_next(struct report_db_reader *reader, uint64_t *seed, struct campaign_result *result)
{
    *result = (struct campaign_result){0};
    if (!report_db_next(reader->runs)) {
        return false;
    }
    *seed = report_db_number(reader->runs, 0);
    read_outcome(reader->runs, result);
    result->outcome.checkers = reader->checkers;
    read_lists(reader, (sqlite3_int64)*seed, &result->outcome);
    return true;
}

void report_db_result_release(struct campaign_result *result)
{
    const struct script_outcome *outcome = &result->outcome;
    for (uint32_t i = 0; i < outcome->metric_count; i++) {
        free_text(outcome->metrics[i].name);
    }
    for (uint32_t i = 0; i < outcome->sometimes_count; i++) {
        free_text(outcome->sometimes[i].name);
    }
    for (uint32_t i = 0; i < outcome->drawn_count; i++) {
        free_text(outcome->drawn[i].name);
        free_text(outcome->drawn[i].value);
    }
    free_text(outcome->inputs);
    free_text(outcome->log);
    free_text(outcome->activity);
    campaign_result_release(result);
}
