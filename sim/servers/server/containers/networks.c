/* The networks of a Compose file, on top of the simulation's single one.
 *
 * Two services exchange packets, and know each other's names, only if they have a network in common. A machine that is
 * no service, such as a client of a workload, stands where Docker's host does and reaches them all.
 *
 * A service has an address for each network with a subnet. On all its other networks, it has the one address that the
 * simulation gives to any machine. Faults belong to pairs of machines, so they affect all networks between two. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/containers/networks.h"

#include "sim/servers/server/containers/inside.h"

#include <assert.h>
#include <strings.h>

static_assert((int)COMPOSE_NETWORKS_MAX <= (int)LINUX_ADDRESS_COUNT_MAX, "each network may give an address");

/* --- the plan --- */

static void add_names(struct server_service *service, const char *const *names)
{
    for (; *names; names++) {
        server_arguments_add(&service->names, "%s", *names);
    }
}

static void plan_network(struct server_service *service, const struct deployment_network *network)
{
    add_names(service, network->aliases);
    if (service->address == 0) {
        service->address = network->address;
    }
}

bool service_plan_networks(struct server_project *project, char error[SERVER_ERROR_MAX])
{
    for (struct server_service *service = project->services; service < project->services + project->count;
         service++) {
        server_arguments_add(&service->names, "%s", service->name);
        add_names(service, service->spec->names);
        for (uint32_t i = 0; i < service->spec->network_count; i++) {
            plan_network(service, &service->spec->networks[i]);
            if (service->spec->networks[i].address == LINUX_NAME_SERVER) {
                return service_fail(project, service, &service->spec->place, error,
                                    "it has the address of the simulation's name server; choose another");
            }
        }
    }
    return true;
}

/* --- addresses --- */

static bool is_declared(const struct server_project *project, uint32_t address)
{
    for (uint32_t i = 0; i < project->deployment.service_count; i++) {
        if (project->deployment.services[i].address == address) {
            return true;
        }
    }
    for (const struct server_service *service = project->services;
         service < project->services + project->count; service++) {
        for (uint32_t i = 0; i < service->spec->network_count; i++) {
            const struct deployment_network *network = &service->spec->networks[i];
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

static uint32_t address_on(const struct sim_machine *machine, const struct deployment_network *network)
{
    if (network->address != 0) {
        return network->address;
    }
    return server_free_address(machine->world, machine->number, machine->address + machine->readdress_count);
}

bool server_service_has_address(const struct sim_machine *machine, uint32_t address)
{
    const struct server_service *service = server_service_of(machine);
    for (uint32_t i = 0; service && i < service->spec->network_count; i++) {
        if (address_on(machine, &service->spec->networks[i]) == address) {
            return true;
        }
    }
    return false;
}

struct linux_addresses service_addresses(const struct sim_machine *machine,
                                         const struct server_service *service)
{
    struct linux_addresses list = {0};
    const struct deployment_network *undeclared = NULL;
    for (uint32_t i = 0; i < service->spec->network_count; i++) {
        const struct deployment_network *network = &service->spec->networks[i];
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

static bool has_joined(const struct server_service *service, const struct deployment_network *network)
{
    for (uint32_t i = 0; i < service->spec->network_count; i++) {
        if (strcmp(service->spec->networks[i].name, network->name) == 0) {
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
    for (uint32_t i = 0; i < receiver->spec->network_count; i++) {
        if (has_joined(sender, &receiver->spec->networks[i])) {
            return true;
        }
    }
    return false;
}

/* --- names --- */

/* Docker also resolves NAME.NETWORK. */
static bool is_name(const char *wanted, const char *name, const struct deployment_network *network)
{
    size_t size = strlen(name);
    if (strncasecmp(wanted, name, size) != 0) {
        return false;
    }
    return wanted[size] == '\0' || (wanted[size] == '.' && strcasecmp(wanted + size + 1, network->name) == 0);
}

static bool is_among(const char *wanted, const char *const *names, const struct deployment_network *network)
{
    while (*names && !is_name(wanted, *names, network)) {
        names++;
    }
    return *names != NULL;
}

static bool is_named_on(const struct server_service *service, const struct deployment_network *network,
                        const char *wanted)
{
    const char *const own[] = {service->name, service->spec->generated_name, NULL};
    return is_among(wanted, own, network) || is_among(wanted, service->spec->names, network) ||
           is_among(wanted, network->aliases, network);
}

uint32_t server_service_look_up(const struct sim_machine *asker, const struct sim_machine *machine,
                                const char *name)
{
    const struct server_service *client = server_service_of(asker);
    const struct server_service *service = server_service_of(machine);
    assert(service);
    const char *linked = client ? deployment_value(client->spec->links, name) : NULL;
    bool is_linked = linked && strcmp(linked, service->spec->set) == 0;
    for (uint32_t i = 0; i < service->spec->network_count; i++) {
        const struct deployment_network *network = &service->spec->networks[i];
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
