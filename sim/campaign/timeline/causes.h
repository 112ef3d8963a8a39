/* The way back from a finding to what it came from, over what a story has kept. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TIMELINE_CAUSES_H
#define SIM_CAMPAIGN_TIMELINE_CAUSES_H

#include "sim/campaign/timeline/timeline.h"

/* Write the rows that explain it, oldest first, at most `room`. Answers how many. */
size_t campaign_causes_find(const struct campaign_story *story, struct campaign_event *rows, size_t room);

#endif
