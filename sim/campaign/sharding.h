/* How the seeds of a plan are dealt to its shards. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_SHARDING_H
#define SIM_CAMPAIGN_SHARDING_H

#include "sim/campaign/plan.h"

/* Set each unit's `start`. Seeds are dealt one by one, the dearest scenarios first: so no two
 * shards differ by more than the dearest run. Without costs scenarios go as they come. */
void campaign_deal(struct campaign_plan *plan, const struct campaign_cost *costs, size_t cost_count);

#endif
