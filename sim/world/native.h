/* What a scenario cannot have on real processes and in real time. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_NATIVE_H
#define SIM_WORLD_NATIVE_H

#include "sim/world/faults/table.h"

struct sim_world;

/* The run uses something that only the simulation has, such as "the fault skew". A native run then does not apply, and
 * the result is false. A simulated run only notes it. */
bool sim_use_simulation(struct sim_world *world, const char *what, const char *name);
/* The same for each option of the run that a native one would ignore. */
void sim_check_native_options(struct sim_world *world);

#endif
