/* Campaigns also differ by chance. A value counts as changed if its two 95 % intervals are disjoint and
 * it moved by at least 5 %. The intervals are Wilson's for a proportion, 1.96 standard errors for a mean,
 * and 1.57 IQR/√n for a median (the box plot notch of McGill, Tukey and Larsen, 1978). */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/trend.h"

#include "reports/ci/reason.h"
#include "reports/html/html.h"
#include "reports/stored_gates.h"
#include "reports/text.h"
#include "sim/campaign/command_line.h"
#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/recordings.h"
#include "sim/campaign/statistics/regression.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

const char *report_change_text(enum report_change change)
{
    static const char *const texts[] = {
        [REPORT_NEWLY_RED] = "now failing",
        [REPORT_GREEN_AGAIN] = "fixed",
        [REPORT_FLAKIER] = "flakier",
        [REPORT_STEADIER] = "steadier",
        [REPORT_SLOWER] = "slower",
        [REPORT_FASTER] = "faster",
        [REPORT_HIGHER] = "higher",
        [REPORT_LOWER] = "lower",
        [REPORT_OTHER_VERDICT] = "verdict",
        [REPORT_NEW] = "new",
        [REPORT_GONE] = "gone",
        [REPORT_MOVED] = "moved",
        [REPORT_SAME] = "unchanged",
    };
    return texts[change];
}

static const struct report_trend_point nowhere = {.value = NAN, .low = NAN, .high = NAN};

static bool is_red(const struct report_trend_point *point)
{
    return point->is_there && strcmp(report_html_class(point->verdict), "bad") == 0;
}

/* Finds the metric's row, or adds an empty one. */
static struct report_trend_row *row_of(struct report_trend *trend, const struct script_scenario *scenario,
                                       enum report_figure kind, const char *figure, const char *unit)
{
    size_t after = trend->row_count; /* Insert after the scenario's other rows. */
    for (size_t i = 0; i < trend->row_count; i++) {
        struct report_trend_row *row = &trend->rows[i];
        if (strcmp(row->scenario, scenario->name) == 0 &&
            strcmp(campaign_portable_path(row->file), campaign_portable_path(scenario->file)) == 0) {
            if (row->kind == kind && strcmp(row->figure, figure) == 0) {
                return row;
            }
            after = i + 1;
        }
    }
    trend->rows = campaign_grow(trend->rows, trend->row_count, sizeof trend->rows[0]);
    memmove(&trend->rows[after + 1], &trend->rows[after], (trend->row_count - after) * sizeof trend->rows[0]);
    trend->row_count++;
    trend->rows[after] =
        (struct report_trend_row){.file = sim_copy_text(scenario->file),
                                  .scenario = sim_copy_text(scenario->name),
                                  .kind = kind,
                                  .figure = sim_copy_text(figure),
                                  .unit = unit,
                                  .points = sim_allocate(trend->count * sizeof(struct report_trend_point)),
                                  .why = sim_copy_text("")};
    for (size_t i = 0; i < trend->count; i++) {
        trend->rows[after].points[i] = nowhere;
    }
    return &trend->rows[after];
}

/* A percentage with Wilson's interval. */
static struct report_trend_point share_of(uint64_t part, uint64_t count)
{
    double n = (double)count;
    double share = (double)part / n;
    double z = 1.96;
    double middle = (share + z * z / (2 * n)) / (1 + z * z / n);
    double half = z / (1 + z * z / n) * sqrt(share * (1 - share) / n + z * z / (4 * n * n));
    return (struct report_trend_point){.value = 100 * share,
                                       .low = 100 * (middle - half),
                                       .high = 100 * (middle + half)};
}

static struct report_trend_point median_of(const struct campaign_metric *metric)
{
    struct campaign_quantiles all;
    campaign_metric_quantiles(metric, &all);
    double range = metric->values[(metric->count - 1) * 3 / 4] - metric->values[(metric->count - 1) / 4];
    double half = 1.57 * range / sqrt((double)metric->count);
    return (
        struct report_trend_point){.value = all.median, .low = all.median - half, .high = all.median + half};
}

/* The scenario's gravest reason, after the name of its run if it has one. */
static char *describe_gravest(const struct campaign_tally *tally)
{
    const struct campaign_verdict_reason *reason = NULL;
    if (!campaign_reasons_next(tally->reasons, &reason) || !campaign_reason_fails(reason)) {
        return sim_copy_text("");
    }

    char *what = report_reason_text(reason);
    if (!reason->failure) {
        return what;
    }
    size_t size = strlen(what) + 40;
    char *text = sim_allocate(size);
    (void)snprintf(text, size, "%s: %s", exhaust_run_name(tally->scenario, reason->failure->seed).text, what);
    free(what);
    return text;
}

/* The mean over the runs that held. */
static struct report_trend_point mean_of(const struct campaign_sum *sum, uint64_t count)
{
    double n = (double)count;
    double mean = sum->sum / n;
    double half = 1.96 * sqrt(fmax(sum->squares / n - mean * mean, 0) / n);
    return (struct report_trend_point){.value = mean, .low = mean - half, .high = mean + half};
}

static void add_tally(struct report_trend *trend, size_t slot, const struct campaign_tally *tally,
                      size_t number)
{
    const struct script_scenario *scenario = tally->scenario;
    uint64_t checked = tally->runs - tally->inapplicable;
    uint64_t failed = tally->violated + tally->known + tally->wrong + tally->unjudged + tally->parted;
    struct report_trend_row *row = row_of(trend, scenario, REPORT_FAILED, "failed seeds", "%");
    row->points[slot] = checked > 0 ? share_of(failed, checked) : nowhere;
    row->points[slot].is_there = true;
    row->points[slot].verdict = campaign_label_of(tally); /* An accepted bug is not fixed. */
    row->number = number;
    free(row->why); /* The latest campaign wins. */
    row->why = is_red(&row->points[slot]) ? describe_gravest(tally) : sim_copy_text("");
    for (size_t i = 0; i < tally->metric_count; i++) {
        row = row_of(trend, scenario, REPORT_METRIC, tally->metrics[i].name, "");
        row->declared = tally->metrics[i].declared;
        row->points[slot] = median_of(&tally->metrics[i]);
        row->number = number;
    }
    if (tally->held > 0) {
        row = row_of(trend, scenario, REPORT_COST, "simulated time per run", "s");
        row->points[slot] = mean_of(&tally->held_s, tally->held);
        row->number = number;
        row = row_of(trend, scenario, REPORT_COST, "events per run", "");
        row->points[slot] = mean_of(&tally->held_events, tally->held);
        row->number = number;
    }
}

/* Returns 1 for a significant increase, -1 for a decrease, else 0. */
static int compare(const struct report_trend_point *before, const struct report_trend_point *now)
{
    if (isnan(before->value) || isnan(now->value) ||
        fabs(now->value - before->value) < 0.05 * fabs(before->value)) {
        return 0;
    }
    return now->low > before->high ? 1 : now->high < before->low ? -1 : 0;
}

static enum report_change change_of(const struct report_trend *trend, const struct report_trend_row *row)
{
    static const enum report_change more[] = {
        [REPORT_FAILED] = REPORT_FLAKIER, [REPORT_COST] = REPORT_SLOWER, [REPORT_METRIC] = REPORT_HIGHER};
    const struct report_trend_point *before = &row->points[trend->count - 2];
    const struct report_trend_point *now = before + 1;
    if (is_red(now) && !is_red(before)) {
        return REPORT_NEWLY_RED;
    }
    if (is_red(before) && now->is_there && now->verdict == CAMPAIGN_VERDICT_HELD) {
        return REPORT_GREEN_AGAIN;
    }
    if (now->is_there != before->is_there) {
        return now->is_there ? REPORT_NEW : REPORT_GONE;
    }
    if (now->verdict != before->verdict) {
        return REPORT_OTHER_VERDICT;
    }
    int sign = compare(before, now);
    if (sign != 0) {
        return sign > 0 ? more[row->kind] : more[row->kind] + 1;
    }
    return fabs(now->value - before->value) > 0.1 * fmax(fabs(now->value), fabs(before->value)) ? REPORT_MOVED
                                                                                                : REPORT_SAME;
}

/* By kind of change, then in original order. */
static int compare_rows(const void *a, const void *b)
{
    const struct report_trend_row *left = a;
    const struct report_trend_row *right = b;
    return left->change != right->change ? (left->change > right->change) - (left->change < right->change)
                                         : (left->place > right->place) - (left->place < right->place);
}

static void add_campaign(struct report_trend *trend, const struct campaign *campaign, const char *name)
{
    size_t slot = trend->added++;
    trend->campaigns[slot] =
        (struct report_trend_campaign){.name = name,
                                       .scenarios = campaign->tally_count,
                                       .runs = campaign->tallied,
                                       .is_native = campaign_plan_is_native(&campaign->options->plan)};
    for (size_t i = 0; i < trend->row_count; i++) {
        trend->rows[i].number = 0;
    }
    for (size_t i = 0; i < campaign->tally_count; i++) {
        add_tally(trend, slot, &campaign->tallies[i], i + 1);
    }
}

bool report_trend_path(struct report_trend_paths *paths, const char *path)
{
    if (path[0] == '\0' || paths->count == REPORT_TREND_MAX) {
        return false;
    }
    paths->paths[paths->count++] = path;
    return true;
}

bool report_trend_limit(struct report_trend_paths *paths, const char *text)
{
    char *end = NULL;
    paths->has_limit = true;
    paths->limit_percent = strtod(text, &end);
    bool is_decimal = end > text && end == text + strspn(text, "0123456789.");
    return is_decimal && isfinite(paths->limit_percent) && (*end == '\0' || strcmp(end, "%") == 0);
}

bool report_trend_init(struct report_trend *trend, const struct report_trend_paths *paths,
                       char error[REPORT_TEXT_MAX])
{
    if (paths->has_limit && paths->count == 0) {
        (void)snprintf(error, REPORT_TEXT_MAX,
                       "is missing; --max-regression needs a results file to compare with");
        return false;
    }
    *trend = (struct report_trend){.count = paths->count + 1, .limit_percent = paths->limit_percent};
    trend->campaigns = sim_allocate(trend->count * sizeof trend->campaigns[0]);
    for (size_t i = 0; i < paths->count; i++) {
        struct report_loaded *loaded = report_db_load(paths->paths[i], error);
        if (!loaded) {
            report_trend_release(trend);
            return false;
        }
        add_campaign(trend, report_loaded_campaign(loaded), paths->paths[i]);
        if (i + 1 == paths->count) {
            trend->previous = loaded;
            trend->baseline = paths->has_limit ? loaded : NULL;
        } else {
            report_loaded_free(loaded);
        }
    }
    return true;
}

void report_trend_init_gate(struct report_trend *trend, const struct report_gate *gate,
                            struct report_loaded *take_baseline)
{
    *trend = (struct report_trend){.count = 2,
                                   .limit_percent = gate->limit_percent,
                                   .baseline = take_baseline,
                                   .previous = take_baseline};
    trend->campaigns = sim_allocate(trend->count * sizeof trend->campaigns[0]);
    add_campaign(trend, report_loaded_campaign(take_baseline), gate->against);
}

bool report_trend_is_comparable(const struct report_trend *trend, const struct campaign_plan_options *plan,
                                char error[REPORT_TEXT_MAX])
{
    for (size_t i = 0; i < trend->added; i++) {
        const struct report_trend_campaign *earlier = &trend->campaigns[i];
        if (earlier->is_native != campaign_plan_is_native(plan)) {
            (void)snprintf(
                error, REPORT_TEXT_MAX,
                "%.300s: found %s runs, expected %s ones; faultline report shows two such files side by side",
                earlier->name, earlier->is_native ? "native" : "simulated",
                earlier->is_native ? "simulated" : "native");
            return false;
        }
    }
    return true;
}

void report_trend_end(struct report_trend *trend, const struct campaign *campaign, const char *name)
{
    add_campaign(trend, campaign, name);
    if (trend->baseline) {
        trend->changes =
            campaign_changes_new(report_loaded_campaign(trend->baseline), campaign, trend->limit_percent);
    }
    for (size_t i = 0; i < trend->row_count; i++) {
        trend->rows[i].change = change_of(trend, &trend->rows[i]);
        trend->rows[i].place = i;
    }
    if (trend->row_count > 0) {
        qsort(trend->rows, trend->row_count, sizeof trend->rows[0], compare_rows);
    }
}

void report_trend_release(struct report_trend *trend)
{
    for (size_t i = 0; i < trend->row_count; i++) {
        free(trend->rows[i].file);
        free(trend->rows[i].scenario);
        free(trend->rows[i].figure);
        free(trend->rows[i].points);
        free(trend->rows[i].why);
    }
    campaign_changes_free(trend->changes);
    if (trend->previous) {
        report_loaded_free(trend->previous);
    }
    free(trend->campaigns);
    free(trend->rows);
    *trend = (struct report_trend){0};
}
