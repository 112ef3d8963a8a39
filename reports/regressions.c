/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/regressions.h"

#include "reports/text.h"
#include "sim/base/exhaustion.h"
#include "sim/campaign/text_stream.h"
#include "sim/campaign/units.h"
#include "sim/campaign/verdicts/command_reasons.h"

#include <stdlib.h>
#include <string.h>

#define TEST_NAME "no metric has regressed"

enum { OTHERS_SHOWN = 10 }; /* Of each result but a regression. */

static const char *const result_names[] = {
    [CAMPAIGN_CHANGE_WITHIN] = "within the limit", [CAMPAIGN_CHANGE_INSIGNIFICANT] = "not significant",
    [CAMPAIGN_CHANGE_REGRESSED] = "regressed",     [CAMPAIGN_CHANGE_FEW_RUNS] = "too few runs",
    [CAMPAIGN_CHANGE_UNDECIDED] = "too few runs",  [CAMPAIGN_CHANGE_ONE_SIDED] = "in one campaign",
    [CAMPAIGN_CHANGE_MOVED] = "no direction",
};

static void print_change(const struct campaign_change *change, FILE *out)
{
    char *scenario = report_text_clean(change->scenario->name);
    char *metric = report_text_clean(change->metric);
    char before[CAMPAIGN_VALUE_TEXT_MAX];
    char now[CAMPAIGN_VALUE_TEXT_MAX];
    fprintf(out, "  %-15s  %s: %s", result_names[change->result], scenario, metric);
    if (change->result != CAMPAIGN_CHANGE_ONE_SIDED) {
        fprintf(out, ": %s %s → %s", change->is_mean ? "mean" : "median",
                campaign_value_text(change->metric, &change->declared, change->before, before),
                campaign_value_text(change->metric, &change->declared, change->now, now));
    }
    fprintf(out, " (%zu and %zu runs", change->runs_before.count, change->runs_now.count);
    if (change->p_value < 1) {
        fprintf(out, ", p = %.2g", change->p_value);
    }
    fputs(")\n", out);
    free(metric);
    free(scenario);
}

static void print_result(const struct campaign_changes *changes, enum campaign_change_result result,
                         size_t most, FILE *out)
{
    size_t count = 0;
    for (size_t i = 0; i < changes->count; i++) {
        if (changes->items[i].result == result && count++ < most) {
            print_change(&changes->items[i], out);
        }
    }
    if (count > most) {
        fprintf(out, "  %-15s  and %zu more\n", result_names[result], count - most);
    }
}

void report_regressions_print(const struct campaign_changes *changes, FILE *out)
{
    if (changes->compared_count == 0) {
        fputs("not judged: --max-regression could compare no metric\n", out);
    } else {
        fprintf(out, "%zu of %zu compared metrics regressed by more than %g %%\n", changes->regressed_count,
                changes->compared_count, changes->limit_percent);
    }
    print_result(changes, CAMPAIGN_CHANGE_REGRESSED, SIZE_MAX, out);
    print_result(changes, CAMPAIGN_CHANGE_MOVED, SIZE_MAX, out);
    print_result(changes, CAMPAIGN_CHANGE_UNDECIDED, SIZE_MAX, out);
    print_result(changes, CAMPAIGN_CHANGE_INSIGNIFICANT, OTHERS_SHOWN, out);
    print_result(changes, CAMPAIGN_CHANGE_FEW_RUNS, OTHERS_SHOWN, out);
    print_result(changes, CAMPAIGN_CHANGE_ONE_SIDED, OTHERS_SHOWN, out);
    if (changes->compared_count < changes->count) {
        fprintf(out, "  to compare all, both campaigns must record each metric in %zu runs or more\n",
                changes->runs_needed);
    }
}

enum campaign_verdict report_regressions_verdict(const struct campaign_changes *changes)
{
    struct campaign_reasons *list = campaign_regression_reasons(changes);
    enum campaign_verdict verdict = campaign_reasons_verdict(list);
    campaign_reasons_free(list);
    return verdict;
}

static void print_failing_reasons(const struct campaign_changes *changes, FILE *out)
{
    struct campaign_reasons *list = campaign_regression_reasons(changes);
    for (const struct campaign_verdict_reason *reason = NULL; campaign_reasons_next(list, &reason);) {
        if (campaign_reason_fails(reason)) {
            char *sentence = report_text_clean(reason->sentence);
            fprintf(out, "%s: %s\n", campaign_reason_label(reason), sentence);
            free(sentence);
        }
    }
    campaign_reasons_free(list);
}

/* The console's text and the reasons, for free(). */
static char *text_of(const struct campaign_changes *changes)
{
    struct campaign_text_stream stream;
    FILE *out = campaign_text_open(&stream);
    report_regressions_print(changes, out);
    if (changes->compared_count > 0 ||
        campaign_first_vanished(changes)) { /* Otherwise the first line is the reason. */
        print_failing_reasons(changes, out);
    }
    return campaign_text_close(&stream);
}

void report_regressions_html(const struct campaign_changes *changes, FILE *out)
{
    char *text = text_of(changes);
    fputs("<h2 id=\"regressions\">Regressions</h2>\n<section class=\"card\"><pre tabindex=\"0\">", out);
    report_text_lines(out, text);
    fputs("</pre></section>\n", out);
    free(text);
}

void report_regressions_junit(const struct campaign_changes *changes, struct report_xml *xml)
{
    bool has_failed = report_regressions_verdict(changes) == CAMPAIGN_VERDICT_VIOLATED;
    bool has_error = report_regressions_verdict(changes) == CAMPAIGN_VERDICT_NOT_JUDGED;
    char *text = text_of(changes);
    report_xml_open(xml, "testsuite");
    report_xml_attribute(xml, "name", "--max-regression");
    report_xml_attribute(xml, "tests", "1");
    report_xml_attribute(xml, "failures", has_failed ? "1" : "0");
    report_xml_attribute(xml, "errors", has_error ? "1" : "0");
    report_xml_open(xml, "testcase");
    report_xml_attribute(xml, "name", TEST_NAME);
    if (has_failed || has_error) {
        report_xml_open(xml, has_failed ? "failure" : "error");
        report_xml_attribute(xml, "type", has_failed ? "regressed" : "not judged");
    } else {
        report_xml_open(xml, "system-out");
    }
    report_xml_text(xml, text);
    report_xml_close(xml);
    report_xml_close(xml);
    report_xml_close(xml);
    free(text);
}

void report_regressions_tap(const struct campaign_changes *changes, size_t number, FILE *out)
{
    char *text = text_of(changes);
    fprintf(out, "%s %zu - " TEST_NAME "\n",
            report_regressions_verdict(changes) == CAMPAIGN_VERDICT_HELD ? "ok" : "not ok", number);
    char *rest = NULL;
    for (const char *line = strtok_r(text, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest)) {
        fprintf(out, "# %s\n", line);
    }
    free(text);
}

static void set_text(json_t *object, const char *key, const char *text)
{
    char *clean = report_text_clean(text);
    json_object_set_new(object, key, json_string(clean));
    free(clean);
}

json_t *report_regressions_json(const struct campaign_changes *changes)
{
    json_t *metrics = json_array();
    for (size_t i = 0; i < changes->count; i++) {
        const struct campaign_change *change = &changes->items[i];
        json_t *item =
            json_pack("{s:s,s:I,s:I}", "result", result_names[change->result], "runs_before",
                      (json_int_t)change->runs_before.count, "runs_now", (json_int_t)change->runs_now.count);
        set_text(item, "file", change->scenario->file);
        set_text(item, "scenario", change->scenario->name);
        set_text(item, "metric", change->metric);
        if (change->direction != CAMPAIGN_NO_DIRECTION) {
            set_text(item, "better", change->direction == CAMPAIGN_HIGHER_IS_BETTER ? "higher" : "lower");
        }
        if (change->result != CAMPAIGN_CHANGE_ONE_SIDED) {
            set_text(item, "statistic", change->is_mean ? "mean" : "median");
            json_object_set_new(item, "before", json_real(change->before));
            json_object_set_new(item, "now", json_real(change->now));
            json_object_set_new(item, "p", json_real(change->p_value));
        }
        json_array_append_new(metrics, item);
    }
    return json_pack("{s:f,s:o}", "max_percent", changes->limit_percent, "metrics", metrics);
}
