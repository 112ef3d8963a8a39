/* faultline debug: starts gdb on a replay. For a server, gdb runs `replay --gdb` as its remote target. For a
 * core, which runs inside this program, gdb runs `replay --trap` itself. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/campaign/command_line.h"
#include "sim/campaign/print.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/compose.h"
#include "sim/cmd/inspect.h"
#include "sim/cmd/native.h"
#include "sim/servers/server/machine/arguments.h"

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { SHELL_FD_MAX = 9 };

static const char for_server[] =
    "set remotetimeout unlimited\n"
    "set debuginfod enabled off\n"
    "set print thread-events off\n"
    "set print symbol-loading off\n"
    "define at\n"
    "  monitor at $arg0\n"
    "  maintenance flush register-cache\n"
    "  continue\n"
    "end\n"
    "document at\n"
    "Go to another process, machine or simulated time: at m2, at m2:105, at @9.5s, at m2@9.5s.\n"
    "end\n";

static const char after_server[] =
    "echo The run can go forward and back. `at MOMENT` moves in it, and `monitor help` lists more.\\n\n";

/* SIG34 is SIGRTMIN, the tick of the watchdog of an exec: core. */
static const char for_core[] =
    "handle SIG34 nostop noprint pass\n"
    "run\n"
    "if $_thread == 0\n  quit 2\nend\n" /* The replay has said why it ended. */
    "tbreak sim_world_step\n"
    "continue\n"
    "break check_report\n"
    "echo This is the step of the simulation. `continue` runs to a violation.\\n\n";

/* An error ends a script but not gdb, which would then wait at its prompt with nothing to debug. */
static const char last_script[] = "if $_thread == 0\n  quit 2\nend\n";

/* A file without a name, which gdb and its children inherit. */
static FILE *open_script(char path[32])
{
    int fd = memfd_create("faultline-debug", 0);
    (void)snprintf(path, 32, "/proc/self/fd/%d", fd);
    return fd < 0 ? NULL : fdopen(fd, "w");
}

/* gdb would pass the command line to the user's shell, whose quoting is unknown. */
static bool write_target(FILE *commands, const struct server_arguments *replay)
{
    char path[32];
    FILE *file = open_script(path);
    for (uint32_t i = 0; file && i < replay->count; i++) {
        fputs(i == 0 ? "exec " : " ", file);
        campaign_print_quoted(file, replay->items[i]);
    }
    int errors = dup(STDERR_FILENO); /* gdb would close its own pipe for them at `detach`. */
    if (file && errors >= 0 && errors <= SHELL_FD_MAX) {
        fprintf(file, " 2>&%d", errors);
    }
    fprintf(commands, "%starget remote | exec /bin/sh %s\n%s", for_server, path, after_server);
    return file && fflush(file) == 0;
}

/* Adds the words before the separator to `replay`, and those after it to `gdb`. */
static void pass_on(const struct campaign_command *command, struct server_arguments *replay,
                    struct server_arguments *gdb)
{
    struct server_arguments *list = replay;
    for (const struct campaign_word *word = command->words; word < command->words + command->count; word++) {
        if (campaign_word_is(word, OPTION_SEPARATOR)) {
            list = gdb;
        } else if (word->option) {
            server_arguments_add(list, "%s", word->option->name);
        }
        if (word->value) {
            server_arguments_add(list, "%s", word->value);
        }
    }
}

static int start_gdb(const struct cmd_plan *plan, const struct cmd_line *line)
{
    struct server_arguments replay = {0};
    struct server_arguments gdb = {0};
    char self[PATH_MAX] = "";
    char paths[2][32];
    FILE *scripts[2] = {open_script(paths[0]), open_script(paths[1])};
    bool is_server = cmd_runs_processes(&plan->options);
    bool is_ready = readlink("/proc/self/exe", self, sizeof self - 1) > 0 && scripts[0] && scripts[1];
    server_arguments_add(&replay, "%s", self);
    server_arguments_add(&replay, "replay");
    server_arguments_add(&replay, is_server ? "--gdb" : "--trap");
    if (is_server) {
        server_arguments_add(&replay, "%s",
                             cmd_has(line, OPTION_AT) ? cmd_text(line, OPTION_AT) : "violation");
    }
    (void)server_arguments_split(&gdb, "gdb -q");
    for (int i = 0; i < 2; i++) {
        server_arguments_add(&gdb, "-x");
        server_arguments_add(&gdb, "%s", paths[i]);
    }
    pass_on(&line->command, &replay, &gdb);

    is_ready = is_ready &&
               (is_server ? write_target(scripts[0], &replay) : fputs(for_core, scripts[0]) >= 0) &&
               fputs(last_script, scripts[1]) >= 0 && fflush(NULL) == 0;
    for (uint32_t i = 0; !is_server && i <= replay.count; i++) {
        server_arguments_add(&gdb, "%s", i == 0 ? "--args" : replay.items[i - 1]);
    }
    if (is_ready) {
        (void)execvp(gdb.items[0], gdb.items);
    }
    fprintf(stderr, "faultline debug: cannot start gdb: %s%s\n", strerror(errno),
            is_ready && errno == ENOENT ? "; install the package gdb" : "");
    server_arguments_release(&replay);
    server_arguments_release(&gdb);
    return CMD_UNJUDGED;
}

static bool has_path(const struct campaign_command *command)
{
    for (size_t slot = 0; slot < command->count && !campaign_word_is(&command->words[slot], OPTION_SEPARATOR);
         slot++) {
        if (!command->words[slot].option) {
            return true;
        }
    }
    return false;
}

int cmd_debug(struct cmd_line *line)
{
    static struct cmd_plan plan;
    if (!cmd_plan_read(&plan, &line->command, NULL) || !cmd_inspect_read(&line->command)) {
        return CMD_WRONG;
    }
    if (!has_path(&line->command)) {
        fputs("faultline debug: found no PATH, expected a scenario file\n", stderr);
        return CMD_WRONG;
    }
    if (!plan.options.has_seeds) {
        fputs("faultline debug: found no --seed, expected the seed to debug\n", stderr);
        return CMD_WRONG;
    }
    bool is_accepted = cmd_native_check(&plan.options, "debug") && cmd_inspect_can_debug(&plan);
    return is_accepted ? start_gdb(&plan, line) : CMD_WRONG;
}
