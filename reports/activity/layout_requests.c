/* The rows of requests. A panel has a mark for each group of requests, at the time that they were sent and at their
 * latency. Below it, a strip for each endpoint counts successes upwards and failures downwards. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/activity/layout.h"

#include "sim/world/options.h"

#include <math.h>

enum { PANEL = 64, MARGIN = 6, HALF_STRIP = 8, HALF_COMPACT_STRIP = 13, COLUMNS = 128, PER_COLUMN = 3 };

/* The endpoints whose requests a row shows; 0 stands for clients with several. */
struct selection {
    uint32_t first;
    uint32_t last;
};

static bool is_selected(const struct report_requests *requests, struct selection selection)
{
    return requests->member >= selection.first && requests->member <= selection.last;
}

static bool has_requests(const struct report_activity *activity, struct selection selection)
{
    for (size_t i = 0; i < activity->request_count; i++) {
        if (is_selected(&activity->requests[i], selection)) {
            return true;
        }
    }
    return false;
}

static const char *style_of(const struct report_requests *requests)
{
    if (requests->outcome == SIM_REQUEST_OK) {
        return requests->is_write ? "a-write" : "a-read";
    }
    return requests->outcome == SIM_REQUEST_IN_FLIGHT ? "a-open" : "a-failed";
}

static double y_of(const struct report_axes *axes, double top, double decade)
{
    double share = (decade - axes->low_decade) / (axes->high_decade - axes->low_decade);
    return top + PANEL * (1 - fmin(fmax(share, 0), 1));
}

static void add_latency_axis(struct report_layout *layout, const struct report_axes *axes, double top)
{
    int step = axes->high_decade - axes->low_decade > 5 ? 2 : 1;
    for (int decade = axes->high_decade; decade >= axes->low_decade; decade -= step) {
        double y = y_of(axes, top, decade);
        report_layout_add(layout, (struct report_shape){.form = REPORT_RULE, .style = "a-grid", .y = y},
                          NULL);
        report_layout_add(layout, (struct report_shape){.form = REPORT_NAME, .style = "a-soft", .y = y + 3.5},
                          "%g %s", pow(10, decade < 0 ? decade + 3 : decade), decade < 0 ? "ms" : "s");
    }
}

static void add_panel(struct report_layout *layout, const struct report_activity *activity,
                      const struct report_axes *axes, struct selection selection, const char *title)
{
    if (title) {
        report_layout_add(layout,
                          (struct report_shape){REPORT_LABEL, "a-title", layout->from_s, layout->to_s,
                                                layout->height + 12, 0, NULL},
                          "%s", title);
        layout->height += 14;
    }
    double top = layout->height + MARGIN;
    add_latency_axis(layout, axes, top);
    for (size_t i = 0; i < activity->request_count; i++) {
        const struct report_requests *requests = &activity->requests[i];
        if (is_selected(requests, selection)) {
            double time_s = fmin(requests->from_s + activity->bucket_s / 2, activity->end_s);
            report_layout_add(layout,
                              (struct report_shape){REPORT_MARK, style_of(requests), time_s, time_s,
                                                    y_of(axes, top, log10(requests->latency_s)), 0, NULL},
                              NULL);
        }
    }
    layout->height = top + PANEL + MARGIN + 2;
}

struct columns {
    double width_s;
    double first_s;
    double counts[2][COLUMNS + 2]; /* Successes, and failures. */
    double most;
};

/* Columns are whole buckets, so that no count is split, and have several requests, so that a steady rate looks steady. */
static struct columns count_columns(const struct report_layout *layout,
                                    const struct report_activity *activity, struct selection selection)
{
    struct columns columns = {.width_s = activity->bucket_s, .most = 1};
    double total = 0;
    for (size_t i = 0; i < activity->request_count; i++) {
        total += is_selected(&activity->requests[i], selection) ? activity->requests[i].count : 0;
    }
    while (columns.width_s * fmin(COLUMNS, fmax(total / PER_COLUMN, COLUMNS / 4.0)) <
               activity->end_s - layout->from_s ||
           columns.width_s * COLUMNS < layout->to_s - layout->from_s) {
        columns.width_s *= 2;
    }
    /* A column starts where the fault does, so that its effect does not seem to precede it. */
    double anchor_s = floor(layout->origin_s / activity->bucket_s) * activity->bucket_s;
    columns.first_s = anchor_s + floor((layout->from_s - anchor_s) / columns.width_s) * columns.width_s;
    for (size_t i = 0; i < activity->request_count; i++) {
        const struct report_requests *requests = &activity->requests[i];
        double column =
            floor((requests->from_s + activity->bucket_s / 2 - columns.first_s) / columns.width_s);
        if (is_selected(requests, selection) && requests->outcome != SIM_REQUEST_IN_FLIGHT && column >= 0 &&
            column < COLUMNS + 2) {
            double *count = &columns.counts[requests->outcome != SIM_REQUEST_OK][(size_t)column];
            *count += requests->count;
            columns.most = fmax(columns.most, *count);
        }
    }
    return columns;
}

static void add_strip(struct report_layout *layout, const struct report_activity *activity,
                      struct selection selection, double half, const char *name)
{
    const struct columns columns = count_columns(layout, activity, selection);
    double middle = layout->height + half + 1;
    report_layout_add(layout,
                      (struct report_shape){.form = REPORT_NAME, .style = "a-text", .y = middle + 3.5}, "%s",
                      name);
    report_layout_add(layout, (struct report_shape){.form = REPORT_RULE, .style = "a-base", .y = middle},
                      NULL);
    for (size_t side = 0; side < 2; side++) {
        const double *counts = columns.counts[side];
        for (size_t first = 0, end = 1; first < COLUMNS + 2; first = end++) {
            while (end < COLUMNS + 2 && counts[end] == counts[first]) {
                end++;
            }
            if (counts[first] == 0) {
                continue;
            }
            double height = fmax(2, half * counts[first] / columns.most);
            report_layout_add(layout,
                              (struct report_shape){REPORT_BOX, side == 0 ? "a-served" : "a-refused",
                                                    columns.first_s + (double)first * columns.width_s,
                                                    columns.first_s + (double)end * columns.width_s,
                                                    side == 0 ? middle - 0.5 - height : middle + 0.5, height,
                                                    NULL},
                              "%.4g %s per second", counts[first] / columns.width_s,
                              side == 0 ? "successes" : "failures");
        }
    }
    layout->height += 2 * half + 4;
}

void report_layout_requests(struct report_layout *layout, const struct report_activity *activity,
                            const struct report_axes *axes, bool is_compact)
{
    const struct selection all = {0, SIM_MEMBERS_MAX};
    const struct selection balanced = {0, 0};
    const struct selection pinned = {1, SIM_MEMBERS_MAX};
    if (activity->request_count == 0) {
        report_layout_add(layout,
                          (struct report_shape){REPORT_LABEL, "a-soft", layout->from_s, layout->to_s,
                                                layout->height + 12, 0, NULL},
                          "No read or write was observed.");
        layout->height += 20;
        return;
    }
    if (is_compact) {
        add_panel(layout, activity, axes, all, NULL);
        add_strip(layout, activity, all, HALF_COMPACT_STRIP, "requests");
        return;
    }
    bool has_pinned = has_requests(activity, pinned);
    if (has_requests(activity, balanced)) {
        add_panel(layout, activity, axes, balanced,
                  has_pinned ? "Latency for clients of all members, by time sent" : "Latency, by time sent");
        add_strip(layout, activity, balanced, HALF_STRIP, has_pinned ? "to any" : "requests");
    }
    if (has_pinned) {
        add_panel(layout, activity, axes, pinned, "Latency for clients of one member each, by time sent");
    }
    for (uint32_t member = 1; member <= activity->member_count; member++) {
        const struct selection one = {member, member};
        char name[16];
        (void)snprintf(name, sizeof name, "to m%u", member);
        if (has_requests(activity, one)) {
            add_strip(layout, activity, one, HALF_STRIP, name);
        }
    }
    layout->height += MARGIN;
}
