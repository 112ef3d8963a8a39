/* A fault at a random time hardly ever falls between two disk operations. So `fuzz` begins with a sample of the trials
 * of --exhaust: at the steps of the applications that it fuzzes, or at those of a server's first start. Each sample
 * is a further unit of the plan. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/exhaust/listing.h"
#include "sim/campaign/sharding.h"

#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/plan.h"
#include "sim/campaign/text_stream.h"
#include "sim/campaign/turns.h"
#include "sim/world/target/hooks.h"
#include "sim/world/target/target.h"

enum {
    SEEDS_MIN = CAMPAIGN_ADDING_SEEDS_MIN,
    APPLICATION_TRIALS_PER_SEED = 2,
    APPLICATION_TRIALS_MIN = 30, /* Even a program of five steps has a dozen kinds of them, if it restarts. */
    SEEDS_PER_FIRST_START_TRIAL = 2, /* Each such trial boots a cluster, which seeds share. */
    FIRST_START_TRIALS_DENSE = 50,   /* Beyond so many, each further trial takes four times as many seeds. */
};

/* An endless campaign counts as the scenario's usual one. */
static uint64_t seed_count_of(const struct campaign_unit *unit)
{
    uint64_t count =
        unit->seed_last == UINT64_MAX ? unit->scenario->seeds : unit->seed_last - unit->seed_first + 1;
    return count < EXHAUST_TRIAL_COUNT_MAX ? count : EXHAUST_TRIAL_COUNT_MAX;
}

/* A short campaign gets no added scenario, unless the user has selected those in place of this unit. */
static bool is_first_look(const struct campaign_unit *unit, const struct campaign_plan_options *options)
{
    return seed_count_of(unit) < SEEDS_MIN && campaign_selects_name(options, unit->scenario->name);
}

/* Results files and reports tell scenarios apart by name. */
static void name_sample(struct script_scenario *scenario, struct exhaust_plan *trials)
{
    struct campaign_text_stream name;
    fprintf(campaign_text_open(&name), "%s" CAMPAIGN_SAMPLE_SUFFIX, scenario->name);
    trials->sampled_scenario = sim_copy_text(scenario->name);
    trials->sample_name = campaign_text_close(&name);
    scenario->name = trials->sample_name;
}

/* Returns false, with nothing to release, if the seed has no step, or a failure that is not accepted. */
static bool list_seed(struct exhaust_job *job, struct campaign_unit *unit, uint64_t seed)
{
    unit->seed_first = unit->seed_last = seed;
    job->has_known_finding = false;
    bool has_trials = exhaust_expand_unit(job, unit) && job->plan->listings[0].has_trials;
    if (!has_trials) {
        exhaust_release_unit(unit);
    }
    return has_trials;
}

/* An accepted failure can end a run before most of its steps, and would end the trials too. So the first seed that holds
 * takes its place, or else the one that gets furthest. */
static uint64_t find_better_seed(struct exhaust_job job, const struct campaign_unit *original)
{
    uint64_t best_seed = original->seed_first;
    uint32_t best_count = 0;
    for (uint64_t offset = 0; offset < SEEDS_MIN; offset++) {
        struct campaign_unit unit = *original;
        uint64_t seed = original->seed_first + offset;
        if (!list_seed(&job, &unit, seed)) {
            continue;
        }

        uint32_t step_count = job.plan->listings[0].step_count;
        exhaust_release_unit(&unit);
        if (!job.has_known_finding) {
            return seed;
        }
        if (step_count > best_count) {
            best_seed = seed;
            best_count = step_count;
        }
    }
    return best_seed;
}

/* A run with a new failure, or without a step, gives no sample. The campaign's seeds then speak for themselves. */
static void maybe_add_sample(struct campaign_plan *plan, struct exhaust_job job,
                             struct campaign_unit original, uint64_t trial_count)
{
    struct campaign_unit unit = original;
    bool has_trials = list_seed(&job, &unit, original.seed_first);
    if (job.has_known_finding) {
        if (has_trials) {
            exhaust_release_unit(&unit);
        }
        unit = original;
        has_trials = list_seed(&job, &unit, find_better_seed(job, &original));
    }
    if (!has_trials) {
        return;
    }

    name_sample(job.scenario, job.plan);
    if (!job.has_only_fuzzed_apps) { /* A first start has hundreds of trials, and a minute runs a few. */
        exhaust_plan_spread(job.plan);
    }
    unit.seed_first = 2; /* Trial 1 is the run without a fault, which has just been listed. */
    if (unit.seed_last > 1 + trial_count) {
        unit.seed_last = 1 + trial_count;
    }
    (void)exhaust_add_remembered(
        &job); /* If a listing fails, so does the run without a fault, which is then made. */
    plan->units = campaign_grow(plan->units, plan->unit_count, sizeof unit);
    plan->units[plan->unit_count++] = unit;
}

static const struct script_file *add_file(struct campaign_plan *plan, struct exhaust_job job,
                                          const char *path)
{
    struct script_file *file = script_open_for(job.options->plan.target, path, NULL, 0, job.error);
    if (file) {
        plan->files = campaign_grow(plan->files, plan->file_count, sizeof(struct script_file *));
        plan->files[plan->file_count++] = file;
    }
    return file;
}

/* A campaign of any length has only the boot that its first seed belongs to. That for snapshots takes thousands of
 * writes. */
static bool add_single_boot(struct campaign_plan *plan, struct exhaust_job job,
                            const struct campaign_unit *fuzzer, const char *path)
{
    uint64_t seed_count = seed_count_of(fuzzer);
    const struct script_file *file = add_file(plan, job, path);
    if (!file || script_count(file) == 0) {
        return file != NULL;
    }

    struct campaign_unit unit = {.file = file, .scenario = script_get(file, 0)};
    uint64_t boot_size = unit.scenario->seeds_per_boot;
    unit.seed_first = fuzzer->seed_first > 0 ? fuzzer->seed_first : 1;
    if (seed_count > 1) { /* A single seed names its run. */
        unit.seed_first -= campaign_block_offset(boot_size, unit.seed_first);
    }
    unit.seed_last = unit.seed_first + (seed_count < boot_size ? seed_count : boot_size) - 1;
    plan->units = campaign_grow(plan->units, plan->unit_count, sizeof unit);
    plan->units[plan->unit_count++] = unit;
    return true;
}

static bool sample_snapshots(struct campaign_plan *plan, struct exhaust_job job,
                             const struct campaign_unit *fuzzer)
{
    if (!campaign_selects_name(&job.options->plan, CAMPAIGN_SNAPSHOTS_NAME)) {
        return true;
    }
    if (is_first_look(fuzzer, &job.options->plan)) {
        const struct sim_target *target = sim_target_or_default(job.options->plan.target);
        plan->is_too_short_for_snapshots =
            target->hooks && !target->hooks->continue_first_boot && sim_target_can(target, SIM_CAN_REGISTERS);
        return true;
    }
    return add_single_boot(plan, job, fuzzer, job.options->plan.snapshots);
}

static bool sample_membership(struct campaign_plan *plan, struct exhaust_job job,
                              const struct campaign_unit *fuzzer)
{
    const struct campaign_plan_options *options = &job.options->plan;
    if (!campaign_selects_name(options, CAMPAIGN_MEMBERSHIP_NAME) || is_first_look(fuzzer, options)) {
        return true;
    }
    return add_single_boot(plan, job, fuzzer, options->membership);
}

static bool sample_first_start(struct campaign_plan *plan, struct exhaust_job job,
                               const struct campaign_unit *fuzzer)
{
    const struct campaign_plan_options *options = &job.options->plan;
    uint64_t seed_count = seed_count_of(fuzzer);
    if (is_first_look(fuzzer, options) || !campaign_selects_sample_of(options, CAMPAIGN_FIRST_START_NAME)) {
        return true;
    }

    const struct script_file *file = add_file(plan, job, options->first_start);
    if (!file) {
        return false;
    }

    const struct campaign_unit unit = {.file = file,
                                       .scenario = script_get(file, 0),
                                       .seed_first = fuzzer->seed_first};
    uint64_t trial_count = seed_count > 1 ? seed_count / SEEDS_PER_FIRST_START_TRIAL : 1;
    if (trial_count > FIRST_START_TRIALS_DENSE) {
        trial_count = FIRST_START_TRIALS_DENSE + (trial_count - FIRST_START_TRIALS_DENSE) / 4;
    }
    maybe_add_sample(plan, job, unit, trial_count);
    return true;
}

static void sample_application(struct campaign_plan *plan, struct exhaust_job job, struct campaign_unit unit)
{
    bool is_own_fuzzer = campaign_scenario_has_tag(unit.scenario, "swarm");
    bool expects_violation = unit.scenario->shows && unit.scenario->shows[0];
    if (!is_own_fuzzer && !expects_violation) {
        uint64_t count = APPLICATION_TRIALS_PER_SEED * seed_count_of(&unit);
        job.has_only_fuzzed_apps = true;
        maybe_add_sample(plan, job, unit, count < APPLICATION_TRIALS_MIN ? APPLICATION_TRIALS_MIN : count);
    }
}

static void sample_applications(struct campaign_plan *plan, struct exhaust_job job)
{
    const struct campaign_plan_options *options = &job.options->plan;
    size_t unit_count = plan->unit_count;
    for (size_t slot = 0; slot < unit_count; slot++) {
        const struct campaign_unit unit = plan->units[slot];
        if (seed_count_of(&unit) >= SEEDS_MIN) {
            sample_application(plan, job, unit);
        }
    }

    /* A selection may name a sample, and leave out its scenario. */
    for (size_t slot = 0; slot < plan->file_count; slot++) {
        for (uint32_t number = 0; number < script_count(plan->files[slot]); number++) {
            const struct script_scenario *scenario = script_get(plan->files[slot], number);
            struct campaign_unit unit;
            if (!campaign_selects_name(options, scenario->name) &&
                campaign_selects_sample_of(options, scenario->name) &&
                campaign_unit_of(plan->files[slot], scenario, options, &unit)) {
                sample_application(plan, job, unit);
            }
        }
    }
}

/* The default fuzzer is the command's first file. Its seeds decide those of the added scenarios, even if it does not run. */
static bool find_fuzzer(const struct campaign_plan *plan, const struct campaign_plan_options *options,
                        struct campaign_unit *unit)
{
    return plan->file_count > 0 && script_count(plan->files[0]) > 0 &&
           campaign_unit_of(plan->files[0], script_get(plan->files[0], 0), options, unit);
}

bool exhaust_add_samples(struct campaign_plan *plan, struct exhaust_job job)
{
    const struct campaign_plan_options *options = &job.options->plan;
    const struct sim_target *target = sim_target_or_default(options->target);
    bool has_other_subject = options->exhaust || options->plant || options->native ||
                             options->base_binaries[0] || options->compose || target->deployment;
    if (!target->choices.is_fuzzing || !sim_target_can(target, SIM_CAN_PROCESSES) || has_other_subject) {
        return true;
    }

    size_t unit_count = plan->unit_count;
    struct campaign_unit fuzzer = {0};
    bool has_fuzzer = find_fuzzer(plan, options, &fuzzer);
    bool has_changes = target->hooks && sim_target_can(target, SIM_CAN_CHANGE);
    if (has_fuzzer && has_changes && options->membership && !sample_membership(plan, job, &fuzzer)) {
        return false;
    }
    if (has_fuzzer && options->snapshots && !sample_snapshots(plan, job, &fuzzer)) {
        return false;
    }

    job.request.faults = 1u << SIM_STEP_CRASH;
    if (!options->first_start || sim_target_can(target, SIM_CAN_POWER_LOSS)) {
        job.request.faults |= 1u << SIM_STEP_POWER_OFF;
    }
    if (has_fuzzer && options->first_start && sim_target_can(target, SIM_CAN_CRASH) &&
        !sample_first_start(plan, job, &fuzzer)) {
        return false;
    }
    if (!options->first_start && options->faults && strcmp(options->faults, "all") == 0) {
        sample_applications(plan, job);
    }

    if (plan->unit_count > unit_count) {
        campaign_plan_recount(plan, options);
    }
    return true;
}
