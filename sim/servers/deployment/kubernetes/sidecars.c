/* Tells a pod's server from its sidecars.
 *
 * A simulated machine has one container at a time, so only one of `containers` runs. kubectl's annotation for the default
 * container decides which. Without it, the container that looks most like the server does, and a note shows the choice. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/kubernetes/inside.h"

#define DEFAULT_CONTAINER "kubectl.kubernetes.io/default-container"

static bool mentions(const struct yaml_item *words, const char *server)
{
    while (words && !strcasestr(yaml_text_of(words->value), server)) {
        words = words->next;
    }
    return words != NULL;
}

static bool mounts_claim(const struct kubernetes_pod *pod, const struct yaml_node *container)
{
    for (const struct yaml_item *item = yaml_list(pod->set->spec, "volumeClaimTemplates"); item;
         item = item->next) {
        if (kubernetes_named(yaml_list(container, "volumeMounts"),
                             kubernetes_text(yaml_get(item->value, "metadata"), "name", ""))) {
            return true;
        }
    }
    return false;
}

/* Each sign outweighs all those after it. An exporter's image usually has the server's name too. */
static int likeness(const struct kubernetes_pod *pod, const struct yaml_node *container)
{
    static const char *const helpers[] = {"exporter", "metrics", "monitor", "reloader", "sidecar",
                                          "sentinel", "backup",  "proxy",   "agent",    "defrag"};
    const char *server = pod->manifest->server;
    const char *name = kubernetes_text(container, "name", "");
    const char *image = basename(kubernetes_text(container, "image", ""));
    bool is_helper = false;
    for (size_t i = 0; i < sizeof helpers / sizeof helpers[0]; i++) {
        is_helper |= strstr(name, helpers[i]) || strstr(image, helpers[i]);
    }
    const bool signs[] = {!is_helper,
                          strcmp(name, server) == 0,
                          strstr(name, server) || strstr(image, server) ||
                              mentions(yaml_list(container, "command"), server),
                          mounts_claim(pod, container),
                          yaml_get(container, "readinessProbe") || yaml_get(container, "livenessProbe"),
                          yaml_list(container, "ports") != NULL};
    int score = 0;
    for (size_t i = 0; i < sizeof signs / sizeof signs[0]; i++) {
        score = 2 * score + signs[i];
    }
    return score;
}

const struct yaml_node *kubernetes_choose_container(const struct kubernetes_pod *pod)
{
    const struct yaml_item *containers = yaml_list(pod->spec, "containers");
    const struct yaml_node *annotations = yaml_get(pod->metadata, "annotations");
    const char *name = kubernetes_text(annotations, DEFAULT_CONTAINER, NULL);
    const struct yaml_node *best = name ? kubernetes_named(containers, name) : NULL;
    if (best) {
        return best;
    }
    if (name) {
        compose_note(pod->manifest->reader, kubernetes_line(annotations, DEFAULT_CONTAINER),
                     "ignored, as it names no container", DEFAULT_CONTAINER);
    }
    int best_score = -1;
    for (const struct yaml_item *item = containers; item; item = item->next) {
        int score = likeness(pod, item->value);
        if (score > best_score) {
            best = item->value;
            best_score = score;
        }
    }
    return best;
}

void kubernetes_leave_out(const struct kubernetes_pod *pod, const struct yaml_node *container)
{
    struct compose_reader *reader = pod->manifest->reader;
    const char *name = kubernetes_required(reader, container, "name", "container");
    json_t *out = kubernetes_placed(reader, container->line, NULL);
    kubernetes_set_text(reader, out, "container", name);
    kubernetes_set_text(reader, out, "image", kubernetes_text(container, "image", ""));
    (void)json_array_append(json_object_get(pod->out, "sidecars"), out);
    compose_note(reader, container->line,
                 compose_format(reader, "sidecars of %.63s are left out, and only its container %.63s runs",
                                pod->set->name, kubernetes_text(pod->main, "name", "")),
                 name);
}

static bool declares(struct compose_reader *reader, const struct yaml_node *container, json_int_t port)
{
    const struct yaml_item *item = yaml_list(container, "ports");
    while (item && kubernetes_count(reader, item->value, "containerPort", 0) != port) {
        item = item->next;
    }
    return item != NULL;
}

static bool has_sidecar_at(const struct kubernetes_pod *pod, json_int_t port, bool counts_undeclared)
{
    static const char *const lists[] = {"containers", "initContainers"};
    struct compose_reader *reader = pod->manifest->reader;
    bool is_declared = false;
    for (size_t i = 0; i < sizeof lists / sizeof lists[0]; i++) {
        for (const struct yaml_item *item = yaml_list(pod->spec, lists[i]); item; item = item->next) {
            bool is_long_lived = i == 0 || kubernetes_text(item->value, "restartPolicy", NULL);
            bool may_listen = declares(reader, item->value, port) ||
                              (counts_undeclared && !yaml_list(item->value, "ports"));
            is_declared |= is_long_lived && item->value != pod->main && may_listen;
        }
    }
    return is_declared && !declares(reader, pod->main, port);
}

bool kubernetes_is_sidecar_port(const struct kubernetes_pod *pod, json_int_t port)
{
    return has_sidecar_at(pod, port, false);
}

bool kubernetes_may_be_sidecar_port(const struct kubernetes_pod *pod, json_int_t port)
{
    return has_sidecar_at(pod, port, true);
}
