/* Probes and hooks, with the API server's defaults. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/kubernetes/inside.h"

json_int_t kubernetes_port(struct compose_reader *reader, const struct yaml_node *container,
                           const struct yaml_node *port)
{
    json_int_t number = kubernetes_count_of(reader, port);
    const char *name = yaml_text_of(port);
    if (number < 0 && name[0] != '\0') {
        number = kubernetes_count(reader, kubernetes_named(yaml_list(container, "ports"), name),
                                  "containerPort", -1);
    }
    return number > 0 && number <= UINT16_MAX ? number : -1;
}

/* In a probe, the kubelet expands $(NAME) from `env` as it is written: a valueFrom gives "", and envFrom nothing. */
static json_t *written_variables(const struct kubernetes_container *container)
{
    json_t *variables = compose_own(container->reader, json_object());
    for (const struct yaml_item *item = yaml_list(container->node, "env"); item; item = item->next) {
        kubernetes_set_text(container->reader, variables, kubernetes_text(item->value, "name", ""),
                            kubernetes_text(item->value, "value", ""));
    }
    return variables;
}

static void read_command(const struct kubernetes_container *container, const struct yaml_item *handler,
                         bool is_probe, json_t *out)
{
    struct compose_reader *reader = container->reader;
    const json_t *variables = written_variables(container);
    json_t *words = kubernetes_add_list(out, "command");
    for (const struct yaml_item *item = yaml_list(handler->value, "command"); item; item = item->next) {
        const char *word = yaml_text_of(item->value);
        (void)json_array_append(words,
                                compose_string(reader, item->line,
                                               is_probe ? kubernetes_expand(reader, word, variables) : word));
    }
    if (json_array_size(words) == 0) {
        compose_refuse(reader, handler->line, "exec: found no command; add it");
    }
}

static void read_address(const struct kubernetes_container *container, const struct yaml_node *handler,
                         json_t *out)
{
    struct compose_reader *reader = container->reader;
    const struct yaml_node *port = yaml_get(handler, "port");
    const char *host = kubernetes_text(handler, "host", NULL);
    json_int_t number = kubernetes_port(reader, container->node, port);
    if (number < 0) {
        compose_refuse(reader, kubernetes_line(handler, "port"),
                       "port: found \"%.60s\", expected a number from 1 to 65535 without quotes, or a name "
                       "from this container's ports",
                       yaml_text_of(port));
    }
    kubernetes_set_number(out, "port", number);
    if (host) {
        kubernetes_set_text(reader, out, "host", host);
    }
}

static void read_request(struct compose_reader *reader, const struct yaml_node *handler, json_t *out)
{
    const char *path = kubernetes_text(handler, "path", "/");
    kubernetes_set_text(reader, out, "path", compose_format(reader, "%s%s", path[0] == '/' ? "" : "/", path));
    kubernetes_set_text(reader, out, "scheme", kubernetes_text(handler, "scheme", "HTTP"));
    json_t *headers = kubernetes_add_object(out, "headers");
    for (const struct yaml_item *item = yaml_list(handler, "httpHeaders"); item; item = item->next) {
        kubernetes_set_text(reader, headers, kubernetes_required(reader, item->value, "name", "httpHeaders"),
                            kubernetes_text(item->value, "value", ""));
    }
}

/* The entry that says what a probe or hook does, or NULL after a refusal. */
static const struct yaml_item *find_handler(struct compose_reader *reader, const struct yaml_item *entry,
                                            bool is_probe)
{
    const struct yaml_item *handler = NULL;
    int count = 0;
    for (const struct yaml_item *item = entry->value->kind == YAML_MAP ? entry->value->items : NULL; item;
         item = item->next) {
        if (compose_is_among(item->key, "exec httpGet tcpSocket grpc sleep") &&
            item->value->kind != YAML_NULL) {
            handler = item;
            count++;
        }
    }
    if (count == 1 && strcmp(handler->key, "grpc") == 0) {
        compose_refuse(reader, handler->line, "grpc: such probes are not supported; use httpGet or exec");
        return NULL;
    }
    if (count != 1 || strcmp(handler->key, is_probe ? "sleep" : "tcpSocket") == 0) {
        compose_refuse(reader, entry->line, "%s: expected exactly one of exec, httpGet and %s", entry->key,
                       is_probe ? "tcpSocket" : "sleep");
        return NULL;
    }
    return handler;
}

/* Returns NULL if it is refused or left out. */
static json_t *read_action(const struct kubernetes_container *container, const struct yaml_item *entry,
                           bool is_probe)
{
    struct compose_reader *reader = container->reader;
    const struct yaml_item *handler = find_handler(reader, entry, is_probe);
    if (!handler) {
        return NULL;
    }
    json_t *out = kubernetes_placed(reader, entry->line, entry->value);
    kubernetes_add_lines(out, handler->value);
    if (strcmp(handler->key, "exec") == 0) {
        kubernetes_set_text(reader, out, "kind", "exec");
        read_command(container, handler, is_probe, out);
        return out;
    }
    if (strcmp(handler->key, "sleep") == 0) {
        kubernetes_set_text(reader, out, "kind", "sleep");
        kubernetes_set_number(out, "seconds", kubernetes_count(reader, handler->value, "seconds", 0));
        return out;
    }
    bool is_http = strcmp(handler->key, "httpGet") == 0;
    kubernetes_set_text(reader, out, "kind", is_http ? "http" : "tcp");
    read_address(container, handler->value, out);
    if (is_http) {
        read_request(reader, handler->value, out);
    }
    if (kubernetes_is_sidecar_port(container->pod, json_integer_value(json_object_get(out, "port")))) {
        compose_note(reader, entry->line, "left out, as they ask a sidecar that does not run", entry->key);
        return NULL;
    }
    return out;
}

static void read_probe(const struct kubernetes_container *container, const char *name, json_t *probes)
{
    static const struct {
        const char *field;
        const char *key;
        json_int_t usual; /* Also for 0. */
    } numbers[] = {{"initialDelaySeconds", "initial_delay", 0},
                   {"periodSeconds", "period", 10},
                   {"timeoutSeconds", "timeout", 1},
                   {"failureThreshold", "failure_threshold", 3},
                   {"successThreshold", "success_threshold", 1}};
    struct compose_reader *reader = container->reader;
    const struct yaml_item *entry = yaml_entry(container->node, compose_format(reader, "%sProbe", name));
    json_t *out = entry ? read_action(container, entry, true) : NULL;
    if (!out) {
        return;
    }
    (void)json_object_set(probes, name, out);
    for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++) {
        json_int_t number = kubernetes_count(reader, entry->value, numbers[i].field, 0);
        kubernetes_set_number(out, numbers[i].key, number > 0 ? number : numbers[i].usual);
    }
    json_int_t grace = kubernetes_count(reader, entry->value, "terminationGracePeriodSeconds", 0);
    if (grace > 0) {
        kubernetes_set_number(out, "grace_period", grace);
    }
    if (strcmp(name, "readiness") != 0 && kubernetes_count(reader, entry->value, "successThreshold", 1) > 1) {
        compose_refuse(reader, kubernetes_line(entry->value, "successThreshold"),
                       "successThreshold: must be 1 in a %s; remove it", entry->key);
    }
}

void kubernetes_read_actions(const struct kubernetes_container *container)
{
    static const char *const probe_names[] = {"startup", "readiness", "liveness"};
    static const char *const hook_names[][2] = {{"postStart", "post_start"}, {"preStop", "pre_stop"}};
    json_t *probes = kubernetes_add_object(container->out, "probes");
    json_t *hooks = kubernetes_add_object(container->out, "hooks");
    for (size_t i = 0; i < sizeof probe_names / sizeof probe_names[0]; i++) {
        read_probe(container, probe_names[i], probes);
    }
    for (size_t i = 0; i < sizeof hook_names / sizeof hook_names[0]; i++) {
        const struct yaml_item *entry = yaml_entry(yaml_get(container->node, "lifecycle"), hook_names[i][0]);
        json_t *hook = entry ? read_action(container, entry, false) : NULL;
        if (hook) {
            (void)json_object_set(hooks, hook_names[i][1], hook);
        }
    }
    if (container->node != container->pod->main && json_object_size(probes) + json_object_size(hooks) > 0) {
        compose_refuse(container->reader, container->node->line,
                       "an init container cannot have probes or hooks; remove them");
    }
}
