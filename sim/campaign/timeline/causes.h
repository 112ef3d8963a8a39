/* Selects the recorded events that best explain a violation. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TIMELINE_CAUSES_H
#define SIM_CAMPAIGN_TIMELINE_CAUSES_H

#include "sim/campaign/timeline/timeline.h"

/* Writes at most `capacity` rows, oldest first, and returns their number. */
size_t campaign_causes_find(const struct campaign_story *timeline, struct campaign_event *rows,
                            size_t capacity);

#endif
