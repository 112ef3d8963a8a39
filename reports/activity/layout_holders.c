/* The rows of a lock check's copies. A bar shows that a copy held the lock, and the ticks below it are its steps.
 * A stale step fills the whole row. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/activity/layout.h"

#include "sim/world/options.h"

enum { ROW = 22 };

static void add_span(struct report_layout *layout, const struct report_holder *span)
{
    static const struct {
        const char *style;
        const char *verb;
        double y, height;
    } looks[] = {[SIM_HOLDER_HOLDS] = {"a-holds", "holds the lock", 2, 8},
                 [SIM_HOLDER_WORKS] = {"a-works", "works", 12, 6},
                 [SIM_HOLDER_STALE] = {"a-stale", "works without the lock", 2, 16}};
    report_layout_add(layout,
                      (struct report_shape){REPORT_BOX, looks[span->state].style, span->from_s, span->to_s,
                                            layout->height + looks[span->state].y, looks[span->state].height,
                                            NULL},
                      "a%u %s, from %.3f s to %.3f s of the run", span->app, looks[span->state].verb,
                      span->from_s, span->to_s);
}

void report_layout_holders(struct report_layout *layout, const struct report_activity *activity)
{
    for (uint32_t app = 1; app <= SIM_APPS_MAX; app++) {
        size_t count_before = layout->count;
        for (size_t slot = 0; slot < activity->holder_count; slot++) {
            if (activity->holders[slot].app == app) {
                add_span(layout, &activity->holders[slot]);
            }
        }

        if (layout->count > count_before) {
            report_layout_add(layout,
                              (struct report_shape){.form = REPORT_NAME,
                                                    .style = "a-title",
                                                    .y = layout->height + 13},
                              "lock: a%u", app);
            layout->height += ROW;
        }
    }
}
