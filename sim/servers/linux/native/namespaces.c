/* Moves the command into its own namespaces.
 *
 *     the process that the user started ──▶ process 1 ──▶ the command ──▶ workers ──▶ servers
 *
 * The first two only wait, and pass on signals and the exit status. The kernel kills process 1 when its parent ends, and
 * every process of the namespace with it. All mounts, devices and files belong to the namespaces, so even SIGKILL leaves
 * nothing behind. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/native/state.h"

#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>

enum { SIGNAL_STATUS = 128, PROBE_ADDRESS = 0x0a000001 };

static bool fail(struct linux_error *error, const char *what)
{
    (void)snprintf(
        error->text, sizeof error->text,
        "this host does not allow native runs: %s: %s. They need Linux 5.19, the module veth, and "
        "unprivileged "
        "user namespaces. Check the sysctls user.max_user_namespaces, kernel.unprivileged_userns_clone=1 "
        "and, "
        "on Ubuntu, kernel.apparmor_restrict_unprivileged_userns=0; run a container with --privileged",
        what, strerror(errno));
    return false;
}

bool native_write_at(int folder, const char *path, const char *text)
{
    int fd = openat(folder, path, O_WRONLY | O_CLOEXEC);
    bool is_written = fd >= 0 && write(fd, text, strlen(text)) == (ssize_t)strlen(text);
    native_close(&fd);
    return is_written;
}

bool native_unshare_as(int self, int flags, uid_t user, gid_t group)
{
    char users[32];
    char groups[32];
    (void)snprintf(users, sizeof users, "%u %u 1", user, geteuid());
    (void)snprintf(groups, sizeof groups, "%u %u 1", group, getegid());
    return unshare(CLONE_NEWUSER | flags) == 0 && native_write_at(self, "setgroups", "deny") &&
           native_write_at(self, "uid_map", users) && native_write_at(self, "gid_map", groups);
}

static _Noreturn void wait_for(pid_t child, const sigset_t *signals)
{
    for (;;) {
        int status = 0;
        for (pid_t ended; (ended = waitpid(-1, &status, WNOHANG)) > 0;) {
            if (ended == child) {
                _exit(WIFEXITED(status) ? WEXITSTATUS(status) : SIGNAL_STATUS + WTERMSIG(status));
            }
        }

        /* A terminal has signalled the child itself. */
        siginfo_t received;
        if (sigwaitinfo(signals, &received) > 0 && received.si_signo != SIGCHLD &&
            received.si_code != SI_KERNEL) {
            (void)kill(child, received.si_signo);
        }
    }
}

/* Returns only in the child, or on failure. */
static bool continue_in_child(void)
{
    static const int relayed[] = {SIGCHLD, SIGHUP, SIGINT, SIGTERM, SIGUSR1, SIGUSR2};
    sigset_t signals;
    sigset_t before;
    (void)sigemptyset(&signals);
    for (size_t i = 0; i < sizeof relayed / sizeof relayed[0]; i++) {
        (void)sigaddset(&signals, relayed[i]);
    }

    int lifeline[2];
    if (pipe2(lifeline, O_CLOEXEC) != 0) {
        return false;
    }
    (void)signal(SIGCHLD, SIG_DFL);
    (void)sigprocmask(SIG_BLOCK, &signals, &before);
    pid_t child = fork();
    if (child > 0) {
        wait_for(child, &signals);
    }

    /* The pipe shows a parent that was killed before the request took effect. */
    (void)close(lifeline[1]);
    if (child == 0 &&
        (prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || poll(&(struct pollfd){.fd = lifeline[0]}, 1, 0) != 0)) {
        _exit(SIGNAL_STATUS + SIGKILL);
    }
    (void)close(lifeline[0]);
    (void)sigprocmask(SIG_SETMASK, &before, NULL);
    return child == 0;
}

/* Fails now for what would otherwise fail in the middle of a run. */
static bool check_features(struct linux_error *error)
{
    const char *failed = NULL;
    int wire = native_device_new(PROBE_ADDRESS, &failed);
    if (wire < 0) {
        return fail(error, failed);
    }
    native_close(&wire);

    int status = 0;
    pid_t child = fork();
    if (child == 0) {
        _exit(native_syncs_intercept() >= 0 ? 0 : errno);
    }
    if (child < 0 || waitpid(child, &status, 0) != child || status != 0) {
        errno = status != 0 ? WEXITSTATUS(status) : errno;
        return fail(error, "cannot install a seccomp filter");
    }
    return true;
}

bool linux_native_enter(struct linux_error *error)
{
    (void)fflush(NULL);
    int self = open("/proc/self", O_PATH | O_CLOEXEC);
    bool is_unshared =
        native_unshare_as(self, CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWPID, geteuid(), getegid());
    native_close(&self);
    if (!is_unshared || !continue_in_child()) {
        return fail(error, "cannot create a user namespace");
    }

    if (mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) != 0 ||
        mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, NULL) != 0 ||
        mount("tmpfs", NATIVE_SCRATCH, "tmpfs", 0, NULL) != 0) {
        return fail(error, "cannot mount /proc and a tmpfs");
    }
    if (!continue_in_child()) {
        return fail(error, "cannot start a process");
    }

    struct rlimit files; /* Each client takes about ten descriptors. */
    if (getrlimit(RLIMIT_NOFILE, &files) == 0) {
        files.rlim_cur = files.rlim_max;
        (void)setrlimit(RLIMIT_NOFILE, &files);
    }
    return check_features(error);
}
