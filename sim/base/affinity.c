/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE /* sched_getaffinity */
#include "sim/base/affinity.h"

#include "sim/base/child_wait.h"

#include <sched.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { REVIEW_NS = 1000000000, FIELDS_BEFORE_IDLE = 3 };

static cpu_set_t allowed;
static size_t first; /* The CPU on which the campaign started. */
static uint32_t worker;
static bool has_looked;

void sim_place_look(void)
{
    int here = sched_getcpu();
    first = here < 0 ? 0 : (size_t)here;
    has_looked = here >= 0 && sched_getaffinity(0, sizeof allowed, &allowed) == 0;
}

void sim_place_number(uint32_t number)
{
    worker = number;
}

void sim_place_settle(void)
{
    uint32_t count = has_looked ? (uint32_t)CPU_COUNT(&allowed) : 0;
    if (count < 2) {
        return;
    }
    uint32_t left = worker % count;
    size_t at = first;
    while (!CPU_ISSET(at, &allowed) || left-- != 0) {
        at = (at + 1) % CPU_SETSIZE;
    }
    cpu_set_t one;
    CPU_ZERO(&one);
    CPU_SET(at, &one);
    (void)sched_setaffinity(0, sizeof one, &one); /* Failure only costs speed. */
}

/* --- leaving a crowded CPU --- */

struct usage {
    uint64_t real_ns;
    uint64_t own_ns; /* With this process's children. */
    uint64_t idle_ns[CPU_SETSIZE];
};

static uint64_t read_clock(clockid_t id)
{
    struct timespec now = {0};
    (void)clock_gettime(id, &now);
    return (uint64_t)now.tv_sec * 1000000000 + (uint64_t)now.tv_nsec;
}

static void read_idle_times(uint64_t idle_ns[CPU_SETSIZE])
{
    FILE *file = fopen("/proc/stat", "re");
    char line[256];
    while (file && fgets(line, sizeof line, file) && strncmp(line, "cpu", 3) == 0) {
        char *at = line + 3;
        unsigned long cpu = *at == ' ' ? CPU_SETSIZE : strtoul(at, &at, 10);
        for (int i = 0; i < FIELDS_BEFORE_IDLE; i++) {
            (void)strtoull(at, &at, 10);
        }
        if (cpu < CPU_SETSIZE) {
            idle_ns[cpu] = strtoull(at, NULL, 10) * (1000000000 / (uint64_t)sysconf(_SC_CLK_TCK));
        }
    }
    if (file) {
        (void)fclose(file);
    }
}

void sim_place_review(void)
{
    static struct usage before;
    uint64_t real_ns = read_clock(CLOCK_MONOTONIC);
    if (!has_looked || real_ns - before.real_ns < REVIEW_NS) {
        return;
    }
    struct usage now = {.real_ns = real_ns,
                        .own_ns = read_clock(CLOCK_PROCESS_CPUTIME_ID) + sim_children_cpu_ns()};
    read_idle_times(now.idle_ns);
    uint64_t most_ns = (real_ns - before.real_ns) / 4 * 3;
    /* Two workers on one CPU see the same figures. The coin keeps them from moving together for ever. */
    bool moves = before.real_ns != 0 && now.own_ns - before.own_ns < most_ns && real_ns / 1000 % 2 == 0;
    for (size_t cpu = 0; moves && cpu < CPU_SETSIZE; cpu++) {
        if (CPU_ISSET(cpu, &allowed) && now.idle_ns[cpu] > before.idle_ns[cpu] + most_ns) {
            first = cpu;
            worker = 0;
            moves = false;
        }
    }
    before = now;
}
