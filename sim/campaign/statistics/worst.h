/* For a scenario's bounds: the runs that break them most, and metrics that no run has recorded. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_STATISTICS_WORST_H
#define SIM_CAMPAIGN_STATISTICS_WORST_H

#include "sim/campaign/statistics/tally.h"

/* Does the row apply to however many runs the tally has? */
bool campaign_bound_binds(const struct campaign_tally *tally, const struct script_expect *row);
void campaign_worst_add(struct campaign_tally *tally, uint64_t seed, const struct script_outcome *outcome);
/* Returns NULL if no single run breaks the row. */
const struct campaign_point *campaign_worst_of(const struct campaign_tally *tally,
                                               const struct script_expect *row);
/* One run decides a bound on a maximum, a minimum or a count from above, whatever the others do. These tell whether the
 * run breaks such a bound of its scenario, and whether the row is one that a run of the tally has broken. */
bool campaign_run_breaks_bound(const struct script_scenario *scenario, const struct script_outcome *outcome);
bool campaign_is_broken_by_run(const struct campaign_tally *tally, const struct script_expect *row);
/* The recorded metric whose name is closest, or NULL. */
const char *campaign_nearest_metric(const struct campaign_tally *tally, const char *name);

/* The worst run of the first missed bound that has one, or NULL. */
const struct campaign_point *campaign_worst_miss(const struct campaign_tally *tally);

/* The tallies of a ratio's dividend and divisor. Each may be NULL. */
void campaign_ratio_points(const struct campaign_tally *tally, const struct script_expect *expect,
                           const struct campaign_tally *out[2]);

#endif
