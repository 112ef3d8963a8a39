/* Takes a trial from its fault to the final checks: see the phases in state.h.
 *
 * The script was written without the fault. It therefore waits while a machine is down, and the world heals only
 * after the recovery, which a second fault may have to interrupt. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/steps/state.h"

#define DOWN_NS (100 * STEPS_MILLISECOND) /* As with systemd's RestartSec. */
#define SHUTDOWN_NS (10 * STEPS_SECOND)   /* Then SIGKILL follows, as with `docker stop`. */
#define POLL_NS (50 * STEPS_MILLISECOND)
/* Nothing says when an application has recovered, or when a process has finished with a disk error. */
#define APPLICATION_RECOVERY_NS (5 * STEPS_SECOND)
#define ERROR_HANDLING_NS (2 * STEPS_SECOND)
/* A member that fails soon after its recovery must get that far, even if the script has ended early. */
#define AFTER_EARLY_END_NS (10 * STEPS_SECOND)

/* After this the final checks begin, which have a longer deadline of their own. */
enum { RECOVERY_ELECTIONS = 10 };

void steps_enter(struct sim_steps *steps, enum steps_phase phase)
{
    steps->phase = phase;
    steps->phase_ns = steps->world->now_ns;
}

static void wake(void *context)
{
    (void)context;
}

/* An idle world would otherwise jump past a deadline, or have no event left. */
static void keep_awake(struct sim_steps *steps)
{
    if (steps->wake_ns <= steps->world->now_ns) {
        steps->wake_ns = steps->world->now_ns + POLL_NS;
        (void)sim_world_at(steps->world, steps->wake_ns, wake, NULL);
    }
}

static bool is_overdue(const struct sim_world *world, uint64_t since_ns)
{
    return world->now_ns - since_ns >= RECOVERY_ELECTIONS * world->options.cluster.election_ns;
}

static bool is_any_down(const struct sim_steps *steps)
{
    for (struct sim_machine *machine = NULL; (machine = steps_next_machine(steps, machine));) {
        if (steps_of(machine)->needs_restart) {
            return true;
        }
    }
    return false;
}

static bool has_given_up(const struct sim_machine *machine)
{
    if (machine->is_alive || !machine->has_started || machine->is_wiped ||
        machine->killed_by != SIM_DOOM_NONE || machine->is_leaving) {
        return false;
    }
    return sim_is_member(machine) ? machine->end != MEMBER_END_REMOVED : machine->as_app.status != 0;
}

/* A process may exit on a disk error. The table of exits has decided whether it had a reason. */
static void notice_exits(struct sim_steps *steps)
{
    for (struct sim_machine *machine = NULL; (machine = steps_next_machine(steps, machine));) {
        struct steps_machine *own = steps_of(machine);
        if (own->failed_life == 0 || (machine->is_alive && machine->life == own->failed_life)) {
            continue;
        }
        own->failed_life = 0;
        if (has_given_up(machine)) {
            own->needs_restart = true;
            steps_enter(steps, STEPS_DOWN);
        }
    }
}

/* Returns true while a process that the trial has asked to stop still runs. Its time down begins when it ends. */
static bool await_shutdowns(struct sim_steps *steps)
{
    for (struct sim_machine *machine = NULL; (machine = steps_next_machine(steps, machine));) {
        struct steps_machine *own = steps_of(machine);
        if (own->stopping_life == 0) {
            continue;
        }
        if (machine->is_alive && machine->life == own->stopping_life) {
            if (steps->world->now_ns - steps->phase_ns < SHUTDOWN_NS) {
                return true;
            }
            (void)sim_member_crash(steps->world, machine->number);
        }
        own->stopping_life = 0;
        steps_enter(steps, STEPS_DOWN);
    }
    return false;
}

static void begin_recovery(struct sim_steps *steps)
{
    steps_enter(steps, STEPS_RECOVERING);
    steps->transfer_count = 0;
    for (struct sim_machine *machine = NULL; (machine = steps_next_machine(steps, machine));) {
        steps_of(machine)->is_explored = steps_of(machine)->was_hit;
    }
    /* A core writes as it starts, so the second fault can fall inside this loop. */
    for (struct sim_machine *machine = NULL; (machine = steps_next_machine(steps, machine));) {
        if (steps_of(machine)->needs_restart && steps->phase == STEPS_RECOVERING) {
            steps_restart(machine);
        }
    }
}

static bool has_recovered(const struct sim_steps *steps, const struct sim_machine *machine)
{
    uint64_t elapsed_ns = steps->world->now_ns - steps->phase_ns;
    if (!machine->is_alive || !steps_of(machine)->was_hit) {
        return true;
    }
    if (!sim_is_member(machine)) {
        return elapsed_ns >= APPLICATION_RECOVERY_NS;
    }
    if (steps_of(machine)->failed_life != 0 && elapsed_ns < ERROR_HANDLING_NS) {
        return false;
    }
    return steps_is_serving(machine) || is_overdue(steps->world, steps->phase_ns);
}

static void maybe_end_recovery(struct sim_steps *steps)
{
    for (struct sim_machine *machine = NULL; (machine = steps_next_machine(steps, machine));) {
        if (!has_recovered(steps, machine)) {
            return;
        }
    }
    steps_enter(steps, STEPS_QUIET);
    steps->has_recovered_once = true;
    if (sim_is_member(steps->victim) && steps_is_serving(steps->victim)) {
        steps->log->has_failed_bootstrap = false;
    }
    steps_end_part(steps, SIM_ROLE_MEMBER);
    steps_end_part(steps, SIM_ROLE_APPLICATION);
}

static void complete_fault(struct sim_steps *steps)
{
    if (steps->phase != STEPS_INJECTED) {
        return;
    }
    steps_complete_fault(steps);
    if (is_any_down(steps)) {
        steps_enter(steps, STEPS_DOWN);
    } else {
        begin_recovery(steps);
    }
    keep_awake(steps);
}

bool sim_steps_advance(struct sim_world *world)
{
    struct sim_steps *steps = world->steps;
    steps->event = world->event_count;
    if (steps->injected_count == 0) {
        return true;
    }
    complete_fault(steps);
    notice_exits(steps);
    steps_notice_finished_procedures(steps);
    if (world->now_ns >= steps->faulty_until_ns || steps->phase == STEPS_DOWN) {
        steps_end_disk_fault(steps);
    }
    bool is_down = steps->phase == STEPS_DOWN && !await_shutdowns(steps);
    if (is_down && world->now_ns - steps->phase_ns >= DOWN_NS) {
        begin_recovery(steps);
    } else if (steps->phase == STEPS_RECOVERING && world->now_ns >= steps->wake_ns) {
        maybe_end_recovery(steps);
    }
    complete_fault(steps);
    if (steps->phase != STEPS_QUIET) {
        keep_awake(steps);
    }
    return steps->phase != STEPS_DOWN;
}

bool sim_steps_have_listed_recovery(const struct sim_world *world)
{
    return world->steps->log->is_listing && world->steps->has_recovered_once;
}

void sim_steps_note_early_end(struct sim_world *world)
{
    world->steps->has_ended_early = true;
}

/* A process that has survived a disk error may have ignored it. That shows only once the page cache is gone. */
static void reboot_survivors(struct sim_steps *steps)
{
    struct sim_world *world = steps->world;
    for (struct sim_machine *machine = NULL; (machine = steps_next_machine(steps, machine));) {
        struct steps_machine *own = steps_of(machine);
        if (own->failed_life == 0 || !machine->is_alive) {
            continue;
        }
        own->failed_life = 0;
        own->must_repeat = false;
        own->needs_restart = true;
        steps->watcher.keep = SIM_KEEP_NONE;
        if (sim_is_member(machine) && sim_world_can(world, SIM_CAN_POWER_LOSS)) {
            (void)sim_member_power_off(world, machine->number);
        } else {
            (void)sim_member_crash(world, machine->number);
        }
        steps->watcher.keep = SIM_KEEP_RANDOM;
        steps_enter(steps, STEPS_DOWN);
        keep_awake(steps);
    }
}

/* Ends the explored part of a role. Returns false if that has started another recovery. */
static bool finish(struct sim_steps *steps, enum sim_role role)
{
    reboot_survivors(steps);
    steps_end_part(steps, role);
    complete_fault(steps);
    return steps->phase == STEPS_QUIET;
}

/* A restarted application starts its work again, so it gets back the time that it has lost. Services need
 * none of this, because their supervisor awaits their recovery. */
static bool is_any_catching_up(const struct sim_steps *steps)
{
    for (struct sim_machine *machine = NULL; (machine = steps_next_machine(steps, machine));) {
        const struct steps_machine *own = steps_of(machine);
        uint64_t deadline_ns = steps->script_end_ns + own->lost_ns + APPLICATION_RECOVERY_NS;
        if (machine->is_alive && own->lost_ns > 0 && own->restarted_life == machine->life &&
            steps->world->now_ns < deadline_ns) {
            return true;
        }
    }
    return false;
}

/* Healing ends the applications. The members' steps go on, because healing may restart them. */
bool sim_steps_may_heal(struct sim_world *world)
{
    struct sim_steps *steps = world->steps;
    if (!steps) {
        return true;
    }
    steps->healed_ns = world->now_ns;
    if (steps->script_end_ns == 0 || steps->phase == STEPS_DOWN) {
        steps->script_end_ns = world->now_ns;
    }
    if (is_any_catching_up(steps)) {
        keep_awake(steps);
        return false;
    }
    return steps->phase == STEPS_QUIET && finish(steps, SIM_ROLE_APPLICATION);
}

/* A member may rightly refuse to start while the one that the fault hit is down, so it gets a second attempt. */
static void retry_starts(struct sim_steps *steps)
{
    for (uint32_t number = 1; number <= steps->world->member_count; number++) {
        struct sim_machine *member = steps->world->machines[number];
        if (has_given_up(member) && steps_must_serve(member)) {
            steps->has_retried_starts = true;
            steps_of(member)->restarted_life += steps_of(member)->restarted_life == member->life;
            (void)sim_member_start(steps->world, number, NULL);
        }
    }
}

static bool have_all_served(struct sim_steps *steps)
{
    bool have_all = true;
    for (uint32_t number = 1; number <= steps->world->member_count; number++) {
        const struct sim_machine *member = steps->world->machines[number];
        steps_of(member)->has_served = steps_is_serving(member);
        if (member->is_alive && !steps_of(member)->has_served) {
            have_all = false;
        }
    }
    return have_all;
}

bool sim_steps_may_settle(struct sim_world *world)
{
    struct sim_steps *steps = world->steps;
    complete_fault(steps);
    if (steps->phase != STEPS_QUIET || world->now_ns < steps->wake_ns) {
        return false;
    }
    if (steps->injected_count > 0 && !steps->has_retried_starts) {
        retry_starts(steps);
    }
    keep_awake(steps);
    if (steps->has_ended_early && world->now_ns - steps->healed_ns < AFTER_EARLY_END_NS) {
        return false;
    }
    if (!have_all_served(steps) && !is_overdue(world, steps->healed_ns)) {
        return false;
    }
    steps->is_settling = finish(steps, SIM_ROLE_MEMBER);
    return steps->is_settling;
}
