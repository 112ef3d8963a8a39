/* The table of a lock check, which has a row for each of its scenarios. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_LOCK_TABLE_H
#define SIM_CAMPAIGN_LOCK_TABLE_H

#include "sim/campaign/campaign.h"

#include <stdio.h>

enum { CAMPAIGN_LOCK_FIGURES = 4, CAMPAIGN_LOCK_FIGURE_BYTES = 32, CAMPAIGN_LOCK_VERDICT_BYTES = 320 };

struct campaign_lock_row {
    const char *fault; /* Borrowed from the scenario. */
    char figures[CAMPAIGN_LOCK_FIGURES][CAMPAIGN_LOCK_FIGURE_BYTES];
    char verdict[CAMPAIGN_LOCK_VERDICT_BYTES];
};

extern const struct campaign_lock_row campaign_lock_heading;

bool campaign_is_lock_row(const struct campaign_tally *tally);
/* Durations are the longest of all seeds, and counts are sums. */
struct campaign_lock_row campaign_lock_row_of(const struct campaign_tally *tally);
/* Whether a row has found a flaw while another has yet to run. --fail-fast waits for the whole table. */
bool campaign_lock_table_is_open(const struct campaign *campaign);
/* Prints nothing for a campaign without a lock check. */
/* A narrow table has only the durations and the verdict. */
void campaign_lock_table_print(FILE *out, const struct campaign *campaign, bool is_narrow);

#endif
