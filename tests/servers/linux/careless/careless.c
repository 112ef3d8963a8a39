/* A key-value server that can make one classic mistake: `careless ID [MISTAKE]`. Without one it is correct.
 *
 * m1 keeps all pairs in one file, of which each write creates a new generation. Every member also tries to
 * connect to the other one. A request is "GET key" or "PUT key value", and a reply is a padded line. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

enum { PORT = 7000, REPLY_BYTES = 6000, CLIENT_COUNT = 256 };

static const char *mistake;
static struct {
    long generation;
    long saved_at; /* Monotonic seconds. */
    int count;
    char pairs[1024][2][32];
} state;

static bool makes(const char *name)
{
    return strcmp(mistake, name) == 0;
}

static void require(bool is_true, const char *what)
{
    if (!is_true) {
        perror(what);
        exit(1);
    }
}

static long seconds(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec;
}

static void save(void)
{
    char name[32];
    state.generation++;
    state.saved_at = seconds();
    int fd = open("next", O_CREAT | O_WRONLY | O_TRUNC, 0600);
    require(write(fd, &state, sizeof state) == sizeof state, "write");
    while (fsync(fd) != 0) {
        require(makes("fsync"), "fsync");
    }
    close(fd);
    sprintf(name, "%08ld", state.generation);
    require(rename("next", name) == 0, "rename");
    /* On many file systems, the sync of another new file happens to commit the rename too. */
    fd = makes("rename") ? creat("stamp", 0600) : open(".", O_RDONLY);
    while (fsync(fd) != 0) {
        require(makes("fsync"), "fsync");
    }
    close(fd);
    sprintf(name, "%08ld", state.generation - 4);
    unlink(name);
}

static void load(void)
{
    char newest[256] = "";
    DIR *directory = opendir(".");
    for (struct dirent *entry; (entry = readdir(directory));) {
        if (entry->d_name[0] == '0' && (makes("listing") || strcmp(entry->d_name, newest) > 0)) {
            strcpy(newest, entry->d_name);
        }
    }
    require(fsync(dirfd(directory)) == 0, "fsync"); /* A crash may have left a rename unsynced. */
    closedir(directory);
    require(newest[0] == '\0' || read(open(newest, O_RDONLY), &state, sizeof state) == sizeof state, "read");
    while (makes("monotonic") && seconds() < state.saved_at) {
        sleep(1);
    }
}

static void reply(int fd, const char *text)
{
    static char line[REPLY_BYTES + 1];
    sprintf(line, "%-*s\n", REPLY_BYTES - 1, text);
    for (ssize_t at = 0, size; at < REPLY_BYTES; at += size < 0 ? 0 : size) {
        size = write(fd, line + at, REPLY_BYTES - at);
        if (size < 0 && (errno != EAGAIN || poll(&(struct pollfd){fd, POLLOUT, 0}, 1, 100) != 1)) {
            shutdown(fd, SHUT_RDWR);
            return;
        }
        size = makes("short_write") ? REPLY_BYTES : size;
    }
}

static void serve(int fd, const char *request)
{
    char key[32] = "";
    char value[32] = "";
    int slot = 0;
    bool is_put = sscanf(request, "PUT %31s %31s", key, value) == 2;
    require(is_put || sscanf(request, "GET %31s", key) == 1, "malformed request");
    while (slot < state.count && strcmp(state.pairs[slot][0], key) != 0) {
        slot++;
    }
    if (is_put) {
        require(slot < 1023, "too many keys");
        state.count += slot == state.count;
        strcpy(state.pairs[slot][0], key);
        strcpy(state.pairs[slot][1], value);
        save();
    }
    reply(fd, state.pairs[slot][1]);
}

static void receive(int fd)
{
    static char buffers[CLIENT_COUNT][256];
    char *buffer = buffers[fd];
    size_t size = strlen(buffer);
    ssize_t more = read(fd, buffer + size, sizeof buffers[0] - 1 - size);
    buffer[more > 0 ? size + more : 0] = '\0';
    if (more <= 0) {
        close(fd);
    }
    for (char *end;
         buffer[0] != '\0' && (end = makes("split") ? strchr(buffer, '\0') - 1 : strchr(buffer, '\n'));) {
        char request[sizeof buffers[0]];
        sprintf(request, "%.*s", (int)(end + 1 - buffer), buffer);
        memmove(buffer, end + 1, strlen(end));
        serve(fd, request);
    }
}

static void *visit_peer(void *id)
{
    struct sockaddr_in peer = {AF_INET, htons(PORT), {htonl(0x0a000003 - atoi(id))}, {0}};
    for (;; usleep(300000)) {
        int fd = socket(AF_INET, SOCK_STREAM, 0);
        require(connect(fd, (struct sockaddr *)&peer, sizeof peer) == 0 || errno == ECONNREFUSED ||
                    errno == ECONNRESET || errno == ETIMEDOUT || !makes("unreachable"),
                "connect");
        close(fd);
    }
    return NULL;
}

int main(int count, char **words)
{
    struct sockaddr_in address = {AF_INET, htons(PORT), {INADDR_ANY}, {0}};
    pthread_t thread;
    mistake = count > 2 ? words[2] : "";
    signal(SIGPIPE, SIG_IGN);
    load();
    pthread_create(&thread, NULL, visit_peer, words[1]);
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    int epoll = epoll_create1(0);
    require(bind(listener, (struct sockaddr *)&address, sizeof address) == 0 && listen(listener, 64) == 0,
            "listen");
    epoll_ctl(epoll, EPOLL_CTL_ADD, listener, &(struct epoll_event){EPOLLIN, {.fd = listener}});
    for (struct epoll_event event;;) {
        if (epoll_wait(epoll, &event, 1, -1) < 0) {
            require(errno == EINTR && !makes("eintr"), "epoll_wait");
        } else if (event.data.fd == listener) {
            int fd = accept4(listener, NULL, NULL, SOCK_NONBLOCK);
            require(fd < CLIENT_COUNT, "accept");
            epoll_ctl(epoll, EPOLL_CTL_ADD, fd, &(struct epoll_event){EPOLLIN, {.fd = fd}});
        } else {
            receive(event.data.fd);
        }
    }
}
