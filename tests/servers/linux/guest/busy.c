/* Threads that wait for each other without a system call, while their state keeps changing. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/guest/guest.h"

#include <sys/prctl.h>

static volatile unsigned long turns;
static volatile int is_polling;
static volatile int is_done;

__attribute__((noinline)) static void count_turn(void)
{
    turns++;
}

static volatile unsigned long last_turn = ~0ul;

__attribute__((noinline)) static void poll_and_count(void)
{
    for (is_polling = 1; !is_done && turns != last_turn;) {
        count_turn();
    }
}

/* The loop lies far from the last system call. */
static void *work(void *unused)
{
    prctl(PR_SET_NAME, "poller");
    for (volatile int i = 0; i < 1000000; i++) {
    }
    poll_and_count();
    return unused;
}

/* The argument is how many milliseconds each of five threads has to wait, or "forever". */
CASE(busy)
{
    for (int round = 0; round < 5; round++) {
        pthread_t thread;
        is_polling = is_done = 0;
        pthread_create(&thread, NULL, work, NULL);
        while (!is_polling) {
            usleep(1000);
        }
        usleep(1000 * atoi(guest_argument));
        is_done = strcmp(guest_argument, "forever") != 0;
        pthread_join(thread, NULL);
    }
    SHOW(turns);
}

/* The marked loop of `busy` also serves a computation of so many turns, which must not be delayed for long. */
CASE(busy_then_compute)
{
    struct timespec before;
    struct timespec after;
    usleep(200000);
    last_turn = strtoul(guest_argument, NULL, 10);
    clock_gettime(CLOCK_MONOTONIC, &before);
    poll_and_count();
    getppid();
    clock_gettime(CLOCK_MONOTONIC, &after);
    long delay_ms = (after.tv_sec - before.tv_sec) * 1000 + (after.tv_nsec - before.tv_nsec) / 1000000;
    if (delay_ms < 10 || delay_ms > 100) {
        printf("delayed for %ld ms\n", delay_ms);
        exit(1);
    }
}
