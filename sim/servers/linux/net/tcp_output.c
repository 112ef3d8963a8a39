/* What a TCP stream sends, and when: data, acknowledgements, retransmissions and probes.
 *
 * The stream keeps all bytes from `acknowledged` to `written`, and tcp_sender.c chooses which to send. A
 * timeout sends one segment, or a probe if the window is closed. The rest follows only when the peer makes progress.
 *
 * Invariants:
 * - While a SYN, data or a FIN is unacknowledged, the retransmission timer is set. Otherwise keepalive applies, or
 *   the timeout of an orphan, which is a stream without a file.
 * - `network.timer_ns` and `due_ns` are not later than a stream's next deadline. They may be earlier. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/net/tcp.h"

#include "sim/base/tcp_timers.h"
#include "sim/servers/linux/kernel.h"

/* Linux's defaults. A connect fails after 127 s, and a transfer after about 940 s. */
enum { SYNACK_RETRIES = 5, ORPHAN_RETRIES = 8, ARP_RETRIES = 1 };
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

/* RFC 2018 §4: the block that has the latest segment. If that has been delivered, the next block. */
static void report_early(const struct linux_stream *stream, struct linux_packet *packet)
{
    for (const struct linux_segment *segment = stream->early; segment; segment = segment->next) {
        if (segment->sequence > packet->sack_end) {
            if (packet->sack_end > stream->early_latest) {
                return;
            }
            packet->sack_from = segment->sequence;
        }
        packet->sack_end = linux_max(packet->sack_end, segment->sequence + segment->size + segment->has_fin);
    }
}

static void send_packet(struct linux_stream *stream, uint32_t flags, uint64_t sequence,
                        struct base_bytes data)
{
    const struct linux_socket *socket = &stream->socket;
    flags |= stream->is_initiator ? LINUX_FROM_INITIATOR : 0;
    flags |= stream->state == LINUX_TCP_SYN_SENT ? 0 : LINUX_ACK;
    flags |= stream->early ? LINUX_GAP : 0;
    if (stream->delivered > stream->delivered_told && stream->delayed.quick_count > 0) {
        stream->delayed.quick_count--;
    }
    stream->delayed.small_count = 0;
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
                                  .stamp_us = (uint32_t)(linux_now(socket->file.kernel) / LINUX_US),
                                  .echo_us = stream->echo_us,
                                  .data = data};
    report_early(stream, &packet);
    linux_network_send(socket->file.kernel, &packet);
}

void linux_tcp_signal(struct linux_stream *stream, uint32_t flags)
{
    send_packet(stream, flags, stream->sent, (struct base_bytes){0});
}

void linux_tcp_send_range(struct linux_stream *stream, uint64_t from, uint64_t end)
{
    assert(stream->acknowledged <= from);
    assert(from < end);
    assert(end <= stream->written + stream->socket.is_write_shut);
    bool has_fin = end > stream->written;
    struct base_bytes data = {.size = end - has_fin - from};
    if (data.size > 0) {
        data.data = stream->outgoing.front + (from - stream->acknowledged);
    }

    struct linux_delayed_ack *delayed = &stream->delayed;
    if (delayed->data_ns != 0 && linux_now(stream->socket.file.kernel) - delayed->data_ns < ACK_DELAY_NS) {
        delayed->is_interactive = true; /* tcp_event_data_sent */
    }
    send_packet(stream, has_fin ? LINUX_FIN : 0, from, data);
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

uint64_t linux_tcp_timer_due(const struct linux_stream *stream, uint64_t now, uint64_t delay_ns)
{
    return now + sim_tcp_timer_delay(now + stream->wheel_phase_ns, delay_ns);
}

void linux_tcp_restart_timer(struct linux_stream *stream, uint64_t now)
{
    if (stream->retransmit_ns == 0) {
        stream->progress_ns = now;
        stream->unanswered_count = 0;
    }
    uint64_t delay_ns = sim_tcp_backed_off(sim_round_trip_timeout(&stream->sender.trip), stream->backoff);
    bool is_established = stream->state == LINUX_TCP_ESTABLISHED;
    stream->retransmit_ns = is_established ? linux_tcp_timer_due(stream, now, delay_ns) : now + delay_ns;
    if (user_timeout(stream) > 0) {
        uint64_t deadline_ns = stream->progress_ns + user_timeout(stream);
        if (is_established && deadline_ns > now) {
            deadline_ns = linux_tcp_timer_due(stream, now, deadline_ns - now);
        }
        stream->retransmit_ns = linux_min(stream->retransmit_ns, deadline_ns);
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
    const uint64_t others[] = {stream->acknowledge_ns, stream->release_ns, stream->sender.probe_ns,
                               stream->sender.reorder_ns};
    uint64_t deadline = expiry(stream);
    for (size_t i = 0; i < sizeof others / sizeof others[0]; i++) {
        if (others[i] != 0) {
            deadline = linux_min(deadline, others[i]);
        }
    }
    return deadline;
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

/* __tcp_ack_snd_check and tcp_cleanup_rbuf. Linux delays mainly where it expects a reply to carry the
 * acknowledgement; a one-way stream's is sent as soon as the program has read the data. */
static bool must_acknowledge(const struct linux_stream *stream)
{
    const struct linux_delayed_ack *delayed = &stream->delayed;
    uint64_t pending = stream->delivered - stream->delivered_told;
    if (pending > delayed->segment_bytes) {
        return true;
    }
    if (pending == 0 || stream->is_local) { /* On loopback, no sender waits for it. */
        return false;
    }
    bool is_read = stream->socket.received.size == 0;
    if (delayed->is_interactive) {
        return is_read && delayed->small_count >= 2;
    }
    return delayed->quick_count > 0 || (is_read && delayed->small_count >= 1);
}

static void send_due(struct linux_stream *stream, uint64_t now)
{
    linux_sender_send(stream, now);
    if (must_acknowledge(stream) ||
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
        linux_tcp_restart_timer(stream, now);
    }
    uint64_t due_ns = next_deadline(stream);
    kernel->network.timer_ns = linux_min(kernel->network.timer_ns, due_ns);
    if (due_ns < stream->due_ns) {
        linux_deadline_set(stream, due_ns);
    }
}

/* These two return false if the stream gives up. */
static bool retransmit(struct linux_stream *stream, uint64_t now)
{
    bool is_established = stream->state == LINUX_TCP_ESTABLISHED;
    uint32_t opening_retries =
        stream->is_initiator ? (uint32_t)stream->socket.options[LINUX_TCP_SYNCNT] : SYNACK_RETRIES;
    uint32_t retries = !is_established     ? opening_retries
                       : is_orphan(stream) ? ORPHAN_RETRIES
                                           : SIM_TCP_DATA_RETRIES;
    uint32_t count = stream->sent > stream->acknowledged ? stream->backoff : stream->unanswered_count;
    if (user_timeout(stream) > 0 && is_established && stream->sent > stream->acknowledged && count == 0) {
        stream->progress_ns =
            now; /* Linux counts from the first retransmission (retrans_stamp in tcp_timer.c). */
    }
    if (user_timeout(stream) > 0 ? now >= stream->progress_ns + user_timeout(stream) : count >= retries) {
        return false;
    }
    if (stream->state == LINUX_TCP_SYN_SENT && stream->backoff >= ARP_RETRIES && is_unreachable(stream)) {
        return false;
    }
    stream->backoff++;
    stream->unanswered_count++;
    if (stream->sent > stream->acknowledged) {
        linux_sender_time_out(stream, now);
    } else {
        linux_tcp_signal(stream, is_established ? LINUX_PROBE : LINUX_SYN);
    }
    linux_tcp_restart_timer(stream, now);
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

static void fire_timers(struct linux_stream *stream, uint64_t now)
{
    if (stream->release_ns != 0 && stream->release_ns <= now) {
        stream->release_ns = 0;
        linux_tcp_flush(stream);
    }
    if (stream->acknowledge_ns != 0 && stream->acknowledge_ns <= now) {
        stream->delayed.is_interactive = false; /* No reply came (tcp_delack_timer_handler). */
        linux_tcp_signal(stream, 0);
    }
    linux_sender_fire_timers(stream, now);
    if (expiry(stream) > now ||
        (stream->retransmit_ns != 0 ? retransmit(stream, now) : keep_alive(stream, now))) {
        linux_deadline_set(stream, next_deadline(stream));
    } else {
        linux_tcp_end(stream, is_unreachable(stream) ? EHOSTUNREACH : ETIMEDOUT);
    }
}

/* Brings the top of the heap up to date. */
static uint64_t earliest_deadline(struct linux_network *network)
{
    while (network->by_deadline_count > 0) {
        struct linux_stream *first = network->by_deadline[0];
        uint64_t due_ns = next_deadline(first);
        if (due_ns == first->due_ns) {
            return due_ns;
        }
        linux_deadline_set(first, due_ns);
    }
    return LINUX_NEVER;
}

static int compare_keys(const void *a, const void *b)
{
    return memcmp(a, b, sizeof(uint64_t));
}

void linux_tcp_fire_timers(struct linux_kernel *kernel)
{
    struct linux_network *network = &kernel->network;
    uint64_t now = linux_now(kernel);
    if (now < network->timer_ns) {
        return;
    }
    network->timer_ns = LINUX_NEVER;

    /* Streams that are due together fire in the order of their keys, whatever the shape of the heap. */
    struct base_buffer keys = {.allocator = network->packet.allocator};
    while (network->by_deadline_count > 0 && network->by_deadline[0]->due_ns <= now) {
        base_put_u64(&keys, base_load_u64(network->by_deadline[0]->key));
        linux_deadline_set(network->by_deadline[0], LINUX_NEVER);
    }
    if (keys.size > 0) {
        qsort(keys.data, keys.size / sizeof(uint64_t), sizeof(uint64_t), compare_keys);
    }
    for (size_t at = 0; at < keys.size; at += sizeof(uint64_t)) {
        struct linux_stream *stream =
            base_map_get(&network->streams, (struct base_bytes){keys.data + at, sizeof(uint64_t)});
        if (stream) {
            fire_timers(stream, now);
        }
    }
    base_buffer_release(&keys);
    network->timer_ns = linux_min(network->timer_ns, earliest_deadline(network));
}
