/* Finds a machine's processes and sockets in the command's own /proc, and signals them. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/native/state.h"

#include <arpa/inet.h>
#include <dirent.h>
#include <netinet/tcp.h>
#include <sched.h>
#include <signal.h>
#include <sys/stat.h>

struct process_status {
    char state; /* 0 if it is gone. */
    int parent;
    int session;
};

static size_t read_entry(int pid, const char *name, char *text, size_t capacity)
{
    char path[48];
    (void)snprintf(path, sizeof path, "/proc/%d/%s", pid, name);
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    ssize_t count = fd < 0 ? 0 : read(fd, text, capacity - 1);
    native_close(&fd);

    size_t size = count > 0 ? (size_t)count : 0;
    text[size] = '\0';
    return size;
}

/* "PID (NAME) STATE PARENT GROUP SESSION …", as in proc_pid_stat(5). */
static struct process_status status_of(int pid)
{
    char text[256];
    (void)read_entry(pid, "stat", text, sizeof text);
    char *at = strrchr(text, ')');
    if (!at || strlen(at) < sizeof ") S") {
        return (struct process_status){0};
    }

    struct process_status status = {.state = at[2]};
    status.parent = (int)strtol(at + 3, &at, 10);
    (void)strtol(at, &at, 10);
    status.session = (int)strtol(at, NULL, 10);
    return status;
}

static ino_t namespace_of(int pid)
{
    char path[32];
    struct stat status;
    (void)snprintf(path, sizeof path, "/proc/%d/ns/pid", pid);
    return stat(path, &status) == 0 ? status.st_ino : 0;
}

static bool runs_on(const struct native_machine *machine, int pid)
{
    if (machine->init_pid == 0 || pid <= 0 || pid == machine->init_pid) {
        return false;
    }
    return namespace_of(pid) == namespace_of(machine->init_pid) && !strchr("ZX", status_of(pid).state);
}

int native_next_pid(const struct native_machine *machine, int after)
{
    DIR *all = machine->init_pid != 0 ? opendir("/proc") : NULL;
    if (!all) {
        return 0;
    }

    int found = 0;
    for (const struct dirent *entry;
         found == 0 && (entry = readdir(all));) { /* They come in ascending order. */
        int pid = (int)strtol(entry->d_name, NULL, 10);
        found = pid > after && runs_on(machine, pid) ? pid : 0;
    }
    (void)closedir(all);
    return found;
}

/* Each spawned process leads a session, which also identifies its orphans. */
static int spawned_ancestor(const struct native_machine *machine, int pid)
{
    while (runs_on(machine, pid)) {
        struct process_status status = status_of(pid);
        const struct native_process *process = NULL;
        TAILQ_FOREACH(process, &machine->processes, link)
        {
            if (process->pid == status.session) {
                return process->pid;
            }
        }
        pid = status.parent;
    }
    return 0;
}

/* --- signals --- */

/* Linux gives a process's SIGSTOP to one thread, and the others run on until that thread is scheduled. On a busy
   host, a paused server would still reply. A thread that has the signal pending itself runs no further code. */
static void stop_threads(int pid)
{
    char path[32];
    (void)snprintf(path, sizeof path, "/proc/%d/task", pid);
    DIR *threads = opendir(path);
    if (!threads) {
        return;
    }

    for (const struct dirent *entry; (entry = readdir(threads));) {
        int tid = (int)strtol(entry->d_name, NULL, 10);
        if (tid > 0) {
            (void)tgkill(pid, tid, SIGSTOP);
        }
    }
    (void)closedir(threads);
}

bool native_send_signal(int pid, int signal)
{
    bool is_sent = kill(pid, signal) == 0;
    if (is_sent && signal == SIGSTOP) {
        stop_threads(pid);
    }
    return is_sent;
}

bool linux_native_kernel_next_process(struct native_machine *machine, struct linux_listed_process *out)
{
    int pid = native_next_pid(machine, out->pid);
    if (pid == 0) {
        return false;
    }

    out->pid = pid;
    out->spawned_pid = spawned_ancestor(machine, pid);
    out->is_stopped = status_of(pid).state == 'T' && !machine->is_paused;
    size_t size = read_entry(pid, "cmdline", out->command, sizeof out->command);
    while (size > 0 && (unsigned char)out->command[size - 1] <= ' ') {
        out->command[--size] = '\0';
    }
    for (size_t i = 0; i < size; i++) {
        if ((unsigned char)out->command[i] < ' ') {
            out->command[i] = ' ';
        }
    }
    return true;
}

bool linux_native_kernel_signal(struct native_machine *machine, int pid, int signal)
{
    return runs_on(machine, pid) && native_send_signal(pid, signal);
}

void linux_native_kernel_control(struct native_machine *machine, int pid, int signal)
{
    (void)linux_native_kernel_signal(machine, pid, signal);
}

void linux_native_kernel_control_family(struct native_machine *machine, int spawned_pid, int signal)
{
    for (int pid = 0; (pid = native_next_pid(machine, pid)) != 0;) {
        if (spawned_ancestor(machine, pid) == spawned_pid) {
            (void)native_send_signal(pid, signal);
        }
    }
}

void linux_native_kernel_pause(struct native_machine *machine, bool is_paused)
{
    machine->is_paused = is_paused;
    for (int pid = 0; (pid = native_next_pid(machine, pid)) != 0;) {
        (void)native_send_signal(pid, is_paused ? SIGSTOP : SIGCONT);
    }
}

/* --- sockets --- */

enum socket_kind { CONNECTED_OR_LISTENING, LISTENING, DATAGRAM };

struct socket_entry {
    uint16_t port;
    uint32_t peer_address; /* For IPv6, its last 32 bits. */
    bool is_listening;
    bool has_timed_out;
    uint64_t timer_ns; /* From now. */
    ino_t inode;       /* 0 once it has been closed. */
};

/* A line of proc_net(5): "SLOT: ADDRESS:PORT PEER:PORT STATE QUEUES TIMER:TICKS RETRIES USER PROBES INODE …". */
static bool parse_socket(char *line, struct socket_entry *entry)
{
    enum { ADDRESS = 1, PEER = 2, STATE = 3, TIMER = 5, RETRIES = 6, INODE = 9, ADDRESS_DIGITS = 8 };
    char *words[INODE + 1];
    char *rest = NULL;
    for (int i = 0; i <= INODE; i++) {
        words[i] = strtok_r(i == 0 ? line : NULL, " ", &rest);
        if (!words[i]) {
            return false;
        }
    }

    const char *port = strchr(words[ADDRESS], ':');
    const char *peer_port = strchr(words[PEER], ':');
    const char *ticks = strchr(words[TIMER], ':');
    if (!port || !peer_port || !ticks) { /* The heading. */
        return false;
    }
    *entry = (struct socket_entry){
        .port = (uint16_t)strtoul(port + 1, NULL, 16),
        .peer_address = ntohl((uint32_t)strtoul(peer_port - ADDRESS_DIGITS, NULL, 16)),
        .is_listening = strtoul(words[STATE], NULL, 16) == TCP_LISTEN,
        .has_timed_out = strtoul(words[RETRIES], NULL, 16) > 0,
        .timer_ns = strtoull(ticks + 1, NULL, 16) * (NATIVE_SECOND / (uint64_t)sysconf(_SC_CLK_TCK)),
        .inode = strtoull(words[INODE], NULL, 10),
    };
    return true;
}

/* `protocol` is "tcp" or "udp". The caller frees the result. */
static struct socket_entry *list_sockets(const struct native_machine *machine, const char *protocol,
                                         uint32_t *count)
{
    struct socket_entry *entries = NULL;
    uint32_t capacity = 0;
    *count = 0;
    if (setns(machine->network, CLONE_NEWNET) != 0) { /* The power is off. */
        return NULL;
    }

    for (int is_ipv6 = 0; is_ipv6 < 2; is_ipv6++) {
        char text[256];
        (void)snprintf(text, sizeof text, "/proc/thread-self/net/%s%s", protocol, is_ipv6 ? "6" : "");
        FILE *table = fopen(text, "re");
        while (table && fgets(text, sizeof text, table)) {
            entries = sim_grow(entries, &capacity, *count + 1, sizeof *entries);
            *count += parse_socket(text, &entries[*count]);
        }
        if (table) {
            (void)fclose(table);
        }
    }
    return entries;
}

static ino_t find_socket(const struct native_machine *machine, uint16_t port, enum socket_kind kind)
{
    ino_t inode = 0;
    uint32_t count = 0;
    struct socket_entry *entries = list_sockets(machine, kind == DATAGRAM ? "udp" : "tcp", &count);
    for (uint32_t i = 0; i < count && inode == 0; i++) {
        if (entries[i].port == port && (kind != LISTENING || entries[i].is_listening)) {
            inode = entries[i].inode;
        }
    }
    free(entries);
    return inode;
}

uint64_t linux_native_kernel_retransmission_ns(struct native_machine *machine)
{
    const struct linux_host *host = &machine->host;
    uint64_t latest_ns = 0;
    uint32_t count = 0;
    struct socket_entry *entries = list_sockets(machine, "tcp", &count);
    for (uint32_t i = 0; i < count; i++) {
        const struct socket_entry *entry = &entries[i];
        uint64_t due_ns = native_now(machine->run) + entry->timer_ns;
        bool is_waiting = entry->inode != 0 && entry->has_timed_out;
        if (is_waiting && due_ns > latest_ns &&
            host->route(host->context, entry->peer_address) == LINUX_ROUTE_OPEN) {
            latest_ns = due_ns;
        }
    }
    free(entries);
    return latest_ns;
}

static bool has_socket(int pid, ino_t inode)
{
    char path[32];
    (void)snprintf(path, sizeof path, "/proc/%d/fd", pid);
    DIR *descriptors = opendir(path);
    if (!descriptors) {
        return false;
    }

    bool is_found = false;
    for (const struct dirent *entry; !is_found && (entry = readdir(descriptors));) {
        struct stat file;
        is_found = fstatat(dirfd(descriptors), entry->d_name, &file, 0) == 0 && S_ISSOCK(file.st_mode) &&
                   file.st_ino == inode;
    }
    (void)closedir(descriptors);
    return is_found;
}

static int owner_of(const struct native_machine *machine, ino_t inode)
{
    for (int pid = 0; inode != 0 && (pid = native_next_pid(machine, pid)) != 0;) {
        if (has_socket(pid, inode)) {
            return spawned_ancestor(machine, pid);
        }
    }
    return 0;
}

int native_owner_of_port(const struct native_machine *machine, uint16_t port)
{
    const struct native_process *first = TAILQ_FIRST(&machine->processes);
    if (!machine->has_other_programs) {
        return first ? first->pid : 0;
    }

    /* A loopback connection can be over before its first packet is examined. It is then taken for the newest program's,
     * because a request that is wrongly left unobserved would raise a false alarm. */
    int owner = owner_of(machine, find_socket(machine, port, CONNECTED_OR_LISTENING));
    return owner != 0 ? owner : machine->newest_pid;
}

bool linux_native_kernel_is_listening(const struct native_machine *machine, uint16_t port)
{
    return find_socket(machine, port, LISTENING) != 0;
}

int linux_native_kernel_listener(struct native_machine *machine, uint16_t port, bool is_udp)
{
    ino_t inode = find_socket(machine, port, is_udp ? DATAGRAM : LISTENING);
    int owner = owner_of(machine, inode);
    return inode != 0 && owner == 0 ? -1 : owner;
}

void linux_native_kernel_watch_contacts(struct native_machine *machine,
                                        const struct linux_contact_watcher *watcher)
{
    machine->has_other_programs = watcher->contact != NULL;
}
