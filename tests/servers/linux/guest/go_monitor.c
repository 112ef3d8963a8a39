/* An imitation of the Go runtime's threads, as far as the kernel recognises them. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/guest/guest.h"

#include <linux/futex.h>
#include <sys/epoll.h>

enum { SLEEP_COUNT = 6 };

static pthread_t main_thread;

static int has(const char *word)
{
    return strstr(guest_argument, word) != NULL;
}

/* All of Go's threads wait at one instruction; here it is that of syscall(). */
static void park(const struct timespec *timeout)
{
    int word = 0;
    syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 0, timeout);
}

static void *monitor(void *unused)
{
    long slept_us[SLEEP_COUNT];
    syscall(SYS_nanosleep, &(struct timespec){0, has("other") ? 21000 : 20000}, NULL);
    park(MILLISECONDS(10));
    if (has("again")) {
        pthread_kill(main_thread, SIGUSR1);
    }
    for (int i = 0; i < SLEEP_COUNT; i++) {
        long before = guest_now_us();
        syscall(SYS_nanosleep, MILLISECONDS(5), NULL);
        slept_us[i] = guest_now_us() - before;
    }
    printf("late by %ld ms, then by %ld ms\n", slept_us[0] / 1000 - 5, slept_us[SLEEP_COUNT - 1] / 1000 - 5);
    exit(0);
    return unused;
}

static void *poller(void *unused)
{
    struct epoll_event events[128];
    epoll_pwait(epoll_create1(0), events, 128, -1, NULL);
    return unused;
}

static void on_signal(int signal)
{
    (void)signal;
}

/* The argument says whether there is a network "poller", and whether the main thread is "parked", in a "cgo" call
 * or otherwise in a system call. With "other", the first sleep is not the monitor's. With "again", the main
 * thread enters a new call after the monitor has parked. */
CASE(go_monitor)
{
    pthread_t thread;
    main_thread = pthread_self();
    signal(SIGUSR1, on_signal);
    if (has("poller")) {
        pthread_create(&thread, NULL, poller, NULL);
    }
    pthread_create(&thread, NULL, monitor, NULL);
    if (has("parked")) {
        park(NULL);
    } else if (has("cgo")) {
        pthread_join(thread, NULL);
    }
    pause();
    pause();
}

static void *start_as_monitor(void *unused)
{
    syscall(SYS_nanosleep, &(struct timespec){0, 20000}, NULL);
    return unused;
}

/* Prints how long the poller's waits of 0, 1 and 10 ms take, in a process with a "monitor" or without. */
CASE(go_poller)
{
    static const int timeouts_ms[] = {0, 1, 10};
    struct epoll_event events[128];
    pthread_t thread;
    if (has("monitor")) {
        pthread_create(&thread, NULL, start_as_monitor, NULL);
        pthread_join(thread, NULL);
    }
    for (int i = 0; i < 3; i++) {
        long before = guest_now_us();
        epoll_pwait(epoll_create1(0), events, 128, timeouts_ms[i], NULL);
        printf("%ld\n", (guest_now_us() - before) / 1000);
    }
}
