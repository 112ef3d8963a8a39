/* Decides whether an observation reaches a checker. Inline, because every event passes here. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_OBSERVE_FILTER_H
#define SIM_CHECK_OBSERVE_FILTER_H

#include "sim/check/state.h"

static inline bool sees(const struct check *check, enum check_observation observation)
{
    return (check->options.observations & (uint32_t)observation) != 0;
}

/* Benchmarks disconnect whole groups (check_room), so any checker stands for its group. */
static inline bool is_told(const struct check *check, enum check_judge checker)
{
    return (check->options.untold >> checker & 1) == 0;
}

#endif
