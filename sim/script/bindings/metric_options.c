/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/bindings/metric_options.h"

#include "sim/check/evidence.h"
#include "sim/script/fields.h"
#include "sim/script/run/run.h"
#include "sim/script/value.h"

#include <stddef.h>
#include <stdio.h>
#include <string.h>

enum { UNIT_BYTES_MAX = 15, NAME_BYTES_MAX = 200, NAMES_MAX = 1000, HIGHER = 0, LOWER = 1, NO_DIRECTION = 2 };

static const struct script_path path = {.call = "record"};
static const char *const directions[] = {[HIGHER] = "higher", [LOWER] = "lower", NULL};

/* Pushes the table of what the run has declared of a metric. */
static void push_declared(lua_State *lua, const char *metric)
{
    luaL_checkstack(lua, 4, "record");
    (void)luaL_getsubtable(lua, LUA_REGISTRYINDEX, "declared metrics");
    if (!luaL_getsubtable(lua, -1, metric)) {
        lua_Integer count = (lua_Integer)lua_rawlen(lua, -2);
        if (count == NAMES_MAX) {
            script_path_error(lua, &path, "found more than %d different names with options", NAMES_MAX);
        }
        lua_pushboolean(lua, true);
        lua_rawseti(lua, -3, count + 1);
    }
    lua_remove(lua, -2);
}

/* Stores an option in the table on top of the stack. Returns its earlier value, or NULL. */
static const char *remember(lua_State *lua, const char *option, const char *value)
{
    (void)lua_getfield(lua, -1, option);
    const char *earlier = lua_tostring(lua, -1); /* The table keeps it. */
    lua_pop(lua, 1);
    if (!earlier) {
        script_field_text(lua, option, value);
    }
    return earlier;
}

static void declare_unit(lua_State *lua, struct check *check, const char *metric, const char *unit)
{
    const struct script_path own = script_path_in(&path, "unit");
    if (strlen(unit) > UNIT_BYTES_MAX || unit[strspn(unit, SCRIPT_UNIT_CHARACTERS)] != '\0') {
        script_path_error(lua, &own, "found \"%.40s\", expected up to %d letters, digits, spaces, / or %%",
                          unit, UNIT_BYTES_MAX);
    }

    const char *earlier = remember(lua, "unit", unit);
    if (!earlier) {
        check_evidence_add(check, (struct check_evidence){.kind = CHECK_EVIDENCE_METRIC_UNIT,
                                                          .subject = metric,
                                                          .detail = unit,
                                                          .count = 1});
    } else if (strcmp(earlier, unit) != 0) {
        script_path_error(lua, &own, "found \"%s\", expected \"%s\" as before", unit, earlier);
    }
}

static void declare_direction(lua_State *lua, struct check *check, const char *metric, uint32_t direction)
{
    const struct script_path own = script_path_in(&path, "better");
    const char *earlier = remember(lua, "better", directions[direction]);
    if (!earlier) {
        check_evidence_count(check,
                             direction == HIGHER ? CHECK_EVIDENCE_METRIC_HIGHER : CHECK_EVIDENCE_METRIC_LOWER,
                             metric, 1);
    } else if (strcmp(earlier, directions[direction]) != 0) {
        script_path_error(lua, &own, "found both directions for \"%s\", expected one", metric);
    }
}

void script_metric_declare(lua_State *lua, const struct script_run *run, int index, const char *metric)
{
    struct options {
        const char *unit;
        uint32_t better;
    } options = {.better = NO_DIRECTION};
    const struct script_key keys[] = {
        {"unit", SCRIPT_TEXT, offsetof(struct options, unit), 0, 0, NULL},
        {"better", SCRIPT_CHOICE, offsetof(struct options, better), 0, 0, directions},
    };
    script_read_table(lua, index, &path, keys, sizeof keys / sizeof keys[0], &options);
    if (strlen(metric) > NAME_BYTES_MAX) {
        script_path_error(lua, &path, "found a name of %zu bytes, expected at most %d with options",
                          strlen(metric), NAME_BYTES_MAX);
    }

    if (!options.unit && options.better == NO_DIRECTION) {
        return;
    }

    struct check *check = sim_world_check(run->world);
    push_declared(lua, metric);
    if (options.unit) {
        declare_unit(lua, check, metric, options.unit);
    }
    if (options.better != NO_DIRECTION) {
        declare_direction(lua, check, metric, options.better);
    }
    lua_pop(lua, 1);
}
