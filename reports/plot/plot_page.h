/* Figure layout: styles, panels, axes and key. A figure is one column wide, with its panels stacked. Only one with
 * more than four panels is a page wide. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_PLOT_PLOT_PAGE_H
#define REPORTS_PLOT_PLOT_PAGE_H

#include "reports/plot/plot.h"
#include "reports/plot/plot_axis.h"
#include "reports/plot/readings.h"

/* REPORT_MARKS is a line figure whose x axis has categories, which no line may join. */
enum report_figure_kind { REPORT_LINE, REPORT_CDF, REPORT_MARKS, REPORT_BARS, REPORT_TIME };

enum report_block_kind {
    REPORT_OURS,
    REPORT_EXPECTED,
    REPORT_PUBLISHED,
    REPORT_FAULTS,
    REPORT_BAND,
    REPORT_BLOCK_KINDS
};
/* The prefix of each kind of gnuplot data block: "$c0", "$p0", "$q0", "$f0", "$b0". */
static const char report_block_letters[] = "cpqfb";

/* A data block, with its panel and style. */
struct report_block {
    enum report_block_kind kind;
    size_t number; /* Within its kind. */
    uint32_t panel;
    size_t label; /* The measured curve it belongs to, or SIZE_MAX. */
    const struct script_curve *curve;
    size_t rows;
    size_t hidden_rows;       /* Of a CDF: those outside the figure's ranges, */
    size_t rows_before_range; /* and those of them at its start. */
};

struct report_drawing {
    const struct report_experiment *experiment;
    const struct script_figure *figure;
    enum report_figure_kind kind;
    FILE *out;
    struct report_axis x;
    struct report_axis y;
    uint32_t panels; /* The grid axis that selects the panel, or axis_count. */
    uint32_t panel_count;
    struct report_block *blocks;
    size_t block_count;
    size_t numbers[REPORT_BLOCK_KINDS]; /* Blocks of each kind. */
    char **labels;                      /* A curve has the same colour in all panels. */
    size_t label_count;
    const char *names;                /* The grid axis that the labels are values of, or NULL. */
    uint32_t along;                   /* The grid axis that a line follows, or axis_count. */
    size_t *omitted;                  /* What is left out, counted by enum report_omission. */
    struct report_readings *readings; /* NULL unless the figure is for a page, which needs only the SVG. */
};

/* Within a category, the curves stand side by side. Returns how far this one is from the middle. */
double report_page_category_offset(const struct report_drawing *plot, size_t label);
/* Writes the gnuplot commands that follow the data and draw NAME.svg, .pdf and .png. */
void report_page_put(const struct report_drawing *drawing, const char *name);

#endif
