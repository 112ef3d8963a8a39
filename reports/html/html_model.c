/* A server's claims beside the built-in core's. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/html/html.h"
#include "reports/html/html_modes.h"
#include "reports/text.h"
#include "sim/campaign/claims.h"
#include "sim/campaign/modes/figures.h"

#include <stdlib.h>

/* Verdict and figure share a cell, so that neither seems to belong to the other system. */
static void write_result(const struct campaign *campaign, const struct campaign_claim *claim,
                         const char *name, FILE *out)
{
    struct campaign_metric pooled = campaign_claim_pool(campaign, claim->id, name);
    fputs("<td class=\"result\">", out);
    report_html_claim_tag(claim, out);
    fputs(" ", out);
    if (pooled.count > 0) {
        struct campaign_quantiles all;
        char text[CAMPAIGN_VALUE_TEXT_MAX];
        campaign_metric_quantiles(&pooled, &all);
        fputs(campaign_figure_text(claim->id, &pooled, all.median, text), out);
        if (all.min != all.max) {
            fputs(" <span class=\"soft\">(", out);
            fputs(campaign_figure_text(claim->id, &pooled, all.min, text), out);
            fputs(" to ", out);
            fputs(campaign_figure_text(claim->id, &pooled, all.max, text), out);
            fputs(")</span>", out);
        }
    }
    fputs("</td>", out);
    free(pooled.values);
}

void report_html_model(const struct campaign *campaign, const struct campaign *model, FILE *out)
{
    struct campaign_claims claims;
    struct campaign_claims modelled;
    campaign_claims_init(&claims, campaign);
    campaign_claims_init(&modelled, model);
    fputs("<h2 id=\"model\">Comparison with the built-in core</h2>\n<section class=\"card\" "
          "aria-labelledby=\"model\">\n"
          "<p class=\"soft\">The same scenarios and seeds on the built-in core. Figures are medians, with "
          "their range. The built-in core's own report, of scenarios/failures, has other faults and so other "
          "figures.</p>\n"
          "<div class=\"wide\" tabindex=\"0\" role=\"region\" aria-label=\"comparison\">"
          "<table><tr><th>claim</th><th>main figure</th><th class=\"result\">",
          out);
    report_text_escape(out, campaign_system(campaign));
    fputs("</th><th class=\"result\">built-in</th></tr>\n", out);
    for (size_t i = 0; i < claims.count && i < modelled.count; i++) {
        const char *id = claims.rows[i].id;
        const char *metric = campaign_claim_main_metric(campaign, id);
        metric = metric ? metric : "";
        fputs("<tr><td class=\"promise\">", out);
        report_text_escape(out, campaign_claim_sentence(&claims.rows[i]));
        fputs("</td><td>", out);
        report_html_figure_label(id, metric, out);
        fputs("</td>", out);
        write_result(campaign, &claims.rows[i], metric, out);
        write_result(model, &modelled.rows[i], metric, out);
        fputs("</tr>\n", out);
    }
    fputs("</table></div></section>\n", out);
    campaign_claims_release(&claims);
    campaign_claims_release(&modelled);
}
