/* What a user can do about each reason for "not judged". Each reason has a section in scenarios/manual/verdicts.md. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_VERDICTS_REMEDIES_H
#define SIM_CAMPAIGN_VERDICTS_REMEDIES_H

#include "sim/campaign/campaign.h"

#include <stdio.h>

struct campaign_remedy {
    const char *advice;
    const char *section; /* Its anchor. */
};

/* `kind` is CAMPAIGN_UNJUDGED or CAMPAIGN_PARTED. The reason comes from the run's counts, so a results file has it too. */
const struct campaign_remedy *campaign_remedy_of_run(enum campaign_failure_kind kind,
                                                     const struct script_outcome *outcome);
/* These return NULL unless the whole is not judged, for a reason that none of its parts has. */
const struct campaign_remedy *campaign_remedy_of_scenario(const struct campaign_tally *tally);
const struct campaign_remedy *campaign_remedy_of_campaign(const struct campaign *campaign);

/* Prints nothing for NULL. */
void campaign_remedy_print(FILE *out, int indent, const struct campaign_remedy *remedy);

#endif
