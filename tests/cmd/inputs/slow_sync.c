/* A flaky test, which fails if a sync is slow. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include <fcntl.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

enum { PATIENCE_MS = 8 };

static double now_ms(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (double)now.tv_sec * 1e3 + (double)now.tv_nsec / 1e6;
}

int main(void)
{
    int file = open("log", O_CREAT | O_WRONLY, 0600);
    double began_ms = now_ms();
    if (write(file, "x", 1) != 1 || fsync(file) != 0 || now_ms() - began_ms > PATIENCE_MS) {
        puts("the sync was late");
        return 1;
    }
    return 0;
}
