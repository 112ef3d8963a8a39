/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/html/anomaly.h"
#include "reports/html/html.h"
#include "reports/html/html_modes.h"
#include "reports/html/html_runs.h"
#include "reports/html/svg.h"
#include "reports/text.h"
#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/recordings.h"
#include "sim/campaign/text.h"
#include "sim/campaign/timeline/ring.h"
#include "sim/campaign/timeline/row_kind.h"
#include "sim/campaign/timeline/script/print.h"
#include "sim/campaign/timeline/why.h"
#include "sim/campaign/verdicts/reasons.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { SEEDS = 12 };

/* A statement stands for the faults that it says itself, whose rows follow it. */
static const char *class_of(const struct campaign_failure *failure, const json_t *marks, size_t slot)
{
    const struct campaign_event *rows = failure->events;
    if (rows[slot].kind != CAMPAIGN_ROW_STATEMENT) {
        return report_fault_marks_class(marks, &rows[slot]);
    }

    for (size_t next = slot + 1; next < failure->event_count && rows[next].is_restated; next++) {
        if (strcmp(report_fault_marks_class(marks, &rows[next]), "fault") == 0) {
            return "statement fault";
        }
    }
    return "statement";
}

static void write_reasons(const struct campaign_failure *failure, FILE *out)
{
    size_t start = campaign_why_start(failure->events, failure->event_count);
    if (start == failure->event_count) {
        return;
    }

    fputs("<ol class=\"why\" aria-label=\"why it failed\">\n", out);
    for (size_t slot = start; slot < failure->event_count; slot++) {
        fprintf(out, "<li>%*s", 2 * failure->events[slot].depth, "");
        report_text_escape(out, failure->events[slot].text);
        fputs("</li>\n", out);
    }
    fputs("</ol>\n", out);
}

/* One row per event, and then the diagnosis. */
static void write_timeline(const struct campaign_failure *failure, FILE *out)
{
    uint32_t digits = campaign_events_digits(failure->events, failure->event_count);
    bool is_view = campaign_rows_are_view(failure->events, failure->event_count);
    json_t *marks = report_fault_marks(failure->activity);
    fputs("<ol class=\"story\" aria-label=\"failure timeline\">\n", out);
    for (size_t i = 0; i < failure->event_count; i++) {
        const struct campaign_event *event = &failure->events[i];
        if (event->is_restated || event->kind == CAMPAIGN_ROW_REASON) {
            continue;
        }

        char when[32];
        campaign_text_time(event->time_ns, when);
        fprintf(out, "<li class=\"%s%s\"><span class=\"when\">%.*s s</span><span class=\"who\">",
                class_of(failure, marks, i), is_view && event->is_marked ? " marked" : "",
                (int)(strlen(when) - 10 + digits), when);
        if (campaign_row_is_event(event)) {
            report_text_escape(out, campaign_row_name(event));
        } else if (event->line != 0) {
            fprintf(out, "line %" PRIu32, event->line);
        }
        fprintf(out, "</span><span>%*s", 2 * event->depth, "");
        report_text_escape(out, event->text);
        fputs("</span></li>\n", out);
    }
    fputs("</ol>\n", out);
    json_decref(marks);
    write_reasons(failure, out);
}

static bool has_checker(const struct campaign_failure *failure)
{
    return failure->kind == CAMPAIGN_VIOLATED || failure->kind == CAMPAIGN_SHOWN;
}

void report_html_sentence(const struct campaign_failure *failure, FILE *out)
{
    char *what = report_text_sentence(failure);
    fprintf(out, "<span class=\"sentence\"><b%s>%s:</b> ",
            failure->kind == CAMPAIGN_SHOWN ? " class=\"open\"" : "",
            has_checker(failure) ? check_info(failure->judge)->name : report_text_kind(failure->kind));
    report_text_escape(out, what);
    fputs("</span>\n", out);
    free(what);
}

void report_html_failure(const struct campaign *campaign, const struct campaign_tally *tally,
                         const struct campaign_failure *failure, uint32_t diagram, FILE *out)
{
    char *replay = report_text_replay(campaign, tally->scenario, failure->seed);
    fputs("<p class=\"soft\">", out);
    report_text_escape(out, exhaust_run_name(tally->scenario, failure->seed).text);
    if (has_checker(failure)) {
        char when[32];
        campaign_text_time(failure->time_ns, when);
        fprintf(out, " · at %s of %s time · property: %s", when, campaign_time_kind(&campaign->options->plan),
                check_info(failure->judge)->promise);
    }
    fputs("</p>\n<div class=\"replay\"><span>replay it:</span><pre tabindex=\"0\">", out);
    report_text_escape(out, replay);
    fputs("</pre><button class=\"copy\" hidden=\"hidden\">copy</button></div>\n", out);
    free(replay);
    if (failure->event_count > 0) {
        write_timeline(failure, out);
        report_svg_timeline(failure, out);
    }
    report_html_activity(failure->activity, out);
    char *anomaly = has_checker(failure) ? report_anomaly_svg(failure) : NULL;
    if (anomaly) {
        fprintf(out, "<div class=\"anomaly\" tabindex=\"0\">%s</div>\n", anomaly);
        free(anomaly);
    }
    if (failure->stacks) {
        fputs("<details><summary>stacks at the end</summary><pre class=\"log\" tabindex=\"0\">", out);
        report_text_escape(out, failure->stacks);
        fputs("</pre></details>\n", out);
    }
    if (failure->log) {
        fputs("<details><summary>end of the log</summary><pre class=\"log\" tabindex=\"0\">", out);
        report_text_escape(out, failure->log);
        fputs("</pre></details>\n", out);
    }
    if (diagram > 0) {
        fprintf(out,
                "<div><button class=\"diagram\" data-run=\"%" PRIu32
                "\" aria-expanded=\"false\" hidden=\"hidden\">show run diagram</button></div>\n",
                diagram);
    }
}

static void write_seeds(const struct campaign_tally *tally, FILE *out)
{
    if (tally->runs == 1 || tally->scenario->exhaust) {
        return;
    }
    fprintf(out, "<p class=\"soft\">%zu%s of %" PRIu64 " seeds:", tally->failed_seed_count,
            tally->failed_seed_count == CAMPAIGN_SEEDS_MAX ? " or more" : "", tally->runs);
    for (size_t i = 0; i < tally->failed_seed_count && i < SEEDS; i++) {
        fprintf(out, " %" PRIu64, tally->failed_seeds[i]);
    }
    fprintf(out, "%s</p>\n", tally->failed_seed_count > SEEDS ? " …" : "");
}

/* All that fails the scenario, beside the run that its card shows. */
static void write_failing_reasons(const struct campaign_tally *tally, const struct campaign_failure *shown,
                                  FILE *out)
{
    for (const struct campaign_verdict_reason *reason = NULL;
         campaign_reasons_next(tally->reasons, &reason);) {
        if (!campaign_reason_fails(reason) || (shown && reason->failure == shown)) {
            continue;
        }

        bool is_unmet = campaign_reason_row(reason->kind)->form == CAMPAIGN_FORM_DEMAND;
        fprintf(out, "<p class=\"sentence\"><b>%s:</b> ", is_unmet ? "unmet" : campaign_reason_label(reason));
        report_text_escape(out, reason->sentence);
        fputs("</p>\n", out);
        if (reason->verdict == CAMPAIGN_VERDICT_NOT_JUDGED) {
            fprintf(out, "<p class=\"soft\">What to do: %s.</p>\n", reason->remedy->advice);
        }
    }
}

static void write_untrue_conditions(const struct campaign_tally *tally, FILE *out)
{
    for (size_t i = 0; i < tally->sometimes_count; i++) {
        const struct campaign_failure *instead = tally->sometimes[i].instead;
        if (instead && instead->event_count > 0) {
            fprintf(out, "<p class=\"soft\">Events in seed %" PRIu64 ":</p>\n", instead->seed);
            write_timeline(instead, out);
        }
    }
}

static const char *why_undrawn(const struct campaign *campaign, const struct campaign_tally *tally,
                               uint32_t place)
{
    return place > REPORT_HTML_DIAGRAMS   ? "only the first failing scenarios have one"
           : campaign->options->plan.core ? "this page has none for an external core"
           : campaign->stopped != 0       ? "the campaign was stopped"
           : tally->file                  ? "the run is too long to repeat for this page"
                                          : "the results file has none, and the run cannot be repeated here";
}

void report_html_failures(const struct campaign *campaign, FILE *out)
{
    uint32_t count = 0;
    for (size_t i = 0; i < campaign->tally_count; i++) {
        const struct campaign_tally *tally = &campaign->tallies[i];
        const struct campaign_failure *first = report_html_first_failure(tally);
        if (!report_html_has_failed(tally)) {
            continue;
        }
        if (count++ == 0) {
            fputs("<h2 id=\"failures\">Failures</h2>\n", out);
        }
        fprintf(out, "<details class=\"card failure\" id=\"f%zu\"%s><summary class=\"head\"><h3>", i + 1,
                count == 1 ? " open=\"open\"" : "");
        report_text_escape(out, tally->scenario->name);
        fprintf(out, "</h3><span class=\"tag bad\">%s</span>\n",
                campaign_verdict_word(campaign_verdict_of(tally)));
        if (first) {
            report_html_sentence(first, out);
        }
        fputs("</summary>\n", out);
        if (first) {
            bool is_drawn = count <= REPORT_HTML_DIAGRAMS && report_html_has_diagram(campaign, tally);
            report_html_failure(campaign, tally, first, is_drawn ? count : 0, out);
            if (!is_drawn && first->kind == CAMPAIGN_VIOLATED) {
                fprintf(out,
                        "<p class=\"soft\">No run diagram: %s. Add <code>--html run.html</code> to the "
                        "command above to draw it.</p>\n",
                        why_undrawn(campaign, tally, count));
            }
            write_seeds(tally, out);
        }
        write_failing_reasons(tally, first, out);
        write_untrue_conditions(tally, out);
        fprintf(out, "<p><a href=\"#s%zu\">scenario details</a></p></details>\n", i + 1);
    }
}
