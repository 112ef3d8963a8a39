/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "sim/cmd/suites/test.h"

#include "sim/base/duration.h"
#include "sim/base/memory.h"
#include "sim/campaign/command_line.h"
#include "sim/campaign/workers/stop.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/find.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define USUAL_REDUCTION_NS UINT64_C(60000000000)

/* CTest, Meson and Automake take it for a skipped test. */
enum { SKIP_STATUS = 77 };

/* test.lua reads one number with us, ms or s, so this turns any other duration of a delay into seconds. */
static const char *with_plain_duration(struct test *test, char *delay)
{
    size_t start = strlen(delay);
    while (start > 0 && !strchr("=~", delay[start - 1])) {
        start--;
    }

    const char *unit = delay + start + strspn(delay + start, "0123456789.");
    bool is_plain = strcmp(unit, "us") == 0 || strcmp(unit, "ms") == 0 || strcmp(unit, "s") == 0;
    uint64_t duration_ns = 0;
    if (start == 0 || is_plain || !sim_duration_parse(delay + start, SIM_DURATION_OPTION, &duration_ns)) {
        return delay;
    }

    char seconds[32];
    int decimals = duration_ns % 1000000000 == 0 ? 0 : 9;
    (void)snprintf(seconds, sizeof seconds, "%.*fs", decimals, (double)duration_ns / 1e9);
    delay[start] = '\0';
    return test_keep_text(test, delay, seconds);
}

static bool set_hold(void *target, const char *value)
{
    struct test *test = target;
    do {
        size_t size = strcspn(value, ",");
        char *delay = sim_copy_text(value);
        delay[size] = '\0';

        const char *earlier = test->hold ? test_keep_text(test, test->hold, ",") : "";
        test->hold = test_keep_text(test, earlier, with_plain_duration(test, delay));
        free(delay);
        value += size;
    } while (*value++ == ',');
    return true;
}

static bool set_env(void *target, const char *value)
{
    return test_options_add_variable(target, value);
}

/* `last` also works in other folders. */
static bool set_workspace(void *target, const char *value)
{
    char *real = value[0] == '/' ? sim_copy_text(value) : realpath(value, NULL);
    bool is_added = real && cmd_plan_set(target, OPTION_WORKSPACE, test_keep_text(target, real, ""));
    free(real);
    return is_added;
}

static bool set_known(void *target, const char *value)
{
    char *real = realpath(value, NULL);
    bool is_added = cmd_plan_set(target, OPTION_KNOWN, real ? test_keep_text(target, real, "") : value);
    free(real);
    return is_added;
}

static bool set_optional_call(void *target, const char *value)
{
    server_arguments_add(&((struct test *)target)->optional_calls, "%s", value);
    return true;
}

static void derive_params(struct run *run)
{
    struct test *test = (struct test *)run;
    if (!test->date) {
        test_options_add_usual_date(test);
    }
    test_survey(test);
}

static void on_plan(struct run *run, const struct campaign_plan *plan)
{
    struct test *test = (struct test *)run;
    size_t unit = 0;
    if (plan->task_count > 0) {
        campaign_plan_task(plan, 0, &unit, &test->capture.seed);
    }
    server_observe(run->plan.options.target, &test->capture.observer);

    /* A timeline costs another run of each failure, and only these files show it. */
    run->campaign.with_events = run->db_path || run->files.html || run->files.json || run->files.junit;
}

static void warn_if_go_builds(const struct server_arguments *command)
{
    const char *slash = strrchr(command->items[0], '/');
    bool is_go = strcmp(slash ? slash + 1 : command->items[0], "go") == 0;
    if (is_go && command->count > 1 && strcmp(command->items[1], "test") == 0) {
        fputs("faultline test: warning: each seed will compile the tests again, which is slow; use\n"
              "go test -exec 'faultline test --' ./..., or a binary from go test -c\n",
              stderr);
    }
}

/* Returns false after printing an error. */
static bool prepare(struct test *test, struct cmd_line *arguments)
{
    for (uint32_t i = 0; i < arguments->word_count; i++) {
        server_arguments_add(&test->command, "%s", arguments->words[i]);
    }
    arguments->word_count = 0;
    if (!test_capture_init(&test->capture)) {
        fprintf(stderr, "faultline test: cannot keep the program's output: %s\n", strerror(errno));
        return false;
    }
    if (test->hold && test->delays) {
        fputs("faultline test: found --hold and --delays, expected one of them\n", stderr);
        return false;
    }
    if (test->command.count == 0) {
        bool is_stored = test->run.resumes && !test->run.may_start;
        fputs(is_stored ? ""
                        : "faultline test: found no PROGRAM, expected one after --, such as ./raft.test\n",
              stderr);
        return is_stored;
    }

    warn_if_go_builds(&test->command);
    arguments->words[arguments->word_count++] = cmd_find_scenarios("suites/test.lua");
    if (!test_options_derive(test)) {
        return false;
    }
    if (test->temporary_program) { /* `go test` has started this process in the package's folder. */
        campaign_program_name_absolutely();
        campaign_stop_catch_quit();
    }
    if (test->run.db_path) { /* Shards and later commands must find the same options there. */
        test_options_keep_program(test);
    }
    return true;
}

void cmd_test_notes(FILE *out)
{
    fputs("The program's own output passes through, and the result goes to standard error.\n"
          "Under go test -v or -json, the result is also in the failed test's output.\n"
          "With options of the program: faultline test -- ./raft.test -test.run TestElection\n"
          "As a wrapper: go test -exec 'faultline test --seeds 50 --' ./...\n",
          out);
}

int cmd_test(struct cmd_line *line)
{
    static const char *const derived_params[] = {"date", "sites", "probes", NULL};
    static const struct command command = {.name = "test",
                                           .derive = derive_params,
                                           .derived_params = derived_params,
                                           .kind = CAMPAIGN_SCENARIOS,
                                           .planned = on_plan,
                                           .print = test_report,
                                           .revise = test_probes_revise};
    static const struct cmd_setter setters[] = {{OPTION_HOLD, set_hold},
                                                {OPTION_ENV, set_env},
                                                {OPTION_WORKSPACE, set_workspace},
                                                {OPTION_KNOWN, set_known},
                                                {OPTION_OPTIONAL_CALL, set_optional_call},
                                                {0}};
    static struct test test; /* The target borrows its options for the life of the process. */
    test = (struct test){.given = &line->command,
                         .delays = cmd_text(line, OPTION_DELAYS),
                         .date = cmd_text(line, OPTION_DATE),
                         .limit_ns = campaign_command_duration(&line->command, OPTION_LIMIT, 0),
                         .reduction_ns =
                             campaign_command_duration(&line->command, OPTION_REDUCE, USUAL_REDUCTION_NS)};
    cmd_run_init(&test.run, &command);
    if (line->word_count > 0) {
        test_go_rename_shared_reports(&line->command, line->words[0]);
    }

    bool is_read = cmd_run_read(&test.run, line, setters) && prepare(&test, line);
    int status = cmd_run_finish(&test.run, line, is_read);
    if (!test_go_merge_junit(&test) && status == CMD_HELD) {
        return CMD_UNJUDGED;
    }
    return test.is_skipped ? SKIP_STATUS : status;
}
