/* Which changes to try together depends on the results of the single ones, but a campaign has one fixed plan. Two pilot
 * campaigns therefore come first, and are not reported:
 *
 *   1. the cluster as described, on all seeds unless the first few miss; if it meets its objectives, the sweep has only the timeouts;
 *   2. each single change, on one seed for each kind of failure.
 *
 * The reported campaign then runs the single changes and the chosen combinations on all seeds. The pilots are
 * deterministic, so a resumed sweep and each shard arrive at the same plan. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/cmd.h"

#include "sim/campaign/modes/changes.h"

#include <stdlib.h>
#include <string.h>

#define PARAMETER "changes"

enum { FAILURE_KINDS = 4 };

/* The user has chosen points already. */
static bool is_narrowed(const struct campaign_plan_options *plan)
{
    bool has_parameter = false;
    for (uint32_t i = 0; i < plan->param_count; i++) {
        has_parameter |= strcmp(plan->params[i].name, PARAMETER) == 0;
    }
    return has_parameter || plan->filters[0] || plan->scenarios[0] || plan->is_endless;
}

static void show_progress(void *context, const struct campaign *campaign)
{
    campaign_progress_show(context, campaign);
}

/* Each campaign counts its own runs. */
static bool run_pilot(struct run *run, struct campaign *campaign, struct campaign_options *options)
{
    char error[SCRIPT_TEXT_MAX];
    struct campaign_progress progress = run->progress;
    options->progress = show_progress;
    options->context = &progress;
    bool has_run = campaign_run(campaign, options, error);
    campaign_progress_clear(&progress);
    options->context = NULL;
    return has_run;
}

/* The parameter stands just beyond those of the reported campaign, until that takes it over. */
static struct campaign_options pilot_options(struct run *run, const char *changes)
{
    struct campaign_options options = {.plan = run->campaign.plan, .jobs = run->campaign.jobs};
    run->plan.params[options.plan.param_count++] = (struct script_param){.name = PARAMETER, .value = changes};
    options.plan.params = run->plan.params;
    options.plan.shard = 0;
    options.plan.shard_count = 0;
    return options;
}

static void keep_first_seeds(struct campaign_plan_options *plan)
{
    bool has_few_seeds = plan->has_seeds && plan->seed_last - plan->seed_first < FAILURE_KINDS;
    plan->seed_first = plan->has_seeds ? plan->seed_first : 1;
    plan->seed_last = has_few_seeds ? plan->seed_last : plan->seed_first + FAILURE_KINDS - 1;
    plan->has_seeds = true;
}

/* An error ends a pilot silently, since the reported campaign meets it too. */
static bool misses_objective(struct run *run, bool is_quick)
{
    struct campaign campaign;
    struct campaign_options options = pilot_options(run, "described");
    if (is_quick) {
        keep_first_seeds(&options.plan);
    }
    if (!run_pilot(run, &campaign, &options)) {
        return false;
    }

    const struct campaign_tally *baseline = campaign_baseline(&campaign);
    bool is_missed = baseline && !campaign_meets_objectives(baseline) && campaign.stopped == 0;
    campaign_release(&campaign);
    return is_missed;
}

static void find_combinations(struct run *run, char *changes, size_t size)
{
    struct campaign campaign;
    struct campaign_options options = pilot_options(run, "single");
    keep_first_seeds(&options.plan);

    (void)snprintf(changes, size, "single");
    if (run_pilot(run, &campaign, &options)) {
        char *combinations = campaign_combine_changes(&campaign);
        (void)snprintf(changes, size, "single%s", combinations);
        free(combinations);
        campaign_release(&campaign);
    }
}

void cmd_sweep_choose_changes(struct run *run)
{
    static char changes[512]; /* Lives as long as the plan. */
    const struct campaign_plan_options *plan = &run->campaign.plan;
    bool has_more_seeds = !plan->has_seeds || plan->seed_last - plan->seed_first >= FAILURE_KINDS;
    if (is_narrowed(&run->campaign.plan) || run->campaign.plan.param_count == CMD_PARAMS_MAX ||
        !(misses_objective(run, true) || (has_more_seeds && misses_objective(run, false)))) {
        return;
    }

    if (run->printer.volume != CAMPAIGN_QUIET) {
        fputs("an objective is missed, so the sweep also tries other changes than the timeouts\n", stderr);
    }
    find_combinations(run, changes, sizeof changes);
    run->campaign.plan.param_count = pilot_options(run, changes).plan.param_count;
    run->campaign.plan.params = run->plan.params;
    run->plan.options.param_count = run->campaign.plan.param_count;
    run->plan.options.params = run->plan.params;
}
