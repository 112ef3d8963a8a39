/* Starts and ends a member's process.
 *
 * server_start has three paths. A Compose service starts as a container. A Lua driver prepares the start itself,
 * and calls server_launch for the server and each sidecar. Otherwise the driver returns a command line, and
 * perhaps a restore tool to run before it. While that tool runs, the server's command waits in `node->next`, and
 * server_exited spawns it if the tool succeeds.
 *
 * server_stop only asks the processes to end. An incarnation ends in server_kill, whether it exited or was
 * crashed. That function first lets exits/table.c decide an open exit, so that a fault cannot hide one. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/state.h"

#include "core/base/hash.h"
#include "sim/servers/server/host/active_holds.h"
#include "sim/servers/server/kubernetes/pods.h"
#include "sim/servers/server/machine/processes.h"
#include "sim/servers/server/members/members.h"
#include "sim/servers/server/syncs/syncs.h"
#include "sim/world/ending/evidence/served.h"
#include "sim/world/plant/plant.h"

#include <assert.h>
#include <signal.h>
#include <stdio.h>

static const struct server_binary *choose_binary(const struct server_node *node)
{
    const struct server_binaries *binaries = &node->server->binaries;
    const char *name = node->machine->options.binary;
    const struct server_binary *binary = name[0] ? server_binary_named(binaries, name) : binaries->initial;
    if (!binary) {
        char names[300];
        server_binaries_list(binaries, names, sizeof names);
        sim_world_halt(node->world, SIM_HALT_USAGE,
                       "binary: found \"%s\", expected one of: %s. Add one with --server-binary NAME=PATH",
                       name, names);
    }
    return binary;
}

static void check_process_limit(struct sim_world *world)
{
    uint32_t count = 0;
    for (uint32_t number = 1; number <= world->member_count; number++) {
        count += world->machines[number]->is_alive;
    }
    if (count > SERVER_PROCESSES_MAX) {
        sim_world_halt(world, SIM_HALT_USAGE, "found more than %d running members, the limit for --server",
                       SERVER_PROCESSES_MAX);
    }
}

static uint64_t hash_command(const struct server_command *command)
{
    uint64_t hash = base_hash_bytes(0, base_bytes_of(command->binary->name));
    for (uint32_t i = 0; i < command->arguments.count; i++) {
        hash = base_hash_bytes(hash, base_bytes_of(command->arguments.items[i]));
    }
    return hash;
}

static void spawn_server(struct server_node *node)
{
    const struct server_driver *driver = node->server->driver;
    driver->prepare(node, &node->next);
    node->command_hash = hash_command(&node->next);
    driver->write_config(node, &node->next);
    node->pid = server_node_spawn(node, &node->next, (struct base_bytes){0});
    driver->started(node);
}

/* A later flag overrides an earlier one, so the most specific come last. */
static void add_arguments(const struct server_node *node, struct server_command *command)
{
    const char *own = node->machine->options.arguments;
    (void)server_arguments_split(&command->arguments, node->server->options.arguments);
    if (!server_arguments_split(&command->arguments, own)) {
        sim_world_halt(node->world, SIM_HALT_USAGE, "args: found an unclosed quote in: %s", own);
    }
}

void server_launch(struct server_node *node, struct server_command *command)
{
    if (node->pid == 0) {
        add_arguments(node, command);
        server_process_keep(node, 0, command);
        node->pid = server_node_spawn(node, command, (struct base_bytes){0});
    } else {
        assert(node->sidecar_count < SERVER_SIDECARS_MAX);
        server_process_keep(node, 1 + node->sidecar_count, command);
        int pid = server_node_spawn(node, command, (struct base_bytes){0});
        node->sidecars[node->sidecar_count++] = (struct server_sidecar){.pid = pid};
    }
    if (node->machine->is_leaving) { /* The request to stop came while the driver prepared the start. */
        server_stop(node->machine);
    }
}

/* The flag is a request only if the scenario gives it to one member that has served. In the arguments of the whole
 * cluster it is a mistake, whose consequences the checkers must report. */
static bool is_forced_by_flag(const struct server_node *node)
{
    const struct server_driver *driver = node->server->driver;
    return driver->forces_new_cluster && node->served_hash != 0 &&
           driver->forces_new_cluster(node->machine->options.arguments) &&
           !driver->forces_new_cluster(node->world->options.cluster.arguments);
}

/* Has the effects of c:restore, except that the old files stay on the disk. */
static void maybe_begin_restored(struct server_node *node)
{
    const struct server_driver *driver = node->server->driver;
    struct sim_world *world = node->world;
    int64_t revision = driver->take_restored ? driver->take_restored(node, &node->next) : 0;
    if (revision == 0) {
        return;
    }
    if (world->plant) {
        plant_forget(world->plant);
    }
    server_forget_cluster(node);
    node->has_lost_directory = false;
    node->term_count = 0;
    sim_served_restored(node->machine);
    check_restoring(world->check, node->machine->number);
    check_restored(world->check, world->now_ns, node->machine->number,
                   &(struct check_restored){.revision = revision});
    check_limit(world->check, CHECK_LIMIT_NOTE, CHECK_ALL,
                "a member started on a backup that the scenario restored by hand, which began a new history");
}

void server_start(struct sim_machine *machine)
{
    struct sim_world *world = machine->world;
    struct server_node *node = server_node_of(machine);
    struct server_command before = {0};
    server_node_boot(node);
    server_status_reset(node);
    server_exits_start(node);
    if (node->container) {
        server_member_start(node);
        return;
    }
    bool is_forced = machine->as_member.is_forced || is_forced_by_flag(node);
    if (is_forced && world->plant) {
        plant_forget(world->plant);
    }
    if (machine->as_member.restore || is_forced) {
        server_forget_cluster(node);
        node->has_lost_directory = false;
    }
    node->next.binary = choose_binary(node);
    check_process_limit(world);
    if (world->halt != SIM_HALT_NONE) {
        return;
    }
    if (node->server->driver->start) {
        node->server->driver->start(node);
        return;
    }
    node->server->driver->command(node, &before, &node->next);
    add_arguments(node, &node->next);
    if (machine->as_member.restore) {
        check_restoring(world->check, machine->number);
        sim_disaster_started(machine);
    } else if (is_forced) {
        sim_served_forced(machine);
        check_forced(world->check, world->now_ns, machine->number);
    } else {
        maybe_begin_restored(node);
    }
    if (world->halt != SIM_HALT_NONE) {
        server_command_release(&before);
    } else if (before.binary) {
        node->pid = server_node_spawn(node, &before, (struct base_bytes){0});
    } else {
        spawn_server(node);
    }
}

void server_stop(struct sim_machine *machine)
{
    struct server_node *node = server_node_of(machine);
    server_exits_see_signal(node, SIGTERM);
    if (node->container) {
        server_member_stop(node);
        return;
    }
    (void)linux_kernel_signal(node->kernel, node->pid, SIGTERM);
    for (uint32_t i = 0; i < node->sidecar_count; i++) {
        (void)linux_kernel_signal(node->kernel, node->sidecars[i].pid, SIGTERM);
    }
}

void server_kill(struct sim_machine *machine)
{
    struct server_node *node = machine->target_state;
    if (!node) {
        return; /* The end of the run has already freed it. */
    }
    server_exits_before_kill(node);
    if (node->container) {
        server_member_ended(node);
    }
    node->pid = 0;
    node->sidecar_count = 0;
    server_processes_free(node);
    node->status.is_ready = false;
    server_command_release(&node->next);
    node->server->driver->ended(node);
    linux_kernel_kill_all(node->kernel);
    server_active_holds_end(node);
    server_syncs_forget(node);
    server_tools_end(node, true);
    server_node_record_digest(node);
}

void server_exited(struct server_node *node)
{
    struct sim_machine *machine = node->machine;
    if (server_pod_continue(node)) {
        server_member_look_for_data(node, SERVER_LOSS_WHILE_DOWN);
        return;
    }
    if (node->next.binary && node->exit_status == 0 && node->exit_signal == 0) {
        server_exits_accept_step(node);
        spawn_server(node);
        return;
    }
    machine->as_app.status = node->exit_signal != 0 ? 128 + node->exit_signal : node->exit_status;
    server_exits_decide(node);
    sim_machine_end(machine, SIM_DOOM_NONE, false);
}
