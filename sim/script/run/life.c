/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/run/life.h"

#include "sim/check/verdict.h"
#include "sim/script/lines/log.h"
#include "sim/script/prompt/session.h"
#include "sim/script/regression/regression.h"
#include "sim/script/run/inputs.h"
#include "sim/script/run/progress.h"
#include "sim/script/run/shared_boot.h"
#include "sim/script/run/tasks.h"
#include "sim/script/run/trial_run.h"
#include "sim/script/run/variation.h"
#include "sim/script/run/waiting.h"
#include "sim/script/strict/settings.h"
#include "sim/script/tape/taping.h"
#include "sim/script/text.h"
#include "sim/world/client/load.h"
#include "sim/world/ending/ending.h"
#include "sim/world/ending/recovery/recovery.h"
#include "sim/world/steps/steps.h"
#include "sim/world/target/hooks.h"

#include <assert.h>
#include <stdio.h>

/* A trial of --exhaust makes the script wait while a machine is down. The script's own calls can reach a step too. */
static bool advance(struct script_run *run, struct script_stop *stop)
{
    if (!run->is_trial) {
        return script_tasks_resume(run, stop);
    }
    if (!sim_steps_have_fault(run->world)) {
        run->refusals_before_fault = run->refusal_count;
    }
    if (sim_steps_advance(run->world) && !script_tasks_resume(run, stop)) {
        return false;
    }
    (void)sim_steps_advance(run->world);
    return !script_run_is_violated(run) && !sim_steps_have_listed_recovery(run->world);
}

static void publish_progress(const struct script_run *run, struct script_progress *progress)
{
    static const uint64_t interval_ns = UINT64_C(10000000000);
    uint64_t now_ns = sim_world_now(run->world);
    if (now_ns - progress->time_ns < interval_ns) {
        return;
    }

    progress->time_ns = now_ns;
    progress->idle_ns = now_ns - run->resumed_ns;
    bool has_deadline = !run->tasks;
    for (const struct script_task *task = run->tasks; task; task = task->next) {
        has_deadline |= task->wait.timer != 0;
    }
    progress->has_deadline = has_deadline;
    script_waiting_describe(run, "the run was stuck when --time ended", progress->waits);
}

void script_branch_if_due(const struct script_run *run, const struct script_variation *variation,
                          uint64_t time_ns)
{
    if (time_ns >= variation->branch_ns) {
        if (variation->at_branch) {
            variation->at_branch(variation->context);
        }
        sim_random_branch(variation->branch_seed, variation->faults ? &run->state->random : NULL);
    }
}

/* A member may fail some seconds after the healing, so some seeds of each fuzzer probe for the whole period. Fuzzers
 * choose by the seed's remainders too, which a prime does not fall in step with. A regression test has few seeds. */
static bool may_end_early(const struct script_run *run)
{
    enum { WHOLE_PERIOD_EVERY = 7 };
    uint64_t seed = run->has_ended_boot ? run->seed_after_boot : run->options->seed;
    bool is_regression = script_regression_of(run->state->lua)->is_declared;
    return script_is_fuzzer(run) && !run->is_trial && !is_regression && seed % WHOLE_PERIOD_EVERY != 1;
}

/* Returns false if the script has ended with a mistake. */
static bool heal(struct script_run *run, struct script_stop *stop)
{
    if (!script_boot_check(run, stop) || !script_tasks_accept_unread(run, stop)) {
        return false;
    }

    script_settings_check_faults(run);
    script_line_log_end(run->lines);
    if (may_end_early(run)) {
        sim_recovery_allow_early_end(run->world);
    }
    sim_loads_stop_all(run->world);
    sim_world_heal_all(run->world);
    if (run->options->tape) {
        script_tape_end(run->options->tape, sim_world_now(run->world), true);
    }
    return true;
}

/* Tells the observers of the run, and its variation. */
static void announce_step(struct script_run *run)
{
    const struct script_run_options *options = run->options;
    if (options->progress) {
        publish_progress(run, options->progress);
    }
    if (options->steps) {
        (*options->steps)++;
    }
    if (options->variation) {
        script_branch_if_due(run, options->variation, sim_world_next_ns(run->world));
    }
    if (options->observer) {
        options->observer->before_step(options->observer->context, run->world);
    }
}

/* Ends the run as not judged. `why` follows the words "run has returned, but the task". */
static void give_up_on_tasks(const struct script_run *run, const char *why, struct script_stop *stop)
{
    assert(script_tasks_outlive_run(run));
    const struct script_task *task = run->tasks;
    assert(task != NULL);
    while (task->next && (task->is_background || task->is_supervisor)) {
        task = task->next;
    }

    char reason[SCRIPT_WAITING_BYTES];
    char waiting[SCRIPT_WAITING_BYTES];
    (void)snprintf(reason, sizeof reason, "run has returned, but the task of line %u %.200s",
                   (unsigned)task->place.line, why);
    script_waiting_describe(run, reason, waiting);
    stop->cause = SCRIPT_UNJUDGED;
    (void)snprintf(stop->text, sizeof stop->text,
                   "%s. To end a task with run, use spawn({ background = true }, fn)", waiting);
}

/* The time is up, or no event is pending. Returns true if the run continues without its script. */
static bool handle_hang(struct script_run *run, bool has_stepped, struct script_stop *stop)
{
    if (sim_ending_may_restart_limit(run->world) && script_trial_end_script(run)) {
        sim_ending_restart_limit(run->world);
        return true;
    }

    if (sim_ending_blames_fault(run->world)) {
        return false;
    }

    char limit[32];
    char why[96];
    script_text_duration(sim_ending_limit_ns(run->world), limit);
    /* A fuzzer's tasks all end by themselves, so on a core one that does not has met a call that hangs. */
    bool runs_processes = sim_target_can(sim_world_options(run->world)->target, SIM_CAN_PROCESSES);
    bool must_tasks_end = script_is_fuzzer(run) && !runs_processes;
    if (script_tasks_outlive_run(run) && !sim_ending_has_healed(run->world) && !must_tasks_end) {
        (void)snprintf(why, sizeof why, "had not ended at the time limit of %s", limit);
        give_up_on_tasks(run, has_stepped ? why : "waits, and no events are pending", stop);
        return false;
    }

    (void)snprintf(why, sizeof why, "%s exceeded the time limit of %s",
                   sim_ending_has_healed(run->world) ? "the final recovery" : "the run", limit);
    script_tasks_report_hang(run, has_stepped ? why : "deadlock: no events are pending");
    return false;
}

/* Returns false if the run is over. */
static bool step(struct script_run *run, struct script_stop *stop)
{
    struct sim_world *world = run->world;
    announce_step(run);
    bool has_stepped = sim_world_step(world);
    if (script_run_is_violated(run) || (!has_stepped && sim_world_halted(world, NULL))) {
        return false;
    }

    bool is_deadlocked = !has_stepped && !sim_ending_has_healed(world);
    if (is_deadlocked || sim_ending_is_late(world)) {
        return handle_hang(run, has_stepped, stop);
    }
    return has_stepped;
}

/* The boot has its own deadlines, and no final checks. */
static void run_first_boot(struct script_run *run, const struct sim_hooks *hooks, struct script_stop *stop)
{
    struct sim_world *world = run->world;
    while (hooks->continue_first_boot(world) &&
           (run->until_ns == 0 || sim_world_now(world) < run->until_ns)) {
        if (script_interruption()) {
            stop->cause = SCRIPT_UNJUDGED;
            (void)snprintf(stop->text, sizeof stop->text, "in the first boot: %s", script_interruption());
            return;
        }

        announce_step(run);
        if (!sim_world_step(world) || script_run_is_violated(run)) {
            return;
        }
    }
    check_facts_waived(sim_world_check(world),
                       "the first boot checks only exits, progress and its own reads");
}

void script_life_interrupt(const struct script_run *run, const char *why, struct script_stop *stop)
{
    if (script_tasks_outlive_run(run)) {
        char reason[SCRIPT_WAITING_BYTES];
        (void)snprintf(reason, sizeof reason, "had not ended when %s", why);
        give_up_on_tasks(run, reason, stop);
        return;
    }

    stop->cause = SCRIPT_UNJUDGED;
    script_waiting_describe(run, why, stop->text);
}

void script_life_run(struct script_run *run, struct script_stop *stop)
{
    struct sim_world *world = run->world;
    const struct sim_hooks *hooks = sim_world_options(world)->target->hooks;
    if (hooks && hooks->continue_first_boot) {
        run_first_boot(run, hooks, stop);
        return;
    }

    while (advance(run, stop)) {
        bool must_heal = !run->tasks && !sim_ending_has_healed(world) && sim_ending_may_heal(world);
        if (must_heal && script_session_delays_healing(run)) {
            continue;
        }
        if (must_heal && !heal(run, stop)) {
            return;
        }
        if (sim_world_is_settled(world) || (run->until_ns > 0 && sim_world_now(world) >= run->until_ns)) {
            return;
        }
        if (script_interruption()) {
            script_life_interrupt(run, script_interruption(), stop);
            return;
        }
        if (!step(run, stop)) {
            return;
        }
    }
}

void script_life_finish_measuring(struct script_run *run)
{
    struct script_stop ignored = {0};
    uint64_t limit_ns = sim_world_now(run->world) + 60 * sim_recovery_period_ns(run->world);
    while (script_tasks_resume(run, &ignored) && run->is_measuring && !script_interruption() &&
           sim_world_now(run->world) < limit_ns && sim_world_step(run->world)) {
    }
}
