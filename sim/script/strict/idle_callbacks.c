/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/strict/idle_callbacks.h"

#include "sim/world/ending/evidence/intent.h"

/* A trigger's callback, or a function that it closes over. In the run's arena. */
struct trigger_function {
    const struct trigger_function *next;
    const bool *has_fired;
    const struct script_source *source;
    struct script_line_span span;
};

/* The registry key of the run's newest trigger_function. */
static const char trigger_functions_key;

static const struct trigger_function *newest_trigger_function(lua_State *lua)
{
    (void)lua_rawgetp(lua, LUA_REGISTRYINDEX, &trigger_functions_key);
    const struct trigger_function *newest = lua_touserdata(lua, -1);
    lua_pop(lua, 1);
    return newest;
}

static bool is_same_function(const struct trigger_function *left, const struct trigger_function *right)
{
    return left->source == right->source && left->span.first_line == right->span.first_line &&
           left->span.last_line == right->span.last_line;
}

/* Adds the function on top of the stack, and those that it closes over. */
static void add_trigger_function(lua_State *lua, const bool *has_fired)
{
    lua_Debug function;
    lua_pushvalue(lua, -1);
    (void)lua_getinfo(lua, ">S", &function);
    const struct trigger_function own = {.next = newest_trigger_function(lua),
                                         .has_fired = has_fired,
                                         .source = script_source_named(script_state_of(lua)->sources,
                                                                       function.source),
                                         .span = {(uint32_t)function.linedefined,
                                                  (uint32_t)function.lastlinedefined}};
    if (!own.source || !own.source->tree || !lua_checkstack(lua, 2)) {
        return;
    }

    for (const struct trigger_function *known = own.next; known && known->has_fired == has_fired;
         known = known->next) {
        if (is_same_function(known, &own)) {
            return;
        }
    }

    struct trigger_function *kept = base_arena_alloc(script_state_of(lua)->run->arena, sizeof *kept);
    *kept = own;
    lua_pushlightuserdata(lua, kept);
    lua_rawsetp(lua, LUA_REGISTRYINDEX, &trigger_functions_key);

    for (int slot = 1; lua_getupvalue(lua, -1, slot); slot++) {
        if (lua_isfunction(lua, -1)) {
            add_trigger_function(lua, has_fired);
        }
        lua_pop(lua, 1);
    }
}

void script_callback_note(lua_State *lua, int index, const bool *has_fired)
{
    const struct script_run *run = script_state_of(lua)->run;
    if (!run->evaluated || !sim_intends(run->world, SIM_INTENT_IDLE_TRIGGER)) {
        return;
    }

    lua_pushvalue(lua, index);
    add_trigger_function(lua, has_fired);
    lua_pop(lua, 1);
}

static bool is_of_fired_trigger(const struct trigger_function *all, const struct trigger_function *function)
{
    for (; all; all = all->next) {
        if (*all->has_fired && is_same_function(all, function)) {
            return true;
        }
    }
    return false;
}

void script_idle_callbacks_find(const struct script_run *run, struct script_named_functions *out)
{
    const struct trigger_function *all = newest_trigger_function(run->state->lua);
    for (const struct trigger_function *function = all; function; function = function->next) {
        if (!is_of_fired_trigger(all, function)) {
            script_named_functions_add_span(out, function->source, function->span);
        }
    }

    for (uint32_t slot = 0; slot < out->count; slot++) {
        script_named_functions_follow(out, slot);
    }
}
