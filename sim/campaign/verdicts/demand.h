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
    bool is_unused_input; /* The tally's `unused` says the same. */
};

/* How many demands a closed tally has, and the one in slot `slot`. */
size_t campaign_demand_count(const struct campaign_tally *tally);
void campaign_demand_get(const struct campaign_tally *tally, size_t slot, struct campaign_demand *out);
/* Is any of them unmet? */
bool campaign_demand_fails(const struct campaign_tally *tally);
/* For a point of an experiment that held: CAMPAIGN_OPEN or CAMPAIGN_PARTS if an expectation is in that state, so that
 * the point shows no agreement. CAMPAIGN_MET otherwise. */
enum campaign_demand_state campaign_point_reservation(const struct campaign_tally *tally);
/* "undecided" or "known" for a point with a reservation; otherwise NULL. */
const char *campaign_reservation_word(const struct campaign_tally *tally);
/* Is each of them decided, and no chance left in it? */
bool campaign_demand_is_sure(const struct campaign_tally *tally);

#endif
