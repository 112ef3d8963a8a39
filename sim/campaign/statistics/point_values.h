/* The few statistics that sum up one point of an experiment, for its row on the console and on the page. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_STATISTICS_POINT_VALUES_H
#define SIM_CAMPAIGN_STATISTICS_POINT_VALUES_H

#include "sim/campaign/statistics/tally.h"
#include "sim/campaign/units.h"

enum { CAMPAIGN_STATISTICS_MAX = 4, CAMPAIGN_ESTIMATE_BYTES = 3 * CAMPAIGN_VALUE_TEXT_MAX + 8 };

struct campaign_statistic {
    char name[32]; /* "median" */
    const char *metric;
    const char *unit; /* The unit of the figure's axis, or NULL. */
};

/* Those that its figures draw. Without a figure, the medians of its first metrics. Returns how many. */
size_t campaign_point_statistics(const struct campaign_tally *tally,
                                 struct campaign_statistic out[CAMPAIGN_STATISTICS_MAX]);
/* The value with its unit, or "-". */
const char *campaign_point_value(const struct campaign_tally *tally,
                                 const struct campaign_statistic *statistic,
                                 char out[CAMPAIGN_VALUE_TEXT_MAX]);
/* The same, followed by its 95 % interval if the runs bound one: "166.5 ms (156.25 to 179.75)". */
const char *campaign_point_estimate(const struct campaign_tally *tally,
                                    const struct campaign_statistic *statistic,
                                    char out[CAMPAIGN_ESTIMATE_BYTES]);

#endif
