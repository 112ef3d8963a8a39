/* Scenario parameters: param() and declare_param(). */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/params.h"

#include "sim/base/duration.h"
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

/* Its address is the registry's key for the declarations, a table by parameter name. */
static const char declarations;

static char *copy_text(const char *text)
{
    size_t size = strlen(text) + 1;
    return memcpy(base_alloc(&script_memory, size), text, size);
}

static void free_param(struct script_param param)
{
    free((void *)(uintptr_t)param.name);
    free((void *)(uintptr_t)param.value);
}

/* Pushes a field of the parameter's declaration, or nil, and returns its type. */
static int push_declared(lua_State *lua, const char *name, const char *field)
{
    int top = lua_gettop(lua);
    if (lua_rawgetp(lua, LUA_REGISTRYINDEX, &declarations) != LUA_TTABLE ||
        lua_getfield(lua, -1, name) != LUA_TTABLE) {
        lua_pushnil(lua);
    } else {
        (void)lua_getfield(lua, -1, field);
    }
    lua_replace(lua, top + 1);
    lua_settop(lua, top + 1);
    return lua_type(lua, -1);
}

/* The result lives as long as the declaration. */
static const char *alias_of(lua_State *lua, const char *name)
{
    const char *alias = push_declared(lua, name, "alias") == LUA_TSTRING ? lua_tostring(lua, -1) : name;
    lua_pop(lua, 1);
    return alias;
}

/* Looks `value` up in one of the declaration's maps. Returns NULL if it is not there. */
static const char *translate(lua_State *lua, const char *name, const char *map, const char *value)
{
    int top = lua_gettop(lua);
    bool is_found =
        push_declared(lua, name, map) == LUA_TTABLE && lua_getfield(lua, -1, value) == LUA_TSTRING;
    const char *found = is_found ? lua_tostring(lua, -1) : NULL;
    lua_settop(lua, top);
    return found;
}

/* The last --param under either name of the parameter, or else a regression test's, or NULL. */
static const struct script_param *find_given(lua_State *lua, const char *name)
{
    const struct script_state *state = script_state_of(lua);
    const char *alias = alias_of(lua, name);
    for (uint32_t i = state->param_count; i-- > 0;) {
        if (strcmp(state->params[i].name, name) == 0 || strcmp(state->params[i].name, alias) == 0) {
            return &state->params[i];
        }
    }
    const struct script_param *pinned = script_regression_param(lua, name);
    return pinned ? pinned : script_regression_param(lua, alias);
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

/* Records the first use of a parameter, whose value is on top of the stack. */
static void record_use(lua_State *lua, const char *name)
{
    struct script_state *state = script_state_of(lua);
    script_push_tostring(lua, -1);
    const char *value = lua_tostring(lua, -1);
    for (uint32_t i = 0; i < state->drawn_count; i++) {
        if (strcmp(state->drawn[i].name, name) == 0) {
            lua_pop(lua, 1);
            return;
        }
    }
    const char *alias = alias_of(lua, name);
    const char *shown = translate(lua, name, "shown", value);
    if (state->drawn_count == state->drawn_capacity) {
        size_t old_size = state->drawn_capacity * sizeof *state->drawn;
        state->drawn_capacity = state->drawn_capacity == 0 ? 32 : state->drawn_capacity * 2;
        size_t size = state->drawn_capacity * sizeof *state->drawn;
        state->drawn = base_resize(&script_memory, state->drawn, old_size, size);
        state->aliases = base_resize(&script_memory, state->aliases, old_size, size);
    }
    state->aliases[state->drawn_count] =
        (struct script_param){.name = alias == name ? NULL : copy_text(alias),
                              .value = shown ? copy_text(shown) : NULL};
    state->drawn[state->drawn_count++] = (struct script_param){copy_text(name), copy_text(value)};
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
        const char *meant = translate(lua, name, "meant", given->value);
        push_typed(lua, given, meant ? meant : given->value);
    }
    record_use(lua, name);
    return 1;
}

void script_param_override_flag(lua_State *lua, const char *name)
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
        lua_pushboolean(lua, false);
        lua_call(lua, 2, 1);
        lua_setfield(lua, -2, name);
    }
}

/* Stack of declare_param(). */
enum { NAME = 1, OPTIONS, DECLARATION, MEANT, SHOWN, CHOICES };

static void set_text(lua_State *lua, int table, const char *key, const char *value)
{
    (void)lua_pushstring(lua, value);
    lua_setfield(lua, table, key);
}

static const char *check_value(lua_State *lua, int index, const struct script_path *path)
{
    if (lua_type(lua, index) != LUA_TSTRING) {
        char found[96];
        script_describe(lua, index, found);
        script_path_error(lua, path, "found %s, expected a string", found);
    }
    return lua_tostring(lua, index);
}

/* Fills MEANT, which maps each accepted word to a value; SHOWN, which maps values to their aliases; and CHOICES,
 * the words to suggest. */
static void read_values(lua_State *lua, const struct script_path *path)
{
    struct script_path inner = script_path_in(path, "values");
    int values = lua_gettop(lua) + 1;
    lua_Integer count = lua_getfield(lua, OPTIONS, "values") == LUA_TTABLE ? luaL_len(lua, values) : 0;
    bool has_aliases = lua_getfield(lua, OPTIONS, "value_aliases") == LUA_TTABLE;
    for (lua_Integer i = 1; i <= count; i++) {
        (void)lua_geti(lua, values, i);
        const char *value = check_value(lua, -1, &inner);
        const char *shown = value;
        if (has_aliases && lua_getfield(lua, values + 1, value) != LUA_TNIL) {
            struct script_path aliases = script_path_in(path, "value_aliases");
            shown = check_value(lua, -1, &aliases);
            set_text(lua, SHOWN, value, shown);
            set_text(lua, MEANT, shown, value);
        }
        set_text(lua, MEANT, value, value);
        (void)lua_pushstring(lua, shown);
        lua_seti(lua, CHOICES, i);
        lua_settop(lua, values + 1);
    }
    lua_settop(lua, CHOICES);
}

static void read_unlisted(lua_State *lua, const struct script_path *path)
{
    struct script_path inner = script_path_in(path, "unlisted");
    lua_Integer count = lua_getfield(lua, OPTIONS, "unlisted") == LUA_TTABLE ? luaL_len(lua, -1) : 0;
    for (lua_Integer i = 1; i <= count; i++) {
        (void)lua_geti(lua, -1, i);
        const char *value = check_value(lua, -1, &inner);
        set_text(lua, MEANT, value, value);
        lua_pop(lua, 1);
    }
    lua_pop(lua, 1);
}

static void check_word(lua_State *lua, const struct script_param *given, const char *word)
{
    enum { ROOM = SCRIPT_TEXT_MAX / 2 };
    if (lua_getfield(lua, MEANT, word) != LUA_TNIL) {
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
        const char *alias;
        bool is_list;
    } options = {0};
    static const struct script_key keys[] = {
        {.name = "values", .type = SCRIPT_TABLE},
        {.name = "unlisted", .type = SCRIPT_TABLE},
        {.name = "list", .type = SCRIPT_BOOL, .offset = offsetof(struct options, is_list)},
        {.name = "alias", .type = SCRIPT_TEXT, .offset = offsetof(struct options, alias)},
        {.name = "value_aliases", .type = SCRIPT_TABLE},
    };
    static const char call[] = "declare_param(name, options)";
    const struct script_path path = {.call = "declare_param"};
    const char *name = script_check_text(lua, NAME, call);
    if (!lua_istable(lua, OPTIONS)) {
        script_argument_error(lua, OPTIONS, call, "a table");
    }
    lua_settop(lua, OPTIONS);
    script_read_table(lua, OPTIONS, &path, keys, sizeof keys / sizeof keys[0], &options);
    for (int table = DECLARATION; table <= CHOICES; table++) {
        lua_newtable(lua);
    }
    read_values(lua, &path);
    read_unlisted(lua, &path);
    if (options.is_list && lua_getfield(lua, OPTIONS, "value_aliases") != LUA_TNIL) {
        script_path_error(lua, &path, "found value_aliases, expected none for a list");
    }
    set_text(lua, DECLARATION, "alias", options.alias);
    lua_pushvalue(lua, MEANT);
    lua_setfield(lua, DECLARATION, "meant");
    lua_pushvalue(lua, SHOWN);
    lua_setfield(lua, DECLARATION, "shown");
    if (lua_rawgetp(lua, LUA_REGISTRYINDEX, &declarations) != LUA_TTABLE) {
        lua_newtable(lua);
        lua_pushvalue(lua, -1);
        lua_rawsetp(lua, LUA_REGISTRYINDEX, &declarations);
    }
    lua_pushvalue(lua, DECLARATION);
    lua_setfield(lua, -2, name);

    const struct script_param *given = find_given(lua, name);
    if (given && luaL_len(lua, CHOICES) > 0) {
        options.is_list ? check_list(lua, given) : check_word(lua, given, given->value);
    }
    (void)lua_pushstring(lua, given ? given->value : NULL);
    return 1;
}

void script_params_use_aliases(struct script_state *state)
{
    for (uint32_t i = 0; i < state->drawn_count; i++) {
        struct script_param used = state->drawn[i];
        struct script_param alias = state->aliases[i];
        state->drawn[i].name = alias.name ? alias.name : used.name;
        state->drawn[i].value = alias.value ? alias.value : used.value;
        free_param((struct script_param){alias.name ? used.name : NULL, alias.value ? used.value : NULL});
    }
    free(state->aliases);
    state->aliases = NULL;
}

void script_params_free_aliases(struct script_state *state)
{
    for (uint32_t i = 0; state->aliases && i < state->drawn_count; i++) {
        free_param(state->aliases[i]);
    }
    free(state->aliases);
}
