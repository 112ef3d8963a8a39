/* The fault of a disk that transfers fewer bytes a second than usual. sim/world/disk/bandwidth.h has the model.
 *
 * Every operation still succeeds, and nothing is lost. A lower rate applies to later transfers, and a higher one also to
 * those that wait. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_FAULTS_DISK_BANDWIDTH_H
#define SIM_WORLD_FAULTS_DISK_BANDWIDTH_H

#include "sim/world/world.h"

/* A rate of 0 restores the machine's usual one. */
void sim_machine_set_disk_bandwidth(struct sim_world *world, sim_machine_number number,
                                    uint64_t bytes_per_second);

#endif
