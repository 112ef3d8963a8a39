/* Matches selectors, and finds the disruption budgets that select a pod. Its labels never change, so this is done once. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/kubernetes/inside.h"

#include <stdlib.h>

bool kubernetes_has_labels(const struct yaml_item *wanted, const json_t *labels)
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
    bool is_selected = selector && kubernetes_has_labels(yaml_entries(selector, "matchLabels"), labels);
    for (const struct yaml_item *item = yaml_list(selector, "matchExpressions"); item; item = item->next) {
        is_selected &= meets(item->value, labels);
    }
    return is_selected;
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
    kubernetes_set_flag(out, "has_no_limit", !least && !most);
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
