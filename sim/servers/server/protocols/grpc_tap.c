/* Frames are as in RFC 9113 §4 and §6. libnghttp2 has no passive mode, so only its HPACK decoder is used.
 *
 * Input may be cut anywhere, so three layers each buffer their incomplete unit: frames and header blocks for each
 * direction, and gRPC messages for each direction of each stream. HPACK's table depends on all earlier headers.
 * The tap must therefore see a connection from its first byte, and cannot resume after a malformed frame.
 *
 * Every call that `begun` accepts gets exactly one `ended`. The server's flow-control windows are followed so that
 * a client that does not read is not mistaken for a server that does not send. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/servers/server/protocols/grpc_tap.h"

#include "sim/base/memory.h"
#include "sim/servers/server/protocols/buffer.h"

#include <assert.h>
#include <nghttp2/nghttp2.h>
#include <stdio.h>
#include <stdlib.h>

enum { FRAME_HEAD = 9, PRIORITY_BYTES = 5, SETTING_BYTES = 6, PREFIX_BYTES = 5, ID_MASK = 0x7fffffff };
enum { TABLE_BYTES_MAX = 1 << 20, BLOCK_BYTES_MAX = 1 << 20, WINDOW_BYTES = 65535 };
enum { REPLY, REQUEST };

struct stream {
    struct stream *next;
    uint32_t id;
    void *call;
    int64_t credit; /* Of the server, beyond the initial window. */
    struct base_buffer messages[2];
};

struct direction {
    struct base_buffer frames; /* An incomplete one. */
    nghttp2_hd_inflater *inflater;
    struct base_buffer block; /* Headers that await CONTINUATION, */
    uint32_t block_stream;    /* of this stream; 0 if there are none. */
    bool ends_stream;
};

struct grpc_tap {
    struct grpc_tap_events events;
    struct direction from[2];
    struct stream *streams; /* Only those with a call. */
    uint32_t last_id;
    size_t preface_size; /* Seen so far. */
    int64_t initial_window;
    int64_t window; /* Of the server, for the connection. */
    bool is_malformed;
    bool
        are_all_open; /* No stream lacks credit, so a frame concerns only its own. A proxy can leak thousands. */
};

struct frame {
    int side;
    uint8_t type;
    uint8_t flags;
    uint32_t stream;
    struct base_bytes body;
};

struct fields {
    char path[128];
    char text[200];
    int code;
};

static uint32_t number_at(const uint8_t *bytes, size_t size)
{
    uint32_t number = 0;
    for (size_t i = 0; i < size; i++) {
        number = number << 8 | bytes[i];
    }
    return number;
}

static struct stream **find(struct grpc_tap *tap, uint32_t id)
{
    struct stream **at = &tap->streams;
    while (*at && (*at)->id != id) {
        at = &(*at)->next;
    }
    return at;
}

static void end_stream(struct grpc_tap *tap, struct stream **at, int code, const char *text)
{
    struct stream *stream = *at;
    if (stream) {
        *at = stream->next;
        tap->events.ended(stream->call, code, text);
        base_buffer_release(&stream->messages[REPLY]);
        base_buffer_release(&stream->messages[REQUEST]);
        free(stream);
    }
}

static bool is_named(const nghttp2_nv *field, const char *name)
{
    return base_bytes_equal((struct base_bytes){field->name, field->namelen}, base_bytes_of(name));
}

static void keep_field(const nghttp2_nv *field, struct fields *out)
{
    int size = field->valuelen < sizeof out->text ? (int)field->valuelen : (int)sizeof out->text;
    const char *value = size > 0 ? (const char *)field->value : "";
    if (is_named(field, ":path")) {
        (void)snprintf(out->path, sizeof out->path, "%.*s", size, value);
    } else if (is_named(field, "grpc-message")) {
        (void)snprintf(out->text, sizeof out->text, "%.*s", size, value);
    } else if (is_named(field, "grpc-status") && size >= 1 && size <= 2) {
        char digits[3] = {value[0], (char)(size == 2 ? value[1] : '\0')};
        out->code = strspn(digits, "0123456789") == (size_t)size ? (int)strtol(digits, NULL, 10) : out->code;
    }
}

static bool inflate(struct direction *direction, struct fields *out)
{
    struct base_bytes rest =
        direction->block.size > 0 ? base_buffer_view(&direction->block) : base_bytes_of("");
    for (int flags = 0; !(flags & NGHTTP2_HD_INFLATE_FINAL);) {
        nghttp2_nv field;
        ssize_t used = nghttp2_hd_inflate_hd2(direction->inflater, &field, &flags, rest.data, rest.size, 1);
        if (used < 0 || flags == 0) {
            return false;
        }
        rest = (struct base_bytes){used > 0 ? rest.data + used : rest.data, rest.size - (size_t)used};
        if (flags & NGHTTP2_HD_INFLATE_EMIT) {
            keep_field(&field, out);
        }
    }
    return nghttp2_hd_inflate_end_headers(direction->inflater) == 0;
}

static void begin_stream(struct grpc_tap *tap, uint32_t id, const char *path)
{
    void *call = tap->events.begun(tap->events.context, path);
    tap->last_id = id;
    if (call) {
        struct stream *stream = sim_allocate(sizeof *stream);
        const struct base_buffer empty = {.allocator = &sim_memory};
        *stream = (struct stream){.next = tap->streams, .id = id, .call = call, .messages = {empty, empty}};
        tap->streams = stream;
    }
}

/* Every block is decoded, also of a skipped stream, because each may change the HPACK table. */
static bool read_headers(struct grpc_tap *tap, const struct frame *frame)
{
    struct direction *direction = &tap->from[frame->side];
    struct fields fields = {.code = GRPC_TAP_NO_STATUS};
    if (frame->type == NGHTTP2_HEADERS) {
        direction->ends_stream = frame->flags & NGHTTP2_FLAG_END_STREAM;
        base_buffer_reset(&direction->block);
    }
    server_buffer_add(&direction->block, frame->body);
    direction->block_stream = frame->flags & NGHTTP2_FLAG_END_HEADERS ? 0 : frame->stream;
    if (frame->stream == 0 || direction->block_stream != 0) {
        return frame->stream != 0 && direction->block.size <= BLOCK_BYTES_MAX;
    }
    if (!inflate(direction, &fields)) {
        return false;
    }
    if (frame->side == REQUEST && frame->stream > tap->last_id) {
        begin_stream(tap, frame->stream, fields.path);
    } else if (frame->side == REPLY && direction->ends_stream) {
        end_stream(tap, find(tap, frame->stream), fields.code, fields.text);
    }
    return true;
}

/* Each message has a compression flag and a length in front. */
static void read_data(struct grpc_tap *tap, const struct frame *frame)
{
    struct stream *stream = *find(tap, frame->stream);
    if (!stream) {
        return;
    }
    struct base_buffer *buffer = &stream->messages[frame->side];
    size_t used = 0;
    server_buffer_add(buffer, frame->body);
    while (buffer->size - used >= PREFIX_BYTES) {
        const uint8_t *prefix = buffer->data + used;
        size_t size = number_at(prefix + 1, 4);
        if (buffer->size - used - PREFIX_BYTES < size) {
            break;
        }
        tap->events.message(stream->call, frame->side == REQUEST,
                            (struct base_bytes){prefix + PREFIX_BYTES, size}, prefix[0] != 0);
        used += PREFIX_BYTES + size;
    }
    server_buffer_drop(buffer, used);
    if (frame->side == REPLY && frame->flags & NGHTTP2_FLAG_END_STREAM) {
        end_stream(tap, find(tap, frame->stream), GRPC_TAP_NO_STATUS, "");
    }
}

/* Changes the server's window for a stream, for the connection, or for both (§6.9). */
static void add_credit(struct grpc_tap *tap, uint32_t id, int64_t stream_bytes, int64_t connection_bytes)
{
    tap->window += connection_bytes;
    struct stream *own = id != 0 ? *find(tap, id) : NULL;
    if (own) {
        own->credit += stream_bytes;
        tap->are_all_open &= tap->initial_window + own->credit > 0;
    }
    if (tap->are_all_open && tap->window > 0 && tap->initial_window > 0) {
        return;
    }
    tap->are_all_open = true;
    for (struct stream *stream = tap->streams; stream; stream = stream->next) {
        if (tap->window <= 0 || tap->initial_window + stream->credit <= 0) {
            tap->are_all_open = false;
            tap->events.throttled(stream->call);
        }
    }
}

static void read_settings(struct grpc_tap *tap, struct base_bytes body)
{
    for (size_t at = 0; at + SETTING_BYTES <= body.size; at += SETTING_BYTES) {
        if (number_at(body.data + at, 2) == NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE) {
            tap->initial_window = number_at(body.data + at + 2, 4);
            tap->are_all_open = false;
        }
    }
}

static bool remove_padding(struct frame *frame)
{
    bool is_padded = frame->flags & NGHTTP2_FLAG_PADDED;
    bool has_priority = frame->type == NGHTTP2_HEADERS && frame->flags & NGHTTP2_FLAG_PRIORITY;
    size_t front = (size_t)is_padded + (has_priority ? PRIORITY_BYTES : 0);
    size_t back = is_padded && frame->body.size > 0 ? frame->body.data[0] : 0;
    if (front + back > frame->body.size) {
        return false;
    }
    frame->body = (struct base_bytes){frame->body.data + front, frame->body.size - front - back};
    return true;
}

static bool read_frame(struct grpc_tap *tap, struct frame *frame)
{
    uint32_t awaited = tap->from[frame->side].block_stream;
    int64_t size = (int64_t)frame->body.size;
    if (awaited != 0 || frame->type == NGHTTP2_CONTINUATION) {
        return frame->type == NGHTTP2_CONTINUATION && frame->stream == awaited && read_headers(tap, frame);
    }
    if ((frame->type == NGHTTP2_DATA || frame->type == NGHTTP2_HEADERS) && !remove_padding(frame)) {
        return false;
    }
    if (frame->type == NGHTTP2_HEADERS) {
        return read_headers(tap, frame);
    }
    if (frame->type == NGHTTP2_DATA) {
        read_data(tap, frame);
        if (frame->side == REPLY) {
            add_credit(tap, frame->stream, -size, -size);
        }
    } else if (frame->type == NGHTTP2_RST_STREAM) {
        end_stream(tap, find(tap, frame->stream), GRPC_TAP_NO_STATUS, "");
    } else if (frame->type == NGHTTP2_SETTINGS && frame->side == REQUEST) {
        read_settings(tap, frame->body);
    } else if (frame->type == NGHTTP2_WINDOW_UPDATE && frame->side == REQUEST && size == 4) {
        int64_t bytes = number_at(frame->body.data, 4) & ID_MASK;
        add_credit(tap, frame->stream, bytes, frame->stream == 0 ? bytes : 0);
    }
    return frame->type != NGHTTP2_PUSH_PROMISE; /* It has a header block, and gRPC never sends one. */
}

bool grpc_tap_feed(struct grpc_tap *tap, bool is_request, struct base_bytes bytes)
{
    while (is_request && tap->preface_size < strlen(GRPC_TAP_PREFACE) && bytes.size > 0) {
        tap->is_malformed |= bytes.data[0] != (uint8_t)GRPC_TAP_PREFACE[tap->preface_size++];
        bytes = (struct base_bytes){bytes.data + 1, bytes.size - 1};
    }
    if (tap->is_malformed) {
        return false;
    }
    struct base_buffer *frames = &tap->from[is_request].frames;
    size_t used = 0;
    server_buffer_add(frames, bytes);
    while (!tap->is_malformed && frames->size - used >= FRAME_HEAD) {
        const uint8_t *head = frames->data + used;
        struct frame frame = {.side = is_request,
                              .type = head[3],
                              .flags = head[4],
                              .stream = number_at(head + 5, 4) & ID_MASK,
                              .body = {head + FRAME_HEAD, number_at(head, 3)}};
        if (frames->size - used - FRAME_HEAD < frame.body.size) {
            break;
        }
        used += FRAME_HEAD + frame.body.size;
        if (tap->events.frame) {
            tap->events.frame(tap->events.context, is_request, FRAME_HEAD + frame.body.size);
        }
        tap->is_malformed = !read_frame(tap, &frame);
    }
    server_buffer_drop(frames, used);
    return !tap->is_malformed;
}

struct grpc_tap *grpc_tap_new(const struct grpc_tap_events *events)
{
    struct grpc_tap *tap = sim_allocate(sizeof *tap);
    *tap = (struct grpc_tap){.events = *events, .initial_window = WINDOW_BYTES, .window = WINDOW_BYTES};
    for (int side = REPLY; side <= REQUEST; side++) {
        struct direction *direction = &tap->from[side];
        direction->frames.allocator = direction->block.allocator = &sim_memory;
        /* The encoder announces the size that it uses, so the receiver's setting need not be followed. */
        bool is_ready = nghttp2_hd_inflate_new(&direction->inflater) == 0 &&
                        nghttp2_hd_inflate_change_table_size(direction->inflater, TABLE_BYTES_MAX) == 0;
        assert(is_ready);
    }
    return tap;
}

void grpc_tap_free(struct grpc_tap *tap)
{
    if (!tap) {
        return;
    }
    while (tap->streams) {
        end_stream(tap, &tap->streams, GRPC_TAP_NO_STATUS, "");
    }
    for (int side = REPLY; side <= REQUEST; side++) {
        base_buffer_release(&tap->from[side].frames);
        base_buffer_release(&tap->from[side].block);
        nghttp2_hd_inflate_del(tap->from[side].inflater);
    }
    free(tap);
}
