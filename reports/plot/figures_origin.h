/* Provenance for an experiment's tables and figures. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_PLOT_FIGURES_ORIGIN_H
#define REPORTS_PLOT_FIGURES_ORIGIN_H

#include "reports/plot/plot.h"
#include "sim/campaign/campaign.h"

/* The content of SLUG.origin.json, for free(). It is a separate file because CSV has no comments. */
char *report_figures_origin(const struct report_experiment *experiment, const struct campaign *campaign);
/* Inserts text as an SVG file's metadata. Returns false on an I/O error. */
bool report_svg_describe(const char *path, const char *text);

#endif
