/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/html/html.h"
#include "reports/regressions.h"
#include "reports/text.h"
#include "reports/trend.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

enum { WIDTH = 180, HEIGHT = 28, ROWS_SHOWN = 1000, NAMES_SHOWN = 10 };

/* Counts the rows with a more severe change than `change`. */
static size_t count_until(const struct report_trend *trend, enum report_change change)
{
    size_t count = 0;
    while (count < trend->row_count && trend->rows[count].change < change) {
        count++;
    }
    return count;
}

static void put_value(const struct report_trend_row *row, size_t slot, FILE *out)
{
    double value = row->points[slot].value;
    if (isnan(value)) {
        fputs("–", out);
    } else if (row->kind == REPORT_METRIC) {
        report_html_declared_value(row->figure, &row->declared, value, out);
    } else {
        fprintf(out, "%.4g%s%s", value, row->unit[0] == '\0' || row->unit[0] == '%' ? "" : " ", row->unit);
    }
}

static const char *verdict_text(const struct report_trend_point *point)
{
    return point->is_there ? campaign_verdict_word(point->verdict) : "absent";
}

/* Rows with the same scenario and change share a heading. */
static bool continues(const struct report_trend *trend, const struct report_trend_row *row)
{
    return row > trend->rows && row[-1].change == row->change &&
           strcmp(row[-1].scenario, row->scenario) == 0 && strcmp(row[-1].file, row->file) == 0;
}

static void print_row(const struct report_trend *trend, const struct report_trend_row *row, FILE *out)
{
    char *name = report_text_clean(row->scenario);
    char *figure = report_text_clean(row->figure);
    const struct report_trend_point *now = &row->points[trend->count - 1];
    if (!continues(trend, row)) {
        fprintf(out, "  %-11s  %s\n", report_change_text(row->change), name);
    }
    if (row->change == REPORT_OTHER_VERDICT) {
        fprintf(out, "               %s → %s\n", verdict_text(now - 1), verdict_text(now));
    } else if (row->change < REPORT_OTHER_VERDICT) {
        fprintf(out, "               %s: ", figure);
        for (size_t slot = 0; slot < trend->count; slot++) {
            fputs(slot == 0 ? "" : slot + 1 == trend->count ? " → " : ", ", out);
            put_value(row, slot, out);
        }
        fputc('\n', out);
    }
    if (row->change == REPORT_NEWLY_RED) {
        fprintf(out, "               %s\n", row->why);
    }
    free(figure);
    free(name);
}

void report_trend_print(const struct report_trend *trend, FILE *out)
{
    size_t changed = count_until(trend, REPORT_MOVED);
    size_t alike = 0; /* Rows before this one with the same change. */
    fprintf(out, "since %s\n", trend->campaigns[trend->count - 2].name);
    for (size_t i = 0; i < changed; i++) {
        const struct report_trend_row *row = &trend->rows[i];
        alike = i > 0 && row[-1].change == row->change ? alike + 1 : 0;
        bool is_last = i + 1 == changed || row[1].change != row->change;
        /* A filtered campaign would otherwise list every omitted scenario. */
        if (row->change < REPORT_NEW || alike < NAMES_SHOWN) {
            print_row(trend, row, out);
        } else if (is_last) {
            fprintf(out, "               and %zu more\n", alike + 1 - NAMES_SHOWN);
        }
    }
    if (changed == 0 && report_regressions_verdict(trend->changes) == CAMPAIGN_VERDICT_HELD) {
        fputs("  no significant changes\n", out);
    }
    if (trend->changes) {
        report_regressions_print(trend->changes, out);
    }
}

/* Draws a sparkline with the latest value marked. */
static void draw(const struct report_trend *trend, const struct report_trend_row *row, FILE *out)
{
    double low = INFINITY;
    double high = -INFINITY;
    for (size_t i = 0; i < trend->count; i++) {
        low = fmin(low, row->points[i].value); /* fmin and fmax ignore NAN. */
        high = fmax(high, row->points[i].value);
    }
    double span = high > low ? high - low : 1;
    bool is_drawn = false;
    fprintf(out,
            "<svg viewBox=\"-4 -4 %d %d\" width=\"%d\" height=\"%d\" role=\"img\"><title>from %.4g to "
            "%.4g</title>"
            "<path class=\"trend\" d=\"",
            WIDTH + 8, HEIGHT + 8, WIDTH + 8, HEIGHT + 8, low, high);
    double x = 0;
    double y = 0;
    for (size_t i = 0; i < trend->count; i++) {
        if (isnan(row->points[i].value)) {
            is_drawn = false;
            continue;
        }
        x = (double)i * WIDTH / (double)(trend->count - 1);
        y = HEIGHT - (row->points[i].value - low) / span * HEIGHT;
        fprintf(out, "%c%.1f %.1f", is_drawn ? 'L' : 'M', x, y);
        is_drawn = true;
    }
    fprintf(out, "\"/><circle class=\"%s\" cx=\"%.1f\" cy=\"%.1f\" r=\"3\"/></svg>",
            row->change >= REPORT_MOVED ? "mark" : "fault", x, y);
}

/* Writes a value, or a verdict with its failure rate. */
static void write_cell(const struct report_trend_row *row, size_t slot, FILE *out)
{
    const struct report_trend_point *point = &row->points[slot];
    if (row->kind != REPORT_FAILED) {
        fputs("<td>", out);
        put_value(row, slot, out);
    } else {
        fprintf(out, "<td class=\"%s\">%s", point->is_there ? report_html_class(point->verdict) : "open",
                verdict_text(point));
        if (point->value > 0) {
            fprintf(out, ", %.4g%%", point->value);
        }
    }
    fputs("</td>", out);
}

static void write_row(const struct report_trend *trend, const struct report_trend_row *row, FILE *out)
{
    bool is_worse =
        row->change == REPORT_NEWLY_RED || row->change == REPORT_FLAKIER || row->change == REPORT_SLOWER;
    fprintf(out, "<tr><td class=\"%s\">%s</td><td class=\"text\">", is_worse ? "bad" : "open",
            report_change_text(row->change));
    if (row->number > 0) {
        fprintf(out, "<a href=\"#s%zu\">", row->number);
    }
    report_text_escape(out, row->scenario);
    fprintf(out, "%s</td><td class=\"text\">", row->number > 0 ? "</a>" : "");
    report_html_name(row->figure, out);
    fputs("</td>", out);
    write_cell(row, trend->count - 2, out);
    write_cell(row, trend->count - 1, out);
    if (trend->count > 2) {
        fputs("<td class=\"text\">", out);
        draw(trend, row, out);
        fputs("</td>", out);
    }
    fputs("</tr>\n", out);
    if (row->change == REPORT_NEWLY_RED) {
        fprintf(out, "<tr><td></td><td class=\"text promise\" colspan=\"%d\">", trend->count > 2 ? 5 : 4);
        report_text_escape(out, row->why);
        fputs("</td></tr>\n", out);
    }
}

static void write_rows(const struct report_trend *trend, size_t first, size_t end, FILE *out)
{
    if (first == end) {
        return;
    }
    fprintf(out,
            "<div class=\"wide\" tabindex=\"0\" role=\"region\" "
            "aria-labelledby=\"changes\"><table><tr><th></th><th class=\"text\">scenario</th><th "
            "class=\"text\">metric</th><th>before</th><th>now</th>%s</tr>\n",
            trend->count > 2 ? "<th class=\"text\">trend</th>" : "");
    for (size_t i = first; i < end; i++) {
        write_row(trend, &trend->rows[i], out);
    }
    fputs("</table></div>\n", out);
}

void report_trend_html(const struct report_trend *trend, FILE *out)
{
    size_t changed = count_until(trend, REPORT_MOVED);
    size_t moved = count_until(trend, REPORT_SAME) - changed;
    size_t same = trend->row_count - changed;
    size_t end = same > ROWS_SHOWN ? changed + ROWS_SHOWN : trend->row_count;
    fprintf(out,
            "<h2 id=\"changes\">Changes since the previous campaign%s</h2>\n"
            "<section class=\"card\">\n"
            "<p class=\"soft\">",
            trend->count > 2 ? "s" : "");
    for (size_t i = 0; i < trend->count; i++) {
        const struct report_trend_campaign *campaign = &trend->campaigns[i];
        fputs(i == 0 ? "" : " → ", out);
        report_text_escape(out, campaign->name);
        fprintf(out, " (%zu scenario%s, %" PRIu64 " runs)", campaign->scenarios,
                campaign->scenarios == 1 ? "" : "s", campaign->runs);
    }
    fputs("</p>\n", out);
    if (changed == 0) {
        fputs("<p>No significant changes.</p>\n", out);
    }
    write_rows(trend, 0, changed, out);
    fprintf(out, "<details><summary>%zu metric%s unchanged", same, same == 1 ? " is" : "s are");
    if (moved > 0) {
        fprintf(out, "; %zu of them moved by more than 10 %%, but not significantly", moved);
    }
    fputs("</summary>\n", out);
    write_rows(trend, changed, end, out);
    if (end < trend->row_count) {
        fprintf(out, "<p class=\"soft\">and %zu more</p>\n", trend->row_count - end);
    }
    fputs("</details>\n</section>\n", out);
}
