/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/peers/traffic.h"

#include "core/base/hash.h"
#include "core/base/map.h"
#include "sim/base/memory.h"
#include "sim/servers/server/protocols/buffer.h"

#include <assert.h>
#include <stdlib.h>

enum { DATAGRAMS_MAX = 1 << 15 }; /* In each of two generations. */

struct flight {
    struct flight *next;
    uint64_t key; /* The offset of its end in a stream, or the hash of a datagram. */
    max_align_t note[];
};

struct queue {
    struct flight *first;
    struct flight *last;
    uint64_t arrived_size;
};

struct stream {
    uint64_t connection;
    struct server_peer_connection *decoder;
    struct queue queues[2]; /* The second is from the initiator. */
    uint32_t closed_count;
    bool is_foreign;
};

struct server_traffic {
    struct server_traffic_listener listener;
    struct server_decoding decoding;
    struct base_map streams;
    struct base_map datagrams[2]; /* The newer generation first. */
    /* While a piece is decoded. */
    const struct server_piece *piece;
    struct stream *stream;
};

static struct base_bytes key_of(const uint64_t *number)
{
    return (struct base_bytes){(const uint8_t *)number, sizeof *number};
}

static uint64_t hash_datagram(const struct server_piece *piece)
{
    uint64_t hash = base_hash_u64(base_hash_u64(piece->serial, piece->from), piece->to);
    return base_hash_bytes(hash, piece->bytes);
}

static void release_datagrams(struct base_map *datagrams)
{
    struct base_map_cursor cursor = base_map_seek(datagrams, base_bytes_of(""));
    for (struct flight *flight; (flight = base_map_next(&cursor));) {
        free(flight);
    }
    base_map_release(datagrams);
}

static void keep_datagram(struct server_traffic *traffic, struct flight *flight)
{
    if (traffic->datagrams[0].count == DATAGRAMS_MAX) {
        release_datagrams(&traffic->datagrams[1]);
        traffic->datagrams[1] = traffic->datagrams[0];
        base_map_init(&traffic->datagrams[0], &sim_memory);
    }
    flight->key = hash_datagram(traffic->piece);
    free(base_map_remove(&traffic->datagrams[0], key_of(&flight->key)));
    base_map_insert(&traffic->datagrams[0], key_of(&flight->key), flight);
}

static void enqueue(struct queue *queue, struct flight *flight)
{
    if (queue->first) {
        queue->last->next = flight;
    } else {
        queue->first = flight;
    }
    queue->last = flight;
}

static void dequeue(struct queue *queue)
{
    struct flight *first = queue->first;
    queue->first = first->next;
    free(first);
}

static void see_message(void *context, const struct server_decoded *decoded)
{
    struct server_traffic *traffic = context;
    const struct server_piece *piece = traffic->piece;
    struct server_peer_message message = {.decoded = *decoded,
                                          .from = piece->from,
                                          .to = piece->to,
                                          .port = piece->port,
                                          .connection = piece->connection,
                                          .channel = base_hash_u64(base_hash_u64(0, piece->connection),
                                                                   decoded->call)};
    if (traffic->stream && decoded->is_from_initiator !=
                               piece->is_from_initiator) { /* The message had to wait for this piece. */
        message.from = piece->to;
        message.to = piece->from;
    }

    struct flight *flight = sim_allocate(sizeof *flight + traffic->listener.note_size);
    traffic->listener.sent(traffic->listener.context, &message, flight->note);
    if (traffic->stream) {
        flight->key = decoded->end;
        enqueue(&traffic->stream->queues[decoded->is_from_initiator], flight);
    } else {
        keep_datagram(traffic, flight);
    }
}

struct server_traffic *server_traffic_new(struct server_text_style style,
                                          const struct server_traffic_listener *listener)
{
    struct server_traffic *traffic = sim_allocate(sizeof *traffic);
    traffic->listener = *listener;
    traffic->decoding = (struct server_decoding){.style = style, .context = traffic, .message = see_message};
    server_values_init(&traffic->decoding.values);
    base_map_init(&traffic->streams, &sim_memory);
    base_map_init(&traffic->datagrams[0], &sim_memory);
    base_map_init(&traffic->datagrams[1], &sim_memory);
    return traffic;
}

static void free_stream(struct stream *stream)
{
    for (size_t side = 0; side < 2; side++) {
        while (stream->queues[side].first) {
            dequeue(&stream->queues[side]);
        }
    }
    server_peer_connection_free(stream->decoder);
    free(stream);
}

void server_traffic_free(struct server_traffic *traffic)
{
    if (!traffic) {
        return;
    }

    struct base_map_cursor cursor = base_map_seek(&traffic->streams, base_bytes_of(""));
    for (struct stream *stream; (stream = base_map_next(&cursor));) {
        free_stream(stream);
    }
    base_map_release(&traffic->streams);
    release_datagrams(&traffic->datagrams[0]);
    release_datagrams(&traffic->datagrams[1]);
    server_values_release(&traffic->decoding.values);
    free(traffic);
}

static void see_datagram(struct server_traffic *traffic, const struct server_piece *piece)
{
    if (piece->kind == SERVER_PIECE_SENT && piece->carrier == SERVER_BY_UDP) {
        server_decode_datagram(&traffic->decoding, piece->bytes);
        return;
    }
    if (piece->kind == SERVER_PIECE_SENT) {
        server_decode_maelstrom(&traffic->decoding, piece->bytes);
        return;
    }

    uint64_t hash = hash_datagram(piece);
    for (size_t age = 0; age < 2; age++) {
        const struct flight *flight = base_map_get(&traffic->datagrams[age], key_of(&hash));
        if (flight) {
            traffic->listener.arrived(traffic->listener.context, flight->note);
            return;
        }
    }
    traffic->listener.arrived(traffic->listener.context, NULL);
}

static void report_arrivals(const struct server_traffic *traffic, struct queue *queue)
{
    while (queue->first && queue->first->key <= queue->arrived_size) {
        traffic->listener.arrived(traffic->listener.context, queue->first->note);
        dequeue(queue);
    }
}

static void see_stream(struct server_traffic *traffic, const struct server_piece *piece)
{
    struct stream *stream = base_map_get(&traffic->streams, key_of(&piece->connection));
    if (!stream && piece->kind != SERVER_PIECE_SENT) {
        return;
    }
    if (!stream) {
        stream = sim_allocate(sizeof *stream);
        stream->connection = piece->connection;
        stream->decoder = server_peer_connection_new(&traffic->decoding);
        base_map_insert(&traffic->streams, key_of(&stream->connection), stream);
    }

    stream->is_foreign |= piece->is_foreign;
    if (stream->is_foreign && piece->kind != SERVER_PIECE_CLOSED) {
        return;
    }

    if (piece->kind == SERVER_PIECE_SENT) {
        traffic->stream = stream;
        server_peer_connection_feed(stream->decoder, piece->is_from_initiator, piece->bytes);
        traffic->stream = NULL;
        report_arrivals(traffic, &stream->queues[!piece->is_from_initiator]);
    } else if (piece->kind == SERVER_PIECE_ARRIVED) {
        stream->queues[piece->is_from_initiator].arrived_size += piece->bytes.size;
        report_arrivals(traffic, &stream->queues[piece->is_from_initiator]);
    } else if (++stream->closed_count == 2) {
        free_stream(base_map_remove(&traffic->streams, key_of(&piece->connection)));
        if (traffic->listener.closed) {
            traffic->listener.closed(traffic->listener.context, piece);
        }
    }
}

void server_traffic_see(struct server_traffic *traffic, const struct server_piece *piece)
{
    assert(!traffic->piece);
    traffic->piece = piece;
    if (piece->carrier == SERVER_BY_TCP) {
        see_stream(traffic, piece);
    } else {
        see_datagram(traffic, piece);
    }
    traffic->piece = NULL;
}
