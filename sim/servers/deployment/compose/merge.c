/* Lays one tree over another, for override files, `extends` and `include`.
 *
 * Maps are merged by key, lists are appended, and anything else is replaced. The table has the exceptions. Nodes are
 * never changed, since aliases share them, and each keeps the place that it came from. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/compose/inside.h"

#include <fnmatch.h>

enum method {
    USUAL,
    REPLACE,
    PAIRS,  /* A map, or a list of NAME=VALUE. A name without a value also overrides. */
    NAMES,  /* A map, or a list of its keys. */
    HOSTS,  /* A map or a list, in which a name may occur twice. */
    TEXTS,  /* A list, or its only item. */
    MOUNTS, /* A list in which the target is unique. */
    GRANTS  /* The same, but the target defaults to the source. */
};

static enum method method_at(const char *path)
{
    static const struct {
        const char *pattern;
        enum method method;
    } exceptions[] = {{"/services/*/command", REPLACE},
                      {"/services/*/entrypoint", REPLACE},
                      {"/services/*/healthcheck/test", REPLACE},
                      {"/services/*/ulimits/*", REPLACE},
                      {"/networks/*/ipam/config", REPLACE},
                      {"/services/*/environment", PAIRS},
                      {"/services/*/labels", PAIRS},
                      {"/services/*/annotations", PAIRS},
                      {"/services/*/depends_on", NAMES},
                      {"/services/*/networks", NAMES},
                      {"/services/*/extra_hosts", HOSTS},
                      {"/services/*/env_file", TEXTS},
                      {"/services/*/label_file", TEXTS},
                      {"/services/*/tmpfs", TEXTS},
                      {"/services/*/volumes", MOUNTS},
                      {"/services/*/configs", GRANTS},
                      {"/services/*/secrets", GRANTS}};
    for (size_t i = 0; i < sizeof exceptions / sizeof exceptions[0]; i++) {
        if (fnmatch(exceptions[i].pattern, path, FNM_PATHNAME) == 0) {
            return exceptions[i].method;
        }
    }
    return USUAL;
}

struct yaml_node *compose_new_node(struct compose_reader *reader, struct yaml_node from)
{
    struct yaml_node *node = compose_allocate(reader, sizeof *node);
    *node = from;
    return node;
}

struct yaml_item **compose_append(struct compose_reader *reader, struct yaml_item **end,
                                  struct yaml_item from)
{
    *end = compose_allocate(reader, sizeof **end);
    **end = from;
    (*end)->next = NULL;
    return &(*end)->next;
}

static const struct yaml_node *literal(struct compose_reader *reader, uint32_t line, const char *text)
{
    return compose_new_node(reader, (struct yaml_node){.kind = text ? YAML_TEXT : YAML_NULL,
                                                       .line = line,
                                                       .text = text,
                                                       .is_literal = true});
}

static const struct yaml_node *as_map(struct compose_reader *reader, const struct yaml_node *list,
                                      const char *key)
{
    struct yaml_node *map =
        compose_new_node(reader, (struct yaml_node){.kind = YAML_MAP, .line = list->line, .is_listed = true});
    struct yaml_item **end = &map->items;
    for (const struct yaml_item *item = list->items; item; item = item->next) {
        char *name = compose_format(reader, "%s", compose_text(reader, item->value, key));
        const struct yaml_node *value = literal(reader, item->line, compose_split(name, '='));
        if (strcmp(key, "depends_on") == 0) { /* The short form overrides a condition. */
            struct yaml_node *settings =
                compose_new_node(reader, (struct yaml_node){.kind = YAML_MAP, .line = item->line});
            (void)compose_append(reader, &settings->items,
                                 (struct yaml_item){NULL, "condition", item->line,
                                                    literal(reader, item->line, "service_started")});
            value = settings;
        }
        end = compose_append(reader, end, (struct yaml_item){NULL, name, item->line, value});
    }
    return map;
}

const struct yaml_node *compose_hosts_as_list(struct compose_reader *reader, const struct yaml_node *node)
{
    if (!node || node->kind != YAML_MAP) {
        return node;
    }
    struct yaml_node *list =
        compose_new_node(reader, (struct yaml_node){.kind = YAML_LIST, .line = node->line});
    struct yaml_item **end = &list->items;
    for (const struct yaml_item *host = node->items; host; host = host->next) {
        for (const struct yaml_item *item = compose_one_or_more(reader, host->value); item;
             item = item->next) {
            const char *text =
                compose_format(reader, "%s=%s", host->key, compose_text(reader, item->value, "extra_hosts"));
            end = compose_append(reader, end,
                                 (struct yaml_item){.line = item->line,
                                                    .value = literal(reader, item->line, text)});
        }
    }
    return list;
}

static const struct yaml_node *normalize(struct compose_reader *reader, const struct yaml_node *node,
                                         enum method method, const char *path)
{
    if ((method == PAIRS || method == NAMES) && node->kind == YAML_LIST) {
        return as_map(reader, node, basename(path));
    }
    if (method == TEXTS && node->kind == YAML_TEXT) {
        return compose_new_node(reader, (struct yaml_node){.kind = YAML_LIST,
                                                           .line = node->line,
                                                           .items = compose_one_or_more(reader, node)});
    }
    return method == HOSTS ? compose_hosts_as_list(reader, node) : node;
}

/* What makes two items the same one, or NULL if nothing does. */
static const char *identity_of(struct compose_reader *reader, const struct yaml_item *item,
                               enum method method)
{
    if (item->key) {
        return item->key;
    }
    if (method != MOUNTS && method != GRANTS) {
        return NULL;
    }
    const char *target = compose_text_at(reader, item->value, "target");
    if (item->value->kind == YAML_TEXT) {
        char *source = compose_format(reader, "%s", compose_text(reader, item->value, "volumes"));
        char *rest = compose_split(source, ':');
        target = rest ? strsep(&rest, ":") : source;
    }
    if (!target) {
        return compose_text_at(reader, item->value, "source");
    }
    size_t size = strlen(target);
    return compose_format(reader, "%.*s", (int)size - (size > 0 && target[size - 1] == '/'), target);
}

const struct yaml_item *compose_last_mounts(struct compose_reader *reader, const struct yaml_item *items,
                                            bool are_volumes)
{
    enum method method = are_volumes ? MOUNTS : GRANTS;
    json_t *lasts = compose_own(reader, json_object());
    json_int_t slot = 0;
    for (const struct yaml_item *item = items; item; item = item->next) {
        const char *identity = identity_of(reader, item, method); /* It does not return on an error. */
        (void)json_object_set_new_nocheck(lasts, identity, json_integer(slot++));
    }
    struct yaml_item *kept = NULL;
    struct yaml_item **end = &kept;
    slot = 0;
    for (const struct yaml_item *item = items; item; item = item->next, slot++) {
        const json_t *last = json_object_get(lasts, identity_of(reader, item, method));
        if (!last || json_integer_value(last) == slot) {
            end = compose_append(reader, end, (struct yaml_item){.line = item->line, .value = item->value});
        }
    }
    return kept;
}

static size_t count_items(const struct yaml_node *node)
{
    size_t count = 0;
    for (const struct yaml_item *item = node->items; item; item = item->next) {
        count++;
    }
    return count;
}

static const struct yaml_node *merge_items(struct compose_reader *reader, const struct yaml_node *base,
                                           const struct yaml_node *over, const char *path)
{
    enum method method = method_at(path);
    struct yaml_item *items =
        compose_allocate(reader, (count_items(base) + count_items(over)) * sizeof *items);
    json_t *slots = compose_own(reader, json_object()); /* Of the base's items, by identity. */
    size_t count = 0;
    for (const struct yaml_item *item = base->items; item; item = item->next) {
        const char *identity = identity_of(reader, item, method);
        bool is_reset = identity && json_object_get(over->resets, identity);
        if (is_reset && method == PAIRS && base->is_listed) {
            compose_note(reader, over->line,
                         "as in Docker, !reset removes nothing from a list or a merged map", basename(path));
            is_reset = false;
        }
        if (!is_reset) {
            (void)json_object_set_new(slots, identity, json_integer((json_int_t)count));
            items[count++] = *item;
        }
    }
    for (const struct yaml_item *item = over->items; item; item = item->next) {
        const json_t *slot = json_object_get(slots, identity_of(reader, item, method));
        if (!slot) {
            items[count++] = *item;
            continue;
        }
        struct yaml_item *old = &items[json_integer_value(slot)];
        if (item->key && method != PAIRS) {
            old->value = compose_merge(reader, old->value, item->value,
                                       compose_format(reader, "%s/%s", path, item->key));
        } else {
            old->value = item->value;
        }
        if (strcmp(path, "/services") != 0) { /* A service stays where it was first defined. */
            old->line = item->line;
        }
    }
    struct yaml_node *merged = compose_new_node(reader, *over);
    merged->is_listed = method == PAIRS;
    merged->items = NULL;
    while (count-- > 0) {
        items[count].next = merged->items;
        merged->items = &items[count];
    }
    return merged;
}

const struct yaml_node *compose_merge(struct compose_reader *reader, const struct yaml_node *base,
                                      const struct yaml_node *over, const char *path)
{
    enum { PATH_BYTES_MAX = 512 }; /* No setting lies deeper, but a chain of aliases can. */
    enum method method = method_at(path);
    if (!base || over->overrides || method == REPLACE || strlen(path) > PATH_BYTES_MAX) {
        return over;
    }
    if (over->kind == YAML_NULL) {
        return base;
    }
    base = normalize(reader, base, method, path);
    over = normalize(reader, over, method, path);
    if (base->kind != over->kind || over->kind == YAML_TEXT) {
        return over;
    }
    return merge_items(reader, base, over, path);
}
