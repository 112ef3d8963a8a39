/* Fills in a description from the operator's own files, and says what has been read. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/description/description.h"

#include "sim/script/measure/measure.h"
#include "sim/script/needs.h"
#include "sim/script/params.h"
#include "sim/script/scenario.h"
#include "sim/script/state.h"
#include "sim/target/target.h"

#include <assert.h>
#include <string.h>

/* The build provides these. */
extern const unsigned char script_metrics_text[], script_pages_text[], script_summary_text[];

/* A relative name starts in the description's folder. */
static void push_file_name(lua_State *lua, const char *own, const char *name)
{
    const char *slash = name[0] == '/' ? NULL : strrchr(own, '/');
    (void)lua_pushlstring(lua, own, slash ? (size_t)(slash - own) + 1 : 0);
    (void)lua_pushstring(lua, name);
    lua_concat(lua, 2);
}

/* Pushes the list of the pages' paths. Those of the command line replace those of the description. */
static void push_page_names(lua_State *lua, int table, const struct script_path *path)
{
    const struct sim_cluster_files *files = script_target(lua)->cluster_files;
    lua_newtable(lua);
    int names = lua_gettop(lua);
    for (uint32_t i = 0; files && i < files->page_count; i++) {
        (void)lua_pushstring(lua, files->pages[i]);
        lua_rawseti(lua, names, i + 1);
    }
    if (lua_rawlen(lua, names) > 0 || lua_getfield(lua, table, "metrics") == LUA_TNIL) {
        lua_settop(lua, names);
        return;
    }

    bool is_list = lua_istable(lua, names + 1);
    lua_Integer count = is_list ? (lua_Integer)lua_rawlen(lua, names + 1) : 1;
    for (lua_Integer i = 1; i <= count || i == 1; i++) {
        if (is_list) {
            (void)lua_rawgeti(lua, names + 1, i);
        }
        if (lua_type(lua, -1) != LUA_TSTRING || count > SIM_CLUSTER_FILES_MAX) {
            script_path_error(lua, path, "expected the name of a page, or a list of up to %d",
                              SIM_CLUSTER_FILES_MAX);
        }
        push_file_name(lua, path->source->path, lua_tostring(lua, -1));
        lua_rawseti(lua, names, i);
        lua_settop(lua, names + 1);
    }
    lua_settop(lua, names);
}

/* A page of the command line is no key of the description, so its errors name only the page. */
_Noreturn static void refuse_page(lua_State *lua, const struct script_path *path,
                                  const struct script_source *page, lua_Integer line, const char *problem)
{
    const struct sim_cluster_files *files = script_target(lua)->cluster_files;
    if (files && files->page_count > 0) {
        script_error_at(lua, &(struct script_place){page, (uint32_t)line}, "%s", problem);
    }
    script_path_error(lua, path, "%s:%d: %s", page->path, (int)line, problem);
}

/* Replaces the path on top of the stack by what metrics.lua finds in that file. */
static const struct script_source *read_page(lua_State *lua, const struct script_path *path)
{
    static struct base_buffer code;
    char error[SCRIPT_TEXT_MAX];
    const struct script_source *page =
        script_source_add_table(script_state_of(lua)->sources, lua_tostring(lua, -1), error);
    if (!page) {
        script_path_error(lua, path, "%s", error);
    }
    lua_pop(lua, 1);

    script_load_module(lua, "=metrics", base_bytes_of((const char *)script_metrics_text), &code);
    (void)lua_pushlstring(lua, (const char *)page->text.data, page->text.size);
    lua_call(lua, 1, 3);
    if (lua_isnil(lua, -3)) {
        refuse_page(lua, path, page, lua_tointeger(lua, -2), lua_tostring(lua, -1));
    }
    lua_pop(lua, 2);
    return page;
}

static void apply_pages(lua_State *lua, int table, const struct script_path *path)
{
    static struct base_buffer code;
    push_page_names(lua, table, path);
    int files = lua_gettop(lua);
    const struct script_source *page = NULL;
    for (lua_Integer i = 1; lua_rawgeti(lua, files, i) != LUA_TNIL; i++) {
        page = read_page(lua, path);
        lua_rawseti(lua, files, i);
    }
    if (!page) {
        return;
    }

    script_load_module(lua, "=pages", base_bytes_of((const char *)script_pages_text), &code);
    lua_pushvalue(lua, table);
    lua_pushvalue(lua, files);
    lua_pushinteger(lua, script_target(lua)->configured_members);
    if (!script_push_cluster_defaults(lua)) {
        lua_newtable(lua);
    }
    lua_call(lua, 4, 1);
    if (!lua_isnil(lua, -1)) {
        refuse_page(lua, path, page, 1, lua_tostring(lua, -1));
    }
}

void script_description_apply_files(lua_State *lua, int table, const struct script_path *path)
{
    int top = lua_gettop(lua);
    const struct sim_cluster_files *files = script_target(lua)->cluster_files;
    if (files && files->snapshot && lua_getfield(lua, table, "data") == LUA_TNIL) {
        (void)lua_pushstring(lua, files->snapshot);
        lua_setfield(lua, table, "data");
    }

    struct script_path inner = script_path_in(path, "metrics");
    apply_pages(lua, table, &inner);
    lua_settop(lua, top);
}

/* --- what has been read --- */

static void add_file_name(luaL_Buffer *names, const char *path)
{
    if (path) {
        const char *slash = strrchr(path, '/');
        luaL_addstring(names, luaL_bufflen(names) > 0 ? ", " : "");
        luaL_addstring(names, slash ? slash + 1 : path);
    }
}

static void push_file_names(lua_State *lua)
{
    static const struct sim_cluster_files none;
    const struct sim_target *target = script_target(lua);
    const struct sim_cluster_files *files = target->cluster_files ? target->cluster_files : &none;
    luaL_Buffer names;
    luaL_buffinit(lua, &names);

    add_file_name(&names, target->description);
    for (uint32_t i = 0; i < files->page_count; i++) {
        add_file_name(&names, files->pages[i]);
    }
    add_file_name(&names, files->snapshot);
    add_file_name(&names, files->configuration);
    luaL_pushresult(&names);
}

static void set_number(lua_State *lua, const char *name, double value)
{
    lua_pushnumber(lua, value);
    lua_setfield(lua, -2, name);
}

const char *script_description_summary(lua_State *lua, struct base_arena *arena,
                                       const struct sim_options *options, bool has_timeouts)
{
    static struct base_buffer code;
    if (!script_description_push(lua, NULL)) {
        return NULL;
    }
    script_load_module(lua, "=summary", base_bytes_of((const char *)script_summary_text), &code);
    lua_insert(lua, -2);

    lua_newtable(lua);
    push_file_names(lua);
    lua_setfield(lua, -2, "files");
    set_number(lua, "members", options->cluster.members + options->cluster.learners);
    if (has_timeouts) {
        set_number(lua, "heartbeat", (double)options->cluster.heartbeat_ns / 1e9);
        set_number(lua, "election", (double)options->cluster.election_ns / 1e9);
    }
    set_number(lua, "data", (double)options->data.size_bytes);
    set_number(lua, "quota", (double)options->cluster.quota_bytes);
    lua_call(lua, 2, 1);

    assert(lua_type(lua, -1) == LUA_TSTRING);
    const char *summary = script_keep(arena, lua_tostring(lua, -1));
    lua_pop(lua, 1);
    return summary;
}
