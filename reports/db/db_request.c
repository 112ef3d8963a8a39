/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/db/db_request.h"

#include "core/base/hash.h"
#include "reports/db/db_figures.h"
#include "reports/db/db_settings.h"
#include "reports/db/db_state.h"
#include "reports/origin.h"
#include "reports/report.h"
#include "sim/base/compare.h"
#include "sim/base/read_file.h"
#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/options.h"
#include "sim/campaign/sharding.h"
#include "sim/check/evidence.h"
#include "sim/script/experiment/figure_text.h"
#include "sim/world/target/target.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { REPORT_KEY_MAX = 40 };

void report_words_add(struct report_words *words, const char *option, const char *value)
{
    words->items = campaign_grow(words->items, words->count, sizeof words->items[0]);
    words->items[words->count++] =
        (struct report_word){.option = sim_copy_text(option), .value = sim_copy_text(value)};
}

bool report_option_has_value(const char *option)
{
    const struct campaign_option *known = campaign_option_named(option);
    return !known || known->takes;
}

void report_words_release(struct report_words *words)
{
    for (size_t i = 0; i < words->count; i++) {
        free((void *)(uintptr_t)words->items[i].option);
        free((void *)(uintptr_t)words->items[i].value);
    }
    free(words->items);
    *words = (struct report_words){0};
}

/* Prefers PATH.new, which a campaign leaves if it is killed before it replaces PATH. */
static bool find_file(const char *path, char **file, char **target)
{
    char *beside = report_db_beside(path);
    *target = access(beside, F_OK) == 0 ? sim_copy_text(path) : NULL;
    *file = *target ? beside : sim_copy_text(path);
    if (!*target) {
        free(beside);
    }
    return access(*file, F_OK) == 0;
}

bool report_db_has_begun(const char *path)
{
    char *file;
    char *target;
    sqlite3 *handle = NULL;
    bool has_begun = find_file(path, &file, &target);
    if (has_begun && sqlite3_open_v2(file, &handle, SQLITE_OPEN_READWRITE, NULL) == SQLITE_OK) {
        has_begun = !report_db_has_row(handle, "SELECT 1 WHERE NOT EXISTS (SELECT 1 FROM sqlite_schema)");
    }
    (void)sqlite3_close(handle);
    free(file);
    free(target);
    return has_begun;
}

bool report_db_has_later(const char *path)
{
    char *beside = report_db_beside(path);
    bool exists = access(beside, F_OK) == 0;
    free(beside);
    return exists;
}

/* Fails, and sets `error`, unless the file holds exactly one part. */
static bool read_part(sqlite3 *handle, char id[80], char campaign[REPORT_KEY_MAX], char program[17],
                      const char *path, char error[REPORT_TEXT_MAX])
{
    sqlite3_stmt *row = NULL;
    int count = 0;
    (void)sqlite3_prepare_v2(handle, "SELECT id, campaign, program FROM part", -1, &row, NULL);
    while (report_db_next(row)) {
        report_db_copy(row, 0, id, 80);
        report_db_copy(row, 1, campaign, REPORT_KEY_MAX);
        report_db_copy(row, 2, program, 17);
        count++;
    }
    (void)sqlite3_finalize(row);
    if (count != 1) {
        (void)snprintf(error, REPORT_TEXT_MAX, "%s: found %s, expected the results file of one campaign",
                       path, count > 1 ? "several merged campaigns" : "no stored command line");
    }
    return count == 1;
}

bool report_db_asked(const char *path, struct report_words *out, char error[REPORT_TEXT_MAX])
{
    char *file;
    char *target;
    char id[80];
    char campaign[REPORT_KEY_MAX];
    char program[17];
    sqlite3 *handle = NULL;
    bool exists = find_file(path, &file, &target);
    /* Read-write, so that SQLite can recover the journal of a killed campaign. */
    bool is_compatible = exists && sqlite3_open_v2(file, &handle, SQLITE_OPEN_READWRITE, NULL) == SQLITE_OK &&
                         sqlite3_busy_timeout(handle, REPORT_DB_WRITER_WAIT_MS) == SQLITE_OK &&
                         report_db_is_known(handle);
    if (!is_compatible) {
        (void)snprintf(error, REPORT_TEXT_MAX, "%s: found %s, expected a results file to resume", path,
                       exists ? "another kind of file" : "no such file");
    }
    bool is_good = is_compatible && read_part(handle, id, campaign, program, path, error);
    if (is_good && strcmp(program, report_program()) != 0) {
        (void)snprintf(error, REPORT_TEXT_MAX,
                       "%s: was started by a different build of faultline, whose runs may differ; use that "
                       "build or a new file",
                       path);
        is_good = false;
    }
    sqlite3_stmt *row = NULL;
    if (is_good) {
        (void)sqlite3_prepare_v2(handle, "SELECT option, value FROM asked ORDER BY place", -1, &row, NULL);
    }
    while (report_db_next(row)) {
        char *option = report_db_text(row, 0);
        char *value = report_db_text(row, 1);
        report_words_add(out, option, value);
        free(option);
        free(value);
    }
    (void)sqlite3_finalize(row);
    (void)sqlite3_close(handle);
    free(file);
    free(target);
    return is_good;
}

/* A memory gains the fresh seeds that fail while their campaign runs, and those must not keep it from resuming. */
static uint64_t hash_retries(uint64_t hash, size_t unit, const struct campaign_retries *retries)
{
    for (size_t slot = 0; retries && slot < retries->span_count; slot++) {
        const struct campaign_span *span = &retries->spans[slot];
        if (!campaign_retries_is_fresh(retries, span->first) ||
            !campaign_retries_is_fresh(retries, span->last)) {
            hash = base_hash_u64(base_hash_u64(base_hash_u64(hash, unit), span->first), span->last);
        }
    }
    return hash;
}

/* The identity that all shards of a campaign share: a hash of the options, the programs under test and
 * the scripts. With --costs or whole boots, a dot and a hash of the seed assignment follow. */
static void campaign_key(const struct campaign_plan *plan, const struct report_words *words,
                         char out[REPORT_KEY_MAX])
{
    uint64_t hash = 0;
    uint64_t assignment = 0;
    for (size_t i = 0; i < words->count; i++) {
        const struct report_word *word = &words->items[i];
        if (strcmp(word->option, "--shard") != 0 && strcmp(word->option, "--costs") != 0) {
            hash = base_hash_bytes(hash, base_bytes_of(word->option));
            bool is_time = strcmp(word->option, "--time") == 0; /* A resume may change it. */
            hash = base_hash_bytes(hash, base_bytes_of(is_time ? "" : word->value));
            char sha256[REPORT_SHA256_MAX];
            report_setting_sha256(word, sha256);
            hash = sha256[0] != '\0' ? base_hash_bytes(hash, base_bytes_of(sha256)) : hash;
        }
    }
    for (size_t i = 0; i < plan->file_count; i++) {
        hash = base_hash_u64(hash, script_digest_of_runs(plan->files[i]));
    }
    for (size_t i = 0; i < plan->unit_count; i++) {
        const struct exhaust_plan *steps = plan->units[i].scenario->exhaust;
        for (uint32_t slot = 0; steps && slot < steps->trial_count; slot++) {
            hash = base_hash_bytes(hash, base_bytes_of(steps->trials[slot].text));
        }
        hash = hash_retries(hash, i, plan->units[i].retries);
    }
    int used = snprintf(out, REPORT_KEY_MAX, "%016" PRIx64, hash);
    bool has_whole_boots = false;
    for (size_t i = 0; i < plan->unit_count; i++) {
        uint64_t block_size = campaign_block_size(plan, &plan->units[i]);
        assignment = base_hash_u64(assignment, plan->units[i].start);
        if (block_size > 1) {
            assignment = base_hash_u64(assignment, block_size);
            has_whole_boots = true;
        }
    }
    if (plan->is_dealt || has_whole_boots) {
        (void)snprintf(out + used, REPORT_KEY_MAX - (size_t)used, ".%016" PRIx64, assignment);
    }
}

static void put_ranges(struct report_db *db, const struct campaign_plan *plan)
{
    for (size_t i = 0; i < plan->unit_count; i++) {
        const struct campaign_unit *unit = &plan->units[i];
        char numbers[6][24];
        (void)snprintf(numbers[0], 24, "%zu", i);
        (void)snprintf(numbers[1], 24, "%" PRId64, (int64_t)report_db_scenario(db, unit->scenario));
        (void)snprintf(numbers[2], 24, "%" PRId64, (int64_t)unit->seed_first);
        (void)snprintf(numbers[3], 24, "%" PRId64, (int64_t)unit->seed_last);
        (void)snprintf(numbers[4], 24, "%" PRId64, (int64_t)(plan->is_by_seed ? i : unit->start));
        (void)snprintf(numbers[5], 24, "%zu", plan->is_by_seed ? plan->unit_count : (size_t)1);
        report_db_put(db, "INSERT OR REPLACE INTO range VALUES(?,?,?,?,?,?,?)", db->part, numbers[0],
                      numbers[1], numbers[2], numbers[3], numbers[4], numbers[5], NULL);

        uint64_t block_size = campaign_block_size(plan, unit);
        if (block_size > 1) {
            (void)snprintf(numbers[5], 24, "%" PRIu64, block_size);
            report_db_put(db, "INSERT OR REPLACE INTO range VALUES(?,-1 - ?,?,?,-1,0,?)", db->part,
                          numbers[0], numbers[1], numbers[2], numbers[5], NULL);
        }
    }
}

static void put_system(struct report_db *db, const struct campaign_plan *plan)
{
    for (size_t i = 0; i < plan->unit_count; i++) {
        char scenario[24];
        (void)snprintf(scenario, sizeof scenario, "%lld", report_db_scenario(db, plan->units[i].scenario));
        report_db_put(db, "INSERT OR IGNORE INTO word VALUES(?,'system',0,?)", scenario,
                      script_file_target(plan->units[i].file)->name, NULL);
        if (plan->units[i].is_first_boot) {
            report_db_put(db, "INSERT OR IGNORE INTO word VALUES(?,'first_boot',0,'yes')", scenario, NULL);
        }
    }
}

void report_db_put_plan(struct report_db *db, const struct campaign_plan *plan,
                        const struct report_words *words)
{
    char campaign[REPORT_KEY_MAX];
    char shard[16];
    char shards[16];
    campaign_key(plan, words, campaign);
    (void)snprintf(shard, sizeof shard, "%u", (unsigned)plan->shard + 1);
    (void)snprintf(shards, sizeof shards, "%u", (unsigned)plan->shard_count);
    (void)snprintf(db->part, sizeof db->part, "%s %s/%s", campaign, shard, shards);
    report_db_put(db, "INSERT OR REPLACE INTO part VALUES(?,?,?,?,?,'begun')", db->part, campaign, shard,
                  shards, report_program(), NULL);
    for (size_t i = 0; i < words->count; i++) {
        char place[24];
        (void)snprintf(place, sizeof place, "%zu", i);
        report_db_put(db, "INSERT OR REPLACE INTO asked VALUES(?,?,?,?)", db->part, place,
                      words->items[i].option, words->items[i].value, NULL);
    }
    for (size_t i = 0; i < plan->ignored_count; i++) {
        report_db_put(db, "INSERT OR REPLACE INTO about VALUES('ignored:' || ?, 'yes')", plan->ignored[i],
                      NULL);
    }
    put_ranges(db, plan);
    report_db_put_retries(db, plan);
    put_system(db, plan);
    report_db_put_bugs(db, plan);
    report_db_put_settings(db, plan, words);
    report_db_put_origin(db, plan, words);
    report_db_put_views(db);
    report_db_commit(db);
    report_db_share(db);
}

/* A run that the host killed or stalled says nothing about its seed, so it is made again. The texts are those
 * of worker.c, watchdog.c and linux_process_lost, which released versions stored too. */
static void forget_killed_runs(struct report_db *db)
{
    static const char *const tables[] = {"metric",     "sometimes", "drawn", "coverage",
                                         "limitation", "finding",   "run"};
    for (size_t i = 0; i < sizeof tables / sizeof tables[0]; i++) {
        char text[512];
        (void)snprintf(
            text, sizeof text,
            "DELETE FROM %s WHERE (scenario, seed) IN (SELECT scenario, seed FROM run WHERE verdict = %d"
            " AND (instr(sentence, 'the worker was killed by signal') OR instr(sentence, 'the host ended')"
            " OR instr(sentence, 'no simulation step in') OR instr(sentence, 'cannot start a process')))",
            tables[i], SCRIPT_UNJUDGED);
        report_db_put(db, text, NULL);
    }
}

/* The campaign's key does not cover a workspace. */
static bool has_same_files(sqlite3 *handle, const char *path, char error[REPORT_TEXT_MAX])
{
    sqlite3_stmt *row =
        report_db_query(handle, "SELECT DISTINCT text FROM limitation WHERE kind = 'count' ORDER BY text", 0,
                        0);
    const char *changed = NULL;
    char texts[CHECK_LIMIT_TEXT_MAX];
    while (!changed && report_db_next(row)) {
        struct check_limit stored = {.kind = CHECK_LIMIT_TALLY};
        report_db_copy(row, 0, stored.text, sizeof stored.text);
        struct check_evidence file = check_evidence_decode(&stored, texts);
        if (file.kind == CHECK_EVIDENCE_READ_FILE && sim_read_file_has_changed(file.subject, file.detail)) {
            changed = file.subject;
        }
    }
    (void)sqlite3_finalize(row);

    if (changed) {
        (void)snprintf(error, REPORT_TEXT_MAX,
                       "%.300s: belongs to another campaign: its runs have read %s, which has changed; "
                       "restore that file "
                       "or use a new results file",
                       path, changed);
    }
    return !changed;
}

struct report_db *report_db_resume(const char *path, const struct campaign_plan *plan,
                                   const struct report_words *words, char error[REPORT_TEXT_MAX])
{
    char *file;
    char *target;
    char campaign[REPORT_KEY_MAX];
    char begun[REPORT_KEY_MAX] = "";
    char program[17];
    char id[80];
    (void)find_file(path, &file, &target);
    struct report_db *db = report_db_open(file, target, error);
    if (!db) {
        return NULL;
    }
    campaign_key(plan, words, campaign);
    bool is_good = read_part(db->handle, id, begun, program, path, error);
    if (is_good && strcmp(begun, campaign) != 0) {
        (void)snprintf(
            error, REPORT_TEXT_MAX,
            "%s: belongs to another campaign: the data, the scripts or the system under test have changed; "
            "restore them or use a new results file",
            path);
        is_good = false;
    }
    if (!is_good || !has_same_files(db->handle, path, error)) {
        db->has_failed = true; /* Close without changing or renaming the file. */
        (void)report_db_end(db);
        return NULL;
    }
    /* Failure timelines are rebuilt when each scenario completes. */
    report_db_put(db, "DELETE FROM event", NULL);
    report_db_put(db, "DELETE FROM script_row", NULL);
    forget_killed_runs(db);
    report_db_replace_figures(db, plan);
    report_db_put_plan(db, plan, words);
    report_db_reader_init(&db->reader, db->handle);
    return db;
}

static bool is_seeds(const struct report_word *word)
{
    return strcmp(word->option, "--seeds") == 0 || strcmp(word->option, "--seed") == 0 ||
           strcmp(word->option, "--until-sure") == 0;
}

static bool has_same(const struct report_words *words, const struct report_words *others)
{
    for (size_t i = 0; i < words->count; i++) {
        const struct report_word *word = &words->items[i];
        bool exists = is_seeds(word);
        for (size_t j = 0; j < others->count && !exists; j++) {
            exists = strcmp(word->option, others->items[j].option) == 0 &&
                     strcmp(word->value, others->items[j].value) == 0;
        }
        if (!exists) {
            return false;
        }
    }
    return true;
}

struct report_db *report_db_grow(const char *path, const struct campaign_plan *plan,
                                 const struct report_words *words)
{
    char error[REPORT_TEXT_MAX];
    char begun[REPORT_KEY_MAX] = "";
    char before[REPORT_KEY_MAX];
    char program[17];
    char id[80];
    char *file;
    char *target;
    struct report_words stored = {0};
    struct report_db *db = NULL;
    bool is_same =
        report_db_asked(path, &stored, error) && has_same(words, &stored) && has_same(&stored, words);
    (void)find_file(path, &file, &target);
    if (is_same) {
        db = report_db_open(file, target, error);
    } else {
        free(file);
        free(target);
    }
    if (db) {
        campaign_key(plan, &stored, before); /* Equals the stored key if the scripts are unchanged. */
        if (!read_part(db->handle, id, begun, program, path, error) || strcmp(begun, before) != 0) {
            db->has_failed = true; /* Close without changing or renaming the file. */
            (void)report_db_end(db);
            db = NULL;
        }
    }
    report_words_release(&stored);
    if (db) {
        static const char *const old[] = {"DELETE FROM event", "DELETE FROM script_row", "DELETE FROM part",
                                          "DELETE FROM asked", "DELETE FROM range"};
        for (size_t i = 0; i < sizeof old / sizeof old[0]; i++) {
            report_db_put(db, old[i], NULL);
        }
        report_db_replace_figures(db, plan);
        report_db_put_plan(db, plan, words);
        report_db_reader_init(&db->reader, db->handle);
    }
    return db;
}

uint64_t *report_db_known(struct report_db *db, const struct campaign_plan *plan, size_t *count)
{
    uint64_t *tasks = NULL;
    *count = 0;
    for (size_t unit = 0; unit < plan->unit_count; unit++) {
        sqlite3_int64 scenario = report_db_scenario(db, plan->units[unit].scenario);
        sqlite3_stmt *row =
            report_db_query(db->handle, "SELECT seed FROM run WHERE scenario = ?", scenario, 0);
        uint64_t task;
        while (report_db_next(row)) {
            if (campaign_plan_find(plan, unit, report_db_number(row, 0), &task)) {
                tasks = campaign_grow(tasks, *count, sizeof tasks[0]);
                tasks[(*count)++] = task;
            }
        }
        (void)sqlite3_finalize(row);
    }
    if (*count > 0) {
        qsort(tasks, *count, sizeof tasks[0], sim_compare_u64);
    }
    return tasks;
}

void report_db_recall(struct report_db *db, const struct script_scenario *scenario, uint64_t seed,
                      struct base_buffer *result)
{
    struct campaign_result known;
    uint64_t found = 0;
    report_db_reader_seek(&db->reader, report_db_scenario(db, scenario), seed, seed);
    if (!report_db_reader_next(&db->reader, &found, &known)) {
        known.outcome = (struct script_outcome){.verdict = SCRIPT_UNJUDGED, .lease_margin_ns = INT64_MAX};
        (void)snprintf(known.outcome.error, sizeof known.outcome.error,
                       "this run is missing from the results file");
        db->has_failed = true;
    }
    campaign_result_put(result, &known.outcome, known.digest_again);
    report_db_result_release(&known);
    report_db_reader_reset(&db->reader);
}

void report_db_put_end(struct report_db *db, enum report_db_end_kind kind)
{
    static const char *const states[] = {"stopped", "late", "done"};
    report_db_put(db, "UPDATE part SET state = ? WHERE id = ?", states[kind], db->part, NULL);
}
