/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/html/html_runs.h"

#include "reports/html/diagram.h"
#include "reports/html/html.h"
#include "reports/html/page_text.h"

#include <stdlib.h>

enum { LONG_RUN = 2000000 /* Events; too slow to redraw. */ };

const struct campaign_failure *report_html_first_failure(const struct campaign_tally *tally)
{
    for (size_t i = 0; i < tally->failure_count; i++) {
        if (tally->failures[i].kind != CAMPAIGN_SHOWN) {
            return &tally->failures[i];
        }
    }
    return NULL;
}

bool report_html_can_draw(const struct campaign *campaign, const struct campaign_tally *tally)
{
    const struct campaign_failure *failure = report_html_first_failure(tally);
    /* An external core must run in a worker, not in this process. */
    return tally->file && failure && failure->kind == CAMPAIGN_VIOLATED && failure->event_count > 0 &&
           !campaign->options->plan.core && campaign->stopped == 0 && tally->events / tally->runs < LONG_RUN;
}

bool report_html_has_diagram(const struct campaign *campaign, const struct campaign_tally *tally)
{
    const struct campaign_failure *failure = report_html_first_failure(tally);
    return (failure && failure->diagram) || report_html_can_draw(campaign, tally);
}

static void write_run(const struct campaign *campaign, const struct campaign_tally *tally,
                      const struct campaign_failure *failure, uint32_t number, FILE *out)
{
    char *drawn = failure->diagram ? NULL : report_diagram_draw(campaign, tally, failure);
    report_diagram_write(drawn ? drawn : failure->diagram, failure, number, out);
    free(drawn);
}

static void write_part(const char *id, const unsigned char *part, size_t size, FILE *out)
{
    fprintf(out, "<script type=\"text/plain\" id=\"%s\">\n", id);
    (void)fwrite(part, 1, size, out);
    fputs("</script>\n", out);
}

void report_html_runs(const struct campaign *campaign, FILE *out)
{
    uint32_t failed = 0;
    uint32_t drawn = 0;
    for (size_t i = 0; i < campaign->tally_count && failed < REPORT_HTML_DIAGRAMS; i++) {
        const struct campaign_tally *tally = &campaign->tallies[i];
        failed += report_html_has_failed(tally);
        if (!report_html_has_failed(tally) || !report_html_has_diagram(campaign, tally)) {
            continue;
        }
        const struct campaign_failure *failure = report_html_first_failure(tally);
        if (failure) {
            write_run(campaign, tally, failure, failed, out);
            drawn++;
        }
    }
    if (drawn > 0) {
        write_part("run-style", report_page_style, report_page_style_size, out);
        write_part("run-body", report_page_body, report_page_body_size, out);
        write_part("run-script", report_page_script, report_page_script_size, out);
    }
}
