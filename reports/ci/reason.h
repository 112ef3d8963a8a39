/* Why a scenario did not hold, for reports that have room for one reason. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_CI_REASON_H
#define REPORTS_CI_REASON_H

#include "sim/campaign/campaign.h"

/* A violation if there is one. Skips expected hazards. Returns NULL if no single run is the reason. */
const struct campaign_failure *report_main_failure(const struct campaign_tally *tally);
/* Why a scenario without a failed run is not judged. The result may be `text`. */
const char *report_why_empty(const struct campaign_tally *tally, char text[SCRIPT_TEXT_MAX]);

#endif
