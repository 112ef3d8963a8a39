/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/script/file.h"

#include "core/base/hash.h"
#include "sim/script/api.h"
#include "sim/script/cluster/description.h"
#include "sim/script/cluster/evidence.h"
#include "sim/script/data.h"
#include "sim/script/experiment/figure_text.h"
#include "sim/script/needs.h"
#include "sim/script/scenario.h"
#include "sim/script/script.h"
#include "sim/script/strict/axes.h"
#include "sim/script/strict/lint.h"
#include "sim/script/strict/replies.h"
#include "sim/world/target/target.h"

#include <assert.h>
#include <inttypes.h>
#include <locale.h>
#include <stdio.h>
#include <stdlib.h>

struct script_sources *script_file_sources(const struct script_file *file)
{
    return file->sources;
}

/* Hashes each script with `hash_script`, and then what else the file depends on. */
static uint64_t digest_of(const struct script_file *file, uint64_t (*hash_script)(uint64_t, struct base_bytes),
                          bool with_curves)
{
    uint64_t hash = 0;
    for (uint32_t i = 0; i < file->sources->count; i++) {
        hash = hash_script(hash, base_buffer_view(&file->sources->items[i].text));
    }
    for (uint32_t i = 0; i < file->sources->table_count; i++) {
        if (with_curves || !file->sources->tables[i].is_curve) {
            hash = base_hash_bytes(hash, base_buffer_view(&file->sources->tables[i].text));
        }
    }
    for (uint32_t i = 0; i < file->snapshot_count; i++) {
        hash = base_hash_bytes(hash, base_bytes_of(file->snapshots[i].checksum));
    }

    /* A server's settings are part of its identity instead. */
    const struct sim_target *target = script_file_target(file);
    if (target->cluster_defaults && !sim_target_can(target, SIM_CAN_PROCESSES)) {
        hash = base_hash_bytes(hash, base_bytes_of(target->cluster_defaults));
    }
    if (target->choices.cluster_files && script_evidence()) {
        hash = base_hash_bytes(hash, base_bytes_of(script_evidence()));
    }
    return hash;
}

uint64_t script_digest(const struct script_file *file)
{
    return digest_of(file, base_hash_bytes, true);
}

uint64_t script_digest_of_runs(const struct script_file *file)
{
    /* A results file keeps the curve of an expectation. */
    bool expects_curve = false;
    for (uint32_t i = 0; i < file->count; i++) {
        for (uint32_t j = 0; j < file->scenarios[i].expect_count; j++) {
            expects_curve |= file->scenarios[i].expects[j].curve != NULL;
        }
    }

    /* A results file keeps the times of the samples only for a figure over time. */
    uint64_t hash = digest_of(file, script_hash_without_figures, expects_curve);
    for (uint32_t i = 0; i < file->count; i++) {
        if (file->scenarios[i].has_time_figure) {
            hash = base_hash_u64(hash, i);
        }
    }
    return hash;
}

enum script_file_form script_form_of(const struct script_file *file)
{
    const struct script_tree *tree = file->sources->items[0].tree;
    if (!tree) {
        return SCRIPT_FORM_MODULE;
    }
    for (const struct script_symbol *global = tree->globals; global; global = global->next_global) {
        const struct script_node *use = global->uses;
        bool declares = script_node_is_global(use, "scenario") || script_node_is_global(use, "experiment") ||
                        script_node_is_global(use, "fuzzer");
        if (declares && !script_node_function(use)) {
            return SCRIPT_FORM_DECLARATIONS;
        }
    }

    const struct script_node *last = tree->root->first;
    while (last && last->next) {
        last = last->next;
    }
    if (!script_node_has_kind(last, SCRIPT_NODE_RETURN) || !last->first->first) {
        return SCRIPT_FORM_NOTHING;
    }
    const struct script_node *result = script_node_origin(last->first->first);
    return script_lint_field(result, "run") ? SCRIPT_FORM_OPTIONS : SCRIPT_FORM_MODULE;
}

bool script_text_of(const struct script_file *file, uint32_t place, struct script_text *out)
{
    const struct script_sources *sources = file->sources;
    if (place >= sources->count + sources->table_count && sources->target && sources->target->driver_sources) {
        place -= sources->count + sources->table_count;
        sources = sources->target->driver_sources;
    }
    if (place >= sources->count + sources->table_count) {
        return false;
    }
    const struct script_source *source =
        place < sources->count ? &sources->items[place] : &sources->tables[place - sources->count];
    *out = (struct script_text){
        .path = source->path, .module = source->module, .bytes = base_buffer_view(&source->text)};
    return true;
}

const struct script_snapshot *script_snapshot_of(const struct script_file *file, uint32_t place)
{
    return place < file->snapshot_count ? &file->snapshots[place] : NULL;
}

void script_snapshot_add(struct script_file *file, const char *path, struct base_bytes checksum)
{
    for (uint32_t i = 0; i < file->snapshot_count; i++) {
        if (strcmp(file->snapshots[i].path, path) == 0) {
            return;
        }
    }

    size_t size = file->snapshot_count * sizeof *file->snapshots;
    file->snapshots = base_resize(&sim_memory, file->snapshots, size, size + sizeof *file->snapshots);
    struct script_snapshot *snapshot = &file->snapshots[file->snapshot_count++];
    snapshot->path = memcpy(base_arena_alloc(&file->arena, strlen(path) + 1), path, strlen(path) + 1);

    assert(2 * checksum.size + 1 == sizeof snapshot->checksum);
    for (size_t i = 0; i < checksum.size; i++) {
        (void)snprintf(snapshot->checksum + 2 * i, 3, "%02x", checksum.data[i]);
    }
}

/* Made once, kept to the end of the process. */
static locale_t plain_locale(void)
{
    static locale_t plain;
    if (!plain) {
        plain = newlocale(LC_ALL_MASK, "C", (locale_t)0);
    }
    return plain;
}

void *script_locale_enter(void)
{
    return uselocale(plain_locale());
}

void script_locale_leave(void *before)
{
    (void)uselocale((locale_t)before);
}

static struct script_file *file_new(void)
{
    struct script_file *file = base_zalloc(&sim_memory, sizeof *file);
    file->sources = base_zalloc(&sim_memory, sizeof *file->sources);
    base_arena_init(&file->arena, &sim_memory);
    return file;
}

static void keep_param_names(struct script_file *file, const struct script_state *state)
{
    file->param_names =
        base_arena_alloc(&file->arena, (state->drawn_count + 1) * sizeof file->param_names[0]);
    for (uint32_t slot = 0; slot < state->drawn_count; slot++) {
        file->param_names[file->param_name_count++] = script_keep(&file->arena, state->drawn[slot].name);
    }
}

const char *script_param_name_of(const struct script_file *file, uint32_t place)
{
    return place < file->param_name_count ? file->param_names[place] : NULL;
}

/* Evaluate the file's top level; NULL `source`: there is nothing to evaluate. Answers
 * the file, or NULL with the file closed. */
static struct script_file *read_scenarios(struct script_file *file, struct script_source *source,
                                          const struct script_param *params, uint32_t param_count,
                                          char error[SCRIPT_TEXT_MAX])
{
    bool is_good = false;
    if (source && script_description_add(file->sources, error)) {
        struct script_reading reading = {.adding = file, .file = file};
        struct script_state *state = script_state_new(file->sources, params, param_count, 0);
        state->reading = &reading;
        is_good = script_source_run(state, source, error);
        if (is_good && reading.open_line != 0) {
            is_good = false;
            (void)snprintf(error, SCRIPT_TEXT_MAX, "%.600s:%" PRIu32 ": \"%s\": expected {…} after the name",
                           source->path, reading.open_line, reading.open_name);
        }
        keep_param_names(file, state);
        script_state_free(state);
    }
    if (is_good) {
        script_require_ahead(file->sources);
        is_good = script_lint_strict(file, error);
    }
    if (!is_good) {
        script_close(file);
    }
    return is_good ? file : NULL;
}

struct script_file *script_open_for(const struct sim_target *target, const char *path,
                                    const struct script_param *params, uint32_t param_count,
                                    char error[SCRIPT_TEXT_MAX])
{
    void *before = script_locale_enter();
    struct script_file *file = file_new();
    file->sources->target = sim_target_or_default(target);
    error[0] = '\0';
    struct script_source *source = script_source_add(file->sources, path, NULL, error);
    file = read_scenarios(file, source, params, param_count, error);
    script_locale_leave(before);
    return file;
}

struct script_file *script_open_text_for(const struct sim_target *target, const char *path,
                                         struct base_bytes text, char error[SCRIPT_TEXT_MAX])
{
    void *before = script_locale_enter();
    struct script_file *file = file_new();
    file->sources->target = sim_target_or_default(target);
    error[0] = '\0';
    struct script_source *source = script_source_add_text(file->sources, path, text);
    file = read_scenarios(file, source, NULL, 0, error);
    script_locale_leave(before);
    return file;
}

const struct sim_target *script_file_target(const struct script_file *file)
{
    return file->sources->target;
}

void script_close(struct script_file *file)
{
    if (file) {
        script_sources_release(file->sources);
        free(file->sources);
        free(file->scenarios);
        free(file->snapshots);
        base_arena_release(&file->arena);
        free(file);
    }
}

uint32_t script_count(const struct script_file *file)
{
    return file->count;
}

const struct script_scenario *script_get(const struct script_file *file, uint32_t number)
{
    assert(number < file->count);
    return &file->scenarios[number];
}

/* --- scenario "name" {…} --- */

/* Each run evaluates the file again, so the row comes from the declaration at index 2. */
static void push_row(lua_State *lua, const struct script_axis *axis, const struct script_value *value)
{
    (void)lua_getfield(lua, 2, "grid");
    (void)lua_getfield(lua, -1, axis->name);
    (void)lua_geti(lua, -1, value - axis->values + 1);
    lua_replace(lua, -3);
    lua_pop(lua, 1);
}

static void push_point(lua_State *lua, const struct script_scenario *scenario, uint32_t point)
{
    if (!script_has_points(scenario)) {
        lua_pushnil(lua);
        return;
    }
    lua_createtable(lua, 0, (int)scenario->axis_count);
    script_reply_mark(lua, SCRIPT_REPLY_GRID);
    for (uint32_t axis = 0; axis < scenario->axis_count; axis++) {
        const struct script_value *value = script_point_value(scenario, point, axis);
        bool is_text = value->number != value->number;
        if (value->is_row) {
            push_row(lua, &scenario->axes[axis], value);
        } else if (value->is_boolean) {
            lua_pushboolean(lua, strcmp(value->text, "true") == 0);
        } else if (is_text) {
            (void)lua_pushstring(lua, value->text);
        } else if (value->is_whole) {
            lua_pushinteger(lua, (lua_Integer)value->number);
        } else {
            lua_pushnumber(lua, value->number);
        }
        lua_setfield(lua, -2, scenario->axes[axis].name);
    }
}

static void add_scenario(lua_State *lua, struct script_file *file, struct script_scenario *scenario)
{
    struct script_path path = {.call = scenario->is_experiment ? "experiment" : "scenario"};
    struct sim_options *options = lua_newuserdatauv(lua, sizeof *options, 0);
    bool may_name_snapshots = lua_getfield(lua, 2, "data") == LUA_TFUNCTION; /* The identity needs all of them. */
    lua_pop(lua, 1);
    for (uint32_t point = 0; point < scenario->point_count && (point < 64 || may_name_snapshots); point++) {
        push_point(lua, scenario, point);
        script_options_read(lua, 2, lua_gettop(lua), &path, options);
        if (point == 0) {
            scenario->cluster_summary = script_description_summary(lua, &file->arena, options, !scenario->is_experiment);
            script_description_diagnose(lua, &file->arena, scenario);
        }
        uint64_t memory_bytes = script_data_memory_bytes(script_target(lua), options);
        scenario->memory_bytes = memory_bytes > scenario->memory_bytes ? memory_bytes : scenario->memory_bytes;
        lua_pop(lua, 1);
    }
    if (file->count == file->capacity) {
        uint32_t capacity = file->capacity == 0 ? 8 : file->capacity * 2;
        file->scenarios =
            base_resize(&sim_memory, file->scenarios, file->capacity * sizeof *file->scenarios,
                        capacity * sizeof *file->scenarios);
        file->capacity = capacity;
    }
    scenario->number = file->count;
    file->scenarios[file->count++] = *scenario;
}

static void pick_scenario(lua_State *lua, struct script_reading *reading,
                          const struct script_scenario *scenario)
{
    struct script_path path = {.call = scenario->is_experiment ? "experiment" : "scenario"};
    (void)script_where(lua, &reading->place, NULL);
    reading->is_found = true;
    /* Claims are etcd's promises, so their scenarios need its data model, unless they ask only for registers. */
    static const char *const etcd_model[] = {"revisions", NULL};
    bool is_foreign = scenario->claims[0] && !sim_target_can(script_target(lua), SIM_CAN_REVISIONS);
    for (const char *const *need = scenario->needs; need && *need; need++) {
        is_foreign &= strcmp(*need, script_offers[SIM_CAN_REGISTERS]) != 0;
    }
    reading->needs = is_foreign ? etcd_model : scenario->needs;
    reading->intents = script_read_intents(lua, &path);
    script_axes_watch(lua, 2);
    push_point(lua, scenario, reading->point);
    script_options_read(lua, 2, lua_gettop(lua), &path, reading->options);
    reading->point_reference = luaL_ref(lua, LUA_REGISTRYINDEX);
    (void)lua_getfield(lua, 2, "run");
    reading->run_reference = luaL_ref(lua, LUA_REGISTRYINDEX);
}

/* scenario(name, table); 1 is the name, 2 the table. */
static int define(lua_State *lua, bool is_experiment)
{
    struct script_reading *reading = script_state_of(lua)->reading;
    const char *call = is_experiment ? "experiment \"name\" {…}" : "scenario \"name\" {…}";
    if (!reading) {
        script_error(lua, "%s: must be declared at the top level of a file, not inside run", call);
    }
    (void)script_check_text(lua, 1, call);
    if (!lua_istable(lua, 2)) {
        script_argument_error(lua, 2, call, "a table");
    }
    lua_settop(lua, 2);
    reading->open_line = 0;
    if (reading->adding) {
        struct script_scenario scenario;
        script_scenario_read(lua, is_experiment, &reading->adding->arena, &scenario);
        script_objectives_bind(lua, &reading->adding->arena, &scenario);
        add_scenario(lua, reading->adding, &scenario);
    } else if (reading->seen < reading->file->count && reading->seen == reading->wanted) {
        pick_scenario(lua, reading, script_get(reading->file, reading->seen));
    }
    reading->seen++;
    return 0;
}

/* scenario "name" {…} is two calls: the first answers the second. */
static int call_define(lua_State *lua)
{
    lua_settop(lua, 1);
    lua_pushvalue(lua, lua_upvalueindex(1));
    lua_insert(lua, 1);
    bool is_experiment = lua_toboolean(lua, lua_upvalueindex(2)) != 0;
    return define(lua, is_experiment);
}

static int begin_define(lua_State *lua, bool is_experiment)
{
    if (!lua_isnoneornil(lua, 2)) {
        return define(lua, is_experiment);
    }
    const char *name =
        script_check_text(lua, 1, is_experiment ? "experiment \"name\" {…}" : "scenario \"name\" {…}");
    struct script_reading *reading = script_state_of(lua)->reading;
    if (reading && reading->open_line != 0) {
        script_error(lua, "\"%s\": expected {…} after the name in the previous declaration",
                     reading->open_name);
    }
    if (reading && reading->adding) { /* Each run declares all scenarios again, which must cost little. */
        struct script_place place = {.line = 0};
        (void)script_where(lua, &place, NULL);
        reading->open_line = place.line;
        (void)snprintf(reading->open_name, sizeof reading->open_name, "%s", name);
    }
    lua_settop(lua, 1);
    lua_pushboolean(lua, is_experiment);
    lua_pushcclosure(lua, call_define, 2);
    return 1;
}

int script_call_scenario(lua_State *lua)
{
    return begin_define(lua, false);
}

int script_call_experiment(lua_State *lua)
{
    return begin_define(lua, true);
}
