/* The API server's rules on names, and on fields that depend on each other. Only those that change a run or
 * prevent a pod belong here; `kubectl apply --dry-run=server` knows the rest. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/kubernetes/inside.h"

#include <ctype.h>

#define LOWER "abcdefghijklmnopqrstuvwxyz"
#define DNS_CHARACTERS LOWER "0123456789-"

enum { NAME_BYTES_MAX = 63, PORT_NAME_BYTES_MAX = 15, DEFAULT_GRACE_S = 30 };

/* Empty text passes, since it counts as missing. */
static bool is_name(const char *text, const char *characters, size_t size_max)
{
    size_t size = strlen(text);
    return size == 0 || (size <= size_max && strspn(text, characters) == size &&
                         isalnum((unsigned char)text[0]) && isalnum((unsigned char)text[size - 1]));
}

static void check_name(struct compose_reader *reader, const struct yaml_node *map, size_t size_max)
{
    const char *name = kubernetes_text(map, "name", "");
    if (!is_name(name, DNS_CHARACTERS, size_max)) {
        compose_refuse(reader, kubernetes_line(map, "name"),
                       "name: Kubernetes rejects \"%.80s\"; use at most %zu lower-case letters, digits and "
                       "inner hyphens",
                       name, size_max);
    }
}

static void check_unique(struct compose_reader *reader, json_t *seen, const struct yaml_node *map,
                         const char *key, const char *value)
{
    if (value[0] != '\0' && json_object_get(seen, value)) {
        compose_refuse(reader, kubernetes_line(map, key), "%s: found %.80s twice; make it unique", key,
                       value);
    }
    (void)json_object_set_new_nocheck(seen, value, json_true());
}

static void check_names(struct compose_reader *reader, json_t *seen, const struct yaml_item *items,
                        size_t size_max)
{
    for (const struct yaml_item *item = items; item; item = item->next) {
        check_name(reader, item->value, size_max);
        check_unique(reader, seen, item->value, "name", kubernetes_text(item->value, "name", ""));
    }
}

static void check_labels(struct compose_reader *reader, const struct yaml_node *object)
{
    for (const struct yaml_item *label = yaml_entries(yaml_get(object, "metadata"), "labels"); label;
         label = label->next) {
        if (!is_name(yaml_text_of(label->value), DNS_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZ_.",
                     NAME_BYTES_MAX)) {
            compose_refuse(
                reader, label->line,
                "labels: Kubernetes rejects the value of %.80s; use at most 63 letters, digits and inner -_.",
                label->key);
        }
    }
}

static void check_service(struct compose_reader *reader, const struct yaml_node *spec)
{
    const struct yaml_item *ports = yaml_list(spec, "ports");
    if (strcmp(kubernetes_text(spec, "clusterIP", ""), "None") == 0 &&
        compose_is_among(kubernetes_text(spec, "type", "ClusterIP"), "NodePort LoadBalancer")) {
        compose_refuse(
            reader, kubernetes_line(spec, "type"),
            "type: a headless Service must be ClusterIP; add a second Service for outside clients");
    }
    check_names(reader, compose_own(reader, json_object()), ports, NAME_BYTES_MAX);
    json_t *numbers = compose_own(reader, json_object());
    for (const struct yaml_item *port = ports; port; port = port->next) {
        if (ports->next && !kubernetes_text(port->value, "name", NULL)) {
            compose_refuse(reader, port->value->line, "ports: found several, so each needs a name");
        }
        check_unique(reader, numbers, port->value, "port",
                     compose_format(reader, "%.20s/%.20s", kubernetes_text(port->value, "port", ""),
                                    kubernetes_text(port->value, "protocol", "TCP")));
    }
}

static void check_claim(struct compose_reader *reader, const struct yaml_node *claim)
{
    const struct yaml_node *spec = yaml_get(claim, "spec");
    if (!yaml_get(yaml_get(yaml_get(spec, "resources"), "requests"), "storage")) {
        compose_refuse(reader, kubernetes_line(claim, "spec"),
                       "spec: a claim needs a size; set resources.requests.storage");
    }
    if (!yaml_list(spec, "accessModes")) {
        compose_refuse(reader, kubernetes_line(claim, "spec"),
                       "spec: a claim needs accessModes, such as [ReadWriteOnce]");
    }
}

static void check_requests(struct compose_reader *reader, const struct yaml_node *resources)
{
    static const char *const names[] = {"cpu", "memory", "ephemeral-storage", NULL};
    const double rounding = 1 + 1e-9; /* 700m and 0.7 are equal. */
    for (const char *const *name = names; *name; name++) {
        const struct yaml_node *request = yaml_get(yaml_get(resources, "requests"), *name);
        const struct yaml_node *limit = yaml_get(yaml_get(resources, "limits"), *name);
        if (request && limit && kubernetes_quantity_of(limit) >= 0 &&
            kubernetes_quantity_of(request) > rounding * kubernetes_quantity_of(limit)) {
            compose_refuse(reader, request->line, "requests: %s exceeds its limit; lower it", *name);
        }
    }
}

static void check_container(struct compose_reader *reader, const struct yaml_node *pod,
                            const struct yaml_node *container, const json_t *volumes)
{
    check_names(reader, compose_own(reader, json_object()), yaml_list(container, "ports"),
                PORT_NAME_BYTES_MAX);
    for (const struct yaml_item *port = yaml_list(container, "ports"); port; port = port->next) {
        json_int_t number = kubernetes_count(reader, port->value, "containerPort", 0);
        if (number == 0 || number > UINT16_MAX) {
            compose_refuse(reader, port->line, "containerPort: expected a number from 1 to 65535");
        }
    }
    check_requests(reader, yaml_get(container, "resources"));
    for (const struct yaml_item *hook = yaml_entries(container, "lifecycle"); hook; hook = hook->next) {
        if (kubernetes_count(reader, yaml_get(hook->value, "sleep"), "seconds", 0) >
            kubernetes_count(reader, pod, "terminationGracePeriodSeconds", DEFAULT_GRACE_S)) {
            compose_refuse(reader, hook->line, "sleep: it exceeds terminationGracePeriodSeconds; raise that");
        }
    }
    for (const struct yaml_item *mount = yaml_list(container, "volumeMounts"); mount; mount = mount->next) {
        const char *name = kubernetes_text(mount->value, "name", NULL);
        if (name && !json_object_get(volumes, name)) {
            compose_refuse(
                reader, mount->value->line,
                "volumeMounts: found no volume \"%.100s\"; add it to volumes or volumeClaimTemplates", name);
        }
    }
}

static void check_set(struct compose_reader *reader, const struct yaml_node *spec)
{
    static const char *const lists[] = {"initContainers", "containers", NULL};
    const struct yaml_node *pod = yaml_get(yaml_get(spec, "template"), "spec");
    const struct yaml_node *strategy = yaml_get(spec, "updateStrategy");
    if (strcmp(kubernetes_text(strategy, "type", ""), "OnDelete") == 0 &&
        yaml_get(strategy, "rollingUpdate")) {
        compose_refuse(reader, kubernetes_line(strategy, "rollingUpdate"),
                       "rollingUpdate: the type is OnDelete; remove it");
    }
    check_labels(reader, yaml_get(spec, "template"));
    json_t *volumes = compose_own(reader, json_object());
    check_names(reader, volumes, yaml_list(pod, "volumes"), NAME_BYTES_MAX);
    for (const struct yaml_item *claim = yaml_list(spec, "volumeClaimTemplates"); claim;
         claim = claim->next) {
        const struct yaml_node *metadata = yaml_get(claim->value, "metadata");
        check_name(reader, metadata, NAME_BYTES_MAX);
        check_claim(reader, claim->value);
        (void)json_object_set_new_nocheck(volumes, kubernetes_text(metadata, "name", ""), json_true());
    }
    json_t *containers = compose_own(reader, json_object());
    for (const char *const *list = lists; *list; list++) {
        check_names(reader, containers, yaml_list(pod, *list), NAME_BYTES_MAX);
        for (const struct yaml_item *item = yaml_list(pod, *list); item; item = item->next) {
            check_container(reader, pod, item->value, volumes);
        }
    }
}

/* Such a port would match nothing, and so look like a policy that blocks. */
static void check_rules(struct compose_reader *reader, const struct yaml_item *rules)
{
    for (; rules; rules = rules->next) {
        for (const struct yaml_item *item = yaml_list(rules->value, "ports"); item; item = item->next) {
            const char *text = kubernetes_text(item->value, "port", NULL);
            json_int_t first = kubernetes_count(reader, item->value, "port", -1);
            json_int_t last = kubernetes_count(reader, item->value, "endPort", first);
            bool is_name_or_all = last < 0 && (!text || strpbrk(text, LOWER));
            if (!is_name_or_all && (first < 1 || last < first || last > UINT16_MAX)) {
                compose_refuse(reader, item->line,
                               "port: expected a name, or numbers from 1 to 65535 without quotes");
            }
        }
    }
}

void kubernetes_validate(struct compose_reader *reader, const struct kubernetes_object *object)
{
    check_labels(reader, object->node);
    if (strcmp(object->kind, "Service") == 0) {
        check_name(reader, yaml_get(object->node, "metadata"), NAME_BYTES_MAX);
        check_service(reader, object->spec);
    } else if (strcmp(object->kind, "StatefulSet") == 0) {
        check_set(reader, object->spec);
    } else if (strcmp(object->kind, "PersistentVolumeClaim") == 0) {
        check_claim(reader, object->node);
    } else if (strcmp(object->kind, "NetworkPolicy") == 0) {
        check_rules(reader, yaml_list(object->spec, "ingress"));
        check_rules(reader, yaml_list(object->spec, "egress"));
    }
}
