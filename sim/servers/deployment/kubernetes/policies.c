/* Turns NetworkPolicies into a list of allowances for each pod and direction. Labels never change, so this is done once.
 *
 * A connection is blocked only if every network plugin that enforces policies would block it. Two kinds of peer depend on
 * the cluster, so they admit, with a note: an ipBlock, and a namespace that is selected by other labels than its name. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/kubernetes/inside.h"

#define NAME_LABEL "kubernetes.io/metadata.name"

struct policy {
    struct compose_reader *reader;
    const struct kubernetes_object *object;
    const json_t *containers;
    bool is_egress;
};

static const char *namespace_of(const json_t *pod)
{
    return json_string_value(json_object_get(pod, "namespace"));
}

static bool may_select_namespace(const struct policy *policy, const struct yaml_node *selector,
                                 const char *name)
{
    const struct yaml_node *wanted = yaml_get(yaml_get(selector, "matchLabels"), NAME_LABEL);
    bool has_other_labels = false;
    for (const struct yaml_item *item = yaml_entries(selector, "matchLabels"); item; item = item->next) {
        has_other_labels |= strcmp(item->key, NAME_LABEL) != 0;
    }
    for (const struct yaml_item *item = yaml_list(selector, "matchExpressions"); item; item = item->next) {
        has_other_labels |= strcmp(kubernetes_text(item->value, "key", ""), NAME_LABEL) != 0;
    }
    if (has_other_labels) {
        compose_note(policy->reader, selector->line,
                     "taken to match, as the labels of namespaces depend on the cluster",
                     "namespaceSelector");
        return !wanted || strcmp(yaml_text_of(wanted), name) == 0;
    }

    json_t *labels = json_pack("{s:s}", NAME_LABEL, name);
    bool is_selected = kubernetes_selects(selector, labels);
    json_decref(labels);
    return is_selected;
}

/* `pod` is NULL for the name server, whose labels and namespace differ between clusters. */
static bool matches_peer(const struct policy *policy, const struct yaml_node *peer, const json_t *pod)
{
    const struct yaml_node *spaces = yaml_get(peer, "namespaceSelector");
    const struct yaml_node *pods = yaml_get(peer, "podSelector");
    if (yaml_get(peer, "ipBlock")) {
        compose_note(policy->reader, peer->line,
                     "taken to match, as the addresses of pods depend on the network plugin", "ipBlock");
        return true;
    }
    if (!pod) {
        return spaces ? may_select_namespace(policy, spaces, "kube-system") ||
                            may_select_namespace(policy, spaces, "openshift-dns")
                      : strcmp(policy->object->space, "kube-system") == 0;
    }

    bool is_in_space = spaces ? may_select_namespace(policy, spaces, namespace_of(pod))
                              : strcmp(namespace_of(pod), policy->object->space) == 0;
    return is_in_space && (!pods || kubernetes_selects(pods, json_object_get(pod, "labels")));
}

static bool matches_rule(const struct policy *policy, const struct yaml_node *rule, const json_t *pod)
{
    const struct yaml_item *peers = yaml_list(rule, policy->is_egress ? "to" : "from");
    bool is_match = !peers;
    for (; peers; peers = peers->next) {
        is_match |= matches_peer(policy, peers->value, pod);
    }
    return is_match;
}

/* `port` is NULL for all ports of all protocols. A port's name belongs to the destination, which has `names`. */
static void add_allowance(const struct policy *policy, const struct yaml_node *port, const json_t *names,
                          int peer, json_t *list)
{
    const char *name = kubernetes_text(port, "port", NULL);
    json_int_t first =
        kubernetes_count(policy->reader, port, "port", json_integer_value(json_object_get(names, name)));
    json_t *out = kubernetes_placed(policy->reader, policy->object->node->line, NULL);
    kubernetes_set_number(out, "peer", peer);
    kubernetes_set_number(out, "first", first);
    kubernetes_set_number(out, "last",
                          name ? kubernetes_count(policy->reader, port, "endPort", first) : UINT16_MAX);
    if (port) {
        kubernetes_set_text(policy->reader, out, "protocol", kubernetes_text(port, "protocol", "TCP"));
    }
    (void)json_array_append(list, out);
}

static void add_allowances(const struct policy *policy, const struct yaml_node *rule, const json_t *names,
                           int peer, json_t *list)
{
    if (!yaml_list(rule, "ports")) {
        add_allowance(policy, NULL, names, peer, list);
    }
    for (const struct yaml_item *item = yaml_list(rule, "ports"); item; item = item->next) {
        add_allowance(policy, item->value, names, peer, list);
    }
}

static void add_rule(const struct policy *policy, const struct yaml_node *rule, const json_t *pod,
                     json_t *list)
{
    if (!policy->is_egress && !yaml_list(rule, "from")) {
        add_allowances(policy, rule, json_object_get(pod, "ports"), KUBERNETES_ANY_PEER, list);
        return;
    }
    for (size_t slot = 0; slot < json_array_size(policy->containers); slot++) {
        const json_t *peer = json_object_get(json_array_get(policy->containers, slot), "pod");
        if (matches_rule(policy, rule, peer)) {
            add_allowances(policy, rule, json_object_get(policy->is_egress ? peer : pod, "ports"), (int)slot,
                           list);
        }
    }
    if (policy->is_egress && matches_rule(policy, rule, NULL)) {
        const json_t *names = compose_own(policy->reader, json_pack("{s:i}", "dns", KUBERNETES_DNS_PORT));
        add_allowances(policy, rule, names, KUBERNETES_NAME_SERVER, list);
    }
}

/* Without policyTypes, a policy covers ingress, and also egress if it has such a rule. */
static bool covers_direction(const struct policy *policy)
{
    const struct yaml_item *type = yaml_list(policy->object->spec, "policyTypes");
    if (!type) {
        return !policy->is_egress || yaml_list(policy->object->spec, "egress");
    }
    while (type && strcmp(yaml_text_of(type->value), policy->is_egress ? "Egress" : "Ingress") != 0) {
        type = type->next;
    }
    return type != NULL;
}

static void apply(const struct policy *policy, json_t *pod)
{
    const struct kubernetes_object *object = policy->object;
    const char *direction = policy->is_egress ? "egress" : "ingress";
    const struct yaml_node *selector = yaml_get(object->spec, "podSelector");
    bool is_selected = strcmp(namespace_of(pod), object->space) == 0 &&
                       (!selector || kubernetes_selects(selector, json_object_get(pod, "labels")));
    if (!is_selected || !covers_direction(policy)) {
        return;
    }

    /* A cause names the last policy that has rules, since one that denies everything is rarely the one to change. */
    const struct yaml_item *rules = yaml_list(object->spec, direction);
    json_t *earlier = json_object_get(json_object_get(pod, direction), "allowances");
    json_t *list = earlier ? earlier : compose_own(policy->reader, json_array());
    if (!earlier || rules) {
        json_t *filter =
            kubernetes_placed(policy->reader,
                              kubernetes_line(object->spec ? object->spec : object->node, direction), NULL);
        kubernetes_set_text(policy->reader, filter, "name", object->name);
        (void)json_object_set(filter, "allowances", list);
        (void)json_object_set(pod, direction, filter);
    }
    for (; rules; rules = rules->next) {
        add_rule(policy, rules->value, pod, list);
    }
}

void kubernetes_apply_policies(const struct kubernetes_manifest *manifest, const json_t *containers)
{
    for (const struct kubernetes_object *object = manifest->objects; object; object = object->next) {
        if (strcmp(object->kind, "NetworkPolicy") != 0) {
            continue;
        }
        for (size_t slot = 0; slot < json_array_size(containers); slot++) {
            json_t *pod = json_object_get(json_array_get(containers, slot), "pod");
            apply(&(struct policy){manifest->reader, object, containers, .is_egress = false}, pod);
            apply(&(struct policy){manifest->reader, object, containers, .is_egress = true}, pod);
        }
    }
}
