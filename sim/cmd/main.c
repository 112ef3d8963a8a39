/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/origin.h"
#include "sim/base/console_filter.h"
#include "sim/base/file_guard.h"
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
    {"run", "run scenarios as written, on many seeds", cmd_run, "PATH… [options]",
     "failures --seeds 20 --html report.html", .task = "Find failures"},
    {"fuzz", "search for failures with random faults", cmd_fuzz, "[PATH…] [options]",
     "--server etcd --time 10min", .adds_faults = true},
    {"test", "run a project's own test, and give a flaky failure a seed", cmd_test,
     "[options] -- PROGRAM [ARGUMENT…]", "--seeds 50 ./raft.test", cmd_test_notes, .runs_program = true},
    {"sweep", "run experiments over parameter grids and plot the results", cmd_sweep, "PATH… [options]",
     .example = "failover.lua -o figures"},
    {"check", "check a recorded client history against a consistency model", cmd_check,
     "FILE... --model MODEL", "history.edn --model cas-register", .print_notes = cmd_check_notes},
    {"replay", "rerun one seed and show its events", cmd_replay, "PATH --seed N | last | -i [options]",
     "mine.lua --seed 7 --html run.html", .task = "Understand a failure", .is_single_run = true},
    {"explain", "find which faults a failure needs, and when it became inevitable", cmd_explain,
     "PATH --seed N | last [options]", "mine.lua --seed 7", cmd_explain_notes, .is_single_run = true},
    {"shrink", "reduce a failing run to a minimal scenario", cmd_shrink,
     "PATH --seed N | last [-o F.lua] [options]", "mine.lua --seed 7 -o small.lua", cmd_shrink_notes,
     .is_single_run = true},
    {"debug", "start gdb on one seed, just before its violation", cmd_debug,
     "PATH --seed N | last [options] [-- GDB-OPTIONS]", "mine.lua --seed 7 --at @1s", .is_single_run = true},
    {"trace", "print a trace written by replay --trace, or compare two", cmd_trace, "FILE [OTHER] [options]",
     "run.trace --kind role", .print_notes = cmd_trace_notes},
    {"wal", "print and verify a write-ahead log segment", cmd_wal, "FILE…", "disks/m1/etcd/member/wal/*.wal",
     .print_notes = cmd_wal_notes},
    {"init", "copy an example, or create a project with a CI job", cmd_init, "[FOLDER] [options]",
     "--example app", .task = "Set up your system"},
    {"server", "test a server's driver, or generate one", cmd_server,
     "DRIVER.lua|NAME [options], --new [FILE.lua|FOLDER], or --get NAME[@VERSION]", .example = "--get etcd"},
    {"core", "test an external core's adapter, or generate a skeleton", cmd_core,
     "FILE|exec:COMMAND [options], or --new FOLDER", .example = "--new mine --language rust"},
    {"report", "generate reports from results, or compare systems", cmd_report, "DB… [-o F.html]",
     "results.db -o report.html", .task = "Share results"},
    {"merge", "combine the results files of several shards", cmd_merge, "DB… -o DB",
     .example = "1.db 2.db -o all.db"},
    {"bundle", "archive a sweep's or a fuzzer's results with its scripts", cmd_bundle,
     "FOLDER|DB [-o FILE.tar.gz]", .example = "figures"},
    {"verify", "rerun a bundle and compare the results", cmd_verify, "BUNDLE [options]",
     .example = "figures.tar.gz --sample 1/20"},
    {"list", "list scenarios, checkers, claims or injection points", cmd_list, "[PATH…] [options]",
     "--server etcd --bugs", .task = "Learn about Faultline"},
    {"bench", "benchmark the simulator", cmd_bench, "[NAME…] [--json] [--baseline PROGRAM]", "world",
     .print_notes = cmd_bench_notes},
    {"help", "show help for a command or topic", .run = cmd_help},
    {"version", "print the version", .run = cmd_version},
};
const unsigned cmd_count = sizeof cmd_all / sizeof cmd_all[0];

const struct cmd *cmd_named(const char *name)
{
    for (unsigned i = 0; i < cmd_count; i++) {
        if (strcmp(cmd_all[i].name, name) == 0) {
            return &cmd_all[i];
        }
    }
    return NULL;
}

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

/* These commands show what a test program or gdb prints. */
static bool passes_output_on(const char *command)
{
    return strcmp(command, "test") == 0 || strcmp(command, "debug") == 0;
}

int main(int argc, char **argv)
{
    static struct cmd_line line;
    keep_streams();
    script_warnings_collect();
    (void)sigaction(SIGXFSZ, &(struct sigaction){.sa_handler = on_file_limit}, NULL);
    campaign_program_started_as(argv[0]);
    report_origin_commit(cmd_commit);
    report_origin_changes(cmd_changes);
    if (argc < 2) {
        (void)cmd_help(&line);
        return CMD_WRONG;
    }
    const char *name = argv[1];
    if (strcmp(name, "--help") == 0 || strcmp(name, "-h") == 0) {
        return check_output(cmd_help(&line));
    }
    if (strcmp(name, "--version") == 0) {
        return cmd_version(&line);
    }
    const struct cmd *command = cmd_named(name);
    if (command && !passes_output_on(name)) {
        sim_console_filter_begin();
    }
    int status =
        command ? check_output(cmd_start(command, &line, argc - 2, argv + 2)) : complain_unknown(name);
    if (status != CMD_HELD) {
        sim_guard_clear_old_verdicts();
    }
    return status;
}
