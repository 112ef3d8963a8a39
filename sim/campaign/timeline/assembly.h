/* Timelines of runs that have held or are still going on. campaign_story_take is declared in timeline.h. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TIMELINE_ASSEMBLY_H
#define SIM_CAMPAIGN_TIMELINE_ASSEMBLY_H

#include "sim/campaign/timeline/timeline.h"

/* How far a run has come. */
struct campaign_story_place {
    uint64_t time_ns;
    uint64_t event_count;
    uint32_t step_count;
    uint32_t silent_fault_count; /* The faults since the last event, which have caused none. */
};

/* For a run whose verdict is unknown or "held". Set `until_ns` to its end before taking the rows. */
void campaign_story_init_held(struct campaign_story *timeline);

/* The script's view of what has happened since `start`, for campaign_events_free. It is NULL if too much has. The timeline
 * must have an account, and must have forgotten all rows at `start`. */
struct campaign_event *campaign_story_take_effects(struct campaign_story *timeline,
                                                   struct campaign_story_place start, size_t rows_max,
                                                   size_t *count);
void campaign_story_forget_rows(struct campaign_story *timeline);

#endif
