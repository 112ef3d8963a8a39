/* Takes values from the YAML tree, with the types that kubectl gives them, and puts them into the result. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/kubernetes/inside.h"

#include <stdlib.h>

uint32_t kubernetes_line(const struct yaml_node *map, const char *key)
{
    const struct yaml_item *entry = yaml_entry(map, key);
    if (entry) {
        return entry->line;
    }
    return map ? map->line : 0;
}

const char *kubernetes_text(const struct yaml_node *map, const char *key, const char *otherwise)
{
    const char *text = yaml_text_of(yaml_get(map, key));
    return text[0] != '\0' ? text : otherwise;
}

const char *kubernetes_required(struct compose_reader *reader, const struct yaml_node *map, const char *key,
                                const char *what)
{
    const char *text = kubernetes_text(map, key, "");
    if (text[0] == '\0') {
        compose_refuse(reader, kubernetes_line(map, key), "%s: found no %s; add it", what, key);
    }
    return text;
}

int kubernetes_truth_of(const struct yaml_node *node)
{
    if (!node || node->kind != YAML_TEXT || !node->is_plain) {
        return -1;
    }
    if (compose_is_among(node->text, "true True TRUE y Y yes Yes YES on On ON")) {
        return 1;
    }
    return compose_is_among(node->text, "false False FALSE n N no No NO off Off OFF") ? 0 : -1;
}

bool kubernetes_is_true(const struct yaml_node *map, const char *key)
{
    return kubernetes_truth_of(yaml_get(map, key)) == 1;
}

json_int_t kubernetes_count_of(struct compose_reader *reader, const struct yaml_node *node)
{
    const char *text = node ? compose_number(reader, node) : NULL;
    double number = text ? strtod(text, NULL) : -1;
    if (number < 0 || number > INT32_MAX || number > (double)(json_int_t)number) {
        return -1;
    }
    return (json_int_t)number;
}

json_int_t kubernetes_count(struct compose_reader *reader, const struct yaml_node *map, const char *key,
                            json_int_t otherwise)
{
    json_int_t count = kubernetes_count_of(reader, yaml_get(map, key));
    return count >= 0 ? count : otherwise;
}

double kubernetes_quantity_of(const struct yaml_node *node)
{
    static const struct {
        const char *suffix;
        double factor;
    } units[] = {{"", 1},        {"n", 1e-9},    {"u", 1e-6},    {"m", 1e-3},
                 {"k", 1e3},     {"M", 1e6},     {"G", 1e9},     {"T", 1e12},
                 {"P", 1e15},    {"E", 1e18},    {"Ki", 0x1p10}, {"Mi", 0x1p20},
                 {"Gi", 0x1p30}, {"Ti", 0x1p40}, {"Pi", 0x1p50}, {"Ei", 0x1p60}};
    const char *text = yaml_text_of(node);
    char *end;
    double number = strtod(text, &end);
    if (end == text || strspn(text, "0123456789.+-eE") < (size_t)(end - text)) {
        return -1;
    }
    for (size_t i = 0; i < sizeof units / sizeof units[0]; i++) {
        if (strcmp(end, units[i].suffix) == 0 && number * units[i].factor < 0x1p62) {
            return number * units[i].factor;
        }
    }
    return -1;
}

const struct yaml_node *kubernetes_named(const struct yaml_item *items, const char *name)
{
    while (items && strcmp(kubernetes_text(items->value, "name", ""), name) != 0) {
        items = items->next;
    }
    return items ? items->value : NULL;
}

/* --- the result --- */

json_t *kubernetes_placed(struct compose_reader *reader, uint32_t line, const struct yaml_node *map)
{
    enum { OBJECT_BYTES = 1024 };
    json_t *object = compose_own(reader, json_object());
    reader->tree.used_bytes += OBJECT_BYTES; /* Replicas multiply these, so they count towards the limit. */
    (void)compose_allocate(reader, 0);
    compose_set_place(reader, object, line);
    (void)kubernetes_add_object(object, "lines");
    kubernetes_add_lines(object, map);
    return object;
}

void kubernetes_add_lines(json_t *object, const struct yaml_node *map)
{
    for (const struct yaml_item *item = map && map->kind == YAML_MAP ? map->items : NULL; item;
         item = item->next) {
        if (item->value->kind != YAML_NULL) {
            kubernetes_set_number(json_object_get(object, "lines"), item->key,
                                  item->line & ((UINT32_C(1) << COMPOSE_LINE_BITS) - 1));
        }
    }
}

void kubernetes_set_text(struct compose_reader *reader, json_t *object, const char *key, const char *text)
{
    (void)json_object_set(object, key, compose_string(reader, 0, text));
}

void kubernetes_set_number(json_t *object, const char *key, json_int_t number)
{
    (void)json_object_set_new(object, key, json_integer(number));
}

void kubernetes_set_flag(json_t *object, const char *key, bool flag)
{
    (void)json_object_set(object, key, json_boolean(flag));
}

json_t *kubernetes_add_list(json_t *object, const char *key)
{
    (void)json_object_set_new(object, key, json_array());
    return json_object_get(object, key);
}

json_t *kubernetes_add_object(json_t *object, const char *key)
{
    (void)json_object_set_new(object, key, json_object());
    return json_object_get(object, key);
}
