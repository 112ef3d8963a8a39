/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/server_checks.h"

#include "sim/base/console.h"
#include "sim/base/text.h"
#include "sim/campaign/checkers.h"
#include "sim/campaign/failure_text.h"
#include "sim/campaign/print.h"
#include "sim/campaign/workers/watchdog.h"
#include "sim/check/finding/prose.h"
#include "sim/check/signature.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/find.h"
#include "sim/cmd/last.h"
#include "sim/cmd/server_hints.h"
#include "sim/script/catalogue/catalogue.h"
#include "sim/servers/drivers/drivers.h"
#include "sim/servers/server/machine/arguments.h"
#include "sim/servers/server/server.h"
#include "sim/world/target/hooks.h"

#include <inttypes.h>
#include <unistd.h>

#define CLEAR_LINE "\r\033[K"

enum { LOG_LINES = 12 };

struct suite {
    const struct campaign_plan_options *plan;
    struct script_file *file;
    struct script_worlds *worlds;
    struct server_arguments unsupported;
    struct cmd_attempts attempts;
    struct server_arguments warnings; /* Pairs of an id and a text about the driver's `replies`. */
    struct server_arguments matched;  /* The ids that need no warning. */
    bool has_unread_reply;            /* The last run's failure depends on one. */
    char log[LOG_LINES][240];         /* A ring of the current run's last lines. */
    uint64_t line_count;
    uint32_t repeat_count;
    bool has_diverged;
    bool is_first_boot; /* The boot is the only check, and has replaced no other. */
    bool has_known;     /* The last run had a finding that --known accepts. */
    bool is_unjudged;   /* The check that has failed. */
    bool is_terminal;   /* Standard error. */
};

static void on_log(void *context, const char *machine, const char *line)
{
    struct suite *suite = context;
    char text[sizeof suite->log[0]];
    (void)snprintf(text, sizeof text, "%s | %s", machine, line);
    /* A retried operation would otherwise push the server's own output out of the ring. */
    if (suite->line_count == 0 || strcmp(text, suite->log[(suite->line_count - 1) % LOG_LINES]) != 0) {
        memcpy(suite->log[suite->line_count++ % LOG_LINES], text, sizeof text);
    }
}

static void on_unsupported(void *context, const char *request)
{
    struct server_arguments *seen = &((struct suite *)context)->unsupported;
    if (!server_arguments_has(seen, request)) {
        server_arguments_add(seen, "%s", request);
    }
}

static void on_reply(void *context, enum server_reply_event event, const char *id, const char *text)
{
    struct suite *suite = context;
    if (event == SERVER_REPLY_UNREAD) {
        suite->has_unread_reply = true;
    } else if (event == SERVER_REPLY_MATCHED) {
        server_arguments_add(&suite->matched, "%s", id);
    } else if (!server_arguments_has(&suite->warnings, id)) {
        server_arguments_add(&suite->warnings, "%s", id);
        server_arguments_add(&suite->warnings, "%s", text);
    }
}

static void release_suite(struct suite *suite)
{
    server_arguments_release(&suite->unsupported);
    server_arguments_release(&suite->warnings);
    server_arguments_release(&suite->matched);
}

static void on_attempt(void *context, const struct server_attempt *attempt)
{
    cmd_attempts_add(&((struct suite *)context)->attempts, attempt);
}

static void print_evidence(const struct suite *suite, const struct script_scenario *check,
                           const struct script_outcome *outcome)
{
    for (uint64_t i = suite->line_count > LOG_LINES ? suite->line_count - LOG_LINES : 0;
         i < suite->line_count; i++) {
        printf("         %s\n", suite->log[i % LOG_LINES]);
    }
    const struct sim_hooks *hooks = suite->plan->target->hooks;
    bool is_first_boot = hooks && hooks->continue_first_boot;
    cmd_server_print_hint(&suite->attempts, outcome,
                          is_first_boot ? "the server failed in the first boot" : check->note);
}

static void print_failure(const struct suite *suite, const struct script_scenario *check, uint64_t seed,
                          const struct script_outcome *outcome)
{
    struct campaign_failure_text text;
    campaign_outcome_text(outcome, &text);
    printf("FAILS  %s\n       %s%s\n", check->name, text.doubt[0] != '\0' ? CHECK_UNCONFIRMED : "",
           text.rule);
    campaign_failure_text_print_cause(stdout, "       ", &text);
    if (!suite->has_unread_reply) {
        print_evidence(suite, check, outcome);
    }
    if (text.doubt[0] != '\0') {
        printf("       not judged: %s\n", text.doubt);
    }
    fputs("       replay: ", stdout);
    campaign_print_replay(stdout, suite->plan, check, seed);
    puts(" -v");
}

static void run_once(struct suite *suite, const struct script_scenario *check, uint64_t seed,
                     const char *marks, struct script_outcome *outcome)
{
    const struct script_run_options options = {.seed = seed, .marks = marks, .steps = &campaign_worker_steps};
    campaign_watch_begin();
    script_run(suite->file, check->number, &options, &suite->worlds, outcome);
    campaign_watch_end();
    if (suite->is_terminal) {
        fputs(CLEAR_LINE, stderr);
    }
}

/* On a terminal, the check's result replaces this line. */
static void announce(const struct suite *suite, const struct script_scenario *check)
{
    (void)fflush(stdout);
    fprintf(stderr, "run    %s%s", check->name, suite->is_terminal ? "" : "\n");
}

static bool has_known_finding(const struct suite *suite, const struct script_scenario *check,
                              const struct script_outcome *outcome)
{
    const struct sim_target *target = suite->plan->target;
    const struct check_subject subject = {check->name, check->file, target->name};
    return suite->is_first_boot && outcome->verdict == SCRIPT_VIOLATED && outcome->finding &&
           check_known_accepts(target->choices.checks.known, outcome->finding, &subject);
}

/* Runs the seed twice. Prints a line unless the check holds. */
static enum script_verdict run_seed(struct suite *suite, const struct script_scenario *check, uint64_t seed)
{
    struct script_outcome outcomes[2] = {0};
    suite->line_count = 0;
    suite->has_unread_reply = false;
    if (suite->is_terminal || seed == suite->plan->seed_first) {
        announce(suite, check);
    }
    run_once(suite, check, seed, NULL, &outcomes[0]);
    suite->has_known = has_known_finding(suite, check, &outcomes[0]);
    if (suite->has_known) {
        outcomes[0].verdict = SCRIPT_HELD;
    }
    for (uint32_t i = 0; i < outcomes[0].limit_count && outcomes[0].verdict == SCRIPT_HELD; i++) {
        suite->has_known |= outcomes[0].limits[i].kind == CHECK_LIMIT_KNOWN;
        if (strcmp(outcomes[0].limits[i].text, SERVER_OFFLINE_OPERATION) == 0) {
            outcomes[0].verdict = SCRIPT_UNJUDGED;
            (void)snprintf(outcomes[0].error, sizeof outcomes[0].error, SERVER_OFFLINE_OPERATION);
        }
    }
    enum script_verdict verdict = outcomes[0].verdict;
    if (verdict == SCRIPT_INAPPLICABLE) {
        const char *need = strstr(outcomes[0].error, "needs ");
        printf("skip   %s: %s\n", check->name, need ? need : outcomes[0].error);
    } else if (verdict != SCRIPT_HELD) {
        print_failure(suite, check, seed, &outcomes[0]);
        const struct campaign_failure failure = {.seed = seed, .sentence = outcomes[0].violation.sentence};
        const struct campaign_tally tally = {.file = suite->file, .scenario = check};
        (void)cmd_last_remember(
            &(struct cmd_failure){.plan = suite->plan, .tally = &tally, .failure = &failure});
    }
    if (verdict == SCRIPT_HELD || verdict == SCRIPT_VIOLATED) {
        if (suite->is_terminal) {
            announce(suite, check);
        }
        run_once(suite, check, seed, outcomes[0].marks[0] != '\0' ? outcomes[0].marks : NULL, &outcomes[1]);
        suite->repeat_count++;
        suite->has_diverged = strcmp(outcomes[0].digest, outcomes[1].digest) != 0;
    }
    if (suite->has_diverged) {
        printf("FAILS  determinism: two runs of \"%s\" with seed %" PRIu64 " differ\n", check->name, seed);
        cmd_server_explain_divergence(suite->file, check->number, seed);
        verdict = SCRIPT_VIOLATED;
    }
    cmd_attempts_reset(&suite->attempts);
    script_outcome_release(&outcomes[0]);
    script_outcome_release(&outcomes[1]);
    return verdict;
}

/* Stops at the first failure, because each check builds on those before it. */
static int run_checks(struct suite *suite)
{
    for (uint32_t i = 0; i < script_count(suite->file); i++) {
        const struct script_scenario *check = script_get(suite->file, i);
        enum script_verdict verdict;
        uint64_t seed = suite->plan->seed_first;
        do {
            verdict = run_seed(suite, check, seed);
        } while (verdict == SCRIPT_HELD && seed++ < suite->plan->seed_last);
        if (verdict == SCRIPT_HELD) {
            printf("%-7s%s\n", suite->has_known ? "known" : "ok", check->name);
        } else if (verdict != SCRIPT_INAPPLICABLE) {
            suite->is_unjudged = verdict == SCRIPT_UNJUDGED;
            if (suite->is_unjudged && suite->has_unread_reply) {
                return CMD_UNJUDGED;
            }
            return verdict == SCRIPT_WRONG ? CMD_WRONG : CMD_VIOLATED;
        }
    }
    return CMD_HELD;
}

static void print_summary(const struct suite *suite)
{
    for (uint32_t i = 0; i < suite->warnings.count; i += 2) {
        if (!server_arguments_has(&suite->matched, suite->warnings.items[i])) {
            printf("warning: %s\n", suite->warnings.items[i + 1]);
        }
    }

    const struct server_arguments *calls = &suite->unsupported;
    printf("unsupported system calls: %s", calls->count == 0 ? "none" : "");
    for (uint32_t i = 0; i < calls->count; i++) {
        printf("%s\"%s\"", i > 0 ? ", " : "", calls->items[i]);
    }
    puts(calls->count == 0
             ? ""
             : "\n       A failure after one of these is not judged, unless the first boot has accepted it.\n"
               "       If the server copes without the others, list them in the driver's optional_calls.");
    if (suite->repeat_count > 0 && !suite->has_diverged) {
        printf("nondeterminism: none in %" PRIu32 " repeated run%s\n", suite->repeat_count,
               suite->repeat_count == 1 ? "" : "s");
    }
}

void cmd_print_first_boot(const struct sim_target *target, FILE *out)
{
    const char *report = driver_first_boot_report(target);
    if (report && report[0] != '\0') {
        fputs("learned in the first boot:\n", out);
        sim_console_print_page(out, report);
    }
}

/* Runs the scenarios of a shipped file as checks. */
static int run_file(struct suite *suite, const char *path, uint64_t seed_ns)
{
    char error[SCRIPT_TEXT_MAX];
    const struct sim_target *target = suite->plan->target;
    const struct server_observer observer = {.context = suite,
                                             .log = on_log,
                                             .unsupported = on_unsupported,
                                             .attempted = on_attempt,
                                             .replied = on_reply};
    suite->is_terminal = isatty(STDERR_FILENO);
    suite->file = script_open_for(target, path, NULL, 0, error);
    if (!suite->file) {
        fprintf(stderr, "faultline server: %s\n", error);
        return CMD_WRONG;
    }

    server_observe(target, &observer);
    campaign_watch_init(&(struct campaign_watch){
        .run_ns = seed_ns, .interrupt = script_interrupt, .may_wait = true, .status = CMD_UNJUDGED});
    int status = run_checks(suite);

    script_worlds_free(suite->worlds);
    server_observe(target, NULL);
    script_close(suite->file);
    return status;
}

/* The plan's target has learned from the boot. So the server is opened again, just as a replay of the boot opens it. */
bool cmd_plan_add_suspect_boot(struct cmd_plan *plan, const char *command)
{
    if (!driver_has_suspect_boot(&plan->target)) {
        return true;
    }

    char error[SERVER_ERROR_MAX];
    struct server_options server = cmd_server_options(&plan->options);
    server.repeats_first_boot = true;
    server.booted = &plan->target;
    struct sim_target *target = server_open(&driver_products, &server, error);
    if (!target) {
        fprintf(stderr, "faultline %s: --server: %s\n", command, error);
        return false;
    }

    target->choices = plan->target.choices;
    target->choices.is_fuzzing = false;
    script_catalogue_share(target);
    plan->options.first_boot = cmd_find_scenarios("servers/first-boot.lua");
    plan->options.first_boot_target = target;
    return true;
}

static int check_suspect_boot(struct cmd_plan *plan)
{
    if (!cmd_plan_add_suspect_boot(plan, "server")) {
        return CMD_WRONG;
    }
    if (!plan->options.first_boot) {
        return CMD_HELD;
    }

    struct campaign_plan_options options = plan->options;
    options.target = options.first_boot_target;
    options.seed_first = options.seed_last = 1;
    options.param_count = 0;

    /* A boot is suspect only after the driver has read a value. */
    struct suite suite = {.plan = &options, .is_first_boot = true, .attempts.has_found_value = true};
    int status = run_file(&suite, options.first_boot, plan->seed_ns);
    release_suite(&suite);
    return suite.is_unjudged ? CMD_UNJUDGED : status;
}

int cmd_server_checks_run(struct cmd_plan *plan)
{
    char names[CAMPAIGN_CHECKERS_TEXT_MAX];
    printf("%s; checkers: %s\n", plan->target.name,
           campaign_checkers_names(sim_target_checkers(&plan->target).running, names));
    cmd_print_first_boot(&plan->target, stdout);

    struct suite suite = {.plan = &plan->options};
    int status = run_file(&suite, cmd_find_scenarios("servers/checks.lua"), plan->seed_ns);
    if (status == CMD_HELD) {
        status = check_suspect_boot(plan);
    }

    print_summary(&suite);
    release_suite(&suite);
    return status;
}
