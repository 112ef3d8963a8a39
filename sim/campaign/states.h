/* The rare states (sim/check/limits.h) that a campaign's runs have reached. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_STATES_H
#define SIM_CAMPAIGN_STATES_H

#include "sim/campaign/statistics/tally.h"

#include <stdio.h>

/* Lists the states with their numbers of runs, for -v. Prints nothing if there are none. */
void campaign_states_print(FILE *out, const char *indent, const struct campaign_tally *tally);

#endif
