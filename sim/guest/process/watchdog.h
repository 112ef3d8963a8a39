/* A process that is asked and says nothing is ended, so that whoever reads from it gets on. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_GUEST_PROCESS_WATCHDOG_H
#define SIM_GUEST_PROCESS_WATCHDOG_H

#include <stdbool.h>
#include <sys/types.h>

enum { GUEST_SILENCE_S = 10 }; /* Not more than CAMPAIGN_STEP_SECONDS, or the worker is given up first. */

/* Once in each process of the testbed, before it asks. */
void guest_silence_watch(void);

void guest_silence_begin(pid_t asked);
/* Has it been ended for its silence? */
bool guest_silence_end(void);

#endif
