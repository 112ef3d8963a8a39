/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/bindings/metric_options.h"

#include "sim/check/tallies.h"
#include "sim/script/run/run.h"
#include "sim/script/value.h"

#include <stddef.h>
#include <stdio.h>
#include <string.h>

enum { UNIT_BYTES_MAX = 15, NAME_BYTES_MAX = 200, HIGHER = 0, LOWER = 1, NO_DIRECTION = 2 };

static const struct script_path path = {.call = "record"};

static void declare_unit(lua_State *lua, struct check *check, const char *metric, const char *unit)
{
    const struct script_path own = script_path_in(&path, "unit");
    if (strlen(unit) > UNIT_BYTES_MAX || unit[strspn(unit, SCRIPT_UNIT_CHARACTERS)] != '\0') {
        script_path_error(lua, &own, "found \"%.40s\", expected up to %d letters, digits, spaces, / or %%",
                          unit, UNIT_BYTES_MAX);
    }

    char subject[UNIT_BYTES_MAX + NAME_BYTES_MAX + 2];
    (void)snprintf(subject, sizeof subject, "%s:%s", unit, metric);
    uint32_t count = 0;
    const struct check_limit *limits = check_limits(check, &count);
    for (uint32_t i = 0; i < count; i++) {
        const char *earlier = check_tally_subject(limits[i].text, CHECK_TALLY_METRIC_UNIT);
        const char *colon = earlier ? strchr(earlier, ':') : NULL;
        if (colon && strcmp(colon + 1, metric) == 0 && strcmp(earlier, subject) != 0) {
            script_path_error(lua, &own, "found \"%s\", expected \"%.*s\" as before", unit,
                              (int)(colon - earlier), earlier);
        }
    }
    check_tally_add(check, CHECK_TALLY_METRIC_UNIT, subject, 1);
}

static void declare_direction(lua_State *lua, struct check *check, const char *metric, bool is_higher)
{
    const struct script_path own = script_path_in(&path, "better");
    struct check_tally_name opposite =
        check_tally_name(is_higher ? CHECK_TALLY_METRIC_LOWER : CHECK_TALLY_METRIC_HIGHER, metric);
    uint32_t count = 0;
    const struct check_limit *limits = check_limits(check, &count);
    for (uint32_t i = 0; i < count; i++) {
        if (strcmp(limits[i].text, opposite.text) == 0) {
            script_path_error(lua, &own, "found both directions for \"%s\", expected one", metric);
        }
    }
    check_tally_add(check, is_higher ? CHECK_TALLY_METRIC_HIGHER : CHECK_TALLY_METRIC_LOWER, metric, 1);
}

void script_metric_declare(lua_State *lua, const struct script_run *run, int index, const char *metric)
{
    static const char *const directions[] = {[HIGHER] = "higher", [LOWER] = "lower", NULL};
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

    struct check *check = sim_world_check(run->world);
    if (options.unit) {
        declare_unit(lua, check, metric, options.unit);
    }
    if (options.better != NO_DIRECTION) {
        declare_direction(lua, check, metric, options.better == HIGHER);
    }
}
