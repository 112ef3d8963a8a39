/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/html/html.h"
#include "reports/html/svg.h"
#include "reports/text.h"
#include "sim/base/memory.h"
#include "sim/campaign/checkers.h"
#include "sim/campaign/coverage.h"
#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/findings.h"
#include "sim/campaign/recordings.h"
#include "sim/campaign/text.h"
#include "sim/campaign/verdicts/reasons.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { FAILURES = 4, UNFOLDED_MAX = 12 };

static void write_words(const char *what, const char *const *words, FILE *out)
{
    if (!words || !words[0]) {
        return;
    }
    fprintf(out, "<p class=\"soft\">%s", what);
    for (; *words; words++) {
        fputs(" ", out);
        report_text_escape(out, *words);
        fputs(words[1] ? "," : "", out);
    }
    fputs("</p>\n", out);
}

static void write_tagged(const char *colour, const char *label, const char *sentence, FILE *out)
{
    fprintf(out, "<p><span class=\"tag %s\">%s</span> ", colour, label);
    report_text_escape(out, sentence);
    fputs("</p>\n", out);
}

/* Failed runs follow in full. */
static void write_reasons(const struct campaign_tally *tally, FILE *out)
{
    for (const struct campaign_verdict_reason *reason = NULL;
         campaign_reasons_next(tally->reasons, &reason);) {
        if (!reason->failure) {
            write_tagged(campaign_reason_fails(reason) ? "bad" : "open", campaign_reason_label(reason),
                         reason->sentence, out);
        }
    }

    struct campaign_demand demand;
    for (size_t slot = 0; campaign_next_met_demand(tally, &slot, &demand);) {
        write_tagged("good", campaign_demand_verdict(demand.state), demand.sentence, out);
    }
}

static void write_metrics(const struct campaign_tally *tally, FILE *out)
{
    if (tally->metric_count == 0) {
        return;
    }
    fputs("<div class=\"wide\" tabindex=\"0\" role=\"region\" "
          "aria-label=\"metrics\"><table><tr><th>metric</th><th>median</th><th>min</th><th>max</th><th>p90</"
          "th><th>p99</th><th class=\"text\">distribution</th><th class=\"text\">by seed</th></tr>\n",
          out);
    for (size_t i = 0; i < tally->metric_count; i++) {
        const struct campaign_metric *metric = &tally->metrics[i];
        struct campaign_quantiles all;
        campaign_metric_quantiles(metric, &all);
        const double figures[] = {all.median, all.min, all.max, all.p90, all.p99};
        fputs("<tr><td>", out);
        report_html_name(metric->name, out);
        fputs("</td>", out);
        for (size_t j = 0; j < sizeof figures / sizeof figures[0]; j++) {
            fputs("<td>", out);
            report_html_declared_value(metric->name, &metric->declared, figures[j], out);
            fputs("</td>", out);
        }
        fputs("<td>", out);
        if (all.min != all.max) {
            report_svg_distribution(metric, out);
        }
        fputs("</td><td>", out);
        if (all.min != all.max) {
            report_svg_seeds(metric, out);
        }
        fputs("</td></tr>\n", out);
    }
    fputs("</table></div>\n", out);
}

/* Collapsed details: unexercised checkers, coverage and the longest runs. */
static void write_tail(const struct campaign *campaign, const struct campaign_tally *tally, FILE *out)
{
    bool has_any = false;
    char time[32];
    campaign_text_time(tally->time_ns, time);
    fprintf(out,
            "<details class=\"more\"><summary>run statistics</summary>\n"
            "<p class=\"soft\">%s %s · %" PRIu64 " steps",
            time, campaign_time_kind(&campaign->options->plan), tally->events);
    if (tally->lease_margin_ns != INT64_MAX) {
        fprintf(out, " · smallest lease margin %.6g s", (double)tally->lease_margin_ns / 1e9);
    }
    fputs("</p>\n", out);
    if (campaign_checkers_are_known(tally->checkers)) {
        char text[CAMPAIGN_CHECKERS_TEXT_MAX];
        fprintf(out, "<p class=\"soft\">Checkers: %s.</p>\n", campaign_checkers_text(tally->checkers, text));
    }
    if (tally->checkers.black_box != 0) {
        report_html_evidence(tally, out);
    }
    for (int i = 0; i < CHECK_COUNT; i++) {
        if (tally->armed[i] == 0 && !(campaign_checkers_absent(tally->checkers) >> i & 1)) {
            fprintf(out, "%s%s", has_any ? ", " : "<p class=\"soft\">Checkers not exercised: ",
                    check_info((enum check_judge)i)->name);
            has_any = true;
        }
    }
    fputs(has_any ? "</p>\n" : "", out);
    struct campaign_coverage coverage = campaign_coverage(tally);
    if (coverage.on_roles > 0 || coverage.on_kinds > 0) {
        fprintf(out,
                "<p class=\"soft\">Fault coverage: %" PRIu32 " of %" PRIu32
                " fault and role pairs, and %" PRIu32 " of %" PRIu32 " fault and message type pairs.</p>\n",
                coverage.on_roles, coverage.on_roles_possible, coverage.on_kinds, coverage.on_kinds_possible);
    }
    for (size_t i = 0; i < CAMPAIGN_LONGEST && tally->longest[i].events > 0; i++) {
        char *replay = report_text_replay(campaign, tally->scenario, tally->longest[i].seed);
        fprintf(out, "%s%" PRIu64 " steps  ",
                i == 0 ? "<p class=\"soft\">Longest runs:</p><pre tabindex=\"0\">" : "\n",
                tally->longest[i].events);
        report_text_escape(out, replay);
        free(replay);
    }
    fputs(tally->longest[0].events > 0 ? "</pre>\n" : "", out);
    fputs("</details>\n", out);
}

static void write_run_count(const struct campaign_tally *tally, enum campaign_verdict verdict, FILE *out)
{
    if (tally->shown > 0) {
        fprintf(out, "%" PRIu64 " of %" PRIu64 " showed the hazard", tally->shown, tally->runs);
    } else if (verdict == CAMPAIGN_VERDICT_KNOWN) {
        fprintf(out, "%" PRIu64 " of %" PRIu64 " had known findings", tally->known, tally->runs);
    } else if (verdict == CAMPAIGN_VERDICT_VIOLATED && tally->violated == 0) {
        fprintf(out, "an expectation over its %" PRIu64 " runs failed", tally->runs);
    } else if (campaign_qualifying_reason(tally)) {
        fprintf(out, "%" PRIu64 " run%s", tally->runs, tally->runs == 1 ? "" : "s");
    } else {
        fprintf(out, "%" PRIu64 " of %" PRIu64 " held", tally->held, tally->runs);
    }
}

static void write_scenario(const struct campaign *campaign, size_t slot, FILE *out)
{
    const struct campaign_tally *tally = &campaign->tallies[slot];
    enum campaign_verdict verdict = campaign_verdict_of(tally);
    const char *colour = report_html_label_class(tally);
    const char *label = campaign_label_word(tally);
    fprintf(out, "<details class=\"scenario\" id=\"s%zu\" data-verdict=\"%s\" data-file=\"", slot + 1,
            strcmp(colour, "open") == 0 ? label : colour);
    report_text_escape(out, tally->scenario->file);
    fprintf(out, "\"><summary><span class=\"tag %s\">%s</span><span class=\"name\">", colour, label);
    report_text_escape(out, tally->scenario->name);
    fputs("</span><span class=\"soft\">", out);
    write_run_count(tally, verdict, out);
    fputs("</span></summary>\n<div>\n", out);
    if (tally->scenario->note) {
        fputs("<p class=\"note\">", out);
        report_text_escape(out, tally->scenario->note);
        fputs("</p>\n", out);
    }
    write_words("claims", tally->scenario->claims, out);
    write_words("tags", tally->scenario->tags, out);
    write_reasons(tally, out);
    write_metrics(tally, out);
    for (size_t i = 0; i < tally->finding_count; i++) {
        char finding[SCRIPT_TEXT_MAX];
        fputs("<p class=\"note\">", out);
        report_text_escape(out, campaign_finding_text(&tally->findings[i], finding));
        fputs("</p>\n", out);
    }
    for (size_t i = 0; i < tally->failure_count; i++) {
        const struct campaign_failure *failure = &tally->failures[i];
        if (i >= FAILURES && !failure->is_first) {
            continue;
        }
        fprintf(out, "<details class=\"more\"><summary>%s with seed %" PRIu64 "</summary>\n",
                report_text_kind(failure->kind), exhaust_seed_of(tally->scenario, failure->seed));
        report_html_sentence(failure, out);
        report_html_failure(campaign, tally, failure, 0, out);
        fputs("</details>\n", out);
    }
    write_tail(campaign, tally, out);
    fputs("</div></details>\n", out);
}

void report_html_scenarios(const struct campaign *campaign, FILE *out)
{
    const char *file = "";
    bool is_folded = campaign->tally_count > UNFOLDED_MAX;
    fputs("<h2 id=\"scenarios\">Scenarios</h2>\n", out);
    if (is_folded) { /* What failed is at the top of the page. */
        fprintf(out, "<details class=\"fold\"><summary>all %zu scenarios, with their metrics</summary>\n",
                campaign->tally_count);
    }
    fputs("<div class=\"tools\" id=\"tools\" role=\"search\" hidden=\"hidden\"><input id=\"search\" "
          "type=\"search\" placeholder=\"find a name, "
          "claim or metric ( / )\" aria-label=\"find scenarios\"/>"
          "<button data-verdict=\"all\" aria-pressed=\"true\">all</button>"
          "<button data-verdict=\"bad\" aria-pressed=\"false\">failed</button>",
          out);
    size_t slot = 0;
    for (const char *label; (label = report_html_next_open_label(campaign, &slot, &(size_t){0}));) {
        fprintf(out, "<button data-verdict=\"%s\" aria-pressed=\"false\">%s</button>", label, label);
    }
    fputs("<button data-verdict=\"good\" aria-pressed=\"false\">held</button>"
          "<span class=\"soft\" id=\"count\" role=\"status\"></span></div>\n",
          out);
    for (size_t i = 0; i < campaign->tally_count; i++) {
        if (strcmp(campaign->tallies[i].scenario->file, file) != 0) {
            file = campaign->tallies[i].scenario->file;
            fputs("<h3 class=\"file\">", out);
            report_text_escape(out, file);
            fputs("</h3>\n", out);
        }
        write_scenario(campaign, i, out);
    }
    fputs(is_folded ? "</details>\n" : "", out);
}

/* --- coverage --- */

/* An impossible pair is blank; a zero is highlighted. */
static void write_cell(uint64_t count, bool is_possible, FILE *out)
{
    if (count > 0) {
        fprintf(out, "<td>%" PRIu64 "</td>", count);
    } else {
        fputs(is_possible ? "<td class=\"gap\">0</td>" : "<td class=\"never\"></td>", out);
    }
}

static void write_faults(const struct campaign_tally *all, FILE *out)
{
    fputs("<div class=\"wide\" tabindex=\"0\" role=\"region\" aria-label=\"faults by role\"><table "
          "class=\"matrix\"><tr>"
          "<th scope=\"row\">fault</th>",
          out);
    for (int role = 0; role < SIM_STATION_COUNT; role++) {
        fprintf(out, "<th>%s</th>", sim_station_text((enum sim_station)role));
    }
    fputs("</tr>\n", out);
    for (int fault = 0; fault < SIM_FAULT_COUNT; fault++) {
        fprintf(out, "<tr><th scope=\"row\">%s</th>", sim_fault_text((enum sim_fault)fault));
        for (int role = 0; role < SIM_STATION_COUNT; role++) {
            write_cell(all->faults[fault][role],
                       campaign_fault_is_possible(all, (uint32_t)fault, (uint32_t)role), out);
        }
        fputs("</tr>\n", out);
    }
    fputs("</table></div>\n", out);
}

static void write_frames(const struct campaign_tally *all, FILE *out)
{
    fputs("<div class=\"wide\" tabindex=\"0\" role=\"region\" aria-label=\"faults by message\"><table "
          "class=\"matrix\"><tr>"
          "<th scope=\"row\">message</th>",
          out);
    for (int fault = 0; fault < SIM_FRAME_COUNT; fault++) {
        fprintf(out, "<th>%s</th>", sim_frame_fault_text((enum sim_frame_fault)fault));
    }
    fputs("<th>passed</th></tr>\n", out);
    for (uint32_t message = 0; message < SIM_MESSAGE_COUNT; message++) {
        uint64_t passed = campaign_passed_total(all, message);
        if (passed == 0) {
            continue;
        }
        fprintf(out, "<tr><th scope=\"row\">%s</th>", sim_coverage_message_text(message));
        for (int fault = 0; fault < SIM_FRAME_COUNT; fault++) {
            write_cell(all->frames[fault][message],
                       campaign_frame_fault_is_possible(all, (uint32_t)fault, message), out);
        }
        fprintf(out, "<td>%" PRIu64 "</td></tr>\n", passed);
    }
    fputs("</table></div>\n", out);
}

/* Sums over all scenarios, so a gap is a pair that no run covered. */
void report_html_coverage(const struct campaign *campaign, FILE *out)
{
    struct campaign_tally *all = sim_allocate(sizeof *all);
    for (size_t i = 0; i < campaign->tally_count; i++) {
        const struct campaign_tally *tally = &campaign->tallies[i];
        all->is_server = tally->is_server && (i == 0 || all->is_server);
        for (uint32_t j = 0; j < SIM_FAULT_COUNT * SIM_STATION_COUNT; j++) {
            (&all->faults[0][0])[j] += (&tally->faults[0][0])[j];
        }
        for (uint32_t j = 0; j < SIM_FRAME_COUNT * SIM_MESSAGE_COUNT; j++) {
            (&all->frames[0][0])[j] += (&tally->frames[0][0])[j];
        }
        for (uint32_t j = 0; j < SIM_MESSAGE_COUNT * SIM_STATION_COUNT * SIM_STATION_COUNT; j++) {
            (&all->passed[0][0][0])[j] += (&tally->passed[0][0][0])[j];
        }
    }
    struct campaign_coverage sum = campaign_coverage(all);
    if (sum.on_roles > 0 || sum.on_kinds > 0) {
        fprintf(out,
                "<h2 id=\"coverage\">Fault coverage</h2>\n"
                "<section class=\"card\">\n"
                "<p>%" PRIu32 " of %" PRIu32 " fault and role pairs, %" PRIu32 " of %" PRIu32
                " fault and message type pairs. Gaps are highlighted; impossible pairs are blank.</p>\n",
                sum.on_roles, sum.on_roles_possible, sum.on_kinds, sum.on_kinds_possible);
        fputs("<details class=\"more\"><summary>by role</summary>\n", out);
        write_faults(all, out);
        fputs("</details>\n<details class=\"more\"><summary>by message type</summary>\n", out);
        write_frames(all, out);
        fputs("</details></section>\n", out);
    }
    free(all);
}
