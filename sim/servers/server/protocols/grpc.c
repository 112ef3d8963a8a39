/* libnghttp2 does no I/O here: on_data feeds it what has arrived, and grpc_channel_flush sends what it has queued.
 *
 * The channel owns its streams. A stream lasts until libnghttp2 closes it or the channel is freed; cancelling only
 * silences its callbacks. Its code starts as a failure, so a stream that ends without a status never passes
 * for a success.
 *
 * After GOAWAY no stream can be opened. Unless its owner handles that, the channel disconnects once its unary calls have
 * finished or passed their deadlines, since a server that loses power meanwhile never ends them. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/servers/server/protocols/grpc.h"

#include "sim/base/memory.h"
#include "sim/servers/server/protocols/buffer.h"

#include <arpa/inet.h>
#include <inttypes.h>
#include <nghttp2/nghttp2.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    PREFIX_BYTES = 5, /* A compression flag and a big-endian length. */
    STREAM_WINDOW_BYTES = 1 << 20,
    CONNECTION_WINDOW_BYTES = 16 << 20,
    HTTP_OK = 200,
    TIMEOUT_MS_MAX = 99999999 /* The header has at most eight digits. */
};

struct grpc_stream {
    struct grpc_stream *next, **previous;
    struct grpc_channel *channel;
    int32_t id;
    void *call; /* NULL once cancelled. */
    bool is_streaming;
    uint64_t deadline_ns; /* UINT64_MAX without a timeout. */
    struct base_buffer outgoing;
    size_t sent_bytes;
    struct base_buffer incoming;
    size_t reply_bytes_max;
    uint32_t message_count;
    int http_status; /* 0 until the reply's headers arrive. */
    int code;
    char text[200];
};

struct grpc_channel {
    struct grpc_events events;
    const struct sim_world *world;
    struct tls_stream *connection; /* NULL once lost. */
    const char *scheme;
    nghttp2_session *session;
    struct grpc_stream *streams;
    struct base_buffer outgoing;
    struct base_buffer unread; /* Received while paused. */
    bool is_ready;
    bool is_paused;
    bool is_probed;
    bool is_draining; /* The server has sent GOAWAY. */
};

static void free_stream(struct grpc_stream *stream)
{
    base_buffer_release(&stream->outgoing);
    base_buffer_release(&stream->incoming);
    free(stream);
}

static ssize_t read_body(nghttp2_session *session, int32_t id, uint8_t *out, size_t size, uint32_t *flags,
                         nghttp2_data_source *source, void *context)
{
    struct grpc_stream *stream = source->ptr;
    size_t left = stream->outgoing.size - stream->sent_bytes;
    (void)session;
    (void)id;
    (void)context;
    if (left == 0) {
        return NGHTTP2_ERR_DEFERRED;
    }
    size = size < left ? size : left;
    memcpy(out, stream->outgoing.data + stream->sent_bytes, size);
    stream->sent_bytes += size;
    if (size == left) {
        base_buffer_reset(&stream->outgoing);
        stream->sent_bytes = 0;
        *flags |= stream->is_streaming ? 0 : NGHTTP2_DATA_FLAG_EOF;
    }
    return (ssize_t)size;
}

/* Ends the call, whose later frames are ignored. */
static void refuse_reply(struct grpc_stream *stream, const char *cause)
{
    void *call = stream->call;
    if (call) {
        grpc_stream_cancel(stream);
        stream->channel->events.finished(call, GRPC_MALFORMED, cause);
    }
}

/* Returns false if it has ended the call. */
static bool accepts_prefix(struct grpc_stream *stream, uint8_t flag, size_t size)
{
    char cause[96];
    if (stream->reply_bytes_max == 0) {
        return true;
    }

    if (flag > 1) {
        refuse_reply(stream, "its body is not in the format of gRPC");
    } else if (flag == 1) {
        refuse_reply(stream, "it is compressed, although the client offered no compression");
    } else if (size > stream->reply_bytes_max) {
        (void)snprintf(cause, sizeof cause, "it has %zu bytes, and the limit is %zu", size,
                       stream->reply_bytes_max);
        refuse_reply(stream, cause);
    } else if (stream->message_count > 0) {
        refuse_reply(stream, "it has several messages, and only unary calls are supported");
    }
    return stream->call != NULL;
}

/* The body of such a reply is a page of a proxy or web server, and no message. */
static bool is_http_error(const struct grpc_stream *stream)
{
    return stream->reply_bytes_max > 0 && stream->http_status != 0 && stream->http_status != HTTP_OK;
}

/* As in gRPC's document "HTTP to gRPC Status Code Mapping". */
static enum grpc_code code_of_http_status(int status)
{
    switch (status) {
    case 400:
        return GRPC_INTERNAL;
    case 401:
        return GRPC_UNAUTHENTICATED;
    case 403:
        return GRPC_PERMISSION_DENIED;
    case 404:
        return GRPC_UNIMPLEMENTED;
    case 429:
    case 502:
    case 503:
    case 504:
        return GRPC_UNAVAILABLE;
    default:
        return GRPC_UNKNOWN;
    }
}

static int on_header(nghttp2_session *session, const nghttp2_frame *frame, const uint8_t *name,
                     size_t name_size, const uint8_t *value, size_t value_size, uint8_t flags, void *context)
{
    struct grpc_stream *stream = nghttp2_session_get_stream_user_data(session, frame->hd.stream_id);
    const struct base_bytes key = {name, name_size};
    (void)flags;
    (void)context;
    if (stream && base_bytes_equal(key, base_bytes_of("grpc-status"))) {
        stream->code = (int)strtol((const char *)value, NULL, 10); /* nghttp2 terminates it. */
        bool is_number =
            value_size > 0 && value_size < 4 && strspn((const char *)value, "0123456789") == value_size;
        if (stream->reply_bytes_max > 0 && !is_number) {
            refuse_reply(stream, "its grpc-status is no status code");
        }
    } else if (stream && base_bytes_equal(key, base_bytes_of("grpc-message"))) {
        (void)snprintf(stream->text, sizeof stream->text, "%.*s", (int)value_size, (const char *)value);
    } else if (stream && base_bytes_equal(key, base_bytes_of(":status"))) {
        stream->http_status = (int)strtol((const char *)value, NULL, 10);
    }
    return 0;
}

static int on_body(nghttp2_session *session, uint8_t flags, int32_t id, const uint8_t *data, size_t size,
                   void *context)
{
    const struct grpc_channel *channel = context;
    struct grpc_stream *stream = nghttp2_session_get_stream_user_data(session, id);
    size_t used = 0;
    (void)flags;
    if (!stream || !stream->call || is_http_error(stream)) {
        return 0;
    }
    struct base_buffer *incoming = &stream->incoming;
    server_buffer_add(incoming, (struct base_bytes){data, size});
    while (stream->call && incoming->size - used >= PREFIX_BYTES) {
        uint32_t length;
        memcpy(&length, incoming->data + used + 1, sizeof length);
        const struct base_bytes message = {incoming->data + used + PREFIX_BYTES, ntohl(length)};
        if (!accepts_prefix(stream, incoming->data[used], message.size) ||
            incoming->size - used - PREFIX_BYTES < message.size) {
            break;
        }
        stream->message_count++;
        used += PREFIX_BYTES + message.size;
        channel->events.message(stream->call, message);
    }
    server_buffer_drop(incoming, used);
    return 0;
}

/* A server that stops gracefully sends two. */
static void on_goaway(struct grpc_channel *channel, const nghttp2_goaway *goaway)
{
    const struct base_bytes reason = {goaway->opaque_data, goaway->opaque_data_len};
    bool is_first = !channel->is_draining;
    channel->is_draining = true;
    if (is_first && channel->events.draining) {
        channel->events.draining(channel->events.context,
                                 base_bytes_equal(reason, base_bytes_of("too_many_pings")));
    }
}

static int on_frame(nghttp2_session *session, const nghttp2_frame *frame, void *context)
{
    struct grpc_channel *channel = context;
    if (frame->hd.type == NGHTTP2_SETTINGS && !channel->is_ready) {
        channel->is_ready = true;
        channel->events.ready(channel->events.context);
    } else if (frame->hd.type == NGHTTP2_SETTINGS && channel->is_probed) {
        channel->is_probed = false;
        channel->events.pong(channel->events.context);
    } else if (frame->hd.type == NGHTTP2_PING && (frame->hd.flags & NGHTTP2_FLAG_ACK) != 0) {
        channel->events.pong(channel->events.context);
    } else if (frame->hd.type == NGHTTP2_GOAWAY) {
        on_goaway(channel, &frame->goaway);
    } else if (frame->hd.type == NGHTTP2_HEADERS && (frame->hd.flags & NGHTTP2_FLAG_END_STREAM) != 0 &&
               nghttp2_session_get_stream_local_close(session, frame->hd.stream_id) == 0) {
        /* Trailers end a call even while the client's half is open. */
        (void)nghttp2_submit_rst_stream(session, NGHTTP2_FLAG_NONE, frame->hd.stream_id, NGHTTP2_NO_ERROR);
    }
    return 0;
}

static int on_stream_close(nghttp2_session *session, int32_t id, uint32_t error, void *context)
{
    struct grpc_channel *channel = context;
    struct grpc_stream *stream = nghttp2_session_get_stream_user_data(session, id);
    if (!stream) {
        return 0;
    }
    *stream->previous = stream->next;
    if (stream->next) {
        stream->next->previous = stream->previous;
    }
    /* libnghttp2 also reports this for a stream beyond the last one of a GOAWAY, and for one that it could not send. */
    if (error == NGHTTP2_REFUSED_STREAM && stream->reply_bytes_max == 0) {
        stream->code = GRPC_REFUSED;
    }
    if (is_http_error(stream) && stream->code == GRPC_NO_STATUS) {
        stream->code = code_of_http_status(stream->http_status);
        (void)snprintf(stream->text, sizeof stream->text, "HTTP status %d", stream->http_status);
    }

    bool is_whole = stream->message_count == 1 && stream->incoming.size == 0;
    if (stream->call && stream->reply_bytes_max > 0 && stream->code == GRPC_OK && !is_whole) {
        channel->events.finished(stream->call, GRPC_MALFORMED,
                                 "its status is OK, but its message is missing or cut short");
    } else if (stream->call) {
        channel->events.finished(stream->call, stream->code, stream->text);
    }
    free_stream(stream);
    return 0;
}

static void on_closed(void *context, const char *cause)
{
    struct grpc_channel *channel = context;
    channel->connection = NULL;
    channel->events.lost(channel->events.context, cause);
}

static void disconnect(struct grpc_channel *channel)
{
    if (channel->connection) {
        tls_close(channel->connection);
        on_closed(channel, "");
    }
}

static bool awaits_reply(const struct grpc_channel *channel)
{
    for (const struct grpc_stream *stream = channel->streams; stream; stream = stream->next) {
        if (!stream->is_streaming && sim_world_now(channel->world) <= stream->deadline_ns) {
            return true;
        }
    }
    return false;
}

void grpc_channel_flush(struct grpc_channel *channel)
{
    const uint8_t *data = NULL;
    ssize_t size = 0;
    if (!channel->connection) {
        return;
    }
    while ((size = nghttp2_session_mem_send(channel->session, &data)) > 0) {
        server_buffer_add(&channel->outgoing, (struct base_bytes){data, (size_t)size});
    }
    if (channel->outgoing.size > 0) {
        tls_send(channel->connection, base_buffer_view(&channel->outgoing));
        base_buffer_reset(&channel->outgoing);
    }
    bool is_drained = channel->is_draining && !channel->events.draining && !awaits_reply(channel);
    if (size < 0 || is_drained || !nghttp2_session_want_read(channel->session)) {
        disconnect(channel);
    }
}

static void on_data(void *context, struct base_bytes bytes)
{
    struct grpc_channel *channel = context;
    if (channel->is_paused) {
        server_buffer_add(&channel->unread, bytes);
    } else if (nghttp2_session_mem_recv(channel->session, bytes.data, bytes.size) < 0) {
        disconnect(channel);
    } else {
        grpc_channel_flush(channel);
    }
}

static void on_connected(void *context)
{
    grpc_channel_flush(context);
}

struct grpc_channel *grpc_channel_new(struct server_node *node, uint32_t address, uint16_t port,
                                      const struct tls_options *security, const struct grpc_events *events)
{
    static const nghttp2_settings_entry window = {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, STREAM_WINDOW_BYTES};
    struct grpc_channel *channel = sim_allocate(sizeof *channel);
    const struct tls_events tcp = {channel, on_connected, on_data, on_closed};
    nghttp2_session_callbacks *callbacks = NULL;
    channel->events = *events;
    channel->world = node->world;
    base_buffer_init(&channel->outgoing, &sim_memory);
    base_buffer_init(&channel->unread, &sim_memory);
    if (nghttp2_session_callbacks_new(&callbacks) != 0) {
        abort();
    }
    nghttp2_session_callbacks_set_on_header_callback(callbacks, on_header);
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, on_body);
    nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks, on_frame);
    nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, on_stream_close);
    if (nghttp2_session_client_new(&channel->session, callbacks, channel) != 0) {
        abort();
    }
    nghttp2_session_callbacks_del(callbacks);
    (void)nghttp2_submit_settings(channel->session, NGHTTP2_FLAG_NONE, &window, 1);
    (void)nghttp2_session_set_local_window_size(channel->session, NGHTTP2_FLAG_NONE, 0,
                                                CONNECTION_WINDOW_BYTES);
    channel->connection = tls_connect(node, address, port, security, &tcp);
    channel->scheme = security->is_on ? "https" : "http";
    return channel;
}

void grpc_channel_free(struct grpc_channel *channel)
{
    if (channel->connection) {
        tls_close(channel->connection);
    }
    nghttp2_session_del(channel->session);
    while (channel->streams) {
        struct grpc_stream *stream = channel->streams;
        channel->streams = stream->next;
        free_stream(stream);
    }
    base_buffer_release(&channel->outgoing);
    base_buffer_release(&channel->unread);
    free(channel);
}

void grpc_channel_pause(struct grpc_channel *channel, bool is_paused)
{
    channel->is_paused = is_paused;
    if (!is_paused && channel->connection && channel->unread.size > 0) {
        on_data(channel, base_buffer_view(&channel->unread));
        base_buffer_reset(&channel->unread);
    }
}

void grpc_channel_ping(struct grpc_channel *channel)
{
    (void)nghttp2_submit_ping(channel->session, NGHTTP2_FLAG_NONE, NULL);
}

/* An empty SETTINGS frame must be acknowledged like a PING, but does not count against the server's keepalive policy. */
void grpc_channel_probe(struct grpc_channel *channel)
{
    channel->is_probed = true;
    (void)nghttp2_submit_settings(channel->session, NGHTTP2_FLAG_NONE, NULL, 0);
}

void grpc_channel_set_timeout(const struct grpc_channel *channel, uint64_t timeout_ns)
{
    tls_set_timeout(channel->connection, timeout_ns);
}

static nghttp2_nv header(const char *name, const char *value)
{
    return (nghttp2_nv){(uint8_t *)(uintptr_t)name, (uint8_t *)(uintptr_t)value, strlen(name), strlen(value),
                        NGHTTP2_NV_FLAG_NONE};
}

struct grpc_stream *grpc_stream_open(struct grpc_channel *channel, const struct grpc_request *request)
{
    nghttp2_nv headers[9 + GRPC_METADATA_MAX] = {header(":method", "POST"),
                                                 header(":scheme", channel->scheme),
                                                 header(":path", request->path),
                                                 header(":authority", "localhost"),
                                                 header("content-type", "application/grpc"),
                                                 header("te", "trailers")};
    size_t count = 6;
    char timeout[24];
    uint64_t timeout_ms = request->timeout_ns / 1000000 + 1;
    if (!channel->connection || channel->is_draining) {
        return NULL;
    }
    if (request->timeout_ns > 0 && timeout_ms <= TIMEOUT_MS_MAX) {
        (void)snprintf(timeout, sizeof timeout, "%" PRIu64 "m", timeout_ms);
        headers[count++] = header("grpc-timeout", timeout);
    }
    if (request->token) {
        headers[count++] = header("token", request->token);
    }
    if (request->flag) {
        headers[count++] = header(request->flag, "true");
    }
    for (size_t slot = 0; slot < GRPC_METADATA_MAX && request->metadata[slot][0]; slot++) {
        headers[count++] = header(request->metadata[slot][0], request->metadata[slot][1]);
    }
    struct grpc_stream *stream = sim_allocate(sizeof *stream);
    const nghttp2_data_provider body = {.source.ptr = stream, .read_callback = read_body};
    *stream = (struct grpc_stream){.next = channel->streams,
                                   .previous = &channel->streams,
                                   .channel = channel,
                                   .call = request->call,
                                   .is_streaming = request->is_streaming,
                                   .outgoing.allocator = &sim_memory,
                                   .incoming.allocator = &sim_memory,
                                   .reply_bytes_max = request->reply_bytes_max,
                                   .code = request->reply_bytes_max > 0 ? GRPC_NO_STATUS : GRPC_UNAVAILABLE};
    stream->id = nghttp2_submit_request(channel->session, NULL, headers, count, &body, stream);
    if (stream->id < 0) {
        free_stream(stream);
        return NULL;
    }
    if (stream->next) {
        stream->next->previous = &stream->next;
    }
    channel->streams = stream;
    stream->deadline_ns = UINT64_MAX;
    if (request->timeout_ns > 0 && timeout_ms <= TIMEOUT_MS_MAX) {
        stream->deadline_ns = sim_world_now(channel->world) + request->timeout_ns;
    }
    grpc_stream_write(stream, request->message);
    return stream;
}

void grpc_stream_write(struct grpc_stream *stream, struct base_bytes message)
{
    uint32_t length = htonl((uint32_t)message.size);
    base_put_u8(&stream->outgoing, 0);
    memcpy(base_buffer_extend(&stream->outgoing, sizeof length), &length, sizeof length);
    server_buffer_add(&stream->outgoing, message);
    (void)nghttp2_session_resume_data(stream->channel->session, stream->id);
}

void grpc_stream_cancel(struct grpc_stream *stream)
{
    stream->call = NULL;
    (void)nghttp2_submit_rst_stream(stream->channel->session, NGHTTP2_FLAG_NONE, stream->id, NGHTTP2_CANCEL);
}
