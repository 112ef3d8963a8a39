/* Tests a reduced list of delays on other seeds.
 *
 * Any delay changes later clock readings and the schedule, so one seed can need a delay that has nothing to do with its
 * failure. The list is therefore compared with no delay, and then with itself less each delay in turn. The samples grow until
 * Fisher's test tells the rates apart. If it does not, a seed that fails with the shorter list becomes the example. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/suites/test.h"

#include "sim/campaign/workers/stop.h"
#include "sim/campaign/workers/worker.h"
#include "sim/check/finding/others.h"

#include <assert.h>
#include <stdlib.h>

#define SIGNIFICANCE 0.01 /* Stricter than usual, since a comparison looks several times. */

enum { SEED_DISTANCE = 1000000, FEWEST_SEEDS = 5, USUAL_SEEDS = 10, MOST_SEEDS = 320 };

/* The runs with one list of delays. */
struct sample {
    struct test_delays delays;
    struct campaign_rate rate;
    uint64_t first_seed;
    uint64_t failing_seed; /* The first, if any. */
};

/* The best run's delays, without `count` of them. Its own seed was chosen for failing, so the sample has others. */
static struct sample sample_without(const struct test_search *search, uint32_t first, uint32_t count)
{
    const struct test_run *run = &search->best->run;
    return (struct sample){.delays = test_delays_without(&run->delays, first, count),
                           .first_seed = run->seed + SEED_DISTANCE};
}

static void run_seed(void *context, void *subject, uint32_t number, uint32_t count,
                     struct campaign_rerun *out)
{
    const struct test_search *search = context;
    const struct sample *sample = subject;
    char *hold = test_delays_text(&sample->delays);
    struct test_variant variant = search->best->variant;
    variant.hold = hold;
    assert(count == 1);

    struct script_param params[TEST_PARAMS_MAX];
    const struct campaign_plan_options plan = test_plan_with(search->test, &variant, params);
    const struct script_run_options options = {.seed = sample->first_seed + number,
                                               .params = plan.params,
                                               .param_count = plan.param_count,
                                               .steps = &campaign_worker_steps};
    struct script_worlds *worlds = NULL;
    struct test_run run = {0};
    script_run(variant.unit->file, variant.unit->scenario->number, &options, &worlds, &run.outcome);

    out->recurrence =
        campaign_recurrence_of(run.outcome.verdict, test_run_has_failure(&run, search->signature));
    bool has_failed_test = run.outcome.finding && check_finding_test(run.outcome.finding);
    if (out->recurrence == CAMPAIGN_RERUN_OTHER && has_failed_test) { /* A runner goes on after that. */
        out->recurrence = CAMPAIGN_RERUN_HELD;
    }
    script_outcome_release(&run.outcome);
    script_worlds_free(worlds);
    free(hold);
}

static void note_seed(void *context, void *subject, uint32_t number, struct campaign_rerun rerun)
{
    struct sample *sample = subject;
    (void)context;
    if (rerun.recurrence == CAMPAIGN_RERUN_FAILED && sample->rate.failed == 1) {
        sample->failing_seed = sample->first_seed + number;
    }
}

static bool is_interrupted(void *context)
{
    (void)context;
    return campaign_stop_signal() != 0;
}

static void measure(struct test_search *search, struct sample *sample, uint32_t wanted)
{
    const struct run *run = &search->test->run;
    const struct campaign_condition condition = {.subject = sample, .rate = &sample->rate, .wanted = wanted};
    struct campaign_rate_experiment experiment = {.context = search,
                                                  .jobs = 1,
                                                  .run_ns = run->campaign.seed_ns,
                                                  .run = run_seed,
                                                  .counted = note_seed,
                                                  .is_over = is_interrupted};
    if (experiment.run_ns == 0) {
        experiment.run_ns = campaign_seed_ns(run->plan.options.target);
    }

    uint64_t began_ns = test_used_cpu_ns();
    uint32_t earlier_count = sample->rate.tried;
    (void)campaign_rates_measure(&experiment, &condition, 1);
    if (sample->rate.tried > earlier_count) {
        search->sample_run_ns = (test_used_cpu_ns() - began_ns) / (sample->rate.tried - earlier_count);
    }
}

/* Do that many runs fit into one of `shares` parts of the remaining budget? */
static bool can_afford(const struct test_search *search, uint32_t runs, uint32_t shares)
{
    uint64_t run_ns = search->sample_run_ns > 0 ? search->sample_run_ns : search->best->run.cpu_ns;
    return campaign_stop_signal() == 0 && test_used_cpu_ns() + run_ns * runs * shares <= search->stop_ns;
}

/* Returns true if `with` fails significantly more often. */
static bool raises_rate(struct test_search *search, struct sample *with, struct sample *without)
{
    enum { SPARE_SHARES = 3, HOPELESS_SEEDS = 40, ENOUGH_FAILURES = 15 };
    uint32_t shares = search->open_count + SPARE_SHARES;
    bool has_site = test_delays_have_site(&with->delays);
    uint32_t wanted = can_afford(search, 2 * USUAL_SEEDS, shares) ? USUAL_SEEDS : FEWEST_SEEDS;

    /* No line is named without a sample, so its smallest one may take all the time that is left. */
    for (; wanted <= MOST_SEEDS; wanted *= 2) {
        bool is_essential = has_site && wanted == FEWEST_SEEDS;
        if (!can_afford(search, 2 * (wanted - without->rate.tried), is_essential ? 1 : shares)) {
            break;
        }
        measure(search, without, wanted);
        measure(search, with, wanted);
        if (campaign_rates_p_value(&with->rate, &without->rate) < SIGNIFICANCE) {
            return true;
        }

        bool is_hopeless = wanted >= HOPELESS_SEEDS && with->rate.failed <= without->rate.failed;
        bool has_nothing_to_decide = !has_site && without->rate.failed == 0;
        if (is_hopeless || has_nothing_to_decide || without->rate.failed >= ENOUGH_FAILURES) {
            break;
        }

        bool is_promising = with->rate.failed > 0 && without->rate.failed == 0;
        if (is_promising) {
            shares = SPARE_SHARES;
        }
    }
    return false;
}

/* Returns true if the best run now has fewer delays. */
static bool compare_once(struct test_search *search)
{
    struct test_reduction *best = search->best;
    uint32_t count = best->run.delays.count;
    struct sample all = sample_without(search, 0, 0);
    struct sample fewer = sample_without(search, 0, count);
    best->is_confirmed = raises_rate(search, &all, &fewer);
    best->with = all.rate;
    best->without = fewer.rate;

    for (uint32_t slot = 0; best->is_confirmed && count > 1 && slot < count; slot++) {
        free(fewer.delays.items);
        fewer = sample_without(search, slot, 1);
        best->is_confirmed = raises_rate(search, &all, &fewer);
    }

    bool is_shorter = !best->is_confirmed && fewer.rate.failed > 0 &&
                      test_search_try(search, fewer.failing_seed, &fewer.delays);
    free(all.delays.items);
    free(fewer.delays.items);
    return is_shorter;
}

void test_compare(struct test_search *search)
{
    while (search->best->run.delays.count > 0 && !search->best->is_late && compare_once(search)) {
    }
}

bool test_compare_fails_always(struct test_search *search)
{
    struct sample none = sample_without(search, 0, search->best->run.delays.count);
    for (uint32_t wanted = 1; wanted <= FEWEST_SEEDS && none.rate.failed == none.rate.tried; wanted++) {
        measure(search, &none, wanted);
    }
    return none.rate.failed == FEWEST_SEEDS;
}
