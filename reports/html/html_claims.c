/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/html/html.h"
#include "reports/html/html_modes.h"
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
            report_html_claim_figure(claim, &all, out);
            free(all.values);
        }
    }
}

/* Shows one metric per claim and collapses the rest. */
static void write_figures(const struct campaign *campaign, const char *claim, FILE *out)
{
    struct names names = {0};
    const char *main_metric = campaign_claim_main_metric(campaign, claim);
    if (main_metric) {
        struct campaign_metric all = campaign_claim_pool(campaign, claim, main_metric);
        (void)add_name(&names, main_metric);
        report_html_claim_figure(claim, &all, out);
        free(all.values);
    }
    write_some(campaign, claim, true, &names, out);
    write_some(campaign, claim, false, &names, out);
    fputs(names.count > 1 ? "</details>\n" : "", out);
    free(names.items);
}

static void write_note(const char *text, FILE *out)
{
    if (text) {
        fputs("<p class=\"note\">", out);
        report_text_escape(out, text);
        fputs("</p>\n", out);
    }
}

static void write_legend(const struct campaign_claims *claims, FILE *out)
{
    for (size_t i = 0; i < claims->count; i++) {
        if (claims->rows[i].verdict == CAMPAIGN_VERDICT_MATCHES || claims->rows[i].difference) {
            fputs("<p class=\"soft\">The guarantees above are etcd's. Those that the driver does not claim "
                  "cannot fail: "
                  "the measured behaviour <em>matches</em> etcd's, or <em>differs</em> from it in some "
                  "run.</p>\n",
                  out);
            return;
        }
    }
}

static void write_notes(const struct campaign *campaign, const char *claim, FILE *out)
{
    for (size_t i = 0; i < campaign->tally_count; i++) {
        if (campaign_claim_has_note(campaign, i, claim)) {
            write_note(campaign->tallies[i].scenario->note, out);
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

static void write_bug(const struct script_listed_bug *bug, FILE *out)
{
    /* Other links are relative to the catalogue, or could run a script. */
    bool has_url = strncmp(bug->link, "https://", 8) == 0 || strncmp(bug->link, "http://", 7) == 0;
    fputs("<li>", out);
    if (has_url) {
        fputs("<a href=\"", out);
        report_text_escape(out, bug->link);
        fputs("\">", out);
    }
    report_text_escape(out, bug->id);
    fputs(has_url ? "</a>: " : ": ", out);
    report_text_escape(out, bug->title);
    fputs(" <span class=\"soft\">(", out);
    report_text_escape(out, bug->fix);
    fputs(")</span></li>\n", out);
}

static void write_bugs_of(const struct campaign *campaign, const struct campaign_claim *claim, FILE *out)
{
    fprintf(out, "<div class=\"bugs\"><p>%s by known bugs of this version:</p>\n<ul>",
            claim->verdict == CAMPAIGN_VERDICT_HELD ? "Held in these scenarios; broken" : "Broken");
    size_t slot = 0;
    for (const struct script_listed_bug *bug;
         (bug = script_bugs_next(campaign->options->bugs, claim->id, &slot));) {
        write_bug(bug, out);
    }
    fputs("</ul></div>\n", out);
}

static void write_all_bugs(const struct script_bugs *bugs, FILE *out)
{
    fprintf(out,
            "<h2 id=\"bugs\">Known bugs of this version: %zu</h2>\n<section class=\"card\" "
            "aria-labelledby=\"bugs\">\n"
            "<p class=\"soft\">From the driver's catalogue, whether or not a run here met them.</p>\n<ul>",
            bugs->count);
    for (size_t i = 0; i < bugs->count; i++) {
        write_bug(&bugs->items[i], out);
    }
    fputs("</ul></section>\n", out);
}

void report_html_claim_tag(const struct campaign_claim *claim, FILE *out)
{
    if (claim->correction) {
        fputs("<span class=\"tag open\">corrected</span>", out);
        return;
    }
    if (claim->has_bugs && claim->verdict == CAMPAIGN_VERDICT_HELD) {
        fputs("<span class=\"tag open\">held here</span>", out);
        return;
    }
    fprintf(out, "<span class=\"tag %s\">%s</span>", report_html_class(claim->verdict),
            campaign_verdict_word(claim->verdict));
}

void report_html_broken_claims(const struct campaign *campaign, FILE *out)
{
    struct campaign_claims claims;
    campaign_claims_init(&claims, campaign);
    fputs("<div class=\"bugs\"><p><a href=\"#bugs\">Known bugs of this version</a> break these "
          "guarantees:</p>\n<ul>",
          out);
    for (size_t i = 0; i < claims.count; i++) {
        if (claims.rows[i].has_bugs) {
            fprintf(out, "<li><a href=\"#claim%zu\">", i + 1);
            report_text_escape(out, campaign_claim_sentence(&claims.rows[i]));
            fputs("</a></li>\n", out);
        }
    }
    fputs("</ul></div>\n", out);
    campaign_claims_release(&claims);
}

/* A claim that has simply held takes one line, until it is opened. */
static void write_claim(const struct campaign *campaign, const struct campaign_claim *claim, size_t number,
                        FILE *out)
{
    bool is_plain = campaign_claim_is_upheld(claim) && !claim->has_bugs;
    bool is_folded =
        is_plain && campaign_has_modes(campaign); /* Without measurements, the claims are the answer. */
    fprintf(out, "<details class=\"claim\" id=\"claim%zu\"%s><summary>", number,
            is_folded ? "" : " open=\"open\"");
    report_html_claim_tag(claim, out);
    fputs("<span><span class=\"promise\">", out);
    report_text_escape(out, campaign_claim_sentence(claim));
    fputs("</span>", out);
    if (claim->correction) {
        fputs("<span class=\"correction\">This is our correction, and it held. ", out);
        report_html_correction(claim, out);
        fputs("</span>", out);
    }
    fputs("</span></summary>\n<div>", out);

    if (claim->has_bugs) {
        write_bugs_of(campaign, claim, out);
    }
    write_note(claim->difference, out);
    write_note(claim->needs, out);
    write_figures(campaign, claim->id, out);
    write_notes(campaign, claim->id, out);
    write_carriers(campaign, claim, out);
    fputs("</div></details>\n", out);
}

static void write_claims_heading(const struct campaign *campaign, const struct campaign_mode *mode, FILE *out)
{
    fputs("<h3>What we tested", out);
    if (campaign_system(campaign)[0] != '\0') {
        fputs(", on ", out);
        report_text_escape(out, campaign_system(campaign));
    }
    fputs("</h3>\n", out);
    if (campaign_mode_next(campaign, mode, &(size_t){0})) {
        fputs("<p class=\"soft small\">Each claim has scenarios of its own, with other clusters, loads and "
              "faults than "
              "the measurement below. Its figures therefore differ from those.</p>\n",
              out);
    }
}

size_t report_html_claims_of(const struct campaign *campaign, const struct campaign_mode *mode, FILE *out)
{
    struct campaign_claims claims;
    campaign_claims_init(&claims, campaign);
    size_t count = 0;
    for (size_t i = 0; i < claims.count; i++) {
        if (campaign_mode_of_claim(claims.rows[i].id) != mode) {
            continue;
        }

        if (count++ == 0 && out && mode) {
            report_html_documented(mode, out);
            write_claims_heading(campaign, mode, out);
        }
        if (out) {
            write_claim(campaign, &claims.rows[i], i + 1, out);
        }
    }
    campaign_claims_release(&claims);
    return count;
}

void report_html_claims_legend(const struct campaign *campaign, FILE *out)
{
    struct campaign_claims claims;
    campaign_claims_init(&claims, campaign);
    write_legend(&claims, out);
    campaign_claims_release(&claims);
}

void report_html_bugs(const struct campaign *campaign, FILE *out)
{
    struct campaign_claims claims;
    campaign_claims_init(&claims, campaign);
    if (claims.count > 0 && campaign->options->bugs && campaign->options->bugs->count > 0) {
        write_all_bugs(campaign->options->bugs, out);
    }
    campaign_claims_release(&claims);
}
