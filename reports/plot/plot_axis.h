/* One axis of a figure: its unit, label and ticks. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_PLOT_PLOT_AXIS_H
#define REPORTS_PLOT_PLOT_AXIS_H

#include "sim/script/script.h"

#include <stdio.h>

enum { REPORT_UNIT_BYTES = 16 };

struct report_axis {
    char letter; /* 'x' or 'y'. */
    const char *name;
    const char *label; /* Defaults to the name. */
    const char *unit;  /* May be NULL. */
    bool is_log;
    const struct script_axis *list; /* The grid axis shown, or NULL for a metric. */
    double low;                     /* The range of the data; empty if low > high. */
    double high;
    const double *range; /* The figure's own, before conversion to the unit; NULL if the data decide. */
    bool has_categories; /* The values of `list` are at 0, 1, 2 … */
    bool starts_at_zero; /* Unless it is logarithmic, or has negative values. */
    double unit_size;    /* A value is divided by this. */
    char recorded_unit[REPORT_UNIT_BYTES]; /* That of the values; "" if unknown. */
};

struct report_axis report_axis_new(char letter, const char *name, const char *label, const char *unit,
                                   bool is_log);
/* Converts a value to the axis's unit and extends the range. Returns NAN if it cannot be drawn. */
double report_axis_place(struct report_axis *axis, double value);
/* Writes the label as a gnuplot string literal. */
void report_axis_put_label(const struct report_axis *axis, FILE *out);
/* Writes the axis's other gnuplot commands. `is_shared` gives all panels the same range. */
void report_axis_put(const struct report_axis *axis, bool is_shared, FILE *out);
/* Writes a gnuplot string literal. */
void report_plot_quoted(FILE *out, const char *text);
/* The same, with underscores as spaces. */
void report_plot_name(FILE *out, const char *name);

/* The room that the ticks of a figure's x axis need. */
/* Categories with long names take turns on several lines. */
unsigned report_axis_tick_lines(const struct report_axis *axis);

#endif
