/* An application for the tests. The first argument chooses what it does. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

static _Noreturn void idle(void)
{
    for (;;) {
        pause();
    }
}

static _Noreturn void tick(void)
{
    for (int count = 1;; count++) {
        printf("tick %d at %lld\n", count, (long long)time(NULL));
        usleep(100000);
    }
}

/* Prints the counter in the file, and stores the next. */
static void count(const char *path, int syncs)
{
    char text[16] = "0";
    int fd = open(path, O_RDWR | O_CREAT, 0644);
    int value = pread(fd, text, sizeof text - 1, 0) >= 0 ? atoi(text) : -1;
    if (pwrite(fd, text, (size_t)sprintf(text, "%d", value + 1), 0) < 0 || (syncs && fsync(fd) != 0)) {
        perror("write");
        exit(1);
    }
    if (syncs) {
        (void)fsync(open("/data", O_RDONLY));
    }
    printf("count %d\n", value);
}

static struct addrinfo *resolve(const char *host)
{
    struct addrinfo *found = NULL;
    const struct addrinfo hints = {.ai_family = AF_INET, .ai_socktype = SOCK_STREAM};
    if (getaddrinfo(host, "80", &hints, &found) != 0) {
        abort();
    }
    return found;
}

/* Answers each HTTP request with the request itself, unless `response` is given. */
static _Noreturn void serve(const char *response)
{
    const struct addrinfo *any = resolve("0.0.0.0");
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    (void)setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    if (bind(listener, any->ai_addr, any->ai_addrlen) != 0 || listen(listener, 8) != 0) {
        abort();
    }
    printf("listening\n");
    for (;;) {
        char request[1000] = "";
        int fd = accept(listener, NULL, NULL);
        ssize_t size = read(fd, request, sizeof request - 1);
        if (response) {
            dprintf(fd, "%s", response);
        } else if (size > 0) {
            dprintf(fd, "HTTP/1.1 200 OK\r\nX-A: 1\r\nx-a: 2\r\nContent-Length: %zd\r\n\r\n%s", size,
                    request);
        }
        close(fd);
    }
}

static _Noreturn void dial(const char *host)
{
    const struct addrinfo *peer = resolve(host);
    for (;; usleep(100000)) {
        int fd = socket(AF_INET, SOCK_STREAM, 0);
        (void)setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &(struct timeval){.tv_usec = 300000},
                         sizeof(struct timeval));
        int result = connect(fd, peer->ai_addr, peer->ai_addrlen);
        printf("%s\n", result == 0 ? "reached" : errno == ECONNREFUSED ? "refused" : "silent");
        close(fd);
    }
}

/* Opens the file as the Go SDK does. */
static void report(char **lines)
{
    const char *path = getenv("ANTITHESIS_SDK_LOCAL_OUTPUT");
    int fd = path ? open(path, O_RDWR | O_CREAT, 0644) : -1;
    if (ftruncate(fd, 0) != 0) {
        abort();
    }
    for (; *lines; lines++) {
        dprintf(fd, "%s\n", *lines);
    }
}

static void describe(const char *path)
{
    char text[256] = "";
    (void)gethostname(text, sizeof text);
    printf("host %s\n", text);
    printf("directory %s\n", getcwd(text, sizeof text));
    printf("variables %s %s\n", getenv("NAME"), getenv("HOME") ? "home" : "homeless");
    FILE *file = fopen(path, "r");
    printf("file %s\n", file && fgets(text, sizeof text, file) ? text : "missing");
    if (file) {
        (void)fclose(file);
    }
}

int main(int argc, char **argv)
{
    const char *mode = argc > 1 ? argv[1] : "";
    (void)setvbuf(stdout, NULL, _IOLBF, 0);
    if (strcmp(mode, "tick") == 0) {
        tick();
    } else if (strcmp(mode, "count") == 0) {
        count(argv[2], argc > 3);
    } else if (strcmp(mode, "serve") == 0) {
        serve(argv[2]);
    } else if (strcmp(mode, "dial") == 0) {
        dial(argv[2]);
    } else if (strcmp(mode, "report") == 0) {
        report(argv + 2);
    } else if (strcmp(mode, "describe") == 0) {
        describe(argv[2]);
    } else if (strcmp(mode, "exit") == 0) {
        printf("%s", argv[3]);
        return atoi(argv[2]);
    } else if (strcmp(mode, "abort") == 0) {
        abort();
    }
    idle();
}
