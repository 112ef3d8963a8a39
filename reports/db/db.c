/* A campaign may be killed at any moment, so what is done is committed about once a second:
 * whoever opens the file then finds it whole. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/db/db.h"

#include "reports/db/db_checkers.h"
#include "reports/db/db_coverage.h"
#include "reports/db/db_schema.h"
#include "reports/db/db_state.h"
#include "reports/report.h"
#include "reports/write_error.h"
#include "sim/base/memory.h"
#include "sim/campaign/finding_json.h"
#include "sim/campaign/statistics/grid.h"
#include "sim/campaign/timeline/script/print.h"
#include "sim/campaign/timeline/why.h"
#include "sim/campaign/workers/pool.h"

#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <math.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define KEEP_NS UINT64_C(1000000000)
static const char *const statements[DB_STATEMENTS] = {
    [DB_PUT_RUN] = "INSERT OR REPLACE INTO run VALUES(?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?)",
    [DB_PUT_METRIC] = "INSERT OR REPLACE INTO metric VALUES(?,?,?,?,?)",
    [DB_PUT_SOMETIMES] = "INSERT OR REPLACE INTO sometimes VALUES(?,?,?,?,?)",
    [DB_PUT_EVENT] = "INSERT OR REPLACE INTO event VALUES(?,?,?,?,?,?,?,?)",
    [DB_PUT_SCRIPT_ROW] = "INSERT OR REPLACE INTO script_row VALUES(?,?,?,?,?,?,?,?,?,?,?,?,?)",
    [DB_PUT_DIAGNOSIS] = "INSERT OR REPLACE INTO diagnosis VALUES(?,?,?)",
    [DB_PUT_DRAWN] = "INSERT OR REPLACE INTO drawn VALUES(?,?,?,?,?)",
    [DB_PUT_INPUTS] = "INSERT OR REPLACE INTO inputs VALUES(?,?,?)",
    [DB_PUT_MARKS] = "INSERT OR REPLACE INTO marks VALUES(?,?,?)",
    [DB_PUT_COVERAGE] = "INSERT OR REPLACE INTO coverage VALUES(?,?,?)",
    [DB_PUT_LIMIT] = "INSERT OR REPLACE INTO limitation VALUES(?,?,?,?,?,?,?)",
    [DB_PUT_FINDING] = "INSERT OR REPLACE INTO finding VALUES(?,?,?)",
    [DB_PUT_LOG] = "INSERT OR REPLACE INTO log VALUES(?,?,?)",
    [DB_PUT_STACKS] = "INSERT OR REPLACE INTO stacks VALUES(?,?,?)",
    [DB_PUT_DIAGRAM] = "INSERT OR REPLACE INTO diagram VALUES(?,?,?)",
    [DB_PUT_ACTIVITY] = "INSERT OR REPLACE INTO activity VALUES(?,?,?)",
    [DB_PUT_METRIC_TIME] = "INSERT OR REPLACE INTO metric_time VALUES(?,?,?,?)",
    [DB_PUT_MEASURED] = "INSERT OR REPLACE INTO covered VALUES(?,?)",
    [DB_FIND_SCENARIO] = "SELECT id FROM scenario WHERE file = ? AND name = ?",
};

void report_db_check(struct report_db *db, int status)
{
    int recent = errno;
    if (db->has_failed || status == SQLITE_OK || status == SQLITE_DONE || status == SQLITE_ROW) {
        return;
    }
    db->has_failed = true;
    if (status == SQLITE_FULL) {
        db->cause = ENOSPC;
    } else if (status == SQLITE_BUSY) {
        db->cause = EBUSY;
    } else if (status == SQLITE_IOERR || status == SQLITE_CANTOPEN) {
        /* SQLite does not keep errno for a failed commit. */
        db->cause = report_is_storage_error(recent) ? recent : sqlite3_system_errno(db->handle);
    }
    (void)snprintf(db->message, sizeof db->message, "%s",
                   db->cause != 0 ? report_write_error_text(db->cause) : sqlite3_errmsg(db->handle));
}

int report_db_explain(const struct report_db *db, char error[REPORT_TEXT_MAX])
{
    (void)snprintf(error, REPORT_TEXT_MAX, "%.300s: cannot be written: %s",
                   db->target ? db->target : db->path, db->message);
    return db->cause;
}

bool report_db_has_failed(const struct report_db *db)
{
    return db->has_failed;
}

void report_db_execute(struct report_db *db, const char *text)
{
    if (!db->has_failed) {
        report_db_check(db, sqlite3_exec(db->handle, text, NULL, NULL, NULL));
    }
}

void report_db_begin(struct report_db *db)
{
    if (!db->is_open) {
        report_db_execute(db, "BEGIN");
        db->is_open = true;
    }
}

void report_db_commit(struct report_db *db)
{
    if (db->is_open && !db->has_failed) {
        /* Without WAL a reader blocks the commit. A campaign then continues and retries later. */
        bool may_defer = db->part[0] != '\0';
        (void)sqlite3_busy_timeout(db->handle,
                                   may_defer ? REPORT_DB_READER_WAIT_MS : REPORT_DB_WRITER_WAIT_MS);
        int status = sqlite3_exec(db->handle, "COMMIT", NULL, NULL, NULL);
        db->is_open = may_defer && status == SQLITE_BUSY;
        report_db_check(db, db->is_open ? SQLITE_OK : status);
        (void)sqlite3_busy_timeout(db->handle, REPORT_DB_WRITER_WAIT_MS);
    }
    db->kept_ns = campaign_real_ns();
}

void report_db_keep(struct report_db *db)
{
    if (db->is_open && campaign_real_ns() - db->kept_ns >= KEEP_NS) {
        report_db_commit(db);
    }
}

void report_db_bind_text(sqlite3_stmt *statement, int place, const char *text)
{
    (void)sqlite3_bind_text(statement, place, text, -1, SQLITE_TRANSIENT);
}

void report_db_bind_number(sqlite3_stmt *statement, int place, uint64_t number)
{
    (void)sqlite3_bind_int64(statement, place, (sqlite3_int64)number);
}

void report_db_step(struct report_db *db, sqlite3_stmt *statement)
{
    if (!db->has_failed) { /* After a rollback, a later statement would store part of a run. */
        report_db_check(db, sqlite3_step(statement));
    }
    (void)sqlite3_reset(statement);
}

sqlite3_stmt *report_db_prepare(struct report_db *db, const char *text)
{
    sqlite3_stmt *statement = NULL;
    report_db_check(db, sqlite3_prepare_v2(db->handle, text, -1, &statement, NULL));
    return statement;
}

void report_db_put(struct report_db *db, const char *text, ...)
{
    report_db_begin(db);
    sqlite3_stmt *statement = report_db_prepare(db, text);
    va_list texts;
    va_start(texts, text);
    int place = 1;
    for (const char *value = va_arg(texts, const char *); value; value = va_arg(texts, const char *)) {
        report_db_bind_text(statement, place++, value);
    }
    va_end(texts);
    report_db_step(db, statement);
    (void)sqlite3_finalize(statement);
}

static void put_about(struct report_db *db, const char *name, const char *value)
{
    report_db_put(db, "INSERT OR REPLACE INTO about VALUES(?,?)", name, value, NULL);
}

void report_db_put_param(struct report_db *db, const struct script_param *param)
{
    size_t size = strlen(param->name) + sizeof "param:";
    char *name = sim_allocate(size);
    (void)snprintf(name, size, "param:%s", param->name);
    put_about(db, name, param->value);
    free(name);
}

static void prepare_all(struct report_db *db)
{
    for (int i = 0; i < DB_STATEMENTS; i++) {
        db->statements[i] = report_db_prepare(db, statements[i]);
    }
}

struct report_db *report_db_new(const char *path, char error[REPORT_TEXT_MAX])
{
    struct report_db *db = sim_allocate(sizeof *db);
    if (!report_db_find_place(db, path)) {
        (void)snprintf(error, REPORT_TEXT_MAX, "%s: exists and is not a results file; refusing to replace it",
                       path);
        report_db_drop(db);
        return NULL;
    }
    report_db_open_file(db);
    if (!db->has_failed) {
        char schema[16];
        char coverage[17];
        report_db_execute(db, report_db_tables);
        report_db_execute(db, report_db_more_tables);
        (void)snprintf(schema, sizeof schema, "%d", REPORT_DB_SCHEMA);
        report_db_coverage_key(coverage);
        put_about(db, "schema", schema);
        put_about(db, "version", report_version());
        put_about(db, "build", report_build());
        put_about(db, "coverage", coverage);
        prepare_all(db);
    }
    if (db->has_failed) {
        int cause = report_db_explain(db, error);
        report_db_drop(db);
        errno = cause;
        return NULL;
    }
    return db;
}

struct report_db *report_db_open(char *take_path, char *take_target, char error[REPORT_TEXT_MAX])
{
    struct report_db *db = sim_allocate(sizeof *db);
    db->path = take_path;
    db->target = take_target;
    report_db_open_file(db);
    report_db_execute(db, report_db_more_tables); /* An older release may have written it. */
    prepare_all(db);
    if (db->has_failed) {
        (void)report_db_explain(db, error);
        (void)report_db_end(db);
        return NULL;
    }
    return db;
}

static bool close_file(struct report_db *db)
{
    report_db_reader_release(&db->reader);
    for (int i = 0; i < DB_STATEMENTS; i++) {
        (void)sqlite3_finalize(db->statements[i]);
    }
    return sqlite3_close(db->handle) == SQLITE_OK && !db->has_failed;
}

static void release(struct report_db *db)
{
    free(db->path);
    if (db->abandoned) {
        fprintf(stderr, "faultline: kept the results of an unfinished campaign as %s\n", db->abandoned);
    }
    free(db->abandoned);
    free(db->target);
    free(db);
}

bool report_db_end(struct report_db *db)
{
    char *copy = NULL;
    report_db_commit(db);
    report_db_reader_reset(&db->reader);
    if (!db->has_failed && (db->is_open || !report_db_unshare(db))) {
        copy = report_db_write_copy(db); /* A reader has the file open, and keeps the old inode. */
    }
    bool is_good = close_file(db) && report_db_publish(db, copy);
    int cause = db->cause;
    free(copy);
    release(db);
    errno = cause;
    return is_good;
}

void report_db_drop(struct report_db *db)
{
    bool is_written = db->handle != NULL;
    (void)close_file(db);
    if (is_written) {
        report_db_remove(db->path);
    }
    release(db);
}

static void put_metric_times(struct report_db *db, sqlite3_int64 id, uint64_t seed,
                             const struct script_outcome *outcome)
{
    sqlite3_stmt *row = db->statements[DB_PUT_METRIC_TIME];
    for (uint32_t i = 0; i < outcome->metric_count; i++) {
        (void)sqlite3_bind_int64(row, 1, id);
        report_db_bind_number(row, 2, seed);
        (void)sqlite3_bind_int64(row, 3, i);
        (void)sqlite3_bind_null(row, 4);
        if (outcome->metrics[i].time_ns != SCRIPT_NO_TIME) {
            report_db_bind_number(row, 4, outcome->metrics[i].time_ns);
        }
        report_db_step(db, row);
    }
}

static void put_lists(struct report_db *db, sqlite3_int64 id, uint64_t seed,
                      const struct campaign_result *result)
{
    const struct script_outcome *outcome = &result->outcome;
    sqlite3_stmt *metric = db->statements[DB_PUT_METRIC];
    for (uint32_t i = 0; i < outcome->metric_count; i++) {
        (void)sqlite3_bind_int64(metric, 1, id);
        report_db_bind_number(metric, 2, seed);
        (void)sqlite3_bind_int64(metric, 3, i);
        report_db_bind_text(metric, 4, outcome->metrics[i].name);
        (void)sqlite3_bind_double(metric, 5, outcome->metrics[i].value);
        report_db_step(db, metric);
    }
    sqlite3_stmt *sometimes = db->statements[DB_PUT_SOMETIMES];
    for (uint32_t i = 0; i < outcome->sometimes_count; i++) {
        (void)sqlite3_bind_int64(sometimes, 1, id);
        report_db_bind_number(sometimes, 2, seed);
        (void)sqlite3_bind_int64(sometimes, 3, i);
        report_db_bind_text(sometimes, 4, outcome->sometimes[i].name);
        (void)sqlite3_bind_int(sometimes, 5, outcome->sometimes[i].was_true);
        report_db_step(db, sometimes);
    }
    /* Of runs that held nobody asks. */
    bool has_failure =
        outcome->verdict != SCRIPT_HELD ||
        (result->digest_again[0] != '\0' && strcmp(result->digest_again, outcome->digest) != 0);
    sqlite3_stmt *drawn = db->statements[DB_PUT_DRAWN];
    for (uint32_t i = 0; has_failure && i < outcome->drawn_count; i++) {
        (void)sqlite3_bind_int64(drawn, 1, id);
        report_db_bind_number(drawn, 2, seed);
        (void)sqlite3_bind_int64(drawn, 3, i);
        report_db_bind_text(drawn, 4, outcome->drawn[i].name);
        report_db_bind_text(drawn, 5, outcome->drawn[i].value);
        report_db_step(db, drawn);
    }
}

static void put_word(struct report_db *db, enum report_db_statement kind, sqlite3_int64 id, uint64_t seed,
                     const char *word)
{
    sqlite3_stmt *statement = db->statements[kind];
    if (word) {
        (void)sqlite3_bind_int64(statement, 1, id);
        report_db_bind_number(statement, 2, seed);
        report_db_bind_text(statement, 3, word);
        report_db_step(db, statement);
    }
}

static void put_coverage(struct report_db *db, sqlite3_int64 id, uint64_t seed,
                         const struct sim_coverage *coverage)
{
    struct base_buffer counts = {0};
    sqlite3_stmt *statement = db->statements[DB_PUT_COVERAGE];
    if (!coverage) {
        return;
    }
    base_buffer_init(&counts, &sim_memory);
    report_db_coverage_write(coverage, &counts);
    (void)sqlite3_bind_int64(statement, 1, id);
    report_db_bind_number(statement, 2, seed);
    (void)sqlite3_bind_blob(statement, 3, counts.data, (int)counts.size, SQLITE_TRANSIENT);
    report_db_step(db, statement);
    base_buffer_release(&counts);
}

static void bind_armed(sqlite3_stmt *statement, int place, const uint64_t *armed)
{
    char text[CHECK_COUNT * 22];
    size_t used = 0;
    for (int i = 0; i < CHECK_COUNT; i++) {
        int more = snprintf(text + used, sizeof text - used, "%s%" PRIu64, i == 0 ? "" : " ", armed[i]);
        assert(more > 0 && (size_t)more < sizeof text - used);
        used += (size_t)more;
    }
    report_db_bind_text(statement, place, text);
}

void report_db_put_run(struct report_db *db, const struct script_scenario *scenario, uint64_t seed,
                       const struct campaign_result *result)
{
    const struct script_outcome *outcome = &result->outcome;
    const struct sim_cost *cost = &outcome->cost;
    bool is_violated = outcome->verdict == SCRIPT_VIOLATED;
    sqlite3_int64 id = report_db_scenario(db, scenario);
    sqlite3_stmt *run = db->statements[DB_PUT_RUN];
    (void)sqlite3_bind_int64(run, 1, id);
    report_db_bind_number(run, 2, seed);
    (void)sqlite3_bind_int(run, 3, (int)outcome->verdict);
    report_db_bind_text(run, 4, is_violated ? check_info(outcome->violation.judge)->name : "");
    report_db_bind_number(run, 5, outcome->violation.time_ns);
    report_db_bind_number(run, 6, outcome->violation.machine);
    report_db_bind_text(run, 7, is_violated ? outcome->violation.sentence : outcome->error);
    report_db_bind_text(run, 8, outcome->digest);
    report_db_bind_text(run, 9, result->digest_again);
    report_db_bind_number(run, 10, outcome->events);
    report_db_bind_number(run, 11, outcome->time_ns);
    report_db_bind_number(run, 12, cost->operator_actions);
    report_db_bind_number(run, 13, cost->messages);
    report_db_bind_number(run, 14, cost->bytes);
    report_db_bind_number(run, 15, cost->entries);
    report_db_bind_number(run, 16, cost->syncs);
    report_db_bind_number(run, 17, (uint64_t)outcome->lease_margin_ns);
    bind_armed(run, 18, outcome->armed);
    report_db_step(db, run);
    report_db_put_checkers(db, id, outcome->checkers);
    report_db_put_limits(db, id, seed, outcome);
    put_lists(db, id, seed, result);
    if (scenario->is_experiment) {
        put_metric_times(db, id, seed, outcome);
    }
    put_word(db, DB_PUT_INPUTS, id, seed, outcome->inputs);
    put_word(db, DB_PUT_MARKS, id, seed, outcome->marks[0] != '\0' ? outcome->marks : NULL);
    char *finding = campaign_finding_encode(outcome->finding);
    put_word(db, DB_PUT_FINDING, id, seed, finding);
    free(finding);
    put_word(db, DB_PUT_LOG, id, seed, outcome->log);
    put_word(db, DB_PUT_ACTIVITY, id, seed, outcome->activity);
    put_coverage(db, id, seed, outcome->coverage);
}

static void bind_row(sqlite3_stmt *statement, sqlite3_int64 id, uint64_t seed, size_t place,
                     const struct campaign_event *row)
{
    (void)sqlite3_bind_int64(statement, 1, id);
    report_db_bind_number(statement, 2, seed);
    report_db_bind_number(statement, 3, place);
    report_db_bind_number(statement, 4, row->time_ns);
    report_db_bind_number(statement, 5, row->number);
    report_db_bind_number(statement, 6, row->machine);
    report_db_bind_text(statement, 7, row->member);
    report_db_bind_text(statement, 8, row->text);
}

/* Readers of earlier releases find the events of a script's view in `event`, so `script_row` repeats them. */
static void put_rows(struct report_db *db, sqlite3_int64 id, const struct campaign_failure *failure)
{
    sqlite3_stmt *event = db->statements[DB_PUT_EVENT];
    sqlite3_stmt *script_row = db->statements[DB_PUT_SCRIPT_ROW];
    bool is_view = campaign_rows_are_view(failure->events, failure->event_count);
    size_t row_count = campaign_why_start(failure->events, failure->event_count);
    size_t event_count = 0;
    for (size_t place = 0; place < row_count; place++) {
        const struct campaign_event *row = &failure->events[place];
        if (row->kind != CAMPAIGN_ROW_STATEMENT) {
            bind_row(event, id, failure->seed, event_count++, row);
            report_db_step(db, event);
        }

        if (is_view) {
            bind_row(script_row, id, failure->seed, place, row);
            report_db_bind_number(script_row, 9, row->kind);
            report_db_bind_number(script_row, 10, row->line);
            report_db_bind_number(script_row, 11, row->depth);
            report_db_bind_number(script_row, 12, row->is_marked);
            report_db_bind_number(script_row, 13, row->is_restated);
            report_db_step(db, script_row);
        }
    }
}

void report_db_put_events(struct report_db *db, const struct campaign_tally *tally)
{
    sqlite3_int64 id = tally->failure_count > 0 ? report_db_scenario(db, tally->scenario) : 0;
    for (size_t i = 0; i < tally->failure_count; i++) {
        const struct campaign_failure *failure = &tally->failures[i];
        put_word(db, DB_PUT_STACKS, id, failure->seed, failure->stacks);
        put_word(db, DB_PUT_DIAGRAM, id, failure->seed, failure->diagram);
        put_rows(db, id, failure);

        char *diagnosis = report_db_diagnosis_encode(failure);
        put_word(db, DB_PUT_DIAGNOSIS, id, failure->seed, diagnosis);
        free(diagnosis);
    }
}
