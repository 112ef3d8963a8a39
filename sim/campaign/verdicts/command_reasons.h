/* Finds the reasons that belong to the command line, and to no single scenario. Those that fail the campaign become its
 * objections in conclusion.c; the others are warnings. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_VERDICTS_COMMAND_REASONS_H
#define SIM_CAMPAIGN_VERDICTS_COMMAND_REASONS_H

#include "sim/campaign/verdicts/reasons.h"

/* Both results are for campaign_reasons_free. The second has only the reasons of --max-regression, and accepts NULL. */
struct campaign_reasons *campaign_command_reasons(const struct campaign *campaign);
struct campaign_reasons *campaign_regression_reasons(const struct campaign_changes *changes);

#endif
