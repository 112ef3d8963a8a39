/* The checks of `faultline server`, which are the scenarios of scenarios/servers/checks.lua. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_SERVER_CHECKS_H
#define SIM_CMD_SERVER_CHECKS_H

#include "sim/cmd/plan.h"

#include <stdio.h>

/* Tests the plan's server on the plan's seeds, and prints one line per check. Returns an exit status. */
int cmd_server_checks_run(struct cmd_plan *plan);
/* Repeats a driver's first boot as a check, if its server may have misbehaved there. Returns an exit status. No scenario
 * can run on the plan's target afterwards. */
int cmd_server_check_first_boot(struct cmd_plan *plan);
/* Runs a seed twice more, then prints where the runs diverge and what may cause it. Removes the
 * target's observer. */
void cmd_server_explain_divergence(const struct script_file *file, uint32_t number, uint64_t seed);
/* Prints what a driver's trial boot has learned, if anything. */
void cmd_print_trial(const struct sim_target *target, FILE *out);

#endif
