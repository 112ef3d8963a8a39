/* `sweep --until-sure`: repeatedly doubles the trials of each grid point with an undecided expectation.
 * The outcome depends only on the runs, so it is deterministic. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_UNTIL_SURE_H
#define SIM_CMD_UNTIL_SURE_H

#include "sim/campaign/campaign.h"

#include <stdio.h>

struct cmd_sure {
    uint64_t most;    /* The maximum trials per point; 0 if disabled. */
    uint64_t *trials; /* Per unit of the plan, for free(); NULL for the defaults. */
};

/* Sets the trial counts for the next round. Returns false if none grew. */
bool cmd_sure_grow(struct cmd_sure *sure, const struct campaign *campaign);
/* Prints the points that remain undecided. */
void cmd_sure_print(const struct cmd_sure *sure, const struct campaign *campaign, FILE *out);

#endif
