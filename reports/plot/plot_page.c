/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/plot/plot_page.h"

#include "reports/plot/plot_axis.h"
#include "reports/plot/plot_units.h"

#include <string.h>

enum { NAME_MAX_BYTES = 256, FEW_POINTS = 40, FEW_STEPS = 20, MARKS_OF_CDF = 6 };

/* Layout sizes for figures 90 mm or 180 mm wide. */
enum {
    COLUMN_PX = 340,
    PAGE_PX = 680,
    PANEL_PX = 200,
    STACKED_PX = 126, /* A stacked panel, with its title and ticks. */
    STACKED_MAX = 4,
    LEFT_PX = 62,
    LINE_PX = 14,
    AXIS_PX = 42,
    LETTER_PX = 6,
    SAMPLE_PX = 45,
    PNG_SCALE = 3
};

/* A colour-blind-safe palette (Okabe and Ito, 2008). Markers distinguish curves in greyscale. */
static const char *const colours[] = {"#0072b2", "#d55e00", "#009e73", "#cc79a7",
                                      "#e69f00", "#56b4e9", "#7f7f7f", "#000000"};
enum { COLOURS = sizeof colours / sizeof colours[0] };
static const int marks[] = {7, 5, 9, 11, 13, 15, 1, 2};
/* Published points have the outline of their curve's marker. */
static const int outlines[] = {6, 4, 8, 10, 12, 14, 3, 3};
/* Neighbouring bars differ in lightness, which survives greyscale. */
static const double densities[] = {0.7, 0.2, 0.5, 0.05, 0.9, 0.3, 1, 0.1};
enum { DASHES = 5 };

/* The share of a category's space that its bars or marks take. */
static const double BARS_WIDTH = 0.8;
static const double MARKS_WIDTH = 0.5;
/* Shared among the bands, so that a curve stays visible in grey where they all overlap. */
static const double BANDS_OPACITY = 0.45;
enum { SHADES_MAX = 4 };
static const double FAULTS_OPACITY = 0.12;
static const char FAULT_STYLE[] = "fs solid 1 noborder lc rgb '#e2e2e2'";

/* --- styles --- */

static size_t style_of(size_t label)
{
    return label == SIZE_MAX ? COLOURS - 1 : label % COLOURS;
}

/* The style of a measured curve. Lines are dashed once the colours repeat, or over time, where they often coincide. */
static void put_curve_style(const struct report_drawing *plot, size_t label, bool is_key)
{
    size_t style = style_of(label);
    if (plot->kind == REPORT_BARS) {
        fprintf(plot->out, " with boxes fs solid %g border lw 0.8",
                densities[(style + label / COLOURS) % COLOURS]);
    } else if (plot->kind == REPORT_MARKS) {
        fprintf(plot->out, " with points pt %d ps 0.6", marks[style]);
    } else if (plot->kind == REPORT_CDF && !is_key) {
        fprintf(plot->out, " with steps lw 1.5 dt %zu", label / COLOURS + 1);
    } else if (plot->kind == REPORT_TIME) {
        fprintf(plot->out, " with %s lw 1.2 dt %zu", is_key ? "linespoints" : "lines", label % DASHES + 1);
        if (is_key) {
            fprintf(plot->out, " pt %d ps 0.5", marks[style]);
        }
    } else {
        fprintf(plot->out, " with linespoints lw 1.5 dt %zu pt %d ps 0.5", label / COLOURS + 1, marks[style]);
    }
    fprintf(plot->out, " lc rgb '%s'", colours[style]);
}

/* `curve` is NULL for the values of expectations. */
static void put_published_style(const struct report_drawing *plot, size_t label,
                                const struct script_curve *curve)
{
    size_t style = style_of(plot->kind == REPORT_BARS ? SIZE_MAX : label);
    if (!curve || curve->count <= FEW_POINTS || plot->x.has_categories) {
        int mark = label == SIZE_MAX || plot->kind == REPORT_BARS ? outlines[0] : outlines[style];
        fprintf(plot->out, " with points pt %d ps 0.9 lw 1.2 lc rgb '%s'", mark, colours[style]);
    } else {
        fprintf(plot->out, " with lines dt '-' lw 1.2 lc rgb '%s'", colours[style]);
    }
}

double report_page_category_offset(const struct report_drawing *plot, size_t label)
{
    if (!plot->x.has_categories) {
        return 0;
    }
    double width = plot->kind == REPORT_BARS ? BARS_WIDTH : MARKS_WIDTH;
    return (((double)label + 0.5) / (double)plot->label_count - 0.5) * width;
}

/* Starts one plot of a block, up to its x column. */
static void put_source(const struct report_drawing *plot, const struct report_block *block, const char *every)
{
    fprintf(plot->out, ", \\\n  $%c%zu%s using ", report_block_letters[block->kind], block->number, every);
    if (!plot->x.has_categories || block->label == SIZE_MAX) {
        fputc('1', plot->out);
        return;
    }
    fprintf(plot->out, "($1%+.4f)", report_page_category_offset(plot, block->label));
}

/* Adds confidence bars to a measured curve, or a few markers to one with many points. */
static void put_marks(const struct report_drawing *plot, const struct report_block *block)
{
    size_t style = style_of(block->label);
    if (plot->kind == REPORT_CDF || plot->kind == REPORT_TIME) {
        char every[64] = "";
        size_t apart = (block->rows - block->hidden_rows) / MARKS_OF_CDF + 1;
        if (plot->kind == REPORT_CDF || block->rows > FEW_STEPS) {
            (void)snprintf(every, sizeof every, " every %zu::%zu", apart,
                           block->rows_before_range +
                               apart * (block->label % MARKS_OF_CDF + 1) / (MARKS_OF_CDF + 1));
        }
        put_source(plot, block, every);
        fputs(":2 with points", plot->out);
    } else {
        put_source(plot, block, "");
        fputs(":2:3:4 with yerrorbars", plot->out);
    }

    /* A marker of size 0 would be a singular transform, which librsvg rejects. */
    bool is_bar = plot->kind == REPORT_BARS;
    fprintf(plot->out, " pt %d ps 0.5 lw 0.8 lc rgb '%s' notitle", is_bar ? -1 : marks[style],
            is_bar ? "#333333" : colours[style]);
}

/* Panels are painted in this order, so that no band hides a curve. */
enum layer { LAYER_FAULTS, LAYER_BANDS, LAYER_CURVES, LAYER_COUNT };

/* A line whose x is a statistic may turn back, so it has only the bars. */
static bool has_band(const struct report_drawing *plot, const struct report_block *block)
{
    bool follows_x = plot->kind == REPORT_TIME || (plot->kind == REPORT_LINE && plot->x.list);
    return block->kind == REPORT_BAND || (block->kind == REPORT_OURS && follows_x);
}

/* Curves over time often coincide, while the others seldom overlap more than a neighbour. */
static double band_opacity(const struct report_drawing *plot)
{
    size_t overlapping = plot->kind == REPORT_TIME || plot->label_count < 2 ? plot->label_count : 2;
    return BANDS_OPACITY / (double)(overlapping + 1);
}

static void put_block(const struct report_drawing *plot, const struct report_block *block, enum layer layer)
{
    if (layer == LAYER_FAULTS && block->kind == REPORT_FAULTS) {
        put_source(plot, block, "");
        /* Each curve adds its share, so a period in which only some have a fault is lighter. */
        size_t curve_count = plot->label_count > 0 ? plot->label_count : 1;
        fprintf(
            plot->out,
            ":(0):(1) axes x1y2 with filledcurves fs transparent solid %.3f noborder lc rgb 'black' notitle",
            FAULTS_OPACITY / (double)(curve_count < SHADES_MAX ? curve_count : SHADES_MAX));
    } else if (layer == LAYER_BANDS && has_band(plot, block)) {
        put_source(plot, block, "");
        fprintf(plot->out, ":3:4 with filledcurves fs transparent solid %.3f noborder lc rgb '%s' notitle",
                band_opacity(plot), colours[style_of(block->label)]);
    } else if (layer == LAYER_CURVES && block->kind == REPORT_OURS) {
        put_source(plot, block, "");
        fputs(":2", plot->out);
        put_curve_style(plot, block->label, false);
        fputs(" notitle", plot->out);
        put_marks(plot, block);
    } else if (layer == LAYER_CURVES && (block->kind == REPORT_EXPECTED || block->kind == REPORT_PUBLISHED)) {
        put_source(plot, block, "");
        fputs(":2", plot->out);
        put_published_style(plot, block->label, block->curve);
        fputs(" notitle", plot->out);
    }
}

/* Plots one panel without a key. */
static void put_panel(const struct report_drawing *plot, uint32_t panel)
{
    fputs("plot NaN notitle", plot->out);
    for (enum layer layer = 0; layer < LAYER_COUNT; layer++) {
        for (size_t i = 0; i < plot->block_count; i++) {
            if (plot->blocks[i].panel == panel) {
                put_block(plot, &plot->blocks[i], layer);
            }
        }
    }
    fputc('\n', plot->out);
}

/* --- the key --- */

static const char *curve_title(const struct script_curve *curve)
{
    return curve->title ? curve->title : "published";
}

/* Is this the first block with its label? */
static bool is_new_curve(const struct report_drawing *plot, size_t slot)
{
    if (plot->blocks[slot].kind != REPORT_PUBLISHED) {
        return false;
    }
    for (size_t i = 0; i < slot; i++) {
        if (plot->blocks[i].kind == REPORT_PUBLISHED &&
            strcmp(curve_title(plot->blocks[i].curve), curve_title(plot->blocks[slot].curve)) == 0) {
            return false;
        }
    }
    return true;
}

/* Counts the key's entries and measures the longest. A single curve needs no key. */
static size_t measure_key(const struct report_drawing *plot, size_t *longest)
{
    size_t count = plot->label_count;
    *longest = plot->numbers[REPORT_EXPECTED] > 0 ? strlen("published") : 0;
    for (size_t i = 0; i < plot->label_count; i++) {
        *longest = strlen(plot->labels[i]) > *longest ? strlen(plot->labels[i]) : *longest;
    }
    for (size_t i = 0; i < plot->block_count; i++) {
        if (is_new_curve(plot, i)) {
            size_t size = strlen(curve_title(plot->blocks[i].curve));
            *longest = size > *longest ? size : *longest;
            count++;
        }
    }
    count += plot->numbers[REPORT_EXPECTED] > 0;
    if (plot->numbers[REPORT_FAULTS] > 0) {
        *longest = strlen("fault") > *longest ? strlen("fault") : *longest;
        count++;
    }
    return count > 1 ? count : 0;
}

/* Lists the measured curves, then the published data and the faults. */
static void put_key(const struct report_drawing *plot)
{
    FILE *out = plot->out;
    fputs("plot NaN notitle", out);
    for (size_t label = 0; label < plot->label_count; label++) {
        fputs(", \\\n  NaN", out);
        put_curve_style(plot, label, true);
        fputs(" title ", out);
        report_plot_quoted(out, plot->labels[label]);
    }
    for (size_t i = 0; i < plot->block_count; i++) {
        if (is_new_curve(plot, i)) {
            fputs(", \\\n  NaN", out);
            put_published_style(plot, SIZE_MAX, plot->blocks[i].curve);
            fputs(" title ", out);
            report_plot_quoted(out, curve_title(plot->blocks[i].curve));
        }
    }
    if (plot->numbers[REPORT_EXPECTED] > 0) {
        fputs(", \\\n  NaN", out);
        put_published_style(plot, SIZE_MAX, NULL);
        fputs(" title 'published'", out);
    }
    if (plot->numbers[REPORT_FAULTS] > 0) {
        fprintf(out, ", \\\n  NaN with boxes %s title 'fault'", FAULT_STYLE);
    }
    fputc('\n', out);
}

/* --- the page --- */

/* Sizes in px at 96 per inch. From the top: title, rows of panels, key. */
struct layout {
    unsigned width;
    unsigned height;
    unsigned title_height;
    unsigned key_height;
    unsigned key_columns; /* 0: no key. */
    uint32_t columns;
    uint32_t rows;
    bool is_stacked; /* The panels are in one column, and share both labels. */
};

/* How much of the title fits on one line. */
static size_t line_size(const char *title, size_t wide)
{
    size_t size = wide;
    if (strlen(title) <= wide) {
        return strlen(title);
    }
    while (size > wide / 2 && title[size] != ' ') {
        size--;
    }
    return title[size] == ' ' ? size : strlen(title); /* Never split a word. */
}

static size_t letters_of(const struct layout *layout)
{
    return layout->width / LETTER_PX - 4;
}

static struct layout layout_of(const struct report_drawing *plot, const char *title)
{
    struct layout layout = {.width = COLUMN_PX, .columns = 1, .rows = 1};
    size_t longest;
    size_t count = measure_key(plot, &longest);
    if (plot->panel_count > STACKED_MAX) {
        layout.width = PAGE_PX;
        layout.columns = 3;
    }
    layout.rows = (plot->panel_count + layout.columns - 1) / layout.columns;
    layout.is_stacked = layout.columns == 1 && layout.rows > 1;
    if (count > 0) {
        size_t beside = layout.width / (longest * LETTER_PX + SAMPLE_PX);
        beside = beside < 1 ? 1 : beside > count ? count : beside;
        size_t lines = (count + beside - 1) / beside;
        layout.key_columns = (unsigned)((count + lines - 1) / lines); /* Balance the rows. */
        layout.key_height = (unsigned)(lines + (plot->names || plot->figure->by_label)) * LINE_PX + 4;
    }
    layout.title_height = 6;
    for (const char *at = title; *at != '\0'; at += *at == ' ') {
        at += line_size(at, letters_of(&layout));
        layout.title_height += LINE_PX;
    }
    unsigned panels_height =
        layout.is_stacked ? layout.rows * STACKED_PX + LINE_PX + 6 : layout.rows * PANEL_PX;
    layout.height = layout.title_height + panels_height + layout.key_height;
    return layout;
}

static void put_terminals(const struct report_drawing *plot, const char *name, const struct layout *layout)
{
    fprintf(
        plot->out,
        "do for [form in '%s'] {\n"
        "if (form eq 'svg') { set terminal svg size %u,%u fixed noenhanced font 'sans-serif,10' background "
        "'white' }\n"
        "if (form eq 'pdf') { set terminal pdfcairo size %.3fin,%.3fin noenhanced font 'sans-serif,7.5' "
        "fontscale 0.75 pointscale 0.9 linewidth 1.3 }\n"
        "if (form eq 'png') { set terminal pngcairo size %u,%u noenhanced font 'sans-serif,7.5' fontscale 3 "
        "pointscale 3.6 linewidth 3.9 background 'white' }\n"
        "set output '%s.'.form\n",
        plot->readings ? "svg" : "svg pdf png", layout->width, layout->height, layout->width / 96.0,
        layout->height / 96.0, layout->width * PNG_SCALE, layout->height * PNG_SCALE, name);
}

/* Attached to the first panel, so that it is drawn once. */
static void put_title(const struct report_drawing *plot, const char *title, const struct layout *layout)
{
    unsigned from_top = 6 + LINE_PX / 2;
    for (const char *at = title; *at != '\0'; at += *at == ' ') {
        char line[NAME_MAX_BYTES];
        size_t size = line_size(at, letters_of(layout));
        (void)snprintf(line, sizeof line, "%.*s", (int)size, at);
        fputs("set label ", plot->out);
        report_plot_quoted(plot->out, line);
        fprintf(plot->out, " at screen 0.5, screen %.4f center\n", 1 - (double)from_top / layout->height);
        from_top += LINE_PX;
        at += size;
    }
}

/* "mode: quorum" */
static void put_panel_title(const struct report_drawing *plot, uint32_t panel)
{
    const struct script_axis *list = &plot->experiment->whole->axes[plot->panels];
    char text[NAME_MAX_BYTES];
    char room[CAMPAIGN_VALUE_TEXT_MAX];
    (void)snprintf(text, sizeof text, "%.100s: %.100s", list->name,
                   report_plot_value_text(list, &list->values[panel], room));
    fputs("set title ", plot->out);
    report_plot_name(plot->out, text);
    fputs(" offset 0,-0.6\n", plot->out);
}

/* Settings shared by all panels. */
static void put_axes(const struct report_drawing *plot, const struct layout *layout)
{
    FILE *out = plot->out;
    fputs("set border 3 lc rgb '#555555'\nset autoscale xfix\nset tics nomirror\n"
          "set grid lc rgb '#dddddd' lw 0.5\nunset key\n",
          out);
    report_axis_put(&plot->x, plot->panel_count > 1, out);
    report_axis_put(&plot->y, plot->panel_count > 1, out);
    if (plot->kind == REPORT_CDF && !plot->y.is_log && !plot->y.range) {
        fprintf(out, "set yrange [0:%.9g]\n", 1 / plot->y.unit_size);
    }
    if (plot->kind == REPORT_BARS) {
        fprintf(out, "set boxwidth %.4f absolute\n", BARS_WIDTH / (double)plot->label_count);
    }
    if (plot->kind == REPORT_TIME) {
        fputs("set y2range [0:1]\n", out); /* The faults are drawn against this axis. */
    }
    /* gnuplot paints a white disc under each error bar, which would hide a short one. Its size cannot be 0. */
    fputs("set pointintervalbox 0.02\nset xtics offset 0,0.3\n", out);

    if (layout->is_stacked) {
        double middle = (layout->key_height + LINE_PX + layout->height - layout->title_height) / 2.0;
        fprintf(out, "set lmargin at screen %.4f\nset label ", (double)LEFT_PX / layout->width);
        report_axis_put_label(&plot->y, out);
        fprintf(out, " at screen %.4f, screen %.4f center rotate by 90\n", 12.0 / layout->width,
                middle / layout->height);
    } else {
        fputs("set ylabel ", out);
        report_axis_put_label(&plot->y, out);
        fputc('\n', out);
    }
}

/* Sets explicit margins, because gnuplot's defaults differ between SVG and PDF. */
static void put_place(const struct report_drawing *plot, uint32_t panel, const struct layout *layout)
{
    unsigned rows_below = layout->rows - 1 - panel / layout->columns;
    unsigned pitch = layout->is_stacked ? STACKED_PX : PANEL_PX;
    unsigned below = layout->key_height + rows_below * pitch;
    unsigned top = below + pitch + (layout->is_stacked ? LINE_PX + 6 : 0);
    unsigned more_lines = report_axis_tick_lines(&plot->x) - 1;
    double height = layout->height;
    fprintf(plot->out, "set origin %.4f,%.4f\nset bmargin at screen %.4f\nset tmargin at screen %.4f\n",
            (double)(panel % layout->columns) / layout->columns, below / height,
            (below + AXIS_PX + more_lines * LINE_PX) / height,
            (top - (plot->panel_count > 1 ? LINE_PX + 8 : 8)) / height);

    if (!layout->is_stacked || rows_below == 0) {
        fputs("set xlabel ", plot->out);
        report_axis_put_label(&plot->x, plot->out);
        fprintf(plot->out, " offset 0,%g\n", 0.7 - more_lines);
    }
}

/* The key has an otherwise empty panel. */
static void put_key_panel(const struct report_drawing *plot, const struct layout *layout)
{
    FILE *out = plot->out;
    fputs("unset title\nunset border\nunset tics\nunset grid\nunset xlabel\nunset ylabel\nunset logscale\n"
          "set origin 0,0\nset size 1,1\nset margins 0,0,0,0\nset xrange [0:1]\nset yrange [0:1]\n",
          out);
    fprintf(out,
            "set key at screen 0.5, screen %.4f center bottom horizontal maxcols %u Left reverse samplen 2",
            4.0 / layout->height, layout->key_columns);
    if (plot->figure->by_label) {
        fputs(" title ", out);
        report_plot_quoted(out, plot->figure->by_label);
    } else if (plot->names) {
        fputs(" title ", out);
        report_plot_name(out, plot->names);
    }
    fputc('\n', out);
    put_key(plot);
}

void report_page_put(const struct report_drawing *plot, const char *name)
{
    char title[NAME_MAX_BYTES];
    (void)snprintf(title, sizeof title, "%s",
                   plot->figure->title ? plot->figure->title : plot->experiment->whole->name);
    struct layout layout = layout_of(plot, title);
    FILE *out = plot->out;
    if (plot->readings) {
        fputs("set print '" REPORT_FRAMES_FILE "'\n", out);
    }
    put_terminals(plot, name, &layout);
    fputs("set multiplot\n", out);
    put_axes(plot, &layout);
    put_title(plot, title, &layout);
    fprintf(out, "set size %.4f,%.4f\n", 1.0 / layout.columns, (double)PANEL_PX / layout.height);
    for (uint32_t panel = 0; panel < plot->panel_count; panel++) {
        put_place(plot, panel, &layout);
        if (plot->panel_count > 1) {
            put_panel_title(plot, panel);
        }
        put_panel(plot, panel);
        if (plot->readings) {
            report_readings_put_frame(out);
        }
        fputs(panel == 0 ? "unset label\n" : "", out);
    }
    if (layout.key_columns > 0) {
        put_key_panel(plot, &layout);
    }
    fputs("unset multiplot\nreset\n}\nset output\n", out);
}
