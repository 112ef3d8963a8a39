/* Test commands and health checks: further processes in a service's container. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/servers/server/containers/inside.h"

#include "sim/base/memory.h"
#include "sim/check/evidence.h"
#include "sim/check/finding/finding.h"
#include "sim/servers/linux/control.h"
#include "sim/servers/server/others.h"
#include "sim/world/ending/evidence/used.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

struct service_command {
    struct service_command *next;
    struct server_node *node;
    struct sim_service_command request; /* Its name belongs to the service. */
    struct server_other *other;         /* NULL without members. */
    int pid;
    uint64_t timer;
    bool is_killed;
};

/* Only a fuzz campaign is meant to run them all. A scenario may use the same images for something else. */
static void count_use(struct sim_world *world, const char *name, bool is_used)
{
    if (world->target->choices.is_fuzzing) {
        check_evidence_count(world->check, CHECK_EVIDENCE_USED_COMMAND, name, is_used);
    }
}

void service_declare_commands(struct sim_world *world, const struct server_service *service)
{
    const json_t *commands = json_object_get(service->exported, "commands");
    for (size_t i = 0; i < json_array_size(commands); i++) {
        service_tally(world, false, CHECK_EVIDENCE_REACHED_COMMAND, "%s in %s",
                      service_text(json_array_get(commands, i), "name"), service->name);
        count_use(world, service_text(json_array_get(commands, i), "name"), false);
    }
    const json_t *strays = json_object_get(service->exported, "stray_commands");
    for (size_t i = 0; i < json_array_size(strays); i++) {
        check_skipped(world->check, CHECK_EVIDENCE_SKIPPED_COMMAND,
                      json_string_value(json_array_get(strays, i)), service->name);
    }
    if (service->health.count > 0) {
        service_tally(world, false, CHECK_EVIDENCE_REACHED_HEALTH, "%s", service->name);
    }
}

/* The first line of a Go or Rust panic says more than the end of its stack. */
static struct base_bytes telling_line(struct base_bytes text)
{
    struct base_bytes found = {0};
    for (size_t at = 0, size; at < text.size; at += size + 1) {
        size = (size_t)((const uint8_t *)rawmemchr(text.data + at, '\n') - (text.data + at));
        found = size > 0 ? (struct base_bytes){text.data + at, size} : found;
        if (size > 0 &&
            (memmem(found.data, size, "panic: ", 7) || memmem(found.data, size, " panicked at ", 13))) {
            break;
        }
    }
    return found;
}

static void report_failure(const struct service_command *command, int status, struct base_bytes line)
{
    const struct server_node *node = command->node;
    size_t capacity = 3 * line.size + 8; /* An invalid byte is replaced with three. */
    char *text = sim_allocate(capacity);
    char rule[40];
    (void)server_printable(line, text, capacity);
    (void)snprintf(rule, sizeof rule, "exited with status %d%s", status, text[0] ? " after" : "");
    struct check_finding *finding =
        check_finding_new(CHECK_EXPECT, node->world->now_ns, node->machine->number, rule);
    finding->subject =
        check_finding_text(finding, "the command %s in %s", command->request.name, node->machine->name);
    check_finding_number(finding, "status", CHECK_OPERAND_NUMBER, status);
    if (text[0] != '\0') {
        finding->message = check_finding_text(finding, "%s", text);
    }
    free(text);
    check_report(node->world->check, finding);
}

static void report(const struct service_command *command, int status, struct base_bytes output,
                   struct base_bytes errors)
{
    const struct server_node *node = command->node;
    char note[300];
    (void)snprintf(note, sizeof note, "%.200s %s", command->request.name,
                   status == SIM_COMMAND_KILLED ? "is killed" : "ends");
    sim_app_note(node->world, node->machine->number, base_bytes_of(note));
    if (status > 0) {
        report_failure(command, status, telling_line(errors.size > 0 ? errors : output));
    }
}

/* Only the kernel reports an exit. Any other call means that the container has ended. */
static void on_end(void *context, int status, struct base_bytes output, struct base_bytes errors)
{
    struct service_command *command = context;
    struct sim_world *world = command->node->world;
    struct service_command **link = &server_services_of(world)->commands;
    while (*link != command) {
        link = &(*link)->next;
    }
    *link = command->next;
    sim_world_cancel(world, command->timer);
    server_other_end(command->other);
    status = command->is_killed || !command->node->is_in_kernel ? SIM_COMMAND_KILLED : status;
    if (command->request.name) {
        report(command, status, output, errors);
    } else if (status == 0) {
        command->node->history.was_healthy = true;
        service_tally(world, true, CHECK_EVIDENCE_REACHED_HEALTH, "%s",
                      server_service_name(server_service_of(command->node->machine), 0));
    }
    command->request.done(command->request.context, status);
    free(command);
}

static void on_timeout(void *context)
{
    struct service_command *command = context;
    command->timer = 0;
    linux_kernel_control_family(command->node->kernel, command->pid, SIGKILL);
}

/* Returns the service's own copy of the name, or NULL. */
static const char *find_command(const struct server_service *service, const char *name)
{
    const json_t *commands = json_object_get(service->exported, "commands");
    for (size_t i = 0; i < json_array_size(commands); i++) {
        if (strcmp(service_text(json_array_get(commands, i), "name"), name) == 0) {
            return service_text(json_array_get(commands, i), "name");
        }
    }
    return NULL;
}

static void start(struct server_node *node, struct sim_service_command request,
                  struct server_command *prepared)
{
    struct sim_world *world = node->world;
    struct server_services *services = server_services_of(world);
    struct service_command *command = sim_allocate(sizeof *command);
    *command = (struct service_command){.next = services->commands, .node = node, .request = request};
    services->commands = command;
    command->pid =
        server_tool_start(node, prepared, &(struct sim_command){.done = on_end, .context = command});
    if (world->member_count > 0) {
        command->other =
            server_other_program(node, command->pid, request.name ? request.name : "health check");
        command->other->has_keys = world->target->deployment != NULL; /* As for the service itself. */
    }
    if (request.name) {
        char note[300];
        (void)snprintf(note, sizeof note, "%.200s starts", request.name);
        sim_app_note(world, node->machine->number, base_bytes_of(note));
        service_tally(world, true, CHECK_EVIDENCE_REACHED_COMMAND, "%s in %s", request.name,
                      server_service_name(server_service_of(node->machine), 0));
        count_use(world, request.name, true);
        return;
    }
    double seconds = server_service_of(node->machine)->health_timeout_s;
    command->timer = sim_world_at(world, world->now_ns + (uint64_t)((seconds < 1e6 ? seconds : 1e6) * 1e9),
                                  on_timeout, command);
}

const char *service_run_command(struct sim_world *world, const struct sim_service_command *command)
{
    struct sim_machine *machine = sim_machine_at(world, command->machine);
    const struct server_service *service = server_service_of(machine);
    struct sim_service_command request = *command;
    request.name = service && command->name ? find_command(service, command->name) : NULL;
    if (!service || (command->name ? !request.name : service->health.count == 0)) {
        return sim_refuse(world, "%s has no such %s", machine->name,
                          command->name ? "command" : "health check");
    }
    char path[SERVER_PATH_MAX];
    (void)snprintf(path, sizeof path, SERVICE_TEMPLATES "/%s", request.name ? request.name : "");
    const char *const alone[] = {path, NULL};
    struct server_node *node = server_node_of(machine);
    struct server_binary binary;
    struct server_command prepared;
    const char *refusal =
        server_service_prepare(node, request.name ? alone : (const char *const *)service->health.items,
                               &binary, &prepared);
    if (!refusal) {
        start(node, request, &prepared);
    } else if (!request.name && machine->is_alive) {
        char place[SERVICE_PLACE_MAX];
        service_place(node->server->project, service, "healthcheck", place);
        sim_world_halt(world, SIM_HALT_USAGE, "%s: healthcheck: %s", place, refusal);
        return NULL;
    }
    return refusal;
}

void service_kill_commands(struct sim_world *world)
{
    for (struct service_command *command = server_services_of(world)->commands; command;
         command = command->next) {
        if (command->request.name) {
            command->is_killed = true;
            linux_kernel_control_family(command->node->kernel, command->pid, SIGKILL);
        }
    }
}

void service_free_commands(struct server_services *services)
{
    while (services->commands) {
        struct service_command *command = services->commands;
        services->commands = command->next;
        free(command);
    }
}
