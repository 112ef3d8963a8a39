/* Tied values share the mean of their ranks. Ranks are doubled, so that this mean is an integer. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/statistics/rank_test.h"
#include "sim/base/memory.h"

#include <assert.h>
#include <math.h>
#include <stdbool.h>
#include <stdlib.h>

/* Up to this product of a sample's size and the pool's, the splits are counted exactly. That takes about twice
 * its square in additions. */
enum { EXACT_PRODUCT_MAX = 5000 };

struct ranked {
    double value;
    size_t rank;
    bool is_chosen;
};

/* Both samples in ascending order. The smaller one is "chosen". If that is `low`, all signs are flipped, so the
 * question is always whether the chosen values rank high. */
struct pool {
    struct ranked *items;
    size_t count;
    size_t chosen_count;
    size_t chosen_sum; /* Of their ranks. */
};

static int compare_values(const void *a, const void *b)
{
    const struct ranked *left = a;
    const struct ranked *right = b;
    return (left->value > right->value) - (left->value < right->value);
}

static void assign_ranks(struct pool *pool)
{
    for (size_t first = 0, end = 0; first < pool->count; first = end) {
        while (end < pool->count && compare_values(&pool->items[end], &pool->items[first]) == 0) {
            end++;
        }
        for (struct ranked *item = pool->items + first; item < pool->items + end; item++) {
            item->rank = first + 1 + end;
            if (item->is_chosen) {
                pool->chosen_count++;
                pool->chosen_sum += item->rank;
            }
        }
    }
}

static struct pool pool_of(struct campaign_sample low, struct campaign_sample high)
{
    assert(low.count > 0 && high.count > 0);
    bool is_flipped = low.count < high.count;
    double sign = is_flipped ? -1 : 1;
    struct pool pool = {.count = low.count + high.count};
    pool.items = sim_allocate(pool.count * sizeof *pool.items);
    for (size_t i = 0; i < low.count; i++) {
        pool.items[i] = (struct ranked){.value = sign * low.values[i], .is_chosen = is_flipped};
    }
    for (size_t i = 0; i < high.count; i++) {
        pool.items[low.count + i] = (struct ranked){.value = sign * high.values[i], .is_chosen = !is_flipped};
    }
    qsort(pool.items, pool.count, sizeof *pool.items, compare_values);
    assign_ranks(&pool);
    return pool;
}

static double log_binomial(size_t count, size_t chosen)
{
    assert(chosen <= count);
    return lgamma((double)count + 1) - lgamma((double)chosen + 1) - lgamma((double)(count - chosen) + 1);
}

static double exact_tail(const struct pool *pool)
{
    /* ways[size * width + sum] counts the subsets of the items so far with that size and sum of ranks. */
    size_t width = 2 * pool->count * pool->chosen_count + 1;
    double *ways = sim_allocate((pool->chosen_count + 1) * width * sizeof *ways);
    ways[0] = 1;
    for (size_t i = 0; i < pool->count; i++) {
        size_t rank = pool->items[i].rank;
        for (size_t size = pool->chosen_count; size > 0; size--) {
            for (size_t sum = rank; sum <= size * rank; sum++) {
                ways[size * width + sum] += ways[(size - 1) * width + sum - rank];
            }
        }
    }
    double tail = 0;
    for (size_t sum = pool->chosen_sum; sum < width; sum++) {
        tail += ways[pool->chosen_count * width + sum];
    }
    free(ways);
    return tail / exp(log_binomial(pool->count, pool->chosen_count));
}

/* The correction for continuity is half of the widest gap between ranks. With many ties, the usual half rank
 * would make a few unusual values look significant. */
static double normal_tail(const struct pool *pool)
{
    double count = (double)pool->count;
    double chosen = (double)pool->chosen_count;
    double squares = 0;
    double gap = 0;
    for (size_t i = 0; i < pool->count; i++) {
        squares += pow((double)pool->items[i].rank - (count + 1), 2);
        if (i > 0) {
            gap = fmax(gap, (double)(pool->items[i].rank - pool->items[i - 1].rank));
        }
    }
    if (squares == 0) {
        return 1;
    }
    double variance = chosen * (count - chosen) / (count * (count - 1)) * squares;
    double excess = (double)pool->chosen_sum - chosen * (count + 1) - gap / 2;
    return erfc(excess / sqrt(2 * variance)) / 2;
}

double campaign_rank_test(struct campaign_sample low, struct campaign_sample high)
{
    struct pool pool = pool_of(low, high);
    double tail =
        pool.count * pool.chosen_count <= EXACT_PRODUCT_MAX ? exact_tail(&pool) : normal_tail(&pool);
    free(pool.items);
    return tail;
}

/* The most extreme splits choose the highest values. They differ only among the ties at that boundary. */
double campaign_rank_test_floor(struct campaign_sample low, struct campaign_sample high)
{
    struct pool pool = pool_of(low, high);
    size_t boundary = pool.count - pool.chosen_count;
    size_t ties = 0;
    size_t chosen_ties = 0;
    for (size_t i = 0; i < pool.count; i++) {
        if (pool.items[i].rank == pool.items[boundary].rank) {
            ties++;
            chosen_ties += i >= boundary;
        }
    }
    free(pool.items);
    return exp(log_binomial(ties, chosen_ties) - log_binomial(pool.count, pool.chosen_count));
}

double campaign_rank_test_size_floor(size_t low_count, size_t high_count)
{
    return exp(-log_binomial(low_count + high_count, high_count));
}
