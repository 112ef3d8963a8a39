/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/statistics/interval.h"

#include "sim/campaign/statistics/student.h"
#include "sim/campaign/units.h"

#include <math.h>
#include <string.h>

/* A one-sided error probability and its normal quantile. */
struct level {
    double miss;
    double z;
};

static const struct level single_level = {.miss = 0.025, .z = 1.959963984540054};
/* Bonferroni's correction, for two intervals with 95 % joint coverage. */
static const struct level joint_level = {.miss = 0.0125, .z = 2.241402727604947};

uint64_t campaign_censored(const struct campaign_tally *tally)
{
    return tally->violated + tally->known + tally->wrong + tally->unjudged + tally->parted;
}

/* --- runs as the sampling unit --- */

/* Runs are independent; the values within one run are not. */
static bool is_clustered(const struct campaign_metric *metric)
{
    return metric->sum_count > 0 && metric->sum_count < metric->count;
}

static double run_count(const struct campaign_metric *metric)
{
    return (double)(is_clustered(metric) ? metric->sum_count : metric->count);
}

/* The sample size if all values of each run were equal, which is the worst case (Kish). */
static double least_size(const struct campaign_metric *metric)
{
    double squares = 0;
    for (size_t i = 0; i < metric->sum_count; i++) {
        squares += metric->sums[i].count * metric->sums[i].count;
    }
    return (double)metric->count * (double)metric->count / squares;
}

/* The effective sample size for the share of values up to `limit`, from how that share varies between
 * runs, reduced for few degrees of freedom (Korn and Graubard). */
static double effective_size(const struct campaign_metric *metric, double limit, const struct level *level)
{
    double count = (double)metric->count;
    double runs = run_count(metric);
    if (!is_clustered(metric)) {
        return count;
    }
    if (limit == metric->values[metric->count - 1]) {
        limit = nextafter(limit, (double)-INFINITY); /* A share of 1 has no variance to estimate. */
    }
    size_t below = 0;
    while (below < metric->count && metric->values[below] <= limit) {
        below++;
    }
    if (below == 0 || runs < 2 || !metric->unsorted) {
        return least_size(metric);
    }
    double share = (double)below / count;
    double squares = 0;
    const double *value = metric->unsorted;
    for (size_t i = 0; i < metric->sum_count; i++) {
        double residual = -share * metric->sums[i].count;
        for (size_t left = (size_t)metric->sums[i].count; left > 0; left--) {
            residual += *value++ <= limit;
        }
        squares += residual * residual;
    }
    double variance = squares * runs / (runs - 1) / (count * count);
    double size = variance > 0 ? fmin(share * (1 - share) / variance, count) : count;
    double ratio = level->z / campaign_student(metric->sum_count - 1, level->z);
    return fmax(size * ratio * ratio, least_size(metric));
}

/* How many values `censored` runs stand for in a sample of effective size `size`. */
static uint64_t censored_values(const struct campaign_metric *metric, double size, uint64_t censored)
{
    return (uint64_t)ceil((double)censored * size / run_count(metric));
}

uint64_t campaign_interval_sample_size(const struct campaign_metric *metric)
{
    double size = (double)metric->count;
    for (int decile = 1; decile < 10; decile++) {
        size = fmin(size,
                    effective_size(metric, campaign_metric_quantile(metric, decile / 10.0), &single_level));
    }
    return (uint64_t)size;
}

/* --- quantiles, by order statistics --- */

/* The log of the binomial probability of `hits` in `count` trials. */
static double log_binomial(double count, double hits, double share)
{
    return lgamma(count + 1) - lgamma(hits + 1) - lgamma(count - hits + 1) + hits * log(share) +
           (count - hits) * log1p(-share);
}

/* The number of binomial outcomes from 0 up whose total probability is at most `miss`. */
static uint64_t tail(uint64_t count, double share, double miss)
{
    double sum = 0;
    uint64_t hits = 0;
    while (hits <= count) {
        sum += exp(log_binomial((double)count, (double)hits, share));
        if (sum > miss) {
            return hits;
        }
        hits++;
    }
    return count;
}

/* A distribution-free interval between two order statistics, at the effective sample size. */
static void quantile_interval(const struct campaign_metric *metric, double share, uint64_t censored,
                              const struct level *level, struct campaign_interval *out)
{
    double size = floor(effective_size(metric, campaign_metric_quantile(metric, share), level));
    double step = (double)metric->count / size; /* Values per effective value. */
    censored = censored_values(metric, size, censored);
    uint64_t count = (uint64_t)size + censored;
    uint64_t low = tail(count, share, level->miss);
    uint64_t high = tail(count, 1 - share, level->miss);
    *out = (struct campaign_interval){.low = (double)-INFINITY, .high = (double)INFINITY};
    if (low > censored) {
        out->low = metric->values[(size_t)(((double)(low - censored) - 0.5) * step)];
    }
    if (high > censored) {
        out->high = metric->values[metric->count - 1 - (size_t)(((double)(high - censored) - 0.5) * step)];
    }
}

/* --- means --- */

/* The interval for a proportion (Wilson, 1927). */
static void wilson_interval(double hits, double count, uint64_t censored, double z,
                            struct campaign_interval *out)
{
    double all = count + (double)censored;
    double wide = z * z / all;
    for (int end = 0; end < 2; end++) {
        double share = (end == 0 ? hits : hits + (double)censored) / all;
        double middle = (share + wide / 2) / (1 + wide);
        double margin = z * sqrt(share * (1 - share) / all + wide / all / 4) / (1 + wide);
        *(end == 0 ? &out->low : &out->high) = end == 0 ? fmax(middle - margin, 0) : fmin(middle + margin, 1);
    }
    if (hits == 0) { /* The formula gives 0 only up to rounding. */
        out->low = 0;
    }
    if (hits == count) {
        out->high = 1;
    }
}

/* A caller of the library may leave a metric without a name. */
static bool is_in_seconds_or_bytes(const struct campaign_metric *metric)
{
    if (!metric->name) {
        return false;
    }

    const char *unit = campaign_metric_unit(metric->name, &metric->declared);
    return strcmp(unit, "s") == 0 || strcmp(unit, "bytes") == 0;
}

static void mean_interval(const struct campaign_metric *metric, uint64_t censored, const struct level *level,
                          struct campaign_interval *out)
{
    double count = (double)metric->count;
    double runs = run_count(metric);
    double sum = 0;
    double squares = 0;
    bool is_share = !is_in_seconds_or_bytes(metric);
    for (size_t i = 0; i < metric->count; i++) {
        sum += metric->values[i];
        is_share &= metric->values[i] == 0 || metric->values[i] == 1;
    }
    if (is_share) {
        double size = effective_size(metric, 0, level);
        wilson_interval(sum * size / count, size, censored_values(metric, size, censored), level->z, out);
        return;
    }
    *out = (struct campaign_interval){.low = (double)-INFINITY, .high = (double)INFINITY};
    if (runs < 2 || censored > 0) { /* One censored value could move the mean arbitrarily. */
        return;
    }
    double mean = sum / count;
    for (size_t i = 0; i < (size_t)runs; i++) {
        double residual = is_clustered(metric) ? metric->sums[i].sum - mean * metric->sums[i].count
                                               : metric->values[i] - mean;
        /* A run with many values pulls the mean towards itself, which shrinks its residual. */
        double weight = (is_clustered(metric) ? metric->sums[i].count : 1) / count;
        squares += residual * residual / (1 - weight);
    }
    double margin = campaign_student((uint64_t)runs - 1, level->z) * sqrt(squares) / count;
    *out = (struct campaign_interval){.low = mean - margin, .high = mean + margin};
}

void campaign_interval_clip_share(const struct campaign_metric *metric, struct campaign_interval *interval)
{
    bool is_bounded = isfinite(interval->low) && isfinite(interval->high);
    if (is_bounded && metric->values[0] >= 0 && metric->values[metric->count - 1] <= 1) {
        interval->low = fmax(interval->low, 0);
        interval->high = fmin(interval->high, 1);
    }
}

static bool find(const struct campaign_metric *metric, const char *stat, uint64_t censored,
                 const struct level *level, struct campaign_interval *out)
{
    double share = script_quantile_share(stat);
    if (share == share) {
        quantile_interval(metric, share, censored, level, out);
        return true;
    }
    if (strcmp(stat, "mean") == 0) {
        mean_interval(metric, censored, level, out);
        if (metric->name && campaign_metric_is_share(metric->name, &metric->declared)) {
            campaign_interval_clip_share(metric, out);
        }
        return true;
    }
    return false;
}

bool campaign_interval(const struct campaign_metric *metric, const char *stat, uint64_t censored,
                       struct campaign_interval *out)
{
    return find(metric, stat, censored, &single_level, out);
}

/* --- ratios --- */

/* Did the same seeds record values at both points? */
static bool is_paired(const struct campaign_metric *top, const struct campaign_metric *bottom)
{
    bool is_same = top->sum_count == bottom->sum_count && top->sum_count > 2;
    for (size_t i = 0; i < top->sum_count && is_same; i++) {
        is_same = top->sums[i].seed == bottom->sums[i].seed;
    }
    return is_same;
}

static double mean_of(const struct campaign_metric *metric)
{
    double sum = 0;
    for (size_t i = 0; i < metric->sum_count; i++) {
        sum += metric->sums[i].sum;
    }
    return sum / (double)metric->count;
}

/* A ratio of means, paired by seed to cancel shared randomness: all r for which the mean of "top - r *
 * bottom" may be 0 (Fieller, 1954). Returns false if the denominator may be 0. */
static bool fieller_interval(const struct campaign_metric *top, const struct campaign_metric *bottom,
                             struct campaign_interval *out)
{
    double runs = (double)top->sum_count;
    double above = mean_of(top);
    double below = mean_of(bottom);
    double squares[3] = {0}; /* Sums of residual products: top², top × bottom, bottom². */
    for (size_t i = 0; i < top->sum_count; i++) {
        double up = (top->sums[i].sum - above * top->sums[i].count) * runs / (double)top->count;
        double down = (bottom->sums[i].sum - below * bottom->sums[i].count) * runs / (double)bottom->count;
        squares[0] += up * up;
        squares[1] += up * down;
        squares[2] += down * down;
    }
    double t = campaign_student(top->sum_count - 1, single_level.z);
    double margin = t * t / runs / (runs - 1);
    double a = below * below - margin * squares[2];
    double b = above * below - margin * squares[1];
    double c = above * above - margin * squares[0];
    if (a <= 0) {
        return false;
    }
    double root = sqrt(fmax(b * b - a * c, 0));
    *out = (struct campaign_interval){.low = (b - root) / a, .high = (b + root) / a};
    return true;
}

bool campaign_interval_ratio(const struct campaign_metric *top, uint64_t top_censored,
                             const struct campaign_metric *bottom, uint64_t bottom_censored, const char *stat,
                             struct campaign_interval *out)
{
    struct campaign_interval above;
    struct campaign_interval below;
    if (strcmp(stat, "mean") == 0 && top_censored + bottom_censored == 0 && is_paired(top, bottom) &&
        fieller_interval(top, bottom, out)) {
        return true;
    }
    if (!find(top, stat, top_censored, &joint_level, &above) ||
        !find(bottom, stat, bottom_censored, &joint_level, &below)) {
        return false;
    }
    *out = (struct campaign_interval){.low = (double)-INFINITY, .high = (double)INFINITY};
    if (above.low >= 0 && below.low >= 0) { /* Otherwise the sign is unknown. */
        out->low = isfinite(below.high) && below.high > 0 ? above.low / below.high : 0;
        out->high = below.low > 0 ? above.high / below.low : (double)INFINITY;
    }
    return true;
}

void campaign_interval_distance(double distance, uint64_t count, uint64_t censored,
                                struct campaign_interval *out)
{
    double all = (double)(count + censored);
    double margin = sqrt(log(1 / single_level.miss) / (2 * all)) + (double)censored / all;
    *out = (struct campaign_interval){.low = fmax(distance - margin, 0), .high = fmin(distance + margin, 1)};
}
