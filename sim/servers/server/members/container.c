/* A member that is a service, during a run.
 *
 * The member is up while its container is. Process 1 may be the server, or a script that starts it later, more than
 * once or never. The driver polls from the container's start, and learns the settings anew at each execution. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/members/members.h"

#include "sim/base/memory.h"
#include "sim/check/evidence.h"
#include "sim/check/finding/finding.h"
#include "sim/servers/server/apps/executions.h"
#include "sim/servers/server/containers/inside.h"

#include <assert.h>
#include <inttypes.h>
#include <signal.h>
#include <string.h>

enum { LONGEST_GRACE_S = 86400 };

const struct server_settings *server_settings_of(const struct server_node *node)
{
    return node && node->container ? &node->container->settings : NULL;
}

void server_member_bind(struct sim_machine *machine)
{
    struct server_node *node = server_node_of(machine);
    assert(!node->container);
    check_evidence_count(node->world->check, CHECK_EVIDENCE_SERVICES_AS_MEMBERS, "", 1);
    node->container = sim_allocate(sizeof *node->container);
    node->container->settings = node->server->members->found[machine->number - 1].settings;
}

void server_member_start(struct server_node *node)
{
    const struct server_driver *driver = node->server->driver;
    struct server_container *container = node->container;
    container->has_executed = false;
    container->has_seen[SERVER_AFTER_START] = true;
    container->has_seen[SERVER_AFTER_RESTART] |= node->served_hash != 0;
    node->command_hash = 1; /* It has only one command. */
    server_service_start(node);
    server_member_look_for_data(node, SERVER_LOSS_WHILE_DOWN);
    if (driver->start) {
        driver->start(node);
    } else {
        driver->started(node);
    }
}

static void on_grace_end(void *context)
{
    struct server_node *node = context;
    node->container->grace_timer = 0;
    check_limit(node->world->check, CHECK_LIMIT_NOTE, CHECK_ALL, "a member did not stop within its %s",
                server_pod_of(node->machine) ? "terminationGracePeriodSeconds, and was killed"
                                             : "stop_grace_period, and was killed as Docker does");
    (void)sim_member_crash(node->world, node->machine->number);
}

void server_member_stop(struct server_node *node)
{
    const struct server_service *service = server_service_of(node->machine);
    double seconds = service->spec->grace_period_s;
    (void)linux_kernel_signal(node->kernel, node->pid, server_service_stop_signal(service));
    if (node->container->grace_timer == 0 && seconds <= LONGEST_GRACE_S) {
        node->container->grace_timer =
            sim_world_at(node->world, node->world->now_ns + (uint64_t)(seconds * 1e9), on_grace_end, node);
    }
}

void server_member_ended(struct server_node *node)
{
    struct server_container *container = node->container;
    if (node->machine->killed_by != SIM_DOOM_NONE) {
        node->machine->as_app.status = 128 + SIGKILL;
    }
    sim_world_cancel(node->world, container->grace_timer);
    sim_world_cancel(node->world, container->restart_timer);
    container->grace_timer = container->restart_timer = 0;
}

/* Lists may lag while members join, but two that have no member in common belong to two clusters. */
static bool are_apart(const struct wire_response *a, const struct wire_response *b)
{
    for (uint32_t i = 0; a->cluster_id == b->cluster_id && i < a->member_count; i++) {
        if (server_is_listed(b, a->members[i].id)) {
            return false;
        }
    }
    return a->member_count > 0 && b->member_count > 0;
}

/* No scenario can have asked a deployment for a second cluster, so this needs no client of both. */
void server_member_check_cluster(const struct server_node *node)
{
    const struct sim_world *world = node->world;
    const struct wire_response *own = &node->member_list->response;
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct server_node *other = world->machines[number]->target_state;
        if (!other->machine->is_alive || !other->member_list ||
            !are_apart(own, &other->member_list->response)) {
            continue;
        }
        uint64_t other_id = other->member_list->response.cluster_id;
        struct check_finding *finding =
            check_finding_new(CHECK_BOOTSTRAP, world->now_ns, node->machine->number, "split brain");
        check_finding_number(finding, "cluster", CHECK_OPERAND_ID, (int64_t)own->cluster_id);
        check_finding_number(finding, "member", CHECK_OPERAND_MACHINE, node->machine->number);
        check_finding_number(finding, "other_cluster", CHECK_OPERAND_ID, (int64_t)other_id);
        check_finding_number(finding, "other_member", CHECK_OPERAND_MACHINE, number);
        check_finding_describe(finding, "%s and %s serve separate clusters, %" PRIx64 " and %" PRIx64,
                               node->machine->name, other->machine->name, own->cluster_id, other_id);
        check_report(world->check, finding);
        return;
    }
}

/* What the driver has seen belongs to the container's previous server process. */
static void on_inner_restart(void *context)
{
    struct server_node *node = context;
    node->container->restart_timer = 0;
    node->server->driver->ended(node);
    server_status_reset(node);
    node->machine->as_member.is_booting = true;
    check_start(node->world->check, node->world->now_ns, node->machine->number, node->machine->life);
    node->server->driver->started(node);
}

static void take_settings(struct server_node *node, const struct server_settings *settings)
{
    struct server_container *container = node->container;
    bool has_moved = strcmp(settings->stores[0].folder, container->settings.stores[0].folder) != 0;
    container->settings = *settings;
    if (has_moved) {
        server_member_look_for_data(node, SERVER_LOSS_BY_MOVE);
    }
    if (settings->compacts_itself) {
        check_unobserved_compactions(node->world->check, node->world->now_ns);
    }
    if (container->has_executed && container->restart_timer == 0) {
        container->restart_timer = sim_world_at(node->world, node->world->now_ns, on_inner_restart, node);
    }
}

static void see_in_member(struct server_node *node, const struct linux_execution *execution)
{
    const struct server *server = node->server;
    if (server->driver->recognise) {
        struct server_settings settings;
        server_settings_init(&settings);
        if (!server->driver->recognise(NULL, node, execution, &settings)) {
            return;
        }
        take_settings(node, &settings);
    } else if (strcmp(execution->program, server->members->found[node->machine->number - 1].program) != 0) {
        return;
    }
    node->container->has_executed = true;
    if (node->pid != 0) { /* Otherwise the server is the container's command, and nothing ran before it. */
        server_member_look_for_data(node, SERVER_LOSS_BY_SCRIPT);
    }
}

static void see_in_other(struct server_node *node, const struct server_service *service,
                         const struct linux_execution *execution)
{
    const struct server_driver *driver = node->server->driver;
    const char *name = node->server->products->driver_for(node, execution);
    if (!name || service->spec->role == DEPLOYMENT_APPLICATION ||
        service->options.exits.final == SIM_FINAL_COMPLETED) {
        return;
    }
    if (driver == &server_no_driver) {
        check_skipped(node->world->check, CHECK_EVIDENCE_SKIPPED_SERVER, name, "");
    } else if (driver->recognise && strcmp(name, driver->name) == 0) {
        sim_world_halt(
            node->world, SIM_HALT_UNJUDGED,
            "%s starts %s, but did not in the first boot; give it x-faultline: {member: true} or false",
            service->name, name);
    }
}

void server_executed(void *context, const struct linux_execution *execution)
{
    struct server_node *node = context;
    const struct server_service *service = server_service_of(node->machine);
    server_executions_note(context, execution);
    server_pod_see_execution(node, execution);
    /* Health checks, tools and init containers start no member. */
    if (!service || execution->spawned_pid != 1 || server_pod_is_initialising(node)) {
        return;
    }
    if (node->server->survey) {
        server_survey_see(node, execution);
    } else if (node->container) {
        see_in_member(node, execution);
    } else {
        see_in_other(node, service, execution);
    }
}
