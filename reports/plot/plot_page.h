/* Figure layout: styles, panels, axes and key. A figure is one column wide, or one page wide if it has
 * panels. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_PLOT_PLOT_PAGE_H
#define REPORTS_PLOT_PLOT_PAGE_H

#include "reports/plot/plot.h"
#include "reports/plot/plot_axis.h"

enum report_block_kind { REPORT_OURS, REPORT_EXPECTED, REPORT_PUBLISHED };
/* The prefix of each kind of gnuplot data block: "$c0", "$p0", "$q0". */
static const char report_block_letters[] = "cpq";

/* A data block, with its panel and style. */
struct report_block {
    enum report_block_kind kind;
    size_t number; /* Within its kind. */
    uint32_t panel;
    size_t label; /* The measured curve it belongs to, or SIZE_MAX. */
    const struct script_curve *curve;
    size_t rows;
};

struct report_drawing {
    const struct report_experiment *experiment;
    const struct script_figure *figure;
    FILE *out;
    struct report_axis x;
    struct report_axis y;
    uint32_t panels; /* The grid axis that selects the panel, or axis_count. */
    uint32_t panel_count;
    struct report_block *blocks;
    size_t block_count;
    size_t numbers[3]; /* Blocks of each kind. */
    char **labels;     /* A curve has the same colour in all panels. */
    size_t label_count;
    const char *names; /* The grid axis that the labels are values of, or NULL. */
};

/* Writes the gnuplot commands that follow the data and draw NAME.svg and NAME.pdf. */
void report_page_put(const struct report_drawing *plot, const char *name, bool is_cdf);

#endif
