/* Prints a timeline for the console's default layout. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TIMELINE_SCREEN_H
#define SIM_CAMPAIGN_TIMELINE_SCREEN_H

#include "sim/campaign/statistics/tally.h"

#include <stdio.h>

/* On a terminal, omits rows by their rank until the others fit into `line_count` lines, and says so. The witness and the likeliest
 * causes stay, even if they need more. */
void campaign_timeline_print_fitted(FILE *out, const struct campaign_event *rows, size_t count,
                                    int line_count);

#endif
