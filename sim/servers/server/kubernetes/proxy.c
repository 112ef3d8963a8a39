/* What kube-proxy does for a Service with a cluster IP ("Virtual IPs and Service Proxies").
 *
 * A new connection goes to a random ready endpoint, at the port's targetPort, and stays there even if that pod stops
 * being ready. Without a ready endpoint, it goes to a terminating one that still serves (CategorizeEndpoints in
 * pkg/proxy/topology.go), or else is refused. Nothing answers on a port that the Service does not list.
 *
 * Programs are redirected by their kernel. Faultline's own clients ask here before they connect, because the checkers must
 * know which member a connection leads to. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/kubernetes/network.h"

#include "sim/base/memory.h"
#include "sim/servers/server/containers/inside.h"
#include "sim/servers/server/containers/networks.h"
#include "sim/servers/server/members/members.h"

#include <assert.h>

/* The name server refuses every port but its own. */
static const struct linux_destination refuser = {LINUX_NAME_SERVER, 1};

/* --- endpoints --- */

static const struct deployment_endpoint *endpoint_of(const struct deployment_pod *pod,
                                                     const struct deployment_service *service)
{
    for (uint32_t i = 0; i < pod->endpoint_count; i++) {
        if (pod->endpoints[i].service == service) {
            return &pod->endpoints[i];
        }
    }
    return NULL;
}

static const struct deployment_port *find_port(const struct deployment_port *ports, uint32_t count,
                                               uint16_t number, const char *protocol)
{
    for (uint32_t i = 0; i < count; i++) {
        if (ports[i].port == number && strcmp(ports[i].protocol, protocol) == 0) {
            return &ports[i];
        }
    }
    return NULL;
}

static const struct deployment_port *port_of(const struct deployment_pod *pod,
                                             const struct deployment_service *service,
                                             const struct deployment_port *port)
{
    const struct deployment_endpoint *endpoint = endpoint_of(pod, service);
    return endpoint ? find_port(endpoint->ports, endpoint->port_count, port->port, port->protocol) : NULL;
}

const struct deployment_endpoint *pod_endpoint(const struct sim_machine *machine,
                                               const struct deployment_service *service)
{
    return endpoint_of(server_service_of(machine)->pod, service);
}

const struct deployment_port *pod_port(const struct sim_machine *machine,
                                       const struct deployment_service *service,
                                       const struct deployment_port *port)
{
    return port_of(server_service_of(machine)->pod, service, port);
}

const struct deployment_port *pod_service_port(const struct deployment_service *service, uint16_t number,
                                               const char *protocol)
{
    return find_port(service->ports, service->port_count, number, protocol);
}

static uint64_t bit_of(const struct sim_machine *machine, const struct deployment_service *service)
{
    const struct deployment_endpoint *endpoint = pod_endpoint(machine, service);
    assert(endpoint);
    return UINT64_C(1) << (endpoint - server_service_of(machine)->pod->endpoints);
}

uint32_t pod_published_address(const struct sim_machine *machine, const struct deployment_service *service)
{
    const struct service_pod *pod = pod_of(machine);
    if (!server_services_of(machine->world)->is_supervised || machine->world->is_healed) {
        return server_address_of(machine);
    }
    return (pod->endpoints & bit_of(machine, service)) != 0 ? pod->published_address : 0;
}

void pod_note_missed(const struct sim_machine *asker, const struct sim_machine *machine,
                     const struct deployment_service *service)
{
    struct service_pod *pod = pod_of(machine);
    if (!server_pod_of(asker)) {
        return;
    }

    /* A pod may need its peers to become ready, but not its clients. */
    bool is_peer = (sim_is_member(asker) && sim_is_member(machine)) ||
                   strcmp(server_service_of(asker)->spec->set, server_service_of(machine)->spec->set) == 0;
    if (!pod->has_address) {
        pod_of(asker)->trouble.sought |= UINT64_C(1) << pod_slot(machine);
    } else if (is_peer) {
        pod->withheld |= bit_of(machine, service);
    }
}

const struct deployment_service *pod_service_at(const struct sim_world *world, uint32_t address)
{
    const struct deployment *deployment = pod_deployment(world);
    for (uint32_t i = 0; address != 0 && i < deployment->service_count; i++) {
        if (deployment->services[i].address == address) {
            return &deployment->services[i];
        }
    }
    return NULL;
}

/* --- connections --- */

static struct service_caller *caller_of(struct sim_world *world, sim_machine_number machine,
                                        const struct deployment_service *service)
{
    struct server_services *services = server_services_of(world);
    for (uint32_t i = 0; i < services->caller_count; i++) {
        if (services->callers[i].machine == machine && services->callers[i].service == service) {
            return &services->callers[i];
        }
    }
    services->callers = sim_grow(services->callers, &services->caller_capacity, services->caller_count + 1,
                                 sizeof *services->callers);
    services->callers[services->caller_count] =
        (struct service_caller){.machine = machine, .service = service};
    return &services->callers[services->caller_count++];
}

/* Of a pod that is ready or draining; otherwise 0. */
static uint32_t endpoint_address(const struct sim_machine *machine, const struct deployment_service *service)
{
    uint32_t address = pod_published_address(machine, service);
    if (address == 0 && pod_of(machine)->is_draining) {
        return pod_of(machine)->published_address;
    }
    return address;
}

static bool has_ready_endpoint(const struct sim_world *world, const struct deployment_service *service,
                               const struct deployment_port *port)
{
    for (const struct sim_machine *machine = NULL; (machine = server_next_service(world, machine));) {
        if (pod_port(machine, service, port) && pod_published_address(machine, service) != 0) {
            return true;
        }
    }
    return false;
}

/* Returns NULL without a usable endpoint. The one at `preferred` is chosen if it is still usable. */
static const struct sim_machine *choose(struct sim_world *world, struct service_caller *caller,
                                        const struct deployment_port *port, uint32_t preferred)
{
    const struct deployment_service *service = caller->service;
    const struct sim_machine *usable[SIM_APPS_MAX];
    uint32_t count = 0;
    bool has_ready = has_ready_endpoint(world, service, port);
    if (service->has_affinity) {
        preferred = caller->last_address;
    }
    for (const struct sim_machine *machine = NULL; (machine = server_next_service(world, machine));) {
        if (!pod_port(machine, service, port)) {
            continue;
        }
        uint32_t address =
            has_ready ? pod_published_address(machine, service) : endpoint_address(machine, service);
        if (address != 0 && address == preferred) {
            return machine;
        }
        if (address != 0) {
            usable[count++] = machine;
        }
    }
    if (count == 0) {
        return NULL;
    }

    /* The address keeps these draws apart from the kubelet's, which count from 0. */
    uint64_t number = (uint64_t)service->address << 32 | caller->draw_count++;
    const struct sim_machine *chosen = usable[sim_pod_draw_ppm(world, caller->machine, number) % count];
    caller->last_address = endpoint_address(chosen, service);
    return chosen;
}

static void note_refusal(const struct sim_machine *asker, const struct deployment_service *service,
                         const struct deployment_port *port)
{
    for (const struct sim_machine *machine = NULL; (machine = server_next_service(asker->world, machine));) {
        if (pod_port(machine, service, port)) {
            pod_note_missed(asker, machine, service);
        }
    }
}

bool pod_redirect(void *context, struct linux_destination wanted, bool is_udp, struct linux_destination *real)
{
    const struct server_node *node = context;
    const struct deployment_service *service = pod_service_at(node->world, wanted.address);
    if (!service) {
        return false;
    }
    const struct deployment_port *port = pod_service_port(service, wanted.port, is_udp ? "UDP" : "TCP");
    if (!is_udp) {
        pod_see_call(node->machine, service, wanted.port);
    }
    if (!port) {
        return false;
    }

    const struct sim_machine *chosen =
        choose(node->world, caller_of(node->world, node->machine->number, service), port, real->address);
    if (!chosen) {
        note_refusal(node->machine, service, port);
        *real = refuser;
        return true;
    }
    const struct deployment_port *own = pod_port(chosen, service, port);
    assert(own);
    *real = (struct linux_destination){endpoint_address(chosen, service), own->target};
    return true;
}

/* --- Faultline's clients --- */

static bool leads_to_members(const struct server *server, const struct deployment_service *service,
                             const struct deployment_port *port)
{
    for (uint32_t slot = 0; slot < server->project->count; slot++) {
        const struct server_service *pod = &server->project->services[slot];
        const struct deployment_port *own = port_of(pod->pod, service, port);
        uint32_t member = server_member_number(server, pod);
        bool fits = member == 0
                        ? !own
                        : own && own->target == server->members->found[member - 1].settings.client_port;
        if (!fits) {
            return false;
        }
    }
    return true;
}

/* The client Service is the first with a cluster IP that leads to the client port of all members, and to no other pod. */
static const struct deployment_service *find_client_service(const struct server *server,
                                                            const struct deployment_port **port)
{
    const struct deployment *deployment = &server->project->deployment;
    for (uint32_t slot = 0; server->members && slot < deployment->service_count; slot++) {
        const struct deployment_service *service = &deployment->services[slot];
        for (uint32_t i = 0; service->address != 0 && i < service->port_count; i++) {
            *port = &service->ports[i];
            if (strcmp((*port)->protocol, "TCP") == 0 && leads_to_members(server, service, *port)) {
                return service;
            }
        }
    }
    return NULL;
}

const char *pod_client_service(const struct sim_target *target)
{
    const struct deployment_port *port = NULL;
    const struct deployment_service *service = find_client_service(target->context, &port);
    return service ? service->name : NULL;
}

bool pod_set_client(struct sim_world *world, sim_machine_number client, bool uses_service)
{
    const struct deployment_port *port = NULL;
    const struct deployment_service *service = find_client_service(world->target->context, &port);
    if (!service) {
        return false;
    }
    struct service_caller *caller = caller_of(world, client, service);
    bool has_changed = caller->is_own_client != uses_service;
    caller->is_own_client = uses_service;
    return has_changed;
}

enum sim_pod_route pod_route_client(struct sim_world *world, sim_machine_number client, uint64_t connection,
                                    sim_machine_number *member)
{
    const struct deployment_port *port = NULL;
    const struct deployment_service *service = find_client_service(world->target->context, &port);
    struct service_caller *caller = service ? caller_of(world, client, service) : NULL;
    if (!caller || !caller->is_own_client || caller->connection == connection) {
        return SIM_POD_UNCHANGED;
    }

    const struct sim_machine *chosen = choose(world, caller, port, 0);
    if (!chosen) {
        return SIM_POD_REFUSED;
    }
    assert(sim_is_member(chosen));
    caller->connection = connection;
    *member = chosen->number;
    return SIM_POD_CHOSEN;
}
