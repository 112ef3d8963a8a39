/* Members' status, for scenarios. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/inside.h"

#include "sim/world/disk/chosen_files.h"

#include <string.h>

static const char *role_text(const struct sim_machine *machine, const struct member_status *status)
{
    if (!machine->is_alive) {
        return "down";
    }
    switch (status->raft.role) {
    case RAFT_LEADER:
        return "leader";
    case RAFT_CANDIDATE:
        return "candidate";
    case RAFT_PRE_CANDIDATE:
        return "pre-candidate";
    case RAFT_FOLLOWER:
        break;
    }
    return status->is_learner ? "learner" : "follower";
}

void sim_member_view(struct sim_world *world, sim_machine_number member, bool with_hash,
                     struct sim_member_view *out)
{
    struct sim_machine *machine = sim_machine_at(world, member);
    struct member_status status = machine->as_member.last;
    if (machine->is_alive) {
        world->target->status(machine, &status);
    }
    /* A wiped member has no cluster until it has bootstrapped, but operators still use its old id. */
    bool has_no_cluster = machine->is_alive && machine->as_member.is_booting && machine->has_forgotten;
    *out = (struct sim_member_view){
        .number = member,
        .member_id = machine->as_member.member_id,
        .cluster_id = has_no_cluster ? 0 : machine->as_member.cluster_id,
        .name = machine->name,
        .role = role_text(machine, &status),
        .exit = machine->exit,
        .alive = machine->is_alive,
        .paused = machine->is_paused,
        .started = machine->has_started,
        .ready = machine->is_alive && status.is_ready,
        .is_learner = status.is_learner,
        .term = status.raft.hard_state.term,
        .vote = sim_number_of(world, status.raft.hard_state.vote),
        .commit = status.raft.hard_state.commit,
        .applied = status.applied,
        .last_index = status.raft.last_index,
        .last_term = status.raft.last_term,
        .leader = sim_number_of(world, status.raft.leader),
        .revision = status.revision,
        .database_bytes = status.database_bytes,
        .disk_used_bytes = sim_disk_used_bytes(sim_disk_store(machine->disk)),
        .memory_bytes = sim_heap_used_bytes(machine->heap),
        .requests_served = machine->as_member.served,
        .connections = machine->as_member.connection_count,
        .local_ns = sim_machine_now(machine),
        .wall_ns = sim_clock_wall(&machine->clock, world->now_ns),
    };
    if (with_hash) {
        out->state_hash = machine->is_alive ? world->target->hash(machine, true) : 0;
        out->store_hash =
            machine->is_alive ? world->target->hash(machine, false) : machine->as_member.last_hash;
    }
}

const struct wire_member *sim_member_list(struct sim_world *world, sim_machine_number member, uint32_t *count)
{
    const struct sim_machine *machine = sim_machine_at(world, member);
    *count = 0;
    return machine->is_alive && !machine->is_paused ? world->target->members(machine, count) : NULL;
}

bool sim_member_term_at(struct sim_world *world, sim_machine_number member, uint64_t index, uint64_t *term)
{
    struct sim_machine *machine = sim_machine_at(world, member);
    return machine->is_alive && world->target->term_at(machine, index, term);
}

bool sim_member_is_current(const struct sim_world *world, sim_machine_number member)
{
    const struct sim_machine *machine = sim_machine_at(world, member);
    if (world->target->removal && world->target->removal(machine) == SIM_REMOVED) {
        return false;
    }
    for (uint32_t i = 0; i + 1 < world->led_count && !machine->as_member.is_booting; i++) {
        if (world->led[i] == machine->as_member.cluster_id) {
            return false;
        }
    }
    return true;
}

sim_machine_number sim_leader(struct sim_world *world)
{
    uint64_t highest = 0;
    uint64_t term = 0;
    sim_machine_number leader = 0;
    for (uint32_t number = 1; number <= world->member_count; number++) {
        struct sim_machine *machine = world->machines[number];
        if (!machine->is_alive || !sim_member_is_current(world, number)) {
            continue;
        }
        struct member_status status;
        world->target->status(machine, &status);
        uint64_t own = status.raft.hard_state.term + 1; /* A member may lead in term 0. */
        if (world->target->hooks && sim_world_can(world, SIM_CAN_STATUS)) {
            /* Without PreVote, an isolated member's term says nothing. */
            own = status.raft.leader != RAFT_NONE ? own : 0;
        }
        highest = own > highest ? own : highest;
        if (status.raft.role == RAFT_LEADER && !machine->is_paused && own > term) {
            term = own;
            leader = number;
        }
    }
    return term == highest ? leader : 0;
}

bool sim_member_has_leader(struct sim_world *world, sim_machine_number member)
{
    struct sim_member_view view;
    sim_member_view(world, member, false, &view);
    sim_machine_number leader = view.leader;
    if (leader == 0 || !sim_world_can(world, SIM_CAN_SEVERAL_LEADERS)) {
        return leader != 0 && leader == sim_leader(world);
    }
    sim_member_view(world, leader, false, &view);
    return view.alive && !view.paused && view.leader == leader;
}

uint64_t sim_members_serving(const struct sim_world *world)
{
    return ~world->target->internal_members;
}
