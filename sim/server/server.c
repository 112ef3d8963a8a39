/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/server/server.h"

#include "sim/base/affinity.h"
#include "sim/base/memory.h"
#include "sim/server/state.h"

#include <stdio.h>
#include <stdlib.h>

static struct server_node *node_at(const struct sim_world *world, uint32_t number)
{
    return world->machines[number] ? world->machines[number]->target_state : NULL;
}

static void begin_run(struct sim_world *world)
{
    world->target_state = sim_allocate(sizeof(struct server_run));
}

/* A failure after an unsupported system call may be the emulation's fault. A server that went on
 * to pass every check did not depend on the call. */
static void conclude(struct sim_world *world)
{
    for (uint32_t number = 1; number <= world->machine_count; number++) {
        struct server_node *node = node_at(world, number);
        const char *call = node ? linux_kernel_unsupported(node->kernel, 0) : NULL;
        if (node && node->pid != 0) {
            server_node_record_digest(node);
        }
        if (call && (check_first(world->check) || !(node->machine->is_client || node->status.is_ready))) {
            sim_world_halt(world, SIM_HALT_UNJUDGED,
                           "%s made an unsupported system call (%s), so its failure may be the emulation's",
                           node->machine->name, call);
        }
    }
    bool should_serve = world->is_settled && !world->options.cluster.start_none &&
                        !world->options.tolerance_exceeded && !check_first(world->check);
    if (should_serve && world->id_count == 0) {
        sim_world_halt(world, SIM_HALT_UNJUDGED,
                       "no member of %s ever came up, so nothing was checked; replay with -v to see the logs",
                       world->target->name);
    }
}

static void end_run(struct sim_world *world)
{
    struct server_run *run = world->target_state;
    world->reach = NULL; /* The script and the sinks may be gone. */
    world->recorder.sinks = NULL;
    for (uint32_t number = world->machine_count; number > 0; number--) {
        struct server_node *node = node_at(world, number);
        if (node) {
            server_clients_close(node);
            server_node_free(node);
        }
    }
    while (run->backups) {
        struct server_backup *backup = run->backups;
        run->backups = backup->next;
        free(backup);
    }
    free(run);
}

static void disk_done(struct sim_machine *machine, uint64_t token, enum disk_status status)
{
    linux_kernel_disk_done(server_node_of(machine)->kernel, token, status);
}

static void close_target(struct sim_target *target)
{
    struct server *server = target->context;
    server_binaries_release(&server->binaries);
    free(server);
}

static bool check_options(const struct server_options *options, char error[SERVER_ERROR_MAX])
{
    struct server_arguments words = {0};
    struct linux_error cause;
    bool is_split = !options->arguments || server_arguments_split(&words, options->arguments);
    server_arguments_release(&words);
    if (strcmp(options->name, etcd_driver.name) != 0) {
        (void)snprintf(error, SERVER_ERROR_MAX, "found \"%.200s\", expected etcd", options->name);
    } else if (!is_split) {
        (void)snprintf(error, SERVER_ERROR_MAX, "found an unclosed quote in --server-args");
    } else if (!linux_check_host(&cause)) {
        (void)snprintf(error, SERVER_ERROR_MAX, "%s", cause.text);
    } else {
        return true;
    }
    return false;
}

struct sim_target *server_open(const struct server_options *options, char error[SERVER_ERROR_MAX])
{
    if (!check_options(options, error)) {
        return NULL;
    }
    const struct server_driver *driver = &etcd_driver;
    struct server *server = sim_allocate(sizeof *server);
    server->driver = driver;
    server->arguments = options->arguments ? options->arguments : "";
    server->target = (struct sim_target){
        .name = server->name,
        .identity = server->binaries.identity,
        .context = server,
        .capabilities = driver->capabilities | SIM_CAN(PROCESSES),
        .observations = driver->observations,
        .guarantees = driver->guarantees,
        .snapshot_directory = driver->snapshot_directory,
        .begin_run = begin_run,
        .conclude = conclude,
        .end_run = end_run,
        .close = close_target,
        .start = server_start,
        .stop = server_stop,
        .kill = server_kill,
        .changed = server_changed,
        .wake = server_wake,
        .packet = server_packet,
        .execute = server_execute,
        .disk_done = disk_done,
        .client_send = server_client_send,
        .read_backup = server_read_backup,
        .enable_point = server_enable_point,
    };
    server_status_bind(&server->target);
    if (!server_binaries_init(&server->binaries, driver, options, error)) {
        close_target(&server->target);
        return NULL;
    }
    char name[sizeof server->name];
    (void)snprintf(name, sizeof name, "%s %s", driver->name, server->binaries.initial->version);
    memcpy(server->name, name, sizeof name);
    sim_place_look(); /* After the probes, which would otherwise pin the whole campaign to one CPU. */
    return &server->target;
}

const char *server_build(const struct sim_target *target)
{
    return ((const struct server *)target->context)->binaries.build;
}

uint64_t server_cpu_ns(const struct sim_target *target)
{
    return ((const struct server *)target->context)->cpu_ns;
}
