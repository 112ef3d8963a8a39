/* Makes the reads that the client-side checkers ask for at the end of a run, through ordinary clients. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_CLIENT_FINAL_READS_H
#define SIM_WORLD_CLIENT_FINAL_READS_H

#include "sim/world/world.h"

/* Poll this after healing until it returns true. `members` has bit n - 1 for each member n that should serve
 * reads. Without client-side checkers it returns true at once and leaves the run unchanged. */
bool sim_final_reads_done(struct sim_world *world, uint64_t members);
/* caller.c: whether the scenario or one of the client's locks still wants this watch. */
bool sim_client_has_watch(struct sim_world *world, sim_machine_number client, uint64_t watch);

#endif
