/* A machine: one processor that does one thing at a time, two soft timers, and the
 * process on it.
 *
 *   arrival, tick, due, disk ──▶ free? ── yes ──▶ step ──▶ outbox ──▶ charged
 *                                  └── no ──▶ waits in order ──(free)──▶ step
 *
 * Fault model. A crash ends the process between two steps: its heap goes whole,
 * its page cache stays. A pause stops the processor: what arrives waits up to the
 * link's queue, time goes on; on resume the member is told the ticks up to the
 * pause and one more, for a tick that nobody was there to take is lost, and that
 * tick and what waited come in an order drawn from the machine's stream. A
 * stalled timer loses ticks likewise while everything else goes on. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/inside.h"

#include "core/kv/kv.h"
#include "sim/base/memory.h"
#include "sim/world/data/durations.h"
#include "sim/world/faults/record.h"

#include <assert.h>
#include <stdlib.h>

uint64_t sim_machine_now(const struct sim_machine *machine)
{
    return sim_clock_local(&machine->clock, machine->world->now_ns);
}

void sim_timer_set(struct sim_machine *machine, struct sim_soft_timer *timer, enum sim_item_kind kind,
                   uint64_t due_ns)
{
    timer->due_ns = due_ns;
    if (due_ns < timer->event_ns) {
        timer->event_ns = due_ns < machine->world->now_ns ? machine->world->now_ns : due_ns;
        sim_push(machine->world, timer->event_ns, kind, machine->number, NULL, machine->life);
    }
}

void sim_machine_later(struct sim_machine *machine, const struct sim_work *work)
{
    if (machine->work_count == machine->work_capacity) {
        uint32_t capacity = machine->work_capacity == 0 ? 16 : machine->work_capacity * 2;
        struct sim_work *bigger = sim_allocate(capacity * sizeof *bigger);
        for (uint32_t i = 0; i < machine->work_count; i++) {
            bigger[i] = machine->work[(machine->work_first + i) & (machine->work_capacity - 1)];
        }
        free(machine->work);
        machine->work = bigger;
        machine->work_capacity = capacity;
        machine->work_first = 0;
    }
    uint32_t slot = (machine->work_first + machine->work_count) & (machine->work_capacity - 1);
    machine->work[slot] = *work;
    machine->work_count++;
}

static struct sim_work work_pop(struct sim_machine *machine)
{
    assert(machine->work_count > 0);
    struct sim_work work = machine->work[machine->work_first];
    machine->work_first = (machine->work_first + 1) & (machine->work_capacity - 1);
    machine->work_count--;
    return work;
}

void sim_machine_drop_work(struct sim_machine *machine)
{
    while (machine->work_count > 0) {
        struct sim_work work = work_pop(machine);
        if (work.frame) {
            sim_frame_free(machine->world, work.frame);
        }
    }
    sim_stages_drop(machine);
    while (machine->outbox) {
        struct sim_frame *frame = machine->outbox;
        machine->outbox = frame->next;
        sim_frame_free(machine->world, frame);
    }
    machine->outbox_end = &machine->outbox;
    machine->as_member.woken = 0;
    machine->as_member.work_before_tick = 0;
}

static void tell(struct sim_machine *machine, uint64_t local_ns, uint64_t ticks)
{
    machine->as_member.ticks_told += ticks;
    machine->as_member.tick_next_local_ns =
        machine->as_member.tick_base_ns + (machine->as_member.ticks_told + 1) * machine->as_member.tick_ns;
    member_tick(machine->as_member.member, local_ns, ticks);
}

/* The ticks the member has not been told of yet. */
static void tell_ticks(struct sim_machine *machine, uint64_t local_ns)
{
    if (machine->as_member.early_ticks > 0) {
        uint64_t ticks = machine->as_member.early_ticks;
        machine->as_member.early_ticks = 0;
        tell(machine, local_ns, ticks);
    }
    if (machine->as_member.stalled_until_ns > machine->world->now_ns ||
        machine->as_member.work_before_tick > 0) {
        return;
    }
    sim_machine_unstall(machine);
    if (local_ns < machine->as_member.tick_next_local_ns) {
        return;
    }
    tell(machine, local_ns,
         (local_ns - machine->as_member.tick_base_ns) / machine->as_member.tick_ns -
             machine->as_member.ticks_told);
}

static uint64_t member_cost(struct sim_machine *machine, const struct member_work *before,
                            const struct member_work *after)
{
    const struct sim_cpu_options *cpu = &machine->world->options.cpu;
    uint64_t cost_ns = (after->messages - before->messages) * cpu->message_ns +
                       (after->entries - before->entries) * cpu->entry_ns +
                       (after->requests - before->requests) * cpu->request_ns;
    return cost_ns * machine->slow_thousandths / SIM_USUAL_PACE;
}

/* Carry out what the step recorded, in order. */
static void flush(struct sim_machine *machine)
{
    while (machine->outbox) {
        struct sim_frame *frame = machine->outbox;
        machine->outbox = frame->next;
        sim_network_send(machine->world, frame);
    }
    machine->outbox_end = &machine->outbox;
    if (machine->disk) {
        sim_disk_settle(machine->disk);
    }
    if (machine->doom != SIM_DOOM_NONE) {
        sim_machine_execute(machine);
    } else if (machine->is_stopping) {
        sim_machine_end(machine, SIM_DOOM_NONE, false);
    }
}

static void step_client(struct sim_machine *machine, const struct sim_work *work, uint64_t local_ns)
{
    machine->is_in_step = true;
    if (work->kind == SIM_WORK_FRAME) {
        sim_machine_receive(machine, work->frame, local_ns);
    } else {
        assert(work->kind == SIM_WORK_DUE);
        sim_client_due(machine);
    }
    machine->is_in_step = false;
    flush(machine);
    sim_completions_run(machine->world);
}

/* Whoever asks to be woken at once, again and again, holds up the time of all others. */
static void count_step(struct sim_machine *machine)
{
    enum { STEPS_AT_ONCE = 1000000 };
    struct sim_world *world = machine->world;
    if (machine->stepped_ns != world->now_ns) {
        machine->stepped_ns = world->now_ns;
        machine->steps_then = 0;
    }
    if (++machine->steps_then == STEPS_AT_ONCE) {
        check_violate(world->check, CHECK_ASSERTION, world->now_ns, machine->number,
                      "%s is in a livelock: %d steps without simulated time advancing", machine->name,
                      STEPS_AT_ONCE);
    }
}

static void step(struct sim_machine *machine, const struct sim_work *work)
{
    uint64_t local_ns = sim_machine_now(machine);
    count_step(machine);
    if (!sim_is_member(machine)) {
        step_client(machine, work, local_ns);
        return;
    }
    const struct sim_target *target = machine->world->target;
    struct member_work before = *member_get_work(machine->as_member.member);
    enum host_stage stage = HOST_STAGE_COUNT;
    if ((machine->as_member.slow_stages | machine->as_member.busy_stages) != 0) {
        stage = sim_stage_of(machine, work);
    }
    machine->is_in_step = true;
    if (stage == HOST_RAFT ||
        ((machine->as_member.slow_stages | machine->as_member.busy_stages) & 1u << HOST_RAFT) == 0) {
        tell_ticks(machine, local_ns);
    }
    if (machine->as_member.work_before_tick > 0) {
        machine->as_member.work_before_tick--;
    }
    switch (work->kind) {
    case SIM_WORK_FRAME:
        sim_machine_receive(machine, work->frame, local_ns);
        break;
    case SIM_WORK_TICK:
        break; /* Told above. */
    case SIM_WORK_DUE:
        target->due(machine, local_ns);
        break;
    case SIM_WORK_DISK:
        sim_platter_done(machine, work->token);
        target->disk_done(machine, work->token, (enum disk_status)work->value);
        break;
    case SIM_WORK_STAGE:
        machine->as_member.woken &= ~(1u << work->value);
        target->stage(machine, local_ns, (enum host_stage)work->value);
        break;
    }
    machine->is_in_step = false;
    uint64_t cost_ns = member_cost(machine, &before, member_get_work(machine->as_member.member));
    if (work->kind == SIM_WORK_STAGE && work->value == HOST_APPLY && sim_data_apply_ns(machine) > cost_ns) {
        cost_ns = sim_data_apply_ns(machine);
    }
    if (machine->busy_until_ns < machine->world->now_ns) { /* It is later after a cold read. */
        machine->busy_until_ns = machine->world->now_ns;
    }
    machine->busy_until_ns += cost_ns;
    if (machine->slow_thousandths > SIM_USUAL_PACE) {
        sim_fault_note_slowed_work(machine, machine->busy_until_ns);
    }
    sim_stage_charge(machine, stage, cost_ns);
    flush(machine);
}

static bool is_standing(const struct sim_machine *machine)
{
    const struct sim_target *target = machine->world->target;
    return target->is_blocked && target->is_blocked(machine);
}

/* A core that writes and waits takes nothing meanwhile but word from its disk: that comes to the
 * front. false: there is none. */
static bool put_disk_first(struct sim_machine *machine)
{
    uint32_t mask = machine->work_capacity - 1;
    uint32_t place = 0;
    while (place < machine->work_count &&
           machine->work[(machine->work_first + place) & mask].kind != SIM_WORK_DISK) {
        place++;
    }
    if (place == machine->work_count) {
        return false;
    }
    const struct sim_work disk = machine->work[(machine->work_first + place) & mask];
    for (; place > 0; place--) {
        machine->work[(machine->work_first + place) & mask] =
            machine->work[(machine->work_first + place - 1) & mask];
    }
    machine->work[machine->work_first] = disk;
    return true;
}

static struct sim_work *work_at(struct sim_machine *machine, uint32_t place)
{
    assert(place < machine->work_count);
    return &machine->work[(machine->work_first + place) & (machine->work_capacity - 1)];
}

static bool is_from_new_leader(const struct sim_frame *frame, raft_term term)
{
    if (!frame || !frame->message || frame->message->kind != WIRE_RAFT) {
        return false;
    }
    const struct raft_message *raft = &frame->message->raft;
    return raft->term > term && (raft->type == RAFT_MSG_APP || raft->type == RAFT_MSG_HEARTBEAT);
}

static bool is_write(const struct sim_frame *frame)
{
    if (!frame || !frame->message || frame->message->kind != WIRE_REQUEST) {
        return false;
    }
    const struct wire_request *request = &frame->message->request;
    return request->kind == WIRE_LEASE_GRANT || request->kind == WIRE_LEASE_REVOKE ||
           request->kind == WIRE_COMPACT || (request->kind == WIRE_KV && !kv_is_read_only(&request->op));
}

static bool ends_client_connection(const struct sim_world *world, const struct sim_frame *frame)
{
    return frame && world->machines[frame->from]->role == SIM_ROLE_CLIENT &&
           (frame->is_reset || frame->message->kind == WIRE_GOODBYE);
}

void sim_machine_defer_writes(struct sim_machine *machine)
{
    struct raft_status_report report;
    member_get_report(machine->as_member.member, &report);
    uint32_t end = 0;
    while (end < machine->work_count &&
           !is_from_new_leader(work_at(machine, end)->frame, report.hard_state.term)) {
        end++;
    }
    if (end == machine->work_count) {
        return;
    }

    struct sim_work *deferred = sim_allocate((end + 1) * sizeof *deferred);
    uint32_t count = 0;
    for (uint32_t place = 0; place <= end; place++) {
        const struct sim_work work = *work_at(machine, place);
        /* A connection must not end before its writes are read. */
        if (is_write(work.frame) || (count > 0 && ends_client_connection(machine->world, work.frame))) {
            deferred[count++] = work;
        } else {
            *work_at(machine, place - count) = work;
        }
    }
    for (uint32_t i = 0; i < count; i++) {
        *work_at(machine, end + 1 - count + i) = deferred[i];
    }
    free(deferred);
}

/* Do what can be done now; come back when the processor is free. */
static void run(struct sim_machine *machine)
{
    struct sim_world *world = machine->world;
    while (machine->work_count > 0 && machine->is_alive && !machine->is_paused) {
        if (is_standing(machine) && !put_disk_first(machine)) {
            return;
        }
        if (machine->busy_until_ns > world->now_ns) {
            if (machine->cpu_event_ns == UINT64_MAX) {
                machine->cpu_event_ns = machine->busy_until_ns;
                sim_push(world, machine->busy_until_ns, SIM_ITEM_CPU, machine->number, NULL, machine->life);
            }
            return;
        }
        struct sim_work work = work_pop(machine);
        if (!sim_stage_holds(machine, &work)) {
            step(machine, &work);
        }
    }
}

void sim_machine_cpu(struct sim_machine *machine)
{
    machine->cpu_event_ns = UINT64_MAX;
    run(machine);
}

void sim_machine_stage(struct sim_machine *machine)
{
    if (!machine->is_paused) {
        sim_stages_look(machine);
        run(machine);
    }
}

void sim_machine_begin(struct sim_machine *machine)
{
    flush(machine);
    run(machine);
}

void sim_machine_input(struct sim_machine *machine, const struct sim_work *work)
{
    bool is_free =
        machine->work_count == 0 && !machine->is_paused && machine->busy_until_ns <= machine->world->now_ns;
    if (!is_free || is_standing(machine)) {
        sim_machine_later(machine, work);
    } else if (!sim_stage_holds(machine, work)) {
        step(machine, work);
    }
    run(machine);
}

void sim_machine_timer(struct sim_machine *machine, enum sim_item_kind kind)
{
    struct sim_soft_timer *timer =
        kind == SIM_ITEM_TICK ? &machine->as_member.tick_timer : &machine->due_timer;
    uint64_t now_ns = machine->world->now_ns;
    if (timer->event_ns != now_ns) {
        return; /* An older event, overtaken by an earlier one. */
    }
    timer->event_ns = UINT64_MAX;
    if (timer->due_ns > now_ns) {
        if (timer->due_ns != UINT64_MAX) {
            sim_timer_set(machine, timer, kind, timer->due_ns);
        }
        return;
    }
    timer->due_ns = UINT64_MAX;
    struct sim_work work = {.kind = kind == SIM_ITEM_TICK ? SIM_WORK_TICK : SIM_WORK_DUE};
    if (!machine->is_paused) {
        sim_machine_input(machine, &work);
    } else if (kind == SIM_ITEM_DUE) {
        sim_machine_later(machine, &work); /* A tick is lost, an instant only comes late. */
    }
}
