/* replay -i: a prompt inside a run. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_PROMPT_PROMPT_H
#define SIM_CMD_PROMPT_PROMPT_H

#include "sim/cmd/plan.h"

/* Continues the unit's run, or that of a fresh cluster if `unit` is NULL. `options` has what varies the run, if anything
 * does. Returns the exit status: that of the scenario which `save` would write. */
int cmd_prompt(const struct cmd_plan *plan, const struct campaign_unit *unit,
               struct script_run_options options);

#endif
