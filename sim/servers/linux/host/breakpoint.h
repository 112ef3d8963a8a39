/* The breakpoints of one tracee. A copy of it inherits them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_HOST_BREAKPOINT_H
#define SIM_SERVERS_LINUX_HOST_BREAKPOINT_H

#include "sim/servers/linux/host/tracee.h"

struct linux_breakpoint {
    uint64_t address;
    uint32_t slot; /* The caller's. */
    uint8_t original;
    bool is_off; /* Only a switched one can be. */
};

struct linux_breakpoints {
    uint64_t program; /* A hash of its host path. */
    uint64_t bias;    /* What loading added to the addresses in that file. */
    const struct linux_coverage *coverage;
    struct linux_breakpoint lasting[LINUX_BREAKPOINT_COUNT_MAX];
    uint32_t count;
    const struct linux_breakpoint *switched; /* Borrowed; by address. */
    uint32_t switched_count;
};

struct linux_breakpoints *linux_tracee_breakpoints(struct linux_tracee *tracee);
/* Call before the program runs, with `bias` set. Returns false if the host refuses. */
bool linux_tracee_cover(struct linux_tracee *tracee, const struct linux_coverage *coverage);
/* Lets the tracee continue if its `fault` is only a breakpoint for coverage. */
bool linux_breakpoint_maybe_cover(struct linux_tracee *tracee);

void linux_tracee_break(struct linux_tracee *tracee, uint64_t address, uint32_t slot);
/* Turns one of `switched` on or off. */
void linux_tracee_switch(struct linux_tracee *tracee, struct linux_breakpoint *breakpoint, bool is_on);
/* The switched one that is on at an address, or NULL. */
const struct linux_breakpoint *linux_switched_at(const struct linux_breakpoints *all, uint64_t address);
/* That, or else the lasting one at an address, or NULL. */
const struct linux_breakpoint *linux_breakpoint_at(const struct linux_breakpoints *all, uint64_t address);
/* Executes the instruction that the thread has just stopped at. */
void linux_tracee_step_over(struct linux_tracee *tracee, struct linux_context *context,
                            const struct linux_breakpoint *breakpoint);

#endif
