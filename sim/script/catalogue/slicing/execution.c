/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/catalogue/slicing/execution.h"

/* Bounds the memory for long computations. From here on, a line keeps only its inputs and its latest other events,
 * and new activations are not told apart. */
enum { TICKS_KEPT = 1000000 };

void script_execution_init(struct script_execution *execution, struct base_arena *arena)
{
    *execution = (struct script_execution){.arena = arena, .tick = 1, .activations.arena = arena};
    base_map_init(&execution->activations.moments, &sim_memory);
    base_map_init(&execution->lines, &sim_memory);
}

void script_execution_release(struct script_execution *execution)
{
    base_map_release(&execution->activations.moments);
    base_map_release(&execution->lines);
}

static struct base_bytes key_of(const struct script_line *at)
{
    return (struct base_bytes){(const uint8_t *)at, sizeof *at};
}

/* Returns false for C and for Faultline's own Lua. */
static bool locate(lua_State *lua, lua_Debug *record, struct script_line *out)
{
    const struct script_state *state = script_state_of(lua);
    (void)lua_getinfo(lua, "Sl", record);
    const struct script_source *source = script_source_named(state->sources, record->source);
    if (!source || record->currentline <= 0) {
        return false;
    }

    *out = (struct script_line){.source = (uint32_t)(source - state->sources->items),
                                .function_line = (uint32_t)record->linedefined,
                                .line = (uint32_t)record->currentline,
                                .task = state->run->current ? (uint32_t)state->run->current->number : 0};
    return true;
}

bool script_frame_find(const struct script_execution *execution, lua_State *lua, int level,
                       struct script_frame *out)
{
    lua_Debug record;
    for (; lua_getstack(lua, level, &record) == 1; level++) {
        *out = (struct script_frame){.level = level};
        if (!locate(lua, &record, &out->at)) {
            continue;
        }

        bool is_traced = (lua_gethookmask(lua) & LUA_MASKCALL) != 0; /* A coroutine can precede the run. */
        out->activation = is_traced ? script_activation_of(&execution->activations, &record) : NULL;
        if (lua_getstack(lua, level - 1, &record) == 1 && lua_getinfo(lua, "n", &record) && record.name) {
            out->callee = base_bytes_of(record.name);
            out->is_index = strcmp(record.namewhat, "metamethod") == 0;
        }
        return true;
    }
    return false;
}

static struct script_executed_line *line_at(struct script_execution *execution, struct script_line at)
{
    struct script_executed_line *line = base_map_get(&execution->lines, key_of(&at));
    if (!line) {
        line = base_arena_alloc(execution->arena, sizeof *line);
        *line = (struct script_executed_line){.at = at};
        base_map_insert(&execution->lines, key_of(&line->at), line);
    }
    return line;
}

static uint32_t next_ordinal(const struct script_executed_line *line, struct base_bytes callee)
{
    for (const struct script_call_event *event = line->events;
         event && event->moment.tick > line->entered.moment.tick; event = event->earlier) {
        if (base_bytes_equal(event->caller.callee, callee)) {
            return event->caller.ordinal + (event->call_tick != line->call_tick);
        }
    }
    return 0;
}

/* Unlinks a recent event of the same call, unless it has inputs. Returns NULL if there is none. */
static struct script_call_event *take_repeated(struct script_executed_line *line,
                                               const struct script_frame *caller)
{
    enum { SEARCHED_MAX = 16 };
    struct script_call_event **link = &line->events;
    for (int count = 0; *link && count < SEARCHED_MAX; count++, link = &(*link)->earlier) {
        struct script_call_event *event = *link;
        if (event->inputs.first == event->inputs.end && event->caller.ordinal == caller->ordinal &&
            base_bytes_equal(event->caller.callee, caller->callee)) {
            *link = event->earlier;
            return event;
        }
    }
    return NULL;
}

static struct script_call_event *add_event(struct script_execution *execution, struct script_line at,
                                           struct script_frame caller)
{
    const struct script_executed_line *calling = line_at(execution, caller.at);
    struct script_executed_line *line = line_at(execution, at);
    caller.ordinal = next_ordinal(calling, caller.callee);

    struct script_call_event *event = execution->tick > TICKS_KEPT ? take_repeated(line, &caller) : NULL;
    caller.callee = event ? event->caller.callee : base_arena_copy(execution->arena, caller.callee);
    event = event ? event : base_arena_alloc(execution->arena, sizeof *event);
    *event = (struct script_call_event){.caller = caller,
                                        .moment = {caller.activation, ++execution->tick},
                                        .call_tick = calling->call_tick,
                                        .earlier = line->events};
    line->events = event;
    return event;
}

static void set_current(struct script_execution *execution, const lua_Debug *record, struct script_line at)
{
    const struct script_activation *activation = script_activation_of(&execution->activations, record);
    execution->current = (struct script_frame){.at = at, .activation = activation, .level = 1};
}

static void enter_line(struct script_execution *execution, const lua_Debug *record, struct script_line at)
{
    struct script_entry *entered = &line_at(execution, at)->entered;
    if (entered->moment.tick > 0 && entered->moment.tick <= TICKS_KEPT) {
        struct script_entry *earlier = base_arena_alloc(execution->arena, sizeof *earlier);
        *earlier = *entered;
        entered->earlier = earlier;
    }

    set_current(execution, record, at);
    entered->moment = (struct script_moment){execution->current.activation, ++execution->tick};
}

static void enter_function(struct script_execution *execution, lua_State *lua, lua_Debug *record,
                           struct script_line at)
{
    /* A module's top level runs once, so it needs no activation. Instrumentation makes it a function in line 1. */
    bool is_top_level = at.function_line <= 1 && lua_getinfo(lua, "u", record) && record->isvararg;
    struct script_activation *activation = NULL;
    if (is_top_level || execution->tick > TICKS_KEPT) {
        script_activation_skip(&execution->activations, record);
    } else {
        activation = script_activation_begin(&execution->activations, lua, record);
        activation->function_line = at.function_line;
        activation->task = at.task;
    }

    bool is_tail_call = record->event == LUA_HOOKTAILCALL;
    struct script_frame caller = execution->current;
    if (!is_tail_call && !script_frame_find(execution, lua, 1, &caller)) {
        return; /* The function of a task or a callback. */
    }

    at.line = 0;
    struct script_call_event *entry = add_event(execution, at, caller);
    entry->moment.activation = activation;
    if (activation) {
        activation->callee =
            is_tail_call && caller.activation ? caller.activation->callee : entry->caller.callee;
    }
}

static void leave_function(struct script_execution *execution, lua_State *lua, const lua_Debug *record,
                           struct script_line at)
{
    const struct script_activation *activation = script_activation_of(&execution->activations, record);
    struct script_frame caller;
    if (!script_frame_find(execution, lua, 1, &caller)) {
        return;
    }
    if (caller.callee.size == 0 && activation) { /* Lua forgets the name in a tail call. */
        caller.callee = activation->callee;
    }

    struct script_call_event *result = add_event(execution, caller.at, caller);
    result->returned_at = at;
    result->returned_from = activation;
}

void script_execution_trace(struct script_execution *execution, lua_State *lua, lua_Debug *record)
{
    struct script_line at;
    lua_Debug outer;
    bool concerns_caller = record->event == LUA_HOOKCALL || record->event == LUA_HOOKRET;
    if (concerns_caller && lua_getstack(lua, 1, &outer) == 1 && locate(lua, &outer, &at)) {
        if (record->event == LUA_HOOKCALL) {
            line_at(execution, at)->call_tick = ++execution->tick;
        } else {
            set_current(execution, &outer, at);
        }
    }
    if (!locate(lua, record, &at)) {
        return;
    }

    if (record->event == LUA_HOOKLINE) {
        enter_line(execution, record, at);
    } else if (record->event == LUA_HOOKRET) {
        leave_function(execution, lua, record, at);
    } else {
        enter_function(execution, lua, record, at);
    }
}

void script_execution_note_closure(struct script_execution *execution, const void *closure)
{
    if (execution->tick <= TICKS_KEPT) {
        script_activations_note_closure(&execution->activations, closure,
                                        (struct script_moment){execution->current.activation,
                                                               execution->tick});
    }
}

void script_execution_input(struct script_execution *execution, lua_State *lua,
                            struct script_inputs_range inputs)
{
    struct script_frame caller;
    if (script_frame_find(execution, lua, 1, &caller)) {
        add_event(execution, caller.at, caller)->inputs = inputs;
    }
}

struct script_executions script_executions_of(const struct script_execution *execution, struct script_line at)
{
    bool has_own = base_map_get(&execution->lines, key_of(&at)) != NULL;
    at.task = has_own ? at.task : 0;
    return (struct script_executions){.at = at,
                                      .cursor = base_map_seek(&execution->lines, key_of(&at)),
                                      .compared_bytes =
                                          has_own ? sizeof at : offsetof(struct script_line, task)};
}

const struct script_executed_line *script_executions_next(struct script_executions *executions)
{
    const struct script_executed_line *line = base_map_next(&executions->cursor);
    return line && memcmp(&line->at, &executions->at, executions->compared_bytes) == 0 ? line : NULL;
}
