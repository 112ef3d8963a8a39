/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/db/db.h"

#include "reports/db/db_coverage.h"
#include "reports/db/db_functions.h"
#include "reports/db/db_load.h"
#include "reports/db/db_read.h"
#include "reports/db/db_request.h"
#include "reports/db/db_settings.h"
#include "reports/db/db_state.h"
#include "reports/origin.h"
#include "reports/scripts.h"
#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/ignored.h"
#include "sim/campaign/known.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/night/samples.h"
#include "sim/campaign/plan.h"
#include "sim/campaign/tags.h"
#include "sim/campaign/verdicts/inputs.h"
#include "sim/campaign/verdicts/scenario_reasons.h"
#include "sim/check/signature.h"
#include "sim/script/lines/lines.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

enum {
    WORD_CLAIMS,
    WORD_TAGS,
    WORD_SHOWS,
    WORD_MEASURES,
    WORD_NOTE,
    WORD_ARMS,
    WORD_EXPERIMENT,
    WORD_SYSTEM,
    WORD_STEPS,
    WORD_FAILURE_MODE,
    WORD_CLUSTER,
    WORD_PROBLEMS,
    WORD_DOUBTS,
    WORD_DIAGNOSIS,
    WORD_ASSUMED,
    WORD_OVER_TIME,
    WORD_FIRST_BOOT,
    WORD_GRID,
    WORD_KINDS
};

/* A scenario of a results file: what the tally's pointers point to. */
struct loaded_scenario {
    struct script_scenario scenario;
    char **words[WORD_KINDS]; /* Each NULL-terminated. */
    struct script_expect *expects;
};

struct report_loaded {
    struct campaign campaign;
    struct campaign_options options;
    struct script_param *params;
    char *made;
    struct loaded_scenario *scenarios;
    size_t count;
    struct report_scripts scripts;
    struct check_known known;
    sqlite3 *handle;
    struct report_functions functions;
    struct script_bugs bugs;
    struct report_gates gates;
    struct report_words words;
};

static char *column_text_or_null(sqlite3_stmt *statement, int place)
{
    return sqlite3_column_type(statement, place) == SQLITE_NULL ? NULL : report_db_text(statement, place);
}

static double column_double(sqlite3_stmt *statement, int place)
{
    return sqlite3_column_type(statement, place) == SQLITE_NULL ? (double)NAN
                                                                : sqlite3_column_double(statement, place);
}

static char **load_words(sqlite3 *handle, sqlite3_int64 scenario, const char *kind)
{
    char **words = NULL;
    size_t count = 0;
    sqlite3_stmt *statement =
        report_db_query(handle, "SELECT word FROM word WHERE scenario = ?1 AND kind = ?2 ORDER BY place", scenario, 0);
    (void)sqlite3_bind_text(statement, 2, kind, -1, SQLITE_TRANSIENT);
    while (report_db_next(statement)) {
        words = campaign_grow(words, count, sizeof words[0]);
        words[count++] = report_db_text(statement, 0);
    }
    (void)sqlite3_finalize(statement);
    words = campaign_grow(words, count, sizeof words[0]);
    words[count] = NULL;
    return words;
}

/* The points that db_scenario.c wrote, a line each. */
static struct script_curve *read_curve(const char *text, char *take_title)
{
    struct script_curve *curve = sim_allocate(sizeof *curve);
    double *x = NULL;
    double *y = NULL;
    for (char *at = NULL; *text != '\0'; text = at + (*at == '\n')) {
        x = campaign_grow(x, curve->count, sizeof *x);
        y = campaign_grow(y, curve->count, sizeof *y);
        x[curve->count] = strtod(text, &at);
        y[curve->count++] = strtod(at, &at);
        if (at == text) {
            break;
        }
    }
    curve->x = x;
    curve->y = y;
    curve->title = take_title;
    return curve;
}

static void load_comparisons(sqlite3 *handle, sqlite3_int64 id, struct script_expect *expects, uint32_t count)
{
    sqlite3_stmt *rows =
        report_db_query(handle, "SELECT place, other, is_under, title, curve FROM comparison WHERE scenario = ?", id, 0);
    while (report_db_next(rows)) {
        uint64_t place = report_db_number(rows, 0);
        char *curve = column_text_or_null(rows, 4);
        if (place < count) {
            expects[place].other = column_text_or_null(rows, 1);
            expects[place].is_under = sqlite3_column_int(rows, 2) != 0;
            expects[place].curve = curve ? read_curve(curve, column_text_or_null(rows, 3)) : NULL;
        }
        free(curve);
    }
    (void)sqlite3_finalize(rows);
}

static void load_expects(sqlite3 *handle, sqlite3_int64 id, struct loaded_scenario *loaded)
{
    uint32_t count = 0;
    sqlite3_stmt *rows = report_db_query(handle,
                               "SELECT stat, of, near, within, min, max, published, parts FROM expectation"
                               " WHERE scenario = ? ORDER BY place",
                               id, 0);
    while (report_db_next(rows)) {
        loaded->expects = campaign_grow(loaded->expects, count, sizeof loaded->expects[0]);
        loaded->expects[count++] = (struct script_expect){.stat = report_db_text(rows, 0),
                                                          .of = report_db_text(rows, 1),
                                                          .near = column_double(rows, 2),
                                                          .within = column_double(rows, 3),
                                                          .min = column_double(rows, 4),
                                                          .max = column_double(rows, 5),
                                                          .is_published = sqlite3_column_int(rows, 6) != 0,
                                                          .parts = column_text_or_null(rows, 7)};
    }
    (void)sqlite3_finalize(rows);
    load_comparisons(handle, id, loaded->expects, count);
    loaded->scenario.expects = loaded->expects;
    loaded->scenario.expect_count = count;
}

static const char *const *as_words(char **words)
{
    return (const char *const *)words;
}

/* Release 0.12.0 stored this scenario without the tags of its former scope. */
static void add_former_scope(struct script_scenario *scenario)
{
    static const char *const tags[] = {"swarm", "late",
                                       CAMPAIGN_FORMER_SCENARIO_TAG "swarm: server with a driver",
                                       CAMPAIGN_FORMER_FILE_TAG "scenarios/swarm/drivers.lua", NULL};
    if (strcmp(scenario->name, CAMPAIGN_SNAPSHOTS_NAME) == 0) {
        scenario->tags = tags;
    }
}

static void load_scenario(struct report_loaded *all, sqlite3_stmt *row)
{
    static const char *const kinds[WORD_KINDS] = {"claim", "tag",          "shows",      "measures",
                                                  "note",  "arms",         "experiment", "system",
                                                  "steps", "failure_mode", "cluster",    "cluster_problem",
                                                  "cluster_doubt", "cluster_diagnosis", "cluster_assumed", "over_time",
                                                  "first_boot", "grid"};
    all->scenarios = campaign_grow(all->scenarios, all->count, sizeof all->scenarios[0]);
    struct loaded_scenario *loaded = &all->scenarios[all->count++];
    sqlite3_int64 id = sqlite3_column_int64(row, 0);
    *loaded = (struct loaded_scenario){0};
    for (int kind = 0; kind < WORD_KINDS; kind++) {
        loaded->words[kind] = load_words(all->handle, id, kinds[kind]);
    }
    loaded->scenario = (struct script_scenario){.file = report_db_text(row, 1),
                                                .name = report_db_text(row, 2),
                                                .line = (uint32_t)report_db_number(row, 3),
                                                .number = (uint32_t)id,
                                                .seeds = report_db_number(row, 4),
                                                .claims = as_words(loaded->words[WORD_CLAIMS]),
                                                .tags = as_words(loaded->words[WORD_TAGS]),
                                                .shows = as_words(loaded->words[WORD_SHOWS]),
                                                .measures = loaded->words[WORD_MEASURES][0]
                                                                ? as_words(loaded->words[WORD_MEASURES])
                                                                : NULL,
                                                .note = loaded->words[WORD_NOTE][0],
                                                .failure_mode = loaded->words[WORD_FAILURE_MODE][0],
                                                .cluster_summary = loaded->words[WORD_CLUSTER][0],
                                                .cluster_problems = as_words(loaded->words[WORD_PROBLEMS]),
                                                .is_experiment = loaded->words[WORD_EXPERIMENT][0] != NULL};
    add_former_scope(&loaded->scenario);
    loaded->scenario.has_time_figure = loaded->scenario.is_experiment && loaded->words[WORD_OVER_TIME][0];
    char **diagnosis = loaded->words[WORD_DIAGNOSIS];
    loaded->scenario.cluster_diagnosis =
        (struct script_diagnosis){.sentence = diagnosis[0],
                                  .headline = diagnosis[0] ? diagnosis[1] : NULL,
                                  .doubts = as_words(loaded->words[WORD_DOUBTS]),
                                  .is_disk_assumed = loaded->words[WORD_ASSUMED][0] != NULL};
    if (loaded->words[WORD_ARMS][0] && report_db_coverage_is_compatible(all->handle)) {
        loaded->scenario.arms = as_words(loaded->words[WORD_ARMS]);
    }
    if (loaded->words[WORD_STEPS][0]) {
        loaded->scenario.exhaust = exhaust_plan_read(loaded->words[WORD_STEPS][0]);
    }
    load_expects(all->handle, id, loaded);
}

/* free() for a text that is const to its users. */
static void free_text(const char *text)
{
    free((void *)(uintptr_t)text);
}

static struct campaign_event *load_row(sqlite3_stmt *row, struct campaign_failure *failure)
{
    failure->events = campaign_grow(failure->events, failure->event_count, sizeof failure->events[0]);
    struct campaign_event *event = &failure->events[failure->event_count++];
    *event = (struct campaign_event){.time_ns = report_db_number(row, 0),
                                     .number = report_db_number(row, 1),
                                     .machine = (uint32_t)report_db_number(row, 2),
                                     .text = report_db_text(row, 4)};
    report_db_copy(row, 3, event->member, sizeof event->member);
    return event;
}

/* An earlier release may have deleted the timeline from `event`, without knowing this table. A view that has only
 * statements, whose kind is 5, never had a row there. */
static void load_view(sqlite3 *handle, sqlite3_int64 id, struct campaign_failure *failure)
{
    sqlite3_stmt *row = report_db_query(handle,
                                        "SELECT time_ns, number, machine, member, text, kind, line, depth, "
                                        "is_marked, is_restated FROM script_row"
                                        " WHERE scenario = ?1 AND seed = ?2 AND (EXISTS (SELECT 1 FROM event "
                                        "WHERE scenario = ?1 AND seed = ?2) OR NOT EXISTS (SELECT 1 FROM script_row"
                                        " WHERE scenario = ?1 AND seed = ?2 AND kind <> 5))"
                                        " ORDER BY place",
                                        id, failure->seed);
    while (report_db_next(row)) {
        struct campaign_event *event = load_row(row, failure);
        uint64_t kind = report_db_number(row, 5);
        event->kind = kind <= CAMPAIGN_ROW_STATEMENT ? (enum campaign_row_kind)kind : CAMPAIGN_ROW_EVENT;
        event->line = (uint32_t)report_db_number(row, 6);
        event->depth = (uint8_t)(report_db_number(row, 7) % SCRIPT_CALLERS_MAX);
        event->is_marked = report_db_number(row, 8) != 0;
        event->is_restated = report_db_number(row, 9) != 0;
    }
    (void)sqlite3_finalize(row);
}

static void load_events(sqlite3 *handle, sqlite3_int64 id, struct campaign_failure *failure)
{
    load_view(handle, id, failure);
    bool has_view = failure->event_count > 0;
    sqlite3_stmt *row = report_db_query(handle,
                              "SELECT time_ns, number, machine, member, text FROM event"
                              " WHERE scenario = ? AND seed = ? ORDER BY place",
                              id, failure->seed);
    while (!has_view && report_db_next(row)) {
        (void)load_row(row, failure);
    }
    (void)sqlite3_finalize(row);
    row = report_db_query(handle, "SELECT text FROM stacks WHERE scenario = ? AND seed = ?", id, failure->seed);
    failure->stacks = report_db_next(row) ? report_db_text(row, 0) : NULL;
    (void)sqlite3_finalize(row);
    row = report_db_query(handle, "SELECT json FROM diagram WHERE scenario = ? AND seed = ? AND json_valid(json)", id,
                          failure->seed);
    failure->diagram = report_db_next(row) ? report_db_text(row, 0) : NULL;
    (void)sqlite3_finalize(row);
}

/* Parameters in the order in which they were given, as far as the file knows it. */
static void load_params(struct report_loaded *all)
{
    static const char *const queries[] = {
        "SELECT substr(name, 7), about.value FROM about LEFT JOIN (SELECT value AS word, min(place) AS place"
        " FROM asked WHERE option = '--param' GROUP BY value) ON word = substr(name, 7) || '=' || about.value"
        " WHERE name LIKE 'param:%' ORDER BY place, name",
        "SELECT substr(name, 7), value FROM about WHERE name LIKE 'param:%' ORDER BY name"};
    struct campaign_plan_options *plan = &all->options.plan;
    sqlite3_stmt *row = NULL;
    for (size_t i = 0; !row && i < sizeof queries / sizeof queries[0]; i++) { /* Old files have no `asked`. */
        (void)sqlite3_prepare_v2(all->handle, queries[i], -1, &row, NULL);
    }
    while (report_db_next(row)) {
        all->params = campaign_grow(all->params, plan->param_count, sizeof all->params[0]);
        all->params[plan->param_count++] =
            (struct script_param){.name = report_db_text(row, 0), .value = report_db_text(row, 1)};
    }
    (void)sqlite3_finalize(row);
    plan->params = all->params;
}

static void load_ignored(struct report_loaded *all)
{
    sqlite3_stmt *row = NULL;
    (void)sqlite3_prepare_v2(all->handle, "SELECT substr(name, 9) FROM about WHERE name LIKE 'ignored:%'", -1, &row, NULL);
    while (report_db_next(row)) {
        char *sentence = report_db_text(row, 0);
        campaign_ignored_add(&all->campaign.plan, sentence);
        free(sentence);
    }
    (void)sqlite3_finalize(row);
}

static void load_command(struct report_loaded *all)
{
    sqlite3_stmt *row = report_db_query(
        all->handle, "SELECT option, value FROM asked WHERE part = (SELECT min(id) FROM part) ORDER BY place", 0, 0);
    while (report_db_next(row)) {
        char *option = report_db_text(row, 0);
        char *value = report_db_text(row, 1);
        report_words_add(&all->words, option, value);
        free(option);
        free(value);
    }
    (void)sqlite3_finalize(row);
}

static void load_tally(struct report_loaded *all, struct report_db_reader *reader, size_t slot)
{
    struct campaign_tally *tally = &all->campaign.tallies[slot];
    const struct script_scenario *scenario = &all->scenarios[slot].scenario;
    struct campaign_result result;
    uint64_t seed;
    campaign_tally_init(tally, &(struct campaign_unit){.scenario = scenario});
    tally->accepted = &all->known;
    tally->system = all->scenarios[slot].words[WORD_SYSTEM][0];
    tally->is_first_boot = all->scenarios[slot].words[WORD_FIRST_BOOT][0] != NULL;
    tally->experiment = all->scenarios[slot].words[scenario->is_experiment ? WORD_EXPERIMENT : WORD_GRID][0];
    tally->all = all->campaign.tallies;
    tally->all_count = all->count;
    struct campaign_retries *retries = report_db_read_retries(all->handle, scenario->number);
    campaign_samples_begin(tally, retries);
    campaign_retries_free(retries);
    report_db_reader_seek(reader, scenario->number, (uint64_t)INT64_MIN, INT64_MAX);
    while (report_db_reader_next(reader, &seed, &result)) {
        bool is_good = campaign_tally_add(tally, seed, &result);
        all->campaign.tallied++;
        all->campaign.failures += !is_good;
        all->campaign.time_ns += result.outcome.time_ns;
        report_db_result_release(&result);
    }
    campaign_tally_sort(tally);
    for (size_t i = 0; i < tally->failure_count; i++) {
        load_events(all->handle, scenario->number, &tally->failures[i]);
    }
    report_db_diagnosis_load(all->handle, tally);
}

/* Reads the files that every campaign with --known has had. If one is gone, its findings count as new. */
static void load_own_known(struct report_loaded *all)
{
    sqlite3_stmt *row = report_db_query(
        all->handle,
        "WITH known AS (SELECT * FROM asked WHERE option = '--known') SELECT value FROM known GROUP BY value"
        " HAVING count(DISTINCT part) = (SELECT count(DISTINCT part) FROM known) ORDER BY min(place)", 0, 0);
    char *paths[CAMPAIGN_KNOWN_FILES_MAX + 1] = {NULL};
    size_t count = 0;
    while (count < CAMPAIGN_KNOWN_FILES_MAX && report_db_next(row)) {
        char *path = report_db_text(row, 0);
        struct stat facts;
        if (strcmp(path, CHECK_KNOWN_SHIPPED) == 0 || (stat(path, &facts) == 0 && S_ISREG(facts.st_mode))) {
            paths[count++] = path;
        } else {
            free(path);
        }
    }
    (void)sqlite3_finalize(row);

    char error[REPORT_TEXT_MAX];
    (void)campaign_known_read((const char *const *)paths, &all->known, error, sizeof error);
    while (count > 0) {
        free(paths[--count]);
    }
}

struct report_loaded *report_db_load(const char *path, char error[REPORT_TEXT_MAX])
{
    return report_db_load_known(path, NULL, error);
}

struct report_loaded *report_db_load_known(const char *path, const char *known, char error[REPORT_TEXT_MAX])
{
    return report_db_load_accepting(path, (const char *[]){known, NULL}, error);
}

struct report_loaded *report_db_load_accepting(const char *path, const char *const *known, char error[REPORT_TEXT_MAX])
{
    sqlite3 *handle = NULL;
    return report_db_open_for_reading(path, &handle, error) ? report_db_load_opened(handle, path, known, error) : NULL;
}

struct report_loaded *report_db_load_opened(sqlite3 *take_handle, const char *name, const char *const *known,
                                            char error[REPORT_TEXT_MAX])
{
    struct report_loaded *all = sim_allocate(sizeof *all);
    all->handle = take_handle;
    /* One snapshot, in case a campaign is writing. A damaged page would hide the runs on it. */
    (void)sqlite3_exec(all->handle, "BEGIN", NULL, NULL, NULL);
    if (!report_db_has_row(all->handle, "SELECT 1 FROM pragma_quick_check WHERE quick_check = 'ok'")) {
        (void)snprintf(error, REPORT_TEXT_MAX, "%s: the results file is damaged", name);
        (void)sqlite3_close(all->handle);
        free(all);
        return NULL;
    }
    if (!known[0]) {
        load_own_known(all);
    } else if (!campaign_known_read(known, &all->known, error, REPORT_TEXT_MAX)) {
        (void)sqlite3_close(all->handle);
        free(all);
        return NULL;
    }
    all->campaign.options = &all->options;
    load_params(all);
    all->made = report_db_made(all->handle);
    all->options.made = all->made;
    sqlite3_stmt *row = NULL;
    (void)sqlite3_prepare_v2(all->handle,
                             "SELECT id, file, name, line, seeds FROM scenario ORDER BY file, id", -1, &row,
                             NULL);
    while (report_db_next(row)) {
        load_scenario(all, row);
    }
    (void)sqlite3_finalize(row);
    all->campaign.tally_count = all->count;
    all->campaign.tallies = sim_allocate(all->count * sizeof all->campaign.tallies[0]);
    struct report_db_reader reader;
    report_db_reader_init(&reader, all->handle);
    for (size_t i = 0; i < all->count; i++) {
        load_tally(all, &reader, i);
    }
    report_db_reader_release(&reader);
    report_db_load_settings(all->handle, &all->campaign, &all->options.plan);
    for (size_t i = 0; i < all->options.plan.by_scenario_count; i++) {
        all->campaign.tallies[i].is_server = all->options.plan.by_scenario[i].server != NULL;
    }
    report_db_read_bugs(all->handle, &all->bugs);
    all->options.bugs = &all->bugs;
    report_db_read_functions(all->handle, &all->functions);
    all->options.functions = all->functions.count > 0 ? &all->functions : NULL;
    load_ignored(all);
    load_command(all);
    report_db_read_gates(all->handle, &all->gates);
    report_db_find_gaps(all->handle, &all->campaign);
    campaign_inputs_conclude(&all->campaign);
    for (size_t i = 0; i < all->count; i++) {
        campaign_tally_conclude(&all->campaign.tallies[i]);
    }
    (void)sqlite3_close(all->handle);
    all->handle = NULL;
    return all;
}

static void free_curve(const struct script_curve *curve)
{
    if (curve) {
        free((void *)(uintptr_t)curve->x);
        free((void *)(uintptr_t)curve->y);
        free_text(curve->title);
        free((void *)(uintptr_t)curve);
    }
}

const struct campaign *report_loaded_campaign(const struct report_loaded *loaded)
{
    return &loaded->campaign;
}

const struct report_gates *report_loaded_gates(const struct report_loaded *loaded)
{
    return &loaded->gates;
}

const struct report_words *report_loaded_words(const struct report_loaded *loaded)
{
    return &loaded->words;
}

void report_loaded_find_scripts(struct report_loaded *loaded)
{
    report_scripts_find(&loaded->scripts, &loaded->campaign);
}

void report_loaded_free(struct report_loaded *loaded)
{
    if (!loaded) {
        return;
    }
    report_scripts_release(&loaded->scripts);
    for (size_t i = 0; i < loaded->count; i++) {
        struct loaded_scenario *one = &loaded->scenarios[i];
        for (int kind = 0; kind < WORD_KINDS; kind++) {
            for (char **word = one->words[kind]; *word; word++) {
                free(*word);
            }
            free(one->words[kind]);
        }
        for (uint32_t j = 0; j < one->scenario.expect_count; j++) {
            free_text(one->expects[j].stat);
            free_text(one->expects[j].of);
            free_text(one->expects[j].parts);
            free_text(one->expects[j].other);
            free_curve(one->expects[j].curve);
        }
        free(one->expects);
        exhaust_plan_free(one->scenario.exhaust);
        free_text(one->scenario.file);
        free_text(one->scenario.name);
    }
    for (uint32_t i = 0; i < loaded->options.plan.param_count; i++) {
        free_text(loaded->params[i].name);
        free_text(loaded->params[i].value);
    }
    free(loaded->params);
    report_gates_release(&loaded->gates);
    report_words_release(&loaded->words);
    campaign_known_release(&loaded->known);
    free(loaded->made);
    script_bugs_release(&loaded->bugs);
    report_functions_release(&loaded->functions);
    report_db_release_settings(&loaded->options.plan);
    free(loaded->scenarios);
    campaign_release(&loaded->campaign);
    free(loaded);
}
