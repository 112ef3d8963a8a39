/* Tells the watchdog about server processes: whether this process waits for one, and their CPU time. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_CHILD_WAIT_H
#define SIM_BASE_CHILD_WAIT_H

#include <signal.h>
#include <stdint.h>

/* Such a wait has a longer limit in real time, since sim/base/budget.h limits that process's CPU time. */
extern volatile sig_atomic_t sim_is_waiting_for_child;

/* Counts a process's CPU time until it is removed. Its time is lost if it has been reaped by then. */
void sim_children_add(int pid);
void sim_children_remove(int pid);
/* Of all that were ever added. Safe in a signal handler. */
uint64_t sim_children_cpu_ns(void);
/* Kills and reaps those that this process added, and exits. The host would kill them anyway, but it adds
 * only the time of reaped children to what `time` and getrusage report. Safe in a signal handler. */
_Noreturn void sim_children_exit(int status);

#endif
