/* Finds a scenario's reasons, and keeps them in its tally. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_VERDICTS_SCENARIO_REASONS_H
#define SIM_CAMPAIGN_VERDICTS_SCENARIO_REASONS_H

#include "sim/campaign/verdicts/reasons.h"

/* The reasons as the tally stands, for campaign_reasons_free. */
struct campaign_reasons *campaign_scenario_reasons(const struct campaign_tally *tally);

/* Call both once nothing more is added. A campaign fills `reasons` later, once it has decided about the scenario's
 * inputs and missing seeds, and has rerun its failures. An earlier list is replaced. */
void campaign_tally_sort(struct campaign_tally *tally);
void campaign_tally_conclude(struct campaign_tally *tally);

#endif
