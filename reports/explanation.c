/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/explanation.h"

#include "reports/text.h"
#include "sim/base/memory.h"
#include "sim/campaign/print.h"
#include "sim/campaign/text.h"
#include "sim/campaign/text_stream.h"
#include "sim/campaign/timeline/ring.h"
#include "sim/campaign/workers/stop.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { BAR_WIDTH = 20 };

struct writer {
    const struct report_run *run;
    const struct explanation *explanation;
    bool is_markdown;
    FILE *out;
};

const char *report_explanation_verdict(const struct explain_test *test)
{
    static const char *const words[] = {
        [EXPLAIN_OPEN] = "undecided", [EXPLAIN_NEEDED] = "needed", [EXPLAIN_NOT_NEEDED] = "not needed"};
    return test->contributes ? "contributes" : words[test->verdict];
}

static double seconds(uint64_t time_ns)
{
    return (double)time_ns / 1e9;
}

void report_explanation_moment(const struct explanation *explanation, char out[SCRIPT_TEXT_MAX])
{
    const struct explain_sample *rise = &explanation->points[explanation->rise];
    if (explanation->point_count < 2) {
        (void)snprintf(out, SCRIPT_TEXT_MAX, "The probability over time was not estimated.");
    } else if (explanation->is_certain) {
        (void)snprintf(out, SCRIPT_TEXT_MAX,
                       "The script and its faults always lead to the violation: %" PRIu32 " of %" PRIu32
                       " runs with other timings fail.",
                       rise->rate.failed, rise->rate.runs);
    } else {
        (void)snprintf(out, SCRIPT_TEXT_MAX,
                       "The probability of the violation starts at %.0f%%. Its steepest rise, from %.0f%% to "
                       "%.0f%%, is between %.6fs and %.6fs.",
                       100 * explain_probability(explanation->points), 100 * explain_probability(rise),
                       100 * explain_probability(rise + 1), seconds(explanation->from_ns),
                       seconds(explanation->to_ns));
    }
}

static void heading(const struct writer *writer, const char *text)
{
    fprintf(writer->out, writer->is_markdown ? "\n### %s\n\n" : "\n%s\n", text);
}

static void markup(const struct writer *writer, const char *text)
{
    fputs(writer->is_markdown ? text : "", writer->out);
}

static void put_text(const struct writer *writer, const char *text)
{
    if (writer->is_markdown) {
        report_text_markdown(writer->out, text);
    } else {
        fputs(text, writer->out);
    }
}

static void put_counts(const struct writer *writer, const struct explain_sample *sample)
{
    fprintf(writer->out, "%" PRIu32 " of %" PRIu32 " fail", sample->rate.failed, sample->rate.runs);
    if (sample->rate.other > 0) {
        fprintf(writer->out, " (%" PRIu32 " more fail differently)", sample->rate.other);
    }
}

static void put_fault(const struct writer *writer, uint32_t slot)
{
    const struct script_fault *fault = &writer->explanation->faults.items[slot];
    const struct explain_test *test = &writer->explanation->tests[slot];
    bool is_own = strcmp(fault->file, writer->run->scenario->file) == 0;
    fprintf(writer->out,
            writer->is_markdown ? "| %" PRIu32 " | %.3fs | %s | without the "
                                : "%4" PRIu32 " %8.3fs  %-11s  without the ",
            slot + 1, seconds(fault->time_ns), report_explanation_verdict(test));
    put_text(writer, fault->text);
    fputs(" (", writer->out);
    put_text(writer, is_own ? "line" : fault->file);
    fprintf(writer->out, "%c%" PRIu32 "): ", is_own ? ' ' : ':', fault->line);
    if (test->without.rate.tried == 0) {
        fprintf(writer->out, "not tested%s\n", writer->is_markdown ? " |" : "");
        return;
    }
    put_counts(writer, &test->without);
    fprintf(writer->out, "; with it: %" PRIu32 " of %" PRIu32 "%s\n", test->with.rate.failed,
            test->with.rate.runs, writer->is_markdown ? " |" : "");
}

/* Did reruns show that the violation occurs without the spare faults? */
static bool has_reduction(const struct explanation *explanation)
{
    return explanation->reduced.rate.failed > 0;
}

static bool is_kept(const struct explanation *explanation, uint32_t slot)
{
    return !has_reduction(explanation) || !explanation->tests[slot].is_spare;
}

static bool has_failed_without_one(const struct explanation *explanation)
{
    for (uint32_t i = 0; i < explanation->faults.count; i++) {
        if (explanation->tests[i].without.rate.failed > 0) {
            return true;
        }
    }
    return false;
}

/* The answer comes before the experiments from which it follows. */
static void put_sufficient(const struct writer *writer)
{
    enum { LISTED_MAX = 10 };
    const struct explanation *explanation = writer->explanation;
    uint32_t count = 0;
    bool has_substitute = false;
    for (uint32_t i = 0; i < explanation->faults.count; i++) {
        const struct explain_test *test = &explanation->tests[i];
        count += is_kept(explanation, i);
        has_substitute |=
            is_kept(explanation, i) && test->verdict == EXPLAIN_NOT_NEEDED && !test->contributes;
    }

    heading(writer, "Which faults suffice");
    if (!has_reduction(explanation) && has_failed_without_one(explanation)) {
        fputs("No smaller set is confirmed, although the failure can occur without some faults, as listed "
              "below.\n",
              writer->out);
        return;
    }
    if (!has_reduction(explanation) && explanation->is_stopped && count > 1) {
        fputs("No smaller set is confirmed, since the experiments were stopped early.\n", writer->out);
        return;
    }
    if (!has_reduction(explanation) && count == 1) {
        fputs("The run's only fault is enough to cause the failure:\n", writer->out);
    } else if (!has_reduction(explanation)) {
        fprintf(writer->out, "The failure occurred only with all %" PRIu32 " faults%s\n", count,
                count > LISTED_MAX ? "." : ":");
    } else if (count == 0) {
        fputs("The violation needs no fault. Without any, ", writer->out);
        put_counts(writer, &explanation->reduced);
        fputs(".\n", writer->out);
    } else {
        fprintf(writer->out, "%" PRIu32 " of the run's %" PRIu32 " faults suffice%s. Without the rest, ",
                count, explanation->faults.count, count == 1 ? "s" : "");
        put_counts(writer, &explanation->reduced);
        fputs(":\n", writer->out);
    }
    if (!has_reduction(explanation) && count > LISTED_MAX) {
        return;
    }

    markup(writer, "\n");
    for (uint32_t i = 0; i < explanation->faults.count; i++) {
        if (is_kept(explanation, i)) {
            fputs(writer->is_markdown ? "- the " : "  the ", writer->out);
            put_text(writer, explanation->faults.items[i].text);
            fprintf(writer->out, " at %.3fs (fault %" PRIu32 ")\n",
                    seconds(explanation->faults.items[i].time_ns), i + 1);
        }
    }
    if (has_substitute && has_reduction(explanation)) {
        markup(writer, "\n");
        fputs(explanation->is_stopped
                  ? "The experiments were stopped early, so fewer may suffice.\n"
                  : "A fault of this list is \"not needed\" below if another can substitute for it.\n",
              writer->out);
    }
}

static void put_faults(const struct writer *writer)
{
    const struct explanation *explanation = writer->explanation;
    uint32_t open = 0;
    uint32_t masked = 0;
    heading(writer, "Which faults were needed");
    if (explanation->faults.count == 0) {
        fputs("The run injected no fault before the violation.\n", writer->out);
        return;
    }
    if (explanation->faults.count > 1 && explanation->fault_free.rate.tried > 0) {
        fputs("Without any fault, ", writer->out);
        put_counts(writer, &explanation->fault_free);
        bool is_settled = explanation->reduced.without == EXPLAIN_ALL;
        fputs(is_settled ? ", so none was tested alone.\n" : ".\n", writer->out);
        markup(writer, "\n");
        if (is_settled) {
            return;
        }
    }
    uint32_t dismissed = 0;
    for (uint32_t i = 0; i < explanation->faults.count; i++) {
        dismissed += explain_is_dismissed(&explanation->tests[i]);
    }
    if (dismissed > 0) {
        fprintf(writer->out,
                "The violation needs none of the %" PRIu32 " earliest, which were omitted together.\n",
                dismissed);
        markup(writer, "\n");
    }
    markup(writer, "| Fault | Time | Verdict | Reruns with the same violation |\n|---|---|---|---|\n");
    for (uint32_t i = 0; i < explanation->faults.count; i++) {
        if (explain_is_dismissed(&explanation->tests[i])) {
            continue;
        }
        put_fault(writer, i);
        bool is_masked = explain_is_masked(&explanation->tests[i]);
        masked += is_masked;
        open += explanation->tests[i].verdict == EXPLAIN_OPEN && !is_masked;
    }
    markup(writer, "\n");
    if (masked > 0) {
        fprintf(writer->out, "%" PRIu32 " undecided: every run without the fault fails differently.\n",
                masked);
    }
    if (open > 0 && explanation->has_tested_faults) {
        fprintf(writer->out,
                "%" PRIu32 " undecided: too few continuations fail with the fault, or hold without it. Raise "
                "--runs, or reduce the run with faultline shrink.\n",
                open);
    }
}

/* Omits the points inside a plateau. */
static void put_curve(const struct writer *writer)
{
    const struct explanation *explanation = writer->explanation;
    markup(writer, "\n```text\n");
    for (uint32_t i = 0; i + 1 < explanation->point_count; i++) {
        const struct explain_sample *point = &explanation->points[i];
        int width = (int)(explain_probability(point) * BAR_WIDTH + 0.5);
        if (i == 0 || point[-1].rate.failed != point->rate.failed ||
            point[1].rate.failed != point->rate.failed || point[1].rate.runs == 0) {
            fprintf(writer->out, "  %13.6fs  |%-*.*s|  ", seconds(point->time_ns), BAR_WIDTH, width,
                    "####################");
            put_counts(writer, point);
            fputc('\n', writer->out);
        }
    }
    markup(writer, "```\n\n");
}

static void put_branch(const struct writer *writer, const char *title, const struct explain_sample *sample)
{
    char time[32];
    if (sample->holding_seed == UINT64_MAX) {
        return;
    }
    campaign_text_time(sample->time_ns, time);
    fprintf(writer->out, "%s:\n", title);
    if (writer->is_markdown) {
        char *replay = report_run_replay(writer->run);
        fprintf(writer->out, "\n```sh\n%s", replay);
        free(replay);
    } else {
        fputs("  ", writer->out);
        campaign_print_replay(writer->out, writer->run->plan, writer->run->scenario, writer->run->seed);
    }
    if (sample->without > 0) {
        fprintf(writer->out, " --without %" PRId64, sample->without);
    }
    fprintf(writer->out, " --branch %s:%" PRIu64 "\n", time, sample->holding_seed);
    markup(writer, "```\n\n");
}

static bool is_same_row(const struct campaign_event *a, const struct campaign_event *b)
{
    return a->machine == b->machine && strcmp(a->text, b->text) == 0;
}

/* A member without a quorum repeats one event for as long as the run lasts, so each appears once. */
static void put_events(const struct writer *writer)
{
    const struct explanation *explanation = writer->explanation;
    struct campaign_event *rows = sim_allocate(explanation->event_count * sizeof *rows);
    size_t row_count = 0;

    for (size_t i = 0; i < explanation->event_count; i++) {
        const struct campaign_event *event = &explanation->events[i];
        size_t count = 0;
        bool is_first = true;
        for (size_t other = 0; other < explanation->event_count; other++) {
            bool is_same = is_same_row(event, &explanation->events[other]);
            count += is_same;
            is_first = is_first && !(is_same && other < i);
        }
        if (!is_first) {
            continue;
        }

        struct campaign_text_stream text;
        fputs(event->text, campaign_text_open(&text));
        if (count > 1) {
            fprintf(text.out, " (%zu times)", count);
        }
        rows[row_count] = *event;
        rows[row_count++].text = campaign_text_close(&text);
    }

    campaign_events_print(rows, row_count, row_count, writer->out);
    for (size_t i = 0; i < row_count; i++) {
        free(rows[i].text);
    }
    free(rows);
}

static void put_moment(const struct writer *writer)
{
    const struct explanation *explanation = writer->explanation;
    char sentence[SCRIPT_TEXT_MAX];
    heading(writer, "When it became inevitable");
    report_explanation_moment(explanation, sentence);
    fprintf(writer->out, "%s\n", sentence);
    if (explanation->point_count < 2) {
        return;
    }
    if (!explanation->is_certain) {
        put_curve(writer);
    }
    fprintf(writer->out, "Events from %.6fs to %.6fs", seconds(explanation->from_ns),
            seconds(explanation->to_ns));
    if (explanation->events_omitted > 0) {
        fprintf(writer->out, " (%" PRIu64 " others omitted)", explanation->events_omitted);
    }
    if (explanation->event_count == 0) {
        fputs(": none; the choice was internal, such as a timeout or a thread schedule.\n", writer->out);
    } else {
        fputs(":\n", writer->out);
        markup(writer, "\n```text\n");
        put_events(writer);
        markup(writer, "```\n\n");
    }
    put_branch(writer, "A continuation that avoids the violation", &explanation->points[explanation->rise]);
}

static void put_functions(const struct writer *writer)
{
    const struct explain_functions *functions = &writer->explanation->functions;
    if (functions->failing_runs == 0) {
        return;
    }
    heading(writer, "Functions that ran only in failing runs");
    fprintf(writer->out,
            "%" PRIu32 " ran in all of %" PRIu32 " failing runs, and in none of %" PRIu32 " that held.\n",
            functions->count, functions->failing_runs, functions->holding_runs);
    markup(writer, "\n");
    for (uint32_t i = 0; i < functions->count && i < EXPLAIN_FUNCTIONS_MAX; i++) {
        fputs(writer->is_markdown ? "- " : "  ", writer->out);
        put_text(writer, functions->names[i]);
        fputc('\n', writer->out);
    }
}

static void put_limits(const struct writer *writer)
{
    const struct explanation *explanation = writer->explanation;
    if (explanation->is_stopped) {
        const char *limit = explanation->is_over_budget ? "its budget, which --runs lifts," : "--time";
        fprintf(writer->out, "\nStopped by %s after %" PRIu64 " runs. Left open: %s%s.\n",
                campaign_stop_signal() ? campaign_stop_name(campaign_stop_signal()) : limit,
                explanation->runs, explanation->has_tested_faults ? "" : "the faults marked undecided, and ",
                explanation->point_count < 2 ? "when the violation became inevitable"
                                             : "a more precise decisive interval");
    }
    if (explanation->lost > 0) {
        fprintf(writer->out, "\n%" PRIu64 " of %" PRIu64 " runs reached no verdict and are not counted.\n",
                explanation->lost, explanation->runs);
    }
}

void report_explanation_print(const struct report_run *run, bool is_markdown, FILE *out)
{
    const struct writer writer = {.run = run,
                                  .explanation = run->explanation,
                                  .is_markdown = is_markdown,
                                  .out = out};
    if (run->explanation->faults.count > 0) {
        put_sufficient(&writer);
    }
    put_faults(&writer);
    for (uint32_t i = run->explanation->faults.count; i-- > 0;) {
        if (run->explanation->tests[i].verdict == EXPLAIN_NEEDED) {
            put_branch(&writer, "A run without the last needed fault", &run->explanation->tests[i].without);
            break;
        }
    }
    put_moment(&writer);
    put_functions(&writer);
    put_limits(&writer);
    markup(&writer, "\n### The run\n\n");
}
