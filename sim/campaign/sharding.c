/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/sharding.h"

#include "sim/campaign/memory.h"

#include <stdlib.h>
#include <string.h>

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
    struct card *cards = campaign_alloc(plan->unit_count * sizeof cards[0]);
    for (size_t i = 0; i < plan->unit_count; i++) {
        cards[i].unit = &plan->units[i];
        cards[i].events = cost_count > 0 ? cost_of(cards[i].unit, costs, cost_count) : 0;
    }
    qsort(cards, plan->unit_count, sizeof cards[0], compare);
    uint64_t start = 0;
    for (size_t i = 0; i < plan->unit_count; i++) {
        cards[i].unit->start = start;
        start += cards[i].unit->seed_last - cards[i].unit->seed_first + 1;
    }
    free(cards);
}
