/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/scripts.h"

#include "reports/html/html.h"
#include "reports/run.h"

#include <string.h>

/* A different build or a changed script may give a different run for the same seed. */
static bool is_same(const struct campaign *campaign, const struct campaign_unit *unit,
                    const struct campaign_failure *failure)
{
    struct script_outcome outcome;
    struct report_run run = {.plan = &campaign->options->plan,
                             .scenario = unit->scenario,
                             .seed = failure->seed};
    report_run_play(&run, unit->file, NULL, &outcome);
    bool is_one = strcmp(outcome.digest, failure->digest) == 0;
    script_outcome_release(&outcome);
    return is_one;
}

static void find(struct report_scripts *scripts, const struct campaign *campaign,
                 struct campaign_tally *tally)
{
    char error[SCRIPT_TEXT_MAX];
    struct campaign_plan *plan = &scripts->plans[scripts->count];
    struct campaign_plan_options options = {.paths = &tally->scenario->file,
                                            .path_count = 1,
                                            .params = campaign->options->plan.params,
                                            .param_count = campaign->options->plan.param_count,
                                            .scenarios = {tally->scenario->name},
                                            .kind = CAMPAIGN_BOTH};
    if (!campaign_plan_init(plan, &options, error)) {
        return;
    }
    const struct campaign_unit *unit = &plan->units[0];
    tally->file = unit->file; /* report_html_can_draw needs it. */
    if (plan->unit_count == 1 && report_html_can_draw(campaign, tally) &&
        is_same(campaign, unit, report_html_first_failure(tally))) {
        tally->scenario = unit->scenario;
        scripts->count++;
    } else {
        tally->file = NULL;
        campaign_plan_release(plan);
    }
}

void report_scripts_find(struct report_scripts *scripts, struct campaign *campaign)
{
    uint32_t failed = 0;
    for (size_t i = 0; i < campaign->tally_count && failed < REPORT_HTML_DIAGRAMS; i++) {
        if (report_html_has_failed(&campaign->tallies[i])) {
            failed++;
            /* A server is never started here, so its diagram comes from the results file. */
            if (!campaign->tallies[i].is_server && !campaign->tallies[i].scenario->exhaust) {
                find(scripts, campaign, &campaign->tallies[i]);
            }
        }
    }
}

void report_scripts_release(struct report_scripts *scripts)
{
    while (scripts->count > 0) {
        campaign_plan_release(&scripts->plans[--scripts->count]);
    }
}
