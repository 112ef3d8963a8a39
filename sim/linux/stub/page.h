/* The memory that the supervisor shares with the stub, its code inside each supervised process.
 * One page serves a whole machine, since only one of its threads runs at a time. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_LINUX_STUB_PAGE_H
#define SIM_LINUX_STUB_PAGE_H

#include <stdbool.h>
#include <stdint.h>

#define LINUX_PAGE_ADDRESS UINT64_C(0x600000000000)
#define LINUX_STUB_ADDRESS (LINUX_PAGE_ADDRESS + LINUX_PAGE_BYTES)

enum { LINUX_PAGE_BYTES = 1 << 16, LINUX_STUB_BYTES = 1 << 14, LINUX_CLOCK_READ_NS = 50 };

struct linux_page {
    uint64_t clock_ns; /* Monotonic. */
    int64_t wall_offset_ns;
    uint64_t burst_end_ns; /* From here on a clock read is a system call, which reaches the scheduler. */
    char argument[4096];   /* For native calls that take a pointer. */
};

/* CLOCK_REALTIME, its coarse and alarm variants, and CLOCK_TAI. */
static inline bool linux_is_wall_clock(int id)
{
    return id == 0 || id == 5 || id == 8 || id == 11;
}

/* CLOCK_MONOTONIC, its raw and coarse variants, CLOCK_BOOTTIME and its alarm variant. */
static inline bool linux_is_monotonic_clock(int id)
{
    return id == 1 || id == 4 || id == 6 || id == 7 || id == 9;
}

#endif
