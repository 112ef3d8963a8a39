/* The rows of leases. A lease is a bar from its grant to its end, with marks for renewals, extensions, the time at
 * which it was due, and its end. The time that an early lease lost is a labelled box.
 *
 * A run can have far more leases than there are rows. The one that a finding is about gets a place first, then those that
 * ended early, and then the latest. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/activity/layout.h"
#include "sim/base/memory.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>

enum { ROWS = 6, COMPACT_ROWS = 2, ROW = 20, NO_ROW = ROWS };

static double seconds_at(const json_t *times_ns, size_t slot)
{
    return (double)json_integer_value(json_array_get(times_ns, slot)) / 1e9;
}

/* By the last renewal or extension, whichever came later. */
static double deadline_of(const struct report_lease *lease)
{
    size_t count = json_array_size(lease->extended_ns);
    return count == 0 ? lease->due_s
                      : fmax(lease->due_s, seconds_at(lease->extended_ns, count - 1) + lease->ttl_s);
}

static double end_of(const struct report_lease *lease, const struct report_activity *activity)
{
    return isnan(lease->gone_s) ? fmin(deadline_of(lease), activity->end_s) : lease->gone_s;
}

static void add_mark(struct report_layout *layout, const char *style, double time_s, double y)
{
    report_layout_add(layout, (struct report_shape){REPORT_MARK, style, time_s, time_s, y, 0, NULL}, NULL);
}

static void add_lease(struct report_layout *layout, const struct report_activity *activity,
                      const struct report_lease *lease, double y)
{
    double end_s = end_of(lease, activity);
    const char *ending = lease->is_revoked ? "revoked" : "gone";
    report_layout_add(
        layout, (struct report_shape){REPORT_BOX, "a-lease", lease->granted_s, end_s, y - 2.5, 5, NULL},
        "lease %.16s with a TTL of %g s: granted at %.3f s of the run, due at %.3f s, %s at %.3f s",
        lease->id, lease->ttl_s, lease->granted_s, lease->due_s,
        isnan(lease->gone_s) ? "not seen to end" : ending, end_s);
    if (report_lease_is_early(lease)) {
        char text[64];
        (void)snprintf(text, sizeof text, "ended %.2g s early", lease->due_s - lease->gone_s);
        report_layout_add(layout,
                          (struct report_shape){REPORT_BOX, "a-early", lease->gone_s, lease->due_s, y - 7, 14,
                                                NULL},
                          "lease %.16s %s", lease->id, text);
        /* The text goes before the end, because the lost time is short, or lies beyond the end of the run. */
        double from_s = fmax(lease->gone_s - report_layout_text_s(layout, text) * 1.2, layout->from_s);
        report_layout_add(layout,
                          (struct report_shape){REPORT_LABEL, "a-alarm", from_s, INFINITY, y - 6, 0, NULL},
                          "%s", text);
    }
    for (size_t i = 0; i < json_array_size(lease->renewed_ns); i++) {
        add_mark(layout, "a-renewed", seconds_at(lease->renewed_ns, i), y);
    }
    for (size_t i = 0; i < json_array_size(lease->extended_ns); i++) {
        add_mark(layout, "a-extended", seconds_at(lease->extended_ns, i), y);
    }
    if (!lease->is_revoked) {
        add_mark(layout, "a-due", lease->due_s, y);
    }
    if (!isnan(lease->gone_s)) {
        add_mark(layout, "a-gone", lease->gone_s, y);
    }
}

static bool overlap(const struct report_layout *layout, const struct report_activity *activity, size_t a,
                    size_t b)
{
    const struct report_lease *first = &activity->leases[a < b ? a : b];
    const struct report_lease *second = &activity->leases[a < b ? b : a];
    double end_s = fmax(end_of(first, activity), first->is_revoked ? 0 : first->due_s);
    return second->granted_s < end_s + report_layout_text_s(layout, "");
}

static uint32_t free_row(const struct report_layout *layout, const struct report_activity *activity,
                         const uint32_t *rows, size_t slot, uint32_t row_count)
{
    for (uint32_t row = 0; row < row_count; row++) {
        size_t other = 0;
        while (other < activity->lease_count &&
               !(rows[other] == row && overlap(layout, activity, slot, other))) {
            other++;
        }
        if (other == activity->lease_count) {
            return row;
        }
    }
    return NO_ROW;
}

enum rank { RANK_NAMED, RANK_EARLY, RANK_OTHER };

static enum rank rank_of(const struct report_lease *lease)
{
    if (lease->is_named) {
        return RANK_NAMED;
    }
    return report_lease_is_early(lease) ? RANK_EARLY : RANK_OTHER;
}

void report_layout_leases(struct report_layout *layout, const struct report_activity *activity,
                          bool is_compact)
{
    uint32_t *rows = sim_allocate(activity->lease_count * sizeof *rows);
    uint32_t used = 0;
    uint64_t drawn = 0;
    for (size_t slot = 0; slot < activity->lease_count; slot++) {
        rows[slot] = NO_ROW;
    }
    for (enum rank rank = RANK_NAMED; rank <= RANK_OTHER; rank++) {
        for (size_t slot = activity->lease_count; slot-- > 0;) {
            if (rank_of(&activity->leases[slot]) != rank) {
                continue;
            }
            rows[slot] = free_row(layout, activity, rows, slot, is_compact ? COMPACT_ROWS : ROWS);
            if (rows[slot] != NO_ROW) {
                add_lease(layout, activity, &activity->leases[slot],
                          layout->height + (rows[slot] + 1) * ROW - 4);
                used = rows[slot] + 1 > used ? rows[slot] + 1 : used;
                drawn++;
            }
        }
    }
    free(rows);
    if (used == 0) {
        return;
    }
    uint64_t total = activity->lease_count + activity->leases_omitted;
    report_layout_add(
        layout, (struct report_shape){.form = REPORT_NAME, .style = "a-title", .y = layout->height + ROW - 1},
        "leases");
    if (drawn < total) {
        report_layout_add(layout,
                          (struct report_shape){.form = REPORT_NAME,
                                                .style = "a-soft",
                                                .y = layout->height + ROW + 11},
                          "%" PRIu64 " of %" PRIu64, drawn, total);
        used += used == 1;
    }
    layout->height += used * ROW + 6;
}
