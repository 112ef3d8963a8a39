/* The recoveries that a campaign's runs have interrupted, from their calls of recovery_step(). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_RECOVERIES_H
#define SIM_CAMPAIGN_RECOVERIES_H

#include "sim/campaign/statistics/tally.h"

#include <stdio.h>

enum { CAMPAIGN_RECOVERIES_MAX = 32, CAMPAIGN_RECOVERY_NAME_BYTES = 48 };

struct campaign_recovery {
    char name[CAMPAIGN_RECOVERY_NAME_BYTES];
    uint64_t step_count;   /* Those that some run has learned, */
    uint64_t struck_count; /* and those of them at which a fault has struck. */
};

/* Fills `out` in the order of the names, and returns their number. Names beyond the limit are left out. */
size_t campaign_recoveries_of(const struct campaign_tally *tally,
                              struct campaign_recovery out[CAMPAIGN_RECOVERIES_MAX]);
/* Prints nothing if no run has named a recovery. */
void campaign_recoveries_print(FILE *out, const char *indent, const struct campaign_tally *tally,
                               bool is_verbose);

#endif
