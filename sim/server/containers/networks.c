/* The networks of a Compose file, on top of the simulation's single one.
 *
 * Two services exchange packets, and know each other's names, only if they have a network in common. A machine that is
 * no service, such as a client of a workload, stands where Docker's host does and reaches them all.
 *
 * A service has an address for each network with a subnet. On all its other networks, it has the one address that the
 * simulation gives to any machine. Faults belong to pairs of machines, so they affect all networks between two. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/server/containers/networks.h"

#include "sim/server/containers/inside.h"

#include <assert.h>
#include <stdio.h>
#include <strings.h>

static_assert((int)COMPOSE_NETWORKS_MAX <= (int)LINUX_ADDRESS_COUNT_MAX, "each network may give an address");

/* --- the plan --- */

static void plan_network(struct server_service *service, const json_t *settings)
{
    assert(service->network_count < COMPOSE_NETWORKS_MAX);
    struct service_network *network = &service->networks[service->network_count++];
    const char *name = service_text(settings, "name");
    *network =
        (struct service_network){.address =
                                     (uint32_t)json_integer_value(json_object_get(settings, "address")),
                                 .prefix = (uint8_t)json_integer_value(json_object_get(settings, "prefix")),
                                 .aliases = json_object_get(settings, "aliases"),
                                 .has_names = !json_is_true(json_object_get(settings, "has_no_names"))};
    if (name) {
        server_arguments_add(&service->network_names, "%s", name);
    } else {
        server_arguments_add(&service->network_names, "%s_%s", service_text(service->settings, "project"),
                             service_text(settings, "key"));
    }
    network->name = service->network_names.items[service->network_count - 1];
    (void)json_array_extend(json_object_get(service->settings, "names"),
                            json_object_get(settings, "aliases"));
    if (service->address == 0) {
        service->address = network->address;
    }
}

bool service_plan_networks(struct server_project *project, char error[SERVER_ERROR_MAX])
{
    for (struct server_service *service = project->services; service < project->services + project->count;
         service++) {
        const json_t *list = json_object_get(service->settings, "networks");
        service->own_name_count = 1 + (uint32_t)json_array_size(json_object_get(service->settings, "names"));
        for (size_t i = 0; i < json_array_size(list); i++) {
            plan_network(service, json_array_get(list, i));
            if (service->networks[i].address == LINUX_NAME_SERVER) {
                return service_fail(project, service, service->settings, error,
                                    "it has the address of the simulation's name server; choose another");
            }
        }
    }
    return true;
}

/* --- addresses --- */

static bool is_declared(const struct server_project *project, uint32_t address)
{
    for (const struct server_service *service = project->services;
         service < project->services + project->count; service++) {
        for (uint32_t i = 0; i < service->network_count; i++) {
            const struct service_network *network = &service->networks[i];
            int host_bits = network->prefix != 0 ? 32 - network->prefix : 0;
            if (network->address >> host_bits == address >> host_bits) {
                return true;
            }
        }
    }
    return false;
}

uint32_t server_free_address(const struct sim_world *world, uint32_t machine, uint32_t move_count)
{
    const struct server_project *project = ((const struct server *)world->target->context)->project;
    uint32_t address = server_address(machine, move_count);
    while (project && is_declared(project, address)) {
        address += UINT32_C(1) << 24;
    }
    return address;
}

static uint32_t address_on(const struct sim_machine *machine, const struct service_network *network)
{
    if (network->address != 0) {
        return network->address;
    }
    return server_free_address(machine->world, machine->number, machine->address + machine->readdress_count);
}

bool server_service_has_address(const struct sim_machine *machine, uint32_t address)
{
    const struct server_service *service = server_service_of(machine);
    for (uint32_t i = 0; service && i < service->network_count; i++) {
        if (address_on(machine, &service->networks[i]) == address) {
            return true;
        }
    }
    return false;
}

struct linux_addresses service_addresses(const struct sim_machine *machine,
                                         const struct server_service *service)
{
    struct linux_addresses list = {0};
    const struct service_network *undeclared = NULL;
    for (uint32_t i = 0; i < service->network_count; i++) {
        const struct service_network *network = &service->networks[i];
        if (network->address == 0) {
            undeclared = network;
        } else {
            list.items[list.count++] =
                (struct linux_own_address){network->address,
                                           network->prefix != 0 ? network->prefix : LINUX_USUAL_PREFIX};
        }
    }
    if (undeclared) {
        list.items[list.count++] =
            (struct linux_own_address){address_on(machine, undeclared), LINUX_USUAL_PREFIX};
    }
    assert(list.count == 0 || list.items[0].address == server_address_of(machine));
    return list;
}

/* --- traffic --- */

const struct sim_machine *server_next_service(const struct sim_world *world, const struct sim_machine *last)
{
    for (uint32_t number = last ? last->number + 1 : 1; number <= SIM_MACHINES_MAX + world->apps.count;
         number++) {
        if (number > world->member_count && number <= SIM_MACHINES_MAX) {
            number = SIM_MACHINES_MAX + 1; /* There may be thousands of clients. */
        }
        const struct sim_machine *machine = sim_machine_find(world, number);
        if (machine && server_service_of(machine)) {
            return machine;
        }
    }
    return NULL;
}

static bool has_joined(const struct server_service *service, const struct service_network *network)
{
    for (uint32_t i = 0; i < service->network_count; i++) {
        if (strcmp(service->networks[i].name, network->name) == 0) {
            return true;
        }
    }
    return false;
}

bool server_can_reach(const struct sim_machine *from, const struct sim_machine *to)
{
    const struct server_service *sender = server_service_of(from);
    const struct server_service *receiver = server_service_of(to);
    if (!sender || !receiver || sender == receiver) {
        return true;
    }
    for (uint32_t i = 0; i < receiver->network_count; i++) {
        if (has_joined(sender, &receiver->networks[i])) {
            return true;
        }
    }
    return false;
}

/* --- names --- */

/* Docker also resolves NAME.NETWORK. */
static bool is_name(const char *wanted, const char *name, const struct service_network *network)
{
    size_t size = strlen(name);
    if (strncasecmp(wanted, name, size) != 0) {
        return false;
    }
    return wanted[size] == '\0' || (wanted[size] == '.' && strcasecmp(wanted + size + 1, network->name) == 0);
}

static bool is_named_on(const struct server_service *service, const struct service_network *network,
                        const char *wanted)
{
    for (uint32_t slot = 0; slot < service->own_name_count; slot++) {
        if (is_name(wanted, server_service_name(service, slot), network)) {
            return true;
        }
    }
    for (size_t i = 0; i < json_array_size(network->aliases); i++) {
        if (is_name(wanted, json_string_value(json_array_get(network->aliases, i)), network)) {
            return true;
        }
    }
    char generated[256];
    (void)snprintf(generated, sizeof generated, "%.150s-%.80s-%d", service_text(service->settings, "project"),
                   service_text(service->settings, "service"),
                   (int)json_integer_value(json_object_get(service->settings, "replica")));
    return !json_object_get(service->settings, "container_name") && is_name(wanted, generated, network);
}

uint32_t server_service_look_up(const struct sim_machine *asker, const struct sim_machine *machine,
                                const char *name)
{
    const struct server_service *client = server_service_of(asker);
    const struct server_service *service = server_service_of(machine);
    assert(service);
    bool is_linked = client && json_equal(json_object_get(json_object_get(client->settings, "links"), name),
                                          json_object_get(service->settings, "service"));
    for (uint32_t i = 0; i < service->network_count; i++) {
        const struct service_network *network = &service->networks[i];
        bool is_named = is_named_on(service, network, name);
        if (!client && is_named) {
            return server_address_of(machine);
        }
        if (client && has_joined(client, network) && (is_linked || (is_named && network->has_names))) {
            return address_on(machine, network);
        }
    }
    return 0;
}
