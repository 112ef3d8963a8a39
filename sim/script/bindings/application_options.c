/* Reads the table of c:app and a:restart: a command line, followed by named options. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/compare.h"
#include "sim/script/bindings/application.h"

#include <stdlib.h>

enum { ITEMS_MAX = 256 };

struct reading {
    lua_State *lua;
    struct base_arena *arena;
    struct script_path path;
};

static struct base_bytes copy_bytes(const struct reading *reading, int index)
{
    size_t size = 0;
    lua_pushvalue(reading->lua, index); /* Converting a number in place would confuse lua_next. */
    const char *text = lua_tolstring(reading->lua, -1, &size);
    struct base_bytes copy = {memcpy(base_arena_alloc(reading->arena, size + 1), text, size + 1), size};
    lua_pop(reading->lua, 1);
    return copy;
}

static _Noreturn void refuse(const struct reading *reading, const char *key, int index, const char *expected)
{
    char found[96];
    struct script_path path = key ? script_path_in(&reading->path, key) : reading->path;
    script_describe(reading->lua, index, found);
    script_path_error(reading->lua, &path, "found %s, expected %s", found, expected);
}

static const char *copy_text(const struct reading *reading, const char *key, int index)
{
    struct base_bytes text =
        lua_isstring(reading->lua, index) ? copy_bytes(reading, index) : (struct base_bytes){0};
    if (!text.data || strlen((const char *)text.data) != text.size) {
        refuse(reading, key, index, "a string without zero bytes, or a number");
    }
    return (const char *)text.data;
}

static const char **new_list(const struct reading *reading, const char *key, size_t count)
{
    if (count > ITEMS_MAX) {
        struct script_path path = key ? script_path_in(&reading->path, key) : reading->path;
        script_path_error(reading->lua, &path, "found more than %d items, which is the limit", ITEMS_MAX);
    }
    const char **list = base_arena_alloc(reading->arena, (count + 1) * sizeof *list);
    list[count] = NULL;
    return list;
}

static size_t count_entries(lua_State *lua, int table, bool only_numbered)
{
    size_t count = 0;
    for (lua_pushnil(lua); lua_next(lua, table) != 0; lua_pop(lua, 1)) {
        count += !only_numbered || lua_type(lua, -2) == LUA_TNUMBER;
    }
    return count;
}

/* A string or a list of them. The command line has no `key`; a nil in it is reported, not skipped. */
static const char *const *read_list(const struct reading *reading, const char *key, int index)
{
    lua_State *lua = reading->lua;
    bool is_list = lua_istable(lua, index);
    size_t count = is_list ? count_entries(lua, index, key == NULL) : 1;
    const char **list = new_list(reading, key, count);
    for (size_t i = 0; i < count; i++) {
        is_list ? (void)lua_rawgeti(lua, index, (lua_Integer)i + 1) : lua_pushvalue(lua, index);
        list[i] = copy_text(reading, key, lua_gettop(lua));
        lua_pop(lua, 1);
    }
    return list;
}

/* Sorted, because the order of a Lua table must not reach the run. */
static const char **read_names(const struct reading *reading, const char *key, int table, size_t *count)
{
    lua_State *lua = reading->lua;
    const char **names = new_list(reading, key, count_entries(lua, table, false));
    *count = 0;
    for (lua_pushnil(lua); lua_next(lua, table) != 0; lua_pop(lua, 1)) {
        if (lua_type(lua, -2) != LUA_TSTRING) {
            refuse(reading, key, table, "a table with names as keys");
        }
        names[(*count)++] = copy_text(reading, key, lua_gettop(lua) - 1);
    }
    qsort(names, *count, sizeof *names, sim_compare_texts);
    return names;
}

static const char *const *read_environment(const struct reading *reading, int table)
{
    lua_State *lua = reading->lua;
    size_t count = 0;
    const char **settings = read_names(reading, "env", table, &count);
    for (size_t i = 0; i < count; i++) {
        (void)lua_pushstring(lua, settings[i]);
        if (settings[i][0] == '\0' || strchr(settings[i], '=')) {
            refuse(reading, "env", lua_gettop(lua), "the name of a variable");
        }
        if (lua_rawget(lua, table) != LUA_TBOOLEAN || lua_toboolean(lua, -1)) {
            (void)lua_pushfstring(lua, "%s=%s", settings[i], copy_text(reading, "env", lua_gettop(lua)));
            settings[i] = copy_text(reading, "env", lua_gettop(lua));
        }
        lua_settop(lua, table);
    }
    return settings;
}

static void read_files(const struct reading *reading, int table, struct sim_app_options *out)
{
    lua_State *lua = reading->lua;
    size_t count = 0;
    const char **paths = read_names(reading, "files", table, &count);
    struct sim_app_file *files = base_arena_alloc(reading->arena, (count + 1) * sizeof *files);
    for (size_t i = 0; i < count; i++) {
        (void)lua_pushstring(lua, paths[i]);
        if (paths[i][0] != '/') {
            refuse(reading, "files", lua_gettop(lua), "an absolute path");
        }
        (void)lua_rawget(lua, table);
        if (!lua_isstring(lua, -1)) {
            refuse(reading, "files", lua_gettop(lua), "the file's content as a string");
        }
        files[i] = (struct sim_app_file){.path = paths[i], .bytes = copy_bytes(reading, -1)};
        lua_pop(lua, 1);
    }
    out->files = files;
    out->file_count = (uint32_t)count;
}

static enum sim_final_state read_final_state(const struct reading *reading, int index)
{
    static const char *const names[SIM_FINAL_COUNT] = {SIM_FINAL_STATE_NAMES};
    const char *name = lua_tostring(reading->lua, index);
    for (int state = SIM_FINAL_RUNNING; name && state < SIM_FINAL_COUNT; state++) {
        if (strcmp(name, names[state]) == 0) {
            return (enum sim_final_state)state;
        }
    }
    refuse(reading, "final", index, "one of: running, completed, any");
}

static void read_stop_statuses(const struct reading *reading, int index, struct sim_exit_messages *out)
{
    for (const char *const *text = read_list(reading, "stop", index); *text; text++) {
        (void)lua_pushstring(reading->lua, *text);
        int is_whole = 0;
        lua_Integer status = lua_tointegerx(reading->lua, -1, &is_whole);
        if (!is_whole || status < 0 || status > SIM_EXIT_STATUS_MAX) {
            refuse(reading, "stop", lua_gettop(reading->lua),
                   "an exit status from 0 to 255, or a list of them");
        }
        out->is_stop_status[status] = true;
        lua_pop(reading->lua, 1);
    }
}

static struct sim_exit_messages read_exits(const struct reading *outer, int table)
{
    static const char *const names[SIM_DAMAGE_KIND_COUNT] = {SIM_DAMAGE_KIND_NAMES};
    const struct reading reading = {outer->lua, outer->arena, script_path_in(&outer->path, "exits")};
    struct script_key keys[] = {[SIM_DAMAGE_KIND_COUNT] = {"final", SCRIPT_ANY, 0, 0, 0, NULL},
                                {"stop", SCRIPT_ANY, 0, 0, 0, NULL}};
    struct sim_exit_messages messages = {0};
    for (int kind = 0; kind < SIM_DAMAGE_KIND_COUNT; kind++) {
        keys[kind] = (struct script_key){names[kind], SCRIPT_ANY, 0, 0, 0, NULL};
    }
    script_read_table(reading.lua, table, &reading.path, keys, sizeof keys / sizeof keys[0], &messages);
    if (lua_getfield(reading.lua, table, "final") != LUA_TNIL) {
        messages.final = read_final_state(&reading, lua_gettop(reading.lua));
    }
    if (lua_getfield(reading.lua, table, "stop") != LUA_TNIL) {
        read_stop_statuses(&reading, lua_gettop(reading.lua), &messages);
    }
    lua_pop(reading.lua, 2);
    for (int kind = 0; kind < SIM_DAMAGE_KIND_COUNT; kind++) {
        if (lua_getfield(reading.lua, table, names[kind]) != LUA_TNIL) {
            messages.after[kind] = read_list(&reading, names[kind], lua_gettop(reading.lua));
        }
        for (const char *const *message = messages.after[kind]; message && *message; message++) {
            if ((*message)[strspn(*message, "* ")] == '\0') {
                (void)lua_pushstring(reading.lua, *message);
                refuse(&reading, names[kind], lua_gettop(reading.lua), "a part of a message");
            }
        }
        lua_pop(reading.lua, 1);
    }
    return messages;
}

static void push_named_part(lua_State *lua, int table)
{
    lua_newtable(lua);
    for (lua_pushnil(lua); lua_next(lua, table) != 0;) {
        if (lua_type(lua, -2) == LUA_TNUMBER) {
            lua_pop(lua, 1);
            continue;
        }
        lua_pushvalue(lua, -2);
        lua_insert(lua, -2);
        lua_rawset(lua, -4);
    }
}

const struct sim_app_options *script_app_read(lua_State *lua, const struct sim_app_options *base,
                                              bool *is_fuzzed)
{
    enum { TABLE = 2, NAMED, ENVIRONMENT, FILES, KEYS, OPTIONAL_CALLS, DIRECTORY, EXITS };
    struct flags {
        bool may_exit;
        bool is_fuzzed;
        bool is_test;
        uint64_t thread_delay_ns;
        uint32_t processors;
        bool may_lack_tests;
        bool has_ordered_events;
    } flags = {base->may_exit,          true,
               base->is_test,           base->thread_delay_ns,
               base->processors,        base->may_lack_tests,
               base->has_ordered_events};
    const struct script_key keys[] = {
        {"env", SCRIPT_TABLE, 0, 0, 0, NULL},
        {"files", SCRIPT_TABLE, 0, 0, 0, NULL},
        {"keys", SCRIPT_ANY, 0, 0, 0, NULL},
        {"optional_calls", SCRIPT_ANY, 0, 0, 0, NULL},
        {"cwd", SCRIPT_ANY, 0, 0, 0, NULL},
        {"exits", SCRIPT_TABLE, 0, 0, 0, NULL},
        {"may_exit", SCRIPT_BOOL, offsetof(struct flags, may_exit), 0, 0, NULL},
        {"is_test", SCRIPT_BOOL, offsetof(struct flags, is_test), 0, 0, NULL},
        {"thread_delay", SCRIPT_NS, offsetof(struct flags, thread_delay_ns), 0, 0, NULL},
        {"may_lack_tests", SCRIPT_BOOL, offsetof(struct flags, may_lack_tests), 0, 0, NULL},
        {"ordered_events", SCRIPT_BOOL, offsetof(struct flags, has_ordered_events), 0, 0, NULL},
        {"processors", SCRIPT_U32, offsetof(struct flags, processors), 1, 64, NULL},
        is_fuzzed ? (struct script_key){"fuzz", SCRIPT_BOOL, offsetof(struct flags, is_fuzzed), 0, 0, NULL}
                  : (struct script_key){"image", SCRIPT_ANY, 0, 0, 0, NULL},
        {"on", SCRIPT_ANY, 0, 0, 0, NULL}, /* Last, because a restart lacks it. */
    };
    const struct reading reading = {lua,
                                    script_state_of(lua)->run->arena,
                                    {.call = is_fuzzed ? "c:app" : "a:restart"}};
    lua_settop(lua, TABLE);
    if (!lua_istable(lua, TABLE) || (!base->arguments && count_entries(lua, TABLE, true) == 0)) {
        refuse(&reading, NULL, TABLE,
               "a table that starts with the command line, such as { \"python3\", \"main.py\" }");
    }
    push_named_part(lua, TABLE);
    script_read_table(lua, NAMED, &reading.path, keys, sizeof keys / sizeof keys[0] - !is_fuzzed, &flags);
    struct sim_app_options *options = base_arena_alloc(reading.arena, sizeof *options);
    *options = *base;
    options->may_exit = flags.may_exit;
    options->is_test = flags.is_test;
    options->may_lack_tests = flags.may_lack_tests;
    options->has_ordered_events = flags.has_ordered_events;
    options->processors = flags.processors;
    options->thread_delay_ns = flags.thread_delay_ns;
    if (count_entries(lua, TABLE, true) > 0) {
        options->arguments = read_list(&reading, NULL, TABLE);
    }
    if (lua_getfield(lua, NAMED, "env") != LUA_TNIL) {
        options->environment = read_environment(&reading, ENVIRONMENT);
    }
    if (lua_getfield(lua, NAMED, "files") != LUA_TNIL) {
        read_files(&reading, FILES, options);
    }
    if (lua_getfield(lua, NAMED, "keys") != LUA_TNIL) {
        options->keys = read_list(&reading, "keys", KEYS);
    }
    if (lua_getfield(lua, NAMED, "optional_calls") != LUA_TNIL) {
        options->optional_calls = read_list(&reading, "optional_calls", OPTIONAL_CALLS);
    }
    if (lua_getfield(lua, NAMED, "cwd") != LUA_TNIL) {
        options->directory = copy_text(&reading, "cwd", DIRECTORY);
        if (options->directory[0] != '/') {
            refuse(&reading, "cwd", DIRECTORY, "an absolute path");
        }
    }
    if (lua_getfield(lua, NAMED, "exits") != LUA_TNIL) {
        options->exits = read_exits(&reading, EXITS);
    }
    if (options->may_exit && options->exits.final != SIM_FINAL_UNDECLARED &&
        options->exits.final != SIM_FINAL_ANY) {
        script_path_error(lua, &reading.path, "found both may_exit and exits.final, expected one of them");
    }
    if (lua_getfield(lua, NAMED, "on") != LUA_TNIL) {
        options->host = script_check_member(lua, lua_gettop(lua), "c:app: on");
    }
    if (options->host != 0 && options->has_ordered_events) {
        script_error(lua, "%s: found ordered_events on a member's machine, expected a machine of its own",
                     reading.path.call);
    }
    if (options->host != 0 && options->thread_delay_ns > 0) {
        script_error(lua, "%s: found thread_delay on a member's machine, which has the member's",
                     reading.path.call);
    }
    if (is_fuzzed) {
        *is_fuzzed = flags.is_fuzzed;
    }
    lua_settop(lua, TABLE);
    return options;
}
