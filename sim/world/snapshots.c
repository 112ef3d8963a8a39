/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/snapshots.h"

#include "sim/world/inside.h"
#include "sim/world/target/hooks.h"

bool sim_has_taken_snapshot(struct sim_world *world)
{
    /* An external core compacts its log without telling. */
    for (sim_machine_number member = 1; member <= world->member_count; member++) {
        struct member_status status = {0};
        if (world->machines[member]->is_alive && !sim_world_can(world, SIM_CAN_PROCESSES)) {
            world->target->status(world->machines[member], &status);
        }
        if (status.raft.first_index > 1) {
            return true;
        }
    }
    return world->snapshots.is_taken || sim_has_transferred_snapshot(world);
}

bool sim_has_transferred_snapshot(struct sim_world *world)
{
    const struct sim_hooks *hooks = world->target->hooks;
    for (sim_machine_number member = 1; hooks && member <= world->member_count; member++) {
        if (hooks->count_snapshots(world, member) > 0) {
            return true;
        }
    }
    return world->snapshots.is_transferred;
}
