/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/servers/server/peers/connection.h"

#include "sim/base/affixes.h"
#include "sim/base/memory.h"
#include "sim/servers/server/peers/formats.h"
#include "sim/servers/server/protocols/buffer.h"
#include "sim/servers/server/protocols/grpc_tap.h"
#include "sim/servers/server/protocols/http_parser.h"

#include <assert.h>
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    ROUTE_BYTES = 128,
    PIPELINED_MAX = 256,     /* Requests of HTTP that await their responses. */
    WHOLE_WRITE_BYTES = 4096 /* A longer write may be only as much as the socket took. */
};
enum { ACCEPTOR, INITIATOR };

struct direction {
    struct base_buffer rest; /* Not decoded yet. With HTTP, of the body alone. */
    uint64_t end;            /* The offset after those bytes. */
    size_t searched_size;    /* The start of `rest` that has no newline. */
    struct server_json_scanner json;
    struct server_gob *gob;
    struct server_msgpack_scanner msgpack;
    uint64_t call_count; /* Of MessagePack, as are the next three. */
    uint8_t call_type;
    bool has_error;
    uint64_t raw_size; /* The bytes of a snapshot that still follow its request. */
    bool awaits_handshake;
    struct server_http_parser http;
    uint64_t http_count; /* The heads so far. */
    bool has_reported_body;
    uint64_t frame_end; /* The end of HTTP/2's current frame. */
};

struct route {
    char text[ROUTE_BYTES];
};

struct server_peer_connection {
    struct server_decoding *decoding;
    enum server_framing framing;
    bool is_lost;
    struct direction from[2];
    size_t length_size;
    bool is_big_endian;
    struct route *routes; /* A queue, from the request of the current response on. */
    uint32_t route_count, route_capacity;
    struct grpc_tap *grpc;
    uint64_t grpc_count;
};

struct grpc_call {
    struct server_peer_connection *connection;
    uint64_t number;
    struct route route;
};

static struct base_bytes after(struct base_bytes bytes, size_t count)
{
    assert(count <= bytes.size);
    if (count == 0) {
        return bytes;
    }
    return (struct base_bytes){bytes.data + count, bytes.size - count};
}

static struct base_bytes without_blanks(struct base_bytes bytes)
{
    while (bytes.size > 0 && isspace(bytes.data[0])) {
        bytes = after(bytes, 1);
    }
    return bytes;
}

static struct server_value *new_root(struct server_decoding *decoding)
{
    server_values_reset(&decoding->values);
    return server_value_add(&decoding->values, NULL);
}

/* Returns NULL for bytes that are neither JSON, MessagePack nor text. */
static struct server_value *read_text(struct server_decoding *decoding, struct base_bytes bytes)
{
    struct server_value *root = new_root(decoding);
    if (server_msgpack_begins(bytes) && server_msgpack_read(&decoding->values, bytes, root)) {
        return root;
    }

    bytes = without_blanks(bytes);
    bool is_read = false;
    if (server_json_begins(bytes)) {
        is_read = server_json_read(&decoding->values, bytes, root);
    } else {
        is_read = server_words_read(&decoding->values, bytes, decoding->style.separators, root);
    }

    if (!is_read) {
        return NULL;
    }
    return root;
}

static struct server_value *unwrap(struct server_decoding *decoding, struct server_value *body)
{
    struct base_bytes longest = {0};
    for (const struct server_value *field = body->first; field; field = field->next) {
        if (field->text.size > longest.size) {
            longest = field->text;
        }
    }

    struct server_value *line = server_value_add(&decoding->values, NULL);
    if (longest.size == 0 ||
        !server_words_read(&decoding->values, longest, decoding->style.separators, line)) {
        return body;
    }
    return line;
}

static void report(struct server_decoding *decoding, struct server_decoded message, struct server_value *body)
{
    if (body && body->kind == SERVER_VALUE_OBJECT && decoding->style.is_wrapped) {
        body = unwrap(decoding, body);
    }
    if (body && !decoding->values.is_full) {
        server_json_expand(&decoding->values, body);
    }
    if (!decoding->values.is_full) {
        message.body = body;
    }
    if (!message.route) {
        message.route = "";
    }
    decoding->message(decoding->context, &message);
}

/* A message that ends `left_size` bytes before the end of what this side has written. */
static struct server_decoded message_of(const struct server_peer_connection *connection, int side,
                                        size_t left_size)
{
    return (struct server_decoded){.framing = connection->framing,
                                   .is_from_initiator = side == INITIATOR,
                                   .end = connection->from[side].end - left_size};
}

/* --- lines and lengths. Each `take_` function moves `rest` past one message, if that is complete. --- */

static enum server_scan take_json(struct direction *direction, struct base_bytes *rest,
                                  struct base_bytes *out)
{
    enum server_scan scan = server_json_scan(&direction->json, *rest);
    if (scan == SERVER_SCAN_COMPLETE) {
        *out = (struct base_bytes){rest->data, direction->json.size};
        *rest = after(*rest, out->size);
        direction->json = (struct server_json_scanner){0};
    }
    return scan;
}

static enum server_scan take_words(const struct server_text_style *style, struct direction *direction,
                                   struct base_bytes *rest, struct base_bytes *out)
{
    const uint8_t *newline =
        memchr(rest->data + direction->searched_size, '\n', rest->size - direction->searched_size);
    *out = *rest;
    if (newline) {
        out->size = (size_t)(newline + 1 - rest->data);
    } else if (!style->ends_with_write) {
        direction->searched_size = rest->size;
        return SERVER_SCAN_MORE;
    } else if (rest->size >= WHOLE_WRITE_BYTES) {
        return SERVER_SCAN_MALFORMED;
    }

    *rest = after(*rest, out->size);
    direction->searched_size = 0;
    return SERVER_SCAN_COMPLETE;
}

static enum server_scan take_line(struct server_peer_connection *connection, int side,
                                  struct base_bytes *rest)
{
    struct direction *direction = &connection->from[side];
    struct base_bytes text = {0};
    enum server_scan scan = SERVER_SCAN_MORE;
    *rest = without_blanks(*rest);
    if (server_json_begins(*rest)) {
        scan = take_json(direction, rest, &text);
    } else if (rest->size > 0) {
        scan = take_words(&connection->decoding->style, direction, rest, &text);
    }

    if (scan == SERVER_SCAN_COMPLETE) {
        report(connection->decoding, message_of(connection, side, rest->size),
               read_text(connection->decoding, text));
    }
    return scan;
}

static uint64_t length_at(struct base_bytes bytes, size_t size, bool is_big_endian)
{
    uint64_t length = 0;
    for (size_t at = 0; at < size; at++) {
        if (is_big_endian) {
            length = length << 8 | bytes.data[at];
        } else {
            length |= (uint64_t)bytes.data[at] << 8 * at;
        }
    }
    return length;
}

static enum server_scan take_sized(struct server_peer_connection *connection, int side,
                                   struct base_bytes *rest)
{
    if (rest->size < connection->length_size) {
        return SERVER_SCAN_MORE;
    }
    uint64_t length = length_at(*rest, connection->length_size, connection->is_big_endian);
    if (length > SERVER_MESSAGE_BYTES_MAX) {
        return SERVER_SCAN_MALFORMED;
    }
    if (rest->size - connection->length_size < length) {
        return SERVER_SCAN_MORE;
    }

    struct base_bytes text = {rest->data + connection->length_size, (size_t)length};
    *rest = after(*rest, connection->length_size + text.size);
    report(connection->decoding, message_of(connection, side, rest->size),
           read_text(connection->decoding, text));
    return SERVER_SCAN_COMPLETE;
}

/* --- net/rpc --- */

/* rpc.DialHTTP first exchanges two lines that end without carriage returns. */
static enum server_scan take_handshake(struct direction *direction, struct base_bytes *rest)
{
    const uint8_t *end = memmem(rest->data, rest->size, "\n\n", 2);
    if (!end && rest->size > ROUTE_BYTES) {
        return SERVER_SCAN_MALFORMED;
    }
    if (!end) {
        return SERVER_SCAN_MORE;
    }
    *rest = after(*rest, (size_t)(end + 2 - rest->data));
    direction->awaits_handshake = false;
    return SERVER_SCAN_COMPLETE;
}

static void set_route(struct route *route, struct base_bytes text)
{
    (void)server_printable(text, route->text, sizeof route->text);
}

/* A call is a header and a body. A reply with an error has an empty body. */
static enum server_scan take_call(struct server_peer_connection *connection, int side,
                                  struct base_bytes *rest)
{
    struct direction *direction = &connection->from[side];
    if (direction->awaits_handshake) {
        return take_handshake(direction, rest);
    }

    struct server_values *values = &connection->decoding->values;
    struct server_value *header = new_root(connection->decoding);
    struct server_value *body = server_value_add(values, NULL);
    struct base_bytes unread = *rest;
    enum server_scan scan = server_gob_read(direction->gob, values, &unread, header);
    if (scan == SERVER_SCAN_COMPLETE) {
        scan = server_gob_read(direction->gob, values, &unread, body);
    }
    if (scan != SERVER_SCAN_COMPLETE) {
        return scan;
    }

    int64_t sequence = 0;
    const struct server_value *method = server_value_named(header, "ServiceMethod");
    if (!method || !server_value_number(server_value_named(header, "Seq"), &sequence)) {
        return SERVER_SCAN_MALFORMED;
    }

    struct route route;
    set_route(&route, method->text);
    *rest = unread;
    struct server_decoded message = message_of(connection, side, rest->size);
    message.is_reply = side == ACCEPTOR;
    message.call = (uint64_t)sequence + 1;
    message.route = route.text;
    report(connection->decoding, message, body);
    return SERVER_SCAN_COMPLETE;
}

/* --- MessagePack --- */

static void pop_route(struct server_peer_connection *connection)
{
    assert(connection->route_count > 0);
    connection->route_count--;
    memmove(connection->routes, connection->routes + 1, connection->route_count * sizeof *connection->routes);
}

static struct route *push_route(struct server_peer_connection *connection)
{
    connection->routes = sim_grow(connection->routes, &connection->route_capacity,
                                  connection->route_count + 1, sizeof *connection->routes);
    return &connection->routes[connection->route_count++];
}

/* Routes are compared without their digits, so each type gets its name in hashicorp/raft. */
static const char *name_of_type(uint8_t type)
{
    static const char *const names[] = {"rpcAppendEntries", "rpcRequestVote", "rpcInstallSnapshot",
                                        "rpcTimeoutNow", "rpcRequestPreVote"};
    if (type >= sizeof names / sizeof names[0]) {
        return "other";
    }
    return names[type];
}

/* A request is its type and a map, and a reply its error and a map. Replies keep the order of their requests. A request
 * with a Size is that of a snapshot, whose bytes follow it. */
static bool report_call(struct server_peer_connection *connection, int side, size_t left_size,
                        struct server_value *body)
{
    struct direction *direction = &connection->from[side];
    struct server_decoded message = message_of(connection, side, left_size);
    message.is_reply = side == ACCEPTOR;
    message.call = ++direction->call_count;
    if (message.is_reply && connection->route_count == 0) {
        return false;
    }

    struct route route;
    int64_t raw_size = 0;
    if (message.is_reply) {
        route = connection->routes[0];
        pop_route(connection);
    } else {
        set_route(&route, base_bytes_of(name_of_type(direction->call_type)));
        *push_route(connection) = route;
        if (server_value_number(server_value_named(body, "Size"), &raw_size) && raw_size > 0) {
            direction->raw_size = (uint64_t)raw_size;
        }
    }

    if (direction->has_error) {
        server_value_set_text(server_value_add_named(&connection->decoding->values, body,
                                                     base_bytes_of(":status")),
                              base_bytes_of("failed"));
    }
    direction->has_error = false;
    message.route = route.text;
    report(connection->decoding, message, body);
    return connection->route_count <= PIPELINED_MAX;
}

static enum server_scan take_packed(struct server_peer_connection *connection, int side,
                                    struct base_bytes *rest)
{
    struct direction *direction = &connection->from[side];
    if (direction->raw_size > 0) {
        size_t size = direction->raw_size < rest->size ? (size_t)direction->raw_size : rest->size;
        direction->raw_size -= size;
        *rest = after(*rest, size);
        return SERVER_SCAN_COMPLETE;
    }

    enum server_scan scan = server_msgpack_scan(&direction->msgpack, *rest);
    if (scan != SERVER_SCAN_COMPLETE) {
        return scan;
    }
    struct base_bytes bytes = {rest->data, direction->msgpack.size};
    struct server_value *value = new_root(connection->decoding);
    (void)server_msgpack_read(&connection->decoding->values, bytes, value);
    *rest = after(*rest, bytes.size);
    direction->msgpack = (struct server_msgpack_scanner){0};

    bool has_calls = connection->framing == SERVER_FRAMING_MSGPACK_CALLS;
    if (!has_calls && server_msgpack_begins(bytes)) {
        report(connection->decoding, message_of(connection, side, rest->size), value);
    } else if (has_calls && value->kind == SERVER_VALUE_NUMBER && side == INITIATOR) {
        direction->call_type = (uint8_t)value->number;
    } else if (has_calls && value->kind == SERVER_VALUE_TEXT && side == ACCEPTOR) {
        direction->has_error = value->text.size > 0;
    } else if (value->kind != SERVER_VALUE_OBJECT || !report_call(connection, side, rest->size, value)) {
        return SERVER_SCAN_MALFORMED;
    }
    return SERVER_SCAN_COMPLETE;
}

static bool read_buffered(struct server_peer_connection *connection, int side)
{
    struct base_buffer *buffer = &connection->from[side].rest;
    struct base_bytes rest = base_buffer_view(buffer);
    enum server_scan scan = SERVER_SCAN_COMPLETE;
    while (scan == SERVER_SCAN_COMPLETE && rest.size > 0) {
        if (connection->framing == SERVER_FRAMING_LINES) {
            scan = take_line(connection, side, &rest);
        } else if (connection->framing == SERVER_FRAMING_LENGTHS) {
            scan = take_sized(connection, side, &rest);
        } else if (connection->framing == SERVER_FRAMING_NET_RPC) {
            scan = take_call(connection, side, &rest);
        } else {
            scan = take_packed(connection, side, &rest);
        }
    }
    server_buffer_drop(buffer, buffer->size - rest.size);
    return scan != SERVER_SCAN_MALFORMED && buffer->size <= SERVER_MESSAGE_BYTES_MAX;
}

/* --- HTTP/1.1 --- */

static bool begin_http(struct server_peer_connection *connection, int side)
{
    struct direction *direction = &connection->from[side];
    direction->http_count++;
    direction->has_reported_body = false;
    if (side == ACCEPTOR) {
        if (direction->http_count > 1 && connection->route_count > 0) {
            pop_route(connection);
        }
        return connection->route_count > 0;
    }

    struct base_bytes path = base_buffer_view(&direction->http.first_line);
    while (path.size > 0 && path.data[0] != ' ') {
        path = after(path, 1);
    }
    path = without_blanks(path);
    size_t size = 0;
    while (size < path.size && path.data[size] != ' ' && path.data[size] != '?') {
        size++;
    }

    set_route(push_route(connection), (struct base_bytes){path.data, size});
    return connection->route_count <= PIPELINED_MAX;
}

static void report_http(struct server_peer_connection *connection, int side, size_t left_size,
                        struct base_bytes text)
{
    struct direction *direction = &connection->from[side];
    struct server_decoded message = message_of(connection, side, left_size);
    struct server_value *body = read_text(connection->decoding, text);
    direction->has_reported_body = true;
    message.is_reply = side == ACCEPTOR;
    message.call = direction->http_count;
    assert(connection->route_count > 0);
    message.route = connection->routes[connection->route_count - 1].text;
    if (side == ACCEPTOR) {
        message.route = connection->routes[0].text;
    }

    /* A server may refuse a request by its status alone. */
    if (body && body->kind == SERVER_VALUE_OBJECT && side == ACCEPTOR && direction->http.status / 100 != 2) {
        struct server_value *status =
            server_value_add_named(&connection->decoding->values, body, base_bytes_of(":status"));
        server_value_set_text(status, base_bytes_of("failed"));
    }
    report(connection->decoding, message, body);
}

/* A body may be a stream of JSON values. Text is one message, which ends with the body. */
static bool read_http_body(struct server_peer_connection *connection, int side, size_t left_size)
{
    struct direction *direction = &connection->from[side];
    struct base_bytes rest = without_blanks(base_buffer_view(&direction->rest));
    struct base_bytes text = {0};
    enum server_scan scan = SERVER_SCAN_COMPLETE;
    while (scan == SERVER_SCAN_COMPLETE && server_json_begins(rest)) {
        scan = take_json(direction, &rest, &text);
        if (scan == SERVER_SCAN_COMPLETE) {
            report_http(connection, side, left_size + rest.size, text);
            rest = without_blanks(rest);
        }
    }
    server_buffer_drop(&direction->rest, direction->rest.size - rest.size);
    return scan != SERVER_SCAN_MALFORMED && rest.size <= SERVER_MESSAGE_BYTES_MAX;
}

static bool read_http(struct server_peer_connection *connection, int side, struct base_bytes bytes)
{
    struct direction *direction = &connection->from[side];
    for (bool is_good = true; is_good;) {
        struct base_bytes body = {0};
        switch (server_http_next(&direction->http, &bytes, &body)) {
        case SERVER_HTTP_MORE:
            return true;
        case SERVER_HTTP_HEAD:
            is_good = !direction->http.has_flaw && begin_http(connection, side);
            break;
        case SERVER_HTTP_BODY:
            server_buffer_add(&direction->rest, body);
            is_good = read_http_body(connection, side, bytes.size);
            break;
        case SERVER_HTTP_END:
            if (direction->rest.size > 0 || !direction->has_reported_body) {
                report_http(connection, side, bytes.size, base_buffer_view(&direction->rest));
            }
            base_buffer_reset(&direction->rest);
            direction->json = (struct server_json_scanner){0};
            break;
        case SERVER_HTTP_MALFORMED:
            is_good = false;
            break;
        }
    }
    return false;
}

/* --- gRPC --- */

static void *begin_grpc(void *context, const char *path)
{
    struct grpc_call *call = sim_allocate(sizeof *call);
    call->connection = context;
    call->number = ++call->connection->grpc_count;
    set_route(&call->route, base_bytes_of(path));
    return call;
}

static void see_grpc_frame(void *context, bool is_request, size_t size)
{
    ((struct server_peer_connection *)context)->from[is_request].frame_end += size;
}

static void see_grpc_message(void *context, bool is_request, struct base_bytes bytes, bool is_compressed)
{
    const struct grpc_call *call = context;
    struct server_decoding *decoding = call->connection->decoding;
    const struct server_decoded message = {.framing = SERVER_FRAMING_GRPC,
                                           .is_from_initiator = is_request,
                                           .end = call->connection->from[is_request].frame_end,
                                           .is_reply = !is_request,
                                           .call = call->number,
                                           .route = call->route.text};
    struct server_value *body = new_root(decoding);
    bool is_read = !is_compressed && bytes.size <= SERVER_MESSAGE_BYTES_MAX &&
                   (server_json_read(&decoding->values, bytes, body) || /* gRPC's codec can be replaced. */
                    server_protobuf_read(&decoding->values, bytes, body));
    if (!is_read) {
        body = NULL;
    }
    report(decoding, message, body);
}

static void ignore_throttling(void *call)
{
    (void)call;
}

static void end_grpc(void *call, int code, const char *text)
{
    (void)code;
    (void)text;
    free(call);
}

/* --- choosing the framing --- */

static bool may_start_with(struct base_bytes bytes, const char *start)
{
    return bytes.size < strlen(start) && memcmp(bytes.data, start, bytes.size) == 0;
}

/* The first length is below 16 MiB, so its zero bytes show its size. Of its two orders, the smaller number counts. */
static enum server_scan sniff_lengths(struct server_peer_connection *connection, struct base_bytes bytes)
{
    for (size_t size = sizeof(uint32_t); size <= sizeof(uint64_t); size *= 2) {
        if (bytes.size <= size) {
            return SERVER_SCAN_MORE;
        }

        bool is_big_endian = length_at(bytes, size, true) < length_at(bytes, size, false);
        uint64_t length = length_at(bytes, size, is_big_endian);
        if (length > 0 && length < SERVER_MESSAGE_BYTES_MAX &&
            (isgraph(bytes.data[size]) || server_msgpack_begins(after(bytes, size)))) {
            connection->framing = SERVER_FRAMING_LENGTHS;
            connection->length_size = size;
            connection->is_big_endian = is_big_endian;
            return SERVER_SCAN_COMPLETE;
        }
    }
    return SERVER_SCAN_MALFORMED;
}

/* gob's first segment defines the header's type, whose id takes one byte or two. */
static enum server_scan sniff_net_rpc(struct server_peer_connection *connection, struct base_bytes bytes)
{
    static const char definition[] = "\3\1\1\7Request";
    struct base_bytes rest = after(bytes, 2U + (bytes.size > 2 && bytes.data[1] == 0xff));
    if (may_start_with(rest, definition)) {
        return SERVER_SCAN_MORE;
    }
    if (!sim_bytes_have_at(rest, 0, definition)) {
        return sniff_lengths(connection, bytes);
    }
    connection->framing = SERVER_FRAMING_NET_RPC;
    return SERVER_SCAN_COMPLETE;
}

/* A server that shares its port among protocols puts a further small number before the first request. The first key of
 * the map is a short string, which tells it from a length. */
static enum server_scan sniff_msgpack(struct server_peer_connection *connection, struct base_bytes bytes)
{
    enum { NUMBERS_MAX = 2, SMALL_MAX = 0x0f, WIDE_MAP = 0xde };
    size_t start = 0;
    while (start < NUMBERS_MAX && start < bytes.size && bytes.data[start] <= SMALL_MAX) {
        start++;
    }
    if (start == bytes.size) {
        return SERVER_SCAN_MORE;
    }
    if (!server_msgpack_begins(after(bytes, start))) {
        return SERVER_SCAN_MALFORMED;
    }

    size_t first = start + 1 + 2 * (size_t)(bytes.data[start] == WIDE_MAP);
    if (bytes.size <= first + 2) {
        return SERVER_SCAN_MORE;
    }
    bool has_named_key = (bytes.data[first] & 0xe0) == 0xa0 && isalpha(bytes.data[first + 1]);
    bool is_like_length = bytes.data[2] == 0 && bytes.data[3] == 0;
    bool is_array = (bytes.data[0] & 0xf0) == 0x90 && !is_like_length;
    if (!has_named_key && !is_array) {
        return SERVER_SCAN_MALFORMED;
    }

    connection->framing = SERVER_FRAMING_MSGPACK;
    if (start > 0) {
        connection->framing = SERVER_FRAMING_MSGPACK_CALLS;
    }
    return SERVER_SCAN_COMPLETE;
}

static enum server_scan sniff(struct server_peer_connection *connection, struct base_bytes bytes)
{
    if (bytes.size < 2 || may_start_with(bytes, GRPC_TAP_PREFACE)) {
        return SERVER_SCAN_MORE;
    }
    enum server_scan as_msgpack = sniff_msgpack(connection, bytes);
    if (as_msgpack != SERVER_SCAN_MALFORMED) {
        return as_msgpack;
    }

    size_t size = 0;
    while (size < bytes.size && (isprint(bytes.data[size]) || bytes.data[size] == '\t')) {
        size++;
    }
    bool is_line = size < bytes.size && (bytes.data[size] == '\r' || bytes.data[size] == '\n');
    bool has_zero = bytes.size >= sizeof(uint32_t) && memchr(bytes.data, 0, sizeof(uint32_t));
    if (has_zero || (size < sizeof(uint32_t) && size < bytes.size && !is_line)) {
        return sniff_net_rpc(connection, bytes);
    }

    bool may_be_request_line = isupper(bytes.data[0]) && !connection->decoding->style.ends_with_write;
    if (size == bytes.size && size < WHOLE_WRITE_BYTES && may_be_request_line) {
        return SERVER_SCAN_MORE;
    }
    if (sim_bytes_have_at(bytes, 0, GRPC_TAP_PREFACE)) {
        connection->framing = SERVER_FRAMING_GRPC;
    } else if (sim_bytes_have_at(bytes, 0, "CONNECT /")) {
        connection->framing = SERVER_FRAMING_NET_RPC;
        connection->from[INITIATOR].awaits_handshake = connection->from[ACCEPTOR].awaits_handshake = true;
    } else if (isupper(bytes.data[0]) && size > strlen(" HTTP/1.1") &&
               sim_bytes_have_at(bytes, size - strlen(" HTTP/1.1"), " HTTP/1.")) {
        connection->framing = SERVER_FRAMING_HTTP;
    } else {
        connection->framing = SERVER_FRAMING_LINES;
    }
    return SERVER_SCAN_COMPLETE;
}

static void begin_framing(struct server_peer_connection *connection)
{
    if (connection->framing == SERVER_FRAMING_NET_RPC) {
        connection->from[INITIATOR].gob = server_gob_new();
        connection->from[ACCEPTOR].gob = server_gob_new();
    } else if (connection->framing == SERVER_FRAMING_GRPC) {
        connection->from[INITIATOR].frame_end = strlen(GRPC_TAP_PREFACE);
        connection->grpc = grpc_tap_new(&(struct grpc_tap_events){.context = connection,
                                                                  .begun = begin_grpc,
                                                                  .message = see_grpc_message,
                                                                  .throttled = ignore_throttling,
                                                                  .ended = end_grpc,
                                                                  .frame = see_grpc_frame});
    }
}

static bool read_framed(struct server_peer_connection *connection, int side, struct base_bytes bytes)
{
    if (connection->framing == SERVER_FRAMING_GRPC) {
        return grpc_tap_feed(connection->grpc, side == INITIATOR, bytes);
    }
    if (connection->framing == SERVER_FRAMING_HTTP) {
        return read_http(connection, side, bytes);
    }
    server_buffer_add(&connection->from[side].rest, bytes);
    return read_buffered(connection, side);
}

/* An HTTP/2 server sends its settings at once, so the acceptor's bytes wait for the initiator's, unless they are text. */
static bool read_first_bytes(struct server_peer_connection *connection, int side, struct base_bytes bytes)
{
    struct base_buffer *buffer = &connection->from[side].rest;
    server_buffer_add(buffer, bytes);
    if (side == ACCEPTOR && (connection->from[INITIATOR].end > 0 || !isprint(buffer->data[0]))) {
        return buffer->size < WHOLE_WRITE_BYTES;
    }
    enum server_scan scan = sniff(connection, base_buffer_view(buffer));
    if (scan != SERVER_SCAN_COMPLETE) {
        return scan == SERVER_SCAN_MORE;
    }

    begin_framing(connection);
    bool is_good = true;
    for (int each = INITIATOR; each >= ACCEPTOR; each--) {
        struct base_buffer waiting = connection->from[each].rest;
        base_buffer_init(&connection->from[each].rest, &sim_memory);
        is_good = is_good && (waiting.size == 0 || read_framed(connection, each, base_buffer_view(&waiting)));
        base_buffer_release(&waiting);
    }
    return is_good;
}

/* --- the interface --- */

struct server_peer_connection *server_peer_connection_new(struct server_decoding *decoding)
{
    struct server_peer_connection *connection = sim_allocate(sizeof *connection);
    connection->decoding = decoding;
    base_buffer_init(&connection->from[INITIATOR].rest, &sim_memory);
    base_buffer_init(&connection->from[ACCEPTOR].rest, &sim_memory);
    server_http_init(&connection->from[INITIATOR].http, SERVER_HTTP_REQUESTS);
    server_http_init(&connection->from[ACCEPTOR].http, SERVER_HTTP_RESPONSES);
    return connection;
}

void server_peer_connection_free(struct server_peer_connection *connection)
{
    grpc_tap_free(connection->grpc);
    for (int side = ACCEPTOR; side <= INITIATOR; side++) {
        base_buffer_release(&connection->from[side].rest);
        server_http_release(&connection->from[side].http);
        server_gob_free(connection->from[side].gob);
    }
    free(connection->routes);
    free(connection);
}

void server_peer_connection_feed(struct server_peer_connection *connection, bool is_from_initiator,
                                 struct base_bytes bytes)
{
    int side = is_from_initiator;
    if (bytes.size == 0) {
        return;
    }

    connection->from[side].end += bytes.size;
    if (!connection->is_lost && connection->framing == SERVER_FRAMING_UNKNOWN) {
        connection->is_lost = !read_first_bytes(connection, side, bytes);
    } else if (!connection->is_lost) {
        connection->is_lost = !read_framed(connection, side, bytes);
    }

    /* The receiver may act on any part of these bytes, so they count from their first. */
    if (connection->is_lost) {
        report(connection->decoding, message_of(connection, side, bytes.size - 1), NULL);
    }
}

void server_decode_datagram(struct server_decoding *decoding, struct base_bytes bytes)
{
    report(decoding, (struct server_decoded){.framing = SERVER_FRAMING_DATAGRAMS},
           read_text(decoding, bytes));
}

void server_decode_maelstrom(struct server_decoding *decoding, struct base_bytes line)
{
    struct server_decoded message = {.framing = SERVER_FRAMING_MAELSTROM};
    const struct server_value *root = read_text(decoding, line);
    const struct server_value *body = server_value_named(root, "body");
    const struct server_value *request = server_value_named(body, "in_reply_to");
    message.is_reply = request && request->kind != SERVER_VALUE_NULL;
    if (!message.is_reply) {
        request = server_value_named(body, "msg_id");
    }
    if (request && request->kind != SERVER_VALUE_NULL) {
        message.call = server_value_identity(request) + 1;
    }

    if (!body || decoding->values.is_full) {
        report(decoding, message, NULL);
        return;
    }
    struct server_value own = *body;
    own.next = NULL;
    report(decoding, message, &own);
}
