/* Observes the members that have ended by themselves, for the rule of rules/fate.h.
 *
 * A wait for all live members leaves such a member out, and so would pass although the cluster is not healthy. The wait
 * therefore reports here, and the end of the run decides. Sets of members are bits by number, from bit 0. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_EVIDENCE_EXITS_H
#define SIM_WORLD_ENDING_EVIDENCE_EXITS_H

#include "sim/world/world.h"

struct sim_machine;

/* The host of a server has found that an error of its disk explains the member's exit. */
void sim_exits_explained_by_disk(const struct sim_machine *member);
/* The process of a core has ended by itself. Lists the exit, as the host of a server does, unless it is a finding. */
void sim_exits_list(const struct sim_machine *member);

/* Whether a removal or a newer cluster has taken its place. */
bool sim_member_has_left(const struct sim_machine *member);
/* The members of the cluster that are down by their own decision. */
uint64_t sim_exits_members(const struct sim_world *world);
/* The script has seen that these members are down. Once a wait has met one, only an assertion counts. */
void sim_exits_awaited(struct sim_world *world, uint64_t members, bool is_asserted);
/* A wait for all live members has succeeded. */
void sim_exits_meet_wait(struct sim_world *world);

#endif
