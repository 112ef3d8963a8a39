/* Assigns a plan's seeds to shards. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_SHARDING_H
#define SIM_CAMPAIGN_SHARDING_H

#include "sim/campaign/plan.h"

/* Sets each unit's `start`. Seeds, or whole boots, are assigned round-robin, the most expensive scenarios first.
 * Without costs, plan order is used. */
void campaign_deal(struct campaign_plan *plan, const struct campaign_cost *costs, size_t cost_count);

/* Shards take a unit's seeds in turn, in blocks. A block is one seed, or the seeds of one boot. The first and the last
 * block are smaller if the range of seeds cuts through their boots. */
/* Whole boots, unless a shard would then get none. */
uint64_t campaign_block_size(const struct campaign_plan *plan, const struct campaign_unit *unit);

/* How many seeds precede this one in a whole block. */
uint64_t campaign_block_offset(uint64_t size, uint64_t seed);
/* The number of a seed's block, where that of `seed_first` is 0. */
uint64_t campaign_block_of(uint64_t size, uint64_t seed_first, uint64_t seed);

/* The following concern the plan's own shard. */
bool campaign_shard_has(const struct campaign_plan *plan, const struct campaign_unit *unit, uint64_t seed);
uint64_t campaign_shard_count_before(const struct campaign_plan *plan, const struct campaign_unit *unit,
                                     uint64_t seed);
/* `nth` counts from 0. */
uint64_t campaign_shard_seed(const struct campaign_plan *plan, const struct campaign_unit *unit,
                             uint64_t nth);

#endif
