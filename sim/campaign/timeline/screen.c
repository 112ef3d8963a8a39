/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/screen.h"

#include "sim/base/console.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/timeline/causes.h"
#include "sim/campaign/timeline/ring.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { SECOND_NS = 1000000000, MILLISECOND_NS = 1000000 };

struct screen {
    const struct campaign_event *rows;
    size_t count;
    bool *is_omitted;
    size_t omitted_count;
};

/* Returns the number of lines. With a NULL `out`, it only counts them. */
static int print_rows(FILE *out, const struct screen *screen)
{
    int second_width = 0;
    int member_width = 0;
    for (size_t slot = 0; slot < screen->count; slot++) {
        const struct campaign_event *row = &screen->rows[slot];
        second_width = snprintf(NULL, 0, "%" PRIu64, row->time_ns / SECOND_NS);
        if (!screen->is_omitted[slot] && (int)strlen(row->member) > member_width) {
            member_width = (int)strlen(row->member);
        }
    }

    int line_count = 0;
    for (size_t slot = 0; slot < screen->count; slot++) {
        const struct campaign_event *row = &screen->rows[slot];
        char lead[64];
        int indent = snprintf(lead, sizeof lead, "  %*" PRIu64 ".%03" PRIu64 "s  %-*s  ", second_width,
                              row->time_ns / SECOND_NS, row->time_ns % SECOND_NS / MILLISECOND_NS,
                              member_width, row->member);
        if (!screen->is_omitted[slot]) {
            line_count += sim_console_print(out, indent, "%s%s", lead, row->text);
        }
    }
    if (screen->omitted_count > 0) {
        line_count += sim_console_print(out, 0, "  (%zu more row%s with -v)", screen->omitted_count,
                                        screen->omitted_count == 1 ? "" : "s");
    }
    return line_count;
}

/* Returns false if all remaining rows must stay. */
static bool omit_one(struct screen *screen)
{
    size_t worst = screen->count;
    uint8_t worst_rank = CAMPAIGN_FIRST_RANK;
    for (size_t slot = 0; slot < screen->count; slot++) {
        if (!screen->is_omitted[slot] && screen->rows[slot].rank > worst_rank) {
            worst = slot;
            worst_rank = screen->rows[slot].rank;
        }
    }
    if (worst == screen->count) {
        return false;
    }

    screen->is_omitted[worst] = true;
    screen->omitted_count++;
    return true;
}

void campaign_timeline_print_fitted(FILE *out, const struct campaign_event *rows, size_t count,
                                    int line_count)
{
    if (count > 0 && !sim_console_is_terminal()) {
        campaign_events_print(rows, count, count, out);
        return;
    }

    struct screen screen = {rows, count, campaign_alloc(count + 1), 0};
    while (print_rows(NULL, &screen) > line_count && omit_one(&screen)) {
    }
    (void)print_rows(out, &screen);
    free(screen.is_omitted);
}
