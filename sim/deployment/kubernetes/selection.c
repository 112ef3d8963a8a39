/* Finds the Services and disruption budgets that select a pod. Its labels never change, so this is done once. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/deployment/kubernetes/inside.h"

#include <stdlib.h>

static bool has_labels(const struct yaml_item *wanted, const json_t *labels)
{
    for (; wanted; wanted = wanted->next) {
        const char *value = json_string_value(json_object_get(labels, wanted->key));
        if (!value || strcmp(value, yaml_text_of(wanted->value)) != 0) {
            return false;
        }
    }
    return true;
}

static bool meets(const struct yaml_node *expression, const json_t *labels)
{
    const char *value = json_string_value(json_object_get(labels, kubernetes_text(expression, "key", "")));
    const char *test = kubernetes_text(expression, "operator", "");
    if (compose_is_among(test, "Exists DoesNotExist")) {
        return (value != NULL) == (strcmp(test, "Exists") == 0);
    }
    bool is_listed = false;
    for (const struct yaml_item *item = yaml_list(expression, "values"); item; item = item->next) {
        is_listed |= value && strcmp(value, yaml_text_of(item->value)) == 0;
    }
    return is_listed == (strcmp(test, "In") == 0);
}

bool kubernetes_selects(const struct yaml_node *selector, const json_t *labels)
{
    bool is_selected = selector && has_labels(yaml_entries(selector, "matchLabels"), labels);
    for (const struct yaml_item *item = yaml_list(selector, "matchExpressions"); item; item = item->next) {
        is_selected &= meets(item->value, labels);
    }
    return is_selected;
}

/* --- Services --- */

/* A pod is no endpoint of a port whose target it does not name. */
static void add_port(const struct kubernetes_pod *pod, const struct yaml_node *node, json_t *ports)
{
    struct compose_reader *reader = pod->manifest->reader;
    const struct yaml_node *given = yaml_get(node, "targetPort");
    json_int_t port = kubernetes_count(reader, node, "port", 0);
    if (port == 0 || port > UINT16_MAX) {
        compose_refuse(reader, kubernetes_line(node, "port"), "port: expected a number from 1 to 65535");
    }
    bool is_given = yaml_text_of(given)[0] != '\0' && kubernetes_count_of(reader, given) != 0;
    json_int_t target = is_given ? -1 : port;
    for (const struct yaml_item *item = yaml_list(pod->spec, "containers"); item && target < 0;
         item = item->next) {
        target = kubernetes_port(reader, item->value, given);
    }
    if (target < 0) {
        compose_note(reader, node->line, "ports of Services whose targetPort no container has",
                     yaml_text_of(given));
        return;
    }
    json_t *out = kubernetes_placed(reader, node->line, NULL);
    if (kubernetes_text(node, "name", NULL)) {
        kubernetes_set_text(reader, out, "name", kubernetes_text(node, "name", NULL));
    }
    kubernetes_set_text(reader, out, "protocol", kubernetes_text(node, "protocol", "TCP"));
    kubernetes_set_number(out, "port", port);
    kubernetes_set_number(out, "target", target);
    (void)json_array_append(ports, out);
}

static bool is_headless(const struct yaml_node *spec)
{
    const struct yaml_item *first = yaml_list(spec, "clusterIPs");
    return strcmp(kubernetes_text(spec, "clusterIP", first ? yaml_text_of(first->value) : ""), "None") == 0;
}

static json_t *read_service(const struct kubernetes_pod *pod, const struct kubernetes_object *service)
{
    static const char obsolete[] = "service.alpha.kubernetes.io/tolerate-unready-endpoints";
    struct compose_reader *reader = pod->manifest->reader;
    const struct yaml_node *annotations = yaml_get(yaml_get(service->node, "metadata"), "annotations");
    json_t *out = kubernetes_placed(reader, kubernetes_line(service->node, "spec"), service->spec);
    bool publishes = kubernetes_is_true(service->spec, "publishNotReadyAddresses");
    kubernetes_set_text(reader, out, "name", service->name);
    kubernetes_set_flag(out, "is_headless", is_headless(service->spec));
    kubernetes_set_flag(out, "is_governing",
                        strcmp(service->name, kubernetes_text(pod->set->spec, "serviceName", "")) == 0);
    kubernetes_set_flag(out, "publishes_unready", publishes);
    json_t *ports = kubernetes_add_list(out, "ports");
    for (const struct yaml_item *item = yaml_list(service->spec, "ports"); item; item = item->next) {
        add_port(pod, item->value, ports);
    }
    if (!is_headless(service->spec)) {
        compose_note(reader, kubernetes_line(service->node, "spec"),
                     "Services without an address of their own here, whose names resolve to their ready pods",
                     service->name);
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
    json_t *list = kubernetes_add_list(pod->out, "services");
    bool is_governed = false;
    for (const struct kubernetes_object *object = pod->manifest->objects; object; object = object->next) {
        const struct yaml_item *selector = yaml_entries(object->spec, "selector");
        if (strcmp(object->kind, "Service") == 0 && strcmp(object->space, pod->set->space) == 0 && selector &&
            has_labels(selector, json_object_get(pod->out, "labels")) &&
            strcmp(kubernetes_text(object->spec, "type", ""), "ExternalName") != 0) {
            json_t *service = read_service(pod, object);
            is_governed |= json_is_true(json_object_get(service, "is_governing"));
            (void)json_array_append(list, service);
        }
    }
    if (!is_governed) {
        compose_note(
            pod->manifest->reader, kubernetes_line(pod->set->spec, "serviceName"),
            "pods without DNS names, as their serviceName is no Service in the manifest that selects them",
            pod->set->name);
    }
}

/* --- budgets --- */

/* A percentage is rounded up. */
static json_int_t read_amount(struct compose_reader *reader, const struct yaml_item *entry, json_int_t total)
{
    json_int_t count = kubernetes_count_of(reader, entry->value);
    if (count >= 0) {
        return count;
    }
    const char *text = yaml_text_of(entry->value);
    size_t size = strspn(text, "0123456789");
    long percent = strtol(text, NULL, 10);
    if (size == 0 || strcmp(text + size, "%") != 0 || percent > 100) {
        compose_refuse(reader, entry->line,
                       "%s: expected a number without quotes, or a percentage such as 51%%", entry->key);
        return 0;
    }
    return (percent * total + 99) / 100;
}

static void read_budget(struct compose_reader *reader, const struct kubernetes_object *budget,
                        const json_t *containers)
{
    const struct yaml_item *least = yaml_entry(budget->spec, "minAvailable");
    const struct yaml_item *most = yaml_entry(budget->spec, "maxUnavailable");
    uint32_t line = kubernetes_line(budget->node, "spec");
    json_t *out = kubernetes_placed(reader, line, budget->spec);
    json_int_t expected = 0;
    for (size_t i = 0; i < json_array_size(containers); i++) {
        const json_t *pod = json_object_get(json_array_get(containers, i), "pod");
        if (strcmp(json_string_value(json_object_get(pod, "namespace")), budget->space) == 0 &&
            kubernetes_selects(yaml_get(budget->spec, "selector"), json_object_get(pod, "labels"))) {
            (void)json_array_append(json_object_get(pod, "budgets"), out);
            expected++;
        }
    }
    json_int_t desired = 0;
    if (least && most) {
        compose_refuse(reader, most->line, "found both minAvailable and maxUnavailable; remove one");
    } else if (least) {
        desired = read_amount(reader, least, expected);
    } else if (most) {
        desired = expected - read_amount(reader, most, expected);
    }
    if (expected == 0) {
        compose_note(reader, line, "budgets that select no pod of a StatefulSet", budget->name);
    }
    kubernetes_set_text(reader, out, "name", budget->name);
    kubernetes_set_number(out, "expected", expected);
    kubernetes_set_number(out, "desired_healthy", desired > 0 ? desired : 0);
    kubernetes_set_flag(out, "evicts_unready",
                        strcmp(kubernetes_text(budget->spec, "unhealthyPodEvictionPolicy", ""),
                               "AlwaysAllow") == 0);
}

void kubernetes_find_budgets(const struct kubernetes_manifest *manifest, const json_t *containers)
{
    for (const struct kubernetes_object *object = manifest->objects; object; object = object->next) {
        if (strcmp(object->kind, "PodDisruptionBudget") == 0) {
            read_budget(manifest->reader, object, containers);
        }
    }
}
