/* What an operator does to single processes and connections of a machine. Call these only between runs. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_CONTROL_H
#define SIM_SERVERS_LINUX_CONTROL_H

#include "sim/servers/linux/linux.h"

struct linux_listed_process {
    int pid;
    int spawned_pid; /* Its own, or that of the spawned process that it descends from. */
    bool is_stopped;
    char command[4096]; /* As `ps` shows it. */
};

/* The running process with the lowest pid above `out->pid`. Returns false if there is none. */
bool linux_kernel_next_process(struct linux_kernel *kernel, struct linux_listed_process *out);
/* Like linux_kernel_signal, but SIGSTOP suspends the process until SIGCONT. Its parent is not notified. */
void linux_kernel_control(struct linux_kernel *kernel, int pid, int signal);
/* The same for a spawned process and all its descendants. */
void linux_kernel_control_family(struct linux_kernel *kernel, int spawned_pid, int signal);
/* Resets the established TCP connections with `address`, or for 0 with any other machine. Returns their number. */
uint32_t linux_kernel_reset_connections(struct linux_kernel *kernel, uint32_t address);
/* The latest time at which a connection that has timed out next retransmits to a reachable peer; 0 if none does. */
uint64_t linux_kernel_retransmission_ns(struct linux_kernel *kernel);

/* --- dispatch.c: for callbacks during a run, such as those of the disk --- */

struct linux_current_call {
    const char *name;
    char path[4096]; /* As in struct linux_call. */
    int tid;
};

/* Is a program's system call being handled? The other two functions need one. */
bool linux_kernel_is_in_call(const struct linux_kernel *kernel);
void linux_kernel_current_call(struct linux_kernel *kernel, struct linux_current_call *call);
/* Ends the run after that call, before its thread proceeds. */
void linux_kernel_interrupt(struct linux_kernel *kernel);

#endif
