/* A row of `expect`: a statistic of one metric at one point, in multiples of another point's, or its distance
 * from a published distribution; what was found, how sure that is, and whether it lies where it should. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_STATISTICS_EXPECT_H
#define SIM_CAMPAIGN_STATISTICS_EXPECT_H

#include "sim/campaign/statistics/tally.h"

enum campaign_demand_state {
    CAMPAIGN_MET,
    CAMPAIGN_UNMET,
    CAMPAIGN_OPEN, /* Fewer seeds ran than the scenario asks for, or chance explains it: others may decide. */
    CAMPAIGN_PARTS /* It lies elsewhere, as it is known to, for the reason given. */
};

/* "met", "unmet", "open", "parts". */
const char *campaign_demand_word(enum campaign_demand_state state);

/* What a closed tally says of the row; NAN: no value, or no such statistic. */
double campaign_expect_found(const struct campaign_tally *tally, const struct script_expect *expect);
/* And how it stands: a bound that one run breaks is broken, however few ran. */
enum campaign_demand_state campaign_expect_state(const struct campaign_tally *tally,
                                                 const struct script_expect *expect);
/* Would further trials leave it as it is? */
bool campaign_expect_is_sure(const struct campaign_tally *tally, const struct script_expect *expect);
/* All that in a sentence. */
void campaign_expect_say(const struct campaign_tally *tally, const struct script_expect *expect, char *out,
                         size_t size);

#endif
