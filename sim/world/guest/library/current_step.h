/* Tracks which member's core is executing, so that interpose.c can redirect its C library calls. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_LIBRARY_CURRENT_STEP_H
#define SIM_WORLD_GUEST_LIBRARY_CURRENT_STEP_H

#include <stdbool.h>
#include <stdint.h>

struct guest_within {
    uint32_t number; /* Machine number, which selects the heap. */
    uint64_t now_ns;
    uint64_t (*random)(void *context);
    void *context;
};

void guest_within_enter(const struct guest_within *inside);
void guest_within_leave(void);
/* Bracket simulator code that runs within a step. Pass the first one's result to the second. */
bool guest_within_suspend(void);
void guest_within_resume(bool was_inside);
/* Counts the steps of this process. */
uint64_t guest_within_serial(void);
/* Returns NULL outside a core's step. */
const struct guest_within *guest_within(void);

/* Handles a fatal error in a step. During a run, the handler does not return. */
typedef void (*guest_within_broke)(const char *what);
void guest_within_on_broken(guest_within_broke broke);
void guest_within_broken(const char *what);

#endif
