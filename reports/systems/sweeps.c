/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/systems/sweeps.h"

#include "reports/db/db_figures.h"
#include "reports/db/db_state.h"
#include "sim/base/affixes.h"
#include "sim/base/memory.h"
#include "sim/campaign/run_options.h"
#include "sim/campaign/statistics/grid.h"
#include "sim/campaign/statistics/point_values.h"
#include "sim/script/scenario.h"
#include "sim/script/text.h"

#include <assert.h>
#include <math.h>
#include <stdckdint.h>
#include <stdlib.h>

enum { AXES_MAX = 32 };

/* One point of one file. */
struct point {
    const struct campaign_tally *tally;
    uint32_t system;
    struct script_value values[AXES_MAX]; /* By the names of their axes. */
    uint32_t axis_count;
    const char *figures; /* As stored; "" for none. */
    bool is_joined;
};

static void *new_items(struct report_sweeps *sweeps, size_t count, size_t item_size)
{
    size_t size = (count + 1) * item_size;
    return memset(base_arena_alloc(&sweeps->arena, size), 0, size);
}

/* --- reading --- */

/* "out/a/results.db" and "out/a.db" are "a". */
static struct base_bytes short_name(const char *path)
{
    const char *end = path + strlen(path);
    if (sim_ends_with(path, "/results.db")) {
        end -= strlen("/results.db");
    } else if (sim_ends_with(path, ".db")) {
        end -= strlen(".db");
    }

    const char *start = end;
    while (start > path && start[-1] != '/') {
        start--;
    }
    return (struct base_bytes){(const uint8_t *)start, (size_t)(end - start)};
}

static const char *name_of(struct report_sweeps *sweeps, const char *const *paths, uint32_t system)
{
    struct base_bytes name = short_name(paths[system]);
    for (uint32_t other = 0; other < sweeps->system_count; other++) {
        if (name.size == 0 || (other != system && base_bytes_equal(name, short_name(paths[other])))) {
            return paths[system];
        }
    }
    return memcpy(new_items(sweeps, name.size, 1), name.data, name.size);
}

static const char *keep_column(struct report_sweeps *sweeps, sqlite3_stmt *row, int column)
{
    const char *text = (const char *)sqlite3_column_text(row, column);
    return script_keep(&sweeps->arena, text ? text : "");
}

static void read_point(struct report_sweeps *sweeps, sqlite3 *db, struct point *point)
{
    uint32_t id = point->tally->scenario->number;
    sqlite3_stmt *row =
        report_db_query(db, "SELECT axis, value FROM point WHERE scenario = ? ORDER BY axis", id, 0);
    while (point->axis_count < AXES_MAX && report_db_next(row)) {
        struct script_value value = {.name = keep_column(sweeps, row, 0), .number = (double)NAN};
        int type = sqlite3_column_type(row, 1);
        if (type == SQLITE_INTEGER || type == SQLITE_FLOAT) {
            char text[32];
            value.number = sqlite3_column_double(row, 1);
            value.is_whole = type == SQLITE_INTEGER;
            script_text_number(value.number, text);
            value.text = script_keep(&sweeps->arena, text);
        } else {
            value.text = keep_column(sweeps, row, 1);
        }
        point->values[point->axis_count++] = value;
    }
    (void)sqlite3_finalize(row);

    row = report_db_query(db, "SELECT word FROM word WHERE scenario = ? AND kind = 'figures'", id, 0);
    point->figures = report_db_next(row) ? keep_column(sweeps, row, 0) : "";
    (void)sqlite3_finalize(row);
}

/* --- one experiment --- */

static bool has_same_axes(const struct point *one, const struct point *other)
{
    bool is_same = one->axis_count == other->axis_count;
    for (uint32_t axis = 0; is_same && axis < one->axis_count; axis++) {
        is_same = strcmp(one->values[axis].name, other->values[axis].name) == 0;
    }
    return is_same;
}

/* `merge` accepts points that ran on different targets. */
static bool has_same_target(const struct report_sweeps *sweeps, const struct point *one,
                            const struct point *other)
{
    const struct campaign_plan_options *plan = &sweeps->campaigns[one->system]->options->plan;
    char *first = report_systems_describe(campaign_run_options_of(plan, one->tally->scenario));
    char *second = report_systems_describe(campaign_run_options_of(plan, other->tally->scenario));
    bool is_same = strcmp(first, second) == 0;
    free(first);
    free(second);
    return is_same;
}

/* Returns NULL, or why `point` cannot be drawn with the one before it. */
static const char *find_mismatch(const struct report_sweeps *sweeps, const struct point *before,
                                 const struct point *point)
{
    if (!has_same_axes(before, point)) {
        return "has other axes than in an earlier file; an axis may have a single value";
    }
    if (before->system != point->system) {
        return NULL;
    }
    if (strcmp(before->tally->scenario->file, point->tally->scenario->file) != 0) {
        return "is the name of experiments in two scripts";
    }
    return has_same_target(sweeps, before, point) ? NULL
                                                  : "merges points of several systems; pass their own files";
}

static uint32_t slot_in(const struct script_axis *axis, const struct script_value *value)
{
    uint32_t slot = 0;
    while (slot < axis->value_count && !script_value_equal(&axis->values[slot], value)) {
        slot++;
    }
    return slot;
}

/* The values keep the order of the first system. A number that only another has goes before the greater ones. */
static struct script_axis join_axis(struct report_sweeps *sweeps, const struct point *points, size_t count,
                                    uint32_t axis)
{
    struct script_value *values = new_items(sweeps, count, sizeof *values);
    struct script_axis joined = {.name = points[0].values[axis].name, .values = values};
    for (const struct point *point = points; point < points + count; point++) {
        const struct script_value *value = &point->values[axis];
        if (slot_in(&joined, value) < joined.value_count) {
            continue;
        }

        uint32_t slot = joined.value_count++;
        for (; point->system != points[0].system && slot > 0 && values[slot - 1].number > value->number;
             slot--) {
            values[slot] = values[slot - 1];
        }
        values[slot] = *value;
    }
    return joined;
}

/* Returns false if the grid would have too many points to number. */
static bool join_grid(struct report_sweeps *sweeps, const struct point *points, size_t count,
                      struct script_scenario *whole)
{
    struct script_axis *axes = new_items(sweeps, points[0].axis_count + 1, sizeof *axes);
    whole->axes = axes;
    whole->axis_count = points[0].axis_count;
    whole->point_count = sweeps->system_count;
    for (uint32_t axis = 0; axis < whole->axis_count; axis++) {
        axes[axis] = join_axis(sweeps, points, count, axis);
        if (ckd_mul(&whole->point_count, whole->point_count, axes[axis].value_count)) {
            return false;
        }
    }

    const char *name = campaign_grid_axis(whole, "system") < whole->axis_count ? "results file" : "system";
    axes[whole->axis_count++] = (struct script_axis){name, sweeps->system_count, sweeps->systems};
    return true;
}

/* The first file with figures decides. Releases up to 0.11.0 stored none, so the fallback is the medians as bars. */
static void choose_figures(struct report_sweeps *sweeps, const struct point *points, size_t count,
                           struct script_scenario *whole)
{
    const struct campaign_tally *fullest = points[0].tally;
    whole->has_time_figure = true;
    for (size_t slot = 0; slot < count; slot++) {
        whole->has_time_figure &= points[slot].tally->scenario->has_time_figure;
        if (points[slot].tally->metric_count > fullest->metric_count) {
            fullest = points[slot].tally;
        }
    }
    for (size_t slot = 0; slot < count && whole->figure_count == 0; slot++) {
        report_figures_decode(points[slot].figures, &sweeps->arena, whole);
    }
    if (whole->figure_count > 0) {
        return;
    }

    struct script_figure *figures = new_items(sweeps, CAMPAIGN_STATISTICS_MAX, sizeof *figures);
    whole->figures = figures;
    for (size_t slot = 0; slot < fullest->metric_count && slot < CAMPAIGN_STATISTICS_MAX; slot++) {
        figures[whole->figure_count++] =
            (struct script_figure){.kind = "bar", .x = whole->axes[0].name, .y = fullest->metrics[slot].name};
    }
}

/* Returns a shallow copy of the point's tally, as a point of `whole`. */
static struct campaign_tally place_point(struct report_sweeps *sweeps, const struct point *point,
                                         const struct script_scenario *whole)
{
    uint32_t number = 0;
    for (uint32_t axis = 0; axis < point->axis_count; axis++) {
        number = number * whole->axes[axis].value_count + slot_in(&whole->axes[axis], &point->values[axis]);
    }

    struct script_scenario *scenario = new_items(sweeps, 1, sizeof *scenario);
    *scenario = *point->tally->scenario;
    scenario->axes = whole->axes;
    scenario->axis_count = whole->axis_count;
    scenario->figures = whole->figures;
    scenario->figure_count = whole->figure_count;
    scenario->point_count = whole->point_count;
    scenario->point = number * sweeps->system_count + point->system;
    assert(scenario->point < whole->point_count);

    struct campaign_tally tally = *point->tally;
    tally.scenario = scenario;
    return tally;
}

static int compare_points(const void *a, const void *b)
{
    uint32_t left = ((const struct campaign_tally *)a)->scenario->point;
    uint32_t right = ((const struct campaign_tally *)b)->scenario->point;
    return (left > right) - (left < right);
}

static bool join(struct report_sweeps *sweeps, const struct point *points, size_t count,
                 const char *const *paths, char error[REPORT_TEXT_MAX])
{
    struct script_scenario *whole = new_items(sweeps, 1, sizeof *whole);
    whole->name = points[0].tally->experiment;
    size_t last = 0;
    const char *why = NULL;
    for (; !why && last + 1 < count; last++) {
        why = find_mismatch(sweeps, &points[last], &points[last + 1]);
    }
    if (!why && !join_grid(sweeps, points, count, whole)) {
        why = "has a grid too different from the others";
    }
    if (why) {
        (void)snprintf(error, REPORT_TEXT_MAX, "%.200s: cannot be compared: \"%.100s\" %s",
                       paths[points[last].system], whole->name, why);
        return false;
    }

    choose_figures(sweeps, points, count, whole);
    struct campaign_tally *tallies = new_items(sweeps, count, sizeof *tallies);
    for (size_t slot = 0; slot < count; slot++) {
        tallies[slot] = place_point(sweeps, &points[slot], whole);
    }
    qsort(tallies, count, sizeof *tallies, compare_points);
    sweeps->experiments[sweeps->experiment_count++] =
        (struct report_experiment){.whole = whole, .tallies = tallies, .count = count};
    return true;
}

/* --- all experiments --- */

static bool join_all(struct report_sweeps *sweeps, struct point *points, size_t count,
                     const char *const *paths, char error[REPORT_TEXT_MAX])
{
    struct point *group = new_items(sweeps, count, sizeof *group);
    sweeps->experiments = new_items(sweeps, count, sizeof *sweeps->experiments);
    bool has_comparison = false;
    for (size_t first = 0; first < count; first++) {
        if (points[first].is_joined) {
            continue;
        }

        size_t size = 0;
        for (size_t slot = first; slot < count; slot++) {
            if (strcmp(points[slot].tally->experiment, points[first].tally->experiment) == 0) {
                points[slot].is_joined = true;
                group[size++] = points[slot];
                has_comparison |= points[slot].system != points[first].system;
            }
        }
        if (!join(sweeps, group, size, paths, error)) {
            return false;
        }
    }

    if (!has_comparison) {
        (void)snprintf(error, REPORT_TEXT_MAX,
                       "the files cannot be compared: no two have an experiment with the same name");
    }
    return has_comparison;
}

bool report_sweeps_init(struct report_sweeps *sweeps, struct report_loaded *const *all,
                        const char *const *paths, uint32_t count, char error[REPORT_TEXT_MAX])
{
    *sweeps = (struct report_sweeps){.system_count = count};
    base_arena_init(&sweeps->arena, &sim_memory);
    sweeps->campaigns = new_items(sweeps, count, sizeof(struct campaign *));
    sweeps->systems = new_items(sweeps, count, sizeof *sweeps->systems);
    size_t tally_count = 0;
    for (uint32_t system = 0; system < count; system++) {
        sweeps->campaigns[system] = report_loaded_campaign(all[system]);
        sweeps->systems[system] = (struct script_value){.name = "system",
                                                        .text = name_of(sweeps, paths, system),
                                                        .number = (double)NAN};
        tally_count += sweeps->campaigns[system]->tally_count;
    }

    struct point *points = new_items(sweeps, tally_count, sizeof *points);
    size_t point_count = 0;
    for (uint32_t system = 0; system < count; system++) {
        sqlite3 *db = NULL;
        if (!report_db_open_for_reading(paths[system], &db, error)) {
            return false;
        }

        const struct campaign *campaign = sweeps->campaigns[system];
        for (size_t slot = 0; slot < campaign->tally_count; slot++) {
            if (campaign->tallies[slot].experiment) {
                points[point_count] = (struct point){.tally = &campaign->tallies[slot], .system = system};
                read_point(sweeps, db, &points[point_count++]);
            }
        }
        (void)sqlite3_close(db);
    }
    return join_all(sweeps, points, point_count, paths, error);
}

void report_sweeps_release(struct report_sweeps *sweeps)
{
    base_arena_release(&sweeps->arena);
}
