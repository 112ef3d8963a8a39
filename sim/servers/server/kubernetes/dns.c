/* The records of the cluster's name server, after the specification in kubernetes/dns and CoreDNS's plugin/kubernetes.
 *
 *                                       with a cluster IP            headless
 *     SERVICE.NAMESPACE.svc.DOMAIN      A: that address              A: each endpoint
 *                                       SRV: each `port`             SRV: each targetPort of each endpoint
 *     _PORT._PROTOCOL.SERVICE.…         SRV: likewise, for one port
 *     HOST.SERVICE.…                    A; HOST is the pod's name under its StatefulSet's Service, and otherwise its
 *                                       address with dashes
 *     A-B-C-D.NAMESPACE.pod.DOMAIN      A
 *     an address                        PTR: the Service; for a pod, its name under each of its Services
 *
 * An ExternalName has the records of its target, without the CNAME. No name outside the cluster exists.
 *
 * The programs' own resolvers apply the search domains. All pods share one cache, which keeps negative answers too
 * ("StatefulSets", Stable Network ID). */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/kubernetes/network.h"

#include "sim/base/memory.h"
#include "sim/servers/server/containers/inside.h"
#include "sim/servers/server/containers/networks.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

enum {
    NAME_BYTES = sizeof((struct linux_lookup *)NULL)->name,
    RECORDS_MAX = 64,
    CACHED_MAX = 1000,
    ALIASES_MAX = 8
};

struct record {
    const struct deployment_service *service;
    const struct sim_machine *machine; /* NULL for the Service itself. */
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
    uint32_t count;
    struct record records[RECORDS_MAX];
};

/* What the last answer with names lends to the kernel. */
struct service_srv_list {
    char names[RECORDS_MAX][NAME_BYTES];
    const char *hosts[RECORDS_MAX];
    uint16_t ports[RECORDS_MAX];
};

struct search {
    const struct sim_machine *asker;
    bool assumes_ready;
    struct service_answer *answer;
};

/* --- names --- */

static void write_dashed(uint32_t ip, char out[NAME_BYTES])
{
    (void)snprintf(out, NAME_BYTES, "%u-%u-%u-%u", ip >> 24, ip >> 16 & 255, ip >> 8 & 255, ip & 255);
}

/* What stands before the Service's name in the record's. */
static void write_label(const struct record *record, char out[NAME_BYTES])
{
    if (!record->machine) {
        out[0] = '\0';
    } else if (pod_endpoint(record->machine, record->service)->is_governing) {
        (void)snprintf(out, NAME_BYTES, "%s", server_service_of(record->machine)->name);
    } else {
        write_dashed(record->address, out);
    }
}

static void write_name(const struct sim_world *world, const struct record *record, char out[NAME_BYTES])
{
    char label[NAME_BYTES];
    write_label(record, label);
    (void)snprintf(out, NAME_BYTES, "%.63s%s%.63s.%.63s.svc.%.59s", label, record->machine ? "." : "",
                   record->service->name, record->service->space, pod_deployment(world)->domain);
}

/* Returns whether the name is the Service's or lies below it, and then sets what stands before that. */
static bool split_name(const struct sim_world *world, const struct deployment_service *service,
                       const char *name, char label[NAME_BYTES])
{
    char own[NAME_BYTES];
    write_name(world, &(struct record){.service = service}, own);
    int size = (int)strlen(name) - (int)strlen(own);
    if (size < 0 || strcasecmp(name + size, own) != 0 || (size > 0 && name[size - 1] != '.')) {
        return false;
    }
    (void)snprintf(label, NAME_BYTES, "%.*s", size > 0 ? size - 1 : 0, name);
    return true;
}

/* --- records --- */

static void add(struct service_answer *answer, struct record record)
{
    if (answer->count < RECORDS_MAX) {
        answer->records[answer->count++] = record;
    }
}

/* An address has one record, and SRV one for each port that the label asks for. */
static void add_with_ports(struct service_answer *answer, struct record record,
                           const struct deployment_port *ports, uint32_t count, const char *label)
{
    if (!answer->is_srv || (count == 0 && label[0] != '_')) {
        add(answer, record);
        return;
    }
    for (const struct deployment_port *port = ports; port < ports + count; port++) {
        char own[NAME_BYTES];
        (void)snprintf(own, sizeof own, "_%.63s._%.8s", port->name ? port->name : "", port->protocol);
        if (label[0] != '_' || strcasecmp(own, label) == 0) {
            record.port = record.machine ? port->target : port->port;
            add(answer, record);
        }
    }
}

static void add_endpoint(const struct search *search, const struct deployment_service *service,
                         const struct sim_machine *machine, const char *label)
{
    const struct deployment_endpoint *endpoint = pod_endpoint(machine, service);
    if (!endpoint) {
        return;
    }
    struct record record = {.service = service, .machine = machine};
    record.address =
        search->assumes_ready ? server_address_of(machine) : pod_published_address(machine, service);

    char own[NAME_BYTES];
    write_label(&record, own);
    if (label[0] != '\0' && label[0] != '_' && strcasecmp(label, own) != 0) {
        return;
    }
    if (record.address == 0) {
        pod_note_missed(search->asker, machine, service);
    } else {
        add_with_ports(search->answer, record, endpoint->ports, endpoint->port_count, label);
    }
}

static void add_service(const struct search *search, const struct deployment_service *service,
                        const char *label)
{
    search->answer->is_srv |= label[0] == '_';
    if (service->address != 0 && (label[0] == '\0' || label[0] == '_')) {
        add_with_ports(search->answer, (struct record){.service = service, .address = service->address},
                       service->ports, service->port_count, label);
        return;
    }
    for (const struct sim_machine *machine = NULL;
         (machine = server_next_service(search->asker->world, machine));) {
        add_endpoint(search, service, machine, label);
    }
}

static void add_pod(const struct search *search, const struct sim_machine *machine, const char *name)
{
    char dashed[NAME_BYTES];
    char own[NAME_BYTES];
    write_dashed(server_address_of(machine), dashed);
    (void)snprintf(own, sizeof own, "%.15s.%.63s.pod.%.59s", dashed, server_service_of(machine)->pod->space,
                   pod_deployment(machine->world)->domain);
    if (!search->answer->is_srv && strcasecmp(own, name) == 0) {
        add(search->answer, (struct record){.machine = machine, .address = server_address_of(machine)});
    }
}

static void find_name(const struct search *search, const char *given, int alias_count)
{
    const struct sim_world *world = search->asker->world;
    const struct deployment *deployment = pod_deployment(world);
    char name[NAME_BYTES];
    char label[NAME_BYTES];
    int size = (int)strlen(given);
    (void)snprintf(name, sizeof name, "%.*s", size - (size > 0 && given[size - 1] == '.'), given);

    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct deployment_service *service = &deployment->services[i];
        if (!split_name(world, service, name, label)) {
            continue;
        }
        if (!service->external_name) {
            add_service(search, service, label);
        } else if (label[0] == '\0' && alias_count < ALIASES_MAX) {
            find_name(search, service->external_name, alias_count + 1);
        }
        return;
    }
    for (const struct sim_machine *machine = NULL; (machine = server_next_service(world, machine));) {
        add_pod(search, machine, name);
    }
}

static void add_names_of_pod(struct service_answer *answer, const struct sim_machine *machine,
                             bool is_governing)
{
    const struct deployment_pod *pod = server_service_of(machine)->pod;
    for (uint32_t i = 0; i < pod->endpoint_count; i++) {
        const struct deployment_service *service = pod->endpoints[i].service;
        if (pod->endpoints[i].is_governing == is_governing &&
            pod_published_address(machine, service) == answer->address) {
            add(answer, (struct record){.service = service, .machine = machine, .address = answer->address});
        }
    }
}

/* Most programs take the first name. CoreDNS leaves the order open, so the pod's own comes first. */
static void find_address(const struct sim_world *world, struct service_answer *answer)
{
    const struct deployment_service *service = pod_service_at(world, answer->address);
    if (service) {
        add(answer, (struct record){.service = service, .address = answer->address});
    }
    for (const struct sim_machine *machine = NULL; (machine = server_next_service(world, machine));) {
        add_names_of_pod(answer, machine, true);
        add_names_of_pod(answer, machine, false);
    }
}

uint32_t pod_resolve(const struct sim_machine *asker, const char *name)
{
    struct service_answer answer = {0};
    const struct search search = {.asker = asker, .assumes_ready = true, .answer = &answer};
    find_name(&search, name, 0);
    for (const char *const *domain = server_service_of(asker)->pod->searches; answer.count == 0 && *domain;
         domain++) {
        char whole[2 * NAME_BYTES];
        (void)snprintf(whole, sizeof whole, "%.255s.%.255s", name, *domain);
        find_name(&search, whole, 0);
    }
    return answer.records[0].address;
}

/* --- the cache --- */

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

static const struct service_answer *find_answer(const struct sim_machine *asker,
                                                const struct linux_lookup *lookup)
{
    const struct sim_world *world = asker->world;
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
    if (answer->address != 0) {
        find_address(world, answer);
    } else {
        find_name(&(struct search){.asker = asker, .answer = answer}, answer->name, 0);
    }

    answer->expiry_ns = world->now_ns + (count < CACHED_MAX ? services->cache_ns : 0);
    answer->next = services->answers;
    services->answers = answer;
    return answer;
}

static void give_names(const struct sim_world *world, const struct service_answer *answer,
                       struct linux_lookup *lookup)
{
    struct server_services *services = server_services_of(world);
    if (!services->srv_list) {
        services->srv_list = sim_allocate(sizeof *services->srv_list);
    }
    struct service_srv_list *list = services->srv_list;
    for (uint32_t i = 0; i < answer->count; i++) {
        write_name(world, &answer->records[i], list->names[i]);
        list->hosts[i] = list->names[i];
        list->ports[i] = answer->records[i].port;
    }

    if (answer->address != 0) {
        memcpy(lookup->name, list->names[0], sizeof lookup->name);
        lookup->further_names = list->hosts + 1;
        lookup->further_name_count = answer->count - 1;
    } else {
        lookup->srv_count = answer->count;
        lookup->srv_hosts = list->hosts;
        lookup->srv_ports = list->ports;
    }
}

bool server_pods_look_up(const struct server_node *asker, struct linux_lookup *lookup,
                         const struct sim_machine **owner)
{
    if (!server_pod_host(asker->world->target) || (lookup->address == 0 && lookup->name[0] == '\0')) {
        return false;
    }
    const struct service_answer *answer = find_answer(asker->machine, lookup);
    if (answer->count == 0) {
        if (lookup->address == 0 && !lookup->wants_srv) { /* Programs try SRV names that need not exist. */
            pod_see_unknown_name(asker->machine, lookup->name);
        }
        return false;
    }

    *owner = answer->count == 1 || answer->address != 0 ? answer->records[0].machine : NULL;
    lookup->address = answer->records[0].address;
    if (answer->address != 0 || answer->is_srv) {
        give_names(asker->world, answer, lookup);
        return true;
    }
    for (uint32_t i = 1; i < answer->count && i <= LINUX_FURTHER_ADDRESSES_MAX; i++) {
        lookup->further_addresses[lookup->further_count++] = answer->records[i].address;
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
