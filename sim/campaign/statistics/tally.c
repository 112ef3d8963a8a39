/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/statistics/tally.h"

#include "core/base/hash.h"
#include "sim/base/compare.h"
#include "sim/campaign/checkers.h"
#include "sim/campaign/evidence.h"
#include "sim/campaign/exhaust/map.h"
#include "sim/campaign/findings.h"
#include "sim/campaign/limits.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/modes/pictures.h"
#include "sim/campaign/night/samples.h"
#include "sim/campaign/statistics/series.h"
#include "sim/campaign/statistics/worst.h"
#include "sim/campaign/units.h"
#include "sim/campaign/verdicts/scenario_reasons.h"
#include "sim/check/evidence.h"
#include "sim/script/unconfirmed.h"
#include "sim/world/target/target.h"
#include "sim/world/native.h"

#include <assert.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>

void campaign_tally_init(struct campaign_tally *tally, const struct campaign_unit *unit)
{
    *tally =
        (struct campaign_tally){.scenario = unit->scenario, .file = unit->file, .lease_margin_ns = INT64_MAX};
    tally->is_first_boot = unit->is_first_boot;
    tally->system = unit->file ? script_file_target(unit->file)->name : NULL;
    tally->is_server = unit->file && sim_target_can(script_file_target(unit->file), SIM_CAN_PROCESSES);
}

static void release_failure(struct campaign_failure *failure)
{
    for (size_t i = 0; i < failure->event_count; i++) {
        free(failure->events[i].text);
    }
    free(failure->events);
    free(failure->sentence);
    free(failure->drawn);
    free(failure->inputs);
    free(failure->marks);
    free(failure->log);
    free(failure->stacks);
    free(failure->diagram);
    free(failure->activity);
    check_finding_free(failure->finding);
}

void campaign_tally_release(struct campaign_tally *tally)
{
    for (size_t i = 0; i < tally->metric_count; i++) {
        free(tally->metrics[i].name);
        free(tally->metrics[i].values);
        free(tally->metrics[i].points);
        free(tally->metrics[i].sums);
        free(tally->metrics[i].unsorted);
        free(tally->metrics[i].times_ns);
        free(tally->metrics[i].runs.values);
    }
    for (size_t i = 0; i < tally->sometimes_count; i++) {
        free(tally->sometimes[i].name);
        if (tally->sometimes[i].instead) {
            release_failure(tally->sometimes[i].instead);
            free(tally->sometimes[i].instead);
        }
    }
    for (size_t i = 0; i < tally->failure_count; i++) {
        release_failure(&tally->failures[i]);
    }
    for (size_t i = 0; i < tally->finding_count; i++) {
        check_finding_free(tally->findings[i].record);
    }
    campaign_reasons_free(tally->reasons);
    campaign_samples_release(tally);
    free(tally->unsettled_runs);
    free(tally->findings);
    free(tally->limits);
    campaign_evidence_release(tally);
    free(tally->needs);
    free(tally->trials);
    free(tally->worst);
    campaign_series_release_runs(tally);
    campaign_pictures_free(tally->pictures);
    free(tally->held_times.values);
    base_map_release(&tally->metric_slots);
    base_map_release(&tally->sometimes_slots);
    free(tally->metrics);
    free(tally->sometimes);
    free(tally->failures);
    free(tally->failed_seeds);
    *tally = (struct campaign_tally){0};
}

/* Returns SIZE_MAX for a name that is not there. */
static size_t slot_of(const struct base_map *slots, const char *name)
{
    return (size_t)(uintptr_t)base_map_get(slots, base_bytes_of(name)) - 1;
}

/* Gives a name the next slot. Returns a copy of it, which must outlive `slots`. */
static char *add_name(struct base_map *slots, const char *name)
{
    if (slots->count == 0) {
        base_map_init(slots, &sim_memory);
    }
    char *copy = sim_copy_text(name);
    base_map_insert(slots, base_bytes_of(copy), (void *)(uintptr_t)(slots->count + 1));
    return copy;
}

const struct campaign_metric *campaign_tally_metric(const struct campaign_tally *tally, const char *name)
{
    size_t slot = slot_of(&tally->metric_slots, name);
    return slot < tally->metric_count ? &tally->metrics[slot] : NULL;
}

static struct campaign_metric *metric_named(struct campaign_tally *tally, const char *name)
{
    size_t slot = slot_of(&tally->metric_slots, name);
    if (slot < tally->metric_count) {
        return &tally->metrics[slot];
    }
    tally->metrics = campaign_grow(tally->metrics, tally->metric_count, sizeof tally->metrics[0]);
    struct campaign_metric *metric = &tally->metrics[tally->metric_count++];
    *metric = (struct campaign_metric){.name = add_name(&tally->metric_slots, name)};
    return metric;
}

static struct campaign_sometimes *sometimes_named(struct campaign_tally *tally, const char *name)
{
    size_t slot = slot_of(&tally->sometimes_slots, name);
    if (slot < tally->sometimes_count) {
        return &tally->sometimes[slot];
    }
    tally->sometimes = campaign_grow(tally->sometimes, tally->sometimes_count, sizeof tally->sometimes[0]);
    struct campaign_sometimes *sometimes = &tally->sometimes[tally->sometimes_count++];
    *sometimes = (struct campaign_sometimes){.name = add_name(&tally->sometimes_slots, name)};
    return sometimes;
}

static void add_to_run(struct campaign_metric *metric, uint64_t seed, double value)
{
    if (metric->sum_count == 0 || metric->sums[metric->sum_count - 1].seed != seed) {
        metric->sums = campaign_grow(metric->sums, metric->sum_count, sizeof metric->sums[0]);
        metric->sums[metric->sum_count++] = (struct campaign_run_sum){.seed = seed};
    }
    metric->sums[metric->sum_count - 1].sum += value;
    metric->sums[metric->sum_count - 1].count++;
    metric->unsorted = campaign_grow(metric->unsorted, metric->count - 1, sizeof value);
    metric->unsorted[metric->count - 1] = value;
}

static void add_to_mean(struct campaign_run_means *means, uint64_t seed, double value)
{
    if (means->count > 0 && means->last_seed == seed) {
        double *mean = &means->values[means->count - 1];
        *mean += (value - *mean) / (double)++means->last_count;
    } else if (means->count < CAMPAIGN_RUN_MEANS_MAX) {
        means->values = campaign_grow(means->values, means->count, sizeof value);
        means->values[means->count++] = value;
        means->last_seed = seed;
        means->last_count = 1;
    }
}

/* Seeds that share a boot are not independent, so they count as one. */
static uint64_t sample_of(const struct campaign_tally *tally, uint64_t seed)
{
    uint64_t size = tally->scenario->seeds_per_boot;
    return size > 1 ? (seed - 1) / size : seed;
}

static void add_unserved(struct campaign_tally *tally, const struct script_outcome *outcome)
{
    struct check_evidence_reader reader = {.limits = outcome->limits, .limit_count = outcome->limit_count};
    while (outcome->metric_count > 0 && check_evidence_next(&reader, CHECK_EVIDENCE_UNSERVED_REQUESTS)) {
        struct campaign_metric *metric = metric_named(tally, reader.evidence.subject);
        double timeout = strtod(reader.evidence.detail, NULL) / 1e9;
        if (metric->unserved_count == 0 || timeout < metric->timeout) {
            metric->timeout = timeout;
        }
        metric->unserved_count += reader.evidence.count;
    }
}

static void add_lists(struct campaign_tally *tally, uint64_t seed, const struct script_outcome *outcome, bool has_held)
{
    for (uint32_t i = 0; i < outcome->metric_count; i++) {
        struct campaign_metric *metric = metric_named(tally, outcome->metrics[i].name);
        metric->values = campaign_grow(metric->values, metric->count, sizeof metric->values[0]);
        metric->values[metric->count++] = outcome->metrics[i].value;
        add_to_mean(&metric->runs, sample_of(tally, seed), outcome->metrics[i].value);
        if (has_held && metric->last_run != tally->runs) {
            metric->held_run_count++;
            metric->last_run = tally->runs;
        }
        if (tally->scenario->is_experiment) {
            add_to_run(metric, seed, outcome->metrics[i].value);
        }
        if (tally->scenario->has_time_figure) {
            metric->times_ns = campaign_grow(metric->times_ns, metric->count - 1, sizeof metric->times_ns[0]);
            metric->times_ns[metric->count - 1] = outcome->metrics[i].time_ns;
        }
        if (metric->point_count < CAMPAIGN_POINTS_MAX) {
            metric->points = campaign_grow(metric->points, metric->point_count, sizeof metric->points[0]);
            metric->points[metric->point_count++] =
                (struct campaign_point){.seed = seed, .value = outcome->metrics[i].value};
        }
    }
    add_unserved(tally, outcome);
    for (uint32_t i = 0; i < outcome->sometimes_count; i++) {
        sometimes_named(tally, outcome->sometimes[i].name)->runs_true += outcome->sometimes[i].was_true;
    }
}

static void add_coverage(struct campaign_tally *tally, const struct sim_coverage *coverage)
{
    for (uint32_t i = 0; i < SIM_FAULT_COUNT * SIM_STATION_COUNT; i++) {
        (&tally->faults[0][0])[i] += (&coverage->faults[0][0])[i];
    }
    for (uint32_t i = 0; i < SIM_FRAME_COUNT * SIM_MESSAGE_COUNT; i++) {
        (&tally->frames[0][0])[i] += (&coverage->frames[0][0])[i];
    }
    for (uint32_t i = 0; i < SIM_MESSAGE_COUNT * SIM_STATION_COUNT * SIM_STATION_COUNT; i++) {
        (&tally->passed[0][0][0])[i] += (&coverage->passed[0][0][0])[i];
    }
    for (uint32_t i = 0; i < SIM_ASK_COUNT * SIM_STATION_COUNT; i++) {
        (&tally->asked[0][0])[i] |= (&coverage->asked[0][0])[i];
    }
}

/* What the run's world was drawn to be, as the command line would say it. */
static char *drawn_text(const struct script_outcome *outcome)
{
    struct base_buffer text = {0};
    base_buffer_init(&text, &sim_memory);
    for (uint32_t i = 0; i < outcome->drawn_count; i++) {
        const struct script_param *drawn = &outcome->drawn[i];
        size_t size = strlen(drawn->name) + strlen(drawn->value) + 3;
        char *at = (char *)base_buffer_extend(&text, size);
        (void)snprintf(at, size, "%s%s=%s", i > 0 ? " " : "", drawn->name, drawn->value);
        text.size = (size_t)(at - (char *)text.data) + strlen(at);
    }
    *base_buffer_extend(&text, 1) = '\0';
    char *copy = sim_copy_text((const char *)text.data);
    base_buffer_release(&text);
    return copy;
}

static void add_length(struct campaign_tally *tally, uint64_t seed, const struct script_outcome *outcome)
{
    struct campaign_length own = {.seed = seed, .events = outcome->events, .time_ns = outcome->time_ns};
    for (size_t i = 0; i < CAMPAIGN_LONGEST; i++) {
        if (own.events > tally->longest[i].events) {
            struct campaign_length shorter = tally->longest[i];
            tally->longest[i] = own;
            own = shorter;
        }
    }
}

static void add_to_sum(struct campaign_sum *sum, double value)
{
    sum->sum += value;
    sum->squares += value * value;
}

static void add_figures(struct campaign_tally *tally, uint64_t seed, const struct script_outcome *outcome)
{
    add_length(tally, seed, outcome);
    tally->events += outcome->events;
    tally->time_ns += outcome->time_ns;
    tally->cost.time_ns += outcome->cost.time_ns;
    tally->cost.operator_actions += outcome->cost.operator_actions;
    tally->cost.messages += outcome->cost.messages;
    tally->cost.bytes += outcome->cost.bytes;
    tally->cost.entries += outcome->cost.entries;
    tally->cost.syncs += outcome->cost.syncs;
    for (size_t i = 0; i < CHECK_COUNT; i++) {
        tally->armed[i] += outcome->armed[i];
    }
    campaign_checkers_add(&tally->checkers, outcome->checkers);
    campaign_limits_add(tally, exhaust_seed_of(tally->scenario, seed), outcome);
    if (outcome->lease_margin_ns < tally->lease_margin_ns) {
        tally->lease_margin_ns = outcome->lease_margin_ns;
    }
    if (outcome->coverage) {
        add_coverage(tally, outcome->coverage);
    }
    tally->digest = base_hash_u64(tally->digest, seed);
    tally->digest = base_hash_bytes(tally->digest, base_bytes_of(outcome->digest));
}

/* With --exhaust, a seed has many runs. */
static bool has_failed_before(const struct campaign_tally *tally, uint64_t run)
{
    for (size_t i = 0; tally->scenario->exhaust && i < tally->failed_seed_count; i++) {
        if (tally->failed_seeds[i] == exhaust_seed_of(tally->scenario, run)) {
            return true;
        }
    }
    return false;
}

/* Put a failure on record; only the first ones are kept whole. */
static void add_failure(struct campaign_tally *tally, enum campaign_failure_kind kind, uint64_t seed,
                        const struct check_violation *violation, const char *sentence,
                        const struct script_outcome *outcome, bool is_first)
{
    if (tally->failed_seed_count < CAMPAIGN_SEEDS_MAX && !has_failed_before(tally, seed)) {
        tally->failed_seeds =
            campaign_grow(tally->failed_seeds, tally->failed_seed_count, sizeof tally->failed_seeds[0]);
        tally->failed_seeds[tally->failed_seed_count++] = exhaust_seed_of(tally->scenario, seed);
    }
    if (tally->failure_count >= CAMPAIGN_FAILURES_MAX && !is_first) {
        return;
    }
    tally->failures = campaign_grow(tally->failures, tally->failure_count, sizeof tally->failures[0]);
    struct campaign_failure *failure = &tally->failures[tally->failure_count++];
    *failure = (struct campaign_failure){
        .kind = kind,
        .seed = seed,
        .judge = violation ? violation->judge : CHECK_EXPECT,
        .time_ns = violation ? violation->time_ns : 0,
        .sentence = sim_copy_text(sentence),
        .drawn = drawn_text(outcome),
        .is_first = is_first,
        .inputs = violation && outcome->inputs ? sim_copy_text(outcome->inputs) : NULL,
        .marks = violation && outcome->marks[0] != '\0' ? sim_copy_text(outcome->marks) : NULL,
        .log = outcome->log ? sim_copy_text(outcome->log) : NULL,
        .activity = outcome->activity ? sim_copy_text(outcome->activity) : NULL,
        .finding = kind == CAMPAIGN_PARTED ? NULL : script_outcome_finding(outcome),
    };
    failure->needs_simulation =
        check_evidence_is_in(outcome->limits, outcome->limit_count, CHECK_EVIDENCE_NEEDS_SIMULATION, NULL);
    if (kind == CAMPAIGN_UNJUDGED || kind == CAMPAIGN_PARTED) {
        failure->remedy = campaign_remedy_of_run(kind, outcome);
    }
    if (failure->finding) {
        failure->judge = failure->finding->checker;
        failure->time_ns = failure->finding->time_ns;
    }
    memcpy(failure->digest, outcome->digest, sizeof failure->digest);
}

/* Is what this judge found the hazard that the scenario is there to show? */
static bool is_shown(const struct script_scenario *scenario, enum check_judge judge)
{
    return sim_is_listed(check_info(judge)->name, scenario->shows);
}

static bool add_violation(struct campaign_tally *tally, uint64_t seed, const struct script_outcome *outcome)
{
    const struct check_violation *violation = &outcome->violation;
    if (is_shown(tally->scenario, violation->judge)) {
        tally->shown++;
        exhaust_note_result(tally, seed, (struct exhaust_result){.status = EXHAUST_KNOWN});
        add_failure(tally, CAMPAIGN_SHOWN, seed, violation, violation->sentence, outcome, tally->shown == 1);
        return true;
    }
    const struct campaign_finding *finding = campaign_finding_add(tally, seed, outcome);
    exhaust_note_result(tally, seed,
                        (struct exhaust_result){finding->is_known ? EXHAUST_KNOWN : EXHAUST_FAILED,
                                                (size_t)(finding - tally->findings) + 1});
    if (finding->is_known) {
        tally->known++;
        campaign_limits_add_stop(tally, exhaust_seed_of(tally->scenario, seed), outcome);
        return true;
    }
    tally->violated++;
    add_failure(tally, CAMPAIGN_VIOLATED, seed, violation, violation->sentence, outcome, finding->count == 1);
    return false;
}

static bool add_parted(struct campaign_tally *tally, uint64_t seed, const struct campaign_result *result)
{
    char sentence[160];
    (void)snprintf(sentence, sizeof sentence, "the first run's digest is %s, the second's %s",
                   result->outcome.digest, result->digest_again);
    tally->parted++;
    add_failure(tally, CAMPAIGN_PARTED, seed, NULL, sentence, &result->outcome, tally->parted == 1);
    return false;
}

static bool add_run(struct campaign_tally *tally, uint64_t seed, const struct campaign_result *result)
{
    const struct script_outcome *outcome = &result->outcome;
    bool has_parted = result->digest_again[0] != '\0' && strcmp(outcome->digest, result->digest_again) != 0;
    campaign_reasons_free(tally->reasons); /* A closed tally opens again. */
    tally->reasons = NULL;
    tally->runs++;
    exhaust_note_result(tally, seed, (struct exhaust_result){.status = EXHAUST_NOT_JUDGED});
    if (!tally->scenario->exhaust) { /* A scenario's figures are about runs without an added fault. */
        add_lists(tally, seed, outcome, outcome->verdict == SCRIPT_HELD && !has_parted);
        campaign_worst_add(tally, seed, outcome);
        campaign_series_add_run(tally, seed, outcome);
        campaign_pictures_add(tally, seed, outcome);
    }
    add_figures(tally, seed, outcome);
    if (has_parted) {
        return add_parted(tally, seed, result);
    }
    switch (outcome->verdict) {
    case SCRIPT_HELD:
        tally->held++;
        exhaust_note_result(tally, seed, (struct exhaust_result){.status = exhaust_status_if_held(outcome)});
        add_to_sum(&tally->held_s, (double)outcome->time_ns / 1e9);
        add_to_sum(&tally->held_events, (double)outcome->events);
        if (!tally->scenario->exhaust) {
            add_to_mean(&tally->held_times, sample_of(tally, seed), (double)outcome->time_ns / 1e9);
        }
        return true;
    case SCRIPT_VIOLATED:
        return add_violation(tally, seed, outcome);
    case SCRIPT_WRONG:
        tally->wrong++;
        add_failure(tally, CAMPAIGN_WRONG, seed, NULL, outcome->error, outcome, tally->wrong == 1);
        return false;
    case SCRIPT_UNJUDGED:
        tally->unjudged++;
        add_failure(tally, CAMPAIGN_UNJUDGED, seed, NULL, outcome->error, outcome, tally->unjudged == 1);
        return false;
    case SCRIPT_INAPPLICABLE:
        tally->inapplicable++;
        tally->needs = tally->needs ? tally->needs : sim_copy_text(outcome->error);
        return true;
    }
    assert(false);
    return false;
}

bool campaign_tally_add(struct campaign_tally *tally, uint64_t seed, const struct campaign_result *result)
{
    if (tally->runs == 0 || seed < tally->lowest_seed) {
        tally->lowest_seed = seed;
    }
    if (seed > tally->highest_seed) {
        tally->highest_seed = seed;
    }
    campaign_samples_add(tally, seed, result);
    bool is_good = add_run(tally, seed, result);

    /* A remembered run that no longer applies has not held either. */
    bool is_skipped = result->outcome.verdict == SCRIPT_INAPPLICABLE &&
                      campaign_retries_has_seed(campaign_retries_of(tally), seed);
    if (!is_good || is_skipped || campaign_run_breaks_bound(tally->scenario, &result->outcome)) {
        tally->unsettled_runs = campaign_grow(tally->unsettled_runs, tally->unsettled_count, sizeof seed);
        tally->unsettled_runs[tally->unsettled_count++] = seed;
    }
    return is_good;
}

void campaign_metric_sort(struct campaign_metric *metric)
{
    qsort(metric->values, metric->count, sizeof metric->values[0], sim_compare_doubles);
}

void campaign_tally_sort(struct campaign_tally *tally)
{
    for (size_t i = 0; i < tally->metric_count; i++) {
        campaign_metric_sort(&tally->metrics[i]);
        tally->metrics[i].declared = campaign_declaration_of(tally, tally->metrics[i].name);
    }
    campaign_samples_close(tally);
}

/* The smallest value that `percent` of all are not above. */
static double rank(const struct campaign_metric *metric, size_t percent)
{
    size_t place = (metric->count * percent + 99) / 100;
    return metric->values[place == 0 ? 0 : place - 1];
}

void campaign_metric_quantiles(const struct campaign_metric *metric, struct campaign_quantiles *out)
{
    assert(metric->count > 0);
    double sum = 0;
    for (size_t i = 0; i < metric->count; i++) {
        sum += metric->values[i];
    }
    *out = (struct campaign_quantiles){
        .min = metric->values[0],
        .median = rank(metric, 50),
        .p90 = rank(metric, 90),
        .p99 = rank(metric, 99),
        .max = metric->values[metric->count - 1],
        .mean = sum / (double)metric->count,
    };
}

double campaign_metric_quantile(const struct campaign_metric *metric, double share)
{
    double place = ceil(share * (double)metric->count - 1e-9); /* 90 % of 10 are 9, not a little more. */
    return metric->values[place < 1 ? 0 : (size_t)place - 1];
}

bool campaign_tally_is_whole(const struct campaign_tally *tally)
{
    /* A known finding may end its run early. That excuses an unmet demand only if it leaves too few other runs. */
    uint64_t seeds = tally->scenario->seeds;
    return !tally->scenario->exhaust && tally->runs >= seeds && tally->runs - tally->known >= seeds - seeds / 2;
}
