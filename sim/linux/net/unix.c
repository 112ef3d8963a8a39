/* Unix stream sockets. A write goes straight into the partner's queue. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/linux/kernel.h"

void linux_unix_pair(struct linux_socket *a, struct linux_socket *b)
{
    a->partner = b;
    b->partner = a;
    a->peer = b->local;
    b->peer = a->local;
    a->peer_pid = b->pid;
    b->peer_pid = a->pid;
    a->is_connected = true;
    b->is_connected = true;
}

static int unix_connect(struct linux_socket *socket, const struct linux_address *address)
{
    struct linux_socket *listener = linux_network_find(socket->file.kernel, SOCK_STREAM, address);
    if (!listener || socket->is_connected || socket->is_listening) {
        return !listener ? -ECONNREFUSED : socket->is_connected ? -EISCONN : -EINVAL;
    }
    if (listener->backlog_count >= listener->backlog_max) {
        return -EAGAIN;
    }
    struct linux_socket *accepted = linux_socket_new(socket->file.kernel, AF_UNIX, SOCK_STREAM, 0);
    accepted->pid = listener->pid;
    accepted->local = listener->local;
    linux_unix_pair(socket, accepted);
    linux_socket_enqueue(listener, accepted);
    linux_file_notify(&socket->file, LINUX_WRITABLE);
    return 0;
}

static int64_t unix_read(struct linux_file *file, struct linux_io *io)
{
    struct linux_socket *socket = (struct linux_socket *)file;
    int64_t count = socket->is_connected ? linux_socket_read_stream(socket, io) : -EINVAL;
    if (count > 0 && socket->partner) {
        linux_file_notify(&socket->partner->file, LINUX_WRITABLE);
    }
    return count;
}

static int64_t unix_write(struct linux_file *file, struct linux_io *io)
{
    struct linux_socket *socket = (struct linux_socket *)file;
    if (!socket->partner || socket->is_write_shut) {
        return socket->is_connected ? -EPIPE : -ENOTCONN;
    }
    size_t capacity = (size_t)socket->options[LINUX_SEND_BUFFER];
    size_t size = linux_min(io->size, capacity - linux_min(capacity, socket->partner->received.size));
    if (size == 0) {
        return io->size == 0 ? 0 : -EAGAIN;
    }
    linux_queue_push(&socket->partner->received, io->bytes, size);
    linux_rights_attach(socket->partner, io, size);
    linux_file_notify(&socket->partner->file, LINUX_READABLE);
    return (int64_t)size;
}

static uint32_t unix_poll(struct linux_file *file)
{
    const struct linux_socket *socket = (struct linux_socket *)file;
    return linux_socket_poll(socket, !socket->partner || socket->partner->received.size <=
                                                             (size_t)socket->options[LINUX_SEND_BUFFER] / 4);
}

void linux_unix_shutdown(struct linux_socket *socket)
{
    struct linux_socket *partner = socket->partner;
    if (partner && socket->type != SOCK_DGRAM) {
        partner->is_read_shut = partner->is_read_shut || socket->is_write_shut;
        partner->is_write_shut = partner->is_write_shut || socket->is_read_shut;
        linux_file_notify(&partner->file, LINUX_ALL_EVENTS);
    }
}

void linux_unix_close(struct linux_file *file)
{
    struct linux_socket *socket = (struct linux_socket *)file;
    socket->is_read_shut = true;
    socket->is_write_shut = true;
    linux_unix_shutdown(socket);
    if (socket->partner) {
        socket->partner->error = socket->type != SOCK_DGRAM && socket->received.size > 0 ? ECONNRESET : 0;
        socket->partner->partner = NULL;
    }
    linux_wake_waiters(file->kernel, NULL); /* Senders may wait for room here. */
    linux_socket_release(socket);
    free(socket);
}

const struct linux_protocol linux_unix_stream = {
    .file = {S_IFSOCK, unix_read, unix_write, unix_poll, linux_socket_available, linux_unix_close, NULL},
    .size = sizeof(struct linux_socket),
    .connect = unix_connect,
    .shutdown = linux_unix_shutdown,
};
