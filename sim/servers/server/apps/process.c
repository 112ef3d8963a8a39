/* Starts and ends an application's processes. As in a container, the end of the first process ends all others. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/servers/server/apps/apps.h"

#include "sim/base/affixes.h"
#include "sim/check/evidence.h"
#include "sim/servers/linux/control.h"
#include "sim/servers/server/containers/services.h"
#include "sim/servers/server/kubernetes/pods.h"
#include "sim/servers/server/machine/connection_log.h"
#include "sim/servers/server/machine/processes.h"
#include "sim/servers/server/others.h"
#include "sim/servers/server/sdk/sdk.h"

#include <assert.h>
#include <errno.h>
#include <jansson.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

static const struct sim_app_options *options_of(const struct server_node *node)
{
    assert(node->machine->role == SIM_ROLE_APPLICATION);
    return node->machine->as_app.options;
}

static const char *check(struct sim_world *world, const struct sim_app_options *options)
{
    struct server_binary binary;
    if (options->service) {
        return server_service_check(world, options);
    }
    return server_programs_find(world, options->arguments[0], &binary);
}

static bool has_variable(const char *const *settings, const char *setting)
{
    size_t length = strcspn(setting, "=");
    for (; settings && *settings; settings++) {
        if (strcspn(*settings, "=") == length && strncmp(*settings, setting, length) == 0) {
            return true;
        }
    }
    return false;
}

static void add_workspace_variables(const struct server_options *options,
                                    struct server_arguments *environment)
{
    json_t *variables = options->workspace_count > 0 ? options->variables : NULL;
    for (void *at = json_object_iter(variables); at; at = json_object_iter_next(variables, at)) {
        const char *value = json_string_value(json_object_iter_value(at));
        if (value) {
            server_arguments_add(environment, "%s=%s", json_object_iter_key(at), value);
        }
    }
}

/* The scenario's variables override those of --env, then come the presets, and last the driver's. */
static void add_environment(struct server_node *node, struct server_command *command)
{
    const char *const *own = options_of(node)->environment;
    struct server_command presets = {.binary = command->binary, .arguments = command->arguments};
    add_workspace_variables(&node->server->options, &presets.environment);
    server_programs_add_path(node->server, &presets.environment);
    server_arguments_add(&presets.environment, "HOME=/tmp");
    server_arguments_add(&presets.environment, "HOSTNAME=%s", server_host_of(node)->machine->name);
    server_arguments_add(&presets.environment, "PYTHONUNBUFFERED=1"); /* Or lines would arrive late. */
    server_sdk_add_environment(&presets.environment);
    command->has_sdk_environment = true;
    node->server->driver->tool(server_host_of(node), &presets);
    command->arguments = presets.arguments;
    for (uint32_t i = 0; i < presets.environment.count; i++) {
        const char *setting = presets.environment.items[i];
        if (!has_variable(own, setting) &&
            !has_variable((const char *const *)command->environment.items, setting)) {
            server_arguments_add(&command->environment, "%s", setting);
        }
    }
    for (; *own; own++) {
        if (strchr(*own, '=')) {
            server_arguments_add(&command->environment, "%s", *own);
        }
    }
    server_arguments_release(&presets.environment);
}

static void write_files(const struct server_node *node)
{
    const struct sim_app_options *options = options_of(node);
    for (uint32_t i = 0; node->machine->as_app.needs_files && i < options->file_count; i++) {
        const struct sim_app_file *file = &options->files[i];
        int error = linux_kernel_write_file(server_host_of(node)->kernel, file->path, file->bytes);
        if (error != 0) {
            sim_world_halt(node->world, SIM_HALT_USAGE, "files: cannot write %.200s on %s: %s", file->path,
                           node->machine->name, strerror(error));
        }
    }
    node->machine->as_app.needs_files = false;
}

static void watch_as_client(struct server_node *node)
{
    const struct sim_app_options *options = options_of(node);
    struct server_other *other = server_other_program(server_host_of(node), node->pid, options->arguments[0]);
    ((struct server_run *)node->world->target_state)->has_run_tool = true;
    (void)snprintf(other->name, sizeof other->name, "%s", node->machine->name);
    /* A deployment's services do not know the workloads' keys, so those stay checked whatever else they send. */
    other->has_keys = options->keys != NULL || (options->service && node->world->target->deployment);
    for (const char *const *key = options->keys; key && *key; key++) {
        server_arguments_add(&other->keys, "%s", *key);
    }
}

static void introduce(struct server_node *node)
{
    check_evidence_count(node->world->check, CHECK_EVIDENCE_ASSERTIONS_READ, "", 0);
    bool changes_names = node->world->apps.count == 1 || server_host_of(node) != node;
    for (struct sim_machine *other = NULL; changes_names && (other = sim_machine_next(node->world, other));) {
        if (other->target_state) {
            server_node_write_hosts(other->target_state);
        }
    }
}

static void start_service(struct server_node *node)
{
    check_evidence_count(node->world->check, CHECK_EVIDENCE_ASSERTIONS_READ, "", 0);
    server_node_boot(node);
    server_service_start(node);
    watch_as_client(node);
}

static void start(struct sim_machine *machine)
{
    if (server_service_of(machine)) {
        start_service(server_node_of(machine));
        return;
    }
    struct server_node *node = server_node_of(machine);
    const struct sim_app_options *options = options_of(node);
    struct server_binary binary;
    struct server_command command = {.binary = &binary, .directory = options->directory};
    const char *refusal = server_programs_find(node->world, options->arguments[0], &binary);
    if (refusal) { /* It has been deleted from the host since the check. */
        sim_world_halt(node->world, SIM_HALT_UNJUDGED, "%s", refusal);
        return;
    }
    if (options->thread_delay_ns > 0) {
        machine->options.thread_delay_ns = options->thread_delay_ns;
    }
    server_test_results_release(&node->tests);
    if (server_host_of(node) == node) {
        server_node_boot(node);
    }
    server_programs_mount(server_host_of(node));
    if (machine->life == 1) {
        introduce(node);
    }
    write_files(node);
    for (const char *const *argument = options->arguments; *argument; argument++) {
        server_arguments_add(&command.arguments, "%s", *argument);
    }
    add_environment(node, &command);
    server_exits_start(node);
    node->pid = server_node_spawn(server_host_of(node), &command, (struct base_bytes){0});
    watch_as_client(node);
}

static void send_signal(struct sim_machine *machine, int signal)
{
    struct server_node *node = server_node_of(machine);
    server_exits_see_signal(node, signal);
    if (server_service_of(machine) && machine->is_leaving && signal == SIGTERM) {
        signal = server_service_stop_signal(server_service_of(machine));
        machine->as_app.signals |= UINT64_C(1) << signal;
    }
    (void)linux_kernel_signal(server_host_of(node)->kernel, node->pid, signal);
}

static void kill_all(struct sim_machine *machine)
{
    struct server_node *node = server_node_of(machine);
    struct sim_world *world = node->world;
    server_exits_before_kill(node);
    if (server_host_of(node) != node) {
        linux_kernel_control_family(server_host_of(node)->kernel, node->pid, SIGKILL);
        server_others_forget_process(server_host_of(node), node->pid);
    }
    node->pid = 0;
    linux_kernel_kill_all(node->kernel);
    server_tools_end(node, true);
    server_node_record_digest(node);
    for (uint32_t number = 1; node->server->driver->refresh && number <= world->member_count; number++) {
        node->server->driver->refresh(server_node_of(world->machines[number]));
    }
}

void server_app_tell_line(const struct server_node *node, struct base_bytes line)
{
    line.size -= line.size > 0 && line.data[line.size - 1] == '\r';
    sim_app_tell(node->world,
                 &(struct sim_app_report){.kind = SIM_APP_LINE, .app = node->machine->number, .text = line});
}

void server_app_output(struct server_node *node, int pid, struct base_bytes line, const char *text)
{
    if (node->pid == 0 || pid != node->pid) {
        return;
    }
    if (options_of(node)->is_test) {
        server_test_results_see_line(node, text);
    }
    if (!sim_is_blank(text)) {
        (void)snprintf(node->last_line, sizeof node->last_line, "%s", text);
    }
    if (line.size > 1 || (line.size == 1 && line.data[0] != '\r')) {
        server_crash_see(&node->crash, text, node->world->now_ns);
        server_exits_see_line(node, text);
    }
    server_app_tell_line(node, line);
}

void server_app_exited(struct server_node *node)
{
    if (server_pod_continue(node)) {
        watch_as_client(node);
        return;
    }
    node->machine->as_app.status = node->exit_signal != 0 ? 128 + node->exit_signal : node->exit_status;
    server_exits_decide(node);
    sim_machine_end(node->machine, SIM_DOOM_NONE, false);
}

bool server_app_is_optional(const struct server_node *node, const char *request)
{
    const char *const *call = options_of(node)->optional_calls;
    while (*call && strcmp(*call, request) != 0) {
        call++;
    }
    return *call != NULL;
}

static uint32_t address_of(const struct sim_machine *machine)
{
    return server_address_of(machine);
}

static void endpoint(struct sim_world *world, sim_machine_number member, char out[64])
{
    const struct server *server = world->target->context;
    if (server->driver->endpoint) {
        server->driver->endpoint(world, member, out);
    } else {
        (void)snprintf(out, 64, "%s", sim_machine_at(world, member)->name);
    }
}

static uint32_t describe_discovery(const struct sim_world *world, struct base_arena *arena,
                                   struct sim_app_options *out)
{
    const struct server *server = world->target->context;
    return server->driver->discovery(world, arena, out);
}

static uint64_t dormant_until(const struct sim_machine *machine)
{
    const struct server_node *node = machine->target_state;
    return linux_kernel_dormant_until(node->kernel);
}

const struct sim_app_host server_app_host = {.check = check,
                                             .start = start,
                                             .signal = send_signal,
                                             .kill = kill_all,
                                             .address = address_of,
                                             .endpoint = endpoint,
                                             .request = server_http_request,
                                             .discovery = describe_discovery,
                                             .connection_log = server_connection_log_of,
                                             .dormant_until = dormant_until,
                                             .services = &server_service_host,
                                             .processes = &server_process_host};
