/* The scripts behind a results file, which knows their names only: with them the page has the diagrams
 * that it had when the campaign ran. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_SCRIPTS_H
#define REPORTS_SCRIPTS_H

#include "reports/html/html_runs.h"

struct report_scripts {
    struct campaign_plan plans[REPORT_HTML_DIAGRAMS];
    size_t count;
};

/* Give those tallies their script whose failure is drawn: where it is still there, and its run comes
 * to what the file says it came to. */
void report_scripts_find(struct report_scripts *scripts, struct campaign *campaign);
/* The tallies are not used any more. */
void report_scripts_release(struct report_scripts *scripts);

#endif
