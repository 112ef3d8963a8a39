/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/memory.h"
#include "sim/campaign/statistics/grid.h"


#include <stdio.h>
#include <stdlib.h>
#include <string.h>

char *campaign_grid_text(const struct script_scenario *experiment, uint32_t point)
{
    size_t size = 1;
    for (uint32_t axis = 0; axis < experiment->axis_count; axis++) {
        const struct script_value *value = script_point_value(experiment, point, axis);
        size += strlen(value->name) + strlen(value->text) + 2;
    }
    char *text = sim_allocate(size);
    size_t used = 0;
    for (uint32_t axis = 0; axis < experiment->axis_count; axis++) {
        const struct script_value *value = script_point_value(experiment, point, axis);
        used += (size_t)snprintf(text + used, size - used, "%s%s=%s", axis == 0 ? "" : " ", value->name,
                                 value->text);
    }
    return text;
}

uint32_t campaign_grid_axis(const struct script_scenario *experiment, const char *name)
{
    uint32_t axis = 0;
    while (axis < experiment->axis_count && strcmp(experiment->axes[axis].name, name) != 0) {
        axis++;
    }
    return axis;
}

static char *name_of_point(const struct script_scenario *experiment, uint32_t point)
{
    if (experiment->axis_count == 0) {
        return sim_copy_text(experiment->name);
    }
    char *values = campaign_grid_text(experiment, point);
    size_t size = strlen(experiment->name) + strlen(values) + 4;
    char *name = sim_allocate(size);
    (void)snprintf(name, size, "%s [%s]", experiment->name, values);
    free(values);
    return name;
}

/* The point with these values in place of its own. */
static uint32_t point_with(const struct script_scenario *experiment, uint32_t point,
                           const struct script_value *values, uint32_t value_count)
{
    uint32_t size = 1;
    uint32_t out = 0;
    for (uint32_t axis = experiment->axis_count; axis-- > 0;) {
        const struct script_axis *list = &experiment->axes[axis];
        uint32_t place = (uint32_t)(script_point_value(experiment, point, axis) - list->values);
        for (uint32_t i = 0; i < value_count; i++) {
            for (uint32_t j = 0; strcmp(values[i].name, list->name) == 0 && j < list->value_count; j++) {
                place = script_value_equal(&list->values[j], &values[i]) ? j : place;
            }
        }
        out += place * size;
        size *= list->value_count;
    }
    return out;
}

/* Add the row if it is about this point. One about two points belongs to the later one: by then the other
 * has run. */
static void add_expect(const struct script_scenario *experiment, uint32_t point, const struct script_expect *row,
                       struct script_scenario *out, struct script_expect *expects)
{
    struct script_expect expect = *row;
    if (row->over_count > 0) {
        uint32_t above = point_with(experiment, point, row->where, row->where_count);
        uint32_t below = point_with(experiment, point, row->over, row->over_count);
        bool is_above = script_point_fits(experiment, point, row->where, row->where_count);
        bool is_below =
            !is_above && script_point_fits(experiment, above, row->where, row->where_count) &&
            point_with(experiment, above, row->over, row->over_count) == point;
        uint32_t other = is_above ? below : above;
        if ((!is_above && !is_below) || other >= point) {
            return;
        }
        expect.is_under = is_below;
        expect.other = name_of_point(experiment, other);
    } else if (!script_point_fits(experiment, point, row->where, row->where_count)) {
        return;
    }
    expects[out->expect_count++] = expect;
}

struct script_scenario *campaign_grid_scenario(const struct script_scenario *experiment, uint32_t point)
{
    struct script_scenario *scenario = sim_allocate(sizeof *scenario);
    struct script_expect *expects = sim_allocate((experiment->expect_count + 1) * sizeof *expects);
    *scenario = *experiment;
    scenario->name = name_of_point(experiment, point);
    scenario->point = point;
    scenario->expects = expects;
    scenario->expect_count = 0;
    for (uint32_t i = 0; i < experiment->expect_count; i++) {
        add_expect(experiment, point, &experiment->expects[i], scenario, expects);
    }
    return scenario;
}

void campaign_grid_free(struct script_scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        free((void *)(uintptr_t)scenario->expects[i].other);
    }
    free((void *)(uintptr_t)scenario->name);
    free((void *)(uintptr_t)scenario->expects);
    free(scenario);
}
