/* Builds a tree from libyaml's events. An alias shares its anchor's node, and merge keys are applied. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/deployment/compose/inside.h"

#include "sim/base/exhaustion.h"

#include <yaml.h>

enum { REPEATS_MAX = 1000 };

struct parsing {
    struct compose_reader *reader;
    yaml_parser_t parser;
    yaml_event_t event;
    json_t *anchors; /* The slots of `anchored`, by name. */
    const struct compose_node **anchored;
    uint32_t anchor_count;
    uint32_t node_count;
    uint32_t repeat_count;
    uint32_t first_line;
    bool is_manifest; /* See compose_parse_documents. */
};

static uint32_t line_of(const struct parsing *parsing)
{
    return (uint32_t)parsing->event.start_mark.line + parsing->first_line;
}

static void advance(struct parsing *parsing)
{
    const yaml_parser_t *parser = &parsing->parser;
    yaml_event_delete(&parsing->event);
    if (!yaml_parser_parse(&parsing->parser, &parsing->event)) {
        compose_fail(
            parsing->reader,
            (uint32_t)(parser->error == YAML_READER_ERROR ? parser->mark : parser->problem_mark).line +
                parsing->first_line,
            "invalid YAML: %s%s%s", parser->problem ? parser->problem : "out of memory",
            parser->context ? " " : "", parser->context ? parser->context : "");
    }
}

static const struct compose_node *parse_node(struct parsing *parsing, int depth);

/* Returns the new end of the list. Entries that the map has already take precedence. */
static struct compose_item **merge(struct parsing *parsing, struct compose_item **end, json_t *keys,
                                   const struct compose_node *source)
{
    if (source->kind != COMPOSE_MAP) {
        compose_fail(parsing->reader, source->line, "<<: expected a map, or a list of maps");
    }
    for (const struct compose_item *item = source->items; item; item = item->next) {
        if (!json_object_get(keys, item->key)) {
            (void)json_object_set(keys, item->key, json_true());
            end = compose_append(parsing->reader, end, *item);
        }
    }
    return end;
}

static void check_size(const struct parsing *parsing, const struct compose_node *node, uint32_t line)
{
    if (node->size > COMPOSE_NODES_MAX || parsing->node_count > COMPOSE_NODES_MAX) {
        compose_fail(parsing->reader, line,
                     "found more than %d values with aliases expanded, which is the limit",
                     COMPOSE_NODES_MAX);
    }
}

/* Charts often repeat a label. Returns the new end of the list. */
static struct compose_item **drop_earlier(struct parsing *parsing, struct compose_node *map,
                                          const struct compose_item *later)
{
    struct compose_item **end = &map->items;
    if (++parsing->repeat_count > REPEATS_MAX) {
        compose_fail(parsing->reader, later->line, "found more than %d repeated keys, which is the limit",
                     REPEATS_MAX);
    }
    compose_note(parsing->reader, later->line, "repeated keys, of which the last counts", later->key);
    while (*end) {
        if (strcmp((*end)->key, later->key) == 0) {
            *end = (*end)->next;
        } else {
            end = &(*end)->next;
        }
    }
    return end;
}

static void parse_items(struct parsing *parsing, struct compose_node *node, int depth)
{
    struct compose_reader *reader = parsing->reader;
    struct compose_item **end = &node->items;
    const struct compose_node *merged = NULL;
    json_t *keys = compose_own(reader, json_object());
    for (advance(parsing);
         parsing->event.type != YAML_SEQUENCE_END_EVENT && parsing->event.type != YAML_MAPPING_END_EVENT;
         advance(parsing)) {
        struct compose_item item = {.line = line_of(parsing)};
        if (node->kind == COMPOSE_MAP) {
            item.key = parse_node(parsing, depth + 1)->text;
            if (parsing->is_manifest && item.key && json_object_get(keys, item.key)) {
                end = drop_earlier(parsing, node, &item);
            } else if (!item.key || json_object_get(keys, item.key)) {
                compose_fail(reader, item.line, "found %s%.100s",
                             item.key ? "a second key " : "a key that is not text", item.key ? item.key : "");
            }
            (void)json_object_set(keys, item.key, json_true());
            advance(parsing);
        }
        item.value = parse_node(parsing, depth + 1);
        node->size += item.value->size;
        check_size(parsing, node, item.line);
        if (item.key && strcmp(item.key, "<<") == 0) {
            merged = item.value;
        } else if (item.value->is_reset) {
            if (!node->resets) {
                node->resets = compose_own(reader, json_object());
            }
            (void)json_object_set(node->resets, item.key, json_true());
        } else {
            end = compose_append(parsing->reader, end, item);
        }
    }
    if (merged && merged->kind != COMPOSE_LIST) {
        (void)merge(parsing, end, keys, merged);
        return;
    }
    for (const struct compose_item *item = merged ? merged->items : NULL; item; item = item->next) {
        end = merge(parsing, end, keys, item->value);
    }
}

static void parse_scalar(struct parsing *parsing, struct compose_node *node)
{
    const char *text = (const char *)parsing->event.data.scalar.value;
    if (strlen(text) != parsing->event.data.scalar.length) {
        compose_fail(parsing->reader, node->line, "found a zero byte in a value");
    }
    bool is_null = parsing->event.data.scalar.plain_implicit &&
                   (text[0] == '\0' || compose_is_among(text, "~ null Null NULL"));
    node->is_plain = parsing->event.data.scalar.plain_implicit;
    node->kind = is_null ? COMPOSE_NULL : COMPOSE_TEXT;
    node->text = compose_format(parsing->reader, "%s", text);
}

/* Starts at the node's first event, and ends at its last. */
static const struct compose_node *parse_node(struct parsing *parsing, int depth)
{
    struct compose_reader *reader = parsing->reader;
    const yaml_event_t *event = &parsing->event;
    if (event->type == YAML_ALIAS_EVENT) {
        const json_t *slot = json_object_get(parsing->anchors, (const char *)event->data.alias.anchor);
        if (!slot) {
            compose_fail(reader, line_of(parsing), "found the alias *%.100s before the end of its anchor",
                         (const char *)event->data.alias.anchor);
        }
        return parsing->anchored[json_integer_value(slot)];
    }
    bool is_scalar = event->type == YAML_SCALAR_EVENT;
    bool is_list = event->type == YAML_SEQUENCE_START_EVENT;
    const char *anchor = (const char *)(is_scalar ? event->data.scalar.anchor
                                        : is_list ? event->data.sequence_start.anchor
                                                  : event->data.mapping_start.anchor);
    const char *tag = (const char *)(is_scalar ? event->data.scalar.tag
                                     : is_list ? event->data.sequence_start.tag
                                               : event->data.mapping_start.tag);
    if (tag && tag[0] == '!' && !compose_is_among(tag, parsing->is_manifest ? "!" : "! !reset !override")) {
        compose_fail(reader, line_of(parsing), "the tag %.40s is not supported", tag);
    }
    if (depth > COMPOSE_DEPTH_MAX) {
        compose_fail(reader, line_of(parsing), "found more than %d levels, which is the limit",
                     COMPOSE_DEPTH_MAX);
    }
    anchor = anchor ? compose_format(reader, "%s", anchor) : NULL;
    struct compose_node *node = compose_allocate(reader, sizeof *node);
    *node = (struct compose_node){.kind = is_list ? COMPOSE_LIST : COMPOSE_MAP,
                                  .line = line_of(parsing),
                                  .size = 1,
                                  .is_literal = parsing->is_manifest,
                                  .is_reset = tag && strcmp(tag, "!reset") == 0,
                                  .overrides = tag && strcmp(tag, "!override") == 0};
    parsing->node_count++;
    is_scalar ? parse_scalar(parsing, node) : parse_items(parsing, node, depth);
    if (anchor) {
        (void)json_object_set_new(parsing->anchors, anchor, json_integer(parsing->anchor_count));
        parsing->anchored[parsing->anchor_count++] = node;
    }
    return node;
}

static const struct compose_node *parse_document(struct parsing *parsing)
{
    advance(parsing);
    advance(parsing);
    if (parsing->event.type != YAML_DOCUMENT_START_EVENT) {
        compose_fail(parsing->reader, parsing->first_line, "the file is empty");
    }
    const struct compose_node *top = NULL;
    while (parsing->event.type == YAML_DOCUMENT_START_EVENT) { /* A further document overrides. */
        advance(parsing);
        top = compose_merge(parsing->reader, top, parse_node(parsing, 0), "");
        advance(parsing);
        advance(parsing);
    }
    return top;
}

static const struct compose_node *list_documents(struct parsing *parsing)
{
    struct compose_reader *reader = parsing->reader;
    struct compose_node *list =
        compose_new_node(reader, (struct compose_node){.kind = COMPOSE_LIST, .line = parsing->first_line});
    struct compose_item **end = &list->items;
    advance(parsing);
    for (advance(parsing); parsing->event.type == YAML_DOCUMENT_START_EVENT; advance(parsing)) {
        advance(parsing);
        const struct compose_node *document = parse_node(parsing, 0);
        end = compose_append(reader, end, (struct compose_item){.line = document->line, .value = document});
        list->size += document->size;
        check_size(parsing, list, document->line);
        advance(parsing);
    }
    return list;
}

/* Returns NULL after an error. */
static const struct compose_node *try_parsing(struct parsing *parsing)
{
    if (setjmp(parsing->reader->failure) != 0) {
        return NULL;
    }
    return parsing->is_manifest ? list_documents(parsing) : parse_document(parsing);
}

static const struct compose_node *parse(struct compose_reader *reader, const char *bytes, size_t size,
                                        uint32_t first_line, bool is_manifest)
{
    size_t anchor_count_max = 1;
    for (size_t i = 0; i < size; i++) {
        anchor_count_max += bytes[i] == '&';
    }
    struct parsing *parsing = compose_allocate(reader, sizeof *parsing);
    parsing->reader = reader;
    parsing->first_line = first_line;
    parsing->is_manifest = is_manifest;
    parsing->anchors = compose_own(reader, json_object());
    parsing->anchored = compose_allocate(reader, anchor_count_max * sizeof(struct compose_node *));
    if (!yaml_parser_initialize(&parsing->parser)) {
        sim_out_of_memory();
    }
    yaml_parser_set_input_string(&parsing->parser, (const unsigned char *)bytes, size);
    jmp_buf outer;
    memcpy(outer, reader->failure, sizeof outer);
    const struct compose_node *top = try_parsing(parsing);
    memcpy(reader->failure, outer, sizeof outer);
    yaml_event_delete(&parsing->event);
    yaml_parser_delete(&parsing->parser);
    if (!top) {
        longjmp(reader->failure, 1);
    }
    return top;
}

const struct compose_node *compose_parse(struct compose_reader *reader, const char *text, uint32_t source)
{
    return parse(reader, text, strlen(text), source << COMPOSE_LINE_BITS | 1, false);
}

const struct compose_node *compose_parse_documents(struct compose_reader *reader, const char *bytes,
                                                   size_t size, uint32_t first_line)
{
    return parse(reader, bytes, size, first_line, true);
}

const struct compose_node *compose_get(const struct compose_node *map, const char *key)
{
    for (const struct compose_item *item = map && map->kind == COMPOSE_MAP ? map->items : NULL; item;
         item = item->next) {
        if (strcmp(item->key, key) == 0) {
            return item->value->kind == COMPOSE_NULL ? NULL : item->value;
        }
    }
    return NULL;
}
