/* Runs the conformance checks of `faultline core` (checks.lua), simplest first. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_CORE_CHECKS_H
#define SIM_CMD_CORE_CHECKS_H

#include "sim/campaign/plan.h"
#include "sim/guest/core.h"

/* Tests the plan's target on the plan's seeds, and prints one line per check. Returns an exit status. */
int cmd_core_checks_run(const struct campaign_plan_options *plan, const struct fl_core *core);

#endif
