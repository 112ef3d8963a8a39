/* Why a scenario did not hold, for reports that have room for one reason. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_CI_REASON_H
#define REPORTS_CI_REASON_H

#include "sim/campaign/verdicts/reasons.h"

/* The gravest failed run. Skips expected hazards. Returns NULL if no single run is a reason. */
const struct campaign_failure *report_main_failure(const struct campaign_tally *tally);
/* The sentence, sanitised, for free(). That of a failed run begins with its checker or kind. */
char *report_reason_text(const struct campaign_verdict_reason *reason);

#endif
