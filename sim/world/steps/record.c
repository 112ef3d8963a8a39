/* Numbers the steps of a run, lists them, and finds the one that a trial names.
 *
 * Numbers must not depend on whether the run lists its steps, nor on a fault that lies ahead. So every run counts
 * all steps, and only their description is left out where nothing needs it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/steps/state.h"

#include "core/base/hash.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/world/disk/chosen_files.h"
#include "sim/world/disk/strict.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

static bool has_steps(const struct sim_machine *machine)
{
    return sim_is_member(machine) || machine->role == SIM_ROLE_APPLICATION;
}

struct sim_machine *steps_next_machine(const struct sim_steps *steps, struct sim_machine *machine)
{
    do {
        machine = sim_machine_next(steps->world, machine);
    } while (machine && !has_steps(machine));
    return machine;
}

/* --- the list --- */

static bool is_listed(const struct sim_machine *machine)
{
    const struct sim_steps *steps = machine->world->steps;
    return steps->log->is_listing && steps->injected_count == steps->trial.fault_count &&
           steps_of(machine)->is_explored;
}

static void list(struct sim_step_log *log, const struct sim_step *step)
{
    if (log->count == SIM_STEP_COUNT_MAX) {
        log->has_overflowed = true;
        return;
    }
    log->steps = sim_grow(log->steps, &log->capacity, log->count + 1, sizeof *step);
    log->steps[log->count++] = *step;
}

static void add_state(struct sim_step_state *state, const struct sim_machine *machine)
{
    const struct steps_machine *own = steps_of(machine);
    struct sim_disk_version disk = sim_disk_version_of(machine->disk);
    /* A shared volume counts as changed and unsynced at each of its steps, so that none of them is merged. */
    uint64_t epoch = base_hash_u64(base_hash_u64(1, machine->life), own->shared_count);
    state->disk.cached = base_hash_u64(base_hash_u64(state->disk.cached, epoch), disk.cached);
    state->disk.durable = base_hash_u64(base_hash_u64(state->disk.durable, epoch), disk.durable);
    state->disk.names += disk.names;
    state->disk.unsynced_names += disk.unsynced_names + (own->shared_count > 0);
    state->disk.unsynced_writes += disk.unsynced_writes + (own->shared_count > 0);
    state->disk.ext4_unsynced_names += disk.ext4_unsynced_names;
    state->output_count += own->output_count;
}

static void take_states(const struct sim_machine *machine, struct sim_step_state states[SIM_SCOPE_COUNT])
{
    add_state(&states[SIM_SCOPE_MACHINE], machine);
    for (struct sim_machine *other = NULL; (other = steps_next_machine(machine->world->steps, other));) {
        if (other->role == machine->role) {
            add_state(&states[SIM_SCOPE_ALL], other);
        }
    }
}

static bool can_stop(const struct sim_machine *machine)
{
    const struct sim_step_host *host = machine->world->target->steps;
    bool is_in_tool = host && steps_of(machine)->restore.file.data && host->is_restoring(machine);
    return machine->is_alive && !machine->is_leaving && !machine->is_paused && !is_in_tool;
}

static void begin_step(const struct sim_machine *machine, enum sim_step_kind kind, struct sim_step *step)
{
    struct steps_machine *own = steps_of(machine);
    uint32_t *count = kind == SIM_STEP_TRANSFER ? &own->transfer_count : &own->step_count;
    *step = (struct sim_step){.kind = kind,
                              .number = ++*count,
                              .time_ns = machine->world->now_ns,
                              .event = machine->world->steps->event,
                              .is_member = sim_is_member(machine),
                              .is_running = kind != SIM_STEP_END || machine->is_alive,
                              .can_stop = kind != SIM_STEP_TRANSFER && can_stop(machine)};
    static_assert(sizeof step->machine == sizeof machine->name, "a name fits");
    memcpy(step->machine, machine->name, sizeof step->machine);
}

/* --- changes of disks --- */

/* The machine whose program changes the disk, which may be a shared one; or NULL. */
static struct sim_machine *find_writer(const struct sim_steps *steps, const struct sim_disk *disk)
{
    const struct sim_step_host *host = steps->world->target->steps;
    for (struct sim_machine *machine = NULL; (machine = steps_next_machine(steps, machine));) {
        if (host ? host->is_in_call(machine) : machine->disk == disk) {
            return machine;
        }
    }
    return NULL;
}

static void describe(struct steps_request *request, struct sim_disk *disk,
                     const struct sim_disk_change *change)
{
    const struct sim_step_host *host = request->machine->world->target->steps;
    struct sim_step *step = &request->step;
    const char *name = change->file != 0 ? sim_disk_name(disk, change->file) : change->name;
    (void)snprintf(step->call, sizeof step->call, "%s", change->verb);
    (void)snprintf(step->subject, sizeof step->subject, "%s", name[0] != '\0' ? name : ".");
    if (host) {
        host->describe(request->machine, request->is_listed, step);
    }
    if (change->new_name) {
        const char *slash = strrchr(change->new_name, '/');
        sim_text_append(step->subject, sizeof step->subject, " to %s", slash ? slash + 1 : change->new_name);
    }
}

static uint32_t new_ticket(struct sim_steps *steps)
{
    for (uint32_t slot = 0; slot < steps->request_count; slot++) {
        if (!steps->requests[slot].machine) {
            return slot + 1;
        }
    }
    steps->requests = sim_grow(steps->requests, &steps->request_capacity, steps->request_count + 1,
                               sizeof *steps->requests);
    return ++steps->request_count;
}

static uint32_t on_request(void *context, struct sim_disk *disk, const struct sim_disk_change *change)
{
    struct sim_steps *steps = context;
    if (steps->world->now_ns >= steps->faulty_until_ns) {
        steps_end_disk_fault(steps);
    }
    struct sim_machine *machine = find_writer(steps, disk);
    if (!machine || steps->is_settling) {
        return 0;
    }
    uint32_t ticket = new_ticket(steps);
    struct steps_request *request = &steps->requests[ticket - 1];
    request->machine = machine;
    request->is_listed = is_listed(machine);
    begin_step(machine, change->is_sync ? SIM_STEP_SYNC : SIM_STEP_CHANGE, &request->step);
    /* The sync of a shared volume follows one of the machine's own disk, which gives the result. */
    request->step.can_fail = disk == machine->disk || sim_disk_has_carrier(disk) || !change->is_sync;
    request->step.page_count = change->page_count;
    steps_of(machine)->needs_end |= steps_of(machine)->is_explored;
    if (steps->needs_names || request->is_listed || steps_fault_at(steps, &request->step)) {
        describe(request, disk, change);
    }
    steps_name(machine, &request->step);
    const struct sim_trial_fault *fault = steps_fault_at(steps, &request->step);
    if (fault && !sim_step_fault_kills(fault->kind)) {
        steps_inject(machine, disk, &request->step);
    }
    return ticket;
}

static void maybe_kill(struct sim_machine *machine, const struct sim_step *step, bool is_before)
{
    const struct sim_trial_fault *fault = steps_fault_at(machine->world->steps, step);
    if (fault && sim_step_fault_kills(fault->kind) && fault->is_before == is_before) {
        steps_inject(machine, NULL, step);
    }
}

static bool on_before(void *context, struct sim_disk *disk, uint32_t ticket)
{
    struct sim_steps *steps = context;
    struct steps_request *request = &steps->requests[ticket - 1];
    assert(request->machine);
    if (request->is_listed) {
        request->used_bytes = sim_disk_used_bytes(disk);
        take_states(request->machine, request->step.before);
    }
    maybe_kill(request->machine, &request->step, true);
    return steps->phase != STEPS_INJECTED || request->machine->doom == SIM_DOOM_NONE;
}

static void on_after(void *context, struct sim_disk *disk, uint32_t ticket)
{
    struct sim_steps *steps = context;
    struct steps_request *request = &steps->requests[ticket - 1];
    struct sim_machine *machine = request->machine;
    struct sim_step *step = &request->step;
    steps_of(machine)->shared_count += disk != machine->disk;
    if (request->is_listed && is_listed(machine)) {
        step->time_ns = steps->world->now_ns;
        step->takes_space = step->kind == SIM_STEP_CHANGE && sim_disk_used_bytes(disk) > request->used_bytes;
        take_states(machine, step->after);
        list(steps->log, step);
    }
    maybe_kill(machine, step, false);
    request->machine = NULL;
}

void sim_steps_add_disk(struct sim_machine *machine)
{
    sim_disk_watch(machine->disk, &machine->world->steps->watcher);
}

/* --- transfers --- */

static bool add_transfer_kind(struct sim_steps *steps, uint64_t hash)
{
    for (uint32_t i = 0; i < steps->transfer_count; i++) {
        if (steps->transfers[i] == hash) {
            return false;
        }
    }
    steps->transfers =
        sim_grow(steps->transfers, &steps->transfer_capacity, steps->transfer_count + 1, sizeof hash);
    steps->transfers[steps->transfer_count++] = hash;
    return true;
}

void sim_steps_note_output(struct sim_machine *machine, sim_machine_number peer, const char *kind)
{
    struct sim_steps *steps = machine->world->steps;
    struct sim_machine *receiver = peer != 0 ? sim_machine_find(steps->world, peer) : NULL;
    if (!has_steps(machine) || !receiver || receiver == machine) {
        return;
    }
    steps_of(machine)->output_count++;
    if (!kind || receiver->role != machine->role || !receiver->is_alive ||
        sim_is_cut(steps->world, machine->number, peer)) {
        return;
    }
    bool is_explored = steps_of(machine)->is_explored || steps_of(receiver)->is_explored;
    if (!is_explored || !add_transfer_kind(steps, base_hash_bytes(machine->number, base_bytes_of(kind)))) {
        return;
    }
    struct sim_step step;
    begin_step(machine, SIM_STEP_TRANSFER, &step);
    (void)snprintf(step.call, sizeof step.call, "send");
    (void)snprintf(step.subject, sizeof step.subject, "%.150s to %s", kind, receiver->name);
    if (is_listed(machine) || is_listed(receiver)) {
        list(steps->log, &step);
    }
    steps_name(machine, &step);
    if (steps_fault_at(steps, &step)) {
        steps->reset_peer = receiver;
        steps_inject(machine, NULL, &step);
    }
}

/* --- explored parts --- */

void steps_end_part(struct sim_steps *steps, enum sim_role role)
{
    for (struct sim_machine *machine = NULL; (machine = steps_next_machine(steps, machine));) {
        struct steps_machine *own = steps_of(machine);
        if (machine->role != role) {
            continue;
        }
        if (own->needs_end) {
            struct sim_step step;
            begin_step(machine, SIM_STEP_END, &step);
            if (is_listed(machine)) {
                take_states(machine, step.before);
                list(steps->log, &step);
            }
            steps_name(machine, &step);
            const struct sim_trial_fault *fault = steps_fault_at(steps, &step);
            if (fault && fault->kind == SIM_STEP_STOP) {
                steps_inject(machine, NULL, &step);
            }
            maybe_kill(machine, &step, true);
        }
        own->needs_end = false;
        own->is_explored = false;
    }
}

static void explore_all(struct sim_steps *steps, bool is_explored)
{
    for (size_t slot = 0; slot < sizeof steps->machines / sizeof steps->machines[0]; slot++) {
        steps->machines[slot].is_explored = is_explored;
        steps->machines[slot].needs_end = false;
    }
}

void sim_steps_close(struct sim_world *world)
{
    struct sim_steps *steps = world->steps;
    if (!steps || steps->injected_count > 0) {
        return; /* After a fault, the explored part is its recovery. */
    }
    steps->has_marked_part = true;
    steps_end_part(steps, SIM_ROLE_MEMBER);
    steps_end_part(steps, SIM_ROLE_APPLICATION);
    explore_all(steps, false);
}

void sim_steps_open(struct sim_world *world, const sim_machine_number *machines, uint32_t count)
{
    struct sim_steps *steps = world->steps;
    if (!steps || steps->injected_count > 0) {
        return;
    }
    if (steps->has_marked_part) {
        sim_steps_close(world);
    } else { /* All that came before was the set-up. */
        steps->missed.other_count = 0;
        steps->log->count = 0;
        steps->log->has_overflowed = false;
        /* Under strict names, a data directory whose parent was never synced would fail every step alike. */
        for (const struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
            if (machine->disk) {
                sim_disk_forgive_names(machine->disk);
            }
        }
    }
    for (uint32_t slot = 0; slot < steps->request_count; slot++) {
        steps->requests[slot].is_listed = false;
    }
    steps->has_marked_part = true;
    steps->transfer_count = 0;
    explore_all(steps, count == 0);
    for (uint32_t i = 0; i < count; i++) {
        steps_of(sim_machine_at(world, machines[i]))->is_explored = true;
    }
}

/* --- a run --- */

void sim_steps_begin(struct sim_world *world, const struct sim_trial *trial, struct sim_step_log *log)
{
    assert(!world->steps);
    struct sim_steps *steps = sim_allocate(sizeof *steps);
    world->steps = steps;
    steps->world = world;
    steps->trial = *trial;
    steps->log = log ? log : &steps->own_log;
    free(steps->log->steps); /* A run that has found a busy loop starts again. */
    *steps->log = (struct sim_step_log){.is_listing = steps->log->is_listing};
    steps->watcher = (struct sim_disk_watcher){.context = steps,
                                               .requested = on_request,
                                               .before = on_before,
                                               .after = on_after};
    explore_all(steps, true);
    for (struct sim_machine *machine = NULL; (machine = steps_next_machine(steps, machine));) {
        sim_steps_add_disk(machine);
    }
}

void sim_steps_switch(struct sim_world *world, const struct sim_trial *trial)
{
    assert(world->steps->injected_count == 0);
    world->steps->trial = *trial;
}

void sim_steps_free(struct sim_world *world)
{
    struct sim_steps *steps = world->steps;
    for (struct sim_machine *machine = NULL; (machine = steps_next_machine(steps, machine));) {
        sim_disk_watch(machine->disk, NULL);
        free((void *)(uintptr_t)steps_of(machine)->restore.file.data);
    }
    free(steps->requests);
    free(steps->transfers);
    free(steps->missed.others);
    free(steps);
    world->steps = NULL;
}
