/* Starts a program in a machine's namespaces, as an ordinary user without capabilities.
 *
 * A machine has a PID namespace, whose process 1 only sleeps. Killing that ends every program of the machine, daemons
 * included. Spawned programs are the simulator's own children, so that it learns their exit status. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/native/state.h"

#include <sched.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>

enum { STREAM_COUNT = 3 };

union descriptor_message {
    char bytes[CMSG_SPACE(sizeof(int))];
    size_t alignment;
};

static bool join(int pid, const char *kind)
{
    char path[48];
    (void)snprintf(path, sizeof path, "/proc/%d/ns/%s", pid, kind);
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    bool is_joined = fd >= 0 && setns(fd, 0) == 0;
    native_close(&fd);
    return is_joined;
}

/* Afterwards, the parent's children are born in its own PID namespace again. */
static pid_t fork_once(void)
{
    pid_t child = fork();
    if (child != 0 && !join(getpid(), "pid")) {
        return -1;
    }
    return child;
}

static void reset_signals(void)
{
    sigset_t none;
    for (int number = 1; number < NSIG; number++) {
        (void)signal(number, SIG_DFL);
    }
    (void)sigemptyset(&none);
    (void)sigprocmask(SIG_SETMASK, &none, NULL);
}

static bool start_init(struct native_machine *machine)
{
    pid_t child = unshare(CLONE_NEWPID | CLONE_NEWIPC) == 0 ? fork_once() : -1;
    if (child != 0) {
        machine->init_pid = child > 0 ? child : 0;
        return child > 0;
    }

    (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
    (void)close_range(0, UINT_MAX, 0);
    reset_signals();
    (void)signal(SIGCHLD, SIG_IGN); /* That reaps the orphans. */
    for (;;) {
        (void)pause();
    }
}

/* --- in the child --- */

static _Noreturn void give_up(int channel, const char *action, const char *subject)
{
    (void)dprintf(channel, "cannot %s %s natively: %s", action, subject, strerror(errno));
    _exit(EXIT_FAILURE);
}

static bool send_descriptor(int channel, int fd)
{
    union descriptor_message control = {0};
    const struct cmsghdr head = {.cmsg_len = CMSG_LEN(sizeof fd),
                                 .cmsg_level = SOL_SOCKET,
                                 .cmsg_type = SCM_RIGHTS};
    memcpy(control.bytes, &head, sizeof head);
    memcpy(control.bytes + CMSG_LEN(0), &fd, sizeof fd);

    char empty_text = '\0';
    const struct msghdr message = {.msg_iov = &(struct iovec){&empty_text, 1},
                                   .msg_iovlen = 1,
                                   .msg_control = &control,
                                   .msg_controllen = sizeof control};
    return fd >= 0 && sendmsg(channel, &message, 0) == 1;
}

static _Noreturn void become(const struct native_machine *machine, const struct linux_command *command,
                             const int streams[STREAM_COUNT], int channel)
{
    reset_signals();
    for (int stream = 0; stream < STREAM_COUNT; stream++) {
        (void)dup2(streams[stream], stream);
    }
    (void)setrlimit(RLIMIT_CORE, &(struct rlimit){0});

    int self = open("/proc/self", O_PATH);
    if (setsid() < 0 || setns(machine->network, CLONE_NEWNET) != 0 || !join(machine->init_pid, "ipc") ||
        unshare(CLONE_NEWNS | CLONE_NEWUTS) != 0 || sethostname(machine->name, strlen(machine->name)) != 0) {
        give_up(channel, "isolate", command->program);
    }
    const char *failed = native_mounts_enter(machine);
    if (failed) {
        give_up(channel, "mount", failed);
    }
    if (!native_unshare_as(self, 0, NATIVE_USER_ID, NATIVE_USER_ID) ||
        !send_descriptor(channel, native_syncs_intercept())) {
        give_up(channel, "confine", command->program);
    }

    const char *directory = command->directory ? command->directory : "/";
    if (chdir(directory) != 0) {
        give_up(channel, "enter", directory);
    }
    (void)close_range(STREAM_COUNT, UINT_MAX, CLOSE_RANGE_CLOEXEC);
    (void)syscall(SYS_execve, command->program, command->arguments, command->environment);
    give_up(channel, "execute", command->program);
}

/* --- in the parent --- */

/* Reads until the exec closes the channel. A text is the child's reason for giving up. */
static void await_exec(int channel, struct native_process *process, struct linux_error *error)
{
    for (;;) {
        union descriptor_message control = {0};
        struct msghdr message = {.msg_iov = &(struct iovec){error->text, sizeof error->text - 1},
                                 .msg_iovlen = 1,
                                 .msg_control = &control,
                                 .msg_controllen = sizeof control};
        ssize_t size = recvmsg(channel, &message, MSG_CMSG_CLOEXEC);
        if (size == 0 || (size < 0 && errno != EINTR)) {
            return;
        }
        if (size > 0 && message.msg_controllen > 0) {
            memcpy(&process->notifier, control.bytes + CMSG_LEN(0), sizeof process->notifier);
        }
    }
}

/* Standard input is a socket, because writing to a pipe that a program has closed raises SIGPIPE. */
static bool open_streams(struct native_process *process, int streams[STREAM_COUNT])
{
    int *const own[STREAM_COUNT] = {&process->input, &process->outputs[0].fd, &process->outputs[1].fd};
    for (int stream = 0; stream < STREAM_COUNT; stream++) {
        int ends[2];
        int result = stream == STDIN_FILENO ? socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends)
                                            : pipe2(ends, O_CLOEXEC);
        if (result != 0) {
            return false;
        }
        *own[stream] = ends[0];
        streams[stream] = ends[1];
        (void)fcntl(ends[0], F_SETFL, O_NONBLOCK);
    }
    return true;
}

bool native_launch(struct native_machine *machine, const struct linux_command *command,
                   struct native_process *process, struct linux_error *error)
{
    int streams[STREAM_COUNT] = {-1, -1, -1};
    int channel[2] = {-1, -1};
    *error = (struct linux_error){0};

    bool is_prepared = (machine->init_pid != 0 || start_init(machine)) && open_streams(process, streams) &&
                       socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, channel) == 0 &&
                       join(machine->init_pid, "pid");
    process->pid = is_prepared ? fork_once() : -1;
    if (process->pid == 0) {
        become(machine, command, streams, channel[1]);
    }
    if (process->pid < 0) {
        (void)snprintf(error->text, sizeof error->text, "cannot start a process natively: %s",
                       strerror(errno));
    }

    for (int stream = 0; stream < STREAM_COUNT; stream++) {
        native_close(&streams[stream]);
    }
    native_close(&channel[1]);
    await_exec(channel[0], process, error);
    native_close(&channel[0]);

    bool has_failed = error->text[0] != '\0';
    if (!has_failed) {
        process->pidfd = (int)syscall(SYS_pidfd_open, process->pid, 0);
    } else if (process->pid > 0) {
        (void)waitpid(process->pid, NULL, 0);
    }
    return !has_failed;
}
