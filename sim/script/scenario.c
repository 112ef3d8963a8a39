/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/scenario.h"

#include "sim/script/needs.h"
#include "sim/script/regression/regression.h"
#include "sim/script/text.h"
#include "sim/world/ending/evidence/intent.h"
#include "sim/world/faults/table.h"

#include <assert.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#define COUNT(list) (sizeof(list) / sizeof((list)[0]))

enum { AXES_MAX = 8, POINTS_MAX = 100000, SEEDS_DEFAULT = 100, SEEDS_MAX = 1000000000 };

/* Keys without an offset are looked at by themselves. */
#define LATER(key, kind) {key, kind, 0, 0, 0, NULL}

struct reading {
    uint64_t seeds_per_boot;
    const char *source;
    const char *note;
    uint32_t failure_mode;
    bool is_strict;
};

static const struct script_key scenario_keys[] = {
    LATER("claims", SCRIPT_TABLE),
    LATER("tags", SCRIPT_TABLE),
    LATER("seeds", SCRIPT_ANY),
    {"seeds_per_boot", SCRIPT_U64, offsetof(struct reading, seeds_per_boot), 1, 1000, NULL},
    LATER("cluster", SCRIPT_ANY),
    LATER("sites", SCRIPT_ANY),
    LATER("network", SCRIPT_ANY),
    LATER("disk", SCRIPT_ANY),
    LATER("clock", SCRIPT_ANY),
    LATER("cpu", SCRIPT_ANY),
    LATER("data", SCRIPT_ANY),
    LATER("tolerance", SCRIPT_ANY),
    {"strict", SCRIPT_BOOL, offsetof(struct reading, is_strict), 0, 0, NULL},
    LATER("intends", SCRIPT_TABLE),
    LATER("checks", SCRIPT_TABLE),
    LATER("arms", SCRIPT_TABLE),
    LATER("shows", SCRIPT_TABLE),
    LATER("needs", SCRIPT_TABLE),
    LATER("measures", SCRIPT_TABLE),
    {"note", SCRIPT_TEXT, offsetof(struct reading, note), 0, 0, NULL},
    {"failure_mode", SCRIPT_CHOICE, offsetof(struct reading, failure_mode), 0, 0, sim_failure_mode_names},
    LATER("expect", SCRIPT_TABLE),
    LATER("limit", SCRIPT_ANY),
    LATER("run", SCRIPT_FUNCTION),
    LATER("grid", SCRIPT_TABLE),
    /* An experiment's only. */
    {"source", SCRIPT_TEXT, offsetof(struct reading, source), 0, 0, NULL},
    LATER("figure", SCRIPT_TABLE),
};

enum { SCENARIO_KEYS = COUNT(scenario_keys) - 2, EXPERIMENT_KEYS = COUNT(scenario_keys) };

const char *script_scenario_field(size_t slot)
{
    return slot < SCENARIO_KEYS ? scenario_keys[slot].name : NULL;
}

const char *script_keep(struct base_arena *arena, const char *text)
{
    size_t size = text ? strlen(text) + 1 : 0;
    return text ? memcpy(base_arena_alloc(arena, size), text, size) : NULL;
}

size_t script_list_size(lua_State *lua, const struct script_path *path)
{
    size_t size = (size_t)lua_rawlen(lua, -1);
    size_t count = 0;
    lua_pushnil(lua);
    for (; lua_next(lua, -2) != 0; lua_pop(lua, 1)) {
        count++;
    }
    if (count != size) {
        script_path_error(lua, path, "found a table with non-sequential keys, expected a list");
    }
    return size;
}

/* What the names in a list are of. */
enum names { NAMES_ANY, NAMES_JUDGES, NAMES_ARMED, NAMES_OFFERS };

/* The list of strings under a key of the table at 2, NULL-terminated; NULL when the
 * key is not there. A name of a judge or an offer is checked. */
static const char *const *read_names(lua_State *lua, const struct script_path *path, const char *key,
                                     enum names kind, struct base_arena *arena)
{
    struct script_path inner = script_path_in(path, key);
    const char *judges[CHECK_COUNT + SIM_FAULT_COUNT + SIM_FRAME_COUNT + 1] = {NULL};
    const struct script_key choice = {.name = key, .type = SCRIPT_CHOICE, .choices = kind == NAMES_OFFERS ? script_offers : judges};
    uint32_t ignored = 0;
    for (int judge = 0; judge < CHECK_COUNT; judge++) {
        judges[judge] = check_info((enum check_judge)judge)->name;
    }
    for (uint32_t fault = 0; kind == NAMES_ARMED && sim_coverage_name(fault); fault++) {
        judges[CHECK_COUNT + fault] = sim_coverage_name(fault);
    }
    if (lua_getfield(lua, 2, key) == LUA_TNIL) {
        lua_pop(lua, 1);
        return NULL;
    }
    size_t count = script_list_size(lua, &inner);
    const char **names = base_arena_alloc(arena, (count + 1) * sizeof *names);
    for (size_t i = 0; i < count; i++) {
        (void)lua_rawgeti(lua, -1, (lua_Integer)i + 1);
        if (kind != NAMES_ANY) {
            script_read_value(lua, -1, &inner, &choice, &ignored);
        } else if (lua_type(lua, -1) != LUA_TSTRING) {
            char found[96];
            script_describe(lua, -1, found);
            script_path_error(lua, &inner, "found %s in the list, expected strings", found);
        }
        names[i] = script_keep(arena, lua_tostring(lua, -1));
        lua_pop(lua, 1);
    }
    names[count] = NULL;
    lua_pop(lua, 1);
    return names;
}

uint32_t script_read_intents(lua_State *lua, const struct script_path *path)
{
    static const struct script_key key = {.name = "intends", .type = SCRIPT_CHOICE, .choices = sim_intent_names};
    struct script_path inner = script_path_in(path, key.name);
    size_t count = lua_getfield(lua, 2, key.name) == LUA_TNIL ? 0 : script_list_size(lua, &inner);
    uint32_t intents = 0;
    for (size_t i = 1; i <= count; i++) {
        uint32_t intent = 0;
        (void)lua_rawgeti(lua, -1, (lua_Integer)i);
        script_read_value(lua, -1, &inner, &key, &intent);
        lua_pop(lua, 1);
        intents |= UINT32_C(1) << intent;
    }
    lua_pop(lua, 1);
    return intents;
}

/* `measures = {claim = {"metric", …}}` as "claim metric", by claim and in the order of
 * each list; a claim without figures is "claim " alone. What names no claim of the
 * scenario's would never be seen: an error. */
static const char *const *read_measures(lua_State *lua, const struct script_path *path,
                                        const struct script_scenario *scenario, struct base_arena *arena)
{
    struct script_path inner = script_path_in(path, "measures");
    const char **measures = NULL;
    size_t count = 0;
    size_t used = 0;
    if (lua_getfield(lua, 2, "measures") == LUA_TNIL) {
        lua_pop(lua, 1);
        return NULL;
    }
    lua_pushnil(lua);
    for (; lua_next(lua, -2) != 0; lua_pop(lua, 1)) {
        used++;
        count += lua_istable(lua, -1) ? (size_t)lua_rawlen(lua, -1) + 1 : 0;
    }
    measures = base_arena_alloc(arena, (count + 1) * sizeof *measures);
    count = 0;
    for (const char *const *claim = scenario->claims; *claim; claim++) {
        struct script_path own = script_path_in(&inner, *claim);
        if (lua_getfield(lua, -1, *claim) != LUA_TNIL) {
            used--;
            bool is_list = lua_istable(lua, -1);
            lua_Integer size = is_list ? (lua_Integer)lua_rawlen(lua, -1) : 0;
            for (lua_Integer i = 1; i <= size && is_list; i++) {
                is_list = lua_rawgeti(lua, -1, i) == LUA_TSTRING;
                measures[count++] = script_keep(arena, lua_pushfstring(lua, "%s %s", *claim, lua_tostring(lua, -1)));
                lua_pop(lua, 2);
            }
            if (!is_list) {
                script_path_error(lua, &own, "expected a list of metric names that the scenario records");
            }
            if (size == 0) {
                measures[count++] = script_keep(arena, lua_pushfstring(lua, "%s ", *claim));
                lua_pop(lua, 1);
            }
        }
        lua_pop(lua, 1);
    }
    if (used > 0) {
        script_path_error(lua, &inner, "every key must be one of the scenario's claims");
    }
    measures[count] = NULL;
    lua_pop(lua, 1);
    return measures;
}

/* The number, string or boolean on top of the stack as a value; pops it. */
static struct script_value read_value(lua_State *lua, const struct script_path *path, const char *name,
                                      struct base_arena *arena)
{
    struct script_value value = {.name = name, .number = NAN};
    char text[32];
    if (lua_type(lua, -1) == LUA_TNUMBER) {
        value.number = lua_tonumber(lua, -1);
        value.is_whole = lua_isinteger(lua, -1) != 0;
        script_text_number(value.number, text);
        value.text = script_keep(arena, text);
    } else if (lua_type(lua, -1) == LUA_TSTRING) {
        value.text = script_keep(arena, lua_tostring(lua, -1));
    } else if (lua_type(lua, -1) == LUA_TBOOLEAN) {
        value.text = lua_toboolean(lua, -1) ? "true" : "false";
        value.is_boolean = true;
    } else {
        char found[96];
        script_describe(lua, -1, found);
        script_path_error(lua, path, "found %s, expected numbers, strings or booleans", found);
    }
    lua_pop(lua, 1);
    return value;
}

/* The string keys of the table on top of the stack in order of their bytes. */
static size_t sorted_keys(lua_State *lua, const struct script_path *path, const char *names[AXES_MAX])
{
    size_t count = 0;
    lua_pushnil(lua);
    while (lua_next(lua, -2) != 0) {
        lua_pop(lua, 1);
        if (lua_type(lua, -1) != LUA_TSTRING || count == AXES_MAX) {
            script_path_error(lua, path, "expected string keys, at most %d", AXES_MAX);
        }
        const char *name = lua_tostring(lua, -1);
        size_t at = count++;
        for (; at > 0 && strcmp(names[at - 1], name) > 0; at--) {
            names[at] = names[at - 1];
        }
        names[at] = name;
    }
    return count;
}

/* An axis's value on top of the stack, which may be a table with a name; pops it. */
static struct script_value read_axis_value(lua_State *lua, const struct script_path *path, const char *name,
                                           struct base_arena *arena)
{
    if (!lua_istable(lua, -1)) {
        return read_value(lua, path, name, arena);
    }

    if (lua_getfield(lua, -1, "name") != LUA_TSTRING) {
        script_path_error(lua, path, "found a table without a name, expected { name = \"…\", … }");
    }
    struct script_value row = read_value(lua, path, name, arena);
    row.is_row = true;
    lua_pop(lua, 1);
    return row;
}

/* Reports, replay lines and the memory tell two rows apart only by their names. */
static void check_last_row(lua_State *lua, const struct script_path *path, const struct script_value *values,
                           lua_Integer last)
{
    for (lua_Integer slot = 0; slot < last; slot++) {
        if ((values[slot].is_row || values[last].is_row) &&
            strcmp(values[slot].text, values[last].text) == 0) {
            script_path_error(lua, path, "found two rows with the name \"%.100s\", expected one",
                              values[last].text);
        }
    }
}

static void read_grid(lua_State *lua, const struct script_path *path, struct base_arena *arena,
                      struct script_scenario *out)
{
    struct script_path inner = script_path_in(path, "grid");
    const char *names[AXES_MAX];
    out->point_count = 1;
    if (lua_getfield(lua, 2, "grid") == LUA_TNIL) {
        lua_pop(lua, 1);
        return;
    }
    if (lua_rawlen(lua, -1) > 0) {
        script_path_error(lua, &inner, "found a list, expected lists with names, as in { case = { … } }");
    }
    size_t count = sorted_keys(lua, &inner, names);
    struct script_axis *axes = base_arena_alloc(arena, (count + 1) * sizeof *axes);
    for (size_t i = 0; i < count; i++) {
        struct script_path axis = script_path_in(&inner, names[i]);
        (void)lua_getfield(lua, -1, names[i]);
        lua_Integer size = lua_istable(lua, -1) ? (lua_Integer)lua_rawlen(lua, -1) : 0;
        if (size < 1 || (uint64_t)size * out->point_count > POINTS_MAX) {
            script_path_error(lua, &axis, "expected lists of values with at most %d combinations",
                              POINTS_MAX);
        }
        struct script_value *values = base_arena_alloc(arena, (size_t)size * sizeof *values);
        axes[i] = (struct script_axis){
            .name = script_keep(arena, names[i]), .value_count = (uint32_t)size, .values = values};
        for (lua_Integer j = 0; j < size; j++) {
            (void)lua_rawgeti(lua, -1, j + 1);
            values[j] = read_axis_value(lua, &axis, axes[i].name, arena);
            check_last_row(lua, &axis, values, j);
        }
        out->point_count *= (uint32_t)size;
        lua_pop(lua, 1);
    }
    out->axes = axes;
    out->axis_count = (uint32_t)count;
    lua_pop(lua, 1);
}

bool script_is_axis(const struct script_scenario *scenario, const char *name)
{
    for (uint32_t i = 0; i < scenario->axis_count; i++) {
        if (strcmp(scenario->axes[i].name, name) == 0) {
            return true;
        }
    }
    return false;
}

/* --- statistics --- */

static const char *const stats[] = {"count", "min", "median", "mean", "p90", "p99", "max", NULL};

/* A row for a point that is not in the grid would never be judged. */
static void check_where(lua_State *lua, const struct script_path *path, const struct script_value *value,
                        const struct script_scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->axis_count; i++) {
        const struct script_axis *axis = &scenario->axes[i];
        for (uint32_t j = 0; strcmp(axis->name, value->name) == 0 && j < axis->value_count; j++) {
            if (script_value_equal(&axis->values[j], value)) {
                return;
            }
        }
    }
    script_path_error(lua, path, "found %s = %s, which is not in the grid", value->name, value->text);
}

uint32_t script_read_where(lua_State *lua, const struct script_path *path, const char *key,
                           struct base_arena *arena, const struct script_scenario *scenario,
                           const struct script_value **out)
{
    const char *names[AXES_MAX];
    struct script_path inner = script_path_in(path, key);
    size_t count = 0;
    if (lua_getfield(lua, -1, key) != LUA_TNIL) {
        count = sorted_keys(lua, &inner, names);
        struct script_value *values = base_arena_alloc(arena, (count + 1) * sizeof *values);
        for (size_t i = 0; i < count; i++) {
            (void)lua_getfield(lua, -1, names[i]);
            values[i] = read_value(lua, &inner, script_keep(arena, names[i]), arena);
            check_where(lua, &inner, &values[i], scenario);
        }
        *out = values;
    }
    lua_pop(lua, 1);
    return (uint32_t)count;
}

void script_check_statistic(lua_State *lua, const struct script_path *path, const char *y)
{
    const char *of = strstr(y, " of ");
    char stat[32];
    (void)snprintf(stat, sizeof stat, "%.*s", of ? (int)(of - y) : 6, of ? y : "median");
    bool is_known = script_quantile_share(stat) == script_quantile_share(stat);
    for (size_t i = 0; stats[i]; i++) {
        is_known |= strcmp(stats[i], stat) == 0;
    }
    if (!is_known) {
        script_path_error(lua, path,
                          "found \"%s\", expected count, min, mean, max, median or a quantile such as p90 of "
                          "a metric",
                          y);
    }
}

/* The statistic of the row on top of the stack. */
static const char *read_stat(lua_State *lua, const struct script_path *path, struct base_arena *arena)
{
    static const struct script_key choice = {.name = "stat", .type = SCRIPT_CHOICE, .choices = stats};
    struct script_path inner = script_path_in(path, "stat");
    uint32_t stat = 2;
    const char *quantile = NULL;
    if (lua_getfield(lua, -1, "stat") == LUA_TSTRING &&
        script_quantile_share(lua_tostring(lua, -1)) == script_quantile_share(lua_tostring(lua, -1))) {
        quantile = script_keep(arena, lua_tostring(lua, -1));
    } else if (!lua_isnil(lua, -1)) {
        script_read_value(lua, -1, &inner, &choice, &stat);
    }
    lua_pop(lua, 1);
    return quantile ? quantile : stats[stat];
}

/* A distribution to hold ours against: shares that rise with the values. */
static void read_distribution(lua_State *lua, const struct script_path *path, struct base_arena *arena,
                              const struct script_scenario *scenario, struct script_expect *out)
{
    struct script_path inner = script_path_in(path, "curve");
    if (lua_getfield(lua, -1, "curve") != LUA_TNIL) {
        struct script_curve *curve = base_arena_alloc(arena, sizeof *curve);
        script_read_curve(lua, &inner, arena, scenario, curve);
        for (uint32_t i = 0; i < curve->count; i++) {
            bool falls = i > 0 && (curve->x[i] < curve->x[i - 1] || curve->y[i] < curve->y[i - 1]);
            if (falls || curve->y[i] < 0 || curve->y[i] > 1) {
                script_path_error(lua, &inner,
                                  "found %.6g at %.6g, expected non-decreasing fractions from 0 to 1",
                                  curve->y[i], curve->x[i]);
            }
        }
        if (isnan(out->max) || !isnan(out->near) || !isnan(out->min) || out->over_count > 0) {
            script_path_error(lua, path,
                              "a curve needs max, the largest allowed distance from 0 to 1, and cannot have "
                              "near, min or over");
        }
        out->curve = curve;
        out->stat = "distance";
    }
    lua_pop(lua, 1);
}

/* "x at 5 over x at 1": which two points a row is about has to be said. */
static void check_over(lua_State *lua, const struct script_path *path, const struct script_expect *expect)
{
    struct script_path inner = script_path_in(path, "over");
    for (uint32_t i = 0; i < expect->over_count; i++) {
        const struct script_value *other = &expect->over[i];
        const struct script_value *own = NULL;
        for (uint32_t j = 0; j < expect->where_count; j++) {
            own = strcmp(expect->where[j].name, other->name) == 0 ? &expect->where[j] : own;
        }
        if (!own || script_value_equal(own, other)) {
            script_path_error(lua, &inner, "found %s = %s, expected where to select a different %s",
                              other->name, other->text, other->name);
        }
    }
}

static void read_expect(lua_State *lua, const struct script_path *path, struct base_arena *arena,
                        const struct script_scenario *scenario, struct script_expect *out)
{
#define EXPECT(key, kind, member) {key, kind, offsetof(struct script_expect, member), 0, 0, NULL}
    static const struct script_key keys[] = {
        LATER("stat", SCRIPT_ANY),             EXPECT("of", SCRIPT_TEXT, of),
        LATER("where", SCRIPT_TABLE),          EXPECT("near", SCRIPT_NUMBER, near),
        EXPECT("within", SCRIPT_NUMBER, within), EXPECT("min", SCRIPT_NUMBER, min),
        EXPECT("max", SCRIPT_NUMBER, max),     EXPECT("published", SCRIPT_BOOL, is_published),
        EXPECT("parts", SCRIPT_TEXT, parts),   LATER("curve", SCRIPT_TABLE),
        LATER("over", SCRIPT_TABLE),
    };
#undef EXPECT
    *out = (struct script_expect){.near = NAN, .within = NAN, .min = NAN, .max = NAN};
    script_read_table(lua, -1, path, keys, COUNT(keys), out);
    if (!out->of) {
        script_path_error(lua, path, "each row needs the option of, the name of a metric");
    }
    bool has_near = !isnan(out->near);
    if (!has_near && isnan(out->min) && isnan(out->max)) {
        script_path_error(lua, path, "each row needs at least one of near, min and max");
    }
    out->within = has_near && isnan(out->within) ? 0.1 : out->within;
    out->stat = script_keep(arena, read_stat(lua, path, arena));
    out->of = script_keep(arena, out->of);
    out->parts = script_keep(arena, out->parts);
    out->where_count = script_read_where(lua, path, "where", arena, scenario, &out->where);
    out->over_count = script_read_where(lua, path, "over", arena, scenario, &out->over);
    check_over(lua, path, out);
    read_distribution(lua, path, arena, scenario, out);
    struct script_place place = {.line = 0};
    (void)script_where(lua, &place, NULL);
    out->line = place.line;
}

static void read_expects(lua_State *lua, const struct script_path *path, struct base_arena *arena,
                         struct script_scenario *out)
{
    struct script_path inner = script_path_in(path, "expect");
    if (lua_getfield(lua, 2, "expect") != LUA_TNIL) {
        size_t count = script_list_size(lua, &inner);
        struct script_expect *rows = base_arena_alloc(arena, (count + 1) * sizeof *rows);
        for (size_t i = 0; i < count; i++) {
            (void)lua_rawgeti(lua, -1, (lua_Integer)i + 1);
            read_expect(lua, &inner, arena, out, &rows[i]);
            lua_pop(lua, 1);
        }
        out->expects = rows;
        out->expect_count = (uint32_t)count;
    }
    lua_pop(lua, 1);
}

/* A module may declare scenarios for the file that requires it, but only that file can be run. After a tail call,
 * no line of it is left on the stack. */
static struct script_place place_in_main_file(lua_State *lua)
{
    const struct script_sources *sources = script_state_of(lua)->sources;
    struct script_place place = {.source = &sources->items[0], .line = 1};
    lua_Debug frame;
    for (int level = 0; lua_getstack(lua, level, &frame) == 1; level++) {
        (void)lua_getinfo(lua, "Sl", &frame);
        if (script_source_named(sources, frame.source) == place.source && frame.currentline > 0) {
            place.line = (uint32_t)frame.currentline;
            break;
        }
    }
    return place;
}

/* Only a run evaluates the options, so this reads them raw. */
static const char *read_quorums(lua_State *lua, struct base_arena *arena)
{
    int top = lua_gettop(lua);
    const char *quorums = NULL;
    (void)lua_pushstring(lua, "cluster");
    if (lua_rawget(lua, 2) == LUA_TTABLE) {
        (void)lua_pushstring(lua, "quorums");
        if (lua_rawget(lua, -2) == LUA_TSTRING) {
            quorums = script_keep(arena, lua_tostring(lua, -1));
        }
    }
    lua_settop(lua, top);
    return quorums;
}

/* `seeds = N`, or `seeds = { core = N, server = N }`. Returns the number for the file's target. */
static uint64_t read_seeds(lua_State *lua, const struct script_path *path)
{
    struct counts {
        uint64_t core, server;
    } counts = {SEEDS_DEFAULT, SEEDS_DEFAULT};
    static const struct script_key keys[] = {{"core", SCRIPT_U64, offsetof(struct counts, core), 1, SEEDS_MAX,
                                              NULL},
                                             {"server", SCRIPT_U64, offsetof(struct counts, server), 1,
                                              SEEDS_MAX, NULL}};
    struct script_path inner = script_path_in(path, "seeds");
    int type = lua_getfield(lua, 2, "seeds");
    if (type == LUA_TTABLE) {
        script_read_table(lua, -1, &inner, keys, COUNT(keys), &counts);
    } else if (type != LUA_TNIL) {
        script_read_value(lua, -1, &inner, &keys[0], &counts);
        counts.server = counts.core;
    }
    lua_pop(lua, 1);
    return sim_target_can(script_target(lua), SIM_CAN_PROCESSES) ? counts.server : counts.core;
}

void script_scenario_read(lua_State *lua, bool is_experiment, struct base_arena *arena,
                          struct script_scenario *out)
{
    static const char *const none[] = {NULL};
    struct script_path path = {.call = is_experiment ? "experiment" : "scenario"};
    struct script_place place = place_in_main_file(lua);
    struct reading reading = {.failure_mode = SIM_MODE_COUNT, .is_strict = true};
    script_read_table(lua, 2, &path, scenario_keys, is_experiment ? EXPERIMENT_KEYS : SCENARIO_KEYS, &reading);
    *out = (struct script_scenario){.name = script_keep(arena, lua_tostring(lua, 1)),
                                    .file = script_keep(arena, place.source->path),
                                    .line = place.line,
                                    .seeds = read_seeds(lua, &path),
                                    .seeds_per_boot = reading.seeds_per_boot,
                                    .source = script_keep(arena, reading.source),
                                    .note = script_keep(arena, reading.note),
                                    .failure_mode = sim_failure_mode_names[reading.failure_mode],
                                    .is_experiment = is_experiment};
    if (lua_getfield(lua, 2, "run") == LUA_TNIL) {
        script_path_error(lua, &path, "found no run, expected run = function(c) … end");
    }
    lua_pop(lua, 1);
    out->quorums = read_quorums(lua, arena);
    out->is_strict = reading.is_strict;
    out->first_seed = script_regression_of(lua)->seed;
    out->intents = script_read_intents(lua, &path);
    out->tags = read_names(lua, &path, "tags", NAMES_ANY, arena);
    out->claims = read_names(lua, &path, "claims", NAMES_ANY, arena);
    out->arms = read_names(lua, &path, "arms", NAMES_ARMED, arena);
    out->shows = read_names(lua, &path, "shows", NAMES_JUDGES, arena);
    out->needs = read_names(lua, &path, "needs", NAMES_OFFERS, arena);
    out->tags = out->tags ? out->tags : none;
    out->claims = out->claims ? out->claims : none;
    out->measures = read_measures(lua, &path, out, arena);
    read_grid(lua, &path, arena, out);
    script_read_figures(lua, &path, arena, out);
    read_expects(lua, &path, arena, out);
}
