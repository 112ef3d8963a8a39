/* Decides which changes `sweep --cluster` tries besides the timeouts. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_SWEEP_CHANGES_H
#define SIM_CMD_SWEEP_CHANGES_H

#include "sim/cmd/run.h"

/* Makes pilot runs of servers/claims/timeouts.lua, and adds its parameter `changes` to the plan if an objective is missed. */
void cmd_sweep_choose_changes(struct run *run);

#endif
