/* Descriptors, readiness, clocks and timers. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/guest/guest.h"

#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <sys/timerfd.h>

CASE(descriptors)
{
    int ends[2];
    int count;
    CALL(pipe, BAD);
    CALL(pipe2, ends, O_CLOEXEC);
    SHOW(fcntl(ends[0], F_GETFD));
    SHOW(fcntl(SHOW(dup(ends[0])), F_GETFD));
    CALL(dup2, ends[0], ends[0]);
    CALL(dup3, ends[0], ends[0], 0);
    CALL(dup2, ends[0], -1);
    CALL(dup3, ends[1], 20, O_CLOEXEC);
    SHOW(fcntl(20, F_DUPFD, 20));
    SHOW(ioctl(21, FIONBIO, &(int){1}));
    SHOW(fcntl(ends[1], F_GETFL));
    CALL(close_range, 5, 30, 0);
    SHOW(close(20));
    SHOW(lseek(ends[0], 0, SEEK_SET));
    SHOW(pread(ends[0], guest_text, 1, 0));
    SHOW(fsync(ends[1]));
    SHOW(ioctl(ends[0], TCGETS, guest_text));
    SHOW(write(ends[1], "abc", 3));
    SHOW(ioctl(ends[0], FIONREAD, &count));
    SHOW(count);
    while (write(ends[1], guest_text, 4096) > 0) {
    }
    SHOW(errno);
    SHOW(guest_events(ends[1], 0));
    close(ends[1]);
    SHOW(guest_events(ends[0], 0));
    SHOW(pipe(ends));
    close(ends[0]);
    signal(SIGPIPE, SIG_IGN);
    SHOW(write(ends[1], "x", 1));
    SHOW(guest_events(ends[1], 0));
    struct rlimit limit = {4, 8};
    CALL(setrlimit, RLIMIT_NOFILE, &limit);
    CALL(getrlimit, RLIMIT_NOFILE, &limit);
    SHOW(limit.rlim_max);
    SHOW(dup(1));
}

static int watch(int epoll, int operation, int fd, uint32_t events)
{
    return epoll_ctl(epoll, operation, fd, &(struct epoll_event){events, {.u64 = 7}});
}

static long fired(int epoll)
{
    struct epoll_event event;
    return epoll_wait(epoll, &event, 1, 0) == 1 ? (long)(1000 * event.data.u64 + event.events) : 0;
}

CASE(epoll)
{
    CALL(epoll_create, 0);
    int epoll = SHOW(epoll_create1(0));
    int outer = epoll_create1(0);
    int counter = CALL(eventfd, 0);
    eventfd_t value;
    SHOW(watch(epoll, EPOLL_CTL_MOD, counter, EPOLLIN));
    SHOW(watch(epoll, EPOLL_CTL_ADD, counter, EPOLLIN));
    SHOW(watch(epoll, EPOLL_CTL_ADD, counter, EPOLLIN));
    SHOW(watch(epoll, EPOLL_CTL_ADD, creat("a", 0600), EPOLLIN));
    SHOW(watch(epoll, EPOLL_CTL_ADD, epoll, EPOLLIN));
    SHOW(watch(outer, EPOLL_CTL_ADD, epoll, EPOLLIN));
    SHOW(watch(epoll, EPOLL_CTL_ADD, outer, EPOLLIN));
    CALL(epoll_wait, epoll, guest_text, 0, 0);
    CALL(epoll_pwait, epoll, guest_text, 1, 2, NULL, 8L);
    CALL(epoll_pwait2, epoll, guest_text, 1, MILLISECONDS(1), NULL, 8L);
    static const uint32_t modes[] = {0, EPOLLET, EPOLLONESHOT, EPOLLET | EPOLLOUT};
    for (int i = 0; i < 4; i++) {
        SHOW(watch(epoll, EPOLL_CTL_MOD, counter, EPOLLIN | modes[i]));
        for (int round = 0; round < 2; round++) {
            SHOW(fired(epoll));
            eventfd_write(counter, 2);
            SHOW(fired(outer));
            SHOW(fired(epoll));
        }
        eventfd_read(counter, &value);
        SHOW(value + fired(epoll));
    }
    eventfd_write(counter, 1);
    close(counter);
    SHOW(fired(epoll));
    SHOW(watch(outer, EPOLL_CTL_DEL, epoll, 0));
    counter = eventfd(2, EFD_SEMAPHORE | EFD_NONBLOCK);
    SHOW(read(counter, &value, 4));
    SHOW(eventfd_write(counter, UINT64_MAX - 1));
    while (SHOW(eventfd_read(counter, &value)) == 0) {
        SHOW(value);
    }
}

CASE(select)
{
    int ends[2];
    SHOW(pipe(ends));
    uint64_t readable = 1 << ends[0];
    uint64_t writable = 1 << ends[1];
    struct timeval timeout = {0, 2000};
    CALL(select, 9, &readable, NULL, NULL, &timeout);
    printf("%lu %ld\n", readable, timeout.tv_usec);
    SHOW(write(ends[1], "x", 1));
    readable = 1 << ends[0] | 1 << ends[1];
    CALL(pselect6, 9, &readable, &writable, NULL, NULL, NULL);
    printf("%lu %lu\n", readable, writable);
    CALL(select, 9, &(uint64_t){1 << 8}, NULL, NULL, NULL);
    CALL(select, -1, NULL, NULL, NULL, NULL);
    struct pollfd list[] = {{ends[0], POLLIN, 9}, {-1, POLLIN, 9}, {50, POLLIN, 9}};
    SHOW(ppoll(list, 3, NULL, NULL));
    printf("%d %d %d\n", list[0].revents, list[1].revents, list[2].revents);
    CALL(poll, BAD, 1, 0);
}

CASE(clocks)
{
    struct timespec now;
    struct timeval coarse;
    int64_t start = guest_now_ms();
    CALL(nanosleep, MILLISECONDS(3), NULL);
    CALL(nanosleep, MILLISECONDS(1000), NULL);
    CALL(nanosleep, BAD, NULL);
    SHOW(poll(NULL, 0, 3));
    SHOW(guest_now_ms() - start >= 6);
    SHOW(clock_gettime(99, &now));
    CALL(clock_getres, CLOCK_MONOTONIC, &now);
    CALL(clock_gettime, CLOCK_REALTIME, &now);
    CALL(clock_nanosleep, CLOCK_REALTIME, TIMER_ABSTIME, &now, NULL);
    CALL(gettimeofday, &coarse, NULL);
    SHOW(labs(coarse.tv_sec - time(NULL)) + labs(now.tv_sec - syscall(SYS_time, NULL)) < 100);
    SHOW(timerfd_create(99, 0));
    int timer = timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK);
    struct itimerspec setting = {{0, 1000000}, {0, 1000000}};
    uint64_t count;
    SHOW(read(timer, &count, 8));
    SHOW(timerfd_settime(timer, 0, &setting, NULL));
    SHOW(guest_events(timer, POLLIN));
    usleep(4000);
    SHOW(read(timer, &count, 8));
    SHOW(count >= 5);
    SHOW(timerfd_settime(timer, TFD_TIMER_ABSTIME, &(struct itimerspec){.it_value = {0, 1}}, &setting));
    SHOW(setting.it_interval.tv_nsec + guest_events(timer, POLLIN));
    SHOW(timerfd_gettime(timer, &setting));
    SHOW(setting.it_value.tv_nsec);
    SHOW(timerfd_gettime(1, &setting));
    struct itimerval left;
    SHOW(alarm(1050));
    SHOW(getitimer(ITIMER_REAL, &left));
    SHOW(left.it_value.tv_sec / 100 + alarm(0) / 100);
}
