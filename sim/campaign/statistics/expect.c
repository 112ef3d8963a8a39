/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/statistics/expect.h"

#include "sim/base/text.h"
#include "sim/campaign/evidence.h"
#include "sim/campaign/night/samples.h"
#include "sim/campaign/statistics/interval.h"
#include "sim/campaign/statistics/worst.h"
#include "sim/campaign/units.h"
#include "sim/check/evidence.h"
#include "sim/script/bounds.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

const char *campaign_demand_verdict(enum campaign_demand_state state)
{
    static const char *const verdicts[] = {[CAMPAIGN_MET] = "held",
                                           [CAMPAIGN_UNMET] = "violated",
                                           [CAMPAIGN_OPEN] = "too few runs to tell",
                                           [CAMPAIGN_PARTS] = "known"};
    return verdicts[state];
}

const char *campaign_demand_word(enum campaign_demand_state state)
{
    static const char *const words[] = {"met", "unmet", "open", "parts"};
    return words[state];
}

/* --- observed values --- */

/* Returns NAN for an unknown statistic. */
static double statistic(const struct campaign_metric *metric, const char *stat)
{
    struct campaign_quantiles all;
    campaign_metric_quantiles(metric, &all);
    const struct {
        const char *name;
        double value;
    } known[] = {
        {"min", all.min},
        {"max", all.max},
        {"mean", all.mean},
        {"count", (double)(metric->count - metric->unserved_count)},
    };
    for (size_t i = 0; i < sizeof known / sizeof known[0]; i++) {
        if (strcmp(known[i].name, stat) == 0) {
            return known[i].value;
        }
    }
    double share = script_quantile_share(stat);
    return share == share ? campaign_metric_quantile(metric, share) : (double)NAN;
}

/* Bounds the published CDF at `value`: by linear interpolation between its points, and by monotonicity
 * outside them. */
static void share_at(const struct script_curve *curve, double value, double *low, double *high)
{
    uint32_t above = 0;
    uint32_t end = curve->count;
    while (above < end) { /* Find the first point above `value`. */
        uint32_t middle = above + (end - above) / 2;
        if (curve->x[middle] > value) {
            end = middle;
        } else {
            above = middle + 1;
        }
    }
    if (above == 0 || above == curve->count) {
        *low = above == 0 ? 0 : curve->y[above - 1];
        *high = above == 0 ? curve->y[0] : curve->x[above - 1] == value ? curve->y[above - 1] : 1;
        return;
    }
    double wide = curve->x[above] - curve->x[above - 1];
    double part = (value - curve->x[above - 1]) / wide;
    *low = curve->y[above - 1] + part * (curve->y[above] - curve->y[above - 1]);
    *high = *low;
}

/* The Kolmogorov-Smirnov distance. */
static double distance(const struct campaign_metric *metric, const struct script_curve *curve)
{
    double most = 0;
    double count = (double)metric->count;
    for (size_t i = 0; i < metric->count; i++) {
        double low;
        double high;
        if (i + 1 < metric->count && metric->values[i + 1] == metric->values[i]) {
            continue; /* Ties form one step. */
        }
        size_t first = i;
        while (first > 0 && metric->values[first - 1] == metric->values[i]) {
            first--;
        }
        share_at(curve, metric->values[i], &low, &high);
        most = fmax(most, low - (double)first / count);
        most = fmax(most, (double)(i + 1) / count - high);
    }
    return most;
}

/* The other grid point of a ratio, or NULL if the campaign does not include it. */
static const struct campaign_tally *other_of(const struct campaign_tally *tally,
                                             const struct script_expect *expect)
{
    for (size_t i = 0; i < tally->all_count; i++) {
        const struct campaign_tally *other = &tally->all[i];
        if (strcmp(other->scenario->name, expect->other) == 0 &&
            strcmp(other->scenario->file, tally->scenario->file) == 0) {
            return other;
        }
    }
    return NULL;
}

/* The numerator and denominator of a ratio. */
struct pair {
    const struct campaign_tally *top;
    const struct campaign_tally *bottom; /* NULL if it is not a ratio. */
};

static struct pair pair_of(const struct campaign_tally *tally, const struct script_expect *expect)
{
    const struct campaign_tally *other = expect->other ? other_of(tally, expect) : NULL;
    return (struct pair){.top = expect->is_under ? other : tally, .bottom = expect->is_under ? tally : other};
}

double campaign_expect_found(const struct campaign_tally *tally, const struct script_expect *expect)
{
    struct pair pair = pair_of(campaign_sample_of_bound(tally, expect), expect);
    const struct campaign_metric *metric = pair.top ? campaign_tally_metric(pair.top, expect->of) : NULL;
    if (expect->other) {
        const struct campaign_metric *by =
            pair.bottom ? campaign_tally_metric(pair.bottom, expect->of) : NULL;
        return metric && by ? statistic(metric, expect->stat) / statistic(by, expect->stat) : (double)NAN;
    }
    if (!metric) {
        return strcmp(expect->stat, "count") == 0 ? 0 : (double)NAN;
    }
    return expect->curve ? distance(metric, expect->curve) : statistic(metric, expect->stat);
}

/* The 95 % confidence interval of an experiment's statistic; infinite if there are too few runs. Returns
 * false if the statistic has none. */
static bool find_interval(const struct campaign_tally *tally, const struct script_expect *expect,
                          struct campaign_interval *out)
{
    struct pair pair = pair_of(tally, expect);
    const struct campaign_metric *metric = pair.top ? campaign_tally_metric(pair.top, expect->of) : NULL;
    bool is_bounded = metric && tally->scenario->is_experiment;
    if (is_bounded && expect->curve) {
        uint64_t size = campaign_interval_sample_size(metric);
        uint64_t runs = metric->sum_count > 0 ? metric->sum_count : metric->count;
        campaign_interval_distance(distance(metric, expect->curve), size,
                                   (campaign_censored(tally) * size + runs - 1) / runs, out);
    } else if (is_bounded && expect->other) {
        const struct campaign_metric *by =
            pair.bottom ? campaign_tally_metric(pair.bottom, expect->of) : NULL;
        is_bounded = by && campaign_interval_ratio(metric, campaign_censored(pair.top), by,
                                                   campaign_censored(pair.bottom), expect->stat, out);
    } else if (is_bounded) {
        is_bounded = campaign_interval(metric, expect->stat, campaign_censored(tally), out);
    }
    return is_bounded;
}

void campaign_ratio_points(const struct campaign_tally *tally, const struct script_expect *expect,
                           const struct campaign_tally *out[2])
{
    struct pair pair = pair_of(tally, expect);
    out[0] = pair.top;
    out[1] = pair.bottom;
}

/* --- verdicts --- */

static bool has_unrecorded_metric(const struct campaign_tally *tally)
{
    return tally->unused && tally->unused->kind == CHECK_EVIDENCE_USED_METRIC;
}

/* Does the confidence interval also allow the opposite verdict? */
static bool may_be_chance(const struct campaign_tally *tally, const struct script_expect *expect,
                          bool is_right)
{
    struct campaign_interval interval;
    double low;
    double high;
    script_bound_limits(expect, &low, &high);
    if (!find_interval(tally, expect, &interval)) {
        return false;
    }
    return is_right ? interval.low < low || interval.high > high
                    : interval.low <= high && interval.high >= low;
}

static bool is_whole(const struct campaign_tally *tally, const struct script_expect *expect)
{
    struct pair pair = pair_of(tally, expect);
    return pair.top && campaign_tally_is_whole(pair.top) &&
           (!expect->other || (pair.bottom && campaign_tally_is_whole(pair.bottom)));
}

/* A sign test: so many values beyond one limit are no chance. A mean is taken to lie between the quartiles. */
static bool is_broken_throughout(const struct campaign_tally *tally, const struct script_expect *expect,
                                 double low, double high)
{
    static const double chance_max = 0.001;
    const struct campaign_metric *metric = campaign_tally_metric(tally, expect->of);
    if (!metric || !campaign_worst_of(tally, expect)) {
        return false;
    }

    bool is_above = metric->values[0] > high;
    bool is_below = metric->values[metric->count - 1] < low;
    double share = script_quantile_share(expect->stat);
    double chance_of_one = is_above ? 1 - share : share;
    if (isnan(share)) {
        chance_of_one = 0.75;
    }
    return (is_above || is_below) && pow(chance_of_one, (double)metric->runs.count) < chance_max;
}

/* With more runs, max and count never fall and min never rises, so one run can decide them. Other
 * estimates need all trials, or a confidence interval entirely outside the bounds. */
enum campaign_demand_state campaign_expect_state(const struct campaign_tally *tally,
                                                 const struct script_expect *expect)
{
    tally = campaign_sample_of_bound(tally, expect);
    double value = campaign_expect_found(tally, expect);
    double low;
    double high;
    script_bound_limits(expect, &low, &high);
    if ((has_unrecorded_metric(tally) || tally->wrong > 0) && !campaign_tally_metric(tally, expect->of)) {
        return CAMPAIGN_OPEN; /* The mistake is the scenario's. */
    }
    bool may_lack_metric = script_may_lack_metric(tally->scenario, expect->of) ||
                           campaign_metric_needs_more_seeds(tally, expect->of);
    if (isnan(value) && may_lack_metric) {
        return CAMPAIGN_OPEN;
    }
    if (script_bound_is_broken(expect, value) &&
        (campaign_bound_binds(tally, expect) ||
         (!tally->scenario->is_experiment && is_broken_throughout(tally, expect, low, high)))) {
        return CAMPAIGN_UNMET;
    }

    bool is_all = is_whole(tally, expect);
    bool only_rises =
        !expect->other && (strcmp(expect->stat, "max") == 0 || strcmp(expect->stat, "count") == 0);
    bool only_falls = !expect->other && strcmp(expect->stat, "min") == 0;
    bool is_wrong = (value < low && (is_all || only_falls)) || (value > high && (is_all || only_rises)) ||
                    (value != value && is_all);
    bool is_right =
        value >= low && value <= high &&
        (is_all || (only_rises && high == (double)INFINITY) || (only_falls && low == (double)-INFINITY));
    struct campaign_interval interval;
    if (!is_all && find_interval(tally, expect, &interval)) { /* The interval accounts for missing trials. */
        is_wrong = interval.high < low || interval.low > high;
    }
    if (!is_wrong && !is_right) {
        return CAMPAIGN_OPEN;
    }
    bool is_bad = expect->parts ? is_right : is_wrong;
    if (is_bad && value == value && !only_rises && !only_falls && may_be_chance(tally, expect, is_right)) {
        return CAMPAIGN_OPEN;
    }
    if (expect->parts && value == value) { /* A missing value is not a known deviation. */
        return is_right ? CAMPAIGN_UNMET : CAMPAIGN_PARTS;
    }
    return is_right ? CAMPAIGN_MET : CAMPAIGN_UNMET;
}

bool campaign_expect_is_sure(const struct campaign_tally *tally, const struct script_expect *expect)
{
    double value = campaign_expect_found(tally, expect);
    double low;
    double high;
    script_bound_limits(expect, &low, &high);
    return campaign_expect_state(tally, expect) != CAMPAIGN_OPEN &&
           !may_be_chance(tally, expect, value >= low && value <= high);
}

/* --- messages --- */

/* Appends "expect p99 of latency" and what it is compared with. */
static void add_subject(struct sim_text *sentence, const struct campaign_tally *tally,
                        const struct script_expect *expect)
{
    if (expect->curve) {
        sim_text_add(sentence, "expect %s of %s from %s: found ", expect->stat, expect->of,
                     expect->curve->title ? expect->curve->title : "the published curve");
    } else if (expect->other) {
        const char *top = expect->is_under ? expect->other : tally->scenario->name;
        const char *bottom = expect->is_under ? tally->scenario->name : expect->other;
        const char *top_point = strrchr(top, '[');
        const char *bottom_point = strrchr(bottom, '[');
        sim_text_add(sentence, "expect %s of %s at %s relative to %s: found ", expect->stat, expect->of,
                     top_point ? top_point : top, bottom_point ? bottom_point : bottom);
    } else {
        sim_text_add(sentence, "expect %s of %s: found ", expect->stat, expect->of);
    }
}

/* How a sentence writes its numbers. */
struct notation {
    bool is_rounded;
    const char *metric; /* Whose unit rounded numbers have; "" for none. */
    struct campaign_declaration declared;
};

/* To three digits, but never before the decimal point. */
static double rounded(double value)
{
    if (fabs(value) >= 1000) {
        return round(value);
    }

    char digits[32];
    (void)snprintf(digits, sizeof digits, "%.3g", value);
    return strtod(digits, NULL);
}

/* An experiment's numbers are rounded, unless that would hide on which side of a limit the value lies. */
static struct notation notation_of(const struct campaign_tally *tally, const struct script_expect *expect,
                                   double value)
{
    double low;
    double high;
    script_bound_limits(expect, &low, &high);
    bool hides_miss =
        (value < low && rounded(value) == rounded(low)) || (value > high && rounded(value) == rounded(high));

    struct notation notation = {.is_rounded = tally->scenario->is_experiment && !hides_miss, .metric = ""};
    bool has_unit = !expect->curve && !expect->other && strcmp(expect->stat, "count") != 0;
    if (has_unit) {
        notation.metric = expect->of;
        notation.declared = campaign_declaration_of(tally, expect->of);
    }
    return notation;
}

static void add_number(struct sim_text *sentence, const char *lead, double value,
                       const struct notation *notation)
{
    char text[CAMPAIGN_VALUE_TEXT_MAX];
    if (notation->is_rounded) {
        sim_text_add(sentence, "%s%s", lead,
                     campaign_value_text(notation->metric, &notation->declared, rounded(value), text));
    } else {
        sim_text_add(sentence, "%s%.12g", lead, value);
    }
}

static void add_range(struct sim_text *sentence, double low, double high, const struct notation *notation)
{
    if (!isfinite(low)) {
        add_number(sentence, "at most ", high, notation);
    } else if (!isfinite(high)) {
        add_number(sentence, "at least ", low, notation);
    } else {
        add_number(sentence, "", low, notation);
        add_number(sentence, " to ", high, notation);
    }
}

static void add_expected(struct sim_text *sentence, const struct script_expect *expect,
                         const struct notation *notation)
{
    sim_text_add(sentence, ", expected ");
    if (isnan(expect->near)) {
        add_range(sentence, expect->min, expect->max, notation);
        return;
    }

    add_number(sentence, "", expect->near, notation);
    sim_text_add(sentence, " within %.4g%%%s", expect->within * 100,
                 expect->is_published ? " as published" : "");
}

/* Appends the confidence interval and the number of censored runs. */
static void add_interval(struct sim_text *sentence, const struct campaign_tally *tally,
                         const struct script_expect *expect, const struct notation *notation)
{
    struct campaign_interval interval;
    struct pair pair = pair_of(tally, expect);
    if (!find_interval(tally, expect, &interval) || (isinf(interval.low) && isinf(interval.high))) {
        return;
    }
    uint64_t censored = campaign_censored(pair.top) + (pair.bottom ? campaign_censored(pair.bottom) : 0);
    sim_text_add(sentence, "; 95 %% CI: ");
    add_range(sentence, interval.low, interval.high, notation);
    if (censored > 0) {
        sim_text_add(sentence, ", allowing for %" PRIu64 " failed run%s", censored, censored == 1 ? "" : "s");
    }
}

void campaign_expect_say(const struct campaign_tally *tally, const struct script_expect *expect, char *out,
                         size_t size)
{
    const struct campaign_tally *whole = tally;
    tally = campaign_sample_of_bound(whole, expect);
    struct sim_text sentence = sim_text_in(out, size);
    double value = campaign_expect_found(tally, expect);
    add_subject(&sentence, tally, expect);
    if (value == value) {
        struct notation notation = notation_of(tally, expect, value);
        add_number(&sentence, "", value, &notation);
        add_expected(&sentence, expect, &notation);
        if (tally != whole) {
            sim_text_add(&sentence, " on seeds %" PRIu64 "..%" PRIu64, tally->lowest_seed,
                         tally->highest_seed);
        }
        add_interval(&sentence, tally, expect, &notation);
        if (expect->parts) {
            sim_text_add(&sentence, "; because %s", expect->parts);
        }
        const struct campaign_point *worst = campaign_worst_of(tally, expect);
        if (worst && campaign_expect_state(tally, expect) == CAMPAIGN_UNMET) {
            sim_text_add(&sentence, "; worst: seed %" PRIu64, worst->seed);
        }
    } else if (expect->other && !other_of(tally, expect)) {
        sim_text_add(&sentence, "no such run, expected both points in the campaign");
    } else if (campaign_expect_state(tally, expect) == CAMPAIGN_OPEN && !has_unrecorded_metric(tally)) {
        sim_text_add(&sentence, "no value in %" PRIu64 " run%s", tally->runs, tally->runs == 1 ? "" : "s");
    } else {
        sim_text_add(&sentence, "no value");
    }
    const char *nearest =
        campaign_tally_metric(tally, expect->of) ? NULL : campaign_nearest_metric(tally, expect->of);
    if (nearest && has_unrecorded_metric(tally)) {
        sim_text_add(&sentence, "; did you mean \"%s\"?", nearest);
    }
}
