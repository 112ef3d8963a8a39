/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/servers/server/apps/test_results.h"

#include "sim/base/affixes.h"
#include "sim/base/memory.h"
#include "sim/check/evidence.h"
#include "sim/check/finding/others.h"
#include "sim/check/signature.h"
#include "sim/servers/linux/control.h"
#include "sim/servers/server/apps/apps.h"
#include "sim/servers/server/exits/exits.h"
#include "sim/servers/symbols/lock_sites.h"
#include "sim/world/ending/give_up.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    SKIP_STATUS = 77,
    PYTEST_USAGE_STATUS = 4,
    PYTEST_EMPTY_STATUS = 5,
    MAKE_FAILURE_STATUS = 2,
    CTEST_FAILURE_STATUS = 8,
    RUST_FAILURE_STATUS = 101
};

void server_test_results_release(struct server_test_results *results)
{
    server_runner_log_release(&results->log);
    server_runner_log_release(&results->unidentified);
    server_arguments_release(&results->suspects);
    *results = (struct server_test_results){0};
}

static bool has_name(const struct server_arguments *names, struct base_bytes name)
{
    for (uint32_t i = 0; i < names->count; i++) {
        if (base_bytes_equal(base_bytes_of(names->items[i]), name)) {
            return true;
        }
    }
    return false;
}

/* Most programs recover from a refusal without a word, and a failure is then their own. */
static void note_printed_refusals(struct server_node *node, const char *line)
{
    const struct linux_differences *differences = linux_kernel_differences(node->kernel);
    for (size_t i = 0; differences && i < LINUX_REFUSAL_COUNT_MAX && differences->refusals[i].request; i++) {
        const struct linux_refusal *refusal = &differences->refusals[i];
        bool is_printed =
            strcasestr(line, strerror(refusal->error)) ||
            (strcmp(refusal->request, "statx") == 0 && strstr(line, "creation time is not available"));
        if (is_printed && !has_name(&node->tests.suspects, base_bytes_of(refusal->request))) {
            server_arguments_add(&node->tests.suspects, "%s", refusal->request);
        }
    }
}

/* A test binary of Go may end without any line of its runner, so only its start shows that a summary is due. One that
 * starts while another runs is taken for the child of a test. */
static void count_go_runner(struct server_node *node, const struct linux_execution *execution)
{
    struct server_test_results *results = &node->tests;
    struct server_runner_log named = {0};
    server_runner_log_see_command(&named, execution->arguments, true);

    struct linux_listed_process previous = {.pid = results->go_runner_pid - 1};
    bool is_nested = results->go_runner_pid != 0 && linux_kernel_next_process(node->kernel, &previous) &&
                     previous.pid == results->go_runner_pid;
    if (named.runner == SERVER_RUNNER_GO && !is_nested) {
        results->go_runner_pid = execution->pid;
        results->go_runner_count++;
    }
}

void server_test_results_see_execution(struct server_node *node, const struct linux_execution *execution)
{
    if (!server_node_is_test(node)) {
        return;
    }

    /* A script may start the runner. A program that a test starts is not the runner. */
    struct server_runner_log *log = &node->tests.log;
    if (log->is_running) {
        return;
    }
    bool is_go = symbols_is_go(execution->host_path);
    server_runner_log_see_options(log, execution->arguments, execution->environment, is_go);
    if (is_go && node->tests.is_shell) {
        count_go_runner(node, execution);
    }

    /* Only the first program must print a summary, since a script may send its runner's output elsewhere. */
    if (node->pid == 0 && log->runner == SERVER_RUNNER_NONE) {
        server_runner_log_see_command(log, execution->arguments, is_go);
        node->tests.is_shell = sim_ends_with(execution->host_path, "/sh") ||
                               sim_ends_with(execution->host_path, "/dash") ||
                               sim_ends_with(execution->host_path, "/bash");
    }
}

void server_test_results_see_line(struct server_node *node, const char *line)
{
    note_printed_refusals(node, line);

    /* AddressSanitizer exits with the same status as a runner whose test has failed. */
    struct server_test_results *results = &node->tests;
    bool is_identified = results->log.runner != SERVER_RUNNER_NONE;
    const struct server_runner_log *log = is_identified ? &results->log : &results->unidentified;
    bool follows_summary = log->summary_count > 0 && !log->is_running;
    node->tests.has_foreign_end |=
        follows_summary && strstr(line, "==ERROR: ") && strstr(line, "Sanitizer: ");

    bool is_of_failure = server_runner_log_see_line(&results->log, line);
    if (!is_identified) {
        results->unidentified.reads_any = true;
        is_of_failure |= server_runner_log_see_line(&results->unidentified, line);
    }
    if (is_of_failure) {
        node->crash = (struct server_crash){0}; /* A report before this line was that test's. */
    }
}

bool server_node_is_test(const struct server_node *node)
{
    return node->machine->role == SIM_ROLE_APPLICATION && node->machine->as_app.options->is_test;
}

static bool is_test(const struct server_exit *exit)
{
    return !exit->child && server_node_is_test(exit->node);
}

/* --- exits --- */

static bool halt_if_empty(const struct server_node *node)
{
    check_evidence_count(node->world->check, CHECK_EVIDENCE_TEST_EMPTY, "", 1);
    if (node->machine->as_app.options->may_lack_tests) {
        return false;
    }
    sim_world_halt(node->world, SIM_HALT_UNJUDGED,
                   "no test ran; check the filter in the program's arguments");
    return true;
}

/* A pipe or a script can lose the runner's status, and a test can call exit(0). */
static bool overrule_success(const struct server_exit *exit)
{
    const struct server_node *node = exit->node;
    const struct server_runner_log *log = &node->tests.log;
    if (log->is_direct && !log->is_running && !log->has_failed_last && !log->was_ended) {
        return false;
    }

    bool is_unfinished = log->is_running || log->has_stopped_early;
    if (log->has_failing_summary || (is_unfinished && log->failed.count > 0)) {
        if (!server_test_results_report(exit)) {
            check_report(node->world->check, server_exit_finding(exit));
        }
        return true;
    }
    if (log->was_ended) {
        sim_note_giving_up(node->world, CHECK_EVIDENCE_GAVE_UP_RUNNER);
        sim_world_halt(node->world, SIM_HALT_UNJUDGED, "pytest.exit ended the suite before it had finished");
        return true;
    }

    bool lacks_summary =
        (log->is_running && !log->may_omit_summary) || (log->has_lost_summary && node->tests.is_shell);
    if (!lacks_summary) {
        return false;
    }

    /* `go test` turns an exit within a test into a panic, so this TestMain has chosen to run none. */
    if (!log->has_output && node->machine->as_app.options->may_lack_tests) {
        return halt_if_empty(node);
    }
    sim_note_giving_up(node->world, CHECK_EVIDENCE_GAVE_UP_RUNNER);
    sim_world_halt(node->world, SIM_HALT_UNJUDGED,
                   "it exited with status 0 before its runner had printed a summary");
    return true;
}

/* A wrapper may have removed a runner's banner. Its other lines identify it if a second source confirms a named failure: the
 * exit status, or a summary. So does a whole summary of no tests. */
static void maybe_identify(struct server_test_results *results, bool has_failed)
{
    struct server_runner_log *other = &results->unidentified;
    bool is_confirmed = other->failed.count > 0 && (has_failed || other->has_failing_summary);
    is_confirmed |= has_failed && other->has_failing_summary;
    if (results->log.runner == SERVER_RUNNER_NONE && (is_confirmed || server_runner_log_is_empty(other))) {
        other->stops_at_failure = results->log.stops_at_failure;
        server_runner_log_release(&results->log);
        results->log = *other;
        *other = (struct server_runner_log){0};
    }
}

bool server_test_results_overrule(struct server_exit *exit)
{
    struct server_node *node = exit->node;
    const struct server_runner_log *log = &node->tests.log;
    int status = exit->status;
    if (!is_test(exit)) {
        return false;
    }

    maybe_identify(&node->tests, status != 0 || exit->signal != 0);
    bool is_runners_status =
        status <= MAKE_FAILURE_STATUS || status == CTEST_FAILURE_STATUS || status == RUST_FAILURE_STATUS;
    node->tests.has_foreign_end |= exit->signal != 0 || !is_runners_status;
    if (exit->signal != 0) {
        return false;
    }

    if (status == SKIP_STATUS && log->failed.count == 0 && !log->has_failing_summary) {
        check_evidence_count(node->world->check, CHECK_EVIDENCE_TEST_SKIPPED, "", 1);
        sim_world_halt(node->world, SIM_HALT_UNJUDGED, "the test skipped itself, with status %d",
                       SKIP_STATUS);
        return true;
    }
    if (server_runner_log_is_empty(log) &&
        (status == 0 || status == PYTEST_USAGE_STATUS || status == PYTEST_EMPTY_STATUS)) {
        return halt_if_empty(node);
    }
    return status == 0 && !node->machine->as_app.options->may_exit && overrule_success(exit);
}

/* Go prints a test's panic after the line that names it, and Rust prints them all at the end. */
static bool has_crashed_beside_tests(const struct server_exit *exit)
{
    const struct server_crash *crash = exit->crash;
    bool has_report = server_crash_is_recent(crash, exit->node->world->now_ns) && crash->is_final;
    bool is_of_test = exit->status == RUST_FAILURE_STATUS || strstr(crash->whole_message, "[recovered");
    return exit->signal != 0 || (has_report && !is_of_test);
}

static struct check_finding *finding_of_test(const struct server_exit *exit, const char *name)
{
    char line[SERVER_LINE_MAX];
    struct server_crash no_crash = {0};
    struct server_exit own = *exit;
    (void)snprintf(line, sizeof line, "%.2000s failed", name);
    own.crash = &no_crash;
    if (has_crashed_beside_tests(exit)) { /* Without that crash, the runner would have exited so. */
        own.signal = 0;
        own.status = 1;
    }
    server_exit_take_status(&own, line);
    server_exit_take_crash(&own);

    struct check_finding *finding = server_exit_finding(&own);
    check_finding_name_test(finding, base_bytes_of(name));
    check_finding_number(finding, "runner", CHECK_OPERAND_NUMBER, exit->node->tests.log.runner);
    return finding;
}

/* The checker keeps the first finding that is not known, so each one names the other failed tests. */
bool server_test_results_report(const struct server_exit *exit)
{
    const struct server_arguments *names = &exit->node->tests.log.failed;
    struct check *check = exit->node->world->check;
    if (!is_test(exit) || names->count == 0) {
        return false;
    }

    struct check_finding **tests = sim_allocate(names->count * sizeof(struct check_finding *));
    uint32_t count = names->count;
    for (uint32_t i = 0; i < count; i++) {
        tests[i] = finding_of_test(exit, names->items[i]);
    }

    if (has_crashed_beside_tests(exit)) {
        struct check_finding *crash = server_exit_finding(exit);
        check_finding_number(crash, "runner", CHECK_OPERAND_NUMBER, exit->node->tests.log.runner);
        check_finding_set_others(crash, tests, count);
        check_report(check, crash);
    }
    for (uint32_t i = 0; i < count && !check_first(check); i++) {
        struct check_finding *finding = check_finding_copy(tests[i]);
        check_finding_set_others(finding, tests, count);
        check_report(check, finding);
    }

    for (uint32_t i = 0; i < count; i++) {
        check_finding_free(tests[i]);
    }
    free((void *)tests);
    return true;
}

/* --- the end of a run --- */

/* A failed run is accepted only if its runner has finished, and each failure that it has counted has a name. Returns what
 * is missing, or NULL. A program without a runner is one test. */
static const char *why_not_accepted(const struct server_test_results *results)
{
    const struct server_runner_log *log = &results->log;
    if (log->runner == SERVER_RUNNER_NONE) {
        return NULL;
    }
    if (log->is_running || log->summary_count < results->go_runner_count) {
        return "the runner printed no summary";
    }
    if (log->has_stopped_early || log->stops_at_failure) {
        return "the runner stopped early";
    }
    if (log->unnamed_count > 0) {
        return "the runner counted a failure without a name that Faultline can read";
    }
    if (log->failed.count > 0 && (results->has_foreign_end || !log->has_failing_summary)) {
        return "the runner's summary does not explain how the program ended";
    }
    return NULL;
}

static void record_differences(struct server_node *node, const struct linux_differences *differences)
{
    static const struct {
        bool is_rare;
        const char *text;
    } simplifications[] = {
#define LINUX_SIMPLIFICATION(id, is_rare, text) {is_rare, text},
#include "sim/servers/linux/simplifications.def"
    };

    struct check *check = node->world->check;
    bool has_message = node->last_line[0] != '\0' || node->exit_signal != 0;
    for (size_t i = 0; i < sizeof simplifications / sizeof simplifications[0]; i++) {
        if ((differences->simplifications >> i & 1) == 0) {
            continue;
        }
        if (check_first(check)) {
            check_evidence_count(check, CHECK_EVIDENCE_TEST_SIMPLIFICATION, simplifications[i].text, 1);
        }
        if (simplifications[i].is_rare && (!has_message || !check_first(check))) {
            server_arguments_add(&node->tests.suspects, "%s", simplifications[i].text);
        }
    }

    for (size_t i = 0; check_first(check) && i < LINUX_REFUSAL_COUNT_MAX && differences->refusals[i].request;
         i++) {
        check_evidence_count(check, CHECK_EVIDENCE_TEST_REFUSAL, differences->refusals[i].request, 1);
    }
}

void server_test_results_conclude(struct server_node *node)
{
    const struct linux_differences *differences = linux_kernel_differences(node->kernel);
    const char *objection = why_not_accepted(&node->tests);
    bool is_known = check_has_only_known(node->world->check);
    assert(server_node_is_test(node));

    if (is_known && objection) {
        sim_note_giving_up(node->world, CHECK_EVIDENCE_GAVE_UP_RUNNER);
        sim_world_halt(node->world, SIM_HALT_UNJUDGED, "a known failure may hide another, because %s",
                       objection);
    } else if (!is_known && differences) {
        record_differences(node, differences);
    }
}
