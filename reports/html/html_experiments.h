/* The section of a campaign's page with the results of a sweep. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_HTML_HTML_EXPERIMENTS_H
#define REPORTS_HTML_HTML_EXPERIMENTS_H

#include "reports/plot/plot.h"
#include "reports/report.h"

bool report_is_sweep(const struct campaign *campaign);
/* The name of the sweep's only experiment, if that is known; otherwise a general title. */
const char *report_sweep_title(const struct campaign *campaign);
void report_html_experiments(const struct campaign *campaign, const struct report_files *files, FILE *out);
/* Draws one of the experiment's figures, or says why it cannot and returns false. */
bool report_html_plot(const struct report_experiment *experiment, uint32_t slot, FILE *out);

#endif
