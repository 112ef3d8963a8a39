/* Records the failing run, and hands its events to the search, which begins in search.lua. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/explain/shrink/shrink.h"

#include "sim/base/memory.h"
#include "sim/campaign/failure_rate.h"
#include "sim/campaign/workers/pool.h"
#include "sim/check/signature.h"
#include "sim/script/internal_error.h"
#include "sim/script/modules.h"
#include "sim/script/tape/events.h"
#include "sim/script/unconfirmed.h"
#include "sim/explain/shrink/host.h"
#include "sim/world/target/target.h"

#include <assert.h>
#include <lauxlib.h>
#include <lualib.h>
#include <stdio.h>
#include <stdlib.h>

/* Leaves the function of search.lua on the stack. */
static lua_State *open_search(struct campaign_shrink_host *host)
{
    lua_State *lua = luaL_newstate();
    assert(lua);
    luaL_openlibs(lua);
    campaign_shrink_host_push(lua, host);
    script_module_push_require(lua);
    (void)lua_pushstring(lua, "shrink.search");
    (void)campaign_shrink_call(host, lua, 1);
    return lua;
}

/* --- the result, which is the table on top of the stack --- */

/* Pops a string. Returns NULL for nil. */
static const char *take_text(lua_State *lua, struct campaign_shrink *shrink)
{
    struct base_bytes text = {(const uint8_t *)lua_tostring(lua, -1), lua_rawlen(lua, -1) + 1};
    if (text.data) {
        text = base_arena_copy(&shrink->texts, text);
    }
    lua_pop(lua, 1);
    return (const char *)text.data;
}

static const char *text_field(lua_State *lua, const char *name, struct campaign_shrink *shrink)
{
    (void)lua_getfield(lua, -1, name);
    return take_text(lua, shrink);
}

static uint64_t number_field(lua_State *lua, const char *name)
{
    (void)lua_getfield(lua, -1, name);
    uint64_t number = (uint64_t)lua_tointeger(lua, -1);
    lua_pop(lua, 1);
    return number;
}

static void read_result(lua_State *lua, struct campaign_shrink *shrink)
{
    shrink->before.acts = number_field(lua, "recorded");
    shrink->text = text_field(lua, "text", shrink);
    if (!shrink->text) {
        shrink->end = CAMPAIGN_SHRINK_UNTOLD;
        (void)snprintf(shrink->why, sizeof shrink->why, "not even a copy of its script has that failure");
        return;
    }

    shrink->after.acts = number_field(lua, "actions");
    shrink->after.members = (uint32_t)number_field(lua, "members");
    shrink->after.time_ns = number_field(lua, "time");
    shrink->checker = (enum check_judge)number_field(lua, "checker");
    shrink->seeds_needed = number_field(lua, "seeds");
    (void)snprintf(shrink->sentence, sizeof shrink->sentence, "%s", text_field(lua, "sentence", shrink));
    shrink->note = text_field(lua, "note", shrink);
}

/* --- the failing run --- */

/* Returns the estimated cost of the run. */
static uint64_t record(struct campaign_shrink *shrink, const struct campaign_shrink_options *options,
                   struct script_tape *tape)
{
    static const enum campaign_shrink_end ends[] = {[SCRIPT_HELD] = CAMPAIGN_SHRINK_HELD,
                                                    [SCRIPT_VIOLATED] = CAMPAIGN_SHRUNK,
                                                    [SCRIPT_WRONG] = CAMPAIGN_SHRINK_WRONG,
                                                    [SCRIPT_UNJUDGED] = CAMPAIGN_SHRINK_UNJUDGED,
                                                    [SCRIPT_INAPPLICABLE] = CAMPAIGN_SHRINK_UNJUDGED};
    const struct script_run_options run = {.seed = options->seed,
                                           .point = options->scenario->point,
                                           .params = options->params,
                                           .param_count = options->param_count,
                                           .steps = &campaign_worker_steps,
                                           .tape = tape};
    struct script_worlds *worlds = NULL;
    struct script_outcome outcome;

    /* The failure may be a step that never ends, which only the watchdog finds. */
    enum { NOT_JUDGED_STATUS = 3 };
    campaign_watch_init(&(struct campaign_watch){.interrupt = script_interrupt, .may_wait = true, .status = NOT_JUDGED_STATUS});
    campaign_watch_begin();
    script_run(options->file, options->scenario->number, &run, &worlds, &outcome);
    campaign_watch_end();

    shrink->run_count = 1;
    shrink->end = ends[outcome.verdict];
    shrink->violation = outcome.violation;
    shrink->finding = script_outcome_finding(&outcome);
    shrink->before = (struct campaign_shrink_figures){.members = tape->members, .time_ns = outcome.violation.time_ns};
    memcpy(shrink->why, outcome.error, sizeof shrink->why);
    uint64_t cost_us = campaign_rerun_cost_us(script_file_target(options->file), outcome.time_ns, outcome.events);
    script_outcome_release(&outcome);
    script_worlds_free(worlds);
    return cost_us;
}

static void add_summary(struct script_tape *tape, const struct campaign_shrink_host *host, uint64_t cost_us)
{
    /* How long a checker may take after the script's end. A deployment's supervisor waits out probes and back-off. */
    int64_t slack_s = host->target->deployment ? 3660 : 60;
    struct base_buffer *events = &tape->events;
    script_event_begin(events, "summary");
    script_event_integer(events, "members", tape->members);
    script_event_integer(events, "act_count", tape->act_count);
    script_event_integer(events, "cost", (int64_t)cost_us);
    script_event_integer(events, "end_time", (int64_t)tape->end_ns);
    script_event_integer(events, "time", (int64_t)host->shrink->before.time_ns);
    script_event_integer(events, "slack", slack_s * 1000000000);
    script_event_flag(events, "is_expectation", host->shrink->finding->checker == CHECK_EXPECT);
    script_event_end(events);
}

static void search(struct campaign_shrink_host host, struct script_tape *tape, uint64_t cost_us)
{
    /* Candidates have another name and file, but must pass the same known findings. */
    struct sim_target target = *script_file_target(host.options->file);
    struct check_known known = {0};
    host.target = script_file_target(host.options->file);
    if (target.choices.checks.known) {
        known = *target.choices.checks.known;
        known.scenario = host.options->scenario->name;
        known.file = host.options->scenario->file;
        target.choices.checks.known = &known;
    }
    if (target.choices.checks.known || target.choices.faults || target.trial) {
        target.choices.faults = target.trial = NULL; /* A result has its faults in its text. */
        host.target = &target;
    }

    add_summary(tape, &host, cost_us);
    lua_State *lua = open_search(&host);
    script_events_push(lua, base_buffer_view(&tape->events));
    if (campaign_shrink_call(&host, lua, 1)) {
        read_result(lua, host.shrink);
    } else {
        host.shrink->end = CAMPAIGN_SHRINK_UNJUDGED;
        (void)snprintf(host.shrink->why, sizeof host.shrink->why, SCRIPT_INTERNAL_ERROR "%.900s", host.error);
    }
    lua_close(lua);
}

void campaign_shrink_init(struct campaign_shrink *shrink, const struct campaign_shrink_options *options)
{
    const struct campaign_shrink_host host = {.shrink = shrink, .options = options, .began_ns = campaign_real_ns()};
    struct script_tape tape;
    *shrink = (struct campaign_shrink){.run_count = 0};
    base_arena_init(&shrink->texts, &sim_memory);
    script_tape_init(&tape);

    uint64_t cost_us = record(shrink, options, &tape);
    if (shrink->end == CAMPAIGN_SHRUNK) {
        search(host, &tape, cost_us);
    }
    script_tape_release(&tape);
}

void campaign_shrink_release(struct campaign_shrink *shrink)
{
    check_finding_free(shrink->finding);
    base_arena_release(&shrink->texts);
}
