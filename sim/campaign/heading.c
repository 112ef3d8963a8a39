/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/heading.h"

#include "sim/base/console.h"
#include "sim/base/text.h"
#include "sim/campaign/claims.h"
#include "sim/world/target/target.h"

#include <string.h>

void campaign_heading(const char *system, const char *quorums, char out[CAMPAIGN_HEADING_BYTES])
{
    struct sim_text text = sim_text_in(out, CAMPAIGN_HEADING_BYTES);
    sim_text_add(&text, "%s", system);
    if (quorums && quorums[0] != '\0' && system[0] != '\0') {
        sim_text_add(&text, " with the quorums \"%s\"", quorums);
    }
}

const char *campaign_declared_quorums(const struct campaign_plan_options *plan,
                                      const struct script_scenario *scenario)
{
    if (plan->quorums) {
        return plan->quorums;
    }
    if (scenario && scenario->quorums) {
        return scenario->quorums;
    }
    return sim_target_or_default(plan->target)->quorums;
}

/* Returns NULL unless this scenario has the quorums that the earlier ones share. */
static const char *share_quorums(const char *shared, bool is_first, const char *own)
{
    if (!own || (!is_first && (!shared || strcmp(own, shared) != 0))) {
        return NULL;
    }
    return own;
}

const char *campaign_shared_quorums(const struct campaign_plan_options *options,
                                    const struct campaign_plan *plan)
{
    const char *shared = NULL;
    for (size_t slot = 0; slot < plan->unit_count; slot++) {
        shared =
            share_quorums(shared, slot == 0, campaign_declared_quorums(options, plan->units[slot].scenario));
    }
    return shared;
}

void campaign_heading_of_all(const struct campaign *campaign, char out[CAMPAIGN_HEADING_BYTES])
{
    const struct campaign_plan_options *plan = &campaign->options->plan;
    const char *shared = NULL;
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        shared = share_quorums(shared, slot == 0,
                               campaign_declared_quorums(plan, campaign->tallies[slot].scenario));
    }
    campaign_heading(campaign_system(campaign), shared, out);
}

void campaign_heading_print(const struct campaign_plan_options *plan, const struct script_scenario *scenario,
                            FILE *out)
{
    enum { INDENT = 2 };
    const struct sim_target *target = sim_target_or_default(plan->target);
    const char *quorums = campaign_declared_quorums(plan, scenario);
    if (sim_target_can(target, SIM_CAN_MODEL) && !quorums) {
        return;
    }

    char heading[CAMPAIGN_HEADING_BYTES];
    campaign_heading(plan->core ? plan->core : target->name, quorums, heading);
    (void)sim_console_print(out, INDENT, "on %s", heading);
}
