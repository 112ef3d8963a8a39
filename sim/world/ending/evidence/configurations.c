/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/evidence/configurations.h"

#include "sim/base/memory.h"
#include "sim/world/ending/evidence/state.h"

#include <assert.h>

struct sim_applied_configuration sim_configuration_newest(const struct sim_machine *member)
{
    const struct sim_world *world = member->world;
    struct sim_applied_configuration present = {0};
    if (member->is_alive) {
        struct member_status status;
        world->target->status(member, &status);
        present.state = world->target->configuration(member);
        present.applied = status.applied;
    }

    raft_index applied = world->served->members[member->number].applied;
    if (applied == 0 || (member->is_alive && member->has_forgotten)) {
        return present;
    }
    struct sim_applied_configuration former = {.state = world->served->configurations[member->number],
                                               .applied = applied};
    raft_id removed[SIM_MEMBERS_MAX];
    struct ending_restart restart = {.present = present, .former = former, .removed = removed};
    for (uint32_t number = 1; world->target->removal && number <= world->member_count; number++) {
        if (world->target->removal(world->machines[number]) == SIM_REMOVED) {
            removed[restart.removed_count++] = world->machines[number]->as_member.member_id;
        }
    }
    return ending_newest_configuration(&restart);
}

void sim_configuration_remember(const struct sim_machine *member)
{
    assert(member->is_alive);
    const struct sim_world *world = member->world;
    struct sim_served *served = world->served;
    struct sim_applied_configuration newest = sim_configuration_newest(member);
    bool may_lose_synced_data = world->options.tolerance_lossy || sim_disk_behaviour(member->disk)->is_lying;
    if (!newest.state || may_lose_synced_data) {
        served->members[member->number].applied = 0;
        return;
    }

    if (!served->configurations[member->number]) {
        served->configurations[member->number] = sim_allocate(sizeof *newest.state);
    }
    *served->configurations[member->number] = *newest.state;
    served->members[member->number].applied = newest.applied;
}

const struct raft_conf_state *sim_configuration_of_cluster(const struct sim_world *world)
{
    uint64_t highest = 0;
    const struct raft_conf_state *newest = NULL;
    for (uint32_t number = 1; number <= world->member_count; number++) {
        struct sim_machine *machine = world->machines[number];
        if (!machine->is_alive || !sim_member_is_current(world, number)) {
            continue;
        }
        struct member_status status;
        world->target->status(machine, &status);
        const struct raft_conf_state *own = world->target->configuration(machine);
        if (own && own->voters.count > 0 && status.applied >= highest) {
            highest = status.applied;
            newest = own;
        }
    }
    return newest;
}
