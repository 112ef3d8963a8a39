/* The checks of `faultline core`: small scenarios that a core on trial has to pass, the easy
 * things first (checks.lua). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_CORE_CHECKS_H
#define SIM_CMD_CORE_CHECKS_H

#include "sim/campaign/plan.h"
#include "sim/guest/core.h"

/* Try the core that members run on, on the seeds and with the core's name from `plan`. Each check
 * is a line on standard output. Answers an exit status. */
int cmd_ladder_climb(const struct campaign_plan_options *plan, const struct fl_core *core);

#endif
