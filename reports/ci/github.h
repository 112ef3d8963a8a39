/* GitHub Actions output: annotations at failing scenarios, and a job summary. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_CI_GITHUB_H
#define REPORTS_CI_GITHUB_H

#include "sim/campaign/campaign.h"

#include <stdio.h>

/* Under GitHub Actions, writes annotations to `log` and appends the summary. Returns false if the summary
 * file cannot be written. */
bool report_github(const struct campaign *campaign, FILE *log);

#endif
