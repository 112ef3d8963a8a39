/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/quorums.h"

#include "sim/world/inside.h"
#include "sim/world/target/hooks.h"

const struct check_quorums *sim_quorums(const struct sim_world *world)
{
    return check_quorums_of(world->check);
}

bool sim_can_serve(const struct sim_world *world, uint64_t voters, uint64_t members)
{
    return check_is_quorum(sim_quorums(world), CHECK_TO_SERVE, check_poll_of(voters, members));
}

bool sim_can_serve_among_all(const struct sim_world *world, uint64_t members)
{
    return check_is_quorum(sim_quorums(world), CHECK_TO_SERVE,
                           check_poll_of_first(world->member_count, members));
}

uint64_t sim_remaining_voters(struct sim_world *world)
{
    const struct sim_hooks *hooks = world->target->hooks;
    uint64_t voters = sim_voters(world);
    for (uint32_t member = 1; hooks && hooks->listed_voters && member <= world->member_count; member++) {
        voters &= ~hooks->listed_voters(world, member).dropped;
    }
    return voters;
}

uint64_t sim_removed_by_driver(const struct sim_world *world)
{
    uint64_t removed = 0;
    for (uint32_t member = 1; world->target->hooks && member <= world->member_count; member++) {
        if (world->target->removal(world->machines[member]) == SIM_REMOVED) {
            removed |= check_poll_bit(member);
        }
    }
    return removed;
}
