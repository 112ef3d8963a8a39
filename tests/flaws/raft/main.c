/* The server's options, connections and event loop. Member N is at 10.0.0.N; clients use port 7000, and peers 7001. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "raftkv.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdarg.h>
#include <sys/random.h>
#include <time.h>
#include <unistd.h>

enum { PEER_PORT = 7001, CLIENT_PORT = 7000, LISTENER_COUNT = 2, PIECE_BYTES_MAX = 1 << 25 };

struct raft raft = {.snapshot_entries = 64};
struct connection connections[CONNECTIONS_MAX];
int connection_count;
static char **options;

bool has(const char *option_or_mistake)
{
    for (char **option = options; *option; option++) {
        if (strcmp(*option, option_or_mistake) == 0) {
            return true;
        }
    }
    return false;
}

long option(const char *name_and_equals, long otherwise)
{
    size_t size = strlen(name_and_equals);
    for (char **word = options; *word; word++) {
        if (strncmp(*word, name_and_equals, size) == 0) {
            otherwise = atol(*word + size);
        }
    }
    return otherwise;
}

long min(long a, long b)
{
    return a < b ? a : b;
}

long max(long a, long b)
{
    return a > b ? a : b;
}

void must(bool is_ok)
{
    if (!is_ok) {
        perror("raftkv");
        exit(1);
    }
}

void reserve(struct text *text, size_t size)
{
    if (text->size + size >= text->capacity) {
        text->capacity = 2 * (text->size + size) + 64;
        text->data = realloc(text->data, text->capacity);
        must(text->data);
    }
}

/* vsnprintf is slow for what does not fit, so the text is formatted only once, into a large buffer. */
void add(struct text *text, const char *format, ...)
{
    static char buffer[PIECE_BYTES_MAX];
    va_list arguments;
    va_start(arguments, format);
    size_t size = (size_t)vsnprintf(buffer, sizeof buffer, format, arguments);
    va_end(arguments);
    must(size < sizeof buffer);

    reserve(text, size);
    memcpy(text->data + text->size, buffer, size + 1);
    text->size += size;
}

const char *word(char **rest)
{
    if (!*rest) {
        return "";
    }
    return strsep(rest, " ");
}

long number(char **rest)
{
    return atol(word(rest));
}

/* With backoff=MS, the pause between failed connections grows by 60 % up to that limit, as in gRPC. */
static long pauses[MEMBERS_MAX], retry_at[MEMBERS_MAX];

static void drop(struct connection *connection)
{
    int peer = connection->peer;
    if (peer && !connection->has_received && raft.now >= retry_at[peer]) {
        pauses[peer] = min(max(pauses[peer] * 8 / 5, option("first_pause=", 1000)), option("backoff=", 0));
        retry_at[peer] = raft.now + pauses[peer];
    }

    close(connection->fd);
    connection->fd = 0;
    connection->request = IDLE;
}

/* A dropped connection keeps its slot until `sweep`, because its input may still be in use. */
static struct connection *adopt(int fd)
{
    for (int slot = 0; slot < CONNECTIONS_MAX; slot++) {
        if (!connections[slot].in.data) {
            connection_count = (int)max(connection_count, slot + 1);
            connections[slot] = (struct connection){.fd = fd};
            reserve(&connections[slot].in, 1);
            return &connections[slot];
        }
    }
    close(fd);
    return NULL;
}

/* Scrambling twice restores the bytes. */
static void maybe_scramble(const struct connection *connection, char *bytes, size_t size)
{
    if (connection->is_client || !has("scrambled")) {
        return;
    }
    for (size_t slot = 0; slot < size; slot++) {
        bytes[slot] = (char)~bytes[slot];
    }
}

static void flush(struct connection *connection)
{
    struct text *out = &connection->out;
    if (!connection->fd || connection->is_connecting || out->size == 0) {
        return;
    }

    maybe_scramble(connection, out->data, out->size);
    ssize_t sent = send(connection->fd, out->data, out->size, MSG_NOSIGNAL);
    maybe_scramble(connection, out->data, out->size);
    if (sent > 0) {
        out->size -= (size_t)sent;
        memmove(out->data, out->data + sent, out->size);
    } else if (errno != EAGAIN) {
        drop(connection);
    }
}

static struct connection *connect_to(int peer)
{
    for (int slot = 0; has("stream") && slot < connection_count; slot++) {
        if (connections[slot].fd && connections[slot].peer == peer) {
            return &connections[slot];
        }
    }

    if (raft.now < retry_at[peer]) {
        return NULL;
    }
    struct connection *connection = adopt(socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0));
    if (!connection) {
        return NULL;
    }
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(PEER_PORT)};
    address.sin_addr.s_addr = htonl(0x0a000000 + (uint32_t)peer);
    connection->peer = peer;
    connection->is_connecting = true;
    if (has("stream")) {
        setsockopt(connection->fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    }
    if (connect(connection->fd, (struct sockaddr *)&address, sizeof address) != 0 && errno != EINPROGRESS) {
        drop(connection);
    }
    return connection;
}

void call(int peer, struct text *take_message)
{
    struct connection *connection = connect_to(peer);
    if (connection) {
        if (connection->deadline == 0) {
            connection->deadline = raft.now + CALL_MS;
        }
        add(&connection->out, "%s\n", take_message->data);
        flush(connection);
    }
    free(take_message->data);
}

void answer(struct connection *client, const char *status, const char *value)
{
    client->request = IDLE;
    client->deadline = 0;
    add(&client->out, "%s%s\n", status, value);
    flush(client);
}

static void read_clock(void)
{
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    raft.now = time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

static void take_line(struct connection *connection)
{
    read_clock(); /* A lease needs a time after the request's arrival. */
    if (connection->is_client) {
        raft_on_client(connection, connection->in.data);
        return;
    }

    connection->deadline = 0;
    raft_on_peer(&connection->out, connection->in.data);
    flush(connection);
    if (!has("stream") && connection->fd) {
        drop(connection);
    }
}

static bool is_too_large(const struct connection *connection)
{
    const struct text *in = &connection->in;
    size_t limit = (size_t)option("limit=", 0);
    return limit > 0 && !connection->is_client && in->size > limit && !memchr(in->data, '\n', limit);
}

static void receive(struct connection *connection)
{
    struct text *in = &connection->in;
    reserve(in, 4096);
    ssize_t size = read(connection->fd, in->data + in->size, in->capacity - in->size);
    if (size <= 0) {
        if (size == 0 || errno != EAGAIN) {
            drop(connection);
        }
        return;
    }

    maybe_scramble(connection, in->data + in->size, (size_t)size);
    in->size += (size_t)size;
    connection->has_received = true;
    pauses[connection->peer] = 0;
    if (is_too_large(connection)) {
        dprintf(2, "message too large\n");
        drop(connection);
        return;
    }

    for (char *end; connection->fd && (end = memchr(in->data, '\n', in->size));) {
        *end++ = '\0';
        take_line(connection);
        in->size -= (size_t)(end - in->data);
        memmove(in->data, end, in->size);
        raft_advance();
    }
}

static struct pollfd listen_on(uint16_t port)
{
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(port)};
    setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    must(bind(fd, (struct sockaddr *)&address, sizeof address) == 0 && listen(fd, 128) == 0);
    return (struct pollfd){.fd = fd, .events = POLLIN};
}

/* Ends what is overdue, frees dropped connections, and lists the others for poll. */
static void sweep(struct pollfd *polled)
{
    int count = 0;
    for (int slot = 0; slot < connection_count; slot++) {
        struct connection *connection = &connections[slot];
        bool is_overdue = connection->fd && connection->deadline != 0 && raft.now >= connection->deadline;
        if (is_overdue && connection->is_client) {
            answer(connection, "TIMEOUT", "");
        } else if (is_overdue) {
            drop(connection);
        }

        polled[slot] = (struct pollfd){.fd = -1, .events = POLLIN};
        if (connection->out.size > 0) {
            polled[slot].events |= POLLOUT;
        }
        if (connection->fd) {
            polled[slot].fd = connection->fd;
            count = slot + 1;
        } else {
            free(connection->in.data);
            free(connection->out.data);
            *connection = (struct connection){0};
        }
    }
    connection_count = count;
}

static void serve_once(struct pollfd *listeners)
{
    struct pollfd *polled = listeners + LISTENER_COUNT;
    raft_tick();
    sweep(polled);

    int count = connection_count;
    long wake_at = min(raft.heartbeat_at, raft.election_at);
    if (raft.role == LEADER) {
        wake_at = raft.heartbeat_at;
    } else if (raft.role == FOLLOWER) {
        wake_at = raft.election_at;
    }
    poll(listeners, (nfds_t)count + LISTENER_COUNT, (int)max(0, wake_at - raft.now));

    for (int slot = 0; slot < count; slot++) {
        if (connections[slot].fd && (polled[slot].revents & POLLOUT)) {
            connections[slot].is_connecting = false;
            flush(&connections[slot]);
        }
        if (connections[slot].fd && (polled[slot].revents & ~POLLOUT)) {
            receive(&connections[slot]);
        }
    }
    for (int slot = 0; slot < LISTENER_COUNT; slot++) {
        int fd = listeners[slot].revents ? accept4(listeners[slot].fd, NULL, NULL, SOCK_NONBLOCK) : -1;
        struct connection *connection = fd > 0 ? adopt(fd) : NULL;
        if (connection) {
            connection->is_client = slot == 1;
        }
    }
    read_clock();
}

int main(int count, char **arguments)
{
    if (count < 3) {
        fprintf(stderr, "usage: raftkv ID COUNT [OPTION|MISTAKE]...\n");
        return 2;
    }
    raft.id = atoi(arguments[1]);
    raft.count = atoi(arguments[2]);
    options = arguments + 3;
    for (char **option = options; *option; option++) {
        sscanf(*option, "snapshot=%ld", &raft.snapshot_entries);
    }

    unsigned seed = 0;
    must(getrandom(&seed, sizeof seed, 0) == sizeof seed);
    srandom(seed);
    recover();

    static struct pollfd listeners[LISTENER_COUNT + CONNECTIONS_MAX];
    listeners[0] = listen_on(PEER_PORT);
    listeners[1] = listen_on(CLIENT_PORT);
    read_clock();
    raft_start();
    for (;;) {
        serve_once(listeners);
    }
}
