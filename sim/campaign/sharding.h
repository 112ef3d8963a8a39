/* Assigns a plan's seeds to shards. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_SHARDING_H
#define SIM_CAMPAIGN_SHARDING_H

#include "sim/campaign/plan.h"

/* Sets each unit's `start`. Seeds, or whole boots, are assigned round-robin, the most expensive scenarios first.
 * Without costs, plan order is used. */
void campaign_deal(struct campaign_plan *plan, const struct campaign_cost *costs, size_t cost_count);

#endif
