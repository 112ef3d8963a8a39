/* Reports a cluster that has not converged in time. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_STALL_H
#define SIM_WORLD_ENDING_STALL_H

#include "sim/world/ending/rules/convergence.h"
#include "sim/world/ending/stall_notes.h"

/* Violates `progress`, and ends the checks. `has_progressed`: the cluster did advance during the wait. */
void sim_stall_report(struct sim_world *world, const struct ending_cluster *view,
                      const struct sim_stall_record *record, uint64_t waited_ns, bool has_progressed);

#endif
