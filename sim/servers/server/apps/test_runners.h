/* Reads what test runners print: when they start, which tests fail, and how they sum up.
 *
 * A pattern can miss a failure, so nothing relies on the names alone. Each summary's count of failures is compared with the
 * names since the runner's start, and a runner without a summary has not finished. A script may run several in turn.
 *
 * A test's own log can look like any runner's output. So a runner's grammar is read only once its command or a banner has
 * identified it, and no other grammar is read until its summary. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_APPS_TEST_RUNNERS_H
#define SIM_SERVERS_SERVER_APPS_TEST_RUNNERS_H

#include "core/base/bytes.h"
#include "sim/servers/server/machine/arguments.h"

/* Findings store these numbers. */
enum server_runner {
    SERVER_RUNNER_NONE,
    SERVER_RUNNER_GO,
    SERVER_RUNNER_RUST,
    SERVER_RUNNER_GOOGLETEST,
    SERVER_RUNNER_PYTEST,
    SERVER_RUNNER_UNITTEST,
    SERVER_RUNNER_NODE
};

/* What has been read since the latest start of a runner. */
struct server_runner_session {
    struct server_arguments failures; /* Each once. One test of pytest can have two. */
    bool has_pass, has_skip;          /* Only if the runner prints its progress. */
    bool is_in_list;                  /* The next line may be a name, or continue the summary. */
    bool awaits_name;                 /* GoogleTest has printed a failed assertion. */
    uint32_t test_count, failure_count;
    size_t failure_indent; /* Of the last failed test of Node.js. */
};

/* Zero-initialise. */
struct server_runner_log {
    enum server_runner runner;      /* The latest one. */
    struct server_arguments failed; /* The names of tests, each once. */
    uint32_t unnamed_count;         /* Failures that a runner has counted beyond those. */
    uint32_t summary_count;
    uint32_t empty_count; /* Summaries that report no test, or only skipped ones. */
    bool has_failing_summary;
    bool has_failed_last; /* The latest summary reports a failure. */
    bool is_direct;  /* The program is the runner, so earlier summaries are those of its tests' children. */
    bool is_running; /* A runner has started, and its summary is still to come. */
    bool may_omit_summary;  /* pytest prints none after -qq, but its progress shows its end. */
    bool has_lost_summary;  /* A runner has started while an earlier one still lacked its summary. */
    bool stops_at_failure;  /* By an option. */
    bool has_stopped_early; /* Some runner has left out the rest of its tests. */
    bool was_ended;         /* By pytest.exit, which chooses the exit status too. */
    bool has_output;        /* From a runner. Otherwise only the command has named one. */

    /* The reader's own state. */
    uint32_t identified; /* A bit for each runner. */
    bool reads_any;      /* Set this to read every grammar without identification. */
    bool has_run_node, is_in_tap, follows_dashes, follows_test_count, has_googletest_failure;
    bool follows_blank, follows_rule, follows_go_summary, has_unittest_pass;
    struct server_runner_session session;
};

/* Some runners print nothing at their start, but the command names them. */
void server_runner_log_see_command(struct server_runner_log *log, const char *const *arguments, bool is_go);
/* Notes the runner that any command of the test names, and whether it is to stop at the first failure. */
void server_runner_log_see_options(struct server_runner_log *log, const char *const *arguments,
                                   const char *const *environment, bool is_go);
/* Returns true if the line attributes the output before it to a failed test. */
bool server_runner_log_see_line(struct server_runner_log *log, const char *line);
void server_runner_log_release(struct server_runner_log *log);
bool server_runner_log_is_empty(const struct server_runner_log *log);

/* The part of the line that names a failed test of Go; empty if it has none. */
struct base_bytes server_failed_go_test(const char *line);

#endif
