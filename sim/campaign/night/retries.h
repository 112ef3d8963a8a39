/* The runs of a campaign beside its main range of seeds: remembered ones, and those of a repeated --seed or --seeds.
 * They are the first tasks of its plan, and join the tallies of their scenarios. Such a run
 * belongs to shard (seed mod shards) + 1, unless it is among the fresh seeds anyway.
 * Fresh seeds without an end may never reach it, so they do not count. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_NIGHT_RETRIES_H
#define SIM_CAMPAIGN_NIGHT_RETRIES_H

#include "sim/campaign/night/remembered.h"
#include "sim/campaign/plan.h"

/* What one scenario repeats, in all shards together. */
struct campaign_retries {
    struct campaign_span *spans; /* Spans may overlap. */
    size_t span_count;
    uint64_t fresh_first, fresh_last;
};

struct campaign_retried_task {
    size_t unit;
    uint64_t seed;
};

void campaign_retries_add(struct campaign_retries *retries, struct campaign_span span);
bool campaign_retries_is_fresh(const struct campaign_retries *retries, uint64_t seed);
bool campaign_retries_are_endless(const struct campaign_retries *retries);
/* These two accept NULL. */
bool campaign_retries_has_seed(const struct campaign_retries *retries, uint64_t seed);
bool campaign_retries_has_span(const struct campaign_retries *retries, struct campaign_span span);
/* The seeds beyond the fresh ones that a shard, counted from 0, must run. They ascend, and are for free(). */
uint64_t *campaign_retries_of_shard(const struct campaign_retries *retries, uint64_t shard,
                                    uint64_t shard_count, size_t *count);
/* Accepts NULL. */
void campaign_retries_free(struct campaign_retries *retries);

void campaign_unit_add_span(struct campaign_unit *unit, struct campaign_span span);
/* Call once, when the plan has all its units and seeds. `list` may be NULL. */
void campaign_plan_add_retries(struct campaign_plan *plan, const struct campaign_plan_options *options,
                               const struct campaign_remembered_list *list);
/* How many of the plan's retried tasks belong to this unit. */
uint64_t campaign_unit_retried_count(const struct campaign_plan *plan, size_t unit);

#endif
