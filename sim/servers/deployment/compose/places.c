/* Records where a container's flags and variables are written, so that a likely cause can name that very line.
 *
 * Only names are kept, from the text before interpolation. In a text of several lines, all have its first line. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/compose/reader.h"

#define NAME_BYTES "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-"
#define SPACES " \t\n\"'"

enum { PLACES_MAX = 200, NAME_BYTES_MAX = 63 }; /* Replicas multiply them. */

/* The text starts with the name. */
static void add_place(struct compose_reader *reader, json_t *places, const char *text, uint32_t line)
{
    char name[NAME_BYTES_MAX + 1] = "";
    size_t size = strspn(text, NAME_BYTES);
    if (size == 0 || size > NAME_BYTES_MAX || json_object_size(places) == PLACES_MAX) {
        return;
    }
    memcpy(name, text, size);
    json_t *place = json_object();
    (void)json_object_set_new(places, name, place);
    compose_set_place(reader, place, line);
}

static void add_flags(struct compose_reader *reader, json_t *places, const struct yaml_node *node)
{
    for (const char *at = node->kind == YAML_TEXT ? node->text : ""; *at != '\0'; at += strspn(at, SPACES)) {
        if (*at == '-') {
            add_place(reader, places, at + strspn(at, "-"), node->line);
        }
        at += strcspn(at, SPACES);
    }
}

/* An entry of a map, NAME=VALUE, or a manifest's {name, value}. */
static void add_variable(struct compose_reader *reader, json_t *places, const struct yaml_item *item)
{
    const struct yaml_node *name =
        item->value->kind == YAML_MAP ? yaml_get(item->value, "name") : item->value;
    if (item->key) {
        add_place(reader, places, item->key, item->line);
    } else if (name && name->kind == YAML_TEXT) {
        add_place(reader, places, name->text, item->line);
    }
}

void compose_place_settings(struct compose_reader *reader, const struct yaml_node *container, json_t *out)
{
    json_t *places = json_object();
    (void)json_object_set_new(out, "setting_places", places);
    for (const struct yaml_item *entry = container->kind == YAML_MAP ? container->items : NULL; entry;
         entry = entry->next) {
        if (compose_is_among(entry->key, "entrypoint command args")) {
            add_flags(reader, places, entry->value);
            for (const struct yaml_item *item = entry->value->items; item; item = item->next) {
                add_flags(reader, places, item->value);
            }
        } else if (compose_is_among(entry->key, "environment env")) {
            for (const struct yaml_item *item = entry->value->items; item; item = item->next) {
                add_variable(reader, places, item);
            }
        }
    }
}
