/* Code from files: only from the scenario's folder and those above it in its project, and only as text. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/text.h"
#include "sim/base/used_files.h"
#include "sim/script/diagnostics/source.h"
#include "sim/script/file.h"
#include "sim/script/modules.h"
#include "sim/script/sandbox/sandbox.h"
#include "sim/script/value.h"

#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

enum { MODULE_MAX = 200, MODULE_PATH_BYTES = 1024, FOLDERS_ABOVE_MAX = 64 };

static bool is_name_byte(char byte)
{
    return (byte >= 'a' && byte <= 'z') || (byte >= 'A' && byte <= 'Z') || (byte >= '0' && byte <= '9') ||
           byte == '_' || byte == '-' || byte == '.' || byte == '/';
}

/* May a file of this name be required? Not from elsewhere. */
static bool is_module(const char *name)
{
    size_t size = strlen(name);
    if (size == 0 || size > MODULE_MAX || strstr(name, "..") || strstr(name, "//") || name[0] == '/' ||
        name[0] == '.' || name[size - 1] == '/' || name[size - 1] == '.') {
        return false;
    }
    for (size_t i = 0; i < size; i++) {
        if (!is_name_byte(name[i])) {
            return false;
        }
    }
    return true;
}

/* A folder is "" or ends with a slash. Its parent keeps the user's spelling, which reports and bundles show. */
static void go_to_parent(char folder[MODULE_PATH_BYTES])
{
    size_t end = strlen(folder);
    while (end > 1 && folder[end - 2] == '/') {
        end--;
    }
    size_t start = end > 0 ? end - 1 : 0;
    while (start > 0 && folder[start - 1] != '/') {
        start--;
    }

    bool has_name = strspn(folder + start, "./") < strlen(folder + start);
    if (has_name) {
        folder[start] = '\0';
    } else {
        sim_text_append(folder, MODULE_PATH_BYTES, "../");
    }
}

static bool look_up_in(const char *folder, const char *name, struct stat *out)
{
    char path[2 * MODULE_PATH_BYTES];
    (void)snprintf(path, sizeof path, "%s%s", folder, name);
    return stat(path, out) == 0;
}

static bool is_same_folder(const char *one, const char *other)
{
    struct stat first;
    struct stat second;
    return look_up_in(one, ".", &first) && look_up_in(other, ".", &second) && first.st_dev == second.st_dev &&
           first.st_ino == second.st_ino;
}

/* How far the project's top lies above a folder. An exported tree or a bundle has no .git, so the current folder
 * stands for its top. */
static uint32_t count_folders_above(const char *start)
{
    char folder[MODULE_PATH_BYTES];
    struct stat facts;
    uint32_t up_to_current = 0;
    (void)snprintf(folder, sizeof folder, "%s", start);
    for (uint32_t count = 0; count < FOLDERS_ABOVE_MAX; count++, go_to_parent(folder)) {
        if (look_up_in(folder, ".git", &facts)) {
            return count;
        }
        if (is_same_folder(folder, "")) {
            up_to_current = count;
        }
        if (is_same_folder(folder, "/")) {
            break;
        }
    }
    return up_to_current;
}

/* The nearest file of this module. If there is none, the path is in the scenario's own folder. */
static bool find_path(const struct script_sources *sources, const char *name, char out[2 * MODULE_PATH_BYTES])
{
    char file[MODULE_MAX + sizeof ".lua"];
    (void)snprintf(file, sizeof file, "%s.lua", name);
    for (char *dot = file; (dot = strchr(dot, '.')) < file + strlen(name);) {
        *dot = '/';
    }

    char folder[MODULE_PATH_BYTES];
    struct stat facts;
    const char *main = sources->items[0].path;
    const char *slash = strrchr(main, '/');
    (void)snprintf(folder, sizeof folder, "%.*s", slash ? (int)(slash - main) + 1 : 0, main);
    (void)snprintf(out, 2 * MODULE_PATH_BYTES, "%s%s", folder, file);
    if (look_up_in(folder, file, &facts)) {
        return true;
    }

    for (uint32_t left = count_folders_above(folder); left > 0; left--) {
        go_to_parent(folder);
        if (look_up_in(folder, file, &facts)) {
            (void)snprintf(out, 2 * MODULE_PATH_BYTES, "%s%s", folder, file);
            return true;
        }
    }
    return false;
}

/* Read it unless it is there. NULL: `error` says why not. */
static struct script_source *add_module(struct script_sources *sources, const char *name,
                                        char error[SCRIPT_TEXT_MAX])
{
    char path[2 * MODULE_PATH_BYTES];
    for (uint32_t i = 1; i < sources->count; i++) {
        if (strcmp(sources->items[i].module, name) == 0) {
            return &sources->items[i];
        }
    }
    if (!find_path(sources, name, path)) {
        (void)snprintf(error, SCRIPT_TEXT_MAX,
                       "%.900s: no such file, neither there nor further up in the project", path);
        return NULL;
    }
    return script_source_add(sources, path, name, error);
}

/* Most texts require their modules at the top, and the rest need not be scanned. */
static size_t end_of_last_require(struct base_bytes text)
{
    static const char word[] = "require";
    for (size_t end = text.size; end >= sizeof word - 1; end--) {
        bool is_word_end = text.data[end - 1] == 'e' && (end == text.size || text.data[end] < 'a');
        if (is_word_end && memcmp(text.data + end - (sizeof word - 1), word, sizeof word - 1) == 0) {
            return end;
        }
    }
    return 0;
}

void script_require_ahead(struct script_sources *sources)
{
    for (uint32_t i = 0; i < sources->count; i++) {
        struct script_scanner scanner;
        script_scanner_init(&scanner, base_buffer_view(&sources->items[i].text));
        size_t end = end_of_last_require(scanner.text);
        for (struct script_token token = script_scan(&scanner); token.start < end; token = script_scan(&scanner)) {
            if (!script_token_is(&token, "require")) {
                continue;
            }
            struct script_scanner ahead = scanner;
            struct script_token next = script_scan(&ahead);
            next = script_token_is(&next, "(") ? script_scan(&ahead) : next;
            char name[MODULE_MAX + 1];
            char ignored[SCRIPT_TEXT_MAX];
            if (next.kind == SCRIPT_TOKEN_STRING && next.text.size < sizeof name) {
                (void)snprintf(name, sizeof name, "%.*s", (int)next.text.size, (const char *)next.text.data);
                (void)(is_module(name) && add_module(sources, name, ignored));
            }
        }
    }
}

static struct script_source *find_module(lua_State *lua, const char *name)
{
    char error[SCRIPT_TEXT_MAX];
    const struct script_state *state = script_state_of(lua);
    uint32_t known_count = state->sources->count;
    struct script_source *source = add_module(state->sources, name, error);
    if (!source) {
        script_error(lua, "require(\"%s\"): %s", name, error);
    }

    /* A campaign's identity has only the modules that were known when the file was opened. */
    bool is_opening = state->reading && state->reading->adding;
    if (!is_opening && state->sources->count > known_count) {
        sim_used_files_note(SIM_FILE_READ, source->path);
    }
    return source;
}

/* Upvalue 1 holds what modules returned; false while one is being loaded. */
static int call_require(lua_State *lua)
{
    const char *name = script_check_text(lua, 1, "require(name)");
    if (!is_module(name)) {
        script_error(lua,
                     "require: found \"%.100s\", expected a name such as \"lib.helpers\"; the folders above "
                     "the scenario "
                     "are searched without \"..\"",
                     name);
    }
    lua_settop(lua, 1);
    lua_pushvalue(lua, 1);
    int type = lua_rawget(lua, lua_upvalueindex(1));
    if (type == LUA_TBOOLEAN && !lua_toboolean(lua, -1)) {
        script_error(lua, "require(\"%s\"): circular dependency", name);
    }
    if (type != LUA_TNIL) {
        return 1;
    }
    lua_pushvalue(lua, 1);
    lua_pushboolean(lua, 0);
    lua_rawset(lua, lua_upvalueindex(1));
    if (strcmp(name, SCRIPT_GUARANTEES_MODULE) == 0) {
        lua_newtable(lua);
        script_module_open(lua, "guarantees");
    } else if (strcmp(name, SCRIPT_LOOP_MODULE) == 0) {
        lua_newtable(lua);
        script_module_open(lua, "faults.loop");
    } else {
        script_source_load(lua, find_module(lua, name));
        lua_call(lua, 0, 1);
    }
    if (lua_isnil(lua, -1)) {
        lua_pop(lua, 1);
        lua_pushboolean(lua, 1);
    }
    lua_pushvalue(lua, 1);
    lua_pushvalue(lua, -2);
    lua_rawset(lua, lua_upvalueindex(1));
    return 1;
}

/* The pieces that a function given to load() returns, as one string. */
static void join_pieces(lua_State *lua)
{
    luaL_Buffer text;
    luaL_buffinit(lua, &text);
    for (;;) {
        lua_pushvalue(lua, 1);
        lua_call(lua, 0, 1);
        bool is_end = lua_type(lua, -1) != LUA_TSTRING || lua_rawlen(lua, -1) == 0;
        if (is_end) {
            lua_pop(lua, 1);
            break;
        }
        luaL_addvalue(&text);
    }
    luaL_pushresult(&text);
    lua_replace(lua, 1);
}

/* load(text or function, name, mode, environment): text only. */
static int call_load(lua_State *lua)
{
    bool has_environment = lua_gettop(lua) >= 4;
    lua_settop(lua, 4);
    if (lua_isfunction(lua, 1)) {
        join_pieces(lua);
    }
    size_t size = 0;
    const char *text = luaL_checklstring(lua, 1, &size);
    const char *name = luaL_optstring(lua, 2, "=load");
    if (luaL_loadbufferx(lua, text, size, name[0] == '@' ? "=load" : name, "t") != LUA_OK) {
        lua_pushnil(lua);
        lua_insert(lua, -2);
        return 2;
    }
    if (has_environment) {
        lua_pushvalue(lua, 4);
        if (!lua_setupvalue(lua, -2, 1)) {
            lua_pop(lua, 1);
        }
    }
    return 1;
}

void script_require_open(lua_State *lua)
{
    lua_newtable(lua);
    lua_pushcclosure(lua, call_require, 1);
    lua_setglobal(lua, "require");
    lua_pushcfunction(lua, call_load);
    lua_setglobal(lua, "load");
}
