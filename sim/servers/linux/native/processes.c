/* Supervises a machine's spawned processes: their input, output and exits. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/native/state.h"

#include <poll.h>
#include <signal.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>

enum { LINE_BYTES_MAX = 16 << 20 };

static void discard(struct native_machine *machine, struct native_process *process)
{
    TAILQ_REMOVE(&machine->processes, process, link);
    native_syncs_forget(machine, process);
    native_close(&process->pidfd);
    native_close(&process->notifier);
    native_close(&process->input);
    linux_queue_release(&process->unsent);
    for (int i = 0; i < 2; i++) {
        native_close(&process->outputs[i].fd);
        linux_queue_release(&process->outputs[i].line);
    }
    free(process);
}

static void queue_input(struct native_machine *machine, struct native_process *process,
                        struct base_bytes bytes)
{
    if (bytes.size > 0 && process->input >= 0) {
        linux_queue_push(&process->unsent, bytes.data, bytes.size);
    }
    native_arm(machine, 0);
}

int linux_native_kernel_spawn(struct native_machine *machine, const struct linux_command *command,
                              struct linux_error *error)
{
    if (machine->wire < 0) {
        (void)snprintf(error->text, sizeof error->text, "cannot execute %s: the machine is powered off",
                       command->program);
        return 0;
    }

    struct native_process *process = sim_allocate(sizeof *process);
    *process = (struct native_process){.pidfd = -1,
                                       .notifier = -1,
                                       .input = -1,
                                       .outputs = {{.fd = -1}, {.fd = -1}}};
    TAILQ_INSERT_TAIL(&machine->processes, process, link);
    if (!native_launch(machine, command, process, error)) {
        discard(machine, process);
        return 0;
    }

    machine->newest_pid = process->pid;
    native_watch(machine, process->pidfd, EPOLLIN);
    native_watch(machine, process->notifier, EPOLLIN);
    native_watch(machine, process->input, EPOLLOUT | EPOLLET);
    native_watch(machine, process->outputs[0].fd, EPOLLIN);
    native_watch(machine, process->outputs[1].fd, EPOLLIN);
    queue_input(machine, process, command->input);
    if (machine->is_paused) {
        (void)native_send_signal(process->pid, SIGSTOP);
    }
    return process->pid;
}

void linux_native_kernel_feed(struct native_machine *machine, int pid, struct base_bytes bytes)
{
    struct native_process *process = NULL;
    TAILQ_FOREACH(process, &machine->processes, link)
    {
        if (process->pid == pid) {
            process->keeps_input = true;
            queue_input(machine, process, bytes);
        }
    }
}

static void write_input(struct native_process *process)
{
    while (process->input >= 0 && process->unsent.size > 0) {
        ssize_t size = send(process->input, process->unsent.front, process->unsent.size, MSG_NOSIGNAL);
        if (size < 0 && errno == EAGAIN) {
            return;
        }
        linux_queue_pop(&process->unsent, size < 0 ? process->unsent.size : (size_t)size);
    }
    if (!process->keeps_input) {
        native_close(&process->input);
    }
}

static void report_lines(struct native_machine *machine, struct linux_queue *text, int pid, int stream,
                         bool is_last)
{
    while (text->size > 0) {
        const uint8_t *end = memchr(text->front, '\n', text->size);
        if (!end && !is_last && text->size < LINE_BYTES_MAX) {
            return;
        }
        size_t size = end ? (size_t)(end - text->front) : text->size;
        machine->host.output(machine->host.context, pid, stream, (struct base_bytes){text->front, size});
        linux_queue_pop(text, end ? size + 1 : size);
    }
}

/* One read empties a pipe of the usual size. Returns what `read` does. */
static ssize_t read_chunk(struct native_output *output)
{
    uint8_t bytes[NATIVE_CHUNK_BYTES];
    ssize_t size = read(output->fd, bytes, sizeof bytes);
    if (size > 0) {
        linux_queue_push(&output->line, bytes, (size_t)size);
    }
    return size;
}

static void read_report(struct native_machine *machine)
{
    struct stat status;
    if (machine->report.fd < 0 || fstat(machine->report.fd, &status) != 0) {
        return;
    }

    if (status.st_size < lseek(machine->report.fd, 0, SEEK_CUR)) { /* A program has truncated it. */
        (void)lseek(machine->report.fd, 0, SEEK_SET);
    }
    while (status.st_size > 0 && read_chunk(&machine->report) > 0) {
        report_lines(machine, &machine->report.line, 0, LINUX_REPORT_STREAM, false);
    }
}

static void serve(struct native_machine *machine, struct native_process *process)
{
    struct pollfd ready[] = {{.fd = process->outputs[0].fd, .events = POLLIN},
                             {.fd = process->outputs[1].fd, .events = POLLIN},
                             {.fd = process->notifier, .events = POLLIN},
                             {.fd = process->pidfd, .events = POLLIN}};
    write_input(process);
    if (poll(ready, sizeof ready / sizeof ready[0], 0) <= 0) {
        return;
    }

    bool has_exited = ready[3].revents != 0;
    for (int i = 0; i < 2; i++) {
        struct native_output *output = &process->outputs[i];
        if ((ready[i].revents != 0 || has_exited) && read_chunk(output) == 0) {
            native_close(&output->fd);
        }
        report_lines(machine, &output->line, process->pid, STDOUT_FILENO + i, has_exited || output->fd < 0);
    }

    if (ready[2].revents & POLLIN) {
        native_syncs_begin(machine, process);
    } else if (ready[2].revents & POLLHUP) {
        native_close(&process->notifier);
    }

    if (has_exited) {
        (void)TEMP_FAILURE_RETRY(waitpid(process->pid, &process->status, 0));
        native_close(&process->pidfd);
        process->exit_ns = native_now(machine->run);
    }
}

static struct native_process *next_exit(struct native_machine *machine)
{
    struct native_process *process = NULL;
    TAILQ_FOREACH(process, &machine->processes, link)
    {
        if (process->exit_ns != 0 && process->exit_ns <= machine->host.now(machine->host.context)) {
            return process;
        }
        if (process->exit_ns != 0) { /* Like a packet, an exit waits for its real time. */
            native_arm(machine, process->exit_ns);
        }
    }
    return NULL;
}

void native_processes_run(struct native_machine *machine)
{
    read_report(machine);

    struct native_process *next = NULL;
    for (struct native_process *process = TAILQ_FIRST(&machine->processes); process; process = next) {
        serve(machine, process);
        next = TAILQ_NEXT(process, link);
        bool is_reported = process->pidfd < 0 && process->exit_ns == 0;
        if (is_reported && process->notifier < 0 && process->outputs[0].fd < 0 &&
            process->outputs[1].fd < 0) {
            discard(machine, process);
        }
    }

    /* This callback may start and kill processes. */
    for (struct native_process *process; (process = next_exit(machine));) {
        int status = process->status;
        process->exit_ns = 0;
        native_files_show_data(machine);
        machine->host.exited(machine->host.context, process->pid, WIFEXITED(status) ? WEXITSTATUS(status) : 0,
                             WIFSIGNALED(status) ? WTERMSIG(status) : 0);
    }
}

void native_processes_kill(struct native_machine *machine)
{
    machine->is_paused = false;
    if (machine->init_pid == 0) {
        return;
    }

    /* Process 1 takes the others with it, but only once it gets a CPU. */
    struct native_process *process = NULL;
    TAILQ_FOREACH(process, &machine->processes, link)
    {
        if (process->pidfd >= 0) {
            (void)kill(-process->pid, SIGKILL);
        }
    }
    (void)kill(machine->init_pid, SIGKILL);

    struct native_process *next = NULL;
    for (process = TAILQ_FIRST(&machine->processes); process; process = next) {
        next = TAILQ_NEXT(process, link);
        if (process->pidfd >= 0) {
            (void)TEMP_FAILURE_RETRY(waitpid(process->pid, NULL, 0));
        }
        discard(machine, process);
    }
    (void)TEMP_FAILURE_RETRY(waitpid(machine->init_pid, NULL, 0));
    machine->init_pid = 0;
}
