/* Selects the recorded events that best explain a violation. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TIMELINE_CAUSES_H
#define SIM_CAMPAIGN_TIMELINE_CAUSES_H

#include "sim/campaign/timeline/timeline.h"

/* Beyond the usual number of rows: for the faults of a run that has few, or else those during the witness; for damage;
 * and for the parts of rows that had to be split. */
enum {
    CAMPAIGN_FAULT_ROWS = 10,
    CAMPAIGN_ALL_FAULT_ROWS = 40,
    CAMPAIGN_LASTING_ROWS = 12,
    CAMPAIGN_SPLIT_ROWS = 4
};
enum {
    CAMPAIGN_CAUSE_ROWS = CAMPAIGN_STORY_ROWS - 1 + CAMPAIGN_SUSPECT_ROWS + CAMPAIGN_ALL_FAULT_ROWS +
                          CAMPAIGN_FAULT_ROWS + CAMPAIGN_LASTING_ROWS + CAMPAIGN_SPLIT_ROWS
};

/* Writes at most `capacity` rows, oldest first, and returns their number. */
size_t campaign_causes_find(const struct campaign_story *timeline, struct campaign_event *rows,
                            size_t capacity);

#endif
