/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/campaign/print.h"

#include "sim/base/console.h"
#include "sim/base/console_filter.h"
#include "sim/base/memory.h"
#include "sim/campaign/checked.h"
#include "sim/campaign/checkers.h"
#include "sim/campaign/claims.h"
#include "sim/campaign/counts.h"
#include "sim/campaign/coverage.h"
#include "sim/campaign/exhaust/map.h"
#include "sim/campaign/failure_text.h"
#include "sim/campaign/finding_list.h"
#include "sim/campaign/findings.h"
#include "sim/campaign/limits.h"
#include "sim/campaign/lock_table.h"
#include "sim/campaign/look.h"
#include "sim/campaign/modes/advice.h"
#include "sim/campaign/modes/answer.h"
#include "sim/campaign/modes/measured.h"
#include "sim/campaign/modes/observed.h"
#include "sim/campaign/modes/print.h"
#include "sim/campaign/next_steps.h"
#include "sim/campaign/not_run.h"
#include "sim/campaign/posix_findings.h"
#include "sim/campaign/recordings.h"
#include "sim/campaign/recoveries.h"
#include "sim/campaign/short_failure.h"
#include "sim/campaign/short_layout.h"
#include "sim/campaign/states.h"
#include "sim/campaign/statistics/point_values.h"
#include "sim/campaign/statistics/worst.h"
#include "sim/campaign/text.h"
#include "sim/campaign/timeline/ring.h"
#include "sim/campaign/untried.h"
#include "sim/campaign/verdicts/conclusion.h"
#include "sim/campaign/verdicts/reasons.h"
#include "sim/campaign/verdicts/remedies.h"
#include "sim/campaign/verdicts/verdict.h"
#include "sim/campaign/verdicts/warnings.h"
#include "sim/check/finding/prose.h"
#include "sim/script/bounds.h"
#include "sim/script/run/inputs.h"
#include "sim/script/unconfirmed.h"
#include "sim/world/target/target.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { SEEDS = 10, WINDOWS = 12, VERDICT_COLUMNS = 10 };

static const char YELLOW[] = "\033[33m";

bool campaign_is_in_ci(void)
{
    const char *ci = getenv("CI");
    return ci && ci[0] != '\0' && strcmp(ci, "false") != 0 && strcmp(ci, "0") != 0;
}

bool campaign_wants_colour(FILE *out)
{
    const char *no_colour = getenv("NO_COLOR");
    return isatty(sim_console_descriptor(out)) && !(no_colour && no_colour[0] != '\0');
}

const char *campaign_verdict_text(const struct campaign_tally *tally)
{
    return campaign_verdict_word(campaign_verdict_of(tally));
}

static void print_word(const struct campaign_printer *printer, const char *word, const char *colour, int columns)
{
    if (printer->has_colour) {
        fputs("  ", printer->out);
        sim_console_control(printer->out, colour);
        fprintf(printer->out, "%-*s", columns, word);
        sim_console_control(printer->out, "\033[0m");
        fputs("  ", printer->out);
    } else {
        fprintf(printer->out, "  %-*s  ", columns, word);
    }
}

void campaign_print_verdict_in(const struct campaign_printer *printer, enum campaign_verdict verdict, int columns)
{
    const char *colour = "\033[31m";
    if (verdict == CAMPAIGN_VERDICT_HELD || verdict == CAMPAIGN_VERDICT_MATCHES) {
        colour = "\033[32m";
    } else if (verdict == CAMPAIGN_VERDICT_KNOWN || verdict == CAMPAIGN_VERDICT_DIFFERS) {
        colour = YELLOW;
    }
    print_word(printer, campaign_verdict_word(verdict), colour, columns);
}

void campaign_print_verdict(const struct campaign_printer *printer, enum campaign_verdict verdict)
{
    campaign_print_verdict_in(printer, verdict, VERDICT_COLUMNS);
}

/* `step` may be NULL. */
static void print_step(FILE *out, const char *lead, const struct campaign_step *step)
{
    if (step) {
        fputs(lead, out);
        campaign_step_print(out, step, false);
        fputc('\n', out);
    }
}

static void print_steps(const struct campaign_printer *printer, const struct campaign_steps *steps)
{
    FILE *out = printer->out;
    for (const struct campaign_step *step = steps->items; step < steps->items + steps->count; step++) {
        if (step->kind == CAMPAIGN_STEP_EXPLAIN && !printer->is_explaining) {
            print_step(out, "find its cause with\n  ", step);
        } else if (step->kind == CAMPAIGN_STEP_SHRINK) {
            print_step(out, "reduce it with\n  ", step);
        }
    }
    print_step(out, "debug it with\n  ", campaign_step_of(steps, CAMPAIGN_STEP_DEBUG));
    print_step(out, "replay it with\n  ", campaign_step_of(steps, CAMPAIGN_STEP_REPLAY));
    print_step(out, "confirm it on real Linux with: ", campaign_step_of(steps, CAMPAIGN_STEP_CONFIRM));
}

void campaign_print_failure(const struct campaign_printer *printer, const struct campaign_plan_options *plan,
                            const struct campaign_tally *tally, const struct campaign_failure *failure)
{
    if (!campaign_is_loud(printer) && !campaign_plan_is_native(plan)) {
        campaign_short_print_failure(printer, plan, tally, failure);
        return;
    }

    FILE *out = printer->out;
    const char *on = printer->has_colour ? "\033[1m" : "";
    const char *off = printer->has_colour ? "\033[0m" : "";
    sim_console_control(out, on);
    fprintf(out, "scenario \"%s\", %s\n", tally->scenario->name,
            exhaust_run_name(tally->scenario, failure->seed).text);
    sim_console_control(out, off);
    struct campaign_failure_text text;
    campaign_failure_text(failure, &text);
    campaign_failure_text_print(out, failure, &text);
    if (failure->kind == CAMPAIGN_VIOLATED || failure->kind == CAMPAIGN_SHOWN || text.doubt[0] != '\0') {
        char when[32];
        campaign_text_time(failure->time_ns, when);
        fprintf(out, "at %s of %s time\n", when, campaign_time_kind(plan));
    }
    if (failure->drawn && failure->drawn[0] != '\0') {
        fprintf(out, "with %s\n", failure->drawn);
    }
    if (failure->event_count > 0) {
        campaign_events_print(failure->events, failure->event_count, failure->event_count, out);
    }
    campaign_failure_print_stacks(out, failure);
    campaign_failure_print_remarks(out, failure, &text);
    struct campaign_steps steps = campaign_next_steps(plan, tally, failure);
    if (campaign_plan_is_native(plan)) {
        print_step(out, "a native run does not repeat; compare the simulation and further native runs with\n  ", steps.items);
    } else {
        print_steps(printer, &steps);
    }
    campaign_steps_release(&steps);
}

/* Is it the first one of its kind? The others are as the first, most of the time;
 * asked for all, those that say the same word for word are still left out. */
static bool is_first_of_kind(const struct campaign_tally *tally, size_t slot, bool is_loud)
{
    const struct campaign_failure *failure = &tally->failures[slot];
    for (size_t i = 0; i < slot && !failure->is_first; i++) {
        const struct campaign_failure *before = &tally->failures[i];
        bool says_the_same = strcmp(before->sentence, failure->sentence) == 0;
        if (before->kind == failure->kind && before->judge == failure->judge && (says_the_same || !is_loud)) {
            return false;
        }
    }
    return true;
}

static void print_failures(const struct campaign_printer *printer, const struct campaign *campaign,
                           const struct campaign_tally *tally)
{
    bool is_loud = campaign_is_loud(printer);
    for (size_t i = 0; i < tally->failure_count; i++) {
        bool is_expected = tally->failures[i].kind == CAMPAIGN_SHOWN;
        if ((!is_loud && is_expected) || !is_first_of_kind(tally, i, is_loud)) {
            continue;
        }
        if (!campaign_is_loud(printer) && campaign_short_is_repeated(campaign, tally, &tally->failures[i])) {
            fprintf(printer->out, "              %s, as above, in %s\n", check_info(tally->failures[i].judge)->name,
                    exhaust_run_name(tally->scenario, tally->failures[i].seed).text);
        } else {
            if (campaign_is_loud(printer) || i > 0) {
                fprintf(printer->out, "\n");
            }
            campaign_print_failure(printer, &campaign->options->plan, tally, &tally->failures[i]);
        }
    }
    if (!campaign_is_loud(printer)) {
        return;
    }
    if (tally->failed_seed_count > 1 && tally->failed_seed_count > tally->shown) {
        fprintf(printer->out, "seeds:");
        for (size_t i = 0; i < tally->failed_seed_count && i < SEEDS; i++) {
            fprintf(printer->out, " %" PRIu64, tally->failed_seeds[i]);
        }
        bool has_more = tally->failed_seed_count > SEEDS;
        fprintf(printer->out, "%s\n\n", has_more ? " …" : "");
    } else if (tally->failed_seed_count > tally->shown) {
        fprintf(printer->out, "\n");
    }
}

/* What was so where something should have been true at least once. */
static void print_instead(const struct campaign_printer *printer, const struct campaign_plan_options *plan,
                          const struct campaign_tally *tally)
{
    for (size_t i = 0; i < tally->sometimes_count; i++) {
        const struct campaign_failure *instead = tally->sometimes[i].instead;
        if (instead && instead->event_count > 0) {
            fprintf(printer->out,
                    "\n\"%s\" was never true; events before its last evaluation in seed %" PRIu64 ":\n",
                    tally->sometimes[i].name, instead->seed);
            campaign_events_print(instead->events, instead->event_count, instead->event_count, printer->out);
            fprintf(printer->out, "replay it with\n  ");
            campaign_print_replay(printer->out, plan, tally->scenario, instead->seed);
            fprintf(printer->out, "\n\n");
        }
    }
}

static void print_worst(FILE *out, const struct campaign_plan_options *plan, const struct campaign_tally *tally)
{
    if (campaign_worst_miss(tally)) {
        struct campaign_steps steps = campaign_next_steps(plan, tally, NULL);
        print_step(out, "              replay the worst run with\n  ", steps.items);
        campaign_steps_release(&steps);
    }
}

static void suggest_figure_metrics(FILE *out, const struct campaign_tally *tally)
{
    const struct script_scenario *declared =
        tally->file ? script_get(tally->file, tally->scenario->number) : tally->scenario;
    bool lacks_metric = campaign_reasons_find(tally->reasons, CAMPAIGN_REASON_MISSING_METRIC) != NULL;
    for (uint32_t i = 0; lacks_metric && i < declared->figure_count; i++) {
        const char *name = script_figure_metric(&declared->figures[i]);
        const char *nearest = campaign_nearest_metric(tally, name);
        if (nearest && !campaign_tally_metric(tally, name)) {
            fprintf(out, "              %s:%u: figure: found \"%s\", did you mean \"%s\"?\n", declared->file,
                    (unsigned)declared->line, name, nearest);
        }
    }
}

/* Failed runs follow in full, and warnings at the end of the campaign. */
static bool stands_beside_verdict(const struct campaign_verdict_reason *reason)
{
    enum campaign_reason_form form = campaign_reason_row(reason->kind)->form;
    return form == CAMPAIGN_FORM_PLAIN || (form == CAMPAIGN_FORM_WARNING && campaign_reason_fails(reason));
}

static void print_reasons(FILE *out, const struct campaign_tally *tally)
{
    for (const struct campaign_verdict_reason *reason = NULL; campaign_reasons_next(tally->reasons, &reason);) {
        if (stands_beside_verdict(reason)) {
            fprintf(out, "              %s\n", reason->sentence);
        }
    }
}

/* A violation needs no remedy here, since it has its replay line. A mistake in a run has its place. */
static void print_remedy(const struct campaign_printer *printer, const struct campaign_tally *tally)
{
    const struct campaign_verdict_reason *reason = NULL;
    enum campaign_verdict verdict = campaign_verdict_of(tally);
    bool has_remedy = verdict == CAMPAIGN_VERDICT_NOT_JUDGED || verdict == CAMPAIGN_VERDICT_WRONG;
    while (has_remedy && campaign_reasons_next(tally->reasons, &reason)) {
        const struct campaign_reason_row *row = campaign_reason_row(reason->kind);
        if (!stands_beside_verdict(reason) || !campaign_reason_fails(reason) || row->is_usage_error) {
            continue;
        }

        if (row->has_advice && !campaign_is_loud(printer)) {
            fprintf(printer->out, "              see faultline help verdicts#%s\n", reason->remedy->section);
        } else {
            campaign_remedy_print(printer->out, 14, reason->remedy);
        }
        return;
    }
}

static void print_requirements(const struct campaign_printer *printer, const struct campaign_tally *tally)
{
    for (const struct campaign_verdict_reason *reason = NULL; campaign_reasons_next(tally->reasons, &reason);) {
        if (campaign_reason_row(reason->kind)->form != CAMPAIGN_FORM_DEMAND || (!campaign_is_loud(printer) && reason->is_restated)) {
            continue;
        }
        bool is_plain = !campaign_is_loud(printer) && reason->kind == CAMPAIGN_REASON_OPEN_DEMAND;
        (void)sim_console_print(printer->out, 16, "              %s: %s", campaign_reason_label(reason),
                                reason->sentence + (is_plain ? reason->plain_at : 0));
    }

    bool wants_met = printer->with_demands || campaign_is_loud(printer);
    struct campaign_demand demand;
    for (size_t slot = 0; wants_met && campaign_next_met_demand(tally, &slot, &demand);) {
        (void)sim_console_print(printer->out, 16, "              %s: %s", campaign_demand_verdict(demand.state),
                                demand.sentence);
    }
}

/* A measurement's own metrics appear as its five figures, and in full only with -v. */
static void print_metrics(const struct campaign_printer *printer, const struct campaign_tally *tally)
{
    FILE *out = printer->out;
    bool is_loud = campaign_is_loud(printer);
    bool is_summarised = !is_loud && campaign_has_measurement(tally);
    bool is_in_table = printer->is_brief && tally->scenario->failure_mode;
    if (is_summarised && !is_in_table) {
        campaign_figures_print(out, 14, tally);
    }

    bool has_head = false;
    for (size_t i = 0; i < tally->metric_count; i++) {
        const struct campaign_metric *metric = &tally->metrics[i];
        if (is_summarised && campaign_is_measured_metric(metric->name)) {
            continue;
        }
        if (!has_head) {
            fprintf(out, "              %-28s %8s %10s %10s %10s %10s %10s\n", "metric", "count", "min", "median", "p90",
                    "p99", "max");
            has_head = true;
        }

        struct campaign_quantiles all;
        campaign_metric_quantiles(metric, &all);
        const double values[] = {all.min, all.median, all.p90, all.p99, all.max};
        fprintf(out, "              %-28s %8zu", metric->name, metric->count);
        for (size_t j = 0; j < sizeof values / sizeof values[0]; j++) {
            char text[CAMPAIGN_VALUE_TEXT_MAX];
            if (is_loud) {
                fprintf(out, " %10.6g", values[j]);
            } else {
                fprintf(out, " %10s", campaign_value_text(metric->name, &metric->declared, values[j], text));
            }
        }
        fputc('\n', out);
    }
}

static void print_point_values(FILE *out, const struct campaign_tally *tally)
{
    struct campaign_statistic statistics[CAMPAIGN_STATISTICS_MAX];
    size_t count = campaign_point_statistics(tally, statistics);
    for (size_t i = 0; i < count; i++) {
        char text[CAMPAIGN_VALUE_TEXT_MAX];
        fprintf(out, "%s%s of %s: %s", i == 0 ? "  " : "; ", statistics[i].name, statistics[i].metric,
                campaign_point_value(tally, &statistics[i], text));
    }
}

/* What only those want who ask for more. */
static void print_figures(const struct campaign_printer *printer, const struct campaign_tally *tally)
{
    FILE *out = printer->out;
    char time[32];
    campaign_text_time(tally->time_ns, time);
    fprintf(out,
            "              %s %s, %" PRIu64 " steps, %" PRIu64 " messages, digest %016" PRIx64 "\n",
            tally->file && campaign_is_native(tally->file) ? "native" : "simulated", time, tally->events, tally->cost.messages, tally->digest);
    if (tally->lease_margin_ns != INT64_MAX) {
        fprintf(out, "              smallest lease margin %.6g s\n", (double)tally->lease_margin_ns / 1e9);
    }
    campaign_coverage_sum(out, tally);
    campaign_coverage_print(out, tally);
    const char *lead = "              checkers not exercised:";
    bool has_any = false;
    for (int i = 0; i < CHECK_COUNT; i++) {
        if (tally->armed[i] == 0 && !(campaign_checkers_absent(tally->checkers) >> i & 1)) {
            fprintf(out, "%s %s", has_any ? "" : lead, check_info((enum check_judge)i)->name);
            has_any = true;
        }
    }
    fprintf(out, "%s", has_any ? "\n" : "");
    char text[2 * SCRIPT_TEXT_MAX];
    if (tally->checkers.black_box != 0) {
        fprintf(out, "              %s\n", campaign_examined_text(tally, text, sizeof text));
    }
    campaign_operations_print(out, "              ", tally);
    for (size_t i = 0; i < tally->limit_count; i++) {
        fprintf(out, "              %s\n", campaign_limit_text(&tally->limits[i], text));
    }
}

static void print_counts(FILE *out, const struct campaign_tally *tally, bool is_short)
{
    const struct {
        uint64_t count;
        const char *text;
    } parts[] = {
        {tally->violated, "violated"},   {tally->shown, "showed the hazard"},  {tally->wrong, "wrong"},
        {tally->unjudged, "not judged"}, {tally->parted, "not deterministic"},
        {tally->inapplicable, "do not apply"}, {tally->known, "known"},
    };
    uint64_t total = tally->scenario->exhaust ? tally->scenario->exhaust->trial_count : tally->runs;
    fprintf(out, "  (%" PRIu64, tally->runs);
    if (total > tally->runs) {
        fprintf(out, " of %" PRIu64, total);
    }
    const char *noun = exhaust_run_noun(tally->scenario);
    if (is_short && tally->scenario->exhaust) {
        noun = "crash run";
    }
    fprintf(out, " %s%s", noun, total == 1 ? "" : "s");
    for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++) {
        if (parts[i].count > 0) {
            fprintf(out, ", %" PRIu64 " %s", parts[i].count, parts[i].text);
        }
    }
    fputc(')', out);
}

bool campaign_has_row(const struct campaign_printer *printer, const struct campaign *campaign,
                      const struct campaign_tally *tally)
{
    enum campaign_verdict verdict = campaign_verdict_of(tally);
    bool is_fine = verdict == CAMPAIGN_VERDICT_HELD || verdict == CAMPAIGN_VERDICT_KNOWN;
    if ((printer->volume == CAMPAIGN_QUIET && is_fine) ||
        (printer->is_brief && (is_fine || verdict == CAMPAIGN_VERDICT_NOT_FIT))) {
        return false;
    }
    return campaign_is_loud(printer) || !campaign_short_omits(printer, campaign, tally);
}

void campaign_print_scenario(struct campaign_printer *printer, const struct campaign *campaign,
                             const struct campaign_tally *tally)
{
    FILE *out = printer->out;
    enum campaign_verdict verdict = campaign_verdict_of(tally);
    bool is_fine = verdict == CAMPAIGN_VERDICT_HELD || verdict == CAMPAIGN_VERDICT_KNOWN;
    if (!campaign_has_row(printer, campaign, tally)) {
        return;
    }
    if (!campaign_is_loud(printer) && campaign_is_lock_row(tally) && tally->violated > 0) {
        print_failures(printer, campaign, tally); /* The table has the verdict. */
        return;
    }
    if (strcmp(printer->file, tally->scenario->file) != 0) {
        fprintf(out, "%s\n", !campaign_is_loud(printer) ? campaign_short_path(tally->scenario->file) : tally->scenario->file);
        (void)snprintf(printer->file, sizeof printer->file, "%s", tally->scenario->file);
    }
    const struct campaign_verdict_reason *qualifying = campaign_qualifying_reason(tally);
    if (qualifying) {
        print_word(printer, campaign_reason_row(qualifying->kind)->qualifier, YELLOW, VERDICT_COLUMNS);
    } else {
        campaign_print_verdict(printer, campaign_label_of(tally));
    }
    fprintf(out, "%s", tally->scenario->name);
    /* One failure of a fuzzer's crash runs needs no map of their steps. */
    bool is_one_failure = !campaign_is_loud(printer) && tally->violated > 0 && !campaign->options->plan.exhaust;
    if (!is_one_failure || !tally->scenario->exhaust) {
        print_counts(out, tally, !campaign_is_loud(printer));
    }
    bool is_one_row = tally->scenario->is_experiment && !campaign_is_loud(printer);
    if (is_one_row) {
        print_point_values(out, tally);
    }
    fputc('\n', out);
    print_reasons(out, tally);
    if (tally->runs == tally->inapplicable) {
        (void)fflush(out);
        return; /* Of nothing there is nothing to say. */
    }
    bool is_sample_of_steps = !campaign_is_loud(printer) && is_fine && !campaign->options->plan.exhaust;
    if (tally->scenario->exhaust && is_sample_of_steps) {
        exhaust_print_sample(out, "              ", tally);
    } else if (tally->scenario->exhaust && !is_one_failure) {
        exhaust_print(out, "    ", &campaign->options->plan, tally, campaign_is_loud(printer) ? SIZE_MAX : WINDOWS);
    }
    print_remedy(printer, tally);
    print_requirements(printer, tally);
    print_worst(out, &campaign->options->plan, tally);
    suggest_figure_metrics(out, tally);
    bool has_failed_run = tally->violated + tally->wrong + tally->unjudged > 0;
    bool is_in_table = campaign_is_lock_row(tally) && !campaign_is_loud(printer);
    bool hides_metrics = !campaign_is_loud(printer) && (has_failed_run || script_scenario_is_fuzzer(tally->scenario));
    if (printer->volume != CAMPAIGN_QUIET && !is_one_row && !is_in_table && !hides_metrics) {
        print_metrics(printer, tally);
    }
    if (printer->volume != CAMPAIGN_QUIET && !is_one_failure) {
        campaign_recoveries_print(out, "              ", tally, campaign_is_loud(printer));
    }
    if (campaign_is_loud(printer)) {
        campaign_states_print(out, "              ", tally);
        print_figures(printer, tally);
    }
    print_failures(printer, campaign, tally);
    print_instead(printer, &campaign->options->plan, tally);
    (void)fflush(out);
}

/* The figures of one scenario that matter for a claim; the head comes with the first. */
static void print_claim_figures(FILE *out, const struct campaign_tally *tally, const char *claim,
                                bool *has_head)
{
    for (size_t i = 0; i < tally->metric_count; i++) {
        const struct campaign_metric *metric = &tally->metrics[i];
        struct campaign_quantiles all;
        if (!campaign_claim_is_measured(tally->scenario, claim, metric->name)) {
            continue;
        }
        if (!*has_head) {
            fprintf(out, "              %-28s %8s %10s %10s %10s %10s  %s\n", "figure", "count", "min",
                    "median", "p99", "max", "scenario");
            *has_head = true;
        }
        campaign_metric_quantiles(metric, &all);
        fprintf(out, "              %-28s %8zu %10.6g %10.6g %10.6g %10.6g  %s\n", metric->name,
                metric->count, all.min, all.median, all.p99, all.max, tally->scenario->name);
    }
}

struct claim_list {
    const struct campaign_printer *printer;
    const struct campaign *campaign;
    struct campaign_claims claims;
};

static void print_claim(const void *context, size_t slot)
{
    const struct claim_list *list = context;
    const struct campaign_printer *printer = list->printer;
    const struct campaign *campaign = list->campaign;
    const struct campaign_claim *claim = &list->claims.rows[slot];
    FILE *out = printer->out;
    bool has_head = false;
    campaign_print_verdict(printer, claim->verdict);
    fprintf(out, "%-24s %s%s(%zu scenario%s, %" PRIu64 " seed%s", claim->id, claim->promise,
            claim->promise[0] != '\0' ? "  " : "", claim->scenario_count,
            claim->scenario_count == 1 ? "" : "s", claim->runs, claim->runs == 1 ? "" : "s");
    if (claim->known_runs > 0) {
        fprintf(out, ", %" PRIu64 " with known findings", claim->known_runs);
    }
    fputs(")\n", out);
    campaign_claim_print_details(out, claim, 14);
    campaign_claim_print_bugs(out, campaign, claim->id, 14);
    for (size_t i = 0; i < campaign->tally_count; i++) {
        if (campaign_claim_is_carried(campaign->tallies[i].scenario, claim->id)) {
            print_claim_figures(out, &campaign->tallies[i], claim->id, &has_head);
        }
    }
    for (size_t i = 0; i < campaign->tally_count; i++) {
        if (campaign_claim_has_note(campaign, i, claim->id)) {
            fprintf(out, "              note: %s\n", campaign->tallies[i].scenario->note);
        }
    }
}

void campaign_print_claims(const struct campaign_printer *printer, const struct campaign *campaign)
{
    struct claim_list list = {.printer = printer, .campaign = campaign};
    campaign_claims_init(&list.claims, campaign);
    if (campaign_has_modes(campaign)) {
        campaign_table_print(printer->out, campaign);
        if (!campaign_cluster_problems(campaign)[0]) {
            campaign_answer_print(printer->out, campaign);
        }
    }
    fprintf(printer->out, "claims\n");
    campaign_modes_print(printer->out, campaign, &list.claims, print_claim, &list);
    campaign_claims_release(&list.claims);
}

/* Most campaigns leave some judge without work: who wants to know asks, with -v or arms. */
static void print_unarmed(FILE *out, const struct campaign *campaign, uint64_t absent)
{
    const char *lead = "checkers not exercised in any scenario:";
    bool has_any = false;
    for (int judge = 0; judge < CHECK_COUNT; judge++) {
        uint64_t armed = 0;
        for (size_t i = 0; i < campaign->tally_count; i++) {
            armed += campaign->tallies[i].armed[judge];
        }
        if (armed == 0 && !(absent >> judge & 1)) {
            fprintf(out, "%s %s", has_any ? "" : lead, check_info((enum check_judge)judge)->name);
            has_any = true;
        }
    }
    if (has_any) {
        fprintf(out, "\n");
    }
}

/* Counts the scenarios whose rows have this qualifier in place of "held". */
static size_t count_qualified(const struct campaign *campaign, enum campaign_reason_kind kind)
{
    size_t count = 0;
    for (size_t i = 0; i < campaign->tally_count; i++) {
        const struct campaign_verdict_reason *qualifying = campaign_qualifying_reason(&campaign->tallies[i]);
        count += qualifying && qualifying->kind == kind;
    }
    return count;
}

static void print_reservations(FILE *out, const struct campaign *campaign)
{
    if (campaign->options->plan.shard_count <= 1 && count_qualified(campaign, CAMPAIGN_REASON_UNDECIDED_POINT) > 0) {
        fputs("to decide the undecided points, run more seeds or use --until-sure\n", out);
    }
}

void campaign_print_sum_line(FILE *out, const struct campaign *campaign)
{
    size_t good = 0;
    size_t idle = 0;
    size_t foreign = 0;
    size_t untested = 0;
    size_t known = 0;
    for (size_t i = 0; i < campaign->tally_count; i++) {
        enum campaign_verdict verdict = campaign_verdict_of(&campaign->tallies[i]);
        good += verdict == CAMPAIGN_VERDICT_HELD;
        untested += verdict == CAMPAIGN_VERDICT_HELD && campaign_is_untested(&campaign->tallies[i]);
        idle += verdict == CAMPAIGN_VERDICT_NOT_RUN;
        known += verdict == CAMPAIGN_VERDICT_KNOWN;
        foreign += verdict == CAMPAIGN_VERDICT_NOT_FIT;
    }

    size_t undecided = count_qualified(campaign, CAMPAIGN_REASON_UNDECIDED_POINT);
    size_t deviating = count_qualified(campaign, CAMPAIGN_REASON_KNOWN_DEVIATION);
    fprintf(out, "%zu scenario%s: %zu held, %zu did not", campaign->tally_count,
            campaign->tally_count == 1 ? "" : "s", good - untested - undecided - deviating,
            campaign->tally_count - good - idle - foreign - known);
    known += deviating;
    if (undecided > 0) {
        fprintf(out, ", %zu undecided", undecided);
    }
    if (untested > 0) {
        fprintf(out, ", %zu not tested", untested);
    }
    if (known > 0) {
        fprintf(out, ", %zu known", known);
    }
    if (idle > 0) {
        fprintf(out, ", %zu not run", idle);
    }
    if (foreign > 0) {
        fprintf(out, ", %zu that %s not apply", foreign, foreign == 1 ? "does" : "do");
    }
    fprintf(out, " (%" PRIu64 " run%s", campaign->tallied, campaign->tallied == 1 ? "" : "s");
    if (campaign_known_runs(campaign) > 0) {
        fprintf(out, ", %" PRIu64 " with known findings", campaign_known_runs(campaign));
    }
    fputs(")\n", out);
}

void campaign_print_sum(struct campaign_printer *printer, const struct campaign *campaign)
{
    FILE *out = printer->out;
    struct check_plan checkers = {0};
    for (size_t i = 0; i < campaign->tally_count; i++) {
        campaign_checkers_add(&checkers, campaign->tallies[i].checkers);
    }
    if (campaign_is_loud(printer) && campaign->tallied > 0) {
        print_unarmed(out, campaign, campaign_checkers_absent(checkers));
    }
    if (printer->volume != CAMPAIGN_QUIET) {
        campaign_lock_table_print(out, campaign);
    }

    bool is_plain = printer->volume != CAMPAIGN_QUIET && !printer->is_brief;
    bool has_remarks = is_plain && !campaign_is_loud(printer);
    if (has_remarks) {
        campaign_short_print_remarks(printer, campaign);
    } else if (is_plain || campaign->options->plan.plant) {
        campaign_counts_print(out, campaign->tallies, campaign->tally_count);
        campaign_warnings_print(out, campaign, false);
    } else {
        campaign_objectives_print(out, campaign->tallies, campaign->tally_count);
        campaign_warnings_print(out, campaign, true);
    }
    if (!has_remarks) {
        campaign_posix_findings_print(out, campaign);
    }

    bool has_disabled_checkers = printer->volume != CAMPAIGN_QUIET && campaign_checkers_disabled(checkers) != 0;
    if (campaign_is_loud(printer) || has_disabled_checkers) {
        campaign_checkers_print_as(out, checkers, campaign_is_loud(printer));
    }
    if (!printer->is_brief && !has_remarks) {
        campaign_limits_print(out, campaign->tallies, campaign->tally_count);
        campaign_findings_print(out, campaign);
    }
    if (campaign_is_loud(printer) && campaign_conclude(campaign).verdict != CAMPAIGN_VERDICT_VIOLATED) {
        campaign_untried_print(out, campaign, true);
    }
    if (campaign->options && campaign_plan_is_native(&campaign->options->plan)) {
        fputs("native runs: real processes in real time, so a seed does not repeat\n", out);
    }
    if (is_plain) {
        campaign_print_lack_of_faults(out, campaign);
    }
    struct campaign_conclusion conclusion = campaign_conclude(campaign);
    const struct campaign_objection *objection = campaign_deciding_objection(&conclusion);
    if (objection && objection->verdict == CAMPAIGN_VERDICT_NOT_JUDGED) {
        campaign_remedy_print(out, 0, &objection->remedy);
    }
    campaign_print_timeouts(out, campaign);
    print_reservations(out, campaign);
    campaign_not_run_print(out, campaign, printer);
    campaign_print_sum_line(out, campaign);
    (void)fflush(out);
}
