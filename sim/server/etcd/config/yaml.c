/* Tells the two formats in YAML apart, and reads the static pod that kubeadm writes. document.c reads the other one,
 * etcd's own --config-file. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/server/etcd/config/file.h"

#include "sim/base/exhaustion.h"
#include "sim/server/etcd/config/document.h"

#include <stdio.h>
#include <string.h>
#include <yaml.h>

struct reading {
    struct etcd_file *file;
    const char *text;
    yaml_document_t document;
};

static uint32_t line_of(const yaml_node_t *node)
{
    return (uint32_t)node->start_mark.line + 1;
}

/* These four accept NULL and nodes of any kind. */
static const char *text_of(const yaml_node_t *node)
{
    return node && node->type == YAML_SCALAR_NODE ? (const char *)node->data.scalar.value : "";
}

static const yaml_node_t *item_at(struct reading *reading, const yaml_node_t *list, int slot)
{
    if (!list || list->type != YAML_SEQUENCE_NODE ||
        slot >= list->data.sequence.items.top - list->data.sequence.items.start) {
        return NULL;
    }
    return yaml_document_get_node(&reading->document, list->data.sequence.items.start[slot]);
}

/* Returns the value. */
static const yaml_node_t *entry_at(struct reading *reading, const yaml_node_t *map, int slot,
                                   const yaml_node_t **key)
{
    if (!map || map->type != YAML_MAPPING_NODE ||
        slot >= map->data.mapping.pairs.top - map->data.mapping.pairs.start) {
        return NULL;
    }
    *key = yaml_document_get_node(&reading->document, map->data.mapping.pairs.start[slot].key);
    return *key ? yaml_document_get_node(&reading->document, map->data.mapping.pairs.start[slot].value)
                : NULL;
}

static const yaml_node_t *find(struct reading *reading, const yaml_node_t *map, const char *name)
{
    const yaml_node_t *key = NULL;
    const yaml_node_t *value = NULL;
    for (int i = 0; (value = entry_at(reading, map, i, &key)); i++) {
        if (strcmp(text_of(key), name) == 0) {
            break;
        }
    }
    return value;
}

/* --- a static pod --- */

static bool read_variables(struct reading *reading, const yaml_node_t *container)
{
    const yaml_node_t *item = find(reading, container, "envFrom");
    if (item) {
        return etcd_file_fail(reading->file, line_of(item), "envFrom: its settings are not in this file");
    }
    bool is_good = true;
    for (int i = 0; is_good && (item = item_at(reading, find(reading, container, "env"), i)); i++) {
        const char *name = text_of(find(reading, item, "name"));
        if (find(reading, item, "valueFrom")) {
            is_good = etcd_file_add_foreign(reading->file, line_of(item), name);
        } else {
            is_good = etcd_file_add_variable(reading->file, line_of(item), name,
                                             text_of(find(reading, item, "value")));
        }
    }
    return is_good;
}

/* The value of the variable whose name is the first `size` bytes, or NULL if the file does not give one. */
static const char *variable_value(struct reading *reading, const yaml_node_t *container, const char *name,
                                  size_t size)
{
    const char *found = NULL;
    const yaml_node_t *item = NULL;
    for (int i = 0; (item = item_at(reading, find(reading, container, "env"), i)); i++) {
        const char *own = text_of(find(reading, item, "name"));
        if (strlen(own) == size && strncmp(own, name, size) == 0 && !find(reading, item, "valueFrom")) {
            found = text_of(find(reading, item, "value"));
        }
    }
    return found;
}

/* A word that is cut to this size is still refused for its length. */
enum { WORD_BYTES = 2 * ETCD_VALUE_MAX };

/* Kubernetes replaces $(NAME) and $$, and leaves an unknown name as it is. */
static void expand(struct reading *reading, const yaml_node_t *container, const char *text,
                   char word[WORD_BYTES])
{
    size_t used = 0;
    while (*text != '\0' && used < WORD_BYTES - 1) {
        const char *end = strncmp(text, "$(", 2) == 0 ? strchr(text, ')') : NULL;
        const char *value =
            end ? variable_value(reading, container, text + 2, (size_t)(end - text) - 2) : NULL;
        if (value) {
            while (*value != '\0' && used < WORD_BYTES - 1) {
                word[used++] = *value++;
            }
            text = end + 1;
        } else {
            word[used++] = *text;
            text += strncmp(text, "$$", 2) == 0 ? 2 : 1;
        }
    }
    word[used] = '\0';
}

static bool read_container(struct reading *reading, const yaml_node_t *container)
{
    static const char *const unsimulated[] = {"image", "*Probe", "resources", "volumeMounts", NULL};
    const yaml_node_t *lists[] = {find(reading, container, "command"), find(reading, container, "args")};
    const yaml_node_t *node = NULL;
    const char *previous = "";
    if (lists[1] && lists[1]->type != YAML_SEQUENCE_NODE) {
        return etcd_file_fail(reading->file, line_of(lists[1]), "args: expected a list");
    }
    bool is_good = read_variables(reading, container);
    for (int list = 0; list < 2; list++) {
        for (int i = list == 0 ? 1 : 0; is_good && (node = item_at(reading, lists[list], i)); i++) {
            char word[WORD_BYTES];
            expand(reading, container, text_of(node), word);
            is_good = etcd_file_add_word(reading->file, line_of(node), previous, word);
            previous = text_of(node);
        }
    }
    for (int i = 0; is_good && entry_at(reading, container, i, &node); i++) {
        if (etcd_name_matches(text_of(node), unsimulated)) {
            is_good = etcd_file_add_foreign(reading->file, line_of(node), text_of(node));
        }
    }
    return is_good;
}

static bool read_manifest(struct reading *reading, const yaml_node_t *top, const yaml_node_t *kind)
{
    static const char *const programs[] = {"etcd", "*/etcd", NULL};
    if (strcmp(text_of(kind), "Pod") != 0) {
        return etcd_file_fail(reading->file, line_of(kind),
                              "found a Kubernetes %.60s, but only etcd's static pod is supported "
                              "(/etc/kubernetes/manifests/etcd.yaml); pass a StatefulSet with --deployment",
                              text_of(kind));
    }
    const yaml_node_t *containers = find(reading, find(reading, top, "spec"), "containers");
    const yaml_node_t *container = NULL;
    for (int i = 0; (container = item_at(reading, containers, i)); i++) {
        if (etcd_name_matches(text_of(item_at(reading, find(reading, container, "command"), 0)), programs)) {
            return read_container(reading, container);
        }
    }
    return etcd_file_fail(reading->file, line_of(containers ? containers : kind),
                          "found no container whose command starts with etcd; a script needs --deployment");
}

/* --- documents --- */

static bool read_document(struct reading *reading, const yaml_node_t *top)
{
    const yaml_node_t *kind = find(reading, top, "kind");
    if (top->type == YAML_SCALAR_NODE && text_of(top)[0] == '\0') {
        return true;
    }
    if (reading->file->document) { /* etcd reads only the first. */
        struct etcd_setting *setting =
            etcd_file_add_key(reading->file, line_of(top), NULL, "a further document", "document", "");
        if (setting) {
            setting->is_ignored = true;
        }
        return setting != NULL;
    }
    if (reading->file->count > 0) {
        return etcd_file_fail(reading->file, line_of(top), "found a second YAML document, expected one");
    }
    if (top->type != YAML_MAPPING_NODE) {
        return etcd_file_fail(reading->file, line_of(top),
                              "expected etcd's YAML file, an environment file or a static pod");
    }
    if (find(reading, top, "services")) {
        return etcd_file_fail(reading->file, line_of(top), "found a Compose file; pass it with --compose");
    }
    return kind ? read_manifest(reading, top, kind)
                : etcd_document_read(reading->file, &reading->document, reading->text);
}

/* libyaml gives only an offset for an error of the encoding. */
static uint32_t line_of_error(const yaml_parser_t *parser, const char *text)
{
    if (parser->error != YAML_READER_ERROR) {
        return (uint32_t)parser->problem_mark.line + 1;
    }
    uint32_t line = 1;
    for (size_t i = 0; i < parser->problem_offset && text[i] != '\0'; i++) {
        line += text[i] == '\n';
    }
    return line;
}

bool etcd_file_parse_yaml(struct etcd_file *file, const char *text)
{
    struct reading reading = {.file = file, .text = text};
    yaml_parser_t parser;
    if (!yaml_parser_initialize(&parser)) {
        sim_out_of_memory();
    }
    yaml_parser_set_input_string(&parser, (const unsigned char *)text, strlen(text));
    bool is_good = true;
    for (bool has_more = true; is_good && has_more;) {
        if (!yaml_parser_load(&parser, &reading.document)) {
            is_good = etcd_file_fail(file, line_of_error(&parser, text), "invalid YAML: %s",
                                     parser.problem ? parser.problem : "out of memory");
            break;
        }
        const yaml_node_t *top = yaml_document_get_root_node(&reading.document);
        has_more = top != NULL;
        if (top) {
            is_good = read_document(&reading, top);
        }
        yaml_document_delete(&reading.document);
    }
    yaml_parser_delete(&parser);
    return is_good;
}
