/* A distribution of delays from the percentiles that a monitoring system shows. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_PERCENTILES_H
#define SIM_SCRIPT_PERCENTILES_H

#include "sim/base/dist.h"

#include <stdbool.h>

/* The last two are 0 if they are not given. */
struct script_percentiles {
    uint64_t p50_ns;
    uint64_t p99_ns;
    uint64_t p999_ns;
    uint64_t max_ns;
};

enum { SCRIPT_PERCENTILE_POINTS = 36 };

/* The storage of a distribution with its own tail. */
struct script_percentile_points {
    uint64_t points[SCRIPT_PERCENTILE_POINTS];
    uint64_t shares[SCRIPT_PERCENTILE_POINTS];
};

/* A share from 0 to 1, as the fraction that sim_dist_at takes. */
uint64_t script_fraction_of(double share);
bool script_percentiles_are_ordered(const struct script_percentiles *given);
/* The result borrows `storage`, which may be NULL unless p999 or a maximum is given. */
struct sim_dist script_percentiles_fit(const struct script_percentiles *given,
                                       struct script_percentile_points *storage);

#endif
