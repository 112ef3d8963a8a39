/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/programs/processes.h"

#include "sim/check/evidence.h"
#include "sim/world/ending/evidence/intent.h"
#include "sim/world/faults/counts.h"
#include "sim/world/faults/record.h"
#include "sim/world/inside.h"
#include "sim/world/programs/application.h"

#include <assert.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>

static const struct sim_process_host *host_of(const struct sim_world *world)
{
    assert(sim_world_can(world, SIM_CAN_PROCESSES));
    return world->target->apps->processes;
}

/* An injection point calls the scenario from inside the machine's kernel. */
static const char *refuse_in_step(struct sim_world *world, sim_machine_number number)
{
    const struct sim_machine *host = sim_machine_at(world, sim_host_of(world, number));
    return host->is_in_step
               ? sim_refuse(world,
                            "found an injection point of %s, where only the whole member can fail; use spawn",
                            host->name)
               : NULL;
}

static struct sim_machine *reachable(struct sim_world *world, sim_machine_number number, const char **why)
{
    *why = refuse_in_step(world, number);
    return *why ? NULL : sim_live_member(world, number, why);
}

void sim_processes_list(struct sim_world *world, sim_machine_number number, sim_process_visitor visit,
                        void *context)
{
    struct sim_machine *machine = sim_machine_at(world, number);
    if (machine->is_alive) {
        host_of(world)->list(machine, visit, context);
    }
}

bool sim_processes_count(struct sim_world *world, sim_machine_number number, enum sim_resource resource,
                         uint64_t *count)
{
    struct sim_machine *machine = sim_machine_at(world, number);
    return machine->is_alive && host_of(world)->count(machine, resource, count);
}

const char *sim_process_signal(struct sim_world *world, sim_machine_number number,
                               const struct sim_process_choice *choice, int signal, const char *name)
{
    const char *why = NULL;
    struct sim_machine *machine = reachable(world, number, &why);
    why = machine ? host_of(world)->signal(machine, choice, signal) : why;
    if (why || !machine) {
        return why;
    }
    char text[128];
    char process[80] = "";
    if (choice->text) {
        (void)snprintf(process, sizeof process, "process \"%.60s\" ", choice->text);
    } else if (choice->place != 0) {
        (void)snprintf(process, sizeof process, "process %" PRIu32 " ", choice->place);
    }
    (void)snprintf(text, sizeof text, "%sreceives SIG%s", process, name);
    sim_emit_text(world, SIM_EVENT_FAULT, number, NULL, base_bytes_of(text));
    sim_disturb(machine, world->now_ns);
    if (signal != SIGCONT) {
        sim_fault_begin(machine, SIM_KIND_SIGNAL);
        sim_count_fault(world, "signal");
    }
    return NULL;
}

const char *sim_lock_sites_poll(struct sim_world *world, sim_machine_number member,
                                sim_lock_site_visitor visit, void *context, bool *has_sites)
{
    struct sim_machine *machine = sim_machine_at(world, member);
    const char *why = refuse_in_step(world, member);
    *has_sites = !why && machine->is_alive && host_of(world)->poll_lock_sites(machine, visit, context);
    return why;
}

const char *sim_lock_site_hold(struct sim_world *world, sim_machine_number member, const char *name,
                               uint64_t hold_ns, uint32_t times)
{
    const char *why = NULL;
    struct sim_machine *machine = reachable(world, member, &why);
    if (!machine) {
        return why;
    }
    sim_count_miss(world, SIM_KIND_LOCK_HOLD); /* Unless a goroutine gets there. */
    return host_of(world)->hold_lock_site(machine, name, hold_ns, times);
}

const char *sim_lock_site_hold_in_all(struct sim_world *world, sim_machine_number number,
                                      const struct sim_lock_hold *hold)
{
    const char *why = sim_is_app_number(number) ? sim_colocated_refusal(world, number, true) : NULL;
    struct sim_machine *machine = why ? NULL : reachable(world, number, &why);
    if (machine) {
        sim_count_miss(world, SIM_KIND_LOCK_HOLD);
        host_of(world)->hold_in_all(machine, hold);
    }
    return why;
}

void sim_note_held_goroutine(struct sim_machine *machine, uint64_t hold_ns)
{
    uint64_t until_ns = machine->world->now_ns + hold_ns;
    if (until_ns > machine->held_until_ns) {
        machine->held_until_ns = until_ns;
    }
}

void sim_lock_hold_begin(struct sim_machine *machine, uint64_t hold_ns, const char *text)
{
    struct sim_world *world = machine->world;
    sim_fault_begin_for(machine, SIM_KIND_LOCK_HOLD, hold_ns);
    sim_count_fault(world, sim_fault_kind_name(SIM_KIND_LOCK_HOLD));
    sim_disturb(machine, world->now_ns + hold_ns);
    sim_note_held_goroutine(machine, hold_ns);

    world->recorder.span_ns = (int64_t)hold_ns;
    sim_emit_text(world, SIM_EVENT_FAULT, machine->number, NULL, base_bytes_of(text));
    world->recorder.span_ns = 0;
}

void sim_site_watch(struct sim_world *world, const struct sim_point_match *match, uint64_t members,
                    bool is_on)
{
    if (!sim_world_can(world, SIM_CAN_NATIVE)) {
        host_of(world)->watch_site(world, match, members, is_on);
    }
}

const char *sim_holds_release(struct sim_world *world, sim_machine_number member, const char *name,
                              uint32_t *count)
{
    struct sim_machine *machine = sim_machine_at(world, member);
    const char *why = refuse_in_step(world, member);
    *count = 0;
    if (!why && machine->is_alive) {
        *count = host_of(world)->release_holds(machine, name);
    }
    return why;
}

/* Returns when the machine's last timed fault ends, and at least the present. */
static uint64_t end_of_timed_faults(const struct sim_machine *machine)
{
    const struct sim_world *world = machine->world;
    const struct sim_hindrance_query query = {.scope = sim_scope_of_machine(machine->number),
                                              .resources = SIM_HINDERS_MACHINE,
                                              .since_ns = world->now_ns};
    uint64_t latest_ns = world->now_ns;
    for (const struct sim_hindrance *fault = NULL; (fault = sim_hindrance_next(world, query, fault));) {
        if (sim_fault_row(fault->kind)->undo == SIM_UNDO_TIME && fault->to_ns > latest_ns) {
            latest_ns = fault->to_ns;
        }
    }
    return latest_ns;
}

void sim_hold_cut_short(struct sim_machine *machine, const struct sim_hold_end *end)
{
    struct sim_world *world = machine->world;
    assert(end->planned_ns > world->now_ns);
    assert(end->latest_ns >= world->now_ns);
    machine->held_until_ns = end->latest_ns;

    if (end->is_fault) {
        sim_fault_cut_short(machine, SIM_KIND_LOCK_HOLD, end->planned_ns);
        if (machine->disturbed_ns == end->planned_ns) {
            machine->disturbed_ns = end_of_timed_faults(machine);
        }
    }

    if (end->text) {
        world->recorder.span_ns = -(int64_t)(end->planned_ns - world->now_ns);
        sim_emit_text(world, SIM_EVENT_NOTE, machine->number, NULL, base_bytes_of(end->text));
        world->recorder.span_ns = 0;
    }
}

const char *sim_process_allow_exit(struct sim_world *world, sim_machine_number member,
                                   const struct sim_process_choice *choice)
{
    const char *why = NULL;
    struct sim_machine *machine = reachable(world, member, &why);
    return machine ? host_of(world)->allow_exit(machine, choice) : why;
}

bool sim_processes_restart(struct sim_machine *machine)
{
    if (!sim_world_can(machine->world, SIM_CAN_PROCESSES) || !sim_is_member(machine) || machine->is_in_step ||
        machine->is_leaving || !host_of(machine->world)->restart(machine)) {
        return false;
    }
    sim_emit_text(machine->world, SIM_EVENT_FAULT, machine->number, NULL,
                  base_bytes_of("restarts the processes that had ended"));
    sim_disturb(machine, machine->world->now_ns);
    return true;
}

void sim_processes_heal(struct sim_machine *machine)
{
    if (sim_world_can(machine->world, SIM_CAN_PROCESSES) && machine->is_alive) {
        host_of(machine->world)->resume(machine);
        (void)sim_processes_restart(machine);
    }
}

uint64_t sim_connections_retransmission_ns(const struct sim_world *world)
{
    uint64_t latest_ns = 0;
    for (struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
        bool has_programs = sim_is_member(machine) || machine->role == SIM_ROLE_APPLICATION;
        if (has_programs && machine->is_alive && host_of(world)->retransmission_ns) {
            uint64_t due_ns = host_of(world)->retransmission_ns(machine);
            latest_ns = due_ns > latest_ns ? due_ns : latest_ns;
        }
    }
    return latest_ns;
}

const char *sim_connections_reset(struct sim_world *world, sim_machine_number number, sim_machine_number peer,
                                  uint32_t *count)
{
    struct sim_machine *machine = sim_machine_at(world, number);
    const struct sim_machine *other = peer != 0 ? sim_machine_at(world, peer) : NULL;
    const char *why = machine == other
                          ? sim_refuse(world, "found %s twice, expected two machines", machine->name)
                          : refuse_in_step(world, number);
    if (why) {
        return why;
    }
    char text[96];
    *count = host_of(world)->reset(machine, other);
    (void)snprintf(text, sizeof text, "reset of %" PRIu32 " connection%s%s%s", *count, *count == 1 ? "" : "s",
                   other ? " with " : "", other ? other->name : "");
    sim_emit_text(world, SIM_EVENT_FAULT, number, NULL, base_bytes_of(text));
    sim_disturb(machine, world->now_ns);
    if (*count > 0) {
        sim_fault_set(world, SIM_KIND_RESET, number, peer, true);
        sim_count_fault(world, "connection reset");
    } else {
        sim_count_miss(world, SIM_KIND_RESET);

        /* The fuzzer of applications resets machines without knowing whether they use TCP. */
        bool may_be_idle = sim_intends(world, SIM_INTENT_IDLE_FAULT) ||
                           (world->target->choices.faults && world->apps.count > 0);
        if (!may_be_idle) {
            const char *note = check_evidence_row(CHECK_EVIDENCE_SKIPPED_RESET)->sentence;
            check_skipped(world->check, CHECK_EVIDENCE_SKIPPED_RESET, "", "");
            check_evidence_count(world->check, CHECK_EVIDENCE_IDLE_FAULT_NOTE, note, 1);
        }
    }
    return NULL;
}

uint32_t sim_connections_reset_any(struct sim_world *world, sim_machine_number member,
                                   sim_machine_number peer)
{
    uint32_t count = host_of(world)->reset(sim_machine_at(world, member), sim_machine_at(world, peer));
    if (count > 0) {
        sim_fault_set(world, SIM_KIND_RESET, member, peer, true);
        sim_count_fault(world, "connection reset");
    }
    return count;
}

/* --- applications on a member's machine --- */

sim_machine_number sim_host_of(const struct sim_world *world, sim_machine_number number)
{
    sim_machine_number host = sim_is_app_number(number) ? sim_app_options_of(world, number)->host : 0;
    return host != 0 ? host : number;
}

struct sim_machine *sim_next_colocated(const struct sim_machine *host, const struct sim_machine *previous)
{
    const struct sim_world *world = host->world;
    for (uint32_t number = (previous ? previous->number : SIM_MACHINES_MAX) + 1;
         number <= SIM_MACHINES_MAX + world->apps.count; number++) {
        const struct sim_app_options *options = world->machines[number]->as_app.options;
        if (options && options->host == host->number) {
            return world->machines[number];
        }
    }
    return NULL;
}

const char *sim_colocated_refusal(struct sim_world *world, sim_machine_number app, bool needs_machine)
{
    const struct sim_machine *host = sim_machine_at(world, sim_host_of(world, app));
    if (host->number == app) {
        return NULL;
    }
    if (needs_machine) {
        return sim_refuse(world, "%s shares the machine of %s: apply this to %s",
                          sim_machine_at(world, app)->name, host->name, host->name);
    }
    return refuse_in_step(world, app);
}

static uint64_t bit_of(const struct sim_machine *app)
{
    static_assert(SIM_APPS_MAX <= 64, "applications fit in the bits of a word");
    return UINT64_C(1) << (app->number - SIM_MACHINES_MAX - 1);
}

void sim_colocated_end(struct sim_machine *host)
{
    for (struct sim_machine *app = NULL; (app = sim_next_colocated(host, app));) {
        if (app->is_alive) {
            sim_emit(host->world, SIM_EVENT_CRASH, app->number, (uint64_t[]){app->life});
            sim_machine_end(app, host->killed_by == SIM_DOOM_POWER_OFF ? SIM_DOOM_POWER_OFF : SIM_DOOM_CRASH,
                            true);
            host->as_member.ended_apps |= bit_of(app);
        }
    }
}

void sim_colocated_start(struct sim_machine *host)
{
    for (struct sim_machine *app = NULL; host->is_alive && (app = sim_next_colocated(host, app));) {
        if ((host->as_member.ended_apps & bit_of(app)) != 0 && host->world->halt == SIM_HALT_NONE) {
            host->as_member.ended_apps &= ~bit_of(app);
            (void)sim_member_start(host->world, app->number, NULL);
        }
    }
}
