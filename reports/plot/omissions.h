/* What a figure leaves out. Each option and each point is drawn, or a warning says why not. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_PLOT_OMISSIONS_H
#define REPORTS_PLOT_OMISSIONS_H

#include "reports/plot/plot.h"
#include "reports/plot/readings.h"

enum report_omission {
    REPORT_OMITS_UNMEASURED,   /* Points of the grid without a value. */
    REPORT_OMITS_NOT_POSITIVE, /* Values that a logarithmic axis cannot show. */
    REPORT_OMITS_OUT_OF_RANGE,
    REPORT_OMITS_INTERVAL,
    REPORT_OMITS_PUBLISHED_POINT,
    REPORT_OMITS_PUBLISHED_CURVE,
    REPORT_OMITS_CDF_Y,
    REPORT_OMITS_X_SCALE,
    REPORT_OMITS_X_UNIT,
    REPORT_OMITS_Y_UNIT,
    REPORT_OMITS_BY,
    REPORT_OMITS_WIDE_RANGE,      /* A range so wide that the values cannot be read. */
    REPORT_OMITS_DISTANT_CURVE,   /* A published curve that has the same effect. */
    REPORT_OMITS_RUNS,            /* At points that have a value from other runs. */
    REPORT_OMITS_FAILED_INTERVAL, /* Failed runs, and not too few, leave it unbounded. */
    REPORT_OMITS_LABEL_UNIT,
    REPORT_OMISSION_KINDS
};

struct report_omissions {
    size_t counts[REPORT_OMISSION_KINDS];
};

/* Writes a figure's script, and counts what it leaves out. `readings` may be NULL. */
bool report_plot_counting(const struct report_experiment *experiment, const struct script_figure *figure,
                          const char *name, FILE *out, struct report_omissions *omissions,
                          struct report_readings *readings, char why[REPORT_WHY_MAX]);
/* Writes the warning for one kind. Returns false if the figure omits nothing of that kind. */
bool report_omission_text(const struct report_omissions *omissions, enum report_omission kind,
                          char out[REPORT_WHY_MAX]);
/* Returns a figure for a page, for free(), and its readings; or NULL. */
char *report_draw_svg_counting(const struct report_experiment *experiment, uint32_t slot,
                               struct report_omissions *omissions, struct report_readings *readings,
                               char why[REPORT_WHY_MAX]);

#endif
