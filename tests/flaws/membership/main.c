/* The server's options, connections and event loop. Member N is at 10.0.0.N; clients use port 7000, and peers 7001. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "minikv.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <signal.h>
#include <stdarg.h>
#include <sys/random.h>
#include <time.h>
#include <unistd.h>

enum { CLIENT_PORT = 7000, PEER_PORT = 7001, LISTENER_COUNT = 2, LINKS_MAX = 512 };
enum { OF_CLIENT = 0, FROM_PEER = -1 };

struct link {
    int fd;
    int peer; /* To which this member has connected, OF_CLIENT or FROM_PEER. */
    long ticket;
    long heard_ms;
    struct text in;
    struct text out;
};

struct node node = {.lease_second_ms = 1000};
static struct link links[LINKS_MAX];
static const char *flaws = "";
static long last_ticket;

bool has_flaw(const char *name)
{
    return strstr(flaws, name) != NULL;
}

void *resize(void *memory, size_t size)
{
    void *resized = realloc(memory, size);
    if (!resized) {
        abort();
    }
    return resized;
}

void add(struct text *text, const char *format, ...)
{
    char *part = NULL;
    va_list arguments;
    va_start(arguments, format);
    size_t size = (size_t)vasprintf(&part, format, arguments);
    va_end(arguments);

    text->at = resize(text->at, text->size + size + 1);
    memcpy(text->at + text->size, part, size + 1);
    text->size += size;
    free(part);
}

static void read_clock(void)
{
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    node.now_ms = time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

/* --- connections --- */

static struct link *add_link(int fd, int peer)
{
    int on = 1;
    setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    for (struct link *link = links; link < links + LINKS_MAX; link++) {
        if (link->fd == 0) {
            *link = (struct link){.fd = fd, .peer = peer, .heard_ms = node.now_ms};
            return link;
        }
    }
    close(fd);
    return NULL;
}

static void drop(struct link *link)
{
    close(link->fd);
    free(link->in.at);
    free(link->out.at);
    *link = (struct link){0};
}

static struct sockaddr_in address_of(uint32_t host, uint16_t port)
{
    return (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(host)}};
}

/* A connection is replaced after three election timeouts without a message from that peer. */
struct text *to_peer(int peer)
{
    static struct text nowhere;
    for (struct link *link = links; link < links + LINKS_MAX; link++) {
        if (link->fd == 0 || link->peer != peer) {
            continue;
        }
        if (node.now_ms - link->heard_ms <= 3L * ELECTION_MS) {
            return &link->out;
        }
        drop(link);
    }

    int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    struct sockaddr_in address = address_of(0x0a000000 + (uint32_t)peer, PEER_PORT);
    /* NOLINTNEXTLINE(bugprone-unused-return-value): a failure shows at the first write. */
    (void)connect(fd, (struct sockaddr *)&address, sizeof address);
    struct link *link = add_link(fd, peer);
    nowhere.size = 0;
    return link ? &link->out : &nowhere;
}

void note_heard(int peer)
{
    for (struct link *link = links; link < links + LINKS_MAX; link++) {
        if (link->peer == peer) {
            link->heard_ms = node.now_ms;
        }
    }
}

void answer(int origin, long ticket, const char *reply)
{
    if (origin != node.id) {
        add(to_peer(origin), "answer %d 0 %ld %s\n", node.id, ticket, reply);
        return;
    }
    for (struct link *link = links; link < links + LINKS_MAX; link++) {
        if (link->fd != 0 && link->ticket == ticket) {
            add(&link->out, "%s\n", reply);
        }
    }
}

static void on_request(struct link *link, const char *line)
{
    if (strcmp(line, "MEMBERS") == 0) {
        add(&link->out, "MEMBERS");
        for (int id = 1; id < IDS; id++) {
            if (voters_at(node.commit) & bit_of(id)) {
                add(&link->out, " m%d", id);
            }
        }
        add(&link->out, "\n");
        return;
    }

    bool is_known = line[0] != '\0' && (strchr("PGDRAL", line[0]) || strncmp(line, "CAS ", 4) == 0);
    if (strlen(line) >= WORD_BYTES || strchr(line, ';') || !is_known) {
        add(&link->out, "INVALID\n");
        return;
    }
    link->ticket = ++last_ticket;
    raft_serve(node.id, link->ticket, line);
}

static void receive(struct link *link)
{
    char bytes[65536];
    ssize_t size = read(link->fd, bytes, sizeof bytes);
    if (size == 0 || (size < 0 && errno != EAGAIN)) {
        drop(link);
    }
    if (size <= 0) {
        return;
    }

    add(&link->in, "%.*s", (int)size, bytes);
    char *line = link->in.at;
    for (char *end = NULL; (end = strchr(line, '\n')); line = end + 1) {
        *end = '\0';
        read_clock();
        if (link->peer == OF_CLIENT) {
            on_request(link, line);
        } else {
            raft_receive(line);
        }
    }
    link->in.size -= (size_t)(line - link->in.at);
    memmove(link->in.at, line, link->in.size + 1);
}

static void flush(struct link *link)
{
    ssize_t size = write(link->fd, link->out.at, link->out.size);
    if (size > 0) {
        link->out.size -= (size_t)size;
        memmove(link->out.at, link->out.at + size, link->out.size);
    } else if (size < 0 && errno != EAGAIN) {
        drop(link);
    }
}

/* --- the loop --- */

static int listen_on(uint16_t port)
{
    int on = 1;
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    struct sockaddr_in address = address_of(0, port);
    setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    if (bind(fd, (struct sockaddr *)&address, sizeof address) != 0 || listen(fd, 128) != 0) {
        exit(1);
    }
    return fd;
}

static void step(const int listeners[LISTENER_COUNT])
{
    struct pollfd fds[LISTENER_COUNT + LINKS_MAX] = {{listeners[0], POLLIN, 0}, {listeners[1], POLLIN, 0}};
    struct link *owners[LISTENER_COUNT + LINKS_MAX];
    nfds_t count = LISTENER_COUNT;
    for (struct link *link = links; link < links + LINKS_MAX; link++) {
        if (link->out.size > 0) {
            flush(link);
        }
        if (link->fd != 0) {
            owners[count] = link;
            fds[count++] = (struct pollfd){link->fd, link->out.size > 0 ? POLLIN | POLLOUT : POLLIN, 0};
        }
    }

    long wait_ms = (node.role == LEADER ? node.heartbeat_at : node.election_at) - node.now_ms;
    poll(fds, count, wait_ms > 0 ? (int)wait_ms : 0);
    read_clock();
    for (nfds_t slot = 0; slot < count; slot++) {
        if ((fds[slot].revents & ~POLLOUT) == 0) {
            continue;
        }
        if (slot >= LISTENER_COUNT && owners[slot]->fd == fds[slot].fd) {
            receive(owners[slot]);
        }
        int fd = slot < LISTENER_COUNT ? accept4(fds[slot].fd, NULL, NULL, SOCK_NONBLOCK) : -1;
        if (fd >= 0) {
            (void)add_link(fd, slot == 0 ? OF_CLIENT : FROM_PEER);
        }
    }
    raft_tick();
}

static unsigned read_ids(char *list)
{
    unsigned ids = 0;
    for (const char *id = NULL; (id = strsep(&list, ","));) {
        ids |= bit_of(strtol(id, NULL, 10));
    }
    return ids;
}

int main(int count, char **words)
{
    if (count < 3) {
        return 2;
    }

    node.id = (int)strtol(words[1], NULL, 10);
    unsigned founders = read_ids(words[2]);
    for (int at = 3; at < count; at++) {
        if (strcmp(words[at], "--join") == 0) {
            founders = 0;
        } else if (strncmp(words[at], "--ask=", 6) == 0) {
            founders = 0;
            node.asked = read_ids(words[at] + 6);
        } else if (strcmp(words[at], "--double-ttl") == 0) {
            node.lease_second_ms = 2000;
        } else if (strncmp(words[at], "--flaw=", 7) == 0) {
            flaws = words[at] + 7;
        }
    }

    (void)signal(SIGPIPE, SIG_IGN);
    if (getrandom(&last_ticket, 6, 0) != 6) {
        return 1;
    }
    srandom((unsigned)last_ticket);
    read_clock();
    log_recover(founders);
    raft_reset_timer();

    const int listeners[] = {listen_on(CLIENT_PORT), listen_on(PEER_PORT)};
    for (;;) {
        step(listeners);
    }
}
