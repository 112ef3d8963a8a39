/* What a TCP stream does with a packet. tcp.h draws the states.
 *
 * A packet finds its stream by the initiator's identifier, not by ports, and must also carry the acceptor's.
 * Identifiers are not reused, even after a reboot, so an old packet cannot enter a new connection and there is no
 * TIME_WAIT. Positions count bytes from 0 and never wrap. A FIN takes one position, and a SYN none.
 *
 * Packets may come twice and in any order. Everything below `delivered` has reached the socket and the tap exactly
 * once and in order; later segments wait in `early`. linux_tcp_end may free the stream, so nothing uses it
 * afterwards. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/net/tcp.h"

#include "sim/servers/linux/kernel.h"

/* --- the handshake --- */

static void answer_syn(struct linux_kernel *kernel, const struct linux_packet *packet)
{
    const struct linux_socket *listener = linux_network_choose(kernel, SOCK_STREAM, packet);
    if (!listener || packet->flags != (LINUX_SYN | LINUX_FROM_INITIATOR)) {
        linux_network_refuse(kernel, packet);
    } else if (listener->backlog_count < listener->backlog_max) {
        int family = listener->local.family;
        struct linux_stream *stream = (struct linux_stream *)linux_socket_new(kernel, family, SOCK_STREAM, 0);
        stream->socket.file.reference_count = 0; /* Until a listener takes it. */
        stream->socket.local = (struct linux_address){.family = family,
                                                      .ip = packet->destination,
                                                      .port = packet->destination_port};
        stream->socket.peer =
            (struct linux_address){.family = family, .ip = packet->source, .port = packet->source_port};
        stream->socket.options[LINUX_SO_RCVBUF] = listener->options[LINUX_SO_RCVBUF];
        stream->initiator_id = packet->initiator_id;
        stream->echo_us = packet->stamp_us;
        linux_tcp_open(stream, LINUX_TCP_SYN_RECEIVED);
    }
}

/* Returns false, having freed the stream, if its listener is gone. */
static bool establish(struct linux_stream *stream, const struct linux_packet *packet)
{
    struct linux_kernel *kernel = stream->socket.file.kernel;
    if (!stream->is_initiator) {
        struct linux_socket *listener = linux_network_choose(kernel, SOCK_STREAM, packet);
        if (!listener || listener->local.family != stream->socket.local.family) {
            linux_network_refuse(kernel, packet);
            linux_tcp_end(stream, 0);
            return false;
        }
        (void)linux_file_keep(&stream->socket.file);
        linux_socket_enqueue(listener, &stream->socket);
    }
    stream->state = LINUX_TCP_ESTABLISHED;
    stream->socket.is_connected = true;
    stream->acceptor_id = packet->acceptor_id;
    sim_round_trip_sample(&stream->sender.trip, linux_tcp_echo_age(packet, linux_now(kernel)), false);
    stream->backoff = 0;
    stream->retransmit_ns = 0;
    linux_tcp_tap(stream, LINUX_TAP_ESTABLISHED, (struct base_bytes){0});
    linux_tcp_notify(stream, LINUX_ALL_EVENTS);
    return true;
}

/* --- an established stream --- */

static void take_acknowledgement(struct linux_stream *stream, const struct linux_packet *packet, uint64_t now)
{
    bool advances = packet->acknowledged > stream->acknowledged && packet->acknowledged <= stream->sent;
    if (advances || (packet->window_end > stream->peer_window_end && stream->sent == stream->acknowledged)) {
        stream->backoff = 0;
        stream->retransmit_ns = 0;
        stream->progress_ns = now;
    }
    stream->peer_window_end = linux_max(stream->peer_window_end, packet->window_end);
    if (advances) {
        linux_queue_pop(&stream->outgoing,
                        linux_min(packet->acknowledged - stream->acknowledged, stream->outgoing.size));
        stream->acknowledged = packet->acknowledged;
    }
    linux_sender_acknowledge(stream, packet, now);
    if (stream->was_full && stream->outgoing.size <= linux_tcp_send_buffer(stream) / 2) {
        stream->was_full = false;
        linux_tcp_notify(stream, LINUX_WRITABLE);
    }
}

/* RFC 7323 §4.3: echo the oldest segment that the next acknowledgement covers. */
static void take_timestamp(struct linux_stream *stream, const struct linux_packet *packet)
{
    if (packet->sequence <= stream->delivered_told &&
        packet->sequence + packet->data.size >= stream->delivered_told) {
        stream->echo_us = packet->stamp_us;
    }
}

/* tcp_event_data_recv and tcp_measure_rcv_mss. After a pause or a loss, the peer is in slow start. */
static void note_segment(struct linux_stream *stream, const struct linux_packet *packet, uint64_t now)
{
    enum { QUICK_ACKS = 16, DEFAULT_SEGMENT_BYTES = 536 };
    struct linux_delayed_ack *delayed = &stream->delayed;
    bool was_idle =
        delayed->data_ns == 0 || now - delayed->data_ns > sim_round_trip_timeout(&stream->sender.trip);
    bool is_duplicate = packet->sequence < stream->delivered;
    if (was_idle || is_duplicate) {
        delayed->quick_count = QUICK_ACKS;
    }
    if (is_duplicate) {
        delayed->is_interactive = false;
    }
    delayed->data_ns = now;

    delayed->segment_bytes = linux_max(delayed->segment_bytes, DEFAULT_SEGMENT_BYTES);
    if (packet->data.size < delayed->segment_bytes) {
        delayed->small_count++;
    } else {
        delayed->segment_bytes = linux_min(packet->data.size, LINUX_MSS_BYTES);
    }
}

/* The segment starts at or before the next expected byte. */
static void deliver(struct linux_stream *stream, uint64_t sequence, struct base_bytes data, bool has_fin)
{
    uint64_t known = stream->delivered - sequence;
    if (stream->has_fin || known > data.size) {
        return;
    }
    if (known < data.size) {
        struct base_bytes fresh = {data.data + known, data.size - known};
        linux_queue_push(&stream->socket.received, fresh.data, fresh.size);
        stream->delivered += fresh.size;
        linux_tcp_tap(stream, LINUX_TAP_DELIVERED, fresh);
        linux_tcp_notify(stream, LINUX_READABLE);
    }
    if (has_fin) {
        stream->has_fin = true;
        stream->delivered++;
        stream->socket.is_read_shut = true;
        linux_tcp_notify(stream, LINUX_ALL_EVENTS);
    }
}

static void keep_early(struct linux_stream *stream, const struct linux_packet *packet)
{
    struct linux_segment **link = &stream->early;
    while (*link && (*link)->sequence < packet->sequence) {
        link = &(*link)->next;
    }
    struct linux_segment *segment = sim_allocate(sizeof *segment + packet->data.size);
    *segment = (struct linux_segment){*link, packet->sequence, packet->flags & LINUX_FIN, packet->data.size};
    if (segment->size > 0) {
        memcpy(segment->bytes, packet->data.data, segment->size);
    }
    *link = segment;
    stream->early_latest = packet->sequence;
}

/* Returns true if the packet needs an immediate acknowledgement. */
static bool take_data(struct linux_stream *stream, const struct linux_packet *packet)
{
    bool has_fin = packet->flags & LINUX_FIN;
    if (packet->data.size == 0 && !has_fin) {
        return packet->flags & (LINUX_SYN | LINUX_PROBE);
    }
    note_segment(stream, packet, stream->heard_ns);
    if (packet->sequence > stream->delivered) {
        keep_early(stream, packet);
        return true;
    }
    bool is_urgent = has_fin || stream->early || packet->sequence < stream->delivered;
    deliver(stream, packet->sequence, packet->data, has_fin);
    while (stream->early && stream->early->sequence <= stream->delivered) {
        struct linux_segment *segment = stream->early;
        stream->early = segment->next;
        deliver(stream, segment->sequence, (struct base_bytes){segment->bytes, segment->size},
                segment->has_fin);
        free(segment);
    }
    return is_urgent;
}

static void proceed(struct linux_stream *stream, const struct linux_packet *packet)
{
    stream->heard_ns = linux_now(stream->socket.file.kernel);
    stream->unanswered_count = 0;
    take_timestamp(stream, packet);
    take_acknowledgement(stream, packet, stream->heard_ns);
    bool is_urgent = take_data(stream, packet);
    if (stream->socket.file.reference_count == 0 && stream->socket.received.size > 0) {
        linux_queue_release(&stream->socket.received); /* No process will read it. */
        linux_tcp_signal(stream, LINUX_RST);
        linux_tcp_end(stream, 0);
        return;
    }
    if (is_urgent) {
        linux_tcp_signal(stream, 0);
    }
    if (stream->has_fin && stream->acknowledged > stream->written) {
        linux_tcp_end(stream, 0);
    } else {
        linux_tcp_flush(stream);
    }
}

static int reset_error(const struct linux_stream *stream)
{
    if (stream->has_fin) {
        return stream->socket.is_write_shut ? 0 : EPIPE;
    }
    return stream->state == LINUX_TCP_SYN_SENT ? ECONNREFUSED : ECONNRESET;
}

void linux_tcp_receive(struct linux_kernel *kernel, const struct linux_packet *packet)
{
    struct linux_stream *stream =
        linux_tcp_find(kernel, packet->initiator_id, !(packet->flags & LINUX_FROM_INITIATOR));
    if (!stream) {
        answer_syn(kernel, packet);
    } else if (!(packet->flags & (LINUX_ACK | LINUX_RST))) {
        take_timestamp(stream, packet);
        linux_tcp_signal(stream,
                         stream->state == LINUX_TCP_SYN_RECEIVED ? LINUX_SYN : 0); /* A repeated SYN. */
    } else if (stream->state != LINUX_TCP_SYN_SENT && packet->acceptor_id != stream->acceptor_id) {
        linux_network_refuse(kernel, packet);
    } else if (packet->flags & LINUX_RST) {
        linux_tcp_end(stream, reset_error(stream));
    } else if (stream->state == LINUX_TCP_ESTABLISHED || establish(stream, packet)) {
        proceed(stream, packet);
    }
}
