/* A connection is recognised where it starts, by the process that writes to it, and observed where it ends.
 *
 * The first bytes that a tool or application sends to a member's address create a flow, keyed by the connection's
 * id, which both kernels know. The flow has no effect until bytes arrive, so a request that a partition swallows
 * weakens no checker. From then on, the member's end goes to the driver's `observe`; without that function, the
 * sender becomes an unobserved client. A flow to a port on which another application listens is ignored.
 *
 * A struct server_other lasts for the whole run, because its bytes can arrive after its process has ended. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/others.h"

#include "core/base/map.h"
#include "sim/base/memory.h"
#include "sim/check/client/other_clients.h"
#include "sim/servers/linux/contacts.h"
#include "sim/servers/server/host/mounts.h"
#include "sim/servers/server/members/members.h"
#include "sim/world/ending/evidence/served.h"

#include <stdio.h>
#include <stdlib.h>

struct server_others {
    struct server_other *all; /* Newest first. */
    struct base_map flows;    /* By connection. */
};

static struct server_others *others_of(const struct sim_world *world)
{
    return ((const struct server_run *)world->target_state)->others;
}

static struct base_bytes key_of(const uint64_t *connection)
{
    return (struct base_bytes){(const uint8_t *)connection, sizeof *connection};
}

static struct server_other *find(const struct server_node *node, int pid)
{
    struct server_other *other =
        node->first_other_pid != 0 && pid >= node->first_other_pid ? others_of(node->world)->all : NULL;
    while (other && (other->node != node || other->pid != pid)) {
        other = other->next;
    }
    return other;
}

/* The member that a packet from `node` to this address reaches, or NULL. */
static struct server_node *member_at(struct server_node *node, uint32_t address)
{
    uint32_t number =
        server_is_local(node, address) ? node->machine->number : server_machine_at(node->world, address);
    struct sim_machine *machine = number != 0 ? sim_machine_at(node->world, number) : NULL;
    return machine && sim_is_member(machine) ? machine->target_state : NULL;
}

struct server_other *server_other_new(struct server_node *node, const char *name)
{
    struct server_run *run = node->world->target_state;
    if (!run->others) {
        run->others = sim_allocate(sizeof *run->others);
        base_map_init(&run->others->flows, &sim_memory);
    }
    struct server_other *other = sim_allocate(sizeof *other);
    *other = (struct server_other){.next = run->others->all, .node = node, .is_running = true};
    (void)snprintf(other->program, sizeof other->program, "%s", name);
    (void)snprintf(other->name, sizeof other->name, "%s", name);
    run->others->all = other;
    return other;
}

void server_other_unobserved(struct server_other *other, const char *deed)
{
    struct check *check = other->node->world->check;
    uint64_t now_ns = other->node->world->now_ns;
    char evidence[200];
    if (other->is_unobserved) {
        return;
    }
    (void)snprintf(evidence, sizeof evidence, "%s %s", other->program, deed);
    check_unobserved_because(check, evidence);
    check_unobserved_compactions(check, now_ns);
    for (uint32_t i = 0; i < other->keys.count; i++) {
        check_unobserved_prefix(check, now_ns, base_bytes_of(other->keys.items[i]));
    }
    if (!other->has_keys) {
        check_unobserved_client(check, now_ns, true);
    }
    other->is_unobserved = true;
    if (!other->is_running) { /* Its bytes were still in flight, or it has left a child behind. */
        server_other_end(other);
    }
}

void server_other_end(struct server_other *other)
{
    if (other && other->is_unobserved && !other->has_keys) {
        check_unobserved_client(other->node->world->check, other->node->world->now_ns, false);
    }
    if (other) {
        check_proxy_ended(other->node->world->check, other->node->world->now_ns, other->name);
        other->is_running = other->is_unobserved = false;
    }
}

static bool is_data_file(const struct server_node *node, const char *path)
{
    const struct server_settings *settings = server_settings_of(node);
    if (settings) {
        return server_path_below(path, settings->stores[0].folder);
    }
    const char *folder =
        node->server->driver->data_directory ? node->server->driver->data_directory : LINUX_DISK_PATH;
    size_t size = strlen(folder);
    return strncmp(path, folder, size) == 0 && (path[size] == '/' || path[size] == '\0');
}

static void on_contact(void *context, const struct linux_contact *contact)
{
    struct server_node *node = context;
    struct server_other *other = find(node, contact->pid);
    if (!other) {
        return;
    }
    if (contact->kind == LINUX_CONTACT_DATAGRAM) {
        const struct server_node *member = member_at(node, contact->address);
        int receiver = member ? linux_kernel_listener(member->kernel, contact->port, true) : 0;
        if (receiver != 0 && !find(member, receiver)) {
            server_other_unobserved(other, "sent a datagram to a member");
        }
    } else if (!sim_is_member(node->machine)) {
        return;
    } else if (contact->kind == LINUX_CONTACT_UNIX && !find(node, contact->peer_pid)) {
        server_other_unobserved(other, "used a member's Unix socket");
    } else if (contact->kind == LINUX_CONTACT_FILE && !other->keeps_data &&
               is_data_file(node, contact->path)) {
        node->outside_change_count++;
        server_other_unobserved(other, "changed a member's files");
    }
}

struct server_other *server_other_program(struct server_node *node, int pid, const char *program)
{
    const char *slash = strrchr(program, '/');
    struct server_other *other = server_other_new(node, slash ? slash + 1 : program);
    other->pid = pid;
    node->first_other_pid = node->first_other_pid != 0 ? node->first_other_pid : pid;
    linux_kernel_watch_contacts(node->kernel,
                                &(struct linux_contact_watcher){node, on_contact, node->first_other_pid,
                                                                sim_is_member(node->machine)});
    return other;
}

void server_others_forget_processes(struct server_node *node)
{
    if (node->first_other_pid == 0) {
        return;
    }
    node->first_other_pid = 0;
    linux_kernel_watch_contacts(node->kernel, &(struct linux_contact_watcher){0});
    for (struct server_other *other = others_of(node->world)->all; other; other = other->next) {
        if (other->node == node && other->pid != 0) {
            server_other_end(other);
            other->pid = 0;
        }
    }
}

void server_others_forget_process(struct server_node *node, int pid)
{
    server_other_end(find(node, pid));
}

void server_other_add_connection(struct server_other *other, const struct linux_tap *event)
{
    struct base_map *flows = &others_of(other->node->world)->flows;
    if (!base_map_get(flows, key_of(&event->connection))) {
        struct server_flow *flow = sim_allocate(sizeof *flow);
        *flow = (struct server_flow){.connection = event->connection,
                                     .other = other,
                                     .is_initiator = event->is_initiator};
        base_map_insert(flows, key_of(&flow->connection), flow);
    }
    if (!other->is_servers_own) {
        sim_served_contacted(other->node->world);
    }
}

const struct server_other *server_other_listening(const struct server_node *node, uint16_t port)
{
    return find(node, linux_kernel_listener(node->kernel, port, false));
}

static void free_flow(const struct server_driver *driver, struct server_flow *flow)
{
    if (flow->driver_state) {
        driver->forget_flow(flow);
    }
    free(flow);
}

/* On a member's machine, both ends of a connection may be local. */
static bool is_members_end(const struct server_node *node, const struct server_flow *flow,
                           const struct linux_tap *event)
{
    return sim_is_member(node->machine) &&
           (flow->other->node != node || event->is_initiator != flow->is_initiator);
}

void server_others_tap(struct server_node *node, const struct linux_tap *event)
{
    const struct server_driver *driver = node->server->driver;
    struct server_others *others = others_of(node->world);
    struct server_flow *flow = others ? base_map_get(&others->flows, key_of(&event->connection)) : NULL;
    if (others && !flow && event->kind == LINUX_TAP_SENT && member_at(node, event->peer_address)) {
        struct server_other *other = event->pid != 0 ? find(node, event->pid) : node->sender;
        if (other) {
            server_other_add_connection(other, event);
        }
    }
    if (!flow || !is_members_end(node, flow, event)) {
        return;
    }
    if (!flow->has_arrived && event->kind == LINUX_TAP_DELIVERED) {
        flow->has_arrived = true;
        flow->is_for_other = !event->is_initiator && server_other_listening(node, event->port);
    }
    if (event->kind == LINUX_TAP_CLOSED) {
        (void)base_map_remove(&others->flows, key_of(&flow->connection));
        free_flow(driver, flow);
    } else if (flow->is_for_other || !flow->has_arrived) {
        return;
    } else if (driver->observe) {
        driver->observe(node, flow, event);
    } else if (event->kind == LINUX_TAP_DELIVERED) {
        server_other_unobserved(flow->other, "sent a member requests, which the driver does not decode");
    }
}

void server_others_packet(const struct server_node *from, uint32_t to)
{
    if (from->world->is_healed && to <= from->world->member_count) {
        check_member_received(from->world->check, to, sim_is_member(from->machine));
    }
}

void server_others_end_flows(struct sim_world *world)
{
    struct server_others *others = others_of(world);
    if (!others) {
        return;
    }
    struct base_map_cursor cursor = base_map_seek(&others->flows, base_bytes_of(""));
    for (struct server_flow *flow; (flow = base_map_next(&cursor));) {
        free_flow(((const struct server *)world->target->context)->driver, flow);
    }
    base_map_release(&others->flows);
}

void server_others_free(struct sim_world *world)
{
    struct server_others *others = others_of(world);
    server_others_end_flows(world);
    while (others && others->all) {
        struct server_other *other = others->all;
        others->all = other->next;
        server_arguments_release(&other->keys);
        free(other);
    }
    free(others);
}
