/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/html/html.h"
#include "reports/text.h"
#include "sim/campaign/lock_table.h"

static void write_heading(const struct campaign_lock_row *heading, size_t figure_count, FILE *out)
{
    fprintf(out, "<div class=\"wide\" tabindex=\"0\"><table><tr><th>%s</th>", heading->fault);
    for (size_t column = 0; column < figure_count; column++) {
        fprintf(out, "<th>%s</th>", heading->figures[column]);
    }
    fprintf(out, "<th class=\"text\">%s</th></tr>\n", heading->verdict);
}

static void write_row(const struct campaign_tally *tally, size_t number, size_t figure_count, FILE *out)
{
    struct campaign_lock_row row = campaign_lock_row_of(tally);
    fprintf(out, "<tr><td><a href=\"#%c%zu\">", report_html_has_failed(tally) ? 'f' : 's', number);
    report_text_escape(out, row.fault);
    fputs("</a></td>", out);
    for (size_t column = 0; column < figure_count; column++) {
        fprintf(out, "<td>%s</td>", row.figures[column]);
    }

    fprintf(out, "<td class=\"text %s\">", report_html_class(campaign_verdict_of(tally)));
    report_text_escape(out, row.verdict);
    fputs("</td></tr>\n", out);
}

static void write_table(const struct campaign *campaign, enum campaign_check check, FILE *out)
{
    size_t row_count = 0;
    size_t figure_count = campaign_lock_figure_count(campaign, check);
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        if (!campaign_is_row_of(&campaign->tallies[slot], check)) {
            continue;
        }
        if (row_count++ == 0) {
            write_heading(&campaign_lock_headings[check], figure_count, out);
        }
        write_row(&campaign->tallies[slot], slot + 1, figure_count, out);
    }

    if (row_count > 0) {
        fputs("</table></div>\n", out);
    }

    struct campaign_lock_notes notes = campaign_lock_notes_of(campaign, check);
    for (size_t slot = 0; slot < notes.count; slot++) {
        fprintf(out, "<p>%s</p>\n", notes.lines[slot]);
    }
}

void report_html_locks(const struct campaign *campaign, FILE *out)
{
    for (enum campaign_check check = 0; check < CAMPAIGN_CHECK_COUNT; check++) {
        write_table(campaign, check, out);
    }
}
