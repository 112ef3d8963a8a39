/* How far a statistic of the runs that were made may lie from the one of all seeds there are:
 * intervals that hold it in 95 of 100 campaigns. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_STATISTICS_INTERVAL_H
#define SIM_CAMPAIGN_STATISTICS_INTERVAL_H

#include "sim/campaign/statistics/tally.h"

struct campaign_interval {
    double low;  /* May be -INFINITY, */
    double high; /* and INFINITY: too few runs to say. */
};

/* Runs of a closed tally that ended without being held: what they would have recorded nobody
 * knows, so an interval is as wide as if it were anything. */
uint64_t campaign_censored(const struct campaign_tally *tally);
/* Of quantiles and "mean". false: a sample does not bound that one. */
bool campaign_interval(const struct campaign_metric *metric, const char *stat, uint64_t censored,
                       struct campaign_interval *out);
/* How many times the other one statistic is: means are compared seed by seed, of others the intervals of both
 * say it, whether the two hang together or not. */
bool campaign_interval_ratio(const struct campaign_metric *top, uint64_t top_censored,
                             const struct campaign_metric *bottom, uint64_t bottom_censored, const char *stat,
                             struct campaign_interval *out);
/* How many independent values would say as much about the metric's distribution as its runs do. */
uint64_t campaign_interval_sample_size(const struct campaign_metric *metric);
/* Around the largest distance of a sample's distribution from one that is given (Dvoretzky, Kiefer and
 * Wolfowitz). */
void campaign_interval_distance(double distance, uint64_t count, uint64_t censored,
                                struct campaign_interval *out);

#endif
