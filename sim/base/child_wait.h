/* Tells the watchdog that this process is idle only because a server process is computing. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_CHILD_WAIT_H
#define SIM_BASE_CHILD_WAIT_H

#include <signal.h>

/* The supervisor limits that process's CPU time itself, so the wait needs no limit in real time. */
extern volatile sig_atomic_t sim_is_waiting_for_child;

#endif
