/* The end of a member's process: killed by a fault, exited, or failed in a step. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/inside.h"

#include "sim/check/client/other_clients.h"
#include "sim/world/disk/strict.h"
#include "sim/world/ending/evidence/configurations.h"
#include "sim/world/ending/evidence/exits.h"
#include "sim/world/faults/record.h"
#include "sim/world/programs/application.h"
#include "sim/world/programs/processes.h"

#include <assert.h>
#include <signal.h>
#include <stdio.h>

static void reset_connections(struct sim_machine *machine)
{
    struct sim_world *world = machine->world;
    for (uint32_t other = 1; other <= world->member_count; other++) {
        if (other != machine->number && world->machines[other]->is_alive) {
            sim_network_reset(world, machine->number, other, 0);
        }
    }
    for (uint32_t i = 0; i < machine->as_member.connection_count; i++) {
        sim_network_reset(world, machine->number, machine->as_member.connections[i].client,
                          machine->as_member.connections[i].number);
    }
}

static void report_exit(const struct sim_machine *machine)
{
    const struct sim_world *world = machine->world;
    struct check_stop stop = {.end = machine->end,
                              .words = machine->exit,
                              .is_asked = machine->is_leaving,
                              .is_harmed = machine->is_harmed};
    for (uint32_t number = 1; number <= world->member_count; number++) {
        stop.is_anyone_harmed |= world->machines[number]->is_harmed;
    }
    check_stopped(world->check, world->now_ns, machine->number, &stop);
    if (!sim_world_can(world, SIM_CAN_PROCESSES)) {
        sim_exits_list(machine);
    }
}

void sim_machine_end(struct sim_machine *machine, enum sim_doom killed_by, bool is_silent)
{
    static const char *const exits[] = {[SIM_DOOM_CRASH] = "crashed", [SIM_DOOM_POWER_OFF] = "powered off"};
    struct sim_world *world = machine->world;
    assert(machine->is_alive);
    if (sim_is_member(machine)) {
        sim_configuration_remember(machine);
        world->target->status(machine, &machine->as_member.last);
        machine->as_member.last_hash =
            machine->as_member.last.revision > 0 ? world->target->hash(machine, false) : 0;
    }
    sim_fault_note_exit(machine);
    machine->is_alive = false;
    machine->is_paused = false;
    machine->is_stopping = false;
    machine->killed_by = killed_by;
    if (killed_by != SIM_DOOM_NONE) {
        machine->end = MEMBER_END_OTHER;
        snprintf(machine->exit, sizeof machine->exit, "%s", exits[killed_by]);
    } else if (sim_is_member(machine)) {
        report_exit(machine);
    }
    world->has_changed = true;
    if (killed_by != SIM_DOOM_POWER_OFF) {
        sim_disk_finish_tied_syncs(machine->disk);
    }

    if (machine->role == SIM_ROLE_APPLICATION) {
        machine->as_app.status = killed_by != SIM_DOOM_NONE ? 128 + SIGKILL : machine->as_app.status;
        check_proxy_ended(world->check, world->now_ns, machine->name);
        world->target->apps->kill(machine);
        sim_disk_crash(machine->disk);
        return;
    }
    sim_colocated_end(machine);
    sim_machine_drop_work(machine);
    world->target->kill(machine);
    sim_disk_crash(machine->disk);
    sim_heap_reset(machine->heap);
    if (!is_silent && !sim_world_can(world, SIM_CAN_PROCESSES)) { /* A process's kernel sends resets. */
        reset_connections(machine);
    }
    machine->as_member.connection_count = 0;
    machine->as_member.peer_count = 0;
    machine->as_member.tick_timer = (struct sim_soft_timer){UINT64_MAX, UINT64_MAX};
    machine->due_timer = (struct sim_soft_timer){UINT64_MAX, UINT64_MAX};
    machine->cpu_event_ns = UINT64_MAX;
}

/* The machine whose step is running, or 0. */
static uint32_t in_step(const struct sim_world *world)
{
    uint32_t number = 0;
    for (const struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
        number = machine->is_in_step ? machine->number : number;
    }
    return number;
}

bool sim_world_is_in_step(const struct sim_world *world)
{
    return !world->is_reached && in_step(world) > 0;
}

bool sim_world_broken(struct sim_world *world, const char *what, bool is_assertion)
{
    uint32_t number = in_step(world);
    if (number == 0 && !is_assertion) {
        return false;
    }
    if (sim_world_can(world, SIM_CAN_PROCESSES)) { /* The system under test is not in this process. */
        sim_world_halt(world, SIM_HALT_UNJUDGED, "the emulation failed: %s", what);
    }
    sim_emit_text(world, SIM_EVENT_STOPPED, number, NULL, base_bytes_of(what));
    check_violate(world->check, CHECK_ASSERTION, world->now_ns, number, "%s %s: %s",
                  number > 0 ? world->machines[number]->name : "a client",
                  is_assertion ? "failed an assertion" : "crashed during a step", what);
    return number > 0;
}
