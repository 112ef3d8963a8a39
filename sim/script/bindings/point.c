/* at and when: a scenario's own code at points of a member's work. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/point.h"

#include "sim/check/evidence.h"
#include "sim/script/api.h"
#include "sim/script/arguments.h"
#include "sim/script/bindings/application.h"
#include "sim/script/bindings/callbacks.h"
#include "sim/script/bindings/cluster.h"
#include "sim/script/bindings/leader_search.h"
#include "sim/script/faults/intercept.h"
#include "sim/script/faults/messages.h"
#include "sim/script/fields.h"
#include "sim/script/lines/log.h"
#include "sim/script/needs.h"
#include "sim/script/run/inputs.h"
#include "sim/script/run/triggers.h"
#include "sim/script/strict/fault_calls.h"
#include "sim/script/strict/idle_callbacks.h"
#include "sim/script/strict/mistakes.h"
#include "sim/script/strict/replies.h"
#include "sim/world/ending/convergence.h"
#include "sim/world/ending/evidence/intent.h"
#include "sim/world/faults/spans.h"
#include "sim/world/programs/print_point.h"
#include "sim/world/programs/processes.h"
#include "sim/world/programs/request_point.h"

#include <stdio.h>
#include <string.h>

/* One `at`, in the run's arena. */
struct script_trigger {
    struct script_trigger *next; /* Of the same verb. */
    struct sim_point_match match;
    char text[120];          /* Of the point, for timelines. */
    struct sim_machine_set machines; /* Empty: any member. */
    sim_machine_number peer; /* 0: any. */
    int function;            /* A reference in the registry. */
    uint64_t nth;
    uint64_t every;
    uint64_t hold_ns;
    struct script_place place;
    const struct script_trigger_identity *identity;
    uint32_t serial; /* Among the run's triggers of this verb, from 1. */
    bool has_ended;  /* The trigger was canceled, or it can match no more. */
    bool has_fired;
    bool has_fired_late; /* Since the final write began, which does not count. */
    bool may_inject;     /* Otherwise it only watches, and need not fire. */
    uint64_t counts[SIM_MEMBERS_MAX + SIM_APPS_MAX + 1]; /* Matches, by member and then by application. */
};

/* One `when`. */
struct script_condition {
    struct script_condition *next;
    int function; /* References in the registry. */
    int action;
    const struct script_trigger_identity *identity;
    bool has_fired;
    bool may_inject;
    bool was_true[SIM_MEMBERS_MAX + 1];
    struct sim_member_view seen[SIM_MEMBERS_MAX + 1];
};

/* What a callback is called with, for protected mode. */
struct occasion {
    const struct script_trigger *trigger; /* at, */
    const struct sim_point *point;
    const struct script_condition *condition; /* or when. */
    sim_machine_number member;
    bool is_true;
};

/* What stands at `index` of the stack, to be called later. */
static int refer_to(lua_State *lua, int index)
{
    lua_pushvalue(lua, index);
    return luaL_ref(lua, LUA_REGISTRYINDEX);
}

static int call_at_point(lua_State *lua)
{
    const struct occasion *occasion = lua_touserdata(lua, 1);
    const struct sim_point *point = occasion->point;
    (void)lua_rawgeti(lua, LUA_REGISTRYINDEX, occasion->trigger->function);
    if (sim_is_app_number(occasion->member)) {
        script_push_app(lua, occasion->member);
    } else {
        script_push_member(lua, occasion->member);
    }
    lua_createtable(lua, 0, 4);
    script_reply_mark(lua, SCRIPT_REPLY_POINT);
    script_field_integer(lua, "term", (lua_Integer)point->term);
    script_field_integer(lua, sim_is_request_call(point->word) ? "size" : "index", (lua_Integer)point->index);
    if (point->peer > 0 && point->peer <= SIM_MEMBERS_MAX) {
        script_push_member(lua, point->peer);
        lua_setfield(lua, -2, "peer");
    } else if (sim_is_request_call(point->word) && sim_is_app_number(point->peer)) {
        script_push_app(lua, point->peer);
        lua_setfield(lua, -2, "peer");
    }
    if (point->word) {
        script_field_text(lua, point->path ? "call" : "step", point->word);
    }
    if (point->function) {
        script_field_text(lua, point->verb == SIM_VERB_SITE ? "site" : "func", point->function);
    }
    if (point->path) {
        script_field_text(lua, sim_is_print_call(point->word) ? "line" : "path", point->path);
    }
    lua_call(lua, 2, 1);
    bool is_of_message = point->verb == SIM_VERB_SEND || point->verb == SIM_VERB_RECEIVE;
    if (is_of_message && lua_type(lua, -1) == LUA_TSTRING) {
        script_mistake(lua, "the callback of at, on line %u, returned \"%.20s\", but its result is ignored; "
                       "c:inject(\"drop\", {type=, on=, to=}) drops messages",
                       (unsigned)occasion->trigger->place.line, lua_tostring(lua, -1));
    }
    return 0;
}

static int call_when_changed(lua_State *lua)
{
    struct occasion *occasion = lua_touserdata(lua, 1);
    const struct script_condition *condition = occasion->condition;
    (void)lua_rawgeti(lua, LUA_REGISTRYINDEX, condition->function);
    script_push_member(lua, occasion->member);
    lua_call(lua, 1, 1);
    occasion->is_true = lua_toboolean(lua, -1) != 0;
    if (occasion->is_true && !condition->was_true[occasion->member]) {
        (void)lua_rawgeti(lua, LUA_REGISTRYINDEX, condition->action);
        script_push_member(lua, occasion->member);
        lua_call(lua, 1, 0);
    }
    return 0;
}

/* Run a callback where the world stands; nothing of Lua's errors crosses the world. */
void script_run_callback(struct script_run *run, lua_CFunction body, void *occasion)
{
    lua_State *lua = run->state->lua;
    if (run->has_failed || !lua_checkstack(lua, 4)) {
        return;
    }
    if (!run->current) {
        script_state_begin_step(run->state);
    }
    bool had_waited = run->state->has_waited;
    lua_pushcfunction(lua, body);
    lua_pushlightuserdata(lua, occasion);
    if (lua_pcall(lua, 1, 0, 0) != LUA_OK) {
        script_error_text(lua, &run->start, run->failure);
        run->has_failed = true;
        lua_pop(lua, 1);
    }
    run->state->has_waited = had_waited;
}

static bool watches(const struct script_trigger *trigger, sim_machine_number machine)
{
    if (trigger->machines.members == 0 && trigger->machines.applications == 0) {
        return machine <= SIM_MEMBERS_MAX;
    }
    return sim_machine_set_has(&trigger->machines, machine);
}

static uint64_t watched_members(const struct script_trigger *trigger)
{
    if (trigger->machines.members == 0) {
        return UINT64_MAX;
    }
    return trigger->machines.members;
}

static void end_trigger(const struct script_run *run, struct script_trigger *trigger)
{
    if (!trigger->has_ended && trigger->match.verb == SIM_VERB_SITE) {
        sim_site_watch(run->world, &trigger->match, watched_members(trigger), false);
    }
    trigger->has_ended = true;
}

/* Has each of its members had the one match that it waits for? */
static bool is_spent(const struct script_trigger *trigger)
{
    for (uint32_t member = 1; member <= SIM_MEMBERS_MAX; member++) {
        if (watches(trigger, member) && trigger->counts[member] < trigger->nth) {
            return false;
        }
    }
    return trigger->nth > 0;
}

/* A hold at a site is a fault, which `explain` may leave out. The callback runs either way. */
static bool admits_hold(const struct script_run *run, const struct script_trigger *trigger, const struct sim_point *point)
{
    if (!run->intercept || point->verb != SIM_VERB_SITE) {
        return true;
    }

    struct script_fault fault = {.file = trigger->place.source->path,
                                 .line = trigger->place.line,
                                 .method = "at",
                                 .nth = trigger->serial,
                                 .time_ns = sim_world_now(run->world)};
    (void)snprintf(fault.text, sizeof fault.text, "hold of m%u at %s", (unsigned)point->machine, point->function);
    return script_intercept_admits_fault(run->intercept, &fault);
}

static void on_point(void *context, const struct sim_point *point)
{
    struct script_run *run = context;
    uint32_t slot = point->machine;
    if (sim_is_app_number(point->machine)) {
        slot = SIM_MEMBERS_MAX + point->machine - SIM_MACHINES_MAX;
    } else if (point->machine == 0 || point->machine > SIM_MEMBERS_MAX) {
        return;
    }
    for (struct script_trigger *trigger = run->triggers[point->verb]; trigger; trigger = trigger->next) {
        bool is_meant = !trigger->has_ended && watches(trigger, point->machine) &&
                        (trigger->peer == 0 || trigger->peer == point->peer) &&
                        sim_point_matches(&trigger->match, point);
        if (!is_meant) {
            continue;
        }
        uint64_t count = ++trigger->counts[slot];
        bool is_due = trigger->nth > 0 ? count == trigger->nth : count % trigger->every == 0;
        if (is_due) {
            bool is_late = sim_final_write_has_begun(run->world);
            trigger->has_fired |= !is_late;
            trigger->has_fired_late |= is_late;
            if (point->hold_ns && trigger->hold_ns > *point->hold_ns && admits_hold(run, trigger, point)) {
                *point->hold_ns = trigger->hold_ns;
            }
            struct occasion occasion = {.trigger = trigger, .member = point->machine, .point = point};
            sim_world_recorder(run->world)->triggering =
                (struct sim_triggering){sim_world_now(run->world), point->machine, trigger->text};
            script_run_callback(run, call_at_point, &occasion);
            if (point->verb == SIM_VERB_SITE && is_spent(trigger)) {
                end_trigger(run, trigger);
            }
        }
    }
}

/* Adds the member or application on top of the stack. */
static void watch_machine(lua_State *lua, const struct script_run *run, struct script_trigger *trigger)
{
    const struct script_numbered *app = script_object_at(lua, -1, &script_app_class);
    if (!app) {
        sim_machine_set_add(&trigger->machines, script_check_member(lua, -1, "at: member"));
        return;
    }

    sim_machine_number number = (sim_machine_number)app->number;
    if (trigger->match.verb != SIM_VERB_SYSCALL) {
        script_error(
            lua, "at: found '%s' for an application, expected the point syscall or print, or after:request",
            trigger->text);
    }
    if (sim_host_of(run->world, number) != number) {
        script_error(lua, "at: found an application on a member's machine, expected that member, whose points it passes");
    }
    sim_machine_set_add(&trigger->machines, number);
}

static void watch_machines(lua_State *lua, const struct script_run *run, struct script_trigger *trigger)
{
    if (!lua_istable(lua, -1)) {
        watch_machine(lua, run, trigger);
        return;
    }

    script_doubt_list(lua, lua_gettop(lua), LUA_MAXINTEGER, "at: member");
    for (lua_Integer i = 1; i <= (lua_Integer)lua_rawlen(lua, -1); i++) {
        (void)lua_rawgeti(lua, -1, i);
        watch_machine(lua, run, trigger);
        lua_pop(lua, 1);
    }
}

static const struct script_trigger_identity *identify(lua_State *lua, const struct script_trigger *trigger)
{
    struct script_trigger_key key = {
        .variant_kind = CHECK_EVIDENCE_USED_POINT_VARIANT, .drawn_kind = CHECK_EVIDENCE_USED_DRAWN_POINT,
        .members = trigger->machines.members, .applications = trigger->machines.applications, .peers = trigger->peer};
    (void)snprintf(key.subject, sizeof key.subject, "%s", trigger->text);
    if (trigger->nth > 0) {
        (void)snprintf(key.options, sizeof key.options, "nth = %llu", (unsigned long long)trigger->nth);
    } else {
        (void)snprintf(key.options, sizeof key.options, "every = %llu", (unsigned long long)trigger->every);
    }
    return script_trigger_identify(lua, &key);
}

/* trigger:cancel(), whose upvalue is the trigger. */
static int call_cancel(lua_State *lua)
{
    end_trigger(script_run_check(lua, "trigger:cancel()"), lua_touserdata(lua, lua_upvalueindex(1)));
    return 0;
}

static void push_trigger(lua_State *lua, struct script_trigger *trigger)
{
    lua_createtable(lua, 0, 1);
    lua_pushlightuserdata(lua, trigger);
    lua_pushcclosure(lua, call_cancel, 1);
    lua_setfield(lua, -2, "cancel");
}

struct at_options {
    uint64_t nth;
    uint64_t every;
    uint64_t hold_ns;
};

int script_call_at(lua_State *lua)
{
    static const char call[] = "at(point, {member=, peer=, nth=, every=, hold=}, fn)";
    static const struct script_key keys[] = {
        {"member", SCRIPT_ANY, 0, 0, 0, NULL},
        {"peer", SCRIPT_ANY, 0, 0, 0, NULL},
        {"nth", SCRIPT_U64, offsetof(struct at_options, nth), 1, 0, NULL},
        {"every", SCRIPT_U64, offsetof(struct at_options, every), 1, 0, NULL},
        {"hold", SCRIPT_NS, offsetof(struct at_options, hold_ns), 0, 0, NULL}};
    const struct script_path path = {.call = "at"};
    struct script_run *run = script_run_check(lua, call);
    struct at_options options = {.every = 1};
    struct sim_point_match match;
    char error[768];
    const char *point = script_check_text(lua, 1, call);
    if (lua_isfunction(lua, 2)) {
        lua_pushnil(lua);
        lua_insert(lua, 2);
    }
    lua_settop(lua, 3);
    script_check_function(lua, 3, call);
    script_read_table(lua, 2, &path, keys, 5, &options);
    if (!sim_point_parse(point, &match, error, sizeof error)) {
        script_error(lua, "at: %s", error);
    }
    script_line_log_act(run->lines);
    match.may_hold = options.hold_ns > 0;
    if (match.may_hold && match.verb != SIM_VERB_FUNCTION && match.verb != SIM_VERB_SITE) {
        script_error(lua, "at: found hold with '%.100s', expected it only with before:func NAME or a site", point);
    }
    if (!script_target(lua)->enable_point(run->world, &match)) {
        script_doom(lua, SCRIPT_INAPPLICABLE, "needs the injection point \"%.100s\", which %s does not offer",
                    point, script_target(lua)->name);
    }
    struct script_trigger *trigger = base_arena_alloc(run->arena, sizeof *trigger);
    *trigger = (struct script_trigger){.match = match,
                                       .function = refer_to(lua, 3),
                                       .nth = options.nth,
                                       .every = options.every,
                                       .hold_ns = options.hold_ns};
    (void)snprintf(trigger->text, sizeof trigger->text, "%s", point);
    trigger->place = run->start;
    (void)script_where(lua, &trigger->place, NULL);
    if (lua_istable(lua, 2)) {
        if (lua_getfield(lua, 2, "member") != LUA_TNIL) {
            watch_machines(lua, run, trigger);
        }
        if (lua_getfield(lua, 2, "peer") != LUA_TNIL) {
            trigger->peer = script_check_machine(lua, -1, "at: peer");
        }
    }
    trigger->identity = identify(lua, trigger);
    trigger->may_inject = options.hold_ns > 0 || script_function_may_inject(lua, 3);
    script_callback_note(lua, 3, &trigger->has_fired);
    struct script_trigger **end = &run->triggers[match.verb];
    for (trigger->serial = 1; *end; trigger->serial++) {
        end = &(*end)->next;
    }
    *end = trigger;
    if (match.verb == SIM_VERB_SITE) {
        sim_site_watch(run->world, &match, watched_members(trigger), true);
    }
    if (match.verb == SIM_VERB_ROLE) {
        script_leader_watch(run);
    }
    sim_world_points(run->world, on_point, run);
    push_trigger(lua, trigger);
    return 1;
}

void script_points_count(const struct script_run *run)
{
    if (script_is_fuzzer(run)) {
        return;
    }
    script_message_faults_count(run);
    for (size_t verb = 0; verb < SIM_VERB_COUNT; verb++) {
        for (const struct script_trigger *trigger = run->triggers[verb]; trigger; trigger = trigger->next) {
            script_trigger_count(run, trigger->identity, trigger->has_fired, !trigger->may_inject);
            if (trigger->may_inject && trigger->has_fired_late && !trigger->has_fired) {
                check_skipped(sim_world_check(run->world), CHECK_EVIDENCE_SKIPPED_POINT, trigger->text, "");
            }
        }
    }
    for (const struct script_condition *condition = run->conditions; condition; condition = condition->next) {
        script_trigger_count(run, condition->identity, condition->has_fired, !condition->may_inject);
    }
}

int script_call_when(lua_State *lua)
{
    static const char call[] = "when(fn, action)";
    struct script_run *run = script_run_check(lua, call);
    script_check_function(lua, 1, call);
    script_check_function(lua, 2, call);
    script_line_log_act(run->lines);
    struct script_condition *condition = base_arena_alloc(run->arena, sizeof *condition);
    *condition = (struct script_condition){.function = refer_to(lua, 1), .action = refer_to(lua, 2)};
    struct script_trigger_key key = {
        .variant_kind = CHECK_EVIDENCE_USED_POINT_VARIANT, .drawn_kind = CHECK_EVIDENCE_USED_DRAWN_POINT, .subject = "when"};
    script_trigger_key_add_function(&key, lua, 1);
    condition->identity = script_trigger_identify(lua, &key);
    condition->may_inject = script_function_may_inject(lua, 2);
    script_callback_note(lua, 2, &condition->has_fired);
    struct script_condition **end = &run->conditions;
    while (*end) {
        end = &(*end)->next;
    }
    *end = condition;
    script_leader_watch(run);
    run->has_changed = true;
    return 0;
}

static bool is_same(const struct sim_member_view *a, const struct sim_member_view *b)
{
    return strcmp(a->role, b->role) == 0 && a->alive == b->alive && a->paused == b->paused &&
           a->term == b->term && a->vote == b->vote && a->commit == b->commit && a->applied == b->applied &&
           a->last_index == b->last_index && a->leader == b->leader && a->revision == b->revision &&
           a->connections == b->connections && a->member_id == b->member_id && a->is_learner == b->is_learner;
}

void script_conditions_look(struct script_run *run)
{
    for (struct script_condition *condition = run->conditions; condition; condition = condition->next) {
        for (sim_machine_number member = 1; member <= sim_member_count(run->world); member++) {
            struct sim_member_view *seen = &condition->seen[member];
            struct sim_member_view view;
            sim_member_view(run->world, member, false, &view);
            if (seen->number != 0 && is_same(seen, &view)) {
                continue;
            }
            *seen = view;
            struct occasion occasion = {.condition = condition, .member = member};
            script_run_callback(run, call_when_changed, &occasion);
            condition->was_true[member] = occasion.is_true;
            condition->has_fired |= occasion.is_true;
        }
    }
}
