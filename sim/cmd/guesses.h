/* Follows the error of a wrong first guess with the command that its user probably wants. Each function prints to
 * standard error, or prints nothing. Only a command that has already failed asks, so a wrong hint changes no result. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_GUESSES_H
#define SIM_CMD_GUESSES_H

#include "sim/campaign/plan.h"

/* The paths could not be read as scenarios, or as a deployment. */
void cmd_guess_paths(const struct campaign_plan_options *options);
/* `run` was given none. */
void cmd_guess_no_path(const struct campaign_plan_options *options);
/* This value of --core could not be loaded. */
void cmd_guess_core(const char *core);

#endif
