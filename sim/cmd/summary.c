/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/cmd.h"

#include "reports/regressions.h"
#include "reports/text.h"
#include "reports/write_error.h"
#include "sim/base/file_guard.h"
#include "sim/campaign/command_line.h"
#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/finding_list.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/night/samples.h"
#include "sim/campaign/not_run.h"
#include "sim/campaign/print.h"
#include "sim/campaign/short_layout.h"
#include "sim/campaign/statistics/worst.h"
#include "sim/campaign/text_stream.h"
#include "sim/campaign/verdicts/conclusion.h"
#include "sim/campaign/verdicts/warnings.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* So many failures of about six lines fit a screen. The rest of the log has all. */
enum { SUMMARY_FAILURES_MAX = 3 };

struct summary {
    const struct campaign *campaign;
    const struct report_words *words;
    const struct report_trend *gate;
    const char *results_path; /* May be NULL. */
    char **failures;          /* As text. Those that a line can accept come last. */
    size_t failure_count;
};

static void add_failure_text(struct summary *summary, struct campaign_text_stream *text)
{
    summary->failures = campaign_grow(summary->failures, summary->failure_count, sizeof summary->failures[0]);
    summary->failures[summary->failure_count++] = campaign_text_close(text);
}

/* --- commands --- */

static void print_repetition(FILE *out, const struct campaign_command *command)
{
    fputs("repeat it with\n  ", out);
    campaign_command_print(out, command);
    fputc('\n', out);
}

/* The campaign's command on one machine, and without its memory, which only the CI service has. */
static struct campaign_command whole_command(const struct report_words *words)
{
    struct campaign_command command = {.name = "run"};
    for (size_t slot = 0; slot < words->count; slot++) {
        const struct report_word *word = &words->items[slot];
        const struct campaign_option *option = campaign_option_named(word->option);
        if (strcmp(word->option, "command") == 0) {
            command.name = word->value;
        } else if (word->option[0] == '\0') {
            campaign_command_add_operand(&command, campaign_portable_path(word->value));
        } else if (option) {
            campaign_command_add_word(&command, option, word->value);
        }
    }

    static const enum campaign_option_id of_job[] = {OPTION_SHARD, OPTION_COSTS, OPTION_MEMORY, OPTION_RETRY};
    for (size_t slot = 0; slot < sizeof of_job / sizeof of_job[0]; slot++) {
        campaign_command_remove(&command, of_job[slot]);
    }
    return command;
}

static void select_sample(struct campaign_command *command, const struct script_scenario *scenario,
                          uint64_t seed_first, uint64_t seed_last)
{
    campaign_command_remove(command, OPTION_SCENARIO);
    campaign_command_add(command, OPTION_SCENARIO, scenario->name);
    if (!scenario->exhaust) {
        campaign_command_remove(command, OPTION_SEED);
        campaign_command_remove(command, OPTION_SEEDS);
        campaign_command_add_format(command, OPTION_SEEDS, "%" PRIu64 "..%" PRIu64, seed_first, seed_last);
    }
}

/* Releases the command. That of `test` stores options that it has derived, and does not take. */
static void print_if_usable(FILE *out, struct campaign_command *command)
{
    if (!campaign_command_misfit(command, command->name)) {
        print_repetition(out, command);
    }
    campaign_command_release(command);
}

static void print_replay(FILE *out, const struct summary *summary, const struct campaign_tally *tally,
                         const struct campaign_failure *failure)
{
    struct campaign_steps steps = campaign_next_steps(&summary->campaign->options->plan, tally, failure);
    print_repetition(out, &steps.items[0].command);
    campaign_steps_release(&steps);
}

/* --- failures that no line accepts --- */

static void print_remedy_line(FILE *out, const char *advice)
{
    fprintf(out, "no line of known.txt accepts it; %s\n", advice);
}

/* Returns NULL if no metric has regressed. */
static const struct campaign_change *find_regressed(const struct campaign_changes *changes)
{
    for (size_t slot = 0; changes && slot < changes->count; slot++) {
        if (changes->items[slot].result == CAMPAIGN_CHANGE_REGRESSED) {
            return &changes->items[slot];
        }
    }
    return NULL;
}

/* A new baseline on its usual seeds need not show what other seeds have shown. */
static void print_baseline_advice(FILE *out, const struct summary *summary,
                                  const struct campaign_change *change)
{
    fputs("to accept it, record the baseline again", out);
    if (change->has_other_seeds && summary->results_path) {
        fputs(" with --retry ", out);
        campaign_print_quoted(out, summary->results_path);
    }
    fputc('\n', out);
}

static void add_objection(struct summary *summary, const struct campaign_objection *objection)
{
    struct campaign_text_stream text;
    FILE *out = campaign_text_open(&text);
    fprintf(out, "%s: %s\n", campaign_verdict_word(objection->verdict), objection->sentence);

    struct campaign_command command = whole_command(summary->words);
    const struct campaign_change *change = NULL;
    if (objection->kind == CAMPAIGN_OBJECTION_REGRESSION) {
        change = find_regressed(summary->campaign->changes);
        if (change) {
            fprintf(out, "  %s of \"%s\" went from %.4g to %.4g\n", change->metric, change->scenario->name,
                    change->before, change->now);
            select_sample(&command, change->scenario, change->seed_first, change->seed_last);
        }
        campaign_command_add(&command, OPTION_AGAINST,
                             summary->gate->campaigns[summary->gate->count - 2].name);
        campaign_command_add_format(&command, OPTION_MAX_REGRESSION, "%.12g", summary->gate->limit_percent);
    }
    if (objection->kind == CAMPAIGN_OBJECTION_UNFINISHED) { /* No command repeats the loss of a shard. */
        campaign_command_release(&command);
    } else {
        print_if_usable(out, &command);
    }

    if (change) {
        print_baseline_advice(out, summary, change);
    } else if (objection->remedy.advice) {
        print_remedy_line(out, objection->remedy.advice);
    }
    add_failure_text(summary, &text);
}

/* Returns NULL unless the reason is about a bound. */
static const struct script_expect *bound_of(const struct campaign_tally *tally,
                                            const struct campaign_verdict_reason *reason)
{
    size_t first_bound = campaign_demand_count(tally) - tally->scenario->expect_count;
    if (campaign_reason_row(reason->kind)->form != CAMPAIGN_FORM_DEMAND ||
        reason->demand_slot < first_bound) {
        return NULL;
    }
    return &tally->scenario->expects[reason->demand_slot - first_bound];
}

static const struct campaign_tally *sample_of_reason(const struct campaign_tally *tally,
                                                     const struct campaign_verdict_reason *reason)
{
    const struct script_expect *bound = bound_of(tally, reason);
    const struct campaign_tally *sample = tally;
    if (bound) {
        sample = campaign_sample_of_bound(tally, bound);
    } else if (reason->check) {
        sample = campaign_sample_of_shortfalls(tally);
    }
    if (sample != tally) {
        return sample;
    }

    size_t slot = 0;
    for (const struct campaign_tally *next; (next = campaign_next_sample(tally, &slot));) {
        sample = next; /* The last one has the fresh seeds. */
    }
    return sample;
}

static void add_reason(struct summary *summary, const struct campaign_tally *tally,
                       const struct campaign_verdict_reason *reason)
{
    struct campaign_text_stream text;
    FILE *out = campaign_text_open(&text);
    fprintf(out, "%s: scenario \"%s\"\n  %s\n", campaign_reason_label(reason), tally->scenario->name,
            reason->sentence);

    const struct script_expect *bound = bound_of(tally, reason);
    if (bound && campaign_is_broken_by_run(tally, bound)) {
        struct campaign_command replay =
            campaign_command_replay(&summary->campaign->options->plan, tally->scenario,
                                    campaign_worst_of(tally, bound)->seed, NULL);
        print_if_usable(out, &replay);
    } else {
        const struct campaign_tally *sample = sample_of_reason(tally, reason);
        struct campaign_command command = whole_command(summary->words);
        select_sample(&command, tally->scenario, sample->lowest_seed, sample->highest_seed);
        print_if_usable(out, &command);
    }

    print_remedy_line(out, bound ? "correct the system or the bound" : reason->remedy->advice);
    add_failure_text(summary, &text);
}

/* --- failed runs --- */

/* A run can have several findings, and passes only if all are accepted. */
static void print_accepting_lines(FILE *out, const struct summary *summary,
                                  const struct campaign_tally *tally, const struct campaign_failure *failure)
{
    const char *heading = "to accept it, add to known.txt\n";
    for (size_t slot = 0; slot < tally->finding_count; slot++) {
        const struct campaign_finding *finding = &tally->findings[slot];
        if (!finding->is_known && finding->first_seed == failure->seed) {
            fputs(heading, out);
            heading = "";
            campaign_finding_print_entries(out, summary->campaign, finding);
        }
    }
}

static void add_failed_run(struct summary *summary, const struct campaign_tally *tally,
                           const struct campaign_failure *failure)
{
    struct campaign_text_stream text;
    FILE *out = campaign_text_open(&text);
    char *sentence = report_text_failure(failure);
    fprintf(out, "%s: scenario \"%s\", %s\n  %s\n", report_text_kind(failure->kind), tally->scenario->name,
            exhaust_run_name(tally->scenario, failure->seed).text, sentence);
    free(sentence);

    print_replay(out, summary, tally, failure);
    if (failure->kind == CAMPAIGN_VIOLATED) {
        print_accepting_lines(out, summary, tally, failure);
    } else {
        print_remedy_line(out, failure->remedy ? failure->remedy->advice : "correct the script");
    }
    add_failure_text(summary, &text);
}

static void add_failed_runs(struct summary *summary, bool wants_violations)
{
    const struct campaign *campaign = summary->campaign;
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        const struct campaign_tally *tally = &campaign->tallies[slot];
        for (size_t i = 0; i < tally->failure_count; i++) {
            const struct campaign_failure *failure = &tally->failures[i];
            if (failure->is_first && failure->kind != CAMPAIGN_SHOWN &&
                (failure->kind == CAMPAIGN_VIOLATED) == wants_violations) {
                add_failed_run(summary, tally, failure);
            }
        }
    }
}

/* --- the file --- */

static void find_failures(struct summary *summary)
{
    const struct campaign *campaign = summary->campaign;
    struct campaign_conclusion conclusion = campaign_conclude(campaign);
    for (size_t slot = 0; slot < conclusion.objection_count; slot++) {
        add_objection(summary, &conclusion.objections[slot]);
    }

    add_failed_runs(summary, false);
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        const struct campaign_tally *tally = &campaign->tallies[slot];
        for (const struct campaign_verdict_reason *reason = NULL;
             campaign_reasons_next(tally->reasons, &reason);) {
            bool is_of_runs = campaign_reason_row(reason->kind)->form == CAMPAIGN_FORM_RUNS;
            if (campaign_reason_fails(reason) && !is_of_runs && !reason->is_restated) {
                add_reason(summary, tally, reason);
            }
        }
    }
    add_failed_runs(summary, true);
}

static void print_failure_texts(FILE *out, struct summary *summary)
{
    find_failures(summary);
    size_t first = 0;
    if (summary->failure_count > SUMMARY_FAILURES_MAX) {
        first = summary->failure_count - SUMMARY_FAILURES_MAX;
        fprintf(out, "the last %d of %zu failures:\n", SUMMARY_FAILURES_MAX, summary->failure_count);
    }

    for (size_t slot = 0; slot < summary->failure_count; slot++) {
        if (slot >= first) {
            fprintf(out, "%s%s", slot > first ? "\n" : "", summary->failures[slot]);
        }
        free(summary->failures[slot]);
    }
    free(summary->failures);
}

static void print_pass(FILE *out, const struct campaign *campaign)
{
    struct campaign_count_lines warnings;
    campaign_warning_lines(campaign, true, &warnings);
    if (warnings.count > 0) {
        fprintf(out, "%s%s\n", warnings.items[0], warnings.count > 1 ? " (and more)" : "");
    }
    campaign_not_run_print(out, campaign, NULL);
    campaign_print_sum_line(out, campaign);
}

static bool write_clean(const char *path, struct campaign_text_stream *stream)
{
    char *text = campaign_text_close(stream);
    char *clean = report_text_clean(text);
    FILE *out = sim_guard_open(path, "w");
    bool is_written = out && fputs(clean, out) >= 0;
    is_written = out && fclose(out) == 0 && is_written;

    int cause = errno;
    free(clean);
    free(text);
    errno = cause;
    return is_written;
}

bool cmd_summary_write(const char *path, const struct campaign *campaign, const struct report_words *words,
                       const struct report_trend *gate, const char *results_path)
{
    struct campaign_text_stream text;
    FILE *out = campaign_text_open(&text);
    fputs(SIM_SUMMARY_TITLE, out);
    if (campaign_exit_status(campaign) == 0) {
        print_pass(out, campaign);
    } else {
        struct summary summary = {.campaign = campaign,
                                  .words = words,
                                  .gate = gate,
                                  .results_path = results_path};
        print_failure_texts(out, &summary);
    }

    bool is_written = write_clean(path, &text);
    if (!is_written) {
        fprintf(stderr, "faultline: --summary: %s: cannot be written: %s\n", path,
                report_write_error_text(errno));
    }
    return is_written;
}

void cmd_summary_print_repetition(const struct campaign_command *command)
{
    static const enum campaign_option_id of_job[] = {OPTION_SUMMARY, OPTION_DB,        OPTION_HTML,
                                                     OPTION_JUNIT,   OPTION_SHARD,     OPTION_MEMORY,
                                                     OPTION_RETRY,   OPTION_SAVE_IMAGE};
    struct campaign_command own = campaign_command_copy(command, command->name);
    for (size_t slot = 0; slot < sizeof of_job / sizeof of_job[0]; slot++) {
        campaign_command_remove(&own, of_job[slot]);
    }

    (void)fflush(stdout);
    print_repetition(stderr, &own);
    campaign_command_release(&own);
}
