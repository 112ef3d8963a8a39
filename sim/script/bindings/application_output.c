/* `on` and `await`: invariants over the lines that applications and members print.
 *
 * The world delivers one line per step. The line's callbacks start first, in the order of their
 * registration, and then the tasks that waited for it go on. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/bindings/application.h"

#include "sim/script/api.h"
#include "sim/script/assertions.h"
#include "sim/script/catalogue/reliance.h"
#include "sim/script/needs.h"
#include "sim/script/run/account.h"
#include "sim/script/run/inputs.h"
#include "sim/script/run/patterns.h"
#include "sim/script/text.h"
#include "sim/world/member_options.h"

#include <stdio.h>

/* One pattern of an a:on. Its user values are the pattern and the callback. */
struct rule {
    bool is_alternative; /* The pattern follows another pattern of its list. */
    struct script_place place;
    struct script_pattern *pattern;
};

struct delivery {
    struct script_run *run;
    const struct sim_app_report *report;
    struct script_place place; /* Of the pattern that is being matched, for its errors. */
};

/* Registry keys of the functions as they were before a scenario could replace them. */
static const char match_key;
static const char sometimes_key;
/* The registry's table has the pattern of each member's last successful m:await. */
static const char awaited_table[] = "awaited lines";

static const char app_await[] = "a:await";
static const char member_await[] = "m:await";

static const char *await_call(sim_machine_number machine)
{
    return sim_is_app_number(machine) ? app_await : member_await;
}

void script_app_output_open(lua_State *lua)
{
    (void)lua_getglobal(lua, "string");
    (void)lua_getfield(lua, -1, "match");
    lua_rawsetp(lua, LUA_REGISTRYINDEX, &match_key);
    (void)lua_getglobal(lua, "sometimes");
    lua_rawsetp(lua, LUA_REGISTRYINDEX, &sometimes_key);
    lua_pop(lua, 1);
}

/* Pushes the captures and returns their number; 0 if the line does not match. */
static int push_captures(lua_State *lua, struct base_bytes line, struct base_bytes pattern)
{
    int top = lua_gettop(lua);
    (void)lua_rawgetp(lua, LUA_REGISTRYINDEX, &match_key);
    (void)lua_pushlstring(lua, (const char *)line.data, line.size);
    (void)lua_pushlstring(lua, (const char *)pattern.data, pattern.size);
    lua_call(lua, 2, LUA_MULTRET);
    luaL_checkstack(lua, LUA_MINSTACK, "captures");
    if (lua_isnil(lua, -1)) {
        lua_pop(lua, 1);
    }
    return lua_gettop(lua) - top;
}

/* The line's note will be the next event, since callbacks run later. */
static void mark_match(const struct script_run *run, uint32_t machine, uint32_t pattern)
{
    if (run->landmarks) {
        uint64_t event = sim_world_recorder(run->world)->count + 1;
        script_landmarks_match(run->landmarks,
                               (struct script_match){machine, pattern, event, sim_world_now(run->world)});
    }
}

static bool start_callbacks(lua_State *lua, struct delivery *delivery)
{
    const struct sim_app_report *report = delivery->report;
    bool has_matched = false;
    (sim_is_app_number(report->app) ? script_push_app : script_push_member)(lua, report->app);
    (void)lua_getiuservalue(lua, -1, 1);
    int rules = lua_gettop(lua);
    bool is_handled = false; /* By the current a:on. */
    for (lua_Integer i = 1; lua_rawgeti(lua, rules, i) != LUA_TNIL; i++) {
        const struct rule *rule = lua_touserdata(lua, -1);
        delivery->place = rule->place;
        (void)lua_getiuservalue(lua, rules + 1, 1);
        (void)lua_getiuservalue(lua, rules + 1, 2);
        lua_pushvalue(lua, rules - 1);
        int count = push_captures(lua, report->text, script_check_bytes(lua, rules + 2, "a:on"));
        script_pattern_see(rule->pattern, report->text, count > 0);
        is_handled &= rule->is_alternative;
        if (count > 0 && !is_handled) {
            is_handled = true;
            struct script_task *task = script_run_spawn(lua, delivery->run, 1 + count);
            task->place = delivery->place;
            task->has_only_output = true;
            has_matched = true;
            mark_match(delivery->run, report->app, (uint32_t)i);
        }
        lua_settop(lua, rules);
    }
    return has_matched;
}

static bool wake_waiting(lua_State *lua, struct delivery *delivery)
{
    const struct sim_app_report *report = delivery->report;
    bool has_matched = false;
    int top = lua_gettop(lua);
    for (struct script_task *task = delivery->run->tasks; task; task = task->next) {
        struct script_wait *wait = &task->wait;
        if (!wait->is_waiting || wait->what != await_call(report->app) || wait->number != report->app) {
            continue;
        }
        (void)script_where(task->thread, &delivery->place, NULL);
        if (push_captures(lua, report->text, *(const struct base_bytes *)wait->object) > 0) {
            script_wait_answer(wait, &report->text, 1);
            has_matched = true;
        }
        lua_settop(lua, top);
    }
    return has_matched;
}

static int deliver(lua_State *lua)
{
    struct delivery *delivery = lua_touserdata(lua, 1);
    const struct sim_app_report *report = delivery->report;
    if (report->kind == SIM_APP_REQUIRED) {
        delivery->run->expects++;
    } else if (report->kind == SIM_APP_SOMETIMES) {
        (void)lua_rawgetp(lua, LUA_REGISTRYINDEX, &sometimes_key);
        (void)lua_pushlstring(lua, (const char *)report->text.data, report->text.size);
        lua_pushboolean(lua, report->is_true);
        lua_call(lua, 2, 0);
    } else {
        bool has_callback = start_callbacks(lua, delivery);
        /* A fuzzer reads every line of a member, which would crowd out the other notes. */
        bool is_routine = report->app <= SIM_MEMBERS_MAX && script_is_fuzzer(delivery->run);
        if (wake_waiting(lua, delivery) || (has_callback && !is_routine)) {
            sim_app_note(delivery->run->world, report->app, report->text);
        }
    }
    return 0;
}

static void on_report(void *context, const struct sim_app_report *report)
{
    struct script_run *run = context;
    struct delivery delivery = {.run = run, .report = report, .place = run->start};
    lua_State *lua = run->state->lua;
    script_state_begin_step(run->state);
    lua_pushcfunction(lua, deliver);
    lua_pushlightuserdata(lua, &delivery);
    if (lua_pcall(lua, 1, 0, 0) != LUA_OK) {
        script_error_text(lua, &delivery.place, run->failure);
        run->has_failed = true;
        lua_pop(lua, 1);
    }
    /* Lines that nothing waits for resume no task, which is where garbage is otherwise collected. */
    script_state_collect(run->state);
}

void script_app_listen(struct script_run *run)
{
    sim_app_listen(run->world, on_report, run);
}

/* A member's object outlives the run, so its rules start afresh at the first use. */
static void listen_to(lua_State *lua, sim_machine_number machine, const char *call)
{
    struct script_run *run = script_run_check(lua, call);
    script_need(lua, SIM_CAN_PROCESSES);
    script_app_listen(run);
    script_reliance_use_program(lua, machine);
    if (!sim_is_app_number(machine) && sim_app_hear_member(run->world, machine)) {
        lua_newtable(lua);
        (void)lua_setiuservalue(lua, 1, 1);
    }
}

/* The pattern and the callback are at 2 and 3. The patterns of a list count as one, which is `first` or else new. */
static struct script_pattern *add_rule(lua_State *lua, const char *call, struct script_pattern *first)
{
    (void)script_check_text(lua, 2, call);
    script_check_function(lua, 3, call);
    (void)lua_getiuservalue(lua, 1, 1);
    struct rule *rule = lua_newuserdatauv(lua, sizeof *rule, 2);
    rule->is_alternative = first != NULL;
    rule->place = script_run_check(lua, call)->start;
    (void)script_where(lua, &rule->place, NULL);
    rule->pattern = first;
    if (!first) {
        rule->pattern = script_pattern_new(lua, &rule->place);
    }
    for (int i = 1; i <= 2; i++) {
        lua_pushvalue(lua, 1 + i);
        (void)lua_setiuservalue(lua, -2, i);
    }
    lua_rawseti(lua, -2, (lua_Integer)lua_rawlen(lua, -2) + 1);
    lua_pop(lua, 1);
    return rule->pattern;
}

int script_output_on(lua_State *lua, sim_machine_number machine)
{
    const char *call = sim_is_app_number(machine) ? "a:on(pattern, fn)" : "m:on(pattern, fn)";
    listen_to(lua, machine, call);
    if (!lua_istable(lua, 2) || lua_rawlen(lua, 2) == 0) {
        (void)add_rule(lua, call, NULL);
        return 0;
    }

    enum { LIST = 4 };
    script_check_function(lua, 3, call);
    lua_settop(lua, 3);
    lua_pushvalue(lua, 2);
    struct script_pattern *first = NULL;
    for (lua_Integer place = 1; place <= (lua_Integer)lua_rawlen(lua, LIST); place++) {
        (void)lua_rawgeti(lua, LIST, place);
        lua_replace(lua, 2);
        first = add_rule(lua, call, first);
    }
    return 0;
}

static int end_await(lua_State *lua, int status, lua_KContext context)
{
    const struct script_wait *wait = (const struct script_wait *)context;
    (void)status;
    if (wait->is_late) {
        struct sim_world *world = script_state_of(lua)->run->world;
        sim_machine_number machine = (sim_machine_number)wait->number;
        struct sim_app_view view;
        char limit[32];
        sim_app_view(world, machine, &view);
        script_text_duration(wait->within_ns, limit);
        const char *state = view.is_paused ? "; it is paused" : view.is_alive ? "" : "; it is down: ";
        script_fail(lua, "%s: %s printed no line that matches \"%.100s\" within %s%s%s", wait->what,
                    view.name, lua_tostring(lua, 2), limit, state, view.exit);
    }

    const struct base_bytes pattern = *(const struct base_bytes *)wait->object;
    if (wait->what == member_await) {
        (void)luaL_getsubtable(lua, LUA_REGISTRYINDEX, awaited_table);
        (void)lua_pushlstring(lua, (const char *)pattern.data, pattern.size);
        lua_rawseti(lua, -2, (lua_Integer)wait->number);
        lua_pop(lua, 1);
    }
    return push_captures(lua, script_wait_response(wait)->keys[0], pattern);
}

bool script_output_has_awaited(lua_State *lua, sim_machine_number member, const char *words)
{
    int top = lua_gettop(lua);
    (void)luaL_getsubtable(lua, LUA_REGISTRYINDEX, awaited_table);
    bool has_matched =
        lua_rawgeti(lua, -1, member) == LUA_TSTRING &&
        push_captures(lua, base_bytes_of(words), script_check_bytes(lua, top + 2, member_await)) > 0;
    lua_settop(lua, top);
    return has_matched;
}

int script_output_await(lua_State *lua, sim_machine_number machine)
{
    static const struct script_key keys[] = {{"within", SCRIPT_NS, 0, 0, 0, NULL}};
    const char *call = await_call(machine);
    const struct script_path path = {.call = call};
    struct script_run *run = script_run_check(lua, call);
    listen_to(lua, machine, call);
    uint64_t within_ns = sim_default_wait_ns(run->world);
    (void)script_check_text(lua, 2,
                            call == app_await ? "a:await(pattern, {within=})"
                                              : "m:await(pattern, {within=})");
    lua_settop(lua, 3);
    script_read_table(lua, 3, &path, keys, 1, &within_ns);
    struct base_bytes *pattern = lua_newuserdatauv(lua, sizeof *pattern, 0);
    *pattern = script_check_bytes(lua, 2, call);
    struct script_wait *wait = script_wait_begin(lua, call);
    wait->object = pattern;
    wait->number = machine;
    wait->within_ns = within_ns;
    script_results_used(lua);
    script_assertion_begun(run);
    return script_wait(lua, wait, sim_world_now(run->world) + within_ns, end_await);
}
