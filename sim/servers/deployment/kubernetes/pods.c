/* Makes the pods of each StatefulSet from its template, as its controller would. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/kubernetes/inside.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

enum { LABEL_BYTES_MAX = 63, SET_NAME_BYTES_MAX = 52, INIT_CONTAINERS_MAX = 16 };

static void check_name(struct compose_reader *reader, uint32_t line, const char *key, const char *name)
{
    size_t size = strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789-");
    if (name[size] != '\0' || size > LABEL_BYTES_MAX || name[0] == '-') {
        compose_refuse(reader, line,
                       "%s: found \"%.100s\", expected at most %d lower-case letters, digits and -%s", key,
                       name, LABEL_BYTES_MAX, strpbrk(name, "{$") ? "; render the template first" : "");
    }
}

static json_t *read_set(struct compose_reader *reader, const struct kubernetes_object *set)
{
    const struct yaml_node *spec = set->spec;
    const struct yaml_node *strategy = yaml_get(spec, "updateStrategy");
    json_t *out = kubernetes_placed(reader, kubernetes_line(set->node, "spec"), spec);
    kubernetes_set_text(reader, out, "name", set->name);
    kubernetes_set_number(out, "replicas", kubernetes_count(reader, spec, "replicas", 1));
    kubernetes_set_number(out, "first_ordinal",
                          kubernetes_count(reader, yaml_get(spec, "ordinals"), "start", 0));
    kubernetes_set_text(reader, out, "policy", kubernetes_text(spec, "podManagementPolicy", "OrderedReady"));
    kubernetes_set_number(out, "min_ready", kubernetes_count(reader, spec, "minReadySeconds", 0));
    kubernetes_set_text(reader, out, "update", kubernetes_text(strategy, "type", "RollingUpdate"));
    kubernetes_set_number(out, "partition",
                          kubernetes_count(reader, yaml_get(strategy, "rollingUpdate"), "partition", 0));
    return out;
}

static void read_labels(const struct kubernetes_pod *pod, json_int_t ordinal)
{
    struct compose_reader *reader = pod->manifest->reader;
    json_t *labels = kubernetes_add_object(pod->out, "labels");
    for (const struct yaml_item *item = yaml_entries(pod->metadata, "labels"); item; item = item->next) {
        kubernetes_set_text(reader, labels, item->key, yaml_text_of(item->value));
    }
    if (!kubernetes_selects(yaml_get(pod->set->spec, "selector"), labels)) {
        compose_refuse(reader, kubernetes_line(pod->set->spec, "selector"),
                       "selector: expected one that matches the labels of the template");
    }
    kubernetes_set_text(reader, labels, KUBERNETES_POD_NAME_LABEL, pod->name);
    kubernetes_set_text(reader, labels, KUBERNETES_POD_INDEX_LABEL,
                        compose_format(reader, "%lld", (long long)ordinal));
}

static void refuse_unsupported(const struct kubernetes_pod *pod)
{
    static const char *const fields[][2] = {
        {"hostNetwork", "remove it, and let the members find each other through a headless Service"},
        {"setHostnameAsFQDN", "remove it, and use `hostname -f`"},
        {"hostnameOverride", "remove it"},
        {"readinessGates", "remove it, since no controller sets conditions here"},
        {"schedulingGates", "remove it, since no controller opens them here"},
        {"activeDeadlineSeconds", "remove it, as a StatefulSet requires"},
        {"ephemeralContainers", "remove it, as a StatefulSet requires"}};
    struct compose_reader *reader = pod->manifest->reader;
    for (size_t i = 0; i < sizeof fields / sizeof fields[0]; i++) {
        const struct yaml_item *entry = yaml_entry(pod->spec, fields[i][0]);
        if (entry && (entry->value->items ||
                      (yaml_text_of(entry->value)[0] != '\0' && kubernetes_truth_of(entry->value) != 0))) {
            compose_refuse(reader, entry->line, "%s is not supported; %s", entry->key, fields[i][1]);
        }
    }
    if (compose_is_among(kubernetes_text(pod->spec, "dnsPolicy", ""), "Default None")) {
        compose_refuse(reader, kubernetes_line(pod->spec, "dnsPolicy"),
                       "dnsPolicy: only the cluster's name server exists; use ClusterFirst");
    }
}

static void read_resolver(const struct kubernetes_pod *pod)
{
    enum { NDOTS_USUAL = 5, NDOTS_MAX = 15 };
    struct compose_reader *reader = pod->manifest->reader;
    const struct yaml_node *config = yaml_get(pod->spec, "dnsConfig");
    json_t *searches = kubernetes_add_list(pod->out, "searches");
    (void)json_array_append_new(searches, json_sprintf("%s.svc.%s", pod->set->space, pod->manifest->domain));
    (void)json_array_append_new(searches, json_sprintf("svc.%s", pod->manifest->domain));
    (void)json_array_append_new(searches, json_string(pod->manifest->domain));
    for (const struct yaml_item *item = yaml_list(config, "searches"); item; item = item->next) {
        (void)json_array_append(searches, compose_string(reader, item->line, yaml_text_of(item->value)));
    }
    kubernetes_set_number(pod->out, "ndots", NDOTS_USUAL);
    for (const struct yaml_item *item = yaml_list(config, "options"); item; item = item->next) {
        const char *name = kubernetes_required(reader, item->value, "name", "options");
        unsigned long value = strtoul(kubernetes_text(item->value, "value", ""), NULL, 10);
        if (strcmp(name, "ndots") == 0) {
            kubernetes_set_number(pod->out, "ndots", value < NDOTS_MAX ? (json_int_t)value : NDOTS_MAX);
        } else {
            compose_note(reader, item->line, "options of dnsConfig that are ignored", name);
        }
    }
}

static void read_other_containers(const struct kubernetes_pod *pod)
{
    json_t *list = kubernetes_add_list(pod->out, "init_containers");
    (void)kubernetes_add_list(pod->out, "sidecars");
    for (const struct yaml_item *item = yaml_list(pod->spec, "initContainers"); item; item = item->next) {
        if (strcmp(kubernetes_text(item->value, "restartPolicy", ""), "Always") == 0) {
            kubernetes_leave_out(pod, item->value);
        } else if (json_array_size(list) == INIT_CONTAINERS_MAX) {
            compose_fail(pod->manifest->reader, item->line,
                         "found more than %d init containers, which is the limit", INIT_CONTAINERS_MAX);
        } else {
            (void)json_array_append(list, kubernetes_read_container(pod, item->value));
        }
    }
    for (const struct yaml_item *item = yaml_list(pod->spec, "containers"); item; item = item->next) {
        if (item->value != pod->main) {
            kubernetes_leave_out(pod, item->value);
        }
    }
}

static void read_port_names(const struct kubernetes_pod *pod)
{
    static const char *const lists[] = {"containers", "initContainers"};
    json_t *names = kubernetes_add_object(pod->out, "ports");
    for (size_t i = 0; i < sizeof lists / sizeof lists[0]; i++) {
        for (const struct yaml_item *item = yaml_list(pod->spec, lists[i]); item; item = item->next) {
            for (const struct yaml_item *port = yaml_list(item->value, "ports"); port; port = port->next) {
                const char *name = kubernetes_text(port->value, "name", NULL);
                if (name && !json_object_get(names, name)) {
                    kubernetes_set_number(names, name,
                                          kubernetes_count(pod->manifest->reader, port->value,
                                                           "containerPort", 0));
                }
            }
        }
    }
}

/* Kubernetes would leave such a reference as it is, and the server would then refuse that text as a password. */
static void refuse_undefined(const struct compose_service *service, uint32_t line, const char *key,
                             const char *text)
{
    size_t size = strcspn(text, ")");
    if (strncmp(text, "$(", 2) == 0 && text[size] == ')' &&
        !json_object_getn(json_object_get(service->out, "environment"), text + 2, size - 2)) {
        compose_refuse(
            service->reader, line,
            "%.60s: the container has no variable %.*s; correct it, or use password_file or --login", key,
            (int)size - 2, text + 2);
    }
}

/* The annotation x-faultline is YAML, with the keys that a Compose service has under that name. `node` is its text. */
static void read_extension(const struct compose_service *service)
{
    struct compose_reader *reader = service->reader;
    const char *text = yaml_text_of(service->node);
    uint32_t first_line = service->node->line + (strchr(text, '\n') != NULL);
    const struct yaml_item *document = compose_parse_documents(reader, text, strlen(text), first_line)->items;
    if (!document) {
        return;
    }
    struct yaml_item entry = {.key = "x-faultline", .line = first_line, .value = document->value};
    struct compose_service parsed = *service;
    parsed.node = compose_new_node(reader, (struct yaml_node){.kind = YAML_MAP, .items = &entry});
    compose_read_extension(&parsed);
    json_t *client = json_object_get(service->out, "client");
    for (void *at = json_object_iter(client); at; at = json_object_iter_next(client, at)) {
        refuse_undefined(service, first_line, json_object_iter_key(at),
                         json_string_value(json_object_iter_value(at)));
        const char *value = kubernetes_expand(reader, json_string_value(json_object_iter_value(at)),
                                              json_object_get(service->out, "environment"));
        (void)json_object_iter_set(client, at, compose_string(reader, first_line, value));
    }
}

static void read_annotations(const struct kubernetes_pod *pod, json_t *container)
{
    const struct yaml_node *const owners[] = {yaml_get(pod->set->node, "metadata"), pod->metadata};
    for (size_t i = 0; i < sizeof owners / sizeof owners[0]; i++) {
        const struct yaml_node *node = yaml_get(yaml_get(owners[i], "annotations"), "x-faultline");
        if (node) {
            compose_try(read_extension, &(struct compose_service){.reader = pod->manifest->reader,
                                                                  .node = node,
                                                                  .out = container});
        }
    }
}

/* Returns its container. */
static json_t *read_pod(const struct kubernetes_pod *pod, json_int_t ordinal)
{
    enum { GRACE_SECONDS = 30 };
    struct compose_reader *reader = pod->manifest->reader;
    const char *subdomain = kubernetes_text(pod->set->spec, "serviceName", "");
    json_int_t group = kubernetes_count(reader, yaml_get(pod->spec, "securityContext"), "fsGroup", -1);
    check_name(reader, kubernetes_line(pod->set->spec, "serviceName"), "serviceName", subdomain);
    kubernetes_set_text(reader, pod->out, "name", pod->name);
    kubernetes_set_text(reader, pod->out, "namespace", pod->set->space);
    kubernetes_set_text(reader, pod->out, "subdomain", subdomain);
    kubernetes_set_number(pod->out, "ordinal", ordinal);
    kubernetes_set_number(pod->out, "grace_period",
                          kubernetes_count(reader, pod->spec, "terminationGracePeriodSeconds",
                                           GRACE_SECONDS));
    if (group >= 0) {
        kubernetes_set_number(pod->out, "fs_group", group);
        const char *policy =
            kubernetes_text(yaml_get(pod->spec, "securityContext"), "fsGroupChangePolicy", "");
        kubernetes_set_flag(pod->out, "trusts_volume_root", strcmp(policy, "OnRootMismatch") == 0);
    }
    (void)kubernetes_add_list(pod->out, "budgets");
    refuse_unsupported(pod);
    read_labels(pod, ordinal);
    read_resolver(pod);
    read_other_containers(pod);
    read_port_names(pod);
    kubernetes_find_services(pod);
    json_t *container = kubernetes_read_container(pod, pod->main);
    (void)json_object_set(container, "pod", pod->out);
    read_annotations(pod, container);
    kubernetes_read_login(pod, container);
    return container;
}

/* Scenarios and reports know a pod by its name alone. */
static void check_pod_name(const struct kubernetes_pod *pod, uint32_t line, const json_t *containers)
{
    struct compose_reader *reader = pod->manifest->reader;
    if (json_array_size(containers) == COMPOSE_SERVICES_MAX) {
        compose_fail(reader, kubernetes_line(pod->set->spec, "replicas"),
                     "found more than %d pods, which is the limit", COMPOSE_SERVICES_MAX);
    }
    if (strlen(pod->set->name) > SET_NAME_BYTES_MAX) {
        compose_refuse(
            reader, line,
            "name: with over %d bytes, the label controller-revision-hash is too long for a pod; shorten it",
            SET_NAME_BYTES_MAX);
    }
    for (size_t i = 0; i < json_array_size(containers); i++) {
        if (strcmp(json_string_value(json_object_get(json_array_get(containers, i), "name")), pod->name) ==
            0) {
            compose_refuse(reader, line, "name: another namespace has a StatefulSet %.100s too; rename one",
                           pod->set->name);
        }
    }
}

static void add_pods(const struct kubernetes_manifest *manifest, const struct kubernetes_object *set,
                     json_t *containers)
{
    struct compose_reader *reader = manifest->reader;
    const struct yaml_node *template = yaml_get(set->spec, "template");
    const struct yaml_node *metadata = yaml_get(set->node, "metadata");
    uint32_t line = kubernetes_line(metadata ? metadata : set->node, "name");
    struct kubernetes_pod pod = {.manifest = manifest,
                                 .set = set,
                                 .metadata = yaml_get(template, "metadata"),
                                 .spec = yaml_get(template, "spec")};
    json_t *settings = read_set(reader, set);
    json_int_t count = json_integer_value(json_object_get(settings, "replicas"));
    json_int_t first = json_integer_value(json_object_get(settings, "first_ordinal"));
    check_name(reader, line, "name", set->name);
    check_name(reader, line, "namespace", set->space);
    pod.main = kubernetes_choose_container(&pod);
    if (!pod.main) {
        compose_refuse(reader, kubernetes_line(set->node, "spec"),
                       "spec: found no template.spec.containers; check their indentation");
        return;
    }
    if (count == 0) {
        compose_note(reader, kubernetes_line(set->spec, "replicas"), "StatefulSets without replicas",
                     set->name);
    }
    for (json_int_t ordinal = first; ordinal < first + count; ordinal++) {
        pod.name = compose_format(reader, "%s-%lld", set->name, (long long)ordinal);
        pod.out = kubernetes_placed(reader, kubernetes_line(template, "spec"), pod.spec);
        (void)json_object_set(pod.out, "set", settings);
        check_pod_name(&pod, line, containers);
        json_t *container = read_pod(&pod, ordinal);
        kubernetes_set_number(container, "replica", ordinal - first + 1);
        (void)json_array_append(containers, container);
    }
}

/* From "etcd@3.5", "servers/redis/driver.lua" or "./store.lua". */
static const char *server_name(struct compose_reader *reader, const char *server)
{
    char *path = compose_format(reader, "%s", server ? server : "");
    char *slash = strrchr(path, '/');
    if (slash && strcmp(slash, "/driver.lua") == 0) {
        *slash = '\0';
    }
    const char *name = basename(path);
    return compose_format(reader, "%.*s", (int)strcspn(name, "@."), name);
}

static json_t *read_manifest(struct compose_reader *reader, const void *server)
{
    struct kubernetes_manifest manifest = {.reader = reader, .server = server_name(reader, server)};
    json_t *containers = compose_own(reader, json_array());
    const struct kubernetes_object *last = NULL;
    manifest.domain = reader->options->cluster_domain ? reader->options->cluster_domain : "cluster.local";
    kubernetes_load(&manifest);
    kubernetes_read_services(&manifest);
    json_t *ignored = reader->notes; /* A console shows few notes, so those on the pods go before these. */
    reader->notes = compose_own(reader, json_object());
    for (const struct kubernetes_object *object = manifest.objects; object; object = object->next) {
        if (strcmp(object->kind, "StatefulSet") == 0) {
            add_pods(&manifest, object, containers);
            last = object;
        }
    }
    assert(last);
    kubernetes_find_budgets(&manifest, containers);
    kubernetes_apply_policies(&manifest, containers);
    (void)json_object_update_recursive(reader->notes, ignored);
    if (json_array_size(containers) > 0) {
        (void)json_object_set(json_array_get(containers, 0), "notes", compose_list_notes(reader));
        (void)json_object_set_new(json_array_get(containers, 0), "cluster",
                                  json_pack("{s:s, s:O}", "domain", manifest.domain, "services",
                                            manifest.services));
    } else if (json_object_size(reader->refusals) == 0) {
        compose_refuse(reader, kubernetes_line(last->spec, "replicas"),
                       "replicas: found no pod; set it to 3");
    }
    return compose_own(reader, json_deep_copy(containers)); /* So that the pods share no value. */
}

json_t *kubernetes_read(const struct compose_options *options, const char *server,
                        char error[COMPOSE_ERROR_MAX])
{
    if (json_object_size(options->variables) > 0 ||
        (options->allowed_folders && options->allowed_folders[0])) {
        (void)snprintf(error, COMPOSE_ERROR_MAX,
                       "--env and --allow-bind apply only to Compose files; a manifest has its own variables "
                       "and files");
        return NULL;
    }
    struct compose_options own = *options;
    own.variables = NULL;
    return compose_run(&own, read_manifest, server, error);
}
