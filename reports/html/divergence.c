/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/html/divergence.h"
#include "sim/base/memory.h"

#include <stdlib.h>
#include <string.h>

/* Compares kinds by name, because the other trace may number them differently. */
static bool is_shown(const struct sim_event_info *info)
{
    static const char *const others[] = {"send",       "receive",   "send stream", "receive stream",
                                         "disk write", "disk sync", "disk name",   "disk done",
                                         "append",     "commit"};
    for (size_t i = 0; i < sizeof others / sizeof others[0]; i++) {
        if (strcmp(info->text, others[i]) == 0) {
            return false;
        }
    }
    return true;
}

static void add_row(struct report_parted *parted, struct sim_trace *other, const struct sim_event *event)
{
    struct report_parted_row *row = &parted->rows[parted->row_count++];
    row->time_ns = event->time_ns;
    row->machine = event->machine;
    (void)sim_trace_print(other, event, row->text, sizeof row->text);
}

void report_parted_find(struct report_parted *parted, struct sim_trace *own, struct sim_trace *other,
                        const char *name)
{
    *parted = (struct report_parted){.other = name};
    parted->has_parted = sim_trace_diff(own, other, &parted->difference);
    if (!parted->has_parted) {
        return;
    }
    parted->rows = sim_allocate(REPORT_PARTED_ROWS * sizeof parted->rows[0]);
    struct sim_event event = parted->difference.event[1];
    bool has_event = event.number > 0;
    while (has_event && parted->row_count < REPORT_PARTED_ROWS) {
        if (is_shown(sim_trace_info(other, (uint32_t)event.kind))) {
            add_row(parted, other, &event);
        }
        has_event = sim_trace_next(other, &event);
    }
}

void report_parted_release(struct report_parted *parted)
{
    free(parted->rows);
    *parted = (struct report_parted){0};
}
