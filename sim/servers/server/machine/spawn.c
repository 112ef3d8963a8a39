/* Starts a machine's programs, and passes their output and their exits on to whatever owns them. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/state.h"

#include "sim/base/affixes.h"
#include "sim/base/encoding.h"
#include "sim/base/environment.h"
#include "sim/servers/server/apps/apps.h"
#include "sim/servers/server/containers/services.h"
#include "sim/servers/server/kubernetes/pods.h"
#include "sim/servers/server/machine/processes.h"
#include "sim/servers/server/sdk/sdk.h"
#include "sim/servers/server/tls/certificates.h"
#include "sim/servers/server/trail/trail.h"

#include <stdio.h>
#include <stdlib.h>

/* A structured line may have its message last. */
static void keep_end(struct base_bytes line, char text[SERVER_LINE_MAX])
{
    enum { END_BYTES = 600 };
    static const char gap[] = "…";
    size_t kept = SERVER_LINE_MAX - END_BYTES - sizeof gap;
    if (strlen(text) <= kept) {
        return;
    }
    kept = sim_encoding_character_start(text, kept);
    memcpy(text + kept, gap, sizeof gap);
    (void)server_printable((struct base_bytes){line.data + line.size - END_BYTES, END_BYTES},
                           text + kept + strlen(gap), END_BYTES + 1);
}

void server_node_log(const struct server_node *node, struct base_bytes line, char text[SERVER_LINE_MAX])
{
    const struct server_observer *observer = node->server->observer;
    /* Before anything cuts the line. A member that Faultline starts gets no variables, except a driver's secrets. */
    bool has_variables =
        !sim_is_member(node->machine) || node->container || node->server->driver->has_secrets;
    char *hidden = has_variables ? sim_environment_hide(&line, SIM_HIDE_LONG) : NULL;
    size_t size = server_printable(line, text, SERVER_LINE_MAX);
    if (size > 0) {
        sim_emit_text(node->world, SIM_EVENT_LOG, node->machine->number, NULL, base_bytes_of(text));
    }
    if (size > 0 && observer && observer->log) {
        observer->log(observer->context, node->machine->name, text);
    }
    if (line.size >= SERVER_LINE_MAX) {
        keep_end(line, text);
    }
    free(hidden);
}

char *server_last_line_of(struct server_node *node, int pid)
{
    for (uint32_t i = 0; i < node->sidecar_count; i++) {
        if (node->sidecars[i].pid == pid) {
            return node->sidecars[i].last_line;
        }
    }
    return pid == node->pid ? node->last_line : NULL;
}

bool server_node_needs(struct server_node *node, int pid)
{
    return pid != 0 && !node->has_exited && server_last_line_of(node, pid);
}

static void output(void *context, int pid, int stream, struct base_bytes line)
{
    struct server_node *node = server_owner_of(context, pid);
    if (stream == 1 && pid == node->pid && sim_is_member(node->machine) &&
        node->server->driver->take_message) {
        node->server->driver->take_message(node, line);
        return;
    }

    char text[SERVER_LINE_MAX];
    server_node_log(node, line, text);
    if (stream == LINUX_REPORT_STREAM) {
        server_sdk_line(node, line);
        return;
    }
    char *last_line = node->has_exited ? NULL : server_last_line_of(node, pid);
    if (server_tool_output(node, pid, stream, line, text)) {
        return;
    }
    if (last_line) {
        server_pod_see_output(node, text);
    }
    if (node->machine->role == SIM_ROLE_APPLICATION) {
        server_app_output(node, pid, line, text);
        return;
    }
    server_log_lines_see(node, text);
    if (server_process_of(node, pid)) {
        server_app_tell_line(node, line);
    }
    if (last_line && !sim_is_blank(text)) {
        (void)snprintf(last_line, sizeof node->last_line, "%s", text);
    }
    if (last_line && line.size > 0) {
        server_crash_see(&node->crash, text, node->world->now_ns);

        /* What follows decides from the line, so it gets the hidden values too: one may be a word of the log. */
        if (sim_environment_is_used() && line.size < SERVER_LINE_MAX) {
            (void)server_printable(line, text, sizeof text);
        }
        server_exits_see_line(node, text);
        if (node->server->driver->line) {
            node->server->driver->line(node, text);
        }
        if (node->server->driver->output) {
            node->server->driver->output(node, text);
        }
    }
}

static void wrote(void *context, int stream, struct base_bytes bytes)
{
    const struct server_observer *observer = ((struct server_node *)context)->server->observer;
    if (observer && observer->wrote) {
        observer->wrote(observer->context, stream, bytes);
    }
}

static void note_writer(void *context, int spawned_pid, int pid)
{
    server_owner_of(context, spawned_pid)->evidence.writer_pid = pid;
}

static void note_fatal(struct server_node *node, int pid, const char *place)
{
    if (node && !node->has_exited) {
        node->evidence.fatal_pid = pid;
        (void)snprintf(node->evidence.fatal_place, sizeof node->evidence.fatal_place, "%s", place);
    }
}

/* The process may be a child, whose owner is unknown until it has ended. */
static void fatal(void *context, int pid, const char *place)
{
    struct server_node *node = context;
    note_fatal(node, pid, place);
    for (const struct sim_machine *app = NULL; (app = sim_next_colocated(node->machine, app));) {
        note_fatal(app->target_state, pid, place);
    }
}

static void exited(void *context, int pid, int status, int signal)
{
    struct server_node *node = server_owner_of(context, pid);
    if (!server_tool_exited(node, pid, status, signal) && server_node_needs(node, pid)) {
        server_exits_see(node, pid, status, signal);
    }
}

static void child_exited(void *context, const struct linux_child_exit *child)
{
    struct server_node *node = server_owner_of(context, child->spawned_pid);
    server_warn_of_refused_programs(node); /* A child exits at once if its execve fails. */
    server_exits_child(node, child);
}

static void out_of_memory(void *context, int pid, const char *program, uint64_t limit_bytes)
{
    server_exits_out_of_memory(server_owner_of(context, pid), pid, program, limit_bytes);
}

void server_spawn_bind(struct linux_host *host)
{
    host->output = output;
    host->wrote = wrote;
    host->note_writer = note_writer;
    host->exited = exited;
    host->fatal = fatal;
    host->child_exited = child_exited;
    host->out_of_memory = out_of_memory;
}

void server_node_plant_exit(struct server_node *node)
{
    const char *planted = node->machine->doom == SIM_DOOM_NONE ? server_exits_planted_line(node) : NULL;
    if (planted) {
        output(node, node->pid, 2, base_bytes_of(planted));
        exited(node, node->pid, 1, server_exits_planted_signal(node));
    }
}

void server_command_release(struct server_command *command)
{
    server_arguments_release(&command->arguments);
    server_arguments_release(&command->environment);
    command->binary = NULL;
}

struct linux_command server_kernel_command(const struct server_command *command)
{
    return (struct linux_command){.program = command->binary->path,
                                  .arguments = (const char *const *)command->arguments.items,
                                  .environment = (const char *const *)command->environment.items,
                                  .directory = command->directory};
}

int server_node_spawn(struct server_node *node, struct server_command *command, struct base_bytes input)
{
    if (!command->has_sdk_environment) {
        server_sdk_add_environment(&command->environment);
    }
    server_sdk_install(node);
    struct linux_command start = server_kernel_command(command);
    start.input = input;
    struct base_buffer line = {.allocator = &sim_memory};
    struct linux_error error;
    base_put_u8(&line, '$');
    for (uint32_t i = 0; i < command->arguments.count; i++) {
        base_put_u8(&line, ' ');
        server_buffer_add(&line, base_bytes_of(command->arguments.items[i]));
    }
    struct base_bytes shown = base_buffer_view(&line);
    char *hidden = server_service_of(node->machine) ? sim_environment_hide(&shown, SIM_HIDE_ALL) : NULL;
    output(node, -1, 0, shown);
    free(hidden);
    base_buffer_release(&line);
    server_node_write_hosts(node);
    tls_install_if_wanted(node);
    /* Mounted only now, so that a binary that the run does not use cannot affect it. */
    bool is_named = command->binary->host_path[0] != '\0';
    if (node->server->binaries.mounts.count == 0 && is_named) {
        linux_kernel_mount(node->kernel, start.program, command->binary->host_path, true);
    }
    int pid = linux_kernel_spawn(node->kernel, &start, &error);
    if (pid == 0 && server_service_of(node->machine)) {
        sim_world_halt(node->world, SIM_HALT_USAGE, "%s: %s", node->machine->name, error.text);
    } else if (pid == 0 && (!is_named || node->machine->role == SIM_ROLE_APPLICATION)) {
        sim_world_halt(node->world, SIM_HALT_USAGE,
                       "%s: %s. A program, and a script's interpreter, must come from --program or --mount",
                       node->machine->name, error.text);
    } else if (pid == 0) {
        sim_world_halt(node->world, SIM_HALT_UNJUDGED, "%s: %s", node->machine->name, error.text);
    }
    server_command_release(command);
    return pid;
}
