/* Creates and starts members. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/other_clients.h"
#include "sim/check/raft/preconditions.h"
#include "sim/world/bootstrap.h"
#include "sim/world/data/durations.h"
#include "sim/world/ending/evidence/configurations.h"
#include "sim/world/ending/evidence/served.h"
#include "sim/world/faults/counts.h"
#include "sim/world/faults/record.h"
#include "sim/world/inside.h"
#include "sim/world/member_options.h"
#include "sim/world/network/pipeline.h"
#include "sim/world/plant/plant.h"
#include "sim/world/programs/application.h"
#include "sim/world/programs/processes.h"
#include "sim/world/steps/steps.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

const char *sim_refuse(struct sim_world *world, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(world->text, sizeof world->text, format, arguments);
    va_end(arguments);
    return world->text;
}

struct sim_machine *sim_live_member(struct sim_world *world, uint32_t number, const char **why)
{
    struct sim_machine *machine = sim_machine_at(world, number);
    if (!machine->disk || !machine->is_alive) {
        *why = sim_refuse(world, "%s is down (%s)", machine->name,
                          machine->exit[0] ? machine->exit : "never started");
        return NULL;
    }
    world->has_changed = true;
    return machine;
}

void sim_operator_acted(struct sim_world *world)
{
    world->cost.operator_actions++;
}

uint32_t sim_member_count(const struct sim_world *world)
{
    return world->member_count;
}

sim_machine_number sim_member_new(struct sim_world *world)
{
    if (world->member_count == SIM_MEMBERS_MAX) {
        return 0;
    }
    world->has_changed = true;
    return sim_machine_new(world, SIM_ROLE_MEMBER)->number;
}

void sim_member_assign(struct sim_world *world, sim_machine_number member, uint64_t member_id)
{
    sim_machine_at(world, member)->as_member.member_id = member_id;
}

uint64_t sim_voters(struct sim_world *world)
{
    const struct raft_conf_state *newest = sim_configuration_of_cluster(world);
    uint64_t voters = 0;
    for (uint32_t number = 1; number <= world->member_count; number++) {
        bool is_voter = newest ? false : number <= world->options.cluster.members;
        for (uint32_t i = 0; newest && i < newest->voters.count; i++) {
            is_voter |= newest->voters.ids[i] == world->machines[number]->as_member.member_id;
        }
        voters |= is_voter ? UINT64_C(1) << (number - 1) : 0;
    }
    return voters;
}

void sim_member_first_url(uint32_t number, char out[32])
{
    snprintf(out, 32, "http://m%" PRIu32 ":2380", number);
}

void sim_member_url(const struct sim_world *world, sim_machine_number member, char out[32])
{
    uint32_t address = sim_machine_at(world, member)->address;
    if (address == 0) {
        sim_member_first_url(member, out);
    } else {
        snprintf(out, 32, "http://m%" PRIu32 "-%" PRIu32 ":2380", member, address);
    }
}

/* The first tick has a random phase, so that members do not tick together. */
static void ticks_begin(struct sim_machine *machine, uint64_t local_ns)
{
    machine->as_member.tick_ns = machine->options.tick_ns;
    uint64_t phase_ns = sim_random_below(&machine->random_schedule, machine->as_member.tick_ns) + 1;
    uint64_t first_ns = local_ns + phase_ns;
    /* Tick 1 at `first_ns`; tick 0 may have been before the clock's 0, and wraps. */
    machine->as_member.tick_base_ns = first_ns - machine->as_member.tick_ns;
    machine->as_member.ticks_told = 0;
    machine->as_member.early_ticks = 0;
    machine->as_member.tick_due = 0;
    machine->as_member.tick_next_local_ns = first_ns;
}

/* What the start of a process means for a machine of any role. */
static void begin_incarnation(struct sim_machine *machine)
{
    struct sim_world *world = machine->world;
    sim_announce(world);
    machine->life++;
    sim_disturb(machine, world->now_ns);
    machine->is_alive = true;
    machine->held_until_ns = 0;
    machine->is_paused = false;
    sim_pipeline_note_power(machine);
    machine->is_powered = true;
    machine->is_stopping = false;
    machine->is_leaving = false;
    machine->has_started = true;
    sim_fault_note_start(machine);
    machine->is_wiped = false;
    if (sim_is_member(machine)) {
        machine->as_member.is_left_behind = false;
    }
    machine->exit[0] = '\0';
    machine->end = MEMBER_END_OTHER;
    machine->busy_until_ns = world->now_ns;
    sim_random_init(&machine->random_network, world->seed, machine->number, machine->life, SIM_FOR_NETWORK);
    sim_emit(world, machine->life == 1 ? SIM_EVENT_START : SIM_EVENT_RESTART, machine->number,
             (uint64_t[]){machine->life});
}

static void begin_application(struct sim_machine *machine)
{
    machine->as_app.needs_files |= machine->is_wiped;
    machine->as_app.signals = 0;
    begin_incarnation(machine);
    machine->world->target->apps->start(machine);
    machine->world->has_changed = true;
}

static void begin(struct sim_machine *machine)
{
    struct sim_world *world = machine->world;
    if (machine->role == SIM_ROLE_APPLICATION) {
        begin_application(machine);
        return;
    }
    sim_served_starting(machine);
    uint64_t loading_ns = sim_data_prepare_start(machine);
    begin_incarnation(machine);
    machine->as_member.heals = true;
    machine->as_member.is_booting = true;
    machine->as_member.stalled_until_ns = 0;
    sim_random_init(&machine->as_member.random_raft, world->seed, machine->number, machine->life,
                    SIM_FOR_RAFT);
    ticks_begin(machine, sim_machine_now(machine));
    sim_data_wait(machine, loading_ns);
    check_start(world->check, world->now_ns, machine->number, machine->life);
    check_retention(world->check, machine->options.compact_period_ns, machine->options.compact_revisions);
    const struct check_options options = sim_check_options(world, &machine->options);
    check_member_options(world->check, machine->number, &options);
    if (machine->options.pre_vote && sim_world_can(world, SIM_CAN_RAFT_OPTIONS)) {
        check_asks_first(world->check, machine->number);
    }
    if (machine->options.read_lease) {
        check_uses_lease_reads(world->check, machine->number);
    }
    if (world->plant && (machine->as_member.restore || machine->as_member.is_forced)) {
        plant_forget(world->plant);
    }
    if (world->steps) {
        sim_steps_note_start(machine);
    }
    machine->is_in_step = true;
    world->target->start(machine);
    machine->is_in_step = false;
    machine->as_member.survivor_count = 0;
    world->has_changed = true;
    sim_machine_begin(machine);
    sim_colocated_start(machine);
}

const char *sim_world_boot(struct sim_world *world)
{
    for (uint32_t number = 1; number <= world->member_count; number++) {
        if (sim_member_must_join(world, number)) {
            continue;
        }
        begin(world->machines[number]);
        world->cost.operator_actions++;
    }
    return NULL;
}

const char *sim_member_start(struct sim_world *world, sim_machine_number member, const struct sim_boot *boot)
{
    struct sim_machine *machine = sim_machine_at(world, member);
    if (machine->is_alive) {
        return sim_refuse(world, "%s is running already", machine->name);
    }
    const char *why = NULL;
    if (sim_host_of(world, member) != member && !sim_live_member(world, sim_host_of(world, member), &why)) {
        return why;
    }
    if (boot) {
        machine->as_member.boot = *boot;
    }
    world->cost.operator_actions++;
    begin(machine);
    return NULL;
}

const char *sim_member_restart(struct sim_world *world, sim_machine_number member)
{
    struct sim_machine *machine = sim_machine_at(world, member);
    return machine->is_alive && sim_processes_restart(machine) ? NULL : sim_member_start(world, member, NULL);
}

const char *sim_member_leave_address(struct sim_machine *machine)
{
    struct sim_world *world = machine->world;
    if (machine->is_in_step) {
        return sim_refuse(world, "%s cannot move at its own injection point; use spawn", machine->name);
    }
    if (machine->address + machine->readdress_count == SIM_ADDRESSES_MAX) {
        return sim_refuse(world, "%s has moved %d times, which is the limit", machine->name,
                          SIM_ADDRESSES_MAX);
    }
    sim_fault_begin(machine, SIM_KIND_MOVE);
    return machine->is_alive ? sim_member_crash(world, machine->number) : NULL;
}

const char *sim_member_move(struct sim_world *world, sim_machine_number member)
{
    struct sim_machine *machine = sim_machine_at(world, member);
    const char *refusal = sim_member_leave_address(machine);
    if (!refusal) {
        machine->address++;
        sim_count_fault(world, "new address");
        refusal = sim_member_start(world, member, NULL);
    }
    return refusal;
}
