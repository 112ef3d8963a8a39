/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/verdicts/shortfalls.h"

#include "sim/base/text.h"
#include "sim/campaign/evidence.h"
#include "sim/campaign/statistics/expect.h"
#include "sim/campaign/statistics/regression.h"
#include "sim/campaign/statistics/worst.h"
#include "sim/campaign/units.h"
#include "sim/script/bounds.h"

#include <assert.h>
#include <inttypes.h>
#include <math.h>
#include <string.h>

struct campaign_verdict_reason campaign_shortfall_reason(const struct campaign_shortfall *shortfall)
{
    assert(shortfall->covered < shortfall->demanded);
    struct campaign_verdict_reason reason = campaign_reason_of(shortfall->kind, shortfall->sentence);
    reason.check = shortfall->check;
    reason.covered = shortfall->covered;
    reason.demanded = shortfall->demanded;
    if (!shortfall->decides) {
        reason.verdict = CAMPAIGN_VERDICT_HELD;
    }
    return reason;
}

/* --- bounds --- */

static bool is_stat(const struct script_expect *row, const char *stat)
{
    return strcmp(row->stat, stat) == 0;
}

/* A minimum for the count says how many values may be missing. */
static bool has_count_bound(const struct script_scenario *scenario, const char *metric)
{
    for (uint32_t slot = 0; slot < scenario->expect_count; slot++) {
        const struct script_expect *row = &scenario->expects[slot];
        double low;
        double high;
        script_bound_limits(row, &low, &high);
        if (is_stat(row, "count") && strcmp(row->of, metric) == 0 && isfinite(low)) {
            return true;
        }
    }
    return false;
}

/* Whether the statistic stays within its limits, whatever so many further values are. An unanswered request is slower
 * than any other, so it cannot break a minimum. */
static bool holds_at_worst(const struct script_expect *row, const struct campaign_metric *metric,
                           double missing_count, double slow_count)
{
    double share = script_quantile_share(row->stat);
    if (is_stat(row, "max")) {
        share = 1;
    } else if (is_stat(row, "min")) {
        share = 0;
    }
    if (isnan(share) || row->curve || row->other) {
        return false;
    }

    double low;
    double high;
    script_bound_limits(row, &low, &high);
    double rank = fmax(ceil(share * ((double)metric->count + missing_count) - 1e-9), 1);
    double highest = (double)INFINITY;
    if (rank <= (double)metric->count) {
        highest = metric->values[(size_t)rank - 1];
    }
    double lowest = (double)-INFINITY;
    if (rank > missing_count - slow_count) {
        lowest = metric->values[(size_t)fmin(rank - (missing_count - slow_count), (double)metric->count) - 1];
    }
    return lowest >= low && highest <= high;
}

/* Swapped operands give such a value, and it meets any maximum. */
static uint64_t count_negative_durations(const struct campaign_tally *tally, const struct script_expect *row,
                                         const struct campaign_metric *metric)
{
    double low;
    double high;
    script_bound_limits(row, &low, &high);
    struct campaign_declaration declared = campaign_declaration_of(tally, row->of);
    bool has_only_maximum = isinf(low) && isfinite(high) && !row->curve;
    if (!has_only_maximum || !campaign_metric_is_duration(row->of, &declared)) {
        return 0;
    }

    uint64_t count = 0;
    while (count < metric->count && metric->values[count] < 0) {
        count++;
    }
    return count;
}

/* What a bound's metric lacks. */
struct absent {
    uint64_t
        failed_count;   /* Failed requests, for which a results file of 0.15.0 or earlier has no latency. */
    uint64_t run_count; /* Runs that held without a value; */
    uint64_t missing_count; /* of these, the ones that were cut short or had a setback. */
    bool may_break_bound;
};

static struct absent count_absent(const struct campaign_tally *tally, const struct script_expect *row,
                                  const struct campaign_metric *metric)
{
    assert(metric->held_run_count <= tally->held);
    struct absent absent = {.failed_count =
                                campaign_count_of(tally, 1, CHECK_EVIDENCE_REQUESTS_WITHOUT_LATENCY, row->of,
                                                  NULL),
                            .run_count = tally->held - metric->held_run_count};
    uint64_t chosen_count = campaign_count_of(tally, 1, CHECK_EVIDENCE_UNRECORDED_BY_CHOICE, row->of, NULL);
    if (absent.run_count > chosen_count) { /* A run that is not judged may be among those. */
        absent.missing_count = absent.run_count - chosen_count;
    }

    double values_per_run = (double)metric->count / fmax((double)metric->held_run_count, 1);
    double slow_count = (double)absent.failed_count; /* A statistic is of the requests that were sent. */
    double value_count = slow_count + ceil((double)absent.missing_count * values_per_run);
    absent.may_break_bound =
        !has_count_bound(tally->scenario, row->of) && !holds_at_worst(row, metric, value_count, slow_count);
    return absent;
}

/* `shortfall` has the check. */
static void add_failed_requests(struct campaign_reasons *list, const struct campaign_metric *metric,
                                const struct absent *absent, struct campaign_shortfall shortfall)
{
    shortfall.kind = CAMPAIGN_REASON_FAILED_REQUESTS;
    shortfall.covered = metric->count;
    shortfall.demanded = metric->count + absent->failed_count;
    sim_text_append(shortfall.sentence, sizeof shortfall.sentence,
                    "%s: the stored runs have a latency for only %" PRIu64 " of %" PRIu64
                    " requests, since the others failed; run them again",
                    shortfall.check, shortfall.covered, shortfall.demanded);
    campaign_reasons_add(list, campaign_shortfall_reason(&shortfall));
}

/* Likewise. */
static void add_runs_without_value(struct campaign_reasons *list, const struct campaign_metric *metric,
                                   const struct absent *absent, struct campaign_shortfall shortfall)
{
    shortfall.kind =
        absent->missing_count > 0 ? CAMPAIGN_REASON_MISSING_VALUES : CAMPAIGN_REASON_UNRECORDED_VALUES;
    shortfall.covered = metric->held_run_count;
    shortfall.demanded = metric->held_run_count + absent->run_count;
    shortfall.decides &= absent->missing_count > 0 && absent->may_break_bound;

    struct sim_text sentence = sim_text_in(shortfall.sentence, sizeof shortfall.sentence);
    sim_text_add(&sentence, "%s: only %" PRIu64 " of %" PRIu64 " runs have a value", shortfall.check,
                 shortfall.covered, shortfall.demanded);
    if (absent->missing_count > 0) {
        sim_text_add(&sentence,
                     "; %" PRIu64 " of the others got a failed request or an expired wait, or ended early",
                     absent->missing_count);
    }
    campaign_reasons_add(list, campaign_shortfall_reason(&shortfall));
}

/* The measurement has ended before such a gap did, so its value is only a lower limit. */
static bool find_open_gaps(const struct campaign_tally *tally, const struct script_expect *row,
                           struct campaign_shortfall *out)
{
    const struct campaign_metric *is_open = NULL;
    if (strcmp(row->of, "write_gap") == 0) {
        is_open = campaign_tally_metric(tally, "writes_not_resumed");
    } else if (strcmp(row->of, "read_gap") == 0) {
        is_open = campaign_tally_metric(tally, "reads_not_resumed");
    }

    double low;
    double high;
    script_bound_limits(row, &low, &high);
    if (!is_open || is_open->count == 0 || is_open->values[is_open->count - 1] == 0 || isinf(high) ||
        !is_stat(row, "max")) {
        return false;
    }

    out->kind = CAMPAIGN_REASON_OPEN_GAPS;
    out->demanded = is_open->count;
    while (is_open->values[out->covered] == 0) {
        out->covered++;
    }
    sim_text_append(out->sentence, sizeof out->sentence,
                    "%s: only %" PRIu64 " of %" PRIu64
                    " gaps had ended when the measurement did; undo the fault in it",
                    out->check, out->covered, out->demanded);
    return true;
}

static bool find_negative_durations(const struct campaign_tally *tally, const struct script_expect *row,
                                    const struct campaign_metric *metric, struct campaign_shortfall *out)
{
    uint64_t negative_count = count_negative_durations(tally, row, metric);
    if (negative_count == 0) {
        return false;
    }

    out->kind = CAMPAIGN_REASON_NEGATIVE_DURATIONS;
    out->covered = metric->count - negative_count;
    out->demanded = metric->count;
    sim_text_append(out->sentence, sizeof out->sentence,
                    "%s: %" PRIu64 " of %" PRIu64
                    " durations are negative, and so meet any maximum; correct the "
                    "subtraction, or give the bound a minimum",
                    out->check, negative_count, out->demanded);
    return true;
}

/* `tally` may be NULL. */
static void add_shortfalls_in(struct campaign_reasons *list, const struct campaign_tally *tally,
                              const struct script_expect *row)
{
    const struct campaign_metric *metric = tally ? campaign_tally_metric(tally, row->of) : NULL;
    if (!metric || is_stat(row, "count") || row->parts) {
        return;
    }

    struct campaign_shortfall shortfall = {.decides = true};
    sim_text_append(shortfall.check, sizeof shortfall.check, "expect %s of %s", row->stat, row->of);
    if (find_negative_durations(tally, row, metric, &shortfall) || find_open_gaps(tally, row, &shortfall)) {
        campaign_reasons_add(list, campaign_shortfall_reason(&shortfall));
        return;
    }

    struct absent absent = count_absent(tally, row, metric);
    if (absent.failed_count > 0 && absent.may_break_bound) {
        add_failed_requests(list, metric, &absent, shortfall);
    }
    if (absent.run_count > 0) {
        add_runs_without_value(list, metric, &absent, shortfall);
    }
}

/* A ratio also depends on the values of the point that it divides by. */
void campaign_add_bound_shortfalls(struct campaign_reasons *list, const struct campaign_tally *tally)
{
    for (uint32_t slot = 0; slot < tally->scenario->expect_count; slot++) {
        const struct script_expect *row = &tally->scenario->expects[slot];
        const struct campaign_tally *points[2] = {tally, NULL};
        if (row->other) {
            campaign_ratio_points(tally, row, points);
        }
        add_shortfalls_in(list, points[0], row);
        add_shortfalls_in(list, points[1], row);
    }
}

/* --- options --- */

static bool find_checker_shortfall(const struct campaign_tally *tallies, size_t tally_count,
                                   enum check_judge checker, struct campaign_shortfall *out)
{
    const char *name = check_info(checker)->name;
    *out = (struct campaign_shortfall){.kind = CAMPAIGN_REASON_IDLE_CHECKER, .decides = true};
    for (const struct campaign_tally *tally = tallies; tally < tallies + tally_count; tally++) {
        bool has_failed_run =
            tally->violated + tally->wrong + tally->unjudged > 0; /* Such a run ends early. */
        bool has_examined = tally->armed[checker] > 0 && (tally->checkers.running >> checker & 1) != 0;
        if (has_examined || has_failed_run) {
            return false;
        }
        out->demanded += campaign_count_of(tally, 1, CHECK_EVIDENCE_NAMED_CHECKER, name, NULL);
    }

    sim_text_append(out->check, sizeof out->check, "--checks %s", name);
    sim_text_append(out->sentence, sizeof out->sentence,
                    "%s: that checker had something to examine in 0 of %" PRIu64 " runs", out->check,
                    out->demanded);
    return out->demanded > 0;
}

bool campaign_next_checker_shortfall(const struct campaign_tally *tallies, size_t tally_count, size_t *slot,
                                     struct campaign_shortfall *out)
{
    while (*slot < CHECK_COUNT) {
        if (find_checker_shortfall(tallies, tally_count, (enum check_judge)(*slot)++, out)) {
            return true;
        }
    }
    return false;
}

bool campaign_regression_shortfall(const struct campaign_changes *changes, struct campaign_shortfall *out)
{
    if (!changes) {
        return false;
    }

    *out = (struct campaign_shortfall){.kind = CAMPAIGN_REASON_UNCOMPARED_METRIC,
                                       .check = "--max-regression",
                                       .covered = changes->compared_count,
                                       .demanded = changes->compared_count + 1,
                                       .decides = true};
    const struct campaign_change *vanished = campaign_first_vanished(changes);
    if (vanished) {
        out->covered = vanished->runs_now.count;
        out->demanded = vanished->expected_runs;
        sim_text_append(out->sentence, sizeof out->sentence,
                        "--max-regression: %.100s of \"%.150s\", which the baseline has, is in only %" PRIu64
                        " of %" PRIu64 " runs",
                        vanished->metric, vanished->scenario->name, out->covered, out->demanded);
    } else if (changes->compared_count == 0) {
        out->kind = CAMPAIGN_REASON_UNDECIDED_METRIC;
        sim_text_append(out->sentence, sizeof out->sentence, "--max-regression could compare no metric");
    } else if (changes->undecided_count > 0) {
        out->kind = CAMPAIGN_REASON_UNDECIDED_METRIC;
        out->demanded = changes->compared_count + changes->undecided_count;
        sim_text_append(out->sentence, sizeof out->sentence,
                        "a metric is worse than --max-regression allows, in too few runs to rule out chance");
    }
    return out->sentence[0] != '\0';
}
