/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/evidence/configurations.h"

#include "core/raft/conf_change.h"
#include "sim/base/memory.h"
#include "sim/world/ending/evidence/state.h"

#include <assert.h>

/* A server's applied index is polled, and may lag. An acknowledged removal then shows which configuration is older. */
static bool has_undone_removal(const struct sim_world *world, const struct raft_conf_state *present,
                               const struct raft_conf_state *former)
{
    for (uint32_t number = 1; world->target->removal && number <= world->member_count; number++) {
        const struct sim_machine *machine = world->machines[number];
        raft_id id = machine->as_member.member_id;
        if (world->target->removal(machine) == SIM_REMOVED && raft_conf_has(present, id) &&
            !raft_conf_has(former, id)) {
            return true;
        }
    }
    return false;
}

static bool is_same_set(const struct raft_id_set *a, const struct raft_id_set *b)
{
    return a->count == b->count && memcmp(a->ids, b->ids, a->count * sizeof a->ids[0]) == 0;
}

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
    if (!present.state) {
        return former;
    }
    if (present.applied > applied && !has_undone_removal(world, present.state, former.state)) {
        return present;
    }

    former.is_forgotten = !is_same_set(&present.state->voters, &former.state->voters) ||
                          !is_same_set(&present.state->voters_outgoing, &former.state->voters_outgoing);
    return former;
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

bool sim_configuration_is_superseded(const struct sim_machine *member)
{
    const struct sim_world *world = member->world;
    const struct served_member *members = world->served->members;
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct sim_machine *other = world->machines[number];
        bool is_successor = other->is_alive && other->as_member.cluster_id == member->as_member.cluster_id &&
                            members[number].epoch > members[member->number].epoch;
        if (!is_successor) {
            continue;
        }

        const struct raft_conf_state *state = sim_configuration_newest(other).state;
        if (state && state->voters.count > 0 && !raft_conf_has(state, member->as_member.member_id)) {
            return true;
        }
    }
    return false;
}
