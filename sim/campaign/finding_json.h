/* A finding as JSON: its one form in workers' results, results files and reports. scenarios/manual/reference/formats.md describes it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_FINDING_JSON_H
#define SIM_CAMPAIGN_FINDING_JSON_H

#include "sim/check/finding/finding.h"

/* For free(). NULL gives NULL. */
char *campaign_finding_encode(const struct check_finding *finding);
/* Returns NULL if the text is NULL or no finding. Unknown fields and kinds of operands are ignored. */
struct check_finding *campaign_finding_decode(const char *text);

#endif
