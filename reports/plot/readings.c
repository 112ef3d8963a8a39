/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/plot/readings.h"

#include "reports/plot/plot_page.h"
#include "reports/plot/plot_units.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/text_stream.h"

#include <math.h>
#include <stdlib.h>

void report_readings_add(struct report_drawing *plot, double x, double y, double low, double high)
{
    struct report_readings *readings = plot->readings;
    if (!readings) {
        return;
    }

    const struct report_block *block = &plot->blocks[plot->block_count - 1];
    readings->items = campaign_grow(readings->items, readings->count, sizeof *readings->items);
    readings->items[readings->count++] = (struct report_reading){.panel = block->panel,
                                                                 .label = block->label,
                                                                 .x = x / plot->x.unit_size,
                                                                 .y = y / plot->y.unit_size,
                                                                 .low = low / plot->y.unit_size,
                                                                 .high = high / plot->y.unit_size,
                                                                 .left = (double)NAN,
                                                                 .top = (double)NAN};
}

/* --- words --- */

static void put_value(const struct report_axis *axis, double value, FILE *out)
{
    fprintf(out, "%s ", axis->label ? axis->label : axis->name);
    if (axis->has_categories) {
        char room[CAMPAIGN_VALUE_TEXT_MAX];
        fputs(report_plot_value_text(axis->list, &axis->list->values[lround(value)], room), out);
    } else {
        fprintf(out, "%.5g%s%s", value, axis->unit ? " " : "", axis->unit ? axis->unit : "");
    }
}

void report_readings_describe(const struct report_drawing *plot)
{
    struct report_readings *readings = plot->readings;
    readings->is_log_x = plot->x.is_log;
    readings->is_log_y = plot->y.is_log;
    for (size_t slot = 0; slot < readings->count; slot++) {
        struct report_reading *reading = &readings->items[slot];
        struct campaign_text_stream text;
        FILE *out = campaign_text_open(&text);
        if (plot->label_count > 1) {
            fprintf(out, "%s%s%s: ", plot->names ? plot->names : "", plot->names ? " " : "",
                    plot->labels[reading->label]);
        }
        put_value(&plot->x, reading->x, out);
        fputs(", ", out);
        put_value(&plot->y, reading->y, out);
        if (isfinite(reading->low) && isfinite(reading->high)) {
            fprintf(out, " (%.5g to %.5g)", reading->low, reading->high);
        }
        reading->text = campaign_text_close(&text);
        reading->x += report_page_category_offset(plot, reading->label);
    }
}

/* --- places --- */

/* One direction of a panel: its edges as shares of the picture, from the left or the bottom, and their values. */
struct extent {
    double first_edge, last_edge, first_value, last_value;
};

void report_readings_put_frame(FILE *script)
{
    fputs("print 1.0 * GPVAL_TERM_XMIN * GPVAL_TERM_SCALE / GPVAL_TERM_XSIZE, "
          "1.0 * GPVAL_TERM_XMAX * GPVAL_TERM_SCALE / GPVAL_TERM_XSIZE, GPVAL_X_MIN, GPVAL_X_MAX, "
          "1.0 * GPVAL_TERM_YMIN * GPVAL_TERM_SCALE / GPVAL_TERM_YSIZE, "
          "1.0 * GPVAL_TERM_YMAX * GPVAL_TERM_SCALE / GPVAL_TERM_YSIZE, GPVAL_Y_MIN, GPVAL_Y_MAX\n",
          script);
}

static bool read_extent(const char **at, struct extent *extent)
{
    double *const fields[] = {&extent->first_edge, &extent->last_edge, &extent->first_value,
                              &extent->last_value};
    for (size_t slot = 0; slot < sizeof fields / sizeof fields[0]; slot++) {
        char *end = NULL;
        *fields[slot] = strtod(*at, &end);
        if (end == *at) {
            return false;
        }
        *at = end;
    }
    return true;
}

static double place_within(struct extent extent, double value, bool is_log)
{
    const double slack = 1e-6;
    double share = (value - extent.first_value) / (extent.last_value - extent.first_value);
    if (is_log) {
        share = log(value / extent.first_value) / log(extent.last_value / extent.first_value);
    }
    if (share < -slack || share > 1 + slack) {
        return (double)NAN;
    }
    return extent.first_edge + share * (extent.last_edge - extent.first_edge);
}

void report_readings_place(struct report_readings *readings, const char *frames)
{
    struct extent across;
    struct extent up;
    for (uint32_t panel = 0; frames && read_extent(&frames, &across) && read_extent(&frames, &up); panel++) {
        for (size_t slot = 0; slot < readings->count; slot++) {
            struct report_reading *reading = &readings->items[slot];
            if (reading->panel == panel) {
                reading->left = place_within(across, reading->x, readings->is_log_x);
                reading->top = 1 - place_within(up, reading->y, readings->is_log_y);
            }
        }
    }
}

void report_readings_release(struct report_readings *readings)
{
    for (size_t slot = 0; slot < readings->count; slot++) {
        free(readings->items[slot].text);
    }
    free(readings->items);
    *readings = (struct report_readings){0};
}
