/* Says how far a campaign is: in one line that a terminal redraws, and elsewhere in a new line now and then. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_PROGRESS_H
#define SIM_CAMPAIGN_PROGRESS_H

#include "sim/campaign/campaign.h"

#include <stdio.h>

struct campaign_progress {
    FILE *out;
    bool is_shown; /* `out` is a terminal. */
    bool is_there; /* The line stands on the screen now. */
    bool says_quarters; /* Without a terminal, print a line as each quarter of the runs ends. */
    uint64_t quarters;
    uint64_t interval_ns; /* Without a terminal, between two lines; 0 for none. */
    uint64_t said_ns;     /* Real time of the last, or 0. */
};

void campaign_progress_init(struct campaign_progress *progress, FILE *out);
void campaign_progress_show(struct campaign_progress *progress, const struct campaign *campaign);
/* Take the line away before anything else is written. */
void campaign_progress_clear(struct campaign_progress *progress);

#endif
