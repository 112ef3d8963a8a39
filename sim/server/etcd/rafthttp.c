/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE /* strcasestr */
#include "sim/server/etcd/rafthttp.h"

#include "sim/base/memory.h"
#include "sim/server/buffer.h"
#include "sim/server/etcd/protobuf.h"

#include <stdlib.h>

enum { HEAD_BYTES_MAX = 16384, FRAME_BYTES_MAX = 512 << 20 };
enum { MSGAPP_KEEPALIVE, MSGAPP_ENTRIES, MSGAPP_MESSAGE };
enum route { ROUTE_OTHER, ROUTE_MESSAGE, ROUTE_MSGAPP, ROUTE_PIPELINE, ROUTE_SNAPSHOT };

struct direction {
    enum { HEAD, CHUNK_SIZE, BODY, CHUNK_END, TRAILER, FAILED } state;
    enum route route;
    bool is_chunked;
    uint64_t left_bytes;
    uint64_t cluster_id;
    struct base_buffer text; /* The head or line that is being read. */
    struct base_buffer body;
    struct raft_message last; /* A compact append continues from its ids, term and index. */
};

struct rafthttp {
    struct direction directions[2];
    enum route requested;
    struct base_arena arena;
    rafthttp_visit visit;
    void *context;
};

struct rafthttp *rafthttp_new(void)
{
    struct rafthttp *connection = sim_allocate(sizeof *connection);
    base_arena_init(&connection->arena, &server_memory);
    for (int i = 0; i < 2; i++) {
        base_buffer_init(&connection->directions[i].text, &server_memory);
        base_buffer_init(&connection->directions[i].body, &server_memory);
    }
    return connection;
}

void rafthttp_free(struct rafthttp *connection)
{
    for (int i = 0; i < 2; i++) {
        base_buffer_release(&connection->directions[i].text);
        base_buffer_release(&connection->directions[i].body);
    }
    base_arena_release(&connection->arena);
    free(connection);
}

static uint64_t get_integer(struct base_reader *reader)
{
    return __builtin_bswap64(base_get_u64(reader));
}

static struct base_bytes get_block(struct base_reader *reader)
{
    uint64_t size = get_integer(reader);
    if (reader->failed || size > base_reader_left(reader)) {
        reader->failed = true;
        return (struct base_bytes){0};
    }
    reader->at += size;
    return (struct base_bytes){reader->data + reader->at - size, size};
}

static bool take_entry(const Pb__Entry *entry, struct raft_entry *out)
{
    if (!entry || entry->type > RAFT_ENTRY_CONF_CHANGE_V2) {
        return false;
    }
    *out = (struct raft_entry){.term = entry->term,
                               .index = entry->index,
                               .data = entry->data.data,
                               .size = (uint32_t)entry->data.len,
                               .type = (enum raft_entry_type)entry->type};
    return true;
}

static void publish(struct rafthttp *connection, struct direction *direction,
                    const struct raft_message *message)
{
    direction->last = (struct raft_message){.type = RAFT_MSG_APP,
                                            .to = message->to,
                                            .from = message->from,
                                            .term = message->term,
                                            .log_term = message->term,
                                            .index = message->index + message->entry_count};
    connection->visit(connection->context, direction->cluster_id, message);
}

static bool decode_message(struct rafthttp *connection, struct direction *direction, struct base_bytes bytes)
{
    const Pb__Raft *raft = etcd_unpack(&connection->arena, &pb__raft__descriptor, bytes);
    if (!raft || raft->type >= RAFT_MSG_COUNT) {
        return false;
    }
    struct raft_entry *entries = etcd_array(&connection->arena, raft->n_entries, sizeof *entries);
    for (size_t i = 0; i < raft->n_entries; i++) {
        if (!take_entry(raft->entries[i], &entries[i])) {
            return false;
        }
    }
    struct raft_message message = {.type = (enum raft_message_type)raft->type,
                                   .reject = raft->reject,
                                   .to = raft->to,
                                   .from = raft->from,
                                   .term = raft->term,
                                   .log_term = raft->log_term,
                                   .index = raft->index,
                                   .commit = raft->commit,
                                   .reject_hint = raft->reject_hint,
                                   .entry_count = (uint32_t)raft->n_entries,
                                   .entries = entries,
                                   .context = etcd_bytes(raft->context)};
    if (message.type == RAFT_MSG_SNAP) {
        struct raft_snapshot *snapshot = etcd_array(&connection->arena, 1, sizeof *snapshot);
        if (!raft->snapshot || !raft->snapshot->place) {
            return false;
        }
        snapshot->index = raft->snapshot->place->index;
        snapshot->term = raft->snapshot->place->term;
        message.snapshot = snapshot;
    }
    if (message.to != RAFT_NONE) { /* Otherwise it is the stream's keepalive. */
        publish(connection, direction, &message);
    }
    return true;
}

static bool decode_compact(struct rafthttp *connection, struct direction *direction,
                           struct base_reader *reader)
{
    struct raft_message message = direction->last;
    uint64_t count = get_integer(reader);
    struct base_reader blocks = *reader;
    for (uint64_t i = 0; i < count && !reader->failed; i++) {
        (void)get_block(reader);
    }
    message.commit = get_integer(reader);
    if (reader->failed) {
        return true;
    }
    if (message.to == RAFT_NONE) {
        return false;
    }
    struct raft_entry *entries = etcd_array(&connection->arena, count, sizeof *entries);
    for (uint64_t i = 0; i < count; i++) {
        if (!take_entry(etcd_unpack(&connection->arena, &pb__entry__descriptor, get_block(&blocks)),
                        &entries[i])) {
            return false;
        }
    }
    message.entries = entries;
    message.entry_count = (uint32_t)count;
    publish(connection, direction, &message);
    return true;
}

/* Returns false if the frame is malformed. An incomplete one leaves the reader failed. */
static bool decode_frame(struct rafthttp *connection, struct direction *direction, struct base_reader *reader)
{
    uint8_t type = direction->route == ROUTE_MSGAPP ? base_get_u8(reader) : MSGAPP_MESSAGE;
    if (type != MSGAPP_MESSAGE) {
        return type == MSGAPP_ENTRIES ? decode_compact(connection, direction, reader)
                                      : type == MSGAPP_KEEPALIVE;
    }
    struct base_bytes bytes = get_block(reader);
    if (!reader->failed && direction->route == ROUTE_SNAPSHOT) {
        direction->route = ROUTE_OTHER; /* The database follows. */
    }
    return reader->failed || decode_message(connection, direction, bytes);
}

static bool decode_body(struct rafthttp *connection, struct direction *direction)
{
    struct base_bytes body = base_buffer_view(&direction->body);
    struct base_reader reader;
    size_t used = 0;
    base_arena_reset(&connection->arena);
    if (direction->route == ROUTE_PIPELINE) {
        return direction->left_bytes > 0 || decode_message(connection, direction, body);
    }
    base_reader_init(&reader, body);
    while (direction->route != ROUTE_OTHER && !reader.failed) {
        if (!decode_frame(connection, direction, &reader)) {
            return false;
        }
        used = reader.failed ? used : reader.at;
    }
    server_buffer_drop(&direction->body, used);
    return true;
}

static size_t read_body(struct rafthttp *connection, struct direction *direction, struct base_bytes bytes)
{
    bytes.size = bytes.size < direction->left_bytes ? bytes.size : direction->left_bytes;
    direction->left_bytes -= bytes.size;
    if (direction->left_bytes == 0) {
        direction->state = direction->is_chunked ? CHUNK_END : HEAD;
    }
    if (direction->route != ROUTE_OTHER) {
        server_buffer_add(&direction->body, bytes);
        if (direction->body.size > FRAME_BYTES_MAX || !decode_body(connection, direction)) {
            direction->state = FAILED;
        }
    }
    return bytes.size;
}

static uint64_t header_number(const char *head, const char *name, int base)
{
    const char *at = strcasestr(head, name);
    return at ? strtoull(at + strlen(name), NULL, base) : 0;
}

static void read_head(struct rafthttp *connection, struct direction *direction, const char *head)
{
    static const char *const requests[] = {[ROUTE_MESSAGE] = "GET /raft/stream/message/",
                                           [ROUTE_MSGAPP] = "GET /raft/stream/msgapp/",
                                           [ROUTE_PIPELINE] = "POST /raft ",
                                           [ROUTE_SNAPSHOT] = "POST /raft/snapshot "};
    if (direction == &connection->directions[true]) {
        enum route route = ROUTE_SNAPSHOT;
        while (route != ROUTE_OTHER && strncmp(head, requests[route], strlen(requests[route])) != 0) {
            route--;
        }
        direction->route = route >= ROUTE_PIPELINE ? route : ROUTE_OTHER;
        connection->requested = route >= ROUTE_PIPELINE ? ROUTE_OTHER : route;
    } else {
        direction->route = strncmp(head, "HTTP/1.1 200", 12) == 0 ? connection->requested : ROUTE_OTHER;
    }
    direction->cluster_id = header_number(head, "\nX-Etcd-Cluster-Id:", 16);
    direction->left_bytes = header_number(head, "\nContent-Length:", 10);
    direction->is_chunked = strcasestr(head, "\nTransfer-Encoding: chunked") != NULL;
    direction->state = direction->is_chunked ? CHUNK_SIZE : direction->left_bytes > 0 ? BODY : HEAD;
    base_buffer_reset(&direction->body);
}

static size_t read_line(struct rafthttp *connection, struct direction *direction, struct base_bytes bytes)
{
    struct base_buffer *text = &direction->text;
    const uint8_t *end = memchr(bytes.data, '\n', bytes.size);
    bytes.size = end ? (size_t)(end - bytes.data) + 1 : bytes.size;
    server_buffer_add(text, bytes);
    bool is_head = direction->state == HEAD;
    if (text->size > HEAD_BYTES_MAX || (is_head && (text->data[0] < 'A' || text->data[0] > 'Z'))) {
        direction->state = FAILED;
        return bytes.size;
    }
    if (!end || (is_head && (text->size < 3 || memcmp(text->data + text->size - 3, "\n\r\n", 3) != 0))) {
        return bytes.size;
    }
    bool is_empty = text->size == 2;
    base_put_u8(text, '\0');
    if (is_head) {
        read_head(connection, direction, (const char *)text->data);
    } else if (direction->state == CHUNK_SIZE) {
        direction->left_bytes = strtoull((const char *)text->data, NULL, 16);
        direction->state = direction->left_bytes > 0 ? BODY : TRAILER;
    } else if (direction->state == CHUNK_END) {
        direction->state = is_empty ? CHUNK_SIZE : FAILED;
    } else if (is_empty) {
        direction->state = HEAD;
    }
    base_buffer_reset(text);
    return bytes.size;
}

bool rafthttp_feed(struct rafthttp *connection, bool is_request, struct base_bytes bytes,
                   rafthttp_visit visit, void *context)
{
    struct direction *direction = &connection->directions[is_request];
    connection->visit = visit;
    connection->context = context;
    while (bytes.size > 0 && direction->state != FAILED) {
        size_t used = direction->state == BODY ? read_body(connection, direction, bytes)
                                               : read_line(connection, direction, bytes);
        bytes = (struct base_bytes){bytes.data + used, bytes.size - used};
    }
    return direction->state != FAILED;
}
