/* Sets up a run, takes it through life.c, and cleans up after it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/run/run.h"

#include "sim/base/budget.h"
#include "sim/base/file_copy.h"
#include "sim/check/finding/finding.h"
#include "sim/check/finding/prose.h"
#include "sim/check/verdict.h"
#include "sim/script/bindings/application.h"
#include "sim/script/bindings/server_boot.h"
#include "sim/script/catalogue/catalogue.h"
#include "sim/script/catalogue/continuation.h"
#include "sim/script/catalogue/observations.h"
#include "sim/script/catalogue/unmask.h"
#include "sim/script/cluster/quorums.h"
#include "sim/script/cluster/timeouts.h"
#include "sim/script/comparison/comparison.h"
#include "sim/script/comparison/recording.h"
#include "sim/script/data.h"
#include "sim/script/deployment/compose.h"
#include "sim/script/diagnostics/slowdown.h"
#include "sim/script/faults/intercept.h"
#include "sim/script/file.h"
#include "sim/script/lines/log.h"
#include "sim/script/log_tail.h"
#include "sim/script/needs.h"
#include "sim/script/object.h"
#include "sim/script/params.h"
#include "sim/script/prompt/session.h"
#include "sim/script/regression/other_steps.h"
#include "sim/script/run/account.h"
#include "sim/script/run/inputs.h"
#include "sim/script/run/interim.h"
#include "sim/script/run/life.h"
#include "sim/script/run/outcome.h"
#include "sim/script/run/planted_run.h"
#include "sim/script/run/posix_run.h"
#include "sim/script/run/reference_run.h"
#include "sim/script/run/relay.h"
#include "sim/script/run/shared_boot.h"
#include "sim/script/run/tasks.h"
#include "sim/script/run/trial_run.h"
#include "sim/script/search.h"
#include "sim/script/strict/evaluated.h"
#include "sim/script/strict/mistakes.h"
#include "sim/script/strict/settings.h"
#include "sim/script/tape/taping.h"
#include "sim/world/activity/activity.h"
#include "sim/world/ending/evidence/intent.h"
#include "sim/world/export.h"
#include "sim/world/native.h"
#include "sim/world/plant/plant.h"
#include "sim/world/programs/services.h"
#include "sim/world/trap.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

/* What lives from run to run. */
struct script_worlds {
    struct sim_world *world;
    struct base_arena arena; /* Holds what the last run's world may still point to. */
    struct sim_options options;
    struct script_step_choice step_choice;
};

struct setup {
    struct script_evidence *evidence; /* NULL unless the target has a catalogue of known bugs. */
    struct script_reading *reading;
    const struct script_run_options *options;
    struct script_worlds *worlds;
    struct script_run *run;
    bool is_traced; /* For --known: see sim/script/catalogue/reliance.h. */
};

/* What the file has drawn to make this world comes first in its trace. */
static void note_drawn(const struct script_run *run)
{
    char text[256];
    for (uint32_t i = 0; i < run->state->drawn_count; i++) {
        const struct script_param *drawn = &run->state->drawn[i];
        (void)snprintf(text, sizeof text, "param %.80s=%.160s", drawn->name, drawn->value);
        sim_world_note(run->world, text);
    }
}

/* E, which defaults are told in: a file's own global of that name stays. */
static void give_election(lua_State *lua, const struct sim_options *options)
{
    lua_pushglobaltable(lua);
    (void)lua_pushliteral(lua, "E");
    if (lua_rawget(lua, -2) == LUA_TNIL) {
        (void)lua_pushliteral(lua, "E");
        lua_pushnumber(lua, (double)options->cluster.election_ns / 1e9);
        lua_rawset(lua, -4);
    }
    lua_pop(lua, 2);
}

/* A grid may span timeouts that only a core accepts. In a single scenario they remain a mistake. */
static void skip_refused_point(lua_State *lua, const struct script_scenario *scenario,
                               const struct sim_cluster_options *cluster)
{
    const struct sim_target *target = script_target(lua);
    bool is_etcd = sim_target_can(target, SIM_CAN_PROCESSES) && sim_target_can(target, SIM_CAN_ETCD);
    if (scenario->is_experiment && is_etcd && script_timeouts_are_refused(cluster)) {
        script_doom(lua, SCRIPT_INAPPLICABLE,
                    "needs an election timeout that etcd refuses: under five heartbeats, or over 50 s");
    }
}

/* In protected mode: make the world, spawn the scenario. */
static int set_up(lua_State *lua)
{
    struct setup *setup = lua_touserdata(lua, 1);
    struct script_worlds *worlds = setup->worlds;
    struct script_run *run = setup->run;
    struct script_reading *reading = setup->reading;
    run->start = reading->place;
    script_need_world(lua, &worlds->options, reading->needs);
    skip_refused_point(lua, run->scenario, &worlds->options.cluster);
    script_settings_check_size(lua, &worlds->options);
    script_quorums_check_applicable(lua, run->scenario, &worlds->options.cluster, reading->needs);
    worlds->options.target = script_target(lua);
    if (setup->options->variation) {
        script_intercept_options(run->intercept, &run->start, &worlds->options);
        script_branch_if_due(run, setup->options->variation, 0);
    }
    uint64_t seed = script_recording_world_seed(run, script_boot_seed(run->scenario, setup->options->seed));
    if (worlds->world) {
        sim_world_reset(worlds->world, &worlds->options, seed);
    } else {
        worlds->world = sim_world_new(&worlds->options, seed);
    }
    base_arena_reset(&worlds->arena);
    run->world = worlds->world;
    sim_check_native_options(run->world);
    script_trial_begin(run, script_target(lua), &worlds->step_choice);
    if (setup->options->plant) {
        plant_begin(setup->options->plant, run->world);
    }
    if (sim_target_can(script_target(lua), SIM_CAN_PROCESSES)) {
        script_app_listen(run); /* Members and tools make assertions too. */
        run->log_tail = script_log_tail_new(sim_world_recorder(run->world));
    }
    if (setup->evidence) {
        script_evidence_listen(setup->evidence, sim_world_recorder(run->world), sim_world_check(run->world));
    }
    if (script_target(lua)->choices.checks.known) {
        run->reliance = script_reliance_new(run, setup->is_traced);
        run->continuation = script_continuation_new(run, setup->evidence,
                                                    script_catalogue_bugs(script_target(lua)), run->reliance);
    }
    const struct script_scenario *scenario = run->scenario;
    check_set_subject(sim_world_check(run->world),
                      (struct check_subject){scenario->name, scenario->file, script_target(lua)->name});
    sim_trap_watch(run->world);
    run->boots = base_arena_alloc(run->arena, (SIM_MEMBERS_MAX + 1) * sizeof *run->boots);
    memset(run->boots, 0, (SIM_MEMBERS_MAX + 1) * sizeof *run->boots);
    run->state->run = run;
    sim_intent_declare(run->world, reading->intents, script_is_fuzzer(run));
    if (setup->options->tape) {
        setup->options->tape->members = sim_member_count(run->world);
    }
    if (setup->options->sink) {
        run->lines = script_line_log_new(run);
        sim_recorder_add(sim_world_recorder(run->world), setup->options->sink);
    }
    note_drawn(run);
    bool is_deployment = script_target(lua)->deployment != NULL;
    const char *refusal = worlds->options.cluster.start_none || is_deployment ? NULL : sim_world_boot(run->world);
    if (refusal) {
        script_error_at(lua, &run->start, "cluster: %s", refusal);
    }
    give_election(lua, &worlds->options);
    script_branch_point_open(lua, run);
    (void)lua_rawgeti(lua, LUA_REGISTRYINDEX, reading->run_reference);
    script_session_begin(lua, run);
    if (!script_is_fuzzer(run) && !run->is_trial) {
        script_evaluated_begin(lua);
    }
    script_data_begin(lua, run);
    if (is_deployment) {
        script_deployment_wrap(lua);
    }
    (void)script_object_new(lua, &script_cluster_class, 1);
    (void)lua_rawgeti(lua, LUA_REGISTRYINDEX, reading->point_reference);
    script_spawn_scenario(lua, run);
    return 0;
}

static struct script_worlds *worlds_new(void)
{
    struct script_worlds *worlds = base_zalloc(&sim_memory, sizeof *worlds);
    base_arena_init(&worlds->arena, &sim_memory);
    return worlds;
}

/* Read the file once more, for the one scenario's world and functions. */
static bool read_scenario(const struct setup *setup, struct script_outcome *out)
{
    struct script_state *state = setup->run->state;
    struct script_reading *reading = setup->reading;
    state->reading = reading;
    bool is_good = script_source_run(state, &state->sources->items[0], out->error);
    state->reading = NULL;
    if (is_good && !reading->is_found) {
        (void)snprintf(out->error, sizeof out->error,
                       "%.700s: scenario number %u was not declared when the file was reloaded",
                       state->sources->items[0].path, (unsigned)reading->wanted);
    }
    return is_good && reading->is_found;
}

/* Returns false with the cause in `out->error`. */
static bool begin(const struct setup *setup, struct script_outcome *out)
{
    lua_State *lua = setup->run->state->lua;
    if (!read_scenario(setup, out)) {
        return false;
    }

    lua_pushcfunction(lua, set_up);
    lua_pushlightuserdata(lua, (void *)(uintptr_t)setup);
    if (lua_pcall(lua, 1, 0, 0) != LUA_OK) {
        script_error_text(lua, NULL, out->error);
        return false;
    }
    return true;
}

static void export_disks(const struct script_run *run, struct script_outcome *out)
{
    const char *unwritten = sim_world_export(run->world, run->options->disks);
    if (!unwritten) {
        return;
    }

    bool is_refused = errno == EEXIST;
    struct script_stop stop = {.cause = is_refused ? SCRIPT_WRONG : SCRIPT_UNJUDGED};
    (void)snprintf(stop.text, sizeof stop.text, "%s--disks: %.700s: cannot be written: %s",
                   is_refused ? CHECK_INPUT_ERROR : "", unwritten, sim_copy_error_text(errno));
    script_outcome_of_stop(&stop, out);
}

static void run_protected(const struct setup *setup, struct script_outcome *out)
{
    struct script_run *run = setup->run;
    struct script_stop stop = {0};
    if (!begin(setup, out)) {
        script_stop_on_error(&stop, run->state, out->error);
        script_outcome_of_stop(&stop, out);
        return;
    }

    do {
        script_life_run(run, &stop);
    } while (script_session_resumes(run, &stop));
    script_outcome_fill(run, &stop, out);
    if (run->options->disks) {
        export_disks(run, out);
    }
}

/* The core broke an assertion of its own, or was killed: the run ends where it stood.
 * Lua's state may have been in the middle of a call, and is only to be closed. */
static void report_trap(struct script_run *run, const struct sim_trap *trap, struct script_outcome *out)
{
    char what[700];
    if (trap->signal != 0) {
        sim_trap_signal(trap, what, sizeof what);
    } else if (!trap->file) {
        (void)snprintf(what, sizeof what, "%.600s", trap->assertion);
    } else {
        (void)snprintf(what, sizeof what, "%.200s:%u: %.400s", trap->file, trap->line, trap->assertion);
    }
    run->is_measuring = false; /* It cannot be resumed. */
    if (!sim_world_broken(run->world, what, trap->file != NULL) && trap->signal != 0) {
        sim_trap_die(trap->signal);
    }
    /* This decides if the assertion checker is disabled. */
    check_fact_missing(sim_world_check(run->world), CHECK_FACT_PROCESSES, "the core failed with %s", what);
    script_outcome_fill(run, &(struct script_stop){0}, out);
}

static void run_trapped(const struct setup *setup, struct script_outcome *out)
{
    struct sim_trap trap = {.signal = 0};
    if (setjmp(trap.place) == 0) {
        sim_trap_arm(&trap);
        run_protected(setup, out);
        sim_trap_arm(NULL);
    } else {
        report_trap(setup->run, &trap, out);
    }
}

/* A violation ends a run, but a report should still say what the clients saw, and how many writes were lost. So a
 * campaign's run completes its measurement after the verdict. That changes only its metrics and its picture. */
static void complete_measurement(struct script_run *run, struct script_outcome *out)
{
    const struct script_run_options *options = run->options;
    bool is_replayed = options->sink && !sim_target_can(script_target(run->state->lua), SIM_CAN_NATIVE);
    bool is_examined = is_replayed || options->variation || options->tape || options->observer || options->plant;
    bool can_resume = run->is_measuring && !run->state->is_doomed && !run->has_failed;
    if (out->verdict != SCRIPT_VIOLATED || !can_resume || is_examined || run->is_trial) {
        return;
    }

    if (!script_reliance_needs_trace(run->reliance)) { /* Otherwise --known may yet excuse it. */
        script_interim_tell(out);
    }
    struct sim_recorder *recorder = sim_world_recorder(run->world);
    recorder->sinks = NULL;
    recorder->attempt = NULL;
    run->has_verdict = true;

    struct sim_trap trap = {.signal = 0};
    if (setjmp(trap.place) == 0) {
        sim_trap_arm(&trap);
        script_life_finish_measuring(run);
        sim_trap_arm(NULL);
        free((void *)(uintptr_t)out->activity);
        out->activity = sim_activity_encode(run->world);
    }
}

/* A replay line describes a whole, unchanged run. */
static void note_inputs(const struct script_file *file, const struct script_run_options *options,
                        struct script_outcome *out)
{
    const struct sim_target *target = script_file_target(file);
    char *inputs = target->inputs ? target->inputs(target, script_digest(file)) : NULL;
    if (out->verdict == SCRIPT_VIOLATED && !options->variation && options->until_ns == 0) {
        out->inputs = inputs;
    } else {
        free(inputs);
    }
}

/* Returns true if the script has failed after a known finding, which only a traced run can excuse. */
static bool attempt(const struct script_file *file, uint32_t number, const struct script_run_options *options,
                    bool is_traced, struct script_worlds **worlds, struct script_outcome *out)
{
    void *before = script_locale_enter();
    *worlds = *worlds ? *worlds : worlds_new();
    *out = (struct script_outcome){.verdict = SCRIPT_HELD, .lease_margin_ns = INT64_MAX};
    struct script_run run = {.arena = &(*worlds)->arena,
                             .scenario = script_get(file, number),
                             .options = options,
                             .until_ns = options->until_ns};
    struct script_reading reading = {.file = file,
                                     .wanted = number,
                                     .point = options->point,
                                     .options = &(*worlds)->options};
    struct setup setup = {
        .reading = &reading, .options = options, .worlds = *worlds, .run = &run, .is_traced = is_traced};
    run.tasks_end = &run.tasks;
    run.ready_end = &run.ready;
    run.state = script_state_new(script_file_sources(file), options->params, options->param_count,
                                 script_boot_seed(run.scenario, options->seed));
    script_search_set_seed(run.state->lua, options->seed, run.scenario->seeds_per_boot);
    struct script_landmarks landmarks = {0};
    run.landmarks = options->sink ? &landmarks : NULL;
    if (options->variation) {
        run.intercept = script_intercept_new(run.state, options->variation);
    }
    if (options->tape) {
        script_tape_open(run.state, options->tape);
    }
    if (script_catalogue_covers(script_file_target(file))) {
        setup.evidence = script_evidence_new(sim_target_can(script_file_target(file), SIM_CAN_NATIVE));
    }
    script_recording_begin(&run);
    run_trapped(&setup, out);
    script_recording_end(&run);
    script_trial_record(&run);
    if (setup.evidence && out->verdict == SCRIPT_VIOLATED) {
        script_catalogue_identify(setup.evidence, out->finding, NULL);
        if (script_file_target(file)->hazard) { /* The setting is a likelier cause than a bug with the same symptom. */
            out->finding->bug.resembles = NULL;
        }
        check_finding_render(out->finding, &out->violation);
    }
    const struct sim_target *target = script_file_target(file);
    if (target->deployment && out->verdict == SCRIPT_VIOLATED && out->finding) {
        target->apps->services->explain(run.world, out->finding);
        check_finding_render(out->finding, &out->violation);
    }
    script_unmask(&run, setup.evidence, out);
    script_continuation_conclude(run.continuation, out);
    complete_measurement(&run, out);
    bool needs_trace = script_reliance_needs_trace(run.reliance);
    script_continuation_free(run.continuation);
    run.reliance = NULL;
    script_evidence_free(setup.evidence);
    if (options->observer && out->digest[0] != '\0') {
        options->observer->at_end(options->observer->context, run.world, out);
    }
    sim_random_branch(0, NULL);
    sim_random_diverge(0);
    if (run.landmarks && out->digest[0] != '\0') {
        out->account = script_account_of_run(&run);
    }
    if (options->tape && !options->tape->is_ended) {
        script_tape_end(options->tape, out->time_ns, false);
    }
    out->metrics = run.metrics;
    out->metric_count = run.metric_count;
    out->sometimes = run.sometimes;
    out->sometimes_count = run.sometimes_count;
    note_inputs(file, options, out);
    out->drawn = run.state->drawn;
    out->drawn_count = run.state->drawn_count;
    run.state->drawn = NULL; /* The outcome's from here on. */
    run.state->drawn_count = 0;
    check_finding_free(run.failed_expectation);
    script_slowdown_conclude(&run);
    script_tasks_release(&run);
    script_state_free(run.state);
    script_log_tail_free(run.log_tail);
    script_line_log_free(run.lines);
    script_session_end(&run);
    script_intercept_free(run.intercept);
    script_locale_leave(before);
    return needs_trace;
}

/* Whether a second attempt would be the same run, and nobody has seen the first. */
static bool can_repeat(const struct script_file *file, const struct script_run_options *options)
{
    bool is_watched = options->sink || options->tape || options->observer || options->disks || options->step_log;
    bool is_steered = options->variation || options->plant || options->trial || options->at_branch_point;
    return !is_watched && !is_steered && !sim_target_can(script_file_target(file), SIM_CAN_NATIVE);
}

/* A run that shares its boot learns its seed only at the end of that. */
struct boot_end {
    const struct script_run_options *options;
    uint64_t seed;
};

static uint64_t keep_seed(void *context)
{
    struct boot_end *end = context;
    end->seed = end->options->at_boot_end(end->options->context);
    return end->seed;
}

/* Few runs need their Lua traced, so those run twice. */
static void run_decided(const struct script_file *file, uint32_t number, const struct script_run_options *options,
                        struct script_worlds **worlds, struct script_outcome *out)
{
    if (!can_repeat(file, options)) {
        (void)attempt(file, number, options, true, worlds, out);
        return;
    }

    struct boot_end boot_end = {options, options->seed};
    struct script_run_options own = *options;
    own.at_boot_end = options->at_boot_end ? keep_seed : NULL;
    own.context = &boot_end;
    if (!attempt(file, number, &own, false, worlds, out)) {
        return;
    }

    if (out->finding) {
        const struct script_further failure = {SCRIPT_UNCONFIRMED, out->finding,
                                               "the seed was cut short before --known could be applied"};
        script_outcome_tell(out, &failure, 1);
    }

    own.at_boot_end = NULL;
    own.seed = boot_end.seed;
    sim_budget_begin();
    struct script_outcome traced;
    if (attempt(file, number, &own, true, worlds, &traced)) {
        script_outcome_release(out);
        *out = traced;
    } else { /* A server has diverged. That must not make the failure disappear. */
        script_outcome_release(&traced);
    }
    script_interim_tell(out->verdict == SCRIPT_HELD ? NULL : out);
}

/* A run that finds a busy loop starts again with a mark for it: see sim/base/preemption.h. */
static void run_marked(const struct script_file *file, uint32_t number, const struct script_run_options *options,
                       struct script_worlds **worlds, struct script_outcome *out)
{
    struct sim_preemption *preemption = script_file_target(file)->preemption;
    if (!preemption) {
        run_decided(file, number, options, worlds, out);
        return;
    }
    struct script_relay relay;
    struct script_run_options relayed = *options;
    script_relay_init(&relay, options->sink, &preemption->must_repeat);
    relayed.sink = options->sink ? &relay.sink : NULL;
    preemption->current = preemption->given;
    if (options->marks) {
        (void)sim_marks_parse(&preemption->current, options->marks);
    }
    for (;;) {
        preemption->must_repeat = false;
        relay.seen_count = 0;
        run_decided(file, number, &relayed, worlds, out);
        if (!preemption->must_repeat) {
            break;
        }
        script_outcome_release(out);
        if (options->tape) {
            enum script_tape_content content = options->tape->content;
            script_tape_release(options->tape);
            options->tape->content = content;
        }
    }
    sim_marks_print(&preemption->current, out->marks);
}

static void run_referenced(const struct script_file *file, uint32_t number, const struct script_run_options *options,
                         struct script_worlds **worlds, struct script_outcome *out)
{
    script_run_with_references(run_marked, file, number, options, worlds, out);
}

const struct check *script_last_check(const struct script_worlds *worlds)
{
    return worlds && worlds->world ? sim_world_check(worlds->world) : NULL;
}

void script_run(const struct script_file *file, uint32_t number, const struct script_run_options *options,
                struct script_worlds **worlds, struct script_outcome *out)
{
    sim_budget_begin();
    if (script_file_target(file)->plants != 0) {
        script_run_planted(run_referenced, file, number, options, worlds, out);
    } else if (script_file_target(file)->choices.comparison) {
        script_run_compared(run_referenced, file, number, options, worlds, out);
    } else if (script_may_try_other_steps(file, options)) {
        *worlds = *worlds ? *worlds : worlds_new();
        script_run_other_steps(run_referenced, &(*worlds)->step_choice, file, number, options, worlds, out);
    } else {
        script_run_with_posix_names(run_referenced, file, number, options, worlds, out);
        script_run_uncompacted(run_referenced, file, number, options, out);
    }
}

void script_worlds_free(struct script_worlds *worlds)
{
    if (worlds) {
        if (worlds->world) {
            sim_world_free(worlds->world);
        }
        base_arena_release(&worlds->arena);
        base_free(&sim_memory, worlds, sizeof *worlds);
    }
}
