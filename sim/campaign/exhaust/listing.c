/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/exhaust/listing.h"

#include "sim/base/memory.h"
#include "sim/base/utf8.h"
#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/night/remembered.h"
#include "sim/campaign/plan.h"
#include "sim/campaign/workers/stop.h"
#include "sim/campaign/workers/worker.h"
#include "sim/check/signature.h"
#include "sim/script/unconfirmed.h"
#include "sim/world/target/target.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

/* A worker's result. The steps follow it. */
struct header {
    uint64_t down_members;
    bool has_overflowed;
    bool is_known;
    char marks[SIM_MARKS_TEXT_BYTES];
};

static void keep_fuzzed_apps(struct sim_step_log *log)
{
    uint32_t kept_count = 0;
    for (uint32_t slot = 0; slot < log->count; slot++) {
        for (uint32_t app = 0; app < log->fuzzed_app_count; app++) {
            if (strcmp(log->steps[slot].machine, log->fuzzed_apps[app]) == 0) {
                log->steps[kept_count++] = log->steps[slot];
                break;
            }
        }
    }
    log->count = kept_count;
}

static bool has_known_finding(const struct exhaust_job *job, const struct script_outcome *outcome)
{
    if (outcome->verdict != SCRIPT_VIOLATED) {
        return false;
    }

    const struct sim_target *target = sim_target_or_default(job->options->plan.target);
    const struct check_subject subject = {job->unit->scenario->name, job->unit->scenario->file, target->name};
    struct check_finding *finding = script_outcome_finding(outcome);
    bool is_known = check_known_accepts(target->choices.checks.known, finding, &subject);
    check_finding_free(finding);
    return is_known;
}

static void list_steps(void *context, uint64_t task, struct base_buffer *result)
{
    static struct script_worlds *worlds;
    const struct exhaust_job *job = context;
    const struct script_scenario *scenario = job->unit->scenario;
    uint32_t source = job->plan->listings[job->first + task].source;
    struct sim_step_log log = {.is_listing = true};
    struct script_run_options options = {.seed = source + 1,
                                         .point = scenario->point,
                                         .params = job->options->plan.params,
                                         .param_count = job->options->plan.param_count,
                                         .steps = &campaign_worker_steps,
                                         .step_log = &log};
    exhaust_select(scenario, &options);
    struct script_outcome outcome;
    script_run(job->unit->file, scenario->number, &options, &worlds, &outcome);
    if (job->has_only_fuzzed_apps) {
        keep_fuzzed_apps(&log);
    }
    struct header header;
    memset(&header, 0, sizeof header);
    header.down_members = log.down_members;
    header.has_overflowed = log.has_overflowed;
    header.is_known = has_known_finding(job, &outcome);
    memcpy(header.marks, outcome.marks, sizeof header.marks);
    memcpy(base_buffer_extend(result, sizeof header), &header, sizeof header);
    /* A run that fails as it is would fail at every step. The campaign reports it as a trial of its own.
     * An accepted failure lets the campaign pass, so its steps must be tried. */
    bool is_recovery = job->plan->trials[source].level > 0;
    bool is_sound = is_recovery ? outcome.verdict != SCRIPT_VIOLATED : outcome.verdict == SCRIPT_HELD;
    if ((is_sound || header.is_known) && log.count > 0) {
        size_t size = log.count * sizeof *log.steps;
        memcpy(base_buffer_extend(result, size), log.steps, size);
    }
    free(log.steps);
    script_outcome_release(&outcome);
}

/* A file's name can have any bytes, and may have been cut inside a character. */
static void make_printable(char *text)
{
    while (*text != '\0') {
        size_t size = check_utf8_size((const uint8_t *)text, strlen(text));
        if (size == 0 || (unsigned char)*text < ' ') {
            *text = '?';
            size = 1;
        }
        text += size;
    }
}

static bool refuse_size(const struct exhaust_job *job, int limit, const char *noun)
{
    const struct script_scenario *scenario = job->unit->scenario;
    (void)
        snprintf(job->error, SCRIPT_TEXT_MAX,
                 "%.400s:%u: --exhaust: \"%.200s\" has more than %d %s, which is the limit; mark a part with "
                 "c:explore(), or choose fewer faults or seeds",
                 scenario->file, (unsigned)scenario->line, scenario->name, limit, noun);
    return false;
}

static bool take_steps(void *context, uint64_t task, struct base_bytes result)
{
    struct exhaust_job *job = context;
    uint32_t slot = job->first + (uint32_t)task;
    struct exhaust_listing *listing = &job->plan->listings[slot];
    struct header header;
    assert(result.size >= sizeof header);
    memcpy(&header, result.data, sizeof header);
    if (header.has_overflowed) {
        return refuse_size(job, SIM_STEP_COUNT_MAX, "steps");
    }
    job->has_known_finding |= header.is_known;
    size_t size = result.size - sizeof header;
    listing->marks = header.marks[0] != '\0' ? sim_copy_text(header.marks) : NULL;
    listing->steps = memcpy(sim_allocate(size + 1), result.data + sizeof header, size);
    listing->step_count = (uint32_t)(size / sizeof *listing->steps);
    for (uint32_t i = 0; i < listing->step_count; i++) {
        make_printable(listing->steps[i].subject);
        make_printable(listing->steps[i].caller);
    }
    struct sim_trial base;
    (void)sim_trial_parse(&base, job->plan->trials[listing->source].text);
    if (base.fault_count == 0) {
        base.down_members = header.down_members;
    }
    exhaust_plan_cover(job->plan, slot, &base, job->request.faults);
    if (job->plan->trial_count > EXHAUST_TRIAL_COUNT_MAX) {
        return refuse_size(job, EXHAUST_TRIAL_COUNT_MAX, "crash runs");
    }
    return true;
}

static bool take_loss(void *context, uint64_t task, const char *why)
{
    const struct exhaust_job *job = context;
    const struct script_scenario *scenario = job->unit->scenario;
    (void)snprintf(job->error, SCRIPT_TEXT_MAX, "--exhaust: cannot list the steps of \"%.200s\", %s: %.500s",
                   scenario->name,
                   exhaust_run_name(scenario, job->plan->listings[job->first + task].source + 1).text, why);
    return false;
}

static bool is_stopped(void *context)
{
    const struct exhaust_job *job = context;
    if (campaign_stop_signal() != 0) {
        (void)snprintf(job->error, SCRIPT_TEXT_MAX, "stopped by %s while listing the steps",
                       campaign_stop_name(campaign_stop_signal()));
    }
    return campaign_stop_signal() != 0;
}

/* Runs the listings that are new, and adds their trials. */
static bool list_level(struct exhaust_job *job)
{
    uint32_t count = job->plan->listing_count - job->first;
    uint32_t first_trial = job->plan->trial_count;
    struct campaign_pool pool = {.context = job,
                                 .workers = count < job->options->jobs ? count : job->options->jobs,
                                 .tasks = count,
                                 .work = list_steps,
                                 .watch = {.run_ns = 4 * job->seed_ns, .interrupt = script_interrupt},
                                 .done = take_steps,
                                 .lost = take_loss,
                                 .is_over = is_stopped};
    job->error[0] = '\0';
    if (count > 0) {
        (void)campaign_pool_run(&pool);
    }
    exhaust_plan_order(job->plan, first_trial);
    job->first = job->plan->listing_count;
    return job->error[0] == '\0';
}

bool exhaust_expand_unit(struct exhaust_job *job, struct campaign_unit *unit)
{
    struct exhaust_plan *plan = sim_allocate(sizeof *plan);
    struct script_scenario *scenario = sim_allocate(sizeof *scenario);
    *scenario = *unit->scenario;
    scenario->exhaust = plan;
    scenario->arms = NULL; /* These are about many seeds without added faults. */
    scenario->expect_count = 0;
    unit->scenario = scenario;
    job->unit = unit;
    job->scenario = scenario;
    job->plan = plan;
    job->first = 0;
    uint64_t more_seeds = job->options->plan.has_seeds ? unit->seed_last - unit->seed_first : 0;
    if (more_seeds >= EXHAUST_SEED_COUNT_MAX) {
        return refuse_size(job, EXHAUST_SEED_COUNT_MAX, "seeds");
    }
    for (uint32_t slot = 0; slot <= more_seeds; slot++) {
        *exhaust_plan_add_listing(plan) =
            (struct exhaust_listing){.seed = unit->seed_first + slot, .source = slot};
        exhaust_plan_add_trial(plan, (struct exhaust_trial){.listing = slot, .is_first_of_group = true},
                               SIM_TRIAL_NONE);
    }
    if (!list_level(job)) {
        return false;
    }
    for (uint32_t slot = job->first; job->request.is_twice && slot < plan->trial_count; slot++) {
        uint64_t seed = plan->listings[plan->trials[slot].listing].seed;
        *exhaust_plan_add_listing(plan) = (struct exhaust_listing){.seed = seed, .source = slot};
    }
    bool is_listed = list_level(job);
    unit->seed_first = 1;
    unit->seed_last = plan->trial_count;
    return is_listed;
}

static bool has_listed(const struct exhaust_plan *plan, uint64_t seed)
{
    for (uint32_t slot = 0; slot < plan->listing_count; slot++) {
        if (plan->listings[slot].seed == seed) {
            return true;
        }
    }
    return false;
}

/* Whether a remembered trial is this one, or continues it with a second fault. */
static bool is_remembered(const struct exhaust_job *job, const struct exhaust_trial *trial)
{
    const struct campaign_remembered_list *list = job->options->remembered;
    for (const struct campaign_remembered *entry = list->items; entry < list->items + list->count; entry++) {
        if (entry->trial && entry->seeds.first == job->plan->listings[trial->listing].seed &&
            strcmp(entry->name, job->scenario->name) == 0 &&
            campaign_trials_begin_alike(trial->text, entry->trial, trial->level)) {
            return true;
        }
    }
    return false;
}

static bool list_remembered_level(struct exhaust_job *job)
{
    struct exhaust_plan *plan = job->plan;
    uint32_t kept_count = plan->trial_count;
    bool is_listed = list_level(job);
    for (uint32_t slot = kept_count; slot < plan->trial_count; slot++) {
        if (is_remembered(job, &plan->trials[slot])) {
            plan->trials[kept_count++] = plan->trials[slot];
        } else {
            free(plan->trials[slot].text);
        }
    }
    plan->trial_count = kept_count;
    return is_listed;
}

bool exhaust_add_remembered(struct exhaust_job *job)
{
    const struct campaign_remembered_list *list = job->options->remembered;
    struct exhaust_plan *plan = job->plan;
    assert(job->first == plan->listing_count);
    for (size_t slot = 0; list && slot < list->count; slot++) {
        const struct campaign_remembered *entry = &list->items[slot];
        if (!entry->seeds.is_sample && strcmp(entry->name, job->scenario->name) == 0 &&
            !has_listed(plan, entry->seeds.first)) {
            const struct exhaust_trial plain = {.listing = plan->listing_count, .is_first_of_group = true};
            *exhaust_plan_add_listing(plan) =
                (struct exhaust_listing){.seed = entry->seeds.first, .source = plan->trial_count};
            exhaust_plan_add_trial(plan, plain, SIM_TRIAL_NONE);
        }
    }
    if (job->first == plan->listing_count) {
        return true;
    }

    uint32_t first_trial = plan->trial_count;
    if (!list_remembered_level(job)) {
        return false;
    }
    for (uint32_t slot = first_trial; job->request.is_twice && slot < plan->trial_count; slot++) {
        uint64_t seed = plan->listings[plan->trials[slot].listing].seed;
        *exhaust_plan_add_listing(plan) = (struct exhaust_listing){.seed = seed, .source = slot};
    }
    return list_remembered_level(job);
}

static bool choose_faults(struct exhaust_request *request, const struct sim_target *target,
                          char error[SCRIPT_TEXT_MAX])
{
    if (target->hooks && !sim_target_can(target, SIM_CAN_CRASH)) {
        (void)snprintf(error, SCRIPT_TEXT_MAX,
                       "--exhaust: its runs restart members, but the driver of %.200s has tolerates = { "
                       "crash = false }",
                       target->name);
        return false;
    }

    const uint32_t power_faults = 1u << SIM_STEP_POWER_OFF | 1u << SIM_STEP_BLACKOUT;
    if (!target->start || sim_target_can(target, SIM_CAN_POWER_LOSS) ||
        (request->faults & power_faults) == 0) {
        return true;
    }
    request->faults &= ~power_faults;
    (void)snprintf(
        error, SCRIPT_TEXT_MAX,
        "--exhaust: the driver of %.200s says that it does not tolerate power loss; leave out power_off and "
        "blackout, or use all",
        target->name);
    return request->is_all;
}

/* With --time, no scenario gets to its other trials before each has had one of every group. */
static void put_groups_first(struct campaign_plan *plan)
{
    uint64_t *order = sim_allocate(plan->task_count * sizeof *order);
    uint64_t count = 0;
    plan->places = sim_allocate(plan->task_count * sizeof *plan->places);
    for (int round = 0; round < 2; round++) {
        for (uint64_t task = 0; task < plan->task_count; task++) {
            size_t unit = 0;
            uint64_t run = 0;
            campaign_plan_task(plan, task, &unit, &run);
            const struct exhaust_trial *trial = &plan->units[unit].scenario->exhaust->trials[run - 1];
            if ((trial->is_first_of_group && trial->level <= 1) == (round == 0)) {
                plan->places[task] = count;
                order[count++] = task;
            }
        }
    }
    plan->order = order;
}

bool exhaust_expand(struct campaign_plan *plan, const struct campaign_options *options, uint64_t seed_ns,
                    char error[SCRIPT_TEXT_MAX])
{
    struct exhaust_job job = {.options = options, .seed_ns = seed_ns, .error = error};
    if (!options->plan.exhaust || !exhaust_request_parse(&job.request, options->plan.exhaust)) {
        return exhaust_add_samples(plan, job);
    }
    if (!campaign_plan_has_units(plan, &options->plan, error) ||
        !choose_faults(&job.request, sim_target_or_default(options->plan.target), error)) {
        return false;
    }
    for (size_t i = 0; i < plan->unit_count; i++) {
        if (!exhaust_expand_unit(&job, &plan->units[i]) || !exhaust_add_remembered(&job)) {
            return false;
        }
    }
    campaign_plan_recount(plan, &options->plan);
    if (options->time_ns > 0) {
        put_groups_first(plan);
    }
    return true;
}

void exhaust_release_unit(const struct campaign_unit *unit)
{
    if (unit->scenario->exhaust) {
        exhaust_plan_free(unit->scenario->exhaust);
        free((void *)(uintptr_t)unit->scenario);
    }
}

void exhaust_release(struct campaign_plan *plan)
{
    for (size_t i = 0; i < plan->unit_count; i++) {
        exhaust_release_unit(&plan->units[i]);
    }
    free(plan->order);
    free(plan->places);
}
