/* Runs continuations in worker processes, and accounts for their cost. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/memory.h"
#include "sim/campaign/workers/pool.h"
#include "sim/campaign/workers/stop.h"
#include "sim/explain/branches.h"
#include "sim/explain/experiments.h"
#include "sim/world/target/target.h"

#include <stdlib.h>

/* Each step aims at its budget, and all together stop at STEPS times that. */
enum { STEPS = 3, BUDGET_US = 4000000, SERVER_BUDGET_US = 55000000, USUAL_RUNS = 20 };
/* On the built-in core, a shorter beginning is simulated again, because copying the process saves little. */
enum { CHECKPOINT_US_MIN = 20000 };
/* A continuation gets twice the original time plus this, which covers a few waits that time out. */
#define SLACK_NS UINT64_C(120000000000)

struct batch {
    uint64_t planned; /* The runs of the explanation once this batch has ended. */
    struct explanation *explanation;
};

static bool is_server(const struct explanation *explanation)
{
    return sim_target_can(script_file_target(explanation->options.unit->file), SIM_CAN_PROCESSES);
}

static uint64_t cost_us(const struct explanation *explanation, uint64_t time_ns, uint64_t events)
{
    return campaign_rerun_cost_us(script_file_target(explanation->options.unit->file), time_ns, events);
}

static uint64_t original_cost_us(const struct explanation *explanation)
{
    return cost_us(explanation, explanation->outcome->time_ns, explanation->outcome->events);
}

/* The cost of the beginning that a sample's continuations share on the built-in core, or 0. The budget counts it once
 * per sample, whatever the number of workers or --no-checkpoints, so that the answer depends on neither. */
static uint64_t shared_cost_us(const struct explanation *explanation, const struct explain_sample *sample)
{
    const struct script_outcome *outcome = explanation->outcome;
    if (!sim_target_can(script_file_target(explanation->options.unit->file), SIM_CAN_MODEL) ||
        sample->time_ns > outcome->time_ns) {
        return 0;
    }
    uint64_t permille = sample->time_ns / (outcome->time_ns / 1000 + 1);
    uint64_t shared_us = original_cost_us(explanation) * permille / 1000;
    return shared_us >= CHECKPOINT_US_MIN ? shared_us : 0;
}

static uint64_t runs_left(const struct explanation *explanation, uint64_t steps, uint64_t spent_us)
{
    uint64_t budget_us = steps * (is_server(explanation) ? SERVER_BUDGET_US : BUDGET_US);
    uint64_t run_us = (explanation->cost_us + original_cost_us(explanation)) / (explanation->runs + 1) + 1;
    if (explanation->options.runs > USUAL_RUNS) {
        budget_us = budget_us * explanation->options.runs / USUAL_RUNS;
    }
    return spent_us < budget_us ? (budget_us - spent_us) / run_us : 0;
}

uint64_t explain_runs_left(const struct explanation *explanation, uint64_t began_us)
{
    return runs_left(explanation, 1, explanation->cost_us - began_us);
}

uint64_t explain_runs_left_in_all(const struct explanation *explanation)
{
    return explanation->options.runs > 0 ? UINT64_MAX : runs_left(explanation, STEPS, explanation->cost_us);
}

uint32_t explain_sample_size(const struct explanation *explanation, uint32_t count, uint32_t least,
                             uint32_t most)
{
    uint64_t size = explain_runs_left(explanation, explanation->cost_us) / count;
    if (explanation->options.runs > 0) {
        return explanation->options.runs;
    }
    return size < least ? least : size > most ? most : (uint32_t)size;
}

struct explain_sample explain_sample_at(uint64_t time_ns, int64_t without, uint32_t wanted)
{
    return (struct explain_sample){.time_ns = time_ns,
                                   .without = without,
                                   .wanted = wanted,
                                   .failing_seed = UINT64_MAX,
                                   .holding_seed = UINT64_MAX};
}

struct script_run_options explain_run_options(const struct explain_options *options)
{
    return (struct script_run_options){.seed = options->plan->seed_first,
                                       .point = options->unit->scenario->point,
                                       .params = options->plan->params,
                                       .param_count = options->plan->param_count,
                                       .steps = &campaign_worker_steps};
}

static enum campaign_recurrence classify(const struct explanation *explanation,
                                         const struct explain_branch *branch)
{
    if (branch->is_lost) {
        return CAMPAIGN_RERUN_LOST;
    }
    return campaign_recurrence_of(branch->verdict, strcmp(branch->signature, explanation->signature) == 0);
}

static struct script_variation vary(struct explanation *explanation, const struct explain_sample *sample,
                                    uint64_t seed)
{
    for (uint32_t i = 0; i < explanation->faults.count; i++) {
        bool is_spared = sample->without == EXPLAIN_SPARE && explanation->tests[i].is_spare;
        explanation->faults.items[i].is_omitted =
            is_spared || sample->without == EXPLAIN_ALL || sample->without == i + 1;
    }
    return (struct script_variation){.branch_ns = sample->time_ns,
                                     .branch_seed = seed,
                                     .faults = sample->without == EXPLAIN_PLAIN ? NULL : &explanation->faults,
                                     .violation = explanation->outcome->violation.sentence};
}

void explain_repeat(struct explanation *explanation, const struct explain_sample *sample, uint64_t seed)
{
    const struct campaign_unit *unit = explanation->options.unit;
    const struct script_variation variation = vary(explanation, sample, seed);
    struct script_run_options options = explain_run_options(&explanation->options);
    struct script_worlds *worlds = NULL;
    struct script_outcome outcome;
    options.variation = &variation;
    options.until_ns = 2 * explanation->outcome->time_ns + SLACK_NS;
    script_run(unit->file, unit->scenario->number, &options, &worlds, &outcome);
    script_outcome_release(&outcome);
    script_worlds_free(worlds);
}

/* Without a fault, the original random choices (seed 0) are an experiment too. */
static uint64_t branch_seed(const struct explain_sample *sample, uint32_t number)
{
    bool keeps_faults = sample->without == EXPLAIN_PLAIN || sample->without == EXPLAIN_NO_FAULT;
    return (uint64_t)number + keeps_faults;
}

/* The continuations have consecutive seeds, and can share their prefix. */
static void run_continuations(void *context, void *subject, uint32_t first, uint32_t count,
                              struct campaign_rerun *out)
{
    static struct script_worlds *worlds; /* The worker reuses them. */
    struct explanation *explanation = ((const struct batch *)context)->explanation;
    const struct campaign_unit *unit = explanation->options.unit;
    const struct script_variation variation = vary(explanation, subject, branch_seed(subject, first));
    struct script_run_options options = explain_run_options(&explanation->options);
    struct explain_branch branches[CAMPAIGN_RERUN_GROUP_MAX];
    options.variation = &variation;
    options.until_ns = 2 * explanation->outcome->time_ns + SLACK_NS;
    explain_branches_run(unit->file, unit->scenario->number, &options, &worlds, branches, count);

    for (uint32_t slot = 0; slot < count; slot++) {
        out[slot].recurrence = classify(explanation, &branches[slot]);
        if (!branches[slot].is_lost) {
            out[slot].cost_us = cost_us(explanation, branches[slot].time_ns, branches[slot].events);
        }
    }
}

static void count_continuation(void *context, void *subject, uint32_t number, struct campaign_rerun rerun)
{
    struct explanation *explanation = ((const struct batch *)context)->explanation;
    struct explain_sample *sample = subject;
    if (rerun.recurrence == CAMPAIGN_RERUN_FAILED && sample->failing_seed == UINT64_MAX) {
        sample->failing_seed = branch_seed(sample, number);
    } else if (rerun.recurrence == CAMPAIGN_RERUN_HELD && sample->holding_seed == UINT64_MAX) {
        sample->holding_seed = branch_seed(sample, number);
    }

    explanation->runs++;
    explanation->lost += rerun.recurrence == CAMPAIGN_RERUN_LOST;
    uint64_t run_us = rerun.cost_us > 0 ? rerun.cost_us : original_cost_us(explanation);
    uint64_t saved_us = number > 0 ? shared_cost_us(explanation, sample) : 0;
    explanation->cost_us += run_us > saved_us ? run_us - saved_us : 0;
}

static bool is_over(void *context)
{
    const struct batch *batch = context;
    const struct explanation *explanation = batch->explanation;
    explanation->options.progress(explanation->has_tested_faults ? "locating the decisive moment"
                                                                 : "testing faults",
                                  explanation->runs, batch->planned);
    return campaign_stop_signal() != 0 || campaign_real_ns() >= explanation->options.stop_ns;
}

/* As many as leave every worker something to do. */
static uint32_t group_size(const struct explanation *explanation, struct explain_sample *const *samples,
                           size_t count)
{
    uint64_t runs = 0;
    for (size_t i = 0; i < count; i++) {
        runs += samples[i]->wanted > samples[i]->rate.tried ? samples[i]->wanted - samples[i]->rate.tried : 0;
    }
    uint64_t size = (runs + explanation->options.jobs - 1) / explanation->options.jobs;
    return size < CAMPAIGN_RERUN_GROUP_MAX ? (uint32_t)size : CAMPAIGN_RERUN_GROUP_MAX;
}

void explain_sample_all(struct explanation *explanation, struct explain_sample *const *samples, size_t count)
{
    struct batch batch = {.explanation = explanation, .planned = explanation->runs};
    struct campaign_condition *conditions = sim_allocate((count + 1) * sizeof *conditions);
    size_t total = 0;
    uint32_t group = explanation->options.avoids_checkpoints ? 1 : group_size(explanation, samples, count);
    uint64_t affordable = explain_runs_left_in_all(explanation);
    bool is_over_budget = false;
    for (size_t i = 0; i < count; i++) {
        uint32_t missing =
            samples[i]->wanted > samples[i]->rate.tried ? samples[i]->wanted - samples[i]->rate.tried : 0;
        is_over_budget = missing > affordable;
        if (is_over_budget) {
            break;
        }
        bool shares =
            is_server(explanation) ? samples[i]->time_ns > 0 : shared_cost_us(explanation, samples[i]) > 0;
        affordable -= missing;
        batch.planned += missing;
        conditions[total++] = (struct campaign_condition){.subject = samples[i],
                                                          .rate = &samples[i]->rate,
                                                          .wanted = samples[i]->wanted,
                                                          .group_size = shares ? group : 1};
    }

    const struct campaign_rate_experiment experiment = {.context = &batch,
                                                        .jobs = explanation->options.jobs,
                                                        .run_ns = explanation->options.seed_ns,
                                                        .run = run_continuations,
                                                        .counted = count_continuation,
                                                        .is_over = is_over};
    if (explanation->is_stopped || !campaign_rates_measure(&experiment, conditions, total)) {
        explanation->is_stopped = true;
    } else if (is_over_budget) {
        explanation->is_stopped = explanation->is_over_budget = true;
    }
    free(conditions);
}
