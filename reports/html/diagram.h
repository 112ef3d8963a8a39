/* A failed run's diagram as one JSON text. A results file keeps it for a server's run, because `merge` and
 * `report` may lack the server that is needed to draw it again. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_HTML_DIAGRAM_H
#define REPORTS_HTML_DIAGRAM_H

#include "sim/campaign/campaign.h"

#include <stdio.h>

/* Reruns the failure. Returns the text, for free(). */
char *report_diagram_draw(const struct campaign *campaign, const struct campaign_tally *tally,
                          const struct campaign_failure *failure);
/* Draws the failures that the campaign's page would show, and stores each text in its failure. */
void report_diagrams_keep(const struct campaign *campaign);
/* Writes the elements about-N and events-N. The text may come from a file, so none of it becomes markup. */
void report_diagram_write(const char *diagram, const struct campaign_failure *failure, uint32_t number,
                          FILE *out);

#endif
