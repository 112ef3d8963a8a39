/* Writes the result of --max-regression in each format of report. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_REGRESSIONS_H
#define REPORTS_REGRESSIONS_H

#include "reports/xml.h"
#include "sim/campaign/statistics/regression.h"
#include "sim/campaign/verdicts/verdict.h"

#include <jansson.h>

/* "Held" for NULL. */
enum campaign_verdict report_regressions_verdict(const struct campaign_changes *changes);
void report_regressions_print(const struct campaign_changes *changes, FILE *out);
void report_regressions_html(const struct campaign_changes *changes, FILE *out);
/* These two add one test. */
void report_regressions_junit(const struct campaign_changes *changes, struct report_xml *xml);
void report_regressions_tap(const struct campaign_changes *changes, size_t number, FILE *out);
json_t *report_regressions_json(const struct campaign_changes *changes);

#endif
