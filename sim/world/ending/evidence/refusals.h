/* A healthy cluster of real servers must not keep failing a scenario's requests. The final checks would miss that, since
 * a later request can cure the member. On cores, the checkers `refusal` and `reply` see the cause of each failure. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_EVIDENCE_REFUSALS_H
#define SIM_WORLD_ENDING_EVIDENCE_REFUSALS_H

#include "sim/world/world.h"

struct sim_call;
struct sim_machine;

/* A call has ended. May find a violation of `progress`, which waits for the end of the run. */
void sim_refusals_see(const struct sim_machine *client, const struct sim_call *call,
                      const struct wire_response *response);
/* The members that have failed their last put in a healthy cluster, with bit n - 1 for member n. */
uint64_t sim_refusals_suspects(const struct sim_world *world);

#endif
