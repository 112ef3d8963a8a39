/* What other faults need of a machine's clock. world.h has the calls that inject its faults. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_FAULTS_CLOCKS_H
#define SIM_WORLD_FAULTS_CLOCKS_H

#include "sim/world/world.h"

struct sim_machine;

struct sim_drift {
    int64_t ppm;
    bool is_fault; /* Otherwise the machine has drawn it from the option `clock.drift`. */
};

struct sim_drift sim_machine_drift_of(struct sim_world *world, sim_machine_number number);
void sim_machine_set_drift(struct sim_world *world, sim_machine_number number, struct sim_drift drift);

/* Tells the record of faults and the checkers how the clock runs from now on. */
void sim_machine_report_clock(struct sim_machine *machine);

#endif
