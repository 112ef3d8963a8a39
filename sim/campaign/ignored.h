/* Finds what a command was given but will not run. A folder may well hold a module that nothing requires, an experiment
 * beside scenarios, or the reverse, so these are only warnings. A filter leaves things out on purpose, and is no subject
 * of this file. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_IGNORED_H
#define SIM_CAMPAIGN_IGNORED_H

#include "sim/campaign/plan.h"

/* Whether the file is in the folder of scenarios that came with this program. */
bool campaign_is_shipped(const char *path);
/* For a file of a folder that has declared nothing. Does nothing for a required module, or a file that an option names.
 * Returns false, with a sentence, if nothing could ever use the file. */
bool campaign_ignore_file(struct campaign_plan *plan, const struct campaign_plan_options *options,
                          const struct script_file *empty, const char *path, char error[SCRIPT_TEXT_MAX]);
/* For a file with `count` scenarios or experiments that are not of the command's kind. */
void campaign_ignore_kind(struct campaign_plan *plan, const struct script_scenario *first, uint32_t count);
/* Adds a copy to the plan's sorted sentences. */
void campaign_ignored_add(struct campaign_plan *plan, const char *sentence);

#endif
