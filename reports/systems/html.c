/* The table as a page of its own, without scripts or requests. A cell with notes opens on a click. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/systems/systems.h"

#include "reports/html/html.h"
#include "reports/html/html_experiments.h"
#include "reports/html/html_modes.h"
#include "reports/html/page_text.h"
#include "reports/report.h"
#include "reports/systems/sweeps.h"
#include "reports/text.h"
#include "sim/base/memory.h"

#include <stdlib.h>
#include <string.h>

static const char introduction[] =
    "<p class=\"soft\">The claims are those of etcd's page on failure modes. Figures are medians, in "
    "simulated time unless a column is native. "
    "Failover depends mostly on each system's timeouts, so this is no benchmark.</p>\n"
    "<ul class=\"key\">\n"
    "<li><b class=\"good\">held</b>, <b class=\"bad\">violated</b>: the system makes this claim</li>\n"
    "<li><b class=\"good\">matches</b>, <b class=\"open\">differs</b>: it does not, and was compared with "
    "etcd</li>\n"
    "<li><b class=\"open\">held here</b>: a bug in its catalogue breaks it elsewhere</li>\n"
    "<li><b class=\"open\">known</b>: a run met an accepted finding</li>\n"
    "<li><b>–</b>: not measured</li>\n"
    "</ul>\n";

static void write_element(const char *open, const char *text, const char *close, FILE *out)
{
    fputs(open, out);
    report_text_escape(out, text);
    fputs(close, out);
}

static void write_cell(const struct report_cell *cell, FILE *out)
{
    static const char *const classes[] = {[REPORT_PLAIN] = "plain",
                                          [REPORT_ABSENT] = "soft",
                                          [REPORT_GOOD] = "good",
                                          [REPORT_OPEN] = "open",
                                          [REPORT_BAD] = "bad"};
    if (!cell->text) {
        fputs("<td class=\"soft\">–</td>", out);
        return;
    }
    fprintf(out, "<td class=\"%s\">", classes[cell->tone]);
    if (cell->note_count == 0) {
        write_element("<b>", cell->text, "</b>", out);
    } else {
        write_element("<details><summary><b>", cell->text, "</b></summary>", out);
        for (size_t i = 0; i < cell->note_count; i++) {
            write_element("<p>", cell->notes[i], "</p>", out);
        }
        fputs("</details>", out);
    }
    if (cell->figure) {
        write_element("<small>", cell->figure, "</small>", out);
    }
    if (cell->share > 0) {
        fprintf(out, "<i style=\"width:%d%%\"></i>", (int)(100 * cell->share));
    }
    fputs("</td>", out);
}

static void write_rows(const struct report_systems *systems, FILE *out)
{
    for (size_t i = 0; i < systems->row_count; i++) {
        const struct report_row *row = &systems->rows[i];
        if (i > 0 && strcmp(row->section, systems->rows[i - 1].section) != 0) {
            fprintf(out, "</tbody><tbody>\n<tr><th scope=\"rowgroup\" colspan=\"%zu\">",
                    systems->column_count + 1);
            report_text_escape(out, row->section);
            fputs("</th></tr>\n", out);
        }
        write_element("<tr><th scope=\"row\">", row->label, "", out);
        if (row->metric) {
            fputs("<small>", out);
            report_html_figure_label(row->claim, row->metric, out);
            fputs("</small>", out);
        }
        fputs("</th>", out);
        for (size_t j = 0; j < systems->column_count; j++) {
            write_cell(&row->cells[j], out);
        }
        fputs("</tr>\n", out);
    }
}

/* Has an earlier column's measurement already brought this one onto the page? */
static bool is_drawn(const struct report_systems *systems, const struct campaign_mode *mode, size_t column,
                     const struct campaign_tally *tally)
{
    for (size_t i = 0; i < column; i++) {
        size_t slot = 0;
        for (const struct campaign_tally *earlier;
             (earlier = campaign_mode_next(&systems->columns[i].scenarios, mode, &slot));) {
            if (campaign_mode_counterpart(&systems->columns[column].scenarios, earlier) == tally) {
                return true;
            }
        }
    }
    return false;
}

static void write_comparison(const struct report_systems *systems, const struct campaign_tally *tally,
                             FILE *out)
{
    struct report_side *sides = sim_allocate(systems->column_count * sizeof *sides);
    for (size_t i = 0; i < systems->column_count; i++) {
        const struct report_column *column = &systems->columns[i];
        sides[i] =
            (struct report_side){&column->scenarios, campaign_mode_counterpart(&column->scenarios, tally),
                                 column->title, column->settings};
    }
    report_html_sides(sides, systems->column_count, out);
    free(sides);
}

static void write_pictures(const struct report_systems *systems, const struct campaign_mode *mode, FILE *out)
{
    bool has_begun = false;
    for (size_t i = 0; i < systems->column_count; i++) {
        size_t slot = 0;
        for (const struct campaign_tally *tally;
             (tally = campaign_mode_next(&systems->columns[i].scenarios, mode, &slot));) {
            if (!has_begun) {
                fprintf(out, "<h2 id=\"%s\">%s</h2>\n<section class=\"card mode\">\n",
                        sim_failure_mode_name(mode->id), mode->title);
            }
            has_begun = true;
            if (!is_drawn(systems, mode, i, tally)) {
                write_comparison(systems, tally, out);
            }
        }
    }
    fputs(has_begun ? "</section>\n" : "", out);
}

static void write_figures(const struct report_sweeps *sweeps, FILE *out)
{
    for (size_t i = 0; sweeps && i < sweeps->experiment_count; i++) {
        const struct report_experiment *experiment = &sweeps->experiments[i];
        write_element("<h2>", experiment->whole->name, "</h2>\n<section class=\"card\">\n", out);
        for (uint32_t slot = 0; slot < experiment->whole->figure_count; slot++) {
            report_html_plot(experiment, slot, out);
        }
        fputs("</section>\n", out);
    }
}

void report_systems_html(const struct report_systems *systems, FILE *out)
{
    fprintf(out,
            "<!DOCTYPE html>\n<html lang=\"en\"><head><title>Faultline: %s by system</title>\n"
            "<meta charset=\"utf-8\"><meta name=\"viewport\" "
            "content=\"width=device-width,initial-scale=1\">\n<style>\n",
            systems->has_only_sweeps ? "experiments" : "failure modes");
    (void)fwrite(report_campaign_style, 1, report_campaign_style_size, out);
    fprintf(out,
            "</style></head>\n<body class=\"systems\" style=\"--columns:%zu\">\n<header>\n"
            "<p class=\"brand\">Faultline %s</p>\n<h1>%s by system</h1>\n</header>\n<main>\n",
            systems->column_count, report_version(),
            systems->has_only_sweeps ? "Experiments" : "Failure modes");

    write_figures(systems->sweeps, out);
    if (systems->has_only_sweeps) {
        fputs("<h2>Values</h2>\n", out);
    } else {
        for (size_t i = 0; i < CAMPAIGN_MODE_COUNT; i++) {
            write_pictures(systems, &campaign_modes[i], out);
        }
        fprintf(out, "<h2>Claims and steps</h2>\n%s", introduction);
    }

    fputs("<table>\n<thead><tr><td></td>", out);
    for (size_t i = 0; i < systems->column_count; i++) {
        write_element("<th scope=\"col\">", systems->columns[i].title, "</th>", out);
    }
    fputs("</tr></thead>\n<tbody>\n", out);
    write_rows(systems, out);
    fputs("</tbody></table></main>\n</body></html>\n", out);
}
