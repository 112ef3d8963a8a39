/* Injects a trial's faults, and restarts a machine as its operator would.
 *
 * A step occurs in the middle of a machine's work, where nothing may be torn down. So a fault has two halves:
 * steps_inject ensures that the machine does nothing more, and steps_complete_fault follows at the same instant. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/steps/state.h"

#include "sim/base/memory.h"
#include "sim/world/faults/counts.h"
#include "sim/world/faults/record.h"
#include "sim/world/programs/application.h"
#include "sim/world/programs/processes.h"
#include "sim/world/programs/services.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum { CERTAIN_PPM = 1000000 };

#define FULL_NS STEPS_SECOND

bool steps_is_in_series(const struct sim_trial_fault *fault, const struct sim_step *step)
{
    bool is_same_kind = (fault->kind == SIM_STEP_RESET) == (step->kind == SIM_STEP_TRANSFER);
    return is_same_kind && strcmp(fault->machine, step->machine) == 0;
}

const struct sim_trial_fault *steps_fault_at(const struct sim_steps *steps, const struct sim_step *step)
{
    if (steps->injected_count == steps->trial.fault_count || steps->phase == STEPS_INJECTED) {
        return NULL;
    }
    const struct sim_trial_fault *fault = &steps->trial.faults[steps->injected_count];
    if (fault->step == step->number && steps_is_in_series(fault, step)) {
        return fault;
    }
    return NULL;
}

bool sim_steps_have_fault(const struct sim_world *world)
{
    return world->steps && world->steps->injected_count > 0;
}

/* --- procedures that an operator repeats if they are interrupted --- */

void sim_steps_note_start(struct sim_machine *machine)
{
    struct steps_machine *own = steps_of(machine);
    const struct sim_restore *restore = machine->as_member.restore;
    own->is_forced = machine->as_member.is_forced;
    own->must_repeat = false;
    if (restore == &own->restore) {
        return;
    }
    free((void *)(uintptr_t)own->restore.file.data);
    own->restore = (struct sim_restore){0};
    if (restore) {
        own->restore = *restore;
        own->restore.file.data =
            memcpy(sim_allocate(restore->file.size), restore->file.data, restore->file.size);
    }
}

static bool is_in_procedure(const struct sim_machine *machine)
{
    const struct steps_machine *own = steps_of(machine);
    const struct sim_step_host *host = machine->world->target->steps;
    if (!own->restore.file.data && !own->is_forced) {
        return false;
    }
    if (host) {
        return own->restore.file.data ? host->is_restoring(machine) : !steps_is_serving(machine);
    }

    /* A core has no separate tool, and restores as it starts. It stays ready if it loses its leader later. */
    struct sim_member_view view;
    sim_member_view(machine->world, machine->number, false, &view);
    return !view.ready;
}

/* A process may outlive its fault, finish the procedure and acknowledge writes, which a second restore would lose. */
void steps_notice_finished_procedures(struct sim_steps *steps)
{
    for (struct sim_machine *machine = NULL; (machine = steps_next_machine(steps, machine));) {
        if (steps_of(machine)->must_repeat && machine->is_alive) {
            steps_of(machine)->must_repeat = is_in_procedure(machine);
        }
    }
}

void steps_restart(struct sim_machine *machine)
{
    struct sim_world *world = machine->world;
    struct steps_machine *own = steps_of(machine);
    own->needs_restart = false;
    if (machine->is_alive) {
        return; /* An application has started with the member whose machine it shares. */
    }
    own->restarted_life = machine->life + 1;
    if (own->must_repeat && own->is_forced) {
        (void)sim_member_force(world, machine->number);
    } else if (own->must_repeat) {
        (void)sim_member_restore(world, machine->number, NULL, &own->restore);
    } else {
        (void)sim_member_start(world, machine->number, NULL);
    }
}

/* --- the first half --- */

static void note_hit(struct sim_machine *machine)
{
    steps_of(machine)->was_hit = true;
    steps_of(machine)->must_repeat = machine->is_alive && is_in_procedure(machine);
    struct sim_world *world = machine->world;
    if (machine->is_alive && !sim_is_member(machine) && !machine->as_app.options->service) {
        steps_of(machine)->lost_ns += world->target->apps->services->life(world, machine->number).uptime_ns;
    }
}

static bool is_bootstrapping(const struct sim_machine *machine)
{
    uint64_t acknowledged = 0;
    (void)check_write_counts(machine->world->check, &acknowledged);
    bool is_initial = machine->number <= machine->world->options.cluster.members && machine->life == 1;
    return is_initial && acknowledged == 0 && !steps_is_serving(machine);
}

static void announce(struct sim_machine *machine, const struct sim_trial_fault *fault,
                     const struct sim_step *step)
{
    const char *when = "at";
    if (sim_step_fault_kills(fault->kind)) {
        when = fault->is_before ? "before" : "after";
    }
    char what[SIM_STEP_NAME_BYTES] = "the end of the explored part";
    if (step->kind != SIM_STEP_END) {
        (void)snprintf(what, sizeof what, "%s %s", step->call, step->subject);
    }

    struct sim_steps *steps = machine->world->steps;
    struct sim_step_injection *injection = &steps->injections[steps->injected_count - 1];
    injection->time_ns = machine->world->now_ns;
    (void)snprintf(injection->text, sizeof injection->text, "%.12s of %s %s step %" PRIu32 " (%.110s)",
                   sim_step_fault_name(fault->kind), step->machine, when, step->number, what);

    char text[400];
    if (step->kind == SIM_STEP_END && step->number > 1) {
        (void)snprintf(text, sizeof text, "%s after its last step, number %" PRIu32,
                       sim_step_fault_name(fault->kind), step->number - 1);
    } else {
        (void)snprintf(text, sizeof text, "%s %s step %" PRIu32 ": %s", sim_step_fault_name(fault->kind),
                       when, step->number, what);
    }
    sim_emit_text(machine->world, SIM_EVENT_FAULT, machine->number, NULL, base_bytes_of(text));
}

static void interrupt(struct sim_machine *machine)
{
    const struct sim_step_host *host = machine->world->target->steps;
    if (host && host->is_in_call(machine)) {
        host->interrupt(machine);
    }
}

static void doom(struct sim_machine *machine, const struct sim_trial_fault *fault)
{
    struct sim_steps *steps = machine->world->steps;
    steps_of(machine)->needs_restart |= machine->is_alive && !machine->is_leaving;
    if (fault->kind == SIM_STEP_CRASH && machine->is_alive) {
        machine->doom = SIM_DOOM_CRASH;
    } else {
        /* A tool on the machine of a stopped member can only be killed with that machine. */
        machine->doom = SIM_DOOM_POWER_OFF;
        steps->watcher.keep = fault->kind == SIM_STEP_CRASH ? SIM_KEEP_ALL : fault->keep;
        steps->watcher.tear = fault->tear;
    }
    interrupt(machine);
}

/* A shared volume takes over its user's faults only when a burst begins, which is too late here. */
static void set_behaviour(struct sim_steps *steps, const struct sim_disk_behaviour *behaviour)
{
    sim_member_set_disk(steps->world, steps->faulty->number, behaviour);
    struct sim_disk_behaviour of_volume = *sim_disk_behaviour(steps->faulty_volume);
    of_volume.write_error_ppm = behaviour->write_error_ppm;
    of_volume.full_bytes = behaviour->full_bytes;
    sim_disk_behave(steps->faulty_volume, &of_volume);
}

void steps_end_disk_fault(struct sim_steps *steps)
{
    if (steps->faulty) {
        set_behaviour(steps, &steps->sound_behaviour);
        steps->faulty = NULL;
    }
}

/* An error hits this one operation, because the next request ends the fault. */
static void begin_disk_fault(struct sim_machine *machine, struct sim_disk *disk, enum sim_step_fault kind,
                             bool is_sync)
{
    struct sim_steps *steps = machine->world->steps;
    steps_end_disk_fault(steps);
    struct sim_disk_behaviour behaviour = *sim_disk_behaviour(machine->disk);
    steps->sound_behaviour = behaviour;
    steps->faulty = machine;
    steps->faulty_volume = disk;
    steps->faulty_until_ns = steps->world->now_ns;
    if (kind == SIM_STEP_DISK_FULL) {
        uint64_t used_bytes = sim_disk_used_bytes(disk);
        behaviour.full_bytes = used_bytes > 0 ? used_bytes : 1;
        steps->faulty_until_ns += FULL_NS;
    } else if (is_sync) {
        behaviour.sync_error_ppm = CERTAIN_PPM;
    } else {
        behaviour.write_error_ppm = CERTAIN_PPM;
        steps->watcher.keep = SIM_KEEP_NONE; /* A failed write that stored its data would be harmless. */
    }
    set_behaviour(steps, &behaviour);
    steps_of(machine)->failed_life = machine->is_alive ? machine->life : 0;
}

void steps_inject(struct sim_machine *machine, struct sim_disk *disk, const struct sim_step *step)
{
    struct sim_steps *steps = machine->world->steps;
    assert(steps->injected_count < steps->trial.fault_count);
    const struct sim_trial_fault *fault = &steps->trial.faults[steps->injected_count++];
    if (steps->injected_count == 1) {
        steps->log->has_failed_bootstrap = is_bootstrapping(machine);
    }
    for (size_t slot = 0; slot < sizeof steps->machines / sizeof steps->machines[0]; slot++) {
        steps->machines[slot].is_explored = false;
        steps->machines[slot].needs_end = false;
    }
    steps->victim = machine;
    steps_enter(steps, STEPS_INJECTED);
    note_hit(machine);
    announce(machine, fault, step);
    if (sim_step_fault_kills(fault->kind)) {
        doom(machine, fault);
    } else if (fault->kind == SIM_STEP_STOP) {
        interrupt(machine); /* Its threads continue once the signal is pending. */
    } else if (fault->kind != SIM_STEP_RESET) {
        begin_disk_fault(machine, disk, fault->kind, step->kind == SIM_STEP_SYNC);
    }
}

/* --- the second half --- */

static void cut_all_power(struct sim_steps *steps)
{
    for (struct sim_machine *machine = NULL; (machine = steps_next_machine(steps, machine));) {
        bool has_own_power = sim_host_of(steps->world, machine->number) == machine->number;
        if (machine->role == steps->victim->role && machine->has_started && machine->is_powered &&
            has_own_power) {
            note_hit(machine);
            steps_of(machine)->needs_restart |= machine->is_alive && !machine->is_leaving;
            (void)sim_member_power_off(steps->world, machine->number);
        }
    }
}

/* The receiver's end goes first, so that the transfer in flight is lost. */
static void reset_connections(struct sim_world *world, struct sim_machine *sender,
                              struct sim_machine *receiver)
{
    if (sim_world_can(world, SIM_CAN_PROCESSES)) {
        uint32_t count = 0;
        (void)sim_connections_reset(world, receiver->number, sender->number, &count);
        if (count == 0) { /* It has not yet seen the end of the handshake. */
            sim_link_of(world, sender->number, receiver->number)->cuts++;
            (void)sim_connections_reset(world, sender->number, receiver->number, &count);
        }
        return;
    }
    sim_link_of(world, sender->number, receiver->number)->cuts++;
    sim_link_of(world, receiver->number, sender->number)->cuts++;
    sim_network_reset(world, sender->number, receiver->number, 0);
    sim_network_reset(world, receiver->number, sender->number, 0);
    sim_disturb(sender, world->now_ns);
    sim_disturb(receiver, world->now_ns);
    sim_fault_set(world, SIM_KIND_RESET, sender->number, receiver->number, true);
    sim_count_fault(world, "connection reset");
}

/* The script may have ended the process at the same instant, and then decides when it starts again. */
static void request_stop(struct sim_machine *machine)
{
    struct steps_machine *own = steps_of(machine);
    if (!machine->is_alive || machine->is_leaving || sim_member_stop(machine->world, machine->number)) {
        return;
    }
    own->needs_restart = true;
    own->stopping_life = machine->life;
    own->is_explored = true; /* A second fault may interrupt the shutdown. */
}

/* etcd's remedy for a failed bootstrap: remove the data of all members, and start again with a new token. */
static void wipe_members(struct sim_steps *steps)
{
    struct sim_world *world = steps->world;
    for (uint32_t number = 1; number <= world->member_count; number++) {
        struct sim_machine *member = world->machines[number];
        (void)snprintf(member->options.token, sizeof member->options.token, "after-wipe");
        member->as_member.boot.token = NULL;
        if (member->has_started) {
            (void)sim_member_crash(world, number);
            (void)sim_member_wipe(world, number);
            steps_of(member)->was_hit = true;
            steps_of(member)->needs_restart = true;
        }
    }
}

void steps_complete_fault(struct sim_steps *steps)
{
    assert(steps->phase == STEPS_INJECTED);
    enum sim_step_fault kind = steps->trial.faults[steps->injected_count - 1].kind;
    if (!steps->victim->is_alive && steps->victim->doom == SIM_DOOM_CRASH) {
        steps->victim->doom = SIM_DOOM_NONE; /* The script has ended it at the same instant. */
    }
    sim_machine_execute(steps->victim);
    if (kind == SIM_STEP_BLACKOUT) {
        cut_all_power(steps);
    } else if (kind == SIM_STEP_RESET) {
        steps_of(steps->reset_peer)->was_hit = true;
        reset_connections(steps->world, steps->victim, steps->reset_peer);
    } else if (kind == SIM_STEP_STOP) {
        request_stop(steps->victim);
    }
    steps->watcher.keep = SIM_KEEP_RANDOM;
    steps->watcher.tear = SIM_TEAR_NONE;
    if (steps->trial.wipes && steps->injected_count == steps->trial.fault_count) {
        wipe_members(steps);
    }
}
