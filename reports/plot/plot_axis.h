/* One axis of a figure: its unit, its label, and marks that can be read on a logarithmic one. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_PLOT_PLOT_AXIS_H
#define REPORTS_PLOT_PLOT_AXIS_H

#include "sim/script/script.h"

#include <stdio.h>

struct report_axis {
    char letter; /* 'x' or 'y', as gnuplot has it. */
    const char *name;
    const char *label; /* NULL: the name. */
    const char *unit;  /* NULL: none is said. */
    bool is_log;
    const struct script_axis *list; /* Of the grid, whose values lie along it; NULL: a metric's do. */
    double low;                     /* Of all that can be drawn; low > high: nothing can. */
    double high;
};

struct report_axis report_axis_new(char letter, const char *name, const char *label, const char *unit,
                                   bool is_log);
/* A value in the axis's unit, remembered as drawn; NAN where it cannot be. */
double report_axis_place(struct report_axis *axis, double value);
/* All that gnuplot is told of it; `is_shared` by several panels, which are to be compared. */
void report_axis_put(const struct report_axis *axis, bool is_shared, FILE *out);
/* A text as gnuplot reads it back. */
void report_plot_quoted(FILE *out, const char *text);
/* The same of a name in a script: "election_time" is two words. */
void report_plot_name(FILE *out, const char *name);

#endif
