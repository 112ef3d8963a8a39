/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/explanation.h"
#include "reports/html/page.h"
#include "reports/markdown.h"
#include "reports/write_error.h"
#include "sim/base/file_guard.h"
#include "sim/campaign/next_steps.h"
#include "sim/campaign/print.h"
#include "sim/campaign/text.h"
#include "sim/campaign/timeline/relevant.h"
#include "sim/campaign/timeline/timeline.h"
#include "sim/campaign/workers/cpu_count.h"
#include "sim/campaign/workers/memory_fit.h"
#include "sim/campaign/workers/pool.h"
#include "sim/campaign/workers/stop.h"
#include "sim/campaign/workers/watchdog.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/file.h"
#include "sim/cmd/find.h"
#include "sim/cmd/last.h"
#include "sim/cmd/plan.h"
#include "sim/cmd/recorded.h"
#include "sim/explain/experiments.h"
#include "sim/script/comparison/comparison.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

struct explaining {
    struct cmd_plan plan;
    struct explain_options options;
    uint64_t limit_ns;
    const char *json;
    const char *html;
    bool is_markdown;
    struct report_survey survey;
};

/* Rewrites one line on a terminal; in a log, adds a line every ten seconds. */
static void show_progress(const char *phase, uint64_t runs, uint64_t planned)
{
    static uint64_t shown_ns;
    bool is_terminal = isatty(STDERR_FILENO);
    uint64_t now_ns = campaign_real_ns();
    shown_ns = shown_ns == 0 && !is_terminal ? now_ns : shown_ns;
    if (now_ns - shown_ns >= (is_terminal ? 100000000 : UINT64_C(10000000000))) {
        fprintf(stderr, "%s%s: %" PRIu64 " of %" PRIu64 " runs planned so far%s",
                is_terminal ? "\r\033[K" : "", phase, runs, planned, is_terminal ? "" : "\n");
        shown_ns = now_ns;
    }
}

static void run_original(struct explaining *command, struct script_faults *faults,
                         struct script_outcome *outcome)
{
    const struct campaign_unit *unit = command->options.unit;
    const struct script_variation variation = {.record = faults};
    struct script_run_options options = explain_run_options(&command->options);
    struct script_worlds *worlds = NULL;
    report_survey_init(&command->survey);
    options.sink = &command->survey.sink;
    options.variation = &variation;
    campaign_watch_init(&(struct campaign_watch){.run_ns = command->options.seed_ns,
                                                 .interrupt = script_interrupt,
                                                 .status = CMD_UNJUDGED});
    campaign_watch_begin();
    script_run(unit->file, unit->scenario->number, &options, &worlds, outcome);
    campaign_watch_end();
    script_worlds_free(worlds);
}

/* Returns whether the run repeats exactly. */
static bool rerun(const struct explaining *command, const struct report_run *run, struct sim_sink *sink)
{
    struct script_outcome outcome;
    report_run_play(run, command->options.unit->file, sink, &outcome);
    bool is_same = strcmp(outcome.digest, run->outcome->digest) == 0;
    script_outcome_release(&outcome);
    return is_same;
}

static bool write_file(const struct explaining *command, const struct report_run *run, const char *path,
                       bool is_page)
{
    FILE *out = sim_guard_open(path, "w");
    if (!out) {
        return false;
    }
    if (is_page) {
        struct report_page *page = report_page_new(run, &command->survey, out);
        (void)rerun(command, run, report_page_sink(page));
        report_page_end(page);
    } else {
        report_explanation_json(run, out);
    }
    bool is_good = ferror(out) == 0;
    return fclose(out) == 0 && is_good;
}

static int write_reports(const struct explaining *command, const struct report_run *run)
{
    const struct campaign_failure *failure = run->failure;
    int status = CMD_VIOLATED;
    if (command->is_markdown) {
        struct report_sequence *sequence =
            report_sequence_new(campaign_relevant(failure->judge), failure->time_ns);
        (void)rerun(command, run, report_sequence_sink(sequence));
        report_markdown(run, failure->events, failure->event_count, sequence, stdout);
        report_sequence_free(sequence);
    } else {
        report_explanation_print(run, false, stdout);
    }
    if (command->json && !write_file(command, run, command->json, false)) {
        status = report_write_error("explain", command->json, errno);
    }
    if (command->html && !write_file(command, run, command->html, true)) {
        status = report_write_error("explain", command->html, errno);
    }
    return status;
}

static int explain_failure(const struct explaining *command, struct campaign_tally *tally,
                           const struct script_outcome *outcome, const struct script_faults *faults)
{
    struct campaign_failure *failure = &tally->failures[0];
    struct explanation explanation;
    struct campaign_story timeline;
    const struct report_run run = {.plan = &command->plan.options,
                                   .scenario = tally->scenario,
                                   .outcome = outcome,
                                   .failure = failure,
                                   .seed = failure->seed,
                                   .explanation = &explanation};
    campaign_story_init(&timeline, failure);
    bool repeats = rerun(command, &run, &timeline.sink);
    timeline.account = outcome->account;
    failure->events = campaign_story_take(&timeline, &failure->event_count);
    campaign_story_release(&timeline);
    if (!repeats) {
        fputs("faultline explain: two runs of this seed differ; faultline run --verify shows where\n",
              stderr);
        return CMD_UNJUDGED;
    }
    bool is_last =
        cmd_last_adopt(&(struct cmd_failure){.plan = run.plan, .tally = tally, .failure = failure});
    if (!command->is_markdown) {
        const struct campaign_printer printer = {.out = stdout,
                                                 .has_colour = campaign_wants_colour(stdout),
                                                 .last = is_last ? failure : NULL,
                                                 .is_explaining = true};
        campaign_print_failure(&printer, run.plan, tally, failure);
        (void)fflush(stdout);
    }
    campaign_stop_catch();
    explain_init(&explanation, &command->options, outcome, faults);
    cmd_explain_functions(&explanation);
    fputs(isatty(STDERR_FILENO) ? "\r\033[K" : "", stderr);
    int status = write_reports(command, &run);
    explain_release(&explanation);
    return status;
}

static int explain_seed(struct explaining *command)
{
    uint64_t seed = command->plan.options.seed_first;
    struct script_faults faults = {0};
    struct campaign_result result = {0};
    int status = CMD_HELD;
    run_original(command, &faults, &result.outcome);
    if (script_is_difference(result.outcome.finding) && !campaign_why_not_shrink(result.outcome.finding)) {
        fputs("faultline explain: this is a difference from the base; faultline shrink finds its steps much "
              "sooner\n",
              stderr);
    }
    if (result.outcome.verdict == SCRIPT_VIOLATED) {
        struct campaign_tally tally;
        campaign_tally_init(&tally, command->options.unit);
        (void)campaign_tally_add(&tally, seed, &result);
        status = explain_failure(command, &tally, &result.outcome, &faults);
        campaign_tally_release(&tally);
    } else if (result.outcome.verdict == SCRIPT_HELD) {
        printf("seed %" PRIu64 " held: there is nothing to explain\n", seed);
    } else {
        fprintf(stderr, "faultline explain: %s\n", result.outcome.error);
        status = result.outcome.verdict == SCRIPT_WRONG ? CMD_WRONG : CMD_UNJUDGED;
    }
    script_outcome_release(&result.outcome);
    free(faults.items);
    return status;
}

static int explain_plan(struct explaining *command)
{
    const char *const outputs[] = {command->json, command->html};
    struct campaign_plan plan;
    char error[SCRIPT_TEXT_MAX];
    int status = CMD_WRONG;
    for (size_t i = 0; i < sizeof outputs / sizeof outputs[0]; i++) {
        if (outputs[i] && !cmd_file_can_write(outputs[i])) {
            return report_write_error("explain", outputs[i], errno);
        }
    }
    if (command->options.seed_ns == 0) {
        command->options.seed_ns = campaign_seed_ns(command->plan.options.target);
    }
    if (!campaign_plan_init(&plan, &command->plan.options, error)) {
        fprintf(stderr, "faultline explain: %s\n", error);
        return CMD_WRONG;
    }
    cmd_plan_doubt(&plan);
    command->options.jobs = campaign_workers_that_fit(&plan, command->options.jobs);
    if (plan.unit_count == 1) {
        command->options.unit = plan.units;
        command->options.stop_ns =
            command->limit_ns > 0 ? campaign_real_ns() + command->limit_ns : UINT64_MAX;
        status = explain_seed(command);
    } else {
        fprintf(stderr, "faultline explain: found %zu scenarios, expected one; select it with --scenario\n",
                plan.unit_count);
    }
    campaign_plan_release(&plan);
    return status;
}

void cmd_explain_notes(FILE *out)
{
    fputs("Exit status: 1 the seed fails; 0 it holds; 2 invalid input; 3 it cannot be checked.\n", out);
}

int cmd_explain(struct cmd_line *line)
{
    const struct campaign_command *given = &line->command;
    struct explaining command = {.plan.options.kind = CAMPAIGN_BOTH,
                                 .options = {.plan = &command.plan.options,
                                             .jobs = (uint32_t)campaign_command_number(given, OPTION_JOBS,
                                                                                       campaign_cpu_count()),
                                             .runs = (uint32_t)campaign_command_number(given, OPTION_RUNS, 0),
                                             .avoids_checkpoints = cmd_has(line, OPTION_NO_CHECKPOINTS),
                                             .progress = show_progress},
                                 .limit_ns = campaign_command_duration(given, OPTION_TIME, 0),
                                 .json = cmd_text(line, OPTION_JSON),
                                 .html = cmd_text(line, OPTION_HTML),
                                 .is_markdown = cmd_has(line, OPTION_MARKDOWN)};
    if (!cmd_plan_read(&command.plan, given, NULL)) {
        return CMD_WRONG;
    }
    if (line->word_count == 0 || !command.plan.options.has_seeds) {
        fprintf(stderr, "faultline explain: found no %s, expected %s\n",
                line->word_count == 0 ? "PATH" : "--seed", cmd_named("explain")->usage);
        return CMD_WRONG;
    }

    cmd_find_words(line);
    command.plan.options.paths = line->words;
    command.plan.options.path_count = line->word_count;
    command.options.seed_ns = command.plan.seed_ns;
    return cmd_plan_use_core(&command.plan, "explain") ? explain_plan(&command) : CMD_WRONG;
}
