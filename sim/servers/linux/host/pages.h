/* Walks a tracee's memory, for core files, spin loops and the memory limit.
 *
 * Runtimes reserve gigabytes, and reading a page that does not exist would make the host allocate it. So a walk asks the
 * page map first. It leaves out a range of a terabyte or more: that is a sanitizer's shadow memory, which only mirrors
 * the rest, and whose page map alone takes seconds to read. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_HOST_PAGES_H
#define SIM_SERVERS_LINUX_HOST_PAGES_H

#include "sim/servers/linux/host/tracee.h"

/* A line of /proc/PID/maps. */
struct linux_host_mapping {
    unsigned long start, end, offset, inode;
    char access[5];
};

/* Returns 0 or an errno value. */
int linux_pages_visit_mappings(const struct linux_tracee *tracee,
                               void (*visit)(void *context, const struct linux_host_mapping *mapping),
                               void *context);
/* Visits the bytes of each page of the range that exists. Returns false if the host hides one. */
bool linux_pages_read(struct linux_tracee *tracee, uint64_t start, uint64_t end,
                      void (*visit)(void *context, struct base_bytes page), void *context);

#endif
