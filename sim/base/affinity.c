/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE /* sched_getaffinity */
#include "sim/base/affinity.h"

#include <sched.h>
#include <stdbool.h>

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
