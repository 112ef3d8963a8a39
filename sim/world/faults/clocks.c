/* The faults of a machine's clock. sim/world/clock.h has their model. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/faults/clocks.h"

#include "sim/check/clocks.h"
#include "sim/world/faults/degrees.h"
#include "sim/world/faults/record.h"
#include "sim/world/faults/text.h"
#include "sim/world/faults/turns.h"
#include "sim/world/inside.h"

void sim_machine_report_clock(struct sim_machine *machine)
{
    struct sim_world *world = machine->world;
    sim_amounts_note_clock(machine);
    sim_degrees_note_clock(machine);
    if (sim_is_member(machine)) {
        check_clocks_set(world->check, world->now_ns, machine->number, machine->clock.drift_ppm,
                         machine->clock.frozen_until_ns);
    }
}

/* Timers are set to true instants, so they must follow the clock. */
static void clock_changed(struct sim_machine *machine, const char *words)
{
    struct sim_world *world = machine->world;
    sim_emit_words(world, SIM_EVENT_CLOCK, machine->number, NULL, "", words);
    world->recorder.span_ns = 0;
    sim_machine_report_clock(machine);
    sim_cover(machine, SIM_FAULT_CLOCK);
    sim_machine_changed(machine, SIM_CHANGE_CLOCK);
    bool has_timers = !machine->disk || sim_world_can(world, SIM_CAN_INTERNALS);
    if (has_timers && machine->is_alive && !machine->is_paused) {
        if (sim_is_member(machine)) {
            sim_timer_set(machine, &machine->as_member.tick_timer, SIM_ITEM_TICK, world->now_ns);
        }
        sim_timer_set(machine, &machine->due_timer, SIM_ITEM_DUE, world->now_ns);
    }
}

struct sim_drift sim_machine_drift_of(struct sim_world *world, sim_machine_number number)
{
    return (struct sim_drift){.ppm = sim_machine_at(world, number)->clock.drift_ppm,
                              .is_fault = sim_fault_is_set(world, SIM_KIND_DRIFT, number, 0)};
}

void sim_machine_set_drift(struct sim_world *world, sim_machine_number number, struct sim_drift drift)
{
    struct sim_machine *machine = sim_machine_at(world, number);
    sim_clock_set_drift(&machine->clock, world->now_ns, drift.ppm);
    sim_turn_see_drift(world, number);
    sim_fault_set(world, SIM_KIND_DRIFT, number, 0, drift.is_fault);

    char words[SIM_FAULT_WORDS];
    sim_drift_words(drift.ppm, words);
    clock_changed(machine, words);
}

const char *sim_machine_drift(struct sim_world *world, sim_machine_number number, int64_t drift_ppm)
{
    sim_machine_set_drift(world, number, (struct sim_drift){.ppm = drift_ppm, .is_fault = drift_ppm != 0});
    return NULL;
}

const char *sim_machine_freeze(struct sim_world *world, sim_machine_number number, uint64_t duration_ns)
{
    struct sim_machine *machine = sim_machine_at(world, number);
    sim_clock_freeze(&machine->clock, world->now_ns, duration_ns);
    char words[SIM_FAULT_WORDS];
    sim_fault_begin_for(machine, SIM_KIND_FREEZE, duration_ns);
    sim_shift_words("clock freezes for", (int64_t)duration_ns, words);
    clock_changed(machine, words);
    return NULL;
}

const char *sim_machine_skew(struct sim_world *world, sim_machine_number number, int64_t skew_ns)
{
    struct sim_machine *machine = sim_machine_at(world, number);
    sim_fault_set(world, SIM_KIND_SKEW, number, 0, skew_ns != machine->clock.wall_offset_ns);
    int64_t jump_ns = skew_ns - machine->clock.wall_offset_ns;
    machine->clock.wall_offset_ns = skew_ns;
    char words[SIM_FAULT_WORDS];
    sim_shift_words("wall clock is off by", skew_ns, words);
    world->recorder.span_ns = jump_ns;
    clock_changed(machine, words);
    return NULL;
}

const char *sim_machine_jump(struct sim_world *world, sim_machine_number number, int64_t jump_ns)
{
    struct sim_machine *machine = sim_machine_at(world, number);
    sim_fault_set(world, SIM_KIND_SKEW, number, 0, jump_ns != 0);
    machine->clock.wall_offset_ns += jump_ns; /* The wall clock only: no member asks it. */
    char words[SIM_FAULT_WORDS];
    sim_shift_words("wall clock jumps by", jump_ns, words);
    world->recorder.span_ns = jump_ns;
    clock_changed(machine, words);
    return NULL;
}
