/* Tells the simulator what programs do to make files durable. Observing changes neither schedule nor digest. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_FILE_EVENTS_H
#define SIM_SERVERS_LINUX_FILE_EVENTS_H

#include "sim/servers/linux/linux.h"

enum linux_file_event_kind {
    LINUX_FILE_WRITTEN, /* By a system call, not through a mapping. */
    LINUX_FILE_RESIZED,
    LINUX_FILE_SYNC_BEGUN, /* By fsync, msync, a write with O_SYNC and the like. */
    LINUX_FILE_SYNCED,     /* The thread's sync returns success, even if the disk has ignored it. */
    LINUX_FILE_RENAMED
};

struct linux_file_event {
    enum linux_file_event_kind kind;
    int pid;
    int spawned_pid;
    int tid;
    struct sim_disk *disk;
    const char *prefix;   /* Where the disk is mounted. */
    disk_file file;       /* 0 if the disk does not store it. */
    bool is_volatile;     /* The volume is in memory, or outside the disk and its steps. */
    bool is_for_all;      /* A sync of every file. */
    uint64_t offset;      /* Of a write, */
    uint64_t size;        /* and how much it has stored. */
    const char *old_name; /* Of a rename; on the disk, */
    const char *new_name; /* as is this. */
};

struct linux_file_observer {
    void *context;
    void (*see)(void *context, const struct linux_file_event *event);
};

void linux_kernel_observe_files(struct linux_kernel *kernel, struct linux_file_observer observer);
/* A program usually runs ahead of its writes to sockets. While this is on it does not, which is slower. */
void linux_kernel_stop_at_calls(struct linux_kernel *kernel, bool is_on);
/* The thread whose system call is being handled, if its stack shows that call; otherwise 0. */
int linux_kernel_stopped_caller(const struct linux_kernel *kernel);

/* In the hook before a system call: visits each line of standard output or error that the call is about to complete. */
typedef void (*linux_line_visitor)(void *context, const char *line);
void linux_kernel_visit_next_lines(struct linux_kernel *kernel, linux_line_visitor visit, void *context);

#endif
