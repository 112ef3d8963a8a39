/* Which scenarios --filter, --scenario, --tag and --claim select, and which seeds --seed and --seeds do. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_SELECTION_H
#define SIM_CAMPAIGN_SELECTION_H

#include "sim/campaign/plan.h"

/* `whole` is the experiment of a grid point, and otherwise the scenario itself. */
bool campaign_selects(const struct script_scenario *scenario, const struct script_scenario *whole,
                      const struct campaign_plan_options *options);
/* Returns false, with a sentence, if one of the values has selected nothing. */
bool campaign_selectors_match(const struct campaign_plan *plan, const struct campaign_plan_options *options,
                              char error[SCRIPT_TEXT_MAX]);
/* Returns false if the list is full. */
bool campaign_selector_add(const char *list[CAMPAIGN_SELECTORS_MAX], const char *value);
/* Adds the range to the options' seeds. Returns false if those would then have too many gaps. */
bool campaign_seeds_add(struct campaign_plan_options *options, struct campaign_seed_range range);

#endif
