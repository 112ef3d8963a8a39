/* Repeats failed runs on real servers: emulation can miss a source of nondeterminism. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_CONFIRM_H
#define SIM_CAMPAIGN_CONFIRM_H

#include "sim/campaign/plan.h"

/* Runs the seed again, and makes `outcome` "not judged" if the digests differ. A worker does so for its first
 * failures of each signature and for each shortest one, which include the runs that reports show. */
void campaign_confirm_failure(const struct campaign_unit *unit, const struct script_run_options *options,
                              struct script_worlds **worlds, struct script_outcome *outcome);
/* Call before a worker makes copies of itself, so that their confirmations count too. */
void campaign_confirm_prepare(void);

#endif
