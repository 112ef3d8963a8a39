/* Draws the transactions of an anomaly from the rows of a failure timeline, which results files keep. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_HTML_ANOMALY_H
#define REPORTS_HTML_ANOMALY_H

#include "sim/campaign/statistics/tally.h"

/* An <svg> element, for free(); NULL if the failure has no anomaly. */
char *report_anomaly_svg(const struct campaign_failure *failure);

#endif
