/* `sweep --until-sure`: twice as many trials for each point that a row of `expect` is not sure of, again and
 * again. What comes of it depends on the runs alone, so it is the same everywhere. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_UNTIL_SURE_H
#define SIM_CMD_UNTIL_SURE_H

#include "sim/campaign/campaign.h"

#include <stdio.h>

struct cmd_sure {
    uint64_t most;    /* Trials of a point; 0: nobody asks. */
    uint64_t *trials; /* Of each unit of the plan, for free(); NULL: their own. */
};

/* A campaign has ended: how many trials do its points need? false: no more than they had. */
bool cmd_sure_grow(struct cmd_sure *sure, const struct campaign *campaign);
/* In the end: which points are still open, to `out`. */
void cmd_sure_tell(const struct cmd_sure *sure, const struct campaign *campaign, FILE *out);

#endif
