/* Finds the scripts that a results file names, so that its HTML report can include run diagrams. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_SCRIPTS_H
#define REPORTS_SCRIPTS_H

#include "reports/html/html_runs.h"

struct report_scripts {
    struct campaign_plan plans[REPORT_HTML_DIAGRAMS];
    size_t count;
};

/* Attaches a script to each tally that gets a diagram, if it exists and reproduces the stored digest. */
void report_scripts_find(struct report_scripts *scripts, struct campaign *campaign);
/* Invalidates the tallies' scripts. */
void report_scripts_release(struct report_scripts *scripts);

#endif
