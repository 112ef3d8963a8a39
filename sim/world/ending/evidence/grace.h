/* Gives applications the time to show their final state after the scenario's last statement. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_EVIDENCE_GRACE_H
#define SIM_WORLD_ENDING_EVIDENCE_GRACE_H

#include "sim/world/world.h"

/* As long as Docker waits for a stop, and takes to call a restart successful. */
#define SIM_GRACE_NS UINT64_C(10000000000)

/* Starts as all zero. */
struct sim_grace {
    uint64_t stop_deadline_ns; /* 0: it has not begun. */
    uint64_t restart_deadline_ns;
    bool is_over;
};

/* Call it after each step once the script has ended. The final healing must wait until it returns true. */
bool sim_grace_is_over(struct sim_grace *grace, struct sim_world *world);

#endif
