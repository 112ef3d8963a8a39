/* Writes a core file, and runs a command on a machine. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/debug/machines.h"

#include "sim/base/file_guard.h"
#include "sim/servers/server/apps/apps.h"
#include "sim/servers/symbols/debugging.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

enum { COMMAND_SECONDS_MAX = 60 };

/* --- core files --- */

/* Memory may hold keys, so only the user can read the file. Returns 0 or an errno value. */
static int write_file(const char *path, const struct debug_subject *subject, int tid, const char *program)
{
    int fd = sim_guard_may_write(path) ? open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600) : -1;
    if (fd < 0) {
        return errno;
    }
    int error = program ? symbols_write_unstripped(program, fd)
                        : linux_inspect_write_core(subject->node->kernel, tid, fd);
    return close(fd) != 0 && error == 0 ? errno : error;
}

bool debug_write_core(const struct debug_subject *subject, const char *path)
{
    struct linux_thread_view thread;
    struct linux_file_view file = {0};
    const struct server_node *node = subject->node;
    if (!debug_find_process(node, subject->pid, &thread)) {
        fprintf(subject->errors, "faultline: cannot write %s: %s has no process then\n", path,
                node->machine->name);
        return false;
    }
    struct server_arguments program = {0};
    (void)linux_inspect_file(node->kernel, thread.program, &file);
    bool is_stripped = symbols_go_kind(file.host_path) == SYMBOLS_GO_STRIPPED;
    server_arguments_add(&program, is_stripped ? "%s.program" : "%s", is_stripped ? path : file.host_path);
    const char *failed = path;
    int error =
        write_file(path, subject, subject->running_tid != 0 ? subject->running_tid : thread.tid, NULL);
    if (error == 0 && is_stripped) {
        failed = program.items[0];
        error = write_file(failed, subject, 0, file.host_path);
    }
    if (error != 0) {
        fprintf(subject->errors, "faultline: cannot write %s: %s\n", failed, strerror(error));
    } else {
        const char *root = linux_inspect_root(node->kernel);
        fprintf(subject->errors, "%s: the memory of %s:%d; open it with: gdb %s%s%s%s %s\n", path,
                node->machine->name, thread.pid, root ? "-iex 'set sysroot " : "", root ? root : "",
                root ? "' " : "", program.items[0], path);
    }
    server_arguments_release(&program);
    return error == 0;
}

/* --- commands --- */

struct execution {
    const struct debug_subject *subject;
    const char *command;
    int status; /* -1 while it runs. */
};

static void on_done(void *context, int status, struct base_bytes output, struct base_bytes errors)
{
    struct execution *execution = context;
    execution->status = status;
    if (output.size > 0) {
        (void)fwrite(output.data, 1, output.size, execution->subject->out);
        (void)fflush(execution->subject->out);
    }
    if (errors.size > 0) {
        (void)fwrite(errors.data, 1, errors.size, execution->subject->errors);
    }
}

/* An image may lack a shell. The command is then split into words, and must name a program. */
static const char *choose_program(struct execution *execution, struct server_command *start,
                                  struct server_binary *binary)
{
    struct server_node *node = execution->subject->node;
    struct linux_file_view shell;
    start->binary = binary;
    if (linux_inspect_file(node->kernel, "/bin/sh", &shell) == 0) {
        *binary = (struct server_binary){.name = "sh", .path = "/bin/sh"};
        (void)server_arguments_split(&start->arguments, "sh -c");
        server_arguments_add(&start->arguments, "%s", execution->command);
        return NULL;
    }
    if (!server_arguments_split(&start->arguments, execution->command) || start->arguments.count == 0) {
        return "the machine has no /bin/sh; expected a program and its arguments";
    }
    return server_programs_find(node->world, start->arguments.items[0], binary);
}

/* The machine's processes stand still until the command waits, so that `cat` sees the moment and a client finds
 * its server. */
static int execute(struct sim_world *world, void *context)
{
    struct execution *execution = context;
    struct server_node *node = execution->subject->node;
    struct server_command start = {.directory = node->machine->disk ? LINUX_DISK_PATH : NULL};
    struct server_binary binary;
    server_programs_mount(node);
    node->event_ns = UINT64_MAX; /* A machine without power has lost its wake-ups. */
    linux_discard_open(node->kernel);
    const char *refusal = choose_program(execution, &start, &binary);
    if (!refusal) {
        server_programs_add_path(node->server, &start.environment);
        node->server->driver->tool(node, &start);
        (void)server_tool_start(node, &start, &(struct sim_command){.done = on_done, .context = execution});
    }
    uint64_t limit_ns = world->now_ns + COMMAND_SECONDS_MAX * SERVER_SECOND;
    while (!refusal && execution->status < 0 && world->now_ns < limit_ns && sim_world_step(world)) {
        linux_discard_maybe_release(node->kernel);
    }
    if (!refusal && execution->status < 0) {
        server_tools_end(node, true);
        refusal =
            world->halt != SIM_HALT_NONE ? world->halt_reason : "it did not end within 60 simulated seconds";
    }
    if (refusal) {
        fprintf(execution->subject->errors, "faultline: cannot run \"%s\": %s\n", execution->command,
                refusal);
    } else if (execution->status != 0) {
        fprintf(execution->subject->errors, "faultline: \"%s\" exited with status %d\n", execution->command,
                execution->status);
    }
    return refusal == NULL;
}

bool debug_run_command(const struct debug_subject *subject, const char *command)
{
    struct execution execution = {.subject = subject, .command = command, .status = -1};
    int result = debug_in_copy(subject->world, execute, &execution);
    if (result < 0) {
        fprintf(subject->errors, "faultline: cannot run \"%s\": this run cannot be copied\n", command);
    }
    return result > 0;
}
