/* Kills a process that does not reply, which unblocks the reader. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_PROCESS_WATCHDOG_H
#define SIM_WORLD_GUEST_PROCESS_WATCHDOG_H

#include <stdbool.h>
#include <sys/types.h>

enum { GUEST_SILENCE_S = 10 }; /* At most CAMPAIGN_STEP_SECONDS, or the worker is killed first. */

/* Call in each worker before its first request. */
void guest_silence_watch(void);

void guest_silence_begin(pid_t asked);
/* Returns true if the process was killed. */
bool guest_silence_end(void);

#endif
