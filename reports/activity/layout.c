/* The axes, the rows of faults and members, and the order of all rows. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/activity/layout.h"

#include "reports/text.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/modes/measured.h"

#include <math.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

enum { FAULT_ROWS = 4, COMPACT_FAULT_ROWS = 2, ROW = 16, BAR = 13, CHARACTERS_ACROSS = 130 };
enum { FASTEST_DECADE = -4, SLOWEST_DECADE = 3 };

const struct report_legend_entry report_legend[] = {
    {"a-write", "write", "h0"},
    {"a-read", "read", "m-2.2 0a2.2 2.2 0 1 0 4.4 0a2.2 2.2 0 1 0-4.4 0"},
    {"a-failed", "failed or timed out", "m-2.4-2.4l4.8 4.8m0-4.8l-4.8 4.8"},
    {"a-open", "in flight at the end", "m-3 2.5h6l-3-5.5z"},
    {"a-served", "successes, above the line", NULL},
    {"a-refused", "failures, below it", NULL},
    {"a-renewed", "renewed", "m0-5v10"},
    {"a-extended", "extended by a new leader", "m0-5l5 5l-5 5l-5-5z"},
    {"a-due", "due", "m-4-9h8l-4 6z"},
    {"a-gone", "gone", "m-3.5-3.5h7v7h-7z"},
    {"a-holds", "holds the lock", NULL},
    {"a-works", "action", NULL},
    {"a-stale", "stale action", NULL},
    {NULL, NULL, NULL},
};

static const struct report_span *first_fault(const struct report_activity *activity)
{
    for (size_t i = 0; i < activity->fault_count; i++) {
        if (!activity->faults[i].is_reaction) {
            return &activity->faults[i];
        }
    }
    return NULL;
}

static double origin_of(const struct report_activity *activity, bool is_relative)
{
    const struct report_span *first = first_fault(activity);
    return is_relative && first ? first->from_s : 0;
}

/* A relative picture leaves out the boot, which ends with the first write. */
static double start_of(const struct report_activity *activity, bool is_relative)
{
    for (size_t i = 0; is_relative && i < activity->request_count; i++) {
        if (activity->requests[i].is_write) {
            return fmin(activity->requests[i].from_s, origin_of(activity, true));
        }
    }
    return 0;
}

/* A run ends when a lease is found missing, so the time that the lease lost lies beyond the end. */
static double end_of(const struct report_activity *activity)
{
    double end_s = activity->end_s;
    for (size_t i = 0; i < activity->lease_count; i++) {
        if (report_lease_is_early(&activity->leases[i])) {
            end_s = fmax(end_s, fmin(activity->leases[i].due_s * 1.01, activity->end_s * 1.4));
        }
    }
    return fmax(end_s, activity->bucket_s);
}

static void include_latency(struct report_axes *axes, double latency_s)
{
    double decade = fmin(fmax(log10(latency_s), FASTEST_DECADE), SLOWEST_DECADE);
    if (!axes->has_latencies) {
        axes->has_latencies = true;
        axes->low_decade = -2;
        axes->high_decade = 0;
    }
    axes->low_decade = (int)fmin(axes->low_decade, floor(decade));
    axes->high_decade = (int)fmax(axes->high_decade, ceil(decade));
}

void report_axes_include(struct report_axes *axes, const struct report_activity *activity)
{
    double origin_s = origin_of(activity, axes->is_relative);
    double from_s = start_of(activity, axes->is_relative) - origin_s;
    double to_s = fmax(end_of(activity) - origin_s, from_s + activity->bucket_s);
    axes->from_s = axes->has_times ? fmin(axes->from_s, from_s) : from_s;
    axes->to_s = axes->has_times ? fmax(axes->to_s, to_s) : to_s;
    axes->has_times = true;
    for (size_t i = 0; i < activity->request_count; i++) {
        /* A request that fails at once, or has just been sent, would only stretch the axis. */
        if (activity->requests[i].outcome == SIM_REQUEST_OK || activity->requests[i].latency_s > 1) {
            include_latency(axes, activity->requests[i].latency_s);
        } else {
            include_latency(axes, 1);
        }
    }
}

void report_layout_add(struct report_layout *layout, struct report_shape shape, const char *format, ...)
{
    if (format) {
        char text[400];
        va_list arguments;
        va_start(arguments, format);
        (void)vsnprintf(text, sizeof text, format, arguments);
        va_end(arguments);
        shape.text = report_text_clean(text);
    }
    layout->shapes = campaign_grow(layout->shapes, layout->count, sizeof shape);
    layout->shapes[layout->count++] = shape;
}

double report_layout_text_s(const struct report_layout *layout, const char *text)
{
    return (double)(strlen(text) + 2) * (layout->to_s - layout->from_s) / CHARACTERS_ACROSS;
}

/* Shades the times at which any fault lasted. Their height is set once all rows are known. */
static void add_shades(struct report_layout *layout, const struct report_activity *activity)
{
    for (size_t i = 0; i < activity->fault_count; i++) {
        const struct report_span *fault = &activity->faults[i];
        struct report_shape *last = layout->count > 0 ? &layout->shapes[layout->count - 1] : NULL;
        if (fault->is_reaction) {
            continue;
        }
        if (last && fault->from_s <= last->to_s) {
            last->to_s = fmax(last->to_s, fault->to_s);
        } else {
            report_layout_add(layout,
                              (struct report_shape){REPORT_BOX, "a-shade", fault->from_s, fault->to_s, 0, 0,
                                                    NULL},
                              NULL);
        }
    }
}

/* Prefers a row with room for the previous label, then one with room for the bar. Otherwise bars overlap. */
static uint32_t choose_row(const double *bar_ends, const double *label_ends, uint32_t rows, double from_s)
{
    uint32_t soonest = 0;
    for (uint32_t row = 0; row < rows; row++) {
        if (fmax(bar_ends[row], label_ends[row]) <= from_s) {
            return row;
        }
        soonest = bar_ends[row] < bar_ends[soonest] ? row : soonest;
    }
    return soonest;
}

static void add_faults(struct report_layout *layout, const struct report_activity *activity, uint32_t rows)
{
    double bar_ends[FAULT_ROWS] = {0};
    double label_ends[FAULT_ROWS] = {0};
    size_t labels[FAULT_ROWS] = {0}; /* The slot of each row's last label. */
    uint32_t used = 0;
    for (size_t i = 0; i < activity->fault_count; i++) {
        const struct report_span *fault = &activity->faults[i];
        if (fault->is_reaction && fault->to_s < layout->from_s) {
            continue; /* It belongs to the boot, which the picture leaves out. */
        }
        uint32_t row = choose_row(bar_ends, label_ends, rows, fault->from_s);
        double y = layout->height + row * ROW;
        if (labels[row] != 0) {
            layout->shapes[labels[row]].to_s = fault->from_s;
        }
        report_layout_add(layout,
                          (struct report_shape){REPORT_BOX, fault->is_reaction ? "a-reaction" : "a-fault",
                                                fault->from_s, fault->to_s, y + 1, BAR + 1, NULL},
                          "%s, from %.3f s to %.3f s of the run", fault->label, fault->from_s, fault->to_s);
        labels[row] = layout->count;
        report_layout_add(layout,
                          (struct report_shape){REPORT_LABEL, "a-text", fault->from_s, layout->to_s, y + 12,
                                                0, NULL},
                          "%s", fault->label);
        bar_ends[row] = fmax(bar_ends[row], fault->to_s);
        label_ends[row] = fault->from_s + report_layout_text_s(layout, fault->label);
        used = row + 1 > used ? row + 1 : used;
    }
    if (used > 0) {
        report_layout_add(
            layout, (struct report_shape){.form = REPORT_NAME, .style = "a-title", .y = layout->height + 12},
            "%s", activity->faults_omitted > 0 ? "some faults" : "faults");
        layout->height += used * ROW + 4;
    }
}

/* The marks of requests stand where they were sent, so they do not show when the service was away. */
static void add_write_gap(struct report_layout *layout, const struct report_span *gap)
{
    if (!gap->label) {
        return;
    }

    double y = layout->height;
    report_layout_add(layout, (struct report_shape){.form = REPORT_NAME, .style = "a-title", .y = y + 12},
                      "%s", gap->label);
    if (gap->to_s > gap->from_s) {
        report_layout_add(
            layout, (struct report_shape){REPORT_BOX, "a-gap", gap->from_s, gap->to_s, y + 1, BAR + 1, NULL},
            "no write was acknowledged from %.3f s to %.3f s of the run", gap->from_s, gap->to_s);
        report_layout_add(layout,
                          (struct report_shape){REPORT_LABEL, "a-alarm", gap->from_s, layout->to_s, y + 12, 0,
                                                NULL},
                          "stopped for %s", campaign_seconds(gap->to_s - gap->from_s).text);
    } else {
        report_layout_add(layout,
                          (struct report_shape){REPORT_LABEL, "a-soft", layout->from_s, layout->to_s, y + 12,
                                                0, NULL},
                          "never stopped");
    }
    layout->height += ROW + 2;
}

static void add_state(struct report_layout *layout, const struct report_span *state, double y)
{
    static const char *const styles[][2] = {{"leader", "a-leader"},
                                            {"follower", "a-follower"},
                                            {"no leader", "a-leaderless"},
                                            {"paused", "a-paused"}};
    const char *style = "a-running";
    for (size_t i = 0; i < sizeof styles / sizeof styles[0]; i++) {
        style = strcmp(state->label, styles[i][0]) == 0 ? styles[i][1] : style;
    }
    report_layout_add(layout,
                      (struct report_shape){REPORT_BOX, style, state->from_s, state->to_s, y, BAR, NULL},
                      "m%u: %s, from %.3f s to %.3f s of the run", state->member, state->label, state->from_s,
                      state->to_s);
    const char *ink = strcmp(style, "a-leader") == 0 ? "a-inverse" : "a-text";
    report_layout_add(layout,
                      (struct report_shape){REPORT_LABEL, ink, state->from_s, state->to_s, y + 10.5, 0, NULL},
                      "%s", state->label);
}

static void add_down(struct report_layout *layout, double from_s, double to_s, double y)
{
    if (to_s > from_s) {
        report_layout_add(layout,
                          (struct report_shape){REPORT_LABEL, "a-soft", from_s, to_s, y + 10.5, 0, NULL},
                          "down");
    }
}

static void add_members(struct report_layout *layout, const struct report_activity *activity)
{
    for (uint32_t member = 1; member <= activity->member_count; member++) {
        double y = layout->height;
        double up_until_s = 0;
        report_layout_add(layout,
                          (struct report_shape){.form = REPORT_NAME, .style = "a-title", .y = y + 10.5},
                          "m%u", member);
        for (size_t i = 0; i < activity->state_count; i++) {
            const struct report_span *state = &activity->states[i];
            if (state->member == member) {
                add_down(layout, up_until_s, state->from_s, y);
                add_state(layout, state, y);
                up_until_s = state->to_s;
            }
        }
        add_down(layout, up_until_s, activity->end_s, y);
        layout->height += ROW;
    }
}

void report_layout_init(struct report_layout *layout, const struct report_activity *activity,
                        const struct report_axes *axes, bool is_compact)
{
    double origin_s = origin_of(activity, axes->is_relative);
    *layout = (struct report_layout){.from_s = origin_s + axes->from_s,
                                     .to_s = origin_s + axes->to_s,
                                     .origin_s = origin_s,
                                     .is_native = activity->is_native,
                                     .is_relative = axes->is_relative && first_fault(activity)};
    add_shades(layout, activity);
    size_t shade_count = layout->count;
    add_faults(layout, activity, is_compact ? COMPACT_FAULT_ROWS : FAULT_ROWS);
    add_write_gap(layout, &activity->write_gap);
    report_layout_holders(layout, activity);
    report_layout_requests(layout, activity, axes, is_compact);
    if (!is_compact) {
        add_members(layout, activity);
    }
    report_layout_leases(layout, activity, is_compact);
    for (size_t i = 0; i < shade_count; i++) {
        layout->shapes[i].height = layout->height;
    }
}

void report_layout_release(struct report_layout *layout)
{
    for (size_t i = 0; i < layout->count; i++) {
        free(layout->shapes[i].text);
    }
    free(layout->shapes);
    *layout = (struct report_layout){0};
}

bool report_layout_uses(const struct report_layout *layout, const char *style)
{
    for (size_t i = 0; i < layout->count; i++) {
        if (strcmp(layout->shapes[i].style, style) == 0) {
            return true;
        }
    }
    return false;
}
