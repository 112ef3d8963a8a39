/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/datum.h"

#include "sim/base/encoding.h"
#include "sim/base/utf8.h"
#include "sim/check/table.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { FOUND_MAX = 40, UNIQUE_NAMES_MAX = 64 };

void check_data_release(struct check_data *data)
{
    free(data->all);
    *data = (struct check_data){0};
}

bool check_data_refuse(struct check_data *data, struct base_bytes found, const char *expected)
{
    char text[4 * FOUND_MAX + 1];
    size_t size =
        check_utf8_print(text, sizeof text, found.data, found.size < FOUND_MAX ? found.size : FOUND_MAX);
    (void)snprintf(data->error, sizeof data->error, "found \"%.*s\", expected %s",
                   (int)(size < FOUND_MAX + 20 ? size : FOUND_MAX + 20), text, expected);
    return false;
}

bool check_data_refuse_here(struct check_data *data, const char *expected)
{
    struct base_bytes found = {.data = (const uint8_t *)data->bytes + data->at};
    while (found.size < data->end - data->at && found.size < FOUND_MAX && found.data[found.size] != '\n' &&
           found.data[found.size] != '\r') {
        found.size++;
    }
    return check_data_refuse(data, data->at == data->end ? base_bytes_of("the end") : found, expected);
}

int check_data_peek(const struct check_data *data)
{
    return data->at < data->end ? (unsigned char)data->bytes[data->at] : -1;
}

static int peek_next(const struct check_data *data)
{
    return data->at + 1 < data->end ? (unsigned char)data->bytes[data->at + 1] : -1;
}

static bool is_space(int c)
{
    return c == ' ' || c == '\t' || c == '\r' || c == '\n' || c == ',';
}

void check_data_skip(struct check_data *data)
{
    for (;; data->at++) {
        int c = check_data_peek(data);
        if (c == ';') {
            while (check_data_peek(data) >= 0 && check_data_peek(data) != '\n') {
                data->at++;
            }
            c = check_data_peek(data);
        }
        data->line += c == '\n';
        if (c == 0xef && sim_encoding_mark_size(data->bytes + data->at, data->end - data->at) > 0) {
            data->at += 2; /* Concatenated files may have a byte-order mark anywhere. */
        } else if (!is_space(c)) {
            return;
        }
    }
}

/* Most values are followed by one space or none, so this avoids a call. */
static inline void skip(struct check_data *data)
{
    data->at += check_data_peek(data) == ',';
    data->at += check_data_peek(data) == ' ';
    int c = check_data_peek(data);
    if (c <= ' ' || c == ',' || c == ';' || c == 0xef) {
        check_data_skip(data);
    }
}

/* A word ends at the first delimiter. */
static inline bool is_word(int c)
{
    static const bool is_delimiter[256] = {
        [','] = true, [';'] = true, ['"'] = true, ['('] = true, [')'] = true,
        ['['] = true, [']'] = true, ['{'] = true, ['}'] = true, [':'] = true};
    return c > ' ' && !is_delimiter[c];
}

static struct base_bytes slice(const struct check_data *data, size_t from)
{
    return (struct base_bytes){.data = (const uint8_t *)data->bytes + from, .size = data->at - from};
}

static inline uint32_t add(struct check_data *data, enum check_datum_kind kind, uint32_t line)
{
    data->all = check_reserve(data->all, &data->capacity, data->count + 1, sizeof data->all[0]);
    data->all[data->count] =
        (struct check_datum){.kind = kind, .line = line, .first = CHECK_DATUM_NONE, .next = CHECK_DATUM_NONE};
    return data->count++;
}

static uint32_t read_text(struct check_data *data)
{
    uint32_t datum = add(data, CHECK_DATUM_TEXT, data->line);
    size_t from = ++data->at;
    while (check_data_peek(data) >= 0 && check_data_peek(data) != '"') {
        data->at += check_data_peek(data) == '\\' && data->at + 1 < data->end;
        data->line += check_data_peek(data) == '\n';
        data->at++;
    }
    if (check_data_peek(data) < 0) {
        (void)check_data_refuse_here(data, "the end of a string");
        return CHECK_DATUM_NONE;
    }
    data->all[datum].text = slice(data, from);
    data->at++;
    return datum;
}

static bool is_number(struct base_bytes text)
{
    size_t at = text.size > 1 && (text.data[0] == '-' || text.data[0] == '+');
    return text.size > at && text.data[at] >= '0' && text.data[at] <= '9';
}

/* 1, 1N, 1M and 1.0 are one number. */
static size_t plain_size(struct base_bytes text)
{
    size_t size = text.size - (text.data[text.size - 1] == 'N' || text.data[text.size - 1] == 'M');
    size_t at = size;
    while (at > 1 && text.data[at - 1] == '0') {
        at--;
    }
    return at > 1 && at < size && text.data[at - 1] == '.' ? at - 1 : size;
}

static uint32_t read_word(struct check_data *data)
{
    uint32_t datum = add(data, CHECK_DATUM_WORD, data->line);
    bool is_keyword = check_data_peek(data) == ':';
    while (check_data_peek(data) == ':') {
        data->at++;
    }
    size_t from = data->at;
    if (check_data_peek(data) == '\\' && data->at + 1 < data->end) {
        data->at += 2; /* An EDN character literal may contain a delimiter. */
    }
    const unsigned char *bytes = (const unsigned char *)data->bytes;
    size_t at = data->at;
    for (size_t end = data->end; at < end && is_word(bytes[at]);) {
        at++;
    }
    data->at = at;
    struct base_bytes text = slice(data, from);
    if (text.size == 0) {
        (void)check_data_refuse_here(data, "a value");
        return CHECK_DATUM_NONE;
    }
    if (!is_keyword && is_number(text)) {
        data->all[datum].kind = CHECK_DATUM_NUMBER;
        text.size = plain_size(text);
    } else if (!is_keyword && (base_bytes_equal(text, base_bytes_of("nil")) ||
                               base_bytes_equal(text, base_bytes_of("null")))) {
        data->all[datum].kind = CHECK_DATUM_NIL;
    }
    data->all[datum].text = text;
    return datum;
}

void check_data_skip_colon(struct check_data *data)
{
    size_t from = data->at;
    uint32_t line = data->line;
    skip(data);
    if (check_data_peek(data) == ':' && (data->at == from || !is_word(peek_next(data)))) {
        data->at++;
    } else {
        data->at = from;
        data->line = line;
    }
}

static uint32_t read_value(struct check_data *data, uint32_t depth);

/* Parsers disagree on which of a repeated name's values counts, and the other could be the anomaly. The search is
 * quadratic, so it covers only as many names as an event has fields. */
static bool check_unique_names(struct check_data *data, uint32_t map)
{
    const struct check_datum *all = data->all;
    uint64_t seen = 0; /* A filter that spares most names the search. */
    uint32_t name = all[map].first;
    for (uint32_t count = 0; name != CHECK_DATUM_NONE && count < UNIQUE_NAMES_MAX; count++) {
        struct base_bytes text = all[name].text;
        uint64_t bit = text.size > 0 ? UINT64_C(1) << (text.data[text.size / 2] + 7 * text.size) % 64 : 0;
        for (uint32_t other = all[map].first; (seen & bit) && other != name;
             other = all[all[other].next].next) {
            if (all[other].kind == all[name].kind && base_bytes_equal(all[other].text, text) &&
                !base_bytes_equal(all[all[other].next].text, all[all[name].next].text)) {
                data->line = all[name].line;
                return check_data_refuse(data, text, "that name only once in a map");
            }
        }
        seen |= bit;
        name = all[all[name].next].next;
    }
    return true;
}

static uint32_t read_list(struct check_data *data, bool is_set, uint32_t depth)
{
    int open = check_data_peek(data);
    int close = open == '[' ? ']' : open == '(' ? ')' : '}';
    bool is_map = open == '{' && !is_set;
    uint32_t list = add(data, is_map ? CHECK_DATUM_MAP : CHECK_DATUM_LIST, data->line);
    size_t from = data->at++;
    uint32_t last = CHECK_DATUM_NONE;
    for (;;) {
        skip(data);
        int c = check_data_peek(data);
        if (c == close) {
            if (is_map && data->all[list].count % 2 != 0) {
                (void)check_data_refuse_here(data, "a value");
                return CHECK_DATUM_NONE;
            }
            data->at++;
            data->all[list].text = slice(data, from);
            return !is_map || check_unique_names(data, list) ? list : CHECK_DATUM_NONE;
        }
        bool is_plain =
            (c == ':' || (c >= '0' && c <= '9')) && depth < CHECK_DEPTH_MAX && data->count < CHECK_DATA_MAX;
        uint32_t part = is_plain ? read_word(data) : read_value(data, depth + 1);
        if (part == CHECK_DATUM_NONE) {
            return part;
        }
        if (is_map && data->all[list].count % 2 == 0) {
            check_data_skip_colon(data);
        }
        *(last == CHECK_DATUM_NONE ? &data->all[list].first : &data->all[last].next) = part;
        last = part;
        data->all[list].count++;
    }
}

/* A hash introduces a set, a tagged value, a discarded value or an unreadable object (#<Name ...>). */
static uint32_t read_tagged(struct check_data *data, uint32_t depth)
{
    data->at++;
    int c = check_data_peek(data);
    if (c == '{') {
        return read_list(data, true, depth);
    }
    if (c == '<') {
        uint32_t object = add(data, CHECK_DATUM_WORD, data->line);
        size_t from = data->at;
        for (int open = 0; check_data_peek(data) >= 0 && check_data_peek(data) != '\n'; data->at++) {
            open += check_data_peek(data) == '<' ? 1 : check_data_peek(data) == '>' ? -1 : 0;
            if (open == 0) {
                data->at++;
                break;
            }
        }
        data->all[object].text = slice(data, from);
        return object;
    }
    bool is_passed = c == '_';
    while (!is_passed && (is_word(check_data_peek(data)) || check_data_peek(data) == ':')) {
        data->at++;
    }
    data->at += is_passed;
    uint32_t value = read_value(data, depth + 1);
    return value != CHECK_DATUM_NONE && is_passed ? read_value(data, depth + 1) : value;
}

static uint32_t read_value(struct check_data *data, uint32_t depth)
{
    skip(data);
    if (depth > CHECK_DEPTH_MAX) {
        (void)check_data_refuse_here(data, "at most 200 levels of nesting");
        return CHECK_DATUM_NONE;
    }
    if (data->count >= CHECK_DATA_MAX) {
        (void)check_data_refuse_here(data, "an event of less than four million values");
        return CHECK_DATUM_NONE;
    }
    switch (check_data_peek(data)) {
    case '"':
        return read_text(data);
    case '[':
    case '(':
    case '{':
        return read_list(data, false, depth);
    case '#':
        return read_tagged(data, depth);
    case '^': /* Metadata for the next value. */
        data->at++;
        return read_value(data, depth + 1) == CHECK_DATUM_NONE ? CHECK_DATUM_NONE
                                                               : read_value(data, depth + 1);
    default:
        return read_word(data);
    }
}

const struct check_datum *check_data_read(struct check_data *data)
{
    data->count = 0;
    uint32_t value = read_value(data, 0);
    return value == CHECK_DATUM_NONE ? NULL : &data->all[value];
}

const struct check_datum *check_datum_part(const struct check_data *data, const struct check_datum *list,
                                           uint32_t place)
{
    if (!list || (list->kind != CHECK_DATUM_LIST && list->kind != CHECK_DATUM_MAP) || place >= list->count) {
        return NULL;
    }
    uint32_t part = list->first;
    for (; place > 0; place--) {
        part = data->all[part].next;
    }
    return &data->all[part];
}
