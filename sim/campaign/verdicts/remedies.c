/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/verdicts/remedies.h"

#include "sim/campaign/counts.h"
#include "sim/campaign/statistics/regression.h"
#include "sim/campaign/verdicts/conclusion.h"
#include "sim/campaign/verdicts/inputs.h"
#include "sim/campaign/verdicts/shortfalls.h"
#include "sim/check/verdict.h"

#include <assert.h>

static const struct campaign_remedy of_facts[CHECK_FACT_COUNT] = {
    [CHECK_FACT_SERVED] = {"let the cluster serve, or say why not in `intends`", "the-cluster-did-not-serve"},
    [CHECK_FACT_PROCESSES] = {"let it finish, or declare its final state", "a-process-did-not-finish"},
    [CHECK_FACT_OPERATIONS] = {"remove what hid the result", "an-operation-was-not-checked"},
    [CHECK_FACT_INPUTS] = {"correct the input, or run more seeds", "an-input-was-not-used"},
};

static const struct {
    enum check_evidence_kind count;
    struct campaign_remedy remedy;
} of_counts[] = {
    {CHECK_EVIDENCE_GAVE_UP_BUDGET, {"end the endless loop, or raise --seed-time", "the-run-took-too-long"}},
    {CHECK_EVIDENCE_GAVE_UP_EMULATION, {"avoid the request, or allow it", "a-request-is-not-emulated"}},
    {CHECK_EVIDENCE_GAVE_UP_SERVICE, {"read its log with replay -v", "the-server-did-not-start-or-recover"}},
    {CHECK_EVIDENCE_GAVE_UP_FAULT, {"end that fault before `run` returns", "a-fault-outlasted-the-healing"}},
    {CHECK_EVIDENCE_GAVE_UP_ACCESS, {"set it up in the options of `cluster`", "faultline-could-not-log-in"}},
    {CHECK_EVIDENCE_GAVE_UP_RUNNER,
     {"let the runner finish and name each failure", "a-test-runner-did-not-finish"}},
    {CHECK_EVIDENCE_GAVE_UP_PROGRAM,
     {"correct the program's command, key or pattern", "the-program-showed-no-sign-of-health"}},
    {CHECK_EVIDENCE_GAVE_UP_START,
     {"correct its options; after a wipe, use c:replace_member", "a-member-refused-to-start"}},
};

static const struct campaign_remedy of_other = {"see where it stops, with replay -v",
                                                "the-run-did-not-finish"};
static const struct campaign_remedy of_divergence = {"remove the source of randomness", "two-runs-differ"};
static const struct campaign_remedy of_no_fault = {
    "call c:nemesis, or start an application without fuzz = false", "no-fault-took-effect"};
static const struct campaign_remedy of_shortfall = {"give the check all that it demands",
                                                    "a-check-covered-only-a-part"};
static const struct campaign_remedy of_trials = {"let all crash runs finish", "the-campaign-is-incomplete"};

static const struct campaign_remedy of_unfit_core = {"try --server etcd, or choose other scenarios",
                                                     "nothing-was-checked"};
static const struct campaign_remedy of_unfit_server = {"choose other scenarios, or another target",
                                                       "nothing-was-checked"};

static const struct campaign_remedy of_objections[CAMPAIGN_OBJECTION_KIND_COUNT] = {
    [CAMPAIGN_OBJECTION_REGRESSION] = {"run more seeds in both campaigns", "nothing-was-checked"},
    [CAMPAIGN_OBJECTION_UNFINISHED] = {"run the missing seeds", "the-campaign-is-incomplete"},
    [CAMPAIGN_OBJECTION_NO_RUN] = {"allow more time", "nothing-was-checked"},
    [CAMPAIGN_OBJECTION_NO_PLANT] = {"add a workload, or run more seeds", "nothing-was-checked"},
    [CAMPAIGN_OBJECTION_OBSERVED] = {"find the cause in the members' logs",
                                     "the-real-cluster-has-more-elections"},
    [CAMPAIGN_OBJECTION_IDLE_CHECKER] = {"add a workload for that checker", "a-check-covered-only-a-part"},
    [CAMPAIGN_OBJECTION_UNPROVEN] = {"give whole logs, and metrics", "the-logs-prove-too-little"},
};

const struct campaign_remedy *campaign_remedy_of_run(enum campaign_failure_kind kind,
                                                     const struct script_outcome *outcome)
{
    assert(kind == CAMPAIGN_UNJUDGED || kind == CAMPAIGN_PARTED);
    if (kind == CAMPAIGN_PARTED) {
        return &of_divergence;
    }

    for (size_t i = 0; i < sizeof of_counts / sizeof of_counts[0]; i++) {
        if (check_evidence_is_in(outcome->limits, outcome->limit_count, of_counts[i].count, NULL)) {
            return &of_counts[i].remedy;
        }
    }
    for (enum check_fact fact = 0; fact < CHECK_FACT_COUNT; fact++) {
        if (check_fact_state_in(outcome->limits, outcome->limit_count, fact) == CHECK_FACT_MISSING) {
            return &of_facts[fact];
        }
    }
    return &of_other;
}

const struct campaign_remedy *campaign_remedy_of_scenario(const struct campaign_tally *tally)
{
    if (campaign_verdict_of(tally) != CAMPAIGN_VERDICT_NOT_JUDGED) {
        return NULL;
    }
    if (tally->unused) {
        return campaign_input_is_mistake(tally->unused) ? NULL : &of_facts[CHECK_FACT_INPUTS];
    }
    if (campaign_lacks_faults(tally)) {
        return &of_no_fault;
    }
    if (campaign_deciding_shortfall(tally, &(struct campaign_shortfall){0})) {
        return &of_shortfall;
    }
    return tally->unjudged + tally->parted == 0 ? &of_trials : NULL;
}

const struct campaign_remedy *campaign_remedy_of_campaign(const struct campaign *campaign)
{
    struct campaign_conclusion conclusion = campaign_conclude(campaign);
    const struct campaign_objection *objection = campaign_deciding_objection(&conclusion);
    if (!objection || objection->verdict != CAMPAIGN_VERDICT_NOT_JUDGED) {
        return NULL;
    }
    if (objection->kind == CAMPAIGN_OBJECTION_NO_RUN && campaign->tallied > 0) {
        return campaign->tallies[0].is_server ? &of_unfit_server : &of_unfit_core;
    }
    if (objection->kind == CAMPAIGN_OBJECTION_REGRESSION &&
        (campaign_first_vanished(campaign->changes) ||
         campaign_first_with_failed_requests(campaign->changes))) {
        return &of_shortfall;
    }
    assert(of_objections[objection->kind].advice);
    return &of_objections[objection->kind];
}

void campaign_remedy_print(FILE *out, int indent, const struct campaign_remedy *remedy)
{
    if (remedy) {
        fprintf(out, "%*swhat to do: %s; see faultline help verdicts#%s\n", indent, "", remedy->advice,
                remedy->section);
    }
}
