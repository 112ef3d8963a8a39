/* How a figure's data are put on a page: colours and marks, panels, axes, and a key below them. A figure is as wide as a
 * column of a paper, one with panels as a page. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_PLOT_PLOT_PAGE_H
#define REPORTS_PLOT_PLOT_PAGE_H

#include "reports/plot/plot.h"
#include "reports/plot/plot_axis.h"

enum report_block_kind { REPORT_OURS, REPORT_EXPECTED, REPORT_PUBLISHED };
/* "$c0", "$p0", "$q0": what gnuplot calls the first of each kind. */
static const char report_block_letters[] = "cpq";

/* A block of data: where it is drawn, and as what. */
struct report_block {
    enum report_block_kind kind;
    size_t number; /* Among its kind. */
    uint32_t panel;
    size_t label; /* Which of ours it is, or is about; SIZE_MAX: none. */
    const struct script_curve *curve;
    size_t rows;
};

struct report_drawing {
    const struct report_experiment *experiment;
    const struct script_figure *figure;
    FILE *out;
    struct report_axis x;
    struct report_axis y;
    uint32_t panels; /* Which list; axis_count: none has panels. */
    uint32_t panel_count;
    struct report_block *blocks;
    size_t block_count;
    size_t numbers[3]; /* Blocks of each kind. */
    char **labels;     /* A curve has the same colour in all panels. */
    size_t label_count;
    const char *names; /* The one list whose values the labels are; NULL: they say it themselves. */
};

/* All that gnuplot is told after the data, to draw NAME.svg and NAME.pdf. */
void report_page_put(const struct report_drawing *plot, const char *name, bool is_cdf);

#endif
