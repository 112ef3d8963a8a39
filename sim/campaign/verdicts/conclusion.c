/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/verdicts/conclusion.h"

#include "sim/campaign/counts.h"
#include "sim/campaign/modes/advice.h"
#include "sim/campaign/modes/observed.h"
#include "sim/campaign/verdicts/command_reasons.h"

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
    conclusion->held_count += verdict == CAMPAIGN_VERDICT_HELD && !campaign_qualifying_reason(tally);
    conclusion->failed_count += campaign_verdict_fails(verdict);
    worsen(&conclusion->of_scenarios, verdict);

    for (const struct campaign_verdict_reason *reason = NULL;
         campaign_reasons_next(tally->reasons, &reason);) {
        if (campaign_reason_row(reason->kind)->is_usage_error) {
            assert(campaign_verdict_fails(verdict));
            worsen(&conclusion->of_scenarios, CAMPAIGN_VERDICT_WRONG);
        }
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

/* The first of the command's failing reasons among the kinds from `first` to `last`, as an objection; it has held if there is none.
 * The objection borrows `sentence`. */
static struct campaign_objection objection_from(const struct campaign_reasons *list,
                                                enum campaign_reason_kind first,
                                                enum campaign_reason_kind last,
                                                char sentence[SCRIPT_TEXT_MAX])
{
    for (const struct campaign_verdict_reason *reason = NULL; campaign_reasons_next(list, &reason);) {
        if (reason->kind >= first && reason->kind <= last && campaign_reason_fails(reason)) {
            (void)snprintf(sentence, SCRIPT_TEXT_MAX, "%s", reason->sentence);
            return (struct campaign_objection){.verdict = reason->verdict,
                                               .sentence = sentence,
                                               .remedy = *reason->remedy};
        }
    }
    return (struct campaign_objection){.verdict = CAMPAIGN_VERDICT_HELD};
}

static const char *advice_without_runs(const struct campaign *campaign)
{
    if (campaign->tallied == 0) {
        return "allow more time";
    }
    if (campaign->tallies[0].is_server) {
        return "choose other scenarios, or another target";
    }
    return "try --server etcd, or choose other scenarios";
}

static void add_objections(struct campaign_conclusion *conclusion, const struct campaign *campaign)
{
    static char sentences[2][SCRIPT_TEXT_MAX];
    struct campaign_reasons *of_command = campaign_command_reasons(campaign);
    struct campaign_objection metric = objection_from(of_command, CAMPAIGN_REASON_REGRESSION,
                                                      CAMPAIGN_REASON_UNDECIDED_METRIC, sentences[0]);
    struct campaign_objection checker =
        objection_from(of_command, CAMPAIGN_REASON_IDLE_CHECKER, CAMPAIGN_REASON_IDLE_CHECKER, sentences[1]);
    campaign_reasons_free(of_command);

    bool is_unfinished = campaign_is_unfinished(campaign);
    const char *const *problems = campaign_cluster_problems(campaign);
    struct script_diagnosis diagnosis = campaign_cluster_diagnosis(campaign);
    const struct {
        bool applies;
        struct campaign_objection objection;
    } rows[] = {
        {problems[0] != NULL,
         {CAMPAIGN_OBJECTION_BROKEN, CAMPAIGN_VERDICT_VIOLATED, "your cluster works", diagnosis.headline,
          .sentence = diagnosis.sentence}},
        {campaign_lacks_timeouts(campaign),
         {CAMPAIGN_OBJECTION_OBJECTIVES, CAMPAIGN_VERDICT_VIOLATED, "a setting meets the objectives",
          "No timeouts met the objectives",
          .sentence = "each pair of timeouts missed an objective in some run"}},
        {metric.verdict == CAMPAIGN_VERDICT_VIOLATED,
         {CAMPAIGN_OBJECTION_REGRESSION, metric.verdict, "no metric has regressed", "Metrics regressed",
          metric.sentence, metric.remedy}},
        {metric.verdict == CAMPAIGN_VERDICT_NOT_JUDGED,
         {CAMPAIGN_OBJECTION_REGRESSION, metric.verdict, "no metric has regressed",
          "Metrics could not be compared", metric.sentence, metric.remedy}},
        {is_unfinished,
         {CAMPAIGN_OBJECTION_UNFINISHED, CAMPAIGN_VERDICT_NOT_JUDGED, "all seeds have run",
          "Incomplete campaign", campaign->gap_count > 0 ? campaign->gaps[0] : "the campaign was stopped",
          campaign_reason_row(CAMPAIGN_REASON_MISSING_SEEDS)->remedy}},
        {!is_unfinished && has_checked_nothing(campaign),
         {CAMPAIGN_OBJECTION_NO_RUN,
          CAMPAIGN_VERDICT_NOT_JUDGED,
          "a scenario has run",
          "Nothing was checked",
          campaign->tallied > 0 ? "no scenario applies to this target" : "no run finished",
          {advice_without_runs(campaign), "nothing-was-checked"}}},
        {checker.verdict == CAMPAIGN_VERDICT_NOT_JUDGED,
         {CAMPAIGN_OBJECTION_IDLE_CHECKER, checker.verdict, "each named checker has examined something",
          "A checker examined nothing", checker.sentence, checker.remedy}},
        {campaign_lacks_plants(campaign->tallies, campaign->tally_count),
         {CAMPAIGN_OBJECTION_NO_PLANT,
          CAMPAIGN_VERDICT_NOT_JUDGED,
          "a failure was planted",
          "Nothing was planted",
          "no failure could be planted",
          {"add a workload, or run more seeds", "nothing-was-checked"}}},
        {diagnosis.doubts[0] != NULL,
         {CAMPAIGN_OBJECTION_UNPROVEN,
          CAMPAIGN_VERDICT_NOT_JUDGED,
          "your cluster works",
          diagnosis.headline,
          diagnosis.sentence,
          {"give whole logs, and metrics", "the-logs-prove-too-little"}}},
        {campaign_find_contradicted(campaign) != NULL,
         {CAMPAIGN_OBJECTION_OBSERVED,
          CAMPAIGN_VERDICT_NOT_JUDGED,
          "the simulation explains the leader changes",
          "Unexplained leader changes",
          "the real cluster changes its leader more often than the objective allows, and its disks do not "
          "explain that",
          {"find the cause in the members' logs", "the-real-cluster-has-more-elections"}}},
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
