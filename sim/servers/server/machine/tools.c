/* Runs a product's own command-line tools as simulated processes. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/servers/server/apps/apps.h"

#include "sim/base/memory.h"
#include "sim/servers/server/containers/services.h"
#include "sim/servers/server/others.h"

#include <assert.h>
#include <signal.h>
#include <stdlib.h>

enum { OUTPUT_MIB_MAX = 16 };

struct server_tool {
    struct server_tool *next;
    struct server_node *node;
    struct sim_command command; /* Only the callback outlives server_execute. */
    int pid;
    struct server_other *other; /* NULL if a driver has started it. */
    uint64_t timer;
    struct server_program_evidence evidence;
    struct base_buffer streams[2];
    void (*line)(void *context, struct base_bytes text); /* NULL unless the driver converses with it. */
};

static struct server_tool **find(struct server_node *node, int pid)
{
    struct server_tool **at = &node->tools;
    while (*at && (*at)->pid != pid) {
        at = &(*at)->next;
    }
    return at;
}

static void end_scenario_tool(const struct server_tool *tool)
{
    struct sim_world *world = tool->node->world;
    struct server_run *run = world->target_state;
    const struct server_driver *driver = tool->node->server->driver;
    sim_world_cancel(world, tool->timer);
    run->tool_count--;
    server_other_end(tool->other);
    for (uint32_t number = 1; driver->refresh && number <= world->member_count; number++) {
        driver->refresh(server_node_of(world->machines[number]));
    }
}

static void finish(struct server_tool **at, int status, bool tells)
{
    struct server_tool *tool = *at;
    *at = tool->next;
    if (tells && tool->command.done) {
        server_node_record_digest(tool->node);
        if (tool->other) {
            end_scenario_tool(tool);
        }
        tool->command.done(tool->command.context, status, base_buffer_view(&tool->streams[0]),
                           base_buffer_view(&tool->streams[1]));
    }
    base_buffer_release(&tool->streams[0]);
    base_buffer_release(&tool->streams[1]);
    free(tool);
}

static void on_deadline(void *context)
{
    struct server_tool *tool = context;
    tool->timer = 0;
    (void)linux_kernel_signal(tool->node->kernel, tool->pid, SIGKILL);
}

int server_tool_start(struct server_node *node, struct server_command *start,
                      const struct sim_command *command)
{
    struct server_tool *tool = sim_allocate(sizeof *tool);
    *tool = (struct server_tool){.next = node->tools,
                                 .node = node,
                                 .command = *command,
                                 .streams = {{.allocator = &sim_memory}, {.allocator = &sim_memory}}};
    node->tools = tool;
    (void)server_printable(base_bytes_of(start->arguments.items[0]), tool->evidence.name,
                           sizeof tool->evidence.name);
    tool->pid = server_node_spawn(node, start, command->input);
    return tool->pid;
}

void server_tool_converse(struct server_node *node, int pid,
                          void (*line)(void *context, struct base_bytes text))
{
    struct server_tool *tool = *find(node, pid);
    assert(tool);
    tool->line = line;
    tool->evidence.is_client = true;
    linux_kernel_feed(node->kernel, pid, (struct base_bytes){0});
}

void server_tool_cancel(struct server_node *node, int pid)
{
    struct server_tool *tool = *find(node, pid);
    if (tool) {
        tool->command.done = NULL;
        (void)linux_kernel_signal(node->kernel, pid, SIGKILL);
    }
}

/* `other` is the program if it is not one of the server's. */
static void prepare_tool(struct server_node *node, const struct sim_command *command,
                         const struct server_binary *other, struct server_command *start)
{
    if (!start->binary) {
        start->binary = other;
        server_programs_mount(node);
        server_programs_add_path(node->server, &start->environment);
    }
    for (const char *const *argument = command->arguments; *argument; argument++) {
        server_arguments_add(&start->arguments, "%s", *argument);
    }
    node->server->driver->tool(node, start);
}

const char *server_execute(struct sim_world *world, const struct sim_command *command)
{
    const struct server *server = world->target->context;
    struct server_run *run = world->target_state;
    struct server_binary other;
    struct server_command start = {.binary = server_binary_named(&server->binaries, command->arguments[0])};
    bool is_in_service = command->machine != 0 && server_service_of(sim_machine_at(world, command->machine));
    const char *refusal =
        start.binary || is_in_service ? NULL : server_programs_find(world, command->arguments[0], &other);
    if (refusal) {
        return refusal;
    }
    if (run->tool_count == SERVER_PROCESSES_MAX) {
        return sim_refuse(world, "found more than %d programs at once, which is the limit",
                          SERVER_PROCESSES_MAX);
    }
    struct sim_machine *machine = server_operator_or(world, command->machine);
    if (!machine->is_powered) {
        return sim_refuse(world, "%s is powered off", machine->name);
    }
    struct server_node *node = server_node_of(machine);
    refusal = is_in_service ? server_service_prepare(node, command->arguments, &other, &start) : NULL;
    if (refusal) {
        return refusal;
    }
    if (!is_in_service) {
        prepare_tool(node, command, &other, &start);
    }
    bool keeps_data = server->driver->keeps_data && server->driver->keeps_data(&start);
    run->tool_count++;
    run->has_run_tool = true;
    sim_announce(world);
    sim_operator_acted(world);
    (void)server_tool_start(node, &start, command);
    struct server_tool *tool = node->tools;
    tool->other = server_other_program(node, tool->pid, command->arguments[0]);
    tool->other->keeps_data = keeps_data;
    tool->timer = sim_world_at(world, world->now_ns + command->within_ns, on_deadline, tool);
    return NULL;
}

bool server_tool_output(struct server_node *node, int pid, int stream, struct base_bytes line,
                        const char *text)
{
    struct server_tool *tool = *find(node, pid);
    if (tool && stream == 2) {
        server_program_see_line(&tool->evidence, text, node->world->now_ns);
    }
    if (tool && tool->other && node->server->driver->tool_output) {
        node->server->driver->tool_output(node, line);
    }
    if (tool && tool->line) {
        if (stream == 1 && tool->command.done) {
            tool->line(tool->command.context, line);
        }
    } else if (tool) {
        struct base_buffer *buffer = &tool->streams[stream == 2];
        server_buffer_add(buffer, line);
        base_put_u8(buffer, '\n');
        if (buffer->size > (size_t)OUTPUT_MIB_MAX << 20) {
            sim_world_halt(node->world, SIM_HALT_USAGE,
                           "c:exec: found more than %d MiB of output, which is the limit", OUTPUT_MIB_MAX);
        }
    }
    return tool != NULL;
}

bool server_tool_exited(struct server_node *node, int pid, int status, int signal)
{
    struct server_tool **at = find(node, pid);
    if (!*at) {
        return false;
    }
    if ((*at)->command.done) {
        server_program_exited(node, &(*at)->evidence, pid, status, signal);
    }
    finish(at, signal != 0 ? 128 + signal : status, true);
    return true;
}

void server_tools_end(struct server_node *node, bool tells)
{
    server_others_forget_processes(node);
    while (node->tools) {
        finish(&node->tools, 128 + SIGKILL, tells);
    }
}
