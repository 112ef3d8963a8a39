/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/night/retries.h"

#include "sim/base/affixes.h"
#include "sim/base/compare.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/statistics/grid.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

/* --- one scenario --- */

void campaign_retries_add(struct campaign_retries *retries, struct campaign_span span)
{
    assert(span.first <= span.last);
    if (!campaign_retries_has_span(retries, span)) {
        retries->spans = campaign_grow(retries->spans, retries->span_count, sizeof span);
        retries->spans[retries->span_count++] = span;
    }
}

bool campaign_retries_is_fresh(const struct campaign_retries *retries, uint64_t seed)
{
    return seed >= retries->fresh_first && seed <= retries->fresh_last;
}

bool campaign_retries_are_endless(const struct campaign_retries *retries)
{
    return retries->fresh_last == UINT64_MAX;
}

bool campaign_retries_has_seed(const struct campaign_retries *retries, uint64_t seed)
{
    for (size_t slot = 0; retries && slot < retries->span_count; slot++) {
        if (seed >= retries->spans[slot].first && seed <= retries->spans[slot].last) {
            return true;
        }
    }
    return false;
}

bool campaign_retries_has_span(const struct campaign_retries *retries, struct campaign_span span)
{
    for (size_t slot = 0; retries && slot < retries->span_count; slot++) {
        const struct campaign_span *own = &retries->spans[slot];
        if (own->first == span.first && own->last == span.last && own->is_sample == span.is_sample) {
            return true;
        }
    }
    return false;
}

uint64_t *campaign_retries_of_shard(const struct campaign_retries *retries, uint64_t shard,
                                    uint64_t shard_count, size_t *count)
{
    assert(shard < shard_count);
    uint64_t *seeds = NULL;
    size_t found_count = 0;
    for (size_t slot = 0; slot < retries->span_count; slot++) {
        const struct campaign_span *span = &retries->spans[slot];
        for (uint64_t place = 0; place <= span->last - span->first; place++) {
            uint64_t seed = span->first + place;
            bool runs_anyway =
                campaign_retries_is_fresh(retries, seed) && !campaign_retries_are_endless(retries);
            if (seed % shard_count == shard && !runs_anyway) {
                seeds = campaign_grow(seeds, found_count, sizeof seed);
                seeds[found_count++] = seed;
            }
        }
    }
    if (found_count > 0) {
        qsort(seeds, found_count, sizeof seeds[0], sim_compare_u64);
    }

    *count = 0;
    for (size_t slot = 0; slot < found_count; slot++) {
        if (*count == 0 || seeds[*count - 1] != seeds[slot]) {
            seeds[(*count)++] = seeds[slot];
        }
    }
    return seeds;
}

void campaign_retries_free(struct campaign_retries *retries)
{
    if (retries) {
        free(retries->spans);
        free(retries);
    }
}

/* --- the plan --- */

void campaign_unit_add_span(struct campaign_unit *unit, struct campaign_span span)
{
    if (!unit->retries) {
        unit->retries = sim_allocate(sizeof *unit->retries);
        unit->retries->fresh_first = unit->seed_first;
        unit->retries->fresh_last = unit->seed_last;
    }
    campaign_retries_add(unit->retries, span);
}

/* Each further range is a sample of its own, so it must meet the bounds by itself. */
static void add_further_ranges(struct campaign_plan *plan, const struct campaign_plan_options *options)
{
    for (struct campaign_unit *unit = plan->units; unit < plan->units + plan->unit_count; unit++) {
        bool has_own_seeds = unit->is_first_boot || unit->scenario->exhaust;
        for (uint32_t slot = 0; !has_own_seeds && slot < options->more_seed_count; slot++) {
            const struct campaign_seed_range *range = &options->more_seeds[slot];
            campaign_unit_add_span(unit, (struct campaign_span){range->first, range->last, true});
        }
    }
}

/* Whether the file has the entry's scenario, which a selection may have left out. */
static bool declares(const struct script_file *file, const struct campaign_remembered *entry)
{
    bool is_declared = false;
    for (uint32_t number = 0; number < script_count(file); number++) {
        const struct script_scenario *whole = script_get(file, number);
        for (uint32_t slot = 0; sim_starts_with(entry->name, whole->name) && slot < whole->point_count;
             slot++) {
            struct script_scenario *point = campaign_grid_scenario(whole, slot);
            is_declared |= strcmp(point->name, entry->name) == 0;
            campaign_grid_free(point);
        }
    }
    return is_declared;
}

static void maybe_add_entry(struct campaign_unit *unit, const struct campaign_remembered *entry)
{
    struct campaign_span runs;
    if (campaign_remembered_runs(entry, unit->scenario, &runs)) {
        campaign_unit_add_span(unit, runs);
    }
}

static void add_to_heirs(struct campaign_plan *plan, const struct campaign_remembered *entry)
{
    for (struct campaign_unit *unit = plan->units; unit < plan->units + plan->unit_count; unit++) {
        if (!unit->is_first_boot && campaign_remembered_has_heir(entry, unit->scenario) &&
            !declares(unit->file, entry)) {
            maybe_add_entry(unit, entry);
        }
    }
}

static bool is_declared(const struct campaign_plan *plan, const struct campaign_remembered *entry)
{
    bool is_found = false;
    for (size_t slot = 0; slot < plan->file_count; slot++) {
        is_found = is_found || declares(plan->files[slot], entry);
    }
    return is_found;
}

static void add_spans(struct campaign_plan *plan, const struct campaign_remembered_list *list)
{
    const struct script_scenario **scenarios =
        sim_allocate(plan->unit_count * sizeof(const struct script_scenario *));
    for (size_t slot = 0; slot < plan->unit_count; slot++) {
        scenarios[slot] = plan->units[slot].scenario;
    }

    for (const struct campaign_remembered *entry = list->items; entry < list->items + list->count; entry++) {
        size_t slot = campaign_remembered_find(entry, scenarios, plan->unit_count);
        if (slot < plan->unit_count) {
            maybe_add_entry(&plan->units[slot], entry);
        } else {
            add_to_heirs(plan, entry);
            plan->unselected_count += is_declared(plan, entry);
        }
    }
    free(scenarios);
}

/* Leaves only the scenarios that have remembered runs, and takes their own seeds away. If none has any, all run. */
static void keep_only_retried(struct campaign_plan *plan, const struct campaign_plan_options *options)
{
    assert(!options->exhaust);
    size_t count = 0;
    for (size_t slot = 0; slot < plan->unit_count; slot++) {
        struct campaign_unit unit = plan->units[slot];
        if (unit.retries && !options->has_seeds) {
            unit.seed_first = unit.retries->fresh_first = 1;
            unit.seed_last = unit.retries->fresh_last = 0;
        }
        if (unit.retries) {
            plan->units[count++] = unit;
        }
    }

    if (count > 0) {
        plan->unit_count = count;
        campaign_plan_recount(plan, options);
    }
}

static void add_tasks(struct campaign_plan *plan, size_t unit)
{
    size_t count = 0;
    uint64_t *seeds =
        campaign_retries_of_shard(plan->units[unit].retries, plan->shard, plan->shard_count, &count);
    for (size_t slot = 0; slot < count; slot++) {
        plan->retried = campaign_grow(plan->retried, plan->retried_count, sizeof plan->retried[0]);
        plan->retried[plan->retried_count++] = (struct campaign_retried_task){unit, seeds[slot]};
    }
    free(seeds);
}

void campaign_plan_add_retries(struct campaign_plan *plan, const struct campaign_plan_options *options,
                               const struct campaign_remembered_list *list)
{
    assert(plan->retried_count == 0);
    if (list && list->count > 0) {
        add_spans(plan, list);
    }
    if (list && list->is_whole_campaign) {
        keep_only_retried(plan, options);
    }
    add_further_ranges(plan, options);

    for (size_t unit = 0; unit < plan->unit_count; unit++) {
        if (plan->units[unit].retries) {
            add_tasks(plan, unit);
        }
    }
    if (plan->task_count != UINT64_MAX) {
        plan->task_count += plan->retried_count;
    }
}

uint64_t campaign_unit_retried_count(const struct campaign_plan *plan, size_t unit)
{
    uint64_t count = 0;
    for (size_t slot = 0; slot < plan->retried_count; slot++) {
        count += plan->retried[slot].unit == unit;
    }
    return count;
}
