/* Lays out the activity plot as shapes whose horizontal position is a time and whose vertical position is in pixels.
 *
 * There is thus one layout for two renderers: svg.c draws a fixed range, and reports/page/activity.js draws whatever
 * range the run page shows. Each shape's style is a class of reports/page/activity.css. No two styles in one row
 * differ by colour alone. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_ACTIVITY_LAYOUT_H
#define REPORTS_ACTIVITY_LAYOUT_H

#include "reports/activity/activity.h"

#include <stdio.h>

enum report_shape_form {
    REPORT_BOX,   /* From `from_s` to `to_s`, and from `y` down. Its text is a tooltip. */
    REPORT_MARK,  /* A symbol at `from_s`, centred on `y`. */
    REPORT_LABEL, /* Text on the baseline `y`, which must fit between the two times. */
    REPORT_NAME,  /* Text in the left margin. */
    REPORT_RULE   /* A line across the plot. */
};

struct report_shape {
    enum report_shape_form form;
    const char *style;
    double from_s;
    double to_s;
    double y;
    double height;
    char *text; /* May be NULL. */
};

/* What a picture covers. Pictures that are compared share one. */
struct report_axes {
    bool is_relative; /* Times count from the first fault. Set it before including anything. */
    bool has_times;
    double from_s;
    double to_s;
    bool has_latencies;
    int low_decade; /* Of seconds. */
    int high_decade;
};

struct report_layout {
    struct report_shape *shapes; /* In the order of drawing. */
    size_t count;
    double height;
    double from_s; /* The range that the axes select, in the run's own time. */
    double to_s;
    double origin_s; /* The time that the axis calls 0. */
    bool is_relative;
    bool is_native;
};

/* A style that the legend explains. */
struct report_legend_entry {
    const char *style;
    const char *text;
    const char *path; /* Of a mark, relative to its centre; NULL for a box. */
};

/* Ends with a NULL style. */
extern const struct report_legend_entry report_legend[];

/* Widens the axes so that they cover this run too. */
void report_axes_include(struct report_axes *axes, const struct report_activity *activity);

/* A compact layout merges the clients and has no members, for a page that shows those in lanes of its own. */
void report_layout_init(struct report_layout *layout, const struct report_activity *activity,
                        const struct report_axes *axes, bool is_compact);
void report_layout_release(struct report_layout *layout);
bool report_layout_uses(const struct report_layout *layout, const char *style);

/* --- For the files that lay out rows. Each appends below `layout->height`. --- */

/* Appends a shape. Its text is formatted unless `format` is NULL. */
void report_layout_add(struct report_layout *layout, struct report_shape shape, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* About the time that the text takes up, when the whole range is shown. */
double report_layout_text_s(const struct report_layout *layout, const char *text);
void report_layout_requests(struct report_layout *layout, const struct report_activity *activity,
                            const struct report_axes *axes, bool is_compact);
void report_layout_leases(struct report_layout *layout, const struct report_activity *activity,
                          bool is_compact);
void report_layout_holders(struct report_layout *layout, const struct report_activity *activity);

#endif
