/* Watches the clock for 3 s, and prints how often it has read it and how late it saw the deadline. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include <stdio.h>
#include <time.h>

static long now_us(void)
{
    struct timespec time;
    (void)clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * 1000000 + time.tv_nsec / 1000;
}

int main(void)
{
    long due_us = now_us() + 3000000;
    long count = 0;
    while (now_us() < due_us) {
        count++;
    }

    /* Without sleeps, it would read the clock 60 million times. */
    long late_us = now_us() - due_us;
    printf("%ld reads, %ld us late\n", count, late_us);
    return count > 10000000 || late_us > 5000;
}
