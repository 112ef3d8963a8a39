/* A service's volumes, binds, tmpfs folders, configs and secrets. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/compose/inside.h"

#include <unistd.h>

struct mount {
    const char *type;
    const char *source;
    const char *target;
    bool is_read_only;
    bool is_not_copied;
    uint32_t line;
};

static const struct compose_item *find_declared(struct compose_reader *reader, const struct compose_node *top,
                                                const char *section, const char *name, uint32_t line)
{
    const struct compose_item *item = compose_items(reader, compose_get(top, section), COMPOSE_MAP, section);
    while (item && strcmp(item->key, name) != 0) {
        item = item->next;
    }
    if (!item) {
        compose_fail(reader, line, "\"%.100s\" is not declared in the top-level %s", name, section);
    }
    return item;
}

/* Two keys with the same `name` are one volume. */
static const char *volume_name(struct compose_reader *reader, const struct compose_node *top,
                               const struct mount *mount)
{
    const struct compose_node *volume =
        find_declared(reader, top, "volumes", mount->source, mount->line)->value;
    const struct compose_node *driver = compose_get(volume, "driver");
    const struct compose_node *name = compose_get(volume, "name");
    compose_check_keys(reader, volume, mount->source, "name driver labels");
    if (driver && strcmp(compose_text(reader, driver, "driver"), "local") != 0) {
        compose_fail(reader, driver->line, "driver: only \"local\" is supported");
    }
    return name ? compose_text(reader, name, "name") : mount->source;
}

static const char *clean_target(struct compose_reader *reader, const struct mount *mount)
{
    char *clean = compose_allocate(reader, strlen(mount->target) + 1);
    size_t used = 0;
    bool is_good = mount->target[0] == '/';
    for (const char *at = mount->target; is_good && *(at += strspn(at, "/")) != '\0';) {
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
            compose_fail(reader, mount->line, "found a second mount at %.200s", target);
        }
    }
    (void)json_array_append_new(
        list, json_pack("{s:s, s:O*, s:O, s:b, s:b, s:i}", "type", mount->type, "source",
                        mount->source ? compose_string(reader, mount->line, mount->source) : NULL, "target",
                        compose_string(reader, mount->line, target), "read_only", mount->is_read_only,
                        "nocopy", mount->is_not_copied, "line", (int)mount->line));
}

/* Cuts the text at the first separator. Returns what follows it, or NULL. */
static char *split(char *text, char separator)
{
    char *at = strchr(text, separator);
    if (at) {
        *at++ = '\0';
    }
    return at;
}

static struct mount read_short(struct compose_reader *reader, const struct compose_node *node)
{
    char *source = compose_format(reader, "%s", compose_text(reader, node, "volumes"));
    char *target = split(source, ':');
    char *option = target ? split(target, ':') : NULL;
    struct mount mount = {.type = target && source[0] != '\0' && strchr("./~", source[0]) ? "bind" : "volume",
                          .source = target ? source : NULL,
                          .target = target ? target : source,
                          .line = node->line};
    for (char *next; option; option = next) {
        next = split(option, ',');
        if (!compose_is_among(option, "ro rw z Z nocopy cached delegated consistent private rprivate")) {
            compose_fail(reader, node->line, "volumes: the option \"%.40s\" is unknown or not supported",
                         option);
        }
        mount.is_read_only |= strcmp(option, "ro") == 0;
        mount.is_not_copied |= strcmp(option, "nocopy") == 0;
    }
    return mount;
}

static const char *text_at(struct compose_reader *reader, const struct compose_node *map, const char *key)
{
    const struct compose_node *node = compose_get(map, key);
    return node ? compose_text(reader, node, key) : NULL;
}

static struct mount read_long(struct compose_reader *reader, const struct compose_node *node)
{
    compose_check_keys(reader, node, "volumes", "type source target read_only consistency bind volume tmpfs");
    compose_check_keys(reader, compose_get(node, "bind"), "bind", "create_host_path selinux");
    compose_check_keys(reader, compose_get(node, "volume"), "volume", "nocopy");
    compose_check_keys(reader, compose_get(node, "tmpfs"), "tmpfs", "size mode");
    struct mount mount = {.type = text_at(reader, node, "type"),
                          .source = text_at(reader, node, "source"),
                          .target = text_at(reader, node, "target"),
                          .is_read_only =
                              compose_boolean(reader, compose_get(node, "read_only"), "read_only"),
                          .is_not_copied =
                              compose_boolean(reader, compose_get(compose_get(node, "volume"), "nocopy"),
                                              "nocopy"),
                          .line = node->line};
    if (!mount.type || !compose_is_among(mount.type, "volume bind tmpfs") || !mount.target ||
        (!mount.source && strcmp(mount.type, "bind") == 0)) {
        compose_fail(reader, node->line,
                     "volumes: expected a type (volume, bind or tmpfs), a target, and a source for a bind");
    }
    mount.source = strcmp(mount.type, "tmpfs") == 0 ? NULL : mount.source;
    return mount;
}

/* Configs and secrets are read-only binds of one file. */
static void add_files(struct compose_reader *reader, const struct compose_node *top,
                      const struct compose_node *service, const char *section, json_t *list)
{
    for (const struct compose_item *item =
             compose_items(reader, compose_get(service, section), COMPOSE_LIST, section);
         item; item = item->next) {
        bool is_long = item->value->kind == COMPOSE_MAP;
        compose_check_keys(reader, is_long ? item->value : NULL, section, "source target");
        const char *name =
            is_long ? text_at(reader, item->value, "source") : compose_text(reader, item->value, section);
        const struct compose_item *declared =
            find_declared(reader, top, section, name ? name : "", item->line);
        compose_check_keys(reader, declared->value, declared->key, "file name");
        const char *file = text_at(reader, declared->value, "file");
        const char *target = text_at(reader, item->value, "target");
        target = target ? target : declared->key;
        struct mount mount = {.type = "bind",
                              .source = file ? compose_host_path(reader, declared->line, file) : "",
                              .target =
                                  target[0] == '/'
                                      ? target
                                      : compose_format(reader, "%s/%s",
                                                       strcmp(section, "secrets") == 0 ? "/run/secrets" : "",
                                                       target),
                              .is_read_only = true,
                              .line = item->line};
        if (access(mount.source, R_OK) != 0) {
            compose_fail(reader, declared->line, "%.100s: expected a file that exists", declared->key);
        }
        add(reader, list, &mount);
    }
}

json_t *compose_read_mounts(struct compose_reader *reader, const struct compose_node *top,
                            const struct compose_node *service)
{
    json_t *list = compose_own(reader, json_array());
    for (const struct compose_item *item =
             compose_items(reader, compose_get(service, "volumes"), COMPOSE_LIST, "volumes");
         item; item = item->next) {
        struct mount mount = (item->value->kind == COMPOSE_MAP ? read_long : read_short)(reader, item->value);
        if (mount.source) {
            mount.source = strcmp(mount.type, "bind") == 0
                               ? compose_host_path(reader, mount.line, mount.source)
                               : volume_name(reader, top, &mount);
        }
        add(reader, list, &mount);
    }
    const struct compose_node *tmpfs = compose_get(service, "tmpfs");
    const json_t *folders = compose_texts(reader, tmpfs, "tmpfs");
    for (size_t i = 0; i < json_array_size(folders); i++) {
        char *target = compose_format(reader, "%s", json_string_value(json_array_get(folders, i)));
        target[strcspn(target, ":")] = '\0';
        add(reader, list, &(struct mount){.type = "tmpfs", .target = target, .line = tmpfs->line});
    }
    add_files(reader, top, service, "configs", list);
    add_files(reader, top, service, "secrets", list);
    return list;
}
