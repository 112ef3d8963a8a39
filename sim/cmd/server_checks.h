/* The checks of `faultline server`, which are the scenarios of scenarios/servers/checks.lua. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_SERVER_CHECKS_H
#define SIM_CMD_SERVER_CHECKS_H

#include "sim/cmd/plan.h"

#include <stdio.h>

/* Tests the plan's server on the plan's seeds, and prints one line per check. Returns an exit status. */
int cmd_server_checks_run(struct cmd_plan *plan);
/* Sets the options' first_boot and its target, if the server may have misbehaved in a driver's first boot.
 * Returns false after printing an error. */
bool cmd_plan_add_suspect_boot(struct cmd_plan *plan, const char *command);
/* Runs a seed twice more, then prints where the runs diverge and what may cause it. Removes the
 * target's observer. */
void cmd_server_explain_divergence(const struct script_file *file, uint32_t number, uint64_t seed);
/* Prints what a driver's first boot has learned, if anything. */
void cmd_print_first_boot(const struct sim_target *target, FILE *out);

#endif
