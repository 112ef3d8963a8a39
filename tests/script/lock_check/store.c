/* A store with one lock, which costs little to simulate. Each datagram has a request, and gets a token or 0 back:
 * "acquire SECONDS", "renew TOKEN" or "release TOKEN". "expire SECONDS" changes the lease, and "count" returns a number
 * that rises. A restart extends the lease, unless the store is started with "forgets" or "memory". */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include <fcntl.h>
#include <netinet/in.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

static struct {
    long token, ttl_s;
} lock;
static double expiry;
static int file;

static double now(void)
{
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return (double)time.tv_sec + (double)time.tv_nsec / 1e9;
}

static long answer(const char *request)
{
    long number = strtol(request + strcspn(request, " "), NULL, 10);
    if (strstr(request, "count")) {
        return (long)(now() * 1e6);
    }

    if (strstr(request, "expire")) {
        lock.ttl_s = number;
    } else if (strstr(request, "acquire") && now() >= expiry) {
        lock.token++;
        lock.ttl_s = number;
        if (file >= 0 && (write(file, &lock, sizeof lock) != sizeof lock || fsync(file) != 0)) {
            abort();
        }
    } else if (strstr(request, "acquire") || number != lock.token || now() >= expiry) {
        return 0;
    }

    expiry = strstr(request, "release") ? 0 : now() + (double)lock.ttl_s;
    return lock.token;
}

/* Tokens count from 1, so any other record is a torn one. */
static void recover(void)
{
    long record[2];
    while (read(file, record, sizeof record) == sizeof record && record[0] == lock.token + 1) {
        memcpy(&lock, record, sizeof lock);
        expiry = now() + (double)lock.ttl_s;
    }
    (void)lseek(file, lock.token * (long)sizeof lock, SEEK_SET);
}

static int bound_socket(int type)
{
    const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000)};
    int descriptor = socket(AF_INET, type, 0);
    (void)setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    if (bind(descriptor, (const struct sockaddr *)&address, sizeof address) != 0) {
        abort();
    }
    return descriptor;
}

int main(int count, char **arguments)
{
    bool is_in_memory = count > 1 && strcmp(arguments[1], "memory") == 0;
    file = is_in_memory ? -1 : open("/data/lock", O_RDWR | O_CREAT, 0600);
    (void)fsync(open("/data", O_RDONLY));
    if (!is_in_memory && (count < 2 || strcmp(arguments[1], "forgets") != 0)) {
        recover();
    }

    int server = bound_socket(SOCK_DGRAM);
    (void)listen(bound_socket(SOCK_STREAM), 1000); /* The driver waits for this port. */
    for (;;) {
        char request[64] = "";
        struct sockaddr_in client;
        socklen_t size = sizeof client;
        if (recvfrom(server, request, sizeof request - 1, 0, (struct sockaddr *)&client, &size) > 0) {
            long token = answer(request);
            (void)sendto(server, &token, sizeof token, 0, (struct sockaddr *)&client, size);
        }
    }
}
