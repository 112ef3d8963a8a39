/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/statistics/rank_test.h"

#include <criterion/criterion.h>
#include <math.h>

enum { COUNT = 9 };

/* Mann and Whitney's U for the values whose bits are set. */
static double wins(const double *values, unsigned chosen)
{
    double sum = 0;
    for (unsigned i = 0; i < COUNT; i++) {
        for (unsigned j = 0; j < COUNT; j++) {
            if ((chosen >> i & 1) && !(chosen >> j & 1)) {
                sum += (values[i] > values[j]) + (values[i] == values[j]) / 2.0;
            }
        }
    }
    return sum;
}

static double share_with_wins(const double *values, int size, double least, double *most)
{
    double all = 0;
    double reaching = 0;
    for (unsigned chosen = 0; chosen < 1U << COUNT; chosen++) {
        if (__builtin_popcount(chosen) == size) {
            all++;
            reaching += wins(values, chosen) >= least;
            *most = fmax(*most, wins(values, chosen));
        }
    }
    return reaching / all;
}

Test(rank_test, equals_the_count_of_all_splits_with_and_without_ties)
{
    for (unsigned round = 0; round < 200; round++) {
        double values[COUNT];
        for (unsigned i = 0; i < COUNT; i++) {
            values[i] = ((round * COUNT + i) * 2654435761U >> 13) % (1 + round % 23);
        }
        unsigned size = 1 + round % (COUNT - 1);
        struct campaign_sample high = {values, size};
        struct campaign_sample low = {values + size, COUNT - size};
        double most = 0;
        double tail = share_with_wins(values, (int)size, wins(values, (1U << size) - 1), &most);
        double smallest = share_with_wins(values, (int)size, most, &most);
        cr_assert_float_eq(campaign_rank_test(low, high), tail, 1e-9, "round %u", round);
        cr_assert_float_eq(campaign_rank_test_floor(low, high), smallest, 1e-9, "round %u", round);
    }
}

Test(rank_test, a_few_unusual_values_among_many_ties_are_not_significant)
{
    const double zeros[300] = {0};
    const double rare[300] = {1, 1, 1, 1}; /* Four coins fall on one side once in 16 times. */
    double tail =
        campaign_rank_test((struct campaign_sample){zeros, 300}, (struct campaign_sample){rare, 300});
    cr_assert_float_eq(tail, 1.0 / 16, 0.01);
}
