/* The warnings at the end of a campaign: those reasons of its scenarios and of its command line that change no verdict. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_VERDICTS_WARNINGS_H
#define SIM_CAMPAIGN_VERDICTS_WARNINGS_H

#include "sim/campaign/campaign.h"
#include "sim/campaign/counts.h"

/* Fills `out`. A terse list omits what a scenario's row has said, and what a violation explains. */
void campaign_warning_lines(const struct campaign *campaign, bool is_terse, struct campaign_count_lines *out);
void campaign_warnings_print(FILE *out, const struct campaign *campaign, bool is_terse);
/* Only those of --max-regression, for a command that has printed the others before it compared. Accepts NULL. */
void campaign_regression_warnings_print(FILE *out, const struct campaign_changes *changes);

#endif
