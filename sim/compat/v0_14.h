/* What sim/campaign/demand.h offered up to release 0.14. Only installed headers include this. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_COMPAT_V0_14_H
#define SIM_COMPAT_V0_14_H

#include "sim/campaign/statistics/expect.h"

/* Is any of the tally's demands unmet? */
bool campaign_demand_fails(const struct campaign_tally *tally);
/* For a point of an experiment that held: CAMPAIGN_OPEN or CAMPAIGN_PARTS if an expectation is in that state, so that
 * the point shows no agreement. CAMPAIGN_MET otherwise. */
enum campaign_demand_state campaign_point_reservation(const struct campaign_tally *tally);
/* "not tested", "undecided" or "known" if that qualifies the verdict "held"; otherwise NULL. */
const char *campaign_reservation_word(const struct campaign_tally *tally);

#endif
