/* The values of ConfigMaps and Secrets.
 *
 * When a container first uses a Secret, its values join those that sim/base/environment.h hides, both as they are and in
 * base64. They then appear as ${SECRET/KEY} in all text that leaves a run. No message here quotes a value. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/kubernetes/inside.h"

#include "sim/base/base64.h"
#include "sim/base/environment.h"

/* Returns NULL if the text is no base64. */
static json_t *decode(struct compose_reader *reader, const char *text)
{
    char *bytes = compose_allocate(reader, strlen(text) + 1);
    size_t size = sim_base64_decode(base_bytes_of(text), (uint8_t *)bytes);
    if (size == SIZE_MAX) {
        return NULL;
    }
    return compose_own(reader, json_stringn_nocheck(bytes, size));
}

static void hide(const struct kubernetes_pod *pod, const struct kubernetes_object *secret)
{
    struct compose_reader *reader = pod->manifest->reader;
    for (void *at = json_object_iter(secret->data); at; at = json_object_iter_next(secret->data, at)) {
        const char *name = compose_format(reader, "%s/%s", secret->name, json_object_iter_key(at));
        const char *bytes = json_string_value(json_object_iter_value(at));
        size_t size = json_string_length(json_object_iter_value(at));
        /* A user called "etcd" is no secret, and hiding it would hide the pods' names. */
        if (strlen(bytes) != size || !strstr(pod->name, bytes)) {
            sim_environment_add(name, (struct base_bytes){(const uint8_t *)bytes, size});
        }
    }
}

static void add_values(struct compose_reader *reader, const struct kubernetes_object *object, const char *key,
                       bool is_encoded)
{
    static const char allowed[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.";
    for (const struct yaml_item *item = yaml_entries(object->node, key); item; item = item->next) {
        const char *text = yaml_text_of(item->value);
        json_t *value = is_encoded ? decode(reader, text) : compose_string(reader, item->line, text);
        if (item->key[strspn(item->key, allowed)] != '\0' || item->key[0] == '\0' ||
            strcmp(item->key, ".") == 0 || strncmp(item->key, "..", 2) == 0) {
            compose_refuse(reader, item->line, "%s: expected a key of letters, digits and - _ .", key);
        } else if (!value) {
            compose_refuse(reader, item->line, "%.100s: expected base64; put plain text under %s", item->key,
                           strcmp(key, "data") == 0 ? "stringData" : "data");
            kubernetes_set_text(reader, object->data, item->key, "");
        } else {
            (void)json_object_set(object->data, item->key, value);
        }
    }
}

static json_t *data_of(const struct kubernetes_pod *pod, struct kubernetes_object *object)
{
    struct compose_reader *reader = pod->manifest->reader;
    bool is_secret = strcmp(object->kind, "Secret") == 0;
    if (!object->data) {
        object->data = compose_own(reader, json_object());
        add_values(reader, object, "data", is_secret);
        add_values(reader, object, is_secret ? "stringData" : "binaryData", !is_secret);
        if (is_secret) {
            hide(pod, object);
        }
    }
    return object->data;
}

json_t *kubernetes_data(const struct kubernetes_pod *pod, const char *kind, const struct yaml_node *reference,
                        const char *key)
{
    struct compose_reader *reader = pod->manifest->reader;
    const char *name = kubernetes_required(reader, reference, key, kind);
    struct kubernetes_object *object = kubernetes_find(pod, kind, name);
    bool is_secret = strcmp(kind, "Secret") == 0;
    if (!object && kubernetes_is_true(reference, "optional")) {
        compose_note(reader, reference->line, "optional, and not in the manifest",
                     compose_format(reader, "%s %.100s", kind, name));
    } else if (!object && name[0] != '\0') {
        compose_refuse(
            reader, kubernetes_line(reference, key),
            "found no %s %.100s in the namespace %.63s; name its file too, or write one with: kubectl "
            "create %s %.100s --from-literal=KEY=VALUE --dry-run=client -o yaml",
            kind, name, pod->set->space, is_secret ? "secret generic" : "configmap", name);
    }
    return object ? data_of(pod, object) : NULL;
}

const char *kubernetes_login_source(const char *login)
{
    const char *colon = strchr(login, ':');
    return colon ? colon + 1 : login;
}

bool kubernetes_is_secret_key(const char *source)
{
    return source[0] != '/' && strchr(source, '/');
}

void kubernetes_read_login(const struct kubernetes_pod *pod, json_t *container)
{
    struct compose_reader *reader = pod->manifest->reader;
    const char *login = reader->options->login;
    if (!login || !kubernetes_is_secret_key(kubernetes_login_source(login))) {
        return;
    }

    char *name = compose_format(reader, "%s", kubernetes_login_source(login));
    const char *key = compose_split(name, '/');
    struct kubernetes_object *secret = pod->manifest->objects;
    while (secret && (strcmp(secret->kind, "Secret") != 0 || strcmp(secret->name, name) != 0)) {
        secret = secret->next;
    }
    json_t *value = secret ? json_object_get(data_of(pod, secret), key) : NULL;
    if (!value || !kubernetes_is_text(value)) {
        compose_refuse(reader, secret ? secret->node->line : 0, "--login: found no such %s",
                       secret ? "key with text in this Secret" : "Secret; name its file too");
        return;
    }

    json_t *client = json_object_get(container, "client");
    (void)json_object_set(client ? client : kubernetes_add_object(container, "client"), "password", value);
}

const json_t *kubernetes_datum(struct compose_reader *reader, const json_t *data,
                               const struct yaml_node *reference, const struct yaml_node *selector)
{
    const char *key = kubernetes_text(selector, "key", "");
    const json_t *value = json_object_get(data, key);
    if (data && !value && !kubernetes_is_true(reference, "optional")) {
        compose_refuse(reader, kubernetes_line(selector, "key"),
                       "key: %.100s has no \"%.100s\", so the container would not start; add it there",
                       kubernetes_text(reference, "name", kubernetes_text(reference, "secretName", "")), key);
    }
    return value;
}

bool kubernetes_is_text(const json_t *value)
{
    const char *bytes = json_string_value(value);
    json_t *checked = json_string(bytes);
    bool is_text = checked && strlen(bytes) == json_string_length(value);
    json_decref(checked);
    return is_text;
}
