/* Hands the layout to the run page, which redraws it whenever its view of the time axis changes. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/activity/plot.h"

#include <math.h>
#include <stdlib.h>

static json_int_t nanoseconds(double time_s)
{
    return (json_int_t)(fmin(fmax(time_s, 0), 9e9) * 1e9);
}

/* [form, style, from, to, y, height, text]; pixels are in tenths, so that every number is an integer. */
static json_t *shape_row(const struct report_shape *shape)
{
    return json_pack("[isIIiis*]", (int)shape->form, shape->style, nanoseconds(shape->from_s),
                     nanoseconds(shape->to_s), (int)lround(10 * shape->y), (int)lround(10 * shape->height),
                     shape->text);
}

json_t *report_activity_for_page(const char *encoded, int64_t named_lease)
{
    struct report_activity *activity = report_activity_read(encoded);
    if (!activity) {
        return json_null();
    }
    for (size_t slot = 0; slot < activity->lease_count; slot++) {
        activity->leases[slot].is_named =
            strtoull(activity->leases[slot].id, NULL, 16) == (uint64_t)named_lease;
    }

    struct report_axes axes = {0};
    struct report_layout layout;
    report_axes_include(&axes, activity);
    report_layout_init(&layout, activity, &axes, true);
    json_t *shapes = json_array();
    json_t *legend = json_array();
    for (size_t i = 0; i < layout.count; i++) {
        json_array_append_new(shapes, shape_row(&layout.shapes[i]));
    }
    for (const struct report_legend_entry *entry = report_legend; entry->style; entry++) {
        if (report_layout_uses(&layout, entry->style)) {
            json_array_append_new(legend, json_pack("[sss*]", entry->style, entry->text, entry->path));
        }
    }
    json_t *all =
        json_pack("{si so so}", "height", (int)ceil(layout.height), "shapes", shapes, "legend", legend);
    report_layout_release(&layout);
    report_activity_free(activity);
    return all;
}
