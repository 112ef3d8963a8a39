/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/run/run.h"

#include "sim/base/budget.h"
#include "sim/base/file_copy.h"
#include "sim/check/finding/finding.h"
#include "sim/check/signature.h"
#include "sim/check/verdict.h"
#include "sim/script/assertions.h"
#include "sim/script/bindings/application.h"
#include "sim/script/bindings/server_boot.h"
#include "sim/script/bounds.h"
#include "sim/script/catalogue/catalogue.h"
#include "sim/script/catalogue/continuation.h"
#include "sim/script/catalogue/observations.h"
#include "sim/script/catalogue/unmask.h"
#include "sim/script/claims.h"
#include "sim/script/data.h"
#include "sim/script/deployment/compose.h"
#include "sim/script/diagnostics/run_warnings.h"
#include "sim/script/run/inputs.h"
#include "sim/script/run/last_check.h"
#include "sim/script/log_tail.h"
#include "sim/script/needs.h"

#include "sim/script/file.h"
#include "sim/script/faults/intercept.h"
#include "sim/script/object.h"
#include "sim/script/params.h"
#include "sim/script/run/planted_run.h"
#include "sim/script/run/progress.h"
#include "sim/script/strict/evaluated.h"
#include "sim/script/strict/mistakes.h"
#include "sim/script/strict/replies.h"
#include "sim/script/strict/settings.h"
#include "sim/script/tape/taping.h"
#include "sim/script/text.h"
#include "sim/script/run/relay.h"
#include "sim/script/search.h"
#include "sim/script/run/shared_boot.h"
#include "sim/script/run/trial_run.h"
#include "sim/script/unconfirmed.h"
#include "sim/world/activity/activity.h"
#include "sim/world/ending/ending.h"
#include "sim/world/programs/application.h"
#include "sim/world/ending/evidence/intent.h"
#include "sim/world/export.h"
#include "sim/world/client/load.h"
#include "sim/world/faults/spans.h"
#include "sim/world/faults/impairments.h"
#include "sim/world/native.h"
#include "sim/world/plant/plant.h"
#include "sim/world/ending/recovery/recovery.h"
#include "sim/world/programs/services.h"
#include "sim/world/steps/steps.h"
#include "sim/world/trap.h"
#include "sim/check/finding/prose.h"

#include <errno.h>
#include <math.h>
#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

/* What lives from run to run. */
struct script_worlds {
    struct sim_world *world;
    struct base_arena arena; /* Holds what the last run's world may still point to. */
    struct sim_options options;
};

struct script_run *script_run_check(lua_State *lua, const char *call)
{
    struct script_run *run = script_state_of(lua)->run;
    if (!run) {
        script_error(lua, "%s: must be called inside a scenario's run function, not at the top level", call);
    }
    return run;
}

bool script_run_is_task(const struct script_run *run, const lua_State *lua)
{
    return run->current && run->current->thread == lua;
}

/* --- tasks --- */

static void make_ready(struct script_run *run, struct script_task *task)
{
    assert(!task->is_ready);
    task->is_ready = true;
    task->next_ready = NULL;
    *run->ready_end = task;
    run->ready_end = &task->next_ready;
}

/* Whether the function at `index` is written in one of the scenario's files. */
static bool is_in_scenario(lua_State *lua, int index)
{
    lua_Debug function;
    lua_pushvalue(lua, index);
    (void)lua_getinfo(lua, ">S", &function);
    return script_source_named(script_state_of(lua)->sources, function.source) != NULL;
}

struct script_task *script_run_spawn(lua_State *lua, struct script_run *run, int count)
{
    struct script_task *task = run->free_tasks;
    bool is_scenarios = is_in_scenario(lua, -count - 1);
    lua_State *thread = lua_newthread(lua);
    int reference = luaL_ref(lua, LUA_REGISTRYINDEX);
    if (!lua_checkstack(thread, count + 1)) {
        script_error(lua, "spawn: found too many arguments");
    }
    lua_xmove(lua, thread, count + 1);
    if (task) {
        run->free_tasks = task->next;
    } else {
        task = base_arena_alloc(run->arena, sizeof *task);
    }
    *task = (struct script_task){.thread = thread,
                                 .reference = reference,
                                 .number = ++run->spawned,
                                 .arguments = count,
                                 .is_in_scenario = is_scenarios,
                                 .place = run->start};
    task->wait.task = task;
    (void)script_where(lua, &task->place, NULL);
    *run->tasks_end = task;
    run->tasks_end = &task->next;
    make_ready(run, task);
    return task;
}

static void end_task(struct script_run *run, struct script_task *task)
{
    struct script_task **at = &run->tasks;
    while (*at != task) {
        at = &(*at)->next;
    }
    *at = task->next;
    if (run->tasks_end == &task->next) {
        run->tasks_end = at;
    }
    luaL_unref(run->state->lua, LUA_REGISTRYINDEX, task->reference);
    task->next = run->free_tasks;
    run->free_tasks = task;
}

/* --- waits --- */

static void drop_answer(struct script_wait *wait)
{
    base_free(&script_memory, wait->answer, wait->answer_bytes);
    wait->answer = NULL;
}

struct script_wait *script_wait_begin(lua_State *lua, const char *what)
{
    struct script_run *run = script_run_check(lua, what);
    if (!lua_isyieldable(lua) || !run->current) {
        script_error(lua,
                     "%s: cannot block inside an at or when callback, a comparison or a metamethod; call it "
                     "from run or a spawned function",
                     what);
    }
    struct script_wait *wait = &run->current->wait;
    assert(!wait->is_waiting);
    drop_answer(wait);
    *wait = (struct script_wait){.task = run->current, .what = what};
    return wait;
}

static void forget_timer(struct script_run *run, struct script_wait *wait)
{
    if (wait->timer != 0) {
        sim_world_cancel(run->world, wait->timer);
        wait->timer = 0;
    }
}

void script_wait_wake(struct script_run *run, struct script_wait *wait)
{
    assert(wait->is_waiting);
    wait->is_waiting = false;
    forget_timer(run, wait);
    make_ready(run, wait->task);
}

static void on_deadline(void *context)
{
    struct script_wait *wait = context;
    struct script_run *run = script_state_of(wait->task->thread)->run;
    wait->timer = 0;
    wait->is_late = true;
    script_wait_wake(run, wait);
}

int script_wait(lua_State *lua, struct script_wait *wait, uint64_t deadline_ns, lua_KFunction then)
{
    struct script_state *state = script_state_of(lua);
    struct script_run *run = state->run;
    if (wait->is_true && wait->is_true(run, wait)) {
        return then(lua, LUA_OK, (lua_KContext)wait);
    }
    wait->is_waiting = true;
    if (deadline_ns != UINT64_MAX) {
        wait->timer = sim_world_at(run->world, deadline_ns, on_deadline, wait);
    }
    state->has_waited = true;
    return lua_yieldk(lua, 0, (lua_KContext)wait, then);
}

static void on_answer(void *context, const struct wire_response *response, bool is_unknown)
{
    struct script_wait *wait = context;
    struct wire_message message = {.kind = WIRE_RESPONSE, .response = *response};
    wait->is_unknown = is_unknown;
    wait->answer_bytes = wire_flat_size(&message);
    wait->answer = wire_flatten(&message, base_alloc(&script_memory, wait->answer_bytes));
    script_wait_wake(script_state_of(wait->task->thread)->run, wait);
}

int script_wait_call(lua_State *lua, const char *what, sim_machine_number client, sim_machine_number member,
                     const struct wire_request *request, lua_KFunction then)
{
    struct script_wait *wait = script_wait_begin(lua, what);
    struct script_run *run = script_state_of(lua)->run;
    script_request_used(lua, request);
    wait->is_waiting = true; /* It may be answered at once. */
    if (member == 0) {
        (void)sim_client_call(run->world, client, request, on_answer, wait);
    } else if (sim_client_call_at(run->world, client, member, request, on_answer, wait) == 0) {
        wait->is_waiting = false;
        if (client == run->admin && !sim_member_is_current(run->world, member)) {
            return script_push_failure(lua, base_status_text(BASE_UNAVAILABLE), false); /* It was removed. */
        }
        script_error(lua, "%s: found m%u, expected one of the client's endpoints", what, (unsigned)member);
    }
    script_state_of(lua)->has_waited = true;
    return lua_yieldk(lua, 0, (lua_KContext)wait, then);
}

int script_wait_hook(lua_State *lua, const char *what, enum sim_hook hook, sim_machine_number member,
                     lua_KFunction then)
{
    struct script_wait *wait = script_wait_begin(lua, what);
    wait->is_waiting = true;
    script_target(lua)->hooks->call(script_state_of(lua)->run->world, hook, member, on_answer, wait);
    script_state_of(lua)->has_waited = true;
    return lua_yieldk(lua, 0, (lua_KContext)wait, then);
}

static void on_locked(void *context, enum base_status status, int64_t revision, bool is_unknown)
{
    const struct wire_response response = {.status = status, .revision = revision};
    on_answer(context, &response, is_unknown);
}

int script_wait_lock(lua_State *lua, const char *what, sim_machine_number client, struct base_bytes name,
                     int64_t lease, uint64_t within_ns, lua_KFunction then)
{
    struct script_wait *wait = script_wait_begin(lua, what);
    wait->is_waiting = true;
    script_lock_used(lua, name, lease);
    (void)sim_client_lock(script_state_of(lua)->run->world, client, name, lease, within_ns, on_locked, wait);
    script_state_of(lua)->has_waited = true;
    return lua_yieldk(lua, 0, (lua_KContext)wait, then);
}

const struct wire_response *script_wait_response(const struct script_wait *wait)
{
    assert(wait->answer && wait->answer->kind == WIRE_RESPONSE);
    return &wait->answer->response;
}

static void note_refusal(struct script_run *run, const char *code, bool is_unknown)
{
    if (run && run->current && run->current->wait.what) {
        struct script_refusal *refusal = &run->refusals[run->refusal_count++ % SCRIPT_REFUSALS];
        *refusal = (struct script_refusal){.call = run->current->wait.what, .is_unknown = is_unknown};
        (void)snprintf(refusal->code, sizeof refusal->code, "%s", code);
    }
}

int script_push_failure(lua_State *lua, const char *code, bool is_unknown)
{
    note_refusal(script_state_of(lua)->run, code, is_unknown);
    lua_pushboolean(lua, 0);
    lua_createtable(lua, 0, 2);
    (void)lua_pushstring(lua, code);
    lua_setfield(lua, -2, "code");
    lua_pushboolean(lua, is_unknown);
    lua_setfield(lua, -2, "unknown");
    script_reply_mark(lua, SCRIPT_REPLY_ERROR);
    return 2;
}

/* --- findings --- */

_Noreturn void script_fail(lua_State *lua, const char *format, ...)
{
    char text[512];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    struct script_run *run = script_state_of(lua)->run;
    if (run) {
        check_finding_free(run->failed_expectation);
        run->failed_expectation = NULL;
    }
    script_reliance_failed(lua, SCRIPT_FAILED_WAIT);
    script_doom(lua, SCRIPT_VIOLATED, "%s", text);
}

static struct check_finding *finding_of_text(const struct script_run *run, const char *text)
{
    struct check_finding *finding = check_finding_new(CHECK_EXPECT, sim_world_now(run->world), 0, NULL);
    finding->detail = check_finding_text(finding, "%.500s", text);
    return finding;
}

static void note_excused(const struct script_run *run, const char *failure)
{
    char text[CHECK_LIMIT_TEXT_MAX];
    (void)snprintf(text, sizeof text, "a known finding excused this failure: %.200s", failure);
    check_limit(sim_world_check(run->world), CHECK_LIMIT_NOTE, CHECK_ALL, "%s", text);
    script_warn_at(&run->start, text);
}

static void violate(struct script_run *run, struct check_finding *take_finding)
{
    struct check *check = sim_world_check(run->world);
    char signature[CHECK_SIGNATURE_MAX];
    bool follows_known = check_first_known(check) != NULL;
    check_finding_hide_environment(take_finding);
    check_finding_signature(take_finding, signature);
    check_report(check, take_finding);
    script_reliance_forget_failure(run->reliance);
    if (follows_known && !check_first(check)) {
        note_excused(run, signature);
    }
    if (!(check_plan_of(sim_world_check(run->world)).running & CHECK_BIT(EXPECT))) {
        check_facts_waived(sim_world_check(run->world), "a failed expectation ended the run, and its checker is disabled");
    }
}

/* --- the loop --- */

static bool is_violated(const struct script_run *run)
{
    return !run->has_verdict && check_first(sim_world_check(run->world)) != NULL;
}

/* A coroutine or a callback has failed: that is a finding, or the script's fault. Returns true if
 * the run goes on without the script. */
static bool take_failure(struct script_run *run, struct script_outcome *out)
{
    const struct script_state *state = run->state;
    if (script_trial_end_script(run)) {
        return true;
    }
    if (state->is_doomed && state->doom == SCRIPT_VIOLATED) {
        struct check_finding *finding = run->failed_expectation;
        run->failed_expectation = NULL;
        violate(run, finding ? finding : finding_of_text(run, run->failure));
        if (!is_violated(run) && check_first_known(sim_world_check(run->world))) {
            script_end_after_known(run);
            return true;
        }
    } else {
        out->verdict = state->is_doomed ? state->doom : SCRIPT_WRONG;
        memcpy(out->error, run->failure, sizeof out->error);
    }
    return false;
}

/* Returns NULL unless the task's result looks like a check that has failed. A request returns its error after false,
 * and a task may ignore a failed request, as any statement may. */
static const char *ignored_failure(const struct script_run *run, const struct script_task *task)
{
    bool is_false = lua_isboolean(task->thread, 1) && !lua_toboolean(task->thread, 1);
    if (task->number != 1) {
        bool is_condition = is_false && lua_gettop(task->thread) == 1;
        if (is_condition && task->is_in_scenario && script_deadlines_bind(run->scenario)) {
            return "the task returned false, but its result is discarded; pass the condition to expect";
        }
        return NULL;
    }
    if (is_false) {
        return "run returned false, but its result is ignored; pass the condition to expect";
    }

    int last = lua_isnil(task->thread, 1) ? 2 : 1;
    bool is_error = (last == 2 && lua_type(task->thread, last) == LUA_TSTRING) ||
                    (lua_checkstack(task->thread, 2) && script_reply_kind(task->thread, last) == SCRIPT_REPLY_ERROR);
    return is_error ? "run returned an error, but its result is ignored; use expect" : NULL;
}

/* Returns false if the result is a mistake in a strict scenario. */
static bool accept_result(const struct script_run *run, const struct script_task *task, struct script_outcome *out)
{
    const char *text = ignored_failure(run, task);
    if (!text) {
        return true;
    }
    if (!script_is_strict(run->state)) {
        script_warn(task->thread, text);
        return true;
    }
    out->verdict = SCRIPT_WRONG;
    (void)snprintf(out->error, sizeof out->error, "%.700s:%u: %s", task->place.source->path,
                   (unsigned)task->place.line, text);
    return false;
}

/* Let one task go on until it waits or ends. false: the run is over. */
static bool resume_task(struct script_run *run, struct script_task *task, struct script_outcome *out)
{
    run->current = task;
    run->resumed_ns = sim_world_now(run->world);
    run->faults_before_task = sim_fault_total(run->world);
    int status = script_state_resume(run->state, task->thread, task->arguments);
    if (sim_fault_total(run->world) != run->faults_before_task) {
        task->known_losses = UINT64_MAX;
    }
    task->arguments = 0;
    /* A call that was answered at once has made the task ready again, and its answer is still unread. */
    if (task->wait.answer && !task->wait.is_waiting && !task->is_ready) {
        drop_answer(&task->wait);
    }
    if (status == LUA_YIELD) {
        task->has_only_output = false;
        run->current = NULL;
        return true;
    }
    if (status == LUA_OK) {
        bool may_continue = accept_result(run, task, out);
        run->current = NULL;
        end_task(run, task);
        return may_continue;
    }
    script_error_text(task->thread, &task->place, run->failure);
    bool is_excused = script_continuation_explains_error(run->continuation, task->thread);
    run->current = NULL;
    if (is_excused) {
        check_generalize(run->failure + strcspn(run->failure, " "), false); /* One note for all seeds. */
        note_excused(run, run->failure);
        script_end_after_known(run);
        return true;
    }
    return take_failure(run, out);
}

static void look_at_waits(struct script_run *run)
{
    for (struct script_task *task = run->tasks; task; task = task->next) {
        struct script_wait *wait = &task->wait;
        if (wait->is_waiting && wait->is_true && wait->is_true(run, wait)) {
            script_wait_wake(run, wait);
        }
    }
}

/* Everything that can happen at this instant of the script. false: the run is over. */
static bool run_ready(struct script_run *run, struct script_outcome *out)
{
    do {
        while (run->ready) {
            struct script_task *task = run->ready;
            run->ready = task->next_ready;
            if (!run->ready) {
                run->ready_end = &run->ready;
            }
            task->is_ready = false;
            if (!task->is_abandoned && (!resume_task(run, task, out) || is_violated(run))) {
                return false;
            }
        }
        bool has_changed = sim_world_take_changed(run->world);
        if (has_changed || run->has_changed) {
            run->has_changed = false;
            script_conditions_look(run);
            look_at_waits(run);
        }
        if (run->has_failed && !take_failure(run, out)) {
            return false;
        }
    } while (run->ready);
    return true;
}

/* A trial of --exhaust makes the script wait while a machine is down. The script's own calls can reach a step too. */
static bool advance(struct script_run *run, struct script_outcome *out)
{
    if (!run->is_trial) {
        return run_ready(run, out);
    }
    if (!sim_steps_have_fault(run->world)) {
        run->refusals_before_fault = run->refusal_count;
    }
    if (sim_steps_advance(run->world) && !run_ready(run, out)) {
        return false;
    }
    (void)sim_steps_advance(run->world);
    return !is_violated(run) && !sim_steps_have_listed_recovery(run->world);
}

/* Why the run has no end, who still waits, and where. */
static void tell_waits(const struct script_run *run, const char *why, char text[512])
{
    size_t used =
        (size_t)snprintf(text, 512, "%.200s:%u: %s", run->start.source->path, (unsigned)run->start.line, why);
    for (const struct script_task *task = run->tasks; task && used < 400; task = task->next) {
        struct script_place place = task->place;
        (void)script_where(task->thread, &place, NULL);
        used += (size_t)snprintf(text + used, 512 - used, "%s %.20s at line %u",
                                 task == run->tasks ? "; still waiting:" : ",",
                                 task->wait.what ? task->wait.what : "?", (unsigned)place.line);
    }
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
    tell_waits(run, "the run was stuck when --time ended", progress->waits);
}

/* That is a finding. */
static void give_up(struct script_run *run, const char *why)
{
    char text[512];
    tell_waits(run, why, text);
    struct check_finding *finding = finding_of_text(run, text);
    finding->is_hang = true;
    for (run->current = run->tasks; run->current; run->current = run->current->next) {
        script_reliance_failed(run->current->thread, SCRIPT_FAILED_HANG);
    }
    violate(run, finding);
}

static void branch_if_due(const struct script_run *run, const struct script_variation *variation,
                          uint64_t time_ns)
{
    if (time_ns >= variation->branch_ns) {
        if (variation->at_branch) {
            variation->at_branch(variation->context);
        }
        sim_random_branch(variation->branch_seed, variation->faults ? &run->state->random : NULL);
    }
}

/* From the start to the end; on return the outcome is a verdict or a violation. */
static void loop(struct script_run *run, const struct script_run_options *options, struct script_outcome *out)
{
    while (advance(run, out)) {
        if (!run->tasks && !sim_ending_has_healed(run->world) && sim_ending_may_heal(run->world)) {
            script_boot_check(run, out);
            if (out->verdict != SCRIPT_HELD) {
                return;
            }
            script_settings_check_faults(run);
            sim_loads_stop_all(run->world);
            sim_world_heal_all(run->world);
            if (run->impairments) {
                sim_impairments_update(run->impairments, run->world);
            }
            if (options->tape) {
                script_tape_end(options->tape, sim_world_now(run->world), true);
            }
        }
        if (sim_world_is_settled(run->world)) {
            return;
        }
        if (run->until_ns > 0 && sim_world_now(run->world) >= run->until_ns) {
            return;
        }
        if (script_interruption()) {
            out->verdict = SCRIPT_UNJUDGED;
            tell_waits(run, script_interruption(), out->error);
            return;
        }
        if (options->progress) {
            publish_progress(run, options->progress);
        }
        if (options->steps) {
            (*options->steps)++;
        }
        if (options->variation) {
            branch_if_due(run, options->variation, sim_world_next_ns(run->world));
        }
        if (options->observer) {
            options->observer->before_step(options->observer->context, run->world);
        }
        bool has_stepped = sim_world_step(run->world);
        if (is_violated(run) || (!has_stepped && sim_world_halted(run->world, NULL))) {
            return;
        }
        bool is_healed = sim_ending_has_healed(run->world);
        if (sim_ending_is_late(run->world) || (!is_healed && !has_stepped)) {
            if (sim_ending_may_restart_limit(run->world) && script_trial_end_script(run)) {
                sim_ending_restart_limit(run->world);
                continue;
            }
            char limit[32];
            char why[96];
            script_text_duration(sim_ending_limit_ns(run->world), limit);
            (void)snprintf(why, sizeof why, "%s exceeded the time limit of %s",
                           is_healed ? "the final recovery" : "the run", limit);
            give_up(run, has_stepped ? why : "deadlock: no events are pending");
            return;
        }
        if (!has_stepped) {
            return;
        }
    }
}

/* --- one run --- */

struct setup {
    struct script_evidence *evidence; /* NULL unless the target has a catalogue of known bugs. */
    struct script_reading *reading;
    const struct script_run_options *options;
    struct script_worlds *worlds;
    struct script_run *run;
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

/* In protected mode: make the world, spawn the scenario. */
static int set_up(lua_State *lua)
{
    struct setup *setup = lua_touserdata(lua, 1);
    struct script_worlds *worlds = setup->worlds;
    struct script_run *run = setup->run;
    struct script_reading *reading = setup->reading;
    run->start = reading->place;
    script_need_world(lua, &worlds->options, reading->needs);
    script_settings_check_size(lua, &worlds->options);
    worlds->options.target = script_target(lua);
    if (setup->options->variation) {
        script_intercept_options(run->intercept, &run->start, &worlds->options);
        branch_if_due(run, setup->options->variation, 0);
    }
    uint64_t seed = script_boot_seed(run->scenario, setup->options->seed);
    if (worlds->world) {
        sim_world_reset(worlds->world, &worlds->options, seed);
    } else {
        worlds->world = sim_world_new(&worlds->options, seed);
    }
    base_arena_reset(&worlds->arena);
    run->world = worlds->world;
    sim_check_native_options(run->world);
    script_trial_begin(run, script_target(lua));
    if (setup->options->plant) {
        plant_begin(setup->options->plant, run->world);
    }
    if (sim_target_can(script_target(lua), SIM_CAN_PROCESSES)) {
        script_app_listen(run); /* Members and tools make assertions too. */
        run->log_tail = script_log_tail_new(sim_world_recorder(run->world));
    }
    if (setup->evidence) {
        script_evidence_listen(setup->evidence, sim_world_recorder(run->world));
    }
    if (script_target(lua)->checks.known) {
        run->reliance = script_reliance_new(run);
        run->continuation = script_continuation_new(run->world, setup->evidence,
                                                      script_catalogue_bugs(script_target(lua)), run->reliance);
    }
    const struct script_scenario *scenario = run->scenario;
    check_set_subject(sim_world_check(run->world),
                      (struct check_subject){scenario->name, scenario->file, script_target(lua)->name});
    run->impairments = run->intercept ? sim_impairments_new(run->world) : NULL;
    sim_trap_watch(run->world);
    run->boots = base_arena_alloc(run->arena, (SIM_MEMBERS_MAX + 1) * sizeof *run->boots);
    memset(run->boots, 0, (SIM_MEMBERS_MAX + 1) * sizeof *run->boots);
    run->state->run = run;
    /* A fuzzer cannot know what its random choices will do, nor a claim what an unknown system will. */
    bool is_generic = script_is_fuzzer(run) || scenario->claims[0];
    bool must_declare = scenario->is_strict || (script_is_strict(run->state) && !is_generic);
    sim_intent_declare(run->world, scenario->intents, must_declare);
    if (setup->options->tape) {
        setup->options->tape->members = sim_member_count(run->world);
    }
    if (setup->options->sink) {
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
    if (must_declare && !run->is_trial && !sim_intends(run->world, SIM_INTENT_SKIPPED_ASSERTION)) {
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

/* A halt outranks a violation: the target has said that this run proves nothing. */
static void take_halt(const struct script_run *run, struct script_outcome *out)
{
    static const enum script_verdict verdicts[] = {[SIM_HALT_UNJUDGED] = SCRIPT_UNJUDGED,
                                                   [SIM_HALT_INAPPLICABLE] = SCRIPT_INAPPLICABLE,
                                                   [SIM_HALT_USAGE] = SCRIPT_WRONG};
    const char *reason = NULL;
    enum sim_halt halt = sim_world_halted(run->world, &reason);
    /* A run that ran out of CPU time has that as its reason, whatever its unfinished state looks like. */
    bool is_interrupted = out->verdict == SCRIPT_UNJUDGED && script_interruption();
    if (halt == SIM_HALT_INPUT) {
        out->verdict = SCRIPT_WRONG;
        (void)snprintf(out->error, sizeof out->error, CHECK_INPUT_ERROR "%s", reason);
    } else if (halt != SIM_HALT_NONE && !(is_interrupted && halt == SIM_HALT_UNJUDGED)) {
        out->verdict = verdicts[halt];
        (void)snprintf(out->error, sizeof out->error, "%.400s:%u: %s", run->start.source->path,
                       (unsigned)run->start.line, reason);
    }
}

/* A campaign checks the bounds over all of its runs. A replay is a campaign of one, and a recovery that never
 * ended would be missing from the campaign's values. */
static void check_bounds(const struct script_run *run)
{
    const struct script_scenario *scenario = run->scenario;
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        const struct script_expect *row = &scenario->expects[i];
        bool is_endless = script_bound_lacks_recovery(row, run->metrics, run->metric_count);
        if (!is_endless && !sim_world_options(run->world)->target->is_single_run) {
            continue;
        }

        double value = is_endless ? (double)INFINITY : script_bound_value(row, run->metrics, run->metric_count);
        if (!script_bound_binds(scenario, row, script_is_strict(run->state)) ||
            !script_bound_is_broken(row, value) ||
            !script_point_fits(scenario, run->options->point, row->where, row->where_count)) {
            continue;
        }

        double low;
        double high;
        script_bound_limits(row, &low, &high);
        struct check_finding *finding = check_finding_new(CHECK_EXPECT, sim_world_now(run->world), 0, NULL);
        finding->location = check_finding_text(finding, "%s:%u", scenario->file, (unsigned)row->line);
        finding->rule = check_finding_text(finding, "expected %s of %.100s to be at %s %.12g", row->stat, row->of,
                                           value > high ? "most" : "least", value > high ? high : low);
        finding->detail = is_endless ? " (found a member that never recovered)"
                                     : check_finding_text(finding, " (found %.12g)", value);
        check_report(sim_world_check(run->world), finding);
        return;
    }
}

/* For a run that neither the script nor the target has cut short with an error. */
static void take_verdict(const struct script_run *run, struct script_outcome *out)
{
    struct check *check = sim_world_check(run->world);
    if (run->until_ns > 0 && sim_world_now(run->world) >= run->until_ns && !check_first(check)) {
        check_facts_waived(check, "the run was asked to stop early");
        check_tally(check, SCRIPT_STOPPED_EARLY, 1);
    } else if (!run->is_trial && !check_first(check)) {
        check_bounds(run);
    }
    struct check_decision verdict = check_verdict_give(check);
    if (verdict.violation) {
        out->verdict = SCRIPT_VIOLATED;
        out->violation = *verdict.violation;
        out->finding = check_finding_copy(check_finding_of(sim_world_check(run->world), verdict.violation));
    } else if (verdict.why_not_judged) {
        out->verdict = SCRIPT_UNJUDGED;
        (void)snprintf(out->error, sizeof out->error, "%s", verdict.why_not_judged);
    }
}

static void fill_outcome(const struct script_run *run, struct script_outcome *out)
{
    struct sim_world *world = run->world;
    struct check *check = sim_world_check(world);
    sim_world_conclude(world);
    script_inputs_conclude(run);
    take_halt(run, out);
    const struct check_violation *violation = check_first(check);
    if (check_first_known(check) && !run->tasks && !run->abandoned) {
        check_tally(check, SCRIPT_FINISHED_AFTER_KNOWN, 1);
    }
    if (out->verdict == SCRIPT_HELD) {
        take_verdict(run, out);
    } else if (violation && out->verdict == SCRIPT_UNJUDGED) {
        script_unconfirmed_add(out, violation);
        out->finding = check_finding_copy(check_finding_of(check, violation));
    }
    if (out->verdict == SCRIPT_VIOLATED || out->verdict == SCRIPT_UNJUDGED) {
        out->log = script_log_tail_text(run->log_tail, out->violation.machine);
    }
    script_claims_conclude(run, out);
    bool has_failed = out->verdict == SCRIPT_VIOLATED || out->verdict == SCRIPT_UNJUDGED;
    if (has_failed || run->options->sink || (run->scenario->failure_mode && out->verdict == SCRIPT_HELD)) {
        out->activity = sim_activity_encode(world);
    }
    out->checkers = check_plan_of(check);
    const struct check_limit *limits = check_limits(check, &out->limit_count);
    if (out->limit_count > 0) {
        size_t size = out->limit_count * sizeof *limits;
        out->limits = memcpy(base_alloc(&script_memory, size), limits, size);
    }
    sim_recorder_digest(sim_world_recorder(world), out->digest);
    out->events = sim_world_events(world);
    out->time_ns = sim_world_now(world);
    sim_world_cost(world, &out->cost);
    for (int judge = 0; judge < CHECK_COUNT; judge++) {
        out->armed[judge] = check_armed(check, (enum check_judge)judge);
    }
    out->armed[CHECK_EXPECT] = run->expects;
    out->lease_margin_ns = check_lease_margin(check);
    out->coverage = base_alloc(&script_memory, sizeof *out->coverage);
    *out->coverage = *sim_world_coverage(world);
}

static struct script_worlds *worlds_new(void)
{
    struct script_worlds *worlds = base_zalloc(&script_memory, sizeof *worlds);
    base_arena_init(&worlds->arena, &script_memory);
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

static void run_protected(const struct setup *setup, struct script_outcome *out)
{
    struct script_run *run = setup->run;
    lua_State *lua = run->state->lua;
    if (!read_scenario(setup, out)) {
        out->verdict = run->state->is_doomed ? run->state->doom : SCRIPT_WRONG;
        return;
    }
    lua_pushcfunction(lua, set_up);
    lua_pushlightuserdata(lua, (void *)(uintptr_t)setup);
    if (lua_pcall(lua, 1, 0, 0) != LUA_OK) {
        script_error_text(lua, NULL, out->error);
        out->verdict = run->state->is_doomed ? run->state->doom : SCRIPT_WRONG;
        return;
    }
    loop(run, setup->options, out);
    fill_outcome(run, out);
    const char *unwritten =
        setup->options->disks ? sim_world_export(run->world, setup->options->disks) : NULL;
    if (unwritten) {
        bool is_refused = errno == EEXIST;
        out->verdict = is_refused ? SCRIPT_WRONG : SCRIPT_UNJUDGED;
        (void)snprintf(out->error, sizeof out->error, "%s--disks: %.700s: cannot be written: %s",
                       is_refused ? CHECK_INPUT_ERROR : "", unwritten,
                       sim_copy_error_text(errno));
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
    out->verdict = SCRIPT_HELD;
    run->is_measuring = false; /* It cannot be resumed. */
    if (!sim_world_broken(run->world, what, trap->file != NULL) && trap->signal != 0) {
        sim_trap_die(trap->signal);
    }
    /* This decides if the assertion checker is disabled. */
    check_fact_missing(sim_world_check(run->world), CHECK_FACT_PROCESSES, "the core failed with %s", what);
    fill_outcome(run, out);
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

static void finish_measuring(struct script_run *run)
{
    struct script_outcome ignored = {0};
    uint64_t limit_ns = sim_world_now(run->world) + 60 * sim_recovery_period_ns(run->world);
    while (run_ready(run, &ignored) && run->is_measuring && !script_interruption() &&
           sim_world_now(run->world) < limit_ns && sim_world_step(run->world)) {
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

    struct sim_recorder *recorder = sim_world_recorder(run->world);
    recorder->sinks = NULL;
    recorder->attempt = NULL;
    run->has_verdict = true;

    struct sim_trap trap = {.signal = 0};
    if (setjmp(trap.place) == 0) {
        sim_trap_arm(&trap);
        finish_measuring(run);
        sim_trap_arm(NULL);
        free((void *)(uintptr_t)out->activity);
        out->activity = sim_activity_encode(run->world);
    }
}

/* Answers of calls that nobody took. */
static void drop_answers(struct script_task *first)
{
    for (struct script_task *task = first; task; task = task->next) {
        if (task->wait.answer) {
            drop_answer(&task->wait);
        }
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

static void attempt(const struct script_file *file, uint32_t number, const struct script_run_options *options,
                    struct script_worlds **worlds, struct script_outcome *out)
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
    struct setup setup = {.reading = &reading, .options = options, .worlds = *worlds, .run = &run};
    run.tasks_end = &run.tasks;
    run.ready_end = &run.ready;
    run.state = script_state_new(script_file_sources(file), options->params, options->param_count,
                                 script_boot_seed(run.scenario, options->seed));
    script_search_set_seed(run.state->lua, options->seed, run.scenario->seeds_per_boot);
    if (options->sink || options->variation) {
        run.intercept = script_intercept_new(run.state, options->variation);
    }
    if (options->tape) {
        script_tape_open(run.state, options->tape);
    }
    if (script_catalogue_covers(script_file_target(file))) {
        setup.evidence = script_evidence_new(sim_target_can(script_file_target(file), SIM_CAN_NATIVE));
    }
    run_trapped(&setup, out);
    if (setup.evidence && out->verdict == SCRIPT_VIOLATED) {
        script_catalogue_identify(setup.evidence, out->finding);
        check_finding_render(out->finding, &out->violation);
    }
    const struct sim_target *target = sim_target_or_default(script_file_target(file));
    if (target->deployment && out->verdict == SCRIPT_VIOLATED && out->finding) {
        target->apps->services->explain(run.world, out->finding);
        check_finding_render(out->finding, &out->violation);
    }
    script_unmask(&run, setup.evidence, out);
    complete_measurement(&run, out);
    script_continuation_free(run.continuation);
    run.reliance = NULL;
    script_evidence_free(setup.evidence);
    if (options->observer && out->digest[0] != '\0') {
        options->observer->at_end(options->observer->context, run.world, out);
    }
    sim_random_branch(0, NULL);
    sim_random_diverge(0);
    out->impairments = run.impairments;
    if (options->tape && !options->tape->is_ended) {
        script_tape_end(options->tape, out->time_ns, false);
    }
    out->metrics = run.metrics;
    out->metric_count = run.metric_count;
    out->sometimes = run.sometimes;
    out->sometimes_count = run.sometimes_count;
    note_inputs(file, options, out);
    script_params_use_aliases(run.state);
    out->drawn = run.state->drawn;
    out->drawn_count = run.state->drawn_count;
    run.state->drawn = NULL; /* The outcome's from here on. */
    run.state->drawn_count = 0;
    check_finding_free(run.failed_expectation);
    drop_answers(run.tasks);
    drop_answers(run.abandoned);
    script_state_free(run.state);
    script_log_tail_free(run.log_tail);
    script_intercept_free(run.intercept);
    script_locale_leave(before);
}

/* A run that finds a busy loop starts again with a mark for it: see sim/base/preemption.h. */
static void run_marked(const struct script_file *file, uint32_t number, const struct script_run_options *options,
                       struct script_worlds **worlds, struct script_outcome *out)
{
    struct sim_preemption *preemption = sim_target_or_default(script_file_target(file))->preemption;
    if (!preemption) {
        attempt(file, number, options, worlds, out);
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
        attempt(file, number, &relayed, worlds, out);
        if (!preemption->must_repeat) {
            break;
        }
        script_outcome_release(out);
        if (options->tape) {
            script_tape_release(options->tape);
            script_tape_init(options->tape);
        }
    }
    sim_marks_print(&preemption->current, out->marks);
}

const struct check *script_last_check(const struct script_worlds *worlds)
{
    return worlds && worlds->world ? sim_world_check(worlds->world) : NULL;
}

void script_run(const struct script_file *file, uint32_t number, const struct script_run_options *options,
                struct script_worlds **worlds, struct script_outcome *out)
{
    sim_budget_begin();
    if (sim_target_or_default(script_file_target(file))->plants != 0) {
        script_run_planted(run_marked, file, number, options, worlds, out);
    } else {
        run_marked(file, number, options, worlds, out);
    }
}

void script_worlds_free(struct script_worlds *worlds)
{
    if (worlds) {
        if (worlds->world) {
            sim_world_free(worlds->world);
        }
        base_arena_release(&worlds->arena);
        base_free(&script_memory, worlds, sizeof *worlds);
    }
}

void script_outcome_release(struct script_outcome *outcome)
{
    for (uint32_t i = 0; i < outcome->metric_count; i++) {
        free((void *)(uintptr_t)outcome->metrics[i].name);
    }
    for (uint32_t i = 0; i < outcome->sometimes_count; i++) {
        free((void *)(uintptr_t)outcome->sometimes[i].name);
    }
    for (uint32_t i = 0; i < outcome->drawn_count; i++) {
        free((void *)(uintptr_t)outcome->drawn[i].name);
        free((void *)(uintptr_t)outcome->drawn[i].value);
    }
    sim_impairments_free(outcome->impairments);
    outcome->impairments = NULL;
    check_finding_free(outcome->finding);
    outcome->finding = NULL;
    free(outcome->drawn);
    outcome->drawn = NULL;
    outcome->drawn_count = 0;
    free(outcome->limits);
    outcome->limits = NULL;
    outcome->limit_count = 0;
    free((void *)(uintptr_t)outcome->inputs);
    outcome->inputs = NULL;
    free((void *)(uintptr_t)outcome->log);
    outcome->log = NULL;
    free((void *)(uintptr_t)outcome->activity);
    outcome->activity = NULL;
    free(outcome->coverage);
    outcome->coverage = NULL;
    free(outcome->metrics);
    free(outcome->sometimes);
    outcome->metrics = NULL;
    outcome->sometimes = NULL;
    outcome->metric_count = 0;
    outcome->sometimes_count = 0;
}
