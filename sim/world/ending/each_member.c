/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/each_member.h"

#include "sim/world/ending/evidence/refusals.h"
#include "sim/world/ending/evidence/served.h"
#include "sim/world/ending/rules/final_write.h"
#include "sim/world/inside.h"
#include "sim/world/roster.h"

uint32_t sim_choose_first_writer(const struct sim_world *world, const struct ending_cluster *view)
{
    bool does_each_voter_forward =
        sim_world_can(world, SIM_CAN_PROCESSES) && sim_world_can(world, SIM_CAN_REVISIONS);
    if (!does_each_voter_forward || world->has_probed_write) {
        return 0;
    }

    uint64_t voters =
        sim_roster_of(world, view->newest).voters & sim_members_serving(world) & ending_live_members(view);
    return ending_choose_writer(voters, sim_refusals_suspects(world), world->seed);
}

void sim_report_unfinished_starts(struct sim_world *world, const struct ending_clusters *clusters)
{
    for (uint32_t slot = 0; slot < clusters->count; slot++) {
        uint64_t unfinished = ending_unfinished_starts(&clusters->census, &clusters->views[slot]);
        for (uint32_t number = 1; number <= world->member_count; number++) {
            if (unfinished & ending_bit(number)) {
                sim_served_never_started(world->machines[number]);
            }
        }
    }
}
