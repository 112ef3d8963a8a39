/* An estimate of the processor time that a program needs, from quantities that are the same on every host.
 *
 * Every program pays for its system calls, its wake-ups and the bytes that its calls move. A Go program also pays on entry
 * to a few metered functions, above all its allocator. The weights are fitted to native runs of etcd; the manual's "Size
 * and speed" has the comparison.
 *
 * While linux_behaviour.work_thousandths is 0, only the meters apply, and only to a thread that has passed them very often
 * without a wait. Such a thread may be retrying until another goroutine has run, and Go preempts it only if time passes. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_PROCESS_COMPUTATION_H
#define SIM_SERVERS_LINUX_PROCESS_COMPUTATION_H

#include "sim/servers/linux/kernel.h"

static inline bool linux_computation_is_on(const struct linux_kernel *kernel)
{
    return kernel->behaviour.work_thousandths != 0;
}

/* Sets the page's costs for the next stretch. */
void linux_computation_prepare(const struct linux_thread *thread);
/* Call after that stretch. */
void linux_computation_note_stretch(struct linux_thread *thread);
/* These two are paid when the burst ends, since the stub predicts the clock without them. */
void linux_computation_note_bytes(struct linux_thread *thread, uint64_t size);
void linux_computation_note_wait(struct linux_thread *thread);

/* Call when a program is loaded, before its breakpoints are set. */
void linux_computation_meter(struct linux_kernel *kernel, struct linux_memory *memory, const char *host_path,
                             uint64_t bias);
/* Returns whether the fault is that of a meter, which ends a long stretch so that other threads can run. */
bool linux_computation_take_fault(struct linux_thread *thread, const siginfo_t *fault);

#endif
