/* How many runs of a plan fit into the host's memory at once. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_WORKERS_MEMORY_FIT_H
#define SIM_CAMPAIGN_WORKERS_MEMORY_FIT_H

#include "sim/campaign/plan.h"

/* Returns false with `error` if not even one does. */
bool campaign_memory_suffices(const struct campaign_plan *plan, char error[SCRIPT_TEXT_MAX]);
/* At most `workers`, and at least one. Says on stderr if they are fewer. */
uint32_t campaign_workers_that_fit(const struct campaign_plan *plan, uint32_t workers);

#endif
