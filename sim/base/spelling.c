/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/spelling.h"

#include "sim/base/memory.h"

#include <assert.h>
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    FORKS_MAX = 12,         /* Only a percent sign and a backslash can be read in two ways. */
    ESCAPED_BYTES_MAX = 12, /* For one byte of a value, inside the outermost escapes. */
    FIRST_SUPPLEMENTARY = 0x10000
};

/* Compares hexadecimal digits in either case. Returns the size of `escape` if the text begins with it, or 0. */
static size_t escape_size(struct base_bytes text, const char *escape)
{
    size_t size = strlen(escape);
    if (size > text.size) {
        return 0;
    }

    for (size_t slot = 0; slot < size; slot++) {
        bool is_digit_in_other_case = isxdigit(text.data[slot]) && tolower(text.data[slot]) == escape[slot];
        if (text.data[slot] != (uint8_t)escape[slot] && !is_digit_in_other_case) {
            return 0;
        }
    }
    return size;
}

/* Reads the UTF-8 character with which the value begins. Returns its size, or 0 if there is none. */
static size_t read_character(struct base_bytes value, uint32_t *code)
{
    uint8_t lead = value.data[0];
    *code = lead;
    if (lead < 0x80) {
        return 1;
    }

    size_t size = 2 + (size_t)(lead >= 0xe0) + (size_t)(lead >= 0xf0);
    if (lead < 0xc2 || size > value.size) {
        return 0;
    }
    *code = lead & (0x7fU >> size);
    for (size_t slot = 1; slot < size; slot++) {
        *code = *code << 6 | (value.data[slot] & 0x3fU);
    }
    return size;
}

/* JSON's \uXXXX, or a pair of them. */
static struct sim_spelled read_unicode_escape(struct base_bytes text, struct base_bytes value)
{
    uint32_t code = 0;
    size_t size = read_character(value, &code);
    if (size == 0) {
        return (struct sim_spelled){0};
    }

    char escape[24];
    if (code < FIRST_SUPPLEMENTARY) {
        (void)snprintf(escape, sizeof escape, "\\u%04x", (unsigned)code);
    } else {
        unsigned rest = code - FIRST_SUPPLEMENTARY;
        (void)snprintf(escape, sizeof escape, "\\u%04x\\u%04x", 0xd800 + (rest >> 10),
                       0xdc00 + (rest & 0x3ff));
    }
    return (struct sim_spelled){size, escape_size(text, escape)};
}

static size_t backslash_escape_size(struct base_bytes text, uint8_t byte)
{
    bool is_quoted = ispunct(byte) && text.size >= 2 && text.data[1] == byte;
    bool is_named =
        text.size >= 2 && ((byte == '\b' && text.data[1] == 'b') || (byte == '\f' && text.data[1] == 'f'));
    if (is_quoted || is_named) {
        return 2;
    }

    char escape[8];
    (void)snprintf(escape, sizeof escape, "\\x%02x", byte);
    return escape_size(text, escape);
}

/* The escape with which the text begins, if it stands for the start of the value. Otherwise `text_size` is 0. */
static struct sim_spelled read_escape(struct base_bytes text, struct base_bytes value)
{
    uint8_t byte = value.data[0];
    struct sim_spelled step = {.value_size = 1};
    if (text.data[0] == '+' && byte == ' ') {
        step.text_size = 1;
    } else if (text.data[0] == '%') {
        char escape[8];
        (void)snprintf(escape, sizeof escape, "%%%02x", byte);
        step.text_size = escape_size(text, escape);
    } else if (text.data[0] == '\\') {
        step.text_size = backslash_escape_size(text, byte);
        if (step.text_size == 0) {
            step = read_unicode_escape(text, value);
        }
    }
    return step;
}

static struct base_bytes after(struct base_bytes bytes, size_t size)
{
    assert(size <= bytes.size);
    return (struct base_bytes){bytes.data + size, bytes.size - size};
}

static struct sim_spelled sum(struct sim_spelled a, struct sim_spelled b)
{
    return (struct sim_spelled){a.value_size + b.value_size, a.text_size + b.text_size};
}

static struct sim_spelled match_from(struct base_bytes text, struct base_bytes value, struct sim_spelled done,
                                     int forks_left)
{
    const struct sim_spelled literal = {1, 1};
    while (done.value_size < value.size && done.text_size < text.size) {
        bool is_literal = text.data[done.text_size] == value.data[done.value_size];
        struct sim_spelled escape = read_escape(after(text, done.text_size), after(value, done.value_size));

        if (escape.text_size > 0 && is_literal && forks_left > 0) {
            struct sim_spelled escaped = match_from(text, value, sum(done, escape), forks_left - 1);
            if (escaped.value_size == value.size) {
                return escaped;
            }
            struct sim_spelled plain = match_from(text, value, sum(done, literal), forks_left - 1);
            if (plain.value_size > escaped.value_size) {
                return plain;
            }
            return escaped;
        }

        if (escape.text_size > 0) {
            done = sum(done, escape);
        } else if (is_literal) {
            done = sum(done, literal);
        } else {
            break;
        }
    }
    return done;
}

static struct sim_spelled match_once(struct base_bytes text, struct base_bytes value)
{
    struct sim_spelled spelled = match_from(text, value, (struct sim_spelled){0}, FORKS_MAX);
    bool is_verbatim = text.size >= value.size && memcmp(text.data, value.data, value.size) == 0;
    if (spelled.value_size < value.size && is_verbatim) {
        return (struct sim_spelled){value.size, value.size};
    }
    return spelled;
}

/* --- escapes of escapes, as in JSON inside a JSON log --- */

/* Reads one byte of a text in which `mark` begins each escape. Returns how many bytes it takes. */
static size_t decode_byte(struct base_bytes text, uint8_t mark, uint8_t *out)
{
    *out = text.data[0];
    if (text.data[0] != mark || text.size < 2) {
        return 1;
    }
    if (mark == '\\' && ispunct(text.data[1])) {
        *out = text.data[1];
        return 2;
    }
    if (mark == '%' && text.size >= 3 && isxdigit(text.data[1]) && isxdigit(text.data[2])) {
        const char digits[] = {(char)text.data[1], (char)text.data[2], '\0'};
        *out = (uint8_t)strtoul(digits, NULL, 16);
        return 3;
    }
    return 1;
}

static struct sim_spelled match_layers(struct base_bytes text, struct base_bytes value, int layers_left);

/* Undoes the outer escapes, and matches what is left. */
static struct sim_spelled match_inside(struct base_bytes text, struct base_bytes value, uint8_t mark,
                                       int layers_left)
{
    size_t capacity = ESCAPED_BYTES_MAX * value.size;
    uint8_t *inner = sim_allocate(capacity);
    size_t inner_size = 0;
    for (size_t at = 0; at < text.size && inner_size < capacity;) {
        at += decode_byte(after(text, at), mark, &inner[inner_size++]);
    }

    struct sim_spelled spelled = match_layers((struct base_bytes){inner, inner_size}, value, layers_left);
    size_t text_size = 0;
    for (size_t slot = 0; slot < spelled.text_size; slot++) {
        text_size += decode_byte(after(text, text_size), mark, inner);
    }
    free(inner);
    return (struct sim_spelled){spelled.value_size, text_size};
}

static struct sim_spelled match_layers(struct base_bytes text, struct base_bytes value, int layers_left)
{
    struct sim_spelled spelled = match_once(text, value);
    if (spelled.value_size == value.size || layers_left == 0) {
        return spelled;
    }

    /* Only a byte that encoders escape can have been escaped twice. */
    bool has_escape = spelled.text_size > spelled.value_size;
    bool stops_at_escape = spelled.text_size < text.size &&
                           sim_spelling_is_escape(text.data[spelled.text_size]) &&
                           !isalnum(value.data[spelled.value_size]);
    bool follows_mark = spelled.value_size > 0 && sim_spelling_is_escape(value.data[spelled.value_size - 1]);
    for (const char *mark = "%\\"; *mark != '\0' && (has_escape || stops_at_escape || follows_mark); mark++) {
        struct sim_spelled inside = match_inside(text, value, (uint8_t)*mark, layers_left - 1);
        if (inside.value_size > spelled.value_size) {
            spelled = inside;
        }
    }
    return spelled;
}

struct sim_spelled sim_spelling_match(struct base_bytes text, struct base_bytes value)
{
    return match_layers(text, value, 2);
}

bool sim_spelling_is_escape(uint8_t byte)
{
    return byte == '%' || byte == '\\' || byte == '+';
}

size_t sim_spelling_unfinished_size(struct base_bytes text)
{
    if (text.size == 0 || (text.data[0] != '%' && text.data[0] != '\\')) {
        return 0;
    }

    size_t size = 1;
    size_t size_max = 2;
    if (text.data[0] == '\\' && text.size > 1 && (text.data[1] == 'u' || text.data[1] == 'x')) {
        size = 2;
        size_max = 5;
    }
    while (size < text.size && size < size_max && isxdigit(text.data[size])) {
        size++;
    }
    return size;
}
