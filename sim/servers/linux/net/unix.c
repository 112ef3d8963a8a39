/* Unix stream sockets. A write goes straight into the partner's queue. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

/* Consecutive received bytes from one process. */
struct run {
    size_t size;
    int pid;
};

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

int linux_unix_connect(struct linux_socket *socket, const struct linux_address *address)
{
    struct linux_socket *listener = linux_network_find(socket->file.kernel, socket->type, address);
    if (!listener || socket->is_connected || socket->is_listening) {
        return !listener ? -ECONNREFUSED : socket->is_connected ? -EISCONN : -EINVAL;
    }
    if (listener->backlog_count >= listener->backlog_max) {
        return -EAGAIN;
    }
    struct linux_socket *accepted = linux_socket_new(listener->file.kernel, AF_UNIX, socket->type, 0);
    linux_contact_unix(listener);
    accepted->pid = listener->pid;
    accepted->local = listener->local;
    linux_unix_pair(socket, accepted);
    linux_socket_enqueue(listener, accepted);
    linux_file_notify(&socket->file, LINUX_WRITABLE);
    return 0;
}

static void add_run(struct linux_queue *runs, struct run run)
{
    struct run last = {0};
    if (runs->size > 0) {
        memcpy(&last, runs->front + runs->size - sizeof last, sizeof last);
    }
    if (runs->size > 0 && last.pid == run.pid) {
        last.size += run.size;
        memcpy(runs->front + runs->size - sizeof last, &last, sizeof last);
    } else {
        linux_queue_push(runs, &run, sizeof run);
    }
}

static void shorten_runs(struct linux_queue *runs, size_t size)
{
    for (struct run first; size > 0 && linux_queue_peek(runs, &first, sizeof first) > 0;) {
        size_t part = linux_min(size, first.size);
        size -= part;
        first.size -= part;
        memcpy(runs->front, &first, sizeof first);
        linux_queue_pop(runs, first.size == 0 ? sizeof first : 0);
    }
    assert(size == 0);
}

/* A reader that asks for credentials never gets the bytes of two processes together. */
static int64_t unix_read(struct linux_file *file, struct linux_io *io)
{
    struct linux_socket *socket = (struct linux_socket *)file;
    struct run first = {0};
    if (linux_queue_peek(&socket->writers, &first, sizeof first) > 0 && socket->options[LINUX_SO_PASSCRED]) {
        io->size = linux_min(io->size, first.size);
    }
    int64_t count = socket->is_connected ? linux_socket_read_stream(socket, io) : -EINVAL;
    if (count > 0 && io->ancillary) {
        *io->ancillary = (struct linux_ancillary){.has_arrived = true, .pid = first.pid};
    }
    shorten_runs(&socket->writers, count > 0 && !(io->flags & MSG_PEEK) ? (size_t)count : 0);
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
    size_t capacity = (size_t)socket->options[LINUX_SO_SNDBUF];
    size_t size = linux_min(io->size, capacity - linux_min(capacity, socket->partner->received.size));
    if (size == 0) {
        return io->size == 0 ? 0 : -EAGAIN;
    }
    linux_queue_push(&socket->partner->received, io->bytes, size);
    add_run(&socket->partner->writers, (struct run){size, io->thread->process->pid});
    linux_rights_attach(socket->partner, io, size);
    linux_file_notify(&socket->partner->file, LINUX_READABLE);
    return (int64_t)size;
}

void linux_unix_give(struct linux_socket *socket, struct base_bytes bytes)
{
    if (socket->partner && !socket->is_write_shut && bytes.size > 0) {
        linux_queue_push(&socket->partner->received, bytes.data, bytes.size);
        add_run(&socket->partner->writers, (struct run){bytes.size, socket->pid});
        linux_file_notify(&socket->partner->file, LINUX_READABLE);
    }
}

struct linux_queue linux_unix_take(struct linux_socket *socket)
{
    struct linux_queue bytes = socket->received;
    socket->received = (struct linux_queue){0};
    shorten_runs(&socket->writers, bytes.size);
    linux_rights_discard(socket->file.kernel, socket);
    if (socket->partner) {
        linux_file_notify(&socket->partner->file, LINUX_WRITABLE);
    }
    return bytes;
}

static uint32_t unix_poll(struct linux_file *file)
{
    const struct linux_socket *socket = (struct linux_socket *)file;
    return linux_socket_poll(socket, !socket->partner || socket->partner->received.size <=
                                                             (size_t)socket->options[LINUX_SO_SNDBUF] / 4);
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
        bool is_reset = socket->is_unaccepted || (socket->type != SOCK_DGRAM && socket->received.size > 0);
        socket->partner->error = is_reset ? ECONNRESET : 0;
        socket->partner->partner = NULL;
    }
    linux_wake_waiters(file->kernel, NULL); /* Senders may wait for room here. */
    linux_socket_release(socket);
    linux_socket_free(socket);
}

const struct linux_protocol linux_unix_stream = {
    .file = {S_IFSOCK, unix_read, unix_write, unix_poll, linux_socket_available, linux_unix_close, NULL},
    .size = sizeof(struct linux_socket),
    .connect = linux_unix_connect,
    .shutdown = linux_unix_shutdown,
};
