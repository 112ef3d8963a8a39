/* The names of machines, as /etc/hosts and the name server give them. A name with a fault is left out of the
 * file, so that programs ask the server.
 *
 * A service may be called "m1" or "a1", and several may share an alias. A service's name hides the simulation's own,
 * except that machines other than services still reach a member that exists. containers/networks.c decides which
 * services know each other. A pod knows only the names of kubernetes/dns.c. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/machine/names.h"

#include "sim/servers/server/containers/networks.h"
#include "sim/servers/server/containers/services.h"
#include "sim/servers/server/kubernetes/network.h"
#include "sim/servers/server/state.h"
#include "sim/world/bootstrap.h"
#include "sim/world/programs/processes.h"

#include <inttypes.h>
#include <stdio.h>
#include <strings.h>

enum { NAME_BYTES = sizeof((struct linux_lookup *)NULL)->name };

struct record {
    char name[NAME_BYTES];
    uint32_t address;
    const struct sim_machine *member; /* NULL if it does not exist, or is an application. */
};

typedef void (*record_visitor)(const struct sim_world *world, const struct record *record, void *context);

static bool is_service_named(const struct sim_machine *machine, const char *wanted)
{
    const struct server_service *service = server_service_of(machine);
    const char *name;
    for (uint32_t slot = 0; service && (name = server_service_name(service, slot)); slot++) {
        if (strcasecmp(name, wanted) == 0) {
            return true;
        }
    }
    return false;
}

/* Whether a service has taken the name of one of the simulation's own records. */
static bool is_taken(const struct sim_world *world, const struct record *record)
{
    for (const struct sim_machine *machine = NULL; (machine = server_next_service(world, machine));) {
        if (is_service_named(machine, record->name)) {
            return true;
        }
    }
    return false;
}

static struct record service_record(const struct sim_machine *machine, const char *name, uint32_t address)
{
    struct record record = {.address = address, .member = sim_is_member(machine) ? machine : NULL};
    (void)snprintf(record.name, sizeof record.name, "%s", name);
    return record;
}

/* Includes each member's next address and the applications still to come, because resolvers cache the file. */
static void visit_records(const struct server_node *asker, record_visitor visit, void *context)
{
    const struct sim_world *world = asker->world;
    for (uint32_t number = 1; number <= SIM_MEMBERS_MAX; number++) {
        const struct sim_machine *member = world->machines[number];
        for (uint32_t move = 0; move <= (member ? member->address + 1 : 0); move++) {
            bool is_in_use = member && move >= member->address; /* Earlier names keep a dead address. */
            struct record record = {.address =
                                        server_free_address(world, number,
                                                            move + (is_in_use ? member->readdress_count : 0)),
                                    .member = member};
            (void)snprintf(record.name, sizeof record.name, move == 0 ? "m%" PRIu32 : "m%" PRIu32 "-%" PRIu32,
                           number, move);
            bool is_service = member && server_service_of(member);
            if (is_service) {
                record.address = server_address_of(member);
            }
            if ((member && !is_service && !server_service_of(asker->machine)) || !is_taken(world, &record)) {
                visit(world, &record, context);
            }
        }
    }
    for (const struct sim_machine *machine = NULL;
         !server_service_of(asker->machine) && (machine = server_next_service(world, machine));) {
        const char *name;
        for (uint32_t slot = 0; (name = server_service_name(server_service_of(machine), slot)); slot++) {
            struct record record = service_record(machine, name, server_address_of(machine));
            visit(world, &record, context);
        }
    }
    if (world->registry != 0) {
        const struct sim_machine *machine = sim_machine_at(world, world->registry);
        struct record record = service_record(machine, machine->name, server_address_of(machine));
        visit(world, &record, context);
    }
    for (uint32_t i = 1; world->apps.count > 0 && i <= SIM_APPS_MAX; i++) {
        struct record record = {.address = server_free_address(world, SIM_MACHINES_MAX + i, 0)};
        if (i <= world->apps.count) {
            record.address =
                server_address_of(sim_machine_at(world, sim_host_of(world, SIM_MACHINES_MAX + i)));
        }
        (void)snprintf(record.name, sizeof record.name, "a%" PRIu32, i);
        if (!is_taken(world, &record)) {
            visit(world, &record, context);
        }
    }
}

static const struct sim_name_fault *fault_of(const struct sim_world *world, const struct record *record)
{
    return record->member && sim_is_name_fault(&record->member->name_fault) ? &record->member->name_fault
                                                                            : &world->name_fault;
}

static void add_line(const struct sim_world *world, const struct record *record, void *text)
{
    char line[NAME_BYTES + 20];
    uint32_t ip = record->address;
    if (!(record->member && record->member->is_unresolvable) && !sim_is_name_fault(fault_of(world, record))) {
        (void)snprintf(line, sizeof line, "%" PRIu32 ".%" PRIu32 ".%" PRIu32 ".%" PRIu32 " %s\n", ip >> 24,
                       ip >> 16 & 255, ip >> 8 & 255, ip & 255, record->name);
        server_buffer_add(text, base_bytes_of(line));
    }
}

void server_node_write_hosts(const struct server_node *node)
{
    if (server_service_of(node->machine)) {
        return; /* It asks the name server, and may change its own file. */
    }
    struct base_buffer text = {.allocator = &sim_memory};
    server_buffer_add(&text, base_bytes_of("127.0.0.1 localhost\n::1 ip6-localhost ip6-loopback\n"));
    visit_records(node, add_line, &text);
    (void)linux_kernel_write_file(node->kernel, "/etc/hosts", base_buffer_view(&text));
    base_buffer_release(&text);
}

struct search {
    const struct linux_lookup *lookup;
    struct record found; /* Its address is 0 if there is none. */
};

static void match(const struct sim_world *world, const struct record *record, void *context)
{
    (void)world;
    struct search *search = context;
    if (search->found.address == 0 &&
        (record->address == search->lookup->address || strcasecmp(record->name, search->lookup->name) == 0)) {
        search->found = *record;
    }
}

/* As in Docker, a shared name stands for the services that run. If none does, the first keeps it. */
static struct record find_services(const struct server_node *asker, struct linux_lookup *lookup)
{
    struct record found = {0};
    bool is_running = false;
    for (const struct sim_machine *machine = NULL; (machine = server_next_service(asker->world, machine));) {
        if (server_service_has_address(machine, lookup->address) &&
            server_can_reach(asker->machine, machine)) {
            return service_record(machine, server_service_name(server_service_of(machine), 0),
                                  lookup->address);
        }
        uint32_t address = server_service_look_up(asker->machine, machine, lookup->name);
        if (address == 0) {
            continue;
        }
        if (found.address == 0 || (machine->is_alive && !is_running)) {
            found = service_record(machine, lookup->name, address);
            is_running = machine->is_alive;
        } else if (machine->is_alive && lookup->further_count < LINUX_FURTHER_ADDRESSES_MAX) {
            lookup->further_addresses[lookup->further_count++] = address;
        }
    }
    return found;
}

static struct record find_record(const struct server_node *asker, struct linux_lookup *lookup)
{
    const struct sim_machine *owner = NULL;
    struct search search = {.lookup = lookup};
    if (server_pods_look_up(asker, lookup, &owner)) {
        search.found = (struct record){.address = lookup->address,
                                       .member = owner && sim_is_member(owner) ? owner : NULL};
        memcpy(search.found.name, lookup->name, sizeof search.found.name);
        return search.found;
    }
    if (server_pod_of(asker->machine)) {
        return search.found;
    }
    visit_records(asker, match, &search);
    if (!search.found.member || server_service_of(search.found.member)) {
        struct record service = find_services(asker, lookup);
        if (service.address != 0) {
            search.found = service;
        }
    }
    return search.found;
}

void server_resolve(void *context, struct linux_lookup *lookup)
{
    const struct sim_world *world = ((const struct server_node *)context)->world;
    if (!pod_may_look_up(((const struct server_node *)context)->machine)) {
        lookup->outcome = LINUX_NAME_SILENT;
        return;
    }

    const struct record found = find_record(context, lookup);
    const struct record *record = &found;
    const struct sim_name_fault *fault = fault_of(world, record);
    bool exists = record->address != 0 && !(record->member && record->member->is_unresolvable);
    const struct sim_srv_set *set = sim_srv_find(world, lookup->name);
    if (set && set->count > 0) {
        exists = true;
        lookup->srv_count = set->count;
        lookup->srv_hosts = set->hosts;
        lookup->srv_ports = set->ports;
    }
    lookup->outcome = fault->is_silent ? LINUX_NAME_SILENT
                      : fault->fails   ? LINUX_NAME_FAILS
                      : exists         ? LINUX_NAME_FOUND
                                       : LINUX_NAME_UNKNOWN;
    lookup->delay_ns = fault->latency_ns;
    lookup->address = fault->machine != 0   ? server_address_of(sim_machine_find(world, fault->machine))
                      : fault->address != 0 ? fault->address
                                            : record->address;
    if (fault->machine != 0 || fault->address != 0) {
        lookup->further_count = 0;
    }
    memcpy(lookup->name, record->name, sizeof lookup->name);
}
