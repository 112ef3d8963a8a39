/* Names for the prompt's completion: the API's, and those of the run's own variables. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/prompt/prompt.h"

#include "sim/script/object.h"
#include "sim/script/prompt/scope.h"
#include "sim/script/run/run.h"

#include <string.h>

struct receiver {
    void (*add)(void *context, const char *name);
    void *context;
};

/* Pops the table. */
static void add_keys(lua_State *lua, struct receiver receiver)
{
    for (lua_pushnil(lua); lua_next(lua, -2) != 0; lua_pop(lua, 1)) {
        if (lua_type(lua, -2) == LUA_TSTRING && strcmp(lua_tostring(lua, -2), SCRIPT_PROMPT_NAME) != 0) {
            receiver.add(receiver.context, lua_tostring(lua, -2));
        }
    }
    lua_pop(lua, 1);
}

static void add_members(lua_State *lua, const struct script_class *class, char separator,
                        struct receiver receiver)
{
    if (separator == ':' && lua_rawgetp(lua, LUA_REGISTRYINDEX, class) == LUA_TTABLE) {
        add_keys(lua, receiver);
    }
    for (size_t slot = 0; separator == '.' && slot < class->field_count; slot++) {
        receiver.add(receiver.context, class->fields[slot]);
    }
}

/* Without a value, as after `c:leader():`, any class may be meant. */
static void add_of_object(lua_State *lua, const char *object, char separator, struct receiver receiver)
{
    static const struct script_class *const classes[] = {&script_cluster_class,
                                                         &script_member_class,
                                                         &script_client_class,
                                                         &script_lease_class,
                                                         &script_watch_class,
                                                         &script_load_class,
                                                         &script_handle_class,
                                                         &script_backup_class,
                                                         &script_app_class,
                                                         &script_discovery_class,
                                                         NULL};
    script_scope_push(lua, object);
    int value = lua_gettop(lua);
    if (lua_istable(lua, value)) {
        add_keys(lua, receiver);
        return;
    }

    for (const struct script_class *const *class = classes; *class; class ++) {
        if (lua_isnil(lua, value) || script_object_at(lua, value, *class)) {
            add_members(lua, *class, separator, receiver);
        }
    }
}

void script_prompt_complete(const struct script_run *run, const char *object, char separator,
                            void (*add)(void *context, const char *name), void *context)
{
    const struct receiver receiver = {add, context};
    lua_State *lua = run->state->lua;
    int top = lua_gettop(lua);
    if (!lua_checkstack(lua, LUA_MINSTACK)) {
        return;
    }

    if (separator == 0) {
        script_scope_push_names(lua);
        add_keys(lua, receiver);
        lua_pushglobaltable(lua);
        add_keys(lua, receiver);
    } else {
        add_of_object(lua, object, separator, receiver);
    }
    lua_settop(lua, top);
}
