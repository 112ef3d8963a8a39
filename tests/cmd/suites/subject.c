/* SPDX-License-Identifier: Apache-2.0 */
/* A test program in C. Without an argument, it has a race that needs a thread to start late. */
#define _GNU_SOURCE
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static atomic_bool is_ready;

static void *prepare(void *unused)
{
    is_ready = true;
    return unused;
}

/* It sleeps where it should wait. */
static int race(void)
{
    for (int round = 0; round < 20; round++) {
        pthread_t thread;
        is_ready = false;
        pthread_create(&thread, NULL, prepare, NULL);
        usleep(5000);
        if (!is_ready) {
            puts("the worker is not ready");
            return 1;
        }
        pthread_join(thread, NULL);
    }
    return 0;
}

__attribute__((noinline)) static void wait_for_ever(void)
{
    for (;;) {
        pause();
    }
}

int main(int argc, char **argv)
{
    if (argc > 1 && strcmp(argv[1], "hang") == 0) {
        wait_for_ever();
    }
    if (argc > 1 && strcmp(argv[1], "unsupported") == 0) {
        return syscall(SYS_msgget, 1, 0) < 0;
    }
    return race();
}
