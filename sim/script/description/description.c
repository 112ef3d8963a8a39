/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/description/description.h"

#include "sim/script/api.h"
#include "sim/script/file.h"
#include "sim/script/measure/measure.h"
#include "sim/script/needs.h"
#include "sim/target/target.h"

#include <string.h>

#define MODULE "(cluster)" /* `require` refuses this name. */

static const char registry_key;

static struct script_source *source_of(lua_State *lua)
{
    struct script_sources *sources = script_state_of(lua)->sources;
    bool is_described = sources->count > 1 && strcmp(sources->items[1].module, MODULE) == 0;
    return is_described ? &sources->items[1] : NULL;
}

bool script_description_add(struct script_sources *sources, char error[SCRIPT_TEXT_MAX])
{
    const char *path = sim_target_or_default(sources->target)->description;
    return !path || script_source_add(sources, path, MODULE, error);
}

struct script_path script_description_path(lua_State *lua)
{
    return (struct script_path){.call = "--cluster", .source = source_of(lua)};
}

bool script_description_push(lua_State *lua, const char *key)
{
    if (lua_rawgetp(lua, LUA_REGISTRYINDEX, &registry_key) != LUA_TNIL && key) {
        (void)lua_getfield(lua, -1, key);
        lua_remove(lua, -2);
    }
    if (lua_isnil(lua, -1)) {
        lua_pop(lua, 1);
        return false;
    }
    return true;
}

int script_call_description(lua_State *lua)
{
    (void)lua_rawgetp(lua, LUA_REGISTRYINDEX, &registry_key);
    return 1;
}

static bool is_fuzzer(lua_State *lua, int index)
{
    int top = lua_gettop(lua);
    bool has_tag = false;
    bool has_tags = lua_getfield(lua, index, "tags") == LUA_TTABLE;
    for (lua_Integer i = 1; has_tags && lua_rawgeti(lua, -1, i) == LUA_TSTRING; i++) {
        has_tag |= strcmp(lua_tostring(lua, -1), "swarm") == 0;
        lua_pop(lua, 1);
    }
    lua_settop(lua, top);
    return has_tag;
}

static bool has_field(lua_State *lua, int table, const char *name)
{
    bool is_given = lua_getfield(lua, table, name) != LUA_TNIL;
    lua_pop(lua, 1);
    return is_given;
}

void script_description_prevail(lua_State *lua, int index, const char *key)
{
    int drawn = lua_gettop(lua);
    bool is_hardware = strcmp(key, "network") == 0 || strcmp(key, "disk") == 0;
    if (!is_hardware || !lua_istable(lua, drawn) || !is_fuzzer(lua, index) ||
        !script_description_push(lua, key)) {
        return;
    }

    int described = drawn + 1;
    int copy = drawn + 2;
    lua_newtable(lua);
    for (lua_pushnil(lua); lua_next(lua, drawn) != 0; lua_pop(lua, 1)) {
        const char *name = lua_type(lua, -2) == LUA_TSTRING ? lua_tostring(lua, -2) : "";
        bool is_described = has_field(lua, described, name) ||
                            (strcmp(name, "latency") == 0 && has_field(lua, described, "rtt"));
        if (!is_described) {
            lua_pushvalue(lua, -2);
            lua_pushvalue(lua, -2);
            lua_rawset(lua, copy);
        }
    }
    lua_replace(lua, drawn);
    lua_settop(lua, drawn);
}

/* A relative name starts in the description's folder. */
static const char *push_file_name(lua_State *lua, const char *own, const char *name)
{
    const char *slash = name[0] == '/' ? NULL : strrchr(own, '/');
    (void)lua_pushlstring(lua, own, slash ? (size_t)(slash - own) + 1 : 0);
    (void)lua_pushstring(lua, name);
    lua_concat(lua, 2);
    return lua_tostring(lua, -1);
}

/* Fills in what the description at `table` leaves open from a saved /metrics page. */
static void apply_metrics(lua_State *lua, int table, const struct script_path *path, const char *name)
{
    static struct base_buffer code;
    char error[SCRIPT_TEXT_MAX];
    const struct script_source *page =
        script_source_add_table(script_state_of(lua)->sources, push_file_name(lua, path->source->path, name),
                                error);
    if (!page) {
        struct script_path inner = script_path_in(path, "metrics");
        script_path_error(lua, &inner, "%s", error);
    }

    script_load_module(lua, "=metrics", base_bytes_of((const char *)script_metrics_text), &code);
    lua_pushvalue(lua, table);
    (void)lua_pushlstring(lua, (const char *)page->text.data, page->text.size);
    lua_call(lua, 2, 2);
    if (!lua_isnil(lua, -1)) {
        struct script_path inner = script_path_in(path, "metrics");
        script_path_error(lua, &inner, "%s:%d: %s", page->path, (int)lua_tointeger(lua, -2),
                          lua_tostring(lua, -1));
    }
}

/* Scenarios and fuzzers read the size from `cluster.members`, whichever input gave it. */
static void state_size(lua_State *lua, int table, const struct sim_options *options)
{
    uint32_t configured = script_target(lua)->configured_members;
    (void)luaL_getsubtable(lua, table, "cluster");
    if (lua_getfield(lua, -1, "members") == LUA_TNIL && (options->sites.count > 0 || configured > 1)) {
        lua_pushinteger(lua, options->sites.count > 0 ? options->cluster.members : configured);
        lua_setfield(lua, -3, "members");
    }
}

void script_description_open(lua_State *lua)
{
    static const struct script_key keys[] = {
        {.name = "cluster", .type = SCRIPT_TABLE},    {.name = "sites", .type = SCRIPT_TABLE},
        {.name = "network", .type = SCRIPT_TABLE},    {.name = "disk", .type = SCRIPT_TABLE},
        {.name = "clock", .type = SCRIPT_TABLE},      {.name = "cpu", .type = SCRIPT_ANY},
        {.name = "data", .type = SCRIPT_ANY},         {.name = "load", .type = SCRIPT_TABLE},
        {.name = "objectives", .type = SCRIPT_TABLE}, {.name = "metrics", .type = SCRIPT_TEXT},
    };
    struct script_path path = script_description_path(lua);
    if (!path.source) {
        return;
    }

    struct script_state *state = script_state_of(lua);
    uint32_t declared = state->reading->seen;
    script_source_load(lua, source_of(lua));
    lua_call(lua, 0, 1);
    int table = lua_gettop(lua);
    if (!lua_istable(lua, table) || state->reading->seen != declared) {
        script_path_error(
            lua, &path,
            "expected a file that only returns a table, as in return { cluster = { members = 5 } }");
    }

    const char *metrics = NULL;
    script_read_table(lua, table, &path, keys, sizeof keys / sizeof keys[0], (void *)&metrics);
    if (lua_getfield(lua, table, "data") == LUA_TNUMBER && lua_tonumber(lua, -1) > 0 &&
        lua_tonumber(lua, -1) < 1024) {
        struct script_path inner = script_path_in(&path, "data");
        script_path_error(lua, &inner, "found %g bytes, expected a unit such as *MiB", lua_tonumber(lua, -1));
    }
    if (metrics) {
        apply_metrics(lua, table, &path, metrics);
    }
    if (lua_getfield(lua, table, "cpu") == LUA_TNIL) {
        lua_pushinteger(lua, 1);
        lua_setfield(lua, table, "cpu");
    }
    lua_pushvalue(lua, table);
    lua_rawsetp(lua, LUA_REGISTRYINDEX, &registry_key);

    struct sim_options *options = lua_newuserdatauv(lua, sizeof *options, 0);
    script_options_describe(lua, options);
    state_size(lua, table, options);
    script_load_check_described(lua, &options->sites);
    (void)lua_getfield(lua, table, "objectives");
    script_objectives_check(lua, &path);
    lua_settop(lua, table - 1);
}
