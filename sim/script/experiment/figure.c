/* Reads and validates an experiment's `figure` option. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/experiment/figure.h"

#include "sim/base/nearest.h"
#include "sim/script/bounds.h"
#include "sim/script/diagnostics/source.h"
#include "sim/script/experiment/recorded_names.h"
#include "sim/script/file.h"
#include "sim/script/scenario.h"

#include <ctype.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#define COUNT(list) (sizeof(list) / sizeof((list)[0]))

enum { NAME_MAX_BYTES = 80 };

enum kind { KIND_CDF, KIND_LINE, KIND_BAR, KIND_TIME };

/* Every name must be a grid axis, except x of a cdf and the statistics. */
static void check_figure(lua_State *lua, const struct script_path *path, const struct script_figure *figure,
                         const struct script_scenario *scenario)
{
    static const char *const kinds[] = {"cdf", "line", "bar", "time", NULL};
    static const struct script_key kind_key = {.name = "kind", .type = SCRIPT_CHOICE, .choices = kinds};
    uint32_t kind = KIND_LINE;
    struct script_path inner = script_path_in(path, "kind");
    if (lua_getfield(lua, -1, "kind") != LUA_TNIL) {
        script_read_value(lua, -1, &inner, &kind_key, &kind);
    }
    lua_pop(lua, 1);

    inner = script_path_in(path, "x");
    if (kind == KIND_TIME && figure->x) {
        script_path_error(lua, &inner, "found \"%s\", expected none, since time is along x", figure->x);
    }
    inner = script_path_in(path, "step");
    if (kind != KIND_TIME && figure->step_ns != 0) {
        script_path_error(lua, &inner, "only a figure with kind = \"time\" has a step");
    }

    bool is_line = kind == KIND_LINE || kind == KIND_BAR;
    bool is_rate = figure->y && strncmp(figure->y, "rate of ", strlen("rate of ")) == 0;
    inner = script_path_in(path, "y");
    if (is_rate && is_line) {
        script_path_error(lua, &inner, "only a figure with kind = \"time\" has a rate");
    }

    bool is_scatter =
        kind == KIND_LINE && figure->x && strstr(figure->x, " of ") && !script_is_axis(scenario, figure->x);
    const struct {
        const char *key;
        const char *name;
        bool is_needed;
        bool is_axis;
    } parts[] = {{"x", figure->x, kind != KIND_TIME, is_line && !is_scatter},
                 {"y", figure->y, kind != KIND_CDF, false},
                 {"by", figure->by, false, true},
                 {"panels", figure->panels, false, true}};
    for (size_t i = 0; i < COUNT(parts); i++) {
        inner = script_path_in(path, parts[i].key);
        if (!parts[i].name && parts[i].is_needed) {
            script_path_error(lua, &inner, "missing value, expected the name of %s",
                              parts[i].is_axis ? "a grid axis" : "a metric");
        }
        if (parts[i].name && parts[i].is_axis && !script_is_axis(scenario, parts[i].name)) {
            script_path_error(lua, &inner, "found \"%s\", expected the name of a grid axis", parts[i].name);
        }
        if (parts[i].name && !parts[i].is_axis && kind != KIND_CDF && !is_rate) {
            script_check_statistic(lua, &inner, parts[i].name);
        }
    }
    inner = script_path_in(path, "panels");
    if (figure->panels && is_line && strcmp(figure->panels, figure->x) == 0) {
        script_path_error(lua, &inner, "found the same axis as x, expected a different one");
    }
}

/* Validate constraints between options. */
static void check_whole(lua_State *lua, const struct script_path *path, const struct script_figure *figure,
                        const struct script_scenario *scenario)
{
    struct script_path inner = script_path_in(path, "panels");
    for (uint32_t i = 0; figure->panels && i < figure->where_count; i++) {
        if (strcmp(figure->where[i].name, figure->panels) == 0) {
            script_path_error(lua, &inner,
                              "found \"%s\", which where restricts to one value, expected a different axis",
                              figure->panels);
        }
    }

    if (!figure->is_log_x && figure->x_range[0] == figure->x_range[1]) {
        return;
    }
    inner = script_path_in(path, figure->is_log_x ? "log_x" : "x_range");
    if (strcmp(figure->kind, "bar") == 0) {
        script_path_error(lua, &inner, "bars are evenly spaced, so their x axis has no scale");
    }
    for (uint32_t i = 0; strcmp(figure->kind, "line") == 0 && i < scenario->axis_count; i++) {
        const struct script_axis *axis = &scenario->axes[i];
        if (strcmp(axis->name, figure->x) == 0 && isnan(axis->values[0].number)) {
            script_path_error(lua, &inner, "found strings on the x axis, expected numbers");
        }
    }
}

static void read_range(lua_State *lua, const struct script_path *path, const char *key, bool is_log,
                       double out[2])
{
    struct script_path inner = script_path_in(path, key);
    if (lua_getfield(lua, -1, key) == LUA_TNIL) {
        lua_pop(lua, 1);
        return;
    }

    bool is_pair = script_list_size(lua, &inner) == 2;
    for (int end = 0; end < 2; end++) {
        is_pair &= lua_rawgeti(lua, -1, end + 1) == LUA_TNUMBER;
        out[end] = lua_tonumber(lua, -1);
        lua_pop(lua, 1);
    }
    if (!is_pair || !isfinite(out[0]) || !isfinite(out[1]) || out[0] >= out[1]) {
        script_path_error(lua, &inner, "expected { low, high }, two finite numbers with low below high");
    }
    if (is_log && out[0] <= 0) {
        script_path_error(lua, &inner, "found %.12g, expected a number above 0 on a logarithmic axis",
                          out[0]);
    }
    lua_pop(lua, 1);
}

/* Figure names become file names, so they must be unique. */
static void check_names(lua_State *lua, const struct script_path *path, const struct script_figure *figures,
                        uint32_t count)
{
    char own[NAME_MAX_BYTES];
    char other[NAME_MAX_BYTES];
    struct script_path inner = script_path_in(path, "name");
    script_figure_name(&figures[count - 1], count - 1, own, sizeof own);
    for (uint32_t i = 0; i + 1 < count; i++) {
        script_figure_name(&figures[i], i, other, sizeof other);
        if (strcmp(own, other) == 0) {
            script_path_error(lua, &inner, "two figures are named \"%s\", expected unique names", own);
        }
    }
}

static void read_curves(lua_State *lua, const struct script_path *path, struct base_arena *arena,
                        const struct script_scenario *scenario, struct script_figure *out)
{
    struct script_path inner = script_path_in(path, "curves");
    if (lua_getfield(lua, -1, "curves") != LUA_TNIL) {
        size_t count = script_list_size(lua, &inner);
        struct script_curve *curves = base_arena_alloc(arena, (count + 1) * sizeof *curves);
        for (size_t i = 0; i < count; i++) {
            (void)lua_rawgeti(lua, -1, (lua_Integer)i + 1);
            script_read_curve(lua, &inner, arena, scenario, &curves[i]);
            lua_pop(lua, 1);
        }
        out->curves = curves;
        out->curve_count = (uint32_t)count;
    }
    lua_pop(lua, 1);
}

/* Read the figure on top of the stack. */
static void read_figure(lua_State *lua, const struct script_path *path, struct base_arena *arena,
                        const struct script_scenario *scenario, struct script_figure *out)
{
#define FIGURE(key, kind, member)                                                                            \
    {                                                                                                        \
        key, kind, offsetof(struct script_figure, member), 0, 0, NULL                                        \
    }
#define LATER(key)                                                                                           \
    {                                                                                                        \
        key, SCRIPT_TABLE, 0, 0, 0, NULL                                                                     \
    }
    static const struct script_key keys[] = {
        FIGURE("name", SCRIPT_TEXT, name),
        FIGURE("kind", SCRIPT_TEXT, kind),
        FIGURE("x", SCRIPT_TEXT, x),
        FIGURE("y", SCRIPT_TEXT, y),
        FIGURE("by", SCRIPT_TEXT, by),
        FIGURE("by_label", SCRIPT_TEXT, by_label),
        FIGURE("panels", SCRIPT_TEXT, panels),
        FIGURE("title", SCRIPT_TEXT, title),
        FIGURE("log_x", SCRIPT_BOOL, is_log_x),
        FIGURE("log_y", SCRIPT_BOOL, is_log_y),
        FIGURE("x_label", SCRIPT_TEXT, x_label),
        FIGURE("y_label", SCRIPT_TEXT, y_label),
        FIGURE("x_unit", SCRIPT_TEXT, x_unit),
        FIGURE("y_unit", SCRIPT_TEXT, y_unit),
        {"step", SCRIPT_NS, offsetof(struct script_figure, step_ns), 1, 0, NULL},
        LATER("x_range"),
        LATER("y_range"),
        LATER("where"),
        LATER("curves"),
    };
#undef FIGURE
#undef LATER
    *out = (struct script_figure){.kind = "line"};
    script_read_table(lua, -1, path, keys, COUNT(keys), out);
    check_figure(lua, path, out, scenario);
    const char **const texts[] = {&out->name,    &out->kind,     &out->x,      &out->y,
                                  &out->by,      &out->by_label, &out->panels, &out->title,
                                  &out->x_label, &out->y_label,  &out->x_unit, &out->y_unit};
    for (size_t i = 0; i < COUNT(texts); i++) {
        *texts[i] = script_keep(arena, *texts[i]);
    }
    out->where_count = script_read_where(lua, path, "where", arena, scenario, &out->where);
    read_range(lua, path, "x_range", out->is_log_x, out->x_range);
    read_range(lua, path, "y_range", out->is_log_y, out->y_range);
    check_whole(lua, path, out, scenario);
    read_curves(lua, path, arena, scenario, out);
}

void script_read_figures(lua_State *lua, const struct script_path *path, struct base_arena *arena,
                         struct script_scenario *out)
{
    struct script_path inner = script_path_in(path, "figure");
    if (lua_getfield(lua, 2, "figure") != LUA_TNIL) {
        bool is_list = lua_rawlen(lua, -1) > 0;
        size_t count = is_list ? script_list_size(lua, &inner) : 1;
        struct script_figure *figures = base_arena_alloc(arena, count * sizeof *figures);
        for (size_t i = 0; i < count; i++) {
            if (is_list && lua_rawgeti(lua, -1, (lua_Integer)i + 1) != LUA_TTABLE) {
                script_path_error(lua, &inner, "every item of the list must be a table");
            }

            char item[24];
            (void)snprintf(item, sizeof item, "[%zu]", i + 1);
            struct script_path own = count > 1 ? script_path_in(&inner, item) : inner;
            read_figure(lua, &own, arena, out, &figures[i]);
            out->has_time_figure |= strcmp(figures[i].kind, "time") == 0;
            check_names(lua, &own, figures, (uint32_t)i + 1);
            lua_pop(lua, is_list ? 1 : 0);
        }
        out->figures = figures;
        out->figure_count = (uint32_t)count;
    }
    lua_pop(lua, 1);
}

/* --- metrics that nothing records --- */
