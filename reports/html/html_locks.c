/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/html/html_locks.h"

#include "reports/html/html.h"
#include "reports/text.h"
#include "sim/campaign/lock_table.h"

static void write_heading(FILE *out)
{
    fprintf(out, "<div class=\"wide\" tabindex=\"0\"><table><tr><th>%s</th>", campaign_lock_heading.fault);
    for (size_t column = 0; column < CAMPAIGN_LOCK_FIGURES; column++) {
        fprintf(out, "<th>%s</th>", campaign_lock_heading.figures[column]);
    }
    fprintf(out, "<th class=\"text\">%s</th></tr>\n", campaign_lock_heading.verdict);
}

static void write_row(const struct campaign_tally *tally, size_t number, FILE *out)
{
    struct campaign_lock_row row = campaign_lock_row_of(tally);
    fprintf(out, "<tr><td><a href=\"#%c%zu\">", report_html_has_failed(tally) ? 'f' : 's', number);
    report_text_escape(out, row.fault);
    fputs("</a></td>", out);
    for (size_t column = 0; column < CAMPAIGN_LOCK_FIGURES; column++) {
        fprintf(out, "<td>%s</td>", row.figures[column]);
    }

    fprintf(out, "<td class=\"text %s\">", report_html_class(campaign_verdict_of(tally)));
    report_text_escape(out, row.verdict);
    fputs("</td></tr>\n", out);
}

void report_html_locks(const struct campaign *campaign, FILE *out)
{
    size_t row_count = 0;
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        if (!campaign_is_lock_row(&campaign->tallies[slot])) {
            continue;
        }
        if (row_count++ == 0) {
            write_heading(out);
        }
        write_row(&campaign->tallies[slot], slot + 1, out);
    }

    if (row_count > 0) {
        fputs("</table></div>\n", out);
    }
}
