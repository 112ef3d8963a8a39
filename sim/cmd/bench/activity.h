/* What the activity plot costs a campaign. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_BENCH_ACTIVITY_H
#define SIM_CMD_BENCH_ACTIVITY_H

#include "sim/cmd/bench/world.h"

/* Shares of the simulation's CPU time. */
struct bench_activity_result {
    double counting; /* Every run pays this. */
    double encoding; /* Only failed runs and measurements of a failure mode do. */
    bool is_correct;
};

struct bench_activity_result bench_activity(const struct bench_world_options *options);

#endif
