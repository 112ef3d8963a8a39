/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/sharding.h"

#include "sim/base/memory.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

uint64_t campaign_block_offset(uint64_t size, uint64_t seed)
{
    assert(size > 0);
    return (seed % size + size - 1) % size;
}

uint64_t campaign_block_of(uint64_t size, uint64_t seed_first, uint64_t seed)
{
    assert(seed >= seed_first);
    return (seed - seed_first + campaign_block_offset(size, seed_first)) / size;
}

uint64_t campaign_block_size(const struct campaign_plan *plan, const struct campaign_unit *unit)
{
    uint64_t size = unit->scenario->seeds_per_boot;
    bool alternates_units = plan->is_by_seed && plan->unit_count > 1; /* Then no worker shares a boot. */
    if (size <= 1 || plan->shard_count <= 1 || unit->scenario->exhaust || alternates_units) {
        return 1;
    }

    uint64_t boot_count = campaign_block_of(size, unit->seed_first, unit->seed_last) + 1;
    return boot_count >= plan->shard_count ? size : 1;
}

/* One shard's part of a unit: the block `first`, and every shard_count-th after it. */
struct share {
    uint64_t size;
    uint64_t first;
    uint64_t absent_count; /* The seeds of its first block that precede the range. */
};

static struct share share_of(const struct campaign_plan *plan, const struct campaign_unit *unit)
{
    uint64_t shards = plan->shard_count;
    struct share share = {.size = campaign_block_size(plan, unit),
                          .first = (plan->shard + shards - unit->start % shards) % shards};
    if (share.first == 0) {
        share.absent_count = campaign_block_offset(share.size, unit->seed_first);
    }
    return share;
}

bool campaign_shard_has(const struct campaign_plan *plan, const struct campaign_unit *unit, uint64_t seed)
{
    struct share share = share_of(plan, unit);
    return campaign_block_of(share.size, unit->seed_first, seed) % plan->shard_count == share.first;
}

uint64_t campaign_shard_count_before(const struct campaign_plan *plan, const struct campaign_unit *unit,
                                     uint64_t seed)
{
    struct share share = share_of(plan, unit);
    uint64_t block = campaign_block_of(share.size, unit->seed_first, seed);
    uint64_t own_blocks = block / plan->shard_count + (block % plan->shard_count > share.first);
    uint64_t count = own_blocks * share.size;
    if (campaign_shard_has(plan, unit, seed)) {
        count += campaign_block_offset(share.size, seed);
    }

    assert(count >= share.absent_count);
    return count - share.absent_count;
}

uint64_t campaign_shard_seed(const struct campaign_plan *plan, const struct campaign_unit *unit, uint64_t nth)
{
    struct share share = share_of(plan, unit);
    uint64_t place = nth + share.absent_count;
    uint64_t block = share.first + place / share.size * plan->shard_count;
    return unit->seed_first +
           (block * share.size + place % share.size - campaign_block_offset(share.size, unit->seed_first));
}

struct card {
    struct campaign_unit *unit;
    double events;
};

/* A scenario without a measured cost is assumed to be the most expensive. */
static double cost_of(const struct campaign_unit *unit, const struct campaign_cost *costs, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (strcmp(costs[i].name, unit->scenario->name) == 0 &&
            strcmp(costs[i].file, unit->scenario->file) == 0) {
            return costs[i].events;
        }
    }
    return 1e300;
}

/* By descending cost, then in plan order. */
static int compare(const void *a, const void *b)
{
    const struct card *left = a;
    const struct card *right = b;
    if (left->events != right->events) {
        return left->events > right->events ? -1 : 1;
    }
    return (left->unit > right->unit) - (left->unit < right->unit);
}

void campaign_deal(struct campaign_plan *plan, const struct campaign_cost *costs, size_t cost_count)
{
    struct card *cards = sim_allocate(plan->unit_count * sizeof cards[0]);
    for (size_t i = 0; i < plan->unit_count; i++) {
        cards[i].unit = &plan->units[i];
        cards[i].events = cost_count > 0 ? cost_of(cards[i].unit, costs, cost_count) : 0;
    }
    qsort(cards, plan->unit_count, sizeof cards[0], compare);
    uint64_t start = 0;
    for (size_t i = 0; i < plan->unit_count; i++) {
        struct campaign_unit *unit = cards[i].unit;
        unit->start = start;
        if (unit->seed_last >= unit->seed_first) {
            start +=
                campaign_block_of(campaign_block_size(plan, unit), unit->seed_first, unit->seed_last) + 1;
        }
    }
    free(cards);
}
