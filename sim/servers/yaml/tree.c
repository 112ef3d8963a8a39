/* Builds the tree from libyaml's events. An error jumps out of the recursion, so the tree owns all memory. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/yaml/tree.h"

#include "sim/base/exhaustion.h"
#include "sim/base/memory.h"

#include <assert.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <yaml.h>

enum { REPEATS_MAX = 1000 };

struct yaml_block {
    struct yaml_block *next;
    max_align_t bytes[];
};

struct parsing {
    struct yaml_tree *tree;
    enum yaml_dialect dialect;
    const char *bytes;
    size_t size;
    uint32_t first_line;
    jmp_buf failure;
    yaml_parser_t parser;
    yaml_event_t event;
    json_t *anchors; /* The slots of `anchored`, by name. */
    const struct yaml_node **anchored;
    uint32_t anchor_count;
    uint32_t node_count;
    uint32_t repeat_count;
    struct yaml_item **repeats_end;
};

/* --- memory --- */

void *yaml_tree_allocate(struct yaml_tree *tree, size_t size)
{
    struct yaml_block *block = sim_allocate(sizeof *block + size);
    block->next = tree->blocks;
    tree->blocks = block;
    tree->used_bytes += sizeof *block + size;
    return block->bytes;
}

void yaml_tree_release(struct yaml_tree *tree)
{
    json_decref(tree->values);
    while (tree->blocks) {
        struct yaml_block *block = tree->blocks;
        tree->blocks = block->next;
        free(block);
    }
}

static json_t *new_object(struct yaml_tree *tree)
{
    json_t *object = json_object();
    if (!tree->values) {
        tree->values = json_array();
    }
    (void)json_array_append_new(tree->values, object);
    return object;
}

static const char *copy_text(const struct parsing *parsing, const yaml_char_t *text)
{
    if (!text) {
        return NULL;
    }
    size_t size = strlen((const char *)text) + 1;
    return memcpy(yaml_tree_allocate(parsing->tree, size), text, size);
}

/* Returns the new end of the list, as do all functions that take an `end`. */
static struct yaml_item **append(const struct parsing *parsing, struct yaml_item **end, struct yaml_item item)
{
    assert(!*end);
    item.next = NULL;
    *end = memcpy(yaml_tree_allocate(parsing->tree, sizeof item), &item, sizeof item);
    return &(*end)->next;
}

/* --- events --- */

__attribute__((format(printf, 3, 4))) static _Noreturn void fail(struct parsing *parsing, uint32_t line,
                                                                 const char *format, ...)
{
    va_list list;
    va_start(list, format);
    (void)vsnprintf(parsing->tree->error, YAML_ERROR_MAX, format, list);
    va_end(list);
    parsing->tree->error_line = line;
    longjmp(parsing->failure, 1);
}

static uint32_t line_of(const struct parsing *parsing)
{
    return (uint32_t)parsing->event.start_mark.line + parsing->first_line;
}

/* libyaml gives only an offset for an error of the encoding. */
static uint32_t line_of_error(const struct parsing *parsing)
{
    uint32_t line = parsing->first_line;
    if (parsing->parser.error != YAML_READER_ERROR) {
        return line + (uint32_t)parsing->parser.problem_mark.line;
    }
    for (size_t i = 0; i < parsing->parser.problem_offset && i < parsing->size; i++) {
        line += parsing->bytes[i] == '\n';
    }
    return line;
}

static void advance(struct parsing *parsing)
{
    const yaml_parser_t *parser = &parsing->parser;
    yaml_event_delete(&parsing->event);
    if (!yaml_parser_parse(&parsing->parser, &parsing->event)) {
        fail(parsing, line_of_error(parsing), "invalid YAML: %s%s%s",
             parser->problem ? parser->problem : "out of memory", parser->context ? " " : "",
             parser->context ? parser->context : "");
    }
}

/* --- nodes --- */

static const struct yaml_node *parse_node(struct parsing *parsing, int depth);

/* Skips the entries that `keys` has, and adds the others to it. */
static struct yaml_item **merge_map(struct parsing *parsing, struct yaml_item **end, json_t *keys,
                                    const struct yaml_node *source)
{
    if (source->kind != YAML_MAP) {
        fail(parsing, source->line, "<<: expected a map, or a list of maps");
    }
    for (const struct yaml_item *item = source->items; item; item = item->next) {
        if (!json_object_get(keys, item->key)) {
            end = append(parsing, end, *item);
        }
    }
    for (const struct yaml_item *item = source->items; item; item = item->next) {
        (void)json_object_set(keys, item->key, json_true());
    }
    return end;
}

static struct yaml_item **merge(struct parsing *parsing, struct yaml_item **end, json_t *keys,
                                const struct yaml_node *source)
{
    if (source->kind != YAML_LIST) {
        return merge_map(parsing, end, keys, source);
    }
    for (const struct yaml_item *item = source->items; item; item = item->next) {
        end = merge_map(parsing, end, keys, item->value);
    }
    return end;
}

static void check_size(struct parsing *parsing, const struct yaml_node *node, uint32_t line)
{
    if (node->size > YAML_NODES_MAX || parsing->node_count > YAML_NODES_MAX) {
        fail(parsing, line, "found more than %d values with aliases expanded, which is the limit",
             YAML_NODES_MAX);
    }
}

/* Charts often repeat a label. Returns the new end of the map. */
static struct yaml_item **drop_earlier(struct parsing *parsing, struct yaml_node *map,
                                       const struct yaml_item *later)
{
    struct yaml_item **end = &map->items;
    if (parsing->dialect == YAML_OF_COMPOSE) {
        fail(parsing, later->line, "found a second key %.100s", later->key);
    }
    if (++parsing->repeat_count > REPEATS_MAX) {
        fail(parsing, later->line, "found more than %d repeated keys, which is the limit", REPEATS_MAX);
    }
    parsing->repeats_end = append(parsing, parsing->repeats_end, *later);

    while (*end) {
        if (strcmp((*end)->key, later->key) == 0) {
            *end = (*end)->next;
        } else {
            end = &(*end)->next;
        }
    }
    return end;
}

static void parse_items(struct parsing *parsing, struct yaml_node *node, int depth)
{
    struct yaml_item **end = &node->items;
    const struct yaml_node *merged = NULL;
    json_t *keys = new_object(parsing->tree);
    for (advance(parsing);
         parsing->event.type != YAML_SEQUENCE_END_EVENT && parsing->event.type != YAML_MAPPING_END_EVENT;
         advance(parsing)) {
        struct yaml_item item = {.line = line_of(parsing)};
        if (node->kind == YAML_MAP) {
            item.key = parse_node(parsing, depth + 1)->text;
            if (!item.key) {
                fail(parsing, item.line, "found a key that is not text");
            }
            if (parsing->dialect != YAML_OF_ETCD && json_object_get(keys, item.key)) {
                end = drop_earlier(parsing, node, &item);
            }
            (void)json_object_set(keys, item.key, json_true());
            advance(parsing);
        }
        item.value = parse_node(parsing, depth + 1);
        node->size += item.value->size;
        check_size(parsing, node, item.line);

        bool is_merge = item.key && strcmp(item.key, "<<") == 0;
        if (is_merge && parsing->dialect == YAML_OF_ETCD) {
            end = merge(parsing, end, new_object(parsing->tree), item.value);
        } else if (is_merge) {
            merged = item.value;
        } else if (item.value->is_reset) {
            node->resets = node->resets ? node->resets : new_object(parsing->tree);
            (void)json_object_set(node->resets, item.key, json_true());
        } else {
            end = append(parsing, end, item);
        }
    }
    if (merged) {
        (void)merge(parsing, end, keys, merged);
    }
}

static void parse_scalar(struct parsing *parsing, struct yaml_node *node)
{
    static const char *const nulls[] = {"", "~", "null", "Null", "NULL"};
    node->text = copy_text(parsing, parsing->event.data.scalar.value);
    assert(node->text);
    if (strlen(node->text) != parsing->event.data.scalar.length) {
        fail(parsing, node->line, "found a zero byte in a value");
    }
    node->is_plain = parsing->event.data.scalar.plain_implicit;
    for (size_t i = 0; node->is_plain && i < sizeof nulls / sizeof nulls[0]; i++) {
        if (strcmp(node->text, nulls[i]) == 0) {
            node->kind = YAML_NULL;
        }
    }
}

/* Sets the node's kind and tag from its first event. Returns its anchor, or NULL. */
static const char *read_properties(const struct parsing *parsing, struct yaml_node *node)
{
    const yaml_event_t *event = &parsing->event;
    if (event->type == YAML_SCALAR_EVENT) {
        node->kind = YAML_TEXT;
        node->tag = copy_text(parsing, event->data.scalar.tag);
        return copy_text(parsing, event->data.scalar.anchor);
    }
    if (event->type == YAML_SEQUENCE_START_EVENT) {
        node->kind = YAML_LIST;
        node->tag = copy_text(parsing, event->data.sequence_start.tag);
        return copy_text(parsing, event->data.sequence_start.anchor);
    }
    assert(event->type == YAML_MAPPING_START_EVENT);
    node->kind = YAML_MAP;
    node->tag = copy_text(parsing, event->data.mapping_start.tag);
    return copy_text(parsing, event->data.mapping_start.anchor);
}

static void apply_tag(struct parsing *parsing, struct yaml_node *node)
{
    bool is_local = node->tag && node->tag[0] == '!' && node->tag[1] != '\0';
    if (!is_local || parsing->dialect == YAML_OF_ETCD) {
        return;
    }
    if (parsing->dialect == YAML_OF_COMPOSE) {
        node->is_reset = strcmp(node->tag, "!reset") == 0;
        node->overrides = strcmp(node->tag, "!override") == 0;
    }
    if (!node->is_reset && !node->overrides) {
        fail(parsing, node->line, "the tag %.40s is not supported", node->tag);
    }
}

/* Starts at the node's first event, and ends at its last. */
static const struct yaml_node *parse_node(struct parsing *parsing, int depth)
{
    if (parsing->event.type == YAML_ALIAS_EVENT) {
        const char *name = (const char *)parsing->event.data.alias.anchor;
        const json_t *slot = json_object_get(parsing->anchors, name);
        if (!slot) {
            /* The name may be an unquoted password that starts with an asterisk. */
            fail(parsing, line_of(parsing), "found an alias before the end of its anchor");
        }
        return parsing->anchored[json_integer_value(slot)];
    }
    if (depth > YAML_DEPTH_MAX) {
        fail(parsing, line_of(parsing), "found more than %d levels, which is the limit", YAML_DEPTH_MAX);
    }

    struct yaml_node *node = yaml_tree_allocate(parsing->tree, sizeof *node);
    *node = (struct yaml_node){.line = line_of(parsing),
                               .size = 1,
                               .is_literal = parsing->dialect != YAML_OF_COMPOSE};
    const char *anchor = read_properties(parsing, node);
    apply_tag(parsing, node);
    parsing->node_count++;
    if (node->kind == YAML_TEXT) {
        parse_scalar(parsing, node);
    } else {
        parse_items(parsing, node, depth);
    }

    if (anchor) {
        (void)json_object_set_new(parsing->anchors, anchor, json_integer(parsing->anchor_count));
        parsing->anchored[parsing->anchor_count++] = node;
    }
    return node;
}

static const struct yaml_node *list_documents(struct parsing *parsing)
{
    struct yaml_node *list = yaml_tree_allocate(parsing->tree, sizeof *list);
    struct yaml_item **end = &list->items;
    *list = (struct yaml_node){.kind = YAML_LIST, .line = parsing->first_line};
    advance(parsing);
    for (advance(parsing); parsing->event.type == YAML_DOCUMENT_START_EVENT; advance(parsing)) {
        advance(parsing);
        const struct yaml_node *document = parse_node(parsing, 0);
        end = append(parsing, end, (struct yaml_item){.line = document->line, .value = document});
        list->size += document->size;
        check_size(parsing, list, document->line);
        advance(parsing);
    }
    return list;
}

/* Returns NULL after an error. */
static const struct yaml_node *try_parsing(struct parsing *parsing)
{
    if (setjmp(parsing->failure) != 0) {
        return NULL;
    }
    return list_documents(parsing);
}

const struct yaml_node *yaml_tree_parse(struct yaml_tree *tree, enum yaml_dialect dialect, const char *bytes,
                                        size_t size, uint32_t first_line)
{
    size_t anchor_count_max = 1;
    for (size_t i = 0; i < size; i++) {
        anchor_count_max += bytes[i] == '&';
    }
    struct parsing parsing = {.tree = tree,
                              .dialect = dialect,
                              .bytes = bytes,
                              .size = size,
                              .first_line = first_line,
                              .repeats_end = &tree->repeats};
    parsing.anchors = new_object(tree);
    parsing.anchored = yaml_tree_allocate(tree, anchor_count_max * sizeof(struct yaml_node *));
    tree->repeats = NULL;
    if (!yaml_parser_initialize(&parsing.parser)) {
        sim_out_of_memory();
    }
    yaml_parser_set_input_string(&parsing.parser, (const unsigned char *)bytes, size);

    const struct yaml_node *documents = try_parsing(&parsing);
    yaml_event_delete(&parsing.event);
    yaml_parser_delete(&parsing.parser);
    return documents;
}

/* --- access --- */

const struct yaml_item *yaml_entry(const struct yaml_node *map, const char *key)
{
    const struct yaml_item *last = NULL;
    for (const struct yaml_item *item = map && map->kind == YAML_MAP ? map->items : NULL; item;
         item = item->next) {
        if (strcmp(item->key, key) == 0) {
            last = item;
        }
    }
    return last && last->value->kind != YAML_NULL ? last : NULL;
}

const struct yaml_node *yaml_get(const struct yaml_node *map, const char *key)
{
    const struct yaml_item *entry = yaml_entry(map, key);
    return entry ? entry->value : NULL;
}

const struct yaml_item *yaml_list(const struct yaml_node *map, const char *key)
{
    const struct yaml_node *node = yaml_get(map, key);
    return node && node->kind == YAML_LIST ? node->items : NULL;
}

const struct yaml_item *yaml_entries(const struct yaml_node *map, const char *key)
{
    const struct yaml_node *node = yaml_get(map, key);
    return node && node->kind == YAML_MAP ? node->items : NULL;
}

const char *yaml_text_of(const struct yaml_node *node)
{
    return node && node->kind == YAML_TEXT ? node->text : "";
}
