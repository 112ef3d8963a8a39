/* Connects fuzz.lua, which chooses the faults, to a run. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/faults/fuzz.h"

#include "sim/check/evidence.h"
#include "sim/check/verdict.h"
#include "sim/script/bindings/application.h"
#include "sim/script/faults/kinds.h"
#include "sim/script/lock_check/lock_check.h"
#include "sim/script/modules.h"
#include "sim/script/needs.h"
#include "sim/script/run/inputs.h"
#include "sim/world/faults/counts.h"
#include "sim/world/programs/application.h"
#include "sim/world/programs/supervision.h"
#include "sim/world/steps/steps.h"

#include <assert.h>
#include <stdio.h>

enum { RUN_TASK = 1 }; /* The number of the task that executes the scenario's run function. */

/* Their addresses are keys of the registry. */
static const char fuzzer_key;
static const char was_requested_key;
static const char injectors_key;
static const char list_key;

const char *script_fuzz_list(lua_State *lua)
{
    (void)lua_rawgetp(lua, LUA_REGISTRYINDEX, &list_key);
    const char *list = lua_tostring(lua, -1);
    lua_pop(lua, 1);
    return list;
}

bool script_fuzz_is_list(const char *list)
{
    if (strcmp(list, "all") == 0 || strcmp(list, "none") == 0) {
        return true;
    }
    while (script_fault_kind_first(list) != SIM_KIND_COUNT) {
        list += strcspn(list, ",");
        if (*list++ == '\0') {
            return true;
        }
    }
    return false;
}

void script_fuzz_push_list(lua_State *lua, const char *list)
{
    if (!list) {
        lua_pushnil(lua);
        return;
    }
    luaL_Buffer text;
    luaL_buffinit(lua, &text);
    while (*list != '\0') {
        size_t length = strcspn(list, ",");
        enum sim_fault_kind kind = script_fault_kind_first(list);
        if (kind != SIM_KIND_COUNT) {
            luaL_addstring(&text, sim_fault_kind_name(kind));
        } else {
            luaL_addlstring(&text, list, length);
        }
        luaL_addstring(&text, list[length] == ',' ? "," : "");
        list += length + (list[length] == ',');
    }
    luaL_pushresult(&text);
}

int script_call_requested_faults(lua_State *lua)
{
    lua_pushboolean(lua, true); /* A file's top level has no run to count it in yet. */
    lua_rawsetp(lua, LUA_REGISTRYINDEX, &was_requested_key);
    script_fuzz_push_list(lua, script_fuzz_list(lua));
    return 1;
}

void script_fuzz_count_inputs(const struct script_run *run, const char *list)
{
    if (!list || strcmp(list, "none") == 0) {
        return;
    }
    bool was_requested = lua_rawgetp(run->state->lua, LUA_REGISTRYINDEX, &was_requested_key) != LUA_TNIL;
    lua_pop(run->state->lua, 1);
    script_input_count(run, CHECK_EVIDENCE_USED_FAULTS, "",
                       was_requested); /* Other uses have been counted. */
    if (strcmp(list, "all") == 0) {
        script_input_count(run, CHECK_EVIDENCE_USED_FAULT_KIND, list, sim_has_fault(run->world));
        return;
    }
    do {
        enum sim_fault_kind kind = script_fault_kind_first(list);
        assert(kind != SIM_KIND_COUNT);
        bool has_occurred = sim_has_fault_kind(run->world, kind);
        script_input_count(run, CHECK_EVIDENCE_USED_FAULT_KIND, sim_fault_kind_name(kind), has_occurred);
        list += strcspn(list, ",");
    } while (*list++ != '\0');
}

static int is_running(lua_State *lua)
{
    const struct script_task *oldest = script_state_of(lua)->run->tasks;
    lua_pushboolean(lua, oldest && oldest->number == RUN_TASK);
    return 1;
}

static int count_long_fault(lua_State *lua)
{
    check_evidence_count(sim_world_check(script_state_of(lua)->run->world), CHECK_EVIDENCE_LONG_FAULT,
                         lua_tostring(lua, 1), 1);
    return 0;
}

static int note_stop(lua_State *lua)
{
    sim_app_note_random_stop(script_state_of(lua)->run->world, script_check_machine(lua, 1, "fuzz"));
    return 0;
}

void script_fuzz_request(lua_State *lua, const char *list)
{
    static const luaL_Reg native[] = {{"count_long_fault", count_long_fault},
                                      {"is_running", is_running},
                                      {"note_stop", note_stop},
                                      {NULL, NULL}};
    if (!list || script_fuzz_list(lua)) {
        return;
    }
    (void)lua_pushstring(lua, list);
    lua_rawsetp(lua, LUA_REGISTRYINDEX, &list_key);
    if (strcmp(list, "none") == 0) {
        return;
    }

    lua_newtable(lua);
    luaL_setfuncs(lua, native, 0);
    (void)lua_rawgetp(lua, LUA_REGISTRYINDEX, &injectors_key);
    lua_setfield(lua, -2, "faults");
    if (strcmp(list, "all") == 0) {
        script_fault_push_defaults(lua, SIM_BY_APPLICATIONS);
        assert(lua_rawlen(lua, -1) == SCRIPT_FUZZ_KINDS);
    } else {
        script_fuzz_push_list(lua, list);
    }
    lua_setfield(lua, -2, "list");
    script_module_open(lua, "faults.fuzz");
    lua_rawsetp(lua, LUA_REGISTRYINDEX, &fuzzer_key);
}

void script_fuzz_open(lua_State *lua)
{
    lua_rawsetp(lua, LUA_REGISTRYINDEX, &injectors_key);
    script_fuzz_request(lua, script_target(lua)->choices.faults);
}

/* Returns false, and pushes nothing, without --faults. */
static bool push_entry(lua_State *lua, const char *name)
{
    bool is_on = lua_rawgetp(lua, LUA_REGISTRYINDEX, &fuzzer_key) != LUA_TNIL;
    if (is_on) {
        (void)lua_getfield(lua, -1, name);
        lua_insert(lua, -2);
    }
    lua_pop(lua, 1);
    return is_on;
}

void script_fuzz_limit_defaults(lua_State *lua, uint32_t count)
{
    if (push_entry(lua, "limit_defaults")) {
        lua_pushinteger(lua, count);
        lua_call(lua, 1, 0);
    }
}

static void list_for_trials(const struct script_run *run, sim_machine_number app)
{
    struct sim_step_log *log = run->options->step_log;
    if (log && log->fuzzed_app_count < SIM_APPS_MAX) {
        struct sim_app_view view;
        sim_app_view(run->world, app, &view);
        (void)snprintf(log->fuzzed_apps[log->fuzzed_app_count++], SIM_STEP_MACHINE_BYTES, "%s", view.name);
    }
}

void script_fuzz_add(lua_State *lua, sim_machine_number app)
{
    const struct script_run *run = script_state_of(lua)->run;
    const struct sim_target *target = script_target(lua);
    if (script_scenario_is_lock_row(run->scenario)) {
        script_lock_check_note_fuzzed(lua, app);
        return; /* Added faults would disturb the aimed ones. */
    }
    if (!script_fuzz_list(lua)) {
        script_input_wanted(lua, CHECK_EVIDENCE_WANTS_FAULTS, "");
        check_evidence_count(sim_world_check(run->world), CHECK_EVIDENCE_FUZZABLE, "", 1);
    }
    if (!script_fuzz_list(lua) && target->choices.is_fuzzing) {
        check_fact_missing(
            sim_world_check(run->world), CHECK_FACT_INPUTS,
            "an application was not fuzzed, because the first seed started none; pass --faults all or none");
    }
    if (push_entry(lua, "add")) {
        list_for_trials(run, app);
        script_input_count(run, CHECK_EVIDENCE_USED_FAULTS, "", true);
        lua_pushvalue(lua, 1);
        script_push_app(lua, app);
        lua_call(lua, 2, 0);
    }
}

void script_fuzz_idle(lua_State *lua, uint64_t duration_ns)
{
    const struct script_run *run = script_state_of(lua)->run;
    if (sim_app_count(run->world) > 0 && run->current->number == RUN_TASK && push_entry(lua, "idle")) {
        script_push_ns(lua, duration_ns);
        lua_call(lua, 1, 0);
    }
}
