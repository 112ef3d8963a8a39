/* Embeds the first failing runs in the campaign's page. They share one copy of the viewer. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_HTML_HTML_RUNS_H
#define REPORTS_HTML_HTML_RUNS_H

#include "sim/campaign/campaign.h"

#include <stdio.h>

/* How many failures get a diagram. */
enum { REPORT_HTML_DIAGRAMS = 3 };

/* The first failure that is not an expected hazard, or NULL if only a requirement across seeds is unmet. */
const struct campaign_failure *report_html_first_failure(const struct campaign_tally *tally);
/* Can this process rerun the failure? For a results file, the scripts must have been found. */
bool report_html_can_draw(const struct campaign *campaign, const struct campaign_tally *tally);
/* It can, or the diagram has been kept. */
bool report_html_has_diagram(const struct campaign *campaign, const struct campaign_tally *tally);
void report_html_runs(const struct campaign *campaign, FILE *out);

#endif
