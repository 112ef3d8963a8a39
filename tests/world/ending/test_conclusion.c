/* A model gives each scenario of a campaign one known result, and the campaign one known end. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/exhaust/map.h"
#include "sim/campaign/verdicts/conclusion.h"
#include "sim/campaign/verdicts/demand.h"
#include "sim/campaign/verdicts/scenario_reasons.h"
#include "tests/world/ending/campaign_rig.h"
#include "tests/world/ending/law.h"

#include <criterion/criterion.h>
#include <string.h>

static struct campaign_tally *const first = &rig.tallies[0];
static struct script_scenario *const scenario = &rig.scenarios[0];

enum result {
    HELD,
    PARTLY_KNOWN,
    PARTLY_UNFIT,
    KNOWN,
    UNFIT,
    NOT_RUN,
    VIOLATED,
    UNSHOWN,
    WRONG,
    NO_METRIC,
    UNUSED_PARAM,
    UNJUDGED,
    DIVERGED,
    UNUSED_WORKLOAD,
    NO_FAULT,
    RESULTS
};

static const struct {
    const char *verdict;
    int status;
    enum check_evidence_kind unused;
} truths[RESULTS] = {
    [HELD] = {"held", .status = 0},
    [PARTLY_KNOWN] = {"held", .status = 0},
    [PARTLY_UNFIT] = {"held", .status = 0},
    [KNOWN] = {"known", .status = 0},
    [UNFIT] = {"does not apply", .status = 0},
    [NOT_RUN] = {"not run", .status = 0},
    [VIOLATED] = {"violated", .status = 1},
    [UNSHOWN] = {"violated", .status = 1},
    [WRONG] = {"wrong", .status = 2},
    [NO_METRIC] = {"wrong", .status = 2, CHECK_EVIDENCE_USED_METRIC},
    [UNUSED_PARAM] = {"not judged", .status = 2, CHECK_EVIDENCE_USED_PARAM},
    [UNJUDGED] = {"not judged", .status = 3},
    [DIVERGED] = {"not judged", .status = 3},
    [UNUSED_WORKLOAD] = {"not judged", .status = 3, CHECK_EVIDENCE_USED_WORKLOAD},
    [NO_FAULT] = {"not judged", .status = 3},
};

static void play(size_t slot, enum result result)
{
    static const char *const hazard[] = {"lease", NULL};
    static const char *const none[] = {NULL};
    struct campaign_tally *tally = &rig.tallies[slot];
    uint64_t *counters[RESULTS] = {
        [PARTLY_KNOWN] = &tally->known, [KNOWN] = &tally->known,       [PARTLY_UNFIT] = &tally->inapplicable,
        [UNFIT] = &tally->inapplicable, [VIOLATED] = &tally->violated, [WRONG] = &tally->wrong,
        [UNJUDGED] = &tally->unjudged,  [DIVERGED] = &tally->parted,
    };
    if (counters[result]) {
        rig_count(tally, counters[result]);
    }
    if (result < KNOWN || result > NOT_RUN) {
        rig_count(tally, &tally->held);
    }

    rig.scenarios[slot].tags = rig.scenarios[slot].arms = none;
    rig.scenarios[slot].shows = result == UNSHOWN ? hazard : none;
    LAW_IS(result == UNSHOWN, campaign_demand_count(tally));
    if (result == NO_FAULT) {
        rig_add_evidence(tally,
                         (struct check_evidence){.kind = CHECK_EVIDENCE_RUNS_WITHOUT_FAULT, .count = 1});
    } else if (truths[result].unused != CHECK_EVIDENCE_OTHER) {
        rig_add_evidence(tally, (struct check_evidence){truths[result].unused, "x", "here", "", 0});
        campaign_evidence_set_unused(tally, &tally->evidence[0].sum);
    }
}

Test(ending_conclusion, the_lowest_failing_status_wins_in_any_order)
{
    while (rig_next()) {
        unsigned statuses = 0;
        bool has_checked = false;
        for (size_t slot = 0; slot < RIG_COUNT; slot++) {
            enum result result = law_below(RESULTS);
            play(slot, result);
            campaign_tally_conclude(&rig.tallies[slot]);
            LAW_READS(truths[result].verdict, campaign_verdict_word(campaign_verdict_of(&rig.tallies[slot])));
            statuses |= 1U << truths[result].status;
            has_checked |= result != UNFIT && result != NOT_RUN;
        }

        statuses |= !has_checked << 3;
        LAW_IS(__builtin_ffs(statuses >> 1), campaign_exit_status(&rig.campaign));
    }
}

Test(ending_conclusion, missing_runs_are_an_objection_unless_the_user_asked_for_that)
{
    while (rig_next()) {
        enum {
            COMPLETE,
            FAILED_FAST,
            SIGNAL,
            LOST_RUNS,
            ENDED_WITHOUT_FAILURE,
            FAILED_FAST_AND_LOST_RUNS,
            STORIES
        } story = law_below(STORIES);
        static const uint32_t gap_counts[STORIES] = {0, 1, 0, 1, 1, 2};
        bool has_failed_fast = story == FAILED_FAST || story == FAILED_FAST_AND_LOST_RUNS;
        bool has_failed = has_failed_fast || (story != ENDED_WITHOUT_FAILURE && law_coin());
        enum result otherwise = story == COMPLETE || law_coin() ? HELD : NOT_RUN;
        play(0, has_failed ? VIOLATED : otherwise);
        rig.campaign.stopped = story == SIGNAL;
        rig.campaign.is_enough = has_failed_fast || story == ENDED_WITHOUT_FAILURE;
        while (rig.campaign.gap_count < gap_counts[story]) {
            rig_add_gap();
        }

        struct campaign_conclusion conclusion = campaign_conclude(&rig.campaign);
        LAW_IS(story >= SIGNAL, campaign_is_unfinished(&rig.campaign));
        LAW_IS(story >= SIGNAL, conclusion.objection_count);
        LAW_IS(story >= SIGNAL && !has_failed, campaign_deciding_objection(&conclusion) != NULL);
        LAW_IS(false, campaign_objection_is_diagnosis(&conclusion.objections[0]));
    }
}

Test(ending_conclusion, only_a_shard_without_seeds_may_check_nothing)
{
    while (rig_next()) {
        enum { EMPTY_SHARD, NO_SHARD, NO_SCENARIO, HAD_SEEDS, STORIES } story = law_below(STORIES);
        rig.options.plan.shard_count = law_reaching(2, story != NO_SHARD);
        rig.campaign.tally_count = rig.campaign.plan.unit_count = story != NO_SCENARIO;
        rig.campaign.plan.task_count = story == HAD_SEEDS;

        LAW_IS(story == EMPTY_SHARD ? 0 : 3, campaign_exit_status(&rig.campaign));
    }
}

Test(ending_conclusion, a_broken_cluster_comes_before_any_other_failure)
{
    static const char *const reasons[] = {"a reason", NULL};
    while (rig_next()) {
        bool is_broken = law_coin();
        bool has_failed = law_coin();
        play(0, has_failed ? VIOLATED : HELD);
        *(is_broken ? &scenario->cluster_problems : &scenario->cluster_diagnosis.doubts) = reasons;

        struct campaign_conclusion conclusion = campaign_conclude(&rig.campaign);
        LAW_IS(is_broken || has_failed ? 1 : 3, campaign_exit_status(&rig.campaign));
        LAW_IS(is_broken || !has_failed, campaign_deciding_objection(&conclusion) != NULL);
        LAW_IS(true, campaign_objection_is_diagnosis(&conclusion.objections[0]));
    }
}

Test(ending_conclusion, an_exhaustive_search_holds_only_if_it_is_complete)
{
    static char name[] = "sample";
    while (rig_next()) {
        enum { COMPLETE, SAMPLE, INCOMPLETE, NOT_BEGUN, STORIES } story = law_below(STORIES);
        static const char *const verdicts[STORIES] = {"held", "held", "not judged", "not run"};
        static struct exhaust_plan plan;
        plan.sampled_scenario = story == SAMPLE ? name : NULL;
        scenario->exhaust = &plan;
        play(0, story == NOT_BEGUN ? NOT_RUN : HELD);
        first->is_incomplete = story != COMPLETE;

        LAW_READS(verdicts[story], campaign_verdict_word(campaign_verdict_of(first)));
    }
}

Test(ending_conclusion, arms_are_unmet_once_no_further_seed_can_exercise_them)
{
    static const char *const arms[] = {"lease", "crash", NULL};
    enum story { EXERCISED, IDLE_CHECKER, IDLE_FAULT, DISABLED, UNSUPPORTED, ALL_UNFIT, STORIES };
    static const char *const sentences[STORIES] = {
        "arms: all 2 were exercised",
        "arms: checkers not exercised: lease",
        "arms: faults not injected: crash",
        "arms: these checkers are disabled: lease",
        "arms: these checkers cannot run on this target: lease",
        "arms: checkers not exercised: lease",
    };
    while (rig_next()) {
        enum story story = law_below(STORIES);
        bool is_whole = law_coin();
        scenario->arms = arms;
        scenario->seeds = 10;
        first->runs = law_reaching(10, is_whole);
        first->inapplicable = story == ALL_UNFIT ? first->runs : 0;
        first->checkers.running = story >= DISABLED ? CHECK_BIT(PROGRESS) : CHECK_ALL;
        first->checkers.unsupported = story >= UNSUPPORTED ? CHECK_BIT(LEASE) : 0;
        first->armed[CHECK_LEASE] = story == EXERCISED || story == IDLE_FAULT;
        first->faults[SIM_FAULT_CRASH][0] = story != IDLE_FAULT;

        struct campaign_demand demand;
        campaign_demand_get(first, 0, &demand);
        enum campaign_demand_state if_idle =
            is_whole || story == UNSUPPORTED ? CAMPAIGN_UNMET : CAMPAIGN_OPEN;
        LAW_IS(story == EXERCISED ? CAMPAIGN_MET : if_idle, demand.state);
        LAW_READS(sentences[story], demand.sentence);
    }
}

Test(ending_conclusion, a_long_list_of_names_is_cut_off)
{
    static const char *names[200];
    for (size_t slot = 0; slot + 1 < COUNT_OF(names); slot++) {
        names[slot] = "lease";
    }
    const struct script_scenario wordy = {.arms = names, .shows = names};
    const struct campaign_tally tally = {.scenario = &wordy};

    for (size_t slot = 0; slot < 2; slot++) {
        struct campaign_demand demand;
        campaign_demand_get(&tally, slot, &demand);
        LAW_IS(sizeof demand.sentence - 1, strlen(demand.sentence));
    }
}
