/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/statistics/series.h"

#include "sim/campaign/memory.h"

#include <assert.h>
#include <jansson.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

enum { DEFAULT_STEPS_MAX = 100 };

/* --- runs --- */

/* Returns 0 for a time before the run's origin. */
static uint64_t time_in(const struct campaign_timed_run *run, const json_t *object, const char *key)
{
    json_int_t time_ns = json_integer_value(json_object_get(object, key));
    return time_ns > 0 && (uint64_t)time_ns > run->origin_ns ? (uint64_t)time_ns - run->origin_ns : 0;
}

static void read_faults(struct campaign_timed_run *run, const json_t *faults)
{
    for (size_t i = 0; i < json_array_size(faults); i++) {
        const json_t *fault = json_array_get(faults, i);
        bool is_over_before =
            json_integer_value(json_object_get(fault, "to_ns")) < (json_int_t)run->origin_ns;
        struct campaign_period period = {time_in(run, fault, "from_ns"), time_in(run, fault, "to_ns")};
        if (!json_object_get(fault, "is_reaction") && !is_over_before && period.from_ns < run->length_ns) {
            period.to_ns = period.to_ns < run->length_ns ? period.to_ns : run->length_ns;
            run->faults = campaign_grow(run->faults, run->fault_count, sizeof period);
            run->faults[run->fault_count++] = period;
        }
    }
}

void campaign_series_add_run(struct campaign_tally *tally, uint64_t seed,
                             const struct script_outcome *outcome)
{
    if (!tally->scenario->has_time_figure) {
        return;
    }

    /* A run whose load had no success has no sample, and its rate is 0. */
    json_t *activity = outcome->activity ? json_loads(outcome->activity, 0, NULL) : NULL;
    const json_t *recording = json_object_get(activity, "recording_ns");
    uint32_t timed_count = outcome->metric_count;
    while (timed_count > 0 && outcome->metrics[timed_count - 1].time_ns == SCRIPT_NO_TIME) {
        timed_count--;
    }
    bool has_samples = timed_count > 0;
    if (!has_samples && !recording) {
        json_decref(activity);
        return;
    }

    struct campaign_timed_run run = {.seed = seed};
    run.origin_ns = has_samples ? outcome->metrics[0].time_ns : UINT64_MAX;
    if (recording && (uint64_t)json_integer_value(recording) < run.origin_ns) {
        run.origin_ns = (uint64_t)json_integer_value(recording);
    }

    run.length_ns = has_samples ? outcome->metrics[timed_count - 1].time_ns - run.origin_ns : 0;
    uint64_t end_ns =
        time_in(&run, activity, json_object_get(activity, "healed_ns") ? "healed_ns" : "end_ns");
    run.length_ns = end_ns > run.length_ns ? end_ns : run.length_ns;
    read_faults(&run, json_object_get(activity, "faults"));
    json_decref(activity);

    tally->timed_runs = campaign_grow(tally->timed_runs, tally->timed_run_count, sizeof run);
    tally->timed_runs[tally->timed_run_count++] = run;
}

void campaign_series_release_runs(struct campaign_tally *tally)
{
    for (size_t i = 0; i < tally->timed_run_count; i++) {
        free(tally->timed_runs[i].faults);
    }
    free(tally->timed_runs);
}

uint64_t campaign_series_length_ns(const struct campaign_tally *tally)
{
    uint64_t longest_ns = 0;
    for (size_t i = 0; i < tally->timed_run_count; i++) {
        longest_ns =
            tally->timed_runs[i].length_ns > longest_ns ? tally->timed_runs[i].length_ns : longest_ns;
    }
    return longest_ns;
}

uint64_t campaign_series_default_step_ns(const struct campaign_tally *tally, const char *metric)
{
    const struct campaign_metric *samples = campaign_tally_metric(tally, metric);
    double most = 1;
    for (size_t i = 0; samples && i < samples->sum_count; i++) {
        most = fmax(most, fmin(samples->sums[i].count, DEFAULT_STEPS_MAX));
    }

    static const double factors[] = {2, 2.5, 2}; /* 1, 2, 5, 10 … */
    double step_ns = 1;
    for (size_t i = 0; step_ns * most < (double)campaign_series_length_ns(tally); i++) {
        step_ns *= factors[i % 3];
    }
    return (uint64_t)step_ns;
}

/* --- statistics --- */

/* The samples of one run that no interval has taken yet. */
struct cursor {
    size_t next;
    size_t end;
};

static struct cursor *new_cursors(const struct campaign_tally *tally, const struct campaign_metric *metric)
{
    struct cursor *cursors = sim_allocate((tally->timed_run_count + 1) * sizeof *cursors);
    size_t first = 0;
    size_t sum = 0;
    for (size_t run = 0; run < tally->timed_run_count && sum < metric->sum_count; run++) {
        if (metric->sums[sum].seed == tally->timed_runs[run].seed) {
            cursors[run] = (struct cursor){first, first + (size_t)metric->sums[sum++].count};
            first = cursors[run].end;
        }
    }
    assert(first == metric->count);
    return cursors;
}

/* Sorts the samples. */
static double statistic_of(struct campaign_metric *samples, const char *stat)
{
    struct campaign_quantiles all;
    campaign_metric_sort(samples);
    campaign_metric_quantiles(samples, &all);
    if (strcmp(stat, "mean") == 0) {
        return all.mean;
    }
    if (strcmp(stat, "min") == 0) {
        return all.min;
    }
    return strcmp(stat, "max") == 0 ? all.max
                                    : campaign_metric_quantile(samples, script_quantile_share(stat));
}

/* `runs` has one value for each run. Sorts them. */
static struct campaign_series_step summarise(struct campaign_metric *runs, double time_s)
{
    if (runs->count == 0) {
        return (struct campaign_series_step){time_s, (double)NAN, (double)NAN, (double)NAN};
    }
    campaign_metric_sort(runs);
    size_t outside = runs->count / 10;
    return (struct campaign_series_step){
        .time_s = time_s,
        .median = (runs->values[(runs->count - 1) / 2] + runs->values[runs->count / 2]) / 2,
        .low = runs->values[outside],
        .high = runs->values[runs->count - 1 - outside]};
}

struct series {
    const struct campaign_tally *tally;
    const struct campaign_metric *metric;
    const char *stat;
    struct cursor *cursors;
    double *samples; /* Room for those of one run, */
    double *values;  /* and for one value of each run. */
};

/* Intervals must be taken in order. */
static struct campaign_series_step take_step(struct series *series, struct campaign_period interval)
{
    bool is_rate = strcmp(series->stat, "rate") == 0;
    bool is_counted = is_rate || strcmp(series->stat, "count") == 0;
    double width_s = (double)(interval.to_ns - interval.from_ns) / 1e9;
    struct campaign_metric runs = {.values = series->values};
    double time_sum_s = 0;
    double longest_s = 0; /* Of the parts of the interval that gave a rate. */
    size_t sample_count = 0;

    for (size_t i = 0; i < series->tally->timed_run_count; i++) {
        const struct campaign_timed_run *run = &series->tally->timed_runs[i];
        const uint64_t *times_ns = series->metric->times_ns;
        struct cursor *at = &series->cursors[i];
        struct campaign_metric samples = {.values = series->samples};
        assert(times_ns || at->next >= at->end);
        for (; at->next < at->end && times_ns[at->next] - run->origin_ns < interval.to_ns; at->next++) {
            double value = series->metric->unsorted[at->next];
            bool has_failed = series->metric->unserved_count > 0 && value >= series->metric->timeout;
            if (is_counted && has_failed) {
                continue;
            }
            samples.values[samples.count++] = value;
            time_sum_s += (double)(times_ns[at->next] - run->origin_ns) / 1e9;
        }
        sample_count += samples.count;

        /* A count of an interval that the run has not completed would look like a drop. A rate allows for that, unless
         * the rest is too short to give one. */
        double covered_s = fmin(width_s, ((double)run->length_ns - (double)interval.from_ns) / 1e9);
        if (is_rate && covered_s >= width_s / 4) {
            runs.values[runs.count++] = (double)samples.count / covered_s;
            longest_s = fmax(longest_s, covered_s);
        } else if (is_counted && interval.to_ns <= run->length_ns) {
            runs.values[runs.count++] = (double)samples.count;
        } else if (!is_counted && samples.count > 0) {
            runs.values[runs.count++] = statistic_of(&samples, series->stat);
        }
    }

    double middle_s = (double)interval.from_ns / 1e9 + (longest_s > 0 ? longest_s : width_s) / 2;
    return summarise(&runs, is_counted || sample_count == 0 ? middle_s : time_sum_s / (double)sample_count);
}

struct campaign_series_step *campaign_series(const struct campaign_tally *tally, const char *metric,
                                             const char *stat, uint64_t step_ns, size_t *count)
{
    /* A point at which no request succeeded has no sample, and its rate is 0. */
    static const struct campaign_metric none = {0};
    const struct campaign_metric *found = campaign_tally_metric(tally, metric);
    struct series series = {.tally = tally, .metric = found ? found : &none, .stat = stat};
    series.cursors = new_cursors(tally, series.metric);
    series.samples = sim_allocate((series.metric->count + 1) * sizeof *series.samples);
    series.values = sim_allocate((tally->timed_run_count + 1) * sizeof *series.values);

    assert(campaign_series_length_ns(tally) / step_ns < CAMPAIGN_SERIES_STEPS_MAX);
    *count = (size_t)(campaign_series_length_ns(tally) / step_ns) + 1;
    struct campaign_series_step *steps = sim_allocate(*count * sizeof *steps);
    for (size_t i = 0; i < *count; i++) {
        steps[i] = take_step(&series, (struct campaign_period){i * step_ns, (i + 1) * step_ns});
    }

    free(series.cursors);
    free(series.samples);
    free(series.values);
    return steps;
}

/* --- faults --- */

struct edge {
    uint64_t time_ns;
    int change; /* 1 where a run enters a fault, and -1 where it leaves the last. */
};

struct edges {
    struct edge *items;
    size_t count;
};

static int compare_edges(const void *a, const void *b)
{
    const struct edge *left = a;
    const struct edge *right = b;
    if (left->time_ns != right->time_ns) {
        return left->time_ns < right->time_ns ? -1 : 1;
    }
    return right->change - left->change;
}

static void add_edge(struct edges *edges, uint64_t time_ns, int change)
{
    edges->items = campaign_grow(edges->items, edges->count, sizeof edges->items[0]);
    edges->items[edges->count++] = (struct edge){time_ns, change};
}

/* Merges the faults that overlap, so that the run counts once. */
static void add_edges_of_run(struct edges *edges, const struct campaign_timed_run *run, uint64_t least_ns)
{
    for (size_t i = 0; i < run->fault_count;) {
        uint64_t to_ns = run->faults[i].from_ns;
        add_edge(edges, to_ns, 1);
        for (; i < run->fault_count && run->faults[i].from_ns <= to_ns; i++) {
            const struct campaign_period *fault = &run->faults[i];
            uint64_t end_ns =
                fault->to_ns > fault->from_ns + least_ns ? fault->to_ns : fault->from_ns + least_ns;
            to_ns = end_ns > to_ns ? end_ns : to_ns;
        }
        add_edge(edges, to_ns, -1);
    }
}

struct campaign_period *campaign_series_faults(const struct campaign_tally *tally, uint64_t least_ns,
                                               size_t *count)
{
    struct edges edges = {0};
    for (size_t i = 0; i < tally->timed_run_count; i++) {
        add_edges_of_run(&edges, &tally->timed_runs[i], least_ns);
    }
    if (edges.count > 0) {
        qsort(edges.items, edges.count, sizeof edges.items[0], compare_edges);
    }

    struct campaign_period *periods = sim_allocate((edges.count + 1) * sizeof *periods);
    size_t half = (tally->timed_run_count + 1) / 2;
    size_t faulty = 0;
    *count = 0;
    for (size_t i = 0; i < edges.count; i++) {
        if (edges.items[i].change > 0 && ++faulty == half) {
            periods[*count].from_ns = edges.items[i].time_ns;
        } else if (edges.items[i].change < 0 && faulty-- == half) {
            periods[(*count)++].to_ns = edges.items[i].time_ns;
        }
    }
    assert(faulty == 0);
    free(edges.items);
    return periods;
}
