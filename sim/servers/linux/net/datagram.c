/* Sockets that keep message boundaries. A full UDP socket drops; a full Unix socket makes the sender wait. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

enum { UNIX_BYTES_MAX = 212960 };

/* Precedes each datagram in the queue. */
struct envelope {
    size_t size;
    struct linux_address source;
    struct linux_ancillary ancillary;
};

static bool has_room(const struct linux_socket *socket)
{
    return socket->received.size < LINUX_STREAM_BYTES;
}

void linux_datagram_enqueue(struct linux_socket *socket, const struct linux_address *source,
                            struct linux_ancillary ancillary, struct base_bytes bytes)
{
    const struct linux_host *host = &socket->file.kernel->host;
    struct linux_queue *queue = ancillary.error != 0 ? &socket->errors : &socket->received;
    struct envelope envelope = {bytes.size, *source, ancillary};
    envelope.ancillary.has_arrived = true;
    envelope.ancillary.wall_ns = host->wall(host->context);
    linux_queue_push(queue, &envelope, sizeof envelope);
    linux_queue_push(queue, bytes.data, bytes.size);
    linux_file_notify(&socket->file, ancillary.error != 0 ? POLLERR : LINUX_READABLE);
}

static int ensure_port(struct linux_socket *socket)
{
    return socket->is_bound ? 0 : linux_network_bind(socket, &socket->local);
}

static int send_unix(struct linux_socket *socket, const struct linux_address *to, struct linux_io *io)
{
    struct base_bytes bytes = {io->bytes, io->size};
    if (to->family == AF_UNSPEC || bytes.size > UNIX_BYTES_MAX) {
        return to->family == AF_UNSPEC ? -ENOTCONN : -EMSGSIZE;
    }
    struct linux_socket *receiver = to->path_size == 0 || socket->type == SOCK_SEQPACKET
                                        ? socket->partner
                                        : linux_network_find(socket->file.kernel, SOCK_DGRAM, to);
    if (!receiver || !has_room(receiver)) {
        return receiver ? -EAGAIN : -ECONNREFUSED;
    }
    linux_contact_unix(receiver);
    linux_datagram_enqueue(receiver, socket->is_bound ? &socket->local : &(struct linux_address){0},
                           (struct linux_ancillary){.pid = io->thread->process->pid}, bytes);
    linux_rights_attach(receiver, io, sizeof(struct envelope) + bytes.size);
    return 0;
}

static int64_t datagram_write(struct linux_file *file, struct linux_io *io)
{
    struct linux_socket *socket = (struct linux_socket *)file;
    const struct linux_address *to =
        io->address && io->address->family != AF_UNSPEC ? io->address : &socket->peer;
    if (socket->is_write_shut) {
        io->flags |= MSG_NOSIGNAL;
        return -EPIPE;
    }
    struct linux_address real = *to;
    if (to != &socket->peer) {
        linux_redirect(socket, &real);
        to = &real;
    }
    int error = socket->local.family == AF_UNIX ? send_unix(socket, to, io) : ensure_port(socket);
    if (error == 0 && (socket->local.family == AF_INET || socket->local.family == AF_INET6)) {
        linux_contact_datagram(file->kernel, to);
    }
    if (error == 0 && socket->local.family == AF_NETLINK) {
        linux_netlink_answer(socket, (struct base_bytes){io->bytes, io->size});
    } else if (error == 0 && socket->is_icmp) {
        error = linux_echo_send(socket, to, (struct base_bytes){io->bytes, io->size});
    } else if (error == 0 && socket->local.family != AF_UNIX) {
        error = linux_udp_send(socket, to, io);
    }
    return error < 0 ? error : (int64_t)io->size;
}

static int64_t datagram_read(struct linux_file *file, struct linux_io *io)
{
    struct linux_socket *socket = (struct linux_socket *)file;
    struct envelope envelope;
    bool wants_error = io->flags & MSG_ERRQUEUE;
    struct linux_queue *queue = wants_error ? &socket->errors : &socket->received;
    if ((socket->error != 0 && !wants_error) || linux_queue_peek(queue, &envelope, sizeof envelope) == 0) {
        return linux_socket_take_error(socket, socket->is_read_shut ? 0 : -EAGAIN);
    }
    size_t size = linux_min(io->size, envelope.size);
    memcpy(io->bytes, queue->front + sizeof envelope, size);
    io->lost_bytes = envelope.size - size;
    if (io->address) {
        *io->address = envelope.source;
    }
    if (io->ancillary) {
        *io->ancillary = envelope.ancillary;
    }
    if (wants_error) {
        linux_queue_pop(queue, sizeof envelope + envelope.size);
        socket->error = queue->size > 0 ? envelope.ancillary.error : 0;
        return (int64_t)size;
    }
    if (!has_room(socket)) {
        linux_file_notify(socket->partner ? &socket->partner->file : file, LINUX_WRITABLE);
    }
    (void)linux_rights_detach(socket, io, sizeof envelope + envelope.size);
    linux_queue_pop(&socket->received, io->flags & MSG_PEEK ? 0 : sizeof envelope + envelope.size);
    return (int64_t)size;
}

static uint32_t datagram_poll(struct linux_file *file)
{
    const struct linux_socket *socket = (struct linux_socket *)file;
    return linux_socket_poll(socket, !socket->partner || has_room(socket->partner));
}

static size_t datagram_available(struct linux_file *file)
{
    struct envelope envelope = {0};
    (void)linux_queue_peek(&((struct linux_socket *)file)->received, &envelope, sizeof envelope);
    return envelope.size;
}

static int datagram_connect(struct linux_socket *socket, const struct linux_address *address)
{
    if (socket->type == SOCK_SEQPACKET) {
        return linux_unix_connect(socket, address);
    }
    if (address->family == AF_UNIX && !linux_network_find(socket->file.kernel, SOCK_DGRAM, address)) {
        return -ECONNREFUSED;
    }
    struct linux_ip source = linux_ip_any(socket->local.family);
    int error = linux_is_ip_family(address->family) ? ensure_port(socket) : 0;
    error = error == 0 && linux_is_ip_family(address->family) ? linux_udp_route(socket, address->ip, &source)
                                                              : error;
    if (error == 0) {
        socket->local.ip = socket->has_bound_ip ? socket->local.ip : source;
        socket->peer = *address;
        socket->is_connected = address->family != AF_UNSPEC;
    }
    return error;
}

static void describe_input(const struct linux_socket *socket, struct linux_hint *hint)
{
    struct envelope envelope;
    if (socket->is_read_shut || !has_room(socket)) {
        return;
    }
    if (linux_queue_peek(&socket->received, &envelope, sizeof envelope) == 0) {
        hint->rest = LINUX_REST_NONE;
        return;
    }
    if (envelope.size == 0 || envelope.size > sizeof hint->unread) {
        return;
    }

    hint->unread_size = (uint32_t)envelope.size;
    memcpy(hint->unread, socket->received.front + sizeof envelope, envelope.size);
    linux_address_describe(&envelope.source, hint);
    if (socket->received.size == sizeof envelope + envelope.size) {
        hint->rest = LINUX_REST_NONE;
    }
}

static void datagram_describe(struct linux_file *file, struct linux_hint *hint)
{
    const struct linux_socket *socket = (struct linux_socket *)file;
    if (!linux_is_ip_family(socket->local.family) || socket->is_icmp || socket->error != 0) {
        return;
    }
    hint->is_udp = true;
    describe_input(socket, hint);

    bool sends_whole =
        socket->options[LINUX_UDP_SEGMENT] == 0 && socket->options[LINUX_IP_MTU_DISCOVER] < IP_PMTUDISC_DO;
    hint->reaches_remote =
        socket->is_bound && !socket->is_write_shut && sends_whole && linux_network_reaches_remote(socket);
    hint->is_peer_remote = socket->peer.family == AF_INET && socket->peer.port != 0 &&
                           linux_network_is_remote(file->kernel, socket->peer.ip);
}

const struct linux_protocol linux_datagram = {
    .file = {S_IFSOCK, datagram_read, datagram_write, datagram_poll, datagram_available, linux_unix_close,
             datagram_describe},
    .size = sizeof(struct linux_socket),
    .connect = datagram_connect,
    .shutdown = linux_unix_shutdown,
};
