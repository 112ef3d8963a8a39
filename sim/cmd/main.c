/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/base/nearest.h"
#include "sim/campaign/command_line.h"
#include "sim/campaign/text.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/commit.h"
#include "sim/script/diagnostics/run_warnings.h"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

const struct cmd cmd_all[] = {
    {"run", "run and check scenarios on many seeds", cmd_run},
    {"fuzz", "test random configurations under random faults", cmd_fuzz},
    {"sweep", "run experiments over parameter grids and plot the results", cmd_sweep},
    {"replay", "rerun one seed and show its events", cmd_replay},
    {"debug", "start gdb on one seed, just before its violation", cmd_debug},
    {"trace", "print a trace written by replay --trace, or compare two", cmd_trace},
    {"explain", "find which faults a failure needs, and when it became inevitable", cmd_explain},
    {"shrink", "reduce a failing run to a minimal scenario", cmd_shrink},
    {"list", "list scenarios, checkers, claims or injection points", cmd_list},
    {"init", "create a scenario project with editor and CI configuration", cmd_init},
    {"core", "test an external core's adapter, or generate a skeleton", cmd_core},
    {"server", "test a server's driver, or generate one", cmd_server},
    {"bench", "benchmark the simulator", cmd_bench},
    {"report", "generate reports from a results file", cmd_report},
    {"merge", "combine the results files of several shards", cmd_merge},
    {"bundle", "archive a sweep's results with its scripts", cmd_bundle},
    {"verify", "rerun a bundle and compare the results", cmd_verify},
    {"check", "check a recorded client history against a consistency model", cmd_check},
    {"wal", "print and verify a write-ahead log segment", cmd_wal},
    {"help", "show help for a command or topic", cmd_help},
    {"version", "print the version", cmd_version},
};
const unsigned cmd_count = sizeof cmd_all / sizeof cmd_all[0];

static int complain_unknown(const char *name)
{
    const char *names[sizeof cmd_all / sizeof cmd_all[0]];
    for (unsigned i = 0; i < cmd_count; i++) {
        names[i] = cmd_all[i].name;
    }
    const char *nearest = sim_nearest(name, names, cmd_count);
    if (nearest) {
        fprintf(stderr, "faultline: unknown command %s; did you mean %s?\n", name, nearest);
    } else {
        fprintf(stderr, "faultline: unknown command %s; see faultline help\n", name);
    }
    return CMD_WRONG;
}

/* A stream that was closed before we began would be the next file that is opened, and that
 * one full of what is printed. Opened for reading, it refuses what is written. */
static void keep_streams(void)
{
    for (int stream = STDIN_FILENO; stream <= STDERR_FILENO; stream++) {
        if (fcntl(stream, F_GETFD) < 0) {
            (void)!open("/dev/null", O_RDONLY);
        }
    }
}

/* What could not be said was not done, unless something worse was found. */
static int check_output(int status)
{
    if (fflush(stdout) == 0 && ferror(stdout) == 0) {
        return status;
    }
    fprintf(stderr, "faultline: standard output: cannot be written\n");
    return status == CMD_HELD ? CMD_UNJUDGED : status;
}

/* With a handler, a write beyond `ulimit -f` fails and is reported. Unlike SIG_IGN, a handler is not
 * inherited by the programs under test. */
static void on_file_limit(int number)
{
    (void)number;
}

int main(int argc, char **argv)
{
    keep_streams();
    script_warnings_collect();
    (void)sigaction(SIGXFSZ, &(struct sigaction){.sa_handler = on_file_limit}, NULL);
    campaign_program_started_as(argv[0]);
    report_origin_commit(cmd_commit);
    if (argc < 2) {
        char help[] = "help";
        char *words[] = {help, NULL};
        (void)cmd_help(1, words);
        return CMD_WRONG;
    }
    const char *name = argv[1];
    if (strcmp(name, "--help") == 0 || strcmp(name, "-h") == 0) {
        return check_output(cmd_help(1, argv + 1));
    }
    if (strcmp(name, "--version") == 0) {
        return cmd_version(1, argv + 1);
    }
    for (unsigned i = 0; i < cmd_count; i++) {
        if (strcmp(cmd_all[i].name, name) == 0) {
            return check_output(cmd_all[i].run(argc - 1, argv + 1));
        }
    }
    return complain_unknown(name);
}
