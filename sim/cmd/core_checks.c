/* A seed of a check is a task of the pool, so an adapter that ends its process, or does not come
 * to an end, costs that seed and is told so. Results come in the order of the checks. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/core_checks.h"

#include "reports/report.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/names.h"
#include "sim/campaign/print.h"
#include "sim/campaign/result.h"
#include "sim/campaign/text.h"
#include "sim/campaign/workers/cpu_count.h"
#include "sim/campaign/workers/pool.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/embedded.h"
#include "sim/guest/process/journal.h"
#include "sim/target/target.h"
#include "sim/trace/trace.h"
#include "sim/world/world.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* A step takes microseconds: who waits for an answer need not wait as long as a campaign does. */
#define STEP_NS UINT64_C(2000000000)

enum { CHECKS_MAX = 64, METRICS_MAX = 4, SENTENCE_MAX = 2048 };

static const char file_name[] = "checks.lua";

/* A metric of the check under way, added up over its seeds. */
struct sum {
    char name[64];
    double value;
};

struct ladder {
    const struct campaign_plan_options *plan;
    struct script_file *file;
    const struct script_scenario *checks[CHECKS_MAX];
    uint32_t check_count;
    uint64_t seeds;
    uint32_t done, failed; /* Checks. */
    bool is_over;          /* Nothing further makes sense. */

    /* Of the check under way: */
    uint64_t bad_seeds;
    uint64_t bad_seed;           /* The first one, */
    char sentence[SENTENCE_MAX]; /* what is said of it, and by whom. */
    enum check_judge judge;      /* CHECK_COUNT: none of them. */
    struct sum sums[METRICS_MAX];
    uint32_t sum_count;
};

static struct script_worlds *worlds; /* A worker's own. */

static bool has_tag(const struct script_scenario *check, const char *word)
{
    const char *const *tag = check->tags;
    while (*tag && strcmp(*tag, word) != 0) {
        tag++;
    }
    return *tag != NULL;
}

/* Does the core offer what this check is about? */
static bool applies(const struct script_scenario *check, const struct fl_core *core)
{
    return (core->read || !has_tag(check, "read")) && (core->change || !has_tag(check, "change")) &&
           (core->transfer || !has_tag(check, "transfer")) && (core->leave || !has_tag(check, "leave"));
}

/* --- in a worker --- */

static void run(const struct script_scenario *check, const struct script_file *file, uint64_t seed,
                struct sim_sink *sink, struct script_outcome *outcome)
{
    const struct script_run_options options = {.seed = seed, .sink = sink, .steps = &campaign_worker_steps};
    script_run(file, check->number, &options, &worlds, outcome);
}

static struct sim_trace_bytes run_with_trace(const struct ladder *ladder, const struct script_scenario *check,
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
    run(check, ladder->file, seed, sim_trace_writer_sink(writer), outcome);
    sim_trace_writer_end(writer);
    return bytes;
}

/* What happened in one of two runs where they part. */
static void print_side(const struct sim_trace_difference *difference, int side, char *out, size_t size)
{
    char machine[CAMPAIGN_NAME_MAX];
    char time[32];
    if (difference->line[side][0] == '\0') {
        (void)snprintf(out, size, "its end");
        return;
    }
    campaign_names_machine(difference->machine[side], machine);
    campaign_text_time(difference->time_ns[side], time);
    (void)snprintf(out, size, "%s %s \"%s\"", time, machine, difference->line[side]);
}

/* Where two runs part, in words. */
static void tell_difference(const struct sim_trace_bytes traces[2], char *out, size_t size)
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
        (void)snprintf(out, size, "two runs of one seed part at event %" PRIu64 ": %s, and then %s",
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

/* The same seed again, with other contents of fresh memory. */
static void run_twice(const struct ladder *ladder, const struct script_scenario *check, uint64_t seed,
                      struct script_outcome *outcome, char *difference, size_t size)
{
    struct script_outcome again = {0};
    struct sim_trace_bytes traces[2];
    sim_target_repeat(ladder->plan->target, false);
    traces[0] = run_with_trace(ladder, check, seed, outcome);
    campaign_watch_begin();
    sim_target_repeat(ladder->plan->target, true);
    traces[1] = run_with_trace(ladder, check, seed, &again);
    if (strcmp(outcome->digest, again.digest) != 0) {
        tell_difference(traces, difference, size);
    }
    sim_target_repeat(ladder->plan->target, false);
    script_outcome_release(&again);
    sim_trace_bytes_release(&traces[0]);
    sim_trace_bytes_release(&traces[1]);
}

static void work(void *context, uint64_t task, struct base_buffer *result)
{
    const struct ladder *ladder = context;
    const struct script_scenario *check = ladder->checks[task / ladder->seeds];
    uint64_t seed = ladder->plan->seed_first + task % ladder->seeds;
    struct script_outcome outcome = {0};
    char difference[SENTENCE_MAX] = "";
    if (has_tag(check, "twice")) {
        run_twice(ladder, check, seed, &outcome, difference, sizeof difference);
    } else {
        run(check, ladder->file, seed, NULL, &outcome);
    }
    base_put_bytes(result, base_bytes_of(difference));
    campaign_result_put(result, &outcome, "");
    script_outcome_release(&outcome);
}

/* --- what it came to --- */

/* What checks.lua says through its `expect(is_so, text)`, without the expression around it. */
static void copy_sentence(char out[SENTENCE_MAX], const char *sentence)
{
    static const char before[] = "expected is_so: ";
    const char *text = strstr(sentence, before);
    (void)snprintf(out, SENTENCE_MAX, "%s", text ? text + sizeof before - 1 : sentence);
    char *values = strstr(out, " (found is_so");
    if (text && values) {
        *values = '\0';
    }
}

static void add_failure(struct ladder *ladder, uint64_t seed, const char *sentence, enum check_judge judge)
{
    if (ladder->bad_seeds++ == 0) {
        ladder->bad_seed = seed;
        ladder->judge = judge;
        copy_sentence(ladder->sentence, sentence);
    }
}

static void add_metrics(struct ladder *ladder, const struct script_outcome *outcome)
{
    for (uint32_t i = 0; i < outcome->metric_count; i++) {
        const struct script_metric *metric = &outcome->metrics[i];
        uint32_t at = 0;
        while (at < ladder->sum_count && strcmp(ladder->sums[at].name, metric->name) != 0) {
            at++;
        }
        if (at == METRICS_MAX) {
            continue;
        }
        if (at == ladder->sum_count) {
            ladder->sums[ladder->sum_count++].value = 0;
            (void)snprintf(ladder->sums[at].name, sizeof ladder->sums[at].name, "%s", metric->name);
        }
        ladder->sums[at].value += metric->value;
    }
}

/* Does a hint of ours help? A judge says itself which promise was broken. */
static bool wants_hint(enum check_judge judge)
{
    return judge == CHECK_EXPECT || judge == CHECK_PROGRESS || judge == CHECK_COUNT;
}

static void print_failure(const struct ladder *ladder, const struct script_scenario *check)
{
    printf("FAILS  %s  (%" PRIu64 " of %" PRIu64 " seeds)\n", check->name, ladder->bad_seeds, ladder->seeds);
    printf("       %s\n", ladder->sentence);
    if (wants_hint(ladder->judge)) {
        printf("       look at: %s\n", check->note);
    } else if (ladder->judge != CHECK_ADAPTER && ladder->judge != CHECK_ASSERTION) {
        printf("       promise: %s\n", check_info(ladder->judge)->promise);
    }
    printf("       see it:  faultline core --checks >%s; ", file_name);
    campaign_print_replay(stdout, ladder->plan, check, ladder->bad_seed);
    printf(" -v\n");
}

static void print_held(const struct ladder *ladder, const struct script_scenario *check)
{
    printf("ok     %s", check->name);
    for (uint32_t i = 0; i < ladder->sum_count; i++) {
        if (ladder->sums[i].value == 0) {
            printf("  (%s: none)", ladder->sums[i].name);
        }
    }
    printf("\n");
}

/* All seeds of a check are known. */
static void close_check(struct ladder *ladder)
{
    const struct script_scenario *check = ladder->checks[ladder->done++];
    if (ladder->bad_seeds > 0) {
        print_failure(ladder, check);
        ladder->failed++;
        /* Who breaks the contract here does so everywhere. */
        ladder->is_over = has_tag(check, "basis") || ladder->judge == CHECK_ADAPTER;
    } else {
        print_held(ladder, check);
    }
    (void)fflush(stdout);
    ladder->bad_seeds = 0;
    ladder->sum_count = 0;
}

static bool go_on(struct ladder *ladder, uint64_t task)
{
    bool is_endless = ladder->bad_seeds > 0 && strstr(ladder->sentence, SIM_CORE_ENDLESS);
    if ((task + 1) % ladder->seeds == 0 || is_endless) {
        close_check(ladder);
        ladder->is_over |= is_endless; /* Each further seed would take as long. */
    }
    return !ladder->is_over;
}

static bool take_result(void *context, uint64_t task, struct base_bytes bytes)
{
    struct ladder *ladder = context;
    uint64_t seed = ladder->plan->seed_first + task % ladder->seeds;
    struct base_reader reader;
    struct campaign_result result;
    char difference[SENTENCE_MAX];
    base_reader_init(&reader, bytes);
    struct base_bytes told = base_get_bytes(&reader);
    (void)snprintf(difference, sizeof difference, "%.*s", (int)told.size, (const char *)told.data);
    campaign_result_get(&result,
                        (struct base_bytes){.data = bytes.data + reader.at, .size = bytes.size - reader.at});
    const struct script_outcome *outcome = &result.outcome;
    if (outcome->verdict == SCRIPT_VIOLATED) {
        add_failure(ladder, seed, outcome->violation.sentence, outcome->violation.judge);
    } else if (outcome->verdict != SCRIPT_HELD) {
        add_failure(ladder, seed, outcome->error, CHECK_COUNT);
    } else if (difference[0] != '\0') {
        add_failure(ladder, seed, difference, CHECK_COUNT);
    }
    add_metrics(ladder, outcome);
    campaign_result_release(&result);
    return go_on(ladder, task);
}

/* Its process ended over it, by the core's doing or for want of an end. */
static bool take_loss(void *context, uint64_t task, const char *why)
{
    struct ladder *ladder = context;
    add_failure(ladder, ladder->plan->seed_first + task % ladder->seeds, why, CHECK_COUNT);
    return go_on(ladder, task);
}

int cmd_ladder_climb(const struct campaign_plan_options *plan, const struct fl_core *core)
{
    char error[SCRIPT_TEXT_MAX];
    struct ladder ladder = {.plan = plan, .seeds = plan->seed_last - plan->seed_first + 1};
    ladder.file = script_open_text_for(plan->target, file_name, cmd_embedded(file_name), error);
    if (!ladder.file) {
        fprintf(stderr, "faultline core: %s\n", error);
        return CMD_UNJUDGED;
    }
    for (uint32_t i = 0; i < script_count(ladder.file) && ladder.check_count < CHECKS_MAX; i++) {
        const struct script_scenario *check = script_get(ladder.file, i);
        if (applies(check, core)) {
            ladder.checks[ladder.check_count++] = check;
        }
    }
    const struct campaign_pool pool = {
        .context = &ladder,
        .workers = campaign_cpu_count(),
        .tasks = ladder.check_count * ladder.seeds,
        .work = work,
        .watch = {.step_ns = STEP_NS, .run_ns = CAMPAIGN_SEED_NS, .interrupt = script_interrupt},
        .done = take_result,
        .lost = take_loss,
    };
    (void)campaign_pool_run(&pool);
    printf("%" PRIu32 " of %" PRIu32 " checks held%s\n", ladder.done - ladder.failed, ladder.check_count,
           ladder.is_over && ladder.done < ladder.check_count
               ? "; those behind the last one make no sense before it does"
               : "");
    script_close(ladder.file);
    return ladder.failed > 0 ? CMD_VIOLATED : CMD_HELD;
}
