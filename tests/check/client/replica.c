/* A store on three members, each of which copies a write to all. Arguments choose who answers a read, and
 * plant a fault. `replica tcp|udp|unix` is a client that sends m1 a write. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/un.h>
#include <unistd.h>

enum { MEMBERS = 3, PORT = 7000, PEER_PORT = 7001, NETWORK = 10 << 24, LINE = 200 };

static const struct sockaddr_un local = {.sun_family = AF_UNIX, .sun_path = "/tmp/replica"};
static char **arguments;

static bool has(const char *word)
{
    char **at = arguments;
    while (*at && strcmp(*at, word) != 0) {
        at++;
    }
    return *at != NULL;
}

/* Binds if `member` is 0, and connects otherwise. */
static int open_socket(int family, int type, unsigned member, uint16_t port)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(port)};
    bool is_server = member == 0;
    address.sin_addr.s_addr = is_server ? 0 : htonl(NETWORK + member);
    const struct sockaddr *name = family == AF_UNIX ? (const void *)&local : (const void *)&address;
    socklen_t size = family == AF_UNIX ? sizeof local : sizeof address;
    int fd = socket(family, type, 0);
    (void)setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    if ((is_server ? bind(fd, name, size) : connect(fd, name, size)) == 0 && is_server) {
        (void)listen(fd, 64);
    }
    return fd;
}

/* A stream may deliver a line in parts. */
static void read_line(int fd, char line[LINE])
{
    size_t size = 0;
    while (size < LINE - 1 && !memchr(line, '\n', size)) {
        ssize_t part = read(fd, line + size, LINE - 1 - size);
        if (part <= 0) {
            break;
        }
        size += (size_t)part;
    }
    line[size] = '\0';
}

static void ask(unsigned member, const char *verb, const char *key, const char *value, char reply[LINE])
{
    int fd = open_socket(AF_INET, SOCK_STREAM, member, PEER_PORT);
    (void)dprintf(fd, "%s %s %s\n", verb, key, value);
    read_line(fd, reply);
    (void)close(fd);
}

static void serve(int client, unsigned turn)
{
    char line[LINE] = "";
    char verb[8] = "";
    char key[80] = "";
    char value[80] = "";
    char reply[LINE] = "OK\n";
    read_line(client, line);
    if (sscanf(line, "%7s %79s %79s", verb, key, value) < 2) {
        return;
    }
    key[strcspn(key, "/")] = '\0';
    if (strcmp(verb, "PUT") == 0) {
        for (unsigned member = 1; member <= MEMBERS; member++) {
            ask(member, "STORE", key, value, reply);
        }
    } else if (strcmp(verb, "STORE") == 0) {
        bool is_dropped = has("--drop-k") && strcmp(key, "k") == 0;
        int fd = open(is_dropped ? "/dev/null" : key, O_WRONLY | O_CREAT | O_TRUNC, 0600);
        (void)dprintf(fd, "VALUE %s\n", value);
        (void)close(fd);
    } else if (strcmp(verb, "GET") == 0 && (has("--any") || has("--first"))) {
        ask(has("--first") ? 1 : 1 + turn % MEMBERS, "LOAD", key, "", reply);
    } else {
        int fd = open(key, O_RDONLY);
        ssize_t size = read(fd, reply, sizeof reply - 1);
        (void)close(fd);
        reply[size > 0 ? size : 0] = '\0';
    }
    (void)dprintf(client, "%s", reply[0] != '\0' ? reply : "NONE\n");
}

static void *serve_peers(void *unused)
{
    int listener = open_socket(AF_INET, SOCK_STREAM, 0, PEER_PORT);
    for (int peer; (peer = accept(listener, NULL, NULL)) >= 0;) {
        serve(peer, 0);
        (void)close(peer);
    }
    return unused;
}

int main(int argc, char **argv)
{
    arguments = argv + (argc > 0);
    if (has("tcp") || has("udp") || has("unix")) {
        int fd = open_socket(has("unix") ? AF_UNIX : AF_INET, has("udp") ? SOCK_DGRAM : SOCK_STREAM, 1, PORT);
        (void)dprintf(fd, "PUT k other\n");
        return (int)sleep(1);
    }
    (void)unlink(local.sun_path);
    struct pollfd sockets[] = {{.fd = open_socket(AF_INET, SOCK_STREAM, 0, PORT), .events = POLLIN},
                               {.fd = open_socket(AF_UNIX, SOCK_STREAM, 0, PORT), .events = POLLIN},
                               {.fd = open_socket(AF_INET, SOCK_DGRAM, 0, PORT), .events = POLLIN}};
    (void)pthread_create(&(pthread_t){0}, NULL, serve_peers, NULL);
    for (unsigned random = 1; poll(sockets, 3, -1) > 0; random = random * 1103515245 + 12345) {
        int slot = sockets[0].revents ? 0 : sockets[1].revents ? 1 : 2;
        int client = slot == 2 ? dup(sockets[2].fd) : accept(sockets[slot].fd, NULL, NULL);
        serve(client, random >> 16);
        (void)close(client);
    }
    return 1;
}
