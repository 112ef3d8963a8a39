/* The clock of a simulated machine that runs outside any scenario, so that nothing skews it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_HOST_CLOCK_H
#define SIM_SERVERS_SERVER_HOST_CLOCK_H

#include "sim/servers/linux/linux.h"

struct server_clock {
    const uint64_t *now_ns; /* Machines of one network share it. */
    uint64_t due_ns;        /* When its kernel wants to run; UINT64_MAX if never. */
};

/* A host with only the callbacks for time. Its context is `clock`, so a caller's own callbacks need the clock as the first
 * member of their struct. */
struct linux_host server_clock_host(struct server_clock *clock, const uint64_t *now_ns);

#endif
