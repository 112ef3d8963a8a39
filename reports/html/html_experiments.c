/* The results of a sweep: for each experiment its figures, and one row for each point. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/html/html_experiments.h"

#include "reports/html/html.h"
#include "reports/plot/omissions.h"
#include "reports/text.h"
#include "sim/campaign/modes/advice.h"
#include "sim/campaign/statistics/point_values.h"
#include "sim/campaign/verdicts/reasons.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* As an image, so that neither the page's styles nor a label's markup can cross over. */
void report_html_plot(const struct report_experiment *experiment, uint32_t slot, FILE *out)
{
    char why[REPORT_WHY_MAX] = "";
    struct report_omissions omissions = {0};
    char *svg = report_draw_svg_counting(experiment, slot, &omissions, why);
    if (!svg) {
        fputs("<p class=\"note\">A figure was not drawn: ", out);
        report_text_escape(out, why);
        fputs("</p>\n", out);
        return;
    }

    fputs("<img class=\"plot\" alt=\"", out);
    const char *title = experiment->whole->figures[slot].title;
    report_text_escape(out, title ? title : experiment->whole->name);
    fputs("\" src=\"data:image/svg+xml,", out);
    for (const unsigned char *at = (const unsigned char *)svg; *at != '\0'; at++) {
        if (isalnum(*at) || strchr(".,-=()", *at)) {
            fputc(*at, out);
        } else {
            fprintf(out, "%%%02X", *at);
        }
    }
    fputs("\"/>\n", out);
    free(svg);

    for (enum report_omission kind = 0; kind < REPORT_OMISSION_KINDS; kind++) {
        if (report_omission_text(&omissions, kind, why)) {
            fputs("<p class=\"note\">In this figure, ", out);
            report_text_escape(out, why);
            fputs(".</p>\n", out);
        }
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
        enum campaign_verdict verdict = campaign_verdict_of(tally);
        const struct campaign_verdict_reason *qualifying = campaign_qualifying_reason(tally);
        const char *reservation = qualifying ? campaign_reason_row(qualifying->kind)->qualifier : NULL;
        fprintf(out, "<tr><td class=\"promise\"><a href=\"#s%td\">", tally - campaign->tallies + 1);
        report_text_escape(out, tally->scenario->name);
        fprintf(out, "</a></td><td class=\"%s\">%s</td><td>%" PRIu64 "</td>",
                reservation ? "open" : report_html_class(verdict),
                reservation ? reservation : campaign_verdict_word(verdict), tally->runs);
        for (size_t column = 0; column < count; column++) {
            char text[CAMPAIGN_VALUE_TEXT_MAX];
            fprintf(out, "<td>%s</td>", campaign_point_value(tally, &statistics[column], text));
        }
        fputs("</tr>\n", out);
    }
    fputs("</table></div>\n", out);
}

static bool is_same_experiment(const struct script_scenario *a, const struct script_scenario *b)
{
    return a->number == b->number && a->line == b->line && strcmp(a->file, b->file) == 0;
}

bool report_is_sweep(const struct campaign *campaign)
{
    return campaign->tally_count > 0 && campaign->tallies[0].scenario->is_experiment;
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

void report_html_experiments(const struct campaign *campaign, FILE *out)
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

        fputs("<section class=\"card\">\n", out);
        if (first->file) { /* A results file does not store what to draw. */
            experiment.whole = script_get(first->file, first->scenario->number);
            for (uint32_t slot = 0; slot < experiment.whole->figure_count; slot++) {
                report_html_plot(&experiment, slot, out);
            }
        }
        write_points(campaign, &experiment, out);
        fputs("</section>\n", out);
    }
}
