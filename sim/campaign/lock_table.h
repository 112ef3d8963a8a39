/* The tables of lock checks and client checks, which have a row for each of their scenarios. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_LOCK_TABLE_H
#define SIM_CAMPAIGN_LOCK_TABLE_H

#include "sim/campaign/campaign.h"

#include <stdio.h>

enum { CAMPAIGN_LOCK_FIGURES = 5, CAMPAIGN_LOCK_FIGURE_BYTES = 32, CAMPAIGN_LOCK_VERDICT_BYTES = 320 };

struct campaign_lock_row {
    const char *fault; /* Borrowed from the scenario. */
    char figures[CAMPAIGN_LOCK_FIGURES][CAMPAIGN_LOCK_FIGURE_BYTES];
    char verdict[CAMPAIGN_LOCK_VERDICT_BYTES];
};

/* The lines below a table. */
struct campaign_lock_notes {
    char lines[4][CAMPAIGN_LOCK_VERDICT_BYTES];
    size_t count;
};

/* Each has a table of its own. */
enum campaign_check { CAMPAIGN_LOCK_CHECK, CAMPAIGN_CLIENT_CHECK, CAMPAIGN_CHECK_COUNT };

extern const struct campaign_lock_row campaign_lock_headings[CAMPAIGN_CHECK_COUNT];

/* Whether it is a row of either table. */
bool campaign_is_lock_row(const struct campaign_tally *tally);
bool campaign_is_row_of(const struct campaign_tally *tally, enum campaign_check check);
struct campaign_lock_notes campaign_lock_notes_of(const struct campaign *campaign, enum campaign_check check);
/* The number of figures that the table has. The last, the share of work, needs a row that has measured it. */
size_t campaign_lock_figure_count(const struct campaign *campaign, enum campaign_check check);
/* Durations are the longest of all seeds, shares the lowest, and counts are sums. */
struct campaign_lock_row campaign_lock_row_of(const struct campaign_tally *tally);
/* Whether a row has found a flaw while another has yet to run. --fail-fast waits for the whole table. */
bool campaign_lock_table_is_open(const struct campaign *campaign);
/* Prints nothing for a campaign without such a check. */
void campaign_lock_table_print(FILE *out, const struct campaign *campaign);

#endif
