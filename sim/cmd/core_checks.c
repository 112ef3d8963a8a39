/* Each seed of a check is a pool task, so a crash or hang in the adapter fails only that seed. Results
 * arrive in the order of the checks. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/report.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "sim/campaign/command_line.h"
#include "sim/campaign/names.h"
#include "sim/campaign/print.h"
#include "sim/campaign/result.h"
#include "sim/campaign/text.h"
#include "sim/campaign/workers/cpu_count.h"
#include "sim/campaign/workers/pool.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/embedded.h"
#include "sim/world/guest/process/journal.h"
#include "sim/world/target/target.h"
#include "sim/world/trace/trace.h"
#include "sim/world/world.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* Shorter than a campaign's limit, because this command is interactive and a step takes microseconds. */
#define STEP_NS UINT64_C(2000000000)

/* A tiny run costs so little that it gets this many seeds for each one of another check. */
enum { TINY_FACTOR = 20 };
enum { CHECKS_MAX = 64, METRICS_MAX = 4, SENTENCE_MAX = 2048 };

static const char file_name[] = "checks.lua";

/* A metric of the current check, summed over its seeds. */
struct sum {
    char name[64];
    double value;
};

struct suite {
    const struct campaign_plan_options *plan;
    struct script_file *file;
    struct script_file *tiny_file;
    const struct script_scenario *checks[CHECKS_MAX]; /* The last one is that of `tiny_file`. */
    uint32_t check_count;
    uint64_t seeds;        /* Of each other check. */
    uint32_t done, failed; /* Checks. */
    bool is_over;          /* Skip the remaining checks. */

    /* The current check: */
    uint64_t bad_seeds;
    uint64_t bad_seed;           /* The first failing seed. */
    char sentence[SENTENCE_MAX]; /* Its message. */
    enum check_judge judge;      /* CHECK_COUNT if no checker reported it. */
    struct sum sums[METRICS_MAX];
    uint32_t sum_count;
};

static struct script_worlds *worlds; /* Per worker. */

/* Does the core have the capability that the check needs? */
static bool applies(const struct script_scenario *check, const struct fl_core *core)
{
    return (core->read || !sim_is_listed("read", check->tags)) &&
           (core->change || !sim_is_listed("change", check->tags)) &&
           (core->transfer || !sim_is_listed("transfer", check->tags)) &&
           (core->leave || !sim_is_listed("leave", check->tags));
}

static bool is_tiny(const struct suite *suite, const struct script_scenario *check)
{
    return check == suite->checks[suite->check_count - 1];
}

static uint64_t seed_count_of(const struct suite *suite, const struct script_scenario *check)
{
    return is_tiny(suite, check) ? TINY_FACTOR * suite->seeds : suite->seeds;
}

static uint64_t slot_of(const struct suite *suite, uint64_t task)
{
    return task / suite->seeds < suite->check_count ? task / suite->seeds : suite->check_count - 1;
}

static uint64_t seed_of(const struct suite *suite, uint64_t task)
{
    return suite->plan->seed_first + task - slot_of(suite, task) * suite->seeds;
}

/* --- in a worker --- */

static void run(const struct suite *suite, const struct script_scenario *check, uint64_t seed,
                struct sim_sink *sink, struct script_outcome *outcome)
{
    const struct script_file *file = is_tiny(suite, check) ? suite->tiny_file : suite->file;
    const struct script_run_options options = {.seed = seed, .sink = sink, .steps = &campaign_worker_steps};
    script_run(file, check->number, &options, &worlds, outcome);
}

static struct sim_trace_bytes run_with_trace(const struct suite *suite, const struct script_scenario *check,
                                             uint64_t seed, struct script_outcome *outcome)
{
    struct sim_trace_bytes bytes = {0};
    const struct sim_trace_header header = {.version = report_version(),
                                            .build = report_build(),
                                            .scenario = check->name,
                                            .parameters = "",
                                            .seed = seed};
    const struct sim_trace_output output = {.context = &bytes, .put = sim_trace_put_memory};
    struct sim_trace_writer *writer = sim_trace_writer_new(&header, &output);
    run(suite, check, seed, sim_trace_writer_sink(writer), outcome);
    sim_trace_writer_end(writer);
    return bytes;
}

/* Describes one run's event at the divergence. */
static void print_side(const struct sim_trace_difference *difference, int side, char *out, size_t size)
{
    char machine[CAMPAIGN_NAME_MAX];
    char time[32];
    if (difference->line[side][0] == '\0') {
        (void)snprintf(out, size, "the end of the run");
        return;
    }
    campaign_names_machine(difference->machine[side], machine);
    campaign_text_time(difference->time_ns[side], time);
    (void)snprintf(out, size, "%s %s \"%s\"", time, machine, difference->line[side]);
}

static void describe_divergence(const struct sim_trace_bytes traces[2], char *out, size_t size)
{
    char error[200];
    struct sim_trace *opened[2];
    struct sim_trace_difference difference;
    for (int i = 0; i < 2; i++) {
        opened[i] = sim_trace_open((struct base_bytes){.data = traces[i].data, .size = traces[i].size}, error,
                                   sizeof error);
    }
    const char *answers = guest_journal_difference();
    if (answers[0] != '\0') {
        (void)snprintf(out, size, "two runs of one seed differ: %s", answers);
    } else if (opened[0] && opened[1] && sim_trace_diff(opened[0], opened[1], &difference)) {
        char sides[2][SIM_TRACE_LINE + 64];
        print_side(&difference, 0, sides[0], sizeof sides[0]);
        print_side(&difference, 1, sides[1], sizeof sides[1]);
        (void)snprintf(out, size, "two runs of one seed diverge at event %" PRIu64 ": first %s, second %s",
                       difference.number, sides[0], sides[1]);
    } else {
        (void)snprintf(out, size, "two runs of one seed differ");
    }
    for (int i = 0; i < 2; i++) {
        if (opened[i]) {
            sim_trace_close(opened[i]);
        }
    }
}

/* Runs a seed twice, with different fill patterns in fresh memory. */
static void run_twice(const struct suite *suite, const struct script_scenario *check, uint64_t seed,
                      struct script_outcome *outcome, char *difference, size_t size)
{
    struct script_outcome again = {0};
    struct sim_trace_bytes traces[2];
    sim_target_repeat(suite->plan->target, false);
    traces[0] = run_with_trace(suite, check, seed, outcome);
    campaign_watch_begin();
    sim_target_repeat(suite->plan->target, true);
    traces[1] = run_with_trace(suite, check, seed, &again);
    if (strcmp(outcome->digest, again.digest) != 0) {
        describe_divergence(traces, difference, size);
    }
    sim_target_repeat(suite->plan->target, false);
    script_outcome_release(&again);
    sim_trace_bytes_release(&traces[0]);
    sim_trace_bytes_release(&traces[1]);
}

static void work(void *context, uint64_t task, struct base_buffer *result)
{
    const struct suite *suite = context;
    const struct script_scenario *check = suite->checks[slot_of(suite, task)];
    uint64_t seed = seed_of(suite, task);
    struct script_outcome outcome = {0};
    char difference[SENTENCE_MAX] = "";
    if (sim_is_listed("twice", check->tags)) {
        run_twice(suite, check, seed, &outcome, difference, sizeof difference);
        /* The check before this one makes the same run, and reports its violation. */
        outcome.verdict = outcome.verdict == SCRIPT_VIOLATED ? SCRIPT_HELD : outcome.verdict;
    } else {
        run(suite, check, seed, NULL, &outcome);
    }
    base_put_bytes(result, base_bytes_of(difference));
    campaign_result_put(result, &outcome, "");
    script_outcome_release(&outcome);
}

/* --- results --- */

/* Extracts the text of `expect(ok, text)` in checks.lua from the full message. */
static void copy_sentence(char out[SENTENCE_MAX], const char *sentence)
{
    static const char before[] = "expected ok: ";
    const char *text = strstr(sentence, before);
    (void)snprintf(out, SENTENCE_MAX, "%s", text ? text + sizeof before - 1 : sentence);
    char *values = strstr(out, " (found ok");
    if (text && values) {
        *values = '\0';
    }
}

static void add_failure(struct suite *suite, uint64_t seed, const char *sentence, enum check_judge judge)
{
    if (suite->bad_seeds++ == 0) {
        suite->bad_seed = seed;
        suite->judge = judge;
        copy_sentence(suite->sentence, sentence);
    }
}

static void add_metrics(struct suite *suite, const struct script_outcome *outcome)
{
    for (uint32_t i = 0; i < outcome->metric_count; i++) {
        const struct script_metric *metric = &outcome->metrics[i];
        uint32_t at = 0;
        while (at < suite->sum_count && strcmp(suite->sums[at].name, metric->name) != 0) {
            at++;
        }
        if (at == METRICS_MAX) {
            continue;
        }
        if (at == suite->sum_count) {
            suite->sums[suite->sum_count++].value = 0;
            (void)snprintf(suite->sums[at].name, sizeof suite->sums[at].name, "%s", metric->name);
        }
        suite->sums[at].value += metric->value;
    }
}

/* Other checkers name the violated property, which is more useful than a generic hint. */
static bool wants_hint(enum check_judge judge)
{
    return judge == CHECK_EXPECT || judge == CHECK_PROGRESS || judge == CHECK_COUNT;
}

static void print_failure(const struct suite *suite, const struct script_scenario *check)
{
    printf("FAILS  %s  (%" PRIu64 " of %" PRIu64 " seeds)\n", check->name, suite->bad_seeds,
           seed_count_of(suite, check));
    printf("       %s\n", suite->sentence);
    if (wants_hint(suite->judge)) {
        printf("       hint: %s\n", check->note);
    } else if (suite->judge != CHECK_ADAPTER && suite->judge != CHECK_ASSERTION) {
        printf("       property: %s\n", check_info(suite->judge)->promise);
    }
    fputs("       replay: ", stdout);
    if (!is_tiny(suite, check)) {
        campaign_print_program(stdout);
        printf(" core --checks >%s; ", file_name);
    }
    campaign_print_replay(stdout, suite->plan, check, suite->bad_seed);
    printf(" -v\n");
}

static void print_held(const struct suite *suite, const struct script_scenario *check)
{
    printf("ok     %s", check->name);
    for (uint32_t i = 0; i < suite->sum_count; i++) {
        if (suite->sums[i].value == 0) {
            printf("  (%s: none)", suite->sums[i].name);
        }
    }
    printf("\n");
}

/* Called after a check's last seed. */
static void close_check(struct suite *suite)
{
    const struct script_scenario *check = suite->checks[suite->done++];
    if (suite->bad_seeds > 0) {
        print_failure(suite, check);
        suite->failed++;
        /* A contract violation would recur in every later check. */
        suite->is_over = sim_is_listed("basis", check->tags) || suite->judge == CHECK_ADAPTER;
    } else {
        print_held(suite, check);
    }
    (void)fflush(stdout);
    suite->bad_seeds = 0;
    suite->sum_count = 0;
}

static bool advance(struct suite *suite, uint64_t task)
{
    bool is_endless = suite->bad_seeds > 0 && strstr(suite->sentence, SIM_CORE_ENDLESS);
    uint64_t seed_count = seed_count_of(suite, suite->checks[slot_of(suite, task)]);
    if (seed_of(suite, task) - suite->plan->seed_first + 1 == seed_count || is_endless) {
        close_check(suite);
        suite->is_over |= is_endless; /* Every further seed would time out too. */
    }
    return !suite->is_over;
}

static bool take_result(void *context, uint64_t task, struct base_bytes bytes)
{
    struct suite *suite = context;
    uint64_t seed = seed_of(suite, task);
    struct base_reader reader;
    struct campaign_result result;
    char difference[SENTENCE_MAX];
    base_reader_init(&reader, bytes);
    struct base_bytes text = base_get_bytes(&reader);
    (void)snprintf(difference, sizeof difference, "%.*s", (int)text.size, (const char *)text.data);
    campaign_result_get(&result,
                        (struct base_bytes){.data = bytes.data + reader.at, .size = bytes.size - reader.at});
    const struct script_outcome *outcome = &result.outcome;
    if (outcome->verdict == SCRIPT_VIOLATED) {
        add_failure(suite, seed, outcome->violation.sentence, outcome->violation.judge);
    } else if (outcome->verdict != SCRIPT_HELD) {
        add_failure(suite, seed, outcome->error, CHECK_COUNT);
    } else if (difference[0] != '\0') {
        add_failure(suite, seed, difference, CHECK_COUNT);
    }
    add_metrics(suite, outcome);
    campaign_result_release(&result);
    return advance(suite, task);
}

/* The worker crashed or timed out. */
static bool take_loss(void *context, uint64_t task, const char *why)
{
    struct suite *suite = context;
    add_failure(suite, seed_of(suite, task), why, CHECK_COUNT);
    return advance(suite, task);
}

int cmd_core_checks_run(const struct campaign_plan_options *plan, const struct fl_core *core)
{
    char error[SCRIPT_TEXT_MAX];
    struct suite suite = {.plan = plan, .seeds = plan->seed_last - plan->seed_first + 1};
    suite.file = script_open_text_for(plan->target, file_name, cmd_embedded(file_name), error);
    if (!suite.file) {
        fprintf(stderr, "faultline core: %s\n", error);
        return CMD_UNJUDGED;
    }
    suite.tiny_file = script_open_text_for(plan->target, "swarm/basics.lua",
                                           cmd_embedded("scenarios/swarm/basics.lua"), error);
    if (!suite.tiny_file) {
        fprintf(stderr, "faultline core: %s\n", error);
        script_close(suite.file);
        return CMD_UNJUDGED;
    }

    for (uint32_t i = 0; i < script_count(suite.file) && suite.check_count + 1 < CHECKS_MAX; i++) {
        const struct script_scenario *check = script_get(suite.file, i);
        if (applies(check, core)) {
            suite.checks[suite.check_count++] = check;
        }
    }
    suite.checks[suite.check_count++] = script_get(suite.tiny_file, 0);
    const struct campaign_pool pool = {
        .context = &suite,
        .workers = campaign_cpu_count(),
        .tasks = (suite.check_count - 1 + TINY_FACTOR) * suite.seeds,
        .work = work,
        .watch = {.step_ns = STEP_NS, .run_ns = CAMPAIGN_SEED_NS, .interrupt = script_interrupt},
        .done = take_result,
        .lost = take_loss,
    };
    (void)campaign_pool_run(&pool);
    printf("%" PRIu32 " of %" PRIu32 " checks held%s\n", suite.done - suite.failed, suite.check_count,
           suite.is_over && suite.done < suite.check_count
               ? "; the rest were skipped because they depend on the one that failed"
               : "");
    script_close(suite.tiny_file);
    script_close(suite.file);
    return suite.failed > 0 ? CMD_VIOLATED : CMD_HELD;
}
