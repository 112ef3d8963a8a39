/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/exhaust/task.h"

#include "sim/base/memory.h"
#include "sim/campaign/confirm.h"
#include "sim/campaign/workers/sharing.h"
#include "sim/campaign/workers/watchdog.h"
#include "sim/check/evidence.h"
#include "sim/script/run/trial_wipe.h"
#include "sim/world/faults/counts.h"
#include "sim/world/target/target.h"

#include <assert.h>
#include <stdio.h>

/* More would leave other workers idle at the end, and save little. */
enum { TOGETHER_MAX = 32 };

struct chain {
    const struct exhaust_tasks *tasks;
    uint64_t task;
    const struct campaign_unit *unit;
    const struct exhaust_trial *trial;
    bool may_fork;
};

/* The run reads it again if it must start over for a busy loop. */
static char trial_text[SIM_TRIAL_TEXT_BYTES];

static const struct exhaust_trial *trial_at(const struct exhaust_tasks *tasks, uint64_t task,
                                            const struct campaign_unit **unit)
{
    uint64_t run = 0;
    *unit = tasks->find(tasks->context, task, &run);
    const struct exhaust_trial *trial = exhaust_trial_of((*unit)->scenario, run);
    assert(trial);
    return trial;
}

static bool shares_with_next(const struct exhaust_tasks *tasks, uint64_t task)
{
    if (!tasks->may_share || task + 1 >= tasks->count) {
        return false;
    }
    const struct campaign_unit *unit = NULL;
    const struct exhaust_trial *trial = trial_at(tasks, task, &unit);
    uint64_t next_run = 0;
    if (tasks->find(tasks->context, task + 1, &next_run) != unit) {
        return false;
    }
    const struct exhaust_trial *next = exhaust_trial_of(unit->scenario, next_run);
    return trial->listing == next->listing && trial->event > 0 && trial->event <= next->event;
}

uint64_t exhaust_count_together(const struct exhaust_tasks *tasks, uint64_t task)
{
    uint64_t count = 1;
    while (count < TOGETHER_MAX && shares_with_next(tasks, task + count - 1)) {
        count++;
    }
    return count;
}

static void take_task(struct chain *chain, uint64_t task)
{
    chain->task = task;
    chain->trial = trial_at(chain->tasks, task, &chain->unit);
    chain->may_fork = shares_with_next(chain->tasks, task);
    (void)snprintf(trial_text, sizeof trial_text, "%s", chain->trial->text);
}

/* The script can cause a step between two events, so the copy is made one event early. */
static void maybe_fork(void *context, struct sim_world *world)
{
    struct chain *chain = context;
    while (chain->may_fork && sim_world_events(world) + 1 == chain->trial->event &&
           !sim_steps_have_fault(world)) {
        campaign_worker_offer_tasks();
        if (!campaign_sharing_delegate(script_file_target(chain->unit->file))) {
            chain->may_fork = false;
            return;
        }
        take_task(chain, chain->task + 1);
        struct sim_trial trial;
        (void)sim_trial_parse(&trial, trial_text);
        sim_steps_switch(world, &trial);
    }
}

static void skip_end(void *context, struct sim_world *world, const struct script_outcome *outcome)
{
    (void)context;
    (void)world;
    (void)outcome;
}

static void add_limit(struct script_outcome *outcome, enum check_limit_kind kind, uint64_t checkers,
                      const char *text)
{
    outcome->limits = sim_resize(outcome->limits, (outcome->limit_count + 1) * sizeof *outcome->limits);
    struct check_limit *limit = &outcome->limits[outcome->limit_count++];
    *limit = (struct check_limit){.kind = kind, .checkers = checkers, .count = 1};
    (void)snprintf(limit->text, sizeof limit->text, "%s", text);
}

/* If the remedy fails too, the first failure stands. */
static void try_wipe(const struct chain *chain, const struct script_run_options *options,
                     struct script_worlds **worlds, struct script_outcome *outcome)
{
    struct sim_trial trial;
    struct script_outcome wiped;
    (void)sim_trial_parse(&trial, trial_text);
    trial.wipes = true;
    sim_trial_print(&trial, trial_text);
    campaign_watch_begin();
    script_run(chain->unit->file, chain->unit->scenario->number, options, worlds, &wiped);
    if (wiped.verdict != SCRIPT_HELD) {
        trial.wipes = false;
        sim_trial_print(&trial, trial_text);
        script_outcome_release(&wiped);
        return;
    }
    check_evidence_append(&wiped.limits, &wiped.limit_count,
                          (struct check_evidence){.kind = CHECK_EVIDENCE_TRIAL_NEEDED_WIPE, .count = 1});
    add_limit(&wiped, CHECK_LIMIT_EVIDENCE, UINT64_C(1) << outcome->violation.judge,
              "an interrupted bootstrap had to be wiped and repeated, as the system documents");
    script_outcome_release(outcome);
    *outcome = wiped;
}

void exhaust_run_task(const struct exhaust_tasks *tasks, uint64_t task, struct script_run_options *options,
                      struct script_worlds **worlds, struct script_outcome *outcome)
{
    struct chain chain = {.tasks = tasks};
    take_task(&chain, task);
    const struct script_scenario *scenario = chain.unit->scenario;
    exhaust_select(scenario, options);
    options->trial = trial_text;

    struct sim_step_log log = {.is_sample = !exhaust_is_whole(scenario)};
    const struct script_observer observer = {&chain, maybe_fork, skip_end};
    struct script_run_options shared = *options;
    shared.step_log = &log;
    if (chain.may_fork) {
        campaign_confirm_prepare();
        shared.observer = &observer;
    }
    script_run(chain.unit->file, scenario->number, &shared, worlds, outcome);
    if (script_trial_may_wipe(chain.unit->file, &log, outcome)) {
        try_wipe(&chain, options, worlds, outcome);
    }
    if (strcmp(trial_text, SIM_TRIAL_NONE) == 0) {
        /* If --time ends the campaign after these runs, no step has been checked. */
        check_evidence_append(&outcome->limits, &outcome->limit_count,
                              (struct check_evidence){.kind = CHECK_EVIDENCE_RUNS_WITHOUT_FAULT, .count = 1});
    }
    if (outcome->verdict == SCRIPT_HELD && !scenario->exhaust->listings[chain.trial->listing].has_trials) {
        outcome->verdict = SCRIPT_UNJUDGED;
        (void)snprintf(outcome->error, sizeof outcome->error,
                       "--exhaust: found no step for these faults. A step is a change to a disk, "
                       "or for reset a transfer between members or between services");
    }
}
