/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/handle.h"

#include "sim/script/api.h"
#include "sim/script/assertions.h"
#include "sim/script/bindings/client.h"
#include "sim/script/catalogue/reliance.h"
#include "sim/script/lines/log.h"
#include "sim/script/run/setbacks.h"
#include "sim/script/run/tasks.h"
#include "sim/script/strict/results.h"

#include <assert.h>
#include <stdio.h>

/* A task's lone `false`, which the script may still read. The run's arena owns it.
 *
 * A script may also await a worker that has its own assertions, or whose effects it asserts afterwards. The worker's
 * `false` is then no failed check, unless its function returns a comparison. */
struct script_false_result {
    struct script_false_result *next;
    struct script_place place;
    bool is_read;
    bool is_comparison;
    bool has_asserted; /* The task has evaluated an assertion. */
    bool is_awaited;
    uint64_t assertion_count; /* The run's count when the script first awaited the task. */
};

/* Once the task has returned, the object's user value is its thread, whose stack holds the results. */
struct handle_object {
    struct script_task *task; /* NULL once it is done. */
    uint64_t task_number;
    bool is_cancelled;
    bool is_watched; /* A wait or a condition may depend on its end, and must then be evaluated again. */
    struct script_false_result *false_result; /* Or NULL. */
    struct script_signal end;
};

enum handle_field {
#define HANDLE_FIELD(name, text) FIELD_##name,
#include "sim/script/api.def"
    FIELD_COUNT
};

/* --- the task's side --- */

void script_handle_push(lua_State *lua, struct script_task *task)
{
    struct handle_object *handle = script_object_new(lua, &script_handle_class, sizeof *handle);
    *handle = (struct handle_object){.task = task, .task_number = task->number};
    (void)lua_rawgeti(lua, LUA_REGISTRYINDEX, task->reference);
    (void)lua_setiuservalue(lua, -2, 1);

    lua_pushvalue(lua, -1);
    task->handle = luaL_ref(lua, LUA_REGISTRYINDEX);
}

uint64_t script_handle_task_number(const void *handle)
{
    return ((const struct handle_object *)handle)->task_number;
}

static struct handle_object *handle_of(const struct script_run *run, const struct script_task *task)
{
    lua_State *lua = run->state->lua;
    (void)lua_rawgeti(lua, LUA_REGISTRYINDEX, task->handle);
    struct handle_object *handle = script_object_at(lua, -1, &script_handle_class);
    lua_pop(lua, 1);
    assert(handle && handle->task == task);
    return handle;
}

void script_handle_finish(struct script_run *run, struct script_task *task, bool is_cancelled)
{
    if (task->handle == 0) {
        return;
    }

    struct handle_object *handle = handle_of(run, task);
    handle->task = NULL;
    handle->is_cancelled = is_cancelled;
    luaL_unref(run->state->lua, LUA_REGISTRYINDEX, task->handle);
    task->handle = 0;
    run->has_changed |= is_cancelled || handle->is_watched;
    script_signal_raise(run, &handle->end);
}

void script_handle_note_false(struct script_run *run, const struct script_task *task)
{
    struct script_false_result *result = base_arena_alloc(run->arena, sizeof *result);
    *result = (struct script_false_result){.next = run->false_results,
                                           .place = task->place,
                                           .has_asserted = task->has_asserted,
                                           .is_comparison = script_returns_comparison(task->place.source,
                                                                                      task->function_line)};
    run->false_results = result;
    handle_of(run, task)->false_result = result;
}

const struct script_place *script_handle_unread_false(const struct script_run *run)
{
    const struct script_place *first = NULL;
    for (const struct script_false_result *result = run->false_results; result; result = result->next) {
        bool are_effects_asserted =
            result->is_awaited && (result->has_asserted || run->expects > result->assertion_count);
        bool is_worker = are_effects_asserted && !result->is_comparison;
        if (!result->is_read && !is_worker) {
            first = &result->place;
        }
    }
    return first;
}

/* --- the script's side --- */

int script_client_async(lua_State *lua)
{
    (void)script_client_self(lua, "async");
    const char *name = script_check_text(lua, 2, "cli:async(name, …)");
    struct script_run *run = script_state_of(lua)->run;
    if (!script_class_method(lua, &script_client_class, name)) {
        script_class_refuse(lua, &script_client_class, name);
    }
    lua_replace(lua, 2); /* client, method, arguments */
    lua_pushvalue(lua, 2);
    lua_insert(lua, 1);
    lua_remove(lua, 3); /* method, client, arguments */
    struct script_task *task = script_run_spawn(lua, run, lua_gettop(lua) - 1);
    script_reliance_use_task(lua, task);
    script_handle_push(lua, task);
    handle_of(run, task)->is_watched = true;
    return 1;
}

static bool is_done(struct script_run *run, struct script_wait *wait)
{
    const struct handle_object *handle = wait->object;
    (void)run;
    return !handle->task;
}

/* The handle is at index 1, and its task is done. Returns the number of results. */
static int push_results(lua_State *lua)
{
    const struct handle_object *handle = script_object_at(lua, 1, &script_handle_class);
    assert(!handle->task);
    if (handle->is_cancelled) {
        return script_push_error(lua, base_status_text(BASE_CANCELED), true);
    }

    (void)lua_getiuservalue(lua, 1, 1);
    lua_State *thread = lua_tothread(lua, -1);
    lua_pop(lua, 1);
    int count = lua_gettop(thread);
    luaL_checkstack(lua, count + LUA_MINSTACK, "too many results");
    luaL_checkstack(thread, 1, "too many results");
    for (int slot = 1; slot <= count; slot++) {
        lua_pushvalue(thread, slot);
        lua_xmove(thread, lua, 1);
    }
    script_setbacks_see_results(lua, lua_gettop(lua) - count + 1, 0); /* No later call repeats a request of cli:async. */
    return count;
}

static int end_await(lua_State *lua, int status, lua_KContext context)
{
    (void)status;
    (void)context;
    const struct handle_object *handle = script_object_at(lua, 1, &script_handle_class);
    struct script_false_result *result = handle->false_result;
    if (result && !script_result_is_discarded(lua, "await")) {
        result->is_read = true;
    } else if (result && !result->is_awaited) {
        result->is_awaited = true;
        result->assertion_count = script_run_check(lua, "handle:await")->expects;
    }
    return push_results(lua);
}

static int call_await(lua_State *lua)
{
    struct handle_object *handle = script_object_self(lua, &script_handle_class, "await");
    struct script_wait *wait = script_wait_begin(lua, "handle:await");
    if (handle->task == wait->task) {
        script_error(lua, "handle:await: a task cannot wait for itself");
    }

    script_results_used(lua);
    handle->is_watched = true;
    wait->is_true = is_done;
    wait->signal = &handle->end;
    wait->object = handle;
    return script_wait(lua, wait, UINT64_MAX, end_await);
}

static int call_cancel(lua_State *lua)
{
    const struct handle_object *handle = script_object_self(lua, &script_handle_class, "cancel");
    struct script_run *run = script_run_check(lua, "handle:cancel");
    struct script_task *task = handle->task;
    if (!task) {
        return 0;
    }

    script_line_log_act(run->lines);
    if (task->wait.is_waiting && task->wait.lock != 0) {
        sim_client_lock_abandon(run->world, task->wait.machine, task->wait.lock);
        task->wait.lock = 0;
    }
    if (task->cleanup != 0) {
        (void)lua_rawgeti(lua, LUA_REGISTRYINDEX, task->cleanup);
        (void)script_run_spawn(lua, run, 0);
    }
    script_task_cancel(run, task);
    if (task->thread == lua && lua_isyieldable(lua)) {
        run->state->has_waited = true;
        return lua_yield(lua, 0);
    }
    return 0;
}

static void get_handle(lua_State *lua, const void *object, size_t field)
{
    struct handle_object *handle = (struct handle_object *)(uintptr_t)object;
    handle->is_watched = true;
    if (field == FIELD_done) {
        lua_pushboolean(lua, !handle->task);
        return;
    }

    if (handle->false_result) {
        handle->false_result->is_read = true;
    }

    int first = lua_gettop(lua) + 1;
    if (!handle->task) {
        (void)push_results(lua);
    }
    lua_settop(lua, first + 1);

    bool has_failed = lua_isboolean(lua, first) && !lua_toboolean(lua, first);
    if (field == FIELD_value) {
        lua_pop(lua, 1);
    } else if (!has_failed) {
        lua_pushnil(lua);
    }
}

static void print_handle(const void *object, char out[64])
{
    const struct handle_object *handle = object;
    (void)snprintf(out, 64, "%s", handle->task ? "a call under way" : "a call that is over");
}

void script_handle_open(lua_State *lua)
{
    script_class_open(lua, &script_handle_class);
}

static const luaL_Reg handle_methods[] = {
#define HANDLE(name, written, text) {#name, call_##name},
#include "sim/script/api.def"
    {NULL, NULL}};

static const char *const handle_fields[] = {
#define HANDLE_FIELD(name, text) #name,
#include "sim/script/api.def"
};

const struct script_class script_handle_class = {
    .name = "handle",
    .methods = handle_methods,
    .fields = handle_fields,
    .field_count = FIELD_COUNT,
    .get = get_handle,
    .print = print_handle,
};
