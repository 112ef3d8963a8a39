/* A probe is an unsupported request that a passing seed has made too, so that it voids no failure.
 *
 * Probes are a parameter of the scenario, and a replay therefore has the campaign's verdict. The survey finds most of them
 * beforehand. If only later seeds show one, and it has voided a failure, the campaign starts again. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/suites/test.h"

#include "sim/campaign/evidence.h"

#include <string.h>

/* Shards and a resumed campaign must keep their parameters, and --time its deadline. */
bool test_probes_can_wait(const struct test *test)
{
    const struct run *run = &test->run;
    return run->plan.options.shard_count <= 1 && !run->resumes && run->campaign.time_ns == 0;
}

/* Returns false if that changes nothing. */
static bool add_probe(struct test *test, const char *request)
{
    struct cmd_plan *plan = &test->run.plan;
    for (uint32_t i = 0; i < test->probes.count; i++) {
        if (strcmp(test->probes.items[i], request) == 0) {
            return false;
        }
    }
    server_arguments_add(&test->probes, "%s", request);

    const char *setting = test_join_words(test, "probes=", NULL, &test->probes);
    for (uint32_t i = 0; i < plan->options.param_count; i++) {
        if (strcmp(plan->params[i].name, "probes") == 0) {
            plan->params[i].value = setting + strlen("probes=");
            return true;
        }
    }
    return cmd_plan_set(plan, OPTION_PARAM, setting);
}

void test_probes_see_survey(struct test *test, const struct script_outcome *outcome)
{
    struct check_evidence_reader reader = {.limits = outcome->limits, .limit_count = outcome->limit_count};
    while (check_evidence_next(&reader, CHECK_EVIDENCE_TEST_PASSED_AFTER)) {
        (void)add_probe(test, reader.evidence.subject);
    }
}

bool test_probes_revise(struct run *run, const struct campaign *campaign)
{
    struct test *test = (struct test *)run;
    const struct campaign_tally *tally = &campaign->tallies[0];
    if (!test_probes_can_wait(test) || campaign->stopped != 0) {
        return false;
    }

    bool is_revised = false;
    const struct check_evidence *request = NULL;
    while (campaign_evidence_next(tally, CHECK_EVIDENCE_TEST_FAILED_AFTER, &request)) {
        if (campaign_evidence_find(tally, CHECK_EVIDENCE_TEST_PASSED_AFTER, request)) {
            is_revised |= add_probe(test, request->subject);
        }
    }
    return is_revised;
}
