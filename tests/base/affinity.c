/* A worker leaves a crowded CPU for an idle one, and otherwise stays. The linker routes what sim/base/affinity.c
 * asks of the host to the imitation below, so the machine's real load plays no part. */
/* SPDX-License-Identifier: Apache-2.0 */
/* test: BUILD/tests/sim_affinity */
#define _GNU_SOURCE /* cpu_set_t, fmemopen */
#include "sim/base/affinity.h"

#include <assert.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { CPU_COUNT_ALL = 4, FORBIDDEN_CPU = 2, FIRST_CPU = 1, NONE = -1 };

static long real_ms = 5000;
static long coin_us;
static long own_ms;
static long idle_ms[CPU_COUNT_ALL];
static int pinned = NONE;

int imitate_getcpu(void) __asm__("__wrap_sched_getcpu");
int imitate_getaffinity(pid_t pid, size_t size, cpu_set_t *set) __asm__("__wrap_sched_getaffinity");
int imitate_setaffinity(pid_t pid, size_t size, const cpu_set_t *set) __asm__("__wrap_sched_setaffinity");
int imitate_clock(clockid_t id, struct timespec *now) __asm__("__wrap_clock_gettime");
FILE *imitate_fopen(const char *path, const char *mode) __asm__("__wrap_fopen");

int imitate_getcpu(void)
{
    return FIRST_CPU;
}

int imitate_getaffinity(pid_t pid, size_t size, cpu_set_t *set)
{
    assert(pid == 0 && size == sizeof *set);
    CPU_ZERO(set);
    for (int cpu = 0; cpu < CPU_COUNT_ALL; cpu++) {
        CPU_SET(cpu, set);
    }
    CPU_CLR(FORBIDDEN_CPU, set);
    return 0;
}

int imitate_setaffinity(pid_t pid, size_t size, const cpu_set_t *set)
{
    assert(pid == 0 && size == sizeof *set && CPU_COUNT(set) == 1);
    pinned = 0;
    while (!CPU_ISSET(pinned, set)) {
        pinned++;
    }
    return 0;
}

int imitate_clock(clockid_t id, struct timespec *now)
{
    long us = id == CLOCK_MONOTONIC ? real_ms * 1000 + coin_us : own_ms * 1000;
    *now = (struct timespec){us / 1000000, us % 1000000 * 1000};
    return 0;
}

FILE *imitate_fopen(const char *path, const char *mode)
{
    static char text[512];
    assert(strcmp(path, "/proc/stat") == 0);
    int size = snprintf(text, sizeof text, "cpu  1 2 3 999999 5\n");
    for (int cpu = 0; cpu < CPU_COUNT_ALL; cpu++) {
        size += snprintf(text + size, sizeof text - (size_t)size, "cpu%d 1 2 3 %ld 5\n", cpu,
                         idle_ms[cpu] * sysconf(_SC_CLK_TCK) / 1000);
    }
    return fmemopen(text, (size_t)size, mode);
}

/* Time passes in which the worker has a share of its CPU and one CPU is idle. Returns the worker's next CPU. */
static int after(long duration_ms, long own_percent, int idle_cpu)
{
    real_ms += duration_ms;
    own_ms += duration_ms * own_percent / 100;
    if (idle_cpu != NONE) {
        idle_ms[idle_cpu] += duration_ms;
    }
    sim_place_review();
    sim_place_settle();
    return pinned;
}

static int check(const char *what, int found, int expected)
{
    if (found != expected) {
        printf("%s: found the worker on CPU %d, expected %d\n", what, found, expected);
    }
    return found != expected;
}

int main(void)
{
    sim_place_look();
    sim_place_number(1);
    int failed = check("the second worker, at first", after(2000, 50, 0), 3);
    failed += check("with its CPU to itself", after(2000, 100, 0), 3);
    failed += check("without an idle CPU", after(2000, 50, NONE), 3);
    failed += check("when only a forbidden CPU is idle", after(2000, 50, FORBIDDEN_CPU), 3);
    coin_us = 1;
    failed += check("when the coin says no", after(2000, 50, 0), 3);
    coin_us = 0;
    failed += check("before a second has passed", after(500, 50, 0), 3);
    failed += check("on a crowded CPU beside an idle one", after(1500, 50, 0), 0);
    failed += check("after the move", after(2000, 100, 3), 0);
    return failed > 0;
}
