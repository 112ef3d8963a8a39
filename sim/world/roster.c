/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/roster.h"

#include "core/raft/id_set.h"
#include "sim/world/inside.h"

#include <assert.h>

struct sim_roster sim_roster_of(const struct sim_world *world, sim_machine_number member)
{
    const struct sim_machine *source = world->machines[member];
    assert(source->is_alive);
    const struct raft_conf_state *configuration = world->target->configuration(source);
    if (!configuration) {
        return (struct sim_roster){0};
    }

    uint64_t voters = 0;
    uint64_t learners = 0;
    uint32_t voter_count = configuration->voters.count;
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct sim_machine *machine = world->machines[number];
        enum sim_removal removal = world->target->removal ? world->target->removal(machine) : SIM_NOT_REMOVED;
        bool is_voter = raft_id_set_has(&configuration->voters, machine->as_member.member_id);
        bool is_running = machine->is_alive && machine->as_member.cluster_id == source->as_member.cluster_id;
        if (removal == SIM_MAYBE_REMOVED && !is_voter && world->target->hooks) {
            voter_count++; /* Its addition may have succeeded. */
        }
        if (!is_running || removal != SIM_NOT_REMOVED) {
            continue;
        }

        if (is_voter) {
            voters |= UINT64_C(1) << (number - 1);
        } else if (raft_id_set_has(&configuration->learners, machine->as_member.member_id)) {
            learners |= UINT64_C(1) << (number - 1);
        }
    }

    return (struct sim_roster){voters, learners, voter_count};
}

bool sim_has_seen_removal(const struct sim_world *world, sim_machine_number member)
{
    const struct sim_machine *machine = sim_machine_at(world, member);
    if (machine->end == MEMBER_END_REMOVED && !machine->is_alive) {
        return true;
    }
    return world->target->removal && world->target->removal(machine) == SIM_REMOVED;
}
