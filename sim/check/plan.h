/* The table of checkers, and which of them can run on a target. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_PLAN_H
#define SIM_CHECK_PLAN_H

#include "sim/check/check.h"

/* These report that the test itself broke down, so they run unless they are disabled by name. */
#define CHECK_IMPLICIT (CHECK_BIT(EXPECT) | CHECK_BIT(ASSERTION) | CHECK_BIT(ADAPTER))

const char *check_class_name(enum check_class kind);
/* The name of observation `1 << bit`; NULL after the last. */
const char *check_observation_name(uint32_t bit);
/* The checkers whose black-box variant works from `observation`. */
uint64_t check_with_fallback(enum check_observation observation);
/* The target's observations, without its internals if only client-side checkers were selected. */
uint32_t check_observations_used(const struct check_options *options);

#endif
