/* The results of a sweep: for each experiment its figures, and one row for each point. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/html/html_experiments.h"

#include "reports/html/html.h"
#include "reports/plot/draw.h"
#include "reports/plot/figures.h"
#include "reports/plot/omissions.h"
#include "reports/plot/plot_units.h"
#include "reports/text.h"
#include "sim/campaign/modes/advice.h"
#include "sim/campaign/statistics/point_values.h"
#include "sim/campaign/verdicts/reasons.h"

#include <ctype.h>
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

/* Writes the bytes for a URL. `kept` has those that stay, besides letters and digits. */
static void write_encoded(const char *text, const char *kept, FILE *out)
{
    for (const unsigned char *at = (const unsigned char *)text; *at != '\0'; at++) {
        if (isalnum(*at) || strchr(kept, *at)) {
            fputc(*at, out);
        } else {
            fprintf(out, "%%%02X", *at);
        }
    }
}

/* campaign.js shows the one that is nearest to the pointer. */
static void write_readings(const struct report_readings *readings, FILE *out)
{
    fputs("<ol class=\"readings\" hidden=\"hidden\">", out);
    for (size_t slot = 0; slot < readings->count; slot++) {
        const struct report_reading *reading = &readings->items[slot];
        if (isfinite(reading->left) && isfinite(reading->top)) {
            fprintf(out, "<li data-at=\"%.4f %.4f\">", reading->left, reading->top);
            report_text_escape(out, reading->text);
            fputs("</li>", out);
        }
    }
    fputs("</ol>", out);
}

/* As an image, so that neither the page's styles nor a label's markup can cross over. */
bool report_html_plot(const struct report_experiment *experiment, uint32_t slot, FILE *out)
{
    char why[REPORT_WHY_MAX] = "";
    struct report_omissions omissions = {0};
    struct report_readings readings = {0};
    char *svg = report_draw_svg_counting(experiment, slot, &omissions, &readings, why);
    if (!svg) {
        report_readings_release(&readings);
        fputs("<p class=\"note\">A figure was not drawn: ", out);
        report_text_escape(out, why);
        fputs("</p>\n", out);
        return false;
    }

    fputs("<figure class=\"drawn\"><div><img class=\"plot\" alt=\"", out);
    const char *title = experiment->whole->figures[slot].title;
    report_text_escape(out, title ? title : experiment->whole->name);
    fputs("\" src=\"data:image/svg+xml,", out);
    write_encoded(svg, ".,-=()", out);
    fputs("\"/></div>\n", out);
    write_readings(&readings, out);
    bool is_over_time = strcmp(experiment->whole->figures[slot].kind, "time") == 0;
    fprintf(out, "<figcaption class=\"soft\">%s</figcaption></figure>\n",
            is_over_time
                ? "Each curve is the median of its runs, and its band spans their 10th to 90th percentile."
                : "Bands and error bars are 95 % confidence intervals.");
    report_readings_release(&readings);
    free(svg);

    for (enum report_omission kind = 0; kind < REPORT_OMISSION_KINDS; kind++) {
        if (report_omission_text(&omissions, kind, why)) {
            fputs("<p class=\"note\">In this figure, ", out);
            report_text_escape(out, why);
            fputs(".</p>\n", out);
        }
    }
    return true;
}

struct linked_file {
    const char *ending, *title;
};

/* `files` ends with a NULL ending. */
static void write_links(const char *folder, const char *name, const char *lead,
                        const struct linked_file *files, FILE *out)
{
    fprintf(out, "<p class=\"soft small\">%s:", lead);
    for (const struct linked_file *file = files; file->ending; file++) {
        fputs(file == files ? " <a href=\"" : " · <a href=\"", out);
        write_encoded(folder, "./-_", out);
        write_encoded(name, ".-_", out);
        fprintf(out, ".%s\">%s</a>", file->ending, file->title);
    }
    fputs("</p>\n", out);
}

/* `folder` is the way to the sweep's folder, or NULL if the page has no files to link. */
static void write_plots(const struct report_experiment *experiment, const char *folder, FILE *out)
{
    static const struct linked_file files[] = {
        {"svg", "SVG"}, {"pdf", "PDF"}, {"png", "PNG"}, {"gp", "gnuplot script"}, {0}};
    for (uint32_t slot = 0; slot < experiment->whole->figure_count; slot++) {
        if (report_html_plot(experiment, slot, out) && folder) {
            char name[REPORT_FIGURE_NAME_BYTES];
            report_figure_name(experiment, slot, name);
            write_links(folder, name, "This figure", files, out);
        }
    }
}

/* "timeout 150 ms, members 5". A results file stores only the point's name. */
static void write_point(const struct report_experiment *experiment, const struct script_scenario *point,
                        FILE *out)
{
    if (!experiment->whole || point->axis_count == 0) {
        report_text_escape(out, point->name);
        return;
    }

    for (uint32_t axis = 0; axis < point->axis_count; axis++) {
        char room[CAMPAIGN_VALUE_TEXT_MAX];
        fputs(axis == 0 ? "" : ", ", out);
        report_html_name(point->axes[axis].name, out);
        fputc(' ', out);
        report_text_escape(out, report_plot_value_text(&point->axes[axis],
                                                       script_point_value(point, point->point, axis), room));
    }
}

static void write_points(const struct campaign *campaign, const struct report_experiment *experiment,
                         FILE *out)
{
    /* A point whose runs all failed may have recorded nothing. */
    const struct campaign_tally *fullest = experiment->tallies;
    for (size_t i = 1; i < experiment->count; i++) {
        fullest =
            experiment->tallies[i].metric_count > fullest->metric_count ? &experiment->tallies[i] : fullest;
    }
    struct campaign_statistic statistics[CAMPAIGN_STATISTICS_MAX];
    size_t count = campaign_point_statistics(fullest, statistics);

    fputs("<div class=\"wide\" tabindex=\"0\"><table><tr><th>point</th><th>verdict</th><th>runs</th>", out);
    for (size_t column = 0; column < count; column++) {
        fputs("<th>", out);
        report_text_escape(out, statistics[column].name);
        fputs(" of ", out);
        report_html_name(statistics[column].metric, out);
        fputs("</th>", out);
    }
    fputs("</tr>\n", out);

    for (size_t i = 0; i < experiment->count; i++) {
        const struct campaign_tally *tally = &experiment->tallies[i];
        fprintf(out, "<tr><td class=\"promise\"><a href=\"#s%td\" title=\"", tally - campaign->tallies + 1);
        report_text_escape(out, tally->scenario->name);
        fputs("\">", out);
        write_point(experiment, tally->scenario, out);
        fprintf(out, "</a></td><td class=\"%s\">%s</td><td>%" PRIu64 "</td>", report_html_label_class(tally),
                campaign_label_word(tally), tally->runs);
        for (size_t column = 0; column < count; column++) {
            char text[CAMPAIGN_ESTIMATE_BYTES];
            fprintf(out, "<td>%s</td>", campaign_point_estimate(tally, &statistics[column], text));
        }
        fputs("</tr>\n", out);
    }
    fputs("</table></div>\n<p class=\"soft small\">In parentheses: the 95 % confidence interval, where the "
          "runs bound one.",
          out);
    for (size_t i = 0; i < experiment->count; i++) {
        if (campaign_reasons_find(experiment->tallies[i].reasons, CAMPAIGN_REASON_UNDECIDED_POINT)) {
            fputs(" An undecided point has too few runs to tell whether it meets its expectation; "
                  "<code>--until-sure</code> adds more.",
                  out);
            break;
        }
    }
    fputs("</p>\n", out);
}

static bool is_same_experiment(const struct script_scenario *a, const struct script_scenario *b)
{
    return a->number == b->number && a->line == b->line && strcmp(a->file, b->file) == 0;
}

bool report_is_sweep(const struct campaign *campaign)
{
    return campaign->tally_count > 0 && campaign->tallies[0].scenario->is_experiment;
}

const char *report_sweep_title(const struct campaign *campaign)
{
    const struct campaign_tally *first = campaign->tallies;
    if (first->file && is_same_experiment(first->scenario, first[campaign->tally_count - 1].scenario)) {
        return script_get(first->file, first->scenario->number)->name;
    }
    return "Results of a sweep";
}

static void write_timeouts(const struct campaign *campaign, FILE *out)
{
    char *text = campaign_timeouts_text(campaign);
    if (text[0] != '\0') {
        fputs("<section class=\"card\"><pre tabindex=\"0\">", out);
        report_text_lines(out, text);
        fputs("</pre></section>\n", out);
    }
    free(text);
}

static void write_experiment(const struct campaign *campaign, const struct report_files *files,
                             struct report_experiment experiment, FILE *out)
{
    static const struct linked_file tables[] = {{"csv", "every value"},
                                                {"points.csv", "statistics"},
                                                {"intervals.csv", "intervals"},
                                                {"expect.csv", "expectations"},
                                                {0}};
    const struct campaign_tally *first = experiment.tallies;
    char *folder = NULL;
    fputs("<section class=\"card\">\n", out);
    if (first->file) { /* A results file does not store what to draw. */
        experiment.whole = script_get(first->file, first->scenario->number);
        if (experiment.count < campaign->tally_count) {
            fputs("<h3>", out);
            report_text_escape(out, experiment.whole->name);
            fputs("</h3>\n", out);
        }
        experiment.slug = files->figures ? report_figures_slug(files->figures, experiment.whole) : NULL;
        folder = experiment.slug ? report_figures_path_from(files->figures, files->html) : NULL;
        if (!files->figures || report_figures_are_drawn(files->figures)) {
            write_plots(&experiment, folder, out);
        }
    }

    write_points(campaign, &experiment, out);
    if (folder) {
        write_links(folder, experiment.slug, "As CSV", tables, out);
    }
    fputs("</section>\n", out);
    free(folder);
}

void report_html_experiments(const struct campaign *campaign, const struct report_files *files, FILE *out)
{
    fputs("<h2 id=\"experiments\">Results</h2>\n", out);
    write_timeouts(campaign, out);
    for (size_t next = 0; next < campaign->tally_count;) {
        const struct campaign_tally *first = &campaign->tallies[next];
        struct report_experiment experiment = {.tallies = first};
        while (next < campaign->tally_count &&
               is_same_experiment(campaign->tallies[next].scenario, first->scenario)) {
            experiment.count++;
            next++;
        }
        write_experiment(campaign, files, experiment, out);
    }
}
