/* Reads a bundle's provenance, and compares its runs with new ones. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/bundle.h"

#include "reports/bundle_files.h"
#include "reports/db/db_request.h"
#include "reports/db/db_state.h"
#include "reports/origin.h"
#include "reports/text.h"
#include "sim/campaign/memory.h"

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
        bool is_known = command.count == 0 || strcmp(command.words[0], "sweep") != 0;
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
                       "%.400s: found no sweep command, expected the results of faultline sweep", path);
    }
    return commands;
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
    char *text = NULL;
    size_t size = 0;
    char error[REPORT_TEXT_MAX];
    sqlite3 *db = NULL;
    FILE *out = open_memstream(&text, &size);
    if (!out) {
        abort();
    }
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
    (void)fclose(out);
    return text;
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

static const char pairing[] =
    "CREATE TEMP TABLE theirs AS SELECT id, placed(file) AS file, name FROM again.scenario;"
    "CREATE INDEX temp.by_name ON theirs(file, name);"
    "CREATE TEMP TABLE same AS SELECT ours.id AS old, theirs.id AS new FROM main.scenario AS ours"
    " JOIN theirs ON theirs.file = placed(ours.file) AND theirs.name = ours.name;"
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
