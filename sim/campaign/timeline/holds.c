/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/holds.h"

#include "sim/campaign/text_stream.h"
#include "sim/world/faults/spans.h"

#include <inttypes.h>
#include <stdlib.h>

char *campaign_holds_text(size_t count, uint64_t first_ns, char *take_longest)
{
    uint64_t first_ms = first_ns / 1000000;
    struct campaign_text_stream text;
    fprintf(campaign_text_open(&text), "%zu holds since %" PRIu64 ".%03" PRIu64 "s; the longest: %s", count,
            first_ms / 1000, first_ms % 1000, take_longest);
    free(take_longest);
    return campaign_text_close(&text);
}

static bool is_hold(const struct campaign_kept *row)
{
    return row->period && row->period->kind == SIM_KIND_LOCK_HOLD && !row->trigger;
}

static uint64_t length_ns(const struct campaign_kept *row)
{
    return row->period->to_ns - row->period->from_ns;
}

void campaign_holds_summarize(struct campaign_story *timeline)
{
    struct campaign_kept *end = timeline->kept + timeline->kept_count;
    struct campaign_kept *longest = NULL;
    enum campaign_bearing bearing = CAMPAIGN_OUTSIDE_WITNESS;
    uint64_t first_ns = 0;
    size_t hold_count = 0;
    for (struct campaign_kept *row = timeline->kept; row < end; row++) {
        if (!is_hold(row)) {
            continue;
        }
        if (hold_count++ == 0) {
            first_ns = row->event.time_ns;
        }
        if (!longest || length_ns(row) >= length_ns(longest)) {
            longest = row;
        }
        if (row->bearing > bearing) {
            bearing = row->bearing;
        }
    }
    if (hold_count <= CAMPAIGN_SEPARATE_HOLDS_MAX) {
        return;
    }

    longest->text = campaign_holds_text(hold_count, first_ns, longest->text);
    longest->bearing = bearing;

    timeline->kept_count = 0;
    for (struct campaign_kept *row = timeline->kept; row < end; row++) {
        if (is_hold(row) && row != longest) {
            free(row->text);
        } else {
            timeline->kept[timeline->kept_count++] = *row;
        }
    }
}
