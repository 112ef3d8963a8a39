/* Loops that poll without blocking. Simulated only. The argument names the call. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/guest/guest.h"

#include <stdbool.h>
#include <sys/epoll.h>

enum { SOCKET_COUNT = 20, EVENT_COUNT = 20, PERIOD_US = 50123 };

static int pairs[SOCKET_COUNT][2]; /* Input arrives on the first. */
static int epoll;
static _Atomic long sent_us;
static volatile sig_atomic_t is_signalled;

static bool is_mode(const char *name)
{
    return strcmp(guest_argument, name) == 0;
}

static void open_sockets(void)
{
    for (int i = 0; i < SOCKET_COUNT; i++) {
        socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, pairs[i]);
    }
    epoll = epoll_create1(0);
    epoll_ctl(epoll, EPOLL_CTL_ADD, pairs[0][0], &(struct epoll_event){.events = EPOLLIN});
}

static bool has_input(void)
{
    int fd = pairs[0][0];
    if (is_mode("select")) {
        fd_set set;
        FD_ZERO(&set);
        FD_SET(fd, &set);
        return select(fd + 1, &set, NULL, NULL, &(struct timeval){0}) > 0;
    }
    if (is_mode("poll+yield")) {
        sched_yield();
        return poll(&(struct pollfd){fd, POLLIN, 0}, 1, 0) > 0;
    }
    if (is_mode("epoll+access") && access("/data/stop", F_OK) == 0) {
        return true;
    }
    if (is_mode("epoll+open") && open("/data/stop", O_RDONLY) >= 0) {
        return true;
    }
    if (is_mode("recv")) {
        bool is_found = false;
        for (int i = 0; i < SOCKET_COUNT; i++) {
            is_found |= recv(pairs[i][0], guest_text, 1, MSG_PEEK) > 0;
        }
        return is_found;
    }
    return epoll_wait(epoll, &(struct epoll_event){0}, 1, 0) > 0;
}

/* Prints by how many microseconds a periodic timer of its own was late at most, in a second. */
CASE(poll_for_timers)
{
    long worst_us = 0;
    open_sockets();
    for (int i = 0; i < EVENT_COUNT; i++) {
        long due_us = guest_now_us() + PERIOD_US;
        long late_us = 0;
        while ((late_us = guest_now_us() - due_us) < 0) {
            (void)has_input();
        }
        worst_us = late_us > worst_us ? late_us : worst_us;
    }
    printf("%ld\n", worst_us);
}

static void on_signal(int signal)
{
    is_signalled = signal;
}

static void *send_input(void *unused)
{
    for (int i = 0; i < EVENT_COUNT; i++) {
        usleep(PERIOD_US);
        sent_us = guest_now_us();
        if (is_mode("signal")) {
            kill(getpid(), SIGUSR1);
        } else {
            send(pairs[0][1], "x", 1, 0);
        }
    }
    return unused;
}

/* The same for input. */
CASE(poll_for_input)
{
    long worst_us = 0;
    pthread_t sender;
    open_sockets();
    signal(SIGUSR1, on_signal);
    pthread_create(&sender, NULL, send_input, NULL);
    for (int i = 0; i < EVENT_COUNT; i++) {
        while (!has_input() && !is_signalled) {
        }
        long late_us = guest_now_us() - sent_us;
        worst_us = late_us > worst_us ? late_us : worst_us;
        is_signalled = 0;
        recv(pairs[0][0], guest_text, 1, 0);
    }
    printf("%ld\n", worst_us);
}

/* Prints how many milliseconds 20,000 pieces of work take, with a poll after each. */
CASE(poll_between_work)
{
    long slept_ms = 0;
    open_sockets();
    if (is_mode("event-loop")) {
        epoll_wait(epoll, &(struct epoll_event){0}, 1, 1);
    }
    int64_t start_ms = guest_now_ms();
    for (int i = 0; i < 20000; i++) {
        if (is_mode("calls") && i % 10 == 0) {
            send(pairs[1][1], "x", 1, 0);
        }
        if (is_mode("batches") && i % 5000 == 0) {
            sleep(1);
            slept_ms += 1000;
        }
        (void)has_input();
    }
    printf("%ld\n", guest_now_ms() - start_ms - slept_ms);
}
