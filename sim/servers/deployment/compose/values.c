/* The kinds of values that a Compose file has. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/compose/inside.h"

#include "sim/base/duration.h"

#include <ctype.h>
#include <stdlib.h>

static const char *const kind_names[] = {"nothing", "text", "a list", "a map"};

static void check_kind(struct compose_reader *reader, const struct yaml_node *node, enum yaml_kind kind,
                       const char *key)
{
    if (node->kind != kind) {
        compose_fail(reader, node->line, "%.100s: found %s, expected %s", key, kind_names[node->kind],
                     kind_names[kind]);
    }
}

bool compose_is_among(const char *word, const char *list)
{
    for (size_t size; *list != '\0'; list += size + (list[size] == ' ')) {
        size = strcspn(list, " ");
        if (strncmp(list, word, size) == 0 && word[size] == '\0') {
            return true;
        }
    }
    return false;
}

const char *compose_text(struct compose_reader *reader, const struct yaml_node *node, const char *key)
{
    check_kind(reader, node, YAML_TEXT, key);
    reader->dotenv = compose_source_at(reader, node->line)->dotenv;
    return node->is_literal ? node->text : compose_interpolate(reader, node->line, node->text, NULL);
}

bool compose_boolean(struct compose_reader *reader, const struct yaml_node *node, const char *key)
{
    const char *text = node ? compose_text(reader, node, key) : "false";
    char *lower = compose_format(reader, "%s", text);
    for (char *at = lower; *at != '\0'; at++) {
        *at = (char)tolower((unsigned char)*at);
    }
    bool is_true = compose_is_among(lower, "true y yes on");
    if (node && !is_true && !compose_is_among(lower, "false n no off")) {
        compose_fail(reader, node->line, "%s: found \"%.60s\", expected true or false", key, text);
    }
    return is_true;
}

json_t *compose_count(struct compose_reader *reader, uint32_t line, const char *text, const char *key)
{
    size_t size = strspn(text, "0123456789");
    if (size == 0 || size > 9 || text[size] != '\0') {
        compose_fail(reader, line, "%s: found \"%.60s\", expected a whole number", key, text);
    }
    return compose_own(reader, json_integer(strtol(text, NULL, 10)));
}

/* Go's notation, as in "1m30s", with days and weeks. */
json_t *compose_seconds(struct compose_reader *reader, const struct yaml_node *node, const char *key)
{
    const char *text = compose_text(reader, node, key);
    text += text[0] == '+';
    uint64_t duration_ns = 0;
    if (strcmp(text, "0") != 0 && !sim_duration_parse(text, SIM_DURATION_COMPOSE, &duration_ns)) {
        compose_fail(reader, node->line, "%s: found \"%.60s\", expected a duration such as 1m30s", key, text);
    }
    return compose_own(reader, json_real((double)duration_ns / 1e9));
}

const struct yaml_item *compose_items(struct compose_reader *reader, const struct yaml_node *node,
                                      enum yaml_kind kind, const char *key)
{
    if (!node || node->kind == YAML_NULL) {
        return NULL;
    }
    check_kind(reader, node, kind, key);
    return node->items;
}

json_t *compose_texts(struct compose_reader *reader, const struct yaml_node *node, const char *key)
{
    json_t *list = compose_own(reader, json_array());
    const struct yaml_item one = {.value = node};
    const struct yaml_item *item =
        node && node->kind == YAML_TEXT ? &one : compose_items(reader, node, YAML_LIST, key);
    for (; item; item = item->next) {
        (void)json_array_append(list, compose_string(reader, item->value->line,
                                                     compose_text(reader, item->value, key)));
    }
    return list;
}

/* Compose runs no shell for such a string, and silently drops everything from the first operator on. */
json_t *compose_words(struct compose_reader *reader, const struct yaml_node *node, const char *key)
{
    if (node->kind != YAML_TEXT) {
        return compose_texts(reader, node, key);
    }
    json_t *list = compose_own(reader, json_array());
    const char *at = compose_text(reader, node, key);
    char *word = compose_allocate(reader, strlen(at) + 1);
    while (*(at += strspn(at, " \t\r\n")) != '\0') {
        size_t size = 0;
        char quote = '\0';
        for (; *at != '\0' && (quote != '\0' || !strchr(" \t\r\n", *at)); at++) {
            if (*at == '\\' && quote != '\'' && at[1] != '\0') {
                word[size++] = *++at;
            } else if (quote != '\0' ? *at == quote : *at == '"' || *at == '\'') {
                quote = (char)(quote != '\0' ? '\0' : *at);
            } else if (quote == '\0' && strchr(";&|<>", *at)) {
                compose_fail(reader, node->line,
                             "%s: found \"%c\", but no shell runs this line; use sh -c '…'", key, *at);
            } else {
                word[size++] = *at;
            }
        }
        if (quote != '\0') {
            compose_fail(reader, node->line, "%s: found no closing quote", key);
        }
        word[size] = '\0';
        (void)json_array_append(list, compose_string(reader, node->line, word));
    }
    return list;
}

json_t *compose_pairs(struct compose_reader *reader, const struct yaml_node *node, const char *key)
{
    json_t *pairs = compose_own(reader, json_object());
    enum yaml_kind kind = node && node->kind == YAML_LIST ? YAML_LIST : YAML_MAP;
    for (const struct yaml_item *item = compose_items(reader, node, kind, key); item; item = item->next) {
        const char *name = item->key;
        const char *value =
            name && item->value->kind == YAML_NULL ? NULL : compose_scalar(reader, item->value, key);
        if (!name) {
            name = compose_format(reader, "%.*s", (int)strcspn(value, "="), value);
            value = value[strlen(name)] == '=' ? value + strlen(name) + 1 : NULL;
        }
        if (name[0] == '\0' || strchr(name, '=')) {
            compose_fail(reader, item->line, "%s: found \"%.60s\", expected a name", key, name);
        }
        (void)json_object_set(pairs, name, value ? compose_string(reader, item->line, value) : json_null());
    }
    return pairs;
}

char *compose_split(char *text, char separator)
{
    char *at = strchr(text, separator);
    if (at) {
        *at++ = '\0';
    }
    return at;
}

const char *compose_text_at(struct compose_reader *reader, const struct yaml_node *map, const char *key)
{
    const struct yaml_node *node = yaml_get(map, key);
    return node ? compose_text(reader, node, key) : NULL;
}

json_t *compose_host_name(struct compose_reader *reader, uint32_t line, const char *name)
{
    enum { NAME_BYTES_MAX = 63 };
    size_t size = strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-");
    if (size == 0 || size > NAME_BYTES_MAX || name[size] != '\0') {
        compose_fail(reader, line,
                     "found \"%.100s\", expected a name of at most %d letters, digits and . _ -", name,
                     NAME_BYTES_MAX);
    }
    return compose_string(reader, line, name);
}

const char *compose_short_or_long(struct compose_reader *reader, const struct yaml_node *node,
                                  const char *section, const char *key)
{
    if (node->kind != YAML_MAP) {
        return compose_text(reader, node, section);
    }
    compose_check_keys(reader, node, section, section);
    const char *text = compose_text_at(reader, node, key);
    if (!text) {
        compose_fail(reader, node->line, "%s: expected a %s", section, key);
    }
    return text;
}

struct yaml_item *compose_one_or_more(struct compose_reader *reader, const struct yaml_node *node)
{
    struct yaml_item *items = NULL;
    if (node && node->kind == YAML_LIST) {
        items = node->items;
    } else if (node) {
        (void)compose_append(reader, &items, (struct yaml_item){.line = node->line, .value = node});
    }
    return items;
}

bool compose_is_external(struct compose_reader *reader, const struct yaml_node *declared)
{
    const struct yaml_node *node = yaml_get(declared, "external");
    return node && (node->kind == YAML_MAP || compose_boolean(reader, node, "external"));
}

const char *compose_declared_name(struct compose_reader *reader, const struct yaml_node *declared,
                                  const char *key)
{
    const char *name = compose_text_at(reader, declared, "name");
    if (!name) {
        name = compose_text_at(reader, yaml_get(declared, "external"), "name");
    }
    return !name && compose_is_external(reader, declared) ? key : name;
}
