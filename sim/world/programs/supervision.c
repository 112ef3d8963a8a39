/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/programs/supervision.h"

#include "sim/world/disk/posix.h"
#include "sim/world/inside.h"
#include "sim/world/programs/application.h"
#include "sim/world/target/target.h"

#include <assert.h>
#include <signal.h>

/* A bit of the incarnation's `signals`, where it is free because no signal has the number 0. */
#define RANDOM_STOP UINT64_C(1)

void sim_machine_write_back(struct sim_world *world, sim_machine_number number)
{
    struct sim_machine *machine = sim_machine_at(world, number);
    if (!machine->is_alive || !machine->disk) {
        return;
    }

    (void)sim_disk_write_back(machine->disk); /* The first call only ages recent changes. */
    (void)sim_disk_write_back(machine->disk);
}

bool sim_machine_has_data(const struct sim_world *world, sim_machine_number number)
{
    const struct sim_disk *disk = sim_machine_at(world, number)->disk;
    return disk && (sim_disk_written_bytes(disk) > 0 || sim_disk_used_bytes(disk) > 0);
}

void sim_app_note_checked(struct sim_world *world, sim_machine_number app)
{
    struct sim_machine *machine = sim_machine_at(world, app);
    assert(machine->role == SIM_ROLE_APPLICATION);
    machine->as_app.is_checked = true;
}

const struct sim_connection_log *sim_app_connection_log(const struct sim_world *world, sim_machine_number app)
{
    const struct sim_machine *machine = sim_machine_at(world, app);
    assert(machine->role == SIM_ROLE_APPLICATION && machine->as_app.is_checked);
    return world->target->apps->connection_log(machine);
}

uint64_t sim_app_dormant_until(const struct sim_world *world, sim_machine_number app)
{
    const struct sim_machine *machine = sim_machine_at(world, app);
    if (!machine->is_alive) {
        return 0;
    }
    return world->target->apps->dormant_until(machine);
}

void sim_app_kill_without_fault(struct sim_world *world, sim_machine_number app)
{
    struct sim_machine *machine = sim_machine_at(world, app);
    assert(machine->role == SIM_ROLE_APPLICATION);
    assert(machine->is_alive);
    assert(!world->is_reached);

    sim_emit(world, SIM_EVENT_CRASH, app, (uint64_t[]){machine->life});
    sim_machine_end(machine, SIM_DOOM_CRASH, false);
}

void sim_app_note_random_stop(struct sim_world *world, sim_machine_number app)
{
    struct sim_machine *machine = sim_machine_at(world, app);
    assert(machine->role == SIM_ROLE_APPLICATION);
    if (machine->as_app.signals & UINT64_C(1) << SIGTERM) { /* `explain` may have left the signal out. */
        machine->as_app.signals |= RANDOM_STOP;
    }
}

bool sim_app_has_random_stop(const struct sim_machine *machine)
{
    return machine->role == SIM_ROLE_APPLICATION && (machine->as_app.signals & RANDOM_STOP) != 0;
}
