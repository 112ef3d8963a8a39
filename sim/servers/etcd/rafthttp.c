/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/rafthttp.h"

#include "sim/base/memory.h"
#include "sim/servers/etcd/protobuf.h"
#include "sim/servers/server/protocols/buffer.h"
#include "sim/servers/server/protocols/http_parser.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

enum { LINE_BYTES_MAX = 16384, FRAME_BYTES_MAX = 512 << 20 };
enum { MSGAPP_KEEPALIVE, MSGAPP_ENTRIES, MSGAPP_MESSAGE };
enum route { ROUTE_OTHER, ROUTE_MESSAGE, ROUTE_MSGAPP, ROUTE_PIPELINE, ROUTE_SNAPSHOT };

struct direction {
    struct server_http_parser parser;
    bool has_failed;
    enum route route;
    uint64_t cluster_id;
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
    base_arena_init(&connection->arena, &sim_memory);
    for (int i = 0; i < 2; i++) {
        server_http_init(&connection->directions[i].parser,
                         i == 1 ? SERVER_HTTP_REQUESTS : SERVER_HTTP_RESPONSES);
        base_buffer_init(&connection->directions[i].body, &sim_memory);
    }
    return connection;
}

void rafthttp_free(struct rafthttp *connection)
{
    for (int i = 0; i < 2; i++) {
        server_http_release(&connection->directions[i].parser);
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
        etcd_take_configuration(raft->snapshot->place->configuration, &snapshot->configuration);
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

static bool decode_frames(struct rafthttp *connection, struct direction *direction)
{
    struct base_reader reader;
    size_t used = 0;
    base_arena_reset(&connection->arena);
    base_reader_init(&reader, base_buffer_view(&direction->body));
    while (direction->route != ROUTE_OTHER && !reader.failed) {
        if (!decode_frame(connection, direction, &reader)) {
            return false;
        }
        used = reader.failed ? used : reader.at;
    }
    server_buffer_drop(&direction->body, used);
    return true;
}

static bool read_body(struct rafthttp *connection, struct direction *direction, struct base_bytes bytes)
{
    if (direction->route == ROUTE_OTHER) {
        return true;
    }
    server_buffer_add(&direction->body, bytes);
    return direction->body.size <= FRAME_BYTES_MAX &&
           (direction->route == ROUTE_PIPELINE || decode_frames(connection, direction));
}

static bool end_body(struct rafthttp *connection, struct direction *direction)
{
    base_arena_reset(&connection->arena);
    return direction->route != ROUTE_PIPELINE ||
           decode_message(connection, direction, base_buffer_view(&direction->body));
}

static uint64_t cluster_id_in(struct base_bytes headers)
{
    struct base_bytes name;
    struct base_bytes value;
    while (server_http_take_header(&headers, &name, &value)) {
        if (base_bytes_equal(name, base_bytes_of("x-etcd-cluster-id"))) {
            char digits[24];
            (void)snprintf(digits, sizeof digits, "%.*s", (int)value.size, (const char *)value.data);
            return strtoull(digits, NULL, 16);
        }
    }
    return 0;
}

static enum route route_of(struct base_bytes line)
{
    static const char *const requests[] = {[ROUTE_MESSAGE] = "GET /raft/stream/message/",
                                           [ROUTE_MSGAPP] = "GET /raft/stream/msgapp/",
                                           [ROUTE_PIPELINE] = "POST /raft ",
                                           [ROUTE_SNAPSHOT] = "POST /raft/snapshot "};
    for (enum route route = ROUTE_SNAPSHOT; route != ROUTE_OTHER; route--) {
        size_t size = strlen(requests[route]);
        if (line.size >= size && memcmp(line.data, requests[route], size) == 0) {
            return route;
        }
    }
    return ROUTE_OTHER;
}

static void read_head(struct rafthttp *connection, struct direction *direction)
{
    const struct server_http_parser *parser = &direction->parser;
    if (parser->input == SERVER_HTTP_REQUESTS) {
        enum route route = route_of(base_buffer_view(&parser->first_line));
        direction->route = route >= ROUTE_PIPELINE ? route : ROUTE_OTHER;
        connection->requested = route >= ROUTE_PIPELINE ? ROUTE_OTHER : route;
    } else {
        direction->route = parser->status == 200 ? connection->requested : ROUTE_OTHER;
    }
    direction->cluster_id = cluster_id_in(base_buffer_view(&parser->headers));
    base_buffer_reset(&direction->body);
}

/* Encrypted bytes may not contain a line end for a long time, so an unfinished line must look right too. */
static bool is_plausible(const struct server_http_parser *parser)
{
    return !parser->expected && !parser->has_flaw && parser->line.size <= LINE_BYTES_MAX &&
           (parser->state != SERVER_HTTP_AT_START || parser->line.size == 0 || isupper(parser->line.data[0]));
}

bool rafthttp_feed(struct rafthttp *connection, bool is_request, struct base_bytes bytes,
                   rafthttp_visit visit, void *context)
{
    struct direction *direction = &connection->directions[is_request];
    connection->visit = visit;
    connection->context = context;
    while (!direction->has_failed) {
        struct base_bytes body = {0};
        enum server_http_event event = server_http_next(&direction->parser, &bytes, &body);
        if (!is_plausible(&direction->parser)) {
            direction->has_failed = true;
        } else if (event == SERVER_HTTP_MORE) {
            return true;
        } else if (event == SERVER_HTTP_HEAD) {
            read_head(connection, direction);
        } else {
            direction->has_failed = !(event == SERVER_HTTP_BODY ? read_body(connection, direction, body)
                                                                : end_body(connection, direction));
        }
    }
    return false;
}
