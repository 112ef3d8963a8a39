/* The options, the sockets and the event loop. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "server.h"

#include <arpa/inet.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>
#include <unistd.h>

enum { CLIENT_PORT = 8080, PEER_PORT = 7001, NETWORK = 0x0a000000 };

static struct {
    const char *name, *value;
    const char *choices; /* Each between spaces; NULL for any text. */
} options[] = {
    {"id", "1", NULL},
    {"count", "1", NULL},
    {"election", "500", NULL},
    {"stop", "0", NULL},
    {"folder", "/data", NULL},
    {"files", "one", " one two "},
    {"protocol", "http", " http grpc line line-close maelstrom "},
    {"words", "plain", " plain odd flag code counters vague "},
    {"followers", "refuse", " refuse redirect see-other nowhere forward "},
    {"flaw", "none",
     " none unanimous dies-on-gap early-reply elects-once any-log no-sync forgets-log commits-alone "
     "local-reads "
     "keeps-conflict founds-alone gives-up first-hint evicts "},
};

enum { OPTION_COUNT = sizeof options / sizeof options[0] };

static int peer_socket = -1;
static int stop_status;

const char *option(const char *name)
{
    for (int i = 0; i < OPTION_COUNT; i++) {
        if (strcmp(options[i].name, name) == 0) {
            return options[i].value;
        }
    }
    abort();
}

bool option_is(const char *name, const char *value)
{
    return strcmp(option(name), value) == 0;
}

bool has_flaw(const char *name)
{
    return option_is("flaw", name);
}

static int number_option(const char *name)
{
    return (int)strtol(option(name), NULL, 10);
}

static void take_option(char *text)
{
    const char *name = strsep(&text, "=");
    for (int i = 0; text && i < OPTION_COUNT; i++) {
        char choice[WORD_BYTES];
        snprintf(choice, sizeof choice, " %s ", text);
        if (strcmp(options[i].name, name) == 0 &&
            (!options[i].choices || strstr(options[i].choices, choice))) {
            options[i].value = text;
            return;
        }
    }
    fprintf(stderr, "wrong option %s\n", name);
    exit(2);
}

int64_t now_ms(void)
{
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

uint32_t random_number(void)
{
    static uint64_t state;
    if (state == 0 && getrandom(&state, sizeof state, 0) < 0) {
        die("getrandom");
    }
    state = state * 6364136223846793005U + 1;
    return (uint32_t)(state >> 32);
}

uint32_t hash(const void *bytes, size_t size)
{
    uint32_t sum = 2166136261U;
    for (size_t i = 0; i < size; i++) {
        sum = (sum ^ ((const uint8_t *)bytes)[i]) * 16777619;
    }
    return sum;
}

void die(const char *what)
{
    perror(what);
    exit(1);
}

void send_to_peer(int peer, const char *text)
{
    if (option_is("protocol", "maelstrom")) {
        printf("{\"src\":\"n%d\",\"dest\":\"n%d\",\"body\":{\"type\":\"%.*s\",\"raft\":\"%s\"}}\n",
               raft.id - 1, peer - 1, (int)strcspn(text, " "), text, text);
        return;
    }
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(PEER_PORT)};
    address.sin_addr.s_addr = htonl(NETWORK + peer);
    sendto(peer_socket, text, strlen(text), 0, (struct sockaddr *)&address, sizeof address);
}

static int open_port(int type, int port)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(port)};
    int fd = socket(AF_INET, type | SOCK_NONBLOCK, 0);
    setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    if (bind(fd, (struct sockaddr *)&address, sizeof address) != 0 ||
        (type == SOCK_STREAM && listen(fd, 128) != 0)) {
        die("bind");
    }
    return fd;
}

static void read_peer(void)
{
    char text[MESSAGE_BYTES + 1] = "";
    if (recv(peer_socket, text, MESSAGE_BYTES, 0) > 0) {
        raft_receive(text);
    }
}

static void read_standard_input(void)
{
    static char text[1 << 16];
    static size_t size;
    ssize_t count = read(STDIN_FILENO, text + size, sizeof text - size);
    if (count <= 0) {
        exit(0);
    }

    size += count;
    for (char *end; (end = memchr(text, '\n', size));) {
        *end = '\0';
        clients_take_maelstrom(text);
        size -= end + 1 - text;
        memmove(text, end + 1, size);
    }
}

static void handle_events(int entrance)
{
    struct pollfd fds[CLIENTS_MAX + 2] = {{.fd = entrance, .events = POLLIN},
                                          {.fd = peer_socket, .events = POLLIN}};
    int count = 2 + clients_watch(fds + 2);
    int64_t wait_ms = raft.due_ms - now_ms();
    fflush(stdout);
    if (poll(fds, count, wait_ms > 0 ? (int)wait_ms : 0) <= 0) {
        return;
    }

    for (int i = 2; i < count; i++) {
        if (fds[i].revents) {
            clients_read(fds[i].fd);
        }
    }
    if (fds[1].revents) {
        read_peer();
    }
    if (fds[0].revents && entrance == STDIN_FILENO) {
        read_standard_input();
    } else if (fds[0].revents) {
        clients_accept(entrance);
    }
}

static void stop(int signal)
{
    (void)signal;
    _exit(stop_status);
}

int main(int argc, char **argv)
{
    for (int i = 1; i < argc; i++) {
        take_option(argv[i]);
    }
    raft.election_ms = number_option("election");
    stop_status = number_option("stop");
    signal(SIGPIPE, SIG_IGN);
    signal(SIGTERM, stop);
    storage_load();

    int entrance = STDIN_FILENO;
    if (!option_is("protocol", "maelstrom")) {
        peer_socket = open_port(SOCK_DGRAM, PEER_PORT);
        entrance = open_port(SOCK_STREAM, CLIENT_PORT);
        raft_start(number_option("id"), number_option("count"));
    }
    while (raft.id == 0) { /* Maelstrom's `init` has the id. */
        read_standard_input();
    }

    for (;;) {
        handle_events(entrance);
        clients_expire();
        if (now_ms() >= raft.due_ms) {
            raft_tick();
        }
    }
}
