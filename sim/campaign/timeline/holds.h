/* A fuzzer holds goroutines hundreds of times in a run, and rows for those holds would crowd out all others. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TIMELINE_HOLDS_H
#define SIM_CAMPAIGN_TIMELINE_HOLDS_H

#include "sim/campaign/timeline/timeline.h"

/* If there are many holds, the longest stands for all. The rows must have their periods. */
void campaign_holds_summarize(struct campaign_story *timeline);

enum { CAMPAIGN_SEPARATE_HOLDS_MAX = 3 };
/* The text of that one row. Takes the text of the longest hold. */
char *campaign_holds_text(size_t count, uint64_t first_ns, char *take_longest);

#endif
