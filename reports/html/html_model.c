/* A server's claims beside the built-in model's. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/html/html.h"
#include "reports/text.h"
#include "sim/campaign/claims.h"

#include <stdlib.h>

static void write_verdict(enum campaign_verdict verdict, FILE *out)
{
    fprintf(out, "<td><span class=\"tag %s\">%s</span></td>", report_html_class(verdict),
            campaign_verdict_word(verdict));
}

static void write_value(const struct campaign *campaign, const char *claim, const char *name, FILE *out)
{
    struct campaign_metric pooled = campaign_claim_pool(campaign, claim, name);
    fputs("<td>", out);
    if (pooled.count > 0) {
        struct campaign_quantiles all;
        campaign_metric_quantiles(&pooled, &all);
        report_html_value(name, all.median, out);
        if (all.min != all.max) {
            fputs(" <span class=\"soft\">(", out);
            report_html_value(name, all.min, out);
            fputs(" to ", out);
            report_html_value(name, all.max, out);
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
    fputs("<h2 id=\"model\">Comparison with the model</h2>\n<section class=\"card\" "
          "aria-labelledby=\"model\">\n"
          "<p class=\"soft\">The same scenarios and seeds on the built-in model. Figures are medians, with "
          "their range.</p>\n<table><tr><th>claim</th><th>main figure</th><th colspan=\"2\">",
          out);
    report_text_escape(out, campaign_system(campaign));
    fputs("</th><th colspan=\"2\">model</th></tr>\n", out);
    for (size_t i = 0; i < claims.count && i < modelled.count; i++) {
        const char *id = claims.rows[i].id;
        const char *metric = campaign_claim_main_metric(campaign, id);
        metric = metric ? metric : "";
        fputs("<tr><td><code>", out);
        report_text_escape(out, id);
        fputs("</code></td><td>", out);
        report_html_name(metric, out);
        fputs("</td>", out);
        write_verdict(claims.rows[i].verdict, out);
        write_value(campaign, id, metric, out);
        write_verdict(modelled.rows[i].verdict, out);
        write_value(model, id, metric, out);
        fputs("</tr>\n", out);
    }
    fputs("</table></section>\n", out);
    campaign_claims_release(&claims);
    campaign_claims_release(&modelled);
}
