/* Prints the warnings of sim/script/run/posix_run.h, each with the command that shows its finding.
 *
 * Such a run fails only with a loss of names that POSIX allows and Linux's file systems do not cause, so it changes no
 * verdict. Each signature is printed once for the whole campaign, with the first seed of its first scenario. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_POSIX_FINDINGS_H
#define SIM_CAMPAIGN_POSIX_FINDINGS_H

#include "sim/campaign/campaign.h"

#include <stdio.h>

void campaign_posix_findings_print(FILE *out, const struct campaign *campaign);

#endif
