/* Each function here turns one source of facts into reasons: the runs, the demands, the inputs and the bounds' coverage.
 * No other file asks those sources what they mean for a verdict. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/verdicts/scenario_reasons.h"

#include "sim/campaign/exhaust/map.h"
#include "sim/campaign/night/samples.h"
#include "sim/campaign/verdicts/inputs.h"
#include "sim/campaign/verdicts/shortfalls.h"
#include "sim/script/bounds.h"
#include "sim/script/comparison/comparison.h"
#include "sim/script/run/inputs.h"

#include <assert.h>
#include <string.h>

/* --- runs --- */

static void add_failed_runs(struct campaign_reasons *list, const struct campaign_tally *tally,
                            enum campaign_reason_kind kind, uint32_t failure_kinds)
{
    struct campaign_verdict_reason reason = campaign_reason_of(kind, "");
    for (size_t slot = 0; slot < tally->failure_count && !reason.failure; slot++) {
        if (failure_kinds >> tally->failures[slot].kind & 1) {
            reason.failure = &tally->failures[slot];
            reason.sentence = reason.failure->sentence;
        }
    }

    if (reason.failure && reason.failure->remedy) {
        reason.remedy = reason.failure->remedy;
    }
    campaign_reasons_add(list, reason);
}

static void add_runs(struct campaign_reasons *list, const struct campaign_tally *tally)
{
    if (tally->violated > 0) {
        add_failed_runs(list, tally, CAMPAIGN_REASON_VIOLATED_RUNS, 1U << CAMPAIGN_VIOLATED);
    }
    if (tally->wrong > 0) {
        add_failed_runs(list, tally, CAMPAIGN_REASON_WRONG_RUNS, 1U << CAMPAIGN_WRONG);
    }
    if (tally->unjudged + tally->parted > 0) {
        add_failed_runs(list, tally, CAMPAIGN_REASON_UNJUDGED_RUNS,
                        1U << CAMPAIGN_UNJUDGED | 1U << CAMPAIGN_PARTED);
    }
}

/* The result of --exhaust would be read as one about every step. */
static void add_unfinished_steps(struct campaign_reasons *list, const struct campaign_tally *tally)
{
    const char *sentence = NULL;
    if (!exhaust_is_whole(tally->scenario)) {
        return;
    }
    if (tally->is_incomplete && tally->runs > 0) {
        sentence = "the campaign ended before all steps were tried";
    } else if (exhaust_is_all_cut_short(tally)) {
        sentence = "the fault at each step cut the script short";
    }

    if (sentence) {
        campaign_reasons_add(list, campaign_reason_of(CAMPAIGN_REASON_UNFINISHED_STEPS, sentence));
    }
}

/* --- inputs --- */

static enum campaign_reason_kind kind_of_input(const struct check_evidence *input)
{
    if (input->kind == CHECK_EVIDENCE_USED_METRIC) {
        return CAMPAIGN_REASON_MISSING_METRIC;
    }
    if (campaign_input_is_mistake(input)) {
        return CAMPAIGN_REASON_UNUSED_OPTION;
    }
    return CAMPAIGN_REASON_UNUSED_INPUT;
}

/* Was it fuzzed, and did no run have a fault? */
static bool has_had_no_fault(const struct campaign_tally *tally)
{
    uint64_t judged = tally->runs - tally->inapplicable;
    bool has_passed = judged > 0 && tally->held + tally->known + tally->shown == judged;
    if (!has_passed || campaign_count_of(tally, 1, CHECK_EVIDENCE_RUNS_WITHOUT_FAULT, "", NULL) < judged) {
        return false;
    }

    /* The shipped comparison draws its steps, and only_steps selects some. Either may happen to leave out all faults. */
    bool has_chosen_steps =
        script_scenario_is_fuzzer(tally->scenario) ||
        campaign_count_of(tally, 1, CHECK_EVIDENCE_USED_PARAM, SCRIPT_STEPS_PARAM, NULL) > 0;
    return !has_chosen_steps ||
           campaign_count_of(tally, 1, CHECK_EVIDENCE_OBSERVATIONS_COMPARED, "", NULL) == 0;
}

static void add_unused_inputs(struct campaign_reasons *list, const struct campaign_tally *tally)
{
    if (tally->unused) {
        char text[SCRIPT_TEXT_MAX];
        campaign_reasons_add(list, campaign_reason_of(kind_of_input(tally->unused),
                                                      campaign_input_text(tally->unused, text)));
    }
    if (has_had_no_fault(tally)) {
        struct campaign_verdict_reason reason =
            campaign_reason_of(CAMPAIGN_REASON_NO_FAULT,
                               "no fault took effect in any run, so none was tested");

        /* A shard of --exhaust has its own list of steps. Without a fault, it has tried none of them. */
        reason.needs_all_seeds = !exhaust_is_whole(tally->scenario);
        campaign_reasons_add(list, reason);
    }
}

/* --- demands --- */

/* With more runs, a maximum and a count never fall, and a minimum never rises. */
static bool is_broken_for_good(const struct campaign_tally *tally, const struct script_expect *row)
{
    double low;
    double high;
    script_bound_limits(row, &low, &high);
    double value = campaign_expect_found(tally, row);
    bool only_rises = strcmp(row->stat, "max") == 0 || strcmp(row->stat, "count") == 0;
    bool only_falls = strcmp(row->stat, "min") == 0;
    return !row->other && ((only_rises && value > high) || (only_falls && value < low));
}

static enum campaign_reason_kind kind_of_demand(const struct campaign_tally *tally, size_t slot,
                                                enum campaign_demand_state state)
{
    size_t first_bound = campaign_demand_count(tally) - tally->scenario->expect_count;
    bool is_bound = slot >= first_bound;
    if (state == CAMPAIGN_PARTS) {
        return CAMPAIGN_REASON_KNOWN_DEVIATION;
    }
    if (state == CAMPAIGN_OPEN && is_bound && tally->scenario->is_experiment) {
        return CAMPAIGN_REASON_UNDECIDED_POINT;
    }
    if (state == CAMPAIGN_OPEN) {
        return CAMPAIGN_REASON_OPEN_DEMAND;
    }

    assert(state == CAMPAIGN_UNMET);
    if (is_bound && is_broken_for_good(tally, &tally->scenario->expects[slot - first_bound])) {
        return CAMPAIGN_REASON_BROKEN_BOUND;
    }
    return CAMPAIGN_REASON_UNMET_DEMAND;
}

static void add_demands(struct campaign_reasons *list, const struct campaign_tally *tally)
{
    for (size_t slot = 0; slot < campaign_demand_count(tally); slot++) {
        struct campaign_demand demand;
        campaign_demand_get(tally, slot, &demand);
        if (demand.state == CAMPAIGN_MET) {
            continue;
        }

        struct campaign_verdict_reason reason =
            campaign_reason_of(kind_of_demand(tally, slot, demand.state), demand.sentence);
        reason.demand_slot = slot;
        reason.plain_at = demand.plain_at;
        campaign_reasons_add(list, reason);
    }
}

/* --- subjects that were not tested --- */

/* Returns a subject for which every run has called not_tested, or NULL. */
static const struct check_evidence *find_skipped_subject(const struct campaign_tally *tally)
{
    const struct check_evidence *subject = NULL;
    while (campaign_evidence_next(tally, CHECK_EVIDENCE_SKIPPED_SUBJECT, &subject)) {
        if (campaign_evidence_runs(tally, subject->kind, subject) >= tally->runs - tally->inapplicable) {
            return subject;
        }
    }
    return NULL;
}

/* The time of a fuzz campaign may end after the run that lists the steps. */
static bool has_tried_no_step(const struct campaign_tally *tally)
{
    if (!tally->scenario->exhaust) {
        return false;
    }

    struct exhaust_map map;
    exhaust_map_init(&map, tally);
    bool has_tried_none = map.levels[0].total > 0 && map.levels[0].tried == 0;
    exhaust_map_release(&map);
    return has_tried_none;
}

/* Only a scenario that would count as held needs this reason. */
static void add_untested_subject(struct campaign_reasons *list, const struct campaign_tally *tally)
{
    if (campaign_reasons_verdict(list) != CAMPAIGN_VERDICT_HELD || tally->held + tally->shown == 0) {
        return;
    }

    char text[SCRIPT_TEXT_MAX];
    const struct check_evidence *subject = find_skipped_subject(tally);
    if (subject) {
        (void)check_evidence_sentence(subject, text, sizeof text);
        campaign_reasons_add(list, campaign_reason_of(CAMPAIGN_REASON_UNTESTED_SUBJECT, text));
    } else if (has_tried_no_step(tally)) {
        campaign_reasons_add(list,
                             campaign_reason_of(CAMPAIGN_REASON_UNTESTED_SUBJECT,
                                                "no step was tried with each kind of fault; run more seeds"));
    }
}

/* --- the list --- */

struct campaign_reasons *campaign_scenario_reasons(const struct campaign_tally *tally)
{
    struct campaign_reasons *list = campaign_reasons_new(tally->is_shard);
    if (tally->runs > tally->inapplicable) {
        add_runs(list, tally);
        add_unused_inputs(list, tally);
        add_demands(list, tally);
        campaign_add_bound_shortfalls(list, campaign_sample_of_shortfalls(tally));
        add_unfinished_steps(list, tally);
        add_untested_subject(list, tally);
    } else if (tally->runs > 0) {
        campaign_reasons_add(list, campaign_reason_of(CAMPAIGN_REASON_NOT_APPLICABLE,
                                                      tally->needs ? tally->needs : ""));
    }

    if (tally->is_incomplete) {
        campaign_reasons_add(list, campaign_reason_of(CAMPAIGN_REASON_MISSING_SEEDS,
                                                      "the campaign ended before all seeds had run"));
    }
    return list;
}

void campaign_tally_conclude(struct campaign_tally *tally)
{
    campaign_samples_close(tally);
    campaign_reasons_free(tally->reasons);
    tally->reasons = campaign_scenario_reasons(tally);
}
