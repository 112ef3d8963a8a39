/* What the files of this folder share. A descriptor of -1 is closed. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_NATIVE_STATE_H
#define SIM_SERVERS_LINUX_NATIVE_STATE_H

#include "core/base/map.h"
#include "sim/base/memory.h"
#include "sim/servers/linux/backend.h"
#include "sim/servers/linux/io/queue.h"
#include "sim/servers/linux/native/native.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/queue.h>
#include <unistd.h>

/* A tmpfs of the command's own. Every host has this folder, and no user keeps a file there. */
#define NATIVE_SCRATCH "/proc/fs"
#define NATIVE_MS UINT64_C(1000000)
#define NATIVE_SECOND UINT64_C(1000000000)

enum { NATIVE_USER_ID = 1000, NATIVE_CHUNK_BYTES = 1 << 16 };

struct linux_native_run {
    uint64_t origin_ns; /* On the host's monotonic clock. */
    int64_t epoch_ns;
    bool has_started; /* All events of time 0 are done. */
    int epoll;        /* Of the machines' epolls. */
    uint64_t polled_ns, ticked_ns;
    LIST_HEAD(, native_machine) machines;
    struct base_map flows; /* Both ends of each TCP connection, by their addresses. */
    uint64_t flow_count;
    int *
        retired; /* Packet sockets. Closing one takes tens of milliseconds, so that waits for the run's end. */
    uint32_t retired_count, retired_capacity;

    struct linux_native_delays current, previous, worst; /* Of this window, the one before, and all before. */
    uint64_t window_ns, sampled_ns;
    struct native_wait *waits; /* The last sample. */
    uint32_t wait_count;
};

struct native_output {
    int fd;
    struct linux_queue line;
};

/* A spawned process. It stays listed after its exit, while descendants use its pipes or its filter. */
struct native_process {
    TAILQ_ENTRY(native_process) link;
    int pid;
    int pidfd;    /* Closed once it has been reaped. */
    int notifier; /* Of its seccomp filter. */
    int status;
    uint64_t exit_ns; /* Set from its exit until that has been reported. */
    int input;
    bool keeps_input;
    struct linux_queue unsent;
    struct native_output outputs[2];
};

struct native_mount {
    char *path, *host_path;
};

struct native_machine {
    enum linux_backend backend;
    LIST_ENTRY(native_machine) link;
    struct linux_native_run *run;
    struct linux_host host;
    uint32_t address;
    char name[65];
    bool is_abandoned;
    int epoll;
    uint64_t armed_ns;

    /* network.c and connections.c */
    int network; /* Its namespace. */
    int wire;    /* The packet socket; closed while the power is off. */
    uint32_t buffer_bytes;
    STAILQ_HEAD(, native_packet) captured;
    TAILQ_HEAD(, native_connection) connections;
    bool has_other_programs; /* Then it matters which process has opened a connection. */

    /* files.c and mounts.c */
    char folder[32];
    int root;
    struct native_mount *mounts;
    uint32_t mount_count, mount_capacity;
    struct native_output report;

    /* processes.c and syncs.c */
    int init_pid; /* Process 1 of its PID namespace, or 0. */
    int newest_pid;
    bool is_paused;
    TAILQ_HEAD(, native_process) processes;
    struct sim_disk *disk;
    TAILQ_HEAD(, native_sync) syncs;
    uint64_t sync_count;
};

/* The two ends of a TCP connection, from the point of view of one. All in host byte order. */
struct native_ends {
    uint32_t address, peer_address;
    uint16_t port, peer_port;
};

static inline void native_close(int *fd)
{
    if (*fd >= 0) {
        (void)close(*fd);
    }
    *fd = -1;
}

/* namespaces.c. These two return false with errno set. */
bool native_write_at(int folder, const char *path, const char *text);
/* Enters a new user namespace and the other namespaces in `flags`, as the given user. `self` is /proc/self. */
bool native_unshare_as(int self, int flags, uid_t user, gid_t group);

/* run.c */
uint64_t native_now(const struct linux_native_run *run);

/* machine.c */
void native_arm(struct native_machine *machine, uint64_t time_ns);
void native_watch(struct native_machine *machine, int fd, uint32_t events);
/* Ends the run as not judged, with the text of errno. */
void native_abandon(struct native_machine *machine, const char *what);

/* device.c: moves the calling thread into a new network namespace, with the machine's address on one end of a pair of
 * devices. Returns a packet socket for the other end, or -1 with `*failed` naming the step. */
int native_device_new(uint32_t address, const char **failed);
/* Returns the size of the next IPv4 packet that the machine has sent, or 0. */
size_t native_device_read(int wire, uint8_t bytes[NATIVE_CHUNK_BYTES], bool *is_loopback);
void native_device_write(int wire, struct base_bytes packet);

/* network.c */
void native_network_plug(struct native_machine *machine);
void native_network_unplug(struct native_machine *machine);
void native_network_run(struct native_machine *machine);

/* flows.c. The first returns false if the packet must be dropped. */
bool native_flows_sent(struct native_machine *machine, struct base_bytes packet);
void native_flows_received(struct native_machine *machine, struct base_bytes packet);
/* For the simulator's own connections, whose bytes are reported when it writes them. */
void native_flows_open(struct native_machine *machine, struct native_ends ends);
void native_flows_write(struct native_machine *machine, struct native_ends ends, struct base_bytes bytes);
/* The machine's programs have ended; with `is_all`, so have the simulator's connections there. */
void native_flows_close(struct native_machine *machine, bool is_all);
void native_flows_init(struct linux_native_run *run);
void native_flows_release(struct linux_native_run *run);

/* connections.c */
void native_connections_run(struct native_machine *machine);
void native_connections_abort(struct native_machine *machine);
void native_connections_free(struct native_machine *machine);

/* files.c. The first two resolve the path as if `root` were "/", and return a descriptor or -1. */
int native_open_in(int root, const char *path, int flags);
/* Creates what is missing of the path. The result is for O_PATH. */
int native_create_in(int root, const char *path, bool is_directory);
bool native_files_init(struct native_machine *machine);
void native_files_free(struct native_machine *machine);
/* The world asks the simulated disk whether a member has data, so that gets a placeholder once it has. */
void native_files_show_data(struct native_machine *machine);

/* mounts.c: in a new process with a mount namespace of its own, makes the machine's files the root. Returns NULL, or
 * the path that failed. */
const char *native_mounts_enter(const struct native_machine *machine);

/* launch.c */
bool native_launch(struct native_machine *machine, const struct linux_command *command,
                   struct native_process *process, struct linux_error *error);

/* processes.c */
void native_processes_run(struct native_machine *machine);
void native_processes_kill(struct native_machine *machine);

/* process_table.c: the machine's running process with the lowest pid above `after`, or 0. */
int native_next_pid(const struct native_machine *machine, int after);
/* Like kill(2), but after SIGSTOP no thread of the process runs on. Returns false if the process is gone. */
bool native_send_signal(int pid, int signal);
/* The spawned process that has the connection with this local port, or 0. */
int native_owner_of_port(const struct native_machine *machine, uint16_t port);

/* syncs.c. The first installs the filter in a new process, and returns its notifier. */
int native_syncs_intercept(void);
void native_syncs_begin(struct native_machine *machine, struct native_process *process);
/* Returns true if the `call` hook has ended the run. */
bool native_syncs_run(struct native_machine *machine);

void native_syncs_forget(struct native_machine *machine, const struct native_process *process);

#endif
