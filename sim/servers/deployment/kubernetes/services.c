/* The Services of a manifest: their addresses, the pods that they select, and the variables that name them. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/kubernetes/inside.h"

#include <arpa/inet.h>
#include <ctype.h>

enum {
    API_ADDRESS = 0x0a60f001, /* 10.96.240.1. The other Services follow it. */
    API_PORT = 443
};

static const char *cluster_ip_of(const struct yaml_node *spec)
{
    const struct yaml_item *first = yaml_list(spec, "clusterIPs");
    return kubernetes_text(spec, "clusterIP", first ? yaml_text_of(first->value) : "");
}

static bool is_headless(const struct yaml_node *spec)
{
    return strcmp(cluster_ip_of(spec), "None") == 0;
}

static bool is_alias(const struct yaml_node *spec)
{
    return strcmp(kubernetes_text(spec, "type", ""), "ExternalName") == 0;
}

/* --- the cluster's list --- */

static json_t *read_port(struct compose_reader *reader, const struct yaml_node *node)
{
    json_t *out = kubernetes_placed(reader, node->line, node);
    json_int_t port = kubernetes_count(reader, node, "port", 0);
    json_int_t target = kubernetes_count(reader, node, "targetPort", -1);
    const char *target_name = target < 0 ? kubernetes_text(node, "targetPort", NULL) : NULL;
    if (port == 0 || port > UINT16_MAX) {
        compose_refuse(reader, kubernetes_line(node, "port"), "port: expected a number from 1 to 65535");
    }
    if (target > UINT16_MAX || (target_name && target_name[strspn(target_name, "0123456789-")] == '\0')) {
        compose_refuse(reader, kubernetes_line(node, "targetPort"),
                       "targetPort: expected a number from 1 to 65535 without quotes, or the name of a port");
    }

    if (kubernetes_text(node, "name", NULL)) {
        kubernetes_set_text(reader, out, "name", kubernetes_text(node, "name", NULL));
    }
    kubernetes_set_text(reader, out, "protocol", kubernetes_text(node, "protocol", "TCP"));
    kubernetes_set_number(out, "port", port);
    if (target_name) {
        kubernetes_set_text(reader, out, "target_name", target_name);
    } else {
        kubernetes_set_number(out, "target", target > 0 ? target : port);
    }
    return out;
}

static uint32_t choose_address(struct compose_reader *reader, const struct kubernetes_object *service,
                               const json_t *earlier)
{
    const char *text = cluster_ip_of(service->spec);
    uint32_t line = kubernetes_line(service->spec, "clusterIP");
    uint32_t address = API_ADDRESS + service->slot;
    struct in_addr given;
    struct in6_addr given_v6;
    if (inet_pton(AF_INET, text, &given) == 1 && given.s_addr != 0) {
        address = ntohl(given.s_addr);
    } else if (inet_pton(AF_INET6, text, &given_v6) == 1) {
        compose_note(reader, line, "Services that get an IPv4 address here", service->name);
    } else if (text[0] != '\0') {
        compose_refuse(reader, line, "clusterIP: found \"%.60s\", expected None or an IP address", text);
    }

    for (size_t i = 0; i < json_array_size(earlier); i++) {
        if (json_integer_value(json_object_get(json_array_get(earlier, i), "address")) == address) {
            compose_refuse(reader, line, "clusterIP: another Service has this address; remove it");
        }
    }
    return address;
}

/* The controller adds two labels to a template's, and a program with a role may add any. */
static bool may_select(const struct kubernetes_manifest *manifest, const struct yaml_item *selector,
                       const struct yaml_node *workload)
{
    const struct yaml_node *template = yaml_get(yaml_get(workload, "spec"), "template");
    const struct yaml_node *labels = yaml_get(yaml_get(template ? template : workload, "metadata"), "labels");
    for (; selector; selector = selector->next) {
        const struct yaml_node *value = yaml_get(labels, selector->key);
        bool may_be_added = manifest->has_role || compose_is_among(selector->key, KUBERNETES_POD_NAME_LABEL
                                                                   " " KUBERNETES_POD_INDEX_LABEL);
        if (value ? strcmp(yaml_text_of(value), yaml_text_of(selector->value)) != 0 : !may_be_added) {
            return false;
        }
    }
    return true;
}

/* On a real cluster, where all workloads run, and where a Service without a selector gets its endpoints by hand. */
static bool may_have_endpoints(const struct kubernetes_manifest *manifest,
                               const struct kubernetes_object *service)
{
    const struct yaml_item *selector = yaml_entries(service->spec, "selector");
    bool may_have = !selector || is_alias(service->spec);
    for (const struct yaml_item *item = manifest->other_workloads; item; item = item->next) {
        may_have |= may_select(manifest, selector, item->value);
    }
    for (const struct kubernetes_object *set = manifest->objects; set; set = set->next) {
        may_have |= strcmp(set->kind, "StatefulSet") == 0 && strcmp(set->space, service->space) == 0 &&
                    may_select(manifest, selector, set->node);
    }
    return may_have;
}

static json_t *read_service(const struct kubernetes_manifest *manifest,
                            const struct kubernetes_object *service)
{
    struct compose_reader *reader = manifest->reader;
    const struct yaml_node *spec = service->spec;
    uint32_t line = kubernetes_line(service->node, "spec");
    json_t *out = kubernetes_placed(reader, line, spec);
    kubernetes_set_text(reader, out, "name", service->name);
    kubernetes_set_text(reader, out, "namespace", service->space);
    kubernetes_set_flag(out, "has_affinity",
                        strcmp(kubernetes_text(spec, "sessionAffinity", ""), "ClientIP") == 0);
    kubernetes_set_flag(out, "may_have_endpoints", may_have_endpoints(manifest, service));

    json_t *ports = kubernetes_add_list(out, "ports");
    for (const struct yaml_item *item = yaml_list(spec, "ports"); item; item = item->next) {
        (void)json_array_append(ports, read_port(reader, item->value));
    }

    if (is_alias(spec)) {
        kubernetes_set_text(reader, out, "external_name",
                            kubernetes_required(reader, spec, "externalName", "spec"));
    } else if (!is_headless(spec)) {
        kubernetes_set_number(out, "address", choose_address(reader, service, manifest->services));
        if (json_array_size(ports) == 0) {
            compose_refuse(reader, line, "spec: a Service needs ports, unless it has clusterIP: None");
        }
    }
    return out;
}

void kubernetes_read_services(struct kubernetes_manifest *manifest)
{
    json_t *ports = json_pack("[{s:s, s:s, s:i}]", "name", "https", "protocol", "TCP", "port", API_PORT);
    manifest->services =
        compose_own(manifest->reader,
                    json_pack("[{s:s, s:s, s:i, s:b, s:o}]", "name", "kubernetes", "namespace", "default",
                              "address", API_ADDRESS, "is_api", true, "ports", ports));
    for (struct kubernetes_object *object = manifest->objects; object; object = object->next) {
        if (strcmp(object->kind, "Service") == 0) {
            object->slot = (uint32_t)json_array_size(manifest->services);
            (void)json_array_append(manifest->services, read_service(manifest, object));
        }
    }
}

/* --- endpoints --- */

static bool declares_port(const struct kubernetes_pod *pod, const char *name, const char *protocol)
{
    static const char *const lists[] = {"containers", "initContainers"};
    bool is_declared = false;
    for (size_t i = 0; i < sizeof lists / sizeof lists[0]; i++) {
        for (const struct yaml_item *item = yaml_list(pod->spec, lists[i]); item; item = item->next) {
            for (const struct yaml_item *port = yaml_list(item->value, "ports"); port; port = port->next) {
                is_declared |= strcmp(kubernetes_text(port->value, "name", ""), name) == 0 &&
                               strcmp(kubernetes_text(port->value, "protocol", "TCP"), protocol) == 0;
            }
        }
    }
    return is_declared;
}

/* A pod is no endpoint of a port whose target it does not name with the same protocol. */
static void add_port(const struct kubernetes_pod *pod, const struct yaml_node *node, json_t *ports)
{
    json_t *out = read_port(pod->manifest->reader, node);
    const char *name = json_string_value(json_object_get(out, "target_name"));
    const json_t *target =
        name ? json_object_get(json_object_get(pod->out, "ports"), name) : json_object_get(out, "target");
    if (!target || (name && !declares_port(pod, name, kubernetes_text(node, "protocol", "TCP")))) {
        compose_note(pod->manifest->reader, node->line, "ports of Services whose targetPort no container has",
                     name);
        return;
    }

    json_int_t number = json_integer_value(target);
    kubernetes_set_number(out, "target", number);
    kubernetes_set_flag(out, "may_reach_sidecar", kubernetes_may_be_sidecar_port(pod, number));
    (void)json_array_append(ports, out);
}

static json_t *read_endpoint(const struct kubernetes_pod *pod, const struct kubernetes_object *service)
{
    static const char obsolete[] = "service.alpha.kubernetes.io/tolerate-unready-endpoints";
    struct compose_reader *reader = pod->manifest->reader;
    const struct yaml_node *annotations = yaml_get(yaml_get(service->node, "metadata"), "annotations");
    json_t *out = kubernetes_placed(reader, kubernetes_line(service->node, "spec"), service->spec);
    bool publishes = kubernetes_is_true(service->spec, "publishNotReadyAddresses");
    kubernetes_set_text(reader, out, "name", service->name);
    kubernetes_set_number(out, "slot", service->slot);
    kubernetes_set_flag(out, "is_headless", is_headless(service->spec));
    kubernetes_set_flag(out, "is_governing",
                        strcmp(service->name, kubernetes_text(pod->set->spec, "serviceName", "")) == 0);
    kubernetes_set_flag(out, "publishes_unready", publishes);

    json_t *ports = kubernetes_add_list(out, "ports");
    for (const struct yaml_item *item = yaml_list(service->spec, "ports"); item; item = item->next) {
        add_port(pod, item->value, ports);
    }
    if (!publishes && yaml_get(annotations, obsolete)) {
        compose_note(reader, kubernetes_line(annotations, obsolete),
                     "ignored, as by current Kubernetes; use publishNotReadyAddresses",
                     "tolerate-unready-endpoints");
    }
    return out;
}

void kubernetes_find_services(const struct kubernetes_pod *pod)
{
    struct compose_reader *reader = pod->manifest->reader;
    json_t *list = kubernetes_add_list(pod->out, "services");
    bool is_governed = false;
    for (const struct kubernetes_object *object = pod->manifest->objects; object; object = object->next) {
        const struct yaml_item *selector = yaml_entries(object->spec, "selector");
        bool applies = strcmp(object->kind, "Service") == 0 && strcmp(object->space, pod->set->space) == 0 &&
                       !is_alias(object->spec);
        if (!applies || !selector || !kubernetes_has_labels(selector, json_object_get(pod->out, "labels"))) {
            continue;
        }
        if (json_array_size(list) == KUBERNETES_SERVICES_OF_POD_MAX) {
            compose_fail(reader, object->node->line,
                         "found more than %d Services of one pod, which is the limit",
                         KUBERNETES_SERVICES_OF_POD_MAX);
        }
        json_t *endpoint = read_endpoint(pod, object);
        is_governed |= json_is_true(json_object_get(endpoint, "is_governing"));
        (void)json_array_append(list, endpoint);
    }
    if (!is_governed) {
        compose_note(
            reader, kubernetes_line(pod->set->spec, "serviceName"),
            "pods without DNS names, as their serviceName is no Service in the manifest that selects them",
            pod->set->name);
    }
}

/* --- variables, after pkg/kubelet/envvars/envvars.go --- */

static const char *text_at(const json_t *object, const char *key)
{
    return json_string_value(json_object_get(object, key));
}

static void set_variable(const struct kubernetes_container *container, const char *prefix, const char *suffix,
                         const char *value)
{
    char *name = compose_format(container->reader, "%s%s", prefix, suffix);
    for (char *at = name; *at != '\0'; at++) {
        *at = (char)(*at == '-' ? '_' : toupper((unsigned char)*at));
    }
    kubernetes_set_text(container->reader, json_object_get(container->out, "environment"), name, value);
}

static void add_port_variables(const struct kubernetes_container *container, const char *service,
                               const char *host, const json_t *port, bool is_first)
{
    struct compose_reader *reader = container->reader;
    const char *number = compose_format(reader, "%d", (int)json_integer_value(json_object_get(port, "port")));
    char *protocol = compose_format(reader, "%s", text_at(port, "protocol"));
    for (char *at = protocol; *at != '\0'; at++) {
        *at = (char)tolower((unsigned char)*at);
    }
    const char *url = compose_format(reader, "%s://%s:%s", protocol, host, number);

    if (is_first) {
        set_variable(container, service, "_SERVICE_HOST", host);
        set_variable(container, service, "_SERVICE_PORT", number);
        set_variable(container, service, "_PORT", url);
    }
    if (text_at(port, "name")) {
        set_variable(container, service, compose_format(reader, "_SERVICE_PORT_%s", text_at(port, "name")),
                     number);
    }

    const char *link = compose_format(reader, "%s_PORT_%s_%s", service, number, protocol);
    set_variable(container, link, "", url);
    set_variable(container, link, "_PROTO", protocol);
    set_variable(container, link, "_PORT", number);
    set_variable(container, link, "_ADDR", host);
}

void kubernetes_add_service_variables(const struct kubernetes_container *container)
{
    const struct kubernetes_pod *pod = container->pod;
    bool has_links = kubernetes_truth_of(yaml_get(pod->spec, "enableServiceLinks")) != 0;
    for (size_t slot = 0; slot < json_array_size(pod->manifest->services); slot++) {
        const json_t *service = json_array_get(pod->manifest->services, slot);
        const json_t *ports = json_object_get(service, "ports");
        struct in_addr address = {htonl((uint32_t)json_integer_value(json_object_get(service, "address")))};
        bool is_linked = has_links && strcmp(text_at(service, "namespace"), pod->set->space) == 0;
        if (address.s_addr == 0 || !(is_linked || json_object_get(service, "is_api"))) {
            continue;
        }

        char host[INET_ADDRSTRLEN];
        (void)inet_ntop(AF_INET, &address, host, sizeof host);
        for (size_t i = 0; i < json_array_size(ports); i++) {
            add_port_variables(container, text_at(service, "name"), host, json_array_get(ports, i), i == 0);
        }
    }
}
