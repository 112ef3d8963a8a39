/* Renders a layout as SVG without scripts. reports/page/activity.js follows the same rules. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/activity/plot.h"

#include "reports/text.h"
#include "sim/base/encoding.h"
#include "sim/base/memory.h"
#include "sim/campaign/exhaust/plan.h"
#include "sim/script/run/progress.h"

#include <assert.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

enum { LEFT = 72, RIGHT = 14, AXIS = 36, LEGEND_ROW = 16, TICK_SPACING = 80, HEADER = 50, PADDING = 12 };
enum {
    CHARACTER = 6,
    SHORTEST_CUT = 12
}; /* Pixels per character; the fewest characters of a shortened label. */

struct canvas {
    const struct report_layout *layout;
    int width;
    FILE *out;
};

static double x_of(const struct canvas *canvas, double time_s)
{
    const struct report_layout *layout = canvas->layout;
    double share = (time_s - layout->from_s) / (layout->to_s - layout->from_s);
    return LEFT + fmin(fmax(share, 0), 1) * (canvas->width - LEFT - RIGHT);
}

static bool is_visible(const struct canvas *canvas, const struct report_shape *shape)
{
    return shape->to_s >= canvas->layout->from_s && shape->from_s <= canvas->layout->to_s;
}

static void write_box(const struct canvas *canvas, const struct report_shape *shape)
{
    double x = x_of(canvas, shape->from_s);
    fprintf(canvas->out, "<rect class=\"%s\" x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\">",
            shape->style, x, shape->y, fmax(1.5, x_of(canvas, shape->to_s) - x), shape->height);
    if (shape->text) {
        fputs("<title>", canvas->out);
        report_text_escape(canvas->out, shape->text);
        fputs("</title>", canvas->out);
    }
    fputs("</rect>\n", canvas->out);
}

/* Writes at most `room` characters, or nothing if too little of the text would remain. */
static void write_text(FILE *out, const char *style, double x, double y, char *text, size_t room)
{
    size_t count = 0;
    char *cut = NULL;
    for (char *at = text; *at != '\0'; at++) {
        if (!sim_encoding_is_continuation(*at) && ++count == room) {
            cut = at;
        }
    }
    if (count > room && (room < SHORTEST_CUT || !cut)) {
        return;
    }
    cut = count > room ? cut : text + strlen(text);
    char kept = *cut;
    *cut = '\0';
    fprintf(out, "<text class=\"%s\" x=\"%.1f\" y=\"%.1f\">", style, x, y);
    report_text_escape(out, text);
    fprintf(out, "%s</text>\n", count > room ? "…" : "");
    *cut = kept;
}

static void write_shape(const struct canvas *canvas, const struct report_shape *shape)
{
    if (shape->form == REPORT_BOX && is_visible(canvas, shape)) {
        write_box(canvas, shape);
    } else if (shape->form == REPORT_RULE) {
        fprintf(canvas->out, "<path class=\"%s\" d=\"M%d %.1fH%d\"/>\n", shape->style, LEFT, shape->y,
                canvas->width - RIGHT);
    } else if (shape->form == REPORT_NAME) {
        fprintf(canvas->out, "<text class=\"%s\" x=\"%d\" y=\"%.1f\" text-anchor=\"end\">%s</text>\n",
                shape->style, LEFT - 6, shape->y, shape->text);
    }
}

/* One path for all marks of a style keeps the page small. */
static void write_marks(const struct canvas *canvas, const struct report_legend_entry *entry)
{
    fprintf(canvas->out, "<path class=\"%s\" d=\"", entry->style);
    for (size_t i = 0; i < canvas->layout->count; i++) {
        const struct report_shape *shape = &canvas->layout->shapes[i];
        if (shape->form == REPORT_MARK && strcmp(shape->style, entry->style) == 0 &&
            is_visible(canvas, shape)) {
            fprintf(canvas->out, "M%.1f %.1f%s", x_of(canvas, shape->from_s), shape->y, entry->path);
        }
    }
    fputs("\"/>\n", canvas->out);
}

static void write_labels(const struct canvas *canvas)
{
    for (size_t i = 0; i < canvas->layout->count; i++) {
        const struct report_shape *shape = &canvas->layout->shapes[i];
        if (shape->form == REPORT_LABEL && is_visible(canvas, shape)) {
            double x = x_of(canvas, shape->from_s) + 4;
            write_text(canvas->out, shape->style, x, shape->y, shape->text,
                       (size_t)fmax(0, (x_of(canvas, shape->to_s) - x) / CHARACTER));
        }
    }
}

static void write_time_axis(const struct canvas *canvas)
{
    const struct report_layout *layout = canvas->layout;
    double least = (layout->to_s - layout->from_s) * TICK_SPACING / (canvas->width - LEFT - RIGHT);
    double step = pow(10, floor(log10(least)));
    static const double factors[] = {2, 2.5, 2};
    for (size_t i = 0; i < sizeof factors / sizeof factors[0] && step < least; i++) {
        step *= factors[i];
    }
    double y = layout->height + 2;
    double first = ceil((layout->from_s - layout->origin_s) / step - 1e-9);
    fprintf(canvas->out, "<path class=\"a-base\" d=\"M%d %.1fH%d\"/>\n", LEFT, y, canvas->width - RIGHT);
    for (int i = 0; i < canvas->width && layout->origin_s + (first + i) * step <= layout->to_s; i++) {
        double x = x_of(canvas, layout->origin_s + (first + i) * step);
        fprintf(canvas->out,
                "<path class=\"a-base\" d=\"M%.1f %.1fv4\"/>"
                "<text class=\"a-soft a-tick\" x=\"%.1f\" y=\"%.1f\" text-anchor=\"middle\">%g s</text>\n",
                x, y, x, y + 15, (first + i) * step + 0.0);
    }
    fprintf(canvas->out, "<text class=\"a-soft\" x=\"%d\" y=\"%.1f\" text-anchor=\"end\">%s time%s</text>\n",
            canvas->width - RIGHT, y + 28, layout->is_native ? "native" : "simulated",
            layout->is_relative ? " since the fault began" : "");
}

/* Returns its height. It only measures if `out` is NULL. */
static double write_legend(const struct canvas *canvas, FILE *out)
{
    double top = canvas->layout->height + AXIS;
    double x = LEFT;
    double y = top + LEGEND_ROW / 2.0;
    for (const struct report_legend_entry *entry = report_legend; entry->style; entry++) {
        double width = 26 + 6.0 * (double)strlen(entry->text);
        if (!report_layout_uses(canvas->layout, entry->style)) {
            continue;
        }
        if (x + width > canvas->width) {
            x = LEFT;
            y += LEGEND_ROW;
        }
        if (out) {
            fprintf(out, "<g class=\"a-key\"><path class=\"%s\" d=\"M%.1f %.1f%s\"/>", entry->style, x + 5,
                    y + (strcmp(entry->style, "a-due") == 0 ? 6 : 0),
                    entry->path ? entry->path : "m-5-3h10v6h-10z");
            fprintf(out, "<text class=\"a-soft\" x=\"%.1f\" y=\"%.1f\">%s</text></g>\n", x + 14, y + 4,
                    entry->text);
        }
        x += width;
    }
    return y + LEGEND_ROW / 2.0 - top;
}

static double height_of(const struct canvas *canvas)
{
    return ceil(canvas->layout->height + AXIS + write_legend(canvas, NULL));
}

static void write_plot(const struct canvas *canvas)
{
    for (size_t i = 0; i < canvas->layout->count; i++) {
        write_shape(canvas, &canvas->layout->shapes[i]);
    }
    for (const struct report_legend_entry *entry = report_legend; entry->style; entry++) {
        if (entry->path && report_layout_uses(canvas->layout, entry->style)) {
            write_marks(canvas, entry);
        }
    }
    write_labels(canvas);
    write_time_axis(canvas);
    (void)write_legend(canvas, canvas->out);
}

void report_activity_svg(const struct report_activity *activity, const struct report_axes *axes, int width,
                         FILE *out)
{
    struct report_layout layout;
    report_layout_init(&layout, activity, axes, false);
    const struct canvas canvas = {&layout, width, out};
    fprintf(out,
            "<svg class=\"activity\" viewBox=\"0 0 %d %.0f\" role=\"img\" "
            "aria-label=\"faults, requests, members and leases over time\">\n",
            width, height_of(&canvas));
    write_plot(&canvas);
    fputs("</svg>\n", out);
    report_layout_release(&layout);
}

static void write_header(const struct report_run *run, FILE *out)
{
    enum { ROOM = (REPORT_PLOT_WIDE - PADDING) / CHARACTER };
    char line[2 * SCRIPT_TEXT_MAX];
    (void)snprintf(line, sizeof line, "%.100s, %s", run->scenario->name,
                   exhaust_run_name(run->scenario, run->seed).text);
    write_text(out, "a-heading", PADDING, 22, line, ROOM);
    char *sentence = report_run_sentence(run);
    (void)snprintf(line, sizeof line, "%s%s%s", run->failure ? report_run_lead(run) : "held",
                   run->failure ? ": " : "", sentence);
    if (run->outcome->verdict == SCRIPT_INAPPLICABLE) {
        (void)snprintf(line, sizeof line, "does not apply");
    } else if (!run->failure && script_stopped_early(run->outcome)) {
        (void)snprintf(line, sizeof line, "stopped early");
    }
    write_text(out, run->failure ? "a-alarm" : "a-text", PADDING, 39, line,
               run->failure ? ROOM * 9 / 10 : ROOM);
    free(sentence);
}

/* The end of the line of the replay command that starts here. Lines break only at spaces. */
static char *end_of_line(char *line)
{
    enum { ROOM = (REPORT_PLOT_WIDE - 2 * PADDING) / CHARACTER };
    char *end = line + strcspn(line, " ");
    while (*end != '\0' && (end + 1 - line) + (ptrdiff_t)strcspn(end + 1, " ") <= ROOM) {
        end += 1 + strcspn(end + 1, " ");
    }
    return end;
}

/* Returns its height. It only measures if `out` is NULL. */
static double write_replay(char *replay, double top, FILE *out)
{
    double height = 0;
    for (char *line = replay, *end = NULL; *line != '\0'; line = end + (*end != '\0')) {
        end = end_of_line(line);
        height += LEGEND_ROW;
        if (out) {
            char kept = *end;
            *end = '\0';
            write_text(out, "a-soft", PADDING, top + height, line, SIZE_MAX);
            *end = kept;
        }
    }
    return height;
}

/* Writes one line of the style sheet, with each var(--NAME) replaced by NAME's first definition. */
static void write_rule(const char *sheet, const char *line, FILE *out)
{
    static const char call[] = "var(";
    for (const char *use; (use = strstr(line, call)) != NULL; line = strchr(use, ')') + 1) {
        char key[40];
        const char *name = use + strlen(call);
        (void)snprintf(key, sizeof key, "%.*s: ", (int)strcspn(name, ")"), name);
        const char *definition = strstr(sheet, key);
        assert(definition);
        const char *value = definition + strlen(key);
        fprintf(out, "%.*s%.*s", (int)(use - line), line, (int)strcspn(value, ";"), value);
    }
    fprintf(out, "%s\n", line);
}

/* librsvg and most editors know no CSS variables, so a file gets the light colours as literals. */
static void write_literal_style(FILE *out)
{
    char *sheet = sim_allocate(report_activity_style_size + 1);
    memcpy(sheet, report_activity_style, report_activity_style_size);

    bool is_in_media = false;
    for (const char *at = sheet; *at != '\0'; at += strspn(at, "\n")) {
        char line[200];
        size_t size = strcspn(at, "\n");
        assert(size < sizeof line);
        (void)snprintf(line, sizeof line, "%.*s", (int)size, at);
        at += size;

        is_in_media |= line[0] == '@';
        bool is_definition = line[strspn(line, " ")] == '-';
        if (!is_in_media && !is_definition) {
            write_rule(sheet, line, out);
        }
        is_in_media &= line[0] != '}';
    }
    free(sheet);
}

void report_activity_file(const struct report_run *run, FILE *out)
{
    struct report_activity *activity = report_activity_read(run->outcome->activity);
    struct report_layout layout = {.to_s = 1}; /* A run that never started has an empty plot. */
    if (activity) {
        struct report_axes axes = {0};
        report_axes_include(&axes, activity);
        report_layout_init(&layout, activity, &axes, false);
    }
    const struct canvas canvas = {&layout, REPORT_PLOT_WIDE, out};
    char *replay = report_run_replay(run);
    double bottom = HEADER + height_of(&canvas);
    double height = bottom + write_replay(replay, bottom, NULL) + PADDING;
    fprintf(out,
            "<svg xmlns=\"http://www.w3.org/2000/svg\" class=\"activity\" width=\"%d\" height=\"%.0f\" "
            "viewBox=\"0 0 %d %.0f\">\n<style>\n",
            canvas.width, height, canvas.width, height);
    write_literal_style(out);
    fputs("</style>\n<desc>", out);
    report_text_escape(out, replay);
    fputs("</desc>\n<metadata id=\"activity\">", out);
    report_text_escape(out, activity ? run->outcome->activity : "null");
    fputs("</metadata>\n<rect class=\"a-paper\" width=\"100%\" height=\"100%\"/>\n", out);
    write_header(run, out);
    fprintf(out, "<g transform=\"translate(0 %d)\">\n", HEADER);
    write_plot(&canvas);
    fputs("</g>\n", out);
    (void)write_replay(replay, bottom, out);
    fputs("</svg>\n", out);
    free(replay);
    report_layout_release(&layout);
    report_activity_free(activity);
}
