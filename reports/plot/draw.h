/* Draws an experiment's figures with gnuplot, and keeps the scripts. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_PLOT_DRAW_H
#define REPORTS_PLOT_DRAW_H

#include "reports/db/db.h"
#include "reports/plot/plot.h"

enum { REPORT_FIGURE_NAME_BYTES = 200 };

/* The name of a figure's files: "SLUG", "SLUG_by-size" or "SLUG_2". */
void report_figure_name(const struct report_experiment *experiment, uint32_t slot,
                        char out[REPORT_FIGURE_NAME_BYTES]);
/* Writes SLUG[_NAME].gp, .svg, .pdf and .png for each figure, with `origin` as metadata, and warns about what a
 * figure leaves out. On failure `error`
 * describes the first figure that was not drawn. */
bool report_draw(const struct report_experiment *experiment, const char *folder, const char *origin,
                 char error[REPORT_TEXT_MAX]);

#endif
