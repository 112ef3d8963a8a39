/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/ci/reason.h"
#include "reports/commands.h"
#include "reports/regressions.h"
#include "reports/report.h"
#include "reports/steps.h"
#include "reports/text.h"
#include "reports/xml.h"
#include "sim/campaign/checkers.h"
#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/findings.h"
#include "sim/campaign/limits.h"
#include "sim/campaign/modes/advice.h"
#include "sim/campaign/not_run.h"
#include "sim/campaign/verdicts/command_reasons.h"
#include "sim/campaign/verdicts/conclusion.h"
#include "sim/campaign/verdicts/verdict.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static void count_attribute(struct report_xml *writer, const char *name, uint64_t value)
{
    char text[24];
    (void)snprintf(text, sizeof text, "%" PRIu64, value);
    report_xml_attribute(writer, name, text);
}

/* Simulated seconds. */
static void time_attribute(struct report_xml *writer, uint64_t time_ns)
{
    char text[40];
    (void)snprintf(text, sizeof text, "%" PRIu64 ".%03" PRIu64, time_ns / 1000000000,
                   time_ns / 1000000 % 1000);
    report_xml_attribute(writer, "time", text);
}

static void property(struct report_xml *writer, const char *name, const char *value)
{
    report_xml_open(writer, "property");
    report_xml_attribute(writer, "name", name);
    report_xml_attribute(writer, "value", value);
    report_xml_close(writer);
}

static void count_property(struct report_xml *writer, const char *name, uint64_t value)
{
    char text[24];
    (void)snprintf(text, sizeof text, "%" PRIu64, value);
    property(writer, name, text);
}

/* Jenkins reads only the first failure of a case, so that one ends with all else that the scenario has violated. */
static void write_other_findings(struct report_xml *writer, const struct campaign *campaign,
                                 const struct campaign_tally *tally, const struct campaign_failure *first)
{
    for (const struct campaign_failure *other = first + 1; other < tally->failures + tally->failure_count;
         other++) {
        if (other->kind == CAMPAIGN_VIOLATED && other->is_first) {
            char *story = report_text_story(campaign, tally, other);
            report_xml_text(writer, "\nanother finding:\n");
            report_xml_text(writer, story);
            free(story);
        }
    }
}

static void write_reason_as_text(struct report_xml *writer, const struct campaign_verdict_reason *reason)
{
    report_xml_text(writer, "\n");
    report_xml_text(writer, campaign_reason_label(reason));
    report_xml_text(writer, ": ");
    report_xml_text(writer, reason->sentence);
}

/* `shown` may be NULL. */
static void write_unmet_requirements(struct report_xml *writer, const struct campaign_tally *tally,
                                     const struct campaign_verdict_reason *shown)
{
    for (const struct campaign_verdict_reason *reason = NULL;
         campaign_reasons_next(tally->reasons, &reason);) {
        if (reason != shown && !reason->failure && reason->verdict == CAMPAIGN_VERDICT_VIOLATED) {
            write_reason_as_text(writer, reason);
        }
    }
}

/* A finding about the cluster is a failure; a run that could not be judged an error. */
static void write_failure(struct report_xml *writer, const struct campaign *campaign,
                          const struct campaign_tally *tally, const struct campaign_failure *failure,
                          bool is_first)
{
    bool is_finding = failure->kind == CAMPAIGN_VIOLATED;
    char *what = report_text_failure(failure);
    char *text = report_text_story(campaign, tally, failure);
    report_xml_open(writer, is_finding ? "failure" : "error");
    report_xml_attribute(writer, "message", what);
    report_xml_attribute(writer, "type",
                         is_finding ? check_info(failure->judge)->name : report_text_kind(failure->kind));
    report_xml_text(writer, text);
    if (is_first && is_finding) {
        write_other_findings(writer, campaign, tally, failure);
        write_unmet_requirements(writer, tally, NULL);
    }
    report_xml_close(writer);
    free(text);
    free(what);
}

/* A reason that belongs to no single run. */
static void write_reason(struct report_xml *writer, const struct campaign *campaign,
                         const struct campaign_tally *tally, const struct campaign_verdict_reason *reason,
                         bool is_first)
{
    bool is_unmet = reason->verdict == CAMPAIGN_VERDICT_VIOLATED;
    report_xml_open(writer, is_unmet ? "failure" : "error");
    report_xml_attribute(writer, "message", reason->sentence);
    report_xml_attribute(writer, "type", is_unmet ? "unmet" : "not judged");
    char *replay = is_unmet ? report_next_step(&campaign->options->plan, tally, NULL, CAMPAIGN_STEP_REPLAY) : NULL;
    if (replay) {
        report_xml_text(writer, "replay it with\n  ");
        report_xml_text(writer, replay);
        report_xml_text(writer, "\n");
    }
    free(replay);
    if (is_first && is_unmet) {
        write_unmet_requirements(writer, tally, reason);
    }
    report_xml_close(writer);
}

/* How many seeds, and what they measured. */
static void write_figures(struct report_xml *writer, const struct campaign *campaign,
                          const struct campaign_tally *tally)
{
    char text[96];
    (void)snprintf(text, sizeof text, "%" PRIu64 " %s%s", tally->runs, exhaust_run_noun(tally->scenario),
                   tally->runs == 1 ? "" : "s");
    report_xml_text(writer, text);
    if (tally->scenario->exhaust) {
        char *steps = report_steps_text(campaign, tally);
        report_xml_text(writer, "\n");
        report_xml_text(writer, steps);
        free(steps);
    }
    for (size_t i = 0; i < tally->metric_count; i++) {
        struct campaign_quantiles all;
        campaign_metric_quantiles(&tally->metrics[i], &all);
        report_xml_text(writer, "\n");
        report_xml_text(writer, tally->metrics[i].name);
        (void)snprintf(text, sizeof text, ": median %.6g, p99 %.6g, max %.6g", all.median, all.p99, all.max);
        report_xml_text(writer, text);
    }
    for (const struct campaign_verdict_reason *reason = NULL; campaign_reasons_next(tally->reasons, &reason);) {
        if (!reason->failure && reason->verdict != CAMPAIGN_VERDICT_VIOLATED) {
            write_reason_as_text(writer, reason);
        }
    }
    for (size_t i = 0; i < tally->finding_count; i++) {
        char finding[SCRIPT_TEXT_MAX];
        report_xml_text(writer, "\n");
        report_xml_text(writer, campaign_finding_text(&tally->findings[i], finding));
    }
    for (size_t i = 0; i < tally->limit_count; i++) {
        char limit[SCRIPT_TEXT_MAX];
        report_xml_text(writer, "\n");
        report_xml_text(writer, campaign_limit_text(&tally->limits[i], limit));
    }
    if (campaign_checkers_are_known(tally->checkers)) {
        char checkers[CAMPAIGN_CHECKERS_TEXT_MAX];
        report_xml_text(writer, "\ncheckers: ");
        report_xml_text(writer, campaign_checkers_text(tally->checkers, checkers));
    }
}

/* It has no failure so far, but its remaining seeds might have had one. */
static bool is_cut_short(const struct campaign_tally *tally)
{
    enum campaign_verdict verdict = campaign_verdict_of(tally);
    return tally->is_incomplete && (verdict == CAMPAIGN_VERDICT_HELD || verdict == CAMPAIGN_VERDICT_KNOWN);
}

static bool is_skipped(const struct campaign_tally *tally)
{
    return tally->runs == tally->inapplicable || (campaign_is_untested(tally) && !is_cut_short(tally));
}

static bool is_failed(const struct campaign_tally *tally)
{
    return campaign_verdict_of(tally) == CAMPAIGN_VERDICT_VIOLATED;
}

/* Jenkins shows only a case's first error, even if it has failures. Those of a failed case therefore become text. */
static void write_errors_as_text(struct report_xml *writer, const struct campaign *campaign,
                                 const struct campaign_tally *tally)
{
    for (size_t i = 0; i < tally->failure_count; i++) {
        const struct campaign_failure *failure = &tally->failures[i];
        if (failure->kind != CAMPAIGN_SHOWN && failure->kind != CAMPAIGN_VIOLATED) {
            char *story = report_text_story(campaign, tally, failure);
            report_xml_text(writer, "\n");
            report_xml_text(writer, story);
            free(story);
        }
    }
}

/* A warning is no test, so those of the command line join the output of the first case. */
static void write_command_warnings(struct report_xml *writer, const struct campaign *campaign)
{
    struct campaign_reasons *list = campaign_command_reasons(campaign);
    for (const struct campaign_verdict_reason *reason = NULL; campaign_reasons_next(list, &reason);) {
        if (campaign_reason_is_warning(reason) && !reason->is_restated) {
            write_reason_as_text(writer, reason);
        }
    }
    campaign_reasons_free(list);
}

static void write_case(struct report_xml *writer, const struct campaign *campaign,
                       const struct campaign_tally *tally)
{
    report_xml_open(writer, "testcase");
    report_xml_attribute(writer, "classname", tally->scenario->file);
    report_xml_attribute(writer, "name", tally->scenario->name);
    time_attribute(writer, tally->time_ns);
    if (is_skipped(tally)) {
        report_xml_open(writer, "skipped");
        if (campaign_is_untested(tally)) {
            report_xml_attribute(writer, "message", "not tested");
        } else if (campaign_why_not_run(tally)) {
            report_xml_attribute(writer, "message", campaign_why_not_run(tally));
        }
        report_xml_close(writer);
    }
    size_t written_count = 0;
    for (size_t i = 0; i < tally->failure_count; i++) {
        if (tally->failures[i].kind == CAMPAIGN_VIOLATED ||
            (tally->failures[i].kind != CAMPAIGN_SHOWN && !is_failed(tally))) {
            write_failure(writer, campaign, tally, &tally->failures[i], written_count++ == 0);
        }
    }
    for (const struct campaign_verdict_reason *reason = NULL; campaign_reasons_next(tally->reasons, &reason);) {
        bool is_element = is_failed(tally) ? reason->verdict == CAMPAIGN_VERDICT_VIOLATED : campaign_reason_fails(reason);
        bool is_gap = reason->kind == CAMPAIGN_REASON_MISSING_SEEDS && is_cut_short(tally);
        if ((is_element && !reason->failure) || is_gap) {
            write_reason(writer, campaign, tally, reason, written_count++ == 0);
        }
    }
    report_xml_open(writer, "system-out");
    write_figures(writer, campaign, tally);
    if (is_failed(tally)) {
        write_errors_as_text(writer, campaign, tally);
    }
    if (tally == campaign->tallies) {
        write_command_warnings(writer, campaign);
    }
    report_xml_close(writer);
    report_xml_close(writer);
}

static bool is_error(const struct campaign_tally *tally)
{
    return !is_failed(tally) && campaign_verdict_fails(campaign_verdict_of(tally));
}

/* What the runs were made with. */
static void write_properties(struct report_xml *writer, const struct campaign *campaign, uint64_t runs,
                             uint64_t events)
{
    const struct campaign_plan_options *plan = &campaign->options->plan;
    report_xml_open(writer, "properties");
    property(writer, "faultline", report_version());
    property(writer, "build", report_build());
    if (campaign->options->made) {
        property(writer, "made", campaign->options->made);
    }
    count_property(writer, "runs", runs);
    count_property(writer, "events", events);
    property(writer, "time", "simulated seconds, all seeds together");
    for (uint32_t i = 0; i < plan->param_count; i++) {
        char name[SCRIPT_TEXT_MAX];
        (void)snprintf(name, sizeof name, "param %s", plan->params[i].name);
        property(writer, name, plan->params[i].value);
    }
    report_xml_close(writer);
}

static void write_problem(struct report_xml *writer, const struct campaign_objection *objection, const char *message,
                          const char *details)
{
    report_xml_open(writer, objection->verdict == CAMPAIGN_VERDICT_VIOLATED ? "failure" : "error");
    report_xml_attribute(writer, "message", message);
    report_xml_attribute(writer, "type", campaign_verdict_word(objection->verdict));
    if (details) {
        report_xml_text(writer, details);
    }
    report_xml_close(writer);
}

/* The seeds that --fail-fast has left out are no further error. */
static void write_skipped_seeds(struct report_xml *writer, const struct campaign *campaign)
{
    report_xml_open(writer, "testsuite");
    report_xml_attribute(writer, "name", "the campaign");
    count_attribute(writer, "tests", 1);
    count_attribute(writer, "failures", 0);
    count_attribute(writer, "errors", 0);
    count_attribute(writer, "skipped", 1);
    report_xml_open(writer, "testcase");
    report_xml_attribute(writer, "name", "all seeds have run");
    report_xml_open(writer, "skipped");
    report_xml_attribute(writer, "message", campaign->gaps[0]);
    report_xml_close(writer);
    report_xml_close(writer);
    report_xml_close(writer);
}

/* A failure of the whole campaign is a test of its own: nobody is to take the scenarios for all. */
static void write_objection(struct report_xml *writer, const struct campaign *campaign,
                            const struct campaign_objection *objection)
{
    report_xml_open(writer, "testsuite");
    report_xml_attribute(writer, "name", "the campaign");
    count_attribute(writer, "tests", 1);
    count_attribute(writer, "failures", objection->verdict == CAMPAIGN_VERDICT_VIOLATED);
    count_attribute(writer, "errors", objection->verdict != CAMPAIGN_VERDICT_VIOLATED);
    report_xml_open(writer, "testcase");
    report_xml_attribute(writer, "name", objection->requirement);
    if (objection->kind == CAMPAIGN_OBJECTION_UNFINISHED && report_text_unfinished_count(campaign) > 0) {
        for (size_t i = 0; i < report_text_unfinished_count(campaign); i++) {
            char *line = report_text_unfinished(campaign, i);
            write_problem(writer, objection, line, NULL);
            free(line);
        }
    } else {
        char *misses = objection->kind == CAMPAIGN_OBJECTION_OBJECTIVES ? campaign_timeouts_text(campaign) : NULL;
        write_problem(writer, objection, objection->sentence, misses);
        free(misses);
    }
    report_xml_close(writer);
    report_xml_close(writer);
}

/* The scenarios of one file, from slot `first` on. Answers where the next file begins. */
static size_t write_suite(struct report_xml *writer, const struct campaign *campaign, size_t first)
{
    const struct campaign_tally *tallies = campaign->tallies;
    size_t end = first;
    uint64_t failures = 0;
    uint64_t errors = 0;
    uint64_t skipped = 0;
    uint64_t time_ns = 0;
    uint64_t runs = 0;
    uint64_t events = 0;
    const char *file = tallies[first].scenario->file;
    for (; end < campaign->tally_count && strcmp(tallies[end].scenario->file, file) == 0; end++) {
        failures += is_failed(&tallies[end]);
        errors += is_error(&tallies[end]) || is_cut_short(&tallies[end]);
        skipped += is_skipped(&tallies[end]);
        time_ns += tallies[end].time_ns;
        runs += tallies[end].runs;
        events += tallies[end].events;
    }
    report_xml_open(writer, "testsuite");
    report_xml_attribute(writer, "name", tallies[first].scenario->file);
    count_attribute(writer, "tests", end - first);
    count_attribute(writer, "failures", failures);
    count_attribute(writer, "errors", errors);
    count_attribute(writer, "skipped", skipped);
    time_attribute(writer, time_ns);
    write_properties(writer, campaign, runs, events);
    for (size_t i = first; i < end; i++) {
        write_case(writer, campaign, &tallies[i]);
    }
    report_xml_close(writer);
    return end;
}

void report_junit(const struct campaign *campaign, FILE *out)
{
    struct report_xml document;
    struct report_xml *writer = &document;
    report_xml_begin(writer, out);
    report_xml_open(writer, "testsuites");
    report_xml_attribute(writer, "name", "faultline");
    for (size_t i = 0; i < campaign->tally_count;) {
        i = write_suite(writer, campaign, i);
    }
    struct campaign_conclusion conclusion = campaign_conclude(campaign);
    for (size_t i = 0; i < conclusion.objection_count; i++) {
        if (conclusion.objections[i].kind != CAMPAIGN_OBJECTION_REGRESSION) {
            write_objection(writer, campaign, &conclusion.objections[i]);
        }
    }
    if (campaign->gap_count > 0 && !campaign_is_unfinished(campaign)) {
        write_skipped_seeds(writer, campaign);
    }
    if (campaign->changes) {
        report_regressions_junit(campaign->changes, writer);
    }
    report_xml_close(writer);
}
