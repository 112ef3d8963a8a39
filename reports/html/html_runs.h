/* The runs of the first failures, in the campaign's page: each as its events alone, with the parts of
 * a run's page once for all. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_HTML_HTML_RUNS_H
#define REPORTS_HTML_HTML_RUNS_H

#include "sim/campaign/campaign.h"

#include <stdio.h>

/* How many failures have the diagram of their run in the page. */
enum { REPORT_HTML_DIAGRAMS = 3 };

/* The failure by which a scenario is known: the first one that counts against it. NULL: only a demand
 * on all seeds is unmet. */
const struct campaign_failure *report_html_first_failure(const struct campaign_tally *tally);
/* Can its run be made again here? From a results file only where its scripts were found. */
bool report_html_can_draw(const struct campaign *campaign, const struct campaign_tally *tally);
void report_html_runs(const struct campaign *campaign, FILE *out);

#endif
