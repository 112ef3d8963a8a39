/* A core in any language: a process for each life of each member, which answers a line of JSON
 * for each that it reads (scenarios/manual/adapters.md has the contract). To the rest of the
 * testbed it is a core as any other. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_GUEST_PROCESS_LOCKSTEP_H
#define SIM_GUEST_PROCESS_LOCKSTEP_H

#include "sim/guest/core.h"

/* Start the command once, to hear what it offers. NULL: `why` says what is wrong with it. */
const struct fl_core *guest_lockstep_open(const char *command, const char *options, char *why,
                                          uint32_t why_size);
/* The member's process dies, if it has one. */
void guest_lockstep_end(uint64_t id);
void guest_lockstep_close(void);

#endif
