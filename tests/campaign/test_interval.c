/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/statistics/interval.h"
#include "sim/campaign/statistics/student.h"

#include <criterion/criterion.h>
#include <math.h>

static double values[100000];

static struct campaign_metric first(size_t count)
{
    for (size_t i = 0; i < count; i++) {
        values[i] = (double)(i + 1);
    }
    return (struct campaign_metric){.values = values, .count = count};
}

/* Conover, Practical Nonparametric Statistics: for 20 values the 6th and the 15th bound the median. */
Test(campaign_interval, median_by_order)
{
    struct campaign_metric metric = first(20);
    struct campaign_interval found;
    cr_assert(campaign_interval(&metric, "median", 0, &found));
    cr_assert_eq(found.low, 6);
    cr_assert_eq(found.high, 15);
}

Test(campaign_interval, five_runs_say_nothing_of_a_median)
{
    struct campaign_metric metric = first(5);
    struct campaign_interval found;
    cr_assert(campaign_interval(&metric, "median", 0, &found));
    cr_assert(isinf(found.low) && isinf(found.high));
}

Test(campaign_interval, a_failed_run_may_have_come_to_anything)
{
    struct campaign_metric metric = first(18);
    struct campaign_interval found;
    cr_assert(campaign_interval(&metric, "median", 2, &found)); /* Of 20: the 6th and the 15th again. */
    cr_assert_eq(found.low, 4);
    cr_assert_eq(found.high, 15);
}

/* Agresti and Coull, 1998: 0 of 10 is 0 to 0.2775, 5 of 10 is 0.2366 to 0.7634. */
Test(campaign_interval, shares_after_wilson)
{
    double zeros[10] = {0};
    double halves[10] = {0, 0, 0, 0, 0, 1, 1, 1, 1, 1};
    struct campaign_metric metric = {.values = zeros, .count = 10};
    struct campaign_interval found;
    cr_assert(campaign_interval(&metric, "mean", 0, &found));
    cr_assert_float_eq(found.low, 0, 1e-12);
    cr_assert_float_eq(found.high, 0.2775, 1e-4);
    metric.values = halves;
    cr_assert(campaign_interval(&metric, "mean", 0, &found));
    cr_assert_float_eq(found.low, 0.2366, 1e-4);
    cr_assert_float_eq(found.high, 0.7634, 1e-4);
}

/* Student's table: 2.262 for 9 degrees of freedom. */
Test(campaign_interval, means_after_student)
{
    struct campaign_metric metric = first(10);
    struct campaign_interval found;
    cr_assert(campaign_interval(&metric, "mean", 0, &found));
    cr_assert_float_eq(found.high - 5.5, 2.262 * 3.02765 / sqrt(10), 2e-3);
    cr_assert_float_eq(found.high + found.low, 11, 1e-9);
}

Test(campaign_interval, extremes_have_none)
{
    struct campaign_metric metric = first(100000);
    struct campaign_interval found;
    cr_assert_not(campaign_interval(&metric, "max", 0, &found));
    cr_assert(campaign_interval(&metric, "p99", 0, &found));
    cr_assert(found.low > 98900 && found.low < 99000 && found.high > 99000 && found.high < 99100);
}

/* Student's test of top - r * bottom is at its bound at both ends; without pairs they lie further apart. */
Test(campaign_interval, means_of_two_points_seed_by_seed)
{
    struct campaign_run_sum tops[10];
    struct campaign_run_sum bottoms[10];
    double sorted[10];
    struct campaign_interval found;
    struct campaign_interval apart;
    struct campaign_metric bottom = first(10);
    struct campaign_metric top = {.values = sorted, .count = 10, .sums = tops, .sum_count = 10};
    for (size_t i = 0; i < 10; i++) {
        sorted[i] = 2 * values[i] + (i % 2 == 0 ? 0.1 : -0.1);
        tops[i] = (struct campaign_run_sum){.seed = i, .sum = sorted[i], .count = 1};
        bottoms[i] = (struct campaign_run_sum){.seed = i, .sum = values[i], .count = 1};
    }
    cr_assert(campaign_interval_ratio(&top, 0, &bottom, 0, "mean", &apart));
    bottom.sums = bottoms;
    bottom.sum_count = 10;
    cr_assert(campaign_interval_ratio(&top, 0, &bottom, 0, "mean", &found));
    cr_assert(found.low < 2 && found.high > 2);
    cr_assert(apart.low < 1.5 && apart.high > 3);
    for (int end = 0; end < 2; end++) {
        double ratio = end == 0 ? found.low : found.high;
        double sum = 0;
        double squares = 0;
        for (size_t i = 0; i < 10; i++) {
            double left = sorted[i] - ratio * values[i];
            sum += left;
            squares += left * left;
        }
        double deviation = sqrt((squares - sum * sum / 10) / 9);
        cr_assert_float_eq(fabs(sum / 10) / (deviation / sqrt(10)), 2.262, 2e-3);
    }
}

Test(campaign_interval, t_quantiles_are_exact)
{
    const double table[][2] = {{1, 12.7062047}, {2, 4.3026527},    {3, 3.1824463},
                               {10, 2.2281389}, {1000, 1.9623391}, {1001, 1.9623367}};
    for (size_t i = 0; i < sizeof table / sizeof table[0]; i++) {
        cr_assert_float_eq(campaign_student((uint64_t)table[i][0], 1.959963984540054), table[i][1], 1e-6);
    }
}

static double uniform(uint64_t *state)
{
    *state = *state * 6364136223846793005U + 1442695040888963407U;
    return (double)(*state >> 11) / 9007199254740992.0;
}

/* Of 400 samples of 30 runs, how many have `truth` in their interval. Values are uniform, and each
 * repeats its run's level with probability `alike`. */
static int covered(const char *stat, double truth, double alike, bool is_share)
{
    static double unsorted[30 * 40];
    struct campaign_run_sum sums[30];
    uint64_t state = 1;
    int count = 0;
    for (int repeat = 0; repeat < 400; repeat++) {
        struct campaign_metric metric = {.values = values,
                                         .unsorted = unsorted,
                                         .sums = sums,
                                         .sum_count = 30};
        struct campaign_interval found;
        for (size_t run = 0; run < 30; run++) {
            double level = uniform(&state);
            sums[run] = (struct campaign_run_sum){.seed = run, .count = (double)(10 + run)};
            for (size_t i = 0; i < 10 + run; i++) {
                double value = uniform(&state) < alike ? level : uniform(&state);
                value = is_share ? value < truth : value;
                sums[run].sum += value;
                unsorted[metric.count] = value;
                values[metric.count++] = value;
            }
        }
        campaign_metric_sort(&metric);
        cr_assert(campaign_interval(&metric, stat, 0, &found));
        count += found.low <= truth && truth <= found.high;
    }
    return count;
}

/* 380 are expected, with a standard deviation of 4.4. The upper bound catches useless intervals. */
Test(campaign_interval, coverage_holds_when_a_runs_values_are_correlated)
{
    for (int half = 0; half <= 2; half++) {
        const int counts[] = {covered("mean", 0.5, half / 2.0, false),
                              covered("median", 0.5, half / 2.0, false),
                              covered("p90", 0.9, half / 2.0, false), covered("mean", 0.3, half / 2.0, true)};
        for (size_t i = 0; i < sizeof counts / sizeof counts[0]; i++) {
            cr_expect(counts[i] >= 364 && counts[i] <= 398, "case %d/%zu: %d of 400", half, i, counts[i]);
        }
    }
}
