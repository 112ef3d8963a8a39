/* Jansson parses the values. It cannot wait for more bytes, so a scanner first finds the closing bracket. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/peers/formats.h"

#include "sim/base/affixes.h"

#include <assert.h>
#include <jansson.h>
#include <openssl/evp.h>

#define EXACT_REAL_MAX 9007199254740992.0

enum { ENVELOPE_DEPTH_MAX = 2 };

bool server_json_begins(struct base_bytes bytes)
{
    return bytes.size > 0 && (bytes.data[0] == '{' || bytes.data[0] == '[');
}

static enum server_scan scan_string_byte(struct server_json_scanner *scanner, uint8_t byte)
{
    if (byte < ' ') {
        return SERVER_SCAN_MALFORMED;
    }
    scanner->is_in_string = byte != '"' || scanner->is_escaped;
    scanner->is_escaped = byte == '\\' && !scanner->is_escaped;
    return SERVER_SCAN_MORE;
}

/* Any byte that no token has is refused. A line that only starts like JSON would otherwise swallow those after it. */
static enum server_scan scan_token_byte(struct server_json_scanner *scanner, uint8_t byte)
{
    static const char others[] = ",: \t\r\n0123456789+-.Eaeflnrstu";
    if (byte == '"') {
        scanner->is_in_string = true;
    } else if (byte == '{' || byte == '[') {
        scanner->depth++;
    } else if (byte == '}' || byte == ']') {
        assert(scanner->depth > 0);
        scanner->depth--;
    } else if (!memchr(others, byte, sizeof others - 1)) {
        return SERVER_SCAN_MALFORMED;
    }

    if (scanner->depth == 0) {
        return SERVER_SCAN_COMPLETE;
    }
    return SERVER_SCAN_MORE;
}

enum server_scan server_json_scan(struct server_json_scanner *scanner, struct base_bytes bytes)
{
    assert(server_json_begins(bytes));
    enum server_scan result = SERVER_SCAN_MORE;
    while (result == SERVER_SCAN_MORE && scanner->size < bytes.size) {
        uint8_t byte = bytes.data[scanner->size++];
        if (scanner->is_in_string) {
            result = scan_string_byte(scanner, byte);
        } else {
            result = scan_token_byte(scanner, byte);
        }
    }
    return result;
}

static struct base_bytes keep(struct server_values *values, const char *text, size_t size)
{
    return base_arena_copy(&values->arena, (struct base_bytes){(const uint8_t *)text, size});
}

static void convert(struct server_values *values, json_t *json, uint32_t depth, struct server_value *out)
{
    values->is_full |= depth > SERVER_VALUE_DEPTH_MAX;
    if (values->is_full) {
        return;
    }

    double real = json_real_value(json);
    if (json_is_object(json)) {
        out->kind = SERVER_VALUE_OBJECT;
        for (void *at = json_object_iter(json); at; at = json_object_iter_next(json, at)) {
            const char *name = json_object_iter_key(at);
            convert(values, json_object_iter_value(at), depth + 1,
                    server_value_add_named(values, out, keep(values, name, strlen(name))));
        }
    } else if (json_is_array(json)) {
        out->kind = SERVER_VALUE_LIST;
        for (size_t slot = 0; slot < json_array_size(json); slot++) {
            convert(values, json_array_get(json, slot), depth + 1, server_value_add(values, out));
        }
    } else if (json_is_string(json)) {
        server_value_set_text(out, keep(values, json_string_value(json), json_string_length(json)));
    } else if (json_is_boolean(json)) {
        out->kind = SERVER_VALUE_FLAG;
        out->number = json_is_true(json);
    } else if (json_is_integer(json)) {
        out->kind = SERVER_VALUE_NUMBER;
        out->number = json_integer_value(json);
    } else if (json_is_real(json) && real > -EXACT_REAL_MAX && real < EXACT_REAL_MAX) {
        out->kind = SERVER_VALUE_NUMBER; /* No field of Raft has a fraction. */
        out->number = (int64_t)real;
    }
}

bool server_json_read(struct server_values *values, struct base_bytes bytes, struct server_value *out)
{
    if (!server_json_begins(bytes)) {
        return false;
    }

    json_error_t error;
    json_t *json = json_loadb((const char *)bytes.data, bytes.size, JSON_ALLOW_NUL, &error);
    if (!json && json_error_code(&error) == json_error_numeric_overflow) { /* An unsigned id, typically. */
        json = json_loadb((const char *)bytes.data, bytes.size, JSON_ALLOW_NUL | JSON_DECODE_INT_AS_REAL,
                          &error);
    }
    if (!json) {
        return false;
    }

    out->text = (struct base_bytes){0};
    out->first = out->last = NULL;
    out->count = 0;
    convert(values, json, 0, out);
    json_decref(json);
    return true;
}

/* Returns no bytes for a text that is not base64. */
static struct base_bytes decode_base64(struct server_values *values, struct base_bytes text)
{
    uint8_t *bytes = base_arena_alloc(&values->arena, text.size);
    int size = EVP_DecodeBlock(bytes, text.data, (int)text.size);
    while (size > 0 && bytes[size - 1] == 0) {
        size--; /* The padding. */
    }
    if (size < 0) {
        return (struct base_bytes){0};
    }
    return (struct base_bytes){bytes, (size_t)size};
}

/* The items of a longer list are entries, whose commands need not be read. */
static void expand(struct server_values *values, struct server_value *parent, uint32_t depth)
{
    for (struct server_value *value = parent->first; value; value = value->next) {
        bool is_wrapper =
            value->kind == SERVER_VALUE_OBJECT || (value->kind == SERVER_VALUE_LIST && value->count == 1);
        if (is_wrapper && depth < ENVELOPE_DEPTH_MAX) {
            expand(values, value, depth + 1);
        } else if (value->kind == SERVER_VALUE_TEXT && sim_bytes_have_at(value->text, 0, "eyJ")) {
            (void)server_json_read(values, decode_base64(values, value->text), value);
        } else if (value->kind == SERVER_VALUE_TEXT) {
            (void)server_json_read(values, value->text, value);
        }
    }
}

void server_json_expand(struct server_values *values, struct server_value *root)
{
    expand(values, root, 1);
}
