/* What is asked of all seeds of a scenario together: that something happens in one
 * of them at least (`sometimes`), that judges and faults had a part (`arms`), that a
 * hazard shows itself (`shows`), that a statistic lies where it should (`expect`). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_VERDICTS_DEMAND_H
#define SIM_CAMPAIGN_VERDICTS_DEMAND_H

#include "sim/campaign/statistics/expect.h"

struct campaign_demand {
    enum campaign_demand_state state;
    char sentence[512];
    size_t plain_at; /* Where the sentence begins without the name of the scenario's option. */
};

/* How many demands a closed tally has, and the one in slot `slot`. */
size_t campaign_demand_count(const struct campaign_tally *tally);
void campaign_demand_get(const struct campaign_tally *tally, size_t slot, struct campaign_demand *out);
/* Is each of them decided, and no chance left in it? */
bool campaign_demand_is_sure(const struct campaign_tally *tally);

#endif
