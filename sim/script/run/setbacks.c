/* The setbacks form a list in the run's arena, the newest first. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/run/setbacks.h"

#include "core/base/hash.h"
#include "sim/script/assertions.h"
#include "sim/script/strict/replies.h"

enum {
    ARGUMENTS_MAX = 3,    /* After the receiver. A binding may have pushed other values above them. */
    RETRY_DISTANCE = 256, /* A retry is looked for only among so many of the newest setbacks. */
};

struct script_setback {
    struct script_setback *next;
    uint64_t number; /* From 1, in their order. */
    uint64_t task;
    uint64_t attempt; /* With its place. */
};

static struct script_run *counting_run(lua_State *lua)
{
    struct script_run *run = script_state_of(lua)->run;
    return run && run->current && run->scenario->expect_count > 0 ? run : NULL;
}

/* A helper that is called from two lines makes two different attempts, so every frame counts. */
static uint64_t with_place(lua_State *lua, uint64_t attempt)
{
    lua_Debug frame;
    for (int level = 1; lua_getstack(lua, level, &frame) == 1; level++) {
        (void)lua_getinfo(lua, "Sl", &frame);
        attempt = base_hash_i64(base_hash_bytes(attempt, base_bytes_of(frame.short_src)), frame.currentline);
    }
    return attempt;
}

uint64_t script_setbacks_attempt(lua_State *lua)
{
    struct script_run *run = counting_run(lua);
    if (!run) {
        return 0;
    }

    uint64_t attempt = 1;
    for (int index = 2; index <= lua_gettop(lua) && index <= ARGUMENTS_MAX + 1; index++) {
        if (lua_type(lua, index) == LUA_TSTRING) {
            struct base_bytes text = {0};
            text.data = (const uint8_t *)lua_tolstring(lua, index, &text.size);
            attempt = base_hash_bytes(attempt, text);
        } else if (lua_isinteger(lua, index)) {
            attempt = base_hash_i64(attempt, lua_tointeger(lua, index));
        }
    }
    if (!run->setbacks || !script_is_called_by_scenario(lua)) {
        return attempt;
    }

    uint64_t placed = with_place(lua, attempt);
    struct script_setback **at = &run->setbacks;
    for (int distance = 0; *at && distance < RETRY_DISTANCE; distance++, at = &(*at)->next) {
        if ((*at)->attempt == placed && (*at)->task == run->current->number) {
            *at = (*at)->next;
            break;
        }
    }
    return attempt;
}

void script_setbacks_add(lua_State *lua, uint64_t attempt)
{
    script_failure_returned(lua);

    struct script_run *run = counting_run(lua);
    if (!run || !script_is_called_by_scenario(lua)) {
        return;
    }

    struct script_setback *setback = base_arena_alloc(run->arena, sizeof *setback);
    *setback = (struct script_setback){.next = run->setbacks,
                                       .number = ++run->setback_count,
                                       .task = run->current->number,
                                       .attempt = with_place(lua, attempt)};
    run->setbacks = setback;
}

void script_setbacks_see_results(lua_State *lua, int first, uint64_t attempt)
{
    bool is_false = lua_gettop(lua) > first && lua_isboolean(lua, first) && !lua_toboolean(lua, first);
    if (is_false && lua_checkstack(lua, 2) && script_reply_kind(lua, first + 1) == SCRIPT_REPLY_ERROR) {
        script_setbacks_add(lua, attempt);
    }
}

/* --- methods that are written in Lua --- */

/* The attempt is at the bottom of the stack, and the results are above it. */
static int end_wrapped(lua_State *lua, int status, lua_KContext context)
{
    (void)status;
    (void)context;
    script_setbacks_see_results(lua, 2, (uint64_t)lua_tointeger(lua, 1));
    return lua_gettop(lua) - 1;
}

static int call_wrapped(lua_State *lua)
{
    int argument_count = lua_gettop(lua);
    lua_pushinteger(lua, (lua_Integer)script_setbacks_attempt(lua));
    lua_pushvalue(lua, lua_upvalueindex(1));
    lua_rotate(lua, 1, 2);
    lua_callk(lua, argument_count, LUA_MULTRET, 0, end_wrapped);
    return end_wrapped(lua, LUA_OK, 0);
}

void script_setbacks_wrap(lua_State *lua)
{
    lua_pushcclosure(lua, call_wrapped, 1);
}

/* --- eventually --- */

uint64_t script_setbacks_mark(const struct script_run *run)
{
    return run->setback_count;
}

void script_setbacks_forgive(struct script_run *run, uint64_t mark)
{
    struct script_setback **at = &run->setbacks;
    while (run->current && *at && (*at)->number > mark) {
        if ((*at)->task == run->current->number) {
            *at = (*at)->next;
        } else {
            at = &(*at)->next;
        }
    }
}

bool script_has_run_undisturbed(const struct script_run *run)
{
    for (const struct script_task *task = run->tasks; task; task = task->next) {
        if (task->is_in_scenario) {
            return false;
        }
    }
    return run->has_returned && !run->abandoned && !run->setbacks;
}
