/* What a TCP stream sends, and when: data, acknowledgements, retransmissions and probes.
 *
 * The stream keeps all bytes from `acknowledged` to `written`, and sends as far as the peer's window allows. A
 * timeout goes back to `acknowledged` and sends one segment, or a probe if the window is closed. The rest follows
 * only when the peer makes progress.
 *
 * Invariants:
 * - While a SYN, data or a FIN is unacknowledged, the retransmission timer is set. Otherwise keepalive applies, or
 *   the timeout of an orphan, which is a stream without a file.
 * - `network.timer_ns` is not later than any stream's next deadline. It may be earlier, which costs only a scan. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/linux/net/tcp.h"

#include "sim/linux/kernel.h"

/* Linux's defaults. A connect fails after 127 s, and a transfer after about 925 s. */
enum { SYNACK_RETRIES = 5, DATA_RETRIES = 15, ORPHAN_RETRIES = 8, ARP_RETRIES = 1 };
#define TIMEOUT_MIN_NS (200 * LINUX_MS)
#define TIMEOUT_MAX_NS (120 * LINUX_SECOND)
#define FIN_TIMEOUT_NS (60 * LINUX_SECOND)
#define ACK_DELAY_NS (40 * LINUX_MS)

static uint64_t receive_buffer(const struct linux_stream *stream)
{
    return (uint64_t)stream->socket.options[LINUX_SO_RCVBUF];
}

/* A window that has been offered never shrinks. */
static uint64_t window_end(const struct linux_stream *stream)
{
    return linux_max(stream->delivered - stream->socket.received.size + receive_buffer(stream),
                     stream->window_end_told);
}

/* What exceeds one frame crosses the network in several, which a receiver merges in any grouping. */
static uint64_t segment_end(struct linux_stream *stream, uint64_t from)
{
    struct linux_kernel *kernel = stream->socket.file.kernel;
    uint64_t end =
        linux_min(stream->release_ns != 0 ? stream->held_from : stream->written, stream->peer_window_end);
    end = linux_min(end, from + LINUX_SEGMENT_BYTES);
    if (end <= from + LINUX_MSS_BYTES || from < stream->sent_max ||
        linux_network_is_local(kernel, stream->socket.peer.ip)) {
        return end;
    }
    return from + LINUX_MSS_BYTES *
                      sim_random_between(&kernel->network.random, 1, (end - from - 1) / LINUX_MSS_BYTES);
}

static void send_packet(struct linux_stream *stream, uint32_t flags, uint64_t sequence,
                        struct base_bytes data)
{
    const struct linux_socket *socket = &stream->socket;
    flags |= stream->is_initiator ? LINUX_FROM_INITIATOR : 0;
    flags |= stream->state == LINUX_TCP_SYN_SENT ? 0 : LINUX_ACK;
    flags |= stream->early ? LINUX_GAP : 0;
    stream->delivered_told = stream->delivered;
    stream->window_end_told = window_end(stream);
    stream->acknowledge_ns = 0;
    struct linux_packet packet = {.flags = flags,
                                  .source = socket->local.ip,
                                  .destination = socket->peer.ip,
                                  .source_port = socket->local.port,
                                  .destination_port = socket->peer.port,
                                  .initiator_id = stream->initiator_id,
                                  .acceptor_id = stream->acceptor_id,
                                  .sequence = sequence,
                                  .acknowledged = stream->delivered,
                                  .window_end = stream->window_end_told,
                                  .data = data};
    linux_network_send(socket->file.kernel, &packet);
}

void linux_tcp_signal(struct linux_stream *stream, uint32_t flags)
{
    send_packet(stream, flags, stream->sent, (struct base_bytes){0});
}

uint64_t linux_tcp_send_segment(struct linux_stream *stream, uint64_t from)
{
    assert(stream->acknowledged <= from);
    assert(stream->sent_max <= stream->written + 1);
    uint64_t end = segment_end(stream, from);
    bool has_fin = stream->socket.is_write_shut && end == stream->written;
    if (end + has_fin <= from) {
        return from;
    }
    struct base_bytes data = {end > from ? stream->outgoing.front + (from - stream->acknowledged) : NULL,
                              end - from};
    send_packet(stream, has_fin ? LINUX_FIN : 0, from, data);
    end += has_fin;
    if (from < stream->sent_max) {
        stream->timed_end = 0; /* Karn's rule. */
    } else if (stream->timed_end == 0) {
        stream->timed_end = end;
        stream->timed_ns = linux_now(stream->socket.file.kernel);
    }
    stream->sent_max = linux_max(stream->sent_max, end);
    return end;
}

/* --- timers --- */

static bool is_orphan(const struct linux_stream *stream)
{
    return stream->socket.file.reference_count == 0;
}

static uint64_t user_timeout(const struct linux_stream *stream)
{
    return (uint64_t)stream->socket.options[LINUX_TCP_USER_TIMEOUT] * LINUX_MS;
}

static void set_retransmission(struct linux_stream *stream, uint64_t now)
{
    uint64_t base =
        stream->state == LINUX_TCP_ESTABLISHED ? stream->round_trip_ns + TIMEOUT_MIN_NS : LINUX_SECOND;
    stream->retransmit_ns = now + linux_min(base << linux_min(stream->backoff, 10), TIMEOUT_MAX_NS);
    if (user_timeout(stream) > 0) {
        stream->retransmit_ns = linux_min(stream->retransmit_ns, stream->progress_ns + user_timeout(stream));
    }
}

/* With nothing outstanding: when an orphan gives up, or the next keepalive probe is due. */
static uint64_t idle_deadline(const struct linux_stream *stream)
{
    const int *options = stream->socket.options;
    if (is_orphan(stream)) {
        return stream->progress_ns + FIN_TIMEOUT_NS;
    }
    uint64_t seconds = (uint64_t)options[LINUX_TCP_KEEPIDLE] +
                       stream->unanswered_count * (uint64_t)options[LINUX_TCP_KEEPINTVL];
    return options[LINUX_SO_KEEPALIVE] ? stream->heard_ns + seconds * LINUX_SECOND : LINUX_NEVER;
}

static uint64_t expiry(const struct linux_stream *stream)
{
    return stream->retransmit_ns != 0 ? stream->retransmit_ns : idle_deadline(stream);
}

static uint64_t next_deadline(const struct linux_stream *stream)
{
    uint64_t deadline =
        linux_min(expiry(stream), stream->acknowledge_ns != 0 ? stream->acknowledge_ns : LINUX_NEVER);
    return linux_min(deadline, stream->release_ns != 0 ? stream->release_ns : LINUX_NEVER);
}

/* Linux gives up on ARP after 3 s. That ends a connect at once, and otherwise replaces ETIMEDOUT. */
static bool is_unreachable(const struct linux_stream *stream)
{
    const struct linux_kernel *kernel = stream->socket.file.kernel;
    if (!kernel->host.route || linux_network_is_local(kernel, stream->socket.peer.ip)) {
        return false;
    }
    enum linux_route route = kernel->host.route(kernel->host.context, (uint32_t)stream->socket.peer.ip.low);
    return route == LINUX_ROUTE_ABSENT || (route == LINUX_ROUTE_CUT && stream->sees_cuts);
}

static void send_due(struct linux_stream *stream, uint64_t now)
{
    /* After a timeout only one segment is in flight, until the peer acknowledges something. */
    for (uint64_t end;
         stream->backoff == 0 && (end = linux_tcp_send_segment(stream, stream->sent)) > stream->sent;) {
        stream->sent = end;
    }
    if (stream->delivered > stream->delivered_told + LINUX_MSS_BYTES ||
        window_end(stream) >= stream->window_end_told + receive_buffer(stream) / 4) {
        linux_tcp_signal(stream, 0);
    } else if (stream->delivered > stream->delivered_told && stream->acknowledge_ns == 0) {
        stream->acknowledge_ns = now + ACK_DELAY_NS;
    }
}

void linux_tcp_flush(struct linux_stream *stream)
{
    struct linux_kernel *kernel = stream->socket.file.kernel;
    uint64_t now = linux_now(kernel);
    if (stream->state == LINUX_TCP_FRESH || stream->state == LINUX_TCP_CLOSED) {
        return;
    }
    bool is_established = stream->state == LINUX_TCP_ESTABLISHED;
    if (is_established) {
        send_due(stream, now);
    }
    if (stream->retransmit_ns == 0 &&
        (!is_established || stream->acknowledged < stream->written + stream->socket.is_write_shut)) {
        stream->progress_ns = now;
        stream->unanswered_count = 0;
        set_retransmission(stream, now);
    }
    kernel->network.timer_ns = linux_min(kernel->network.timer_ns, next_deadline(stream));
}

/* These two return false if the stream gives up. */
static bool retransmit(struct linux_stream *stream, uint64_t now)
{
    bool is_established = stream->state == LINUX_TCP_ESTABLISHED;
    uint32_t opening_retries =
        stream->is_initiator ? (uint32_t)stream->socket.options[LINUX_TCP_SYNCNT] : SYNACK_RETRIES;
    uint32_t retries = !is_established ? opening_retries : is_orphan(stream) ? ORPHAN_RETRIES : DATA_RETRIES;
    uint32_t count = stream->sent_max > stream->acknowledged ? stream->backoff : stream->unanswered_count;
    if (user_timeout(stream) > 0 ? now >= stream->progress_ns + user_timeout(stream) : count >= retries) {
        return false;
    }
    if (stream->state == LINUX_TCP_SYN_SENT && stream->backoff >= ARP_RETRIES && is_unreachable(stream)) {
        return false;
    }
    stream->backoff++;
    stream->unanswered_count++;
    stream->sent = is_established ? linux_tcp_send_segment(stream, stream->acknowledged) : 0;
    if (stream->sent == stream->acknowledged) {
        linux_tcp_signal(stream, is_established ? LINUX_PROBE : LINUX_SYN);
    }
    set_retransmission(stream, now);
    return true;
}

static bool keep_alive(struct linux_stream *stream, uint64_t now)
{
    bool is_dead = user_timeout(stream) > 0
                       ? stream->unanswered_count > 0 && now >= stream->heard_ns + user_timeout(stream)
                       : stream->unanswered_count >= (uint32_t)stream->socket.options[LINUX_TCP_KEEPCNT];
    if (is_orphan(stream)) {
        return false;
    }
    linux_tcp_signal(stream, is_dead ? LINUX_RST : LINUX_PROBE);
    stream->heard_ns += now - idle_deadline(stream); /* Keepalive may have been enabled late. */
    stream->unanswered_count++;
    return !is_dead;
}

void linux_tcp_fire_timers(struct linux_kernel *kernel)
{
    struct linux_network *network = &kernel->network;
    uint64_t now = linux_now(kernel);
    if (now < network->timer_ns) {
        return;
    }
    network->timer_ns = LINUX_NEVER;
    struct base_map_cursor cursor = base_map_seek(&network->streams, (struct base_bytes){0});
    for (struct linux_stream *stream; (stream = base_map_next(&cursor));) {
        if (stream->release_ns != 0 && stream->release_ns <= now) {
            stream->release_ns = 0;
            linux_tcp_flush(stream);
        }
        if (stream->acknowledge_ns != 0 && stream->acknowledge_ns <= now) {
            linux_tcp_signal(stream, 0);
        }
        if (expiry(stream) > now ||
            (stream->retransmit_ns != 0 ? retransmit(stream, now) : keep_alive(stream, now))) {
            network->timer_ns = linux_min(network->timer_ns, next_deadline(stream));
            continue;
        }
        uint8_t key[sizeof stream->key];
        memcpy(key, stream->key, sizeof key);
        linux_tcp_end(stream, is_unreachable(stream) ? EHOSTUNREACH : ETIMEDOUT);
        cursor = base_map_seek(&network->streams, (struct base_bytes){key, sizeof key});
    }
}
