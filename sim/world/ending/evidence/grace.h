/* Gives applications the time to show their final state after the scenario's last statement. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_EVIDENCE_GRACE_H
#define SIM_WORLD_ENDING_EVIDENCE_GRACE_H

#include "sim/world/ending/rules/grace.h"
#include "sim/world/world.h"

/* How much longer the applications that were just restarted must stay up. Call it once, as it reports waivers. */
uint64_t sim_grace_probation_ns(struct sim_world *world);
/* Whether an application that was asked to stop is still running. */
bool sim_grace_has_stopping(const struct sim_world *world);
/* Reports the applications whose final state the grace has not shown. */
void sim_grace_conclude(struct sim_world *world);

#endif
