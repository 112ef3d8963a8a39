/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/html/html.h"
#include "reports/text.h"
#include "sim/campaign/claims.h"
#include "sim/campaign/memory.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* Is this metric reported for the claim? */
static bool is_figure(const struct campaign *campaign, size_t slot, const char *claim, const char *metric)
{
    const struct script_scenario *scenario = campaign->tallies[slot].scenario;
    return campaign_claim_is_carried(scenario, claim) && campaign_claim_is_measured(scenario, claim, metric);
}

/* The metrics written so far. */
struct names {
    const char **items;
    size_t count;
};

static bool add_name(struct names *names, const char *name)
{
    for (size_t i = 0; i < names->count; i++) {
        if (strcmp(names->items[i], name) == 0) {
            return false;
        }
    }
    names->items = campaign_grow(names->items, names->count, sizeof names->items[0]);
    names->items[names->count++] = name;
    return true;
}

/* Covers either the scenarios that declare `measures` or those that do not. */
static void write_some(const struct campaign *campaign, const char *claim, bool declares_measures,
                       struct names *names, FILE *out)
{
    for (size_t i = 0; i < campaign->tally_count; i++) {
        const struct campaign_tally *tally = &campaign->tallies[i];
        for (size_t j = 0;
             j < tally->metric_count && (tally->scenario->measures != NULL) == declares_measures; j++) {
            const char *name = tally->metrics[j].name;
            if (!is_figure(campaign, i, claim, name) || !add_name(names, name)) {
                continue;
            }
            struct campaign_metric all = campaign_claim_pool(campaign, claim, name);
            fputs(names->count == 2 ? "<details class=\"more\"><summary>more metrics</summary>\n" : "", out);
            report_html_figure(&all, out);
            free(all.values);
        }
    }
}

/* Shows one metric per claim and collapses the rest. */
static void write_figures(const struct campaign *campaign, const char *claim, FILE *out)
{
    struct names names = {0};
    write_some(campaign, claim, true, &names, out);
    write_some(campaign, claim, false, &names, out);
    fputs(names.count > 1 ? "</details>\n" : "", out);
    free(names.items);
}

static void write_notes(const struct campaign *campaign, const char *claim, FILE *out)
{
    for (size_t i = 0; i < campaign->tally_count; i++) {
        if (campaign_claim_has_note(campaign, i, claim)) {
            fputs("<p class=\"note\">", out);
            report_text_escape(out, campaign->tallies[i].scenario->note);
            fputs("</p>\n", out);
        }
    }
}

static void write_carriers(const struct campaign *campaign, const struct campaign_claim *claim, FILE *out)
{
    fputs("<details class=\"more\"><summary><code>", out);
    report_text_escape(out, claim->id);
    fprintf(out, "</code> · %" PRIu64 " run%s of %zu scenario%s</summary>\n<p class=\"soft\">", claim->runs,
            claim->runs == 1 ? "" : "s", claim->scenario_count, claim->scenario_count == 1 ? "" : "s");
    for (size_t i = 0; i < campaign->tally_count; i++) {
        if (campaign_claim_is_carried(campaign->tallies[i].scenario, claim->id)) {
            fprintf(out, "<a href=\"#s%zu\">", i + 1);
            report_text_escape(out, campaign->tallies[i].scenario->name);
            fputs("</a><br/>\n", out);
        }
    }
    fputs("</p></details>\n", out);
}

void report_html_claims(const struct campaign *campaign, FILE *out)
{
    struct campaign_claims claims;
    campaign_claims_init(&claims, campaign);
    if (claims.count > 0) {
        fputs("<h2 id=\"claims\">Documented guarantees</h2>\n<section class=\"card\" "
              "aria-labelledby=\"claims\">\n",
              out);
    }
    for (size_t i = 0; i < claims.count; i++) {
        const struct campaign_claim *claim = &claims.rows[i];
        fprintf(out, "<article class=\"claim\"><span class=\"tag %s\">%s</span><div><p class=\"promise\">",
                report_html_class(claim->verdict), campaign_verdict_word(claim->verdict));
        report_text_escape(out, claim->promise[0] != '\0' ? claim->promise : claim->id);
        fputs("</p>\n", out);
        write_figures(campaign, claim->id, out);
        write_notes(campaign, claim->id, out);
        write_carriers(campaign, claim, out);
        fputs("</div></article>\n", out);
    }
    fputs(claims.count > 0 ? "</section>\n" : "", out);
    campaign_claims_release(&claims);
}
