/* A member has a slot for each process that its driver launched: slot 0 for the server, and the following ones for
 * sidecars. A slot keeps the command, so that the process can be restarted alone. It also keeps the signals and
 * the may_exit that the scenario has given, which exits/table.c takes as evidence; a restart clears both.
 *
 * Children have no slots. A signal to one is recorded for the launched process that it descends from.
 *
 * An application may run on another machine's kernel. server_host_of leads from a node to the one with that
 * kernel, and server_owner_of leads back. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/servers/server/machine/processes.h"

#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/servers/linux/control.h"
#include "sim/servers/server/host/active_holds.h"
#include "sim/servers/server/host/lock_sites.h"
#include "sim/servers/server/host/site_points.h"

#include <assert.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

enum { SLOT_COUNT = 1 + SERVER_SIDECARS_MAX };

static struct server_process *slot_at(struct server_node *node, uint32_t slot)
{
    assert(slot < SLOT_COUNT);
    if (!node->processes) {
        node->processes = sim_allocate(SLOT_COUNT * sizeof *node->processes);
    }
    return &node->processes[slot];
}

static int *pid_at(struct server_node *node, uint32_t slot)
{
    return slot == 0 ? &node->pid : &node->sidecars[slot - 1].pid;
}

struct server_process *server_process_of(struct server_node *node, int pid)
{
    for (uint32_t slot = 0; pid > 0 && sim_is_member(node->machine) && slot <= node->sidecar_count; slot++) {
        if (*pid_at(node, slot) == pid) {
            return slot_at(node, slot);
        }
    }
    return NULL;
}

bool server_processes_are_touched(const struct server_node *node)
{
    for (uint32_t slot = 0; node->processes && slot < SLOT_COUNT; slot++) {
        if (node->processes[slot].signals != 0 || node->processes[slot].may_exit) {
            return true;
        }
    }
    return false;
}

bool server_is_first_process_down(const struct server_node *node)
{
    return node->processes && node->processes[0].is_down;
}

static void copy_list(struct server_arguments *to, const struct server_arguments *from)
{
    for (uint32_t i = 0; i < from->count; i++) {
        server_arguments_add(to, "%s", from->items[i]);
    }
}

static struct server_command copy_command(const struct server_command *command)
{
    struct server_command copy = *command;
    copy.arguments = copy.environment = (struct server_arguments){0};
    copy_list(&copy.arguments, &command->arguments);
    copy_list(&copy.environment, &command->environment);
    return copy;
}

void server_process_keep(struct server_node *node, uint32_t slot, const struct server_command *command)
{
    struct server_process *process = slot_at(node, slot);
    assert(!process->command.binary);
    process->command = copy_command(command);
    if (command->directory) {
        server_arguments_add(&process->directory, "%s", command->directory);
        process->command.directory = process->directory.items[0];
    }
}

bool server_has_other_process(struct server_node *node, int pid)
{
    for (uint32_t slot = 0; slot <= node->sidecar_count; slot++) {
        if (*pid_at(node, slot) != pid && !slot_at(node, slot)->is_down) {
            return true;
        }
    }
    return false;
}

void server_processes_free(struct server_node *node)
{
    for (uint32_t slot = 0; node->processes && slot < SLOT_COUNT; slot++) {
        server_command_release(&node->processes[slot].command);
        server_arguments_release(&node->processes[slot].directory);
    }
    free(node->processes);
    node->processes = NULL;
}

struct server_node *server_host_of(const struct server_node *node)
{
    return server_node_of(sim_machine_at(node->world, sim_host_of(node->world, node->machine->number)));
}

struct server_node *server_owner_of(struct server_node *host, int pid)
{
    for (const struct sim_machine *app = NULL; pid > 0 && (app = sim_next_colocated(host->machine, app));) {
        struct server_node *node = app->target_state;
        if (node && node->pid == pid) {
            return node;
        }
    }
    return host;
}

/* --- what scenarios do --- */

/* Leaves out tools, and whatever else shares the machine. */
static bool next_own(struct server_node *node, struct linux_listed_process *process)
{
    while (linux_kernel_next_process(server_host_of(node)->kernel, process)) {
        if (process->spawned_pid == node->pid || server_process_of(node, process->spawned_pid)) {
            return true;
        }
    }
    return false;
}

static void list(struct sim_machine *machine, sim_process_visitor visit, void *context)
{
    for (struct linux_listed_process process = {0}; next_own(server_node_of(machine), &process);) {
        visit(context, process.command);
    }
}

enum { NAMES_BYTES = 200 };

static void add_name(void *context, const char *command)
{
    char *names = context;
    sim_text_append_item(names, NAMES_BYTES, ", ", "\"%.50s\"", command);
}

static const char *choose(struct server_node *node, const struct sim_process_choice *choice,
                          struct linux_listed_process *out)
{
    uint32_t slot = choice->place > 0 ? choice->place - 1 : 0;
    int pid = slot <= node->sidecar_count ? *pid_at(node, slot) : 0;
    for (*out = (struct linux_listed_process){0}; next_own(node, out);) {
        if (choice->text ? strstr(out->command, choice->text) != NULL : out->pid == pid) {
            return NULL;
        }
    }
    char names[NAMES_BYTES] = "";
    char wanted[80];
    list(node->machine, add_name, names);
    if (choice->text) {
        (void)snprintf(wanted, sizeof wanted, "with \"%.60s\"", choice->text);
    } else {
        (void)snprintf(wanted, sizeof wanted, "%" PRIu32, slot + 1);
    }
    return sim_refuse(node->world, "found no process %s on %s, which runs %s", wanted, node->machine->name,
                      names[0] ? names : "none yet");
}

static const char *send_signal(struct sim_machine *machine, const struct sim_process_choice *choice,
                               int signal)
{
    struct server_node *node = server_node_of(machine);
    struct linux_listed_process process;
    const char *refusal = choose(node, choice, &process);
    if (!refusal) {
        struct server_process *own = server_process_of(node, process.spawned_pid);
        *(own ? &own->signals : &machine->as_app.signals) |= UINT64_C(1) << signal;
        server_exits_see_signal(node, signal);
        linux_kernel_control(server_host_of(node)->kernel, process.pid, signal);
    }
    return refusal;
}

static const char *allow_exit(struct sim_machine *machine, const struct sim_process_choice *choice)
{
    struct server_node *node = server_node_of(machine);
    struct linux_listed_process process;
    const char *refusal = choose(node, choice, &process);
    if (refusal) {
        return refusal;
    }
    if (process.pid != process.spawned_pid) {
        return sim_refuse(node->world,
                          "found the child process \"%.50s\", whose exit is a finding only if it crashes",
                          process.command);
    }
    server_process_of(node, process.pid)->may_exit = true;
    return NULL;
}

static bool restart(struct sim_machine *machine)
{
    struct server_node *node = server_node_of(machine);
    bool has_restarted = false;
    for (uint32_t slot = 0; node->processes && slot <= node->sidecar_count; slot++) {
        struct server_process *process = &node->processes[slot];
        if (process->is_down) {
            struct server_command command = copy_command(&process->command);
            process->signals = 0;
            process->may_exit = process->is_down = false;
            linux_kernel_control_family(node->kernel, *pid_at(node, slot), SIGKILL); /* As systemd does. */
            *pid_at(node, slot) = server_node_spawn(node, &command, (struct base_bytes){0});
            has_restarted = true;
        }
    }
    return has_restarted;
}

static void resume(struct sim_machine *machine)
{
    struct server_node *node = server_node_of(machine);
    for (struct linux_listed_process process = {0};
         server_processes_are_touched(node) && next_own(node, &process);) {
        if (process.is_stopped) {
            linux_kernel_control(node->kernel, process.pid, SIGCONT);
        }
    }
}

static uint32_t reset(struct sim_machine *machine, const struct sim_machine *peer)
{
    return linux_kernel_reset_connections(server_node_of(machine)->kernel,
                                          peer ? server_address_of(peer) : 0);
}

static uint64_t retransmission_ns(struct sim_machine *machine)
{
    const struct server_node *node = machine->target_state;
    return node && node->kernel ? linux_kernel_retransmission_ns(node->kernel) : 0;
}

const struct sim_process_host server_process_host = {.list = list,
                                                     .signal = send_signal,
                                                     .allow_exit = allow_exit,
                                                     .restart = restart,
                                                     .resume = resume,
                                                     .reset = reset,
                                                     .retransmission_ns = retransmission_ns,
                                                     .count = server_count_resource,
                                                     .poll_lock_sites = server_lock_sites_poll,
                                                     .hold_lock_site = server_lock_site_hold,
                                                     .hold_in_all = server_holds_add,
                                                     .release_holds = server_active_holds_release,
                                                     .watch_site = server_site_point_watch};
