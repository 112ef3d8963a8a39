/* A second look at runs that failed: the same seeds once more, with the events that
 * matter kept this time. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_LOOK_H
#define SIM_CAMPAIGN_LOOK_H

#include "sim/campaign/statistics/tally.h"

/* Failures of one scenario that are looked at again. */
enum { CAMPAIGN_LOOKS_MAX = 8 };

struct campaign_look {
    const struct script_param *params;
    uint32_t param_count;
    uint64_t seed; /* The first: it shows what was so where something never came true. */
    uint32_t jobs;
    uint64_t seed_ns; /* Processor time that a run may take; with its events kept it has more. */
};

/* Fill in the events of the tally's first failures; where two runs parted, its
 * sentence says at which event. What cannot be repeated stays without. */
void campaign_look_again(const struct campaign_look *look, struct campaign_tally *tally);

/* Did the run stop making progress, exceed its simulated time, or find a thread in an endless loop? */
bool campaign_is_hang(const struct campaign_failure *failure);
/* For a further run of the failure's seed. If that is a server's hang, it sets the failure's stacks. */
struct script_observer campaign_stacks_observer(struct campaign_failure *failure);

/* The rerun of a failure, which collects what reports show beside its finding: the timeline, and the stacks of a hang.
 * On a server it follows the first run at once, and also confirms it (confirm.h). look.c makes the remaining ones. */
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
