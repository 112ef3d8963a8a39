/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/regression/other_steps.h"

#include "sim/base/budget.h"
#include "sim/base/memory.h"
#include "sim/check/signature.h"
#include "sim/script/file.h"
#include "sim/script/run/trial_wipe.h"
#include "sim/world/target/target.h"

#include <assert.h>
#include <stdlib.h>

/* The gravest outcome of the search becomes the seed's. */
enum gravity { GRAVITY_NONE, GRAVITY_HELD, GRAVITY_ACCEPTED, GRAVITY_UNJUDGED, GRAVITY_FAILED };

struct search {
    script_runner *run;
    struct script_step_choice *choice;
    const struct script_file *file;
    uint32_t number;
    struct script_worlds **worlds;
    const struct script_run_options *given;
    struct script_run_options options; /* Without the caller's observers. */

    enum gravity gravity;
    struct script_step_choice gravest_choice;
    struct script_outcome gravest;
};

bool script_may_try_other_steps(const struct script_file *file, const struct script_run_options *options)
{
    return file->names_steps && !options->trial && !options->step_log && !script_file_target(file)->trial;
}

static enum gravity gravity_of(const struct search *search, const struct script_outcome *outcome)
{
    if (outcome->verdict == SCRIPT_HELD) {
        return GRAVITY_HELD;
    }
    if (outcome->verdict != SCRIPT_VIOLATED) {
        return GRAVITY_UNJUDGED;
    }

    const struct sim_target *target = script_file_target(search->file);
    const struct script_scenario *scenario = script_get(search->file, search->number);
    const struct check_subject subject = {scenario->name, scenario->file, target->name};
    if (outcome->finding && check_known_accepts(target->choices.checks.known, outcome->finding, &subject)) {
        return GRAVITY_ACCEPTED;
    }
    return GRAVITY_FAILED;
}

/* A run that shares its boot learns its seed only at the end of that. The later runs boot by themselves. */
static uint64_t keep_seed(void *context)
{
    struct search *search = context;
    search->options.at_boot_end = NULL;
    search->options.seed = search->given->at_boot_end(search->given->context);
    return search->options.seed;
}

static void run_once(struct search *search, struct script_step_choice choice,
                     struct script_run_options options, struct script_outcome *out)
{
    *search->choice = choice;
    sim_budget_begin();
    search->run(search->file, search->number, &options, search->worlds, out);
}

/* At another step, the system may need the wipe that --exhaust grants it. If that fails too, the first failure stands. */
static void run_choice(struct search *search, struct script_step_choice *choice, struct script_outcome *out)
{
    struct sim_step_log log = {0};
    struct script_run_options options = search->options;
    options.step_log = &log;
    run_once(search, *choice, options, out);

    bool has_other_step = choice->numbers[0] != 0 || choice->numbers[1] != 0;
    if (!has_other_step || choice->wipes || !script_trial_may_wipe(search->file, &log, out)) {
        return;
    }

    struct script_outcome wiped;
    choice->wipes = true;
    run_once(search, *choice, search->options, &wiped);
    if (wiped.verdict == SCRIPT_HELD) {
        script_outcome_release(out);
        *out = wiped;
    } else {
        script_outcome_release(&wiped);
        choice->wipes = false;
    }
}

/* Returns the steps' numbers, for free(). Those with the named call come first, since a renamed file keeps that. */
static uint32_t *order_steps(const struct sim_missed_step *missed)
{
    uint32_t *numbers = sim_allocate((missed->other_count + 1) * sizeof *numbers);
    uint32_t count = 0;
    for (int pass = 0; pass < 2; pass++) {
        for (uint32_t slot = 0; slot < missed->other_count; slot++) {
            if (missed->others[slot].has_same_call == (pass == 0)) {
                numbers[count++] = missed->others[slot].number;
            }
        }
    }
    assert(count == missed->other_count);
    return numbers;
}

static bool is_decided(const struct search *search)
{
    bool is_interrupted =
        search->gravity == GRAVITY_UNJUDGED && (script_interruption() || sim_budget_overrun());
    return search->gravity == GRAVITY_FAILED || is_interrupted;
}

/* The recursion has a level for each fault. */
static void explore(struct search *search, struct script_step_choice choice)
{
    struct script_outcome outcome;
    run_choice(search, &choice, &outcome);
    enum gravity gravity = gravity_of(search, &outcome);
    if (gravity > search->gravity) {
        script_outcome_release(&search->gravest);
        search->gravity = gravity;
        search->gravest = outcome;
        search->gravest_choice = choice;
    } else {
        script_outcome_release(&outcome);
    }

    const struct sim_world *world = search->choice->world;
    const struct sim_missed_step *missed = world ? sim_steps_missed(world) : NULL;
    if (!missed) {
        return;
    }

    /* The next run reuses the world. */
    uint32_t level = missed->level;
    uint32_t count = missed->other_count;
    uint32_t *numbers = order_steps(missed);
    assert(choice.numbers[level] == 0);
    for (uint32_t slot = 0; slot < count && !is_decided(search); slot++) {
        choice.numbers[level] = numbers[slot];
        explore(search, choice);
    }
    free(numbers);
}

void script_run_other_steps(script_runner *run, struct script_step_choice *choice,
                            const struct script_file *file, uint32_t number,
                            const struct script_run_options *options, struct script_worlds **worlds,
                            struct script_outcome *out)
{
    struct search search = {
        .run = run, .choice = choice, .file = file, .number = number, .worlds = worlds, .given = options};
    search.options = (struct script_run_options){.seed = options->seed,
                                                 .point = options->point,
                                                 .params = options->params,
                                                 .param_count = options->param_count,
                                                 .steps = options->steps,
                                                 .marks = options->marks,
                                                 .progress = options->progress,
                                                 .at_boot_end = options->at_boot_end ? keep_seed : NULL,
                                                 .context = &search};
    explore(&search, (struct script_step_choice){0});

    bool is_observed = options->sink || options->tape || options->disks || options->observer ||
                       options->variation || options->until_ns > 0;
    if (is_observed) {
        struct script_run_options observed = *options;
        observed.seed = search.options.seed;
        observed.at_boot_end = NULL;
        script_outcome_release(&search.gravest);
        run_once(&search, search.gravest_choice, observed, out);
    } else {
        *out = search.gravest;
    }
    *choice = (struct script_step_choice){0};
}
