/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/failure_rate.h"

#include "sim/campaign/memory.h"
#include "sim/campaign/workers/pool.h"
#include "sim/world/target/target.h"

#include <assert.h>
#include <stdlib.h>

/* One task of the pool. */
struct group {
    const struct campaign_condition *condition;
    uint32_t first;
    uint32_t count;
};

struct measurement {
    const struct campaign_rate_experiment *experiment;
    struct group *groups;
    size_t group_count;
};

enum campaign_recurrence campaign_recurrence_of(enum script_verdict verdict, bool is_same_failure)
{
    switch (verdict) {
    case SCRIPT_HELD:
        return CAMPAIGN_RERUN_HELD;
    case SCRIPT_VIOLATED:
        return is_same_failure ? CAMPAIGN_RERUN_FAILED : CAMPAIGN_RERUN_OTHER;
    case SCRIPT_WRONG:
        return CAMPAIGN_RERUN_OTHER;
    case SCRIPT_UNJUDGED:
    case SCRIPT_INAPPLICABLE:
        break;
    }
    return CAMPAIGN_RERUN_LOST;
}

uint64_t campaign_rerun_cost_us(const struct sim_target *target, uint64_t time_ns, uint64_t events)
{
    if (sim_target_can(target, SIM_CAN_PROCESSES)) {
        return 300000 + time_ns / 40000;
    }
    return 700 + events;
}

static void work(void *context, uint64_t task, struct base_buffer *result)
{
    const struct measurement *measurement = context;
    const struct campaign_rate_experiment *experiment = measurement->experiment;
    const struct group *group = &measurement->groups[task];
    struct campaign_rerun reruns[CAMPAIGN_RERUN_GROUP_MAX] = {0};

    experiment->run(experiment->context, group->condition->subject, group->first, group->count, reruns);
    for (uint32_t slot = 0; slot < group->count; slot++) {
        base_put_u8(result, (uint8_t)reruns[slot].recurrence);
        base_put_u64(result, reruns[slot].cost_us);
    }
}

/* `result` is empty if the worker died. */
static bool count_group(void *context, uint64_t task, struct base_bytes result)
{
    const struct measurement *measurement = context;
    const struct campaign_rate_experiment *experiment = measurement->experiment;
    const struct group *group = &measurement->groups[task];
    struct campaign_rate *rate = group->condition->rate;
    struct base_reader reader;
    base_reader_init(&reader, result);

    for (uint32_t slot = 0; slot < group->count; slot++) {
        struct campaign_rerun rerun = {.recurrence = CAMPAIGN_RERUN_LOST};
        if (result.size > 0) {
            rerun.recurrence = (enum campaign_recurrence)base_get_u8(&reader);
            rerun.cost_us = base_get_u64(&reader);
        }

        rate->tried++;
        rate->runs += rerun.recurrence != CAMPAIGN_RERUN_LOST;
        rate->failed += rerun.recurrence == CAMPAIGN_RERUN_FAILED;
        rate->other += rerun.recurrence == CAMPAIGN_RERUN_OTHER;
        if (experiment->counted) {
            experiment->counted(experiment->context, group->condition->subject, group->first + slot, rerun);
        }
    }
    assert(!reader.failed);
    return true;
}

static bool count_lost_group(void *context, uint64_t task, const char *why)
{
    (void)why;
    return count_group(context, task, base_bytes_of(""));
}

static bool is_over(void *context)
{
    const struct campaign_rate_experiment *experiment = ((const struct measurement *)context)->experiment;
    return experiment->is_over && experiment->is_over(experiment->context);
}

static void add_groups(struct measurement *measurement, const struct campaign_condition *condition)
{
    uint32_t size = condition->group_size > 0 ? condition->group_size : 1;
    assert(size <= CAMPAIGN_RERUN_GROUP_MAX);

    for (uint32_t first = condition->rate->tried; first < condition->wanted; first += size) {
        uint32_t left = condition->wanted - first;
        measurement->groups =
            campaign_grow(measurement->groups, measurement->group_count, sizeof(struct group));
        measurement->groups[measurement->group_count++] =
            (struct group){condition, first, left < size ? left : size};
    }
}

bool campaign_rates_measure(const struct campaign_rate_experiment *experiment,
                            const struct campaign_condition *conditions, size_t count)
{
    struct measurement measurement = {.experiment = experiment};
    for (size_t slot = 0; slot < count; slot++) {
        add_groups(&measurement, &conditions[slot]);
    }

    size_t tasks = measurement.group_count;
    const struct campaign_pool pool = {.context = &measurement,
                                       .workers =
                                           tasks < experiment->jobs ? (uint32_t)tasks : experiment->jobs,
                                       .tasks = tasks,
                                       .work = work,
                                       .watch = {.run_ns = experiment->run_ns, .interrupt = script_interrupt},
                                       .done = count_group,
                                       .lost = count_lost_group,
                                       .is_over = is_over};
    bool is_whole = tasks == 0 || (!is_over(&measurement) && campaign_pool_run(&pool) == tasks);
    free(measurement.groups);
    return is_whole;
}

uint32_t campaign_rate_conclusive_runs(const struct campaign_rate *rate)
{
    assert(rate->failed + rate->other <= rate->runs);
    return rate->runs - rate->other;
}

double campaign_rates_p_value(const struct campaign_rate *with, const struct campaign_rate *without)
{
    uint32_t runs = campaign_rate_conclusive_runs(without);
    uint32_t failed = with->failed + without->failed;
    uint32_t least = failed > with->runs ? failed - with->runs : 0;
    double weight = 1;
    double tail = 0;
    double all = 0;
    for (uint32_t k = least; k <= failed && k <= runs; k++) {
        all += weight;
        tail = (tail + (k <= without->failed ? weight : 0)) / all;
        weight *= (double)(runs - k) * (failed - k) / ((double)(k + 1) * (with->runs + k + 1 - failed)) / all;
        all = 1; /* Normalizing at each step avoids overflow. */
    }
    return tail;
}

/* The measured share is only an estimate. Laplace's rule of succession allows for that: after f failures in n runs, the
 * next run misses the failure with probability (n - f + 1) / (n + 2). */
uint32_t campaign_rate_seeds_needed(const struct campaign_rate *rate)
{
    uint32_t seeds = 0;
    double all_miss = 1;
    while (rate->failed > 0 && all_miss > 0.01) {
        all_miss *= (double)(rate->tried + seeds - rate->failed + 1) / (rate->tried + seeds + 2);
        seeds++;
    }
    return seeds;
}
