/* Parses one direction of an HTTP/1.1 connection (RFC 9112), however its bytes are split. It serves c:http, the
 * `http` of Lua drivers and the tap on etcd's peer connections.
 *
 * Debian 12 has no llhttp library, and its predecessor is unmaintained and rejects responses that drivers accept. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_PROTOCOLS_HTTP_PARSER_H
#define SIM_SERVERS_SERVER_PROTOCOLS_HTTP_PARSER_H

#include "core/base/bytes.h"

enum server_http_input { SERVER_HTTP_REQUESTS, SERVER_HTTP_RESPONSES, SERVER_HTTP_RESPONSES_TO_HEAD };

/* A message is HEAD, any number of BODY, and END. Interim responses and trailers are skipped. */
enum server_http_event {
    SERVER_HTTP_MORE, /* All bytes are used. */
    SERVER_HTTP_HEAD,
    SERVER_HTTP_BODY,
    SERVER_HTTP_END,
    SERVER_HTTP_MALFORMED /* Final. */
};

struct server_http_parser {
    /* Valid from HEAD until the next message begins. */
    int status; /* 0 in a request. */
    struct base_buffer first_line;
    struct base_buffer headers; /* "name: value\n" each, with names in lower case. */

    /* A line broke the grammar, and the parser has gone on: a header without a colon ends the head, a wrong length
     * counts as none, and text after a chunk is skipped. */
    bool has_flaw;
    struct base_buffer line; /* The one being read; after MALFORMED, the wrong one. */
    const char *expected;    /* After MALFORMED, in place of that line. */

    enum server_http_input input;
    enum server_http_state {
        SERVER_HTTP_AT_START,
        SERVER_HTTP_AT_HEADER,
        SERVER_HTTP_AT_CHUNK_SIZE,
        SERVER_HTTP_AT_BODY,
        SERVER_HTTP_AT_CHUNK_END,
        SERVER_HTTP_AT_TRAILER
    } state;
    bool is_chunked;
    uint64_t left_bytes; /* Of the body or the chunk; UINT64_MAX if no length is known. */
};

void server_http_init(struct server_http_parser *parser, enum server_http_input input);
void server_http_release(struct server_http_parser *parser);
/* Takes bytes from the front of `rest`, up to the next event. For BODY, `body` is set to some of them. */
enum server_http_event server_http_next(struct server_http_parser *parser, struct base_bytes *rest,
                                        struct base_bytes *body);
/* Would the end of the stream complete the current response? */
bool server_http_ends_with_stream(const struct server_http_parser *parser);
/* Takes the first header from `rest`, which starts as a view of `headers`. Returns false if there is none. */
bool server_http_take_header(struct base_bytes *rest, struct base_bytes *name, struct base_bytes *value);

#endif
