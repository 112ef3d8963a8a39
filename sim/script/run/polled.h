/* The waits that have a condition, `is_true`. After a change in the simulation, those of a list are evaluated.
 *
 * A condition that depends on one object alone, such as a watch, names that object's signal. Its wait stays off the list
 * until the signal is raised. So a change costs nothing for the tasks that it does not concern. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_RUN_POLLED_H
#define SIM_SCRIPT_RUN_POLLED_H

#include <stdint.h>

struct script_run;
struct script_wait;

/* A zeroed signal has no waiters. */
struct script_signal {
    struct script_wait *first;
};

struct script_polled {
    struct script_polled_task {
        struct script_task *task;
        uint64_t number; /* The task's memory may have been reused. */
    } * items;
    uint32_t count, capacity;
};

/* The wait's condition is false, and the task begins to wait. */
void script_polled_add(struct script_run *run, struct script_wait *wait);
/* The wait is over. */
void script_polled_remove(struct script_wait *wait);
void script_signal_raise(struct script_run *run, struct script_signal *signal);
/* Wakes the tasks whose conditions hold, the oldest first. */
void script_polled_wake(struct script_run *run);
void script_polled_release(struct script_polled *polled);

#endif
