/* Recordings of native runs. A simulated run is repeated for each timeline and page, but a native one happens only once,
 * so those are drawn from its recording. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_RECORDINGS_H
#define SIM_CAMPAIGN_RECORDINGS_H

#include "sim/campaign/plan.h"

/* Call it once, before any worker starts. Returns false with errno set. */
bool campaign_recordings_open(void);
bool campaign_is_native(const struct script_file *file);
/* Also for results that were loaded or merged. */
bool campaign_plan_is_native(const struct campaign_plan_options *plan);
/* "native" or "simulated", to qualify a time. */
const char *campaign_time_kind(const struct campaign_plan_options *plan);

/* Like script_run, without a sink. A native run that does not hold is recorded. `attempt` is 0 in a campaign. Otherwise
 * it tells several runs of one seed apart, and the run is recorded in any case. */
void campaign_run_once(const struct script_file *file, uint32_t number,
                       const struct script_run_options *options, uint32_t attempt,
                       struct script_worlds **worlds, struct script_outcome *out);
/* Like script_run, but a native run is played back. Without a recording, it has no events and is not judged. */
void campaign_run_again(const struct script_file *file, uint32_t number,
                        const struct script_run_options *options, uint32_t attempt,
                        struct script_worlds **worlds, struct script_outcome *out);

#endif
