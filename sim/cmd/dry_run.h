/* Learns what scenarios need from the command line, by running one seed of each until it asks. A script's text cannot
 * tell: a name may be computed, and a call may never be reached. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_DRY_RUN_H
#define SIM_CMD_DRY_RUN_H

#include "sim/campaign/plan.h"

struct cmd_dry_run {
    char compose[2][SCRIPT_TEXT_MAX]; /* The first two different files that c:compose named, or "". */
    bool wants_faults;                /* An application that may be fuzzed has started. */
    char error[SCRIPT_TEXT_MAX];      /* The first that kept a scenario from its end, or "". */
};

/* Opens a target of its own, and prints nothing. Without --faults, a run also ends at its first such application. */
void cmd_make_dry_run(const struct campaign_plan_options *options, struct cmd_dry_run *out);

#endif
