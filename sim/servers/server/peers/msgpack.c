/* Splits MessagePack into tokens, and converts them to values. Nothing is allocated for a length, because the bytes may
 * be no MessagePack at all. msgpack-c does allocate, and conda-forge has no other library. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/peers/formats.h"

#include <assert.h>

enum kind { INVALID, IGNORED, BOOLEAN, UNSIGNED, SIGNED, TEXT, EXTENSION, ARRAY, MAP };

struct token {
    enum kind kind;
    uint64_t number; /* A value, a length in bytes, or a count of elements. */
    struct base_bytes content;
};

/* The formats whose first byte is from `first` to `last`. A big-endian number follows, of `size` bytes for the first
 * format and twice as many for each next one. If `size` is 0, the first byte's distance from `first` is the number. */
static const struct format {
    uint8_t first, last, size;
    enum kind kind;
} formats[] = {
    {0x00, 0x7f, 0, UNSIGNED},  {0x80, 0x8f, 0, MAP},     {0x90, 0x9f, 0, ARRAY},    {0xa0, 0xbf, 0, TEXT},
    {0xc0, 0xc0, 0, IGNORED},   {0xc1, 0xc1, 0, INVALID}, {0xc2, 0xc3, 0, BOOLEAN},  {0xc4, 0xc6, 1, TEXT},
    {0xc7, 0xc9, 1, EXTENSION}, {0xca, 0xcb, 4, IGNORED}, {0xcc, 0xcf, 1, UNSIGNED}, {0xd0, 0xd3, 1, SIGNED},
    {0xd4, 0xd8, 0, EXTENSION}, {0xd9, 0xdb, 1, TEXT},    {0xdc, 0xdd, 2, ARRAY},    {0xde, 0xdf, 2, MAP},
    {0xe0, 0xff, 0, SIGNED},
};

static enum server_scan take_token(struct base_bytes *rest, struct token *token)
{
    if (rest->size == 0) {
        return SERVER_SCAN_MORE;
    }
    const struct format *format = formats;
    while (rest->data[0] > format->last) {
        format++;
    }
    if (format->kind == INVALID) {
        return SERVER_SCAN_MALFORMED;
    }

    unsigned distance = rest->data[0] - (unsigned)format->first;
    size_t number_size = format->size > 0 ? (size_t)format->size << distance : 0;
    size_t header_size =
        1 + number_size + (format->kind == EXTENSION); /* An extension's type precedes its data. */
    if (rest->size < header_size) {
        return SERVER_SCAN_MORE;
    }

    *token = (struct token){.kind = format->kind, .content.data = rest->data + header_size};
    if (number_size > 0) {
        bool is_negative = format->kind == SIGNED && rest->data[1] >= 0x80;
        token->number = is_negative ? UINT64_MAX : 0;
        for (size_t i = 1; i <= number_size; i++) {
            token->number = token->number << 8 | rest->data[i];
        }
    } else if (format->kind == SIGNED) {
        token->number = (uint64_t)(int8_t)rest->data[0];
    } else if (format->kind == EXTENSION) {
        token->number = UINT64_C(1) << distance;
    } else {
        token->number = distance;
    }

    if (token->kind == TEXT || token->kind == EXTENSION) {
        token->content.size = token->number;
    }
    if (token->content.size > SERVER_MESSAGE_BYTES_MAX) {
        return SERVER_SCAN_MALFORMED;
    }
    size_t size = header_size + token->content.size;
    if (rest->size < size) {
        return SERVER_SCAN_MORE;
    }

    *rest = (struct base_bytes){rest->data + size, rest->size - size};
    return SERVER_SCAN_COMPLETE;
}

enum server_scan server_msgpack_scan(struct server_msgpack_scanner *scanner, struct base_bytes bytes)
{
    assert(scanner->size <= bytes.size);
    if (scanner->size == 0) {
        scanner->open_count = 1;
    }

    while (scanner->open_count > 0) {
        struct base_bytes rest = {bytes.data + scanner->size, bytes.size - scanner->size};
        struct token token;
        enum server_scan scan = take_token(&rest, &token);
        if (scan != SERVER_SCAN_COMPLETE) {
            return scan;
        }

        scanner->size = bytes.size - rest.size;
        scanner->open_count--;
        if (token.kind == ARRAY) {
            scanner->open_count += token.number;
        } else if (token.kind == MAP) {
            scanner->open_count += 2 * token.number;
        }
        if (scanner->open_count > SERVER_MESSAGE_BYTES_MAX) {
            return SERVER_SCAN_MALFORMED;
        }
    }
    return SERVER_SCAN_COMPLETE;
}

static void convert(struct server_values *values, struct base_bytes *rest, uint32_t depth,
                    struct server_value *out);

/* The bytes of a key that is no string serve as its name. */
static struct server_value *add_field(struct server_values *values, struct base_bytes *rest,
                                      struct server_value *map)
{
    struct server_msgpack_scanner key = {0};
    enum server_scan scan = server_msgpack_scan(&key, *rest);
    assert(scan == SERVER_SCAN_COMPLETE);

    struct base_bytes name = {rest->data, key.size};
    struct base_bytes unread = name;
    struct token token;
    if (take_token(&unread, &token) == SERVER_SCAN_COMPLETE && token.content.size > 0) {
        name = token.content;
    }

    *rest = (struct base_bytes){rest->data + key.size, rest->size - key.size};
    return server_value_add_named(values, map, name);
}

static void convert_scalar(const struct token *token, struct server_value *out)
{
    if (token->kind == TEXT || token->kind == EXTENSION) {
        server_value_set_text(out, token->content);
    } else if (token->kind != IGNORED) {
        out->kind = token->kind == BOOLEAN ? SERVER_VALUE_FLAG : SERVER_VALUE_NUMBER;
        out->number = (int64_t)token->number;
    }
}

/* The scanner has accepted these bytes. */
static void convert(struct server_values *values, struct base_bytes *rest, uint32_t depth,
                    struct server_value *out)
{
    struct token token;
    enum server_scan scan = take_token(rest, &token);
    assert(scan == SERVER_SCAN_COMPLETE);
    values->is_full |= depth > SERVER_VALUE_DEPTH_MAX;

    if (token.kind == ARRAY) {
        out->kind = SERVER_VALUE_LIST;
        for (uint64_t slot = 0; slot < token.number && !values->is_full; slot++) {
            convert(values, rest, depth + 1, server_value_add(values, out));
        }
    } else if (token.kind == MAP) {
        out->kind = SERVER_VALUE_OBJECT;
        for (uint64_t slot = 0; slot < token.number && !values->is_full; slot++) {
            convert(values, rest, depth + 1, add_field(values, rest, out));
        }
    } else {
        convert_scalar(&token, out);
    }
}

bool server_msgpack_read(struct server_values *values, struct base_bytes bytes, struct server_value *out)
{
    struct server_msgpack_scanner scanner = {0};
    if (server_msgpack_scan(&scanner, bytes) != SERVER_SCAN_COMPLETE || scanner.size != bytes.size) {
        return false;
    }

    convert(values, &bytes, 0, out);
    return true;
}
