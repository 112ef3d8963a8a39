/* How much of the host's memory a tracee has. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_HOST_RESIDENT_H
#define SIM_SERVERS_LINUX_HOST_RESIDENT_H

#include "sim/servers/linux/host/tracee.h"

/* Of anonymous pages, in memory or in swap. Not deterministic. */
uint64_t linux_resident_bytes(const struct linux_tracee *tracee);
/* Beyond this many, a run soon ends with LINUX_STOP_MEMORY. 0 means no limit. */
void linux_resident_guard(struct linux_tracee *tracee, uint64_t size);
/* Adds the size of those pages in an anonymous range that are not all zeros. Returns false if it cannot. */
bool linux_resident_count_nonzero(struct linux_tracee *tracee, uint64_t start, uint64_t end, uint64_t *size);

#endif
