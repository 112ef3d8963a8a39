/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/protocols/http_parser.h"

#include "sim/servers/server/protocols/buffer.h"

#include <assert.h>
#include <ctype.h>

#define NO_LENGTH UINT64_MAX
#define NUMBER_MAX (UINT64_C(1) << 48)

enum { HEAD_BYTES_MAX = 16 << 20 };

static struct base_bytes take(struct base_bytes *rest, size_t size)
{
    assert(size <= rest->size);
    struct base_bytes taken = {rest->data, size};
    *rest = (struct base_bytes){rest->data + size, rest->size - size};
    return taken;
}

/* The size of `text` if it has no such character. */
static size_t find(struct base_bytes text, char character)
{
    const uint8_t *at = text.size > 0 ? memchr(text.data, character, text.size) : NULL;
    return at ? (size_t)(at - text.data) : text.size;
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

static bool take_number(struct base_bytes *text, unsigned base, uint64_t *out)
{
    size_t size = text->size;
    *out = 0;
    while (text->size > 0 && *out < NUMBER_MAX &&
           (base == 16 ? isxdigit(text->data[0]) : isdigit(text->data[0]))) {
        int digit = tolower(take(text, 1).data[0]);
        *out = *out * base + (uint64_t)(isdigit(digit) ? digit - '0' : digit - 'a' + 10);
    }
    return text->size < size && *out < NUMBER_MAX;
}

/* `word` is in lower case, and the text in any. */
static bool contains(struct base_bytes text, const char *word)
{
    for (; text.size >= strlen(word); (void)take(&text, 1)) {
        size_t same = 0;
        while (word[same] != '\0' && tolower(text.data[same]) == word[same]) {
            same++;
        }
        if (word[same] == '\0') {
            return true;
        }
    }
    return false;
}

static bool is_word(struct base_bytes text, const char *word)
{
    return text.size == strlen(word) && contains(text, word);
}

static enum server_http_event refuse(struct server_http_parser *parser, const char *expected)
{
    parser->expected = expected;
    return SERVER_HTTP_MALFORMED;
}

static bool read_status(struct server_http_parser *parser, struct base_bytes line)
{
    uint64_t status = 0;
    if (line.size < strlen("HTTP/1.1 200") || memcmp(line.data, "HTTP/1.", strlen("HTTP/1.")) != 0) {
        return false;
    }
    (void)take(&line, strlen("HTTP/1.1 "));
    bool is_good = take_number(&line, 10, &status) && status >= 100 && status <= 999;
    parser->status = is_good ? (int)status : 0;
    return is_good;
}

static enum server_http_event read_first_line(struct server_http_parser *parser, struct base_bytes line)
{
    if (parser->input == SERVER_HTTP_REQUESTS && !contains(line, " http/1.")) {
        return refuse(parser, "an HTTP/1 request line");
    }
    if (parser->input != SERVER_HTTP_REQUESTS && !read_status(parser, line)) {
        return refuse(parser, "an HTTP/1 status line");
    }
    base_buffer_reset(&parser->first_line);
    base_buffer_reset(&parser->headers);
    server_buffer_add(&parser->first_line, line);
    parser->is_chunked = false;
    parser->left_bytes = NO_LENGTH;
    parser->state = SERVER_HTTP_AT_HEADER;
    return SERVER_HTTP_MORE;
}

/* RFC 9112 §6.3. */
static enum server_http_event end_head(struct server_http_parser *parser)
{
    bool is_request = parser->input == SERVER_HTTP_REQUESTS;
    if (!is_request && parser->status < 200) {
        parser->state = SERVER_HTTP_AT_START;
        return SERVER_HTTP_MORE;
    }
    if (parser->input == SERVER_HTTP_RESPONSES_TO_HEAD || parser->status == 204 || parser->status == 304 ||
        (is_request && !parser->is_chunked && parser->left_bytes == NO_LENGTH)) {
        parser->is_chunked = false;
        parser->left_bytes = 0;
    }
    parser->state = parser->is_chunked ? SERVER_HTTP_AT_CHUNK_SIZE : SERVER_HTTP_AT_BODY;
    return SERVER_HTTP_HEAD;
}

static enum server_http_event read_header(struct server_http_parser *parser, struct base_bytes line)
{
    if (find(line, ':') == line.size) {
        parser->has_flaw |= line.size > 0;
        return end_head(parser);
    }
    struct base_bytes name = take(&line, find(line, ':'));
    (void)take(&line, 1);
    struct base_bytes value = trimmed(line);
    for (size_t i = 0; i < name.size; i++) {
        base_put_u8(&parser->headers, (uint8_t)tolower(name.data[i]));
    }
    server_buffer_add(&parser->headers, base_bytes_of(": "));
    server_buffer_add(&parser->headers, value);
    base_put_u8(&parser->headers, '\n');
    parser->is_chunked |= is_word(name, "transfer-encoding") && contains(value, "chunked");
    if (is_word(name, "content-length") &&
        !(take_number(&value, 10, &parser->left_bytes) && value.size == 0)) {
        parser->has_flaw = true;
        parser->left_bytes = NO_LENGTH;
    }
    return SERVER_HTTP_MORE;
}

static enum server_http_event read_line(struct server_http_parser *parser, struct base_bytes line)
{
    assert(parser->state != SERVER_HTTP_AT_BODY);
    switch (parser->state) {
    case SERVER_HTTP_AT_START:
        return read_first_line(parser, line);
    case SERVER_HTTP_AT_HEADER:
        return read_header(parser, line);
    case SERVER_HTTP_AT_CHUNK_SIZE:
        if (!take_number(&line, 16, &parser->left_bytes)) {
            return refuse(parser, "the size of a chunk");
        }
        parser->state = parser->left_bytes > 0 ? SERVER_HTTP_AT_BODY : SERVER_HTTP_AT_TRAILER;
        return parser->left_bytes > 0 ? SERVER_HTTP_MORE : SERVER_HTTP_END;
    case SERVER_HTTP_AT_CHUNK_END:
        parser->has_flaw |= line.size > 0;
        parser->state = SERVER_HTTP_AT_CHUNK_SIZE;
        break;
    case SERVER_HTTP_AT_TRAILER:
        parser->state = line.size > 0 ? SERVER_HTTP_AT_TRAILER : SERVER_HTTP_AT_START;
        break;
    case SERVER_HTTP_AT_BODY:
        break;
    }
    return SERVER_HTTP_MORE;
}

static enum server_http_event take_line(struct server_http_parser *parser, struct base_bytes *rest)
{
    size_t size = find(*rest, '\n');
    bool is_whole = size < rest->size;
    server_buffer_add(&parser->line, take(rest, size + is_whole));
    if (parser->line.size + parser->headers.size > HEAD_BYTES_MAX) {
        return refuse(parser, "a head of at most 16 MiB");
    }
    if (!is_whole) {
        return SERVER_HTTP_MORE;
    }
    parser->line.size -= parser->line.size > 1 && parser->line.data[parser->line.size - 2] == '\r' ? 2 : 1;
    enum server_http_event event = read_line(parser, trimmed(base_buffer_view(&parser->line)));
    if (event != SERVER_HTTP_MALFORMED) {
        base_buffer_reset(&parser->line);
    }
    return event;
}

static enum server_http_event take_body(struct server_http_parser *parser, struct base_bytes *rest,
                                        struct base_bytes *body)
{
    assert(parser->left_bytes > 0);
    *body = take(rest, rest->size < parser->left_bytes ? rest->size : parser->left_bytes);
    parser->left_bytes -= parser->left_bytes == NO_LENGTH ? 0 : body->size;
    if (parser->is_chunked && parser->left_bytes == 0) {
        parser->state = SERVER_HTTP_AT_CHUNK_END;
    }
    return SERVER_HTTP_BODY;
}

void server_http_init(struct server_http_parser *parser, enum server_http_input input)
{
    const struct base_buffer empty = {.allocator = &sim_memory};
    *parser =
        (struct server_http_parser){.input = input, .first_line = empty, .headers = empty, .line = empty};
}

void server_http_release(struct server_http_parser *parser)
{
    base_buffer_release(&parser->first_line);
    base_buffer_release(&parser->headers);
    base_buffer_release(&parser->line);
}

enum server_http_event server_http_next(struct server_http_parser *parser, struct base_bytes *rest,
                                        struct base_bytes *body)
{
    if (parser->state == SERVER_HTTP_AT_BODY && parser->left_bytes == 0) {
        assert(!parser->is_chunked);
        parser->state = SERVER_HTTP_AT_START;
        return SERVER_HTTP_END;
    }
    enum server_http_event event = parser->expected ? SERVER_HTTP_MALFORMED : SERVER_HTTP_MORE;
    while (event == SERVER_HTTP_MORE && rest->size > 0) {
        event =
            parser->state == SERVER_HTTP_AT_BODY ? take_body(parser, rest, body) : take_line(parser, rest);
    }
    return event;
}

bool server_http_ends_with_stream(const struct server_http_parser *parser)
{
    return parser->state == SERVER_HTTP_AT_BODY && parser->left_bytes == NO_LENGTH;
}

bool server_http_take_header(struct base_bytes *rest, struct base_bytes *name, struct base_bytes *value)
{
    if (rest->size == 0) {
        return false;
    }
    *name = take(rest, find(*rest, ':'));
    (void)take(rest, strlen(": "));
    *value = take(rest, find(*rest, '\n'));
    (void)take(rest, 1);
    return true;
}
