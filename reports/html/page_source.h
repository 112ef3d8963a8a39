/* Where a run's page points: to the failing line of the scenario, and to the wrong replies. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_HTML_PAGE_SOURCE_H
#define REPORTS_HTML_PAGE_SOURCE_H

#include "reports/run.h"

#include <jansson.h>

/* {file, first, failing, lines}, where `failing` is 0 if no line is to blame; or null if the file cannot be read. */
json_t *report_page_source(const struct report_run *run);
/* A list of [client, time]: that client's first reply from that time on. */
json_t *report_page_wrong_replies(const struct report_run *run);

#endif
