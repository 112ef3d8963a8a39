/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE /* memfd_create, environ */
#include "sim/world/guest/process/process.h"

#include "sim/base/child_wait.h"
#include "sim/base/memory.h"
#include "sim/world/guest/process/file_watch.h"
#include "sim/world/guest/process/last_lines.h"
#include "sim/world/guest/process/watchdog.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

enum { LINE_BYTES_MAX = (256 << 20) - 4096 };

struct guest_process {
    pid_t pid;
    int in, out, errors;
    int watch;  /* See file_watch.h; or -1. */
    char *read; /* Output since the last event. */
    size_t size, capacity, used;
};

static void close_if_open(int file)
{
    if (file >= 0) {
        (void)close(file);
    }
}

bool guest_process_has_fixed_addresses(void)
{
    if (personality(ADDR_NO_RANDOMIZE) >= 0) {
        return true;
    }
    char setting = '\0';
    int file = open("/proc/sys/kernel/randomize_va_space", O_RDONLY | O_CLOEXEC);
    bool is_off = file >= 0 && read(file, &setting, 1) == 1 && setting == '0';
    close_if_open(file);
    return is_off;
}

/* Does what posix_spawn does below, which cannot install a filter. */
static bool spawn_watched(struct guest_process *process, char *const *words, int in, int out)
{
    int sockets[2];
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, sockets) != 0) {
        return false;
    }

    process->pid = fork();
    if (process->pid == 0) {
        (void)setpgid(0, 0);
        (void)signal(SIGPIPE, SIG_DFL);
        if (dup2(in, STDIN_FILENO) >= 0 && dup2(out, STDOUT_FILENO) >= 0 &&
            dup2(process->errors, STDERR_FILENO) >= 0) {
            guest_watch_install(sockets[1]);
            (void)execvp(words[0], words);
        }
        _exit(127);
    }

    (void)close(sockets[1]);
    if (process->pid > 0) {
        process->watch = guest_watch_receive(sockets[0]);
    }
    (void)close(sockets[0]);
    return process->pid > 0;
}

static bool spawn(struct guest_process *process, const char *command, int in, int out)
{
    char line[8192];
    if ((size_t)snprintf(line, sizeof line, "exec %s", command) >= sizeof line) {
        return false;
    }
    char shell[] = "sh";
    char option[] = "-c";
    char *const words[] = {shell, option, line, NULL};
    (void)setenv("PYTHONHASHSEED", "0", 1);
    (void)personality(ADDR_NO_RANDOMIZE); /* Affects only child processes. */
    if (guest_watch_is_wanted()) {
        return spawn_watched(process, words, in, out);
    }

    posix_spawn_file_actions_t files;
    (void)posix_spawn_file_actions_init(&files);
    (void)posix_spawn_file_actions_adddup2(&files, in, STDIN_FILENO);
    (void)posix_spawn_file_actions_adddup2(&files, out, STDOUT_FILENO);
    (void)posix_spawn_file_actions_adddup2(&files, process->errors, STDERR_FILENO);
    posix_spawnattr_t own_group; /* So that a wrapper script's children are killed too. */
    (void)posix_spawnattr_init(&own_group);
    (void)posix_spawnattr_setflags(&own_group, POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGDEF);
    sigset_t usual;
    (void)sigemptyset(&usual);
    (void)sigaddset(&usual, SIGPIPE);
    (void)posix_spawnattr_setsigdefault(&own_group, &usual);
    bool is_good = posix_spawnp(&process->pid, "sh", &files, &own_group, words, environ) == 0;
    (void)posix_spawnattr_destroy(&own_group);
    (void)posix_spawn_file_actions_destroy(&files);
    return is_good;
}

struct guest_process *guest_process_new(const char *command)
{
    int to[2] = {-1, -1};
    int from[2] = {-1, -1};
    struct guest_process *process = sim_allocate(sizeof *process);
    process->watch = -1;
    guest_silence_watch();
    (void)signal(SIGPIPE, SIG_IGN); /* An early exit then shows as a write error. */
    process->errors = memfd_create("errors", MFD_CLOEXEC);
    bool is_good = process->errors >= 0 && pipe2(to, O_CLOEXEC) == 0 && pipe2(from, O_CLOEXEC) == 0 &&
                   spawn(process, command, to[0], from[1]);
    close_if_open(to[0]);
    close_if_open(from[1]);
    process->in = to[1];
    process->out = from[0];
    if (!is_good) {
        guest_process_free(process);
        return NULL;
    }
    sim_children_add(process->pid);
    return process;
}

void guest_process_free(struct guest_process *process)
{
    if (process->pid > 0) {
        sim_children_remove(process->pid);
        (void)kill(-process->pid, SIGKILL);
        (void)waitpid(process->pid, NULL, 0);
    }
    close_if_open(process->in);
    close_if_open(process->out);
    close_if_open(process->errors);
    close_if_open(process->watch);
    free(process->read);
    free(process);
}

static bool write_all(const struct guest_process *process, struct base_bytes bytes)
{
    for (size_t at = 0; at < bytes.size;) {
        size_t size = bytes.size - at;
        if (process->watch >= 0 &&
            bytes.size > PIPE_BUF) { /* The write must not block while the child waits for us. */
            guest_watch_poll(process->watch, process->in, POLLOUT, -1);
            size = size < PIPE_BUF ? size : PIPE_BUF;
        }
        ssize_t done = write(process->in, bytes.data + at, size);
        if (done < 0 && errno != EINTR) {
            return false;
        }
        at += done > 0 ? (size_t)done : 0;
    }
    return true;
}

/* Returns false at end of file. */
static bool read_more(struct guest_process *process)
{
    if (process->capacity - process->size < 4096) {
        process->capacity = process->capacity == 0 ? 65536 : process->capacity * 2;
        process->read = realloc(process->read, process->capacity);
        if (!process->read) {
            abort();
        }
    }
    if (process->watch >= 0) {
        guest_watch_poll(process->watch, process->out, POLLIN, -1);
    }
    ssize_t done = read(process->out, process->read + process->size, process->capacity - process->size);
    process->size += done > 0 ? (size_t)done : 0;
    return done > 0 || (done < 0 && errno == EINTR);
}

static bool read_line(struct guest_process *process, struct base_bytes *line)
{
    const char *end = NULL;
    for (size_t looked = 0; !end; looked = process->size) {
        if (process->size >= LINE_BYTES_MAX || !read_more(process)) {
            return false;
        }
        end = memchr(process->read + looked, '\n', process->size - looked);
    }
    *line =
        (struct base_bytes){.data = (const uint8_t *)process->read, .size = (size_t)(end - process->read)};
    return true;
}

enum guest_process_answer guest_process_ask(struct guest_process *process, struct base_bytes line,
                                            struct base_bytes *answer)
{
    process->size = 0;
    *answer = (struct base_bytes){0};
    guest_silence_begin(process->pid);
    bool is_answered = write_all(process, line) && read_line(process, answer);
    if (guest_silence_end() || process->size >= LINE_BYTES_MAX) {
        return GUEST_SILENT;
    }
    if (!is_answered) {
        return GUEST_DIED;
    }
    return answer->size + 1 == process->size ? GUEST_ANSWERED : GUEST_ANSWERED_TWICE;
}

static void describe_exit(struct guest_process *process, char *out, size_t size)
{
    int status = 0;
    /* Its output is closed, so it should exit shortly. */
    pid_t gone = 0;
    for (int i = 0; i < 100 && gone == 0; i++) {
        gone = waitpid(process->pid, &status, WNOHANG);
        if (gone == 0) {
            guest_watch_poll(process->watch, -1, 0, 10);
        }
    }
    if (gone != process->pid) {
        (void)snprintf(out, size, "it closed its standard output");
        return;
    }
    sim_children_remove(process->pid);
    process->pid = 0;
    if (WIFSIGNALED(status)) {
        (void)snprintf(out, size, "signal %d", WTERMSIG(status));
    } else {
        (void)snprintf(out, size, "exit status %d", WEXITSTATUS(status));
    }
}

static void read_last_lines(const struct guest_process *process, struct guest_last_lines *out)
{
    off_t size = lseek(process->errors, 0, SEEK_END);
    off_t from = size > GUEST_TAIL_BYTES ? size - GUEST_TAIL_BYTES : 0;
    ssize_t read_size = pread(process->errors, out->text, GUEST_TAIL_BYTES, from);
    out->text[read_size > 0 ? read_size : 0] = '\0';
    guest_last_lines_select(out);
}

void guest_process_last_lines(struct guest_process *process, struct guest_last_lines *lines, char *out,
                              size_t size)
{
    char how[64];
    describe_exit(process, how, sizeof how);
    read_last_lines(process, lines);
    (void)snprintf(out, size, "%s%s%s", how, lines->error ? " after: " : "",
                   lines->error ? lines->error : "");
}

void guest_process_last_words(struct guest_process *process, char *out, size_t size)
{
    struct guest_last_lines lines;
    guest_process_last_lines(process, &lines, out, size);
}
