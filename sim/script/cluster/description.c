/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/script/cluster/description.h"

#include "sim/script/api.h"
#include "sim/script/fields.h"
#include "sim/script/file.h"
#include "sim/script/needs.h"
#include "sim/world/target/target.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define MODULE "(cluster)" /* `require` refuses this name. */
#define SECOND_NS UINT64_C(1000000000)

static const char registry_key;

static struct script_source *source_of(lua_State *lua)
{
    struct script_sources *sources = script_state_of(lua)->sources;
    bool is_described = sources->count > 1 && strcmp(sources->items[1].module, MODULE) == 0;
    return is_described ? &sources->items[1] : NULL;
}

bool script_description_add(struct script_sources *sources, char error[SCRIPT_TEXT_MAX])
{
    const char *path = sources->target->choices.description;
    const struct script_source *source = path ? script_source_add(sources, path, MODULE, error) : NULL;
    if (!source) {
        return !path;
    }

    /* The command cannot look into a pipe without emptying it, so it takes each for a description. */
    struct stat facts;
    bool is_pipe = stat(path, &facts) == 0 && !S_ISREG(facts.st_mode);
    if (is_pipe && (source->text.size == 0 ||
                    !memmem(source->text.data, source->text.size, "return", strlen("return")))) {
        (void)snprintf(
            error, SCRIPT_TEXT_MAX,
            "--cluster: %.300s: found a pipe, expected a file, since a replay reads it again; save it "
            "first",
            path);
        return false;
    }
    return true;
}

struct script_path script_description_path(lua_State *lua)
{
    static char name[] = "(the files of --cluster)";
    static const struct script_source implied = {.path = name};
    bool is_implied = !source_of(lua) && script_target(lua)->choices.cluster_files;
    return (struct script_path){.call = "--cluster", .source = is_implied ? &implied : source_of(lua)};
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

bool script_table_is_fuzzer(lua_State *lua, int index)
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
    if (!is_hardware || !lua_istable(lua, drawn) || !script_table_is_fuzzer(lua, index) ||
        !script_description_push(lua, key)) {
        return;
    }

    int described = drawn + 1;
    int copy = drawn + 2;
    lua_newtable(lua);
    for (lua_pushnil(lua); lua_next(lua, drawn) != 0; lua_pop(lua, 1)) {
        const char *name = lua_type(lua, -2) == LUA_TSTRING ? lua_tostring(lua, -2) : "";
        bool is_described = has_field(lua, described, name) ||
                            (strcmp(name, "latency") == 0 && has_field(lua, described, "rtt")) ||
                            (strcmp(name, "sync") == 0 && has_field(lua, described, "member"));
        if (!is_described) {
            lua_pushvalue(lua, -2);
            lua_pushvalue(lua, -2);
            lua_rawset(lua, copy);
        }
    }
    lua_replace(lua, drawn);
    lua_settop(lua, drawn);
}

static bool is_place(const struct sim_options *options, const char *name)
{
    for (uint32_t site = 0; site < options->sites.count; site++) {
        if (strcmp(options->sites.names[site], name) == 0) {
            return options->sites.members[site] > 0;
        }
    }

    char *end = NULL;
    unsigned long number = name[0] == 'm' && name[1] > '0' ? strtoul(name + 1, &end, 10) : 0;
    return number >= 1 && number <= options->cluster.members && *end == '\0';
}

static void check_leader(lua_State *lua, int table, const struct script_path *path,
                         const struct sim_options *options)
{
    if (lua_getfield(lua, table, "leader") != LUA_TNIL && !is_place(options, lua_tostring(lua, -1))) {
        struct script_path inner = script_path_in(path, "leader");
        script_path_error(lua, &inner,
                          "found \"%.40s\", expected a site with members, or a member such as \"m1\"",
                          lua_tostring(lua, -1));
    }
}

static void check_kubernetes(lua_State *lua, int table, const struct script_path *path)
{
    static const char *const topologies[] = {"all", "local", NULL};
    static const struct script_key keys[] = {
        {.name = "endpoints", .type = SCRIPT_CHOICE, .choices = topologies},
        {.name = "renew_deadline", .type = SCRIPT_NS, .min = SECOND_NS, .max = 600 * SECOND_NS},
        {.name = "retry_period", .type = SCRIPT_NS, .min = SECOND_NS / 10, .max = 600 * SECOND_NS},
    };
    struct script_path inner = script_path_in(path, "kubernetes");
    uint64_t ignored = 0;
    (void)lua_getfield(lua, table, "kubernetes");
    script_read_table(lua, -1, &inner, keys, sizeof keys / sizeof keys[0], &ignored);
    lua_pop(lua, 1);
}

/* Pushes the table that the description returns. */
static void evaluate(lua_State *lua, const struct script_path *path)
{
    if (!source_of(lua)) {
        lua_newtable(lua);
        (void)luaL_getsubtable(lua, -1, "objectives");
        script_field_integer(lua, "needless_elections_per_day", 1);
        lua_pop(lua, 1);
        return;
    }

    struct script_state *state = script_state_of(lua);
    uint32_t declared = state->reading->seen;
    script_source_load(lua, source_of(lua));
    lua_call(lua, 0, 1);
    if (!lua_istable(lua, -1) || state->reading->seen != declared) {
        script_path_error(
            lua, path,
            "expected a file that only returns a table, as in return { cluster = { members = 5 } }");
    }
}

/* Scenarios and fuzzers read the size from `cluster.members`, whichever input gave it. */
static void state_size(lua_State *lua, int table, const struct sim_options *options)
{
    (void)luaL_getsubtable(lua, table, "cluster");
    if (lua_getfield(lua, -1, "members") == LUA_TNIL && options->sites.count > 0) {
        lua_pushinteger(lua, options->cluster.members);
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
        {.name = "objectives", .type = SCRIPT_TABLE}, {.name = "metrics", .type = SCRIPT_ANY},
        {.name = "leader", .type = SCRIPT_TEXT},      {.name = "kubernetes", .type = SCRIPT_TABLE},
    };
    struct script_path path = script_description_path(lua);
    if (!path.source) {
        return;
    }

    evaluate(lua, &path);
    int table = lua_gettop(lua);
    const char *ignored = NULL;
    script_read_table(lua, table, &path, keys, sizeof keys / sizeof keys[0], (void *)&ignored);
    if (lua_getfield(lua, table, "data") == LUA_TNUMBER && lua_tonumber(lua, -1) > 0 &&
        lua_tonumber(lua, -1) < 1024) {
        struct script_path inner = script_path_in(&path, "data");
        script_path_error(lua, &inner, "found %g bytes, expected a unit such as *MiB", lua_tonumber(lua, -1));
    }
    check_kubernetes(lua, table, &path);
    script_description_apply_files(lua, table, &path);
    if (lua_getfield(lua, table, "cpu") == LUA_TNIL) {
        lua_pushinteger(lua, 1);
        lua_setfield(lua, table, "cpu");
    }
    lua_pushvalue(lua, table);
    lua_rawsetp(lua, LUA_REGISTRYINDEX, &registry_key);

    struct sim_options *options = lua_newuserdatauv(lua, sizeof *options, 0);
    script_options_describe(lua, options);
    state_size(lua, table, options);
    check_leader(lua, table, &path, options);
    script_load_check_described(lua, &options->sites);
    (void)lua_getfield(lua, table, "objectives");
    script_objectives_check(lua, &path);
    lua_settop(lua, table - 1);
}
