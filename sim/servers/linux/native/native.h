/* Machines of linux.h on the host's own kernel, in real time. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_NATIVE_NATIVE_H
#define SIM_SERVERS_LINUX_NATIVE_NATIVE_H

#include "sim/servers/linux/linux.h"

/* The machines of one run, and its clock, which starts at 0. */
struct linux_native_run;

/* How far the host fell behind. */
struct linux_native_delays {
    uint64_t lateness_ns; /* The most by which an event was late. */
    uint64_t cpu_wait_ns; /* The longest that a thread waited for a CPU within one window. */
};

/* Moves this process into namespaces that have no route out, and that end with the command. It returns in a child,
 * whose exit status becomes the command's. Call it before any other function here, and before taking locks on files. */
bool linux_native_enter(struct linux_error *error);

struct linux_native_run *linux_native_run_new(uint64_t window_ns);
/* Its machines must have been freed. */
void linux_native_run_free(struct linux_native_run *run);
/* The wall clock at the run's start, in nanoseconds since 1970. */
int64_t linux_native_epoch_ns(const struct linux_native_run *run);
/* Of the whole run, or of its last one to two windows. */
struct linux_native_delays linux_native_delays(const struct linux_native_run *run, bool is_recent);
/* Those so far then count only as recent ones. */
void linux_native_forget_cpu_waits(struct linux_native_run *run);
/* Waits for the real time `next_ns`, and returns true once it has come. Returns false earlier if a machine has asked
 * for a run, which may be due before that time. */
bool linux_native_wait(struct linux_native_run *run, uint64_t next_ns);

/* Like linux_kernel_new. The machine's disk only times its syncs; the files are in memory. */
struct linux_kernel *linux_native_kernel_new(struct linux_native_run *run, const struct linux_host *host,
                                             const struct linux_options *options);
/* Empties LINUX_DISK_PATH. */
void linux_native_wipe(struct linux_kernel *kernel);
/* Like linux_packet_flow. */
uint32_t linux_native_packet_flow(struct base_bytes packet);

#endif
