/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/guest/process/json.h"
#include "sim/base/base64.h"

#include <string.h>

struct reader {
    const char *begin, *at, *end;
    const char *error;
};

static void fail(struct reader *reader, const char *error)
{
    if (!reader->error) {
        reader->error = error;
    }
}

static char peek(struct reader *reader)
{
    while (reader->at < reader->end && strchr(" \t\r\n", *reader->at) && *reader->at != '\0') {
        reader->at++;
    }
    return reader->at < reader->end ? *reader->at : '\0';
}

static void skip_string(struct reader *reader)
{
    reader->at++;
    while (reader->at < reader->end && *reader->at != '"') {
        if ((unsigned char)*reader->at < ' ') {
            fail(reader, "a control character within a string");
            return;
        }
        reader->at += *reader->at == '\\' && reader->end - reader->at > 1 ? 2 : 1;
    }
    if (reader->at >= reader->end) {
        fail(reader, "an unterminated string");
        return;
    }
    reader->at++;
}

static void skip_word(struct reader *reader, const char *word)
{
    size_t size = strlen(word);
    if ((size_t)(reader->end - reader->at) < size || memcmp(reader->at, word, size) != 0) {
        fail(reader, "an invalid literal");
        return;
    }
    reader->at += size;
}

static void skip_number(struct reader *reader)
{
    const char *begin = reader->at;
    while (reader->at < reader->end && *reader->at != '\0' && strchr("+-.eE0123456789", *reader->at)) {
        reader->at++;
    }
    if (reader->at == begin) {
        fail(reader, "no value");
    }
}

/* GUEST_JSON_DEPTH_MAX bounds the recursion. */
static void skip_value(struct reader *reader, uint32_t depth) // NOLINT(misc-no-recursion)
{
    char first = peek(reader);
    if (depth > GUEST_JSON_DEPTH_MAX) {
        fail(reader, "more than 200 levels of nesting");
    } else if (first == '"') {
        skip_string(reader);
    } else if (first == 't' || first == 'f' || first == 'n') {
        skip_word(reader, first == 't' ? "true" : first == 'f' ? "false" : "null");
    } else if (first != '{' && first != '[') {
        skip_number(reader);
    } else {
        char last = first == '{' ? '}' : ']';
        reader->at++;
        bool is_first = true;
        while (!reader->error && peek(reader) != last) {
            if (!is_first && *reader->at++ != ',') {
                fail(reader, "no comma between two values");
            }
            is_first = false;
            if (!reader->error && first == '{') {
                if (peek(reader) != '"') {
                    fail(reader, "a field without a name");
                    return;
                }
                skip_string(reader);
                if (peek(reader) != ':') {
                    fail(reader, "no colon after a field name");
                    return;
                }
                reader->at++;
            }
            if (!reader->error) {
                skip_value(reader, depth + 1);
            }
        }
        reader->at += !reader->error;
    }
}

static struct guest_json value_at(struct reader *reader)
{
    static const char firsts[] = "nft\"[{";
    static const enum guest_json_type types[] = {GUEST_JSON_NULL,   GUEST_JSON_FALSE, GUEST_JSON_TRUE,
                                                 GUEST_JSON_STRING, GUEST_JSON_ARRAY, GUEST_JSON_OBJECT};
    char first = peek(reader);
    const char *known = first == '\0' ? NULL : strchr(firsts, first);
    const char *begin = reader->at;
    skip_value(reader, 0);
    return (struct guest_json){.type = known ? types[known - firsts] : GUEST_JSON_NUMBER,
                               .text = begin,
                               .size = (size_t)(reader->at - begin)};
}

const char *guest_json_read(const char *text, size_t size, struct guest_json *out, size_t *at)
{
    struct reader reader = {.begin = text, .at = text, .end = text + size};
    *out = value_at(&reader);
    if (!reader.error && peek(&reader) != '\0') {
        fail(&reader, "more than one value");
    }
    *at = (size_t)(reader.at - text);
    return reader.error;
}

struct guest_json_walk guest_json_begin(const struct guest_json *whole)
{
    bool has_parts = whole->type == GUEST_JSON_ARRAY || whole->type == GUEST_JSON_OBJECT;
    return (struct guest_json_walk){.at = has_parts ? whole->text + 1 : whole->text,
                                    .end = has_parts ? whole->text + whole->size - 1 : whole->text,
                                    .is_object = whole->type == GUEST_JSON_OBJECT};
}

bool guest_json_next(struct guest_json_walk *walk, struct guest_json *key, struct guest_json *value)
{
    struct reader reader = {.at = walk->at, .end = walk->end};
    if (peek(&reader) == ',') {
        reader.at++;
    }
    if (peek(&reader) == '\0') {
        return false;
    }
    if (walk->is_object) {
        *key = value_at(&reader);
        key->text++;
        key->size -= 2;
        (void)peek(&reader);
        reader.at++; /* The colon; the text is already validated. */
    }
    *value = value_at(&reader);
    walk->at = reader.at;
    return true;
}

bool guest_json_is(const struct guest_json *text, const char *word)
{
    const char *begin = text->text;
    size_t size = text->size;
    if (text->type == GUEST_JSON_STRING && size >= 2 && begin[0] == '"') {
        begin++;
        size -= 2;
    }
    return strlen(word) == size && memcmp(begin, word, size) == 0;
}

bool guest_json_u64(const struct guest_json *value, uint64_t *out)
{
    uint64_t number = 0;
    if (value->type != GUEST_JSON_NUMBER || value->size > 16) {
        return false;
    }
    for (size_t i = 0; i < value->size; i++) {
        if (value->text[i] < '0' || value->text[i] > '9') {
            return false;
        }
        number = number * 10 + (uint64_t)(value->text[i] - '0');
    }
    *out = number;
    return number <= UINT64_C(1) << 53;
}

void guest_json_print(const struct guest_json *value, char *out, size_t size)
{
    const char *at = value->text;
    const char *end = at + value->size;
    if (value->type == GUEST_JSON_STRING) {
        at++;
        end--;
    }
    size_t used = 0;
    for (; at < end && used + 1 < size; at++) {
        at += *at == '\\' && end - at > 1;
        out[used++] = *at;
    }
    out[used] = '\0';
}

void guest_json_put_base64(struct base_buffer *out, const void *bytes, size_t size)
{
    base_put_u8(out, '"');
    sim_base64_encode((struct base_bytes){bytes, size},
                      (char *)base_buffer_extend(out, SIM_BASE64_SIZE(size)));
    base_put_u8(out, '"');
}

bool guest_json_get_base64(const struct guest_json *value, struct base_buffer *out)
{
    if (value->type != GUEST_JSON_STRING) {
        return false;
    }
    const struct base_bytes text = {(const uint8_t *)value->text + 1, value->size - 2};
    size_t size = sim_base64_decode(text, base_buffer_extend(out, text.size));
    out->size -= text.size;
    if (size == SIZE_MAX) {
        return false;
    }
    out->size += size;
    return true;
}
