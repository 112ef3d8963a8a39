/* The life of a TCP stream, and its socket interface. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/net/tcp.h"

#include "sim/base/tcp_timers.h"
#include "sim/servers/linux/kernel.h"

#include <netinet/tcp.h>

enum { HOLD_MIN_NS = 100000, HOLD_MAX_NS = 2000000 };

static struct base_bytes make_key(uint8_t key[8], uint64_t initiator_id, bool is_initiator)
{
    base_store_u64(key, initiator_id * 2 + is_initiator);
    return (struct base_bytes){key, 8};
}

struct linux_stream *linux_tcp_find(struct linux_kernel *kernel, uint64_t initiator_id, bool is_initiator)
{
    uint8_t key[8];
    return base_map_get(&kernel->network.streams, make_key(key, initiator_id, is_initiator));
}

void linux_tcp_open(struct linux_stream *stream, enum linux_tcp_state state)
{
    struct linux_kernel *kernel = stream->socket.file.kernel;
    uint64_t id = ((uint64_t)kernel->options.machine << 42) + ((uint64_t)kernel->options.incarnation << 26) +
                  ++kernel->network.id_count;
    stream->state = state;
    stream->is_initiator = state == LINUX_TCP_SYN_SENT;
    *(stream->is_initiator ? &stream->initiator_id : &stream->acceptor_id) = id;
    stream->is_local = linux_network_is_local(kernel, stream->socket.peer.ip);
    sim_congestion_init(&stream->sender.congestion);
    stream->wheel_phase_ns = sim_random_below(&kernel->network.random, SIM_TCP_TIMEOUT_MAX_NS);
    stream->sees_cuts = sim_random_below(&kernel->network.random, 2) == 0;
    base_map_insert(&kernel->network.streams,
                    make_key(stream->key, stream->initiator_id, stream->is_initiator), stream);
    linux_deadline_add(stream);
    if (stream->is_initiator) {
        linux_tcp_tap(stream, LINUX_TAP_DIALED, (struct base_bytes){0});
    }
    linux_tcp_signal(stream, LINUX_SYN);
    linux_tcp_flush(stream);
}

void linux_tcp_notify(struct linux_stream *stream, uint32_t events)
{
    if (stream->is_simulators) {
        stream->socket.file.kernel->network.has_news = true;
    } else {
        linux_file_notify(&stream->socket.file, events);
    }
}

void linux_tcp_tap(struct linux_stream *stream, enum linux_tap_kind kind, struct base_bytes bytes)
{
    const struct linux_socket *socket = &stream->socket;
    const struct linux_host *host = &socket->file.kernel->host;
    void (*tap)(void *, const struct linux_tap *) = host->tap;
    if (tap && kind >= LINUX_TAP_DIALED) {
        tap = host->tap_state;
    }

    if (tap) {
        tap(host->context,
            &(struct linux_tap){kind, stream->initiator_id, stream->is_initiator, socket->local.port,
                                socket->peer.port, (uint32_t)socket->peer.ip.low, bytes,
                                stream->is_simulators ? 0 : socket->file.kernel->caller_pid,
                                socket->file.reference_count == 0});
    }
}

void linux_tcp_end(struct linux_stream *stream, int error)
{
    struct linux_socket *socket = &stream->socket;
    if (stream->state != LINUX_TCP_FRESH && stream->state != LINUX_TCP_CLOSED) {
        (void)base_map_remove(&socket->file.kernel->network.streams,
                              (struct base_bytes){stream->key, sizeof stream->key});
        linux_deadline_remove(stream);
        linux_tcp_tap(stream, LINUX_TAP_CLOSED, (struct base_bytes){0});
    }
    while (stream->early) {
        struct linux_segment *segment = stream->early;
        stream->early = segment->next;
        free(segment);
    }
    linux_sender_release(&stream->sender);
    linux_queue_release(&stream->outgoing);
    if (socket->file.reference_count == 0) {
        linux_socket_free(socket);
        return;
    }
    stream->state = LINUX_TCP_CLOSED;
    socket->error = error;
    socket->is_connected = false;
    socket->is_read_shut = true;
    socket->is_write_shut = true;
    linux_tcp_notify(stream, LINUX_ALL_EVENTS);
}

void linux_network_abort(struct linux_kernel *kernel)
{
    while (kernel->network.streams.count > 0) {
        struct base_map_cursor cursor = base_map_seek(&kernel->network.streams, (struct base_bytes){0});
        linux_tcp_end(base_map_next(&cursor), ECONNABORTED);
    }
    linux_queue_release(&kernel->network.loopback);
    kernel->network.timer_ns = LINUX_NEVER;
}

/* --- the socket --- */

/* After a failed attempt, the socket can connect again. */
static int report_outcome(struct linux_stream *stream)
{
    struct linux_socket *socket = &stream->socket;
    stream->is_connecting = false;
    if (stream->state == LINUX_TCP_ESTABLISHED) {
        return 0;
    }
    memset(&stream->state, 0, sizeof *stream - offsetof(struct linux_stream, state));
    linux_queue_release(&socket->received);
    socket->peer.family = AF_UNSPEC;
    socket->is_read_shut = false;
    socket->is_write_shut = false;
    return linux_socket_take_error(socket, -ECONNABORTED);
}

static int tcp_connect(struct linux_socket *socket, const struct linux_address *address)
{
    struct linux_stream *stream = (struct linux_stream *)socket;
    if (stream->is_connecting) {
        return stream->state == LINUX_TCP_SYN_SENT ? -EALREADY : report_outcome(stream);
    }
    if (stream->state != LINUX_TCP_FRESH || socket->is_listening) {
        return -EISCONN;
    }
    struct linux_ip source;
    int error = linux_network_route(socket, address->ip, &source);
    if (error < 0) {
        return error;
    }
    if (!socket->is_bound) {
        socket->local.port = linux_network_free_port(socket->file.kernel);
    }
    socket->local.ip = source;
    socket->peer = *address;
    stream->is_connecting = true;
    linux_tcp_open(stream, LINUX_TCP_SYN_SENT);
    return -EINPROGRESS;
}

static int64_t tcp_read(struct linux_file *file, struct linux_io *io)
{
    struct linux_stream *stream = (struct linux_stream *)file;
    if (stream->state == LINUX_TCP_FRESH) {
        return -ENOTCONN;
    }
    int64_t count = stream->has_fin && stream->socket.received.size == 0
                        ? 0
                        : linux_socket_read_stream(&stream->socket, io);
    if (count > 0) {
        linux_tcp_flush(stream);
    }
    return count;
}

/* A stream has no message boundaries. What is held back arrives apart from the bytes before it, and
 * together with those of later writes, as after Nagle's algorithm or a full congestion window. */
static void maybe_hold(struct linux_stream *stream, size_t size)
{
    struct linux_kernel *kernel = stream->socket.file.kernel;
    struct sim_random *random = &kernel->network.random;
    bool holds = sim_random_ppm(random, kernel->behaviour.split_ppm);
    bool is_whole = sim_random_below(random, 3) == 0;
    uint64_t place = sim_random_below(random, size);
    uint64_t duration_ns = sim_random_between(random, HOLD_MIN_NS, HOLD_MAX_NS);
    if (holds && stream->release_ns == 0 && !linux_network_is_local(kernel, stream->socket.peer.ip)) {
        stream->held_from = stream->written + (is_whole ? 0 : place);
        stream->release_ns = linux_now(kernel) + duration_ns;
    }
}

static uint8_t state_of(const struct linux_stream *stream)
{
    bool has_sent_fin = stream->socket.is_write_shut;
    switch (stream->state) {
    case LINUX_TCP_SYN_SENT:
        return TCP_SYN_SENT;
    case LINUX_TCP_SYN_RECEIVED:
        return TCP_SYN_RECV;
    case LINUX_TCP_ESTABLISHED:
        if (stream->has_fin) {
            return has_sent_fin ? TCP_LAST_ACK : TCP_CLOSE_WAIT;
        }
        return !has_sent_fin                            ? TCP_ESTABLISHED
               : stream->acknowledged > stream->written ? TCP_FIN_WAIT2
                                                        : TCP_FIN_WAIT1;
    case LINUX_TCP_FRESH:
    case LINUX_TCP_CLOSED:
        break;
    }
    return stream->socket.is_listening ? TCP_LISTEN : TCP_CLOSE;
}

/* For a listener, Linux reports the backlog in the fields for unacknowledged segments. */
void linux_tcp_inspect(const struct linux_socket *socket, struct tcp_info *info)
{
    const struct linux_stream *stream = (const struct linux_stream *)socket;
    memset(info, 0, sizeof *info);
    info->tcpi_state = state_of(stream);
    info->tcpi_snd_mss = LINUX_MSS_BYTES;
    info->tcpi_rcv_mss = LINUX_MSS_BYTES;
    info->tcpi_rtt = (uint32_t)(stream->sender.trip.smoothed_ns / LINUX_US);
    info->tcpi_unacked = socket->backlog_count;
    info->tcpi_sacked = socket->is_listening ? socket->backlog_max - 1 : 0;
}

size_t linux_tcp_queued(const struct linux_socket *socket, bool only_unsent)
{
    const struct linux_stream *stream = (const struct linux_stream *)socket;
    return only_unsent ? stream->written - linux_min(stream->sent, stream->written) : stream->outgoing.size;
}

/* It grows with the congestion window, unless the program or the scenario has chosen a smaller one. */
size_t linux_tcp_send_buffer(const struct linux_stream *stream)
{
    size_t limit = (size_t)stream->socket.options[LINUX_SO_SNDBUF];
    if (stream->is_local || limit < LINUX_STREAM_BYTES) {
        return limit;
    }
    uint64_t window = linux_max(stream->sender.window_max, SIM_TCP_INITIAL_WINDOW);
    return linux_min(window * SIM_TCP_BUFFER_BYTES_PER_SEGMENT, limit);
}

void linux_tcp_queue(struct linux_stream *stream, struct base_bytes bytes)
{
    struct linux_kernel *kernel = stream->socket.file.kernel;
    if (!stream->is_local && !stream->is_simulators && linux_kernel_is_in_call(kernel)) {
        kernel->scheduler.current->process->has_sent = true;
    }

    if (bytes.size > 0) {
        maybe_hold(stream, bytes.size);
        linux_queue_push(&stream->outgoing, bytes.data, bytes.size);
        stream->written += bytes.size;
        linux_tcp_tap(stream, LINUX_TAP_SENT, bytes);
        linux_tcp_flush(stream);
    }
}

static int64_t tcp_write(struct linux_file *file, struct linux_io *io)
{
    struct linux_stream *stream = (struct linux_stream *)file;
    if (stream->state == LINUX_TCP_FRESH || stream->socket.is_write_shut) {
        return linux_socket_take_error(&stream->socket, -EPIPE);
    }
    size_t capacity = linux_tcp_send_buffer(stream);
    size_t room =
        stream->state == LINUX_TCP_ESTABLISHED ? capacity - linux_min(capacity, stream->outgoing.size) : 0;
    size_t size = linux_min(io->size, room);
    linux_tcp_queue(stream, (struct base_bytes){io->bytes, size});
    stream->was_full = stream->outgoing.size > capacity / 2;
    return size == 0 && io->size > 0 ? -EAGAIN : (int64_t)size;
}

static uint32_t tcp_poll(struct linux_file *file)
{
    const struct linux_stream *stream = (struct linux_stream *)file;
    return linux_socket_poll(&stream->socket, stream->socket.is_write_shut ||
                                                  (stream->state != LINUX_TCP_SYN_SENT && !stream->was_full));
}

void linux_tcp_update(struct linux_socket *socket)
{
    linux_tcp_flush((struct linux_stream *)socket);
}

static void tcp_close(struct linux_file *file)
{
    struct linux_stream *stream = (struct linux_stream *)file;
    struct linux_socket *socket = &stream->socket;
    bool resets = socket->received.size > 0 || (socket->linger.l_onoff && socket->linger.l_linger == 0);
    linux_socket_release(socket);
    stream->is_simulators = false;
    if (stream->state == LINUX_TCP_ESTABLISHED && !resets) {
        linux_tcp_tap(stream, LINUX_TAP_RELEASED, (struct base_bytes){0});
        socket->is_write_shut = true;
        linux_tcp_flush(stream);
        return;
    }
    if (stream->state == LINUX_TCP_ESTABLISHED) {
        linux_tcp_signal(stream, LINUX_RST);
    }
    linux_tcp_end(stream, 0);
}

static void describe_listener(const struct linux_socket *listener, struct linux_hint *hint)
{
    const struct linux_socket *caller = STAILQ_FIRST(&listener->backlog);
    hint->is_listener = true;
    if (!caller || !STAILQ_NEXT(caller, in_backlog)) {
        hint->rest = LINUX_REST_NONE;
    }
    if (caller) {
        hint->has_caller = true;
        hint->is_caller_local = linux_network_is_local(listener->file.kernel, caller->peer.ip);
        linux_address_describe(&caller->peer, hint);
    }
}

static void describe_input(const struct linux_stream *stream, struct linux_hint *hint)
{
    const struct linux_socket *socket = &stream->socket;
    /* A read may reopen a tiny window, and a sender on this machine would fill it at once. */
    bool may_refill = hint->is_loopback && (size_t)socket->options[LINUX_SO_RCVBUF] < 2 * sizeof hint->unread;
    if (socket->received.size > sizeof hint->unread || may_refill || socket->error != 0) {
        return;
    }

    hint->unread_size = (uint32_t)linux_queue_peek(&socket->received, hint->unread, sizeof hint->unread);
    if (stream->has_fin) {
        hint->rest = LINUX_REST_END;
    } else if (!socket->is_read_shut) {
        hint->rest = LINUX_REST_NONE;
    }
}

static void tcp_describe(struct linux_file *file, struct linux_hint *hint)
{
    const struct linux_stream *stream = (struct linux_stream *)file;
    const struct linux_socket *socket = &stream->socket;
    hint->is_tcp = true;
    hint->is_loopback = socket->is_listening || linux_network_is_local(file->kernel, socket->peer.ip);

    if (socket->is_listening) {
        describe_listener(socket, hint);
    } else if (stream->state == LINUX_TCP_FRESH) {
        hint->reaches_remote = !stream->is_connecting && linux_network_reaches_remote(socket);
    } else if (stream->state == LINUX_TCP_ESTABLISHED) {
        describe_input(stream, hint);
        size_t capacity = linux_tcp_send_buffer(stream);
        if (!socket->is_write_shut) {
            hint->room_bytes = (uint32_t)(capacity - linux_min(capacity, stream->outgoing.size));
        }
    }
}

const struct linux_protocol linux_tcp = {
    .file = {S_IFSOCK, tcp_read, tcp_write, tcp_poll, linux_socket_available, tcp_close, tcp_describe},
    .size = sizeof(struct linux_stream),
    .connect = tcp_connect,
    .shutdown = linux_tcp_update,
};
