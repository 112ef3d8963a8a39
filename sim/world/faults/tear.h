/* A power loss that tears a write in a chosen way. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_FAULTS_TEAR_H
#define SIM_WORLD_FAULTS_TEAR_H

#include "sim/world/disk/watcher.h"
#include "sim/world/world.h"

/* Applies to the member's next power loss. Does nothing if it has no power. */
void sim_member_choose_tear(struct sim_world *world, sim_machine_number member, enum sim_disk_tear tear);

#endif
