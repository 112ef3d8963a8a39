/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/value.h"

#include "sim/base/utf8.h"
#include "sim/check/table.h"

#include <stdlib.h>
#include <string.h>

static uint32_t hex_of(const uint8_t *at)
{
    uint32_t number = 0;
    for (size_t i = 0; i < 4; i++) {
        uint8_t c = at[i];
        uint32_t digit = c >= '0' && c <= '9'   ? (uint32_t)(c - '0')
                         : c >= 'a' && c <= 'f' ? (uint32_t)(c - 'a' + 10)
                         : c >= 'A' && c <= 'F' ? (uint32_t)(c - 'A' + 10)
                                                : UINT32_MAX;
        if (digit == UINT32_MAX) {
            return UINT32_MAX;
        }
        number = number << 4 | digit;
    }
    return number;
}

/* Decodes the escape at a backslash. Returns the bytes consumed, at most `left`. */
static size_t unescape(const uint8_t *at, size_t left, char *out, size_t *size)
{
    static const char letters[] = "n\nt\tr\rb\bf\f";
    uint32_t code = left >= 6 && at[1] == 'u' ? hex_of(at + 2) : UINT32_MAX;
    if (code != UINT32_MAX) {
        uint32_t low = left >= 12 && at[6] == '\\' && at[7] == 'u' ? hex_of(at + 8) : UINT32_MAX;
        bool is_pair = code >= 0xd800 && code < 0xdc00 && low >= 0xdc00 && low < 0xe000;
        *size +=
            check_utf8_put(out + *size, is_pair ? 0x10000 + ((code - 0xd800) << 10) + (low - 0xdc00) : code);
        return is_pair ? 12 : 6;
    }
    if (left < 2) {
        out[(*size)++] = '\\';
        return 1;
    }
    char c = (char)at[1];
    for (size_t i = 0; i < sizeof letters - 1; i += 2) {
        if (c == letters[i]) {
            c = letters[i + 1];
            break;
        }
    }
    out[(*size)++] = c;
    return 2;
}

/* White space, commas and JSON's colons are only separators. */
static size_t squeeze(struct base_bytes text, char *out)
{
    size_t size = 0;
    bool is_text = false;
    bool is_apart = false;
    for (size_t at = 0; at < text.size; at++) {
        char c = (char)text.data[at];
        if (!is_text && memchr(" \t\r\n,", c, 5)) {
            is_apart = true;
            continue;
        }
        bool is_bracket = memchr("[](){}", c, 6) != NULL;
        if (is_apart && !is_bracket && size > 0 && !memchr("[({", out[size - 1], 3)) {
            out[size++] = ' ';
        }
        is_apart = false;
        out[size++] = c;
        if (is_text && c == '\\' && at + 1 < text.size) {
            out[size++] = (char)text.data[++at];
        } else if (c == '"') {
            is_text = !is_text;
        }
    }
    return size;
}

void check_value_buffer_release(struct check_value_buffer *buffer)
{
    free(buffer->bytes);
    *buffer = (struct check_value_buffer){0};
}

struct base_bytes check_value_text(struct check_value_buffer *buffer, const struct check_datum *datum)
{
    bool is_list = datum->kind == CHECK_DATUM_LIST || datum->kind == CHECK_DATUM_MAP;
    if (!is_list && (datum->kind != CHECK_DATUM_TEXT || datum->text.size == 0 ||
                     !memchr(datum->text.data, '\\', datum->text.size))) {
        return datum->text;
    }
    if (buffer->capacity < 2 * datum->text.size + 8) {
        buffer->capacity = 2 * datum->text.size + 8;
        buffer->bytes = check_resize(buffer->bytes, buffer->capacity, 1);
    }
    char *out = buffer->bytes;
    size_t size = 0;
    if (is_list) {
        size = squeeze(datum->text, out);
    }
    for (size_t at = 0; at < datum->text.size && !is_list;) {
        if (datum->text.data[at] == '\\') {
            at += unescape(datum->text.data + at, datum->text.size - at, out, &size);
        } else {
            out[size++] = (char)datum->text.data[at++];
        }
    }
    return (struct base_bytes){.data = (const uint8_t *)out, .size = size};
}

/* --- identity --- */

struct part {
    const char *text;
    size_t size;
};

static int compare_parts(const void *a, const void *b)
{
    const struct part *left = a;
    const struct part *right = b;
    int order = memcmp(left->text, right->text, left->size < right->size ? left->size : right->size);
    return order != 0 ? order : (left->size > right->size) - (left->size < right->size);
}

static char *reserve(struct check_value_buffer *buffer, size_t used, size_t more)
{
    if (buffer->capacity < used + more) {
        buffer->capacity = 2 * buffer->capacity + more;
        buffer->bytes = check_resize(buffer->bytes, buffer->capacity, 1);
    }
    return buffer->bytes + used;
}

static size_t add_scalar(struct check_value_buffer *buffer, size_t used, const struct check_datum *datum)
{
    bool is_text = datum->kind == CHECK_DATUM_TEXT;
    char *out = reserve(buffer, used, 2 * datum->text.size + 8);
    size_t size = 0;
    if (is_text) {
        out[size++] = '"';
    }
    for (size_t at = 0; at < datum->text.size;) {
        if (is_text && datum->text.data[at] == '\\') {
            at += unescape(datum->text.data + at, datum->text.size - at, out, &size);
        } else {
            out[size++] = (char)datum->text.data[at++];
        }
    }
    out[size++] = is_text ? '"' : ' ';
    return used + size;
}

static size_t add_datum(struct check_value_buffer *buffer, size_t used, const struct check_data *data,
                        const struct check_datum *datum);

/* Sorts the parts after `used` bytewise; `sizes` has their lengths. */
static void sort_parts(char *text, size_t size, const size_t *sizes, uint32_t count)
{
    struct part *parts = check_resize(NULL, count, sizeof *parts);
    char *copy = check_resize(NULL, size, 1);
    memcpy(copy, text, size);
    size_t from = 0;
    for (uint32_t i = 0; i < count; i++) {
        parts[i] = (struct part){.text = copy + from, .size = sizes[i]};
        from += sizes[i];
    }
    qsort(parts, count, sizeof *parts, compare_parts);
    for (uint32_t i = 0; i < count; i++) {
        memcpy(text, parts[i].text, parts[i].size);
        text += parts[i].size;
    }
    free(copy);
    free(parts);
}

static size_t add_parts(struct check_value_buffer *buffer, size_t used, const struct check_data *data,
                        const struct check_datum *datum)
{
    bool is_map = datum->kind == CHECK_DATUM_MAP;
    bool is_unordered = datum->text.data[0] == '{';
    size_t *sizes = check_resize(NULL, datum->count + 1, sizeof *sizes);
    uint32_t count = 0;
    *reserve(buffer, used, 1) = is_map ? 'm' : is_unordered ? 's' : '[';
    size_t begin = ++used;
    for (uint32_t at = datum->first; at != CHECK_DATUM_NONE; at = data->all[at].next) {
        size_t from = used;
        used = add_datum(buffer, used, data, &data->all[at]);
        if (is_map) { /* A name and its value are one part. */
            at = data->all[at].next;
            used = add_datum(buffer, used, data, &data->all[at]);
        }
        sizes[count++] = used - from;
    }
    if (is_unordered && count > 1) {
        sort_parts(buffer->bytes + begin, used - begin, sizes, count);
    }
    free(sizes);
    *reserve(buffer, used, 1) = ']';
    return used + 1;
}

static size_t add_datum(struct check_value_buffer *buffer, size_t used, const struct check_data *data,
                        const struct check_datum *datum)
{
    bool is_list = datum->kind == CHECK_DATUM_LIST || datum->kind == CHECK_DATUM_MAP;
    return is_list ? add_parts(buffer, used, data, datum) : add_scalar(buffer, used, datum);
}

struct base_bytes check_value_identity(struct check_value_buffer *buffer, const struct check_data *data,
                                       const struct check_datum *datum)
{
    bool is_list = datum->kind == CHECK_DATUM_LIST || datum->kind == CHECK_DATUM_MAP;
    if (!is_list || !memchr(datum->text.data, '{', datum->text.size)) {
        return check_value_text(buffer, datum);
    }
    size_t size = add_datum(buffer, 0, data, datum);
    return (struct base_bytes){.data = (const uint8_t *)buffer->bytes, .size = size};
}

struct base_bytes check_value_type_tag(enum check_datum_kind kind)
{
    /* 0xff does not occur in UTF-8. */
    return base_bytes_of(kind == CHECK_DATUM_TEXT ? "" : kind == CHECK_DATUM_NUMBER ? "\xff#" : "\xff:");
}

bool check_value_is_stored(const struct check_datum *datum)
{
    static const char *const acknowledgements[] = {"", "ok", "OK", "Ok", "true", "success"};
    if (!datum || datum->kind == CHECK_DATUM_NIL) {
        return false;
    }
    for (size_t i = 0; i < sizeof acknowledgements / sizeof acknowledgements[0]; i++) {
        if (base_bytes_equal(datum->text, base_bytes_of(acknowledgements[i]))) {
            return false;
        }
    }
    return true;
}
