/* The values behind a figure's curves, with their places in its picture, so that a page can say what the reader points at.
 *
 * Only gnuplot knows the ranges that it has chosen. So the script of a page's figure also prints each panel's frame, and
 * the places follow from that afterwards. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_PLOT_READINGS_H
#define REPORTS_PLOT_READINGS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

struct report_drawing;

/* The file, beside the script, into which gnuplot prints the frames. */
#define REPORT_FRAMES_FILE "frames.txt"

struct report_reading {
    uint32_t panel;
    size_t label;     /* The reading's curve. */
    double x, y;      /* In the units of the axes. */
    double low, high; /* The interval of y; NAN if unbounded. */
    double left, top; /* As shares of the picture; NAN if it is outside its frame. */
    char *text;
};

/* Starts as all zero. */
struct report_readings {
    struct report_reading *items;
    size_t count;
    bool is_log_x, is_log_y;
};

/* Adds a value to the drawing's last block. Does nothing unless the drawing has readings. */
void report_readings_add(struct report_drawing *plot, double x, double y, double low, double high);
/* Puts the readings into words, once the drawing has all its curves. */
void report_readings_describe(const struct report_drawing *plot);
/* Writes the command that prints the frame of the panel just plotted. */
void report_readings_put_frame(FILE *script);
/* `frames` is the content of that file, or NULL. */
void report_readings_place(struct report_readings *readings, const char *frames);
void report_readings_release(struct report_readings *readings);

#endif
