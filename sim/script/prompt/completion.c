/* Names for the prompt's completion: the API's, and those of the run's own variables. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/prompt/prompt.h"

#include "sim/base/affixes.h"
#include "sim/script/object.h"
#include "sim/script/prompt/scope.h"
#include "sim/script/run/run.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

enum { NAME_BYTES = 64 };

struct receiver {
    void (*add)(void *context, const char *name);
    void *context;
};

/* `class` is "" for a global. */
static bool is_internal_call(const char *class, const char *name)
{
    uint32_t count = 0;
    const struct script_api_line *lines = script_api(&count);
    for (const struct script_api_line *line = lines; line < lines + count; line++) {
        bool is_of_class = class[0] == '\0' ? line->of[0] == '\0' : strstr(line->of, class) != NULL;
        if (is_of_class && strcmp(line->name, name) == 0) {
            return line->is_internal;
        }
    }
    return false;
}

/* Pops the table. `of` is its class, "" for the globals, or NULL if it is the user's own. */
static void add_keys(lua_State *lua, const char *of, struct receiver receiver)
{
    for (lua_pushnil(lua); lua_next(lua, -2) != 0; lua_pop(lua, 1)) {
        const char *key = lua_type(lua, -2) == LUA_TSTRING ? lua_tostring(lua, -2) : NULL;
        if (key && strcmp(key, SCRIPT_PROMPT_NAME) != 0 && !(of && is_internal_call(of, key))) {
            receiver.add(receiver.context, key);
        }
    }
    lua_pop(lua, 1);
}

static void add_members(lua_State *lua, const struct script_class *class, char separator,
                        struct receiver receiver)
{
    if (separator == ':' && lua_rawgetp(lua, LUA_REGISTRYINDEX, class) == LUA_TTABLE) {
        add_keys(lua, class->name, receiver);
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
        add_keys(lua, NULL, receiver);
        return;
    }

    for (const struct script_class *const *class = classes; *class; class ++) {
        if (lua_isnil(lua, value) || script_object_at(lua, value, *class)) {
            add_members(lua, *class, separator, receiver);
        }
    }
}

/* Copies the name that ends at `end`, which may be empty. */
static void name_before(const char *text, size_t end, char out[NAME_BYTES])
{
    size_t start = end;
    while (start > 0 && (isalnum((unsigned char)text[start - 1]) || text[start - 1] == '_')) {
        start--;
    }
    (void)snprintf(out, NAME_BYTES, "%.*s", (int)(end - start), text + start);
}

static size_t without_spaces(const char *text, size_t end)
{
    while (end > 0 && text[end - 1] == ' ') {
        end--;
    }
    return end;
}

/* The length of the text up to and including the innermost bracket that is open at `end`, or 0. */
static size_t open_bracket(const char *text, size_t end)
{
    for (int depth = 0; end > 0; end--) {
        if (strchr(")}]", text[end - 1])) {
            depth++;
        } else if (strchr("({[", text[end - 1]) && depth-- == 0) {
            break;
        }
    }
    return end;
}

/* Returns false unless a key of a table may follow the text. The table is an argument of the function `out`. */
static bool find_callee(const char *text, char out[NAME_BYTES])
{
    size_t end = without_spaces(text, strlen(text));
    size_t table = open_bracket(text, end);
    if (table == 0 || text[table - 1] != '{' || !strchr("{,", text[end - 1])) {
        return false;
    }

    end = without_spaces(text, table - 1);
    size_t call = open_bracket(text, end);
    if (call > 0 && text[call - 1] == '(' && strchr("(,", text[end - 1])) {
        end = without_spaces(text, call - 1);
    }
    name_before(text, end, out);
    return out[0] != '\0';
}

/* Returns false if the function has no options. */
static bool add_options(const char *function, struct receiver receiver)
{
    uint32_t count = 0;
    bool has_any = false;
    const struct script_api_line *options = script_api_options(&count);
    for (const struct script_api_line *option = options; option < options + count; option++) {
        const char *method = sim_after_prefix(option->of, "member_");
        bool is_of_function = strcmp(option->of, function) == 0 || (method && strcmp(method, function) == 0);
        if (is_of_function && !option->is_internal) {
            receiver.add(receiver.context, option->name);
            has_any = true;
        }
    }
    return has_any;
}

void script_prompt_complete(const struct script_run *run, const char *before, bool has_begun_name,
                            void (*add)(void *context, const char *name), void *context)
{
    const struct receiver receiver = {add, context};
    lua_State *lua = run->state->lua;
    int top = lua_gettop(lua);
    if (!lua_checkstack(lua, LUA_MINSTACK)) {
        return;
    }

    char name[NAME_BYTES];
    size_t length = strlen(before);
    bool is_concatenation = sim_ends_with(before, "..");
    if (length > 0 && strchr(".:", before[length - 1]) && !is_concatenation) {
        name_before(before, length - 1, name);
        add_of_object(lua, name, before[length - 1], receiver);
    } else if (!(find_callee(before, name) && add_options(name, receiver)) && has_begun_name) {
        script_scope_push_names(lua);
        add_keys(lua, NULL, receiver);
        lua_pushglobaltable(lua);
        add_keys(lua, "", receiver);
    }
    lua_settop(lua, top);
}
