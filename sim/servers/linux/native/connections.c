/* The simulator's own connections, as sockets in a machine's network namespace. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/native/state.h"

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <sched.h>
#include <stddef.h>
#include <sys/epoll.h>
#include <sys/un.h>

struct native_connection {
    enum linux_backend backend;
    TAILQ_ENTRY(native_connection) link;
    struct native_machine *machine;
    struct linux_connection_events events;
    struct native_ends ends; /* Zero for a Unix socket. */
    struct linux_queue unsent;
    int fd;
    int error; /* To be reported by the next run. */
    bool is_connected;
    bool is_closed; /* By its owner, which gets no more callbacks. */
};

static void fail(struct native_connection *connection, int error)
{
    connection->error = connection->error != 0 ? connection->error : error;
    native_arm(connection->machine, 0);
}

static struct native_connection *dial(struct native_machine *machine, const struct sockaddr *peer,
                                      size_t size, const struct linux_connection_events *events)
{
    struct native_connection *connection = sim_allocate(sizeof *connection);
    *connection =
        (struct native_connection){.backend = LINUX_NATIVE, .machine = machine, .events = *events, .fd = -1};
    TAILQ_INSERT_TAIL(&machine->connections, connection, link);
    if (setns(machine->network, CLONE_NEWNET) != 0) { /* The power is off. */
        fail(connection, ENETDOWN);
        return connection;
    }

    connection->fd = socket(peer->sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (connection->fd < 0) {
        native_abandon(machine, "cannot create a socket");
        fail(connection, EMFILE);
    } else if (connect(connection->fd, peer, (socklen_t)size) != 0 && errno != EINPROGRESS) {
        fail(connection, errno);
    } else {
        native_watch(machine, connection->fd, EPOLLIN | EPOLLOUT | EPOLLET);
    }
    return connection;
}

struct linux_connection *linux_native_connect(struct native_machine *machine, uint32_t address, uint16_t port,
                                              const struct linux_connection_events *events)
{
    const struct sockaddr_in peer = {.sin_family = AF_INET,
                                     .sin_port = htons(port),
                                     .sin_addr = {htonl(address)}};
    struct native_connection *connection = dial(machine, (const struct sockaddr *)&peer, sizeof peer, events);

    struct sockaddr_in own = {0};
    if (connection->error == 0 &&
        getsockname(connection->fd, (struct sockaddr *)&own, &(socklen_t){sizeof own}) == 0) {
        (void)setsockopt(connection->fd, SOL_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
        connection->ends =
            (struct native_ends){ntohl(own.sin_addr.s_addr), address, ntohs(own.sin_port), port};
        native_flows_open(machine, connection->ends);
    }
    return (struct linux_connection *)connection;
}

/* The path is resolved first, so that no link can lead to a socket of the host. */
struct linux_connection *linux_native_connect_unix(struct native_machine *machine, const char *path,
                                                   const struct linux_connection_events *events)
{
    struct sockaddr_un peer = {.sun_family = AF_UNIX};
    size_t size = sizeof peer;
    int file = -1;
    if (path[0] == '@') {
        (void)snprintf(peer.sun_path + 1, sizeof peer.sun_path - 1, "%s", path + 1);
        size = offsetof(struct sockaddr_un, sun_path) + 1 + strlen(peer.sun_path + 1);
    } else {
        file = native_open_in(machine->root, path, O_PATH);
        (void)snprintf(peer.sun_path, sizeof peer.sun_path, "/proc/self/fd/%d", file);
    }

    struct native_connection *connection = dial(machine, (const struct sockaddr *)&peer, size, events);
    native_close(&file);
    return (struct linux_connection *)connection;
}

static void flush(struct native_connection *connection)
{
    while (connection->is_connected && connection->error == 0 && connection->unsent.size > 0) {
        ssize_t size = send(connection->fd, connection->unsent.front, connection->unsent.size, MSG_NOSIGNAL);
        if (size < 0) {
            if (errno != EAGAIN) {
                fail(connection, errno == EPIPE ? ECONNRESET : errno);
            }
            return;
        }
        linux_queue_pop(&connection->unsent, (size_t)size);
    }
}

void linux_native_connection_send(struct native_connection *connection, struct base_bytes bytes)
{
    if (bytes.size > 0) {
        linux_queue_push(&connection->unsent, bytes.data, bytes.size);
        native_flows_write(connection->machine, connection->ends, bytes);
        flush(connection);
    }
}

void linux_native_connection_set_timeout(struct native_connection *connection, uint64_t timeout_ns)
{
    const int timeout_ms = timeout_ns / NATIVE_MS < INT_MAX ? (int)(timeout_ns / NATIVE_MS) : INT_MAX;
    (void)setsockopt(connection->fd, SOL_TCP, TCP_USER_TIMEOUT, &timeout_ms, sizeof timeout_ms);
}

void linux_native_connection_close(struct native_connection *connection)
{
    connection->is_closed = true;
    native_arm(connection->machine, 0);
}

static void notice_connection(struct native_connection *connection)
{
    struct sockaddr_storage peer;
    if (getpeername(connection->fd, (struct sockaddr *)&peer, &(socklen_t){sizeof peer}) == 0) {
        connection->is_connected = true;
        if (connection->events.connected) {
            connection->events.connected(connection->events.context);
        }
    }
}

/* Returns true if the connection has ended. */
static bool serve(struct native_connection *connection)
{
    if (!connection->is_connected && !connection->is_closed && connection->error == 0) {
        notice_connection(connection);
    }
    flush(connection);

    uint8_t bytes[NATIVE_CHUNK_BYTES];
    ssize_t size = 0;
    while (!connection->is_closed && (size = read(connection->fd, bytes, sizeof bytes)) > 0) {
        connection->events.data(connection->events.context, (struct base_bytes){bytes, (size_t)size});
    }
    if (connection->is_closed) {
        return connection->unsent.size == 0 || !connection->is_connected || connection->error != 0;
    }

    int error = connection->error;
    if (error == 0 && size < 0) {
        if (errno == EAGAIN) {
            return false;
        }
        error = errno;
    }
    connection->events.closed(connection->events.context, error);
    return true;
}

static void discard(struct native_connection *connection)
{
    TAILQ_REMOVE(&connection->machine->connections, connection, link);
    native_close(&connection->fd);
    linux_queue_release(&connection->unsent);
    free(connection);
}

/* Connections that a callback opens wait for the next run, so that one which redials cannot loop here. */
void native_connections_run(struct native_machine *machine)
{
    size_t count = 0;
    struct native_connection *connection = NULL;
    TAILQ_FOREACH(connection, &machine->connections, link)
    {
        count++;
    }

    for (connection = TAILQ_FIRST(&machine->connections); connection && count > 0; count--) {
        bool has_ended = serve(connection);
        struct native_connection *next = TAILQ_NEXT(connection, link);
        if (has_ended) {
            discard(connection);
        }
        connection = next;
    }
}

void native_connections_abort(struct native_machine *machine)
{
    struct native_connection *connection = NULL;
    TAILQ_FOREACH(connection, &machine->connections, link)
    {
        native_close(&connection->fd);
        fail(connection, ECONNABORTED);
    }
}

void native_connections_free(struct native_machine *machine)
{
    struct native_connection *next = NULL;
    for (struct native_connection *connection = TAILQ_FIRST(&machine->connections); connection;
         connection = next) {
        next = TAILQ_NEXT(connection, link);
        discard(connection);
    }
}
