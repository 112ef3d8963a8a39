/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/db/db_figures.h"
#include "reports/db/db_state.h"
#include "sim/base/memory.h"
#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/statistics/grid.h"
#include "sim/campaign/text_stream.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void put_words(struct report_db *db, sqlite3_int64 scenario, const char *kind,
                      const char *const *words)
{
    sqlite3_stmt *statement = report_db_prepare(db, "INSERT INTO word VALUES(?,?,?,?)");
    for (int place = 0; words && words[place]; place++) {
        (void)sqlite3_bind_int64(statement, 1, scenario);
        report_db_bind_text(statement, 2, kind);
        (void)sqlite3_bind_int(statement, 3, place);
        report_db_bind_text(statement, 4, words[place]);
        report_db_step(db, statement);
    }
    (void)sqlite3_finalize(statement);
}

/* One line "x y" per point. */
static char *curve_text(const struct script_curve *curve)
{
    struct campaign_text_stream stream;
    FILE *out = campaign_text_open(&stream);
    for (uint32_t i = 0; i < curve->count; i++) {
        fprintf(out, "%.17g %.17g\n", curve->x[i], curve->y[i]);
    }
    return campaign_text_close(&stream);
}

/* Stores the grid point or curve that an expectation compares with. */
static void put_comparison(struct report_db *db, sqlite3_int64 id, uint32_t place,
                           const struct script_expect *expect)
{
    if (!expect->other && !expect->curve) {
        return;
    }
    sqlite3_stmt *statement = report_db_prepare(db, "INSERT INTO comparison VALUES(?,?,?,?,?,?)");
    char *curve = expect->curve ? curve_text(expect->curve) : NULL;
    (void)sqlite3_bind_int64(statement, 1, id);
    (void)sqlite3_bind_int64(statement, 2, place);
    report_db_bind_text(statement, 3, expect->other);
    (void)sqlite3_bind_int(statement, 4, expect->is_under);
    report_db_bind_text(statement, 5, expect->curve ? expect->curve->title : NULL);
    report_db_bind_text(statement, 6, curve);
    report_db_step(db, statement);
    (void)sqlite3_finalize(statement);
    free(curve);
}

/* An unset bound (NAN) is stored as NULL. */
static void put_expects(struct report_db *db, sqlite3_int64 id, const struct script_scenario *scenario)
{
    sqlite3_stmt *statement = report_db_prepare(db, "INSERT INTO expectation VALUES(?,?,?,?,?,?,?,?,?,?)");
    for (uint32_t place = 0; place < scenario->expect_count; place++) {
        const struct script_expect *expect = &scenario->expects[place];
        (void)sqlite3_bind_int64(statement, 1, id);
        (void)sqlite3_bind_int64(statement, 2, place);
        report_db_bind_text(statement, 3, expect->stat);
        report_db_bind_text(statement, 4, expect->of);
        (void)sqlite3_bind_double(statement, 5, expect->near);
        (void)sqlite3_bind_double(statement, 6, expect->within);
        (void)sqlite3_bind_double(statement, 7, expect->min);
        (void)sqlite3_bind_double(statement, 8, expect->max);
        (void)sqlite3_bind_int(statement, 9, expect->is_published);
        report_db_bind_text(statement, 10, expect->parts);
        report_db_step(db, statement);
        put_comparison(db, id, place, expect);
    }
    (void)sqlite3_finalize(statement);
}

/* Stores the axis values of a grid point such as "NAME [members=3 spread=5]". */
static void put_point(struct report_db *db, sqlite3_int64 id, const struct script_scenario *scenario)
{
    if (scenario->axis_count == 0) {
        const char *alone[] = {scenario->is_experiment ? scenario->name : NULL, NULL};
        put_words(db, id, "experiment", alone);
        return;
    }
    sqlite3_stmt *statement = report_db_prepare(db, "INSERT INTO point VALUES(?,?,?)");
    for (uint32_t axis = 0; axis < scenario->axis_count; axis++) {
        const struct script_value *value = script_point_value(scenario, scenario->point, axis);
        (void)sqlite3_bind_int64(statement, 1, id);
        report_db_bind_text(statement, 2, value->name);
        if (value->is_whole) {
            (void)sqlite3_bind_int64(statement, 3, (sqlite3_int64)value->number);
        } else if (isnan(value->number)) {
            report_db_bind_text(statement, 3, value->text);
        } else {
            (void)sqlite3_bind_double(statement, 3, value->number);
        }
        report_db_step(db, statement);
    }
    (void)sqlite3_finalize(statement);
    char *whole = sim_copy_text(scenario->name);
    char *values = campaign_grid_text(scenario, scenario->point);
    size_t size = strlen(values) + strlen(" []");
    whole[strlen(whole) - size] = '\0';
    const char *experiment[] = {whole, NULL};
    put_words(db, id, scenario->is_experiment ? "experiment" : "grid", experiment);
    free(values);
    free(whole);
}

/* Published curves make the figures large, so only the first point of an experiment has them. */
static void put_figures(struct report_db *db, sqlite3_int64 id, const struct script_scenario *scenario)
{
    if (scenario->figure_count == 0) {
        return;
    }
    put_words(db, id, "over_time", (const char *[]){scenario->has_time_figure ? "yes" : NULL, NULL});

    sqlite3_stmt *row = report_db_query(
        db->handle,
        "SELECT 1 FROM word JOIN scenario ON id = scenario WHERE kind = 'experiment' AND id IN (?1 - 1, ?1)"
        " GROUP BY file, word HAVING count(*) = 2",
        id, 0);
    bool is_first = !report_db_next(row);
    (void)sqlite3_finalize(row);
    if (is_first) {
        char *figures = report_figures_encode(scenario);
        put_words(db, id, "figures", (const char *[]){figures, NULL});
        free(figures);
    }
}

void report_db_replace_figures(struct report_db *db, const struct campaign_plan *plan)
{
    for (size_t i = 0; i < plan->unit_count; i++) {
        const struct script_scenario *scenario = plan->units[i].scenario;
        sqlite3_int64 id = report_db_scenario(db, scenario);
        char number[24];
        (void)snprintf(number, sizeof number, "%lld", id);
        report_db_put(db, "DELETE FROM word WHERE scenario = ? AND kind IN ('figures', 'over_time')", number,
                      NULL);
        put_figures(db, id, scenario);
    }

    for (size_t i = 0; i < plan->file_count; i++) {
        struct script_text text;
        for (uint32_t j = 0; script_text_of(plan->files[i], j, &text); j++) {
            report_db_put(db, "DELETE FROM script WHERE file = ?", text.path, NULL);
        }
    }
}

sqlite3_int64 report_db_scenario(struct report_db *db, const struct script_scenario *scenario)
{
    report_db_begin(db);
    sqlite3_stmt *find = db->statements[DB_FIND_SCENARIO];
    report_db_bind_text(find, 1, scenario->file);
    report_db_bind_text(find, 2, scenario->name);
    sqlite3_int64 id = sqlite3_step(find) == SQLITE_ROW ? sqlite3_column_int64(find, 0) : 0;
    (void)sqlite3_reset(find);
    if (id != 0) {
        return id;
    }
    sqlite3_stmt *statement =
        report_db_prepare(db, "INSERT INTO scenario(file, name, line, seeds) VALUES(?,?,?,?)");
    report_db_bind_text(statement, 1, scenario->file);
    report_db_bind_text(statement, 2, scenario->name);
    report_db_bind_number(statement, 3, scenario->line);
    report_db_bind_number(statement, 4, scenario->seeds);
    report_db_step(db, statement);
    (void)sqlite3_finalize(statement);
    id = sqlite3_last_insert_rowid(db->handle);
    put_words(db, id, "claim", scenario->claims);
    put_words(db, id, "tag", scenario->tags);
    put_words(db, id, "shows", scenario->shows);
    put_words(db, id, "measures", scenario->measures);
    put_words(db, id, "arms", scenario->arms);
    const char *note[] = {scenario->note, NULL};
    put_words(db, id, "note", note);
    const char *failure_mode[] = {scenario->failure_mode, NULL};
    put_words(db, id, "failure_mode", failure_mode);
    put_words(db, id, "cluster", (const char *[]){scenario->cluster_summary, NULL});
    put_words(db, id, "cluster_problem", scenario->cluster_problems);
    const struct script_diagnosis *diagnosis = &scenario->cluster_diagnosis;
    put_words(db, id, "cluster_doubt", diagnosis->doubts);
    put_words(db, id, "cluster_diagnosis", (const char *[]){diagnosis->sentence, diagnosis->headline, NULL});
    put_words(db, id, "cluster_assumed", (const char *[]){diagnosis->is_disk_assumed ? "disk" : NULL, NULL});
    if (scenario->exhaust) {
        char *steps = exhaust_plan_write(scenario->exhaust);
        put_words(db, id, "steps", (const char *[]){steps, NULL});
        free(steps);
    }
    put_expects(db, id, scenario);
    put_point(db, id, scenario);
    put_figures(db, id, scenario);
    return id;
}
