/* The runs of a scenario that measures a failure mode, kept so that a report can draw the median and the worst.
 *
 * Runs are ranked by their write gap, then by the share of failed requests, then by their recovery time. A run that
 * ended before it had measured the gap counts as the worst. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_MODES_PICTURES_H
#define SIM_CAMPAIGN_MODES_PICTURES_H

#include "sim/campaign/statistics/tally.h"

/* Beyond so many runs, only a new worst one is kept. The choice is the same however the campaign is sharded. */
enum { CAMPAIGN_PICTURES_MAX = 200, CAMPAIGN_RANK_KEYS = 3 };

struct campaign_picture {
    uint64_t seed;
    double rank[CAMPAIGN_RANK_KEYS];
    char *activity;
};

/* Takes the run if it has a verdict and its scenario measures a failure mode. Seeds come in ascending order. */
void campaign_pictures_add(struct campaign_tally *tally, uint64_t seed, const struct script_outcome *outcome);
void campaign_pictures_free(struct campaign_pictures *pictures);
/* Was the run that was added last kept? */
bool campaign_pictures_has(const struct campaign_tally *tally, uint64_t seed);

/* Both return NULL if no run was taken. The median is that of the first CAMPAIGN_PICTURES_MAX runs. */
const struct campaign_picture *campaign_picture_median(const struct campaign_tally *tally);
const struct campaign_picture *campaign_picture_worst(const struct campaign_tally *tally);

#endif
