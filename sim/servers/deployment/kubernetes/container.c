/* One container of a pod, in the terms of a Compose service. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/kubernetes/inside.h"

#include <arpa/inet.h>

static void read_words(const struct kubernetes_container *container, const char *field, const char *key)
{
    struct compose_reader *reader = container->reader;
    const json_t *variables = json_object_get(container->out, "environment");
    const struct yaml_item *item = yaml_list(container->node, field);
    json_t *words = item ? kubernetes_add_list(container->out, key) : NULL;
    for (; item; item = item->next) {
        const char *word = kubernetes_expand(reader, yaml_text_of(item->value), variables);
        (void)json_array_append(words, compose_string(reader, item->line, word));
    }
}

static void read_process(const struct kubernetes_container *container)
{
    struct compose_reader *reader = container->reader;
    const struct yaml_node *node = container->node;
    const char *image = kubernetes_required(reader, node, "image", "container");
    const char *folder = kubernetes_text(node, "workingDir", NULL);
    const struct yaml_node *limits = yaml_get(yaml_get(node, "resources"), "limits");
    double memory = kubernetes_quantity_of(yaml_get(limits, "memory"));
    double cpus = kubernetes_quantity_of(yaml_get(limits, "cpu"));
    if (image[strspn(image, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-/:@")] !=
            '\0' ||
        image[0] == '-') {
        compose_refuse(
            reader, kubernetes_line(node, "image"),
            "image: found \"%.100s\", expected the name of an image; if this is a template, render it",
            image);
    }
    kubernetes_set_text(reader, container->out, "image", image);
    read_words(container, "command", "entrypoint");
    read_words(container, "args", "command");
    if (folder) {
        kubernetes_set_text(reader, container->out, "working_dir", folder);
    }
    kubernetes_set_flag(container->out, "protects_first_process",
                        !kubernetes_is_true(container->pod->spec, "shareProcessNamespace") &&
                            !kubernetes_is_true(container->pod->spec, "hostPID"));
    if (memory > 0 && memory < 6 * 0x1p20) { /* The least that a runtime accepts. */
        compose_refuse(reader, kubernetes_line(node, "resources"),
                       "memory: found a limit below 6Mi; the suffix m means thousandths, so use Mi");
    } else if (memory > 0) {
        kubernetes_set_number(container->out, "memory", (json_int_t)memory);
    }
    if (cpus > 0 && cpus <= 1e6) {
        kubernetes_set_number(container->out, "cpus", (json_int_t)(cpus * 1000 + 0.5));
    }
    if (yaml_list(node, "volumeDevices")) {
        compose_refuse(reader, kubernetes_line(node, "volumeDevices"),
                       "volumeDevices: block devices are not supported; use volumeMounts");
    }
    if (yaml_list(node, "restartPolicyRules") || kubernetes_text(node, "restartPolicy", NULL)) {
        compose_refuse(reader, kubernetes_line(node, "restartPolicy"),
                       "restartPolicy: only a sidecar may have its own; remove it");
    }
}

/* The container's securityContext if it has the field, or else the pod's. */
static const struct yaml_node *context_with(const struct kubernetes_container *container, const char *field)
{
    const struct yaml_node *own = yaml_get(container->node, "securityContext");
    return yaml_get(own, field) ? own : yaml_get(container->pod->spec, "securityContext");
}

static void add_group(struct compose_reader *reader, json_t *groups, const struct yaml_node *node)
{
    json_int_t group = kubernetes_count_of(reader, node);
    if (group >= 0) {
        (void)json_array_append_new(groups, json_sprintf("%d", (int)group));
    }
}

static void read_user(const struct kubernetes_container *container)
{
    struct compose_reader *reader = container->reader;
    const struct yaml_node *shared = yaml_get(container->pod->spec, "securityContext");
    int user = (int)kubernetes_count(reader, context_with(container, "runAsUser"), "runAsUser", -1);
    int group = (int)kubernetes_count(reader, context_with(container, "runAsGroup"), "runAsGroup", -1);
    if (user >= 0 && group >= 0) {
        kubernetes_set_text(reader, container->out, "user", compose_format(reader, "%d:%d", user, group));
    } else if (user >= 0) {
        kubernetes_set_text(reader, container->out, "user", compose_format(reader, "%d", user));
    } else if (group >= 0) {
        kubernetes_set_number(container->out, "group", group);
    }
    json_t *groups = kubernetes_add_list(container->out, "groups");
    add_group(reader, groups, yaml_get(shared, "fsGroup"));
    for (const struct yaml_item *item = yaml_list(shared, "supplementalGroups"); item; item = item->next) {
        add_group(reader, groups, item->value);
    }
    kubernetes_set_flag(container->out, "must_not_be_root",
                        kubernetes_is_true(context_with(container, "runAsNonRoot"), "runAsNonRoot"));
    kubernetes_set_flag(container->out, "read_only",
                        kubernetes_is_true(yaml_get(container->node, "securityContext"),
                                           "readOnlyRootFilesystem"));
}

static void read_hosts(const struct kubernetes_container *container)
{
    struct compose_reader *reader = container->reader;
    json_t *lines = kubernetes_add_list(container->out, "hosts");
    for (const struct yaml_item *item = yaml_list(container->pod->spec, "hostAliases"); item;
         item = item->next) {
        const char *line = kubernetes_text(item->value, "ip", "");
        struct in6_addr parsed;
        if (inet_pton(strchr(line, ':') ? AF_INET6 : AF_INET, line, &parsed) != 1) {
            compose_refuse(reader, item->line, "ip: found \"%.60s\", expected an IP address", line);
        }
        for (const struct yaml_item *name = yaml_list(item->value, "hostnames"); name; name = name->next) {
            line = compose_format(reader, "%s %s", line, yaml_text_of(name->value));
        }
        (void)json_array_append(lines, compose_string(reader, item->line, line));
    }
}

/* Causes and errors look a place up by the key of a Compose service. */
static void add_compose_places(const struct kubernetes_container *container)
{
    static const char *const keys[][2] = {{"command", "entrypoint"},       {"args", "command"},
                                          {"envFrom", "env_file"},         {"env", "environment"},
                                          {"volumeMounts", "volumes"},     {"securityContext", "user"},
                                          {"workingDir", "working_dir"},   {"resources", "mem_limit"},
                                          {"securityContext", "read_only"}};
    json_t *lines = json_object_get(container->out, "lines");
    json_t *files = kubernetes_add_object(container->out, "files");
    json_t *file = json_object_get(container->out, "file");
    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
        if (json_object_get(lines, keys[i][0])) {
            (void)json_object_set(lines, keys[i][1], json_object_get(lines, keys[i][0]));
        }
    }
    for (void *at = json_object_iter(lines); at && file; at = json_object_iter_next(lines, at)) {
        (void)json_object_set(files, json_object_iter_key(at), file);
    }
}

json_t *kubernetes_read_container(const struct kubernetes_pod *pod, const struct yaml_node *node)
{
    static const char *const empty_lists[] = {"names", "depends_on", "post_start", "ulimits"};
    struct compose_reader *reader = pod->manifest->reader;
    json_t *out = kubernetes_placed(reader, node->line, node);
    const struct kubernetes_container container = {reader, pod, node, out};
    kubernetes_set_text(reader, out, "name", pod->name);
    kubernetes_set_text(reader, out, "hostname", pod->name);
    kubernetes_set_text(reader, out, "service", pod->set->name);
    kubernetes_set_text(reader, out, "container", kubernetes_required(reader, node, "name", "container"));
    kubernetes_set_text(reader, out, "project", pod->set->space);
    kubernetes_set_flag(out, "is_project_named", true);
    kubernetes_set_text(reader, out, "restart", node == pod->main ? "always" : "on-failure");
    (void)json_object_set(out, "stop_grace_period", json_object_get(pod->out, "grace_period"));
    (void)json_object_set_new(out, "networks",
                              json_pack("[{s:s, s:s, s:[]}]", "key", "pods", "name", "pods", "aliases"));
    for (size_t i = 0; i < sizeof empty_lists / sizeof empty_lists[0]; i++) {
        (void)kubernetes_add_list(out, empty_lists[i]);
    }
    (void)kubernetes_add_object(out, "links");
    (void)kubernetes_add_object(out, "excluded");
    add_compose_places(&container);
    if (node == pod->main) {
        compose_place_settings(reader, node, out);
    }
    kubernetes_read_environment(&container);
    read_process(&container);
    read_user(&container);
    read_hosts(&container);
    kubernetes_read_mounts(&container);
    kubernetes_read_actions(&container);
    return out;
}
