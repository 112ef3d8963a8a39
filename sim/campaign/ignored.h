/* Finds what a command was given but will not run: a file of a folder that declares nothing, an experiment under `run`, and
 * a scenario under `sweep`. A correct command line may meet each of them, so they are only warnings. A filter leaves things
 * out on purpose, and is no subject of this file. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_IGNORED_H
#define SIM_CAMPAIGN_IGNORED_H

#include "sim/campaign/plan.h"

/* For a file of the plan that has declared nothing. Does nothing for a module, or a file that an option names. */
void campaign_ignore_file(struct campaign_plan *plan, const struct campaign_plan_options *options,
                          const char *path);
/* For a file with `count` scenarios or experiments that are not of the command's kind. */
void campaign_ignore_kind(struct campaign_plan *plan, const struct script_scenario *first, uint32_t count);
/* Adds a copy to the plan's sorted sentences. */
void campaign_ignored_add(struct campaign_plan *plan, const char *sentence);

#endif
