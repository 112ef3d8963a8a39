/* The rows of a scenario's `expect`, as they apply to a single run. Needs no interpreter. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_BOUNDS_H
#define SIM_SCRIPT_BOUNDS_H

#include "sim/script/script.h"

/* The inclusive limits; infinite where the row has none. */
void script_bound_limits(const struct script_expect *row, double *low, double *high);
/* Is this value outside the limits, and not merely short of one that further runs may reach? */
bool script_bound_is_broken(const struct script_expect *row, double value);
/* Can a single run have the row's statistic? A ratio, for example, needs two points of a grid. */
bool script_bound_fits_one_run(const struct script_expect *row);
/* Does the row apply to any number of runs? Otherwise it is an estimate, which a small sample may miss by chance. */
bool script_bound_binds(const struct script_scenario *scenario, const struct script_expect *row);
/* Does a bound on the metric's count have the minimum 0? The scenario then expects campaigns without a value. */
bool script_may_lack_metric(const struct script_scenario *scenario, const char *metric);
/* The row's statistic over these values; NAN if none is of its metric. */
double script_bound_value(const struct script_expect *row, const struct script_metric *metrics,
                          uint32_t count);
const char *script_figure_metric(const struct script_figure *figure);
/* Whether the row bounds recovery_time, which a measurement did not record because a member never recovered. */
bool script_bound_lacks_recovery(const struct script_expect *row, const struct script_metric *metrics,
                                 uint32_t count);

/* The operand that names the metric, in the finding of a single run that misses a bound. */
#define SCRIPT_BOUND_OPERAND "bounded_metric"
/* `finding` may be NULL. */
bool script_is_missed_bound(const struct check_finding *finding);

#endif
