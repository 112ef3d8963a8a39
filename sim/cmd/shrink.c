/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/base/memory.h"
#include "sim/campaign/next_steps.h"
#include "sim/explain/shrink/shrink.h"
#include "reports/write_error.h"
#include "sim/base/affixes.h"
#include "sim/base/file_guard.h"
#include "sim/campaign/command_line.h"
#include "sim/campaign/failure_text.h"
#include "sim/campaign/look.h"
#include "sim/campaign/print.h"
#include "sim/campaign/text.h"
#include "sim/campaign/text_stream.h"
#include "sim/campaign/timeline/ring.h"
#include "sim/campaign/workers/cpu_count.h"
#include "sim/campaign/workers/memory_fit.h"
#include "sim/campaign/workers/pool.h"
#include "sim/campaign/workers/watchdog.h"
#include "sim/check/finding/finding.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/file.h"
#include "sim/cmd/find.h"
#include "sim/cmd/last.h"
#include "sim/cmd/plan.h"
#include "sim/cmd/recorded.h"
#include "sim/script/comparison/comparison.h"
#include "sim/script/comparison/recording.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct shrinking {
    struct cmd_plan plan; /* First: shared setters take it. */
    const char *output;   /* NULL: standard output. */
    uint64_t limit_ns;
    uint32_t jobs;
    bool avoids_checkpoints;
    bool has_limit;
};

static bool has_process_core(const struct shrinking *shrinking)
{
    const char *core = shrinking->plan.options.core;
    return core && strncmp(core, "exec:", strlen("exec:")) == 0;
}

static void print_effort(FILE *out, uint64_t run_count, uint64_t real_ns, uint64_t limit_ns, bool is_late)
{
    enum { LONGER_FACTOR = 5 };
    fprintf(out, "; %" PRIu64 " runs in %.1f s", run_count, (double)real_ns / 1e9);
    if (is_late) {
        fprintf(out, ", out of time (try --time %.9gs)", LONGER_FACTOR * (double)limit_ns / 1e9);
    }
}

/* Rewrites one line on a terminal; in a log, adds a line every ten seconds. `context` is the time of the last one. */
static void show_progress(void *context, size_t action_count, uint64_t runs)
{
    uint64_t *shown_ns = context;
    bool is_terminal = isatty(STDERR_FILENO);
    uint64_t now_ns = campaign_real_ns();
    if (now_ns - *shown_ns < (is_terminal ? 100000000 : UINT64_C(10000000000))) {
        return;
    }
    *shown_ns = now_ns;

    fprintf(stderr, "%sshrinking: %" PRIu64 " run%s", is_terminal ? "\r\033[K" : "", runs, runs == 1 ? "" : "s");
    if (action_count > 0) {
        fprintf(stderr, ", %zu action%s left", action_count, action_count == 1 ? "" : "s");
    }
    fputs(is_terminal ? "" : "\n", stderr);
}

static void clear_progress(void)
{
    fputs(isatty(STDERR_FILENO) ? "\r\033[K" : "", stderr);
}

static void print_figures(const struct campaign_shrink *shrink, uint64_t real_ns, uint64_t limit_ns, FILE *out)
{
    const struct campaign_shrink_figures *before = &shrink->before;
    const struct campaign_shrink_figures *after = &shrink->after;
    fprintf(out, "%zu %s → %zu, %u %s → %u, %.1f s → %.1f s", before->acts,
            before->acts == 1 ? "action" : "actions", after->acts, before->members,
            before->members == 1 ? "member" : "members", after->members, (double)before->time_ns / 1e9,
            (double)after->time_ns / 1e9);
    if (real_ns > 0) {
        print_effort(out, shrink->run_count, real_ns, limit_ns, shrink->is_late);
    }
}

static void print_lost(const char *prefix, uint64_t count, FILE *out)
{
    if (count > 0) {
        fprintf(out,
                "%s%" PRIu64 " candidate%s lost to a crash or timeout, so the result may not be minimal.\n",
                prefix, count, count == 1 ? " was" : "s were");
    }
}

/* A sentence as lines of a comment. */
static void print_comment(const char *text, FILE *out)
{
    enum { WIDTH = 92 };
    while (*text) {
        size_t size = strcspn(text, "\r\n");
        size_t end = size;
        if (size > WIDTH) {
            for (end = WIDTH; end > WIDTH / 2 && text[end] != ' ';) {
                end--;
            }
        }
        fprintf(out, "-- %.*s\n", (int)end, text);
        text += end + (text[end] == ' ' || text[end] == '\r' || text[end] == '\n');
    }
}

/* Says whether the result is a regression test, in lines with this prefix. */
static void print_rate(const char *prefix, const struct campaign_shrink *shrink, uint64_t seed, FILE *out)
{
    if (shrink->note) {
        fprintf(out, "%s%s\n", prefix, shrink->note);
    }
    if (shrink->seeds_tried == 0) {
        fprintf(out, "%sNo other seed was tried, for lack of time", prefix);
    } else {
        fprintf(out, "%s%zu of %zu other seeds also fail", prefix, shrink->seeds_breaking, shrink->seeds_tried);
    }
    if (shrink->seeds_failing_otherwise > 0) {
        fprintf(out, ", and %zu fail%s differently", shrink->seeds_failing_otherwise,
                shrink->seeds_failing_otherwise == 1 ? "s" : "");
    }
    if (shrink->controls_tried > 0) {
        fprintf(out, "; without the faults, %zu of %zu", shrink->controls_failing, shrink->controls_tried);
    }

    if (shrink->seeds_needed > 0) {
        fprintf(out, ".\n%sA plain run has %" PRIu64 " seed%s, and meets the failure with 99%% probability.\n", prefix,
                shrink->seeds_needed, shrink->seeds_needed == 1 ? "" : "s");
    } else if (shrink->seeds_breaking > 0) {
        fprintf(out, ".\n%sThis is no regression test: its own waits or calls fail on too many seeds to show a fix.\n", prefix);
    } else {
        fprintf(out,
                ".\n%sThis is no regression test: it is tied to seed %" PRIu64
                ", so passing on another build shows nothing.\n",
                prefix, seed);
    }
}

static void print_scenario(const struct shrinking *shrinking, const struct script_scenario *scenario,
                           const struct campaign_shrink *shrink, FILE *out)
{
    const struct check_info *judge = check_info(shrink->checker);
    char text[1024];
    (void)snprintf(text, sizeof text, "Violates \"%s\", which checks that %s.", judge->name, judge->promise);
    print_comment(text, out);
    const char *place = sim_after_prefix(shrink->sentence, "shrunk.lua:") ? strstr(shrink->sentence, ": ") : NULL;
    print_comment(place ? place + 2 : shrink->sentence, out);
    fprintf(out, "--\n");
    (void)snprintf(text, sizeof text, "Shrunk from %.300s, \"%.300s\", seed %" PRIu64 ":", scenario->file,
                   scenario->name, shrinking->plan.options.seed_first);
    print_comment(text, out);
    fprintf(out, "-- ");
    print_figures(shrink, 0, 0, out);
    fputs(".\n", out);
    print_rate("-- ", shrink, shrinking->plan.options.seed_first, out);
    print_lost("-- ", shrink->lost_count, out);
    struct campaign_command run = {.name = "run"};
    campaign_command_add_operand(&run, shrinking->output ? shrinking->output : "FILE");
    campaign_command_add_format(&run, OPTION_SEED, "%" PRIu64, shrinking->plan.options.seed_first);
    campaign_command_add_target(&run, &shrinking->plan.options);
    campaign_command_remove(&run, OPTION_BASE_BINARY); /* The shrunk scenario observes nothing, */
    campaign_command_remove(&run, OPTION_FAULTS);      /* and has its faults in its text. */
    campaign_command_remove(&run, OPTION_EXHAUST);
    if (shrink->seeds_needed > 0) { /* A regression test is meant for other builds. */
        campaign_command_remove(&run, OPTION_SERVER_BUILD);
    }
    char *command = campaign_command_for_file(&run);
    fprintf(out, "--\n--   %s\n\n", command);
    free(command);
    campaign_command_release(&run);
    fputs(shrink->text, out);
}

static bool write_scenario(const struct shrinking *shrinking, const char *text)
{
    FILE *out = shrinking->output ? sim_guard_open(shrinking->output, "wb") : stdout;
    bool is_good = out != NULL;
    if (out) {
        fputs(text, out);
        is_good = ferror(out) == 0;
        is_good = (out == stdout ? fflush(out) : fclose(out)) == 0 && is_good;
    }
    if (!is_good) {
        (void)report_write_error("shrink", shrinking->output ? shrinking->output : "standard output", errno);
    }
    return is_good;
}

/* Nothing was shrunk: why. */
static int explain(const struct shrinking *shrinking, const struct script_scenario *scenario,
                   const struct campaign_shrink *shrink)
{
    switch (shrink->end) {
    case CAMPAIGN_SHRINK_HELD:
        fprintf(stderr, "faultline shrink: \"%s\", seed %" PRIu64 " holds: there is nothing to shrink\n",
                scenario->name, shrinking->plan.options.seed_first);
        return CMD_HELD;
    case CAMPAIGN_SHRINK_WRONG:
        fprintf(stderr, "faultline shrink: %s\n", shrink->why);
        return CMD_WRONG;
    case CAMPAIGN_SHRINK_UNJUDGED:
        fprintf(stderr, "faultline shrink: not judged: %s\n", shrink->why);
        return CMD_UNJUDGED;
    case CAMPAIGN_SHRINK_UNTOLD:
        fprintf(stderr,
                "faultline shrink: \"%s\", seed %" PRIu64
                " violates \"%s\", but %s\n",
                scenario->name, shrinking->plan.options.seed_first, check_info(shrink->violation.judge)->name,
                shrink->why);
        return CMD_UNJUDGED;
    case CAMPAIGN_SHRUNK:
        break;
    }
    return CMD_VIOLATED;
}

/* Two bugs can have one signature, so the reader must be able to see which of them the result has. */
static void print_timeline(const struct campaign_shrink_options *options, const char *text, FILE *out)
{
    char error[SCRIPT_TEXT_MAX];
    struct script_file *file =
        script_open_text_for(script_file_target(options->file), "shrunk.lua", base_bytes_of(text), error);
    if (!file) {
        return;
    }

    struct script_worlds *worlds = NULL;
    struct script_outcome outcome;
    script_run(file, 0, &(struct script_run_options){.seed = options->seed}, &worlds, &outcome);
    script_worlds_free(worlds);

    struct campaign_tally tally;
    campaign_tally_init(&tally, &(struct campaign_unit){.file = file, .scenario = script_get(file, 0)});
    (void)campaign_tally_add(&tally, options->seed, &(struct campaign_result){.outcome = outcome});
    const struct campaign_look look = {
        .seed = options->seed, .jobs = 1, .seed_ns = campaign_seed_ns(script_file_target(file))};
    campaign_look_again(&look, &tally);
    if (tally.failure_count > 0) {
        const struct campaign_failure *failure = &tally.failures[0];
        struct campaign_failure_text words;
        campaign_failure_text(failure, &words);
        fprintf(out, "the result, seed %" PRIu64 "\n", options->seed);
        campaign_events_print(failure->events, failure->event_count, failure->event_count, out);
        campaign_failure_text_print(out, failure, &words);
    }

    campaign_tally_release(&tally);
    script_outcome_release(&outcome);
    script_close(file);
}

static void print_original(const struct shrinking *shrinking, const struct script_scenario *scenario, FILE *out)
{
    struct campaign_plan_options plan = shrinking->plan.options;
    plan.server_build = NULL; /* The fix changes it. */
    fputs("Shrinking can arrive at another bug with the same symptom. After the fix, rerun the original seed:\n  ", out);
    campaign_print_replay(out, &plan, scenario, plan.seed_first);
    fputc('\n', out);
}

static int shrink_unit(const struct shrinking *shrinking, const struct campaign_unit *unit)
{
    struct campaign_shrink shrink;
    const struct campaign_plan_options *plan = &shrinking->plan.options;
    uint64_t shown_ns = campaign_real_ns();
    struct campaign_shrink_options options = {.file = unit->file,
                                              .scenario = unit->scenario,
                                              .params = plan->params,
                                              .param_count = plan->param_count,
                                              .seed = plan->seed_first,
                                              .avoids_checkpoints = shrinking->avoids_checkpoints,
                                              .has_process_core = has_process_core(shrinking),
                                              .jobs = shrinking->jobs,
                                              .limit_ns = shrinking->limit_ns,
                                              .progress = show_progress,
                                              .context = &shown_ns};
    uint64_t began_ns = campaign_real_ns();
    campaign_shrink_init(&shrink, &options);
    uint64_t real_ns = campaign_real_ns() - began_ns;
    clear_progress();
    int status = explain(shrinking, unit->scenario, &shrink);
    if (shrink.end == CAMPAIGN_SHRUNK) {
        struct campaign_text_stream stream;
        print_scenario(shrinking, unit->scenario, &shrink, campaign_text_open(&stream));
        char *text = campaign_text_close(&stream);
        if (!write_scenario(shrinking, text)) {
            status = CMD_UNJUDGED;
        }
        print_timeline(&options, text, stderr); /* With its comments, so that the line numbers are the file's. */
        free(text);

        print_figures(&shrink, real_ns, options.limit_ns, stderr);
        fprintf(stderr, "\n");
        print_rate("", &shrink, options.seed, stderr);
        print_original(shrinking, unit->scenario, stderr);
    }
    print_lost("faultline shrink: warning: ", shrink.lost_count, stderr);
    campaign_shrink_release(&shrink);
    return status;
}

/* The scenario that computes the observations must stay, so the result is a command and not a file. */
static void print_steps(const struct shrinking *shrinking, const struct campaign_unit *unit,
                        const struct script_outcome *outcome, const char *steps)
{
    struct script_param params[CMD_PARAMS_MAX + 1];
    struct campaign_plan_options plan = shrinking->plan.options;
    plan.params = params;
    plan.param_count = 0;
    for (uint32_t slot = 0; slot < shrinking->plan.options.param_count; slot++) {
        if (strcmp(shrinking->plan.options.params[slot].name, SCRIPT_STEPS_PARAM) != 0) {
            params[plan.param_count++] = shrinking->plan.options.params[slot];
        }
    }
    params[plan.param_count++] = (struct script_param){SCRIPT_STEPS_PARAM, steps};

    printf("%s\n", outcome->violation.sentence);
    for (uint32_t slot = outcome->finding->witness_count; slot-- > 0;) {
        printf("  %s\n", outcome->finding->witness[slot].text);
    }
    fputs("replay it with\n  ", stdout);
    campaign_print_replay(stdout, &plan, unit->scenario, plan.seed_first);
    fputc('\n', stdout);
    if (shrinking->output) {
        fputs("faultline shrink: warning: -o: no file was written, because only the original scenario shows a difference; use the replay line\n", stderr);
    }
}

/* A bound and a difference exist only in the original scenario, so no schedule can reproduce them. Returns false if the
 * seed's finding is neither. */
static bool shrink_in_place(struct shrinking *shrinking, const struct campaign_unit *unit, int *status)
{
    const struct campaign_plan_options *plan = &shrinking->plan.options;
    if (!plan->base_binaries[0] && unit->scenario->expect_count == 0) {
        return false;
    }

    const struct script_run_options options = {.seed = plan->seed_first,
                                               .point = unit->scenario->point,
                                               .params = plan->params,
                                               .param_count = plan->param_count};
    struct script_worlds *worlds = NULL;
    struct script_outcome outcome;
    script_run(unit->file, unit->scenario->number, &options, &worlds, &outcome);

    const char *obstacle = outcome.verdict == SCRIPT_VIOLATED ? campaign_why_not_shrink(outcome.finding) : NULL;
    bool is_difference = outcome.verdict == SCRIPT_VIOLATED && script_is_difference(outcome.finding);
    if (obstacle) {
        fprintf(stderr, "%s\nfaultline shrink: seed %" PRIu64 " fails, but cannot be reduced: %s\n",
                outcome.violation.sentence, plan->seed_first, obstacle);
        *status = CMD_UNJUDGED;
    } else if (is_difference) {
        const struct check_operand *steps = check_finding_operand(outcome.finding, SCRIPT_STEPS_PARAM);
        print_steps(shrinking, unit, &outcome, (const char *)steps->bytes.data);
        *status = CMD_VIOLATED;
    }

    script_outcome_release(&outcome);
    script_worlds_free(worlds);
    return obstacle || is_difference;
}

static int shrink(struct shrinking *shrinking)
{
    struct campaign_plan plan;
    char error[SCRIPT_TEXT_MAX];
    shrinking->plan.options.strict = NULL; /* Its candidates say `strict = false`, which must count. */
    shrinking->plan.shrink_ns = shrinking->limit_ns;
    if (!cmd_plan_use_core(&shrinking->plan, "shrink")) {
        return CMD_WRONG;
    }
    bool runs_programs = sim_target_can(&shrinking->plan.target, SIM_CAN_PROCESSES) || has_process_core(shrinking);
    if (runs_programs && !shrinking->has_limit) {
        shrinking->limit_ns = UINT64_C(600000000000);
    }
    if (!campaign_plan_init(&plan, &shrinking->plan.options, error)) {
        fprintf(stderr, "faultline shrink: %s\n", error);
        return CMD_WRONG;
    }
    shrinking->jobs = campaign_workers_that_fit(&plan, shrinking->jobs);
    int status = CMD_WRONG;
    if (plan.unit_count != 1) {
        fprintf(stderr, "faultline shrink: found %zu scenarios, expected one; select it with --scenario\n",
                plan.unit_count);
    } else if (shrinking->output && !cmd_file_can_write(shrinking->output)) {
        status = report_write_error("shrink", shrinking->output, errno);
    } else if (!shrink_in_place(shrinking, &plan.units[0], &status)) {
        status = shrink_unit(shrinking, &plan.units[0]);
    }
    campaign_plan_release(&plan);
    return status;
}

static const char notes[] =
    "Writes a scenario that has the same failure on many seeds; its timeline goes to standard error.\n"
    "Exit status: 1 scenario written; 0 the seed holds; 2 invalid input; 3 the failure does not\n"
    "repeat, or is a missed bound, or a difference without steps.\n";

void cmd_shrink_notes(FILE *out)
{
    fputs(notes, out);
}

int cmd_shrink(struct cmd_line *line)
{
    struct shrinking *shrinking = sim_allocate(sizeof *shrinking);
    int status = CMD_WRONG;
    shrinking->output = cmd_text(line, OPTION_REDUCED);
    shrinking->has_limit = cmd_has(line, OPTION_TIME);
    shrinking->avoids_checkpoints = cmd_has(line, OPTION_NO_CHECKPOINTS);
    shrinking->jobs = (uint32_t)campaign_command_number(&line->command, OPTION_JOBS, campaign_cpu_count());
    shrinking->limit_ns = campaign_command_duration(&line->command, OPTION_TIME, UINT64_C(60000000000));
    if (cmd_has(line, OPTION_SCENARIO)) {
        shrinking->plan.options.kind = CAMPAIGN_BOTH; /* The name may be that of an experiment's point. */
    }
    if (!cmd_plan_read(&shrinking->plan, &line->command, NULL)) {
        status = CMD_WRONG;
    } else if (line->word_count == 0) {
        fprintf(stderr, "faultline shrink: found no PATH, expected a scenario file\n");
    } else if (!shrinking->plan.options.has_seeds) {
        fprintf(stderr, "faultline shrink: found no --seed, expected the failing seed\n");
    } else {
        cmd_find_words(line);
        shrinking->plan.options.paths = line->words;
        shrinking->plan.options.path_count = line->word_count;
        status = shrink(shrinking);
    }
    free(shrinking);
    return status;
}
