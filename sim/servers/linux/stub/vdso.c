/* The replacement vDSO. It runs inside supervised processes, without a C library. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/stub/page.h"

#include <asm/unistd.h>

long __vdso_clock_gettime(int id, uint64_t *out);
long __vdso_gettimeofday(uint64_t *out, uint64_t *zone);
uint64_t __vdso_time(uint64_t *out);

static long read_clock(int id, uint64_t *out)
{
    struct linux_page *page = (struct linux_page *)LINUX_PAGE_ADDRESS;
    bool is_wall = linux_is_wall_clock(id);
    if (page->clock_ns >= page->clock_limit_ns || !(is_wall || linux_is_monotonic_clock(id))) {
        long result = __NR_clock_gettime;
        __asm__ volatile("syscall" : "+a"(result) : "D"((long)id), "S"(out) : "rcx", "r11", "memory");
        return result;
    }
    page->clock_ns += LINUX_CLOCK_READ_NS;
    uint64_t ns = page->clock_ns + (is_wall ? (uint64_t)page->wall_offset_ns : 0);
    out[0] = ns / 1000000000;
    out[1] = ns % 1000000000;
    return 0;
}

long __vdso_clock_gettime(int id, uint64_t *out)
{
    return read_clock(id, out);
}

long __vdso_gettimeofday(uint64_t *out, uint64_t *zone)
{
    if (zone) {
        *zone = 0;
    }
    if (out) {
        read_clock(0, out);
        out[1] /= 1000;
    }
    return 0;
}

uint64_t __vdso_time(uint64_t *out)
{
    uint64_t now[2] = {0};
    read_clock(0, now);
    if (out) {
        *out = now[0];
    }
    return now[0];
}
