/* UDP and Unix datagram sockets. A full UDP socket drops; a full Unix socket makes the sender wait. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/linux/kernel.h"

enum { UDP_BYTES_MAX = 65507, UNIX_BYTES_MAX = 212960 };

/* Precedes each datagram in the queue. */
struct envelope {
    size_t size;
    struct linux_address source;
};

static bool has_room(const struct linux_socket *socket)
{
    return socket->received.size < LINUX_STREAM_BYTES;
}

void linux_datagram_enqueue(struct linux_socket *socket, const struct linux_address *source,
                            struct base_bytes bytes)
{
    struct envelope envelope = {bytes.size, *source};
    linux_queue_push(&socket->received, &envelope, sizeof envelope);
    linux_queue_push(&socket->received, bytes.data, bytes.size);
    linux_file_notify(&socket->file, LINUX_READABLE);
}

void linux_udp_receive(struct linux_kernel *kernel, const struct linux_packet *packet)
{
    struct linux_address to = {.family = AF_INET,
                               .ip = packet->destination,
                               .port = packet->destination_port};
    struct linux_address from = {.family = AF_INET, .ip = packet->source, .port = packet->source_port};
    struct linux_socket *socket = linux_network_choose(kernel, SOCK_DGRAM, &to, &from);
    if (!socket || (socket->is_connected && (socket->peer.ip != from.ip || socket->peer.port != from.port))) {
        linux_network_refuse(kernel, packet);
    } else if ((packet->flags & LINUX_RST) && socket->is_connected) {
        socket->error = ECONNREFUSED;
        linux_file_notify(&socket->file, POLLERR);
    } else if (!(packet->flags & LINUX_RST) && has_room(socket)) {
        linux_datagram_enqueue(socket, &from, packet->data);
    }
}

static int ensure_port(struct linux_socket *socket)
{
    return socket->is_bound ? 0 : linux_network_bind(socket, &socket->local);
}

static int send_udp(struct linux_socket *socket, const struct linux_address *to, struct base_bytes bytes)
{
    if (to->family == AF_UNSPEC || bytes.size > UDP_BYTES_MAX) {
        return to->family == AF_UNSPEC ? -EDESTADDRREQ : -EMSGSIZE;
    }
    if (IN_MULTICAST(to->ip) || to->ip == INADDR_BROADCAST) {
        return linux_unsupported(socket->file.kernel, ENETUNREACH, "multicast and broadcast");
    }
    int error = linux_socket_take_error(socket, 0);
    struct linux_packet packet = {.flags = LINUX_UDP,
                                  .source = linux_network_source(socket, to->ip),
                                  .destination = to->ip,
                                  .source_port = socket->local.port,
                                  .destination_port = to->port,
                                  .data = bytes};
    if (error == 0) {
        linux_network_send(socket->file.kernel, &packet);
    }
    return error;
}

static int send_unix(struct linux_socket *socket, const struct linux_address *to, struct linux_io *io)
{
    struct base_bytes bytes = {io->bytes, io->size};
    if (to->family == AF_UNSPEC || bytes.size > UNIX_BYTES_MAX) {
        return to->family == AF_UNSPEC ? -ENOTCONN : -EMSGSIZE;
    }
    struct linux_socket *receiver =
        to->path_size == 0 ? socket->partner : linux_network_find(socket->file.kernel, SOCK_DGRAM, to);
    if (!receiver || !has_room(receiver)) {
        return receiver ? -EAGAIN : -ECONNREFUSED;
    }
    linux_datagram_enqueue(receiver, socket->is_bound ? &socket->local : &(struct linux_address){0}, bytes);
    linux_rights_attach(receiver, io, sizeof(struct envelope) + bytes.size);
    return 0;
}

static int64_t datagram_write(struct linux_file *file, struct linux_io *io)
{
    struct linux_socket *socket = (struct linux_socket *)file;
    const struct linux_address *to =
        io->address && io->address->family != AF_UNSPEC ? io->address : &socket->peer;
    struct base_bytes bytes = {io->bytes, io->size};
    if (socket->is_write_shut) {
        io->flags |= MSG_NOSIGNAL;
        return -EPIPE;
    }
    int error = socket->local.family == AF_UNIX ? send_unix(socket, to, io) : ensure_port(socket);
    if (error == 0 && socket->local.family != AF_UNIX) {
        error = socket->local.family == AF_INET ? send_udp(socket, to, bytes)
                                                : linux_netlink_answer(socket, bytes);
    }
    return error < 0 ? error : (int64_t)io->size;
}

static int64_t datagram_read(struct linux_file *file, struct linux_io *io)
{
    struct linux_socket *socket = (struct linux_socket *)file;
    struct envelope envelope;
    if (socket->error != 0 || linux_queue_peek(&socket->received, &envelope, sizeof envelope) == 0) {
        return linux_socket_take_error(socket, socket->is_read_shut ? 0 : -EAGAIN);
    }
    size_t size = linux_min(io->size, envelope.size);
    memcpy(io->bytes, socket->received.front + sizeof envelope, size);
    io->lost_bytes = envelope.size - size;
    if (io->address) {
        *io->address = envelope.source;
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
    if (address->family == AF_UNIX && !linux_network_find(socket->file.kernel, SOCK_DGRAM, address)) {
        return -ECONNREFUSED;
    }
    socket->peer = *address;
    socket->is_connected = address->family != AF_UNSPEC;
    if (address->family != AF_INET) {
        return 0;
    }
    socket->local.ip = linux_network_source(socket, address->ip);
    return ensure_port(socket);
}

const struct linux_protocol linux_datagram = {
    .file = {S_IFSOCK, datagram_read, datagram_write, datagram_poll, datagram_available, linux_unix_close,
             NULL},
    .size = sizeof(struct linux_socket),
    .connect = datagram_connect,
    .shutdown = linux_unix_shutdown,
};
