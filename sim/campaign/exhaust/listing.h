/* Turns the seeds of a campaign into the trials of --exhaust, by running each seed once to list its steps. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_EXHAUST_LISTING_H
#define SIM_CAMPAIGN_EXHAUST_LISTING_H

#include "sim/campaign/campaign.h"

/* Does nothing unless --exhaust has a list of faults. Returns false with the cause in `error`. */
bool exhaust_expand(struct campaign_plan *plan, const struct campaign_options *options, uint64_t seed_ns,
                    char error[SCRIPT_TEXT_MAX]);
void exhaust_release(struct campaign_plan *plan);

#endif
