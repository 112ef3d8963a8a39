/* Whose step is under way: while a core on trial computes, the C library it calls is the
 * machine's (interpose.c). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_GUEST_LIBRARY_CURRENT_STEP_H
#define SIM_GUEST_LIBRARY_CURRENT_STEP_H

#include <stdbool.h>
#include <stdint.h>

struct guest_within {
    uint32_t number; /* Of the machine: its part of the memory. */
    uint64_t now_ns;
    uint64_t (*random)(void *context);
    void *context;
};

/* The core's step begins, and ends. */
void guest_within_enter(const struct guest_within *inside);
void guest_within_leave(void);
/* NULL: no core's step is under way. */
const struct guest_within *guest_within(void);

/* Who hears that a step ran into something that ends the process it stands for. It does not
 * return while a run is watched. */
typedef void (*guest_within_broke)(const char *what);
void guest_within_on_broken(guest_within_broke broke);
void guest_within_broken(const char *what);

#endif
