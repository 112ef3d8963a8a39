/* What GitHub shows of a job by itself: marks at the lines of the scenarios that failed, and a
 * page of its own. Other systems take --junit. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_CI_GITHUB_H
#define REPORTS_CI_GITHUB_H

#include "sim/campaign/campaign.h"

#include <stdio.h>

/* To `log`, and behind what the summary's file has, where the environment says that GitHub reads
 * them. false: that file cannot be written. */
bool report_github(const struct campaign *campaign, FILE *log);

#endif
