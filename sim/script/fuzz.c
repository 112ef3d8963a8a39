/* Connects fuzz.lua, which chooses the faults, to a run. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/fuzz.h"

#include "sim/script/bindings/application.h"
#include "sim/script/diagnostics/source.h"
#include "sim/script/needs.h"
#include "sim/script/prelude.h"

#include <stdlib.h>

enum { RUN_TASK = 1 }; /* The number of the task that executes the scenario's run function. */

static const char fuzzer_key;

/* The current name of a fault that had another in release 0.3, or NULL. */
static const char *renamed(const char *word, size_t length)
{
    static const char *const names[][2] = {{"disk", "disk_stall"}, {"clock", "skew"}};
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        if (strlen(names[i][0]) == length && strncmp(names[i][0], word, length) == 0) {
            return names[i][1];
        }
    }
    return NULL;
}

static bool is_kind(const char *word, size_t length)
{
    for (const char *kind = SCRIPT_FUZZ_KINDS ",stop"; *kind; kind += *kind == ',') {
        size_t size = strcspn(kind, ",");
        if (size == length && strncmp(kind, word, length) == 0) {
            return true;
        }
        kind += size;
    }
    return renamed(word, length) != NULL;
}

bool script_fuzz_is_list(const char *list)
{
    if (strcmp(list, "all") == 0 || strcmp(list, "none") == 0) {
        return true;
    }
    while (is_kind(list, strcspn(list, ","))) {
        list += strcspn(list, ",");
        if (*list++ == '\0') {
            return true;
        }
    }
    return false;
}

void script_fuzz_push_list(lua_State *lua, const char *list)
{
    if (!list) {
        lua_pushnil(lua);
        return;
    }
    luaL_Buffer text;
    luaL_buffinit(lua, &text);
    while (*list != '\0') {
        size_t length = strcspn(list, ",");
        const char *name = renamed(list, length);
        luaL_addlstring(&text, name ? name : list, name ? strlen(name) : length);
        luaL_addstring(&text, list[length] == ',' ? "," : "");
        list += length + (list[length] == ',');
    }
    luaL_pushresult(&text);
}

static bool calls_app(struct base_bytes text)
{
    struct script_scanner scanner;
    bool is_method = false;
    script_scanner_init(&scanner, text);
    for (struct script_token token; (token = script_scan(&scanner)).kind != SCRIPT_TOKEN_END;) {
        if (is_method && script_token_is(&token, "app")) {
            return true;
        }
        is_method = script_token_is(&token, ":") || script_token_is(&token, ".");
    }
    return false;
}

bool script_file_has_apps(const char *path)
{
    struct script_sources *sources = base_zalloc(&script_memory, sizeof *sources);
    char ignored[SCRIPT_TEXT_MAX];
    bool has_apps = false;
    if (script_source_add(sources, path, NULL, ignored)) {
        script_require_ahead(sources);
    }
    for (uint32_t i = 0; i < sources->count; i++) {
        has_apps |= calls_app(base_buffer_view(&sources->items[i].text));
    }
    script_sources_release(sources);
    free(sources);
    return has_apps;
}

static int is_running(lua_State *lua)
{
    const struct script_task *oldest = script_state_of(lua)->run->tasks;
    lua_pushboolean(lua, oldest && oldest->number == RUN_TASK);
    return 1;
}

static int is_network_whole(lua_State *lua)
{
    lua_pushboolean(lua, sim_is_network_whole(script_state_of(lua)->run->world));
    return 1;
}

void script_fuzz_open(lua_State *lua)
{
    static const luaL_Reg native[] = {{"is_running", is_running},
                                      {"is_network_whole", is_network_whole},
                                      {NULL, NULL}};
    const char *list = script_target(lua)->faults;
    if (!list || strcmp(list, "none") == 0) {
        lua_pop(lua, 1);
        return;
    }
    if (luaL_loadbufferx(lua, (const char *)script_fuzz_text, script_fuzz_text_size, "=fuzz", "t") !=
        LUA_OK) {
        (void)lua_error(lua);
    }
    lua_insert(lua, -2);
    script_fuzz_push_list(lua, strcmp(list, "all") == 0 ? SCRIPT_FUZZ_KINDS : list);
    lua_newtable(lua);
    luaL_setfuncs(lua, native, 0);
    lua_call(lua, 3, 1);
    lua_rawsetp(lua, LUA_REGISTRYINDEX, &fuzzer_key);
}

/* Returns false, and pushes nothing, without --faults. */
static bool push_entry(lua_State *lua, const char *name)
{
    bool is_on = lua_rawgetp(lua, LUA_REGISTRYINDEX, &fuzzer_key) != LUA_TNIL;
    if (is_on) {
        (void)lua_getfield(lua, -1, name);
        lua_insert(lua, -2);
    }
    lua_pop(lua, 1);
    return is_on;
}

void script_fuzz_add(lua_State *lua, sim_machine_number app)
{
    if (push_entry(lua, "add")) {
        lua_pushvalue(lua, 1);
        script_push_app(lua, app);
        lua_call(lua, 2, 0);
    }
}

void script_fuzz_idle(lua_State *lua, uint64_t duration_ns)
{
    const struct script_run *run = script_state_of(lua)->run;
    if (sim_app_count(run->world) > 0 && run->current->number == RUN_TASK && push_entry(lua, "idle")) {
        script_push_ns(lua, duration_ns);
        lua_call(lua, 1, 0);
    }
}
