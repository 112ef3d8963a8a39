/* The table of a lock check on the campaign's page. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_HTML_HTML_LOCKS_H
#define REPORTS_HTML_HTML_LOCKS_H

#include "sim/campaign/campaign.h"

#include <stdio.h>

/* Writes nothing for a campaign without a lock check. */
void report_html_locks(const struct campaign *campaign, FILE *out);

#endif
