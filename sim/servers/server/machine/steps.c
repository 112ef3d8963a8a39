/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/machine/steps.h"

#include "sim/servers/debug/debug.h"
#include "sim/servers/linux/control.h"

#include <stdio.h>

static bool is_in_call(const struct sim_machine *machine)
{
    const struct server_node *node = machine->target_state;
    return node && node->is_in_kernel && linux_kernel_is_in_call(node->kernel);
}

static void describe(struct sim_machine *machine, bool with_caller, struct sim_step *step)
{
    struct server_node *node = machine->target_state;
    struct linux_current_call call;
    char name[sizeof step->subject];
    linux_kernel_current_call(node->kernel, &call);
    (void)snprintf(step->call, sizeof step->call, "%s", call.name);
    /* A call such as io_submit or sendfile does not name the file that it changes. */
    (void)snprintf(name, sizeof name, "%s%.190s",
                   sim_is_member(machine) && !node->container ? LINUX_DISK_PATH "/" : "", step->subject);
    (void)server_printable(base_bytes_of(call.path[0] == '/' ? call.path : name), step->subject,
                           sizeof step->subject);
    if (with_caller) {
        debug_name_caller(machine, call.tid, step->caller, sizeof step->caller);
    }
}

static void interrupt(struct sim_machine *machine)
{
    linux_kernel_interrupt(server_node_of(machine)->kernel);
}

static bool is_restoring(const struct sim_machine *machine)
{
    const struct server_node *node = machine->target_state;
    /* A driver may restore until the member is ready. With peers, it may have voted by then, and must not be wiped. */
    if (node && machine->world->target->hooks) {
        return !node->status.is_ready && node->configuration.voters.count == 1;
    }
    return node && node->next.binary; /* The server's command still waits for the tool. */
}

const struct sim_step_host server_step_host = {.is_in_call = is_in_call,
                                               .describe = describe,
                                               .interrupt = interrupt,
                                               .is_restoring = is_restoring};

/* The method and path of an HTTP request, up to the first segment with a digit, which is taken for an id. */
static size_t request_line_size(struct base_bytes bytes)
{
    enum { SIZE_MAX_BYTES = 60 };
    char line[SIZE_MAX_BYTES + 1] = "";
    memcpy(line, bytes.data, bytes.size < SIZE_MAX_BYTES ? bytes.size : SIZE_MAX_BYTES);
    size_t size = strspn(line, "ABCDEFGHIJKLMNOPQRSTUVWXYZ");
    if (size == 0 || strncmp(line + size, " /", 2) != 0) {
        return 0;
    }
    size += 1 + strspn(line + size + 1, "abcdefghijklmnopqrstuvwxyz/_-");
    if (line[size] >= '0' && line[size] <= '9') {
        while (line[size - 1] != '/') {
            size--;
        }
    }
    return size;
}

/* Any protocol's transfers differ by port, direction and size. A driver that decodes messages adds their types. */
void server_steps_tap(struct server_node *node, const struct linux_tap *event)
{
    if (event->kind != LINUX_TAP_SENT || event->bytes.size == 0) {
        return;
    }
    char kind[120];
    size_t line_size = request_line_size(event->bytes);
    if (line_size > 0) {
        (void)snprintf(kind, sizeof kind, "%.*s", (int)line_size, (const char *)event->bytes.data);
    } else {
        size_t limit_bytes = 4;
        while (limit_bytes < event->bytes.size) {
            limit_bytes *= 2;
        }
        (void)snprintf(kind, sizeof kind, "up to %zu bytes %s port %u", limit_bytes,
                       event->is_initiator ? "for" : "from",
                       (unsigned)(event->is_initiator ? event->peer_port : event->port));
    }
    sim_steps_note_output(node->machine, server_machine_at(node->world, event->peer_address),
                          event->pid != 0 ? kind : NULL);
}
