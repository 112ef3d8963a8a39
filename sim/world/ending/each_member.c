/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/each_member.h"

#include "core/raft/conf_change.h"
#include "sim/world/ending/evidence/configurations.h"
#include "sim/world/ending/evidence/refusals.h"
#include "sim/world/ending/evidence/served.h"
#include "sim/world/inside.h"
#include "sim/world/roster.h"

static uint64_t members_of(const struct sim_cluster_view *view)
{
    uint64_t members = 0;
    for (uint32_t slot = 0; slot < view->live; slot++) {
        members |= UINT64_C(1) << (view->members[slot] - 1);
    }
    return members;
}

uint32_t sim_choose_first_writer(const struct sim_world *world, const struct sim_cluster_view *view)
{
    bool does_each_voter_forward =
        sim_world_can(world, SIM_CAN_PROCESSES) && sim_world_can(world, SIM_CAN_REVISIONS);
    if (!does_each_voter_forward || world->has_probed_write) {
        return 0;
    }

    uint64_t voters =
        sim_roster_of(world, view->newest).voters & sim_members_serving(world) & members_of(view);
    uint64_t suspects = voters & sim_refusals_suspects(world);
    if (suspects != 0) {
        voters = suspects;
    }
    if (voters == 0) {
        return 0;
    }

    for (uint64_t skipped = world->seed % (uint64_t)__builtin_popcountll(voters); skipped > 0; skipped--) {
        voters &= voters - 1;
    }
    return (uint32_t)__builtin_ctzll(voters) + 1;
}

/* A member that has yet to start has no cluster, but it has an id if it was added or has run before. */
static bool is_awaited(const struct sim_world *world, const struct sim_cluster_view *view,
                       const struct sim_machine *member)
{
    if (world->target->removal && world->target->removal(member) != SIM_NOT_REMOVED) {
        return false;
    }

    const struct raft_conf_state *newest = sim_configuration_newest(world->machines[view->newest]).state;
    if (member->as_member.member_id != RAFT_NONE) {
        return raft_conf_has(newest, member->as_member.member_id);
    }
    return newest->voters.count + newest->learners.count > view->belonging;
}

void sim_report_unfinished_starts(struct sim_world *world, const struct sim_clusters *clusters,
                                  uint64_t converged)
{
    for (uint32_t slot = 0; slot < clusters->count; slot++) {
        const struct sim_cluster_view *view = &clusters->views[slot];
        if ((members_of(view) & converged) == 0) {
            continue;
        }

        for (uint32_t number = 1; number <= world->member_count; number++) {
            const struct sim_machine *member = world->machines[number];
            if (member->is_alive && member->as_member.is_booting && is_awaited(world, view, member)) {
                sim_served_never_started(member);
            }
        }
    }
}
