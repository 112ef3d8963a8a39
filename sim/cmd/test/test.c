/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "sim/cmd/test/test.h"

#include "sim/campaign/memory.h"
#include "sim/campaign/text.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/find.h"
#include "sim/cmd/usage.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define USUAL_REDUCTION_NS UINT64_C(60000000000)

static void repeat(struct test *test, const char *option, const char *value)
{
    server_arguments_add(&test->repeated, "%s", option);
    server_arguments_add(&test->repeated, "%s", value);
}

static bool set_hold(void *target, const char *value)
{
    struct test *test = target;
    test->hold = test->hold ? test_keep_text(test, test_keep_text(test, test->hold, ","), value) : value;
    return value[0] != '\0';
}

static bool set_delays(void *target, const char *value)
{
    ((struct test *)target)->delays = value;
    return value[0] != '\0';
}

static bool set_limit(void *target, const char *value)
{
    uint64_t limit_ns = 0;
    ((struct test *)target)->limit = value;
    repeat(target, "--limit", value);
    return campaign_text_duration(value, &limit_ns) && limit_ns > 0;
}

static bool set_reduce(void *target, const char *value)
{
    return campaign_text_duration(value, &((struct test *)target)->reduction_ns);
}

static bool set_env(void *target, const char *value)
{
    repeat(target, "--env", value);
    return test_options_add_variable(target, value);
}

/* `last` also works in other folders. */
static bool set_workspace(void *target, const char *value)
{
    char *real = value[0] == '/' ? campaign_text_copy(value) : realpath(value, NULL);
    bool is_added = real && cmd_plan_set_workspace(target, test_keep_text(target, real, ""));
    if (is_added) {
        repeat(target, "--workspace", real);
    }
    free(real);
    return is_added;
}

static bool set_known(void *target, const char *value)
{
    char *real = realpath(value, NULL);
    bool is_added = cmd_plan_set_known(target, real ? test_keep_text(target, real, "") : value);
    free(real);
    return is_added;
}

static bool set_optional_call(void *target, const char *value)
{
    server_arguments_add(&((struct test *)target)->optional_calls, "%s", value);
    repeat(target, "--optional-call", value);
    return value[0] != '\0';
}

/* A row with only a name is that of `run`. */
static struct campaign_argument known[] = {
    {.name = "--seeds"},
    {.name = "--seed"},
    {"--hold", "LIST", "give every seed these delays and no others, to check a fix", set_hold,
     "a list such as api.go:780=2ms,syncs=10ms"},
    {"--delays", "LIST", "the delays to try: locks, threads, syncs, pauses, or none", set_delays,
     "a list such as locks,syncs"},
    {"--env", "NAME[=VALUE]", "pass on a variable, whose value stays out of reports; or set one", set_env,
     "a variable that is set, or NAME=VALUE in UTF-8"},
    {"--workspace", "FOLDER", "show the program a further folder; repeatable", set_workspace, "a folder"},
    {"--optional-call", "NAME", "an unsupported request that the test copes without; repeatable",
     set_optional_call, "a name from Faultline's message"},
    {"--known", "FILE", CMD_KNOWN_HELP, set_known, "one file name"},
    {.name = "--verify"},
    {.name = "--time"},
    {.name = "--seed-time"},
    {"--limit", "DURATION", "simulated time after which the program hangs (default: 15min)", set_limit,
     "a duration such as 90s"},
    {"--reduce", "DURATION", "CPU budget for reducing a failure (default: 60s)", set_reduce,
     "a duration such as 5min"},
    {.name = "--fail-fast"},
    {.name = "--jobs"},
    {.name = "--db"},
    {.name = "--resume"},
    {.name = "--resume-or-start"},
    {.name = "--shard"},
    {.name = "--html"},
    {.name = "--json"},
    {.name = "--junit"},
    {.name = "-q"},
    {"-v", NULL, "also print a failure's whole replay line", NULL, NULL},
};
enum { KNOWN_COUNT = sizeof known / sizeof known[0] };

static void complete_options(void)
{
    for (struct campaign_argument *own = known; own < known + KNOWN_COUNT; own++) {
        for (uint32_t i = 0; !own->set && i < cmd_scenario_options.count; i++) {
            const struct campaign_argument *shared = &cmd_scenario_options.known[i];
            if (strcmp(shared->name, own->name) == 0) {
                const char *help = own->help ? own->help : shared->help;
                *own = *shared;
                own->help = help;
            }
        }
        assert(own->set);
    }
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

static bool has_separator(int argc, char *const *argv)
{
    for (int i = 1; i < argc; i++) {
        if (strcmp(argv[i], "--") == 0) {
            return true;
        }
    }
    return false;
}

/* Returns false after printing an error. */
static bool prepare(struct test *test, struct campaign_arguments *arguments)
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
    if (test->run.db_path) { /* Shards and later commands must find the same options there. */
        test_options_keep_program(test);
    }
    return true;
}

int cmd_test(int argc, char **argv)
{
    static const struct command command = {.name = "test",
                                           .options = &cmd_scenario_options,
                                           .kind = CAMPAIGN_SCENARIOS,
                                           .planned = on_plan,
                                           .print = test_report};
    static const char notes[] =
        "The program's own output passes unchanged, and the result goes to standard error.\n"
        "With options of the program: faultline test -- ./raft.test -test.run TestElection\n"
        "As a wrapper: go test -exec 'faultline test --seeds 50 --' ./...\n";
    static struct test test; /* The target borrows its options for the life of the process. */
    test = (struct test){.reduction_ns = USUAL_REDUCTION_NS};
    cmd_run_init(&test.run, &command);
    complete_options();

    struct campaign_arguments arguments = {.command = "test",
                                           .usage = "[options] -- PROGRAM [ARGUMENT…]",
                                           .known = known,
                                           .known_count = KNOWN_COUNT,
                                           .target = &test};
    bool is_read = cmd_usage_read(&arguments, argc, argv, notes);
    if (!is_read && !arguments.wants_help && arguments.word_count > 0 && !has_separator(argc, argv)) {
        fprintf(stderr, "If that option is the program's, put -- first: faultline test -- %s …\n",
                arguments.words[0]);
    }
    is_read = is_read && prepare(&test, &arguments);
    return cmd_run_finish(&test.run, &arguments, is_read);
}
