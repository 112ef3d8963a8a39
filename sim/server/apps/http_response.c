/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/server/apps/http_response.h"

#include "sim/server/buffer.h"

#include <ctype.h>

struct framing {
    bool is_chunked;
    bool has_length;
    uint64_t length;
};

static struct base_bytes take(struct base_bytes *rest, size_t size)
{
    struct base_bytes taken = {rest->data, size};
    *rest = (struct base_bytes){rest->data + size, rest->size - size};
    return taken;
}

static struct base_bytes trimmed(struct base_bytes text)
{
    while (text.size > 0 && isspace(text.data[0])) {
        (void)take(&text, 1);
    }
    while (text.size > 0 && isspace(text.data[text.size - 1])) {
        text.size--;
    }
    return text;
}

static bool take_line(struct base_bytes *rest, struct base_bytes *line)
{
    const uint8_t *end = rest->size > 0 ? memchr(rest->data, '\n', rest->size) : NULL;
    if (end) {
        *line = trimmed(take(rest, (size_t)(end - rest->data) + 1));
    }
    return end != NULL;
}

/* Reads 1 to 12 digits, so that the number cannot overflow. */
static bool take_number(struct base_bytes *text, unsigned base, uint64_t *out)
{
    size_t count = 0;
    *out = 0;
    for (; text->size > 0 && (base == 16 ? isxdigit(text->data[0]) : isdigit(text->data[0])); count++) {
        int digit = tolower(take(text, 1).data[0]);
        *out = *out * base + (uint64_t)(isdigit(digit) ? digit - '0' : digit - 'a' + 10);
    }
    return count >= 1 && count <= 12;
}

static bool is_word(struct base_bytes text, const char *word)
{
    size_t i = 0;
    while (i < text.size && word[i] != '\0' && tolower(text.data[i]) == word[i]) {
        i++;
    }
    return i == text.size && word[i] == '\0';
}

static bool read_status(struct base_bytes line, int *out)
{
    uint64_t status = 0;
    if (line.size < strlen("HTTP/1.1 200") || memcmp(line.data, "HTTP/1.", strlen("HTTP/1.")) != 0) {
        return false;
    }
    (void)take(&line, strlen("HTTP/1.1 "));
    bool is_good = take_number(&line, 10, &status) && status >= 100 && status <= 999;
    *out = is_good ? (int)status : 0;
    return is_good;
}

static bool read_header(struct base_bytes line, struct framing *framing, struct base_buffer *headers)
{
    const uint8_t *colon = memchr(line.data, ':', line.size);
    if (!colon) {
        return false;
    }
    struct base_bytes name = take(&line, (size_t)(colon - line.data));
    (void)take(&line, 1);
    struct base_bytes value = trimmed(line);
    for (size_t i = 0; i < name.size; i++) {
        base_put_u8(headers, (uint8_t)tolower(name.data[i]));
    }
    server_buffer_add(headers, base_bytes_of(": "));
    server_buffer_add(headers, value);
    base_put_u8(headers, '\n');
    framing->is_chunked |= is_word(name, "transfer-encoding") && is_word(value, "chunked");
    if (is_word(name, "content-length")) {
        framing->has_length = true;
        return take_number(&value, 10, &framing->length) && value.size == 0;
    }
    return true;
}

static enum server_http_state read_head(struct base_bytes *rest, struct framing *framing,
                                        struct server_http_response *out)
{
    struct base_bytes line;
    *framing = (struct framing){0};
    base_buffer_reset(&out->headers);
    if (!take_line(rest, &line)) {
        return SERVER_HTTP_INCOMPLETE;
    }
    bool is_good = read_status(line, &out->status);
    while (is_good && take_line(rest, &line)) {
        if (line.size == 0) {
            return SERVER_HTTP_COMPLETE;
        }
        is_good = read_header(line, framing, &out->headers);
    }
    return is_good ? SERVER_HTTP_INCOMPLETE : SERVER_HTTP_MALFORMED;
}

/* `body` is NULL to only look for the end. Trailers are ignored. */
static enum server_http_state read_chunks(struct base_bytes rest, struct base_buffer *body)
{
    struct base_bytes line;
    for (uint64_t size = 0; take_line(&rest, &line);) {
        if (!take_number(&line, 16, &size)) {
            return SERVER_HTTP_MALFORMED;
        }
        if (size == 0 || size > rest.size) {
            return size == 0 ? SERVER_HTTP_COMPLETE : SERVER_HTTP_INCOMPLETE;
        }
        struct base_bytes chunk = take(&rest, size);
        if (body) {
            server_buffer_add(body, chunk);
        }
        if (!take_line(&rest, &line)) {
            break;
        }
        if (line.size > 0) {
            return SERVER_HTTP_MALFORMED;
        }
    }
    return SERVER_HTTP_INCOMPLETE;
}

enum server_http_state server_http_parse(struct base_bytes bytes, bool has_ended, bool is_for_head,
                                         struct server_http_response *out)
{
    struct framing framing;
    enum server_http_state state;
    base_buffer_reset(&out->body);
    do {
        state = read_head(&bytes, &framing, out);
    } while (state == SERVER_HTTP_COMPLETE && out->status < 200);
    if (state != SERVER_HTTP_COMPLETE || is_for_head || out->status == 204 || out->status == 304) {
        return state;
    }
    if (framing.is_chunked) {
        state = read_chunks(bytes, NULL);
        return state == SERVER_HTTP_COMPLETE ? read_chunks(bytes, &out->body) : state;
    }
    if (framing.has_length ? bytes.size < framing.length : !has_ended) {
        return SERVER_HTTP_INCOMPLETE;
    }
    bytes.size = framing.has_length ? framing.length : bytes.size;
    server_buffer_add(&out->body, bytes);
    return SERVER_HTTP_COMPLETE;
}
