/* Repeats failed runs on real servers: emulation can miss a source of nondeterminism. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_CONFIRM_H
#define SIM_CAMPAIGN_CONFIRM_H

#include "sim/campaign/plan.h"

/* A run that has just failed in this worker. */
struct campaign_failed_run {
    const struct campaign_unit *unit;
    const struct script_run_options *options;
    uint64_t budget_ns; /* The CPU time of one run. */
    struct script_worlds **worlds;
    struct script_outcome *outcome;
};

/* Runs the seed again, and makes the outcome "not judged" if the digests differ. A worker does so for its first
 * failures of each signature and for each shortest one, but never for a finding that --known accepts. `details` may be
 * NULL. Otherwise it is empty, and gets those of a confirmed failure (look.h). */
void campaign_confirm_failure(const struct campaign_failed_run *run, struct base_buffer *details);
/* Takes a failed run. Returns whether it is a row of a check, and this worker has seen its signature in an earlier row. */
bool campaign_confirm_is_repeated(const struct campaign_unit *unit, const struct script_outcome *outcome);
/* Call before a worker makes copies of itself, so that their confirmations count too. */
void campaign_confirm_prepare(void);

#endif
