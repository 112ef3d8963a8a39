/* The figures of one experiment, drawn by gnuplot, whose scripts stay beside them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_PLOT_DRAW_H
#define REPORTS_PLOT_DRAW_H

#include "reports/db/db.h"
#include "reports/plot/plot.h"

/* All of them: SLUG.gp, SLUG.svg and SLUG.pdf, of several SLUG_NAME.gp and so on; each has `origin` as its
 * metadata. false: `error` names the first that could not be drawn, and why. */
bool report_draw(const struct report_experiment *experiment, const char *folder, const char *origin,
                 char error[REPORT_TEXT_MAX]);

#endif
