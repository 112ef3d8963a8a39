/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/plot/plot_page.h"

#include <ctype.h>
#include <string.h>

enum { NAME_MAX_BYTES = 256, FEW_POINTS = 40, MARKS_OF_CDF = 6 };

/* Layout sizes for figures 90 mm or 180 mm wide. */
enum {
    COLUMN_PX = 340,
    PAGE_PX = 680,
    PANEL_PX = 200,
    LINE_PX = 14,
    AXIS_PX = 42,
    LETTER_PX = 6,
    SAMPLE_PX = 45
};

/* A colour-blind-safe palette (Okabe and Ito, 2008). Markers distinguish curves in greyscale. */
static const char *const colours[] = {"#0072b2", "#d55e00", "#009e73", "#cc79a7",
                                      "#e69f00", "#56b4e9", "#7f7f7f", "#000000"};
enum { COLOURS = sizeof colours / sizeof colours[0] };
static const int marks[] = {7, 5, 9, 11, 13, 4, 8, 12};

/* --- styles --- */

static void put_how(const struct report_drawing *plot, const struct report_block *block, bool is_cdf)
{
    size_t style = block->label == SIZE_MAX ? COLOURS - 1 : block->label % COLOURS;
    FILE *out = plot->out;
    if (block->kind == REPORT_OURS) {
        /* Lines are dashed once the colours repeat. */
        fprintf(out, " with %s lw 1.5 dt %zu lc rgb '%s'", is_cdf ? "steps" : "linespoints",
                block->label / COLOURS + 1, colours[style]);
        if (!is_cdf) {
            fprintf(out, " pt %d ps 0.5", marks[style]);
        }
    } else if (block->kind == REPORT_EXPECTED || block->curve->count <= FEW_POINTS) {
        fprintf(out, " with points pt 6 ps 0.9 lw 1.2 lc rgb '%s'", colours[style]);
    } else {
        fprintf(out, " with lines dt '-' lw 1.2 lc rgb '%s'", colours[style]);
    }
}

/* Adds confidence bars to a measured curve, or markers to a distribution. */
static void put_marks(const struct report_drawing *plot, const struct report_block *block, const char *lead,
                      bool is_cdf)
{
    size_t style = block->label % COLOURS;
    size_t apart = block->rows / MARKS_OF_CDF + 1;
    fprintf(plot->out, "%s$c%zu", lead, block->number);
    if (is_cdf) {
        fprintf(plot->out, " using 1:2 every %zu::%zu with points", apart,
                apart * (block->label % MARKS_OF_CDF + 1) / (MARKS_OF_CDF + 1));
    } else {
        fputs(" using 1:2:3:4 with yerrorbars", plot->out);
    }
    fprintf(plot->out, " pt %d ps 0.5 lw 0.8 lc rgb '%s' notitle", marks[style], colours[style]);
}

/* Plots one panel without a key. */
static void put_panel(const struct report_drawing *plot, uint32_t panel, bool is_cdf)
{
    FILE *out = plot->out;
    const char *lead = "plot ";
    for (size_t i = 0; i < plot->block_count; i++) {
        const struct report_block *block = &plot->blocks[i];
        if (block->panel != panel) {
            continue;
        }
        fprintf(out, "%s$%c%zu using 1:2", lead, report_block_letters[block->kind], block->number);
        put_how(plot, block, is_cdf);
        fputs(" notitle", out);
        lead = ", \\\n  ";
        if (block->kind == REPORT_OURS) {
            put_marks(plot, block, lead, is_cdf);
        }
    }
    fputs(strcmp(lead, "plot ") == 0 ? "plot NaN notitle\n" : "\n", out);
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
    return count > 1 ? count : 0;
}

/* Lists the measured curves, then the published data. */
static void put_key(const struct report_drawing *plot, bool is_cdf)
{
    FILE *out = plot->out;
    const char *lead = "plot ";
    for (size_t label = 0; label < plot->label_count; label++) {
        size_t style = label % COLOURS;
        fprintf(out, "%sNaN with linespoints lw 1.5 dt %zu lc rgb '%s' pt %d ps 0.5 title ", lead,
                label / COLOURS + 1, colours[style], marks[style]);
        report_plot_quoted(out, plot->labels[label]);
        lead = ", \\\n  ";
    }
    for (size_t i = 0; i < plot->block_count; i++) {
        if (is_new_curve(plot, i)) {
            fprintf(out, "%sNaN", lead);
            put_how(plot,
                    &(struct report_block){.kind = REPORT_PUBLISHED,
                                           .label = SIZE_MAX,
                                           .curve = plot->blocks[i].curve},
                    is_cdf);
            fputs(" title ", out);
            report_plot_quoted(out, curve_title(plot->blocks[i].curve));
        }
    }
    if (plot->numbers[REPORT_EXPECTED] > 0) {
        fprintf(out, "%sNaN", lead);
        put_how(plot, &(struct report_block){.kind = REPORT_EXPECTED, .label = SIZE_MAX}, is_cdf);
        fputs(" title 'published'", out);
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
    if (plot->panel_count > 1) {
        layout.width = PAGE_PX;
        layout.columns = plot->panel_count == 2 || plot->panel_count == 4 ? 2 : 3;
        layout.rows = (plot->panel_count + layout.columns - 1) / layout.columns;
    }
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
    layout.height = layout.title_height + layout.rows * PANEL_PX + layout.key_height;
    return layout;
}

static void put_terminals(const struct report_drawing *plot, const char *name, const struct layout *layout)
{
    fprintf(
        plot->out,
        "do for [form in 'svg pdf'] {\n"
        "if (form eq 'svg') { set terminal svg size %u,%u fixed noenhanced font 'sans-serif,10' background "
        "'white' }\n"
        "if (form eq 'pdf') { set terminal pdfcairo size %.3fin,%.3fin noenhanced font 'sans-serif,7.5' "
        "fontscale 0.75 pointscale 0.9 linewidth 1.3 }\n"
        "set output '%s.'.form\n",
        layout->width, layout->height, layout->width / 96.0, layout->height / 96.0, name);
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
    (void)snprintf(text, sizeof text, "%.100s: %.100s", list->name, list->values[panel].text);
    fputs("set title ", plot->out);
    report_plot_name(plot->out, text);
    fputs(" offset 0,-0.6\n", plot->out);
}

/* Settings shared by all panels. */
static void put_axes(const struct report_drawing *plot, bool is_cdf)
{
    FILE *out = plot->out;
    fputs("set border 3 lc rgb '#555555'\nset autoscale xfix\nset tics nomirror\n"
          "set grid lc rgb '#dddddd' lw 0.5\nunset key\n",
          out);
    report_axis_put(&plot->x, plot->panel_count > 1, out);
    report_axis_put(&plot->y, plot->panel_count > 1, out);
    if (is_cdf && !plot->y.is_log) {
        fprintf(out, "set yrange [0:%.9g]\n", 1 / script_unit_size(plot->y.unit));
    }
    fputs("set xlabel offset 0,0.7\nset xtics offset 0,0.3\n", out);
}

/* Sets explicit margins, because gnuplot's defaults differ between SVG and PDF. */
static void put_place(const struct report_drawing *plot, uint32_t panel, const struct layout *layout)
{
    unsigned below = layout->key_height + (layout->rows - 1 - panel / layout->columns) * PANEL_PX;
    double height = layout->height;
    fprintf(plot->out, "set origin %.4f,%.4f\nset bmargin at screen %.4f\nset tmargin at screen %.4f\n",
            (double)(panel % layout->columns) / layout->columns, below / height, (below + AXIS_PX) / height,
            (below + PANEL_PX - (plot->panel_count > 1 ? LINE_PX + 8 : 8)) / height);
}

/* The key has an otherwise empty panel. */
static void put_key_panel(const struct report_drawing *plot, const struct layout *layout, bool is_cdf)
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
    put_key(plot, is_cdf);
}

void report_page_put(const struct report_drawing *plot, const char *name, bool is_cdf)
{
    char title[NAME_MAX_BYTES];
    (void)snprintf(title, sizeof title, "%s",
                   plot->figure->title ? plot->figure->title : plot->experiment->whole->name);
    title[0] = (char)toupper((unsigned char)title[0]);
    struct layout layout = layout_of(plot, title);
    FILE *out = plot->out;
    put_terminals(plot, name, &layout);
    fputs("set multiplot\n", out);
    put_axes(plot, is_cdf);
    put_title(plot, title, &layout);
    fprintf(out, "set size %.4f,%.4f\n", 1.0 / layout.columns, (double)PANEL_PX / layout.height);
    for (uint32_t panel = 0; panel < plot->panel_count; panel++) {
        put_place(plot, panel, &layout);
        if (plot->panel_count > 1) {
            put_panel_title(plot, panel);
        }
        put_panel(plot, panel, is_cdf);
        fputs(panel == 0 ? "unset label\n" : "", out);
    }
    if (layout.key_columns > 0) {
        put_key_panel(plot, &layout, is_cdf);
    }
    fputs("unset multiplot\nreset\n}\nset output\n", out);
}
