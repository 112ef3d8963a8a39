/* Compares the points of a sweep (servers/claims/timeouts.lua) with the cluster as it is described, the baseline. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_MODES_CHANGES_H
#define SIM_CAMPAIGN_MODES_CHANGES_H

#include "sim/campaign/campaign.h"
#include "sim/campaign/modes/objectives.h"

/* One objective at one point. A figure that no run has recorded is NAN, and so is the limit of one that is no objective. */
struct campaign_result_of {
    double figure; /* The worst run's, but the mean for the rate of elections. */
    double limit;
    bool is_missed;
};

bool campaign_is_setting(const struct campaign_tally *tally);
/* Does the point change nothing but the timeouts? */
bool campaign_is_timeouts(const struct campaign_tally *tally);
/* In all of its runs. One that ended early has not met them. */
bool campaign_meets_objectives(const struct campaign_tally *tally);
struct campaign_result_of campaign_result_of(const struct campaign_tally *tally,
                                             const struct campaign_objective *objective);
bool campaign_loses_quorum(const struct campaign_tally *tally);

/* NULL if the campaign has not run it. */
const struct campaign_tally *campaign_baseline(const struct campaign *campaign);
/* Does the change meet an objective that the baseline misses, or come much closer to it? */
bool campaign_change_helps(const struct campaign_tally *change, const struct campaign_tally *baseline);
/* Of the timeouts that meet this objective, those nearest to the baseline's; or NULL. */
const struct campaign_tally *campaign_nearest_cure(const struct campaign *campaign,
                                                   const struct campaign_tally *baseline,
                                                   const struct campaign_objective *objective);
/* Which changes are worth trying together, as in ",3+9,9+11"; for free(). */
char *campaign_combine_changes(const struct campaign *campaign);

#endif
