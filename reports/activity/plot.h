/* Draws a run's activity: faults, requests by latency and outcome, members and leases, over time. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_ACTIVITY_PLOT_H
#define REPORTS_ACTIVITY_PLOT_H

#include "reports/activity/layout.h"
#include "reports/run.h"

enum { REPORT_PLOT_WIDE = 930, REPORT_PLOT_HALF = 560, REPORT_PLOT_NARROW = 400 }; /* Pixels. */

/* An element for a page that includes report_activity_style. */
void report_activity_svg(const struct report_activity *activity, const struct report_axes *axes, int width,
                         FILE *out);
/* A file of its own, with the run's name, verdict, replay line and data. */
void report_activity_file(const struct report_run *run, FILE *out);
/* The compact layout for reports/page/activity.js; JSON null if the run has no activity. */
json_t *report_activity_for_page(const char *encoded, int64_t named_lease);

extern const unsigned char report_activity_style[];
extern const size_t report_activity_style_size;

#endif
