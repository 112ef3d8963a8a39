/* Writes the data of a figure. A "cdf" has a curve for each point of the grid: the values of
 * one metric, as a distribution. A "line" has the values of one list of the grid along
 * x, a statistic of a metric along y ("p99 of latency"; the median unless it says), and
 * a curve for each combination of the other lists; "bar" has bars instead. A "time" has
 * a curve for each point, with a band over its runs. What was published lies over all.
 * One more list may have a panel for each of its values. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/plot/plot.h"

#include "reports/plot/omissions.h"
#include "reports/plot/plot_page.h"
#include "reports/plot/plot_units.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/statistics/grid.h"
#include "sim/campaign/statistics/interval.h"
#include "sim/campaign/statistics/series.h"
#include "sim/campaign/units.h"
#include "sim/campaign/verdicts/demand.h"
#include "sim/script/bounds.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

enum { STEPS_MAX = 1000, TAIL_STEPS = 100, NAME_MAX_BYTES = 256 };

/* --- blocks --- */

static void begin_block(struct report_drawing *plot, enum report_block_kind kind, uint32_t panel,
                        size_t label, const struct script_curve *curve)
{
    struct report_block block = {
        .kind = kind, .number = plot->numbers[kind]++, .panel = panel, .label = label, .curve = curve};
    fprintf(plot->out, "$%c%zu << EOD\n", report_block_letters[kind], block.number);
    plot->blocks = campaign_grow(plot->blocks, plot->block_count, sizeof block);
    plot->blocks[plot->block_count++] = block;
}

/* Without rows nobody names it; gnuplot does not mind. */
static void end_block(struct report_drawing *plot, size_t rows)
{
    fprintf(plot->out, "EOD\n");
    plot->blocks[plot->block_count - 1].rows = rows;
    if (rows == 0) {
        plot->block_count--;
        plot->numbers[plot->blocks[plot->block_count].kind]--;
    }
}

static bool is_drawn(const struct report_drawing *plot, const struct script_scenario *point)
{
    return script_point_fits(point, point->point, plot->figure->where, plot->figure->where_count);
}

static uint32_t panel_of(const struct report_drawing *plot, const struct script_scenario *point)
{
    return plot->panels == point->axis_count
               ? 0
               : (uint32_t)(script_point_value(point, point->point, plot->panels) -
                            point->axes[plot->panels].values);
}

static bool is_by(const struct report_drawing *plot, const struct script_axis *list)
{
    return plot->figure->by && strcmp(list->name, plot->figure->by) == 0;
}

/* Does the figure show only one value of this list? */
static bool has_one(const struct script_figure *figure, const char *list)
{
    for (uint32_t i = 0; i < figure->where_count; i++) {
        if (strcmp(figure->where[i].name, list) == 0) {
            return true;
        }
    }
    return false;
}

/* Does the list tell curves apart? */
static bool has_names(const struct report_drawing *plot, const struct script_scenario *point, uint32_t axis,
                      const char *except)
{
    const struct script_axis *list = &point->axes[axis];
    bool is_left_out = (except && strcmp(list->name, except) == 0) || axis == plot->panels ||
                       has_one(plot->figure, list->name);
    return !is_left_out && (list->value_count > 1 || is_by(plot, list));
}

/* A value gets its unit, unless the author's own title of the legend may state one. */
static const char *legend_text(const struct report_drawing *plot, const struct script_scenario *point,
                               uint32_t axis, char room[CAMPAIGN_VALUE_TEXT_MAX])
{
    const struct script_value *value = script_point_value(point, point->point, axis);
    if (plot->figure->by_label) {
        return value->text;
    }
    return report_plot_value_text(&point->axes[axis], value, room);
}

/* What tells a point apart: the values of the lists that have several, `by` first, and none of `except`, nor
 * of the panels'. Its slot among the labels. */
static size_t label_of(struct report_drawing *plot, const struct script_scenario *point, const char *except)
{
    char text[NAME_MAX_BYTES] = "";
    size_t used = 0;
    uint32_t lists = 0;
    for (uint32_t axis = 0; axis < point->axis_count; axis++) {
        bool is_one = has_names(plot, point, axis, except);
        lists += is_one;
        plot->names = is_one ? point->axes[axis].name : plot->names;
    }
    bool is_alone = lists == 1;
    plot->names = is_alone ? plot->names : NULL;
    for (int turn = 0; turn < 2; turn++) {
        for (uint32_t axis = 0; axis < point->axis_count && used < sizeof text - 1; axis++) {
            const struct script_axis *list = &point->axes[axis];
            if (is_by(plot, list) != (turn == 0) || !has_names(plot, point, axis, except)) {
                continue;
            }
            char room[CAMPAIGN_VALUE_TEXT_MAX];
            int more = snprintf(text + used, sizeof text - used, "%s%s%s%s", used == 0 ? "" : " ",
                                is_alone ? "" : list->name, is_alone ? "" : "=",
                                legend_text(plot, point, axis, room));
            used = more > 0 ? used + (size_t)more : used;
        }
    }
    const char *label = text[0] != '\0' ? text : "ours";
    for (size_t i = 0; i < plot->label_count; i++) {
        if (strcmp(plot->labels[i], label) == 0) {
            return i;
        }
    }
    plot->labels = campaign_grow(plot->labels, plot->label_count, sizeof plot->labels[0]);
    plot->labels[plot->label_count] = sim_copy_text(label);
    return plot->label_count++;
}

static bool is_below_log(const struct report_axis *axis, double value)
{
    return axis->is_log && value <= 0;
}

static bool is_out_of_range(const struct report_axis *axis, double value)
{
    return axis->range && (value < axis->range[0] || value > axis->range[1]);
}

/* Counts the runs of a drawn point that have no value. */
static void count_missing_runs(struct report_drawing *plot, const struct campaign_tally *tally, const char *name)
{
    const struct campaign_metric *metric = campaign_tally_metric(tally, name);
    uint64_t run_count = tally->runs - tally->inapplicable;
    if (metric && metric->sum_count > 0 && run_count > metric->sum_count) {
        plot->omitted[REPORT_OMITS_RUNS] += run_count - metric->sum_count;
    }
}

static bool is_cut_off(const struct report_drawing *plot, double x, double y)
{
    return is_out_of_range(&plot->x, x) || is_out_of_range(&plot->y, y);
}

/* A row of a block, which stands for `point_count` points; false: it cannot be drawn. */
static bool put_row_of(struct report_drawing *plot, double x, double y, size_t point_count)
{
    if (!isfinite(x) || !isfinite(y)) {
        return false;
    }
    if (is_below_log(&plot->x, x) || is_below_log(&plot->y, y)) {
        plot->omitted[REPORT_OMITS_NOT_POSITIVE]++;
        return false;
    }

    if (is_cut_off(plot, x, y)) {
        plot->omitted[REPORT_OMITS_OUT_OF_RANGE] += point_count;
    }
    fprintf(plot->out, "%.9g %.9g", report_axis_place(&plot->x, x), report_axis_place(&plot->y, y));
    return true;
}

static bool put_row(struct report_drawing *plot, double x, double y)
{
    return put_row_of(plot, x, y, 1);
}

/* --- cdf --- */

/* The share of values that a statistic is the bound of; NAN: it is none of those. */
static double share_of(const char *stat)
{
    return strcmp(stat, "min") == 0 ? 0 : strcmp(stat, "max") == 0 ? 1 : script_quantile_share(stat);
}

static bool is_published(const struct script_expect *expect, const char *metric)
{
    return expect->is_published && !expect->other && expect->near == expect->near &&
           strcmp(expect->of, metric) == 0;
}

/* Near either end a step spans at most a hundredth of the remaining samples, so that a tail has its own. */
static size_t next_rank(size_t rank, size_t count)
{
    size_t to_end = rank < count - rank ? rank : count - rank;
    size_t step = to_end / TAIL_STEPS < count / STEPS_MAX ? to_end / TAIL_STEPS : count / STEPS_MAX;
    return rank + (step > 0 ? step : 1);
}

/* The band holds the whole distribution with 95 % confidence. A logarithmic axis ends at the share of one sample. */
static struct campaign_interval band_of(const struct report_drawing *plot, const struct campaign_tally *tally,
                                        const struct campaign_metric *metric, double share)
{
    struct campaign_interval band;
    campaign_interval_distance(share, campaign_interval_sample_size(metric), campaign_censored(tally), &band);
    if (plot->y.is_log) {
        band.low = fmax(band.low, 1 / (double)metric->count);
    }
    return band;
}

/* Each step has two rows of x, y, low and high, so that the band rises where the curve does. */
static size_t put_band(struct report_drawing *plot, const struct campaign_tally *tally,
                       const struct campaign_metric *metric)
{
    size_t rows = 0;
    for (size_t rank = 1; rank < metric->count; rank = next_rank(rank, metric->count)) {
        const double ends[] = {metric->values[rank - 1], metric->values[next_rank(rank, metric->count) - 1]};
        double share = (double)rank / (double)metric->count;
        const struct campaign_interval band = band_of(plot, tally, metric, share);
        for (size_t side = 0; side < 2 && !is_below_log(&plot->x, ends[0]); side++, rows++) {
            fprintf(plot->out, "%.9g %.9g %.4g %.4g\n", ends[side] / plot->x.unit_size, share / plot->y.unit_size,
                    band.low / plot->y.unit_size, band.high / plot->y.unit_size);
        }
    }
    return rows;
}

static size_t put_steps(struct report_drawing *plot, const struct campaign_tally *tally,
                        const struct campaign_metric *metric)
{
    size_t hidden = 0;
    while (hidden < metric->count && is_below_log(&plot->x, metric->values[hidden])) {
        hidden++;
    }
    plot->omitted[REPORT_OMITS_NOT_POSITIVE] += hidden;

    /* The curve rises from the share of the hidden samples, which a logarithmic y cannot show if it is 0. */
    size_t rows = 0;
    size_t first = hidden == 0 && plot->y.is_log ? 1 : hidden;
    size_t drawn_rank = hidden;
    struct report_block *block = &plot->blocks[plot->block_count - 1];
    for (size_t rank = first; hidden < metric->count && rank <= metric->count;
         rank = next_rank(rank, metric->count)) {
        double value = metric->values[rank > hidden ? rank - 1 : hidden];
        double share = (double)rank / (double)metric->count;
        if (put_row_of(plot, value, share, rank - drawn_rank)) {
            fputc('\n', plot->out);
            if (rank > hidden) {
                const struct campaign_interval band = band_of(plot, tally, metric, share);
                report_readings_add(plot, value, share, band.low, band.high);
            }
            bool is_hidden = is_cut_off(plot, value, share);
            block->rows_before_range += is_hidden && block->rows_before_range == rows;
            block->hidden_rows += is_hidden;
            rows++;
        }
        drawn_rank = rank;
    }
    return rows;
}

static void put_distribution(struct report_drawing *plot, const struct campaign_tally *tally)
{
    const struct campaign_metric *metric = campaign_tally_metric(tally, plot->figure->x);
    size_t label = metric ? label_of(plot, tally->scenario, NULL) : 0;
    uint32_t panel = panel_of(plot, tally->scenario);
    size_t rows = 0;
    if (!metric) {
        plot->omitted[REPORT_OMITS_UNMEASURED]++;
        return;
    }
    count_missing_runs(plot, tally, plot->figure->x);
    begin_block(plot, REPORT_OURS, panel, label, NULL);
    end_block(plot, put_steps(plot, tally, metric));
    begin_block(plot, REPORT_BAND, panel, label, NULL);
    end_block(plot, put_band(plot, tally, metric));
    if (plot->figure->curve_count > 0) {
        return; /* They lie on those. */
    }
    begin_block(plot, REPORT_EXPECTED, panel, label, NULL);
    for (uint32_t i = 0; i < tally->scenario->expect_count; i++) {
        const struct script_expect *expect = &tally->scenario->expects[i];
        double share = share_of(expect->stat);
        if (is_published(expect, plot->figure->x) && share == share && put_row(plot, expect->near, share)) {
            fputc('\n', plot->out);
            rows++;
        }
    }
    end_block(plot, rows);
}

/* --- line --- */

/* "p99 of latency": its metric, and `stat` is "p99"; a metric alone is its median. */
static const char *split(const char *y, char stat[NAME_MAX_BYTES])
{
    const char *of = strstr(y, " of ");
    (void)snprintf(stat, NAME_MAX_BYTES, "%.*s", of ? (int)(of - y) : 6, of ? y : "median");
    return of ? of + 4 : y;
}

static double statistic_of(const struct campaign_tally *tally, const char *text)
{
    char stat[NAME_MAX_BYTES];
    const char *of = split(text, stat);
    return campaign_expect_found(tally, &(struct script_expect){.stat = stat, .of = of});
}

/* The same values in all lists but one. */
static bool is_beside(const struct script_scenario *a, const struct script_scenario *b, uint32_t along)
{
    for (uint32_t axis = 0; axis < a->axis_count; axis++) {
        if (axis != along && !script_value_equal(script_point_value(a, a->point, axis),
                                                 script_point_value(b, b->point, axis))) {
            return false;
        }
    }
    return true;
}

/* The x that put_row converts to this category's slot. */
static double place_of_slot(const struct report_drawing *plot, double slot)
{
    return slot * plot->x.unit_size;
}

static double place_of(const struct report_drawing *plot, const struct script_scenario *point, uint32_t along)
{
    const struct script_value *value = script_point_value(point, point->point, along);
    double slot = (double)(value - point->axes[along].values);
    return plot->x.has_categories || isnan(value->number) ? place_of_slot(plot, slot) : value->number;
}

/* A published x names a category by its number, or a word by its slot. NAN: the grid has no such value. */
static double place_of_published(const struct report_drawing *plot, double x)
{
    if (!plot->x.has_categories) {
        return x;
    }
    for (uint32_t slot = 0; slot < plot->x.list->value_count; slot++) {
        double number = plot->x.list->values[slot].number;
        if (isnan(number) ? x == slot : fabs(x - number) <= fabs(number) * 1e-9) {
            return place_of_slot(plot, slot);
        }
    }
    return (double)NAN;
}

/* Of the bar that shows how sure a point is, and the line's end; NaN, and no bar: nothing bounds it. */
static struct campaign_interval put_ends(struct report_drawing *plot, const struct campaign_tally *tally,
                                         const char *stat, const char *of)
{
    const struct campaign_metric *metric = campaign_tally_metric(tally, of);
    struct campaign_interval interval;
    bool is_bounded = metric && campaign_interval(metric, stat, campaign_censored(tally), &interval) &&
                      isfinite(interval.low) && isfinite(interval.high) &&
                      (!plot->y.is_log || interval.low > 0);
    if (is_bounded && plot->y.unit && strcmp(plot->y.unit, "%") == 0 && strcmp(stat, "mean") == 0) {
        campaign_interval_clip_share(metric, &interval);
    }
    if (is_bounded) {
        fprintf(plot->out, " %.9g %.9g\n", report_axis_place(&plot->y, interval.low),
                report_axis_place(&plot->y, interval.high));
        return interval;
    }

    bool is_exact = strcmp(stat, "count") == 0 || strcmp(stat, "min") == 0 || strcmp(stat, "max") == 0;
    bool has_failed_runs = campaign_censored(tally) > 0;
    plot->omitted[REPORT_OMITS_INTERVAL] += !is_exact && !has_failed_runs;
    plot->omitted[REPORT_OMITS_FAILED_INTERVAL] += !is_exact && has_failed_runs;
    fprintf(plot->out, " NaN NaN\n");
    return (struct campaign_interval){(double)NAN, (double)NAN};
}

/* A point of a line, and its place along the grid axis that the line follows. */
struct stop {
    double place;
    const struct campaign_tally *tally;
};

static int compare_stops(const void *a, const void *b)
{
    const struct stop *left = a;
    const struct stop *right = b;
    if (left->place != right->place) {
        return left->place < right->place ? -1 : 1;
    }
    return (left->tally > right->tally) - (left->tally < right->tally);
}

static bool has_words(const struct script_axis *list)
{
    for (uint32_t slot = 0; slot < list->value_count; slot++) {
        if (isnan(list->values[slot].number)) {
            return true;
        }
    }
    return false;
}

/* Returns the points of the line that begins in slot `from`, in the order in which it joins them; for free(). */
static struct stop *find_stops(const struct report_drawing *plot, size_t from, size_t *count)
{
    const struct report_experiment *experiment = plot->experiment;
    struct stop *stops = sim_allocate((experiment->count - from) * sizeof *stops);
    *count = 0;
    for (size_t i = from; i < experiment->count; i++) {
        const struct script_scenario *point = experiment->tallies[i].scenario;
        if (!is_beside(point, experiment->tallies[from].scenario, plot->along) || !is_drawn(plot, point)) {
            continue;
        }

        struct stop stop = {.tally = &experiment->tallies[i]};
        if (plot->along < point->axis_count && !plot->x.has_categories &&
            !has_words(&point->axes[plot->along])) {
            stop.place = script_point_value(point, point->point, plot->along)->number;
        }
        stops[(*count)++] = stop;
    }
    qsort(stops, *count, sizeof *stops, compare_stops);
    return stops;
}

static double x_of(const struct report_drawing *plot, const struct campaign_tally *tally)
{
    return plot->x.list ? place_of(plot, tally->scenario, plot->along) : statistic_of(tally, plot->figure->x);
}

/* An empty line interrupts the curve at a point that cannot be drawn. */
static size_t put_measured_points(struct report_drawing *plot, const struct stop *stops, size_t count)
{
    char stat[NAME_MAX_BYTES];
    const char *of = split(plot->figure->y, stat);
    size_t rows = 0;
    for (size_t i = 0; i < count; i++) {
        double x = x_of(plot, stops[i].tally);
        double y = statistic_of(stops[i].tally, plot->figure->y);
        plot->omitted[REPORT_OMITS_UNMEASURED] += !isfinite(x) || !isfinite(y);

        if (put_row(plot, x, y)) {
            const struct campaign_interval interval = put_ends(plot, stops[i].tally, stat, of);
            report_readings_add(plot, x, y, interval.low, interval.high);
            if (strcmp(stat, "count") != 0) {
                count_missing_runs(plot, stops[i].tally, of);
            }
            rows++;
        } else if (rows > 0) {
            fputc('\n', plot->out);
        }
    }
    return rows;
}

static size_t put_expected_points(struct report_drawing *plot, const struct stop *stops, size_t count)
{
    char stat[NAME_MAX_BYTES];
    const char *of = split(plot->figure->y, stat);
    size_t rows = 0;
    for (size_t i = 0; i < count; i++) {
        const struct script_scenario *point = stops[i].tally->scenario;
        for (uint32_t j = 0; j < point->expect_count; j++) {
            const struct script_expect *expect = &point->expects[j];
            bool is_of_figure = is_published(expect, of) && strcmp(expect->stat, stat) == 0;
            if (is_of_figure && put_row(plot, x_of(plot, stops[i].tally), expect->near)) {
                fputc('\n', plot->out);
                rows++;
            }
        }
    }
    return rows;
}

/* The name of the grid axis that a line follows, or NULL. */
static const char *along_name(const struct report_drawing *plot)
{
    const struct script_scenario *whole = plot->experiment->whole;
    return plot->along < whole->axis_count ? whole->axes[plot->along].name : NULL;
}

static void put_lines(struct report_drawing *plot, size_t from)
{
    const struct report_experiment *experiment = plot->experiment;
    const struct script_scenario *point = experiment->tallies[from].scenario;
    for (size_t before = 0; before < from; before++) {
        const struct script_scenario *other = experiment->tallies[before].scenario;
        if (is_beside(point, other, plot->along) && is_drawn(plot, other)) {
            return; /* It is on that line. */
        }
    }

    size_t count = 0;
    struct stop *stops = find_stops(plot, from, &count);
    size_t label = label_of(plot, point, along_name(plot));
    begin_block(plot, REPORT_OURS, panel_of(plot, point), label, NULL);
    end_block(plot, put_measured_points(plot, stops, count));
    begin_block(plot, REPORT_EXPECTED, panel_of(plot, point), label, NULL);
    end_block(plot, put_expected_points(plot, stops, count));
    free(stops);
}

/* --- time --- */

/* Returns 0 if the figure's own step gives too many intervals. All curves share the step. */
static uint64_t choose_step_ns(const struct report_drawing *plot)
{
    const char *metric = script_figure_metric(plot->figure);
    uint64_t step_ns = 1;
    uint64_t length_ns = 0;
    for (size_t i = 0; i < plot->experiment->count; i++) {
        const struct campaign_tally *tally = &plot->experiment->tallies[i];
        if (!is_drawn(plot, tally->scenario)) {
            continue;
        }
        uint64_t own_ns =
            campaign_tally_metric(tally, metric) ? campaign_series_default_step_ns(tally, metric) : 0;
        step_ns = own_ns > step_ns ? own_ns : step_ns;
        own_ns = campaign_series_length_ns(tally);
        length_ns = own_ns > length_ns ? own_ns : length_ns;
    }
    step_ns = plot->figure->step_ns != 0 ? plot->figure->step_ns : step_ns;
    return length_ns / step_ns < CAMPAIGN_SERIES_STEPS_MAX ? step_ns : 0;
}

static void put_faults(struct report_drawing *plot, const struct campaign_tally *tally, uint64_t step_ns)
{
    size_t count = 0;

    /* A momentary fault gets a width that is just visible. */
    uint64_t least_ns = campaign_series_length_ns(tally) / 100;
    if (least_ns > step_ns / 4) {
        least_ns = step_ns / 4;
    }
    struct campaign_period *periods = campaign_series_faults(tally, least_ns, &count);
    begin_block(plot, REPORT_FAULTS, panel_of(plot, tally->scenario), SIZE_MAX, NULL);
    for (size_t i = 0; i < count; i++) {
        double unit_ns = plot->x.unit_size * 1e9;
        fprintf(plot->out, "%.9g\n%.9g\n\n", (double)periods[i].from_ns / unit_ns,
                (double)periods[i].to_ns / unit_ns);
        (void)report_axis_place(&plot->x,
                                (double)periods[i].to_ns / 1e9); /* The axis extends to the fault's end. */
    }
    end_block(plot, count);
    free(periods);
}

/* An empty line interrupts the curve where no run has a value. */
static void put_series(struct report_drawing *plot, const struct campaign_tally *tally, uint64_t step_ns)
{
    char stat[NAME_MAX_BYTES];
    const char *of = split(plot->figure->y, stat);
    size_t count = 0;
    size_t rows = 0;
    struct campaign_series_step *steps = campaign_series(tally, of, stat, step_ns, &count);

    begin_block(plot, REPORT_OURS, panel_of(plot, tally->scenario), label_of(plot, tally->scenario, NULL),
                NULL);
    for (size_t i = 0; i < count; i++) {
        if (put_row(plot, steps[i].time_s, steps[i].median)) {
            report_readings_add(plot, steps[i].time_s, steps[i].median, steps[i].low, steps[i].high);
            double low = plot->y.is_log && steps[i].low <= 0 ? steps[i].median : steps[i].low;
            low = report_axis_place(&plot->y, low);
            fprintf(plot->out, " %.9g %.9g", low, report_axis_place(&plot->y, steps[i].high));
            rows++;
        }
        fputc('\n', plot->out);
    }
    end_block(plot, rows);
    plot->omitted[REPORT_OMITS_UNMEASURED] += !campaign_tally_metric(tally, of);
    count_missing_runs(plot, tally, of);
    free(steps);

    put_faults(plot, tally, step_ns);
}

/* --- what others published, from tables --- */

/* In every panel that has a point it is about, in the colour of the first of them. */
static void put_curve(struct report_drawing *plot, const struct script_curve *curve)
{
    const char *along = along_name(plot);
    bool is_anywhere = false;
    for (uint32_t panel = 0; panel < plot->panel_count; panel++) {
        size_t label = SIZE_MAX;
        bool is_here = false;
        for (size_t i = 0; i < plot->experiment->count && !is_here; i++) {
            const struct script_scenario *point = plot->experiment->tallies[i].scenario;
            is_here = is_drawn(plot, point) && panel_of(plot, point) == panel &&
                      script_point_fits(point, point->point, curve->where, curve->where_count);
            label = is_here && curve->where_count > 0 ? label_of(plot, point, along) : label;
        }
        if (!is_here) {
            continue;
        }
        size_t rows = 0;
        is_anywhere = true;
        begin_block(plot, REPORT_PUBLISHED, panel, label, curve);
        for (uint32_t i = 0; i < curve->count; i++) {
            double x = place_of_published(plot, curve->x[i]);
            plot->omitted[REPORT_OMITS_PUBLISHED_POINT] += isnan(x) != 0;
            if (put_row(plot, x, curve->y[i])) {
                fputc('\n', plot->out);
                rows++;
            }
        }
        end_block(plot, rows);
    }
    plot->omitted[REPORT_OMITS_PUBLISHED_CURVE] += !is_anywhere;
}

static bool has_any_sample(const struct report_drawing *plot)
{
    bool has_any = false;
    for (size_t i = 0; i < plot->experiment->count; i++) {
        const struct campaign_tally *tally = &plot->experiment->tallies[i];
        has_any |= is_drawn(plot, tally->scenario) &&
                   campaign_tally_metric(tally, script_figure_metric(plot->figure));
    }
    return has_any;
}

/* Why nothing can be drawn. */
static void explain(const struct report_drawing *plot, char why[REPORT_WHY_MAX])
{
    if (!has_any_sample(plot)) {
        (void)snprintf(why, REPORT_WHY_MAX, "found no run that recorded \"%.100s\"%s",
                       script_figure_metric(plot->figure),
                       plot->figure->where_count > 0 ? " at its points" : "");
    } else if (plot->kind == REPORT_TIME && choose_step_ns(plot) == 0) {
        (void)snprintf(why, REPORT_WHY_MAX, "found a step that gives over %d intervals",
                       CAMPAIGN_SERIES_STEPS_MAX);
    } else if (plot->x.is_log || plot->y.is_log) {
        (void)snprintf(why, REPORT_WHY_MAX, "found no value above 0 for a logarithmic axis");
    } else if (plot->kind == REPORT_TIME) {
        (void)snprintf(why, REPORT_WHY_MAX, "found no run that lasted a whole step after its first sample");
    } else {
        (void)snprintf(why, REPORT_WHY_MAX, "found no point with a value for both axes");
    }
}

static enum report_figure_kind kind_of(const struct script_figure *figure, const struct script_axis *along)
{
    if (strcmp(figure->kind, "line") == 0) {
        return along && has_words(along) ? REPORT_MARKS : REPORT_LINE;
    }
    if (strcmp(figure->kind, "cdf") == 0) {
        return REPORT_CDF;
    }
    return strcmp(figure->kind, "bar") == 0 ? REPORT_BARS : REPORT_TIME;
}

/* With statistics along both x and y, each curve of `by` follows the longest of the other grid axes. */
static uint32_t choose_free_axis(const struct report_drawing *plot)
{
    const struct script_scenario *whole = plot->experiment->whole;
    uint32_t chosen = whole->axis_count;
    uint32_t longest = 1;
    for (uint32_t axis = 0; plot->figure->by && axis < whole->axis_count; axis++) {
        const struct script_axis *list = &whole->axes[axis];
        bool is_free = !is_by(plot, list) && axis != plot->panels && !has_one(plot->figure, list->name);
        if (is_free && list->value_count > longest) {
            chosen = axis;
            longest = list->value_count;
        }
    }
    return chosen;
}

static void set_axes(struct report_drawing *plot)
{
    const struct script_scenario *whole = plot->experiment->whole;
    const struct script_figure *figure = plot->figure;
    uint32_t slot = figure->x ? campaign_grid_axis(whole, figure->x) : whole->axis_count;
    const struct script_axis *along = slot < whole->axis_count ? &whole->axes[slot] : NULL;
    plot->kind = kind_of(figure, along);
    plot->along = plot->kind == REPORT_CDF ? whole->axis_count : slot;
    if (plot->kind == REPORT_LINE && !along) {
        plot->along = choose_free_axis(plot);
    }

    bool is_time = plot->kind == REPORT_TIME;
    const char *x_unit = is_time && !figure->x_unit ? "s" : figure->x_unit;
    plot->x = report_axis_new('x', is_time ? "time" : figure->x, figure->x_label, x_unit, figure->is_log_x);
    plot->x.list = plot->kind == REPORT_CDF ? NULL : along;
    plot->x.has_categories = plot->kind == REPORT_MARKS || plot->kind == REPORT_BARS;
    plot->x.range = figure->x_range[0] < figure->x_range[1] ? figure->x_range : NULL;
    plot->x.starts_at_zero = is_time && !figure->is_log_x;
    if (plot->x.has_categories && (plot->x.is_log || plot->x.range)) {
        plot->omitted[REPORT_OMITS_X_SCALE]++;
        plot->x.is_log = false;
        plot->x.range = NULL;
    }

    plot->y = report_axis_new('y', plot->kind == REPORT_CDF ? "share" : figure->y, figure->y_label,
                              figure->y_unit, figure->is_log_y);
    plot->y.range = figure->y_range[0] < figure->y_range[1] ? figure->y_range : NULL;
    plot->y.starts_at_zero = (is_time && !figure->is_log_y) || plot->kind == REPORT_BARS;
    plot->omitted[REPORT_OMITS_CDF_Y] += plot->kind == REPORT_CDF && figure->y;
    bool is_by_x = plot->x.list && is_by(plot, plot->x.list);
    bool is_by_panels = plot->panels < whole->axis_count && is_by(plot, &whole->axes[plot->panels]);
    plot->omitted[REPORT_OMITS_BY] += is_by_x || is_by_panels;
    report_plot_set_units(plot);
}

static void put_measured(struct report_drawing *plot)
{
    bool is_time = plot->kind == REPORT_TIME;
    uint64_t step_ns = is_time && has_any_sample(plot) ? choose_step_ns(plot) : 0;
    for (size_t i = 0; i < plot->experiment->count; i++) {
        const struct campaign_tally *tally = &plot->experiment->tallies[i];
        if (!is_drawn(plot, tally->scenario)) {
            continue;
        }
        if (plot->kind == REPORT_CDF) {
            put_distribution(plot, tally);
        } else if (!is_time) {
            put_lines(plot, i);
        } else if (step_ns != 0) {
            put_series(plot, tally, step_ns);
        }
    }
}

/* Would a value, before conversion, squeeze what a linear axis has so far into a hundredth of its length? Only an axis
 * that converts can have such a mistake of units. */
static bool dwarfs(const struct report_axis *axis, double value)
{
    bool converts = axis->unit_size < 1 && !axis->is_log && !axis->has_categories;
    return converts && axis->high > 0 && value / axis->unit_size > 99 * axis->high;
}

static void count_mistakes_of_scale(struct report_drawing *plot)
{
    bool is_wide = (plot->x.range && dwarfs(&plot->x, plot->x.range[1])) ||
                   (plot->y.range && dwarfs(&plot->y, plot->y.range[1]));
    plot->omitted[REPORT_OMITS_WIDE_RANGE] += is_wide;

    for (uint32_t i = 0; i < plot->figure->curve_count; i++) {
        const struct script_curve *curve = &plot->figure->curves[i];
        bool is_distant = false;
        for (uint32_t row = 0; row < curve->count; row++) {
            is_distant |= dwarfs(&plot->x, curve->x[row]) || dwarfs(&plot->y, curve->y[row]);
        }
        plot->omitted[REPORT_OMITS_DISTANT_CURVE] += is_distant;
    }
}

bool report_plot_counting(const struct report_experiment *experiment, const struct script_figure *figure,
                          const char *name, FILE *out, struct report_omissions *omissions,
                          struct report_readings *readings, char why[REPORT_WHY_MAX])
{
    const struct script_scenario *whole = experiment->whole;
    struct report_drawing plot = {.experiment = experiment,
                                  .figure = figure,
                                  .out = out,
                                  .panel_count = 1,
                                  .omitted = omissions->counts,
                                  .readings = readings};
    plot.panels = figure->panels ? campaign_grid_axis(whole, figure->panels) : whole->axis_count;
    if (plot.panels < whole->axis_count) {
        plot.panel_count = whole->axes[plot.panels].value_count;
    }
    set_axes(&plot);

    fputs("set encoding utf8\n", out);
    put_measured(&plot);
    count_mistakes_of_scale(&plot);
    bool has_ours = plot.numbers[REPORT_OURS] > 0;
    for (uint32_t i = 0; i < figure->curve_count; i++) {
        put_curve(&plot, &figure->curves[i]);
    }
    if (readings) {
        report_readings_describe(&plot);
    }
    if (has_ours) {
        report_page_put(&plot, name);
    } else {
        explain(&plot, why);
    }

    for (size_t i = 0; i < plot.label_count; i++) {
        free(plot.labels[i]);
    }
    free(plot.labels);
    free(plot.blocks);
    return has_ours;
}
