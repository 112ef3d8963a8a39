/* The records of the cluster's name server, after section 2.4 of the specification in kubernetes/dns.
 *
 *     SERVICE.NAMESPACE.svc.cluster.local          A and SRV, for each endpoint
 *     HOST.SERVICE.…                               A; HOST is the pod's name under its StatefulSet's Service, and
 *                                                  otherwise its address with dashes
 *     _PORT._PROTOCOL.SERVICE.…                    SRV, for each endpoint
 *     A-B-C-D.NAMESPACE.pod.cluster.local          A
 *     an endpoint's address                        PTR
 *
 * The programs' own resolvers apply the search domains. All pods share one cache, which keeps negative answers too
 * ("StatefulSets", Stable Network ID).
 *
 * There is no proxy, so the name of a Service with a cluster IP gives its endpoints, without the cache. While it has
 * none, it gives an address that nothing has. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/server/kubernetes/pods.h"

#include "sim/base/memory.h"
#include "sim/deployment/kubernetes/kubernetes.h"
#include "sim/server/containers/inside.h"
#include "sim/server/containers/networks.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

enum { NAME_BYTES = sizeof((struct linux_lookup *)NULL)->name, UNUSED_ADDRESS = LINUX_NAME_SERVER + 1 };
enum { SERVICES_MAX = 64, CACHED_MAX = 1000 };

struct endpoint {
    const struct sim_machine *machine;
    const struct deployment_endpoint *service;
    uint32_t address;
    uint16_t port; /* For SRV. */
};

struct service_answer {
    struct service_answer *next;
    uint64_t expiry_ns;
    char name[NAME_BYTES]; /* The question. */
    uint32_t address;
    bool wants_srv;
    bool is_srv;
    bool is_cluster_ip;
    uint32_t count;
    struct endpoint endpoints[COMPOSE_SERVICES_MAX];
};

/* What the last SRV answer lends to the kernel. */
struct service_srv_list {
    char names[COMPOSE_SERVICES_MAX][NAME_BYTES];
    const char *hosts[COMPOSE_SERVICES_MAX];
    uint16_t ports[COMPOSE_SERVICES_MAX];
};

static void write_dashed(uint32_t ip, char out[16])
{
    (void)snprintf(out, 16, "%u-%u-%u-%u", ip >> 24, ip >> 16 & 255, ip >> 8 & 255, ip & 255);
}

/* `label` may be NULL. */
static void write_name(const struct endpoint *endpoint, const char *label, char out[NAME_BYTES])
{
    (void)snprintf(out, NAME_BYTES, "%.90s%s%.63s.%.63s.svc." KUBERNETES_DOMAIN, label ? label : "",
                   label ? "." : "", endpoint->service->name,
                   server_service_of(endpoint->machine)->pod->space);
}

static void write_host(const struct endpoint *endpoint, char out[NAME_BYTES])
{
    char dashed[16];
    write_dashed(endpoint->address, dashed);
    write_name(endpoint,
               endpoint->service->is_governing ? server_service_of(endpoint->machine)->name : dashed, out);
}

/* Whether the question is about this endpoint, be it published or not. Sets its port. */
static bool is_asked_for(struct service_answer *answer, struct endpoint *endpoint)
{
    bool is_headless = endpoint->service->is_headless;
    char name[NAME_BYTES];
    if (answer->address != 0) {
        return is_headless && answer->address == endpoint->address;
    }
    for (size_t i = 0; i < endpoint->service->port_count; i++) {
        const struct deployment_port *port = &endpoint->service->ports[i];
        const char *its = port->name;
        char label[90];
        (void)snprintf(label, sizeof label, "_%.63s._%.8s", its ? its : "", port->protocol);
        write_name(endpoint, label, name);
        bool is_named = its && strcasecmp(name, answer->name) == 0;
        if (i == 0 || is_named) {
            endpoint->port = port->target;
        }
        if (is_named) {
            answer->is_srv = true;
            return true;
        }
    }
    write_name(endpoint, NULL, name);
    if (strcasecmp(name, answer->name) == 0) {
        answer->is_cluster_ip = !is_headless;
        return true;
    }
    write_host(endpoint, name);
    return strcasecmp(name, answer->name) == 0;
}

static void add_endpoints(struct service_answer *answer, const struct sim_machine *machine)
{
    const struct deployment_pod *pod_settings = server_service_of(machine)->pod;
    struct service_pod *pod = server_pod_of(machine);
    bool is_supervised = server_services_of(machine->world)->is_supervised && !machine->world->is_healed;
    struct endpoint endpoint = {.machine = machine,
                                .address =
                                    is_supervised ? pod->published_address : server_address_of(machine)};
    char dashed[16];
    char name[NAME_BYTES];
    write_dashed(endpoint.address, dashed);
    (void)snprintf(name, sizeof name, "%s.%.63s.pod." KUBERNETES_DOMAIN, dashed, pod_settings->space);
    if (!answer->wants_srv && strcmp(name, answer->name) == 0) {
        answer->endpoints[answer->count++] = endpoint;
        return;
    }
    for (size_t i = 0; i < pod_settings->endpoint_count && i < SERVICES_MAX; i++) {
        endpoint.service = &pod_settings->endpoints[i];
        if (!is_asked_for(answer, &endpoint)) {
            continue;
        }
        if (!is_supervised || (pod->endpoints >> i & 1) != 0) {
            answer->endpoints[answer->count++] = endpoint;
            return;
        }
        if (pod->has_address && answer->address == 0 && !answer->is_cluster_ip) {
            pod->withheld |= UINT64_C(1) << i;
        }
    }
}

/* Drops the expired answers on its way. Sets `count` to the number of the others, unless it finds one. */
static const struct service_answer *find_cached(const struct sim_world *world,
                                                const struct linux_lookup *lookup, uint32_t *count)
{
    for (struct service_answer **at = &server_services_of(world)->answers; *at;) {
        struct service_answer *answer = *at;
        if (answer->expiry_ns <= world->now_ns || world->is_healed) {
            *at = answer->next;
            free(answer);
        } else if (answer->address == lookup->address && answer->wants_srv == lookup->wants_srv &&
                   strcmp(answer->name, lookup->name) == 0) {
            return answer;
        } else {
            at = &answer->next;
            ++*count;
        }
    }
    return NULL;
}

static const struct service_answer *find_answer(const struct sim_world *world,
                                                const struct linux_lookup *lookup)
{
    struct server_services *services = server_services_of(world);
    uint32_t count = 0;
    const struct service_answer *cached = find_cached(world, lookup, &count);
    if (cached) {
        return cached;
    }
    struct service_answer *answer = sim_allocate(sizeof *answer);
    memcpy(answer->name, lookup->name, sizeof answer->name);
    answer->address = lookup->address;
    answer->is_srv = answer->wants_srv = lookup->wants_srv;
    for (const struct sim_machine *machine = NULL; (machine = server_next_service(world, machine));) {
        add_endpoints(answer, machine);
    }
    bool is_kept = !answer->is_cluster_ip && count < CACHED_MAX;
    answer->expiry_ns = world->now_ns + (is_kept ? services->cache_ns : 0);
    answer->next = services->answers;
    services->answers = answer;
    return answer;
}

static void give_services(struct server_services *services, const struct service_answer *answer,
                          struct linux_lookup *lookup)
{
    if (!services->srv_list) {
        services->srv_list = sim_allocate(sizeof *services->srv_list);
    }
    struct service_srv_list *list = services->srv_list;
    for (uint32_t i = 0; i < answer->count; i++) {
        write_host(&answer->endpoints[i], list->names[i]);
        list->hosts[i] = list->names[i];
        list->ports[i] = answer->endpoints[i].port;
    }
    lookup->srv_count = answer->count;
    lookup->srv_hosts = list->hosts;
    lookup->srv_ports = list->ports;
}

bool server_pods_look_up(const struct server_node *asker, struct linux_lookup *lookup,
                         const struct sim_machine **owner)
{
    if (!server_pod_host(asker->world->target) || (lookup->address == 0 && lookup->name[0] == '\0')) {
        return false;
    }
    const struct service_answer *answer = find_answer(asker->world, lookup);
    if (answer->count == 0) {
        lookup->address = answer->is_cluster_ip ? UNUSED_ADDRESS : lookup->address;
        return answer->is_cluster_ip;
    }
    *owner = answer->count == 1 ? answer->endpoints[0].machine : NULL;
    lookup->address = answer->endpoints[0].address;
    if (answer->address != 0) {
        write_host(&answer->endpoints[0], lookup->name);
    } else if (answer->is_srv) {
        give_services(server_services_of(asker->world), answer, lookup);
    }
    for (uint32_t i = 1; i < answer->count && i <= LINUX_FURTHER_ADDRESSES_MAX; i++) {
        lookup->further_addresses[lookup->further_count++] = answer->endpoints[i].address;
    }
    return true;
}

void service_free_names(struct server_services *services)
{
    while (services->answers) {
        struct service_answer *answer = services->answers;
        services->answers = answer->next;
        free(answer);
    }
    free(services->srv_list);
}
