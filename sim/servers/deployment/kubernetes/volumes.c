/* A container's volumeMounts. Only a volume that is mounted is looked at, so those of sidecars cannot stop a test.
 *
 * The root of a new volume is writable for everyone. For a claim, that depends on the provisioner, so the strictest choice
 * would report failures that most clusters do not have. sim/servers/server/kubernetes/storage.c notes when it matters. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/kubernetes/inside.h"

#include <stdio.h>
#include <sys/stat.h>

#define ACCOUNT_FOLDER "/var/run/secrets/kubernetes.io/serviceaccount"
#define TOKEN "simulated-token"

struct mount {
    const struct kubernetes_container *container;
    const struct yaml_node *node;
    const char *name;
    const char *target;
    const char *sub_path; /* Or "". */
    json_t *out;
};

/* Without empty parts and dots; "" is the volume itself. */
static const char *clean_relative(struct compose_reader *reader, uint32_t line, const char *key,
                                  const char *path)
{
    static const char root[] = "/volume";
    const char *whole = compose_clean_target(reader, compose_format(reader, "%s/%s", root, path));
    if (!whole || path[0] == '/' || strstr(path, KUBERNETES_MARK)) {
        compose_refuse(reader, line,
                       "%s: expected a relative path without .. that is the same in each new pod", key);
        return "";
    }
    whole += strlen(root);
    return whole + (*whole == '/');
}

static json_int_t fs_group_of(const struct mount *mount)
{
    const json_t *group = json_object_get(mount->container->pod->out, "fs_group");
    return group ? json_integer_value(group) : -1;
}

static void set_kind(const struct mount *mount, const char *lifetime, const char *source)
{
    struct compose_reader *reader = mount->container->reader;
    json_int_t group = fs_group_of(mount);
    kubernetes_set_text(reader, mount->out, "type", source ? "volume" : "tmpfs");
    kubernetes_set_text(reader, mount->out, "lifetime", lifetime);
    if (source) {
        kubernetes_set_text(reader, mount->out, "source", source);
    }
    if (source && mount->sub_path[0] != '\0') {
        kubernetes_set_text(reader, mount->out, "sub_path", mount->sub_path);
    }
    kubernetes_set_number(mount->out, "mode", ACCESSPERMS | (group >= 0 ? S_ISGID : 0));
    kubernetes_set_number(mount->out, "uid", 0);
    kubernetes_set_number(mount->out, "gid", group >= 0 ? group : 0);
}

/* --- files --- */

static const char *hex_of(struct compose_reader *reader, const json_t *value)
{
    char *hex = compose_allocate(reader, 2 * json_string_length(value) + 1);
    for (size_t i = 0; i < json_string_length(value); i++) {
        (void)snprintf(hex + 2 * i, 3, "%02x", (unsigned char)json_string_value(value)[i]);
    }
    return hex;
}

/* Returns whether the file is the mount itself, because subPath names it. */
static bool add_file(const struct mount *mount, const char *path, const json_t *value, json_int_t mode)
{
    struct compose_reader *reader = mount->container->reader;
    size_t size = strlen(mount->sub_path);
    if (size > 0 && !compose_is_below(path, mount->sub_path)) {
        return false;
    }
    const char *rest = path + size + (path[size] == '/');
    json_int_t group = fs_group_of(mount);
    json_t *file = kubernetes_placed(reader, mount->node->line, NULL);
    kubernetes_set_text(reader, file, "target",
                        compose_format(reader, "%s%s%s", mount->target, *rest != '\0' ? "/" : "", rest));
    if (kubernetes_is_text(value)) {
        kubernetes_set_text(reader, file, "text", json_string_value(value));
    } else {
        kubernetes_set_text(reader, file, "hex", hex_of(reader, value));
    }
    kubernetes_set_number(file, "mode", mode | (group >= 0 ? S_IRUSR | S_IRGRP : 0));
    kubernetes_set_number(file, "uid", 0);
    kubernetes_set_number(file, "gid", group >= 0 ? group : 0);
    (void)json_array_append(json_object_get(mount->container->out, "contents"), file);
    return *rest == '\0';
}

static json_int_t read_mode(struct compose_reader *reader, const struct yaml_node *map, const char *key,
                            json_int_t otherwise)
{
    json_int_t mode = kubernetes_count(reader, map, key, otherwise);
    if (mode > ACCESSPERMS) {
        compose_refuse(reader, kubernetes_line(map, key),
                       "%s: expected permissions up to 0777; a number without a leading 0 is decimal", key);
    }
    return mode & ACCESSPERMS;
}

/* Adds the files of a configMap, secret or downwardAPI. Returns as add_file does. */
static bool add_files(const struct mount *mount, const struct yaml_item *source, const char *name_key,
                      json_int_t mode)
{
    const struct kubernetes_container *container = mount->container;
    struct compose_reader *reader = container->reader;
    const struct yaml_item *items = yaml_list(source->value, "items");
    bool is_downward = strcmp(source->key, "downwardAPI") == 0;
    bool is_file = false;
    json_t *data = NULL;
    if (!is_downward) {
        data = kubernetes_data(container->pod, strcmp(source->key, "secret") == 0 ? "Secret" : "ConfigMap",
                               source->value, name_key);
    }
    for (void *at = items ? NULL : json_object_iter(data); at; at = json_object_iter_next(data, at)) {
        is_file |= add_file(mount, json_object_iter_key(at), json_object_iter_value(at), mode);
    }
    for (const struct yaml_item *item = items; item; item = item->next) {
        const char *path = clean_relative(reader, item->line, "path",
                                          kubernetes_required(reader, item->value, "path", "items"));
        const char *text = is_downward ? kubernetes_downward_value(container, item->value) : NULL;
        const json_t *value = text ? compose_string(reader, item->line, text)
                                   : kubernetes_datum(reader, data, source->value, item->value);
        if (value) {
            is_file |= add_file(mount, path, value, read_mode(reader, item->value, "mode", mode));
        }
    }
    return is_file;
}

static bool add_projections(const struct mount *mount, const struct yaml_node *projected, json_int_t mode)
{
    static const char *const kinds[] = {"configMap", "secret", "downwardAPI"};
    bool is_file = false;
    for (const struct yaml_item *item = yaml_list(projected, "sources"); item; item = item->next) {
        for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
            const struct yaml_item *source = yaml_entry(item->value, kinds[i]);
            is_file |= source && add_files(mount, source, "name", mode);
        }
        const char *path = kubernetes_text(yaml_get(item->value, "serviceAccountToken"), "path", NULL);
        if (path) {
            struct compose_reader *reader = mount->container->reader;
            is_file |= add_file(mount, clean_relative(reader, item->line, "path", path),
                                compose_string(reader, item->line, TOKEN), mode);
        }
    }
    return is_file;
}

/* Returns whether a folder is mounted. */
static bool read_files(const struct mount *mount, const struct yaml_item *source)
{
    struct compose_reader *reader = mount->container->reader;
    json_int_t mode = read_mode(reader, source->value, "defaultMode", 0644);
    set_kind(mount, "container", NULL);
    kubernetes_set_flag(mount->out, "read_only", true);
    if (strcmp(source->key, "projected") == 0) {
        return !add_projections(mount, source->value, mode);
    }
    return !add_files(mount, source, strcmp(source->key, "secret") == 0 ? "secretName" : "name", mode);
}

/* --- volumes --- */

static void set_size(const struct mount *mount, const struct yaml_node *quantity)
{
    if (kubernetes_quantity_of(quantity) > 0) {
        kubernetes_set_number(mount->out, "size", (json_int_t)kubernetes_quantity_of(quantity));
    }
}

static void apply_claim(const struct mount *mount, const struct yaml_node *claim)
{
    struct compose_reader *reader = mount->container->reader;
    const struct yaml_node *spec = yaml_get(claim, "spec");
    set_size(mount, yaml_get(yaml_get(yaml_get(spec, "resources"), "requests"), "storage"));
    if (strcmp(kubernetes_text(spec, "volumeMode", ""), "Block") == 0) {
        compose_refuse(reader, kubernetes_line(spec, "volumeMode"),
                       "volumeMode: Block is not supported; use Filesystem");
    }
}

static void read_claim(const struct mount *mount, const struct yaml_node *source)
{
    struct compose_reader *reader = mount->container->reader;
    const char *name = kubernetes_required(reader, source, "claimName", "persistentVolumeClaim");
    const struct kubernetes_object *claim =
        kubernetes_find(mount->container->pod, "PersistentVolumeClaim", name);
    if (claim) {
        apply_claim(mount, claim->node);
    } else {
        compose_note(reader, source->line, "claims that are not in the manifest, and start empty", name);
    }
    set_kind(mount, "claim", name);
    if (kubernetes_is_true(source, "readOnly")) {
        kubernetes_set_flag(mount->out, "read_only", true);
    }
}

/* Returns whether a folder is mounted. A volume without a source is an emptyDir. */
static bool read_volume(const struct mount *mount, const struct yaml_node *volume)
{
    struct compose_reader *reader = mount->container->reader;
    const struct yaml_item *source = NULL;
    for (const struct yaml_item *item = volume->items; item; item = item->next) {
        if (strcmp(item->key, "name") == 0 || item->value->kind == YAML_NULL) {
            continue;
        }
        if (source) {
            compose_refuse(reader, item->line, "volumes: found both %.60s and %.60s; remove one", source->key,
                           item->key);
        }
        source = item;
    }
    if (!source || compose_is_among(source->key, "emptyDir ephemeral")) {
        const char *medium = kubernetes_text(yaml_get(volume, "emptyDir"), "medium", "");
        set_kind(mount, "pod", compose_format(reader, "%s/%s", mount->container->pod->name, mount->name));
        kubernetes_set_flag(mount->out, "is_memory", medium[0] != '\0');
        set_size(mount, yaml_get(yaml_get(volume, "emptyDir"), "sizeLimit"));
        apply_claim(mount, yaml_get(yaml_get(volume, "ephemeral"), "volumeClaimTemplate"));
    } else if (strcmp(source->key, "persistentVolumeClaim") == 0) {
        read_claim(mount, source->value);
    } else if (compose_is_among(source->key, "configMap secret downwardAPI projected")) {
        return read_files(mount, source);
    } else {
        compose_refuse(reader, source->line,
                       "%.60s: such volumes are not supported; use volumeClaimTemplates for data, and a "
                       "ConfigMap or Secret for files",
                       source->key);
    }
    return true;
}

static const struct yaml_node *find_claim_template(const struct kubernetes_pod *pod, const char *name)
{
    for (const struct yaml_item *item = yaml_list(pod->set->spec, "volumeClaimTemplates"); item;
         item = item->next) {
        if (strcmp(kubernetes_text(yaml_get(item->value, "metadata"), "name", ""), name) == 0) {
            return item->value;
        }
    }
    return NULL;
}

/* `targets` has those of the earlier mounts. */
static bool read_paths(struct mount *mount, json_t *targets)
{
    struct compose_reader *reader = mount->container->reader;
    const char *path = kubernetes_required(reader, mount->node, "mountPath", "volumeMounts");
    const char *expression = kubernetes_text(mount->node, "subPathExpr", NULL);
    const char *sub_path = kubernetes_text(mount->node, "subPath", "");
    uint32_t line = kubernetes_line(mount->node, "mountPath");
    if (expression) {
        sub_path =
            kubernetes_expand(reader, expression, json_object_get(mount->container->out, "environment"));
    }
    mount->sub_path = clean_relative(reader, mount->node->line, "subPath", sub_path);
    mount->target = compose_clean_target(reader, compose_format(reader, "/%s", path));
    if (!mount->target) {
        compose_refuse(reader, line,
                       "mountPath: found \"%.200s\", expected a path outside /proc, /sys and /dev", path);
        return false;
    }
    if (json_object_get(targets, mount->target)) {
        compose_refuse(reader, line, "mountPath: found a second mount at %.200s; remove one", mount->target);
    }
    kubernetes_set_flag(targets, mount->target, true);
    return true;
}

static void read_mount(const struct kubernetes_container *container, const struct yaml_node *node,
                       json_t *targets)
{
    struct compose_reader *reader = container->reader;
    const struct kubernetes_pod *pod = container->pod;
    struct mount mount = {.container = container,
                          .node = node,
                          .name = kubernetes_required(reader, node, "name", "volumeMounts"),
                          .out = kubernetes_placed(reader, node->line, node)};
    if (mount.name[0] == '\0' || !read_paths(&mount, targets)) {
        return;
    }
    const struct yaml_node *claim = find_claim_template(pod, mount.name); /* It replaces a volume. */
    const struct yaml_node *volume =
        claim ? claim : kubernetes_named(yaml_list(pod->spec, "volumes"), mount.name);
    if (!volume) {
        return; /* validation.c has refused it. */
    }
    json_t *place = kubernetes_placed(reader, volume->line, volume);
    kubernetes_set_text(reader, place, "name", mount.name);
    (void)json_object_set(mount.out, "volume", place);
    kubernetes_set_text(reader, mount.out, "target", mount.target);
    kubernetes_set_flag(mount.out, "read_only", kubernetes_is_true(node, "readOnly"));
    kubernetes_set_flag(mount.out, "nocopy", true);
    if (claim) {
        apply_claim(&mount, claim);
        set_kind(&mount, "claim", compose_format(reader, "%s-%s", mount.name, pod->name));
    }
    if (claim || read_volume(&mount, volume)) {
        (void)json_array_append(json_object_get(container->out, "mounts"), mount.out);
    }
}

/* --- what every container gets --- */

/* The pod's setting overrides its account's. */
static bool mounts_account(const struct kubernetes_pod *pod)
{
    static const char key[] = "automountServiceAccountToken";
    const char *name = kubernetes_text(pod->spec, "serviceAccountName",
                                       kubernetes_text(pod->spec, "serviceAccount", "default"));
    const struct kubernetes_object *account = kubernetes_find(pod, "ServiceAccount", name);
    const struct yaml_node *owner = account && !yaml_get(pod->spec, key) ? account->node : pod->spec;
    return kubernetes_truth_of(yaml_get(owner, key)) != 0;
}

static void add_kubelet_files(const struct kubernetes_container *container, const json_t *targets)
{
    struct compose_reader *reader = container->reader;
    const struct yaml_node *node = container->node;
    const char *log = compose_clean_target(reader, kubernetes_text(node, "terminationMessagePath", "/dev"));
    struct mount mount = {.container = container,
                          .node = node,
                          .target = log ? log : "/dev/termination-log",
                          .sub_path = ""};
    (void)add_file(&mount, "", compose_string(reader, node->line, ""), 0666);

    if (mounts_account(container->pod) && !json_object_get(targets, ACCOUNT_FOLDER)) {
        mount.target = ACCOUNT_FOLDER;
        (void)add_file(&mount, "namespace", compose_string(reader, node->line, container->pod->set->space),
                       0644);
        (void)add_file(&mount, "token", compose_string(reader, node->line, TOKEN), 0644);
        (void)add_file(&mount, "ca.crt", compose_string(reader, node->line, ""), 0644);
    }
}

void kubernetes_read_mounts(const struct kubernetes_container *container)
{
    json_t *targets = compose_own(container->reader, json_object());
    (void)kubernetes_add_list(container->out, "mounts");
    (void)kubernetes_add_list(container->out, "contents");
    for (const struct yaml_item *item = yaml_list(container->node, "volumeMounts"); item; item = item->next) {
        read_mount(container, item->value, targets);
    }
    add_kubelet_files(container, targets);
}
