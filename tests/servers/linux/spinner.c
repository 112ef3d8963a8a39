/* A server that never listens, or does so late. Its argument selects how it uses the processor meanwhile. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include <netinet/in.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static atomic_bool is_loaded;

static void *load(void *unused)
{
    (void)sleep(1);
    is_loaded = true;
    return unused;
}

static void spin_until_loaded(void)
{
    while (!is_loaded) {
        for (volatile long i = 0; i < 1000000; i++) {
        }
        (void)getppid();
    }
}

static void spin_on_clock(void)
{
    struct timespec began = {0};
    (void)clock_gettime(CLOCK_MONOTONIC, &began);
    for (struct timespec now = began; now.tv_sec < began.tv_sec + 3;) {
        for (volatile long i = 0; i < 10000; i++) {
        }
        (void)clock_gettime(CLOCK_MONOTONIC, &now);
    }
}

int main(int argc, char **argv)
{
    const char *mode = argc > 1 ? argv[1] : "";
    while (strcmp(mode, "print") == 0) {
        (void)puts("retrying");
    }
    while (strcmp(mode, "fork") == 0) {
        if (fork() == 0) {
            _exit(0);
        }
        (void)wait(NULL);
    }
    pthread_t loader;
    if (strcmp(mode, "wait") == 0) {
        (void)pthread_create(&loader, NULL, load, NULL);
    }
    if (strcmp(mode, "clock") == 0) {
        spin_on_clock();
    } else if (strcmp(mode, "idle") != 0) {
        spin_until_loaded();
    }
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000)};
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    if (bind(listener, (struct sockaddr *)&address, sizeof address) != 0 || listen(listener, 8) != 0) {
        return 1;
    }
    for (;;) {
        char request[64];
        int client = accept(listener, NULL, NULL);
        if (read(client, request, sizeof request) > 0) {
            (void)dprintf(client, "OK\n");
        }
        (void)close(client);
    }
}
