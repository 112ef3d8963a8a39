/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/verdicts/remedies.h"

#include "sim/check/evidence.h"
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
    {CHECK_EVIDENCE_GAVE_UP_EXIT,
     {"remove the cause of its exit, or await that", "a-member-ended-by-itself"}},
};

static const struct campaign_remedy of_other = {"see where it stops, with replay -v",
                                                "the-run-did-not-finish"};
static const struct campaign_remedy of_divergence = {"remove the source of randomness", "two-runs-differ"};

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

void campaign_remedy_print(FILE *out, int indent, const struct campaign_remedy *remedy)
{
    if (remedy) {
        fprintf(out, "%*swhat to do: %s; see faultline help verdicts#%s\n", indent, "", remedy->advice,
                remedy->section);
    }
}
