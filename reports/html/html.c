/* One page that stands on its own: no request to anywhere, light or dark as its reader's
 * machine is. Without its script everything can be read; the script finds and filters
 * scenarios, and shows runs as diagrams. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/html/html.h"

#include "reports/functions.h"
#include "reports/html/html_experiments.h"
#include "reports/html/html_modes.h"
#include "reports/html/html_runs.h"
#include "reports/html/page_text.h"
#include "reports/html/svg.h"
#include "reports/regressions.h"
#include "reports/report.h"
#include "reports/steps.h"
#include "reports/text.h"
#include "reports/trend.h"
#include "sim/campaign/claims.h"
#include "sim/campaign/findings.h"
#include "sim/campaign/heading.h"
#include "sim/campaign/modes/figures.h"
#include "sim/campaign/recordings.h"
#include "sim/campaign/text.h"
#include "sim/campaign/units.h"
#include "sim/campaign/verdicts/conclusion.h"
#include "sim/world/trace/call_text.h"

#include <ctype.h>
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

const char *report_html_class(enum campaign_verdict verdict)
{
    bool is_open = verdict == CAMPAIGN_VERDICT_NOT_RUN || verdict == CAMPAIGN_VERDICT_NOT_FIT ||
                   verdict == CAMPAIGN_VERDICT_KNOWN || verdict == CAMPAIGN_VERDICT_DIFFERS;
    return verdict == CAMPAIGN_VERDICT_HELD || verdict == CAMPAIGN_VERDICT_MATCHES ? "good" : is_open ? "open" : "bad";
}

const char *report_html_label_class(const struct campaign_tally *tally)
{
    return campaign_qualifying_reason(tally) ? "open" : report_html_class(campaign_label_of(tally));
}

static size_t count_labelled(const struct campaign_tally *tallies, size_t count, const char *label)
{
    size_t labelled = 0;
    for (size_t i = 0; i < count; i++) {
        labelled += strcmp(campaign_label_word(&tallies[i]), label) == 0;
    }
    return labelled;
}

const char *report_html_next_open_label(const struct campaign *campaign, size_t *slot, size_t *count)
{
    while (*slot < campaign->tally_count) {
        const struct campaign_tally *tally = &campaign->tallies[(*slot)++];
        const char *label = campaign_label_word(tally);
        if (strcmp(report_html_label_class(tally), "open") == 0 &&
            count_labelled(campaign->tallies, *slot, label) == 1) {
            *count = count_labelled(campaign->tallies, campaign->tally_count, label);
            return label;
        }
    }
    return NULL;
}

bool report_html_has_failed(const struct campaign_tally *tally)
{
    return campaign_verdict_fails(campaign_verdict_of(tally));
}

void report_html_name(const char *metric, FILE *out)
{
    char *clean = report_text_clean(metric);
    for (char *at = clean; *at != '\0'; at++) {
        *at = *at == '_' ? ' ' : *at;
    }
    report_text_escape(out, clean);
    free(clean);
}

void report_html_declared_value(const char *metric, const struct campaign_declaration *declared, double value,
                                FILE *out)
{
    char text[CAMPAIGN_VALUE_TEXT_MAX];
    fputs(campaign_value_text(metric, declared, value, text), out);
}

void report_html_figure_label(const char *claim, const char *metric, FILE *out)
{
    char label[SCRIPT_TEXT_MAX];
    report_text_escape(out, campaign_figure_label(claim, metric, label, sizeof label));
}

void report_html_claim_figure(const char *claim, const struct campaign_metric *metric, FILE *out)
{
    struct campaign_quantiles all;
    char text[CAMPAIGN_VALUE_TEXT_MAX];
    campaign_metric_quantiles(metric, &all);
    fputs("<div class=\"figure\">", out);
    if (all.min != all.max) {
        report_svg_claim_distribution(claim, metric, out);
    }
    fputs("<span><b>", out);
    report_html_figure_label(claim, metric->name, out);
    fputs("</b> ", out);
    if (all.min == all.max) {
        fputs(campaign_figure_text(claim, metric, all.min, text), out);
        fprintf(out, metric->count == 1 ? " (1 value)" : ", constant (%zu values)", metric->count);
    } else {
        fprintf(out, "median %s", campaign_figure_text(claim, metric, all.median, text));
        fprintf(out, ", range %s", campaign_figure_text(claim, metric, all.min, text));
        fprintf(out, " to %s (%zu values)", campaign_figure_text(claim, metric, all.max, text), metric->count);
    }
    fputs("</span></div>\n", out);
}

/* A square for each scenario: where to look, at a glance. */
static void write_wall(const struct campaign *campaign, FILE *out)
{
    fputs("<ul class=\"wall\" aria-label=\"scenarios at a glance\">", out);
    for (size_t i = 0; i < campaign->tally_count; i++) {
        const struct campaign_tally *tally = &campaign->tallies[i];
        fprintf(out, "<li><a class=\"%s\" href=\"#%c%zu\" title=\"", report_html_label_class(tally),
                report_html_has_failed(tally) ? 'f' : 's', i + 1);
        report_text_escape(out, tally->scenario->name);
        fprintf(out, ": %s\" aria-label=\"", campaign_label_word(tally));
        report_text_escape(out, tally->scenario->name);
        fprintf(out, ": %s\"></a></li>", campaign_label_word(tally));
    }
    fputs("</ul>\n", out);
}

/* Results files of earlier versions do not name the system. */
static void write_system(const struct campaign *campaign, const char *lead, FILE *out)
{
    char heading[CAMPAIGN_HEADING_BYTES];
    campaign_heading_of_all(campaign, heading);
    if (heading[0] != '\0') {
        fputs(lead, out);
        report_text_escape(out, heading);
    }
}

static void write_totals(const struct campaign *campaign, size_t held, FILE *out)
{
    char time[32];
    campaign_text_time(campaign->time_ns, time);
    fprintf(out, "<p class=\"soft\">%zu held · %" PRIu64 " run%s · %.*s s %s · version %s, %s</p>\n",
            held, campaign->tallied, campaign->tallied == 1 ? "" : "s", (int)strcspn(time, "."), time,
            campaign_time_kind(&campaign->options->plan), report_version(), report_build());
}

/* "; 5 undecided, 1 not run" */
static void write_open_labels(const struct campaign *campaign, FILE *out)
{
    const char *lead = "; ";
    size_t slot = 0;
    size_t count = 0;
    for (const char *label; (label = report_html_next_open_label(campaign, &slot, &count)); lead = ", ") {
        bool is_plural_verb = count > 1 && strcmp(label, campaign_verdict_word(CAMPAIGN_VERDICT_NOT_FIT)) == 0;
        fprintf(out, "%s<span class=\"open\">%zu %s</span>", lead, count, is_plural_verb ? "do not apply" : label);
    }
}

static void write_verdict(const struct campaign *campaign, const struct campaign_conclusion *conclusion, FILE *out)
{
    const struct campaign_objection *deciding = campaign_deciding_objection(conclusion);
    size_t held = conclusion->held_count;
    size_t failed = conclusion->failed_count;
    bool has_modes = campaign_has_modes(campaign);
    bool has_title = has_modes || report_is_sweep(campaign);
    const char *noun = report_is_sweep(campaign) ? "point" : "scenario";
    size_t broken = campaign_claims_with_bugs(campaign);
    struct campaign_claims claims;
    campaign_claims_init(&claims, campaign);
    fputs("<header>\n<p class=\"brand\">Faultline</p>\n<h1>", out);
    if (has_modes) {
        const char *system = campaign_system(campaign);
        bool is_described = campaign->tallies[0].scenario->cluster_summary != NULL;
        fputs("What clients see when ", out);
        report_text_escape(out, is_described ? "your cluster" : system[0] != '\0' ? system : "the cluster");
        fputs(" fails</h1>\n<p class=\"answer\">", out);
    } else if (has_title) {
        report_text_escape(out, report_sweep_title(campaign));
        fputs("</h1>\n<p class=\"answer\">", out);
    }
    if (deciding) {
        fprintf(out, "<span class=\"%s\">", deciding->kind == CAMPAIGN_OBJECTION_UNFINISHED ? "open" : "bad");
        report_text_escape(out, deciding->headline);
        fputs("</span>", out);
    } else if (failed == 0 && campaign_known_runs(campaign) > 0) {
        fprintf(out, "<span class=\"open\">Known findings in %" PRIu64 " of %" PRIu64 " run%s</span>, and no new one",
                campaign_known_runs(campaign), campaign->tallied, campaign->tallied == 1 ? "" : "s");
    } else if (failed == 0 && broken > 0) {
        fprintf(out, "%zu of %zu scenario%s held, but <span class=\"open\">known bugs break %zu guarantee%s</span>", held,
                campaign->tally_count, campaign->tally_count == 1 ? "" : "s", broken, broken == 1 ? "" : "s");
    } else if (failed == 0 && held == campaign->tally_count && claims.corrected_count > 0) {
        fprintf(out, "%zu scenario%s held", held, held == 1 ? "" : "s");
    } else if (failed == 0 && held == campaign->tally_count) {
        fprintf(out, "<span class=\"good\">%s held</span>: %zu %s%s",
                held == 1 ? "It" : "All", held, noun, held == 1 ? "" : "s");
    } else {
        fprintf(out, "<span class=\"%s\">%zu of %zu %s%s %s</span>",
                failed > 0 ? "bad" : "open", failed > 0 ? failed : held, campaign->tally_count, noun,
                campaign->tally_count == 1 ? "" : "s", failed > 0 ? "failed" : "held");
    }
    write_system(campaign, " on ", out);
    write_open_labels(campaign, out);
    if (claims.corrected_count > 0) {
        char headline[SCRIPT_TEXT_MAX];
        fprintf(out, "; <span class=\"open\">%s</span>", campaign_corrections_headline(&claims, headline));
    }
    fputs(has_title ? ".</p>\n" : "</h1>\n", out);
    if (!has_modes) {
        write_totals(campaign, held, out);
    }
    for (size_t i = 0; i < conclusion->objection_count; i++) {
        const struct campaign_objection *objection = &conclusion->objections[i];
        bool is_in_answer = has_modes && campaign_objection_is_diagnosis(objection);
        if (objection->kind != CAMPAIGN_OBJECTION_UNFINISHED && !is_in_answer) {
            fprintf(out, "<p><span class=\"tag bad\">%s</span> ", campaign_verdict_word(objection->verdict));
            report_text_escape(out, objection->sentence);
            fputs("</p>\n", out);
        }
    }
    for (size_t i = 0; i < report_text_unfinished_count(campaign); i++) {
        char *line = report_text_unfinished(campaign, i);
        fputs(campaign_is_unfinished(campaign) ? "<p><span class=\"tag bad\">not judged</span> " : "<p>Left out: ", out);
        report_text_escape(out, line);
        fputs("</p>\n", out);
        free(line);
    }
    report_html_introduction(campaign, &claims, out);
    campaign_claims_release(&claims);
    (has_modes ? report_html_table : write_wall)(campaign, out);
    report_html_locks(campaign, out);
    if (broken > 0) {
        report_html_broken_claims(campaign, out);
    }
    fputs("</header>\n<main>\n", out);
}

void report_html_page(const struct campaign *campaign, const struct report_files *files, FILE *out)
{
    struct campaign_conclusion conclusion = campaign_conclude(campaign);
    const struct campaign_objection *deciding = campaign_deciding_objection(&conclusion);
    size_t held = conclusion.held_count;
    fputs("<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">\n"
          "<meta name=\"viewport\" content=\"width=device-width,initial-scale=1\">\n"
          "<title>Faultline: ",
          out);
    if (deciding) {
        report_text_escape(out, deciding->headline);
    } else {
        fprintf(out, "%zu of %zu held", held, campaign->tally_count);
    }
    write_system(campaign, " on ", out);
    fputs("</title>\n<style>\n", out);
    (void)fwrite(report_campaign_style, 1, report_campaign_style_size, out);
    fputs("</style></head>\n<body>\n", out);
    write_verdict(campaign, &conclusion, out);
    if (report_is_sweep(campaign)) {
        report_html_experiments(campaign, files, out);
    }
    report_steps_html(campaign, out);
    report_html_failures(campaign, out);
    if (campaign->changes) {
        report_regressions_html(campaign->changes, out);
    }
    if (campaign_has_modes(campaign)) { /* The answer comes first, and the counts after it. */
        report_html_modes(campaign, files, out);
        fputs("<h2 id=\"ran\">What ran</h2>\n", out);
        write_totals(campaign, held, out);
        write_wall(campaign, out);
    }
    report_html_limits(campaign, out);
    if (files->trend) {
        report_trend_html(files->trend, out);
    }
    if (files->model) {
        report_html_model(campaign, files->model, out);
    }
    if (!campaign_has_modes(campaign)) {
        report_html_modes(campaign, files, out);
    }
    report_html_scenarios(campaign, out);
    if (campaign->options->functions) {
        report_functions_html(campaign->options->functions, out);
    }
    bool is_folded = campaign_has_modes(campaign); /* The pictures make that page long enough. */
    fputs(is_folded ? "<details class=\"fold\"><summary>fault coverage and provenance</summary>\n" : "", out);
    if (!report_is_sweep(campaign)) {
        report_html_coverage(campaign, out);
    }
    report_html_origin(campaign, out);
    fputs(is_folded ? "</details>\n" : "", out);
    fputs("</main>\n", out);
    report_html_runs(campaign, out);
    fputs("<script>\n", out);
    (void)fwrite(report_campaign_script, 1, report_campaign_script_size, out);
    fputs("</script>\n</body></html>\n", out);
}
