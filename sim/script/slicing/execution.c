/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/slicing/execution.h"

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
            out->call.callee = base_bytes_of(record.name);
            out->call.is_index = strcmp(record.namewhat, "metamethod") == 0;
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
        *line = (struct script_executed_line){.at = at,
                                              .first_tick = execution->tick,
                                              .last_tick = execution->tick};
        base_map_insert(&execution->lines, key_of(&line->at), line);
    }
    return line;
}

void script_execution_enter(struct script_execution *execution, lua_State *lua, lua_Debug *record)
{
    struct script_line at;
    lua_Debug caller;
    if (record->event == LUA_HOOKLINE && locate(lua, record, &at)) {
        execution->tick++;
        line_at(execution, at)->last_tick = execution->tick;
    } else if (record->event == LUA_HOOKCALL && lua_getstack(lua, 1, &caller) == 1 &&
               locate(lua, &caller, &at)) {
        line_at(execution, at)->call_count++;
    }
}

static uint32_t next_ordinal(const struct script_executed_line *line, struct base_bytes callee)
{
    for (const struct script_executed_call *call = line->calls; call && call->tick == line->last_tick;
         call = call->earlier) {
        if (base_bytes_equal(call->callee, callee)) {
            return call->ordinal + (call->number != line->call_count);
        }
    }
    return 0;
}

void script_execution_input(struct script_execution *execution, lua_State *lua,
                            struct script_inputs_range inputs)
{
    struct script_frame frame = {.level = 0};
    for (bool is_direct = true; script_frame_find(lua, frame.level + 1, &frame); is_direct = false) {
        struct script_executed_line *line = line_at(execution, frame.at);
        struct script_executed_call *call = base_arena_alloc(execution->arena, sizeof *call);
        *call = (struct script_executed_call){.callee = base_arena_copy(execution->arena, frame.call.callee),
                                              .is_index = frame.call.is_index,
                                              .is_direct = is_direct,
                                              .ordinal = next_ordinal(line, frame.call.callee),
                                              .number = line->call_count,
                                              .tick = line->last_tick,
                                              .inputs = inputs,
                                              .earlier = line->calls};
        line->calls = call;
    }
}

const struct script_executed_line *script_execution_find(const struct script_execution *execution,
                                                         struct script_line at)
{
    return base_map_get(&execution->lines, key_of(&at));
}

struct base_map_cursor script_execution_seek(const struct script_execution *execution, struct script_line at)
{
    at.task = 0;
    return base_map_seek(&execution->lines, key_of(&at));
}

const struct script_executed_line *script_execution_next(struct base_map_cursor *cursor,
                                                         struct script_line at)
{
    const struct script_executed_line *line = base_map_next(cursor);
    return line && memcmp(&line->at, &at, offsetof(struct script_line, task)) == 0 ? line : NULL;
}
