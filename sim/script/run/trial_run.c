/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/run/trial_run.h"

#include "sim/base/affixes.h"
#include "sim/check/evidence.h"
#include "sim/check/finding/finding.h"
#include "sim/check/finding/others.h"
#include "sim/check/verdict.h"
#include "sim/script/bindings/cluster.h"
#include "sim/script/bindings/member.h"
#include "sim/script/diagnostics/anchor.h"
#include "sim/script/faults/intercept.h"
#include "sim/script/regression/other_steps.h"
#include "sim/script/regression/regression.h"
#include "sim/script/run/tasks.h"
#include "sim/script/tape/events.h"
#include "sim/script/tape/tape.h"
#include "sim/world/ending/evidence/intent.h"
#include "sim/world/programs/processes.h"
#include "sim/world/steps/steps.h"
#include "sim/world/target/target.h"

#include <assert.h>
#include <stdio.h>

static struct script_fault fault_of(const struct script_run *run, uint32_t level)
{
    return (struct script_fault){.file = run->start.source->path,
                                 .line = run->start.line,
                                 .method = "exhaust",
                                 .nth = level + 1};
}

static void record_step(void *events, const char *name, bool is_hit)
{
    script_event_begin(events, "step");
    script_event_bytes(events, "name", base_bytes_of(name));
    script_event_flag(events, "is_hit", is_hit);
    script_event_end(events);
}

void script_trial_begin(struct script_run *run, const struct sim_target *target,
                        struct script_step_choice *choice)
{
    const struct script_regression *regression = script_regression_of(run->state->lua);
    const char *text = run->options->trial ? run->options->trial : target->trial;
    if (!text && !regression->has_trial) {
        return;
    }

    struct sim_trial trial = regression->trial;
    bool is_valid = !text || sim_trial_parse(&trial, text);
    assert(is_valid);
    run->is_trial = true;
    trial.wipes |= choice->wipes;
    for (uint32_t level = 0; run->intercept && level < trial.fault_count; level++) {
        const struct script_fault fault = fault_of(run, level);
        if (script_intercept_omits(run->intercept, &fault)) {
            trial.fault_count = level; /* A second fault interrupts the recovery from the first. */
        }
    }

    struct sim_step_log *log = run->options->step_log;
    bool is_sample = log && log->is_sample;
    sim_steps_begin(run->world, &trial, log); /* This clears the log. */
    if (is_sample) {
        log->is_sample = true;
    }

    struct script_tape *tape = run->options->tape;
    if (!text) {
        sim_steps_aim(run->world, regression->points, choice->numbers);
        choice->world = run->world;
    } else if (tape && tape->content == SCRIPT_TAPE_CALLS) {
        sim_steps_listen(run->world, record_step, &tape->events);
    }
}

void script_trial_record(const struct script_run *run)
{
    for (uint32_t level = 0; run->is_trial && run->intercept && level < SIM_TRIAL_LEVELS; level++) {
        const struct sim_step_injection *injection = sim_steps_injection(run->world, level);
        if (injection) {
            struct script_fault fault = fault_of(run, level);
            fault.time_ns = injection->time_ns;
            (void)snprintf(fault.text, sizeof fault.text, "%s", injection->text);
            script_intercept_record(run->intercept, &fault);
        }
    }
}

/* The tasks stay allocated, because the world may still answer their calls. */
static void abandon_tasks(struct script_run *run, bool keeps_supervisors)
{
    struct script_task **at = &run->tasks;
    while (*at) {
        struct script_task *task = *at;
        if (task->is_supervisor && keeps_supervisors) {
            at = &task->next;
        } else {
            script_task_abandon(run, task);
        }
    }
}

static void forget_script(struct script_run *run)
{
    memset(run->triggers, 0, sizeof run->triggers);
    run->conditions = NULL;
    run->has_ended_boot = true;
    check_finding_free(run->failed_expectation);
    run->failed_expectation = NULL;
    run->has_failed = false;
    run->state->is_doomed = false;
}

void script_end_after_known(struct script_run *run)
{
    abandon_tasks(run, false); /* The failure may be a supervisor's. */
    forget_script(run);
}

bool script_end_after_wait(struct script_run *run)
{
    bool is_wait = run->state->is_doomed && run->state->doom == SCRIPT_VIOLATED && !run->failed_expectation;
    if (!is_wait || run->is_failure_final || !sim_intends(run->world, SIM_INTENT_EXPIRED_WAIT)) {
        return false;
    }

    for (const struct script_task *task = run->tasks; task; task = task->next) {
        struct script_place place;
        bool has_expired = task->wait.is_late && sim_after_prefix(task->wait.what, "c:await_");
        if (lua_status(task->thread) > LUA_YIELD && has_expired && !task->is_supervisor &&
            script_where(task->thread, &place, NULL)) {
            check_limit(sim_world_check(run->world), CHECK_LIMIT_EVIDENCE, CHECK_BIT(EXPECT),
                        "the script ended at %s:%u, where a wait timed out", place.source->path,
                        (unsigned)place.line);
            abandon_tasks(run, true);
            forget_script(run);
            return true;
        }
    }
    return false;
}

static bool is_failure_accepted(const struct script_run *run)
{
    struct check_finding *finding = check_finding_copy(run->failed_expectation);
    script_anchor_finding(run->state->sources, finding);
    check_finding_hide_environment(finding);
    bool is_accepted = check_would_accept(sim_world_check(run->world), finding);
    check_finding_free(finding);
    return is_accepted;
}

/* A fault explains a failed expectation only through a request that it made fail. Otherwise the script may have
 * found wrong data, or may only have assumed that nothing fails, and only its author can tell which. */
static void note_early_end(struct script_run *run, const struct script_place *place)
{
    struct check *check = sim_world_check(run->world);
    sim_steps_note_early_end(run->world);
    check_evidence_count(check, CHECK_EVIDENCE_TRIAL_ENDED_EARLY, "", 1);
    bool is_sample = run->options->step_log && run->options->step_log->is_sample;
    bool is_unprepared = is_sample || script_regression_of(run->state->lua)->has_trial;
    if (!is_unprepared && run->failed_expectation && run->refusal_count == run->refusals_before_fault &&
        (check_plan_of(check).running & CHECK_BIT(EXPECT)) && !is_failure_accepted(run)) {
        check_fact_missing(
            check, CHECK_FACT_OPERATIONS,
            "%.200s:%u: %.100s, which failed after the fault although no request did. Set checks = "
            "{ expect = true } if it must hold under any fault, and false if it need not",
            place->source->path, (unsigned)place->line, run->failed_expectation->rule);
    }
}

bool script_trial_end_script(struct script_run *run)
{
    struct script_state *state = run->state;
    bool is_own_failure = !state->is_doomed || state->doom == SCRIPT_VIOLATED;
    if (!sim_steps_have_fault(run->world) || !is_own_failure || run->is_failure_final ||
        state->has_firm_expectations) {
        return false;
    }
    struct script_place place = run->start;
    for (const struct script_task *task = run->tasks; task; task = task->next) {
        if (lua_status(task->thread) > LUA_YIELD) {
            if (task->is_supervisor || (task->has_only_output && state->is_doomed)) {
                return false;
            }
            (void)script_where(task->thread, &place, NULL);
        }
    }
    /* The note names no file, since a digest must not depend on where the scenario is. */
    char note[96];
    (void)snprintf(note, sizeof note, "the script ends at line %u, which assumed no fault",
                   (unsigned)place.line);
    sim_world_note(run->world, note);
    check_limit(sim_world_check(run->world), CHECK_LIMIT_EVIDENCE, CHECK_BIT(EXPECT),
                "the script failed after the fault, and ended at %s:%u", place.source->path,
                (unsigned)place.line);
    note_early_end(run, &place);
    abandon_tasks(run, true);
    forget_script(run);
    return true;
}

int script_cluster_explore(lua_State *lua)
{
    static const char call[] = "c:explore(machines)";
    struct script_run *run = script_cluster_self(lua, "explore");
    sim_machine_number machines[SIM_MEMBERS_MAX + SIM_APPS_MAX];
    const size_t count_max = sizeof machines / sizeof machines[0];
    if (!script_run_is_task(run, lua)) {
        script_error(lua,
                     "c:explore: cannot be called in a callback; call it from run or a spawned function");
    }
    if (lua_isboolean(lua, 2) && !lua_toboolean(lua, 2)) {
        sim_steps_close(run->world);
        return 0;
    }
    size_t count = lua_isnoneornil(lua, 2) ? 0 : 1;
    if (lua_istable(lua, 2)) {
        count = lua_rawlen(lua, 2);
        if (count == 0 || count > count_max) {
            script_error(lua, "%s: found %zu machines, expected 1 to %zu", call, count, count_max);
        }
    }
    for (size_t i = 0; i < count; i++) {
        if (lua_istable(lua, 2)) {
            (void)lua_rawgeti(lua, 2, (lua_Integer)i + 1);
        } else {
            lua_pushvalue(lua, 2);
        }
        sim_machine_number machine = script_check_machine(lua, -1, call);
        if (machine > SIM_MEMBERS_MAX && !sim_is_app_number(machine)) {
            script_error(lua, "%s: found a machine without a disk, expected members or applications", call);
        }
        machines[i] = sim_host_of(run->world, machine);
        lua_pop(lua, 1);
    }
    sim_steps_open(run->world, machines, (uint32_t)count);
    return 0;
}
