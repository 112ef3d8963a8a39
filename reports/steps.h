/* The map of --exhaust in reports. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_STEPS_H
#define REPORTS_STEPS_H

#include "sim/campaign/campaign.h"

#include <jansson.h>
#include <stdio.h>

/* The tally's scenario has a plan of steps. */
json_t *report_steps_json(const struct campaign *campaign, const struct campaign_tally *tally);
/* The summary and the windows as lines, for free(). */
char *report_steps_text(const struct campaign *campaign, const struct campaign_tally *tally);
/* html/html_steps.c. Writes nothing without --exhaust. */
void report_steps_html(const struct campaign *campaign, FILE *out);

#endif
