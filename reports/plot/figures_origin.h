/* What made an experiment's tables and figures, beside them and in them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_PLOT_FIGURES_ORIGIN_H
#define REPORTS_PLOT_FIGURES_ORIGIN_H

#include "reports/plot/plot.h"
#include "sim/campaign/campaign.h"

/* The text of SLUG.origin.json, for free(): readers of tables know no comments, so it has a file of its
 * own. */
char *report_figures_origin(const struct report_experiment *experiment, const struct campaign *campaign);
/* Put a text into an SVG file as its metadata. false: it cannot be read or written. */
bool report_svg_describe(const char *path, const char *text);

#endif
