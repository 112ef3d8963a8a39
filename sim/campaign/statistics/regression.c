/* A metric has regressed if its median or mean is worse by more than the limit, and a rank test finds the change
 * significant. A run counts once, with the mean of its values, because those are not independent.
 *
 * Each test gets an equal share of the rate of false alarms (Bonferroni). Metrics that could never reach their
 * share, such as constants, take none (Tarone, 1990). That depends only on the pooled values, so it keeps the rate. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/statistics/regression.h"

#include "sim/campaign/evidence.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/modes/measured.h"
#include "sim/campaign/night/samples.h"
#include "sim/campaign/statistics/rank_test.h"
#include "sim/campaign/units.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

/* For the whole comparison: one side of the 95 % that all other intervals have. */
static const double false_alarm_rate = 0.025;

/* --- pairing --- */

/* A name alone matches if it is unique, since the two campaigns may come from different folders. */
static const struct campaign_tally *find_tally(const struct campaign *campaign,
                                               const struct script_scenario *scenario)
{
    const struct campaign_tally *found = NULL;
    size_t count = 0;
    for (size_t i = 0; i < campaign->tally_count; i++) {
        if (strcmp(campaign->tallies[i].scenario->name, scenario->name) == 0) {
            found = &campaign->tallies[i];
            count++;
            if (strcmp(found->scenario->file, scenario->file) == 0) {
                return found;
            }
        }
    }
    return count == 1 ? found : NULL;
}

/* A baseline that has repeated a remembered sample accepts that sample's values, and only on its seeds. All other
 * samples are compared with the baseline's fresh seeds. */
static const struct campaign_tally *find_baseline_sample(const struct campaign_tally *baseline,
                                                         const struct campaign_tally *sample)
{
    const struct campaign_tally *found = baseline;
    size_t slot = 0;
    for (const struct campaign_tally *next; (next = campaign_next_sample(baseline, &slot));) {
        found = next;
        if (next->lowest_seed == sample->lowest_seed && next->highest_seed == sample->highest_seed) {
            break;
        }
    }
    return found;
}

/* Less is better in all that Faultline measures itself. For a user's metric, only a duration implies that. */
static enum campaign_direction direction_of(const struct campaign_tally *tally, const char *metric,
                                            const struct campaign_declaration *declared)
{
    if (declared->direction != CAMPAIGN_NO_DIRECTION) {
        return declared->direction;
    }

    bool is_measured = campaign_has_measurement(tally) && campaign_is_measured_metric(metric);
    bool is_of_load = campaign_count_of(tally, 1, CHECK_EVIDENCE_LOAD_METRIC, metric, NULL) > 0;
    if (is_measured || is_of_load || campaign_metric_is_duration(metric, declared)) {
        return CAMPAIGN_LOWER_IS_BETTER;
    }
    return CAMPAIGN_NO_DIRECTION;
}

static void add_change(struct campaign_changes *changes, const struct campaign_tally *tally,
                       const char *metric, struct campaign_run_means before, struct campaign_run_means now)
{
    if (before.count + now.count == 0) {
        return;
    }
    struct campaign_change change = {
        .scenario = tally->scenario, .metric = metric, .runs_before = before, .runs_now = now, .p_value = 1};
    change.seed_first = tally->lowest_seed;
    change.seed_last = tally->highest_seed;
    change.declared = campaign_declaration_of(tally, metric);
    change.direction = direction_of(tally, metric, &change.declared);
    if (before.count == 0 || now.count == 0) {
        change.result = CAMPAIGN_CHANGE_ONE_SIDED;
    }
    changes->items = campaign_grow(changes->items, changes->count, sizeof change);
    changes->items[changes->count++] = change;
}

/* A metric that only some runs have may be absent by chance. So the baseline must have had it in every run, unless the
 * campaign has it in none although chance would have given it several. */
static void mark_if_vanished(struct campaign_change *change, const struct campaign_tally *before,
                             const struct campaign_tally *now, double limit_percent)
{
    enum { EXPECTED_RUNS_MIN = 5 };
    double share_before = (double)change->runs_before.count / fmax((double)before->held_times.count, 1);
    double expected_runs = fmin(share_before, 1) * (double)now->held_times.count;
    double run_count = (double)change->runs_now.count;

    bool has_thinned = share_before >= 1 && run_count < expected_runs * (1 - fmin(limit_percent, 25) / 100);
    if (has_thinned || (run_count == 0 && expected_runs >= EXPECTED_RUNS_MIN)) {
        change->expected_runs = now->held_times.count;
    }
}

static void add_scenario(struct campaign_changes *changes, const struct campaign_tally *before,
                         const struct campaign_tally *now)
{
    const struct campaign_run_means none = {0};
    size_t first = changes->count;
    for (size_t i = 0; i < now->metric_count; i++) {
        const struct campaign_metric *metric = &now->metrics[i];
        const struct campaign_metric *earlier = campaign_tally_metric(before, metric->name);
        add_change(changes, now, metric->name, earlier ? earlier->runs : none, metric->runs);
    }
    for (size_t i = 0; i < before->metric_count; i++) {
        if (!campaign_tally_metric(now, before->metrics[i].name)) {
            add_change(changes, now, before->metrics[i].name, before->metrics[i].runs, none);
        }
    }
    for (size_t i = first; i < changes->count; i++) {
        mark_if_vanished(&changes->items[i], before, now, changes->limit_percent);
    }
    add_change(changes, now, "simulated_time", before->held_times, now->held_times);

    bool has_other_seeds =
        before->lowest_seed != now->lowest_seed || before->highest_seed != now->highest_seed;
    for (size_t i = first; i < changes->count; i++) {
        changes->items[i].has_other_seeds = has_other_seeds;
    }
}

static bool has_new_scenario(const struct campaign *before, const struct campaign *now, const char *file)
{
    for (const struct campaign_tally *tally = now->tallies; tally < now->tallies + now->tally_count;
         tally++) {
        if (strcmp(tally->scenario->file, file) == 0 && !find_tally(before, tally->scenario)) {
            return true;
        }
    }
    return false;
}

/* A filter may omit a scenario. But if its file has a new one instead, a new name has taken its metrics from the gate. */
static void add_renamed(struct campaign_changes *changes, const struct campaign *before,
                        const struct campaign *now)
{
    for (const struct campaign_tally *old = before->tallies; old < before->tallies + before->tally_count;
         old++) {
        if (old->metric_count == 0 || find_tally(now, old->scenario) ||
            !has_new_scenario(before, now, old->scenario->file)) {
            continue;
        }

        add_change(changes, old, old->metrics[0].name, old->metrics[0].runs, (struct campaign_run_means){0});
        changes->items[changes->count - 1].expected_runs = old->held_times.count;
    }
}

/* --- testing --- */

/* Calls a function of rank_test.h, for the hypothesis that the metric has become worse. */
static double for_worse(double (*test)(struct campaign_sample low, struct campaign_sample high),
                        const struct campaign_change *change)
{
    struct campaign_sample before = {change->runs_before.values, change->runs_before.count};
    struct campaign_sample now = {change->runs_now.values, change->runs_now.count};
    if (change->direction == CAMPAIGN_NO_DIRECTION) {
        return fmin(test(now, before), test(before, now));
    }
    return change->direction == CAMPAIGN_HIGHER_IS_BETTER ? test(now, before) : test(before, now);
}

/* The smallest k for which at most k metrics could reach a k-th of the rate. */
static size_t count_shares(const struct campaign_changes *changes)
{
    struct campaign_metric floors = {.values = sim_allocate((changes->count + 1) * sizeof(double))};
    for (size_t i = 0; i < changes->count; i++) {
        if (changes->items[i].result != CAMPAIGN_CHANGE_ONE_SIDED) {
            floors.values[floors.count++] = for_worse(campaign_rank_test_floor, &changes->items[i]);
        }
    }
    campaign_metric_sort(&floors);
    size_t shares = 1;
    while (shares < floors.count && floors.values[shares] * (double)shares <= false_alarm_rate) {
        shares++;
    }
    free(floors.values);
    return shares;
}

static struct campaign_quantiles summary_of(const struct campaign_run_means *runs)
{
    size_t size = runs->count * sizeof *runs->values;
    struct campaign_metric sorted = {.values = memcpy(sim_allocate(size), runs->values, size),
                                     .count = runs->count};
    struct campaign_quantiles summary;
    campaign_metric_sort(&sorted);
    campaign_metric_quantiles(&sorted, &summary);
    free(sorted.values);
    return summary;
}

static bool has_moved(bool is_upwards, double before, double now, double limit_percent)
{
    const double rounding = 1e-9; /* 1.1 exceeds 1 by a little more than 10 % in floating point. */
    return (is_upwards ? now - before : before - now) > (limit_percent / 100 + rounding) * fabs(before);
}

static bool is_beyond(const struct campaign_change *change, double before, double now, double limit_percent)
{
    bool has_risen =
        change->direction != CAMPAIGN_HIGHER_IS_BETTER && has_moved(true, before, now, limit_percent);
    bool has_fallen =
        change->direction != CAMPAIGN_LOWER_IS_BETTER && has_moved(false, before, now, limit_percent);
    return has_risen || has_fallen;
}

static enum campaign_change_result decide(struct campaign_change *change, double limit_percent, double shares)
{
    struct campaign_quantiles before = summary_of(&change->runs_before);
    struct campaign_quantiles now = summary_of(&change->runs_now);
    change->is_mean = !is_beyond(change, before.median, now.median, limit_percent);
    change->before = change->is_mean ? before.mean : before.median;
    change->now = change->is_mean ? now.mean : now.median;
    bool is_worse = is_beyond(change, change->before, change->now, limit_percent);
    if (campaign_rank_test_size_floor(change->runs_before.count, change->runs_now.count) * shares >
        false_alarm_rate) {
        return is_worse ? CAMPAIGN_CHANGE_UNDECIDED : CAMPAIGN_CHANGE_FEW_RUNS;
    }
    if (!is_worse) {
        return CAMPAIGN_CHANGE_WITHIN;
    }
    /* An approximation of the test can fall below what is possible. */
    double p_value = fmax(for_worse(campaign_rank_test, change), for_worse(campaign_rank_test_floor, change));
    change->p_value = fmin(1, p_value * shares);
    if (change->p_value > false_alarm_rate) {
        return CAMPAIGN_CHANGE_INSIGNIFICANT;
    }
    return change->direction == CAMPAIGN_NO_DIRECTION ? CAMPAIGN_CHANGE_MOVED : CAMPAIGN_CHANGE_REGRESSED;
}

struct campaign_changes *campaign_changes_new(const struct campaign *before, const struct campaign *now,
                                              double limit_percent)
{
    static const struct campaign_tally absent;
    struct campaign_changes *changes = sim_allocate(sizeof *changes);
    changes->limit_percent = limit_percent;
    for (size_t i = 0; i < now->tally_count; i++) {
        const struct campaign_tally *earlier = find_tally(before, now->tallies[i].scenario);
        size_t slot = 0;
        for (const struct campaign_tally *sample; (sample = campaign_next_sample(&now->tallies[i], &slot));) {
            add_scenario(changes, earlier ? find_baseline_sample(earlier, sample) : &absent, sample);
        }
    }
    add_renamed(changes, before, now);

    double shares = (double)count_shares(changes);
    for (size_t i = 0; i < changes->count; i++) {
        struct campaign_change *change = &changes->items[i];
        if (change->result != CAMPAIGN_CHANGE_ONE_SIDED) {
            change->result = decide(change, limit_percent, shares);
            changes->compared_count += change->result < CAMPAIGN_CHANGE_FEW_RUNS;
            changes->undecided_count += change->result == CAMPAIGN_CHANGE_UNDECIDED;
            changes->regressed_count += change->result == CAMPAIGN_CHANGE_REGRESSED;
        }
    }
    size_t runs = 1;
    while (campaign_rank_test_size_floor(runs, runs) * fmax(1, (double)changes->count) > false_alarm_rate) {
        runs++;
    }
    changes->runs_needed = runs;
    return changes;
}

void campaign_changes_free(struct campaign_changes *changes)
{
    if (changes) {
        free(changes->items);
        free(changes);
    }
}

const struct campaign_change *campaign_first_vanished(const struct campaign_changes *changes)
{
    for (size_t i = 0; i < changes->count; i++) {
        if (changes->items[i].expected_runs > 0) {
            return &changes->items[i];
        }
    }
    return NULL;
}
