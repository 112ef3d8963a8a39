/* What an operator does after a disaster: new directories from a backup, or a new
 * cluster from the log that one survivor has. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/member/backup.h"
#include "sim/world/data/snapshot_file.h"
#include "sim/world/inside.h"

#include <assert.h>
#include <stdio.h>

sim_machine_number sim_member_vacant(struct sim_world *world, uint64_t taken)
{
    for (uint32_t number = 1; number <= world->member_count; number++) {
        if ((taken >> (number - 1) & 1) == 0 && !world->machines[number]->is_alive) {
            return number;
        }
    }
    if (world->member_count == SIM_MEMBERS_MAX) {
        return 0;
    }
    return sim_machine_new(world, SIM_ROLE_MEMBER)->number;
}

const char *sim_member_restore(struct sim_world *world, sim_machine_number member,
                               const struct sim_boot *boot, const struct sim_restore *restore)
{
    struct sim_machine *machine = sim_machine_at(world, member);
    uint64_t actions = world->cost.operator_actions;
    const char *refusal = machine->has_started ? sim_member_wipe(world, member) : NULL;
    if (!refusal) {
        machine->as_member.restore = restore;
        refusal = sim_member_start(world, member, boot);
        machine->as_member.restore = NULL;
        world->cost.operator_actions = actions + 2; /* The tool is run, then the member. */
    }
    return refusal;
}

const char *sim_member_force(struct sim_world *world, sim_machine_number member)
{
    struct sim_machine *machine = sim_machine_at(world, member);
    machine->as_member.is_forced = true;
    const char *refusal = sim_member_start(world, member, NULL);
    machine->as_member.is_forced = false;

    /* The survivor has removed the others, but etcd does not tell them. Started again, they would go on as the old cluster. */
    bool is_etcd = sim_world_can(world, SIM_CAN_PROCESSES) && sim_world_can(world, SIM_CAN_ETCD);
    for (uint32_t other = 1; is_etcd && !refusal && other <= world->member_count; other++) {
        world->machines[other]->as_member.is_left_behind =
            other != member && !world->machines[other]->is_alive;
    }
    return refusal;
}

void sim_disaster_configure(const struct sim_machine *machine, struct member_config *config)
{
    config->force_new_cluster = machine->as_member.is_forced;
    if (machine->as_member.restore) {
        config->backup = machine->as_member.restore->file;
        config->bump_revision = machine->as_member.restore->bump_revision;
        config->mark_compacted = machine->as_member.restore->mark_compacted;
    }
}

void sim_disaster_started(const struct sim_machine *machine)
{
    struct member_backup_info info;
    struct sim_world *world = machine->world;
    if (!machine->as_member.restore) {
        return;
    }
    enum base_status status = world->target->read_backup(world, machine->as_member.restore->file, &info);
    struct check_restored restored = {.bump = (int64_t)machine->as_member.restore->bump_revision,
                                      .is_compacted = machine->as_member.restore->mark_compacted};
    if (status == BASE_OK) {
        restored.cluster_id = info.cluster_id;
        restored.index = info.index;
        restored.revision = info.revision;
    }
    if (restored.revision > 0 && sim_bolt_has_magic(machine->as_member.restore->file)) {
        const struct bolt_file database = sim_bolt_open(machine->as_member.restore->file);
        restored.bump = sim_snapshot_bump(&database, restored.bump);
    }
    check_restored(world->check, world->now_ns, machine->number, &restored);
}

int64_t sim_lost(const struct sim_world *world)
{
    return check_lost(world->check);
}
