/* The rows that end a timeline: the run's diagnosis, one row for each reason. See sim/world/diagnosis/README.md. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TIMELINE_WHY_H
#define SIM_CAMPAIGN_TIMELINE_WHY_H

#include "sim/campaign/statistics/tally.h"

#include <stdio.h>

struct campaign_story;

/* Writes at most DIAGNOSIS_REASONS_MAX rows, and returns their number. `number` is that of the row before them. */
size_t campaign_why_rows(const struct campaign_story *timeline, uint64_t number, struct campaign_event *out);
/* The number of rows before the first reason. */
size_t campaign_why_start(const struct campaign_event *rows, size_t count);
/* Prints the reasons among these rows, after "why: ". */
void campaign_why_print(const struct campaign_event *rows, size_t count, FILE *out);

#endif
