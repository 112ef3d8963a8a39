/* Checks that an application in the cluster can reach the members: through each Service that is meant for clients, and at
 * the URLs that the members advertise. It runs when all pods are ready, and looks at the sockets that they listen on.
 *
 * Charts list ports that are switched off, such as one for metrics. A port that leads nowhere is therefore an obstacle
 * only if it is meant for clients, and otherwise a note. So is whatever depends on something that does not run here: a
 * sidecar, another workload, or a name outside the cluster. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/kubernetes/network.h"

#include "sim/servers/deployment/kubernetes/kubernetes.h"
#include "sim/servers/server/containers/inside.h"
#include "sim/servers/server/containers/networks.h"
#include "sim/servers/server/members/members.h"

#include <arpa/inet.h>
#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

enum { URL_BYTES = 300 };

/* Where a port leads, from worst to best. */
enum reach { REACH_NO_POD, REACH_NO_TARGET, REACH_CLOSED, REACH_OTHER_LISTENER, REACH_UNKNOWN, REACH_SERVER };

/* Without `out`, it adds a note to the report. */
__attribute__((format(printf, 5, 6))) static void report(const struct sim_machine *machine,
                                                         struct sim_pod_obstacles *out,
                                                         const struct deployment_place *place,
                                                         const char *field, const char *format, ...)
{
    char text[SIM_POD_TEXT_MAX];
    char buffer[SERVICE_PLACE_MAX];
    va_list list;
    int used = snprintf(text, sizeof text,
                        "%.60s: ", service_short_place_of(machine->target_state, place, field, buffer));
    va_start(list, format);
    (void)vsnprintf(text + used, sizeof text - (size_t)used, format, list);
    va_end(list);

    if (!out) {
        check_limit(machine->world->check, CHECK_LIMIT_NOTE, CHECK_ALL, "%s", text);
    } else if (out->count < SIM_POD_OBSTACLES_MAX) {
        out->pod = out->count == 0 ? machine->number : out->pod;
        memcpy(out->causes[out->count++], text, sizeof text);
    }
}

static enum reach reach_of_pod(const struct sim_machine *machine, uint16_t port)
{
    const struct server_node *node = machine->target_state;
    const struct server_settings *settings = server_settings_of(node);
    if (settings && port == settings->client_port) {
        return REACH_SERVER;
    }
    if (!machine->is_alive || machine->is_leaving) {
        return REACH_UNKNOWN;
    }
    if (!linux_kernel_is_listening(node->kernel, port)) {
        return REACH_CLOSED;
    }
    bool has_other_use = settings && (port == settings->peer_port || port == settings->metrics_port);
    return has_other_use ? REACH_OTHER_LISTENER : REACH_UNKNOWN;
}

/* The best of its endpoints, since some servers open a port only on their leader. */
static enum reach reach_of_port(const struct sim_world *world, const struct deployment_service *service,
                                const struct deployment_port *port)
{
    enum reach best = REACH_NO_POD;
    for (const struct sim_machine *machine = NULL; (machine = server_next_service(world, machine));) {
        if (!pod_endpoint(machine, service)) {
            continue;
        }
        const struct deployment_port *own = pod_port(machine, service, port);
        enum reach reach = own ? reach_of_pod(machine, own->target) : REACH_NO_TARGET;
        if (own && own->may_reach_sidecar && reach == REACH_CLOSED) {
            reach = REACH_UNKNOWN;
        }
        best = reach > best ? reach : best;
    }
    return best;
}

/* --- Services --- */

static bool is_tcp(const struct deployment_port *port)
{
    return strcmp(port->protocol, "TCP") == 0;
}

static enum reach reach_of_service(const struct sim_world *world, const struct deployment_service *service)
{
    enum reach best = REACH_NO_POD;
    for (uint32_t i = 0; i < service->port_count; i++) {
        enum reach reach =
            is_tcp(&service->ports[i]) ? reach_of_port(world, service, &service->ports[i]) : REACH_NO_POD;
        best = reach > best ? reach : best;
    }
    return best;
}

/* Members come first. */
static const struct sim_machine *first_selected(const struct sim_world *world,
                                                const struct deployment_service *service)
{
    const struct sim_machine *machine = server_next_service(world, NULL);
    while (machine && !pod_endpoint(machine, service)) {
        machine = server_next_service(world, machine);
    }
    return machine;
}

static bool mentions(const struct deployment_service *service, const struct deployment_port *port,
                     const char *word)
{
    return strstr(service->name, word) || (port->name && strstr(port->name, word)) ||
           (port->target_name && strstr(port->target_name, word));
}

/* `member` is one that the Service selects, or any if it selects no pod. */
static bool is_for_clients(const struct sim_machine *member, const struct deployment_service *service,
                           const struct deployment_port *port)
{
    const struct sim_world *world = member->world;
    uint16_t client_port = server_settings_of(member->target_state)->client_port;
    bool has_number = port->port == client_port || port->target == client_port;
    enum reach best = reach_of_service(world, service);
    if (has_number && is_tcp(port)) {
        return true;
    }
    if (best >= REACH_UNKNOWN || mentions(service, port, "metric")) {
        return false;
    }
    bool is_only_way =
        is_tcp(port) && best > REACH_NO_POD && best <= REACH_CLOSED && !pod_client_service(world->target);
    return has_number || is_only_way || mentions(service, port, "client");
}

static void check_port(const struct sim_machine *pod, const struct deployment_service *service,
                       const struct deployment_port *port, struct sim_pod_obstacles *out)
{
    const struct server_settings *settings = server_settings_of(pod->target_state);
    const struct deployment_port *own = pod_port(pod, service, port);
    enum reach reach = reach_of_port(pod->world, service, port);
    if (!settings || !is_for_clients(pod, service, port)) {
        if (own && is_tcp(port) && reach == REACH_CLOSED) {
            report(pod, NULL, &port->place, "targetPort",
                   "the Service %s sends port %u to port %u, on which no pod listened", service->name,
                   port->port, own->target);
        }
        return;
    }

    if (!is_tcp(port)) {
        report(pod, out, &port->place, "protocol",
               "the Service %s has port %u only for %s; set protocol: TCP", service->name, port->port,
               port->protocol);
    } else if (reach < REACH_UNKNOWN && !own) {
        report(
            pod, out, &port->place, "targetPort",
            "the Service %s sends port %u to a TCP port named %s, which no container has; set targetPort: %u",
            service->name, port->port, port->target_name, settings->client_port);
    } else if (reach < REACH_UNKNOWN) {
        report(pod, out, &port->place, "targetPort",
               "the Service %s sends port %u to port %u, %s; set targetPort: %u", service->name, port->port,
               own->target,
               reach == REACH_CLOSED ? "on which no pod listens" : "which is for peers or metrics",
               settings->client_port);
    } else if (reach == REACH_UNKNOWN) {
        report(pod, NULL, &port->place, "targetPort",
               "port %u of the Service %s was not checked, as it leads to a sidecar or an unknown listener",
               port->port, service->name);
    }
}

static void check_empty_service(const struct sim_machine *pod, const struct deployment_service *service,
                                struct sim_pod_obstacles *out)
{
    bool has_client_port = false;
    for (uint32_t i = 0; sim_is_member(pod) && i < service->port_count; i++) {
        has_client_port |= is_for_clients(pod, service, &service->ports[i]);
    }
    if (has_client_port && !service->may_have_endpoints) {
        const struct server_service *member = server_service_of(pod);
        report(
            pod, out, &service->place, "selector",
            "the Service %s selects no pod; give it the selector of the StatefulSet %s, in the namespace %s",
            service->name, member->spec->set, member->pod->space);
    } else {
        report(pod, NULL, &service->place, "selector", "the Service %s selects no pod that runs here",
               service->name);
    }
}

static void note_policy(const struct sim_machine *member)
{
    const struct deployment_filter *ingress = &server_service_of(member)->pod->ingress;
    uint16_t port = server_settings_of(member->target_state)->client_port;
    if (!pod_filter_allows(ingress, KUBERNETES_ANY_PEER, "TCP", port)) {
        report(member, NULL, &ingress->place, NULL,
               "the NetworkPolicy %s restricts port %u; Faultline's clients were admitted, so check that "
               "yours are",
               ingress->policy, port);
    }
}

void pod_check_services(struct sim_world *world, struct sim_pod_obstacles *out)
{
    const struct deployment *deployment = pod_deployment(world);
    for (uint32_t slot = 0; slot < deployment->service_count; slot++) {
        const struct deployment_service *service = &deployment->services[slot];
        const struct sim_machine *pod = first_selected(world, service);
        if (!pod && !service->is_api && !service->external_name) {
            check_empty_service(server_next_service(world, NULL), service, out);
        }
        if (service->external_name &&
            pod_resolve(server_next_service(world, NULL), service->external_name) == 0) {
            report(server_next_service(world, NULL), NULL, &service->place, "externalName",
                   "the Service %s leads to %.100s, which is not in the manifest", service->name,
                   service->external_name);
        }
        for (uint32_t i = 0; pod && service->address != 0 && i < service->port_count; i++) {
            check_port(pod, service, &service->ports[i], out);
        }
    }
    for (uint32_t number = 1; world->target->deployment && number <= world->member_count; number++) {
        note_policy(world->machines[number]);
    }
}

/* --- advertised URLs --- */

struct url_verdict {
    const char *flaw; /* NULL if a client gets through. */
    bool is_certain;
};

/* Whether only the cluster's name server could know the name. */
static bool is_internal(const struct sim_machine *member, const char *host)
{
    const struct server_service *pod = server_service_of(member);
    const char *dot = strrchr(host, '.');
    if (!dot || strstr(host, ".svc.") || strcmp(dot, ".svc") == 0 || strcmp(dot + 1, pod->pod->space) == 0) {
        return !strstr(host, ".svc.clusterset."); /* That domain spans several clusters. */
    }
    bool is_pod_and_service =
        (size_t)(dot - host) == strlen(pod->name) && strncmp(host, pod->name, strlen(pod->name)) == 0;
    return is_pod_and_service || strcmp(dot + 1, pod->pod->subdomain) == 0;
}

static struct url_verdict check_address(const struct sim_machine *member, uint32_t address, uint16_t port,
                                        bool is_secure)
{
    const struct sim_world *world = member->world;
    const struct deployment_service *service = pod_service_at(world, address);
    const struct sim_machine *machine = sim_machine_find(world, server_machine_at(world, address));
    enum reach reach = REACH_NO_TARGET;
    if (service && pod_service_port(service, port, "TCP")) {
        reach = reach_of_port(world, service, pod_service_port(service, port, "TCP"));
    } else if (machine && server_pod_of(machine)) {
        reach = reach_of_pod(machine, port);
    } else if (!service) {
        return (struct url_verdict){"is outside the cluster, and was not checked", false};
    }

    if (reach < REACH_UNKNOWN) {
        bool may_be_forwarded = service ? reach == REACH_NO_POD && service->may_have_endpoints
                                        : server_service_of(member)->pod->has_sidecars;
        return (struct url_verdict){"leads to no client port", !may_be_forwarded};
    }
    if (reach == REACH_SERVER && is_secure != server_settings_of(member->target_state)->has_client_tls) {
        return (struct url_verdict){"has another scheme than its listener", true};
    }
    return (struct url_verdict){0};
}

static struct url_verdict check_url(const struct sim_machine *member, const char *url)
{
    const struct url_verdict local = {"is the client's own machine", true};
    const char *start = strstr(url, "://");
    const char *colon = strrchr(url, ':');
    if (strncmp(url, "http", strlen("http")) != 0 || !start || colon == start) {
        return local; /* A Unix socket. The server has refused anything else. */
    }

    char host[URL_BYTES];
    struct in_addr literal;
    start += strlen("://");
    (void)snprintf(host, sizeof host, "%.*s", (int)(colon - start), start);
    bool is_literal = inet_pton(AF_INET, host, &literal) == 1;
    uint32_t address = is_literal ? ntohl(literal.s_addr) : pod_resolve(member, host);
    bool has_local_name = host[0] == '\0' || strcmp(host, "localhost") == 0 || strcmp(host, "[::1]") == 0 ||
                          strcmp(host, "[::]") == 0;
    if (has_local_name || (is_literal && (address == 0 || address >> 24 == SERVER_LOOPBACK >> 24))) {
        return local;
    }

    if (address == 0 && host[0] != '[' &&
        strncmp(host, KUBERNETES_NODE_PREFIX, strlen(KUBERNETES_NODE_PREFIX)) != 0 &&
        is_internal(member, host)) {
        return (struct url_verdict){"other pods cannot resolve", true};
    }
    return check_address(member, address, (uint16_t)strtoul(colon + 1, NULL, 10),
                         strncmp(url, "https:", strlen("https:")) == 0);
}

/* A client library skips a URL that fails, so one that may work is enough. */
static void check_member(const struct sim_machine *member, struct sim_pod_obstacles *out)
{
    const struct server_service *pod = server_service_of(member);
    const struct server_settings *settings = server_settings_of(member->target_state);
    struct url_verdict worst = {0};
    char flawed[URL_BYTES] = "";
    bool may_work = false;
    for (const char *at = settings->client_urls; *at != '\0'; at += strspn(at, ", ")) {
        char url[URL_BYTES];
        (void)snprintf(url, sizeof url, "%.*s", (int)strcspn(at, ", "), at);
        at += strcspn(at, ", ");
        struct url_verdict verdict = check_url(member, url);
        may_work |= !verdict.is_certain;
        if (verdict.flaw && !worst.is_certain) {
            worst = verdict;
            memcpy(flawed, url, sizeof url);
        }
    }
    if (!worst.flaw) {
        return;
    }

    const struct deployment_place *place =
        deployment_field(&pod->spec->settings, settings->client_urls_setting);
    place = place ? place : &pod->spec->place;
    if (may_work) {
        report(member, NULL, place, NULL, "%s advertises a client URL that %s", pod->spec->set, worst.flaw);
    } else {
        report(member, out, place, NULL,
               "%s advertises %s, which %s; advertise its name under a headless Service, with %s and port %u",
               pod->name, flawed, worst.flaw, settings->has_client_tls ? "https" : "http",
               settings->client_port);
    }
}

void pod_check_urls(struct sim_world *world, struct sim_pod_obstacles *out)
{
    for (uint32_t number = 1; world->target->deployment && number <= world->member_count; number++) {
        const struct server_node *node = world->machines[number]->target_state;
        assert(node->container);
        if (node->status.is_ready &&
            out->count == 0) { /* The members share a template, so one stands for all. */
            check_member(node->machine, out);
        }
    }
}
