/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/campaign.h"

#include "sim/campaign/check_rows.h"
#include "sim/campaign/confirm.h"
#include "sim/campaign/exhaust/listing.h"
#include "sim/campaign/exhaust/task.h"
#include "sim/campaign/fuzzer_params.h"
#include "sim/campaign/lock_table.h"
#include "sim/campaign/look.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/modes/pictures.h"
#include "sim/campaign/night/samples.h"
#include "sim/campaign/plan.h"
#include "sim/campaign/recordings.h"
#include "sim/campaign/short_layout.h"
#include "sim/campaign/stuck.h"
#include "sim/campaign/time_left.h"
#include "sim/campaign/turns.h"
#include "sim/campaign/turns.h"
#include "sim/campaign/verdicts/inputs.h"
#include "sim/campaign/verdicts/scenario_reasons.h"
#include "sim/campaign/workers/load_watchdog.h"
#include "sim/campaign/workers/memory_fit.h"
#include "sim/campaign/workers/pool.h"
#include "sim/campaign/workers/sharing.h"
#include "sim/campaign/workers/stop.h"
#include "sim/campaign/workers/worker.h"
#include "sim/script/run/interim.h"
#include "sim/world/memory/heap.h"
#include "sim/world/target/target.h"
#include "sim/world/world.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum { WORKER_BYTES_MAX = 256 << 20 };

/* A worker's world, kept from seed to seed. */
static struct script_worlds *worker_worlds;

/* One large world leaves more behind than all others need: begin anew after it. */
static void let_go_of_much(void)
{
    if (campaign_memory_resident() > WORKER_BYTES_MAX) {
        script_worlds_free(worker_worlds);
        worker_worlds = NULL;
        sim_heap_trim();
    }
}

/* The pool's tasks are those of the plan that are still to be done: the one in place
 * `number` has as many known ones before it as make up the difference. */
static uint64_t task_of(const struct campaign *campaign, uint64_t number)
{
    const struct campaign_options *options = campaign->options;
    size_t low = 0;
    size_t high = options->known_count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (options->known[middle] - middle <= number) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return number + low;
}

static const struct campaign_unit *unit_of(const struct campaign *campaign, uint64_t number, uint64_t *seed)
{
    size_t unit = 0;
    campaign_plan_task(&campaign->plan, task_of(campaign, number), &unit, seed);
    return &campaign->plan.units[unit];
}

/* How many of the pool's tasks, from this one on, have the same boot. */
static uint64_t count_same_boot(void *context, uint64_t number)
{
    const struct campaign *campaign = context;
    uint64_t tasks = campaign->plan.task_count - campaign->options->known_count;
    uint64_t seed = 0;
    const struct campaign_unit *unit = unit_of(campaign, number, &seed);
    uint64_t boot_seed = script_boot_seed(unit->scenario, seed);
    uint64_t count = 1;
    while (number + count < tasks && unit_of(campaign, number + count, &seed) == unit &&
           script_boot_seed(unit->scenario, seed) == boot_seed) {
        count++;
    }
    return count;
}

static bool may_use_checkpoints(const struct campaign_options *options)
{
    return sim_target_or_default(options->plan.target)->fork && !options->avoids_checkpoints &&
           !options->verify;
}

static const struct campaign_unit *find_trial(const void *context, uint64_t number, uint64_t *run)
{
    return unit_of(context, number, run);
}

static struct exhaust_tasks trials_of(const struct campaign *campaign)
{
    return (struct exhaust_tasks){.context = campaign,
                                  .count = campaign->plan.task_count - campaign->options->known_count,
                                  .find = find_trial,
                                  .may_share = may_use_checkpoints(campaign->options)};
}

static uint64_t count_same_run(void *context, uint64_t number)
{
    uint64_t seed = 0;
    if (!unit_of(context, number, &seed)->scenario->exhaust) {
        return count_same_boot(context, number);
    }
    const struct exhaust_tasks trials = trials_of(context);
    return exhaust_count_together(&trials, number);
}

static bool shares_boots(const struct campaign *campaign)
{
    const struct campaign_options *options = campaign->options;
    bool has_groups = false;
    for (size_t i = 0; i < campaign->plan.unit_count; i++) {
        has_groups = has_groups || campaign->plan.units[i].scenario->seeds_per_boot > 1;
    }
    return has_groups && may_use_checkpoints(options) && !options->plan.exhaust;
}

struct boot {
    struct campaign *campaign;
    uint64_t number;
    uint64_t seed; /* Of the task that this process finishes. */
};

static uint64_t share_boot(void *context)
{
    struct boot *boot = context;
    campaign_worker_offer_tasks();
    boot->number = campaign_sharing_fork(boot->campaign->options->plan.target,
                                         count_same_boot(boot->campaign, boot->number));
    (void)unit_of(boot->campaign, boot->number, &boot->seed);
    (void)campaign_flight_begin(boot->number);
    return boot->seed;
}

static void send_interim(const struct script_outcome *outcome)
{
    static bool has_interim; /* Most seeds only withdraw what they never sent. */
    struct base_buffer result = {.allocator = &sim_memory};
    if (outcome) {
        campaign_result_put(&result, outcome, "");
    }
    if (outcome || has_interim) {
        campaign_worker_send_interim(base_buffer_view(&result));
    }
    has_interim = outcome != NULL;
    base_buffer_release(&result);
}

/* Nothing else tells the user of `fuzz` that an external core is not deterministic, and that no seed will replay. */
static bool must_repeat(const struct campaign_options *options, const struct campaign_unit *unit,
                        uint64_t seed)
{
    bool fuzzes_core = options->plan.core && sim_target_or_default(options->plan.target)->choices.is_fuzzing;
    return options->verify || (fuzzes_core && seed == unit->seed_first && !options->plan.plant);
}

static uint64_t seed_ns(const struct campaign_options *options)
{
    return options->seed_ns > 0 ? options->seed_ns : campaign_seed_ns(options->plan.target);
}

/* The result begins with the details of a rerun, which most runs leave empty. */
static void run_task(void *context, uint64_t number, struct base_buffer *result)
{
    const struct campaign *campaign = context;
    if (campaign_check_rows_skip(campaign->check_rows, task_of(campaign, number))) {
        base_put_bytes(result, (struct base_bytes){0});
        return;
    }

    const struct campaign_plan_options *plan = &campaign->options->plan;
    struct boot boot = {.campaign = context, .number = number};
    const struct campaign_unit *at = unit_of(campaign, number, &boot.seed);
    struct script_run_options options = {.seed = boot.seed,
                                         .point = at->scenario->point,
                                         .params = plan->params,
                                         .param_count = plan->param_count,
                                         .steps = &campaign_worker_steps,
                                         .context = &boot};
    struct campaign_flight *flight = campaign_flight_begin(number);
    options.progress = flight ? &flight->progress : NULL;
    if (at->scenario->seeds_per_boot > 1 && !at->scenario->exhaust && shares_boots(campaign)) {
        campaign_confirm_prepare();
        options.at_boot_end = share_boot;
    }
    struct script_outcome outcome = {0};
    struct script_outcome again = {0};
    bool repeats = must_repeat(campaign->options, at, boot.seed);
    /* A trial of --exhaust and a run with a plant get their verdicts only afterwards. */
    bool is_plain = !at->scenario->exhaust && !plan->plant;
    (void)script_interim_listen(is_plain ? send_interim : NULL);
    if (at->scenario->exhaust) {
        const struct exhaust_tasks trials = trials_of(campaign);
        exhaust_run_task(&trials, number, &options, &worker_worlds, &outcome);
    } else {
        campaign_run_once(at->file, at->scenario->number, &options, 0, &worker_worlds, &outcome);
        options.seed = boot.seed;
    }
    campaign_check_rows_learn(campaign->check_rows, task_of(campaign, number), &outcome);
    options.at_boot_end = NULL; /* A second run starts from the beginning, as a replay does. */
    (void)script_interim_listen(NULL);
    bool may_confirm = outcome.verdict == SCRIPT_VIOLATED && !campaign_is_native(at->file) &&
                       !sim_target_can(script_file_target(at->file), SIM_CAN_EXACT_REPLAY);
    bool has_failed = outcome.verdict != SCRIPT_HELD && outcome.verdict != SCRIPT_INAPPLICABLE;
    if (may_confirm || (has_failed && repeats)) {
        send_interim(&outcome);
    }
    struct base_buffer details = {.allocator = &sim_memory};
    if (repeats) {
        campaign_watch_begin();
        sim_target_repeat(plan->target, true);
        script_run(at->file, at->scenario->number, &options, &worker_worlds, &again);
        sim_target_repeat(plan->target, false);
    } else if (may_confirm &&
               !(campaign->options->shows_each_finding_once && campaign_confirm_is_repeated(at, &outcome))) {
        const struct campaign_failed_run failed = {at, &options, seed_ns(campaign->options), &worker_worlds,
                                                   &outcome};
        campaign_confirm_failure(&failed, campaign->options->with_events ? &details : NULL);
    }
    base_put_bytes(result, base_buffer_view(&details));
    base_buffer_release(&details);
    campaign_result_put(result, &outcome, again.digest);
    script_outcome_release(&outcome);
    if (repeats) {
        script_outcome_release(&again);
    }
    let_go_of_much();
}

/* All that is asked of a scenario's seeds can be judged now. */
static void close_tally(struct campaign *campaign)
{
    const struct campaign_options *options = campaign->options;
    struct campaign_tally *tally = &campaign->tallies[campaign->closed++];
    campaign_tally_sort(tally);
    bool is_shown = !options->shows_each_finding_once || !campaign_short_is_left_to_table(campaign, tally);
    if (options->with_events && is_shown &&
        campaign_stop_signal() == 0) { /* Who is told to stop has little time. */
        struct campaign_look look = {.params = options->plan.params,
                                     .param_count = options->plan.param_count,
                                     .seed = options->plan.has_seeds ? options->plan.seed_first : 1,
                                     .jobs = tally->scenario->memory_bytes > 0 ? 1 : options->jobs,
                                     .seed_ns = seed_ns(options)};
        campaign_look_again(&look, tally);
    }
    campaign_tally_conclude(tally);
    if (options->scenario_done) {
        options->scenario_done(options->context, campaign, tally);
    }
}

/* The tally that a task belongs to; scenarios before it are done with when tasks
 * go scenario by scenario. */
static struct campaign_tally *tally_of(struct campaign *campaign, uint64_t task, uint64_t *seed)
{
    size_t unit = 0;
    campaign_plan_task(&campaign->plan, task, &unit, seed);
    if (task < campaign->plan.retried_count) { /* The earlier scenarios' fresh seeds are still to come. */
        campaign->retried_count++;
        return &campaign->tallies[unit];
    }

    /* A scenario's verdict must wait while it is open whether every input will be used. */
    while (!campaign->plan.is_by_seed && !campaign->plan.order && !campaign->plan.takes_turns &&
           campaign->closed < unit &&
           !campaign_inputs_are_open(campaign, &campaign->tallies[campaign->closed])) {
        close_tally(campaign);
    }
    return &campaign->tallies[unit];
}

static bool tally_run(struct campaign *campaign, bool is_good)
{
    campaign->tallied++;
    campaign->failures += !is_good;
    return campaign->failures == 0 || !campaign->options->fail_fast || campaign_lock_table_is_open(campaign);
}

static void tell(const struct campaign *campaign, const struct campaign_tally *tally, uint64_t seed,
                 const struct campaign_result *result)
{
    const struct campaign_options *options = campaign->options;
    if (options->run_done) {
        options->run_done(options->context, &campaign->plan.units[tally - campaign->tallies], seed, result);
    }
}

/* Returns whether any other task may still run. */
static bool skip_row(struct campaign *campaign, uint64_t task)
{
    campaign->has_skipped_rows = true;
    return campaign_check_rows_ended(campaign->check_rows, task) < campaign->plan.unit_count;
}

static bool tally_result(struct campaign *campaign, uint64_t task, struct base_bytes bytes,
                         struct base_bytes details)
{
    if (campaign_check_rows_skip(campaign->check_rows, task)) {
        return skip_row(campaign, task);
    }

    uint64_t seed = 0;
    struct campaign_tally *tally = tally_of(campaign, task, &seed);
    struct campaign_result result;
    campaign_result_get(&result, bytes);
    campaign_check_rows_learn(campaign->check_rows, task, &result.outcome);
    size_t failure_count = tally->failure_count;
    bool is_good = campaign_tally_add(tally, seed, &result);
    if (details.size > 0 && tally->failure_count > failure_count) {
        campaign_rerun_attach(tally, details);
    }
    bool is_drawn = campaign_pictures_has(tally, seed) || tally->scenario->has_time_figure;
    if (result.outcome.verdict == SCRIPT_HELD && !is_drawn) {
        result.outcome.activity = NULL; /* No report will draw it, so it is not stored. */
    }
    campaign->time_ns += result.outcome.time_ns;
    tell(campaign, tally, seed, &result);
    campaign_result_release(&result);
    return tally_run(campaign, is_good);
}

/* Tally what was known of the tasks before this one. false: no more is wanted. */
static bool recall(struct campaign *campaign, uint64_t task)
{
    const struct campaign_options *options = campaign->options;
    struct base_buffer result = {0};
    bool goes_on = true;
    base_buffer_init(&result, &sim_memory);
    while (goes_on && campaign->recalled < options->known_count &&
           options->known[campaign->recalled] < task) {
        uint64_t known = options->known[campaign->recalled++];
        size_t unit = 0;
        uint64_t seed = 0;
        campaign_plan_task(&campaign->plan, known, &unit, &seed);
        base_buffer_reset(&result);
        options->recall(options->context, &campaign->plan.units[unit], seed, &result);
        goes_on = tally_result(campaign, known, base_buffer_view(&result), (struct base_bytes){0});
    }
    base_buffer_release(&result);
    campaign->is_enough = !goes_on;
    return goes_on;
}

static bool take_run(struct campaign *campaign, uint64_t number, struct base_bytes bytes,
                     struct base_bytes details)
{
    uint64_t task = task_of(campaign, number);
    campaign->is_enough = !recall(campaign, task) || !tally_result(campaign, task, bytes, details);
    return !campaign->is_enough;
}

static bool take_result(void *context, uint64_t number, struct base_bytes bytes)
{
    struct base_reader reader;
    base_reader_init(&reader, bytes);
    struct base_bytes details = base_get_bytes(&reader);
    size_t size = base_reader_left(&reader);
    return take_run(context, number, (struct base_bytes){bytes.data + bytes.size - size, size}, details);
}

static bool take_loss(void *context, uint64_t number, const char *why)
{
    struct campaign *campaign = context;
    uint64_t task = task_of(campaign, number);
    if (!recall(campaign, task)) {
        return false;
    }
    if (campaign_check_rows_skip(campaign->check_rows, task)) {
        return skip_row(campaign, task);
    }
    uint64_t seed = 0;
    struct campaign_tally *tally = tally_of(campaign, task, &seed);
    struct campaign_result result = {.outcome = {.verdict = SCRIPT_UNJUDGED, .lease_margin_ns = INT64_MAX}};
    (void)snprintf(result.outcome.error, sizeof result.outcome.error, "%s", why);
    (void)campaign_tally_add(tally, seed, &result);
    tell(campaign, tally, seed, &result);
    campaign->is_enough = !tally_run(campaign, false);
    return !campaign->is_enough;
}

static uint64_t now(const struct campaign_options *options)
{
    return options->clock ? options->clock(options->context) : campaign_real_ns();
}

static bool must_stop(const struct campaign_options *options)
{
    return options->must_stop && options->must_stop(options->context);
}

static bool is_over(void *context)
{
    struct campaign *campaign = context;
    const struct campaign_options *options = campaign->options;
    campaign->stopped = campaign_stop_signal();
    return campaign->stopped != 0 || must_stop(options) ||
           (options->time_ns > 0 && now(options) - campaign->began_ns >= options->time_ns);
}

static void note_undone(void *context, uint64_t number)
{
    struct campaign *campaign = context;
    uint64_t task = task_of(campaign, number);
    size_t unit = 0;
    struct campaign_undone undone = {.seed = 0};
    campaign_plan_task(&campaign->plan, task, &unit, &undone.seed);
    undone.scenario = campaign->plan.units[unit].scenario;
    campaign->undone = campaign_grow(campaign->undone, campaign->undone_count, sizeof undone);
    campaign->undone[campaign->undone_count++] = undone;
}

/* After a signal, --resume is to decide what was not judged. The campaign is incomplete anyway. */
static bool take_interim(void *context, uint64_t number, struct base_bytes bytes)
{
    const struct campaign *campaign = context;
    struct campaign_result result;
    campaign_result_get(&result, bytes);
    bool is_open = result.outcome.verdict == SCRIPT_UNJUDGED;
    campaign_result_release(&result);

    if (is_open && campaign->stopped != 0) {
        note_undone(context, number);
        return true;
    }
    return take_run(context, number, bytes, (struct base_bytes){0});
}

static void add_gap(struct campaign *campaign, const char *sentence)
{
    campaign->gaps = campaign_grow(campaign->gaps, campaign->gap_count, sizeof campaign->gaps[0]);
    campaign->gaps[campaign->gap_count++] = sim_copy_text(sentence);
}

/* A stuck run is not judged, as it would have been at the end of its own budget. */
static void take_if_stuck(struct campaign *campaign, const struct campaign_undone *undone)
{
    const struct campaign_flight *flight = NULL;
    for (uint32_t slot = 0; (flight = campaign_flight_at(slot)); slot++) {
        uint64_t seed = 0;
        size_t unit = (size_t)(unit_of(campaign, flight->number, &seed) - campaign->plan.units);
        const struct campaign_tally *tally = &campaign->tallies[unit];
        if (tally->scenario != undone->scenario || seed != undone->seed ||
            !campaign_flight_is_stuck(flight, tally)) {
            continue;
        }

        if (unit >= campaign->closed) {
            (void)take_loss(campaign, flight->number, flight->progress.waits);
        } else {
            char sentence[SCRIPT_TEXT_MAX];
            (void)snprintf(sentence, sizeof sentence, "seed %" PRIu64 ": %s", seed, flight->progress.waits);
            add_gap(campaign, sentence);
        }
        return;
    }
}

static void add_to_pace(void *context, uint64_t number, uint64_t real_ns)
{
    struct campaign *campaign = context;
    uint64_t seed = 0;
    struct campaign_pace *pace = &campaign->paces[unit_of(campaign, number, &seed) - campaign->plan.units];
    pace->timed_count++;
    pace->real_ns += real_ns;
}

static void look_around(void *context, uint64_t finished)
{
    struct campaign *campaign = context;
    campaign->finished = finished + campaign->options->known_count;
    campaign->options->progress(campaign->options->context, campaign);
}

/* Another shard may run the scenarios that this one has not, but not its remembered runs. */
static bool has_run_everything(const struct campaign *campaign)
{
    if (campaign->retried_count < campaign->plan.retried_count) {
        return false;
    }
    for (size_t i = 0; campaign->options->plan.shard_count <= 1 && i < campaign->tally_count; i++) {
        if (campaign->tallies[i].runs == 0) {
            return false;
        }
    }
    return campaign->tallied > 0;
}

/* Why the campaign ended early, or NULL. Using up --time is a normal end once each scenario has run, unless
 * the campaign is to try every step. */
static const char *early_end(const struct campaign *campaign)
{
    if (campaign->stopped != 0) {
        return campaign_stop_name(campaign->stopped);
    }
    if (must_stop(campaign->options)) {
        return "a write error";
    }
    if (campaign->tallied == campaign->plan.task_count) {
        return NULL;
    }
    if (campaign->has_skipped_rows) {
        return "a program that was unhealthy without a fault";
    }
    if (campaign->is_enough) {
        return "--fail-fast";
    }
    if (campaign->options->time_ns > 0) {
        return !has_run_everything(campaign) || campaign->plan.units[0].scenario->exhaust ? "--time" : NULL;
    }
    return "a worker failure";
}

static uint64_t planned_count_of(const struct campaign_plan *plan, size_t unit)
{
    return campaign_unit_task_count(plan, &plan->units[unit]) + campaign_unit_retried_count(plan, unit);
}

/* Record an early end, so that no report presents part of the runs as all of them. */
static void note_early_end(struct campaign *campaign)
{
    const struct campaign_plan *plan = &campaign->plan;
    const char *cause = early_end(campaign);
    char sentence[128];
    if (!cause) {
        return;
    }
    for (size_t i = 0; i < plan->unit_count; i++) {
        campaign->tallies[i].is_incomplete = plan->is_by_seed || campaign->tallies[i].runs < planned_count_of(plan, i);
        if (i < campaign->closed && campaign->tallies[i].is_incomplete) { /* A later run has overtaken one of its own. */
            campaign_tally_conclude(&campaign->tallies[i]);
        }
    }
    (void)snprintf(sentence, sizeof sentence, "the campaign was stopped by %s after %" PRIu64 " run%s", cause,
                   campaign->tallied, campaign->tallied == 1 ? "" : "s");
    add_gap(campaign, sentence);
}

bool campaign_run(struct campaign *campaign, const struct campaign_options *options,
                  char error[SCRIPT_TEXT_MAX])
{
    *campaign = (struct campaign){.options = options};
    campaign_load_watch_limit(options->seed_ns);
    if (!campaign_plan_open(&campaign->plan, &options->plan, error)) {
        return false;
    }
    bool is_planned = campaign_memory_suffices(&campaign->plan, error) &&
                      exhaust_expand(&campaign->plan, options, seed_ns(options), error) &&
                      campaign_plan_has_units(&campaign->plan, &options->plan, error) &&
                      campaign_fuzzer_params_exist(&campaign->plan, &options->plan, error);
    if (is_planned) {
        if (!options->remembered || !options->remembered->is_whole_campaign) {
            campaign_turns_complete_passes(&campaign->plan, &options->plan);
        }
        campaign_plan_add_retries(&campaign->plan, &options->plan, options->remembered);
    }
    if (!is_planned || (options->planned && !options->planned(options->context, &campaign->plan, error))) {
        campaign_plan_release(&campaign->plan);
        return false;
    }
    campaign->tally_count = campaign->plan.unit_count;
    campaign->tallies = sim_allocate(campaign->tally_count * sizeof campaign->tallies[0]);
    campaign->paces = sim_allocate(campaign->tally_count * sizeof campaign->paces[0]);
    for (size_t i = 0; i < campaign->tally_count; i++) {
        campaign->paces[i] = (struct campaign_pace){.planned_count = planned_count_of(&campaign->plan, i)};
        campaign_tally_init(&campaign->tallies[i], &campaign->plan.units[i]);
        campaign_samples_begin(&campaign->tallies[i], campaign->plan.units[i].retries);
        campaign->tallies[i].accepted = options->plan.target ? options->plan.target->choices.checks.known : NULL;
        campaign->tallies[i].is_shard = options->plan.shard_count > 1;
        campaign->tallies[i].all = campaign->tallies;
        campaign->tallies[i].all_count = campaign->tally_count;
        const struct campaign_unit *unit = &campaign->plan.units[i];
        if (script_has_points(unit->scenario)) {
            campaign->tallies[i].experiment = script_get(unit->file, unit->scenario->number)->name;
        }
    }
    campaign->began_ns = now(options);
    campaign->check_rows = campaign_check_rows_new(&campaign->plan);
    uint64_t tasks = campaign->plan.task_count - options->known_count;
    bool is_small = tasks < options->jobs;
    uint32_t workers = is_small ? (uint32_t)tasks : options->jobs;
    struct campaign_pool pool = {.context = campaign,
                                 .workers = campaign_workers_that_fit(&campaign->plan, workers),
                                 .tasks = tasks,
                                 .work = run_task,
                                 .watch = {.run_ns = seed_ns(options), .interrupt = script_interrupt},
                                 .done = take_result,
                                 .lost = take_loss,
                                 .cut_short = take_interim,
                                 .is_over = is_over,
                                 .undone = note_undone,
                                 .timed = add_to_pace,
                                 .together = shares_boots(campaign) ? count_same_boot : NULL,
                                 .idle = options->progress ? look_around : NULL};
    if (campaign->plan.units[campaign->plan.unit_count - 1].scenario->exhaust &&
        may_use_checkpoints(options)) {
        pool.together = count_same_run;
    }
    if (options->time_ns > 0) {
        campaign_flights_open();
    }
    campaign->worker_count = pool.workers;
    if (pool.workers > 0) {
        (void)campaign_pool_run(&pool);
    }
    for (size_t i = 0; campaign->stopped == 0 && i < campaign->undone_count; i++) {
        take_if_stuck(campaign, &campaign->undone[i]);
    }
    campaign_flights_close();
    free(campaign->paces);
    campaign->paces = NULL;
    if (!campaign->is_enough) {
        (void)recall(campaign, UINT64_MAX);
    }
    campaign_check_rows_free(campaign->check_rows);
    campaign->check_rows = NULL;
    note_early_end(campaign);
    campaign_inputs_conclude(campaign);
    while (campaign->closed < campaign->tally_count) {
        close_tally(campaign);
    }
    campaign->took_ns = now(options) - campaign->began_ns;
    return true;
}

void campaign_release(struct campaign *campaign)
{
    for (size_t i = 0; i < campaign->tally_count; i++) {
        campaign_tally_release(&campaign->tallies[i]);
    }
    free(campaign->tallies);
    free(campaign->undone);
    for (size_t i = 0; i < campaign->gap_count; i++) {
        free(campaign->gaps[i]);
    }
    free(campaign->gaps);
    for (size_t i = 0; i < campaign->console_gap_count; i++) {
        free(campaign->console_gaps[i]);
    }
    free(campaign->console_gaps);
    campaign_plan_release(&campaign->plan);
    *campaign = (struct campaign){0};
}
