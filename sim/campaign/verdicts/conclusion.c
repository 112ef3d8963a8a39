/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/verdicts/conclusion.h"

#include "sim/campaign/counts.h"
#include "sim/campaign/modes/advice.h"
#include "sim/campaign/modes/observed.h"
#include "sim/campaign/statistics/regression.h"
#include "sim/campaign/verdicts/inputs.h"
#include "sim/campaign/verdicts/shortfalls.h"

#include <assert.h>

static int status_of(enum campaign_verdict verdict)
{
    static const int statuses[CAMPAIGN_VERDICT_DIFFERS + 1] = {
        [CAMPAIGN_VERDICT_VIOLATED] = 1, [CAMPAIGN_VERDICT_WRONG] = 2, [CAMPAIGN_VERDICT_NOT_JUDGED] = 3};
    return statuses[verdict];
}

bool campaign_verdict_fails(enum campaign_verdict verdict)
{
    return status_of(verdict) != 0;
}

/* The lowest nonzero status wins. */
static void worsen(enum campaign_verdict *verdict, enum campaign_verdict other)
{
    if (campaign_verdict_fails(other) &&
        (!campaign_verdict_fails(*verdict) || status_of(other) < status_of(*verdict))) {
        *verdict = other;
    }
}

static void add_scenario(struct campaign_conclusion *conclusion, const struct campaign_tally *tally)
{
    enum campaign_verdict verdict = campaign_verdict_of(tally);
    conclusion->held_count += verdict == CAMPAIGN_VERDICT_HELD && !campaign_is_untested(tally);
    conclusion->failed_count += campaign_verdict_fails(verdict);
    worsen(&conclusion->of_scenarios, verdict);

    /* The scenario is only not judged, since the mistake is in the command line. */
    if (tally->unused && campaign_input_is_mistake(tally->unused)) {
        assert(campaign_verdict_fails(verdict));
        worsen(&conclusion->of_scenarios, CAMPAIGN_VERDICT_WRONG);
    }
}

/* A first boot that the command has added can fail a campaign, but cannot pass one in place of its scenarios. */
static bool is_passed_first_boot(const struct campaign *campaign, const struct campaign_tally *tally)
{
    return tally->is_first_boot && campaign->tallied > tally->runs &&
           !campaign_verdict_fails(campaign_verdict_of(tally));
}

static bool has_checked_nothing(const struct campaign *campaign)
{
    uint64_t inapplicable = 0;
    for (size_t i = 0; i < campaign->tally_count; i++) {
        const struct campaign_tally *tally = &campaign->tallies[i];
        inapplicable += is_passed_first_boot(campaign, tally) ? tally->runs : tally->inapplicable;
    }

    /* `faultline merge` decides for a shard that was given no seed. */
    bool is_empty_shard = campaign->options->plan.shard_count > 1 && campaign->plan.unit_count > 0 &&
                          campaign->plan.task_count == 0;
    return campaign->tallied == inapplicable && !is_empty_shard;
}

bool campaign_is_unfinished(const struct campaign *campaign)
{
    /* --fail-fast asks for an end at the first failure, which is then the whole result. */
    bool has_ended_as_asked = campaign->is_enough && campaign->failures > 0 && campaign->gap_count == 1;
    return campaign->stopped != 0 || (campaign->gap_count > 0 && !has_ended_as_asked);
}

static void add_objections(struct campaign_conclusion *conclusion, const struct campaign *campaign)
{
    static struct campaign_shortfall uncompared; /* The objections borrow these sentences. */
    static struct campaign_shortfall idle_checker;
    bool has_regressed = campaign->changes && campaign->changes->regressed_count > 0;
    bool is_uncompared = !has_regressed && campaign_regression_shortfall(campaign->changes, &uncompared) &&
                         campaign_shortfall_decides(&uncompared);
    bool has_idle_checker = campaign_next_checker_shortfall(campaign->tallies, campaign->tally_count,
                                                            &(size_t){0}, &idle_checker) &&
                            campaign_shortfall_decides(&idle_checker);
    bool is_unfinished = campaign_is_unfinished(campaign);
    const char *const *problems = campaign_cluster_problems(campaign);
    struct script_diagnosis diagnosis = campaign_cluster_diagnosis(campaign);
    const struct {
        bool applies;
        struct campaign_objection objection;
    } rows[] = {
        {problems[0] != NULL,
         {CAMPAIGN_OBJECTION_BROKEN, CAMPAIGN_VERDICT_VIOLATED, "your cluster works", diagnosis.headline,
          diagnosis.sentence}},
        {campaign_lacks_timeouts(campaign),
         {CAMPAIGN_OBJECTION_OBJECTIVES, CAMPAIGN_VERDICT_VIOLATED, "a setting meets the objectives",
          "No timeouts met the objectives", "each pair of timeouts missed an objective in some run"}},
        {has_regressed,
         {CAMPAIGN_OBJECTION_REGRESSION, CAMPAIGN_VERDICT_VIOLATED, "no metric has regressed",
          "Metrics regressed", "a metric regressed by more than --max-regression allows"}},
        {is_uncompared,
         {CAMPAIGN_OBJECTION_REGRESSION, CAMPAIGN_VERDICT_NOT_JUDGED, "no metric has regressed",
          "Metrics could not be compared", uncompared.sentence}},
        {is_unfinished,
         {CAMPAIGN_OBJECTION_UNFINISHED, CAMPAIGN_VERDICT_NOT_JUDGED, "all seeds have run",
          "Incomplete campaign", campaign->gap_count > 0 ? campaign->gaps[0] : "the campaign was stopped"}},
        {!is_unfinished && has_checked_nothing(campaign),
         {CAMPAIGN_OBJECTION_NO_RUN, CAMPAIGN_VERDICT_NOT_JUDGED, "a scenario has run", "Nothing was checked",
          campaign->tallied > 0 ? "no scenario applies to this target" : "no run finished"}},
        {has_idle_checker,
         {CAMPAIGN_OBJECTION_IDLE_CHECKER, CAMPAIGN_VERDICT_NOT_JUDGED,
          "each named checker has examined something", "A checker examined nothing", idle_checker.sentence}},
        {campaign_lacks_plants(campaign->tallies, campaign->tally_count),
         {CAMPAIGN_OBJECTION_NO_PLANT, CAMPAIGN_VERDICT_NOT_JUDGED, "a failure was planted",
          "Nothing was planted", "no failure could be planted"}},
        {diagnosis.doubts[0] != NULL,
         {CAMPAIGN_OBJECTION_UNPROVEN, CAMPAIGN_VERDICT_NOT_JUDGED, "your cluster works", diagnosis.headline,
          diagnosis.sentence}},
        {campaign_find_contradicted(campaign) != NULL,
         {CAMPAIGN_OBJECTION_OBSERVED, CAMPAIGN_VERDICT_NOT_JUDGED,
          "the simulation explains the leader changes", "Unexplained leader changes",
          "the real cluster changes its leader more often than the objective allows, and its disks do not "
          "explain "
          "that"}},
    };

    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        if (rows[i].applies) {
            assert(conclusion->objection_count < CAMPAIGN_OBJECTION_KIND_COUNT);
            conclusion->objections[conclusion->objection_count++] = rows[i].objection;
            worsen(&conclusion->verdict, rows[i].objection.verdict);
        }
    }
}

struct campaign_conclusion campaign_conclude(const struct campaign *campaign)
{
    struct campaign_conclusion conclusion = {.of_scenarios = CAMPAIGN_VERDICT_HELD};
    for (size_t i = 0; i < campaign->tally_count; i++) {
        add_scenario(&conclusion, &campaign->tallies[i]);
    }

    conclusion.verdict = conclusion.of_scenarios;
    add_objections(&conclusion, campaign);
    return conclusion;
}

const struct campaign_objection *campaign_deciding_objection(const struct campaign_conclusion *conclusion)
{
    /* Whatever else has failed, an operator must repair her cluster first. */
    bool is_broken =
        conclusion->objection_count > 0 && conclusion->objections[0].kind == CAMPAIGN_OBJECTION_BROKEN;
    if (conclusion->verdict == conclusion->of_scenarios && !is_broken) {
        return NULL;
    }

    assert(conclusion->objection_count > 0);
    assert(conclusion->objections[0].verdict == conclusion->verdict);
    return &conclusion->objections[0];
}

bool campaign_objection_is_diagnosis(const struct campaign_objection *objection)
{
    return objection->kind == CAMPAIGN_OBJECTION_BROKEN || objection->kind == CAMPAIGN_OBJECTION_UNPROVEN;
}

void campaign_print_conclusion(FILE *out, const struct campaign *campaign)
{
    struct campaign_conclusion conclusion = campaign_conclude(campaign);
    const struct campaign_objection *objection = campaign_deciding_objection(&conclusion);
    if (objection) {
        fprintf(out, "%s: %s\n", campaign_verdict_word(objection->verdict), objection->sentence);
        (void)fflush(out);
    }
}

int campaign_exit_status(const struct campaign *campaign)
{
    return status_of(campaign_conclude(campaign).verdict);
}
