/* Fills in a description from the operator's own files, and says what has been read. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/cluster/description.h"

#include "sim/script/cluster/evidence.h"
#include "sim/script/diagnostics/source.h"
#include "sim/script/fields.h"
#include "sim/script/json.h"
#include "sim/script/modules.h"
#include "sim/script/needs.h"
#include "sim/script/params.h"
#include "sim/script/scenario.h"
#include "sim/script/state.h"
#include "sim/world/target/target.h"

#include <assert.h>
#include <string.h>

static const char *evidence;

void script_evidence_set(const char *json)
{
    evidence = json;
}

const char *script_evidence(void)
{
    return evidence;
}

static const char *name_of(const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash ? slash + 1 : path;
}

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
    const struct sim_cluster_files *files = script_target(lua)->choices.cluster_files;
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
            script_path_error(lua, path, "expected the name of a metrics file, or a list of up to %d",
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
    const struct sim_cluster_files *files = script_target(lua)->choices.cluster_files;
    if (files && files->page_count > 0) {
        script_error_at(lua, &(struct script_place){page, (uint32_t)line}, "%s", problem);
    }
    script_path_error(lua, path, "%s:%d: %s", page->path, (int)line, problem);
}

/* Replaces the path on top of the stack by what metrics.lua finds in that file. */
static const struct script_source *read_page(lua_State *lua, const struct script_path *path)
{
    char error[SCRIPT_TEXT_MAX];
    const struct script_source *page =
        script_source_add_table(script_state_of(lua)->sources, lua_tostring(lua, -1), error);
    if (!page) {
        script_path_error(lua, path, "%s", error);
    }
    lua_pop(lua, 1);

    lua_newtable(lua);
    (void)script_push_table_text(lua, path, page);
    lua_setfield(lua, -2, "text");
    script_field_text(lua, "file", name_of(page->path));
    script_module_open(lua, "cluster.metrics");

    int result = lua_gettop(lua);
    if (lua_getfield(lua, result, "pages") == LUA_TNIL) {
        (void)lua_getfield(lua, result, "line");
        (void)lua_getfield(lua, result, "problem");
        refuse_page(lua, path, page, lua_tointeger(lua, -2), lua_tostring(lua, -1));
    }
    lua_remove(lua, result);
    return page;
}

/* context.line_of(key, …) */
static int line_of(lua_State *lua)
{
    const struct script_source *source = script_description_path(lua).source;
    const char *keys[] = {lua_tostring(lua, 1), lua_tostring(lua, 2)};
    lua_pushinteger(lua, script_key_line(base_buffer_view(&source->text), 1, keys, keys[1] ? 2 : 1));
    return 1;
}

/* Pushes combine.lua's faultline.description_context. */
static void push_context(lua_State *lua)
{
    const struct script_state *state = script_state_of(lua);
    const char *description = script_target(lua)->choices.description;
    lua_newtable(lua);
    script_field_text(lua, "file", description ? name_of(description) : NULL);
    lua_pushcfunction(lua, line_of);
    lua_setfield(lua, -2, "line_of");

    lua_newtable(lua);
    for (uint32_t i = 0; i < state->param_count; i++) {
        script_field_flag(lua, state->params[i].name, true);
    }
    lua_setfield(lua, -2, "given");

    lua_pushcfunction(lua, script_json_decode);
    (void)lua_pushstring(lua, evidence && script_target(lua)->choices.cluster_files ? evidence : "{}");
    lua_call(lua, 1, 1);
    lua_setfield(lua, -2, "evidence");
}

/* Pushes the list of what metrics.lua finds in each file. Returns the last file, or NULL. */
static const struct script_source *push_pages(lua_State *lua, int table, const struct script_path *path)
{
    push_page_names(lua, table, path);
    int files = lua_gettop(lua);
    const struct script_source *page = NULL;
    for (lua_Integer i = 1; lua_rawgeti(lua, files, i) != LUA_TNIL; i++) {
        page = read_page(lua, path);
        lua_rawseti(lua, files, i);
    }
    lua_settop(lua, files);
    return page;
}

void script_description_apply_files(lua_State *lua, int table, const struct script_path *path)
{
    int top = lua_gettop(lua);
    luaL_checkstack(lua, LUA_MINSTACK, "the files of --cluster");
    struct script_path inner = script_path_in(path, "metrics");
    const struct sim_cluster_files *files = script_target(lua)->choices.cluster_files;

    lua_newtable(lua);
    lua_pushvalue(lua, table);
    lua_setfield(lua, -2, "described");
    push_context(lua);
    lua_setfield(lua, -2, "context");
    const struct script_source *page = push_pages(lua, table, &inner);
    lua_setfield(lua, -2, "files");
    script_field_text(lua, "snapshot", files ? files->snapshot : NULL);

    script_module_open(lua, "cluster.combine");
    if (lua_type(lua, -1) == LUA_TSTRING) {
        assert(page);
        refuse_page(lua, &inner, page, 1, lua_tostring(lua, -1));
    }
    lua_settop(lua, top);
}

/* --- what has been read --- */

static void add_file_name(luaL_Buffer *names, const char *path)
{
    if (path) {
        luaL_addstring(names, luaL_bufflen(names) > 0 ? ", " : "");
        luaL_addstring(names, name_of(path));
    }
}

static void push_file_names(lua_State *lua)
{
    static const struct sim_cluster_files none;
    const struct sim_target *target = script_target(lua);
    const struct sim_cluster_files *files =
        target->choices.cluster_files ? target->choices.cluster_files : &none;
    luaL_Buffer names;
    luaL_buffinit(lua, &names);

    add_file_name(&names, target->choices.description);
    for (uint32_t i = 0; i < files->page_count; i++) {
        add_file_name(&names, files->pages[i]);
    }
    add_file_name(&names, files->snapshot);
    luaL_pushresult(&names);
}

const char *script_description_summary(lua_State *lua, struct base_arena *arena,
                                       const struct sim_options *options, bool has_timeouts)
{
    if (!script_description_push(lua, NULL)) {
        return NULL;
    }
    lua_newtable(lua);
    lua_insert(lua, -2);
    lua_setfield(lua, -2, "described");

    lua_newtable(lua);
    push_file_names(lua);
    lua_setfield(lua, -2, "files");
    script_field_number(lua, "members", options->cluster.members + options->cluster.learners);
    if (has_timeouts) {
        script_field_number(lua, "heartbeat", (double)options->cluster.heartbeat_ns / 1e9);
        script_field_number(lua, "election", (double)options->cluster.election_ns / 1e9);
    }
    script_field_number(lua, "data", (double)options->data.size_bytes);
    script_field_number(lua, "quota", (double)options->cluster.quota_bytes);
    lua_setfield(lua, -2, "options");
    script_module_open(lua, "cluster.summary");

    assert(lua_type(lua, -1) == LUA_TSTRING);
    const char *summary = script_keep(arena, lua_tostring(lua, -1));
    lua_pop(lua, 1);
    return summary;
}

/* Both read a field of the table on top of the stack. */

static const char *keep_text(lua_State *lua, struct base_arena *arena, const char *key)
{
    const char *text = NULL;
    if (lua_getfield(lua, -1, key) == LUA_TSTRING) {
        text = script_keep(arena, lua_tostring(lua, -1));
    }
    lua_pop(lua, 1);
    return text;
}

static const char *const *keep_list(lua_State *lua, struct base_arena *arena, const char *key)
{
    size_t count = lua_getfield(lua, -1, key) == LUA_TTABLE ? lua_rawlen(lua, -1) : 0;
    const char **list = base_arena_alloc(arena, (count + 1) * sizeof *list);
    for (size_t i = 0; i < count; i++) {
        (void)lua_rawgeti(lua, -1, (lua_Integer)i + 1);
        list[i] = script_keep(arena, luaL_checkstring(lua, -1));
        lua_pop(lua, 1);
    }
    list[count] = NULL;
    lua_pop(lua, 1);
    return list;
}

void script_description_diagnose(lua_State *lua, struct base_arena *arena, struct script_scenario *scenario)
{
    if (!script_description_push(lua, "observed")) {
        return;
    }

    struct script_diagnosis *diagnosis = &scenario->cluster_diagnosis;
    (void)lua_getfield(lua, -1, "diagnosis");
    scenario->cluster_problems = keep_list(lua, arena, "problems");
    diagnosis->doubts = keep_list(lua, arena, "doubts");
    diagnosis->headline = keep_text(lua, arena, "headline");
    diagnosis->sentence = keep_text(lua, arena, "sentence");
    diagnosis->screen = keep_text(lua, arena, "screen");
    (void)lua_getfield(lua, -1, "is_disk_assumed");
    diagnosis->is_disk_assumed = lua_toboolean(lua, -1);
    lua_pop(lua, 3);
}
