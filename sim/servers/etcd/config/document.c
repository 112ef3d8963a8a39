/* Follows server/embed/config.go. The keys are the names of flags, except that some are in sections and that durations
 * are nanoseconds. etcd converts the YAML to JSON for Go's decoder, so the last of two equal keys counts, and case does
 * not. Aliases are expanded here, so that each setting has one place in the tree. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/config/document.h"

#include "sim/base/text.h"
#include "sim/servers/server/state.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DIGITS "0123456789"
#define KEY_LETTERS "abcdefghijklmnopqrstuvwxyz" DIGITS "-_."
#define CATCH_UP_KEY "experimental-snapshot-catch-up-entries"
#define CATCH_UP_FLAG "experimental-snapshot-catchup-entries"

/* Aliases can multiply a small file. */
enum { DEPTH_MAX = 32, EXPANDED_BYTES_MAX = 1 << 20 };

static const struct section {
    const char *name;
    const char *prefix; /* Of its flags. */
} sections[] = {{"peer-transport-security", "peer-"},
                {"client-transport-security", ""},
                {"socket-options", "socket-"}};

struct reading {
    struct etcd_file *file;
    size_t size_bytes;
};

static const char *text_of(const struct yaml_node *node)
{
    return node->text ? node->text : "";
}

/* JSON's strings are YAML's too. */
static json_t *quote(const char *text)
{
    json_t *string = json_string_nocheck(text);
    char *quoted = json_dumps(string, JSON_ENCODE_ANY);
    json_t *leaf = json_string_nocheck(quoted ? quoted : "\"\"");
    free(quoted);
    json_decref(string);
    return leaf;
}

/* --- scalars --- */

/* Whether a tag gives it another type than a string. */
static bool is_typed(const struct yaml_node *node)
{
    static const char *const types[] = {"tag:*:bool", "tag:*:int", "tag:*:float", "tag:*:null", NULL};
    return node->text && node->tag && etcd_name_matches(node->tag, types);
}

static bool is_plain(const struct yaml_node *node)
{
    return node->is_plain && !strchr(text_of(node), '\n');
}

/* Writes a plain scalar of YAML 1.1 as a flag takes it. Returns false if it is a string. */
static bool convert_plain(const char *text, char value[ETCD_VALUE_MAX + 1])
{
    static const char *const nulls[] = {"", "~", "[Nn]ull", "NULL", NULL};
    static const char *const trues[] = {"[Yy]", "[Yy]es", "YES", "[Oo]n", "ON", "[Tt]rue", "TRUE", NULL};
    static const char *const falses[] = {"[Nn]", "[Nn]o", "NO", "[Oo]ff", "OFF", "[Ff]alse", "FALSE", NULL};
    if (etcd_name_matches(text, nulls)) {
        value[0] = '\0';
        return true;
    }
    if (etcd_name_matches(text, trues) || etcd_name_matches(text, falses)) {
        (void)snprintf(value, ETCD_VALUE_MAX, "%s", etcd_name_matches(text, trues) ? "true" : "false");
        return true;
    }
    char digits[64];
    size_t size = 0;
    for (const char *at = text; *at != '\0' && size < sizeof digits - 1; at++) {
        digits[size] = *at;
        size += *at != '_';
    }
    digits[size] = '\0';
    char *end = NULL;
    bool has_base = digits[0] == '0' && (digits[1] == 'o' || digits[1] == 'b');
    long long whole =
        has_base ? strtoll(digits + 2, &end, digits[1] == 'o' ? 8 : 2) : strtoll(digits, &end, 0);
    if (*end == '\0' && size > 0) {
        (void)snprintf(value, ETCD_VALUE_MAX, "%lld", whole);
        return true;
    }
    double real = strtod(digits, &end);
    if (*end == '\0' && strpbrk(digits, DIGITS)) {
        (void)snprintf(value, ETCD_VALUE_MAX, "%.17g", real);
        return true;
    }
    return false;
}

static bool is_in_nanoseconds(const char *name, const char *value)
{
    static const char *const durations[] = {"*-interval", "*-time", "*-timeout", "*-duration", NULL};
    static const char *const in_milliseconds[] = {"heartbeat-interval", "election-timeout", "proxy-*", NULL};
    return value[0] != '\0' && value[strspn(value, DIGITS)] == '\0' && etcd_name_matches(name, durations) &&
           !etcd_name_matches(name, in_milliseconds);
}

/* --- reading --- */

static bool add_setting(struct reading *reading, const struct section *section, const char *key,
                        uint32_t line, const struct yaml_node *node)
{
    char name[2 * ETCD_NAME_MAX];
    char value[ETCD_VALUE_MAX + 1];
    (void)snprintf(name, sizeof name, "%s%s", section ? section->prefix : "",
                   strcmp(key, CATCH_UP_KEY) == 0 ? CATCH_UP_FLAG : key);
    (void)snprintf(value, sizeof value, "%s", node->kind == YAML_MAP ? "{}" : text_of(node));
    bool is_text = node->text != NULL;
    if ((is_plain(node) || is_typed(node)) && convert_plain(text_of(node), value)) {
        is_text = false;
        if (is_in_nanoseconds(name, value)) {
            memcpy(value + strlen(value), "ns", sizeof "ns");
        }
    }
    if (node->kind == YAML_LIST) {
        for (const struct yaml_item *item = node->items; item; item = item->next) {
            sim_text_append_item(value, sizeof value, ",", "%s", text_of(item->value));
        }
    }
    struct etcd_setting *setting =
        etcd_file_add_key(reading->file, line, section ? section->name : NULL, key, name, value);
    if (setting) {
        setting->is_text = is_text;
        setting->is_list = node->kind == YAML_LIST;
    }
    return setting != NULL;
}

/* No key of etcd's has a character that is replaced here, or is long enough to be cut. */
static void normalise_key(const char *text, char key[ETCD_NAME_MAX / 2 + 16])
{
    (void)snprintf(key, ETCD_NAME_MAX / 2 + 16, "%s%s", isalpha((unsigned char)text[0]) ? "" : "_", text);
    for (char *at = key; *at != '\0'; at++) {
        *at = (char)tolower((unsigned char)*at);
        if (!strchr(KEY_LETTERS, *at)) {
            *at = '_';
        }
    }
}

static const struct section *section_named(const char *key)
{
    for (size_t i = 0; i < sizeof sections / sizeof sections[0]; i++) {
        if (strcmp(sections[i].name, key) == 0) {
            return &sections[i];
        }
    }
    return NULL;
}

/* Where a map is. Only the keys of the top level and of sections are settings. */
struct place {
    uint32_t depth;
    bool has_settings;
    const struct section *section;
};

static json_t *read_node(struct reading *reading, const struct yaml_node *node, struct place place);

static bool count_node(struct reading *reading, const struct yaml_node *node, struct place place)
{
    reading->size_bytes += strlen(text_of(node)) + ETCD_NAME_MAX;
    return (place.depth <= DEPTH_MAX && reading->size_bytes <= EXPANDED_BYTES_MAX) ||
           etcd_file_fail(reading->file, node->line, "found too many or too deeply nested values");
}

static bool read_entry(struct reading *reading, const struct yaml_item *entry, struct place place,
                       json_t *into)
{
    const struct yaml_node *value = entry->value;
    char key[ETCD_NAME_MAX / 2 + 16];
    normalise_key(entry->key, key);
    struct place inner = {.depth = place.depth + 1};
    if (place.has_settings && !place.section && section_named(key)) {
        etcd_file_remove_section(reading->file, key);
        inner.section = section_named(key);
        inner.has_settings = value->kind == YAML_MAP;
    }
    if (place.has_settings && !inner.has_settings &&
        !add_setting(reading, place.section, key, entry->line, value)) {
        return false;
    }
    return json_object_set_new(into, key, read_node(reading, value, inner)) == 0;
}

static json_t *read_scalar(const struct yaml_node *node)
{
    json_t *leaf = is_plain(node) ? json_string_nocheck(text_of(node)) : quote(text_of(node));
    if (!is_typed(node)) {
        return leaf;
    }
    json_t *tagged = json_sprintf("!!%s %s", strrchr(node->tag, ':') + 1, json_string_value(leaf));
    json_decref(leaf);
    return tagged;
}

/* Returns NULL with the file's error set. */
static json_t *read_node(struct reading *reading, const struct yaml_node *node, struct place place)
{
    if (!count_node(reading, node, place)) {
        return NULL;
    }
    if (node->text != NULL) {
        return read_scalar(node);
    }
    bool is_map = node->kind == YAML_MAP;
    json_t *tree = is_map ? json_object() : json_array();
    bool is_good = true;
    for (const struct yaml_item *item = node->items; is_good && item; item = item->next) {
        if (is_map) {
            is_good = read_entry(reading, item, place, tree);
        } else {
            json_t *value = read_node(reading, item->value, (struct place){.depth = place.depth + 1});
            is_good = json_array_append_new(tree, value) == 0;
        }
    }
    if (!is_good) {
        json_decref(tree);
        return NULL;
    }
    return tree;
}

bool etcd_document_read(struct etcd_file *file, const struct yaml_node *top)
{
    struct reading reading = {.file = file};
    file->document = read_node(&reading, top, (struct place){.has_settings = true});
    return file->document != NULL;
}

/* --- editing --- */

static json_t *map_of(json_t *document, const char *section)
{
    if (section && !json_is_object(json_object_get(document, section))) {
        (void)json_object_set_new(document, section, json_object());
    }
    return section ? json_object_get(document, section) : document;
}

void etcd_document_remove(json_t *document, const struct etcd_setting *setting)
{
    (void)json_object_del(map_of(document, setting->section), setting->key);
}

void etcd_document_replace(json_t *document, const struct etcd_setting *setting, const char *text)
{
    (void)json_object_set_new(map_of(document, setting->section), setting->key, quote(text));
}

static json_t *leaf_of_flag(const char *key, const char *value)
{
    static const char *const strings[] = {"name", "*-token", "*-retention", "discovery*", NULL};
    size_t digit_count = strspn(value, DIGITS);
    if (etcd_name_matches(key, strings)) {
        return quote(value);
    }
    if (digit_count > 0 && (value[digit_count] == '\0' || strcmp(value + digit_count, "ns") == 0)) {
        return json_stringn(value, digit_count);
    }
    return strcmp(value, "true") == 0 || strcmp(value, "false") == 0 ? json_string(value) : quote(value);
}

/* Repeated flags add their gates, but a repeated key would replace them. */
static json_t *add_gates(const json_t *old, const char *gates)
{
    const char *text = json_is_string(old) ? json_string_value(old) : "";
    text += text[0] == '"';
    int size = strchr(text, '=') ? (int)strcspn(text, "\"") : 0;
    return json_sprintf("\"%.*s%s%s\"", size, text, size > 0 ? "," : "", gates);
}

void etcd_document_set_flag(json_t *document, const char *flag)
{
    static const char *const for_tls[] = {"*cert-file",        "*key-file", "*trusted-ca-file",
                                          "*client-cert-auth", "*auto-tls", NULL};
    char name[ETCD_NAME_MAX];
    char experimental[ETCD_NAME_MAX + sizeof "experimental-"];
    const char *equals = strchr(flag, '=');
    const char *value = equals ? equals + 1 : "true";
    (void)snprintf(name, sizeof name, "%.*s", (int)strcspn(flag + 2, "="), flag + 2);
    const char *key = strcmp(name, CATCH_UP_FLAG) == 0 ? CATCH_UP_KEY : name;
    if (etcd_name_matches(name, for_tls)) {
        const struct section *section = sections;
        while (strncmp(name, section->prefix, strlen(section->prefix)) != 0) {
            section++;
        }
        document = map_of(document, section->name);
        key += strlen(section->prefix);
    }
    /* etcd 3.6 refuses both spellings together. */
    (void)snprintf(experimental, sizeof experimental, "experimental-%s", key);
    (void)json_object_del(document, strcmp(experimental, CATCH_UP_FLAG) == 0 ? CATCH_UP_KEY : experimental);
    (void)json_object_set_new(document, key,
                              strcmp(key, "feature-gates") == 0
                                  ? add_gates(json_object_get(document, key), value)
                                  : leaf_of_flag(key, value));
}

/* --- writing --- */

static void put(struct base_buffer *out, const char *text)
{
    server_buffer_add(out, base_bytes_of(text));
}

static void start_line(struct base_buffer *out, uint32_t depth)
{
    put(out, out->size > 0 ? "\n" : "");
    for (uint32_t i = 0; i < depth; i++) {
        put(out, "  ");
    }
}

/* In block style, where every plain scalar is valid. */
static void write_node(struct base_buffer *out, json_t *node, uint32_t depth)
{
    if (json_is_string(node)) {
        put(out, " ");
        put(out, json_string_value(node));
    } else if (json_object_size(node) == 0 && json_array_size(node) == 0) {
        put(out, json_is_object(node) ? " {}" : " []");
    }
    for (void *at = json_object_iter(node); at; at = json_object_iter_next(node, at)) {
        start_line(out, depth);
        put(out, json_object_iter_key(at));
        put(out, ":");
        write_node(out, json_object_iter_value(at), depth + 1);
    }
    for (size_t i = 0; i < json_array_size(node); i++) {
        start_line(out, depth);
        put(out, "-");
        write_node(out, json_array_get(node, i), depth + 1);
    }
}

char *etcd_document_write(json_t *document)
{
    struct base_buffer out = {.allocator = &sim_memory};
    write_node(&out, document, 0);
    put(&out, "\n");
    base_put_u8(&out, '\0');
    return (char *)out.data;
}
