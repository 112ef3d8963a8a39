/* Connects the scheduler to the tracer of inspect.h. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_INSPECT_STRETCH_H
#define SIM_SERVERS_LINUX_INSPECT_STRETCH_H

#include "sim/servers/linux/host/trace.h"
#include "sim/servers/linux/kernel.h"

/* linux_tracee_run for the thread, under the tracer if there is one. */
enum linux_stop linux_stretch_run(struct linux_thread *thread, siginfo_t *fault);

struct linux_thread_view linux_thread_view_of(const struct linux_thread *thread);
/* NULL unless the process is alive. */
struct linux_memory *linux_memory_of(struct linux_kernel *kernel, int pid);

#endif
