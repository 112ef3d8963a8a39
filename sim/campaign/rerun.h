/* The rerun of a failure, which collects what reports show beside its finding: the timeline, and the stacks of a hang.
 * On a server it follows the first run at once, and also confirms it (confirm.h). look.c makes the remaining ones. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_RERUN_H
#define SIM_CAMPAIGN_RERUN_H

#include "sim/campaign/statistics/tally.h"

/* Collecting takes time, so a rerun has this many times the CPU budget of a run. */
enum { CAMPAIGN_RERUN_BUDGETS = 4 };

/* In a worker: repeats the run that `options` select, and appends what it has collected to `details`. The caller
 * releases `outcome`. */
void campaign_rerun(const struct campaign_tally *tally, const struct campaign_failure *failure,
                    struct script_run_options options, struct script_worlds **worlds,
                    struct script_outcome *outcome, struct base_buffer *details);

/* In the parent: gives the details to the failure that the tally has just added, unless reports show none for it. Which
 * failures a worker reruns depends on --jobs, and reports must not. */
void campaign_rerun_attach(struct campaign_tally *tally, struct base_bytes details);

#endif
