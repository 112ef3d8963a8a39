/* Counts the sites that a test reaches, in one undisturbed run. The scenario divides by that count, so that a seed holds a
 * few sites whatever the size of the program. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/suites/test.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static int compare_names(const void *left, const void *right)
{
    return strcmp(((const struct test_delay *)left)->name, ((const struct test_delay *)right)->name);
}

/* Processes and inlined copies announce one site several times. */
static struct test_survey count_sites(struct test_delays *sites)
{
    struct test_survey survey = {0};
    if (sites->count > 0) {
        qsort(sites->items, sites->count, sizeof *sites->items, compare_names);
    }

    bool is_counted = false;
    for (const struct test_delay *site = sites->items; site < sites->items + sites->count; site++) {
        bool is_new = site == sites->items || strcmp(site->name, site[-1].name) != 0;
        is_counted &= !is_new;
        survey.site_count += is_new;
        survey.call_count += is_new && site->is_call;
        survey.synchronizing_count += !is_counted && !site->is_plain;
        is_counted |= !site->is_plain;
    }
    return survey;
}

static bool draws_sites(const struct test *test)
{
    const struct campaign_plan_options *plan = &test->run.plan.options;
    bool has_first_seed_only = plan->has_seeds && plan->seed_last == 1;
    return test->delays && strstr(test->delays, "locks") && !has_first_seed_only;
}

void test_survey(struct test *test)
{
    struct campaign_plan plan;
    char error[SCRIPT_TEXT_MAX]; /* The campaign meets the same error, and prints it. */
    bool is_needed = draws_sites(test) || !test_probes_can_wait(test);
    if (!is_needed || !campaign_plan_init(&plan, &test->run.plan.options, error)) {
        return;
    }

    if (plan.unit_count > 0) {
        struct test_run run;
        server_observe(test->run.plan.options.target, &test->capture.observer);
        const char *hold = draws_sites(test) ? "survey" : "none";
        test_run_init(&run, test, &(struct test_variant){.unit = &plan.units[0], .seed = 1, .hold = hold});
        test->survey = count_sites(&run.delays);
        test_probes_see_survey(test, &run.outcome);
        test_run_release(&run);

        server_arguments_add(&test->texts, "sites=%" PRIu32 "/%" PRIu32, test->survey.synchronizing_count,
                             test->survey.site_count);
        (void)cmd_plan_set(&test->run.plan, OPTION_PARAM, test->texts.items[test->texts.count - 1]);
    }
    campaign_plan_release(&plan);
}
