/* What a user can do about a run that is not judged; reasons.def and conclusion.c have the remedies of scenarios and
 * campaigns. Each has a section in scenarios/manual/reference/verdicts.md. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_VERDICTS_REMEDIES_H
#define SIM_CAMPAIGN_VERDICTS_REMEDIES_H

#include "sim/campaign/campaign.h"

#include <stdio.h>

struct campaign_remedy {
    const char *advice;
    const char *section; /* An anchor. Only a remedy for another verdict than "not judged" may lack one. */
};

/* `kind` is CAMPAIGN_UNJUDGED or CAMPAIGN_PARTED. The reason comes from the run's counts, so a results file has it too. */
const struct campaign_remedy *campaign_remedy_of_run(enum campaign_failure_kind kind,
                                                     const struct script_outcome *outcome);

/* Prints nothing for NULL. */
void campaign_remedy_print(FILE *out, int indent, const struct campaign_remedy *remedy);

#endif
