/* What the table and a sweep say about a cluster that --cluster describes. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_MODES_DESCRIBED_H
#define SIM_CAMPAIGN_MODES_DESCRIBED_H

#include "sim/campaign/campaign.h"

#include <stdio.h>

/* Has a run recorded the figures that only a described cluster has? */
bool campaign_is_described(const struct campaign_tally *tally);
/* The figures of a row that have no column, as sentences that each end with a space. */
void campaign_print_described(FILE *out, const struct campaign_tally *tally);

/* These two concern the points of servers/claims/timeouts.lua, and ignore other campaigns. */
bool campaign_lacks_timeouts(const struct campaign *campaign);
/* Names the timeouts that met the objectives, with the command that confirms them. */
void campaign_print_timeouts(FILE *out, const struct campaign *campaign);
/* The same text, for free(). It is empty for other campaigns. */
char *campaign_timeouts_text(const struct campaign *campaign);

#endif
