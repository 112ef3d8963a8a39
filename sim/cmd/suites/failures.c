/* Prints each failure of a campaign: first the output of its smallest run, as the program wrote it, and then
 * the delays that it needs. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/cmd/suites/test.h"

#include "sim/base/memory.h"
#include "sim/campaign/command_line.h"
#include "sim/campaign/evidence.h"
#include "sim/campaign/findings.h"
#include "sim/campaign/next_steps.h"
#include "sim/campaign/text_stream.h"
#include "sim/check/finding/others.h"
#include "sim/cmd/last.h"

#include <fts.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { DELAYS_SHOWN = 8, FAILURES_WANTED = 5, SEEDS_FOR_ALWAYS = 5 };

/* One finding. */
struct failure {
    const struct test_result *result;
    const struct campaign_finding *finding;
    uint64_t seed;
    const struct test_reduction *reduction;
    bool is_first;
    bool has_rates; /* The reduction was made for this finding. */
    FILE *out;
};

void test_print_share(FILE *out, uint64_t count, uint64_t runs)
{
    fprintf(out, "in %" PRIu64 " of %" PRIu64 " seed%s", count, runs, runs == 1 ? "" : "s");
}

/* --- commands --- */

/* Only a hold of every pass of a site is the same in every seed. */
static bool has_random_delay(const struct test_delays *delays)
{
    for (uint32_t i = 0; i < delays->count; i++) {
        if (!strpbrk(delays->items[i].name, ":@") || delays->items[i].is_paced) {
            return true;
        }
    }
    return false;
}

/* A line is named only if other seeds have shown that its delay matters. */
static bool can_name_delays(const struct test_reduction *reduction)
{
    return reduction->is_confirmed || !test_delays_have_site(&reduction->run.delays);
}

/* Without `hold`, it repeats the campaign's search. */
static void print_check_of_fix(const struct failure *failure, const char *hold)
{
    const struct test_result *result = failure->result;
    bool is_random = !hold || has_random_delay(&failure->reduction->run.delays);
    uint64_t enough = FAILURES_WANTED * result->tally->runs / failure->finding->count;
    uint64_t usual_count = result->unit->scenario->seeds;
    uint64_t count = is_random && enough > usual_count ? enough : usual_count;
    uint64_t seed = hold ? failure->seed : failure->finding->first_seed;
    struct test_rerun rerun = {.hold = result->test->hold, .first_seed = seed > count ? seed : 1};
    if (hold) {
        rerun.hold = hold;
        rerun.command = failure->reduction->command;
    }
    rerun.seed_count = rerun.first_seed == 1 && count == usual_count ? 0 : count;

    fputs("check a fix:  ", failure->out);
    test_print_rerun(failure->out, result->test, &rerun);
    fputc('\n', failure->out);
    if (is_random) {
        fputs("              These delays are random, so first see how often that fails without the fix.\n",
              failure->out);
    }
}

/* `step` may be NULL. */
static void print_step(FILE *out, const char *purpose, const struct campaign_step *step, bool is_last)
{
    if (step) {
        fprintf(out, "%-14s", purpose);
        campaign_step_print(out, step, is_last);
        fputc('\n', out);
    }
}

void test_print_next_steps(FILE *out, const struct test_result *result, const struct test_variant *variant,
                           const struct campaign_failure *failure)
{
    struct script_param params[TEST_PARAMS_MAX];
    const struct campaign_plan_options plan = test_plan_with(result->test, variant, params);
    bool is_stored = cmd_last_remember(&(struct cmd_failure){
        .plan = &plan, .tally = result->tally, .failure = failure, .top_folder = result->test->top_folder});

    struct campaign_steps steps = campaign_next_steps(&plan, result->tally, failure);
    if (is_stored) {
        print_step(out, "repeat it:", campaign_step_of(&steps, CAMPAIGN_STEP_REPLAY), true);
        print_step(out, "debug it:", campaign_step_of(&steps, CAMPAIGN_STEP_DEBUG), true);
    }
    if (!is_stored || campaign_is_loud(&result->test->run.printer) || campaign_is_in_ci()) {
        print_step(out, "in full:", campaign_step_of(&steps, CAMPAIGN_STEP_REPLAY), false);
    }
    campaign_steps_release(&steps);
}

static void remember_reduced(const struct failure *failure)
{
    const struct test_run *run = &failure->reduction->run;
    struct campaign_tally reduced;
    campaign_tally_init(&reduced, failure->result->unit);
    (void)campaign_tally_add(&reduced, failure->seed, &(struct campaign_result){.outcome = run->outcome});
    if (reduced.failure_count > 0) {
        const struct test_variant variant = {.hold = run->hold,
                                             .narrowed = failure->reduction->variant.narrowed};
        test_print_next_steps(failure->out, failure->result, &variant, &reduced.failures[0]);
    }
    campaign_tally_release(&reduced);
}

/* The path below the top folder of the only file whose path ends with this name, for free(); or NULL. */
static char *find_source(const struct test *test, const char *name)
{
    char *found = NULL;
    uint32_t count = 0;
    FTS *walk = fts_open((char *[]){test->top_folder, NULL}, FTS_PHYSICAL | FTS_NOCHDIR | FTS_NOSTAT, NULL);
    for (FTSENT *entry = NULL; walk && (entry = fts_read(walk));) {
        if (entry->fts_info == FTS_D && entry->fts_level > 0 && entry->fts_name[0] == '.') {
            (void)fts_set(walk, entry, FTS_SKIP);
        }
        size_t size = entry->fts_pathlen;
        const char *end = size > strlen(name) ? entry->fts_path + size - strlen(name) : NULL;
        if (!end || end[-1] != '/' || strcmp(end, name) != 0) {
            continue;
        }

        /* A file of the working directory, which is Go's package, is the one meant. */
        bool is_here = strlen(test->directory) == (size_t)(end - 1 - entry->fts_path) &&
                       strncmp(entry->fts_path, test->directory, strlen(test->directory)) == 0;
        free(found);
        found = sim_copy_text(entry->fts_path + strlen(test->top_folder) + 1);
        count = is_here ? 1 : count + 1;
        if (is_here) {
            break;
        }
    }
    if (walk) {
        (void)fts_close(walk);
    }
    if (count != 1) {
        free(found);
        return NULL;
    }
    return found;
}

/* GitHub shows the failure at the first held line. */
static void set_annotation(struct test *test, const struct test_delays *delays, const char *command)
{
    test->run.files.annotation = (struct report_annotation){.command = test_keep_text(test, command, "")};
    for (uint32_t i = 0; i < delays->count && getenv("GITHUB_ACTIONS"); i++) {
        struct test_delay delay = delays->items[i];
        char *colon = strrchr(delay.name, ':');
        if (!colon) {
            continue;
        }

        *colon = '\0';
        char *path = find_source(test, delay.name);
        if (path) {
            test->run.files.annotation.file = test_keep_text(test, path, "");
            test->run.files.annotation.line = (uint32_t)strtoul(colon + 1, NULL, 10);
            free(path);
            return;
        }
    }
}

/* A replay line has this machine's paths and binary. This command has neither. */
static void print_portable(const struct failure *failure, const char *hold)
{
    struct test *test = failure->result->test;
    struct campaign_text_stream stream;
    const struct test_rerun rerun = {.hold = hold,
                                     .first_seed = failure->seed,
                                     .seed_count = 1,
                                     .is_portable = true,
                                     .command = failure->reduction->command};
    test_print_rerun(campaign_text_open(&stream), test, &rerun);
    char *command = campaign_text_close(&stream);

    if (campaign_is_loud(&test->run.printer) || campaign_is_in_ci()) {
        fprintf(failure->out, "any checkout: %s\n", command);
    }
    if (failure->is_first) {
        const struct test_delays none = {0};
        set_annotation(test, failure->reduction->is_confirmed ? &failure->reduction->run.delays : &none,
                       command);
    }
    free(command);
}

/* --- what a failure needs --- */

static void print_delay(FILE *out, const struct test_delay *delay)
{
    static const char *const kinds[][2] = {{"syncs", "for a median sync, and 1 % take ten times as long"},
                                           {"threads", "at most, for 2 % of thread switches"},
                                           {"pauses", "at most, for pauses of the whole machine"}};
    if (strcmp(delay->name, "epoll") == 0) {
        fputs("  epoll reports events in a random order; Linux keeps the order of arrival, but does not "
              "promise it\n",
              out);
        return;
    }

    fprintf(out, "  %.4g ms ", (double)delay->duration_ns / 1e6);
    for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
        if (strcmp(delay->name, kinds[i][0]) == 0) {
            fprintf(out, "%s\n", kinds[i][1]);
            return;
        }
    }

    const char *passes = delay->is_paced ? ", at some passes" : "";
    if (delay->is_call) {
        fprintf(out, "after the system call %s%s\n", delay->name, passes);
    } else {
        fprintf(out, "at %s, in %s%s\n", delay->name, delay->function, passes);
    }
}

static void print_delays(FILE *out, const struct test_delays *delays)
{
    if (delays->count == 1) {
        fputs("needs one delay:\n", out);
    } else {
        fprintf(out, "needs %" PRIu32 " delays:\n", delays->count);
    }
    for (uint32_t i = 0; i < delays->count && i < DELAYS_SHOWN; i++) {
        print_delay(out, &delays->items[i]);
    }
    if (delays->count > DELAYS_SHOWN) {
        fprintf(out, "  and %" PRIu32 " more\n", delays->count - DELAYS_SHOWN);
    }
}

static void print_rates(const struct failure *failure)
{
    const struct campaign_rate *with = &failure->reduction->with;
    const struct campaign_rate *without = &failure->reduction->without;
    uint32_t count = failure->reduction->run.delays.count;
    if (!failure->has_rates || with->runs == 0 || without->runs == 0) {
        return;
    }

    const char *delays = count == 1 ? "that delay" : "those delays";
    fprintf(failure->out,
            "Of other seeds, %" PRIu32 " of %" PRIu32 " fail with %s, and %" PRIu32 " of %" PRIu32
            " without.\n",
            with->failed, with->runs, count == 0 ? "the delays of its first failure" : delays,
            without->failed, without->runs);
}

static bool fails_always(const struct failure *failure)
{
    uint64_t runs = failure->result->tally->runs;
    return failure->reduction->run.delays.count == 0 && failure->finding->count == runs &&
           (failure->seed == 1 || runs >= SEEDS_FOR_ALWAYS);
}

static void print_needs(const struct failure *failure, bool hangs)
{
    FILE *out = failure->out;
    const struct test_delays *delays = &failure->reduction->run.delays;
    const char *plural = delays->count == 1 ? "" : "s";
    if (fails_always(failure)) {
        fputs(", without any delay.\n", out);
        if (failure->is_first && hangs) {
            fputs("The stacks above show where it waits. Compare it with a native run.\n", out);
        } else if (failure->is_first) {
            fputs("Compare it with a native run, also on one processor (taskset 1). If those pass, the test "
                  "may lack\n"
                  "a variable (--env) or a folder (--workspace).\n",
                  out);
        }
        return;
    }

    fprintf(out, ". Seed %" PRIu64 " ", failure->seed);
    if (delays->count == 0) {
        fputs("needs no delay.\n", out);
    } else if (failure->reduction->is_late) {
        fprintf(out, "needs at most %" PRIu32 " delay%s; --reduce gives the search more time.\n",
                delays->count, plural);
    } else if (!can_name_delays(failure->reduction)) {
        fprintf(out, "fails with %" PRIu32 " delay%s, but %s.\n", delays->count, plural,
                failure->reduction->with.tried == 0 ? "--reduce left no time to compare other seeds"
                                                    : "other seeds did not confirm a line as the cause");
    } else {
        print_delays(out, delays);
    }
    print_rates(failure);
}

static void print_evidence(FILE *out, const struct campaign_tally *tally, enum check_evidence_kind kind,
                           const char *heading, const char *joint)
{
    bool has_any = false;
    for (const struct check_evidence *at = NULL; campaign_evidence_next(tally, kind, &at); has_any = true) {
        fprintf(out, "%s%s", has_any ? joint : heading, at->subject);
    }
    fputs(has_any ? "\n" : "", out);
}

static void print_ending(FILE *out, const struct check_finding *record)
{
    const struct check_operand *signal = check_finding_operand(record, "signal");
    const struct check_operand *status = check_finding_operand(record, "status");
    if (signal) {
        fprintf(out, "It ends with signal %d (%s).\n", (int)signal->number, strsignal((int)signal->number));
    } else if (status && status->number == 0) {
        fputs("It ends with exit status 0, but its runner reports a failure.\n", out);
    } else if (status) {
        fprintf(out, "It ends with exit status %d.\n", (int)status->number);
    }
}

/* `is_further`: the lines above have named the same cause. */
static void print_finding(const struct failure *failure, bool is_further)
{
    const struct test_result *result = failure->result;
    const struct test_run *run = &failure->reduction->run;
    const struct check_finding *record = failure->finding->record;
    const char *name = check_finding_test(record);
    if (record->is_hang) {
        fprintf(failure->out,
                "Still running after %.0f simulated seconds (--limit), with these stacks:\n%s\n",
                (double)run->outcome.violation.time_ns / 1e9, run->stacks ? run->stacks : "");
    }

    bool hangs = record->is_hang || (!name && test_capture_has_timeout(base_buffer_view(&run->capture)));
    fprintf(failure->out, "%s %s ", name ? name : result->name, hangs ? "hangs" : "fails");
    test_print_share(failure->out, failure->finding->count, result->tally->runs);
    if (is_further && failure->reduction->is_confirmed) {
        fputs(", with the same cause. ", failure->out);
        print_rates(failure);
    } else {
        print_needs(failure, hangs);
    }
    if (!name && !hangs) {
        print_ending(failure->out, record);
    }
}

static void print_commands(const struct failure *failure)
{
    const struct test_result *result = failure->result;
    const struct test_run *run = &failure->reduction->run;
    if (failure->is_first) {
        remember_reduced(failure);
    }
    char *hold = test_delays_text(&run->delays);
    if (result->test->command.count > 0) {
        print_portable(failure, hold);
    }
    if (result->test->command.count > 0 && run->delays.count > 0) {
        print_check_of_fix(failure, can_name_delays(failure->reduction) ? hold : NULL);
    }
    free(hold);
}

/* --- all failures --- */

static struct failure failure_at(const struct test_result *result, const struct test_causes *causes,
                                 size_t slot, FILE *out)
{
    const struct test_cause *cause = &causes->items[slot];
    return (struct failure){result,
                            cause->finding,
                            cause->reduction->run.seed,
                            cause->reduction,
                            slot == 0,
                            cause->owns_reduction,
                            out};
}

/* Returns our lines about the findings with one cause, for free(). */
static char *describe_group(const struct test_result *result, const struct test_causes *causes, size_t group)
{
    struct campaign_text_stream stream;
    FILE *out = campaign_text_open(&stream);
    const struct failure first = failure_at(result, causes, group, out);
    if (!first.reduction->repeats) {
        fprintf(out, "%s fails ", result->name);
        test_print_share(out, first.finding->count, result->tally->runs);
        fprintf(out,
                ", but seed %" PRIu64
                " did not fail again: %s\nIts files may have changed; --verify tests determinism.\n",
                first.seed, first.finding->violation.sentence);
        if (first.is_first && causes->items[group].stored) {
            test_print_next_steps(out, result, &(struct test_variant){0}, causes->items[group].stored);
        }
        return campaign_text_close(&stream);
    }

    for (size_t slot = group; slot < causes->count; slot++) {
        if (causes->items[slot].group == group) {
            const struct failure member = failure_at(result, causes, slot, out);
            print_finding(&member, slot != group);
        }
    }
    print_commands(&first);
    return campaign_text_close(&stream);
}

/* Prints runs of the group until each of its failures has appeared. Go's tools show only what a failed test has printed, so
 * `lines` also goes there. */
static void print_output(const struct test *test, const struct test_causes *causes, size_t group,
                         const char *lines)
{
    struct test_remark *remarks = sim_allocate(causes->count * sizeof *remarks);
    bool *is_shown = sim_allocate(causes->count * sizeof *is_shown);
    for (size_t slot = group; slot < causes->count; slot++) {
        if (causes->items[slot].group != group || is_shown[slot]) {
            continue;
        }

        const struct test_run *run = &causes->items[slot].reduction->run;
        size_t count = 0;
        for (size_t other = slot; other < causes->count; other++) {
            const struct campaign_finding *finding = causes->items[other].finding;
            if (causes->items[other].group == group && test_run_has_failure(run, finding->signature)) {
                is_shown[other] = true;
                remarks[count++] = (struct test_remark){check_finding_test(finding->record), lines};
            }
        }
        test_capture_print(base_buffer_view(&run->capture), remarks, test_go_is_verbose(test) ? count : 0);
    }
    free(is_shown);
    free(remarks);
}

void test_print_failures(const struct test_result *result)
{
    const struct campaign_tally *tally = result->tally;
    struct test_causes causes = test_causes_find(result);
    struct campaign_text_stream stream;
    FILE *summary = campaign_text_open(&stream);
    bool may_be_emulation = false;

    campaign_gather_console_text(true);
    for (size_t slot = 0; slot < causes.count; slot++) {
        may_be_emulation |= tally->held == 0 && causes.items[slot].reduction->run.delays.count == 0;
        if (causes.items[slot].group == slot) {
            char *lines = describe_group(result, &causes, slot);
            print_output(result->test, &causes, slot, lines);
            fputs(lines, summary);
            free(lines);
        }
    }
    campaign_gather_console_text(false);

    if (causes.omitted_count > 0) {
        fprintf(summary, "Other tests have %" PRIu64 " more failures; select fewer tests to see them.\n",
                causes.omitted_count);
    }
    if (may_be_emulation) {
        print_evidence(summary, tally, CHECK_EVIDENCE_TEST_SIMPLIFICATION,
                       "The emulated kernel simplifies these requests of the program:\n  ", "\n  ");
        print_evidence(summary, tally, CHECK_EVIDENCE_TEST_REFUSAL,
                       "The emulated kernel refused these calls, as some real ones do: ", ", ");
    }

    char *text = campaign_text_close(&stream);
    fputs(text, stderr);
    free(text);
    test_causes_release(&causes);
}
