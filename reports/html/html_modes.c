/* etcd's page on failure modes, measured: for each mode its claims, and then what clients saw. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/html/html_modes.h"

#include "reports/text.h"
#include "reports/trend.h"
#include "sim/base/memory.h"
#include "sim/campaign/claims.h"
#include "sim/campaign/modes/answer.h"
#include "sim/campaign/modes/measured.h"
#include "sim/campaign/modes/observed.h"
#include "sim/campaign/modes/table.h"

#include <stdlib.h>
#include <string.h>

/* "8 of 8" alone would say that the documentation is right. */
static void write_corrected_count(const struct campaign *campaign, const struct campaign_mode *mode,
                                  FILE *out)
{
    struct campaign_claims claims;
    campaign_claims_init(&claims, campaign);
    size_t count = 0;
    for (size_t i = 0; i < claims.count; i++) {
        count += claims.rows[i].correction && campaign_mode_of_claim(claims.rows[i].id) == mode;
    }
    campaign_claims_release(&claims);

    if (count > 0) {
        fprintf(out, "<small class=\"open\">%zu only if corrected</small>", count);
    }
}

/* A narrow screen has no room for the head, so each cell carries its own label. */
static void write_row(const struct campaign *campaign, const struct campaign_row *row, const bool *has_column,
                      FILE *out)
{
    bool opens_section = !row->tally || row->tally == campaign_mode_next(campaign, row->mode, &(size_t){0});
    if (row->is_indented || !opens_section) {
        fprintf(out, "<tr><th scope=\"row\"%s><a href=\"#p%td\">", row->is_indented ? " class=\"inner\"" : "",
                row->tally - campaign->tallies + 1);
    } else {
        fprintf(out, "<tr><th scope=\"row\"><a href=\"#%s\">", sim_failure_mode_name(row->mode->id));
    }
    report_text_escape(out, row->title);
    fputs("</a></th>", out);

    for (size_t column = 0; column < CAMPAIGN_COLUMN_COUNT; column++) {
        if (!has_column[column]) {
            continue;
        }
        fprintf(out, "<td%s data-label=\"%s %s\">%s", row->cells[column].is_bad ? " class=\"bad\"" : "",
                campaign_column_heads[column][0], campaign_column_heads[column][1], row->cells[column].text);
        if (column == CAMPAIGN_COLUMN_CLAIMS && row->cells[column].text[0] != '\0') {
            write_corrected_count(campaign, row->mode, out);
        }
        fputs("</td>", out);
    }
    fputs("</tr>\n", out);
}

static void write_items(const char *lines, FILE *out)
{
    fputs(lines[0] != '\0' ? "<ul>\n" : "", out);
    for (const char *at = lines; *at != '\0';) {
        size_t size = strcspn(at, "\n");
        char *line = memcpy(sim_allocate(size + 1), at, size);
        fputs("<li>", out);
        report_text_escape(out, line);
        fputs("</li>\n", out);
        free(line);
        at += size + (at[size] == '\n');
    }
    fputs(lines[0] != '\0' ? "</ul>\n" : "", out);
}

static void write_answer(const struct campaign *campaign, FILE *out)
{
    struct campaign_answer answer;
    campaign_answer_init(&answer, campaign);
    if (answer.cluster[0] != '\0' || answer.details[0] != '\0') {
        fputs("<div class=\"card described\">\n", out);
        if (answer.problems[0] != '\0') {
            fputs("<p class=\"answer bad\"><strong>", out);
            report_text_escape(out, campaign_cluster_diagnosis(campaign).headline);
            fputs(".</strong></p>\n", out);
            write_items(answer.problems, out);
        }
        write_items(answer.cluster, out);
        fprintf(out, "<p class=\"answer%s\"><strong>%s</strong></p>\n", answer.is_missed ? " bad" : "",
                answer.headline);
        write_items(answer.details, out);
        fputs("</div>\n", out);
    }
    campaign_answer_release(&answer);
}

void report_html_table(const struct campaign *campaign, FILE *out)
{
    write_answer(campaign, out);
    if (campaign_cluster_problems(campaign)[0]) {
        return;
    }

    struct campaign_table table;
    campaign_table_init(&table, campaign);
    fputs("<div class=\"card\"><table class=\"failures\"><caption>", out);
    report_text_escape(out, table.caption);

    fputs("</caption>\n<thead><tr><th scope=\"col\">failure</th>", out);
    for (size_t column = 0; column < CAMPAIGN_COLUMN_COUNT; column++) {
        if (!table.has_column[column]) {
            continue;
        }
        fprintf(out, "<th scope=\"col\">%s %s</th>", campaign_column_heads[column][0],
                campaign_column_heads[column][1]);
    }
    fputs("</tr></thead><tbody>\n", out);
    for (size_t i = 0; i < table.row_count; i++) {
        write_row(campaign, &table.rows[i], table.has_column, out);
    }
    fputs("</tbody></table>\n", out);

    for (size_t i = 0; i < table.note_count; i++) {
        fputs("<p class=\"note\">", out);
        report_text_escape(out, table.notes[i]);
        fputs("</p>\n", out);
    }
    fputs("</div>\n", out);
    campaign_table_release(&table);
}

/* With --against, the earlier campaign stands beside this one. */
static void write_measurement(const struct campaign *campaign, const struct campaign_tally *tally,
                              const struct report_trend *trend, FILE *out)
{
    const struct campaign *earlier =
        trend && trend->previous ? report_loaded_campaign(trend->previous) : NULL;
    const struct campaign_tally *counterpart = earlier ? campaign_mode_counterpart(earlier, tally) : NULL;
    if (!counterpart) {
        report_html_sides(&(struct report_side){.campaign = campaign, .tally = tally}, 1, out);
        return;
    }
    const struct report_side sides[] = {{earlier, counterpart, trend->campaigns[trend->count - 2].name,
                                         campaign_system(earlier)},
                                        {campaign, tally, trend->campaigns[trend->count - 1].name,
                                         campaign_system(campaign)}};
    report_html_sides(sides, 2, out);
}

static void write_model(const struct campaign *campaign, const struct campaign_tally *tally,
                        const struct campaign *model, FILE *out)
{
    const struct campaign_tally *counterpart = campaign_mode_counterpart(model, tally);
    if (counterpart && counterpart->pictures && tally->pictures) {
        const struct report_side sides[] = {{campaign, tally, campaign_system(campaign), NULL},
                                            {model, counterpart, campaign_system(model), NULL}};
        fputs("<details class=\"more\"><summary>beside the built-in core</summary>\n", out);
        report_html_sides(sides, 2, out);
        fputs("</details>\n", out);
    }
}

static void write_mode(const struct campaign *campaign, const struct campaign_mode *mode,
                       const struct report_files *files, FILE *out)
{
    const char *id = sim_failure_mode_name(mode->id);
    fprintf(out, "<h2 id=\"%s\">%s</h2>\n<section class=\"card mode\" aria-labelledby=\"%s\">\n", id,
            mode->title, id);
    size_t slot = 0;
    if (report_html_claims_of(campaign, mode, out) > 0 && campaign_mode_next(campaign, mode, &(size_t){0})) {
        fputs("<h3>What clients saw</h3>\n", out);
    }

    bool is_first = true;
    for (const struct campaign_tally *tally; (tally = campaign_mode_next(campaign, mode, &slot));) {
        /* A role's second row is folded, to keep the page short. The table's link to it opens it. */
        bool is_folded = !is_first && campaign_row_title(tally);
        is_first = false;
        if (is_folded) {
            fputs("<details class=\"more\"><summary>", out);
            report_text_escape(out, campaign_row_title(tally));
            fputs("</summary>\n", out);
        }

        fprintf(out, "<span id=\"p%zu\"></span>", slot);
        write_measurement(campaign, tally, files->trend, out);
        if (files->model) {
            write_model(campaign, tally, files->model, out);
        }
        fputs(is_folded ? "</details>\n" : "", out);
    }
    fputs("</section>\n", out);
}

void report_html_modes(const struct campaign *campaign, const struct report_files *files, FILE *out)
{
    bool has_sections = false;
    for (const struct campaign_mode *mode = campaign_modes; mode < campaign_modes + CAMPAIGN_MODE_COUNT;
         mode++) {
        if (campaign_mode_is_covered(campaign, mode)) {
            write_mode(campaign, mode, files, out);
            has_sections = true;
        }
    }
    if (report_html_claims_of(campaign, NULL, NULL) > 0) {
        fprintf(out, "<h2 id=\"claims\">%s</h2>\n<section class=\"card\" aria-labelledby=\"claims\">\n",
                has_sections ? "Other claims" : "Documented guarantees");
        (void)report_html_claims_of(campaign, NULL, out);
        fputs("</section>\n", out);
    }
    report_html_claims_legend(campaign, out);
    report_html_bugs(campaign, out);
}
