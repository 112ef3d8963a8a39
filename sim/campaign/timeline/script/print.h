/* Prints the script's view of a run. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TIMELINE_SCRIPT_PRINT_H
#define SIM_CAMPAIGN_TIMELINE_SCRIPT_PRINT_H

#include "sim/campaign/statistics/tally.h"

#include <stdio.h>

/* Otherwise they are a selected timeline. */
bool campaign_rows_are_view(const struct campaign_event *rows, size_t count);
void campaign_view_print(const struct campaign_event *rows, size_t count, FILE *out);
/* For the prompt: no heading, no line numbers, and no row for a statement of the line that was just typed. */
void campaign_view_print_effects(const struct campaign_event *rows, size_t count, uint32_t typed_line,
                                 FILE *out);

#endif
