/* What a sweep of a described cluster advises. It concerns the points of servers/claims/timeouts.lua, and each function
 * ignores other campaigns. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_MODES_ADVICE_H
#define SIM_CAMPAIGN_MODES_ADVICE_H

#include "sim/campaign/campaign.h"

#include <stdio.h>

/* Did each pair of timeouts miss an objective? */
bool campaign_lacks_timeouts(const struct campaign *campaign);
/* Prints the cluster, the figures of all timeouts, and the changes that help. */
void campaign_print_timeouts(FILE *out, const struct campaign *campaign);
/* The same text, for free(). It is empty for other campaigns. */
char *campaign_timeouts_text(const struct campaign *campaign);

#endif
