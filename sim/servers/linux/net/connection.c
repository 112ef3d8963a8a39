/* Connections of the simulator's own clients: ordinary streams, read by callbacks. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"
#include "sim/servers/linux/net/tcp.h"

struct linux_connection {
    enum linux_backend backend;
    TAILQ_ENTRY(linux_connection) in_all;
    struct linux_kernel *kernel;
    struct linux_stream *stream; /* NULL once closed; the next report frees the rest. */
    struct linux_socket *local;  /* In its place, for a Unix socket. */
    struct linux_connection_events events;
    bool is_announced;
};

struct linux_connection *linux_emulated_connect(struct linux_kernel *kernel, uint32_t address, uint16_t port,
                                                const struct linux_connection_events *events)
{
    struct linux_socket *socket = linux_socket_new(kernel, AF_INET, SOCK_STREAM, 0);
    struct linux_connection *connection = sim_allocate(sizeof *connection);
    *connection = (struct linux_connection){.kernel = kernel,
                                            .stream = (struct linux_stream *)socket,
                                            .events = *events};
    connection->stream->is_simulators = true;
    TAILQ_INSERT_TAIL(&kernel->network.connections, connection, in_all);
    struct linux_address peer = {.family = AF_INET, .ip = linux_ipv4(address), .port = port};
    linux_redirect(socket, &peer);
    int error = kernel->is_off ? -ECONNABORTED : linux_tcp.connect(socket, &peer);
    if (error != -EINPROGRESS) {
        linux_tcp_end(connection->stream, -error);
    }
    linux_settle(kernel);
    return connection;
}

struct linux_connection *linux_emulated_connect_unix(struct linux_kernel *kernel, const char *path,
                                                     const struct linux_connection_events *events)
{
    struct linux_socket *socket = linux_socket_new(kernel, AF_UNIX, SOCK_STREAM, 0);
    struct linux_connection *connection = sim_allocate(sizeof *connection);
    struct linux_address peer;
    *connection = (struct linux_connection){.kernel = kernel, .local = socket, .events = *events};
    TAILQ_INSERT_TAIL(&kernel->network.connections, connection, in_all);
    socket->pid = 1;
    int error = kernel->is_off ? -ECONNABORTED : linux_address_of_path(kernel, path, &peer);
    socket->error = -(error < 0 ? error : socket->protocol->connect(socket, &peer));
    socket->is_read_shut = socket->error != 0;
    kernel->network.has_news = true;
    linux_settle(kernel);
    return connection;
}

void linux_emulated_connection_send(struct linux_connection *connection, struct base_bytes bytes)
{
    if (connection->local) {
        linux_unix_give(connection->local, bytes);
        linux_settle(connection->kernel);
    }
    if (connection->stream && connection->stream->state != LINUX_TCP_CLOSED) {
        linux_tcp_queue(connection->stream, bytes);
        linux_settle(connection->kernel);
    }
}

void linux_emulated_connection_set_timeout(struct linux_connection *connection, uint64_t timeout_ns)
{
    if (connection->stream) {
        connection->stream->socket.options[LINUX_TCP_USER_TIMEOUT] =
            (int)linux_min(timeout_ns / LINUX_MS, INT32_MAX);
    }
}

void linux_emulated_connection_close(struct linux_connection *connection)
{
    if (connection->stream || connection->local) {
        linux_file_drop(connection->local ? &connection->local->file : &connection->stream->socket.file);
        connection->stream = NULL;
        connection->local = NULL;
        linux_settle(connection->kernel);
    }
}

/* Any callback may close the connection. */
static void report(struct linux_connection *connection)
{
    const struct linux_connection_events *events = &connection->events;
    if (connection->stream && connection->stream->acceptor_id != 0 && !connection->is_announced) {
        connection->is_announced = true;
        if (events->connected) {
            events->connected(events->context);
        }
    }
    if (connection->stream && connection->stream->socket.received.size > 0) {
        struct linux_queue bytes = connection->stream->socket.received;
        connection->stream->socket.received = (struct linux_queue){0};
        linux_tcp_flush(connection->stream);
        events->data(events->context, (struct base_bytes){bytes.front, bytes.size});
        linux_queue_release(&bytes);
    }
    if (connection->stream && connection->stream->socket.is_read_shut) {
        int error = connection->stream->has_fin ? 0 : connection->stream->socket.error;
        linux_connection_close(connection);
        events->closed(events->context, error);
    }
}

static void report_local(struct linux_connection *connection)
{
    const struct linux_connection_events *events = &connection->events;
    if (connection->local && connection->local->is_connected && !connection->is_announced) {
        connection->is_announced = true;
        events->connected(events->context);
    }
    if (connection->local && connection->local->received.size > 0) {
        struct linux_queue bytes = linux_unix_take(connection->local);
        events->data(events->context, (struct base_bytes){bytes.front, bytes.size});
        linux_queue_release(&bytes);
    }
    if (connection->local && connection->local->is_read_shut) {
        int error = connection->local->error;
        linux_connection_close(connection);
        events->closed(events->context, error);
    }
}

static void report_any(struct linux_connection *connection)
{
    report(connection);
    report_local(connection);
}

static void visit_all(struct linux_kernel *kernel, void (*visit)(struct linux_connection *connection))
{
    for (struct linux_connection *connection = TAILQ_FIRST(&kernel->network.connections), *next; connection;
         connection = next) {
        visit(connection);
        next = TAILQ_NEXT(connection, in_all);
        if (!connection->stream && !connection->local) {
            TAILQ_REMOVE(&kernel->network.connections, connection, in_all);
            free(connection);
        }
    }
}

void linux_connections_report(struct linux_kernel *kernel)
{
    bool has_news = kernel->network.has_news;
    kernel->network.has_news = false;
    visit_all(kernel, has_news ? report_any : report_local); /* Only TCP announces its news. */
}

void linux_connections_free(struct linux_kernel *kernel)
{
    visit_all(kernel, linux_connection_close);
}
