/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/timeline.h"

#include "sim/world/trace/trail.h"

void campaign_mark_cited_restart(struct campaign_story *timeline)
{
    const struct sim_trail *trail = timeline->trail;
    if (!trail || trail->restart.before_ns == 0) {
        return;
    }

    /* A power loss is likelier than any other end to have lost something. */
    struct campaign_kept *end = NULL;
    struct campaign_kept *start = NULL;
    for (struct campaign_kept *kept = timeline->kept; kept < timeline->kept + timeline->kept_count; kept++) {
        const struct sim_event *event = &kept->event;
        if (event->machine != trail->restart.member || event->time_ns < trail->restart.after_ns ||
            event->time_ns > trail->restart.before_ns) {
            continue;
        }

        bool is_end = event->kind == SIM_EVENT_CRASH || event->kind == SIM_EVENT_STOPPED;
        bool is_first_power_loss =
            event->kind == SIM_EVENT_POWER_OFF && (!end || end->event.kind != event->kind);
        if ((is_end && !end) || is_first_power_loss) {
            end = kept;
            start = NULL;
        } else if (event->kind == SIM_EVENT_RESTART && !start) {
            start = kept;
        }
    }

    if (end) {
        end->is_landmark = true;
    }
    if (start) {
        start->is_landmark = true;
    }
}
