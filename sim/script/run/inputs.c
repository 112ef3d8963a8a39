/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/run/inputs.h"

#include "sim/check/evidence.h"
#include "sim/check/verdict.h"
#include "sim/script/faults/fuzz.h"
#include "sim/script/needs.h"
#include "sim/script/regression/demands.h"
#include "sim/script/regression/failed_assertion.h"
#include "sim/script/run/patterns.h"
#include "sim/script/run/run.h"
#include "sim/script/strict/axes.h"
#include "sim/script/strict/evaluated.h"
#include "sim/script/strict/fault_calls.h"
#include "sim/script/strict/settings.h"
#include "sim/script/value.h"
#include "sim/world/ending/evidence/intent.h"
#include "sim/world/ending/evidence/served.h"
#include "sim/world/ending/evidence/used.h"
#include "sim/world/faults/counts.h"
#include "sim/world/programs/application.h"
#include "sim/world/programs/services.h"

#include <string.h>

void script_evidence_add(const struct script_run *run, struct check_evidence evidence)
{
    bool is_cut_short = run->tasks || run->abandoned;
    if (evidence.count == 0 && is_cut_short && check_evidence_row(evidence.kind)->needs_whole_script) {
        return;
    }

    if (!evidence.place) {
        evidence.place = run->scenario->name;
    }
    check_evidence_add(sim_world_check(run->world), evidence);
}

void script_input_count(const struct script_run *run, enum check_evidence_kind input, const char *subject,
                        bool is_used)
{
    script_evidence_add(run, (struct check_evidence){.kind = input, .subject = subject, .count = is_used});
}

void script_input_wanted(lua_State *lua, enum check_evidence_kind count, const char *name)
{
    if (script_target(lua)->is_trial) {
        check_evidence_count(sim_world_check(script_state_of(lua)->run->world), count, name, 1);
        script_doom(lua, SCRIPT_INAPPLICABLE, "the dry run is over");
    }
}

static bool has_read_param(const struct script_state *state, const char *name)
{
    for (uint32_t i = 0; i < state->drawn_count; i++) {
        if (strcmp(state->drawn[i].name, name) == 0) {
            return true;
        }
    }
    return false;
}

/* Does the command leave it to a shipped fuzzer to choose among all of the driver's workloads? */
static bool draws_workloads(const struct script_run *run, const struct sim_target *target)
{
    for (uint32_t i = 0; i < run->state->param_count; i++) {
        if (strcmp(run->state->params[i].name, "workloads") == 0) {
            return false;
        }
    }
    return target->choices.is_fuzzing && has_read_param(run->state, "workloads");
}

bool script_is_fuzzer(const struct script_run *run)
{
    return script_scenario_is_fuzzer(run->scenario);
}

/* Are all faults the scenario's own, rather than a fuzzer's or those of --exhaust? */
static bool has_own_faults(const struct script_run *run, const struct sim_target *target)
{
    return !script_is_fuzzer(run) && !target->choices.is_fuzzing && !script_fuzz_list(run->state->lua) &&
           !run->is_trial;
}

static void count_injector(lua_State *lua, const char *call, bool has_injected)
{
    const struct script_run *run = script_run_check(lua, call);
    if (has_own_faults(run, script_target(lua)) && !sim_intends(run->world, SIM_INTENT_IDLE_FAULT)) {
        script_input_count(run, CHECK_EVIDENCE_USED_INJECTOR, call, has_injected);
    }
}

int script_call_count_injector(lua_State *lua)
{
    count_injector(lua, lua_tostring(lua, 1), lua_toboolean(lua, 2));
    return 0;
}

void script_count_settings(lua_State *lua, int index, const char *call)
{
    int top = lua_gettop(lua);
    lua_pushnil(lua);
    bool has_setting = lua_next(lua, index) != 0;
    lua_settop(lua, top);
    count_injector(lua, call, has_setting);
}

bool script_has_recorded(const struct script_run *run, const char *metric)
{
    for (uint32_t i = 0; i < run->metric_count; i++) {
        if (strcmp(run->metrics[i].name, metric) == 0) {
            return true;
        }
    }
    return false;
}

/* measure.lua records this metric last. */
static void count_mode(const struct script_run *run)
{
    if (!run->scenario->failure_mode || run->is_trial) {
        return;
    }
    /* A measurement that finds a violation is completed afterwards. */
    bool is_measured = run->is_measuring && check_first(sim_world_check(run->world)) != NULL;
    is_measured |= script_has_recorded(run, "faults_missing");
    script_input_count(run, CHECK_EVIDENCE_USED_MODE, "", is_measured);
}

static void count_own_faults(const struct script_run *run, const struct sim_target *target)
{
    /* A test program whose runner has selected no test cannot reach a held line. */
    bool has_no_test = check_has_evidence(sim_world_check(run->world), CHECK_EVIDENCE_TEST_EMPTY, NULL);
    if (!has_own_faults(run, target) || sim_intends(run->world, SIM_INTENT_IDLE_FAULT) || has_no_test) {
        return;
    }
    for (enum sim_fault_kind kind = 0; kind < SIM_KIND_COUNT; kind++) {
        const struct sim_fault_row *row = sim_fault_row(kind);
        if (sim_fault_kind_is_due(run->world, kind)) {
            script_input_count(run, CHECK_EVIDENCE_USED_OWN_FAULT, row->name,
                               sim_has_fault_kind(run->world, kind));
        }
    }
    script_fault_calls_count(run);
}

int script_call_param_used(lua_State *lua)
{
    static const char call[] = "param_used(name, value, cond)";
    const struct script_run *run = script_run_check(lua, call);
    const char *name = script_check_text(lua, 1, call);
    const char *value = script_check_text(lua, 2, call);
    script_evidence_add(run, (struct check_evidence){.kind = CHECK_EVIDENCE_USED_VALUE,
                                                     .subject = name,
                                                     .detail = value,
                                                     .count = lua_toboolean(lua, 3) != 0});
    return 0;
}

void script_inputs_conclude(const struct script_run *run)
{
    const struct script_state *state = run->state;
    const struct sim_target *target = state->sources->target;
    for (uint32_t i = 0; i < state->param_count; i++) {
        const char *name = state->params[i].name;
        /* scenarios/run.sh adds this one unasked. A scenario that ignores it only runs more seeds. */
        if (strcmp(name, "quick") != 0) {
            script_input_count(run, CHECK_EVIDENCE_USED_PARAM, name, has_read_param(state, name));
        }
    }
    if (target->apps && target->apps->services->describe(target)) {
        script_input_count(run, CHECK_EVIDENCE_USED_COMPOSE, "", false); /* c:service has counted its uses. */
        if (sim_member_count(run->world) > 0 && !target->deployment) {
            script_input_count(run, CHECK_EVIDENCE_USED_SERVER, "", sim_served_has_workload(run->world));
        }
    }
    script_fuzz_count_inputs(run, target->choices.faults);
    count_own_faults(run, target);
    count_mode(run);
    script_settings_count(run);
    script_evaluated_count(run);
    script_failed_assertion_count(run);
    script_demands_count(run);
    script_axes_count(run);
    script_points_count(run);
    script_patterns_count(run);
    sim_used_conclude(run->world, draws_workloads(run, target), !has_own_faults(run, target));
    check_fact_shown(sim_world_check(run->world), CHECK_FACT_INPUTS);
}
