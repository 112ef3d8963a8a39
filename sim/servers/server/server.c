/* The server target's table. Its files follow three rules:
 *
 * - Status is not evidence. Polls serve scenarios, the diagram and the wait for convergence, and logs are only early
 *   hints. Safety checkers see client traffic, member lists, decoded peer messages and the WAL. The exceptions are a
 *   member's own statements of its applied index, configuration and role, to which Raft's rules hold it.
 * - Doubt is not a verdict. What the emulation cannot vouch for ends the run through sim_world_halt.
 * - Nothing of the host enters a run but libraries and a driver's mounts. Binaries appear as /opt/bin/NAME, with a
 *   fixed environment.
 *
 * machine/node.c keeps a scenario's callback from entering a kernel again. Replies reach a client as queue items for
 * the same reason. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/server.h"

#include "core/base/hash.h"
#include "sim/base/affinity.h"
#include "sim/base/host_image.h"
#include "sim/base/memory.h"
#include "sim/servers/debug/debug.h"
#include "sim/servers/server/apps/apps.h"
#include "sim/servers/server/apps/workspace.h"
#include "sim/servers/server/containers/services.h"
#include "sim/servers/server/host/functions.h"
#include "sim/servers/server/host/held_stacks.h"
#include "sim/servers/server/host/identity.h"
#include "sim/servers/server/host/images.h"
#include "sim/servers/server/host/lock_sites.h"
#include "sim/servers/server/host/site_points.h"
#include "sim/servers/server/machine/lost_names.h"
#include "sim/servers/server/machine/native.h"
#include "sim/servers/server/machine/processor.h"
#include "sim/servers/server/machine/steps.h"
#include "sim/servers/server/members/members.h"
#include "sim/servers/server/others.h"
#include "sim/servers/server/syncs/syncs.h"
#include "sim/servers/server/trail/baseline.h"
#include "sim/servers/server/trail/trail.h"

#include <stdio.h>
#include <stdlib.h>

static struct server_node *node_at(const struct sim_world *world, uint32_t number)
{
    const struct sim_machine *machine = sim_machine_find(world, number);
    return machine ? machine->target_state : NULL;
}

static const struct server_driver *driver_of(const struct sim_world *world)
{
    return ((const struct server *)world->target->context)->driver;
}

static void begin_run(struct sim_world *world)
{
    sim_place_review();
    world->target_state = sim_allocate(sizeof(struct server_run));
    server_native_begin_run(world);
    server_functions_begin_run(world->target->context);
    server_inputs_reset(&((struct server *)world->target->context)->inputs);

    const struct server_observer *observer = ((struct server *)world->target->context)->observer;
    if (observer && observer->begin) {
        observer->begin(observer->context, world->seed);
    }
}

static void conclude(struct sim_world *world)
{
    for (const struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
        struct server_node *node = machine->target_state;

        if (node && node->pid != 0) {
            server_node_record_digest(node);
        }
    }
    server_transfers_conclude(world);
    server_exchanges_conclude(world);
    server_log_lines_conclude(world);
    server_exits_conclude(world);
    server_holds_conclude(world);
    server_check_final_states(world);
    server_syncs_conclude(world);
    if (driver_of(world)->defer) {
        driver_of(world)->defer(world);
    }
    check_deferred_conclude(world->check);
    server_members_note(world);
    server_note_preemption(world);
    server_workspace_count_files(world);
    server_processor_conclude(world);
    server_explain_lost_names(world);
    server_check_unsupported(world);
    if (driver_of(world)->conclude) {
        driver_of(world)->conclude(world);
    }
    server_check_evidence(world);
    server_native_conclude(world);
}

static void end_run(struct sim_world *world)
{
    struct server_run *run = world->target_state;
    world->reach = NULL; /* The script and the sinks may be gone. */
    world->recorder.sinks = NULL;
    server_trail_end_run(world);
    server_transfers_end_run(world);
    server_log_lines_end_run(world);
    free(run->exchanges);
    server_others_end_flows(world);
    for (uint32_t number = SIM_NUMBER_MAX; number > 0; number--) {
        struct server_node *node = node_at(world, number);
        if (node) {
            server_clients_close(node);
            server_node_free(node);
        }
    }
    server_site_points_end_run(world);
    server_arguments_release(&run->hooked_calls[0]);
    server_arguments_release(&run->hooked_calls[1]);
    if (driver_of(world)->end_run) {
        driver_of(world)->end_run(world);
    }
    server_native_end_run(world);
    server_others_free(world);
    server_syncs_end_run(world);
    server_services_end_run(world);
    server_removals_release(&run->exits);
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

static char *describe_inputs(const struct sim_target *target, uint64_t scenario_hash)
{
    struct server_inputs *inputs = &((struct server *)target->context)->inputs;
    server_inputs_set_fact(inputs, "the scenario", scenario_hash);
    return server_inputs_word(inputs);
}

static void close_target(struct sim_target *target)
{
    struct server *server = target->context;
    if (server->driver && server->driver->free) {
        server->driver->free(server);
    }
    server_programs_close(server);
    free(server->members);
    server_project_close(server);
    server_baseline_free(server);
    server_functions_free(server);
    server_lock_sites_free(server);
    server_held_stacks_free(server);
    server_go_functions_free(server);
    server_arguments_release(&server->optional_calls);
    server_arguments_release(&server->learned_calls);
    server_binaries_release(&server->binaries);
    server_inputs_release(&server->inputs);
    free(server);
}

static bool check_options(const struct server_options *options, char error[SERVER_ERROR_MAX])
{
    struct server_arguments words = {0};
    struct linux_error cause;
    bool is_split = !options->arguments || server_arguments_split(&words, options->arguments);
    server_arguments_release(&words);
    if (!is_split) {
        (void)snprintf(error, SERVER_ERROR_MAX, "found an unclosed quote in --server-args");
    } else if (!linux_check_host(&cause)) {
        (void)snprintf(error, SERVER_ERROR_MAX, "%s", cause.text);
    } else {
        return true;
    }
    return false;
}

static bool prepare_host(struct server *server, char error[SERVER_ERROR_MAX])
{
    const struct server_options *options = &server->options;
    server->binaries.products = server->products;
    server->binaries.inputs = &server->inputs;
    server_inputs_set_fact(&server->inputs, "Faultline's version or commit",
                           base_hash_bytes(0, base_bytes_of(options->faultline ? options->faultline : "")));
    server_inputs_set_fact(&server->inputs, "the processor, which matters where a host cannot trap cpuid",
                           linux_processor_hash());
    char cause[SERVER_ERROR_MAX];
    if (options->image && !(server->binaries.image = server_image_open(options->image, cause))) {
        (void)snprintf(error, SERVER_ERROR_MAX, "--image: %.1000s", cause);
        return false;
    }
    if (server->binaries.image && sim_host_image_use(server->binaries.image->root)) {
        image_free(server->binaries.image); /* This image replaces only the host's folders. */
        server->binaries.image = NULL;
    }
    return true;
}

static bool open_system(struct server *server, char error[SERVER_ERROR_MAX])
{
    const struct server_options *options = &server->options;
    if (strcmp(options->name, SERVER_NONE) != 0) {
        return server->products->open(server, error);
    }
    server->driver = &server_no_driver;
    server->target.start = NULL;
    (void)snprintf(server->name, sizeof server->name, "applications without a server");
    (void)snprintf(server->binaries.build, sizeof server->binaries.build, SERVER_NONE);
    (void)snprintf(server->binaries.identity, sizeof server->binaries.identity, "no server");
    (void)snprintf(error, SERVER_ERROR_MAX, "found --server-binary, --server-args or --image, but no server");
    return options->binary_count == 0 && options->arguments[0] == '\0' && !options->image;
}

struct sim_target *server_open(const struct server_products *products, const struct server_options *options,
                               char error[SERVER_ERROR_MAX])
{
    if (!check_options(options, error)) {
        return NULL;
    }
    struct server *server = sim_allocate(sizeof *server);
    server->products = products;
    server->options = *options;
    server->options.arguments = options->arguments ? options->arguments : "";
    server->target = (struct sim_target){
        .name = server->name,
        .identity = server->binaries.identity,
        .has_own_arguments = server->options.arguments[0] != '\0',
        .context = server,
        .begin_run = begin_run,
        .preemption = &server->preemption,
        .conclude = conclude,
        .end_run = end_run,
        .close = close_target,
        .inputs = describe_inputs,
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
        .apps = &server_app_host,
        .fork = linux_checkpoint_fork,
        .read_file = debug_read_file,
        .list_files = debug_list_files,
        .stat_file = debug_stat_file,
        .stacks = debug_brief_stacks,
        .steps = &server_step_host,
    };
    server_status_bind(&server->target);
    if (!prepare_host(server, error) || !server_project_open(server, error) || !open_system(server, error) ||
        !server_programs_open(server, error)) {
        close_target(&server->target);
        return NULL;
    }
    if (server->project) {
        server_project_describe(server);
    }
    server_identity_add_root(&server->binaries);
    if (!products->configure(server, error)) {
        close_target(&server->target);
        return NULL;
    }
    server->target.capabilities = server->driver->capabilities | SIM_CAN(PROCESSES);
    server->target.observations = server->driver->observations;
    server->target.guarantees = server->driver->guarantees;
    server->target.snapshot_directory = server->driver->snapshot_directory;
    server_members_complete(server);
    if (server->driver->learn && !server->driver->learn(server, error)) {
        close_target(&server->target);
        return NULL;
    }
    sim_place_look(); /* After the probes, which would otherwise pin the whole campaign to one CPU. */
    return &server->target;
}

const char *server_build(const struct sim_target *target)
{
    return ((const struct server *)target->context)->binaries.build;
}

const struct server_inputs *server_inputs_of(const struct sim_target *target)
{
    return &((const struct server *)target->context)->inputs;
}

bool server_has_test_commands(const struct sim_target *target)
{
    return server_project_has_commands(((const struct server *)target->context)->project);
}

uint64_t server_cpu_ns(const struct sim_target *target)
{
    return ((const struct server *)target->context)->cpu_ns;
}

void server_observe(const struct sim_target *target, const struct server_observer *observer)
{
    ((struct server *)target->context)->observer = observer;
}

const char *server_program(const struct sim_target *target, uint32_t slot)
{
    const struct server_binaries *binaries = &((const struct server *)target->context)->binaries;
    return slot < binaries->count ? binaries->items[slot].host_path : NULL;
}
