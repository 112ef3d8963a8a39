/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/plan.h"

#include "sim/base/compare.h"
#include "sim/base/file_guard.h"
#include "sim/campaign/exhaust/listing.h"
#include "sim/campaign/files.h"
#include "sim/campaign/ignored.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/night/retries.h"
#include "sim/campaign/selection.h"
#include "sim/campaign/sharding.h"
#include "sim/campaign/statistics/grid.h"
#include "sim/campaign/turns.h"
#include "sim/campaign/workers/load_watchdog.h"
#include "sim/world/target/target.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

bool campaign_scenario_has_tag(const struct script_scenario *scenario, const char *tag)
{
    return sim_is_listed(tag, scenario->tags);
}

static bool is_kind_meant(const struct script_scenario *scenario, enum campaign_plan_kind kind)
{
    return kind == CAMPAIGN_BOTH || kind == CAMPAIGN_LIST ||
           scenario->is_experiment == (kind == CAMPAIGN_EXPERIMENTS);
}

static struct campaign_unit unit_with_seeds(const struct script_file *file, const struct script_scenario *scenario,
                                            const struct campaign_plan_options *options)
{
    struct campaign_unit unit = {.file = file, .scenario = scenario, .seed_first = 1};
    if (scenario->first_seed != 0) {
        unit.seed_first = scenario->first_seed;
    }
    unit.seed_last = options->is_endless ? UINT64_MAX : unit.seed_first - 1 + scenario->seeds;
    if (options->has_seeds) {
        unit.seed_first = options->seed_first;
        unit.seed_last = options->seed_last;
    }
    return unit;
}

bool campaign_unit_of(const struct script_file *file, const struct script_scenario *scenario,
                      const struct campaign_plan_options *options, struct campaign_unit *unit)
{
    struct campaign_plan_options unnamed = *options;
    unnamed.filters[0] = unnamed.scenarios[0] = NULL;
    *unit = unit_with_seeds(file, scenario, options);
    return !script_has_points(scenario) && is_kind_meant(scenario, options->kind) &&
           campaign_selects(scenario, scenario, &unnamed);
}

static void add_unit(struct campaign_plan *plan, const struct script_file *file,
                     const struct script_scenario *scenario, const struct campaign_plan_options *options)
{
    struct campaign_unit unit = unit_with_seeds(file, scenario, options);
    if (options->trials) {
        unit.seed_last = unit.seed_first + options->trials[plan->unit_count] - 1;
    }
    plan->units = campaign_grow(plan->units, plan->unit_count, sizeof unit);
    plan->units[plan->unit_count++] = unit;
}

/* A scenario, or the points of its grid. */
static void add_scenario(struct campaign_plan *plan, const struct script_file *file, uint32_t number,
                         const struct campaign_plan_options *options)
{
    const struct script_scenario *whole = script_get(file, number);
    if (!is_kind_meant(whole, options->kind)) {
        return;
    }
    if (!script_has_points(whole) || options->kind == CAMPAIGN_LIST) {
        if (campaign_selects(whole, whole, options)) {
            add_unit(plan, file, whole, options);
        }
        return;
    }
    for (uint32_t number_of_point = 0; number_of_point < whole->point_count; number_of_point++) {
        struct script_scenario *point = campaign_grid_scenario(whole, number_of_point);
        if (!campaign_selects(point, whole, options)) {
            campaign_grid_free(point);
            continue;
        }
        plan->points = campaign_grow(plan->points, plan->point_count, sizeof plan->points[0]);
        plan->points[plan->point_count++] = point;
        add_unit(plan, file, point, options);
    }
}

/* Open a file and take what is meant of it. */
static bool add_file(struct campaign_plan *plan, const char *path, bool is_named,
                     const struct campaign_plan_options *options, char error[SCRIPT_TEXT_MAX])
{
    campaign_load_watch_begin(path);
    struct script_file *file =
        script_open_for(options->target, path, options->params, options->param_count, error);
    campaign_load_watch_end();
    if (!file) {
        return false;
    }
    plan->files = campaign_grow(plan->files, plan->file_count, sizeof plan->files[0]);
    plan->files[plan->file_count++] = file;
    if (is_named && script_count(file) == 0) {
        (void)snprintf(error, SCRIPT_TEXT_MAX, "%s: found no scenario, expected at least one", path);
        return false;
    }
    const struct script_scenario *foreign = NULL;
    uint32_t foreign_count = 0;
    for (uint32_t i = 0; i < script_count(file); i++) {
        const struct script_scenario *scenario = script_get(file, i);
        add_scenario(plan, file, i, options);
        if (!is_kind_meant(scenario, options->kind) && campaign_selects(scenario, scenario, options) && foreign_count++ == 0) {
            foreign = scenario;
        }
    }
    if (foreign && is_named && foreign_count == script_count(file)) {
        (void)snprintf(error, SCRIPT_TEXT_MAX, "%.700s: found only %s; use faultline %s", path,
                       foreign->is_experiment ? "experiments" : "scenarios", foreign->is_experiment ? "sweep" : "run");
        return false;
    }
    if (foreign) {
        campaign_ignore_kind(plan, foreign, foreign_count);
    }
    return true;
}

static bool is_required(const struct campaign_plan *plan, const char *path)
{
    struct script_text text;
    for (size_t i = 0; i < plan->file_count; i++) {
        for (uint32_t place = 1; script_text_of(plan->files[i], place, &text); place++) {
            if (text.module && strcmp(text.path, path) == 0) {
                return true;
            }
        }
    }
    return false;
}

/* A module may not load by itself, because its `require` calls are relative to the scenario that uses it. That is an
 * error only if no file that did load requires the module. */
static bool add_files(struct campaign_plan *plan, const struct campaign_files *files,
                      const struct campaign_plan_options *options, char error[SCRIPT_TEXT_MAX])
{
    char **errors = sim_allocate((files->count + 1) * sizeof errors[0]);
    const struct script_file **empty = sim_allocate((files->count + 1) * sizeof(struct script_file *));
    for (size_t i = 0; i < files->count; i++) {
        /* Only running a user's module shows whether it declares a scenario. The hundred shipped ones declare none. */
        if (!files->is_named[i] && is_required(plan, files->paths[i]) && campaign_is_shipped(files->paths[i])) {
            continue;
        }

        bool needs_scenario = files->is_named[i] && !options->second_fuzzer;
        bool is_added = add_file(plan, files->paths[i], needs_scenario, options, error);
        errors[i] = is_added ? NULL : sim_copy_text(error);
        if (is_added && !files->is_named[i] && script_count(plan->files[plan->file_count - 1]) == 0) {
            empty[i] = plan->files[plan->file_count - 1];
        }
    }
    bool is_good = true;
    error[0] = '\0';
    for (size_t i = 0; i < files->count; i++) {
        if (is_good && errors[i] && (files->is_named[i] || !is_required(plan, files->paths[i]))) {
            (void)snprintf(error, SCRIPT_TEXT_MAX, "%s", errors[i]);
            is_good = false;
        }
        free(errors[i]);
    }
    for (size_t i = 0; is_good && i < files->count; i++) {
        is_good = !empty[i] || campaign_ignore_file(plan, options, empty[i], files->paths[i], error);
    }
    free((void *)empty);
    free(errors);
    return is_good;
}

static bool add_first_boot(struct campaign_plan *plan, const struct campaign_plan_options *options,
                           char error[SCRIPT_TEXT_MAX])
{
    const struct campaign_plan_options own = {.target = options->first_boot_target};
    size_t first = plan->unit_count;
    bool is_added = add_file(plan, options->first_boot, true, &own, error);
    for (size_t slot = first; slot < plan->unit_count; slot++) {
        plan->units[slot].is_first_boot = true;
    }
    return is_added;
}

static uint64_t seeds_of(const struct campaign_unit *unit)
{
    return unit->seed_last - unit->seed_first + 1;
}

static bool alternates_units(const struct campaign_plan *plan)
{
    return plan->is_by_seed && plan->unit_count > 1;
}

uint64_t campaign_unit_task_count(const struct campaign_plan *plan, const struct campaign_unit *unit)
{
    if (plan->task_count == UINT64_MAX && unit->seed_last == UINT64_MAX) {
        return UINT64_MAX / 2 / plan->unit_count;
    }
    if (seeds_of(unit) == 0) {
        return 0;
    }
    return campaign_shard_count_before(plan, unit, unit->seed_last) + campaign_shard_has(plan, unit, unit->seed_last);
}

static bool takes_turns(const struct campaign_plan *plan, const struct campaign_plan_options *options)
{
    /* Units can alternate seed by seed only if they have the same seeds, and a first boot has just one. */
    bool cannot_alternate = options->is_endless && options->first_boot;
    bool wants_turns = sim_target_or_default(options->target)->choices.is_fuzzing || cannot_alternate;
    return wants_turns && plan->unit_count > 1 && !options->exhaust;
}

/* The scenarios that `fuzz` adds have a fixed number of runs, and a selection may leave only those. */
static bool has_endless_unit(const struct campaign_plan *plan, const struct campaign_plan_options *options)
{
    for (size_t slot = 0; slot < plan->unit_count; slot++) {
        if (plan->units[slot].seed_last == UINT64_MAX) {
            return true;
        }
    }
    return options->has_seeds || options->trials;
}

/* Tasks of all units together. When endless they go seed by seed, else each unit has its own. */
static uint64_t count_tasks(struct campaign_plan *plan, bool is_endless)
{
    if (is_endless) {
        return UINT64_MAX;
    }
    if (alternates_units(plan)) {
        uint64_t all = seeds_of(&plan->units[0]) * plan->unit_count;
        return all > plan->shard ? (all - plan->shard - 1) / plan->shard_count + 1 : 0;
    }
    uint64_t count = 0;
    for (size_t i = 0; i < plan->unit_count; i++) {
        struct campaign_unit *unit = &plan->units[i];
        unit->before = count;
        count += campaign_unit_task_count(plan, unit);
    }
    return count;
}

static bool has_any(const struct campaign_plan *plan)
{
    for (size_t i = 0; i < plan->file_count; i++) {
        if (script_count(plan->files[i]) > 0) {
            return true;
        }
    }
    return false;
}

/* Why nothing is left to run, in a sentence. */
static void explain_nothing(const struct campaign_plan *plan, const struct campaign_plan_options *options,
                            char error[SCRIPT_TEXT_MAX])
{
    if (options->tags[0] && has_any(plan)) {
        (void)snprintf(error, SCRIPT_TEXT_MAX, "--tag: the selection leaves no scenario");
        return;
    }

    bool wants_experiments = options->kind == CAMPAIGN_EXPERIMENTS;
    const char *hint = !has_any(plan)      ? ""
                       : wants_experiments ? ", only scenarios; use faultline run"
                                           : ", only experiments; use faultline sweep";
    (void)snprintf(error, SCRIPT_TEXT_MAX, "found no %s in the given paths%s",
                   wants_experiments ? "experiment" : "scenario", hint);
}

bool campaign_plan_has_units(const struct campaign_plan *plan, const struct campaign_plan_options *options,
                             char error[SCRIPT_TEXT_MAX])
{
    if (!campaign_selectors_match(plan, options, error)) {
        return false;
    }
    if (plan->unit_count == 0) {
        explain_nothing(plan, options, error);
    }
    return plan->unit_count > 0;
}

bool campaign_plan_open(struct campaign_plan *plan, const struct campaign_plan_options *options,
                        char error[SCRIPT_TEXT_MAX])
{
    *plan = (struct campaign_plan){.is_by_seed = options->is_endless, .shard_count = 1};
    if (options->shard_count > 0) {
        assert(options->shard >= 1 && options->shard <= options->shard_count);
        plan->shard = options->shard - 1;
        plan->shard_count = options->shard_count;
    }
    struct campaign_files files;
    const char *missing = campaign_files_init(&files, options->paths, options->path_count);
    if (missing) {
        (void)snprintf(error, SCRIPT_TEXT_MAX, "%s: %s%s", missing,
                       errno == ENOENT ? "no such file or folder" : "cannot be read: ",
                       errno == ENOENT ? "" : strerror(errno));
        return false;
    }
    bool is_good = add_files(plan, &files, options, error);
    campaign_files_release(&files);
    if (is_good && options->second_fuzzer) {
        is_good = add_file(plan, options->second_fuzzer, false, options, error);
    }
    if (sim_guard_conflict()) { /* The scripts and the system under test have been read. */
        (void)snprintf(error, SCRIPT_TEXT_MAX, "%s", sim_guard_conflict());
        is_good = false;
    }
    if (is_good && !options->filters[0] && !options->scenarios[0]) { /* A filter may select an added scenario. */
        is_good = campaign_plan_has_units(plan, options, error);
    }
    if (is_good && options->first_boot) {
        is_good = add_first_boot(plan, options, error);
    }
    if (!is_good) {
        campaign_plan_release(plan);
        return false;
    }
    if (plan->unit_count == 0) {
        return true;
    }
    if (plan->is_by_seed && !takes_turns(plan, options) && has_endless_unit(plan, options)) {
        plan->task_count = count_tasks(plan, !options->has_seeds);
    } else {
        campaign_plan_recount(plan, options);
    }
    return true;
}

bool campaign_plan_init(struct campaign_plan *plan, const struct campaign_plan_options *options,
                        char error[SCRIPT_TEXT_MAX])
{
    if (!campaign_plan_open(plan, options, error)) {
        return false;
    }
    if (!campaign_plan_has_units(plan, options, error)) {
        campaign_plan_release(plan);
        return false;
    }
    return true;
}

void campaign_plan_recount(struct campaign_plan *plan, const struct campaign_plan_options *options)
{
    plan->is_by_seed = false;
    plan->takes_turns = takes_turns(plan, options);
    plan->has_deadline = options->is_endless;
    if (plan->takes_turns && options->is_endless && !options->has_seeds && has_endless_unit(plan, options)) {
        for (size_t i = 0; i < plan->unit_count; i++) {
            plan->units[i].start = i;
        }
        plan->task_count = UINT64_MAX;
        return;
    }
    plan->is_dealt = options->cost_count > 0;
    campaign_deal(plan, options->costs, options->cost_count);
    plan->task_count = count_tasks(plan, false);
}

void campaign_plan_release(struct campaign_plan *plan)
{
    exhaust_release(plan);
    for (size_t i = 0; i < plan->unit_count; i++) {
        campaign_retries_free(plan->units[i].retries);
    }
    free(plan->retried);
    for (size_t i = 0; i < plan->file_count; i++) {
        script_close(plan->files[i]);
    }
    for (size_t i = 0; i < plan->point_count; i++) {
        campaign_grid_free(plan->points[i]);
    }
    for (size_t i = 0; i < plan->ignored_count; i++) {
        free(plan->ignored[i]);
    }
    free(plan->ignored);
    free(plan->files);
    free(plan->points);
    free(plan->units);
    *plan = (struct campaign_plan){0};
}

void campaign_plan_task(const struct campaign_plan *plan, uint64_t task, size_t *unit, uint64_t *seed)
{
    assert(task < plan->task_count);
    if (task < plan->retried_count) {
        *unit = plan->retried[task].unit;
        *seed = plan->retried[task].seed;
        return;
    }

    task -= plan->retried_count;
    task = plan->order ? plan->order[task] : task;
    if (alternates_units(plan)) {
        uint64_t number = task * plan->shard_count + plan->shard;
        *unit = (size_t)(number % plan->unit_count);
        *seed = plan->units[*unit].seed_first + number / plan->unit_count;
        return;
    }
    if (plan->takes_turns) {
        struct campaign_place place = campaign_turns_place(plan, task);
        const struct campaign_unit *own = &plan->units[place.unit];
        *unit = place.unit;
        *seed = campaign_shard_seed(plan, own, place.nth);
        return;
    }
    size_t low = 0; /* The last unit that begins there or earlier: those before it may have no task. */
    size_t high = plan->unit_count;
    while (high - low > 1) {
        size_t middle = low + (high - low) / 2;
        if (plan->units[middle].before <= task) {
            low = middle;
        } else {
            high = middle;
        }
    }
    const struct campaign_unit *of = &plan->units[low];
    *unit = low;
    *seed = campaign_shard_seed(plan, of, task - of->before);
    assert(*seed <= of->seed_last);
}

/* Counts only the fresh tasks. */
static bool find_fresh(const struct campaign_plan *plan, size_t unit, uint64_t seed, uint64_t *task)
{
    const struct campaign_unit *of = &plan->units[unit];
    uint64_t place = seed - of->seed_first;
    if (!alternates_units(plan)) {
        uint64_t nth = campaign_shard_count_before(plan, of, seed);
        *task = of->before + nth;
        bool is_ours = campaign_shard_has(plan, of, seed);
        *task = is_ours && plan->order ? plan->places[*task] : *task;
        if (is_ours && plan->takes_turns) {
            *task = campaign_turns_task(plan, (struct campaign_place){unit, nth});
        }
        return is_ours;
    }
    if (place > (UINT64_MAX - unit) / plan->unit_count) {
        return false;
    }
    uint64_t number = place * plan->unit_count + unit;
    *task = number / plan->shard_count;
    return number % plan->shard_count == plan->shard && *task < plan->task_count - plan->retried_count;
}

bool campaign_plan_find(const struct campaign_plan *plan, size_t unit, uint64_t seed, uint64_t *task)
{
    if (seed >= plan->units[unit].seed_first && seed <= plan->units[unit].seed_last) {
        bool is_ours = find_fresh(plan, unit, seed, task);
        if (is_ours) {
            *task += plan->retried_count;
        }
        return is_ours;
    }

    for (size_t slot = 0; slot < plan->retried_count; slot++) {
        if (plan->retried[slot].unit == unit && plan->retried[slot].seed == seed) {
            *task = slot;
            return true;
        }
    }
    return false;
}
