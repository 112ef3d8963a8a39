/* Tells the user which of the scenarios that the default `fuzz` of a server adds an option has left out. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_LEFT_OUT_H
#define SIM_CMD_LEFT_OUT_H

#include "sim/campaign/plan.h"

/* `has_episodes`: the default campaign of this server has them. Prints one line to stderr, or nothing. */
void cmd_note_left_out(const struct campaign_plan_options *options, const struct campaign_plan *plan,
                       bool has_episodes);
/* Do the parameters give a default campaign another subject? */
bool cmd_has_own_parameters(const struct campaign_plan_options *plan);

#endif
