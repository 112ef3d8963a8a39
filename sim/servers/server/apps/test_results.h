/* What a test program has said about its tests, and the findings that follow when it exits. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_APPS_TEST_RESULTS_H
#define SIM_SERVERS_SERVER_APPS_TEST_RESULTS_H

#include "sim/servers/server/apps/test_runners.h"

struct linux_execution;
struct server_node;
struct server_exit;
struct server_crash;

/* Zero-initialise. */
struct server_test_results {
    struct server_runner_log log;
    struct server_runner_log unidentified; /* What any grammar finds, for as long as no runner is known. */
    uint32_t go_runner_count;              /* Of the test binaries that a shell has started. */
    int go_runner_pid;                     /* Of the last one. */
    bool
        is_shell; /* The program runs others in turn. Otherwise, a second runner is a child of the first one's test. */
    /* Like unsupported requests, these may have caused a failure: the refusals whose errors the program has printed, and the
     * rare simplifications before a failure without any message. */
    struct server_arguments suspects;
    /* A signal, a sanitizer's report after the summary, or a status with which no runner reports failed tests. */
    bool has_foreign_end;
};

void server_test_results_release(struct server_test_results *results);
void server_test_results_see_execution(struct server_node *node, const struct linux_execution *execution);
void server_test_results_see_line(struct server_node *node, const char *line);
/* A row of the table of exits. Returns true if nothing was tested, or if the runner contradicts a status of 0. */
bool server_test_results_overrule(struct server_exit *exit);
/* Reports one finding for each failed test, and one for a crash beside them. Returns false if no test has failed. */
bool server_test_results_report(const struct server_exit *exit);
/* At the end of a run: refuses known failures that may hide others, and records what a failed test asked of the kernel. */
void server_test_results_conclude(struct server_node *node);
bool server_node_is_test(const struct server_node *node);

#endif
