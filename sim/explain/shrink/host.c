/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/explain/shrink/host.h"

#include "sim/base/memory.h"
#include "sim/campaign/failure_rate.h"
#include "sim/campaign/findings.h"
#include "sim/campaign/tags.h"
#include "sim/campaign/workers/pool.h"
#include "sim/campaign/workers/sharing.h"
#include "sim/campaign/workers/worker.h"
#include "sim/check/rule_names.h"
#include "sim/check/verdict.h"
#include "sim/explain/shrink/identity.h"
#include "sim/script/catalogue/fields.h"
#include "sim/script/faults/fuzz.h"
#include "sim/script/fields.h"
#include "sim/script/regression/demands.h"
#include "sim/script/tape/events.h"
#include "sim/script/tape/marks.h"
#include "sim/world/faults/table.h"
#include "sim/world/steps/steps.h"
#include "sim/world/target/target.h"

#include <assert.h>
#include <lauxlib.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>

enum { FAMILY_MAX = 8, LEADER_INTERVAL_NS = 500000, PROCESS_CORE_US = 300000 };

/* A call of host.run or host.measure, whose arguments stay on the stack. Workers have a copy of the state. */
struct batch {
    struct campaign_shrink_host *host;
    lua_State *lua;
    bool is_decided;
};

/* One script, which may hold a family of consecutive tasks. */
struct candidate {
    const struct campaign_shrink_host *host;
    struct base_bytes text;
    uint64_t seed;
    uint64_t first_task;
    uint64_t limits_ns[FAMILY_MAX]; /* Of simulated time; 0 for none. */
    size_t task_count;
    struct script_tape tape;
    uint64_t next_look_ns;
};

static int add_traceback(lua_State *lua)
{
    luaL_traceback(lua, lua, lua_tostring(lua, 1), 1);
    return 1;
}

bool campaign_shrink_call(struct campaign_shrink_host *host, lua_State *lua, int argument_count)
{
    int handler = lua_gettop(lua) - argument_count;
    lua_pushcfunction(lua, add_traceback);
    lua_insert(lua, handler);
    if (lua_pcall(lua, argument_count, 1, handler) != LUA_OK && host->error[0] == '\0') {
        (void)snprintf(host->error, sizeof host->error, "%s", lua_tostring(lua, -1));
    }
    lua_remove(lua, handler);
    return host->error[0] == '\0';
}

static struct campaign_shrink_host *host_of(lua_State *lua)
{
    return lua_touserdata(lua, lua_upvalueindex(1));
}

static struct base_bytes bytes_at(lua_State *lua, int index)
{
    return (struct base_bytes){(const uint8_t *)lua_tostring(lua, index), lua_rawlen(lua, index)};
}

static uint64_t item_at(lua_State *lua, int list, size_t slot)
{
    (void)lua_rawgeti(lua, list, (lua_Integer)slot + 1);
    uint64_t item = (uint64_t)lua_tointeger(lua, -1);
    lua_pop(lua, 1);
    return item;
}

static bool shares_prefixes(const struct campaign_shrink_host *host)
{
    return !host->options->avoids_checkpoints && host->target->fork;
}

/* --- one run, in a worker --- */

static void look_at_leader(void *context, struct sim_world *world)
{
    struct candidate *candidate = context;
    if (sim_world_next_ns(world) >= candidate->next_look_ns || sim_world_now(world) == 0) {
        candidate->next_look_ns = sim_world_now(world) + LEADER_INTERVAL_NS;
        script_marks_see_leader(&candidate->tape, world);
    }
}

static void record_states(void *context, struct sim_world *world, const struct script_outcome *outcome)
{
    struct base_buffer *events = &((struct candidate *)context)->tape.events;
    (void)outcome;
    for (enum script_reached state = 0; state < SCRIPT_REACHED_COUNT; state++) {
        if (script_has_reached(world, state)) {
            script_event_begin(events, "reached");
            script_event_bytes(events, "state", base_bytes_of(script_reached_name(state)));
            script_event_end(events);
        }
    }
}

static uint64_t choose_task(void *context, uint64_t *until_ns)
{
    const struct candidate *candidate = context;
    uint64_t slot =
        campaign_sharing_fork(candidate->host->target, candidate->task_count) - candidate->first_task;
    *until_ns = candidate->limits_ns[slot];
    return slot;
}

/* The caller releases the tape and the outcome. */
static void run_candidate(struct candidate *candidate, enum script_tape_content content,
                          struct script_outcome *outcome)
{
    static struct script_worlds *worlds; /* The worker reuses them. */
    const struct script_observer observer = {candidate, look_at_leader, record_states};

    /* While the search chooses a step's name, a run that misses it must not count. With a log, it tries no other step. */
    struct sim_step_log log = {0};
    bool names_step = script_file_target(candidate->host->options->file)->trial != NULL;
    const struct script_run_options options = {.seed = candidate->seed,
                                               .step_log = names_step ? &log : NULL,
                                               .until_ns = candidate->limits_ns[0],
                                               .tape = &candidate->tape,
                                               .observer = &observer,
                                               .steps = &campaign_worker_steps,
                                               .at_branch_point = choose_task,
                                               .context = candidate};
    script_tape_init(&candidate->tape);
    candidate->tape.content = content;
    *outcome = (struct script_outcome){.verdict = SCRIPT_WRONG};

    struct script_file *file =
        script_open_text_for(candidate->host->target, "shrunk.lua", candidate->text, outcome->error);
    if (file) {
        script_run(file, 0, &options, &worlds, outcome);
        script_close(file);
    }
}

/* A run that lacks a fact came to its end, but the candidate has left it too little to check. */
static bool is_lost(const struct script_outcome *outcome)
{
    for (enum check_fact fact = 0; fact < CHECK_FACT_COUNT; fact++) {
        if (check_fact_state_in(outcome->limits, outcome->limit_count, fact) == CHECK_FACT_MISSING) {
            return false;
        }
    }
    return outcome->verdict == SCRIPT_UNJUDGED;
}

static void add_finding(struct base_buffer *events, const struct check_finding *finding)
{
    for (uint32_t slot = 0; slot < finding->witness_count; slot++) {
        const struct check_witness *operation = &finding->witness[slot];
        script_event_begin(events, "witness");
        script_event_integer(events, "client", operation->client);
        script_event_integer(events, "member", operation->member);
        script_event_integer(events, "sent", (int64_t)operation->sent_ns);
        script_event_integer(events, "returned", (int64_t)operation->returned_ns);
        script_event_end(events);
    }

    for (uint32_t slot = 0; slot < finding->operand_count; slot++) {
        const struct check_operand *operand = &finding->operands[slot];
        if (operand->kind == CHECK_OPERAND_KEY || strcmp(operand->name, "keys") == 0) {
            script_event_begin(events, "operand");
            script_event_bytes(events, "key", operand->bytes);
            script_event_end(events);
        } else if (operand->kind == CHECK_OPERAND_LEASE) {
            script_event_begin(events, "operand");
            script_event_integer(events, "lease", operand->number);
            script_event_end(events);
        }
    }
}

static void add_outcome(struct base_buffer *events, const struct campaign_shrink_host *host,
                        const struct script_outcome *outcome)
{
    bool fails = campaign_is_same_failure(host->shrink->finding, outcome);
    bool fails_assertion = outcome->verdict == SCRIPT_VIOLATED && outcome->violation.judge == CHECK_EXPECT;
    if (fails && outcome->finding) {
        add_finding(events, outcome->finding);
    }

    uint64_t cost_us = campaign_rerun_cost_us(host->target, outcome->time_ns, outcome->events);
    if (host->options->has_process_core) {
        cost_us += PROCESS_CORE_US;
    }

    script_event_begin(events, "outcome");
    script_event_flag(events, "fails", fails);
    script_event_flag(events, "is_broken", outcome->verdict == SCRIPT_WRONG || (fails_assertion && !fails));
    script_event_flag(events, "is_lost", is_lost(outcome));
    script_event_integer(events, "time", (int64_t)outcome->time_ns);
    script_event_integer(events, "cost", (int64_t)cost_us);
    script_event_integer(events, "checker", outcome->violation.judge);
    script_event_bytes(events, "sentence", base_bytes_of(outcome->violation.sentence));
    const char *cause = campaign_certain_cause(outcome->finding);
    if (cause && check_is_safety_rule(cause)) {
        script_event_bytes(events, "rule", base_bytes_of(cause));
    }
    script_event_end(events);
}

/* --- host.run --- */

enum { PREPARE = 2, TAKE = 3 };
enum { INTERNAL_ERROR = 2 };

/* The result is empty if the task needs no run. Otherwise, its first byte says whether the run was lost, or is
 * INTERNAL_ERROR. */
static void work(void *context, uint64_t task, struct base_buffer *result)
{
    const struct batch *batch = context;
    lua_State *lua = batch->lua;
    lua_settop(lua, TAKE);
    lua_pushvalue(lua, PREPARE);
    lua_pushinteger(lua, (lua_Integer)task);
    lua_pushinteger(lua, shares_prefixes(batch->host) ? (lua_Integer)campaign_sharing_tasks_left() : 1);
    if (!campaign_shrink_call(batch->host, lua, 2)) {
        base_put_u8(result, INTERNAL_ERROR);
        memcpy(base_buffer_extend(result, SCRIPT_TEXT_MAX), batch->host->error, SCRIPT_TEXT_MAX);
        return;
    }
    int request = lua_gettop(lua);
    if (lua_isnil(lua, request)) {
        return;
    }

    struct candidate candidate = {.host = batch->host, .first_task = task};
    (void)lua_getfield(lua, request, "text");
    candidate.text = bytes_at(lua, -1);
    (void)lua_getfield(lua, request, "seed");
    candidate.seed = (uint64_t)lua_tointeger(lua, -1);
    (void)lua_getfield(lua, request, "limits");
    candidate.task_count = lua_rawlen(lua, -1);
    assert(candidate.task_count <= FAMILY_MAX);
    for (size_t slot = 0; slot < candidate.task_count; slot++) {
        candidate.limits_ns[slot] = item_at(lua, -1, slot);
    }

    struct script_outcome outcome;
    static const char *const contents[] = {[SCRIPT_TAPE_CALLS] = "calls",
                                           [SCRIPT_TAPE_MARKS] = "marks",
                                           [SCRIPT_TAPE_MARKS_AND_LOADS] = "loads",
                                           NULL};
    (void)lua_getfield(lua, request, "tape");
    run_candidate(&candidate, (enum script_tape_content)luaL_checkoption(lua, -1, "marks", contents),
                  &outcome);
    add_outcome(&candidate.tape.events, batch->host, &outcome);
    base_put_u8(result, is_lost(&outcome));
    memcpy(base_buffer_extend(result, candidate.tape.events.size), candidate.tape.events.data,
           candidate.tape.events.size);
    script_outcome_release(&outcome);
    script_tape_release(&candidate.tape);
}

static void count_run(const struct campaign_shrink_host *host)
{
    host->shrink->run_count++;
    if (host->options->progress) {
        host->options->progress(host->options->context, host->action_count, host->shrink->run_count);
    }
}

static bool take_result(void *context, uint64_t task, struct base_bytes result)
{
    struct batch *batch = context;
    lua_State *lua = batch->lua;
    if (result.size > 0 && result.data[0] == INTERNAL_ERROR) {
        memcpy(batch->host->error, result.data + 1, SCRIPT_TEXT_MAX);
        return false;
    }
    if (result.size > 0) {
        count_run(batch->host);
        batch->host->shrink->lost_count += result.data[0];
        result = (struct base_bytes){result.data + 1, result.size - 1};
    }

    lua_pushvalue(lua, TAKE);
    lua_pushinteger(lua, (lua_Integer)task);
    script_events_push(lua, result);
    batch->is_decided = !campaign_shrink_call(batch->host, lua, 2) || lua_toboolean(lua, -1);
    lua_pop(lua, 1);
    return !batch->is_decided;
}

static bool take_loss(void *context, uint64_t task, const char *why)
{
    (void)why;
    return take_result(context, task, base_bytes_of("\1"));
}

static bool is_late(const struct campaign_shrink_host *host)
{
    return !host->ignores_time && campaign_real_ns() >= host->stop_ns;
}

static bool is_over(void *context)
{
    return is_late(((const struct batch *)context)->host);
}

/* A batch ends at the first success. Several workers therefore start with neighbours, and take fewer at once. */
static uint64_t together(void *context, uint64_t task)
{
    uint32_t jobs = ((const struct batch *)context)->host->options->jobs;
    if (jobs == 1) {
        return FAMILY_MAX;
    }
    return task < jobs ? 1 : FAMILY_MAX / 2;
}

/* host.run(count, prepare, take): a worker runs what prepare(task, tasks_left) returns. The parent calls
 * take(task, events) in order, until that returns true. Tasks count from 0. */
static int call_run(lua_State *lua)
{
    struct campaign_shrink_host *host = host_of(lua);
    struct batch batch = {.host = host, .lua = lua};
    uint64_t count = (uint64_t)lua_tointeger(lua, 1);
    const struct campaign_pool pool = {.context = &batch,
                                       .workers = count < host->options->jobs ? (uint32_t)count
                                                                              : host->options->jobs,
                                       .tasks = count,
                                       .work = work,
                                       .watch = {.run_ns = campaign_seed_ns(host->target),
                                                 .interrupt = script_interrupt},
                                       .done = take_result,
                                       .lost = take_loss,
                                       .is_over = is_over,
                                       .together = shares_prefixes(host) ? together : NULL};
    if (count > 0 && (is_late(host) || campaign_pool_run(&pool) < count) && !batch.is_decided) {
        host->shrink->is_late = true;
    }
    if (host->error[0] != '\0') {
        return luaL_error(lua, "%s", host->error);
    }
    return 0;
}

/* --- host.measure --- */

enum { SEEDS = 1, TEXT, CONTROL_TEXT, CONTROL_COUNT, OTHER_SEEDS };

static void run_seed(void *context, void *text_index, uint32_t number, uint32_t count,
                     struct campaign_rerun *out)
{
    const struct batch *batch = context;
    struct candidate candidate = {.host = batch->host,
                                  .text = bytes_at(batch->lua, *(const int *)text_index),
                                  .seed = item_at(batch->lua, SEEDS, number)};
    struct script_outcome outcome;
    assert(count == 1);

    run_candidate(&candidate, SCRIPT_TAPE_MARKS, &outcome);
    out->recurrence =
        campaign_recurrence_of(outcome.verdict,
                               campaign_is_same_failure(batch->host->shrink->finding, &outcome));
    script_outcome_release(&outcome);
    script_tape_release(&candidate.tape);
}

static void count_seed(void *context, void *text_index, uint32_t number, struct campaign_rerun rerun)
{
    const struct batch *batch = context;
    count_run(batch->host);
    if (rerun.recurrence == CAMPAIGN_RERUN_OTHER && *(const int *)text_index == TEXT) {
        (void)lua_rawgeti(batch->lua, SEEDS, number + 1);
        lua_rawseti(batch->lua, OTHER_SEEDS, (lua_Integer)lua_rawlen(batch->lua, OTHER_SEEDS) + 1);
    }
}

/* host.measure(seeds, text, control_text, control_count): stores the rates. Returns the number of seeds that a regression
 * test needs, the seeds that failed in another way, and whether all seeds failed. */
static int call_measure(lua_State *lua)
{
    struct campaign_shrink_host *host = host_of(lua);
    struct campaign_shrink *shrink = host->shrink;
    lua_settop(lua, CONTROL_COUNT);
    lua_newtable(lua);
    uint64_t grace_ns = campaign_real_ns() + CAMPAIGN_SHRINK_SEEDS_NS;
    if (host->stop_ns < grace_ns) {
        host->stop_ns = grace_ns;
    }

    struct campaign_rate with = {0};
    struct campaign_rate without = {0};
    bool has_control = lua_isstring(lua, CONTROL_TEXT);
    const struct campaign_condition conditions[] = {{.subject = &(int){TEXT},
                                                     .rate = &with,
                                                     .wanted = (uint32_t)lua_rawlen(lua, SEEDS)},
                                                    {.subject = &(int){CONTROL_TEXT},
                                                     .rate = &without,
                                                     .wanted = (uint32_t)lua_tointeger(lua, CONTROL_COUNT)}};
    const struct campaign_rate_experiment experiment = {.context = &(struct batch){.host = host, .lua = lua},
                                                        .jobs = host->options->jobs,
                                                        .run_ns = campaign_seed_ns(host->target),
                                                        .run = run_seed,
                                                        .counted = count_seed,
                                                        .is_over = is_over};

    /* If time runs out, the result's own rate matters more than that of its control. */
    shrink->is_late |= !campaign_rates_measure(&experiment, &conditions[0], 1);
    if (has_control) {
        shrink->is_late |= !campaign_rates_measure(&experiment, &conditions[1], 1);
    }

    shrink->seeds_tried = with.tried;
    shrink->seeds_breaking = with.failed;
    shrink->seeds_failing_otherwise = with.other;
    if (has_control) {
        shrink->controls_tried = campaign_rate_conclusive_runs(&without);
        shrink->controls_failing = without.failed;
    }
    lua_pushinteger(lua, campaign_rate_seeds_needed(&with));
    lua_pushvalue(lua, OTHER_SEEDS);
    lua_pushboolean(lua, with.tried > 0 && with.failed == with.tried);
    return 3;
}

/* --- the module --- */

/* host.allow_time(share): the current phase may last until that share of --time has passed. */
static int call_allow_time(lua_State *lua)
{
    struct campaign_shrink_host *host = host_of(lua);
    host->stop_ns = host->began_ns + (uint64_t)(lua_tonumber(lua, 1) * (double)host->options->limit_ns);
    return 0;
}

static int call_ignore_time(lua_State *lua)
{
    host_of(lua)->ignores_time = lua_toboolean(lua, 1);
    return 0;
}

static int call_is_late(lua_State *lua)
{
    bool is_time_up = is_late(host_of(lua));
    host_of(lua)->shrink->is_late |= is_time_up;
    lua_pushboolean(lua, is_time_up);
    return 1;
}

static int call_progress(lua_State *lua)
{
    host_of(lua)->action_count = (size_t)lua_tointeger(lua, 1);
    return 0;
}

/* For each method that injects a fault, the one that ends it. A setting is ended by its own method. */
static void push_undo_methods(lua_State *lua)
{
    lua_newtable(lua);
    for (enum sim_fault_kind kind = 0; kind < SIM_KIND_COUNT; kind++) {
        const struct sim_fault_row *row = sim_fault_row(kind);
        const char *undo = row->undo == SIM_UNDO_SETTING ? row->method : sim_fault_undo_method(row->undo);
        if (row->method && undo) {
            script_field_text(lua, row->method, undo);
        }
    }
}

/* Moves the value on top of the stack to the end of the list below it, as { name =, value = }. */
static void append_named(lua_State *lua, const char *name)
{
    lua_newtable(lua);
    lua_insert(lua, -2);
    lua_setfield(lua, -2, "value");
    script_field_text(lua, "name", name);
    lua_rawseti(lua, -2, (lua_Integer)lua_rawlen(lua, -2) + 1);
}

static void push_point(lua_State *lua, const struct script_scenario *scenario)
{
    lua_newtable(lua);
    for (uint32_t axis = 0; axis < scenario->axis_count; axis++) {
        const struct script_value *value = script_point_value(scenario, scenario->point, axis);
        if (value->is_boolean) {
            lua_pushboolean(lua, strcmp(value->text, "true") == 0);
        } else if (isnan(value->number)) {
            (void)lua_pushstring(lua, value->text);
        } else {
            lua_pushnumber(lua, value->number);
        }
        append_named(lua, value->name);
    }
}

/* The original scenario, and what the command line has given it. */
static void push_script(lua_State *lua, const struct campaign_shrink_options *options)
{
    struct script_text text;
    (void)script_text_of(options->file, 0, &text);
    lua_newtable(lua);
    script_field_bytes(lua, "text", text.bytes);
    script_field_integer(lua, "number", options->scenario->number + 1);
    script_field_text(lua, "faults", script_file_target(options->file)->choices.faults);
    script_field_integer(lua, "default_kinds", SCRIPT_FUZZ_KINDS);
    script_field_text(lua, "trial", script_file_target(options->file)->trial);
    if (script_has_points(options->scenario)) {
        push_point(lua, options->scenario);
        lua_setfield(lua, -2, "point");
    }

    lua_newtable(lua);
    for (uint32_t place = 1; script_text_of(options->file, place, &text) && text.module; place++) {
        if (text.module[0] != '(') { /* A description has a name that `require` refuses. */
            (void)lua_pushlstring(lua, (const char *)text.bytes.data, text.bytes.size);
            append_named(lua, text.module);
        }
    }
    lua_setfield(lua, -2, "modules");

    lua_newtable(lua);
    for (uint32_t slot = 0; slot < options->param_count; slot++) {
        (void)lua_pushstring(lua, options->params[slot].value);
        append_named(lua, options->params[slot].name);
    }
    lua_setfield(lua, -2, "params");
}

void campaign_shrink_host_push(lua_State *lua, struct campaign_shrink_host *host)
{
    static const luaL_Reg functions[] = {{"run", call_run},
                                         {"measure", call_measure},
                                         {"allow_time", call_allow_time},
                                         {"ignore_time", call_ignore_time},
                                         {"is_late", call_is_late},
                                         {"progress", call_progress},
                                         {NULL, NULL}};
    lua_newtable(lua);
    lua_pushlightuserdata(lua, host);
    luaL_setfuncs(lua, functions, 1);

    script_field_text(lua, "name", host->options->scenario->name);
    script_field_integer(lua, "seed", (lua_Integer)host->options->seed);
    script_field_integer(lua, "boot_seed",
                         (lua_Integer)script_boot_seed(host->options->scenario, host->options->seed));
    script_field_flag(lua, "is_adaptive",
                      campaign_tag_value(host->options->scenario, CAMPAIGN_ADAPTIVE_TAG) != NULL);
    script_field_integer(lua, "members_max", SIM_MEMBERS_MAX);
    script_field_flag(lua, "is_costly",
                      sim_target_can(host->target, SIM_CAN_PROCESSES) || host->options->has_process_core);
    push_script(lua, host->options);
    lua_setfield(lua, -2, "script");
    push_undo_methods(lua);
    lua_setfield(lua, -2, "undo_methods");
}
