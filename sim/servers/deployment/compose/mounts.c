/* A service's volumes, binds, tmpfs folders, configs and secrets. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/environment.h"
#include "sim/base/memory.h"
#include "sim/servers/deployment/compose/inside.h"

#include <stdlib.h>
#include <unistd.h>

struct mount {
    const char *type;
    const char *source;
    const char *target;
    bool is_read_only;
    bool is_not_copied;
    bool must_exist;
    json_t *attributes; /* NULL, or the mode, uid and gid of a tmpfs. */
    uint32_t line;
};

const struct yaml_item *compose_find_declared(struct compose_reader *reader, const struct yaml_node *top,
                                              const char *section, const char *name, uint32_t line)
{
    const struct yaml_item *item = compose_items(reader, yaml_get(top, section), YAML_MAP, section);
    while (item && strcmp(item->key, name) != 0) {
        item = item->next;
    }
    if (!item) {
        compose_fail(reader, line, "\"%.100s\" is not declared in the top-level %s", name, section);
    }
    return item;
}

static json_t *parse_mode(struct compose_reader *reader, uint32_t line, const char *text, int base)
{
    char *end;
    long mode = strtol(text, &end, base);
    if (end == text || *end != '\0' || mode < 0 || mode > 07777) {
        compose_fail(reader, line, "mode: found \"%.60s\", expected permissions such as 0440", text);
    }
    return compose_own(reader, json_integer(mode));
}

/* Adds those of mode, uid and gid that the map has. A mode in quotes is octal. */
static void read_attributes(struct compose_reader *reader, const struct yaml_node *map, json_t *into)
{
    for (const struct yaml_item *item = map ? map->items : NULL; item; item = item->next) {
        if (strcmp(item->key, "mode") == 0) {
            const char *text = compose_scalar(reader, item->value, "mode");
            (void)json_object_set(into, "mode",
                                  parse_mode(reader, item->line, text, item->value->is_plain ? 0 : 8));
        } else if (compose_is_among(item->key, "uid gid")) {
            (void)json_object_set(into, item->key,
                                  compose_count(reader, item->line,
                                                compose_text(reader, item->value, item->key), item->key));
        }
    }
}

/* As in "size=1g,mode=700". */
static void read_tmpfs_options(struct compose_reader *reader, char *options, struct mount *mount)
{
    mount->attributes = compose_own(reader, json_object());
    for (char *name; (name = strsep(&options, ","));) {
        const char *value = compose_split(name, '=');
        if (value && strcmp(name, "mode") == 0) {
            (void)json_object_set(mount->attributes, name, parse_mode(reader, mount->line, value, 8));
        } else if (value && compose_is_among(name, "uid gid")) {
            (void)json_object_set(mount->attributes, name, compose_count(reader, mount->line, value, name));
        }
        mount->is_read_only |= strcmp(name, "ro") == 0;
    }
}

/* The local driver passes these to mount(2), so the volume may really be a bind or a tmpfs. */
static void apply_driver_options(const struct compose_service *service, const struct yaml_node *map,
                                 struct mount *mount)
{
    struct compose_reader *reader = service->reader;
    const char *type = compose_text_at(reader, map, "type");
    const char *device = compose_text_at(reader, map, "device");
    const char *options = compose_text_at(reader, map, "o");
    if (device && options && strstr(options, "bind")) {
        mount->type = "bind";
        mount->source = compose_host_path(reader, map->line, device);
        return;
    }
    if (!type || strcmp(type, "tmpfs") != 0) {
        compose_fail(reader, map->line, "driver_opts: only a bind or a tmpfs is supported");
    }
    if (json_object_get(reader->memory_volumes, mount->source) ||
        json_integer_value(json_object_get(service->out, "replicas")) > 1) {
        compose_fail(reader, mount->line, "volumes: sharing a volume of the type tmpfs is not supported");
    }
    (void)json_object_set(reader->memory_volumes, mount->source, json_true());
    mount->type = "tmpfs";
    mount->source = NULL;
    read_tmpfs_options(reader, compose_format(reader, "%s", options ? options : ""), mount);
}

/* Two keys with the same `name` are one volume. */
static void resolve_volume(const struct compose_service *service, struct mount *mount)
{
    struct compose_reader *reader = service->reader;
    const struct yaml_item *volume =
        compose_find_declared(reader, service->top, "volumes", mount->source, mount->line);
    const struct yaml_node *driver = yaml_get(volume->value, "driver");
    const struct yaml_node *options = yaml_get(volume->value, "driver_opts");
    const char *name = compose_declared_name(reader, volume->value, volume->key);
    compose_check_keys(reader, volume->value, volume->key, "volume");
    if (driver && strcmp(compose_text(reader, driver, "driver"), "local") != 0) {
        compose_fail(reader, driver->line, "driver: only \"local\" is supported");
    }
    if (compose_is_external(reader, volume->value)) {
        compose_note(reader, volume->line, "external volumes, which start as new ones", volume->key);
    }
    mount->source = name ? name : volume->key;
    if (options && options->items) {
        apply_driver_options(service, options, mount);
    }
}

const char *compose_clean_target(struct compose_reader *reader, const char *target)
{
    char *clean = compose_allocate(reader, strlen(target) + 1);
    size_t used = 0;
    bool is_good = target[0] == '/';
    for (const char *at = target; is_good && *(at += strspn(at, "/")) != '\0';) {
        size_t size = strcspn(at, "/");
        is_good = size != 2 || strncmp(at, "..", 2) != 0;
        if (size != 1 || *at != '.') {
            clean[used++] = '/';
            memcpy(clean + used, at, size);
            used += size;
        }
        at += size;
    }
    const char *first =
        compose_format(reader, "%.*s", (int)strcspn(clean + (used > 0), "/"), clean + (used > 0));
    if (!is_good || used == 0 ||
        (compose_is_among(first, "proc sys dev") && strcmp(clean, "/dev/shm") != 0)) {
        return NULL;
    }
    return clean;
}

static const char *clean_target(struct compose_reader *reader, const struct mount *mount)
{
    const char *clean = compose_clean_target(reader, mount->target);
    if (!clean) {
        compose_fail(reader, mount->line,
                     "found the target \"%.200s\", expected an absolute path outside /proc, /sys and /dev",
                     mount->target);
    }
    return clean;
}

static void add(struct compose_reader *reader, json_t *list, const struct mount *mount)
{
    const char *target = clean_target(reader, mount);
    for (size_t i = 0; i < json_array_size(list); i++) {
        if (strcmp(json_string_value(json_object_get(json_array_get(list, i), "target")), target) == 0) {
            const char *type = json_string_value(json_object_get(json_array_get(list, i), "type"));
            if (strcmp(type, "tmpfs") != 0 || strcmp(mount->type, "tmpfs") != 0) {
                compose_fail(reader, mount->line, "found a second mount at %.200s", target);
            }
            (void)json_array_remove(list, i); /* An override file has repeated it. */
            break;
        }
    }
    json_t *out = json_pack("{s:s, s:O*, s:O, s:b, s:b}", "type", mount->type, "source",
                            mount->source ? compose_string(reader, mount->line, mount->source) : NULL,
                            "target", compose_string(reader, mount->line, target), "read_only",
                            mount->is_read_only, "nocopy", mount->is_not_copied);
    (void)json_array_append_new(list, out);
    (void)json_object_update(out, mount->attributes);
    compose_set_place(reader, out, mount->line);
}

static struct mount read_short(struct compose_reader *reader, const struct yaml_node *node)
{
    char *source = compose_format(reader, "%s", compose_text(reader, node, "volumes"));
    char *target = compose_split(source, ':');
    char *option = target ? compose_split(target, ':') : NULL;
    struct mount mount = {.type = target && source[0] != '\0' && strchr("./~", source[0]) ? "bind" : "volume",
                          .source = target ? source : NULL,
                          .target = target ? target : source,
                          .line = node->line};
    for (char *next; option; option = next) {
        next = compose_split(option, ',');
        if (!compose_is_among(option, "ro rw z Z nocopy cached delegated consistent private rprivate shared "
                                      "rshared slave rslave")) {
            compose_fail(reader, node->line, "volumes: the option \"%.40s\" is unknown or not supported",
                         option);
        }
        mount.is_read_only |= strcmp(option, "ro") == 0;
        mount.is_not_copied |= strcmp(option, "nocopy") == 0;
    }
    return mount;
}

static struct mount read_long(struct compose_reader *reader, const struct yaml_node *node)
{
    compose_check_keys(reader, node, "volumes", "mount");
    compose_check_keys(reader, yaml_get(node, "bind"), "bind", "mount.bind");
    compose_check_keys(reader, yaml_get(node, "volume"), "volume", "mount.volume");
    compose_check_keys(reader, yaml_get(node, "tmpfs"), "tmpfs", "mount.tmpfs");
    struct mount mount = {.type = compose_text_at(reader, node, "type"),
                          .source = compose_text_at(reader, node, "source"),
                          .target = compose_text_at(reader, node, "target"),
                          .is_read_only = compose_boolean(reader, yaml_get(node, "read_only"), "read_only"),
                          .is_not_copied =
                              compose_boolean(reader, yaml_get(yaml_get(node, "volume"), "nocopy"), "nocopy"),
                          .line = node->line};
    if (!mount.type || !compose_is_among(mount.type, "volume bind tmpfs") || !mount.target ||
        (!mount.source && strcmp(mount.type, "bind") == 0)) {
        compose_fail(reader, node->line,
                     "volumes: expected a type (volume, bind or tmpfs), a target, and a source for a bind");
    }
    mount.source = strcmp(mount.type, "tmpfs") == 0 ? NULL : mount.source;
    const struct yaml_node *creates = yaml_get(yaml_get(node, "bind"), "create_host_path");
    mount.must_exist = creates && !compose_boolean(reader, creates, "create_host_path");
    mount.attributes = compose_own(reader, json_object());
    read_attributes(reader, yaml_get(node, "tmpfs"), mount.attributes);
    return mount;
}

static const char *read_content(struct compose_reader *reader, const struct yaml_item *declared)
{
    const char *variable = compose_text_at(reader, declared->value, "environment");
    const char *text =
        variable ? compose_variable(reader, variable) : compose_text_at(reader, declared->value, "content");
    if (!text && variable) {
        compose_fail(reader, declared->line, "%.100s: the variable %.100s is required", declared->key,
                     variable);
    }
    if (!text) {
        compose_fail(reader, declared->line,
                     "%.100s: expected file, content or environment; nothing external is read",
                     declared->key);
    }
    return text;
}

/* Docker limits a secret to 500 KiB. */
static void hide_file(const char *name, const char *path)
{
    enum { SECRET_BYTES_MAX = 500 << 10 };
    FILE *file = fopen(path, "rbe");
    if (!file) {
        return;
    }

    uint8_t *bytes = sim_allocate(SECRET_BYTES_MAX);
    sim_environment_add(name, (struct base_bytes){bytes, fread(bytes, 1, SECRET_BYTES_MAX, file)});
    free(bytes);
    (void)fclose(file);
}

/* A config or secret from a file is a read-only bind, whose owner and mode Docker does not change. */
static void add_file(const struct compose_service *service, const char *section, const char *folder)
{
    struct compose_reader *reader = service->reader;
    const struct yaml_node *node = service->node;
    const struct yaml_item *declared =
        compose_find_declared(reader, service->top, section,
                              compose_short_or_long(reader, node, "configs or secrets", "source"),
                              node->line);
    compose_check_keys(reader, declared->value, declared->key, "file");
    bool is_secret = strcmp(section, "secrets") == 0;
    const struct yaml_node *file = yaml_get(declared->value, "file");
    const char *target = compose_text_at(reader, node, "target");
    struct mount mount = {.type = "bind",
                          .target = target ? target : declared->key,
                          .is_read_only = true,
                          .line = node->line};
    if (mount.target[0] != '/') {
        mount.target = compose_format(reader, "%s/%s", folder, mount.target);
    }
    if (!file) {
        json_t *text = compose_string(reader, node->line, read_content(reader, declared));
        if (is_secret) {
            sim_environment_add(declared->key, base_bytes_of(json_string_value(text)));
        }
        json_t *content = json_pack("{s:s, s:O, s:i, s:i, s:i}", "target", clean_target(reader, &mount),
                                    "text", text, "mode", 0444, "uid", 0, "gid", 0);
        (void)json_array_append_new(json_object_get(service->out, "contents"), content);
        read_attributes(reader, node, content);
        return;
    }
    mount.source = compose_host_path(reader, file->line, compose_text(reader, file, "file"));
    if (access(mount.source, R_OK) != 0) {
        compose_fail(reader, declared->line, "%.100s: expected a file that exists", declared->key);
    }
    if (is_secret) {
        hide_file(declared->key, mount.source);
    }
    add(reader, json_object_get(service->out, "mounts"), &mount);
}

static void add_config(const struct compose_service *service)
{
    add_file(service, "configs", "");
}

static void add_secret(const struct compose_service *service)
{
    add_file(service, "secrets", "/run/secrets");
}

static void add_volume(const struct compose_service *service)
{
    struct compose_reader *reader = service->reader;
    struct mount mount = (service->node->kind == YAML_MAP ? read_long : read_short)(reader, service->node);
    if (mount.source && strcmp(mount.type, "bind") == 0) {
        if (strcmp(basename(mount.source), "docker.sock") == 0) {
            compose_note(reader, mount.line, COMPOSE_NO_HOST, "docker.sock");
            return;
        }
        mount.source = compose_host_path(reader, mount.line, mount.source);
        if (mount.must_exist && access(mount.source, F_OK) != 0) {
            compose_fail(reader, mount.line, "%.300s does not exist, and create_host_path is false",
                         mount.source);
        }
    } else if (mount.source) {
        resolve_volume(service, &mount);
    }
    add(reader, json_object_get(service->out, "mounts"), &mount);
}

static void add_tmpfs(const struct compose_service *service)
{
    char *target =
        compose_format(service->reader, "%s", compose_text(service->reader, service->node, "tmpfs"));
    struct mount mount = {.type = "tmpfs", .target = target, .line = service->node->line};
    read_tmpfs_options(service->reader, compose_split(target, ':'), &mount);
    add(service->reader, json_object_get(service->out, "mounts"), &mount);
}

/* The step gets the item as its `node`. */
static void try_each(const struct compose_service *service, const struct yaml_item *items, compose_step step)
{
    struct compose_service part = *service;
    for (const struct yaml_item *item = items; item; item = item->next) {
        part.node = item->value;
        compose_try(step, &part);
    }
}

/* As between files, the last item for a target counts. */
static const struct yaml_item *list_at(const struct compose_service *service, const char *key)
{
    const struct yaml_item *items =
        compose_items(service->reader, yaml_get(service->node, key), YAML_LIST, key);
    return compose_last_mounts(service->reader, items, strcmp(key, "volumes") == 0);
}

void compose_read_mounts(const struct compose_service *service)
{
    (void)compose_new_list(service, "mounts");
    (void)compose_new_list(service, "contents");
    try_each(service, list_at(service, "volumes"), add_volume);
    try_each(service, compose_one_or_more(service->reader, yaml_get(service->node, "tmpfs")), add_tmpfs);
    try_each(service, list_at(service, "configs"), add_config);
    try_each(service, list_at(service, "secrets"), add_secret);
}
