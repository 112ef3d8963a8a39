/* Presents a process that exchanges JSON lines as a struct fl_core, with one process per incarnation. The
 * protocol is in scenarios/manual/reference/adapters.md. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_PROCESS_LOCKSTEP_H
#define SIM_WORLD_GUEST_PROCESS_LOCKSTEP_H

#include "sim/world/guest/core.h"

/* Runs the command once to learn its capabilities. On failure, returns NULL and fills `why`. */
const struct fl_core *guest_lockstep_open(const char *command, const char *options, char *why,
                                          uint32_t why_size);
/* Whether the reply to the first `start` had a state. */
bool guest_lockstep_reports_state(void);
/* Kills or recycles the member's process, if any. */
void guest_lockstep_end(uint64_t id);
void guest_lockstep_close(void);

#endif
