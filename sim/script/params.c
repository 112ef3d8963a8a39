/* Scenario parameters: param() and declare_param(). */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/params.h"

#include "sim/base/duration.h"
#include "sim/base/memory.h"
#include "sim/script/cluster/description.h"
#include "sim/script/json.h"
#include "sim/script/needs.h"
#include "sim/script/regression/regression.h"
#include "sim/script/run/run.h"
#include "sim/script/sandbox/sandbox.h"
#include "sim/script/text.h"
#include "sim/script/value.h"

#include <stdio.h>
#include <stdlib.h>

/* The last --param of that name, or else a regression test's, or NULL. */
static const struct script_param *find_given(lua_State *lua, const char *name)
{
    const struct script_state *state = script_state_of(lua);
    for (uint32_t i = state->param_count; i-- > 0;) {
        if (strcmp(state->params[i].name, name) == 0) {
            return &state->params[i];
        }
    }
    return script_regression_param(lua, name);
}

/* Pushes the number in a text such as "5", "0.5" or "150ms". */
static bool push_number(lua_State *lua, const char *text)
{
#define VALUE(name, number, text) {#name, number},
    static const struct {
        const char *name;
        double value;
    } units[] = {
#include "sim/script/api.def"
    };
    char *end = NULL;
    if (lua_stringtonumber(lua, text) != 0) {
        return true;
    }
    double number = strtod(text, &end);
    for (size_t i = 0; end != text && i < sizeof units / sizeof units[0]; i++) {
        if (strcmp(end, units[i].name) == 0) {
            lua_pushnumber(lua, script_round(number * units[i].value));
            return true;
        }
    }
    return false;
}

static _Noreturn void refuse(lua_State *lua, const struct script_param *given, const char *found,
                             const char *expected)
{
    script_error(lua, "--param %.60s=%.60s: found \"%.60s\", expected %s", given->name, given->value, found,
                 expected);
}

/* Pushes `text` as a value of the type of the default, which is at index 2. */
static void push_typed(lua_State *lua, const struct script_param *given, const char *text)
{
    if (lua_isboolean(lua, 2)) {
        bool is_true = strcmp(text, "true") == 0;
        if (!is_true && strcmp(text, "false") != 0) {
            refuse(lua, given, text, "true or false");
        }
        lua_pushboolean(lua, is_true);
    } else if (lua_type(lua, 2) == LUA_TSTRING) {
        (void)lua_pushstring(lua, text);
    } else if (!push_number(lua, text)) {
        uint64_t duration_ns = 0;
        if (lua_type(lua, 2) != LUA_TNUMBER) {
            (void)lua_pushstring(lua, text); /* Without a default, "500m" may be meant for a program. */
        } else if (sim_duration_parse(text, SIM_DURATION_OPTION, &duration_ns)) {
            lua_pushnumber(lua, (double)duration_ns / 1e9);
        } else {
            refuse(lua, given, text, "a number, or one with a unit such as 150ms");
        }
    }
}

bool script_param_is_read(lua_State *lua, const char *name)
{
    const struct script_state *state = script_state_of(lua);
    for (uint32_t i = 0; i < state->drawn_count; i++) {
        if (strcmp(state->drawn[i].name, name) == 0) {
            return true;
        }
    }
    return false;
}

/* Records the first use of a parameter, whose value is on top of the stack. */
static void record_use(lua_State *lua, const char *name)
{
    struct script_state *state = script_state_of(lua);
    if (script_param_is_read(lua, name)) {
        return;
    }

    script_push_tostring(lua, -1);
    const char *value = lua_tostring(lua, -1);
    if (state->drawn_count == state->drawn_capacity) {
        size_t old_size = state->drawn_capacity * sizeof *state->drawn;
        state->drawn_capacity = state->drawn_capacity == 0 ? 32 : state->drawn_capacity * 2;
        size_t size = state->drawn_capacity * sizeof *state->drawn;
        state->drawn = base_resize(&sim_memory, state->drawn, old_size, size);
    }
    state->drawn[state->drawn_count++] = (struct script_param){sim_copy_text(name), sim_copy_text(value)};
    if (state->run) {
        char text[256];
        (void)snprintf(text, sizeof text, "param %.80s=%.160s", name, value);
        sim_world_note(state->run->world, text);
    }
    lua_pop(lua, 1);
}

bool script_push_cluster_defaults(lua_State *lua)
{
    const char *text = script_target(lua)->cluster_defaults;
    if (text) {
        lua_pushcfunction(lua, script_json_decode);
        (void)lua_pushstring(lua, text);
        lua_call(lua, 1, 1);
    }
    return text != NULL;
}

int script_call_param(lua_State *lua)
{
    const char *name = script_check_text(lua, 1, "param(name, default)");
    lua_settop(lua, 2);
    /* A fuzzer draws such options as parameters, and derives its timing from them. */
    if (script_push_cluster_defaults(lua) && lua_getfield(lua, -1, name) == lua_type(lua, 2)) {
        lua_replace(lua, 2);
    }
    if (script_description_push(lua, "cluster") && lua_getfield(lua, -1, name) == lua_type(lua, 2)) {
        lua_replace(lua, 2);
    }
    lua_settop(lua, 2);
    const struct script_param *given = find_given(lua, name);
    if (given) {
        push_typed(lua, given, given->value);
    }
    record_use(lua, name);
    return 1;
}

void script_param_override(lua_State *lua, const char *name, bool is_flag)
{
    if (!find_given(lua, name)) {
        return;
    }
    if (lua_isnil(lua, -1)) {
        lua_newtable(lua);
        lua_replace(lua, -2);
    }
    if (lua_istable(lua, -1)) {
        lua_pushcfunction(lua, script_call_param);
        (void)lua_pushstring(lua, name);
        if (is_flag) {
            lua_pushboolean(lua, false);
        }
        lua_call(lua, 1 + is_flag, 1);
        lua_setfield(lua, -2, name);
    }
}

/* Stack of declare_param(). */
enum { NAME = 1, OPTIONS, ACCEPTED, CHOICES };

static const char *check_value(lua_State *lua, int index, const struct script_path *path)
{
    if (lua_type(lua, index) != LUA_TSTRING) {
        char found[96];
        script_describe(lua, index, found);
        script_path_error(lua, path, "found %s, expected a string", found);
    }
    return lua_tostring(lua, index);
}

/* Adds the words of that list in the options to ACCEPTED, and leaves the list on the stack. */
static void accept_words(lua_State *lua, const struct script_path *path, const char *field)
{
    struct script_path inner = script_path_in(path, field);
    if (lua_getfield(lua, OPTIONS, field) != LUA_TTABLE) {
        lua_pop(lua, 1);
        lua_newtable(lua);
    }
    for (lua_Integer i = 1, count = luaL_len(lua, -1); i <= count; i++) {
        (void)lua_geti(lua, -1, i);
        (void)check_value(lua, -1, &inner);
        lua_pushboolean(lua, true);
        lua_settable(lua, ACCEPTED);
    }
}

static void check_word(lua_State *lua, const struct script_param *given, const char *word)
{
    enum { ROOM = SCRIPT_TEXT_MAX / 2 };
    if (lua_getfield(lua, ACCEPTED, word) != LUA_TNIL) {
        lua_pop(lua, 1);
        return;
    }
    char expected[ROOM + 32] = "one of ";
    lua_Integer count = luaL_len(lua, CHOICES);
    for (lua_Integer i = 1; i <= count; i++) {
        size_t used = strlen(expected);
        (void)lua_geti(lua, CHOICES, i);
        if (used + lua_rawlen(lua, -1) > ROOM) {
            (void)snprintf(expected + used, sizeof expected - used, " and %lld more",
                           (long long)(count - i + 1));
            break;
        }
        (void)snprintf(expected + used, sizeof expected - used, "%s%s", i > 1 ? ", " : "",
                       lua_tostring(lua, -1));
        lua_pop(lua, 1);
    }
    refuse(lua, given, word, expected);
}

static void check_list(lua_State *lua, const struct script_param *given)
{
    for (const char *word = given->value; *word != '\0';) {
        size_t size = strcspn(word, ",");
        if (size > 0) {
            check_word(lua, given, lua_pushlstring(lua, word, size));
            lua_pop(lua, 1);
        }
        word += size + (word[size] == ',');
    }
}

int script_call_declare_param(lua_State *lua)
{
    struct options {
        bool is_list;
    } options = {0};
    static const struct script_key keys[] = {
        {.name = "values", .type = SCRIPT_TABLE},
        {.name = "unlisted", .type = SCRIPT_TABLE},
        {.name = "list", .type = SCRIPT_BOOL, .offset = offsetof(struct options, is_list)},
    };
    static const char call[] = "declare_param(name, options)";
    const struct script_path path = {.call = "declare_param"};
    const char *name = script_check_text(lua, NAME, call);
    if (!lua_istable(lua, OPTIONS)) {
        script_argument_error(lua, OPTIONS, call, "a table");
    }
    lua_settop(lua, OPTIONS);
    script_read_table(lua, OPTIONS, &path, keys, sizeof keys / sizeof keys[0], &options);
    lua_newtable(lua);
    accept_words(lua, &path, "values"); /* CHOICES, which an error suggests. */
    accept_words(lua, &path, "unlisted");

    const struct script_param *given = find_given(lua, name);
    if (given && luaL_len(lua, CHOICES) > 0) {
        options.is_list ? check_list(lua, given) : check_word(lua, given, given->value);
    }
    (void)lua_pushstring(lua, given ? given->value : NULL);
    return 1;
}
