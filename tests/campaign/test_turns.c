/* The order of a fuzz campaign's tasks, on every range of seeds up to a few periods. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/sharding.h"
#include "sim/campaign/turns.h"

#include <criterion/criterion.h>

enum { PASS = 8, PERIOD = 20, CASES = 3, SEEDS_MAX = 5 * PERIOD, UNIT_COUNT = 3 };

static const char *const passing_tags[] = {"swarm", "first-pass:8/20", NULL};
static const char *const cyclic_tags[] = {"swarm", "first-pass:3/3", NULL};
static const char *const plain_tags[] = {"swarm", NULL};
static const struct script_scenario scenarios[UNIT_COUNT] = {{.tags = passing_tags, .seeds_per_boot = 4},
                                                             {.tags = cyclic_tags, .seeds_per_boot = 21},
                                                             {.tags = plain_tags, .seeds_per_boot = 8}};

struct order {
    size_t count;
    size_t units[UNIT_COUNT * SEEDS_MAX];
    uint64_t seeds[UNIT_COUNT * SEEDS_MAX];
};

/* Also asserts that each task can be found again by its seed, as --resume needs. */
static struct order order_of(uint64_t first, uint64_t last, uint32_t shard, uint32_t shard_count)
{
    struct campaign_unit units[UNIT_COUNT];
    struct campaign_plan plan = {.units = units,
                                 .unit_count = UNIT_COUNT,
                                 .shard = shard,
                                 .shard_count = shard_count,
                                 .takes_turns = true};
    for (size_t slot = 0; slot < UNIT_COUNT; slot++) {
        units[slot] =
            (struct campaign_unit){.scenario = &scenarios[slot], .seed_first = first, .seed_last = last};
    }
    campaign_deal(&plan, NULL, 0);
    for (size_t slot = 0; slot < UNIT_COUNT; slot++) {
        plan.task_count += campaign_unit_task_count(&plan, &units[slot]);
    }

    struct order order = {.count = plan.task_count};
    for (uint64_t task = 0; task < plan.task_count; task++) {
        uint64_t found = 0;
        campaign_plan_task(&plan, task, &order.units[task], &order.seeds[task]);
        if (!campaign_plan_find(&plan, order.units[task], order.seeds[task], &found) || found != task) {
            cr_assert_fail("seeds %lu..%lu: task %lu is found as %lu", first, last, task, found);
        }
    }
    return order;
}

Test(campaign_turns, each_case_of_a_pass_has_a_turn_before_any_other_seed)
{
    for (uint64_t first = 1; first <= 2 * PERIOD; first++) {
        for (uint64_t last = first; last < first + 3 * PERIOD; last++) {
            uint32_t missing_cases = 0;
            for (uint64_t seed = first; seed <= last; seed++) {
                missing_cases |= (uint32_t)((seed - 1) % PERIOD < PASS) << (seed - 1) % PERIOD;
            }

            const struct order order = order_of(first, last, 0, 1);
            for (size_t task = 0; missing_cases != 0; task++) {
                uint32_t own_case = order.units[task] == 0 ? 1u << (order.seeds[task] - 1) % PERIOD : 0;
                if ((own_case & ~missing_cases) != 0) {
                    cr_assert_fail("seeds %lu..%lu: %lu comes too early", first, last, order.seeds[task]);
                }
                missing_cases &= ~own_case;
            }
        }
    }
}

Test(campaign_turns, any_range_gets_as_many_cases_of_the_pass_as_one_from_seed_1)
{
    for (uint64_t first = 1; first <= 2 * PERIOD; first++) {
        for (uint64_t count = 2; count <= 2 * PERIOD; count++) {
            const struct campaign_unit unit = {.scenario = &scenarios[0],
                                               .seed_first = first,
                                               .seed_last = first + count - 1};
            uint32_t cases = 0;
            for (uint64_t seed = unit.seed_first; seed <= unit.seed_last; seed++) {
                cases |= (uint32_t)((seed - 1) % PERIOD < PASS) << (seed - 1) % PERIOD;
            }

            uint64_t added = 0;
            for (uint64_t left = campaign_turns_missing_seeds(&unit, &added); left > 0; left--, added++) {
                uint32_t own_case = 1u << (added - 1) % PERIOD;
                cr_assert(added > unit.seed_last && (added - 1) % PERIOD < PASS && !(cases & own_case));
                cases |= own_case;
            }
            cr_assert_eq((uint64_t)__builtin_popcount(cases), count < PASS ? count : PASS);
        }
    }
}

Test(campaign_turns, every_scenario_has_a_turn_before_a_cycle_of_cases_repeats)
{
    for (uint64_t first = 1; first <= 2 * PERIOD; first++) {
        const struct order order = order_of(first, first + 2 * PERIOD, 0, 1);
        size_t counts[UNIT_COUNT] = {0};
        for (size_t task = 0; counts[1] <= CASES; task++) {
            counts[order.units[task]]++;
        }
        cr_assert(counts[0] > 0 && counts[2] > 0 && counts[2] <= 4, "from seed %lu", first);
    }
}

Test(campaign_turns, shards_run_each_seed_once)
{
    for (uint64_t first = 1; first <= PERIOD + 1; first++) {
        for (uint64_t last = first; last < first + 3 * PERIOD; last += 3) {
            size_t count = 0;
            for (uint32_t shard = 0; shard < 3; shard++) {
                count += order_of(first, last, shard, 3).count;
            }
            cr_assert_eq(count, UNIT_COUNT * (last - first + 1));
        }
    }
}
