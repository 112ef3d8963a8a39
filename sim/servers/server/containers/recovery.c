/* What a service must recover to, and the facts from which sim/script/deployment/services.lua decides whether it has.
 *
 * Most Compose files declare no final state, but imply one. A service whose completion another awaits is a job. One
 * with a health check of its own is a server. sim/servers/server/exits/final.c decides the rest from the run. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/containers/inside.h"

#include "sim/servers/server/members/members.h"
#include "sim/world/programs/processes.h"

#include <assert.h>
#include <stdio.h>

static bool is_awaited_job(const struct server_project *project, const struct server_service *service)
{
    for (uint32_t slot = 0; slot < project->count; slot++) {
        const struct deployment_container *other = project->services[slot].spec;
        for (uint32_t i = 0; i < other->dependency_count; i++) {
            if (other->dependencies[i].condition == DEPLOYMENT_COMPLETED &&
                strcmp(other->dependencies[i].container, service->name) == 0) {
                return true;
            }
        }
    }
    return false;
}

void service_resolve_exits(const struct server_project *project, struct server_service *service,
                           bool has_own_health)
{
    static const char *const states[SIM_FINAL_COUNT] = {SIM_FINAL_STATE_NAMES};
    const struct deployment_exits *declared = &service->spec->exits;
    const char *final = declared->final;
    struct sim_exit_messages *exits = &service->options.exits;
    if (is_awaited_job(project, service)) {
        exits->final = SIM_FINAL_COMPLETED;
    } else if (has_own_health) {
        exits->final = SIM_FINAL_RUNNING;
    }
    for (int state = 0; final && state < SIM_FINAL_COUNT; state++) {
        if (strcmp(final, states[state]) == 0) {
            exits->final = (enum sim_final_state)state;
        }
    }

    static_assert(sizeof exits->is_stop_status == sizeof declared->is_stop_status,
                  "both are indexed by status");
    memcpy(exits->is_stop_status, declared->is_stop_status, sizeof exits->is_stop_status);
    exits->after[SIM_DAMAGE_DISK_ERROR] = declared->after_disk_error;
    exits->after[SIM_DAMAGE_BAD_DATA] = declared->after_bad_data;
    exits->after[SIM_DAMAGE_LOST_DATA] = declared->after_lost_data;
}

static bool is_left_to_kubelet(const struct sim_machine *machine)
{
    const struct service_pod *pod = server_pod_of(machine);
    return pod && pod->is_released && machine->is_powered;
}

bool service_was_ended(const struct sim_machine *machine)
{
    if (is_left_to_kubelet(machine)) {
        return false;
    }
    if (server_pod_of(machine) && machine->has_started && !machine->is_powered) {
        return true; /* The container may have ended before. */
    }
    return !machine->is_alive &&
           (machine->killed_by != SIM_DOOM_NONE || machine->end == MEMBER_END_STOPPED || machine->is_leaving);
}

struct sim_service_life service_life(struct sim_world *world, sim_machine_number number)
{
    struct sim_machine *machine = sim_machine_at(world, number);
    const struct server_node *node = machine->target_state;
    struct sim_service_life life = {.expected = machine->as_app.options->exits.final};
    if (node && machine->has_started) {
        life.expected = server_expected_state(node);
        life.uptime_ns =
            (machine->is_alive ? world->now_ns : node->evidence.ended_ns) - node->evidence.started_ns;
        life.interrupted_ns = node->history.interrupted_ns;
        life.was_ended = service_was_ended(machine);
        life.has_server = node->container && node->container->has_executed;
        life.is_ready = node->status.is_ready;
    }
    return life;
}

bool service_is_impaired(const struct sim_machine *machine)
{
    const struct sim_hindrance_query query = {.scope = sim_scope_of_machine(machine->number),
                                              .resources = SIM_HINDERS_SERVICE & SIM_HINDERS_MACHINE,
                                              .least = SIM_DEGREE_SLOWS,
                                              .since_ns = machine->world->now_ns};
    return sim_fault_hindering(machine->world, query) != NULL;
}

bool service_has_lasting_fault(struct sim_world *world, char name[SIM_HINDRANCE_NAME_BYTES])
{
    for (const struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
        if (!machine->has_started || !(sim_is_member(machine) || machine->role == SIM_ROLE_APPLICATION)) {
            continue;
        }
        if (service_was_ended(machine) || (machine->is_leaving && !is_left_to_kubelet(machine))) {
            (void)snprintf(name, SIM_HINDRANCE_NAME_BYTES, "a process is down or stopping");
            return true;
        }
    }

    const struct sim_machine_set programs = {.members = UINT64_MAX, .applications = UINT64_MAX};
    const struct sim_hindrance_query query = {.scope = sim_scope_among(programs),
                                              .resources = SIM_HINDERS_SERVICE,
                                              .least = SIM_DEGREE_SLOWS,
                                              .since_ns = world->now_ns};
    const struct sim_hindrance *hindrance = sim_fault_hindering(world, query);
    if (hindrance) {
        (void)sim_hindrance_name(hindrance, name);
        return true;
    }

    (void)snprintf(name, SIM_HINDRANCE_NAME_BYTES, "the scenario's tolerance is exceeded");
    return world->options.tolerance_exceeded;
}
