/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/heal.h"

#include "sim/world/bootstrap.h"
#include "sim/world/ending/evidence/served.h"
#include "sim/world/faults/counts.h"
#include "sim/world/faults/record.h"
#include "sim/world/inside.h"
#include "sim/world/programs/application.h"
#include "sim/world/programs/processes.h"

/* Errors and lies end; how fast the disk is, and what they did, stays. */
static void heal_disk(struct sim_world *world, uint32_t number)
{
    struct sim_disk_behaviour behaviour = *sim_member_disk(world, number);
    sim_note_disk_fault_end(world->machines[number]);
    behaviour.read_error_ppm = 0;
    behaviour.write_error_ppm = 0;
    behaviour.sync_error_ppm = 0;
    behaviour.misdirect_ppm = 0;
    behaviour.full_bytes = 0;
    behaviour.is_lying = false;
    sim_disk_behave(world->machines[number]->disk, &behaviour);
    sim_disk_unstall(world->machines[number]->disk);
}

static void heal_timer(struct sim_machine *machine)
{
    if (machine->is_alive && machine->as_member.stalled_until_ns > machine->world->now_ns) {
        machine->as_member.stalled_until_ns = machine->world->now_ns;
        sim_timer_set(machine, &machine->as_member.tick_timer, SIM_ITEM_TICK, machine->world->now_ns);
    }
}

void sim_heal_faults(struct sim_world *world)
{
    world->faults->is_healing = true;
    sim_loads_stop_all(world);
    uint64_t actions = world->cost.operator_actions;
    sim_network_heal(world);
    sim_apps_end(world);
    sim_discovery_heal(world);
    world->options.network.loss_ppm = 0;
    world->options.network.duplicate_ppm = 0;
    world->options.network.reorder_ppm = 0;
    world->options.network.corrupt_ppm = 0;
    world->options.network.mtu_bytes = 0;
    for (uint32_t i = 0; i < world->link_count; i++) {
        world->links[i].loss_ppm = 0;
        world->links[i].duplicate_ppm = 0;
        world->links[i].reorder_ppm = 0;
        world->links[i].corrupt_ppm = 0;
        world->links[i].mtu_bytes = 0;
    }
    for (uint32_t number = 1; number <= world->machine_count; number++) {
        struct sim_machine *machine = world->machines[number];
        if (!machine) {
            continue;
        }
        sim_deployment_heal(world, number);
        if (!sim_is_member(machine)) {
            if (machine->role == SIM_ROLE_DISCOVERY && !machine->is_alive) {
                (void)sim_registry_restart(world);
            } else if (machine->is_paused) {
                (void)sim_client_resume(world, number);
            }
            continue;
        }
        machine->slow_thousandths = SIM_USUAL_PACE;
        sim_machine_changed(machine, SIM_CHANGE_SPEED);
        for (uint32_t stage = 0; stage < HOST_STAGE_COUNT; stage++) {
            sim_stage_set(machine, (enum host_stage)stage, SIM_USUAL_PACE);
        }
        heal_disk(world, number);
        heal_timer(machine);
        sim_processes_heal(machine);
        if (machine->is_paused) {
            (void)sim_member_resume(world, number);
        } else if (sim_member_comes_back(machine)) {
            (void)sim_member_restart(world, number);
        }
    }
    world->cost.operator_actions = actions; /* Nobody's work but the testbed's. */
    world->is_healed = true;
    world->healed_ns = world->now_ns;
    sim_fault_note_healing(world);
    world->disturbed_ns = world->now_ns;
    check_disturbed(world->check);
}
