/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/slicing/execution.h"

/* Bounds the memory for long computations. From here on, a line keeps only its inputs and its latest other events. */
enum { TICKS_KEPT = 1000000 };

void script_execution_init(struct script_execution *execution, struct base_arena *arena)
{
    *execution = (struct script_execution){.arena = arena, .tick = 1};
    base_map_init(&execution->lines, &script_memory);
}

void script_execution_release(struct script_execution *execution)
{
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

bool script_frame_find(lua_State *lua, int level, struct script_frame *out)
{
    lua_Debug record;
    for (; lua_getstack(lua, level, &record) == 1; level++) {
        *out = (struct script_frame){.level = level};
        if (!locate(lua, &record, &out->at)) {
            continue;
        }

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
    for (const struct script_call_event *event = line->events; event && event->tick > line->entered.tick;
         event = event->earlier) {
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
                                        .tick = ++execution->tick,
                                        .call_tick = calling->call_tick,
                                        .earlier = line->events};
    line->events = event;
    return event;
}

static void enter_line(struct script_execution *execution, struct script_line at)
{
    struct script_tick *entered = &line_at(execution, at)->entered;
    if (entered->tick > 0 && entered->tick <= TICKS_KEPT) {
        struct script_tick *earlier = base_arena_alloc(execution->arena, sizeof *earlier);
        *earlier = *entered;
        entered->earlier = earlier;
    }
    entered->tick = ++execution->tick;
    execution->current = at;
}

void script_execution_trace(struct script_execution *execution, lua_State *lua, lua_Debug *record)
{
    struct script_line at;
    lua_Debug outer;
    if (record->event == LUA_HOOKCALL && lua_getstack(lua, 1, &outer) == 1 && locate(lua, &outer, &at)) {
        line_at(execution, at)->call_tick = ++execution->tick;
    }
    if (!locate(lua, record, &at)) {
        return;
    }

    struct script_frame caller = {.at = execution->current, .level = 1};
    if (record->event == LUA_HOOKLINE) {
        enter_line(execution, at);
    } else if (record->event != LUA_HOOKTAILCALL && !script_frame_find(lua, 1, &caller)) {
        return; /* The function of a task or a callback. */
    } else if (record->event == LUA_HOOKRET) {
        add_event(execution, caller.at, caller)->returned_at = at;
        execution->current = caller.at;
    } else {
        at.line = 0;
        (void)add_event(execution, at, caller);
    }
}

void script_execution_input(struct script_execution *execution, lua_State *lua,
                            struct script_inputs_range inputs)
{
    struct script_frame caller;
    if (script_frame_find(lua, 1, &caller)) {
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
