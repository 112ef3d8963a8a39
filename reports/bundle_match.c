/* Reads a bundle's provenance, and compares its runs with new ones. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/bundle.h"

#include "reports/bundle_files.h"
#include "reports/db/db_request.h"
#include "reports/db/db_state.h"
#include "reports/origin.h"
#include "reports/text.h"
#include "sim/base/affixes.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/options.h"
#include "sim/campaign/plan.h"
#include "sim/campaign/text_stream.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

/* Further differences are only counted. */
enum { NAMED_MAX = 10 };

/* --- command lines --- */

static void add_word(struct report_command *command, const char *word)
{
    command->words = campaign_grow(command->words, command->count, sizeof command->words[0]);
    command->words[command->count++] = sim_copy_text(word);
}

/* JSON cannot hold arbitrary bytes, so take the exact spelling from the table `asked`. */
static const char *exact_word(const char *word, const struct report_command *last)
{
    for (size_t i = 0; i < last->count; i++) {
        char *clean = report_text_clean(last->words[i]);
        bool is_same = strcmp(clean, word) == 0;
        free(clean);
        if (is_same) {
            return last->words[i];
        }
    }
    return word;
}

static struct report_command read_command(const json_t *made, const struct report_command *last)
{
    const json_t *words = json_object_get(made, "command");
    struct report_command command = {.count = 0};
    for (size_t i = 1; i < json_array_size(words); i++) { /* Skip the program name. */
        const char *word = json_string_value(json_array_get(words, i));
        add_word(&command, word ? exact_word(word, last) : "");
    }
    return command;
}

bool report_command_is_fuzz(const struct report_command *command)
{
    return strcmp(command->words[0], "fuzz") == 0;
}

static bool is_same_command(const struct report_command *a, const struct report_command *b)
{
    bool is_same = a->count == b->count;
    for (size_t i = 0; is_same && i < a->count; i++) {
        is_same = strcmp(a->words[i], b->words[i]) == 0;
    }
    return is_same;
}

/* The command that last wrote the file. */
static struct report_command last_command(sqlite3 *db)
{
    struct report_command command = {.count = 0};
    sqlite3_stmt *row = NULL;
    (void)sqlite3_prepare_v2(
        db, "SELECT option, value FROM asked WHERE option NOT IN ('--shard', '--costs') ORDER BY place", -1,
        &row, NULL);
    while (report_db_next(row)) {
        const char *option = (const char *)sqlite3_column_text(row, 0);
        const char *value = (const char *)sqlite3_column_text(row, 1);
        if (option[0] == '-') {
            add_word(&command, option);
        }
        if (report_option_has_value(option)) {
            add_word(&command, value);
        }
    }
    (void)sqlite3_finalize(row);
    return command;
}

static void release(struct report_command *command)
{
    for (size_t i = 0; i < command->count; i++) {
        free(command->words[i]);
    }
    free(command->words);
}

struct report_command *report_commands_of(const char *path, size_t *count, char error[REPORT_TEXT_MAX])
{
    sqlite3 *db = NULL;
    struct report_command *commands = NULL;
    *count = 0;
    if (!report_db_open_for_reading(path, &db, error)) {
        return NULL;
    }
    char *made = report_db_made(db);
    json_t *all = made ? json_loads(made, 0, NULL) : NULL;
    struct report_command last = last_command(db);
    for (size_t i = 0; i < json_array_size(all); i++) {
        struct report_command command = read_command(json_array_get(all, i), &last);
        bool is_known = command.count == 0 ||
                        (strcmp(command.words[0], "sweep") != 0 && !report_command_is_fuzz(&command));
        for (size_t j = 0; j < *count; j++) { /* Several commits may share a command. */
            is_known = is_known || is_same_command(&commands[j], &command);
        }
        if (is_known) {
            release(&command);
            continue;
        }
        commands = campaign_grow(commands, *count, sizeof commands[0]);
        commands[(*count)++] = command;
        if (*count > 1 && is_same_command(&commands[*count - 2], &last)) {
            commands[*count - 1] = commands[*count - 2];
            commands[*count - 2] = command;
        }
    }
    release(&last);
    json_decref(all);
    free(made);
    (void)sqlite3_close(db);
    if (*count == 0) {
        (void)snprintf(error, REPORT_TEXT_MAX,
                       "%.400s: found another command's results, expected those of faultline sweep or fuzz",
                       path);
    }
    return commands;
}

static bool has_word(const struct report_command *command, const char *word)
{
    for (size_t i = 0; i < command->count; i++) {
        if (strcmp(command->words[i], word) == 0) {
            return true;
        }
    }
    return false;
}

/* Copies the options that change a run. `verify` refuses an unknown one, so that is copied too. */
static void add_options(struct report_command *rerun, const struct report_command *stored, bool keeps_seeds)
{
    for (size_t at = 1; at < stored->count; at++) {
        const char *name = stored->words[at];
        const struct campaign_option *option = campaign_option_named(name);
        if (!option) {
            if (sim_starts_with(name, "--")) {
                add_word(rerun, name);
            }
            continue;
        }

        const char *value = option->takes && at + 1 < stored->count ? stored->words[++at] : NULL;
        char place[REPORT_PATH_MAX];
        if (value && option->id == OPTION_KNOWN) {
            report_bundle_place(value, place);
            value = place;
        }
        bool is_kept = (option->flags & (OPTION_CHANGES_RUN | OPTION_IS_TRUSTED)) ||
                       option->id == OPTION_PARAM || (option->id == OPTION_SEEDS && keeps_seeds);
        if (is_kept) {
            add_word(rerun, name);
        }
        if (is_kept && value) {
            add_word(rerun, value);
        }
    }
}

/* The row has a scenario's file and name, and a range of its runs. */
static struct report_command rerun_of(sqlite3_stmt *row, const struct report_command *stored)
{
    const char *file = (const char *)sqlite3_column_text(row, 0);
    const char *name = (const char *)sqlite3_column_text(row, 1);
    /* Only the default campaign has these two, which the build supplies. */
    bool is_added = strcmp(name, CAMPAIGN_FIRST_START_NAME CAMPAIGN_SAMPLE_SUFFIX) == 0 ||
                    strcmp(name, CAMPAIGN_FIRST_BOOT_NAME) == 0;
    /* A crash run is stored under its number, which the campaign's seeds decide. */
    bool has_trials = sim_ends_with(name, CAMPAIGN_SAMPLE_SUFFIX) || has_word(stored, "--exhaust");

    struct report_command rerun = {.count = 0};
    add_word(&rerun, "fuzz");
    if (!is_added) {
        add_word(&rerun, file);
    }
    add_word(&rerun, "--scenario");
    add_word(&rerun, name);
    if (!has_trials) {
        char seeds[48];
        (void)snprintf(seeds, sizeof seeds, "%" PRIu64 "..%" PRIu64, report_db_number(row, 2),
                       report_db_number(row, 3));
        add_word(&rerun, "--seeds");
        add_word(&rerun, seeds);
    }
    add_options(&rerun, stored, has_trials);
    return rerun;
}

struct report_command *report_fuzz_reruns(const char *path, const struct report_command *stored,
                                          size_t *count)
{
    /* A night's remembered seeds may lie far from its fresh ones, so a large gap begins another range. */
    static const char ranges[] =
        "SELECT coalesce(file, ''), coalesce(name, ''), min(seed), max(seed) FROM"
        " (SELECT scenario, seed, total(is_apart) OVER (PARTITION BY scenario ORDER BY seed) AS part FROM"
        "  (SELECT scenario, seed, seed - lag(seed) OVER (PARTITION BY scenario ORDER BY seed) > 100"
        "   AS is_apart FROM run))"
        " JOIN scenario ON id = scenario GROUP BY id, part ORDER BY id, part";
    char error[REPORT_TEXT_MAX];
    struct report_command *reruns = NULL;
    sqlite3 *db = NULL;
    sqlite3_stmt *row = NULL;
    *count = 0;
    if (!report_db_open_for_reading(path, &db, error)) {
        return NULL;
    }

    (void)sqlite3_prepare_v2(db, ranges, -1, &row, NULL);
    while (report_db_next(row)) {
        reruns = campaign_grow(reruns, *count, sizeof reruns[0]);
        reruns[(*count)++] = rerun_of(row, stored);
    }
    (void)sqlite3_finalize(row);
    (void)sqlite3_close(db);
    return reruns;
}

void report_commands_free(struct report_command *commands, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        release(&commands[i]);
    }
    free(commands);
}

static const char *field_or_unknown(const json_t *made, const char *key)
{
    const char *text = json_string_value(json_object_get(made, key));
    return text ? text : "unknown";
}

char *report_bundle_made(const char *path)
{
    char error[REPORT_TEXT_MAX];
    sqlite3 *db = NULL;
    struct campaign_text_stream stream;
    FILE *out = campaign_text_open(&stream);
    char *made = report_db_open_for_reading(path, &db, error) ? report_db_made(db) : NULL;
    json_t *all = made ? json_loads(made, 0, NULL) : NULL;
    for (size_t i = 0; i < json_array_size(all); i++) {
        const json_t *one = json_array_get(all, i);
        fprintf(out, "%sfaultline %s, commit %s (%s)", i == 0 ? "" : "; ", field_or_unknown(one, "faultline"),
                field_or_unknown(one, "commit"), field_or_unknown(one, "tree"));
        report_variant_print(out, report_bundle_variant(path));
        fprintf(out, ", %s, %s", field_or_unknown(one, "compiler"), field_or_unknown(one, "options"));
    }
    json_decref(all);
    free(made);
    (void)sqlite3_close(db);
    return campaign_text_close(&stream);
}

/* --- runs --- */

/* The SQL function placed(file): a script's path inside a bundle. */
static void placed(sqlite3_context *context, int count, sqlite3_value **values)
{
    char place[REPORT_PATH_MAX] = "";
    const char *path = (const char *)sqlite3_value_text(values[0]);
    (void)count;
    report_bundle_place(path ? path : "", place);
    sqlite3_result_text(context, place, -1, SQLITE_TRANSIENT);
}

/* A bundle's scripts have relative paths. An absolute one is that of a scenario which this build has supplied. */
static const char pairing[] =
    "CREATE TEMP TABLE theirs AS SELECT id, placed(file) AS file, name, file LIKE '/%' AS is_shipped"
    " FROM again.scenario;"
    "CREATE INDEX temp.by_name ON theirs(name);"
    "CREATE TEMP TABLE same AS SELECT ours.id AS old, theirs.id AS new FROM main.scenario AS ours"
    " JOIN theirs ON theirs.name = ours.name AND (theirs.file = placed(ours.file) OR is_shipped);"
    "CREATE TEMP TABLE pair AS SELECT old, new, ours.seed AS seed, ours.digest AS digest, theirs.digest AS "
    "now"
    " FROM same JOIN main.run AS ours ON ours.scenario = old"
    " JOIN again.run AS theirs ON theirs.scenario = new AND theirs.seed = ours.seed;"
    /* Stored metrics can differ even when the digests agree. */
    "CREATE TEMP TABLE valued AS SELECT old, pair.seed AS seed, ours.name AS name, ours.value AS value,"
    " theirs.value AS now FROM pair JOIN main.metric AS ours ON ours.scenario = old AND ours.seed = pair.seed"
    " LEFT JOIN again.metric AS theirs ON theirs.scenario = new AND theirs.seed = pair.seed"
    " AND theirs.place = ours.place AND theirs.name = ours.name"
    " WHERE digest = pair.now AND ours.value IS NOT theirs.value;";

static uint64_t count_of(sqlite3 *db, const char *text)
{
    sqlite3_stmt *row = NULL;
    (void)sqlite3_prepare_v2(db, text, -1, &row, NULL);
    uint64_t count = report_db_next(row) ? report_db_number(row, 0) : 0;
    (void)sqlite3_finalize(row);
    return count;
}

static void print_differences(sqlite3 *db, FILE *out)
{
    sqlite3_stmt *row = NULL;
    (void)sqlite3_prepare_v2(db,
                             "SELECT name, seed, 'digest ' || digest || ', now ' || pair.now FROM pair JOIN "
                             "main.scenario ON id = old"
                             " WHERE digest <> pair.now UNION ALL"
                             " SELECT s.name, seed, v.name || ' ' || coalesce(value, 'nothing') || ', now ' "
                             "|| coalesce(now, 'nothing')"
                             " FROM valued AS v JOIN main.scenario AS s ON s.id = old LIMIT ?",
                             -1, &row, NULL);
    (void)sqlite3_bind_int(row, 1, NAMED_MAX);
    while (report_db_next(row)) {
        fprintf(out, "differs: \"%s\" seed %" PRIu64 ": %s\n", (const char *)sqlite3_column_text(row, 0),
                report_db_number(row, 1), (const char *)sqlite3_column_text(row, 2));
    }
    (void)sqlite3_finalize(row);
}

bool report_bundle_compare(const char *earlier, const char *again, struct report_match *match, FILE *out,
                           char error[REPORT_TEXT_MAX])
{
    sqlite3 *db = NULL;
    sqlite3_stmt *attach = NULL;
    if (!report_db_open_for_reading(earlier, &db, error)) {
        return false;
    }
    (void)sqlite3_create_function(db, "placed", 1, SQLITE_UTF8 | SQLITE_DETERMINISTIC, NULL, placed, NULL,
                                  NULL);
    (void)sqlite3_prepare_v2(db, "ATTACH ? AS again", -1, &attach, NULL);
    (void)sqlite3_bind_text(attach, 1, again, -1, SQLITE_TRANSIENT);
    bool is_good = sqlite3_step(attach) == SQLITE_DONE;
    (void)sqlite3_finalize(attach);
    is_good = is_good && sqlite3_exec(db, pairing, NULL, NULL, NULL) == SQLITE_OK;
    if (is_good) {
        match->all = count_of(db, "SELECT count(*) FROM main.run");
        match->again = count_of(db, "SELECT count(*) FROM pair");
        match->same =
            match->again - count_of(db, "SELECT count(*) FROM (SELECT old, seed FROM pair WHERE digest <> now"
                                        " UNION SELECT old, seed FROM valued)");
        print_differences(db, out);
    } else {
        (void)snprintf(error, REPORT_TEXT_MAX, "%.200s: %.200s", again, sqlite3_errmsg(db));
    }
    (void)sqlite3_close(db);
    return is_good;
}
