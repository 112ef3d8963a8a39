/* The globals of a scenario, but for those that judge and those that draw. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/memory.h"
#include "sim/script/api.h"
#include "sim/script/assertions.h"
#include "sim/script/bindings/metric_options.h"
#include "sim/script/bindings/unique_value.h"
#include "sim/script/cluster/quorums.h"
#include "sim/script/comparison/recording.h"
#include "sim/script/condition.h"
#include "sim/script/deployment/compose.h"
#include "sim/script/dist.h"
#include "sim/script/faults/fuzz.h"
#include "sim/script/faults/fuzzer.h"
#include "sim/script/faults/kinds.h"
#include "sim/script/handle.h"
#include "sim/script/lock_check/lock_check.h"
#include "sim/script/needs.h"
#include "sim/script/object.h"
#include "sim/script/params.h"
#include "sim/script/readable.h"
#include "sim/script/regression/regression.h"
#include "sim/script/run/inputs.h"
#include "sim/script/run/run.h"
#include "sim/script/sandbox/sandbox.h"
#include "sim/script/search.h"
#include "sim/script/strict/conditions.h"
#include "sim/script/text.h"
#include "sim/script/value.h"
#include "sim/world/target/hooks.h"

#include <stdio.h>
#include <stdlib.h>

static int call_scenario(lua_State *lua)
{
    return script_call_scenario(lua);
}

static int call_experiment(lua_State *lua)
{
    return script_call_experiment(lua);
}

static int call_expect(lua_State *lua)
{
    return script_call_expect(lua);
}

static int call_eventually(lua_State *lua)
{
    return script_call_eventually(lua);
}

static int call_claim(lua_State *lua)
{
    return script_call_claim(lua);
}

static int call_always(lua_State *lua)
{
    return script_call_always(lua);
}

static int call_now(lua_State *lua)
{
    const struct script_run *run = script_run_check(lua, "now()");
    script_push_ns(lua, sim_world_now(run->world));
    return 1;
}

static int nothing_more(lua_State *lua, int status, lua_KContext context)
{
    (void)lua;
    (void)status;
    (void)context;
    return 0;
}

static int call_sleep(lua_State *lua)
{
    uint64_t duration_ns = script_check_ns(lua, 1, "sleep(duration)");
    struct script_wait *wait = script_wait_begin(lua, "sleep");
    wait->is_sleep = true;
    script_fuzz_idle(lua, duration_ns);
    return script_wait(lua, wait, sim_world_now(script_state_of(lua)->run->world) + duration_ns,
                       nothing_more);
}

static int call_spawn(lua_State *lua)
{
    struct script_run *run = script_run_check(lua, "spawn(fn)");
    bool is_background = false;
    if (lua_istable(lua, 1) && lua_gettop(lua) > 1) {
        static const struct script_key keys[] = {{.name = "background", .type = SCRIPT_BOOL}};
        script_read_table(lua, 1, &(struct script_path){.call = "spawn"}, keys, 1, &is_background);
        lua_remove(lua, 1);
    }
    script_check_function(lua, 1, "spawn(fn)");

    struct script_task *task = script_run_spawn(lua, run, lua_gettop(lua) - 1);
    task->is_background = is_background;
    script_handle_push(lua, task);
    return 1;
}

void script_metric_add(struct script_run *run, const char *name, double value)
{
    if (run->metric_count == run->metric_capacity) {
        uint32_t capacity = run->metric_capacity == 0 ? 8 : run->metric_capacity * 2;
        run->metrics = base_resize(&sim_memory, run->metrics, run->metric_capacity * sizeof *run->metrics,
                                   capacity * sizeof *run->metrics);
        run->metric_capacity = capacity;
    }
    run->metrics[run->metric_count++] =
        (struct script_metric){.name = sim_copy_text(name), .value = value, .time_ns = sim_world_now(run->world)};
}

/* Numbers the names that one function has been given in this run, from 0. The name is argument 1. */
static uint32_t number_name(lua_State *lua, const char *call)
{
    enum { NAMES_MAX = 10000 };
    (void)luaL_getsubtable(lua, LUA_REGISTRYINDEX, call);
    (void)lua_pushstring(lua, lua_tostring(lua, 1));
    lua_pushvalue(lua, -1);
    if (lua_rawget(lua, -3) == LUA_TNIL) {
        lua_Integer count = (lua_Integer)lua_rawlen(lua, -3);
        if (count == NAMES_MAX) {
            script_error(lua, "%s: found more than %d different names, the last \"%.100s\"; use a name for many values",
                         call, NAMES_MAX, lua_tostring(lua, 1));
        }
        lua_pushboolean(lua, true);
        lua_rawseti(lua, -4, count + 1);
        lua_pop(lua, 1);
        lua_pushinteger(lua, count);
    }
    uint32_t number = (uint32_t)lua_tointeger(lua, -1);
    lua_rawset(lua, -3);
    lua_pop(lua, 1);
    return number;
}

static int call_record(lua_State *lua)
{
    static const char call[] = "record(name, number)";
    struct script_run *run = script_run_check(lua, call);
    const char *name = script_check_text(lua, 1, call);
    if (lua_type(lua, 2) != LUA_TNUMBER) {
        script_argument_error(lua, 2, call, "a number");
    }
    double number = script_round(lua_tonumber(lua, 2));
    if (number - number != 0) {
        script_argument_error(lua, 2, call, "a finite number");
    }
    (void)number_name(lua, call);
    if (lua_istable(lua, 3)) { /* Anything else may be a further result of the call that gave the number. */
        script_metric_declare(lua, run, 3, name);
    }
    script_metric_add(run, name, number);
    char digits[32];
    char text[160];
    script_text_number(number, digits);
    (void)snprintf(text, sizeof text, "record %.100s = %s", name, digits);
    sim_world_note(run->world, text);
    return 0;
}

static int call_sometimes(lua_State *lua)
{
    struct script_run *run = script_run_check(lua, "sometimes(name, cond)");
    const char *name = script_check_text(lua, 1, "sometimes(name, cond)");
    script_check_condition(lua, 2, "sometimes(name, cond)");
    bool is_true = lua_toboolean(lua, 2) != 0;
    script_doubt_condition(lua, 2, "sometimes");
    uint32_t slot = number_name(lua, "sometimes(name, cond)");
    if (slot < run->sometimes_count) {
        run->sometimes[slot].was_true |= is_true;
        run->sometimes[slot].time_ns = is_true ? run->sometimes[slot].time_ns : sim_world_now(run->world);
        return 0;
    }
    if (run->sometimes_count == run->sometimes_capacity) {
        uint32_t capacity = run->sometimes_capacity == 0 ? 8 : run->sometimes_capacity * 2;
        run->sometimes =
            base_resize(&sim_memory, run->sometimes, run->sometimes_capacity * sizeof *run->sometimes,
                        capacity * sizeof *run->sometimes);
        run->sometimes_capacity = capacity;
    }
    run->sometimes[run->sometimes_count++] =
        (struct script_sometimes){.name = sim_copy_text(name),
                                  .was_true = is_true,
                                  .time_ns = is_true ? 0 : sim_world_now(run->world)};
    return 0;
}

static int call_offers(lua_State *lua)
{
    static const struct script_key key = {.name = "name", .type = SCRIPT_CHOICE, .choices = script_offers};
    const struct script_path path = {.call = "offers"};
    uint32_t offer = 0;
    script_read_value(lua, 1, &path, &key, &offer);

    bool is_unsafe = script_quorums_rule_out(lua, (enum sim_capability)offer);
    lua_pushboolean(lua, !is_unsafe && sim_target_can(script_target(lua), (enum sim_capability)offer));
    return 1;
}

static int call_cluster_description(lua_State *lua)
{
    return script_call_description(lua);
}

static int call_deployment(lua_State *lua)
{
    return script_deployment_push(lua);
}

static int call_system_name(lua_State *lua)
{
    (void)lua_pushstring(lua, script_target(lua)->name);
    return 1;
}

/* A further boot is a run of its own, so it cannot happen inside another. */
static void refuse_in_run(lua_State *lua, const char *call)
{
    if (script_state_of(lua)->run) {
        script_error(lua, "%s: boots a cluster, so call it at the top of the file, outside run", call);
    }
}

static int call_default_members(lua_State *lua)
{
    static const char call[] = "default_members(preferred)";
    const struct sim_target *target = script_target(lua);
    uint32_t count = target->default_members;
    if (!lua_isnoneornil(lua, 1)) {
        uint32_t preferred = (uint32_t)script_check_whole(lua, 1, call, 1, SIM_MEMBERS_MAX);
        refuse_in_run(lua, call);
        bool is_open = target->hooks && target->hooks->has_open_size && preferred != count;
        if (is_open && target->hooks->boots_with(target, preferred)) {
            count = preferred;
        }
    }

    if (target->hooks) {
        lua_pushinteger(lua, count);
    } else {
        lua_pushnil(lua);
    }
    return 1;
}

static int call_members_for_quorums(lua_State *lua)
{
    return script_call_members_for_quorums(lua);
}

static int call_largest_value(lua_State *lua)
{
    enum { DEFAULT_BYTES_MAX = 7000 };
    const struct sim_target *target = script_target(lua);
    refuse_in_run(lua, "largest_value()");
    lua_Integer limit = DEFAULT_BYTES_MAX;
    if (!lua_isnoneornil(lua, 1)) {
        limit = lua_tointeger(lua, 1);
    }
    if (limit <= 0) {
        script_argument_error(lua, 1, "largest_value(limit)", "a positive number of bytes");
    }

    if (target->hooks) {
        lua_Integer size = target->hooks->largest_value(target);
        lua_pushinteger(lua, size < limit ? size : limit);
    } else {
        lua_pushnil(lua);
    }
    return 1;
}

static int call_checker_runs(lua_State *lua)
{
    const char *names[CHECK_COUNT + 1] = {NULL};
    for (int checker = 0; checker < CHECK_COUNT; checker++) {
        names[checker] = check_info((enum check_judge)checker)->name;
    }
    const struct script_key key = {.name = "name", .type = SCRIPT_CHOICE, .choices = names};
    const struct script_path path = {.call = "checker_runs"};
    uint32_t checker = 0;
    script_read_value(lua, 1, &path, &key, &checker);
    lua_pushboolean(lua, (sim_target_checkers(script_target(lua)).running >> checker & 1) != 0);
    return 1;
}

static int call_note(lua_State *lua)
{
    const struct script_run *run = script_run_check(lua, "note(text)");
    script_push_readable(lua, 1, false);
    sim_world_note(run->world, lua_tostring(lua, -1));
    return 0;
}

static int call_print(lua_State *lua)
{
    const struct script_run *run = script_state_of(lua)->run;
    int count = lua_gettop(lua);
    luaL_Buffer text;
    luaL_buffinit(lua, &text);
    for (int i = 1; i <= count; i++) {
        if (i > 1) {
            luaL_addchar(&text, '\t');
        }
        script_push_readable(lua, i, false);
        luaL_addvalue(&text);
    }
    luaL_pushresult(&text);
    if (run) {
        sim_world_note(run->world, lua_tostring(lua, -1));
    }
    return 0;
}

static int call_param(lua_State *lua)
{
    return script_call_param(lua);
}

static int call_declare_param(lua_State *lua)
{
    return script_call_declare_param(lua);
}

static int call_uniform(lua_State *lua)
{
    return script_dist_make(lua, SIM_DIST_UNIFORM);
}

static int call_normal(lua_State *lua)
{
    return script_dist_make(lua, SIM_DIST_NORMAL);
}

static int call_lognormal(lua_State *lua)
{
    return script_dist_make(lua, SIM_DIST_LOGNORMAL);
}

static int call_exponential(lua_State *lua)
{
    return script_dist_make(lua, SIM_DIST_EXPONENTIAL);
}

static int call_pareto(lua_State *lua)
{
    return script_dist_make(lua, SIM_DIST_PARETO);
}

static int call_constant(lua_State *lua)
{
    return script_dist_make(lua, SIM_DIST_CONSTANT);
}

static int call_empirical(lua_State *lua)
{
    return script_dist_make(lua, SIM_DIST_EMPIRICAL);
}

static int call_quantile(lua_State *lua)
{
    return script_dist_quantile(lua);
}

static int call_random(lua_State *lua)
{
    return script_call_random(lua);
}

static int call_choose(lua_State *lua)
{
    return script_call_choose(lua);
}

static int call_unique_value(lua_State *lua)
{
    return script_call_unique_value(lua);
}

static int call_choose_evenly(lua_State *lua)
{
    return script_call_choose_evenly(lua);
}

static int call_choose_in_turn(lua_State *lua)
{
    return script_call_choose_in_turn(lua);
}

static int call_observe(lua_State *lua)
{
    return script_call_observe(lua);
}

static int call_begin_step(lua_State *lua)
{
    return script_call_begin_step(lua);
}

static int call_compared_systems(lua_State *lua)
{
    return script_call_compared_systems(lua);
}

static int call_reached(lua_State *lua)
{
    return script_call_reached(lua);
}

static int call_not_applicable(lua_State *lua)
{
    static const char call[] = "not_applicable(reason)";
    (void)script_run_check(lua, call);
    script_doom(lua, SCRIPT_INAPPLICABLE, "%.200s", script_check_text(lua, 1, call));
}

static int call_has_known_bug(lua_State *lua)
{
    return script_call_has_known_bug(lua);
}

static int call_not_tested(lua_State *lua)
{
    return script_call_not_tested(lua);
}

static int call_recovery_step(lua_State *lua)
{
    return script_call_recovery_step(lua);
}

static int call_param_used(lua_State *lua)
{
    return script_call_param_used(lua);
}

static int call_fault_kinds(lua_State *lua)
{
    return script_call_fault_kinds(lua);
}

static int call_requested_faults(lua_State *lua)
{
    return script_call_requested_faults(lua);
}

static int call_shuffle(lua_State *lua)
{
    return script_call_shuffle(lua);
}

static int call_random_fault(lua_State *lua)
{
    return script_call_random_fault(lua);
}

static int call_regression(lua_State *lua)
{
    return script_call_regression(lua);
}

static int call_fuzzer(lua_State *lua)
{
    return script_call_fuzzer(lua);
}

static int call_client_check(lua_State *lua)
{
    return script_call_client_check(lua);
}

static int call_lock_check(lua_State *lua)
{
    return script_call_lock_check(lua);
}

static int call_at(lua_State *lua)
{
    return script_call_at(lua);
}

static int call_when(lua_State *lua)
{
    return script_call_when(lua);
}

void script_globals_open(lua_State *lua)
{
    static const luaL_Reg functions[] = {
#define GLOBAL(name, written, text) {#name, call_##name},
#include "sim/script/api.def"
        {NULL, NULL}};
    lua_pushglobaltable(lua);
    luaL_setfuncs(lua, functions, 0);
    (void)lua_getfield(lua, -1, "assert");
    lua_pushcclosure(lua, script_call_assert, 1);
    lua_setfield(lua, -2, "assert");
#define VALUE(name, number, text)                                                                            \
    lua_pushnumber(lua, number);                                                                             \
    lua_setfield(lua, -2, #name);
#include "sim/script/api.def"
    static const char *const wholes[] = {"KiB", "MiB", "GiB"};
    for (size_t i = 0; i < 3; i++) {
        (void)lua_getfield(lua, -1, wholes[i]);
        lua_pushinteger(lua, (lua_Integer)lua_tonumber(lua, -1));
        lua_setfield(lua, -3, wholes[i]);
        lua_pop(lua, 1);
    }
    lua_pop(lua, 1);
}
