/* A container's variables, as the kubelet sets them: first those of Services, then all of envFrom, and then each of env,
 * which may use those before it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/kubernetes/inside.h"

/* Returns the size of the result, and writes it unless `out` is NULL. */
static size_t expand_into(const char *text, const json_t *variables, char *out)
{
    size_t used = 0;
    const char *last_close = strrchr(text, ')');
    for (const char *at = text; *at != '\0';) {
        const char *piece = at;
        size_t size = 1;
        if (at[0] == '$' && at[1] == '$') {
            at += 2;
        } else if (at[0] == '$' && at[1] == '(' && last_close && last_close > at) {
            size = strcspn(at, ")") + 1;
            const char *value = json_string_value(json_object_getn(variables, at + 2, size - 3));
            at += size;
            if (value) {
                piece = value;
                size = strlen(value);
            }
        } else {
            at++;
        }
        if (out) {
            memcpy(out + used, piece, size);
        }
        used += size;
        if (used > COMPOSE_MEMORY_BYTES_MAX) { /* The allocation fails. */
            break;
        }
    }
    return used;
}

const char *kubernetes_expand(struct compose_reader *reader, const char *text, const json_t *variables)
{
    char *result = compose_allocate(reader, expand_into(text, variables, NULL) + 1);
    (void)expand_into(text, variables, result);
    return result;
}

/* --- the downward API --- */

/* For "NAME['KEY']" that entry, and for "NAME" all as lines; NULL for any other path. */
static const char *select_from(struct compose_reader *reader, const char *path, const char *name, json_t *map)
{
    size_t size = strlen(name);
    if (strncmp(path, name, size) != 0) {
        return NULL;
    }
    const char *rest = path + size;
    if (strlen(rest) > 4 && strncmp(rest, "['", 2) == 0 && strcmp(rest + strlen(rest) - 2, "']") == 0) {
        const char *value = json_string_value(json_object_getn(map, rest + 2, strlen(rest) - 4));
        return value ? value : "";
    }
    const char *lines = "";
    for (void *at = json_object_iter(map); at && *rest == '\0'; at = json_object_iter_next(map, at)) {
        size_t quoted_size = json_dumpb(json_object_iter_value(at), NULL, 0, JSON_ENCODE_ANY);
        char *quoted = compose_allocate(reader, quoted_size + 1);
        (void)json_dumpb(json_object_iter_value(at), quoted, quoted_size, JSON_ENCODE_ANY);
        lines = compose_format(reader, "%s%s%s=%s", lines, lines[0] != '\0' ? "\n" : "",
                               json_object_iter_key(at), quoted);
    }
    return *rest == '\0' ? lines : NULL;
}

static const char *field_value(const struct kubernetes_container *container, const struct yaml_node *field)
{
    struct compose_reader *reader = container->reader;
    const struct kubernetes_pod *pod = container->pod;
    const char *path = kubernetes_text(field, "fieldPath", "");
    const char *const values[][2] = {
        {"metadata.name", pod->name},
        {"metadata.namespace", pod->set->space},
        {"metadata.uid", KUBERNETES_POD_UID},
        {"spec.nodeName", compose_format(reader, KUBERNETES_NODE_PREFIX "%s", pod->name)},
        {"spec.serviceAccountName", kubernetes_text(pod->spec, "serviceAccountName", "default")},
        {"status.podIP status.podIPs status.hostIP status.hostIPs", KUBERNETES_POD_IP}};
    if (compose_is_among(path, "status.hostIP status.hostIPs")) {
        compose_note(reader, field->line, "a node has the address of its pod", path);
    }
    for (size_t i = 0; i < sizeof values / sizeof values[0]; i++) {
        if (compose_is_among(path, values[i][0])) {
            return values[i][1];
        }
    }
    json_t *annotations = compose_own(reader, json_object());
    for (const struct yaml_item *item = yaml_entries(pod->metadata, "annotations"); item; item = item->next) {
        kubernetes_set_text(reader, annotations, item->key, yaml_text_of(item->value));
    }
    const char *value = select_from(reader, path, "metadata.labels", json_object_get(pod->out, "labels"));
    if (!value) {
        value = select_from(reader, path, "metadata.annotations", annotations);
    }
    if (!value) {
        compose_refuse(reader, kubernetes_line(field, "fieldPath"),
                       "fieldPath: found \"%.100s\", expected a field such as metadata.name or status.podIP",
                       path);
    }
    return value ? value : "";
}

/* A missing request is the limit, or else 0. A missing limit is what the node has. */
static const char *resource_value(const struct kubernetes_container *container, const struct yaml_node *field)
{
    static const double node_bytes = 0x1p32;
    struct compose_reader *reader = container->reader;
    const char *owner_name = kubernetes_text(field, "containerName", NULL);
    const struct yaml_node *owner =
        owner_name ? kubernetes_named(yaml_list(container->pod->spec, "containers"), owner_name) : NULL;
    const struct yaml_node *resources = yaml_get(owner ? owner : container->node, "resources");
    char *side = compose_format(reader, "%s", kubernetes_text(field, "resource", ""));
    const char *name = compose_split(side, '.');
    if (!name || !compose_is_among(side, "limits requests") ||
        !compose_is_among(name, "cpu memory ephemeral-storage hugepages-2Mi hugepages-1Gi")) {
        compose_refuse(reader, kubernetes_line(field, "resource"),
                       "resource: expected one such as limits.memory or requests.cpu");
        return "";
    }
    double amount = kubernetes_quantity_of(yaml_get(yaml_get(resources, side), name));
    if (amount < 0) {
        amount = kubernetes_quantity_of(yaml_get(yaml_get(resources, "limits"), name));
    }
    if (amount <= 0 && strcmp(side, "limits") == 0) {
        amount = strcmp(name, "cpu") == 0 ? 1 : node_bytes;
    }
    double divisor = kubernetes_quantity_of(yaml_get(field, "divisor"));
    double quotient = (amount > 0 ? amount : 0) / (divisor > 0 ? divisor : 1);
    return compose_format(reader, "%.0f", quotient + 0.499999); /* Rounded up, despite 0.1 / 0.001. */
}

const char *kubernetes_downward_value(const struct kubernetes_container *container,
                                      const struct yaml_node *map)
{
    const struct yaml_node *field = yaml_get(map, "fieldRef");
    if (field) {
        return field_value(container, field);
    }
    field = yaml_get(map, "resourceFieldRef");
    return field ? resource_value(container, field) : NULL;
}

/* --- variables --- */

static void set_variable(const struct kubernetes_container *container, uint32_t line, const char *name,
                         const json_t *value)
{
    struct compose_reader *reader = container->reader;
    if (strchr(name, '=')) {
        compose_refuse(reader, line, "env: expected a name without =; put the value under `value`");
    } else if (value && !kubernetes_is_text(value)) {
        compose_refuse(reader, line, "%.100s: its value is not text in UTF-8; mount it as a file", name);
    } else if (value) {
        kubernetes_set_text(reader, json_object_get(container->out, "environment"), name,
                            json_string_value(value));
    }
}

static void add_all(const struct kubernetes_container *container, const struct yaml_node *entry)
{
    const struct yaml_node *secret = yaml_get(entry, "secretRef");
    const struct yaml_node *reference = secret ? secret : yaml_get(entry, "configMapRef");
    if (!reference || (secret && yaml_get(entry, "configMapRef"))) {
        compose_refuse(container->reader, entry->line, "envFrom: expected either configMapRef or secretRef");
        return;
    }
    json_t *data = kubernetes_data(container->pod, secret ? "Secret" : "ConfigMap", reference, "name");
    for (void *at = json_object_iter(data); at; at = json_object_iter_next(data, at)) {
        set_variable(container, entry->line,
                     compose_format(container->reader, "%s%s", kubernetes_text(entry, "prefix", ""),
                                    json_object_iter_key(at)),
                     json_object_iter_value(at));
    }
}

/* NULL leaves the variable as it is. */
static const json_t *value_of(const struct kubernetes_container *container, const struct yaml_node *entry)
{
    struct compose_reader *reader = container->reader;
    const struct yaml_node *source = yaml_get(entry, "valueFrom");
    const char *text = kubernetes_text(entry, "value", "");
    if (!source) {
        return compose_string(reader, entry->line,
                              kubernetes_expand(reader, text,
                                                json_object_get(container->out, "environment")));
    }
    if (text[0] != '\0') {
        compose_refuse(reader, entry->line, "env: found both value and valueFrom; remove one");
    }
    const struct yaml_node *secret = yaml_get(source, "secretKeyRef");
    const struct yaml_node *reference = secret ? secret : yaml_get(source, "configMapKeyRef");
    if (reference) {
        const json_t *data =
            kubernetes_data(container->pod, secret ? "Secret" : "ConfigMap", reference, "name");
        return kubernetes_datum(reader, data, reference, reference);
    }
    text = kubernetes_downward_value(container, source);
    if (!text) {
        compose_refuse(reader, kubernetes_line(entry, "valueFrom"),
                       "valueFrom: expected fieldRef, resourceFieldRef, configMapKeyRef or secretKeyRef");
    }
    return text ? compose_string(reader, entry->line, text) : NULL;
}

void kubernetes_read_environment(const struct kubernetes_container *container)
{
    (void)kubernetes_add_object(container->out, "environment");
    kubernetes_add_service_variables(container);
    for (const struct yaml_item *item = yaml_list(container->node, "envFrom"); item; item = item->next) {
        add_all(container, item->value);
    }
    for (const struct yaml_item *item = yaml_list(container->node, "env"); item; item = item->next) {
        const char *name = kubernetes_required(container->reader, item->value, "name", "env");
        set_variable(container, item->line, name, value_of(container, item->value));
    }
}
