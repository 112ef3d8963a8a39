/* Prints the result of a campaign on standard error, after the output of its failures, or else of its first seed. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/suites/test.h"

#include "sim/base/affixes.h"
#include "sim/base/memory.h"
#include "sim/campaign/counts.h"
#include "sim/campaign/failure_text.h"
#include "sim/campaign/findings.h"
#include "sim/campaign/limits.h"
#include "sim/campaign/verdicts/conclusion.h"
#include "sim/campaign/verdicts/remedies.h"
#include "sim/script/run/inputs.h"

#include <inttypes.h>
#include <string.h>

enum { SEARCH_SEEDS = 100 };

static const struct campaign_failure *first_of(const struct campaign_tally *tally,
                                               enum campaign_failure_kind kind)
{
    for (size_t i = 0; i < tally->failure_count; i++) {
        if (tally->failures[i].kind == kind) {
            return &tally->failures[i];
        }
    }
    return NULL;
}

static void print_share(uint64_t count, uint64_t runs)
{
    test_print_share(stderr, count, runs);
}

static bool is_in_all_runs(const struct campaign_tally *tally, enum check_evidence_kind kind)
{
    return tally->runs > 0 && campaign_count_of(tally, 1, kind, "", NULL) == tally->runs;
}

static void print_known_findings(const struct campaign_tally *tally)
{
    for (const struct campaign_finding *finding = tally->findings;
         finding < tally->findings + tally->finding_count; finding++) {
        if (finding->is_known && test_finding_is_remainder(finding)) {
            fprintf(stderr, "Other tests have %" PRIu64 " more known failures.\n", finding->count);
        } else if (finding->is_known) {
            fputs("A known failure ", stderr);
            print_share(finding->count, tally->runs);
            fprintf(stderr, ", such as --seed %" PRIu64 ": %s\n", finding->seed, finding->violation.sentence);
        }
    }
}

static void print_if_unchanged(const struct test *test)
{
    if (test->is_failed_build) {
        fputs(test->temporary_program
                  ? "This is the same binary that failed before, so it has no fix.\n"
                  : "This is the same binary that failed before; after a fix, rebuild it first.\n",
              stderr);
    }
}

static void print_first_output(const struct test_result *report)
{
    struct test *test = report->test;
    struct base_buffer records = {.allocator = &sim_memory};
    if (test_capture_read(&test->capture, &records)) {
        test_capture_print(base_buffer_view(&records), NULL, 0);
    }
    base_buffer_release(&records);
}

/* The scenario is not the user's, so its line would not help. */
static const char *without_place(const struct test_result *report, const char *sentence)
{
    const char *line = sim_after_prefix(sentence, report->unit->scenario->file);
    const char *rest = line ? strstr(line, ": ") : NULL;
    return rest ? rest + strlen(": ") : sentence;
}

static void print_doubt(const struct test_result *report, const char *what, uint64_t count,
                        const struct campaign_failure *failure)
{
    struct campaign_failure_text text;
    campaign_failure_text(failure, &text);
    fprintf(stderr, "%s is %s ", report->name, what);
    print_share(count, report->tally->runs);
    fprintf(stderr, ". Seed %" PRIu64 ": %s\n", failure->seed,
            without_place(report, text.doubt[0] != '\0' ? text.doubt : text.rule));
    campaign_remedy_print(stderr, 0, failure->remedy);
}

/* Without its delay, a race is rare again, so this takes more seeds than usual. */
static void print_search_without_hold(const struct test_result *report)
{
    fputs("search again: ", stderr);
    test_print_rerun(stderr, report->test, &(struct test_rerun){.first_seed = 1, .seed_count = SEARCH_SEEDS});
    fputc('\n', stderr);
}

/* A pass says little unless the reader knows what was tried. */
static void print_further_search(const struct test_result *report)
{
    const struct test *test = report->test;
    if (test->hold) {
        fputs("No other delays were tried; run it without --hold too.\n", stderr);
    } else if (test->delays) {
        fprintf(stderr, "Seeds after the first use --delays %s. To search further, raise --seeds%s.\n",
                test->delays,
                strstr(test->delays, "threads") ? "" : ", or add threads for a test that sleeps");
    }

    const struct test_survey *survey = &test->survey;
    bool has_lines = survey->site_count > survey->call_count;
    if (survey->call_count > 0 && has_lines) {
        fputs("It also ran programs without a line table, which were delayed only after system calls.\n",
              stderr);
    } else if (survey->call_count > 0) {
        fputs("A program without a line table was delayed only after system calls, which finds no race "
              "between two of them.\n"
              "Build C, C++ or Rust with -g. The lines of Python and Java cannot be delayed.\n",
              stderr);
    }
    fputs("It got only the usual variables; --env NAME passes on another.\n", stderr);
}

static void print_without_failure(const struct test_result *report, const struct campaign *campaign)
{
    struct campaign_printer printer = {.out = stderr, .volume = CAMPAIGN_QUIET};
    const struct check_evidence *unused = report->tally->unused;
    bool is_hold_idle = report->test->hold && unused && unused->kind == CHECK_EVIDENCE_USED_OWN_FAULT;
    if (is_hold_idle) {
        fprintf(stderr,
                "%s is not judged: a delay of --hold took effect in no seed. Select a test that gets there.\n"
                "If a fix has removed that path, run it without --hold.\n",
                report->name);
        print_search_without_hold(report);
    } else if (campaign_exit_status(campaign) != 0) {
        campaign_print_scenario(&printer, campaign, report->tally);
    } else if (report->test->run.printer.volume != CAMPAIGN_QUIET) {
        fprintf(stderr, "%s passes ", report->name);
        print_share(report->tally->held, report->tally->runs);
        fputs(".\n", stderr);
        print_known_findings(report->tally);
        print_further_search(report);
    }
}

void test_report(struct run *run, const struct campaign *campaign)
{
    struct test *test = (struct test *)run;
    const struct campaign_tally *tally = &campaign->tallies[0];
    const char *program = test->command.count > 0 ? test->command.items[0] : "The test";
    const struct test_result report = {.test = test,
                                       .unit = &campaign->plan.units[0],
                                       .tally = tally,
                                       .name = strrchr(program, '/') ? strrchr(program, '/') + 1 : program};
    test_go_divert_junit(test);

    test->is_skipped = is_in_all_runs(tally, CHECK_EVIDENCE_TEST_SKIPPED);
    if (test->is_skipped) {
        print_first_output(&report);
        fprintf(stderr, "%s skips itself, with status 77.\n", report.name);
        return;
    }

    bool is_filtered_out = is_in_all_runs(tally, CHECK_EVIDENCE_TEST_EMPTY) && tally->held == tally->runs &&
                           campaign->stopped == 0;
    if (is_filtered_out) {
        print_first_output(&report);
        fprintf(stderr, "%s has no test that the filter selects, or skips them all.\n", report.name);
        return;
    }

    const struct campaign_failure *wrong = first_of(tally, CAMPAIGN_WRONG);
    if (wrong) {
        fprintf(stderr, "faultline test: %s\n", without_place(&report, wrong->sentence));
        if (test->hold) {
            print_search_without_hold(&report);
        }
        return;
    }

    const struct campaign_failure *violation = first_of(tally, CAMPAIGN_VIOLATED);
    const struct campaign_failure *unjudged = first_of(tally, CAMPAIGN_UNJUDGED);
    const struct campaign_failure *diverged = first_of(tally, CAMPAIGN_PARTED);
    if (tally->failure_count > 0) {
        test_options_keep_program(test);
    }
    if (violation) {
        test_print_failures(&report);
        print_known_findings(tally);
        print_if_unchanged(test);
    } else {
        print_first_output(&report);
    }
    bool is_empty = unjudged && is_in_all_runs(tally, CHECK_EVIDENCE_TEST_EMPTY);
    if (is_empty) {
        fprintf(stderr,
                "%s is not judged: no test ran. Check the filter in its arguments.\n"
                "If its tests skip themselves, they may lack a variable (--env).\n",
                report.name);
        return;
    }
    if (unjudged) {
        print_doubt(&report, "not judged", tally->unjudged, unjudged);
    }
    if (diverged) {
        print_doubt(&report, "not deterministic", tally->parted, diverged);
    }
    if (!violation && (unjudged || diverged)) {
        test_print_next_steps(stderr, &report, &(struct test_variant){0}, unjudged ? unjudged : diverged);
    } else if (!violation) {
        print_without_failure(&report, campaign);
    }
    /* These qualify a pass. */
    if (!violation || run->printer.volume == CAMPAIGN_LOUD) {
        campaign_limits_print(stderr, tally, 1);
    }
    campaign_print_conclusion(stderr, campaign);
    test_go_deliver_profile(test, report.unit);
}
